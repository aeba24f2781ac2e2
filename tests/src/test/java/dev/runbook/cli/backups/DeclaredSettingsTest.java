package dev.runbook.cli.backups;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.OperatorShell;
import dev.runbook.cli.testing.SampleStore;
import dev.runbook.cli.testing.SigningKey;
import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.engine.crypto.SshSigner;
import dev.runbook.etcd.history.protection.RecoveryFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that commands take the store and the keys from an inventory. */
class DeclaredSettingsTest {
    @TempDir
    private Path directory;

    private OperatorShell declare(String settings) throws IOException {
        var shell = new OperatorShell(directory);
        shell.writeFile("prod.yml", "all:\n  vars:\n    runbook_protect: {" + settings + "}\n");
        return shell;
    }

    @Test
    void suppliesStoreKeyAndRetentionUnlessCommandLineHasThem() throws Exception {
        var store = SampleStore.create(directory);
        var older = store.add(Instant.now().minus(Duration.ofDays(20)), "namespace");
        var newer = store.add(Instant.now(), "namespace-later");
        var shell = declare(
                "store: " + store.directory() + ", identity: " + store.identity() + ", keep_daily: 1, keep_weekly: 1");

        assertThat(shell.run("runbook backups verify -i prod.yml").stdout()).contains(newer + ": verified");
        assertThat(shell.run("runbook backups prune -i prod.yml").stdout()).contains("delete  " + older);
        assertThat(shell.run("runbook backups prune -i prod.yml --keep-last 2").stdout())
                .contains("keep    " + older);
        assertThat(shell.run("runbook backups list -i prod.yml " + Files.createDirectory(directory.resolve("other")))
                        .stdout())
                .doesNotContain(newer);
        assertThat(shell.run("runbook backups list", ExitCode.BAD_INPUT).stderr())
                .contains("STORE");
    }

    @Test
    void prefersStoreOfInventoryToThatOfRecoveryFileInEnvironment() throws Exception {
        var store = SampleStore.create(directory);
        var name = store.add(Instant.now(), "namespace");
        var shell = declare("store: " + store.directory());
        var other = Files.createDirectory(directory.resolve("staging"));
        shell.writeFile(
                "staging.txt",
                new RecoveryFile(other.toString(), AgeDecryptionKeys.generate(), SshSigner.generateKey())
                        .format()
                        .reveal());
        shell.export("RUNBOOK_AGE_IDENTITY", directory.resolve("staging.txt"));

        assertThat(shell.run("runbook backups prune -i prod.yml").stdout()).contains("keep    " + name);
    }

    @Test
    void refusesBackupThatDeclaredKeyHasNotSigned() throws Exception {
        var store = SampleStore.create(directory);
        store.add(Instant.now(), "namespace");
        var key = Files.readString(SigningKey.create(directory).publicKey()).strip();
        var shell = declare(
                "store: " + store.directory() + ", identity: " + store.identity() + ", signed_by: '" + key + "'");

        assertThat(shell.run("runbook backups fetch -i prod.yml -o out.db", ExitCode.BAD_INPUT)
                        .stderr())
                .contains("not signed");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "keep_dayly: 3 | unknown setting `keep_dayly`",
                "keep_daily: 0 | a number from 1",
                "store: prod | an absolute path",
                "store: /prod/latest | the name of the cluster",
                "max_loss: [5m, 6m] | a duration",
                "heartbeat: hidden-token | an HTTP or HTTPS URL"
            })
    void refusesInvalidSettingAtItsPosition(String setting, String cause) throws IOException {
        assertThat(declare(setting)
                        .run("runbook backups status -i prod.yml", ExitCode.BAD_INPUT)
                        .stderr())
                .contains("prod.yml:3: ", cause)
                .doesNotContain("hidden-token");
    }
}
