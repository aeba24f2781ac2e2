package dev.runbook.cli.hints;

import static dev.runbook.cli.testing.OperatorShell.findCommand;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.OperatorShell;
import dev.runbook.cli.testing.SampleStore;
import dev.runbook.cli.testing.SigningKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the hints about backups, snapshots and keys, with a local store. */
@Tag("slow")
class BackupHintsTest {
    @TempDir
    private Path directory;

    private OperatorShell shell;
    private SampleStore store;
    private String backup;

    @BeforeEach
    void createStore() throws Exception {
        shell = new OperatorShell(directory);
        store = SampleStore.create(directory);
        backup = store.add(Instant.now().minus(Duration.ofHours(2)), "namespace");
        shell.export("RUNBOOK_AGE_IDENTITY", store.identity());
        shell.define("STORE", store.directory());
        shell.define("BACKUP", store.directory().resolve(backup));
        shell.define("INVENTORY", "simulated");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "runbook backups list STORE/prod-20200101T000000Z-r1",
                "runbook backups fetch STORE/INCOMPLETE",
                "runbook backups copy STORE/INCOMPLETE $PWD/prod",
                "runbook backups fetch BACKUP --files files",
                "runbook undelete namespace/shop --from STORE/INCOMPLETE --dry-run"
            })
    void listsUsableBackupWhenSelectedBackupIsUnusable(String commandLine) throws Exception {
        var incomplete = store.add(Instant.now().minus(Duration.ofHours(1)), "namespace-later");
        Files.delete(store.directory().resolve(incomplete + ".db.zst.age"));
        shell.define("INCOMPLETE", incomplete);

        assertThat(shell.follow(shell.runFailing(commandLine), "backups list").stdout())
                .contains(backup);
    }

    @Test
    void suggestsVerifyCommandWhenStoreHasNoVerifiedBackup() {
        var show = "runbook backups list STORE/latest-verified";
        shell.follow(shell.runFailing(show), "backups verify");
        assertThat(shell.run(show).stdout()).contains(backup);
    }

    @Test
    void suggestsOpensslCommandForSnapshotEncryptedWithOpenssl() {
        var key = " -aes-256-cbc -pbkdf2 -pass file:key.txt";
        shell.run("runbook backups fetch BACKUP -o plain.db");
        shell.run("openssl enc -in plain.db -out encrypted" + key);
        var decrypt = findCommand(shell.runFailing("runbook snapshot status encrypted"), "openssl");
        shell.run(decrypt + key + " <encrypted | cmp plain.db");
    }

    @Test
    void suggestsFetchingHostFilesAgainWhenLocalCopyWasModified() throws Exception {
        store.addHostFiles(backup, "cp1", SigningKey.create(directory));
        shell.run("runbook backups fetch BACKUP --files files");
        shell.run("echo changed >>files/cp1.tar");
        var plan = "runbook plan restore-pki -i INVENTORY --limit cp1 --allowed-signers signing.key.pub -e from=";
        shell.define("DIR", "again");
        shell.follow(shell.runFailing(plan + "files"), "backups fetch");
        assertThat(shell.run(plan + "DIR").stdout()).contains("/etc/kubernetes");
    }

    @Test
    void listsObjectsOfSnapshot() {
        var missing = shell.runFailing("runbook snapshot get BACKUP configmap/shop/missing");
        assertThat(shell.follow(missing, "snapshot ls").stdout()).contains("shop");

        shell.define("FILE", store.directory().resolve(backup));
        shell.follow(
                shell.runRejected("runbook plan restore -i INVENTORY -e snapshot=FILE", "snapshot-member-mismatch"),
                "snapshot ls");
    }
}
