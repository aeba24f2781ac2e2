package dev.runbook.cli.backups;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.SampleStore;
import dev.runbook.cli.testing.SigningKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the CLI treats all data from a store as untrusted input. */
@Tag("slow")
class UntrustedBackupTest {
    @TempDir
    private Path directory;

    @Test
    void verifiesSignatureOfFetchedFilesWhenRestoringPki() throws Exception {
        var store = SampleStore.create(directory);
        var signer = SigningKey.create(directory);
        store.addHostFiles(store.add(Instant.parse("2024-01-01T00:00:00Z"), "namespace"), "cp1", signer);
        var files = directory.resolve("files");
        var allowed = signer.publicKey().toString();
        run(
                        "backups",
                        "fetch",
                        store.directory().toString(),
                        "--files",
                        files.toString(),
                        "--identity",
                        store.identity().toString())
                .expect(ExitCode.DONE);

        assertThat(planRestorePki(files).expect(ExitCode.PREFLIGHT).stderr()).contains("error[unsigned-host-files]");
        planRestorePki(files, "-e", "allow=unsigned-host-files").expect(ExitCode.DONE);
        planRestorePki(files, "--allowed-signers", allowed).expect(ExitCode.DONE);

        var swapped = Files.createDirectory(directory.resolve("swapped"));
        for (var extension : List.of(".tar", ".json", ".json.sig")) {
            Files.copy(files.resolve("cp1" + extension), swapped.resolve("cp2" + extension));
        }
        assertThat(planRestorePki(swapped.resolve("cp2.tar"), "--allowed-signers", allowed)
                        .expect(ExitCode.PREFLIGHT)
                        .stderr())
                .contains("error[bad-signature]", "cp2.tar was renamed: it contains the files of cp1");

        Files.write(files.resolve("cp1.tar"), new byte[512], StandardOpenOption.APPEND);
        assertThat(planRestorePki(files, "--allowed-signers", allowed)
                        .expect(ExitCode.PREFLIGHT)
                        .stderr())
                .contains("error[bad-signature]", "cp1.tar does not match the checksum");
    }

    @Test
    void escapesControlCharactersInTextReadFromStore() throws Exception {
        var store = SampleStore.create(directory);
        var stem = store.add(Instant.parse("2024-01-01T00:00:00Z"), "namespace");
        var manifest = store.directory().resolve(stem + ".db.json");
        Files.writeString(manifest, Files.readString(manifest).replace("root@admin", "one\\u001b[2K\\ntwo"));

        var shown = run("backups", "list", store.directory() + "/latest").expect(ExitCode.DONE);
        Files.writeString(manifest, Files.readString(manifest).replace("\"db\"", "\"three\\u001b[2K\""));
        var refused = run("backups", "list", store.directory() + "/latest");

        assertThat(shown.stdout()).contains("one\\u001b[2K\\ntwo").doesNotContain("\033");
        assertThat(refused.expect(ExitCode.BAD_INPUT).stderr())
                .contains("three\\u001b[2K")
                .doesNotContain("\033");
    }

    private CliResult planRestorePki(Path files, String... extraArguments) {
        var inventory = CliRunner.home().resolve("inventory/simulated.yml").toString();
        var runbook = CliRunner.shippedRunbook("restore-pki.yml").toString();
        return run(Stream.concat(
                        Stream.of("plan", runbook, "-i", inventory, "--limit", "cp1", "-e", "from=" + files),
                        Stream.of(extraArguments))
                .toArray(String[]::new));
    }

    private CliResult run(String... arguments) {
        return new CliRunner(directory.resolve("state")).run(arguments);
    }
}
