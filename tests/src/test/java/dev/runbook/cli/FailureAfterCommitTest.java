package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fails a restore after its commit step, on a host whose scheduler is a systemd unit that only sleeps. */
@Tag("fleet")
class FailureAfterCommitTest {
    @TempDir
    private Path directory;

    @Test
    void namesHeldComponentUntilRevertStartsItAndClosesRun() throws IOException {
        var runbook = Files.writeString(directory.resolve("restore.yml"), """
            hosts: etcd
            inputs: {snapshot: {type: path}}
            steps:
              - preflight: {snapshot: '{{ inputs.snapshot }}'}
              - restore: {snapshot: '{{ inputs.snapshot }}'}
              - stop-apiserver:
              - stop-etcd:
              - switch-data:
              - start-etcd:
              - verify: {etcd: true}
              - commit:
              - command: {argv: [test, -e, /root/repaired], read_only: true}
              - start-apiserver:
              - command: {argv: [sh, -c, 'echo finished >>/root/runs'], irreversible: true}
            """);
        try (var fleet = ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 1)) {
            var cluster = ControlPlane.external(fleet);
            var host = fleet.nodes().getFirst();
            host.exec("""
                printf '[Service]\\nExecStart=/bin/sleep infinity\\n' >/etc/systemd/system/kube-scheduler.service
                systemctl start kube-scheduler
                """).requireSuccess("start the scheduler");
            var program = new CliRunner(directory.resolve("state"));
            var snapshot = cluster.backUp(program, directory.resolve("before.db"), LoginAccount.ROOT);
            var key = cluster.writeUniqueObject("after-backup");
            var held = "keeps kube-scheduler stopped on " + host.name();

            var failed = program.run(cluster.applyArguments(runbook, LoginAccount.ROOT, "snapshot=" + snapshot))
                    .expect(ExitCode.STUCK);

            var run = failed.runId();
            assertThat(failed.toString()).contains("The unfinished run " + run + " " + held);
            var doctor = new ArrayList<>(List.of("doctor"));
            doctor.addAll(cluster.connectionArguments(LoginAccount.ROOT));
            assertThat(new CliRunner(directory.resolve("other")).run(doctor).stdout())
                    .contains(held, "revert " + run, "--from-node " + host.name())
                    .doesNotContain("systemctl start");

            host.exec("touch /root/repaired").requireSuccess("remove the cause");
            var reverted = program.run(cluster.argumentsForRun("revert", run)).expect(ExitCode.DONE);

            assertThat(reverted.stdout()).contains("Run " + run + " is closed");
            assertThat(cluster.objectPresence(key)).isEqualTo(cluster.sameForAllNodes(true));
            // Only the revert has run the last step.
            assertThat(host.exec("systemctl is-active kube-scheduler; cat /root/runs")
                            .requireSuccess("read the state")
                            .lines())
                    .containsExactly("active", "finished");
            assertThat(program.run("runs").stdout()).containsPattern(run + " +abandoned");
        }
    }
}
