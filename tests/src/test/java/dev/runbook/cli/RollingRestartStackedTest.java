package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.ReadinessPoller;
import dev.runbook.fleet.LoginAccount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests that the API stays available while etcd flags are changed on a kubeadm cluster. */
@Tag("fleet")
@Tag("kubernetes")
@Isolated("measures response times, which other tests on the same CPU cores would distort")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class RollingRestartStackedTest {
    /** With kubeadm, restarting a member also restarts the API server on the same host. */
    @Test
    void keepsApiAvailableWhileEtcdFlagsChange(@TempDir Path directory) throws IOException {
        var cluster = ControlPlanes.stacked();
        var runbook = Files.writeString(directory.resolve("flags.yml"), """
            name: Change a flag
            hosts: etcd
            inputs:
              count: {type: string}
            steps:
              - patch-manifest: {flags: {max-wals: "{{ inputs.count }}"}}
              - verify: {api_server: true}
            """);
        cluster.awaitHealthy();

        try (var poller = ReadinessPoller.start(cluster.fleet())) {
            new CliRunner(directory.resolve("state"))
                    .run(cluster.applyArguments(runbook, LoginAccount.ROOT, "count=6"))
                    .expect(ExitCode.DONE);

            assertThat(poller.measureLongestOutageSeconds()).isLessThanOrEqualTo(2.0);
        }
        assertThat(cluster.mapNodes(node -> node.exec("pgrep -ax etcd").requireSuccess("find etcd")))
                .allSatisfy((_, commandLine) -> assertThat(commandLine).contains("--max-wals=6"));
    }
}
