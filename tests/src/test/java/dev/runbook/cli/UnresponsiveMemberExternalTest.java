package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestClusterNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests real members that are running but difficult to query, or whose host is unreachable. Such a member must not be
 * mistaken for a stopped member.
 */
@Tag("fleet")
@Tag("thorough")
@ExtendWith(FleetGuard.class)
@SuppressWarnings("NullAway.Init") // set before every test
class UnresponsiveMemberExternalTest {
    private static final String FORWARDING = "/etc/ssh/sshd_config.d/00-forwarding.conf";

    @TempDir
    private Path directory;

    private ControlPlane members;
    private CliRunner program;

    @BeforeEach
    void waitForStableCluster() {
        members = ControlPlanes.external(DebianSuite.TRIXIE);
        members.awaitSettled();
        program = new CliRunner(directory.resolve("state"));
    }

    @AfterEach
    void waitForHealthyCluster() {
        members.awaitHealthy();
    }

    private TestClusterNode lastNode() {
        return members.fleet().nodes().getLast();
    }

    private CliResult runBackup(Path file, String... extraArguments) {
        return program.run(members.applyArguments(
                CliRunner.shippedRunbook("backup.yml"), LoginAccount.SRE, "to=" + file, extraArguments));
    }

    private CliResult planRestore(Path snapshot) {
        var arguments = new ArrayList<>(
                List.of("plan", CliRunner.shippedRunbook("restore.yml").toString()));
        arguments.addAll(members.connectionArguments(LoginAccount.SRE));
        arguments.addAll(List.of("-e", "snapshot=" + snapshot));
        return program.run(arguments);
    }

    @Test
    void restoresClusterWithoutSshPortForwarding() {
        members.mapNodes(node -> node.exec("echo 'AllowTcpForwarding no' >" + FORWARDING + "; systemctl reload ssh")
                .requireSuccess("forbid forwarding"));
        try {
            var before = members.writeUniqueObject("before");
            var snapshot = members.backUp(program, directory.resolve("backup.db"), LoginAccount.SRE);
            var after = members.writeUniqueObject("after");
            program.run(members.applyArguments(
                            CliRunner.shippedRunbook("restore.yml"), LoginAccount.SRE, "snapshot=" + snapshot))
                    .expect(ExitCode.DONE);
            assertThat(members.objectPresence(before)).isEqualTo(members.sameForAllNodes(true));
            assertThat(members.objectPresence(after)).isEqualTo(members.sameForAllNodes(false));
            assertThat(members.mapNodes(node ->
                            node.exec("pgrep -fc '[/]dev/tcp/'").stdout().strip()))
                    .as("leftover relay processes")
                    .isEqualTo(members.sameForAllNodes("0"));
        } finally {
            members.mapNodes(node ->
                    node.exec("rm " + FORWARDING + "; systemctl reload ssh").requireSuccess("allow forwarding"));
        }
    }

    @Test
    void reportsHungMemberWithElapsedTime() {
        var snapshot = members.backUp(program, directory.resolve("backup.db"), LoginAccount.SRE);
        lastNode().exec("systemctl kill -s STOP etcd").requireSuccess("suspend etcd");
        try {
            var plan = planRestore(snapshot).expect(ExitCode.DONE);
            assertThat(plan.stdout() + plan.stderr())
                    .containsPattern(lastNode().name()
                            + ": warning\\[member-not-responding]: etcd on this host is running but not"
                            + " responding.* did not respond within 1\\d\\.\\d s")
                    .contains("will probably have to be killed", "includes a safety margin of 100000000 revisions");
            var backup = runBackup(directory.resolve("second.db")).expect(ExitCode.DONE);
            assertThat(backup.stdout() + backup.stderr())
                    .contains(
                            "warning[member-not-verified]",
                            "skipped: " + lastNode().name());
            var strict = runBackup(directory.resolve("third.db"), "--strict").expect(ExitCode.PREFLIGHT);
            assertThat(strict.stderr() + strict.stdout()).contains("error[member-not-verified]");
        } finally {
            lastNode().exec("systemctl kill -s CONT etcd").requireSuccess("resume etcd");
        }
    }

    @Test
    void skipsUnreachableHostDuringBackup() {
        var snapshot = members.backUp(program, directory.resolve("backup.db"), LoginAccount.SRE);
        lastNode().exec("systemctl stop ssh").requireSuccess("stop sshd");
        try {
            var file = directory.resolve("second.db");
            var backup = runBackup(file).expect(ExitCode.DONE);
            assertThat(backup.stdout() + backup.stderr())
                    .contains(
                            lastNode().name() + ": warning[host-excluded]",
                            "skipped: " + lastNode().name());
            assertThat(Files.exists(file)).isTrue();
            runBackup(directory.resolve("third.db"), "--strict").expect(ExitCode.PREFLIGHT);
            assertThat(planRestore(snapshot).expect(ExitCode.PREFLIGHT).stderr())
                    .contains("error[unreachable]");
        } finally {
            lastNode().exec("systemctl start ssh").requireSuccess("start sshd");
        }
    }

    /**
     * Since etcd 3.5.5, members cache the KV hash that they computed during a compaction. A member that has restarted
     * since then computes a different hash.
     */
    @Test
    void backsUpIdleClusterAfterCompactionAndRestart() {
        members.writeUniqueObject("compacted");
        var revision = Long.toString(members.revision());
        members.fleet()
                .runEtcdctl(lastNode(), "compact", "--physical", revision)
                .requireSuccess("compact");
        lastNode().exec("systemctl restart etcd").requireSuccess("restart etcd");
        members.awaitHealthy();
        var backup = runBackup(directory.resolve("backup.db")).expect(ExitCode.DONE);
        assertThat(backup.stdout()).doesNotContain("the members were not compared");
        members.writeUniqueObject("later");
        assertThat(runBackup(directory.resolve("later.db"))
                        .expect(ExitCode.DONE)
                        .stdout())
                .doesNotContain("the members were not compared");
    }

    @Test
    void rejectsRestoreWhenMemberCertificateIsUntrusted() {
        var snapshot = members.backUp(program, directory.resolve("backup.db"), LoginAccount.SRE);
        lastNode()
                .exec("cd /etc/etcd/pki && cp -p ca.crt ca.kept && cat peer.crt >ca.crt")
                .requireSuccess("replace the CA certificate");
        try {
            assertThat(planRestore(snapshot).expect(ExitCode.PREFLIGHT).stderr())
                    .containsPattern(lastNode().name()
                            + ": error\\[member-query-failed]: etcd on this host is running but cannot be"
                            + " queried, .*TLS to etcd at");
            runBackup(directory.resolve("second.db")).expect(ExitCode.DONE);
        } finally {
            lastNode()
                    .exec("mv /etc/etcd/pki/ca.kept /etc/etcd/pki/ca.crt")
                    .requireSuccess("restore the CA certificate");
        }
    }
}
