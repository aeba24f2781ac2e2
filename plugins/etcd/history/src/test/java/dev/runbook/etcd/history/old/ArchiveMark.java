package dev.runbook.etcd.history.old;

import dev.runbook.etcd.core.history.RecoveryTarget;
import java.time.Instant;

/**
 * The status of a member at one run of the archiver. A log has marks for the first and last run in each segment.
 *
 * @param index the applied Raft index
 * @param sequence the number of the segment that was open, so no later segment is needed to reach the index
 * @param database identifies the database file. A member replaces the file when it is defragmented, and when it catches
 *     up from a snapshot of the leader, which leaves a gap within a segment.
 */
record ArchiveMark(
        Instant time, long clusterId, long memberId, long index, long revision, long sequence, String database) {
    /** Returns whether the log up to this mark is enough to locate the target. */
    boolean isAtOrAfter(RecoveryTarget target) {
        return switch (target) {
            case RecoveryTarget.Revision(var number) -> revision >= number;
            case RecoveryTarget.Time(var instant) ->
                !time.minus(RecoverableWindow.TIME_MARGIN).isBefore(instant);
            case RecoveryTarget.Latest _, RecoveryTarget.TimeWithoutOffset _ -> false;
        };
    }
}
