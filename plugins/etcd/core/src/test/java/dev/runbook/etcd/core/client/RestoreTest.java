package dev.runbook.etcd.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.LocalBinaries;
import dev.runbook.etcd.core.ExpectedRestore;
import dev.runbook.etcd.core.identity.InitialCluster;
import dev.runbook.etcd.core.snapshot.RestoredKeyspaceSummary;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests restore predictions against etcd from Debian 13, because a revision bump needs etcdutl 3.5.10 or later. */
@Tag("slow")
class RestoreTest {
    private static final int KEYS = 12;

    @TempDir
    private Path directory;

    private static Path binary(String name) throws IOException {
        return LocalBinaries.fromDebian("etcd", "trixie").resolve(name);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void threeRestoredMembersMatchPrediction(long seed) throws Exception {
        LocalBinaries.require("etcdctl");
        Path file = directory.resolve("saved.db");
        try (LocalEtcd etcd = LocalEtcd.start(
                                binary("etcd"), directory, "m1", "data", Map.of("m1", LocalEtcd.newPeerUrl()), "before")
                        .awaitReady();
                ReadOnlyEtcdClient reader = etcd.reader()) {
            applyRandomChanges(etcd, reader, new Random(seed));
            try (var target = Files.newOutputStream(file)) {
                reader.streamSnapshot(DatabaseFile.UNREACHABLE, Duration.ofSeconds(20), target, (_, _) -> {});
            }
        }
        SortedMap<String, String> peers = new TreeMap<>();
        for (String name : List.of("a", "b", "c")) {
            peers.put(name, LocalEtcd.newPeerUrl());
        }
        InitialCluster cluster = InitialCluster.of(peers);
        try (SnapshotFile snapshot = SnapshotFile.open(file)) {
            RestoredKeyspaceSummary store = RestoredKeyspaceSummary.computeFromSnapshot(snapshot);
            OptionalLong bump = OptionalLong.of(1_000_000);
            ExpectedRestore expected = ExpectedRestore.of(store, cluster, "after", bump);
            for (Map.Entry<String, String> peer : peers.entrySet()) {
                restore(cluster, peer, bump.getAsLong());
            }
            assertMembersMatchPrediction(peers, expected);
        }
    }

    private static void applyRandomChanges(LocalEtcd etcd, ReadOnlyEtcdClient reader, Random random) throws Exception {
        for (int change = 0; change < 90; change++) {
            String key = "/k/" + random.nextInt(KEYS);
            switch (random.nextInt(10)) {
                case 0 -> {
                    // Write a key before compacting, because etcd can compact each revision only once.
                    etcd.etcdctl("put", key, "v" + change);
                    etcd.etcdctl("compact", Long.toString(reader.getStatus().revision()));
                }
                case 1, 2, 3 -> etcd.etcdctl("del", key);
                default -> etcd.etcdctl("put", key, "v" + change);
            }
        }
    }

    private void restore(InitialCluster cluster, Map.Entry<String, String> peer, long bump) throws Exception {
        LocalBinaries.run(
                directory,
                binary("etcdutl").toString(),
                "snapshot",
                "restore",
                "saved.db",
                "--name=" + peer.getKey(),
                "--data-dir=" + peer.getKey(),
                "--initial-cluster=" + cluster,
                "--initial-advertise-peer-urls=" + peer.getValue(),
                "--initial-cluster-token=after",
                "--bump-revision=" + bump,
                "--mark-compacted");
    }

    private void assertMembersMatchPrediction(SortedMap<String, String> peers, ExpectedRestore expected)
            throws Exception {
        List<LocalEtcd> members = new ArrayList<>();
        try {
            for (String name : peers.keySet()) {
                members.add(LocalEtcd.start(binary("etcd"), directory, name, name, peers, "after"));
            }
            for (LocalEtcd member : members) {
                try (ReadOnlyEtcdClient reader = member.awaitReady().reader()) {
                    MemberStatus status = reader.getStatus();
                    assertThat(expected.membership().members()).containsValue(status.member());
                    assertThat(status.cluster()).isEqualTo(expected.membership().clusterId());
                    assertThat(status.revision()).isEqualTo(expected.hash().revision());
                    assertThat(reader.hashKv(expected.hash().revision()))
                            .isEqualTo(new HashKvResponse(
                                    expected.hash().hash(),
                                    expected.hash().compactRevision(),
                                    expected.hash().revision(),
                                    expected.hash().revision()));
                }
            }
        } finally {
            members.forEach(LocalEtcd::close);
        }
    }
}
