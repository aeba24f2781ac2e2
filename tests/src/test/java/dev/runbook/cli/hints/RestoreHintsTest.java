package dev.runbook.cli.hints;

import static dev.runbook.cli.testing.OperatorShell.findCommand;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.members.EtcdTestBinaries;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ObjectStorage;
import dev.runbook.cli.testing.RunbookText;
import dev.runbook.cli.testing.SampleStore;
import dev.runbook.fleet.DebianSuite;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Follows the hints about restores, upgrades and maintenance on a real single-member cluster. */
class RestoreHintsTest extends ClusterHintsTestBase {
    private static final String BACKUP = "runbook apply backup -i INVENTORY -e to=backup.db";
    private static final String RESTORE = "runbook apply restore -i INVENTORY -e snapshot=backup.db";
    private static final String PLAN_RESTORE = RESTORE.replace("apply", "plan");
    private static final String CREATE_BACKUP =
            "runbook backups create --allow-unencrypted --endpoint $ETCDCTL_ENDPOINTS --cacert $ETCDCTL_CACERT --cert"
                    + " $ETCDCTL_CERT --key $ETCDCTL_KEY ";
    private static final String APPLY_TEST = "runbook apply test.yml -i INVENTORY";

    private void assertVersion(DebianSuite suite) {
        assertThat(shell.run("etcdctl endpoint status").stdout()).contains(suite.etcdVersion());
    }

    @Test
    void suggestsUpgradeWhenDowngradeTargetsNewerVersion() throws IOException {
        startCluster(DebianSuite.BOOKWORM, 1);
        shell.run(BACKUP);
        var newer = " -i INVENTORY -e version=3.5.16 -e binaries="
                + EtcdTestBinaries.extract(DebianSuite.TRIXIE, directory);
        var upgrade = shell.runRejected("runbook apply downgrade-etcd" + newer, "target-version-newer");
        var run = shell.follow(upgrade, "apply upgrade-etcd").runId();
        assertVersion(DebianSuite.TRIXIE);

        var older = "runbook apply downgrade-etcd -i INVENTORY -e version=3.4.23 -e retained_by=";
        assertThat(shell.follow(shell.runFailing(older + "typo"), "runbook runs")
                        .stdout())
                .contains(run);
        shell.define("FILE", "backup.db");
        shell.follow(shell.runRejected(older + run, "no-downgrade"), "apply restore-before-upgrade");
        assertVersion(DebianSuite.BOOKWORM);

        run = shell.follow(upgrade, "apply upgrade-etcd").runId();
        var refused = shell.runRejected("runbook revert " + run, "no-downgrade");
        shell.run(refused.stderr().strip().lines().toList().getLast().strip());
        assertVersion(DebianSuite.BOOKWORM);
    }

    @Test
    void clearsAlarms() throws IOException {
        startCluster(DebianSuite.TRIXIE, 1);
        raiseAlarm("NOSPACE", "etcd1");
        var upgrade = "runbook plan upgrade-etcd -i INVENTORY -e version=" + EtcdTestBinaries.NEXT_PATCH_VERSION
                + " -e binaries=" + EtcdTestBinaries.extractAsNextPatchVersion(directory);
        shell.run(BACKUP);
        shell.follow(shell.runRejected(upgrade, "alarm"), "apply make-room");
        shell.run(upgrade);

        raiseAlarm("NOSPACE", "etcd1");
        writeRunbook("verify: {etcd: false, metrics: [alarms == 0]}");
        var failed = shell.runFailing(APPLY_TEST);
        assertThat(shell.follow(failed, "alarm list").stdout()).contains("NOSPACE");
        shell.follow(failed, "alarm disarm");
        shell.run(APPLY_TEST);

        raiseAlarm("CORRUPT", "etcd1");
        followOnNamedHost(shell.runRejected("runbook plan maintain -i INVENTORY", "alarm"), "alarm disarm");
        assertVotingMembers("etcd1");

        followOnNamedHost(shell.run(PLAN_RESTORE + " -e allow=snapshot-has-alarms --details"), "alarm disarm");
    }

    @Test
    void restoresAndRevertsAfterRootRoleIsGranted() throws IOException {
        startCluster(DebianSuite.TRIXIE, 1);
        shell.run(BACKUP + "; etcdctl user add root:secret; etcdctl user grant-role root root; etcdctl auth enable");
        assertThat(shell.runFailing(CREATE_BACKUP + "$PWD/store/prod").toString())
                .contains("has the root role", "auth disable")
                .doesNotContain("run the command again");
        var refused = shell.runRejected(PLAN_RESTORE, "auth-enabled");
        var name = Pattern.compile("certificate CN \\((.+?)\\)").matcher(refused.toString());
        assertThat(name.find()).as(refused.toString()).isTrue();
        shell.define("CN", name.group(1));

        shell.run("echo secret | " + findCommand(refused, "user add"));
        shell.run("echo secret | " + findCommand(refused, "grant-role"));

        shell.run("rm backup.db");
        shell.run(BACKUP);
        shell.runRejected(PLAN_RESTORE, "snapshot-has-auth");
        shell.run("etcdctl --user root:secret put later yes");
        var run = shell.run(RESTORE + " -e allow=snapshot-has-auth").runId();

        shell.run("runbook revert " + run + " -e allow=snapshot-has-auth");
        assertThat(shell.run("etcdctl --user root:secret get later").stdout()).contains("yes");
    }

    @Test
    void revertsFromDatabaseIfTemporaryMemberCannotBeIsolated() throws IOException {
        startCluster(DebianSuite.TRIXIE, 1);
        shell.run(BACKUP + "; etcdctl put later yes");
        var run = shell.run(RESTORE).runId();
        runOn("etcd1", "ln -sf false /usr/bin/unshare");

        var failed = shell.run("runbook revert " + run, ExitCode.ROLLED_BACK);
        assertThat(failed.toString()).contains("could reach the real members");
        shell.run(findCommand(failed, "runbook revert " + run + " -e database_only"));

        assertThat(cluster.getValue("later")).contains("yes");
    }

    @Test
    void uploadsBackupWhenHostCannotReachStore() throws IOException {
        startCluster(DebianSuite.TRIXIE, 1);
        try (var storage = ObjectStorage.start(directory.resolve("s3"))) {
            storage.environment().forEach(shell::export);
            var store = "'" + storage.url("prod") + "'";
            shell.run(CREATE_BACKUP + store + "; etcdctl put later yes");
            var restore = "runbook apply restore -i INVENTORY -e snapshot=" + store;
            assertThat(shell.runFailing(restore + " --no-download").toString()).contains("without --no-download");

            shell.run(restore);

            assertThat(cluster.getValue("later")).isEmpty();
        }
    }

    @Test
    void verifiesBackupAfterFailedDrill() throws IOException {
        startCluster(DebianSuite.TRIXIE, 1);
        shell.run(CREATE_BACKUP + "$PWD/prod");

        shell.follow(
                shell.runFailing("runbook backups verify --drill $PWD/prod -i INVENTORY -e present=/registry/missing"),
                "backups verify");
    }

    @Test
    void removesDecryptedFilesWhenKilledRunIsResumed() throws Exception {
        startCluster(DebianSuite.TRIXIE, 1);
        var store = SampleStore.create(directory);
        shell.export("RUNBOOK_AGE_IDENTITY", store.identity());
        shell.define("STORE", store.directory());
        shell.run(CREATE_BACKUP.replace("--allow-unencrypted", "--encrypt-to " + store.recipient())
                + "STORE; etcdctl put later yes");
        writeRunbook(
                "wait-for: {path: /root/proceed}", "{include: restore, with: {snapshot: '{{ inputs.snapshot }}'}}");
        shell.run("echo 'inputs: {snapshot: path}' >>test.yml");
        shell.start(APPLY_TEST + " --json -e snapshot=STORE/latest")
                .awaitStep("wait-for")
                .signal("KILL")
                .awaitResult(CliRunner.TIMEOUT);
        runOn("etcd1", "touch /root/proceed");

        shell.follow(shell.run("runbook runs"), "runbook resume");

        assertThat(cluster.getValue("later")).isEmpty();
        assertThat(shell.run("runbook runs").toString()).doesNotContain("Decrypted files");
    }

    @Test
    void listsCertificatePathsWhenExceptedPathIsUnknown() throws IOException {
        startCluster(DebianSuite.TRIXIE, 1);
        writeRunbook("renew-certificates: {except: [/etc/etcd/peer.crt]}");

        var listed = shell.follow(shell.runFailing("runbook plan test.yml -i INVENTORY"), "doctor");

        assertThat(listed.stdout()).contains("/etc/etcd/pki/peer.crt");
    }

    @Test
    void copiesRetainedDataToController() throws IOException {
        startCluster(DebianSuite.TRIXIE, 1);
        shell.run(BACKUP + "; etcdctl put /registry/configmaps/default/later {}");
        shell.define("RUN", shell.run(RESTORE).runId());

        shell.run("runbook apply salvage -i INVENTORY -e to=before.db -e copies_only=true -e"
                + " data=etcd1:/var/lib/etcd/default.runbook-RUN/old");

        assertThat(shell.run("runbook snapshot ls before.db --kind configmap").stdout())
                .contains("later");
    }

    @Test
    void revertsFromSafetySnapshotWhenRetainedDataIsLost() throws IOException {
        startCluster(DebianSuite.TRIXIE, 1);
        shell.run(BACKUP + "; etcdctl put later yes");
        var run = shell.run(RESTORE).runId();
        runOn("etcd1", "rm -r /var/lib/etcd/default.runbook-*");

        shell.follow(shell.runFailing("runbook revert " + run), "runbook revert");

        assertThat(cluster.getValue("later")).contains("yes");
    }

    @Test
    void revertsFromMinorityOfRetainedDirectoriesOnlyOnRequest() throws IOException {
        startCluster(DebianSuite.TRIXIE, 3);
        shell.run(BACKUP + "; etcdctl put later yes");
        var revert = "runbook revert " + shell.run(RESTORE).runId();
        runOn("etcd1", "rm -r /var/lib/etcd/default.runbook-*");
        runOn("etcd2", "rm -r /var/lib/etcd/default.runbook-*");

        assertThat(shell.runRejected(revert, "too-few-copies").toString())
                .contains("runbook revert ", "-e survivor=etcd3");
        shell.run(revert + " -e survivor=etcd3");

        assertThat(cluster.getValue("later")).contains("yes");
    }

    @Test
    void revertsRestoreThatFailedAfterCommit() throws IOException {
        startCluster(DebianSuite.TRIXIE, 1);
        shell.run(BACKUP + "; etcdctl put later yes");
        shell.writeFile(
                "test.yml",
                RunbookText.shipped("restore.yml").text()
                        + "  - command: {argv: [test, -e, /root/repaired], read_only: true}\n");
        var failed = shell.run(APPLY_TEST + " -e snapshot=backup.db", ExitCode.STUCK);
        assertThat(cluster.getValue("later")).isEmpty();
        runOn("etcd1", "touch /root/repaired");
        shell.follow(failed, "runbook revert " + failed.runId());
        assertThat(cluster.getValue("later")).contains("yes");
    }

    /** The plan works on a temporary copy of these snapshots, which is gone when the operator reads the hint. */
    @Test
    void comparesStoredAndCompressedSnapshotsWithCluster() throws IOException {
        startCluster(DebianSuite.TRIXIE, 1);
        shell.run(CREATE_BACKUP + "$PWD/prod");
        shell.run("cp prod/*.db.zst copy.db.zst; etcdctl put /registry/configmaps/default/later {}");
        for (var snapshot : List.of("$PWD/prod/latest", "copy.db.zst")) {
            var plan = shell.run("runbook plan restore -i INVENTORY --details -e snapshot=" + snapshot);
            assertThat(plan.stdout()).containsPattern("configmaps +default +1 +0 +0");
            assertThat(shell.follow(plan, "snapshot diff").stdout()).contains("later");
        }
    }
}
