package dev.runbook.cli.backups;

import static org.assertj.core.api.Assertions.assertThat;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.OperatorShell;
import dev.runbook.cli.testing.SigningKey;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.Poller;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Destroys the data of every member under systemd while a client writes, and recovers with only the store and the keys. */
@Tag("fleet")
@ExtendWith(FleetGuard.class)
class BurnedSiteExternalTest {
    /** Records each key with the time in milliseconds, after its write was acknowledged. */
    private static final String WRITER = """
        cd /etc/etcd/pki; n=1000; : >/run/acknowledged
        while [ ! -e /run/burned ]; do
            etcdctl --cacert ca.crt --cert healthcheck-client.crt --key healthcheck-client.key \\
                --endpoints https://127.0.0.1:2379 put burn/$n canary-value || continue
            echo burn/$n $(date +%s%3N) >>/run/acknowledged; n=$((n + 1)); sleep 0.3
        done
        """;

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @TempDir
    private Path directory;

    @Test
    void recoversEveryWriteUpToTheReportedEnd() throws Exception {
        var cluster = ControlPlanes.external(DebianSuite.TRIXIE);
        var first = cluster.fleet().nodes().getFirst();
        cluster.awaitHealthy();
        var signer = SigningKey.create(directory);
        var age = new X25519KeyPairGenerator().generateKeyPair();
        Files.writeString(directory.resolve("key.txt"), age.getPrivate() + "\n");
        var store = directory.resolve("prod").toString();
        var shell = new OperatorShell(directory);
        shell.define("HOSTS", String.join(" ", cluster.connectionArguments(LoginAccount.ROOT)));
        shell.define("KEYS", "--identity key.txt --allowed-signers " + signer.publicKey());
        var listFiles = "find /var/lib/runbook /run/runbook -type f 2>/dev/null | sort";
        var filesBefore = cluster.mapNodes(node -> node.exec(listFiles).stdout());

        var arguments = new ArrayList<>(List.of(
                "backups", "ship", store, "--encrypt-to", age.getPublic().toString()));
        arguments.addAll(List.of("--sign-with", signer.privateKey().toString()));
        arguments.addAll(cluster.connectionArguments(LoginAccount.ROOT));
        var shipper = new CliRunner(directory.resolve("shipper")).start(arguments);
        try {
            shipper.awaitLine(TIMEOUT, "Shipping the log of");
            assertThat(cluster.mapNodes(node -> node.exec(listFiles).stdout())).isEqualTo(filesBefore);
            first.exec("rm -f /run/burned; (" + WRITER + ") >/dev/null 2>&1 &").requireSuccess("start the writer");

            // The file of the CA changes, and the certificate in it stays.
            first.exec("echo >>/etc/etcd/pki/ca.crt").requireSuccess("change the CA");
            shipper.awaitLine(TIMEOUT, "Taking a backup, because the newest backup lacks a CA");
            Poller.pollUntil("the second backup and a later piece", TIMEOUT, () -> describeMissingObjects(store));
            assertThat(shell.run("runbook backups verify --drill " + store + " HOSTS KEYS -e members=1")
                            .stdout())
                    .contains("the shipped log was replayed");
            // The members have the writes after the backup, although the store is ahead of the gathered facts.
            shell.run("runbook plan restore HOSTS KEYS -e snapshot=" + store + "/latest");
            var unencrypted = shell.run("runbook plan backup HOSTS -e to=file://" + store, ExitCode.PREFLIGHT);
            assertThat(unencrypted.stderr()).contains("[backup-not-encrypted]");
            shell.follow(unencrypted, "allow=backup-not-encrypted");
            cluster.mapNodes(node -> node.exec("touch /run/burned; systemctl kill -s KILL etcd; systemctl stop etcd;"
                            + " pkill -x etcdctl; rm -r /var/lib/etcd/default/member")
                    .requireSuccess("destroy the data"));
            shipper.awaitLine(TIMEOUT, "nothing is being shipped");
        } finally {
            shipper.signal("KILL").awaitResult(TIMEOUT);
        }
        var acknowledged = new TreeMap<String, Long>();
        first.exec("cat /run/acknowledged")
                .stdout()
                .lines()
                .map(line -> line.split(" ", 2))
                .forEach(fields -> acknowledged.put(fields[0], Long.valueOf(fields[1])));
        var period = JsonMapper.shared()
                .readTree(shell.run("runbook backups list --json " + store)
                        .stdout()
                        .lines()
                        .toList()
                        .getLast());
        long end = Instant.parse(period.path("end").asString()).toEpochMilli();

        var refused = shell.run("runbook plan restore HOSTS KEYS -e snapshot=" + store + "/latest", ExitCode.PREFLIGHT);
        assertThat(refused.stderr()).contains("[log-has-later-writes]");
        assertThat(shell.follow(refused, "until=latest").toString()).contains("has the writes up to");
        shell.follow(refused, "/prod/prod-");
        // The recovery uses only a copy of the store.
        var copy = Files.createDirectory(directory.resolve("second")).resolve("prod");
        shell.run("runbook backups copy --all-missing " + store + " " + copy);
        var diagnosis = shell.run("runbook doctor HOSTS KEYS --backups " + copy, ExitCode.CHANGES);
        assertThat(diagnosis.stdout()).contains("The shipped log can recover revisions");
        var restored = shell.follow(diagnosis, "runbook apply restore");

        assertThat(restored.toString()).contains("has the writes up to").doesNotContain("canary-value");
        var keys = cluster.fleet()
                .runEtcdctl(first, "get", "--prefix", "burn/", "--keys-only")
                .requireSuccess("list the keys")
                .lines()
                .filter(acknowledged::containsKey)
                .toList();
        assertThat(keys)
                .isNotEmpty()
                .isEqualTo(
                        List.copyOf(acknowledged.headMap(keys.getLast(), true).keySet()));
        var lost = acknowledged.tailMap(keys.getLast(), false).values();
        assertThat(lost).allMatch(time -> time >= end);
        System.out.println("lost " + lost.size() + " of " + acknowledged.size() + " writes, from the last "
                + (lost.isEmpty() ? 0 : Collections.max(lost) - Collections.min(lost)) + " ms");

        assertServiceWithOtherSignerWritesNothing(
                cluster, store, age.getPublic().toString());
    }

    /** If a service with another signing key wrote to the store, the owner could no longer restore {@code latest}. */
    private void assertServiceWithOtherSignerWritesNothing(ControlPlane cluster, String store, String recipient)
            throws IOException, InterruptedException {
        var other = SigningKey.create(Files.createDirectory(directory.resolve("other")));
        var settings = Files.writeString(directory.resolve("other.yml"), """
            all:
              vars:
                runbook_protect: {store: %s, encrypt_to: [%s], sign_with: %s, signed_by: '%s'}
            """.formatted(
                        store,
                        recipient,
                        other.privateKey(),
                        Files.readString(other.publicKey()).strip()));
        var arguments = new ArrayList<>(List.of("protect", "--foreground", "-i", settings.toString()));
        arguments.addAll(cluster.connectionArguments(LoginAccount.ROOT));
        var before = listObjects(store);

        var service = new CliRunner(directory.resolve("service")).start(arguments);
        try {
            service.awaitLine(TIMEOUT, "nothing is being shipped", "signed with another key");
            service.awaitLine(TIMEOUT, "prod: at risk");
        } finally {
            service.signal("KILL").awaitResult(TIMEOUT);
        }

        assertThat(listObjects(store)).isEqualTo(before);
    }

    /** Lists the files of a store, oldest first. */
    private static List<String> listObjects(String store) throws IOException {
        try (var files = Files.walk(Path.of(store))) {
            return files.filter(Files::isRegularFile)
                    .sorted(Comparator.comparingLong(file -> file.toFile().lastModified()))
                    .map(Path::toString)
                    .toList();
        }
    }

    /** Requires that a backup other than the first has all parts, and that a piece is newer than every part. */
    private static String describeMissingObjects(String store) {
        try {
            var names = listObjects(store);
            return names.stream().filter(name -> name.endsWith(".json")).count() >= 8
                            && names.getLast().contains("/log/")
                    ? ""
                    : names.toString();
        } catch (IOException | UncheckedIOException renamed) {
            return renamed.toString();
        }
    }
}
