package dev.runbook.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.caller.PlanListener;
import dev.runbook.engine.controller.caller.ProgressTracker;
import dev.runbook.engine.controller.hosts.DefaultHostConnector;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.transport.NodeSet;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Guards that the hosts are examined while a large snapshot is read, and that an invalid snapshot is still rejected. */
class SnapshotReadOrderTest {
    @ParameterizedTest
    @CsvSource({"1000000, wait for the file", "50000000, 'gather facts, wait for the file'"})
    void gathersFactsBeforeWaitingOnlyForLargeSnapshot(long size, String order, @TempDir Path directory)
            throws Exception {
        var snapshot = directory.resolve("zeros.db");
        try (var file = new RandomAccessFile(snapshot.toFile(), "rw")) {
            file.setLength(size);
        }
        var request = new RunbookLoadRequest(
                Files.writeString(directory.resolve("check.yml"), """
                    hosts: etcd
                    inputs:
                      snapshot: {type: path}
                    steps:
                      - preflight: {snapshot: '{{ inputs.snapshot }}'}
                    """),
                List.of(Files.writeString(
                        directory.resolve("hosts.ini"), "[etcd]\ncp1 ansible_connection=simulated\n")),
                List.of(new RunbookLoadRequest.InputArgument("snapshot=" + snapshot, "-e")),
                Optional.empty(),
                Set.of(),
                new InvocationEnvironment(directory, directory, "root"));
        var engine = new Engine(
                RunStore.forDirectory(directory.resolve("state")),
                DefaultHostConnector.withDefaults(directory),
                Clock.systemUTC());
        var events = new ArrayList<String>();

        var result = engine.plan(request, new PlanListener() {
            @Override
            public void onProblems(List<Problem> warnings) {}

            @Override
            public ProgressTracker onFactGathering(NodeSet fleet) {
                events.add("gather facts");
                return ProgressTracker.NONE;
            }

            @Override
            public ProgressTracker onFileRead(Path file) {
                events.add("wait for the file");
                return ProgressTracker.NONE;
            }
        });

        assertThat(String.join(", ", events)).isEqualTo(order);
        assertThat(result)
                .isInstanceOfSatisfying(
                        PlanResult.InvalidInput.class,
                        invalid -> assertThat(invalid.problems())
                                .extracting(Problem::code)
                                .containsExactly("bad-snapshot"));
    }
}
