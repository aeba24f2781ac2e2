package dev.runbook.etcd.core.snapshot;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.runbook.etcd.core.bbolt.BboltPatch;
import dev.runbook.etcd.core.bbolt.BboltTransaction;
import dev.runbook.etcd.core.bbolt.BboltWriter;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.bbolt.PageBuffer;
import dev.runbook.etcd.core.bbolt.RemoteBboltFile;
import dev.runbook.etcd.core.bbolt.SnapshotFileHash;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import dev.runbook.etcd.core.identity.InitialCluster;
import dev.runbook.etcd.core.store.KeyRevision;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import tools.jackson.databind.json.JsonMapper;

/**
 * The changes that {@code etcdutl snapshot restore} makes to a database, computed from a few of its pages (etcd:
 * etcdutl/snapshot/v3_snapshot.go). They are the same for every member.
 *
 * <p>etcdutl also writes a log and a Raft snapshot, which do not depend on the keys. It can therefore write them from
 * the stub. The database that it makes of the stub then shows whether that etcdutl makes exactly these changes.
 *
 * @param patch turns the snapshot into the database of a restored member
 * @param stub a small snapshot with the same metadata and members, the last revision, and one entry of each other bucket
 * @param restoredStubHash the hash that {@code snapshot status} prints for the stub after these changes
 */
@SuppressWarnings("ArrayRecordComponent") // edits are never compared, and must not print their content
public record RestoreEdits(BboltPatch patch, byte[] stub, long restoredStubHash) {
    private static final String KEYS = "key";
    private static final List<String> METADATA = List.of("meta", "cluster", "members", "members_removed");
    private static final Set<String> BUCKETS = Set.of(
            KEYS, "meta", "cluster", "members", "members_removed", "alarm", "auth", "authRoles", "authUsers", "lease");

    /** Returns whether {@code RestoreEditsTest} has passed with the real binaries of this minor version. */
    public static boolean isVerifiedFor(EtcdVersion etcdutl) {
        return etcdutl.major() == 3 && etcdutl.minor() >= 5 && etcdutl.minor() <= 7;
    }

    /**
     * Computes the edits, or returns empty if the snapshot does not have exactly the known buckets.
     *
     * @param bump the value of {@code --bump-revision}, which is passed with {@code --mark-compacted}
     */
    public static <E extends Exception> Optional<RestoreEdits> compute(
            RemoteBboltFile<E> snapshot, InitialCluster cluster, String token, OptionalLong bump) throws E {
        if (!snapshot.listBuckets().equals(BUCKETS)) {
            return Optional.empty();
        }
        var buckets = readStub(snapshot);
        var meta = new TreeMap<>(snapshot.readBucketEntries("meta"));
        // The new log has one entry for each member, in term 1.
        meta.put("consistent_index", encodeNumber(cluster.members().size()));
        meta.put("term", encodeNumber(1));
        try {
            var stub = writeSnapshot(buckets);
            var transaction = new BboltTransaction<>(snapshot);
            if (bump.isPresent()) {
                long bumped = Math.addExact(MetadataBuckets.readLastRevision(snapshot), bump.getAsLong());
                var revision = new KeyRevision(bumped, 0, false).toBytes();
                meta.put("scheduledCompactRev", revision);
                transaction.append(KEYS, revision, new byte[0]);
                buckets.computeIfAbsent(KEYS, _ -> new TreeMap<>()).put(toText(revision), new byte[0]);
            }
            var replaced = new TreeMap<String, SortedMap<String, byte[]>>();
            replaced.put("meta", meta);
            replaced.put("members", describeMembers(cluster, token));
            replaced.put("members_removed", new TreeMap<>());
            for (var bucket : replaced.entrySet()) {
                transaction.replaceBucket(bucket.getKey(), bucket.getValue());
            }
            buckets.putAll(replaced);
            return Optional.of(new RestoreEdits(transaction.commit(), stub, computeStatusHash(buckets)));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write pages to memory", e);
        }
    }

    private static <E extends Exception> SortedMap<String, SortedMap<String, byte[]>> readStub(
            RemoteBboltFile<E> snapshot) throws E {
        var buckets = new TreeMap<String, SortedMap<String, byte[]>>();
        for (var name : BUCKETS) {
            var entries = new TreeMap<String, byte[]>();
            if (METADATA.contains(name)) {
                entries.putAll(snapshot.readBucketEntries(name));
            } else if (name.equals(KEYS)) {
                snapshot.readLastKey(KEYS).ifPresent(revision -> entries.put(toText(revision), new byte[0]));
            } else {
                snapshot.visitEntries(name, new byte[0], (key, value) -> {
                    entries.put(
                            toText(MappedMemoryReader.copyToByteArray(key)), MappedMemoryReader.copyToByteArray(value));
                    return false;
                });
            }
            buckets.put(name, entries);
        }
        return buckets;
    }

    private static byte[] writeSnapshot(SortedMap<String, SortedMap<String, byte[]>> buckets) throws IOException {
        var pages = new PageBuffer();
        var writer = new BboltWriter(pages);
        for (var bucket : buckets.entrySet()) {
            writer.putBucket(bucket.getKey(), bucket.getValue());
        }
        writer.finish();
        return SnapshotFileHash.appendTrailer(pages.toByteArray());
    }

    /** Encodes members that have not yet published their client URLs (etcd: server/etcdserver/api/membership/member.go). */
    private static SortedMap<String, byte[]> describeMembers(InitialCluster cluster, String token) {
        var ids = cluster.computeClusterAndMemberIds(token);
        var members = new TreeMap<String, byte[]>();
        cluster.members().forEach((name, urls) -> {
            var id = ids.getMemberId(name);
            var member = JsonMapper.shared().createObjectNode();
            member.put("id", new BigInteger(Long.toUnsignedString(id.value())));
            var peerUrls = member.putArray("peerURLs");
            urls.forEach(url -> peerUrls.add(url.text()));
            member.put("name", name);
            members.put(id.toString(), JsonMapper.shared().writeValueAsBytes(member));
        });
        return members;
    }

    private static long computeStatusHash(SortedMap<String, SortedMap<String, byte[]>> buckets) {
        var hash = new CRC32C();
        buckets.forEach((name, entries) -> {
            hash.update(name.getBytes(ISO_8859_1));
            entries.forEach((key, value) -> {
                hash.update(key.getBytes(ISO_8859_1));
                hash.update(value);
            });
        });
        return hash.getValue();
    }

    private static byte[] encodeNumber(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    private static String toText(byte[] key) {
        return new String(key, ISO_8859_1);
    }
}
