package dev.runbook.cli.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.SimpleFileServer;
import dev.runbook.AnsibleAnswers;
import dev.runbook.cli.differential.ArchiveScenarioGenerator.ArchiveScenario;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.type.TypeReference;

/**
 * Checks {@code get-url} and {@code unarchive} as {@link FileStepsDifferentialTest} checks the other file steps. The
 * system properties {@code differential.seed} and {@code differential.count} select the scenarios.
 */
@Tag("slow")
@Tag("ansible")
class ArchiveDifferentialTest {
    private static final long FIRST_SEED = Long.getLong("differential.seed", 1);
    private static final int COUNT = Integer.getInteger("differential.count", 5);

    @RegisterExtension
    private final AnsibleAnswers ansible =
            new AnsibleAnswers(List.of("differential.seed", "differential.count"), List.of(Ansible.CONNECTION));

    @Test
    void matchesAnsibleAndRollsBackExactly(@TempDir Path directory) throws Exception {
        var server = SimpleFileServer.createFileServer(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                directory,
                SimpleFileServer.OutputLevel.NONE);
        server.start();
        try {
            var scenarios = new ArrayList<ArchiveScenario>();
            for (int index = 0; index < COUNT; index++) {
                scenarios.add(ArchiveScenarioGenerator.generate(
                        FIRST_SEED + index,
                        directory,
                        "http://127.0.0.1:" + server.getAddress().getPort()));
            }
            var expected = ansible.askAll(
                    scenarios,
                    ArchiveScenario::describe,
                    new TypeReference<Ansible.Result>() {},
                    inputs -> applyWithAnsible(directory, inputs));
            var failures = new ArrayList<String>();
            for (int index = 0; index < COUNT; index++) {
                var each = scenarios.get(index);
                var report = ScenarioCheck.check(directory, each.scenario(), each.insertArchive(expected.get(index)));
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

    private static List<Ansible.Result> applyWithAnsible(Path directory, List<ArchiveScenario> scenarios)
            throws IOException {
        var results = Ansible.apply(
                directory, scenarios.stream().map(ArchiveScenario::scenario).toList());
        var portable = new ArrayList<Ansible.Result>();
        for (int index = 0; index < scenarios.size(); index++) {
            portable.add(scenarios.get(index).hideArchive(results.get(index)));
        }
        return portable;
    }
}
