package dev.runbook.etcd.history.protection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.LocalBinaries;
import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.engine.crypto.SshSigner;
import dev.runbook.engine.formats.io.Resources;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecoveryFileTest {
    @TempDir
    private Path directory;

    private static String readFrozenFile() {
        return Resources.readText(RecoveryFileTest.class, "recovery-1.txt");
    }

    @Test
    void hasKeysThatAgeAndSshKeygenAccept() throws Exception {
        var recovery = new RecoveryFile("s3://bucket/prod", AgeDecryptionKeys.generate(), SshSigner.generateKey());
        Files.writeString(directory.resolve("recovery.txt"), recovery.format().reveal());
        var settings = RecoveryFile.read(directory.resolve("recovery.txt"))
                .orElseThrow()
                .toSettings();

        assertThat(
                        LocalBinaries.run(
                                directory,
                                "sh",
                                "-ec",
                                "age-keygen -y recovery.txt; umask 077; sed -n '/BEGIN/,/END/s/^# //p' recovery.txt >key; ssh-keygen -y -f key"))
                .startsWith(settings.get(Setting.ENCRYPT_TO) + "\n" + settings.get(Setting.SIGNED_BY));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", " \n  "})
    void readsFirstFormatAsPeopleSaveIt(String lineBreak) throws Exception {
        var file = Files.writeString(
                directory.resolve("saved.txt"), "\uFEFF" + readFrozenFile().replace("\n", lineBreak));

        var recovery = RecoveryFile.read(file).orElseThrow();

        assertThat(recovery.store()).isEqualTo("s3://bucket/prod?region=eu-central-1");
        assertThat(recovery.toSettings().get(Setting.ENCRYPT_TO))
                .isEqualTo("age1vp60ldhsrzca8r9atn7cjmw72uaw20jmj9su3636sxp6kqc9lsnstpnk5s");
        assertThat(recovery.toSettings().get(Setting.SIGNED_BY))
                .isEqualTo("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIPyMPWqLaM7JA/8gLE4B1CTFbUS02Cli5WLG8I4rxGiI");
    }

    @Test
    void refusesIncompleteCopy() throws Exception {
        var file = Files.writeString(
                directory.resolve("saved.txt"), readFrozenFile().replace("-----END", ""));

        assertThatThrownBy(() -> RecoveryFile.read(file)).hasMessageContaining("use a complete copy");
    }
}
