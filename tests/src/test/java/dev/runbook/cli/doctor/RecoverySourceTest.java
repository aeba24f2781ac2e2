package dev.runbook.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a recovery uses the newest data, writes to the right disk, and does not expose the data on the way. */
@Tag("fleet")
class RecoverySourceTest {
    private static final String DATA = "/var/lib/etcd/default";
    private static final String ETCDCTL = "etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/etcd/pki/ca.crt"
            + " --cert=/etc/etcd/pki/peer.crt --key=/etc/etcd/pki/peer.key";
    private static final String KILL = "systemctl kill -s KILL etcd; systemctl stop etcd";
    private static final String ERASE_DATA = KILL + "; rm -r " + DATA + "/member";

    /**
     * Replaces etcd with a script that runs {@code /root/hook} before it starts a temporary member. The script is padded
     * to the size of a binary, because a unit that starts a small script is rejected.
     */
    private static final String INSTALL_STAND_IN = """
        mkdir /usr/lib/real
        mv /usr/bin/etcd /usr/lib/real/etcd
        printf '%s\\n' '#!/bin/sh' 'case $* in *runbook-scratch*) . /root/hook ;; esac' \\
            'exec /usr/lib/real/etcd "$@"' >/usr/bin/etcd
        truncate -s 1M /usr/bin/etcd
        chmod +x /usr/bin/etcd
        """;

    private static final String RECORD_START = "echo \"$(readlink /proc/self/ns/net) $*\" >>/root/starts";
    private static final String EXIT = "echo the stand-in exits; exit 1";

    private final ControlPlane cluster = ControlPlane.external(
            ControlPlanes.leaseExternal(DebianSuite.valueOf(System.getProperty("suite", "TRIXIE")), 3));

    private final List<TestClusterNode> nodes = cluster.fleet().nodes();
    private final TestClusterNode etcd1 = nodes.get(0);
    private final TestClusterNode etcd2 = nodes.get(1);
    private final TestClusterNode etcd3 = nodes.get(2);
    private final Path directory;
    private final Operator operator;

    RecoverySourceTest(@TempDir Path directory, TestInfo test) {
        this.directory = directory;
        this.operator = new Operator(
                cluster, LoginAccount.OPS, directory, EvidenceRecorder.createIfRequested(test, cluster, directory));
        cluster.awaitHealthy();
    }

    @AfterEach
    void removeCluster() {
        cluster.fleet().close();
    }

    private static String run(TestClusterNode node, String script) {
        return node.exec("set -e; " + script).requireSuccess(script);
    }

    private static void setHook(TestClusterNode node, String hook) {
        run(node, "cat >/root/hook <<'END'\n" + hook + "\nEND");
    }

    private CliResult runbook(String command, String name, String... inputs) {
        var arguments = new ArrayList<>(List.of(command, name));
        arguments.addAll(cluster.connectionArguments(LoginAccount.OPS));
        List.of(inputs).forEach(input -> arguments.addAll(List.of("-e", input)));
        if (command.equals("apply")) {
            arguments.add("-y");
        }
        var result = new CliRunner(operator.program().state()).run(arguments);
        System.out.println(result);
        return result;
    }

    private static String printedBy(CliResult result) {
        return (result.stdout() + result.stderr()).replaceAll("\\s+", " ");
    }

    /** Writes keys and waits until the running members have saved them in their databases. */
    private void writeKeys(int first, int last) {
        // A write is retried, because it can time out during an election.
        run(
                etcd1,
                "for key in $(seq " + first + " " + last + "); do until " + ETCDCTL
                        + " put /app/$key value; do sleep 1; done; done; sleep 1");
    }

    private long countKeys() {
        cluster.awaitHealthy();
        return cluster.fleet()
                .runEtcdctl(etcd3, "get", "--prefix", "/app/", "--keys-only")
                .requireSuccess("list the keys")
                .lines()
                .filter(key -> !key.isEmpty())
                .count();
    }

    @Test
    void triesOtherSurvivorsAndThenPrintsCommandThatSalvagesDatabase() throws IOException {
        writeKeys(1, 3);
        nodes.forEach(node -> run(node, "pkill -STOP -x etcd"));
        run(etcd3, ERASE_DATA);
        for (var node : List.of(etcd1, etcd2)) {
            run(node, KILL + "; " + INSTALL_STAND_IN);
            setHook(node, RECORD_START + "; " + EXIT);
        }

        var failed = runbook("apply", "restore-lost-quorum").expect(ExitCode.ROLLED_BACK);

        assertThat(List.of(etcd1, etcd2))
                .allSatisfy(node -> assertThat(run(node, "touch /root/starts; cat /root/starts"))
                        .hasLineCount(1));
        assertThat(printedBy(failed)).contains("the stand-in exits", "database_only=true", "write-ahead log");
        operator.paste(failed.stderr()
                .lines()
                .filter(line -> line.startsWith("  runbook apply "))
                .collect(Collectors.joining("\n")));
        assertThat(countKeys()).isEqualTo(3);
    }

    @Test
    @Tag("thorough")
    void restoresFromSecondSurvivorIfEtcdExitsOnFirst() {
        writeKeys(1, 3);
        nodes.forEach(node -> run(node, "pkill -STOP -x etcd"));
        run(etcd3, ERASE_DATA);
        for (var node : List.of(etcd1, etcd2)) {
            run(node, KILL + "; " + INSTALL_STAND_IN);
            setHook(node, node.equals(etcd1) ? EXIT : ":");
        }

        var restored = runbook("apply", "restore-lost-quorum").expect(ExitCode.DONE);

        assertThat(printedBy(restored)).contains("the stand-in exits").doesNotContain("database_only=true");
        assertThat(countKeys()).isEqualTo(3);
    }

    @Test
    @Tag("thorough")
    void isolatesTemporaryMembersAndGivesThemQuotaOfMember() {
        for (var node : nodes) {
            run(node, "echo ETCD_QUOTA_BACKEND_BYTES=5000000000 >>/etc/default/etcd; " + INSTALL_STAND_IN);
            setHook(node, RECORD_START);
        }
        writeKeys(1, 3);
        var snapshot = cluster.backUp(operator.program(), directory.resolve("backup.db"), LoginAccount.OPS);
        runbook("apply", "drill", "snapshot=" + snapshot, "present=/app/3").expect(ExitCode.DONE);
        nodes.forEach(node -> run(node, KILL));
        runbook("apply", "salvage", "to=" + directory.resolve("salvaged.db")).expect(ExitCode.DONE);

        var starts = new ArrayList<String>();
        for (var node : nodes) {
            var started = run(node, "touch /root/starts; cat /root/starts");
            assertThat(started)
                    .doesNotContain(run(node, "readlink /proc/1/ns/net").strip());
            starts.addAll(started.lines().toList());
        }
        assertThat(starts)
                .hasSize(4)
                .allSatisfy(start -> assertThat(start)
                        .contains("--quota-backend-bytes=5000000000")
                        .doesNotContain("http"));
    }

    @Test
    @Tag("thorough")
    void recommendsBackupThatIsNewerThanSurvivor() throws IOException {
        writeKeys(1, 10);
        run(etcd3, "systemctl stop etcd");
        writeKeys(11, 30);
        var store = directory.resolve("prod").toString();
        runbook("apply", "backup", "to=file://" + store, "allow=backup-not-encrypted")
                .expect(ExitCode.DONE);
        List.of(etcd1, etcd2).forEach(node -> run(node, ERASE_DATA));

        var report = operator.expectCause("quorum is lost.*", "--backups", store);

        assertThat(report.listScripts().getFirst()).contains("apply restore ", "snapshot=");
        operator.paste(report.listScripts().getFirst());
        assertThat(countKeys()).isEqualTo(30);
    }

    @Test
    @Tag("thorough")
    void recommendsCopyThatIsNewerThanSurvivorAndWarnsInOtherPlans() throws IOException {
        writeKeys(1, 10);
        var snapshot = cluster.backUp(operator.program(), directory.resolve("backup.db"), LoginAccount.OPS);
        run(etcd3, "systemctl stop etcd");
        writeKeys(11, 30);
        run(etcd1, ERASE_DATA);
        run(etcd2, KILL + "; mv " + DATA + " " + DATA + ".bak");

        assertThat(printedBy(runbook("plan", "restore", "snapshot=" + snapshot)))
                .contains("newer data exists", "etcd2:" + DATA + ".bak");
        assertThat(printedBy(runbook("plan", "salvage", "to=" + directory.resolve("salvaged.db"))
                        .expect(ExitCode.PREFLIGHT)))
                .contains("[newer-data-exists]", "etcd2:" + DATA + ".bak");
        operator.paste(operator.expectCause("quorum is lost.*").listScripts().getFirst());
        assertThat(countKeys()).isEqualTo(30);
    }

    @Test
    @Tag("thorough")
    void recommendsDataThatRestoreRetainedIfItIsNewerThanBackup() throws IOException {
        writeKeys(1, 10);
        var store = directory.resolve("prod").toString();
        runbook("apply", "backup", "to=file://" + store, "allow=backup-not-encrypted")
                .expect(ExitCode.DONE);
        writeKeys(11, 30);
        runbook("apply", "restore", "snapshot=file://" + store + "/latest").expect(ExitCode.DONE);
        nodes.forEach(node -> run(node, ERASE_DATA));

        operator.paste(operator.expectCause("no member has usable data", "--backups", store)
                .listScripts()
                .getFirst());

        assertThat(countKeys()).isEqualTo(30);
    }

    @Test
    void refusesDataDirectoryWhoseFileSystemIsNotMounted() {
        var snapshot = cluster.backUp(operator.program(), directory.resolve("backup.db"), LoginAccount.OPS);
        run(etcd2, ERASE_DATA + "; echo 'LABEL=etcd /var/lib/etcd/ ext4 defaults,nofail 0 2' >>/etc/fstab");
        run(etcd3, ERASE_DATA + """
            ; printf '[Mount]\\nWhat=/dev/missing\\nWhere=/var/lib/etcd/default\\n' \\
                >/etc/systemd/system/var-lib-etcd-default.mount
            """);
        // Until etcd1 notices that it has no leader, the restore fails earlier, with no-safety-snapshot.
        DoctorExternalTest.awaitNoLeader(etcd1);

        assertThat(printedBy(runbook("apply", "restore", "snapshot=" + snapshot).expect(ExitCode.PREFLIGHT)))
                .contains("/etc/fstab", "var-lib-etcd-default.mount", "not mounted");
        assertThat(operator.runDoctor().stdout())
                .contains("/etc/fstab", "var-lib-etcd-default.mount", "not mounted")
                .doesNotContain("apply restore");
    }

    @Test
    @Tag("thorough")
    void refusesToRejoinBelowEmptyMountPointAndWarnsAboutTmpfs() {
        var snapshot = cluster.backUp(operator.program(), directory.resolve("backup.db"), LoginAccount.OPS);
        run(etcd2, KILL + """
            ; rm -r /var/lib/etcd/default
            mkdir '/srv/etcd disk'
            ln -s '/srv/etcd disk/data' /var/lib/etcd/default
            printf '%s\\n' 'tmpfs /srv/etcd\\040disk tmpfs size=900m 0 0' >>/etc/fstab
            """);
        assertThat(printedBy(runbook("apply", "rejoin", "member=etcd2").expect(ExitCode.PREFLIGHT)))
                .contains("/srv/etcd disk", "not mounted");

        run(etcd2, "rm /var/lib/etcd/default; mount -t tmpfs tmpfs /var/lib/etcd");
        assertThat(printedBy(runbook("plan", "restore", "snapshot=" + snapshot)))
                .contains("is on tmpfs");
    }
}
