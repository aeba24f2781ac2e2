package dev.runbook.cli.backups;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.LocalS3;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.SampleStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the backup commands on MinIO, with versions, locks and limited keys. */
@Tag("slow")
class BucketBackupsTest {
    private static LocalS3 server;

    private final Path directory;
    private final SampleStore samples;
    private final String older;
    private final String newer;
    private final String bucket = "bucket-" + UUID.randomUUID();
    private Map<String, String> key;

    BucketBackupsTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        key = server.environment();
        samples = SampleStore.create(directory);
        older = samples.add(Instant.now().minus(Duration.ofHours(30)), "namespace");
        newer = samples.add(Instant.now().minus(Duration.ofHours(6)), "namespace-later");
    }

    @BeforeAll
    static void startServer(@TempDir Path data) throws IOException {
        server = LocalS3.start(LocalS3.Product.MINIO, data);
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @Test
    void usesDeletedBackupOnlyByName() throws IOException {
        fillLockedBucket();
        delete(newer);

        assertThat(run("list", url("")).expect(ExitCode.DONE).stdout())
                .containsSubsequence(older, "complete", newer, "only earlier versions remain");
        var latest = run("list", url("/latest")).expect(ExitCode.DONE);
        assertThat(latest.stdout()).contains(older).doesNotContain(newer);
        assertThat(latest.stderr()).contains(newer + " was deleted or overwritten");

        delete(older);
        assertThat(run("verify", url("")).expect(ExitCode.BAD_INPUT).stderr())
                .contains(newer + " and 1 older backup were deleted");
        assertThat(run("status", url("")).stderr()).contains("earlier versions");
        assertThat(run("verify", url("/" + newer)).expect(ExitCode.DONE).stderr())
                .contains("using the earlier versions");

        run("copy", url("/" + newer), url("")).expect(ExitCode.DONE);
        assertThat(run("verify", url("")).expect(ExitCode.DONE).stdout()).contains(newer + ": verified");
        assertThat(run("list", url("")).stdout()).containsOnlyOnce(newer);
    }

    @Test
    void readsOriginalOfOverwrittenBackup() throws IOException {
        fillLockedBucket();
        var name = newer + ".db.zst.age";
        var garbage = Files.write(
                directory.resolve("garbage"),
                new byte[(int) Files.size(samples.directory().resolve(name))]);
        server.run("mc", "cp", garbage.toString(), "m/" + bucket + "/prod/" + name);

        assertThat(run("verify", url("")).expect(ExitCode.BAD_INPUT).stderr()).contains("select the backup by name");
        run("verify", url("/" + newer)).expect(ExitCode.DONE);
    }

    @Test
    void deletesEarlierVersionsOnlyOnRequestAndByPolicy() throws IOException {
        server.run("mc", "mb", "--with-versioning", "m/" + bucket);
        fillBucket();

        assertThat(prune("--delete-versions")).contains("would be hidden", "delete  earlier versions of " + older);
        assertThat(prune("--yes"))
                .contains("hide    " + older, "frees no space", "left in the store; pass --delete-versions")
                .doesNotContain(") deleted");
        assertThat(listVersions()).contains(older);

        delete(newer);
        assertThat(prune("--yes", "--delete-versions"))
                .contains("keep    earlier versions of " + newer, "delete  earlier versions of " + older);
        assertThat(listVersions()).contains(newer).doesNotContain(older);
    }

    @Test
    void keepsAndMentionsDeletedBackupWhoseWritesClusterHasLost() throws Exception {
        server.run("mc", "mb", "--with-versioning", "m/" + bucket);
        var afterLoss = samples.add(Instant.now().minus(Duration.ofHours(1)), "namespace");
        fillBucket();
        delete(newer);

        var latest = run("list", url("/latest"));
        assertThat(latest.stdout()).contains(afterLoss);
        assertThat(latest.stderr()).contains(newer + " was deleted");
        assertThat(prune("--yes", "--delete-versions")).contains("keep    earlier versions of " + newer);
        prune("--yes", "--delete-versions", "--delete", newer);
        assertThat(listVersions()).doesNotContain(newer);
    }

    @Test
    void reportsLockThatKeyCannotSee() throws IOException {
        fillLockedBucket();
        key = server.createKey("GetObject", "ListBucket", "ListBucketVersions", "DeleteObject", "DeleteObjectVersion");

        assertThat(prune("--yes", "--delete-versions"))
                .contains("hide    " + older, "keep    earlier versions of " + older, "left in the store")
                .doesNotContain(") deleted");
        run("verify", url("/" + older)).expect(ExitCode.DONE);
    }

    @Test
    void doesNotBlameInputOrBackupForRefusalOfStore() throws IOException {
        server.run("mc", "mb", "m/" + bucket);
        key = server.createKey("PutObject", "ListBucket");
        assertThat(run("copy", samples.directory().toString(), url(""))
                        .expect(ExitCode.PREFLIGHT)
                        .stderr())
                .contains("s3:GetObject");
        assertThat(listVersions()).isEmpty();

        key = server.environment();
        fillBucket();
        key = server.createKey("GetObject", "ListBucket");
        assertThat(run("verify", url("")).expect(ExitCode.PREFLIGHT).stderr()).contains("--no-record");
        run("verify", url(""), "--no-record").expect(ExitCode.DONE);

        key = Map.of("AWS_ACCESS_KEY_ID", "unknown", "AWS_SECRET_ACCESS_KEY", "unknown");
        runCommand(List.of("snapshot", "status", url(""))).expect(ExitCode.PREFLIGHT);
        runCommand(List.of("plan", "restore", "-i", "simulated", "-e", "snapshot=" + url("")))
                .expect(ExitCode.PREFLIGHT);
    }

    private void fillLockedBucket() throws IOException {
        server.run("mc", "mb", "--with-lock", "m/" + bucket);
        server.run("mc", "retention", "set", "--default", "compliance", "1d", "m/" + bucket);
        fillBucket();
    }

    private void fillBucket() {
        run("copy", samples.directory().toString(), url(""), "--all-missing").expect(ExitCode.DONE);
    }

    private void delete(String backup) throws IOException {
        for (var extension : List.of(".db.json", ".db.zst.age")) {
            server.request("DELETE", "/" + bucket + "/prod/" + backup + extension);
        }
    }

    private String listVersions() throws IOException {
        return server.run("mc", "ls", "--recursive", "--versions", "m/" + bucket);
    }

    private String prune(String... options) {
        var arguments = new ArrayList<>(List.of("backups", "prune", url(""), "--keep-last", "1"));
        arguments.addAll(List.of(options));
        return runCommand(arguments).expect(ExitCode.DONE).stdout();
    }

    private String url(String selector) {
        return "s3://" + bucket + "/prod" + selector + "?endpoint=" + server.endpoint();
    }

    private CliResult run(String... arguments) {
        var command = new ArrayList<>(List.of("backups"));
        command.addAll(List.of(arguments));
        return runCommand(command);
    }

    private CliResult runCommand(List<String> arguments) {
        var variables = new HashMap<>(key);
        variables.put("RUNBOOK_AGE_IDENTITY", samples.identity().toString());
        return new CliRunner(directory.resolve("state")).run(directory, variables, arguments);
    }
}
