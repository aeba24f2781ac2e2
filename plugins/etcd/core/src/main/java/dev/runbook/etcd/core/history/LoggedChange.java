package dev.runbook.etcd.core.history;

import dev.runbook.etcd.core.objects.RegistryKey;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;

/**
 * The change of one key.
 *
 * @param index the Raft index of the change, or 0 if the change is older than the log
 * @param revision the revision that the change made, or 0 if it is unknown
 * @param key the key, with one ISO 8859-1 character for each byte
 * @param value the new value, which is empty for a deletion
 * @param previousRevision the revision of the key's previous value, or 0 if it is unknown
 * @param previousValue the value before the change, which has no bytes if the key did not exist. Empty if it is unknown.
 */
public record LoggedChange(
        long index,
        long revision,
        Source source,
        Kind kind,
        String key,
        MemorySegment value,
        long previousRevision,
        Optional<MemorySegment> previousValue) {
    private static final Set<String> ROUTINE_RESOURCES = Set.of("leases", "events", "masterleases", "peerserverleases");

    public enum Kind {
        WRITE,
        DELETION,
        /** The deletion of an unknown number of keys, starting at the key. */
        RANGE_DELETION
    }

    public enum Source {
        /** The history in the database, which ends at the last compaction. */
        DATABASE,
        LOG,
        /** The log, at a position for which the revision is only an estimate. */
        LOG_WITH_ESTIMATED_REVISION
    }

    public LoggedChange withPreviousValue(MemorySegment previous) {
        return new LoggedChange(index, revision, source, kind, key, value, previousRevision, Optional.of(previous));
    }

    /** Returns whether the change removes keys, or writes an object that is marked for deletion and not encrypted. */
    public boolean isPartOfDeletion() {
        return kind != Kind.WRITE || ObjectState.of(value).terminating();
    }

    /** Returns the key as text, replacing bytes that are not valid UTF-8. */
    public String keyAsText() {
        return new String(key.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    public RegistryKey object() {
        return RegistryKey.of(keyAsText());
    }

    /**
     * Returns whether the change concerns a Lease, an Event or the compaction marker of the API servers. The name alone
     * does not show that, because other applications also have keys such as {@code /shop/events/2026/1}.
     */
    public boolean isRoutine(LogClock clock) {
        return kind != Kind.RANGE_DELETION
                && (key.equals("compact_rev_key") || (clock.isKubernetesKey(key) && isRoutineObject(key)));
    }

    /** Returns false for a change that nobody would undo: a routine change, or an evident status update. */
    public boolean isNotable(LogClock clock) {
        return !isRoutine(clock) && !StatusUpdates.isStatusUpdate(this);
    }

    /** Returns whether the etcd key of a Kubernetes object belongs to a Lease or an Event. */
    public static boolean isRoutineObject(String key) {
        return ROUTINE_RESOURCES.contains(RegistryKey.of(key).resource());
    }

    /** Describes the change without its value. The text may contain control characters. */
    public String describe() {
        return switch (kind) {
            case WRITE -> object() + (ObjectState.of(value).terminating() ? " marked for deletion" : " written");
            case DELETION -> object() + " deleted";
            case RANGE_DELETION -> "range of keys from " + keyAsText() + " deleted";
        };
    }
}
