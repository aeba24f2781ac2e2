package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.execute.RetainedDirectoryFinder;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.etcd.cluster.testing.MemoryFleet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RetainedDirectoriesTest {
    @Test
    void listsSameRetainedDirectoriesAfterRunIsResumed(@TempDir Path directory) throws IOException {
        var events = new ArrayList<RunEvent>();
        new MemoryFleet(RestoreScenario.EXTERNAL.facts())
                .apply(RestoreScenario.EXTERNAL.plan(directory), events::add, _ -> {});
        var expected = RetainedDirectoryFinder.findRetainedDirectories(events);
        assertThat(expected.values())
                .isNotEmpty()
                .allSatisfy(directories -> assertThat(directories).isNotEmpty());

        // Simulate a resumed run, in which the new controller writes another start event to the journal.
        events.add(events.getFirst());
        assertThat(events.getLast()).isInstanceOf(RunEvent.RunBegan.class);
        assertThat(RetainedDirectoryFinder.findRetainedDirectories(events)).isEqualTo(expected);
    }
}
