package dev.runbook.etcd.core.snapshot;

import dev.runbook.etcd.core.bbolt.BboltBucket;
import dev.runbook.etcd.core.bbolt.BboltCursor;
import dev.runbook.etcd.core.bbolt.BboltFile;
import dev.runbook.etcd.core.bbolt.BboltPageReader;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.bbolt.PageBitmap;
import dev.runbook.etcd.core.bbolt.SnapshotFileHash;
import dev.runbook.etcd.core.identity.Alarm;
import dev.runbook.etcd.core.identity.Member;
import dev.runbook.etcd.core.identity.MemberId;
import dev.runbook.etcd.core.snapshot.SnapshotFile.SnapshotContents;
import dev.runbook.etcd.core.snapshot.SnapshotSummary.AuthAndMembershipState;
import dev.runbook.etcd.core.store.Crc32c;
import dev.runbook.etcd.core.store.KeyRevision;
import dev.runbook.etcd.core.store.ProtobufFieldReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Summarizes a snapshot in one pass over its buckets, while another thread hashes the file. */
final class SnapshotSummarizer {
    private final SnapshotFile file;
    private final BboltFile database;
    private final List<Member> members = new ArrayList<>();
    private final List<Alarm> alarms = new ArrayList<>();
    private final List<MemberId> removed = new ArrayList<>();
    private Optional<String> downgradeTo = Optional.empty();
    private boolean authEnabled;
    private long entries;
    private long statusHash;
    private OptionalLong scheduledCompact = OptionalLong.empty();
    private OptionalLong finishedCompact = OptionalLong.empty();
    private OptionalLong term = OptionalLong.empty();
    private long consistentIndex;
    private @Nullable String clusterVersion;
    private @Nullable String storageVersion;

    SnapshotSummarizer(SnapshotFile file, BboltFile database) {
        this.file = file;
        this.database = database;
    }

    /**
     * Reads the snapshot and computes its SHA-256 in parallel. Hashing occupies one core for about as long as the scan
     * takes.
     */
    SnapshotContents readWithChecksum() throws InvalidSnapshotException {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var hash = threads.submit(database::computeHash);
            try {
                return read(() -> awaitHash(hash));
            } catch (InvalidSnapshotException | RuntimeException | Error failure) {
                threads.shutdownNow();
                throw failure;
            }
        }
    }

    SnapshotContents read() throws InvalidSnapshotException {
        return read(() -> SnapshotFileHash.NONE);
    }

    private SnapshotContents read(BboltFile.ReadOperation<SnapshotFileHash> hash) throws InvalidSnapshotException {
        var visited = PageBitmap.forTraversal(database.pageReader().meta());
        var pages = database.pageReader().withVisitTracking(visited);
        var keys = database.readWithCorruptionCheck(() -> {
            var view = walkBuckets(pages);
            visited.checkFreelist(pages);
            return view;
        });
        return new SnapshotContents(buildSummary(hash.read(), keys), keys);
    }

    private static SnapshotFileHash awaitHash(Future<SnapshotFileHash> hash) throws InvalidSnapshotException {
        try {
            return hash.get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof InvalidSnapshotException invalid) {
                throw invalid;
            }
            throw new IllegalStateException("failed to compute the snapshot checksum", failed.getCause());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while computing the snapshot checksum", interrupted);
        }
    }

    private KeyspaceView walkBuckets(BboltPageReader pages) throws InvalidSnapshotException {
        Optional<KeyspaceView> keys = Optional.empty();
        BboltCursor buckets = BboltBucket.openRootBucket(database, pages).cursor();
        while (buckets.advanceWithoutCorruptionCheck()) {
            String name = MappedMemoryReader.decodeUtf8(buckets.key());
            BboltCursor bucket =
                    BboltBucket.openAtCursor(database, pages, buckets).cursor();
            statusHash = Crc32c.extendChecksum(statusHash, buckets.key());
            if (name.equals("key")) {
                keys = Optional.of(KeyspaceView.buildFromKeyBucket(file, bucket, Long.MAX_VALUE));
                var scan = keys.get().scan();
                statusHash = Crc32c.combineChecksums(statusHash, scan.checksum, scan.bytes);
            } else {
                walkBucket(name, bucket);
            }
        }
        return keys.orElseThrow();
    }

    private void walkBucket(String name, BboltCursor cursor) {
        while (cursor.advanceWithoutCorruptionCheck()) {
            entries++;
            statusHash = Crc32c.extendChecksum(statusHash, cursor.currentKeyAndValue());
            read(name, cursor);
        }
    }

    private SnapshotSummary buildSummary(SnapshotFileHash hash, KeyspaceView keys) {
        var scan = keys.scan();
        var meta = database.pageReader().meta();
        members.sort(Comparator.comparing(Member::id));
        long liveKeys = keys.restoredKeyspaceSummary().liveKeys() + (scan.bump.isPresent() ? 1 : 0);
        return new SnapshotSummary(
                new SnapshotSummary.StorageInfo(
                        file.size(), hash.sha256(), hash.trailer(), meta.pageSize(), meta.transaction()),
                new SnapshotSummary.RevisionInfo(scan.lastRevision, scheduledCompact, finishedCompact, scan.bump),
                new SnapshotSummary.AppliedRaftPosition(consistentIndex, term),
                new SnapshotSummary.SnapshotStatus(statusHash, entries + scan.entryCount(), liveKeys, meta.usedBytes()),
                members,
                Optional.ofNullable(clusterVersion),
                Optional.ofNullable(storageVersion),
                alarms,
                new AuthAndMembershipState(downgradeTo, authEnabled, removed));
    }

    private void read(String bucket, BboltCursor cursor) {
        switch (bucket) {
            case "meta" -> readMeta(cursor);
            case "cluster" -> {
                switch (MappedMemoryReader.decodeUtf8(cursor.key())) {
                    case "clusterVersion" -> clusterVersion = MappedMemoryReader.decodeUtf8(cursor.value());
                    case "downgrade" -> readDowngrade(cursor);
                    default -> {}
                }
            }
            case "members" -> members.add(parseMember(cursor));
            case "members_removed" -> readRemovedMember(cursor);
            case "auth" -> readAuth(cursor);
            case "alarm" -> alarms.add(parseAlarm(cursor));
            default -> {}
        }
    }

    private void readMeta(BboltCursor cursor) {
        switch (MappedMemoryReader.decodeUtf8(cursor.key())) {
            case "consistent_index" -> consistentIndex = readLongValue(cursor);
            case "term" -> term = OptionalLong.of(readLongValue(cursor));
            case "scheduledCompactRev" -> scheduledCompact = OptionalLong.of(KeyRevision.readMainRevision(cursor));
            case "finishedCompactRev" -> finishedCompact = OptionalLong.of(KeyRevision.readMainRevision(cursor));
            case "storageVersion" -> storageVersion = MappedMemoryReader.decodeUtf8(cursor.value());
            default -> {}
        }
    }

    private static long readLongValue(BboltCursor cursor) {
        long length = cursor.value().byteSize();
        if (length != Long.BYTES) {
            throw cursor.createCorruptionError(
                    "an integer in the 'meta' bucket has an invalid length of " + length + " bytes");
        }
        return MappedMemoryReader.readBigEndian64(cursor.value(), 0);
    }

    /**
     * Parses an alarm. The key is an AlarmMember message (etcd: api/etcdserverpb/rpc.proto), and the value is empty.
     */
    private static Alarm parseAlarm(BboltCursor cursor) {
        long member = 0;
        long type = 0;
        ProtobufFieldReader fields = new ProtobufFieldReader(cursor.key(), cursor::createCorruptionError);
        while (fields.advanceToNextField()) {
            switch (fields.fieldNumber()) {
                case 1 -> member = fields.varintValue();
                case 2 -> type = fields.varintValue();
                default -> {}
            }
        }
        return Alarm.of(new MemberId(member), type);
    }

    private static Member parseMember(BboltCursor cursor) {
        try {
            return Member.parseJson(
                    MemberId.parse(MappedMemoryReader.decodeUtf8(cursor.key())),
                    MappedMemoryReader.copyToByteArray(cursor.value()));
        } catch (IllegalArgumentException malformed) {
            throw cursor.createCorruptionError("cannot parse a member entry: " + malformed.getMessage());
        }
    }

    /**
     * Reads the {@code downgrade} key of the {@code cluster} bucket. After a downgrade finishes or is cancelled, the
     * key remains but is marked as disabled.
     */
    private void readDowngrade(BboltCursor cursor) {
        try {
            var downgrade = JsonMapper.shared().readTree(MappedMemoryReader.copyToByteArray(cursor.value()));
            downgradeTo = downgrade.path("enabled").asBoolean(false)
                    ? Optional.of(downgrade.path("target-version").asString(""))
                    : Optional.empty();
        } catch (JacksonException malformed) {
            throw cursor.createCorruptionError("the key 'downgrade' in the 'cluster' bucket is not valid JSON");
        }
    }

    /**
     * Reads an entry of the {@code auth} bucket. The setting is a single byte, which is 1 if authentication is enabled.
     */
    private void readAuth(BboltCursor cursor) {
        if (MappedMemoryReader.decodeUtf8(cursor.key()).equals("authEnabled")) {
            var value = MappedMemoryReader.copyToByteArray(cursor.value());
            authEnabled = value.length == 1 && value[0] == 1;
        }
    }

    private void readRemovedMember(BboltCursor cursor) {
        try {
            removed.add(MemberId.parse(MappedMemoryReader.decodeUtf8(cursor.key())));
        } catch (IllegalArgumentException malformed) {
            throw cursor.createCorruptionError("cannot parse the ID of a removed member: " + malformed.getMessage());
        }
    }
}
