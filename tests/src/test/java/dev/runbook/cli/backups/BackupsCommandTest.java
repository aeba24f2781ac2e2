package dev.runbook.cli.backups;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.SampleStore;
import dev.runbook.cli.testing.SigningKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the backup commands on backups of a real cluster, as an operator or monitoring job would use them. */
@Tag("slow")
class BackupsCommandTest {
    private final Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);

    @TempDir
    private Path directory;

    private SampleStore store = new SampleStore(Path.of(""), Path.of(""), "");
    private String prod = "";
    private String older = "";
    private String newer = "";

    @BeforeEach
    void makeStore() throws Exception {
        store = SampleStore.create(directory);
        prod = store.directory().toString();
        older = store.add(now.minus(Duration.ofHours(30)), "namespace");
        newer = store.add(now.minus(Duration.ofHours(6)), "namespace-later");
    }

    @Test
    void checksBackupAgeAndWritesMetricsInStatusCommand() throws Exception {
        var metrics = directory.resolve("runbook.prom");
        var root = String.valueOf(store.directory().getParent());
        assertThat(run("status", root, "--max-age", "7h", "--metrics", metrics.toString())
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains(newer, "never")
                .containsPattern("6 h( [1-4] min)?  ");
        assertThat(metrics)
                .content()
                .contains("runbook_backup_latest_timestamp_seconds{cluster=\"prod\"} "
                        + now.minus(Duration.ofHours(6)).getEpochSecond());
        assertThat(run("status", root, "--max-age", "5h")
                        .expect(ExitCode.CHANGES)
                        .stderr())
                .contains("no usable backup in the last 5h for prod");
        assertThat(run("status", root).expect(ExitCode.CHANGES).stdout())
                .startsWith("prod: at risk: no shipped log")
                .contains("runbook protect USER@HOST --to " + prod);
    }

    @Test
    void stopsShipperThatHasNoUsableKey() throws Exception {
        var inventory = Files.writeString(
                directory.resolve("hosts.ini"),
                "[etcd]\ncp1 ansible_host=127.0.0.1 ansible_port=1 ansible_ssh_private_key_file=missing-key\n");
        assertThat(run("ship", prod, "--allow-unencrypted", "-i", inventory.toString())
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("missing-key does not exist")
                .doesNotContain("leader");
    }

    @Test
    void namesLatestBackupWhenStoreIsPassedAsSnapshot() {
        assertThat(new CliRunner(directory.resolve("state"))
                        .run(
                                "plan",
                                CliRunner.shippedRunbook("restore.yml").toString(),
                                "-i",
                                CliRunner.home()
                                        .resolve("inventory/simulated.yml")
                                        .toString(),
                                "-e",
                                "snapshot=" + prod)
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains(prod + "/latest");
    }

    @Test
    void countsNoBackupThatFailedItsCheck() throws Exception {
        damageAndVerify(newer);
        assertThat(run("status", prod, "--max-age", "31h").expect(ExitCode.DONE).stdout())
                .contains("prod: at risk: the backup " + newer + " cannot be used")
                .containsPattern("prod +" + older);
        run("status", prod, "--max-age", "7h").expect(ExitCode.CHANGES);

        damageAndVerify(older);
        assertThat(run("status", prod).expect(ExitCode.CHANGES).stderr()).contains("no usable backup for prod");
    }

    private void damageAndVerify(String backup) throws IOException {
        var file = store.directory().resolve(backup + ".db.zst.age");
        var bytes = Files.readAllBytes(file);
        bytes[bytes.length - 1] ^= 1;
        Files.delete(file);
        Files.write(file, bytes);
        run("verify", prod + "/" + backup);
    }

    @Test
    void failsAfterLossOfDataUntilNewDataIsAccepted() throws Exception {
        var behind = store.add(now.minus(Duration.ofHours(1)), "namespace");
        var accept = "runbook backups accept " + prod + "/" + behind;
        var status = run("status", prod, "--max-age", "7h").expect(ExitCode.CHANGES);
        assertThat(status.stdout())
                .containsPattern("prod +" + newer)
                .contains(accept, "snapshot=" + prod + "/" + newer);
        assertThat(run("verify", prod).expect(ExitCode.BAD_INPUT).stderr()).contains(accept, prod + "/" + newer);
        run("accept", prod).expect(ExitCode.BAD_INPUT);

        run("accept", prod + "/" + behind).expect(ExitCode.DONE);

        assertThat(run("status", prod, "--max-age", "7h").expect(ExitCode.DONE).stdout())
                .containsPattern("prod +" + behind);
        assertThat(run("verify", prod).expect(ExitCode.DONE).stderr()).doesNotContain("warning");
        assertThat(run("prune", prod, "--keep-last", "1").stdout()).contains("keep    " + newer, "delete  " + older);
    }

    @Test
    void copiesUnencryptedBackupOnlyIfAllowed() throws IOException {
        // The copy does not decode a backup, so only the manifest says whether the backup is encrypted.
        var manifest = store.directory().resolve(newer + ".db.json");
        Files.writeString(manifest, Files.readString(manifest).replace('"' + store.recipient() + '"', ""));
        var target = directory.resolve("second");

        assertThat(run("copy", prod, target.toString(), "--all-missing")
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains(newer + " is not encrypted", "--all-missing --allow-unencrypted");
        assertThat(target.resolve(older + ".db.json")).doesNotExist();

        run("copy", prod, target.toString(), "--all-missing", "--allow-unencrypted")
                .expect(ExitCode.DONE);
        assertThat(target.resolve(newer + ".db.json")).exists();
    }

    @Test
    void copiesTheEarlierHostFilesThatRestoreOfBackupNeeds() throws Exception {
        var oldest = store.add(now.minus(Duration.ofHours(50)), "namespace");
        var signer = SigningKey.create(directory);
        store.addHostFiles(oldest, "cp1", signer);
        store.addHostFiles(older, "cp1", signer);
        var target = directory.resolve("second");

        assertThat(run("copy", prod + "/" + newer, target.toString())
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains(newer, older)
                .doesNotContain(oldest);
        assertThat(target.resolve(older + ".cp1.tar.zst.age")).exists();
    }

    @Test
    void copiesSnapshotAndFailsIfItsEarlierHostFilesAreCorrupt() throws Exception {
        store.addHostFiles(older, "cp1", SigningKey.create(directory));
        var files = Path.of(prod, older + ".cp1.tar.zst.age");
        Files.write(files, new byte[(int) Files.size(files)]);
        var target = directory.resolve("second");

        assertThat(run("copy", prod + "/" + newer, target.toString())
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains(files.getFileName() + " is corrupt");
        assertThat(target.resolve(newer + ".db.json")).exists();
    }

    @Test
    void copiesNoBackupAfterLossWithoutTheOneBeforeIt() throws Exception {
        var behind = store.add(now.minus(Duration.ofHours(1)), "namespace");
        damageAndVerify(newer);
        var target = directory.resolve("second");

        assertThat(run("copy", prod + "/" + behind, target.toString())
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("`runbook backups accept " + prod + "/" + behind + "`");
        run("copy", prod, target.toString(), "--all-missing").expect(ExitCode.BAD_INPUT);
        assertThat(target.resolve(behind + ".db.json")).doesNotExist();

        run("accept", prod + "/" + behind).expect(ExitCode.DONE);
        run("copy", prod + "/" + behind, target.toString()).expect(ExitCode.DONE);
        assertThat(target.resolve(behind + ".db.json")).exists();
    }

    @Test
    void failsToCopyFromStoreWithoutBackups() {
        var target = directory.resolve("second").toString();

        assertThat(run("copy", prod + "-mistyped", target, "--all-missing")
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("contains no complete backup, so nothing was copied");
    }

    @Test
    void suggestsToCheckUrlOfStoreWithoutBackups() {
        var mistyped = prod + "-mistyped";

        for (var result : List.of(
                run("list", mistyped).expect(ExitCode.DONE),
                run("status", mistyped).expect(ExitCode.CHANGES),
                run("prune", mistyped, "--keep-last", "1").expect(ExitCode.DONE))) {
            assertThat(result.stderr()).contains("no backups found in " + mistyped, "hint: check the store URL");
        }
    }

    @Test
    void doesNotTakeFileForEmptyStore() throws IOException {
        var file = Files.createFile(directory.resolve("backup.db")).toString();

        for (var command : List.of("list", "status", "verify")) {
            assertThat(run(command, file).expect(ExitCode.BAD_INPUT).stderr())
                    .contains("is a file, not a backup store", "runbook snapshot status FILE");
        }
    }

    @Test
    void writesMetricsToDirectoryThatCannotBeRead() throws Exception {
        var drop = Files.createDirectory(directory.resolve("drop"));
        Files.setAttribute(drop, "unix:mode", 0333);
        new CliRunner(directory.resolve("state"))
                .runUnder(
                        List.of("setpriv", "--bounding-set=-dac_override,-dac_read_search"),
                        List.of("backups", "status", prod, "--max-age", "7h", "--metrics", drop + "/runbook.prom"))
                .expect(ExitCode.DONE);
        assertThat(drop.resolve("runbook.prom")).content().contains("runbook_backup_latest_timestamp_seconds");
    }

    @Test
    void fetchesLatestVerifiedBackup() throws Exception {
        run("verify", prod + "/" + older).expect(ExitCode.DONE);
        assertThat(run("verify", prod, "-i", "h1,").expect(ExitCode.BAD_INPUT).stderr())
                .contains("--inventory requires --drill");
        assertThat(run("verify", prod, "--drill").expect(ExitCode.BAD_INPUT).stderr())
                .contains("pass an inventory with -i FILE");
        assertThat(run("verify", prod, "--host-files")
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("contains no host files");
        var fetched = directory.resolve("out.db");
        assertThat(run("fetch", prod + "/latest-verified", "-o", fetched.toString())
                        .expect(ExitCode.DONE)
                        .stderr())
                .contains("skipped the newer backup " + newer + ": the backup has never been verified");
        assertThat(new CliRunner(directory.resolve("state"))
                        .run("snapshot", "ls", fetched.toString())
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains("deployments");
        assertThat(run("list", prod).stdout()).containsSubsequence(newer, "never checked", older, "verified");
        assertThat(run("list", prod + "/" + older).stdout()).contains("deployments: 1, secrets: 2", "encrypted");
    }

    @Test
    void showsObjectHistoryAcrossBackups() {
        assertThat(searchBackups("widgets/shop/w").stdout())
                .containsSubsequence(
                        newer + "  ",
                        "shop/w changed",
                        "-  size: \"1\"",
                        "+  size: \"2\"",
                        older + "  ",
                        "shop/w present");
        var partial = searchBackups("we");
        assertThat(partial.stdout()).contains(newer + "  pods/shop/web deleted").doesNotContain("secrets/");
        assertThat(partial.stderr()).contains("runbook undelete pods/shop/web --from " + prod + "/" + older);
        var secret = searchBackups("secret/shop/s");
        assertThat(secret.stdout()).contains("only hidden values");
        assertThat(secret.stdout() + secret.stderr()).doesNotContain("hunter", "aHVudGVy");
    }

    private CliResult searchBackups(String object) {
        return new CliRunner(directory.resolve("state"))
                .run(
                        "history",
                        object,
                        "--from",
                        prod,
                        "--identity",
                        store.identity().toString())
                .expect(ExitCode.DONE);
    }

    @Test
    void reportsAndIgnoresBackupDatedInTheFuture() throws Exception {
        var future = store.add(now.plus(Duration.ofDays(30)), "namespace");
        var metrics = directory.resolve("runbook.prom");

        var status = run("status", prod, "--max-age", "1s", "--metrics", metrics.toString());
        var latest = run("list", prod + "/latest");
        var named = run("list", prod + "/" + future);

        assertThat(status.expect(ExitCode.CHANGES).stdout()).contains(newer).doesNotContainPattern(" -\\d");
        assertThat(status.stderr()).contains("ignoring " + future + ": the timestamp is in the future");
        assertThat(metrics)
                .content()
                .contains("runbook_backup_future_dated{cluster=\"prod\"} 1")
                .contains("latest_timestamp_seconds{cluster=\"prod\"} "
                        + now.minus(Duration.ofHours(6)).getEpochSecond());
        assertThat(latest.stdout()).contains(newer).doesNotContain(future);
        assertThat(named.expect(ExitCode.DONE).stdout()).contains(future, "dated in the future");
    }

    @Test
    void prunesBackupsOnlyWhenYesOptionIsGiven() throws Exception {
        assertThat(run("prune", prod, "--keep-last", "1").expect(ExitCode.DONE).stdout())
                .contains("delete  " + older, "keep    " + newer, "would be deleted");
        assertThat(store.directory()).isDirectoryContaining("glob:**" + older + "*");

        run("prune", prod, "--keep-last", "1", "--yes").expect(ExitCode.DONE);
        assertThat(store.directory()).isDirectoryNotContaining("glob:**" + older + "*");
        assertThat(store.directory()).isDirectoryContaining("glob:**" + newer + "*");
    }

    @Test
    void prunesOnlyAbandonedUploadsOfBackups() throws Exception {
        var running = Files.writeString(store.directory().resolve("." + older + ".cp1.tar.zst.part-00000001"), "1");
        var abandoned = Files.writeString(store.directory().resolve("." + older + ".cp2.tar.zst.part-00000002"), "22");
        var foreign = Files.writeString(store.directory().resolve(".notes.part-00000003"), "333");
        for (var file : List.of(abandoned, foreign)) {
            Files.setLastModifiedTime(file, FileTime.from(now.minus(Duration.ofHours(25))));
        }
        assertThat(run("prune", prod, "--keep-last", "2").stdout())
                .contains("1 unfinished upload (2 B) would be deleted");
        assertThat(abandoned).exists();

        assertThat(run("prune", prod, "--keep-last", "2", "--yes")
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains("1 unfinished upload (2 B) deleted", "1 unfinished upload (1 B) left in the store");

        assertThat(abandoned).doesNotExist();
        assertThat(List.of(running, foreign)).allMatch(Files::exists);
    }

    @Test
    void doesNotReportUnreadableDirectoryAsEmpty() throws Exception {
        Files.setAttribute(store.directory(), "unix:mode", 0300);

        var result = new CliRunner(directory.resolve("state"))
                .runUnder(
                        List.of("setpriv", "--bounding-set=-dac_override,-dac_read_search"),
                        List.of("backups", "list", prod));

        assertThat(result.expect(ExitCode.PREFLIGHT).stderr()).contains("permission denied");
    }

    @Test
    void prunesEachClusterOfSharedStoreSeparately() throws Exception {
        var root = store.directory().resolveSibling(".");
        var staging =
                new SampleStore(Files.createDirectory(root.resolve("staging")), store.identity(), store.recipient());
        var onlyBackup = staging.add(now.minus(Duration.ofDays(40)), "namespace");
        assertThat(onlyBackup).startsWith("staging");

        run("prune", root.normalize().toString(), "--keep-last", "1", "--yes").expect(ExitCode.DONE);

        assertThat(store.directory()).isDirectoryNotContaining("glob:**" + older + "*");
        run("verify", prod + "/" + newer).expect(ExitCode.DONE);
        run("verify", staging.directory().normalize() + "/" + onlyBackup).expect(ExitCode.DONE);
    }

    @Test
    void doesNotCountLockedBackupAsDeletedWhenPruning() throws Exception {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::serveStoreUnderLegalHold);
        server.start();
        try {
            var url = "s3://backups/prod?region=us-east-1&endpoint=http://127.0.0.1:"
                    + server.getAddress().getPort();

            var result = new CliRunner(directory.resolve("state"))
                    .run(
                            directory,
                            Map.of("AWS_ACCESS_KEY_ID", "tester", "AWS_SECRET_ACCESS_KEY", "secret"),
                            List.of("backups", "prune", url, "--keep-last", "1", "--yes"))
                    .expect(ExitCode.DONE);

            assertThat(result.stdout()).contains("delete  " + older, "legal hold", "0 backups (0 B) deleted");
            assertThat(result.stderr()).contains("cannot check whether earlier versions", "s3:ListBucketVersions");
        } finally {
            server.stop(0);
        }
    }

    /** Serves the sample store as an S3 bucket in which every object has a legal hold. */
    private void serveStoreUnderLegalHold(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (exchange.getRequestMethod().equals("HEAD")) {
                exchange.getResponseHeaders().add("x-amz-object-lock-legal-hold", "ON");
                exchange.sendResponseHeaders(200, -1);
                return;
            }
            if (String.valueOf(exchange.getRequestURI().getQuery()).contains("versions")) {
                exchange.sendResponseHeaders(403, -1);
                return;
            }
            var name = exchange.getRequestURI().getPath().replaceFirst("^/backups(/prod)?/?", "");
            var body = name.isEmpty()
                    ? renderBucketListing().getBytes(StandardCharsets.UTF_8)
                    : Files.readAllBytes(store.directory().resolve(name));
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private String renderBucketListing() throws IOException {
        try (var files = Files.list(store.directory())) {
            return files.map(Path::toFile)
                    .map(file -> "<Contents><Key>prod/%s</Key><Size>%d</Size><LastModified>%s</LastModified></Contents>"
                            .formatted(file.getName(), file.length(), now))
                    .collect(Collectors.joining("", "<ListBucketResult>", "</ListBucketResult>"));
        }
    }

    @Test
    void printsCauseAndHintWhenBackupCommandFails() throws Exception {
        var object = store.directory().resolve(newer + ".db.zst.age");
        var bytes = Files.readAllBytes(object);
        bytes[bytes.length / 2] ^= 1;
        Files.write(object, bytes);
        assertThat(run("verify", prod).expect(ExitCode.BAD_INPUT).stdout()).contains(newer + ": DAMAGED: ");
        assertThat(run("fetch", prod, "-o", directory.resolve("a.db").toString())
                        .stderr())
                .contains("the last check of the backup failed");

        var withoutKey = new CliRunner(directory.resolve("state")).run("backups", "verify", prod + "/" + older);
        assertThat(withoutKey.expect(ExitCode.BAD_INPUT).stderr()).contains("no identity was provided");
        assertThat(run("list", prod + "/" + older.replace("-r", "-r9"))
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("not found in", "runbook backups list STORE");
    }

    private CliResult run(String... arguments) {
        var command = new ArrayList<>(List.of("backups"));
        command.addAll(List.of(arguments));
        return new CliRunner(directory.resolve("state"))
                .run(directory, Map.of("RUNBOOK_AGE_IDENTITY", store.identity().toString()), command);
    }
}
