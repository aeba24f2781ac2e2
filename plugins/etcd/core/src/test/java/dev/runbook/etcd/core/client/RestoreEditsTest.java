package dev.runbook.etcd.core.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.LocalBinaries;
import dev.runbook.etcd.core.bbolt.BboltPatch;
import dev.runbook.etcd.core.bbolt.BboltWriter;
import dev.runbook.etcd.core.bbolt.PageBuffer;
import dev.runbook.etcd.core.bbolt.RemoteBboltFile;
import dev.runbook.etcd.core.identity.InitialCluster;
import dev.runbook.etcd.core.snapshot.RestoreEdits;
import dev.runbook.etcd.core.snapshot.RestoredKeyspaceSummary;
import dev.runbook.etcd.core.snapshot.SampleSnapshots;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.etcd.core.store.KeyRevision;
import io.airlift.compress.v3.zstd.ZstdInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * Compares the edits with the real etcdutl. {@code -Detcd.binaries=DIRECTORY} selects another version than 3.5, for
 * which this test must pass before {@link RestoreEdits#isVerifiedFor} names that version.
 */
@Tag("slow")
class RestoreEditsTest {
    private static final String TOKEN = "after";
    private static final OptionalLong BUMP = OptionalLong.of(1_000_000);
    private static final String[] QUICK = {"--unsafe-no-fsync", "--heartbeat-interval=20", "--election-timeout=300"};

    @TempDir
    private Path directory;

    private final SortedMap<String, String> peers = new TreeMap<>();
    private final List<LocalEtcd> started = new ArrayList<>();
    private int restores;

    RestoreEditsTest() throws IOException {
        for (var name : List.of("a", "b", "c")) {
            peers.put(name, LocalEtcd.newPeerUrl());
        }
    }

    @AfterEach
    void stopMembers() {
        started.forEach(LocalEtcd::close);
    }

    @ParameterizedTest
    @CsvSource({
        "3.4.23-alarm, true",
        "3.5.16-fresh, true",
        "3.5.16-deleted, true",
        "3.5.16-deleted-compacted, true",
        "3.5.16-mixed, true",
        "3.5.16-mixed, false"
    })
    void equalsEtcdutlOnRecordedSnapshot(String name, boolean bumps) throws Exception {
        compareWithEtcdutl(SampleSnapshots.bytes("etcd-" + name), bumps ? BUMP : OptionalLong.empty());
    }

    /** The README of the test data describes how these results were recorded. */
    @ParameterizedTest
    @ValueSource(strings = {"3.6", "3.7"})
    void equalsRecordedResultOfNewerEtcdutl(String minor) throws Exception {
        var snapshot = readZstdResource("/etcd/" + minor + "/snapshot.db.zst");
        var cluster = InitialCluster.parse("a=https://10.0.0.1:2380,b=https://10.0.0.2:2380,c=https://10.0.0.3:2380");

        var edits = RestoreEdits.compute(open(snapshot), cluster, TOKEN, BUMP).orElseThrow();

        assertThat(listEntries(apply(edits.patch(), snapshot)))
                .isEqualTo(listEntries(readZstdResource("/etcd/" + minor + "/restored.db.zst")));
    }

    /** Two of these entries fill a leaf, and 123 leaves fill a branch. */
    @ParameterizedTest
    @ValueSource(ints = {2, 246})
    void equalsEtcdutlWhenLastPagesAreFull(int entries) throws Exception {
        var keys = new TreeMap<String, byte[]>();
        for (int main = 1; main <= entries; main++) {
            var key = new KeyRevision(main, 0, false).toBytes();
            // A key-value message with the key "k" and a value of 1920 bytes.
            var message = Arrays.copyOf(new byte[] {0x0a, 1, 'k', 0x2a, (byte) 0x80, 0x0f}, 6 + 1920);
            keys.put(new String(key, ISO_8859_1), message);
        }
        compareWithEtcdutl(replaceBucket("key", keys), BUMP);
    }

    @Test
    void declinesSnapshotWithUnknownBucket() throws Exception {
        var snapshot = open(replaceBucket("future", new TreeMap<>()));
        assertThat(RestoreEdits.compute(snapshot, InitialCluster.of(peers), TOKEN, BUMP))
                .isEmpty();
    }

    @Test
    void membersWorkOnEditedSnapshotWithLongHistory() throws Exception {
        var generated = generateSnapshot();
        // A database that etcdutl has just bumped has an unfinished compaction, and space after its last page.
        var bumpedBefore = Files.readAllBytes(restoreWithEtcdutl(generated, "a", BUMP));
        compareWithEtcdutl(generated, BUMP);
        var edits = compareWithEtcdutl(bumpedBefore, BUMP);

        var members = new TreeMap<String, LocalEtcd>();
        var dataDirectories = new TreeMap<String, String>();
        for (var name : peers.keySet()) {
            var database = restoreWithEtcdutl(edits.stub(), name, BUMP);
            Files.write(database, apply(edits.patch(), bumpedBefore));
            dataDirectories.put(name, directory.relativize(database).getName(0).toString());
            members.put(name, start(name, dataDirectories.get(name)));
        }
        try (var snapshot = SnapshotFile.open(Files.write(directory.resolve("source.db"), bumpedBefore))) {
            var expected = RestoredKeyspaceSummary.computeFromSnapshot(snapshot).predictHashKv(BUMP);
            for (var member : members.values()) {
                try (var reader = member.awaitReady().reader()) {
                    assertThat(reader.hashKv(expected.revision()).hash()).isEqualTo(expected.hash());
                }
            }
        }
        var first = members.firstEntry().getValue();
        assertThat(first.etcdctl("alarm", "disarm")).contains("NOSPACE");
        assertThat(first.etcdctl("user", "list")).isEqualTo("alice\n");
        assertThat(call(first, "lease/timetolive", Map.of("ID", 7, "keys", true))
                        .path("keys"))
                .hasSize(1);
        for (var name : peers.keySet()) {
            var member = Objects.requireNonNull(members.remove(name));
            putKeys(member, "/new/" + name, 20);
            call(member, "maintenance/defragment", Map.of());
            member.kill();
            members.put(
                    name, start(name, dataDirectories.getOrDefault(name, "")).awaitReady());
        }
        var contact = members.firstEntry().getValue();
        var keys = EtcdGateway.readAllKeys(contact).path("kvs");
        assertThat(keys).hasSize(400 + 1 + 3 * 20);

        // The log of a restored cluster starts with a Raft snapshot, so the leader must send its database.
        peers.put("d", LocalEtcd.newPeerUrl());
        call(contact, "cluster/member/add", Map.of("peerURLs", List.of(peers.get("d"))));
        members.put("d", start("d", "joined", "--initial-cluster-state=existing"));
        for (var member : members.values()) {
            assertThat(EtcdGateway.readAllKeys(member).path("kvs")).isEqualTo(keys);
        }
    }

    /** Returns a snapshot with a tree of three levels, free pages, a lease, a user, a removed member and an alarm. */
    private byte[] generateSnapshot() throws Exception {
        var peer = Map.of("m1", LocalEtcd.newPeerUrl());
        try (var etcd = LocalEtcd.start(binary("etcd"), directory, "m1", "source", peer, "before", QUICK)
                .awaitReady()) {
            putKeys(etcd, "/deleted/", 100);
            putKeys(etcd, "/kept/", 400);
            var deleted =
                    call(etcd, "kv/deleterange", Map.of("key", encode("/deleted/"), "range_end", encode("/deleted0")));
            call(etcd, "kv/compaction", Map.of("revision", EtcdGateway.getRevision(deleted), "physical", true));
            call(etcd, "lease/grant", Map.of("ID", 7, "TTL", 3600));
            call(etcd, "kv/put", Map.of("key", encode("/leased"), "value", new byte[1], "lease", 7));
            putKeys(etcd, "/kept/", 10);
            call(etcd, "auth/role/add", Map.of("name", "reader"));
            call(etcd, "auth/user/add", Map.of("name", "alice", "password", "password"));
            var learner = call(
                    etcd, "cluster/member/add", Map.of("peerURLs", List.of(LocalEtcd.newPeerUrl()), "isLearner", true));
            call(
                    etcd,
                    "cluster/member/remove",
                    Map.of("ID", learner.at("/member/ID").asString()));
            var own = learner.at("/header/member_id").asString();
            call(etcd, "maintenance/alarm", Map.of("action", "ACTIVATE", "memberID", own, "alarm", "NOSPACE"));
            return Files.readAllBytes(EtcdGateway.saveSnapshot(etcd, directory.resolve("generated.db")));
        }
    }

    private RestoreEdits compareWithEtcdutl(byte[] snapshot, OptionalLong bump) throws Exception {
        var edits = RestoreEdits.compute(open(snapshot), InitialCluster.of(peers), TOKEN, bump)
                .orElseThrow();
        var edited = apply(edits.patch(), snapshot);
        var expected = restoreWithEtcdutl(snapshot, "b", bump);
        assertThat(listEntries(edited)).isEqualTo(listEntries(Files.readAllBytes(expected)));
        // `snapshot status` runs bbolt's consistency check, and our reader rejects a page that is used twice.
        var file = Files.write(directory.resolve("edited.db"), edited);
        try (var ours = SnapshotFile.open(file);
                var theirs = SnapshotFile.open(expected)) {
            assertThat(readStatusHash(file))
                    .isEqualTo(theirs.summarizeWithoutChecksum().status().hash())
                    .isEqualTo(ours.summarizeWithoutChecksum().status().hash());
        }
        assertThat(readStatusHash(restoreWithEtcdutl(edits.stub(), "b", bump))).isEqualTo(edits.restoredStubHash());
        assertThat(apply(edits.patch(), edited)).as("after a repetition").isEqualTo(edited);
        for (int damagedMetaPage = 0; damagedMetaPage < 2; damagedMetaPage++) {
            var damaged = edited.clone();
            damaged[damagedMetaPage * edits.patch().metaPages().length / 2 + 40] ^= 1;
            assertThat(open(damaged).readValue("meta", "consistent_index"))
                    .contains(ByteBuffer.allocate(8).putLong(peers.size()).array());
        }
        return edits;
    }

    private static byte[] readZstdResource(String name) throws IOException {
        try (var content = new ZstdInputStream(RestoreEditsTest.class.getResourceAsStream(name))) {
            return content.readAllBytes();
        }
    }

    private static byte[] apply(BboltPatch patch, byte[] file) {
        int offset = Math.toIntExact(patch.offset());
        return ByteBuffer.allocate(offset + patch.pages().length)
                .put(file, 0, offset)
                .put(patch.pages())
                .put(0, patch.metaPages())
                .array();
    }

    /** Returns the database of the new data directory. */
    private Path restoreWithEtcdutl(byte[] snapshot, String member, OptionalLong bump) throws Exception {
        var data = "restored" + ++restores;
        Files.write(directory.resolve("input.db"), snapshot);
        var command = new ArrayList<>(List.of(binary("etcdutl").toString(), "snapshot", "restore", "input.db"));
        command.addAll(List.of("--skip-hash-check", "--name=" + member, "--data-dir=" + data));
        command.addAll(List.of("--initial-cluster=" + InitialCluster.of(peers), "--initial-cluster-token=" + TOKEN));
        command.add("--initial-advertise-peer-urls=" + peers.get(member));
        bump.ifPresent(amount -> command.addAll(List.of("--bump-revision=" + amount, "--mark-compacted")));
        LocalBinaries.run(directory, command);
        return directory.resolve(data + "/member/snap/db");
    }

    private long readStatusHash(Path database) throws Exception {
        var output =
                LocalBinaries.run(directory, binary("etcdutl").toString(), "snapshot", "status", database.toString());
        return Long.parseLong(output.substring(0, output.indexOf(',')), 16);
    }

    private static List<String> listEntries(byte[] database) {
        var file = open(database);
        var entries = new ArrayList<String>();
        for (var bucket : file.listBuckets()) {
            entries.add(bucket);
            file.readBucketEntries(bucket)
                    .forEach((key, value) ->
                            entries.add(key + "=" + HexFormat.of().formatHex(value)));
        }
        return entries;
    }

    private static byte[] replaceBucket(String name, SortedMap<String, byte[]> entries) throws IOException {
        var sample = open(SampleSnapshots.bytes("etcd-3.5.16-fresh"));
        var pages = new PageBuffer();
        var writer = new BboltWriter(pages);
        for (var bucket : sample.listBuckets()) {
            writer.putBucket(bucket, new TreeMap<>(sample.readBucketEntries(bucket)));
        }
        writer.putBucket(name, entries);
        writer.finish();
        return pages.toByteArray();
    }

    private static RemoteBboltFile<RuntimeException> open(byte[] file) {
        return RemoteBboltFile.open((offset, length) ->
                Arrays.copyOfRange(file, (int) offset, (int) Math.min(file.length, offset + length)));
    }

    private LocalEtcd start(String name, String dataDirectory, String... flags) throws IOException {
        var all = new ArrayList<>(List.of(QUICK));
        // Otherwise, etcd refuses a new member for 5 s after each restart.
        all.add("--strict-reconfig-check=false");
        all.addAll(List.of(flags));
        var member = LocalEtcd.start(
                binary("etcd"), directory, name, dataDirectory, peers, TOKEN, all.toArray(String[]::new));
        started.add(member);
        return member;
    }

    private static void putKeys(LocalEtcd member, String prefix, int count) throws Exception {
        var _ = EtcdGateway.readAllKeys(member);
        for (int first = 0; first < count; first += 100) {
            var puts = IntStream.range(first, Math.min(count, first + 100))
                    .mapToObj(number ->
                            Map.of("request_put", Map.of("key", encode(prefix + number), "value", new byte[1900])))
                    .toList();
            call(member, "kv/txn", Map.of("success", puts));
        }
    }

    private static JsonNode call(LocalEtcd member, String path, Map<String, ?> request) throws IOException {
        var response = EtcdGateway.call(member, path, request);
        assertThat(response.has("code")).as("%s: %s", path, response).isFalse();
        return response;
    }

    private static byte[] encode(String key) {
        return key.getBytes(UTF_8);
    }

    private static Path binary(String name) throws IOException {
        var other = System.getProperty("etcd.binaries");
        return (other == null ? LocalBinaries.fromDebian("etcd", "trixie") : Path.of(other)).resolve(name);
    }
}
