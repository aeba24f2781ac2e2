package dev.runbook.etcd.core.history;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The committed entries that a store has after one of its backups. The log may be empty. */
public interface ShippedLog extends MemberLog.Reader {
    /** Returns the URL of the store. */
    String location();

    long clusterId();

    /** Returns whether the names of the objects show that the log has the requested revision or time. Reads no object. */
    boolean hasTarget();

    /** Returns whether the store shows that the backup's history has continued beyond an entry. */
    boolean hasEntriesAfter(long index);

    /** Returns when the log of a later history began, as after a restore or a gap. */
    Optional<Instant> findLaterHistory();

    /** Returns a time before which every acknowledged write is in the backup or in the entries that were read. */
    Instant end();

    /** Describes the objects that could not be read so far. */
    List<String> failures();

    /** Returns this log with the given value of {@link MemberLog#copy}. */
    default MemberLog toMemberLog(Optional<String> copy) {
        return MemberLog.ofCommittedEntries("", location(), copy, clusterId(), this);
    }
}
