package dev.runbook.cli.backups;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.runbook.LocalBinaries;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.LocalHostInventory;
import dev.runbook.engine.crypto.AgeRecipients;
import dev.runbook.engine.crypto.EncodingStreams;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.StreamDigest;
import dev.runbook.etcd.core.client.EtcdGateway;
import dev.runbook.etcd.core.client.LocalEtcd;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.core.wal.CommittedLogWriter;
import dev.runbook.etcd.core.wal.ReplayLogWriter;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import dev.runbook.etcd.history.select.LogPiece;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the refusals for a history with missing or replaced writes, with one real member on the local host. */
@Tag("slow")
@SuppressWarnings("NullAway.Init")
class IncompleteHistoryTest {

    private static final String NAMESPACE =
            "{\"apiVersion\": \"v1\", \"kind\": \"Namespace\", \"metadata\": {\"name\": \"kube-system\", \"uid\": \"1\"}}";
    private static final Map<String, String> API = Map.of(
            "/api/v1",
            "{\"resources\": [{\"name\": \"namespaces\", \"kind\": \"Namespace\"}, {\"name\": \"configmaps\", \"kind\": \"ConfigMap\", \"namespaced\": true}]}",
            "/api/v1/namespaces/kube-system",
            NAMESPACE);

    @TempDir
    private Path directory;

    private Path data;
    private String peerUrl;
    private LocalEtcd etcd;
    private List<String> inventory;

    @BeforeEach
    void createHost() throws Exception {
        var group = Files.writeString(directory.resolve("group.ini"), "[etcd]\na\n[kube_control_plane]\n");
        inventory = List.of("-i", LocalHostInventory.create(directory).toString(), "-i", group.toString());
        data = directory.resolve("disk/etcd");
        peerUrl = LocalEtcd.newPeerUrl();
        start();
    }

    @AfterEach
    void stopMember() {
        etcd.close();
    }

    /** Starts the member, which the host describes as a static pod. */
    private void start() throws Exception {
        etcd = LocalEtcd.start(
                directory, data.toString(), peerUrl, "token", "--heartbeat-interval=10", "--election-timeout=50");
        EtcdGateway.readAllKeys(etcd);
        var manifests = Files.createDirectories(directory.resolve("disk/kubelet/manifests"));
        Files.writeString(manifests.resolveSibling("config.yaml"), "staticPodPath: /var/lib/kubelet/manifests\n");
        Files.writeString(manifests.resolve("etcd.yaml"), """
                apiVersion: v1
                kind: Pod
                metadata: {name: etcd, namespace: kube-system}
                spec:
                  hostNetwork: true
                  containers:
                    - name: etcd
                      image: registry.k8s.io/etcd:3.4.23-0
                      command: [etcd, --name=m1, --data-dir=/var/lib/etcd, '--listen-client-urls=http://127.0.0.1:%d', '--initial-advertise-peer-urls=%s']
                      volumeMounts: [{name: data, mountPath: /var/lib/etcd}]
                  volumes: [{name: data, hostPath: {path: /var/lib/etcd}}]
                """.formatted(etcd.clientPort, peerUrl));
    }

    /** Creates ConfigMaps, and returns the last revision. */
    private long write(String... names) throws IOException {
        long revision = 0;
        for (var name : names) {
            var value = "{\"apiVersion\": \"v1\", \"kind\": \"ConfigMap\", \"metadata\": {\"name\": \"" + name + "\"}}";
            revision = EtcdGateway.getRevision(EtcdGateway.call(
                    etcd,
                    "kv/put",
                    Map.of(
                            "key",
                            ("/registry/configmaps/shop/" + name).getBytes(UTF_8),
                            "value",
                            value.getBytes(UTF_8))));
        }
        return revision;
    }

    private WriteAheadLog readLog() throws IOException {
        return EtcdGateway.parseLog(EtcdGateway.readSegment(data));
    }

    private CliResult run(String... arguments) {
        var all = new ArrayList<>(List.of(arguments));
        all.addAll(inventory);
        return new CliRunner(directory.resolve("state")).run(directory, Map.of(), all);
    }

    @Test
    void findsShippedWritesThatRevertedDiskHasReplaced() throws Exception {
        write("base");
        var store = directory.resolve("prod");
        new CliRunner(directory.resolve("state"))
                .run(
                        directory,
                        Map.of(),
                        List.of(
                                "backups",
                                "create",
                                store.toString(),
                                "--allow-unencrypted",
                                "--endpoints=http://127.0.0.1:" + etcd.clientPort))
                .expect(ExitCode.DONE);
        LocalBinaries.run(directory, "cp", "-a", "--sparse=always", data.toString(), "saved");
        long shipped = write("lost");
        ship(store, shipped);
        String[] restore = {"plan", "restore", "-e", "snapshot=" + store + "/latest"};
        assertThat(run(restore).stderr()).doesNotContain("[log-has-later-writes]");

        etcd.kill();
        LocalBinaries.run(directory, "sh", "-c", "rm -r disk/etcd && mv saved disk/etcd");
        start();
        assertThat(write("other", "another", "last")).isGreaterThan(shipped);
        assertThat(run(restore).expect(ExitCode.PREFLIGHT).stderr())
                .contains("[log-has-later-writes]", "-e until=latest");
        assertThat(run("doctor", "--duration=0s", "--backups=" + store).stdout().replaceAll("\\s+", " "))
                .contains("has writes up to revision " + shipped + " that the members lack");
        etcd.kill();
        assertThat(run(restore).expect(ExitCode.PREFLIGHT).stderr()).contains("[log-has-later-writes]");

        start();
        var backup = Files.writeString(directory.resolve("backup.yml"), """
                hosts: etcd
                steps:
                  - snapshot: {to: 'file://%s', allow: [backup-not-encrypted]}
                """.formatted(store));
        assertThat(run("apply", backup.toString(), "-y").expect(ExitCode.STUCK).toString())
                .contains("until=" + shipped);
    }

    /** Stores the member's log as the history of the only backup. */
    private void ship(Path store, long revision) throws IOException {
        var log = readLog();
        var entries = log.lastSpan();
        var content = new ByteArrayOutputStream();
        try (var encoder = new DataOutputStream(EncodingStreams.open(content, AgeRecipients.of(List.of())))) {
            for (long index = 2; index <= entries.lastIndex(); index++) {
                var entry = entries.getRaftEntry(index).toByteArray();
                encoder.writeInt(entry.length);
                encoder.write(entry);
            }
        }
        try (var files = Files.newDirectoryStream(store, "*.db.zst")) {
            var backup = BackupName.parse(
                    files.iterator().next().getFileName().toString().replace(".db.zst", ""));
            var piece = new LogPiece(
                    new LogPiece.History(backup.orElseThrow().taken(), new ClusterId(log.clusterId())),
                    new LogPiece.Position(1, 0),
                    LogPiece.Position.of(entries.getRaftEntry(entries.lastIndex())),
                    revision,
                    Instant.now(),
                    content.size(),
                    LogPiece.abbreviateHash(StreamDigest.of(content.toByteArray())),
                    false);
            Files.createDirectories(store.resolve(piece.name()).getParent());
            Files.write(store.resolve(piece.name()), content.toByteArray());
        }
    }

    /** Archives a snapshot, and the log up to the given later writes. Returns the last revision. */
    private long archive(String... names) throws Exception {
        long first = write("base");
        var snapshot = EtcdGateway.saveSnapshot(etcd, directory.resolve("base.db"));
        long firstIndex = readLog().lastSpan().lastIndex();
        long last = write(names);
        var log = readLog();
        long time = Instant.now().getEpochSecond();
        var archive = Files.createDirectories(directory.resolve("disk/runbook-etcd-archive/log-000001-" + time));
        try (var target = new GZIPOutputStream(Files.newOutputStream(
                archive.resolve("snapshot-%016x-%d-%d.db.gz".formatted(firstIndex, time, first))))) {
            Files.copy(snapshot, target);
        }
        Files.write(archive.resolve(ReplayLogWriter.SEGMENT), EtcdGateway.readSegment(data));
        var mark = time + " %d %d " + ReplayLogWriter.SEGMENT + " 1-1 " + Long.toUnsignedString(log.clusterId()) + " "
                + Long.toUnsignedString(log.memberId());
        Files.write(
                archive.resolve("marks"),
                List.of(
                        mark.formatted(firstIndex, first),
                        mark.formatted(log.lastSpan().lastIndex(), last)));
        return last;
    }

    @Test
    void refusesLatestWhileLogIsUnreadable() throws Exception {
        long last = archive("archived");
        write("unreadable");
        etcd.kill();
        // Not even root can read a directory as a file.
        var segment = data.resolve("member/wal/" + ReplayLogWriter.SEGMENT);
        Files.delete(segment);
        Files.createDirectory(segment);

        for (var inputs : List.of(List.<String>of(), List.of("-e", "snapshot=base.db"))) {
            var arguments = new ArrayList<>(List.of("plan", "replay", "-e", "to=replayed.db", "-e", "until=latest"));
            arguments.addAll(inputs);
            assertThat(run(arguments.toArray(String[]::new))
                            .expect(ExitCode.PREFLIGHT)
                            .stderr())
                    .contains("[data-unreadable]", "a:/var/lib/etcd/member/wal", "-e until=" + last);
        }
        run("plan", "replay", "-e", "to=replayed.db", "-e", "until=" + last).expect(ExitCode.DONE);
    }

    @Test
    void refusesUnattendedUndoAcrossGapInArchive() throws Exception {
        EtcdGateway.call(
                etcd,
                "kv/put",
                Map.of("key", "/registry/namespaces/kube-system".getBytes(UTF_8), "value", NAMESPACE.getBytes(UTF_8)));
        long archived = archive("archived");
        write("missing", "purged");
        long purged = readLog().lastSpan().lastIndex();
        long last = write("recent", "last");
        EtcdGateway.call(etcd, "kv/compaction", Map.of("revision", last, "physical", true));
        // The member writes on to the deleted file, so the host shows a log that begins after the purged entries.
        var log = readLog();
        var segment = data.resolve("member/wal/" + ReplayLogWriter.SEGMENT);
        Files.delete(segment);
        try (var target = Files.newOutputStream(segment.resolveSibling("%016x-%016x.wal".formatted(1, purged + 1)))) {
            var writer = new CommittedLogWriter(target, log.clusterId(), purged);
            while (writer.lastIndex() < log.lastSpan().lastIndex()) {
                writer.append(log.lastSpan().getRaftEntry(writer.lastIndex() + 1));
            }
            writer.finish();
        }

        // The command is refused before it reads an object, so this API server only has to identify the cluster.
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            var body = API.getOrDefault(exchange.getRequestURI().getPath(), "");
            exchange.sendResponseHeaders(body.isEmpty() ? 404 : 200, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
            exchange.close();
        });
        server.start();
        try {
            var kubeconfig = Files.writeString(directory.resolve("kubeconfig"), """
                    current-context: test
                    contexts: [{name: test, context: {cluster: test, user: test}}]
                    clusters: [{name: test, cluster: {server: 'http://127.0.0.1:%d'}}]
                    users: [{name: test, user: {}}]
                    """.formatted(
                            server.getAddress().getPort()));
            var range = archived + "-" + last;
            var refused = run("history", "undo", range, "--kubeconfig=" + kubeconfig, "--yes");
            assertThat(refused.expect(ExitCode.PREFLIGHT).stderr())
                    .contains("the archive has a gap after revision " + archived, "[history-gap]")
                    .containsPattern("--allow \\S*history-gap");
        } finally {
            server.stop(0);
        }
    }
}
