package dev.runbook.cli.backups;

import static dev.runbook.LocalPorts.freePort;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.SampleStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests backing up a real etcd member over TLS without SSH, and copying the backup to a second store. */
@Tag("slow")
class CreateCommandTest {
    /** The self-signed certificate that etcd generates when it is started with --auto-tls. */
    private static final String CERTIFICATE = "data/fixtures/client/cert.pem";

    @TempDir
    private Path directory;

    private SampleStore store = new SampleStore(Path.of(""), Path.of(""), "");
    private String endpoint = "";
    private Optional<Process> etcd = Optional.empty();

    @BeforeEach
    void startEtcd() throws Exception {
        store = SampleStore.create(directory);
        endpoint = "https://127.0.0.1:" + freePort();
        launchEtcd();
        etcdctl("put", "/registry/pods/shop/web", "a");
        etcdctl("put", "/registry/pods/shop/db", "b");
    }

    private void launchEtcd() throws Exception {
        var peer = "http://127.0.0.1:" + freePort();
        etcd = Optional.of(new ProcessBuilder(
                        "etcd",
                        "--name=cp1",
                        "--data-dir=data",
                        "--auto-tls",
                        "--listen-client-urls=" + endpoint,
                        "--advertise-client-urls=" + endpoint,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=cp1=" + peer)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("etcd.log").toFile())
                .start());
        // Poll etcd with a read until it is ready, because a retried write could add a revision.
        etcdctl("get", "ready");
    }

    @AfterEach
    void stopEtcd() {
        etcd.ifPresent(process -> process.destroyForcibly().onExit().join());
    }

    /** Runs etcdctl, and retries until etcd is ready. */
    private void etcdctl(String... arguments) throws Exception {
        var command = new ArrayList<>(
                List.of("etcdctl", "--command-timeout=30s", "--cacert=" + CERTIFICATE, "--endpoints=" + endpoint));
        command.addAll(List.of(arguments));
        var builder = new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        builder.environment().put("ETCDCTL_API", "3");
        builder.redirectOutput(directory.resolve("etcdctl.log").toFile());
        var deadline = Instant.now().plusSeconds(120);
        while (builder.start().waitFor() != 0) {
            assertThat(Instant.now())
                    .as(Files.readString(directory.resolve("etcd.log")))
                    .isBefore(deadline);
        }
    }

    private CliResult run(String... arguments) {
        var command = new ArrayList<>(List.of("backups"));
        command.addAll(List.of(arguments));
        return new CliRunner(directory.resolve("state"))
                .run(directory, Map.of("RUNBOOK_AGE_IDENTITY", store.identity().toString()), command);
    }

    private CliResult create(String endpoints, String... extraArguments) {
        var command = new ArrayList<>(List.of(
                "create",
                store.directory().toString(),
                "--endpoint",
                endpoints,
                "--cacert",
                directory.resolve(CERTIFICATE).toString()));
        command.addAll(List.of(extraArguments));
        return run(command.toArray(String[]::new));
    }

    @Test
    void createsVerifiesAndCopiesBackup() {
        var closed = "https://127.0.0.1:1";
        var created = create(endpoint + "," + closed, "--encrypt-to", store.recipient(), "--json")
                .expect(ExitCode.DONE);
        assertThat(created.stdout())
                .contains("\"type\":\"backup-part\"", "\"host\":\"cp1\"", "{\"resource\":\"pods\",\"objects\":2}")
                .containsPattern("-r3-[0-9a-f]{8}\"");
        assertThat(created.stderr()).contains("etcd at 127.0.0.1:1 is unreachable: Connection refused");
        assertThat(run("verify", store.directory().toString())
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains("verified: all pages of the snapshot are intact at revision 3; KV hash");

        var second = store.directory().resolveSibling("second").toString();
        assertThat(run("copy", store.directory().toString(), second, "--all-missing")
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains("copied to " + second);
        assertThat(run("copy", store.directory().toString(), second)
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains("already exists in " + second);
        assertThat(run("verify", second + "/latest-verified")
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains("at revision 3");
    }

    @Test
    void exitsWithStatus3AfterLossOfDataUntilItIsAccepted() throws Exception {
        create(endpoint, "--encrypt-to", store.recipient()).expect(ExitCode.DONE);
        stopEtcd();
        Files.move(directory.resolve("data"), directory.resolve("lost"));
        launchEtcd();
        // The names of backups have a resolution of one second.
        Thread.sleep(1000);

        var failed = create(endpoint, "--encrypt-to", store.recipient()).expect(ExitCode.STUCK);
        var hint = Pattern.compile("`runbook backups (accept \\S+)`").matcher(failed.stderr());
        assertThat(hint.find()).as(failed.stderr()).isTrue();
        var second = store.directory().resolveSibling("second").toString();
        run("copy", hint.group(1).substring("accept ".length()), second).expect(ExitCode.DONE);
        assertThat(run("verify", second).expect(ExitCode.BAD_INPUT).stderr()).contains("the cluster has lost data");
        run(hint.group(1).split(" ")).expect(ExitCode.DONE);

        assertThat(create(endpoint, "--encrypt-to", store.recipient())
                        .expect(ExitCode.DONE)
                        .stderr())
                .isEmpty();
    }

    @Test
    void explainsWhyBackupCannotBeCreated() {
        assertThat(create(endpoint).expect(ExitCode.BAD_INPUT).stderr())
                .contains("would not be encrypted", "--encrypt-to", "--allow-unencrypted");
        assertThat(create("https://127.0.0.1:1", "--allow-unencrypted")
                        .expect(ExitCode.PREFLIGHT)
                        .stderr())
                .contains(
                        "no member can be backed up: etcd at 127.0.0.1:1",
                        "check that etcd is running and listening on the endpoint");
        assertThat(store.directory()).isEmptyDirectory();
    }
}
