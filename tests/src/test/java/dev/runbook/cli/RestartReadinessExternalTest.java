package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.NodeFiles;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests configuration problems that do not affect a running member, but would prevent it from restarting or from
 * serving requests after a restart.
 */
@Tag("fleet")
@Tag("thorough")
@ExtendWith(FleetGuard.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before every test
class RestartReadinessExternalTest {
    private static final String STOP = "Stop every member";
    private static final String PKI = "/etc/etcd/pki";

    private ControlPlane members;
    private FaultTestHarness harness;
    private CliRunner program;
    private Path snapshot;

    @BeforeAll
    void start(@TempDir Path directory) {
        members = ControlPlanes.external(DebianSuite.TRIXIE);
        harness = FaultTestHarness.create(members, directory);
        program = new CliRunner(directory.resolve("state"));
        snapshot = members.backUp(program, directory.resolve("before.db"), LoginAccount.ROOT);
    }

    private void runOnNode(String node, String script) {
        members.fleet().node(node).exec("set -eu; " + script).requireSuccess(script + " on " + node);
    }

    private String planExpectingRejection() {
        var before = NodeFiles.of(members);
        var arguments = new ArrayList<>(
                List.of("plan", CliRunner.shippedRunbook("restore.yml").toString()));
        arguments.addAll(members.connectionArguments(LoginAccount.ROOT));
        arguments.addAll(List.of("-e", "snapshot=" + snapshot));
        var planned = program.run(arguments).expect(ExitCode.PREFLIGHT);
        before.assertUnchanged(members);
        return planned.stdout() + planned.stderr();
    }

    @Test
    void refusesToStopMembersThatCannotRestart() {
        runOnNode("etcd1", "mv " + PKI + "/server.key /root/");
        runOnNode("etcd2", "cp -p " + PKI + "/peer.key /root/ && cp " + PKI + "/server.key " + PKI + "/peer.key");
        runOnNode("etcd3", "chown root " + PKI + "/server.key");
        try {
            var output = planExpectingRejection();
            assertThat(output)
                    .contains(
                            "etcd1: error[cannot-restart]: etcd would fail to restart: it needs " + PKI
                                    + "/server.key, but the path does not exist",
                            "etcd2: error[cannot-restart]: etcd would fail to restart: it needs " + PKI
                                    + "/peer.key, but the key does not match the certificate",
                            "etcd3: error[cannot-restart]: etcd would fail to restart: it needs " + PKI
                                    + "/server.key, but user etcd cannot read it");
            // etcd reads its private key on every TLS handshake, so the two members with a broken key also cannot be
            // queried.
            assertThat(output.split("error\\[cannot-restart", -1)).hasSize(4);
        } finally {
            runOnNode("etcd1", "mv /root/server.key " + PKI);
            runOnNode("etcd2", "mv /root/peer.key " + PKI);
            runOnNode("etcd3", "chown etcd " + PKI + "/server.key");
        }
    }

    @Test
    void rechecksPrerequisitesBeforeStoppingMember(@TempDir Path directory) {
        harness.assertFailsAndRollsBack(
                InjectedFault.inStep(
                                "a key is moved away while the new data is prepared",
                                "etcd2",
                                STOP,
                                "mv " + PKI + "/server.key /root/",
                                STOP,
                                PKI + "/server.key: the path does not exist")
                        .withRepairScript("mv /root/server.key " + PKI),
                directory);
    }

    @Test
    void rejectsUnsafeEtcdSettingsLeftFromEarlierRecovery() {
        runOnNode("etcd1", "cp -p /etc/default/etcd /root/; echo ETCD_FORCE_NEW_CLUSTER=true >>/etc/default/etcd");
        runOnNode("etcd2", "cp -p /etc/default/etcd /root/; echo ETCD_QUOTA_BACKEND_BYTES=20000 >>/etc/default/etcd");
        try {
            assertThat(planExpectingRejection())
                    .contains(
                            "etcd1: error[force-new-cluster]: --force-new-cluster is set in",
                            "etcd2: error[quota-too-small]: the restored database starts at ");
        } finally {
            runOnNode("etcd1", "mv /root/etcd /etc/default/etcd");
            runOnNode("etcd2", "mv /root/etcd /etc/default/etcd");
        }
    }

    /** A script that fills a temporary member to its quota and prints a snapshot with the NOSPACE alarm. */
    private static final String FULL_MEMBER_SCRIPT = """
        d=$(mktemp -d); e=http://127.0.0.1:33379; export ETCDCTL_API=3
        etcd --name=full --data-dir=$d/data --quota-backend-bytes=120000 --listen-client-urls=$e \\
            --advertise-client-urls=$e --listen-peer-urls=http://127.0.0.1:33380 >$d/log 2>&1 &
        until etcdctl --endpoints=$e endpoint health >/dev/null 2>&1; do sleep 0.2; done
        for i in 1 2 3 4 5 6 7; do head -c 20000 /dev/zero | tr '\\0' x | etcdctl --endpoints=$e put k$i >/dev/null 2>&1 || :; done
        etcdctl --endpoints=$e alarm list >&2
        etcdctl --endpoints=$e snapshot save $d/full.db >/dev/null 2>&1
        kill $!; base64 -w 0 $d/full.db; rm -rf $d
        """;

    @Test
    void restoresSnapshotWithAlarmWhenOperatorAllowsIt(@TempDir Path directory) throws IOException {
        var full = Files.write(
                directory.resolve("full.db"),
                Base64.getDecoder()
                        .decode(members.fleet()
                                .node("etcd1")
                                .exec(FULL_MEMBER_SCRIPT)
                                .requireSuccess("fill a member")
                                .strip()));
        var runbook = CliRunner.shippedRunbook("restore.yml");
        var refused = program.run(members.applyArguments(
                runbook, LoginAccount.ROOT, "snapshot=" + full, "-e", "allow=[\"snapshot-member-mismatch\"]"));
        refused.expect(ExitCode.PREFLIGHT);
        assertThat(refused.stderr()).contains("error[snapshot-has-alarms]");
        try {
            var restored = program.run(members.applyArguments(
                    runbook,
                    LoginAccount.ROOT,
                    "snapshot=" + full,
                    "-e",
                    "allow=[\"snapshot-member-mismatch\",\"snapshot-has-alarms\"]",
                    "-v"));
            restored.expect(ExitCode.DONE);
            assertThat(restored.stdout())
                    .contains(
                            "ignores these alarms, because they were restored from the snapshot",
                            "no alarms except NOSPACE");
            var node = members.fleet().nodes().getFirst();
            assertThat(members.fleet().runEtcdctl(node, "put", "a", "b").succeeded())
                    .isFalse();
            // Disarm the NOSPACE alarm, as the hint in the error message suggests.
            members.fleet().runEtcdctl(node, "alarm", "disarm").requireSuccess("disarm");
            members.fleet().runEtcdctl(node, "put", "a", "b").requireSuccess("write");
        } finally {
            members.fleet().runEtcdctl(members.fleet().nodes().getFirst(), "alarm", "disarm");
            program.run(members.applyArguments(
                            runbook,
                            LoginAccount.ROOT,
                            "snapshot=" + snapshot,
                            "-e",
                            "allow=[\"snapshot-member-mismatch\",\"alarm\"]"))
                    .expect(ExitCode.DONE);
        }
    }
}
