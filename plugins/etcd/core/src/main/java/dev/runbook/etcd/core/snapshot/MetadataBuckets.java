package dev.runbook.etcd.core.snapshot;

import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.bbolt.RemoteBboltFile;
import dev.runbook.etcd.core.bbolt.SnapshotFileHash;
import dev.runbook.etcd.core.identity.Alarm;
import dev.runbook.etcd.core.identity.Member;
import dev.runbook.etcd.core.identity.MemberId;
import dev.runbook.etcd.core.snapshot.SnapshotSummary.AuthAndMembershipState;
import dev.runbook.etcd.core.store.KeyRevision;
import dev.runbook.etcd.core.store.ProtobufFieldReader;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Collects what a snapshot records outside its keys, such as its members, alarms and versions. */
public final class MetadataBuckets {
    private static final List<String> NAMES = List.of("meta", "cluster", "members", "members_removed", "auth", "alarm");

    /** An entry of a bucket, and the function that creates the exception for invalid content. */
    record Entry(MemorySegment key, MemorySegment value, Function<String, CorruptPageException> errors) {}

    private final List<Member> members = new ArrayList<>();
    private final List<Alarm> alarms = new ArrayList<>();
    private final List<MemberId> removed = new ArrayList<>();
    private Optional<String> downgradeTo = Optional.empty();
    private boolean authEnabled;
    private OptionalLong scheduledCompact = OptionalLong.empty();
    private OptionalLong finishedCompact = OptionalLong.empty();
    private OptionalLong term = OptionalLong.empty();
    private long consistentIndex;
    private @Nullable String clusterVersion;
    private @Nullable String storageVersion;

    MetadataBuckets() {}

    /**
     * Summarizes a snapshot on another host from a few pages. Values that need a pass over the keys are absent or 0: the
     * last bump, and the hash and the entries of {@code snapshot status}. The checksum trailer is not verified.
     *
     * @param liveKeys the number of keys, as a member with this data has counted them
     */
    public static <E extends Exception> SnapshotSummary summarize(
            RemoteBboltFile<E> database, long size, String sha256, long liveKeys) throws E {
        var buckets = new MetadataBuckets();
        for (var name : NAMES) {
            database.visitEntries(name, new byte[0], (key, value) -> {
                buckets.read(name, new Entry(key, value, MetadataBuckets::createError));
                return true;
            });
        }
        var meta = database.meta();
        return buckets.toSummary(
                new SnapshotSummary.StorageInfo(
                        size,
                        Optional.of(sha256),
                        SnapshotFileHash.NONE.trailer(),
                        meta.pageSize(),
                        meta.transaction()),
                readLastRevision(database),
                OptionalLong.empty(),
                new SnapshotSummary.SnapshotStatus(0, 0, liveKeys, meta.usedBytes()));
    }

    /** Returns the main revision of the last entry in the {@code key} bucket, or 0 if there is none. */
    public static <E extends Exception> long readLastRevision(RemoteBboltFile<E> database) throws E {
        return database.readLastKey("key")
                .map(key -> KeyRevision.readMainRevision(MemorySegment.ofArray(key), MetadataBuckets::createError))
                .orElse(0L);
    }

    private static CorruptPageException createError(String reason) {
        return new CorruptPageException(0, 0, reason);
    }

    SnapshotSummary toSummary(
            SnapshotSummary.StorageInfo storage,
            long lastRevision,
            OptionalLong bump,
            SnapshotSummary.SnapshotStatus status) {
        members.sort(Comparator.comparing(Member::id));
        return new SnapshotSummary(
                storage,
                new SnapshotSummary.RevisionInfo(lastRevision, scheduledCompact, finishedCompact, bump),
                new SnapshotSummary.AppliedRaftPosition(consistentIndex, term),
                status,
                members,
                Optional.ofNullable(clusterVersion),
                Optional.ofNullable(storageVersion),
                alarms,
                new AuthAndMembershipState(downgradeTo, authEnabled, removed));
    }

    void read(String bucket, Entry entry) {
        switch (bucket) {
            case "meta" -> readMeta(entry);
            case "cluster" -> {
                switch (MappedMemoryReader.decodeUtf8(entry.key())) {
                    case "clusterVersion" -> clusterVersion = MappedMemoryReader.decodeUtf8(entry.value());
                    case "downgrade" -> readDowngrade(entry);
                    default -> {}
                }
            }
            case "members" -> members.add(parseMember(entry));
            case "members_removed" -> readRemovedMember(entry);
            case "auth" -> readAuth(entry);
            case "alarm" -> alarms.add(parseAlarm(entry));
            default -> {}
        }
    }

    private void readMeta(Entry entry) {
        switch (MappedMemoryReader.decodeUtf8(entry.key())) {
            case "consistent_index" -> consistentIndex = readLongValue(entry);
            case "term" -> term = OptionalLong.of(readLongValue(entry));
            case "scheduledCompactRev" ->
                scheduledCompact = OptionalLong.of(KeyRevision.readMainRevision(entry.value(), entry.errors()));
            case "finishedCompactRev" ->
                finishedCompact = OptionalLong.of(KeyRevision.readMainRevision(entry.value(), entry.errors()));
            case "storageVersion" -> storageVersion = MappedMemoryReader.decodeUtf8(entry.value());
            default -> {}
        }
    }

    private static long readLongValue(Entry entry) {
        long length = entry.value().byteSize();
        if (length != Long.BYTES) {
            throw entry.errors().apply("an integer in the 'meta' bucket has an invalid length of " + length + " bytes");
        }
        return MappedMemoryReader.readBigEndian64(entry.value(), 0);
    }

    /**
     * Parses an alarm. The key is an AlarmMember message (etcd: api/etcdserverpb/rpc.proto), and the value is empty.
     */
    private static Alarm parseAlarm(Entry entry) {
        long member = 0;
        long type = 0;
        ProtobufFieldReader fields = new ProtobufFieldReader(entry.key(), entry.errors());
        while (fields.advanceToNextField()) {
            switch (fields.fieldNumber()) {
                case 1 -> member = fields.varintValue();
                case 2 -> type = fields.varintValue();
                default -> {}
            }
        }
        return Alarm.of(new MemberId(member), type);
    }

    private static Member parseMember(Entry entry) {
        try {
            return Member.parseJson(
                    MemberId.parse(MappedMemoryReader.decodeUtf8(entry.key())),
                    MappedMemoryReader.copyToByteArray(entry.value()));
        } catch (IllegalArgumentException malformed) {
            throw entry.errors().apply("cannot parse a member entry: " + malformed.getMessage());
        }
    }

    /**
     * Reads the {@code downgrade} key of the {@code cluster} bucket. After a downgrade finishes or is cancelled, the
     * key remains but is marked as disabled.
     */
    private void readDowngrade(Entry entry) {
        try {
            var downgrade = JsonMapper.shared().readTree(MappedMemoryReader.copyToByteArray(entry.value()));
            downgradeTo = downgrade.path("enabled").asBoolean(false)
                    ? Optional.of(downgrade.path("target-version").asString(""))
                    : Optional.empty();
        } catch (JacksonException malformed) {
            throw entry.errors().apply("the key 'downgrade' in the 'cluster' bucket is not valid JSON");
        }
    }

    /**
     * Reads an entry of the {@code auth} bucket. The setting is a single byte, which is 1 if authentication is enabled.
     */
    private void readAuth(Entry entry) {
        if (MappedMemoryReader.decodeUtf8(entry.key()).equals("authEnabled")) {
            var value = MappedMemoryReader.copyToByteArray(entry.value());
            authEnabled = value.length == 1 && value[0] == 1;
        }
    }

    private void readRemovedMember(Entry entry) {
        try {
            removed.add(MemberId.parse(MappedMemoryReader.decodeUtf8(entry.key())));
        } catch (IllegalArgumentException malformed) {
            throw entry.errors().apply("cannot parse the ID of a removed member: " + malformed.getMessage());
        }
    }
}
