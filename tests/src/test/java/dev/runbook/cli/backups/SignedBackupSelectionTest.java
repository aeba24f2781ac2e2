package dev.runbook.cli.backups;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.SampleStore;
import dev.runbook.cli.testing.SigningKey;
import dev.runbook.cli.testing.SimulatedBackup;
import dev.runbook.engine.crypto.SshSigner;
import dev.runbook.etcd.backup.BackupManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what someone who can write to the store, but cannot sign, can achieve against {@code --allowed-signers}. */
@Tag("slow")
@SuppressWarnings("NullAway.Init") // set before each test
class SignedBackupSelectionTest {
    @TempDir
    private Path directory;

    private SampleStore store;
    private SigningKey signer;
    private String older;
    private String newest;

    @BeforeEach
    void addTwoSignedBackups() throws Exception {
        store = SampleStore.create(directory);
        signer = SigningKey.create(directory);
        older = addSignedBackup("2024-01-01T00:00:00Z");
        newest = addSignedBackup("2024-01-02T00:00:00Z");
    }

    @Test
    void doesNotVerifyBackupWhoseHostFilesWereDeleted() throws IOException {
        for (var suffix : List.of(".cp1.tar.zst.age", ".cp1.json", ".cp1.json.sig")) {
            Files.delete(store.directory().resolve(newest + suffix));
        }

        assertThat(backups("verify", store.directory())
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("part cp1 of backup " + newest, "it was deleted");
    }

    @Test
    void usesBackupInDirectoryOfAnotherClusterOnlyByName() throws IOException {
        var other = Files.move(store.directory(), directory.resolve("other"));

        assertThat(backups("verify", other.resolve("latest"))
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("is a backup of cluster prod, not of other", "/" + newest);
        backups("verify", other.resolve(newest)).expect(ExitCode.DONE);
    }

    @Test
    void selectsNoOlderBackupBecauseOfUnsignedCheckResults() throws IOException {
        addCheckResult(older, true);
        addCheckResult(newest, false);

        var latest = backups("verify", store.directory(), "--no-record").expect(ExitCode.DONE);
        var latestVerified = backups("verify", store.directory().resolve("latest-verified"));

        assertThat(latest.stdout()).startsWith(newest + ": verified");
        assertThat(latest.stderr()).contains("Check results are not signed");
        assertThat(latestVerified.expect(ExitCode.BAD_INPUT).stderr()).contains("only if you select it by name");
    }

    @Test
    void selectsNoOlderBackupBecauseNewestWasTruncated() throws IOException {
        Files.writeString(store.directory().resolve(newest + ".db.zst.age"), "truncated");

        assertThat(backups("verify", store.directory())
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("cannot select the newest backup " + newest);
    }

    @Test
    void prunesNoSignedBackupBecauseOfAddedObjects() throws Exception {
        store.add(Instant.parse("2024-01-03T00:00:00Z"), "namespace");
        store.add(Instant.parse("2024-01-04T00:00:00Z"), "namespace");
        Files.writeString(store.directory().resolve(older + ".stray.tar"), "stray");

        var pruned = backups("prune", store.directory(), "--keep-last", "2", "--yes");

        assertThat(pruned.expect(ExitCode.DONE).stdout()).contains("is not signed", "0 backups");
        assertThat(store.directory().resolve(older + ".db.json")).exists();
        assertThat(store.directory().resolve(newest + ".db.json")).exists();
    }

    private String addSignedBackup(String taken) throws Exception {
        var stem = store.add(Instant.parse(taken), "namespace");
        store.addHostFiles(stem, "cp1", signer);
        var manifest = store.directory().resolve(stem + ".db.json");
        Files.writeString(manifest, Files.readString(manifest).replaceFirst("\\{", "{\"parts\": [\"cp1\", \"db\"],"));
        Files.writeString(
                Path.of(manifest + ".sig"),
                SshSigner.read(signer.privateKey(), Optional.empty())
                        .sign(Files.readAllBytes(manifest), BackupManifest.NAMESPACE));
        return stem;
    }

    @Test
    void refusesSnapshotFileThatHasNoSignature() throws IOException {
        var file = SimulatedBackup.writeTo(directory.resolve("plain.db")).toString();
        var inventory = CliRunner.home().resolve("inventory/simulated.yml").toString();
        for (var command : List.of(
                List.of("apply", "restore", "-y", "-i", inventory, "-e", "snapshot=" + file),
                List.of("snapshot", "ls", file),
                List.of("history", "--from", file))) {
            var arguments = new ArrayList<>(command);
            arguments.addAll(List.of("--allowed-signers", signer.publicKey().toString()));

            var result = new CliRunner(directory.resolve("state")).run(arguments);

            assertThat(result.expect(ExitCode.BAD_INPUT).stderr()).contains(file + " has no signature");
        }
    }

    private void addCheckResult(String stem, boolean passed) throws IOException {
        Files.writeString(
                store.directory().resolve(stem + ".check-20240105T000000.000Z.json"), """
                    {"format": 1, "backup": "%s", "kind": "VERIFIED", "at": "2024-01-05T00:00:00Z", "passed": %s, "result": "forged"}
                    """.formatted(stem, passed));
    }

    private CliResult backups(String command, Path location, String... options) {
        var arguments = new ArrayList<>(List.of("backups", command, location.toString()));
        arguments.addAll(List.of(
                "--identity",
                store.identity().toString(),
                "--allowed-signers",
                signer.publicKey().toString()));
        arguments.addAll(List.of(options));
        return new CliRunner(directory.resolve("state")).run(arguments);
    }
}
