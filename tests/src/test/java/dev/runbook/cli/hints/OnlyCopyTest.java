package dev.runbook.cli.hints;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.OperatorShell;
import dev.runbook.fleet.DebianSuite;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tries to lose the data that a run has replaced, by following hints and by cleaning up, on real members. */
class OnlyCopyTest extends ClusterHintsTestBase {
    private static final String BACKUP = "runbook apply backup -i INVENTORY -e to=backup.db";
    private static final String RESTORE_WITHOUT_SAFETY_SNAPSHOT =
            "runbook apply restore -i INVENTORY -e snapshot=backup.db -e safety_snapshot_max_mb=0";

    @Test
    void revertsAfterFullDiskAndCleanup() throws IOException {
        startCluster(DebianSuite.TRIXIE, 1);
        runOn("etcd1", """
            systemctl stop etcd; mv /var/lib/etcd /root/etcd; mkdir /var/lib/etcd
            mount -t tmpfs -o size=600m tmpfs /var/lib/etcd; cp -a /root/etcd/. /var/lib/etcd; systemctl start etcd
            """);
        shell.run(BACKUP + "; etcdctl put later yes");
        var run = shell.run(RESTORE_WITHOUT_SAFETY_SNAPSHOT).runId();
        runOn(
                "etcd1",
                "fallocate -l $(($(df -B1 --output=avail /var/lib/etcd | tail -n 1) - 1000000)) /var/lib/etcd/x");

        var refused = shell.runRejected("runbook revert " + run, "no-space");
        shell.run("runbook runs clean --keep 0");
        runOn("etcd1", "rm /var/lib/etcd/x");

        assertThat(shell.run("runbook revert " + run, ExitCode.DONE).stdout()).contains("succeeded");
        assertThat(cluster.getValue("later")).contains("yes");
        assertThat(refused.stderr()).doesNotContain("--keep 0");
    }

    @Test
    void rejectsMistypedInputAndChangedRunbookBeforeCopyingData() throws IOException {
        startCluster(DebianSuite.TRIXIE, 1);
        shell.run(BACKUP + "; etcdctl put later yes");
        writeRunbook("{include: restore, with: {snapshot: '{{ inputs.snapshot }}'}}");
        shell.run("echo 'inputs: {snapshot: path, fast: {type: bool, default: false}}' >>test.yml");
        var run = shell.run("runbook apply test.yml -i INVENTORY -e snapshot=backup.db")
                .runId();

        for (var mistake : new String[] {"survivr=etcd1", "fast=maybe", "database_only=ture"}) {
            shell.run("runbook revert " + run + " -e " + mistake, ExitCode.BAD_INPUT);
            assertThat(shell.run("ls state/runs").stdout()).as(mistake).hasLineCount(2);
        }
        shell.run("echo '# edited' >>test.yml");
        var refused = shell.run("runbook revert " + run, ExitCode.BAD_INPUT);

        shell.run(OperatorShell.findCommand(refused, "runbook apply salvage"));
        shell.run(OperatorShell.findCommand(refused, "runbook apply restore"));
        assertThat(cluster.getValue("later")).contains("yes");
    }

    @Test
    void rollsBackResumesAndRevertsRestoreFromStoreOnOtherMachines() throws IOException {
        startCluster(DebianSuite.TRIXIE, 1);
        CliRunner.copyShippedRunbooks(directory);
        shell.export("RUNBOOK_HOME", directory);
        shell.writeFile("bin/kubectl", "#!/bin/sh\necho \"$1 $5\" >>" + directory.resolve("scaled") + "\n");
        shell.writeFile("secret.yml", "webhook: http://127.0.0.1:1/hook");
        shell.run("""
            chmod +x bin/kubectl; age-keygen -o backup.key; mkdir store
            runbook apply -y backup-offsite -i INVENTORY -e to=$PWD/store/prod -e encrypt_to=$(age-keygen -y backup.key)
            etcdctl put later yes
            sed -i '/- name: Start every member/i\\  - {command: {argv: [test, -e, /fixed], read_only: true}, on_failure: stop}' \\
                $(grep -rl 'name: Start every member' runbooks)
            """);
        var restore = "runbook apply runbooks/examples/restore-with-notifications.yml -i INVENTORY -e @secret.yml"
                + " -e context=other -e snapshot=$PWD/store/prod/latest --identity backup.key";

        var first = shell.run(restore, ExitCode.INTERRUPTED).runId();
        assertThat(shell.run(prepareTakeover("rollback", first)).toString())
                .contains("\"Pause GitOps\" on the controller was not undone");
        assertThat(cluster.getValue("later")).contains("yes");

        var second = shell.run(restore, ExitCode.INTERRUPTED).runId();
        runOn("etcd1", "touch /fixed; ! grep -r -e context=other -e argocd /var/lib/runbook");
        assertThat(shell.run(prepareTakeover("resume", second)).toString()).contains("(Resume GitOps) was omitted");
        assertThat(cluster.getValue("later")).isEmpty();

        var revert = prepareTakeover("revert", second) + " -e @secret.yml";
        assertThat(shell.run(revert, ExitCode.BAD_INPUT).stderr()).contains("-e context=");
        shell.run("rm scaled");
        shell.run(revert + " -e context=other");
        assertThat(cluster.getValue("later")).contains("yes");
        assertThat(directory.resolve("scaled"))
                .hasContent("--context=other --replicas=0\n--context=other --replicas=1");
    }

    /** Loses the state of the controller, and returns the command that the refused takeover suggests. */
    private String prepareTakeover(String command, String run) {
        shell.run("rm -rf state cache");
        var takeover = "runbook " + command + " " + run + " --from-node etcd1 -i INVENTORY";
        return takeover + " "
                + OperatorShell.findCommand(shell.runRejected(takeover, "untrusted-plan"), "--trust-plan");
    }

    @Test
    void unlocksUnfinishedRestoreOnlyByForceAndNamesItsOldData() throws IOException {
        startCluster(DebianSuite.TRIXIE, 1);
        shell.run(BACKUP + "; etcdctl put later yes");
        CliRunner.copyShippedRunbooks(directory);
        shell.run("""
            sed -i '/- name: Start every member/i\\  - {command: {argv: [test, -e, /absent], read_only: true}, on_failure: stop}' \\
                $(grep -rl 'name: Start every member' runbooks)
            """);
        var run = shell.run(
                        "runbook apply runbooks/restore.yml -i INVENTORY -e snapshot=backup.db", ExitCode.INTERRUPTED)
                .runId();
        var oldData = "etcd1:/var/lib/etcd/default.runbook-" + run + "/old";

        assertThat(shell.run("runbook unlock -i INVENTORY", ExitCode.BAD_INPUT).stderr())
                .contains("runbook rollback " + run);
        assertThat(shell.run("runbook unlock -i INVENTORY --force").stderr()).contains(oldData);

        assertThat(shell.runFailing("runbook doctor -i INVENTORY").stdout())
                .contains("runbook rollback " + run)
                .doesNotContain("systemctl start");
        for (var plan : List.of("salvage -e to=own.db", "restore -e snapshot=backup.db")) {
            assertThat(shell.run("runbook plan " + plan + " -i INVENTORY 2>&1 || :")
                            .stdout())
                    .contains("The last writes of clients are in " + oldData);
        }
        shell.run("runbook apply salvage -i INVENTORY -e to=old.db -e copies_only=true -e data=" + oldData);
        shell.run("runbook apply restore -i INVENTORY -e snapshot=old.db");
        assertThat(shell.run("runbook rollback " + run, ExitCode.PREFLIGHT).stdout())
                .contains("the later run");
        assertThat(cluster.getValue("later")).contains("yes");
    }

    @Test
    void keepsDataThatRejoinMovedAsideUntilItsRunIsNamed() throws IOException {
        startCluster(DebianSuite.TRIXIE, 3);
        shell.run("runbook apply remove-member -i INVENTORY -e member=etcd3");
        var run = shell.run("runbook apply rejoin -i INVENTORY -e member=etcd3").runId();
        var database = "/var/lib/etcd/default.runbook-" + run + "/old/member/snap/db";

        shell.run("runbook runs clean --keep 0");
        runOn("etcd3", "test -s " + database);

        // Another controller has no journal, and takes it from a host.
        shell.run("rm -r state");
        shell.run("runbook resume " + run + " --from-node etcd3 -i INVENTORY");
        shell.run("runbook runs clean --keep 0");
        runOn("etcd3", "test -s " + database);

        shell.run("runbook runs clean " + run);
        runOn("etcd3", "test ! -e " + database);
    }
}
