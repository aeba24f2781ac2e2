package dev.runbook.cli.backups;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.LocalBinaries;
import dev.runbook.LocalPorts;
import dev.runbook.Repository;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.LocalHostInventory;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/**
 * Replays the shipped logs and the hosts' archives that an earlier build wrote, through the command line and a real etcd.
 * If one of these tests fails, change the code and not the files. {@code FrozenFilesTest} describes the files.
 */
@Tag("slow")
class FrozenHistoryTest {
    private static final Path FROZEN = Repository.ROOT.resolve("src/test/resources/stored/history1");

    /** The ConfigMaps at the last revision, which is 8. */
    private static final Map<String, String> LAST =
            Map.of("base", "two", "early", "one", "middle", "one", "late", "one");

    @TempDir
    private Path directory;

    private final List<String> options = new ArrayList<>();

    @BeforeEach
    void createHost() throws IOException {
        var group = Files.writeString(directory.resolve("group.ini"), "[etcd]\na\n");
        options.addAll(List.of("-i", LocalHostInventory.create(directory).toString(), "-i", group.toString()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "encrypted", "signed"})
    void replaysShippedLog(String name) throws Exception {
        options.addAll(List.of("-e", "snapshot=" + FROZEN.resolve(name + "/prod")));
        options.addAll(List.of("--identity", FROZEN.resolve("backup.key").toString()));
        if (name.equals("signed")) {
            options.addAll(List.of(
                    "--allowed-signers", FROZEN.resolve("signing.key.pub").toString()));
        }

        assertThat(replay("latest")).isEqualTo(LAST);
    }

    /** The open segment was a hard link, except in the last archive, which was on another file system. */
    @ParameterizedTest
    @ValueSource(strings = {"zstd", "gzip", "copied"})
    void replaysArchiveAcrossSegments(String kind) throws Exception {
        // The host's /var/lib has the archive, and a static pod whose data is lost.
        var disk = directory.resolve("disk");
        var archive = Files.createDirectory(disk.resolve("runbook-etcd-archive"));
        LocalBinaries.run(
                archive,
                "tar",
                "--no-same-owner",
                "-xf",
                FROZEN.resolve("archive-" + kind + ".tar.zst").toString());
        var manifests = Files.createDirectories(disk.resolve("kubelet/manifests"));
        Files.writeString(disk.resolve("kubelet/config.yaml"), "staticPodPath: /var/lib/kubelet/manifests\n");
        Files.writeString(manifests.resolve("etcd.yaml"), """
                apiVersion: v1
                kind: Pod
                metadata: {name: etcd, namespace: kube-system}
                spec:
                  hostNetwork: true
                  containers:
                    - name: etcd
                      image: registry.k8s.io/etcd:3.4.23-0
                      command: [etcd, --name=a, --data-dir=/var/lib/etcd, '--listen-client-urls=http://127.0.0.1:%d']
                      volumeMounts: [{name: data, mountPath: /var/lib/etcd}]
                  volumes: [{name: data, hostPath: {path: /var/lib/etcd}}]
                """.formatted(LocalPorts.freePort()));

        assertThat(replay("8")).isEqualTo(LAST);
    }

    /** Returns the value of each ConfigMap at a point. */
    private Map<String, String> replay(String until) throws Exception {
        var target = directory.resolve("replayed.db");
        var arguments = new ArrayList<>(List.of("apply", "replay", "-y", "-e", "until=" + until, "-e", "to=" + target));
        arguments.addAll(options);
        var result = new CliRunner(directory.resolve("state"))
                .run(directory, Map.of(), arguments)
                .expect(ExitCode.DONE);
        assertThat(result.toString()).doesNotContain("cannot be used", "cannot be read");
        var values = new TreeMap<String, String>();
        try (var file = SnapshotFile.open(target)) {
            KeyspaceView.openAtLatestRevision(file).forEachKey(key -> {
                var object = JsonMapper.shared().readTree(new String(key.valueBytes(), UTF_8));
                values.put(
                        object.at("/metadata/name").asString(),
                        object.at("/data/value").asString());
            });
        }
        return values;
    }
}
