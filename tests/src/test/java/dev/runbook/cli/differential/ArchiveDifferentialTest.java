package dev.runbook.cli.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.SimpleFileServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks {@code get-url} and {@code unarchive} as {@link FileStepsDifferentialTest} checks the other file steps. The
 * system properties {@code differential.seed} and {@code differential.count} select the scenarios.
 */
@Tag("slow")
class ArchiveDifferentialTest {
    private static final long FIRST_SEED = Long.getLong("differential.seed", 1);
    private static final int COUNT = Integer.getInteger("differential.count", 5);

    @Test
    void matchesAnsibleAndRollsBackExactly(@TempDir Path directory) throws Exception {
        var server = SimpleFileServer.createFileServer(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                directory,
                SimpleFileServer.OutputLevel.NONE);
        server.start();
        try {
            var scenarios = new ArrayList<Scenario>();
            for (int index = 0; index < COUNT; index++) {
                scenarios.add(ArchiveScenarioGenerator.generate(
                        FIRST_SEED + index,
                        directory,
                        "http://127.0.0.1:" + server.getAddress().getPort()));
            }
            var expected = Ansible.apply(directory, scenarios);
            var failures = new ArrayList<String>();
            for (int index = 0; index < COUNT; index++) {
                var report = ScenarioCheck.check(directory, scenarios.get(index), expected.get(index));
                if (!report.violations().isEmpty()
                        || report.refusal().isPresent()
                        || expected.get(index).failure().isPresent()) {
                    failures.add("\n" + report);
                }
            }
            assertThat(failures).isEmpty();
        } finally {
            server.stop(0);
        }
    }
}
