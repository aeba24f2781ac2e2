package dev.runbook.etcd.core.snapshot;

import dev.runbook.etcd.core.bbolt.SnapshotChecksumResult;
import dev.runbook.etcd.core.identity.Alarm;
import dev.runbook.etcd.core.identity.Member;
import dev.runbook.etcd.core.identity.MemberId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A summary of a snapshot's contents.
 *
 * @param members the entries of the {@code members} bucket, sorted by ID
 * @param clusterVersion the cluster version, such as {@code 3.5.0}. Present since etcd 3.5, and in some 3.4 snapshots.
 * @param storageVersion the storage version, such as {@code 3.6.0}. Present since etcd 3.6.
 */
public record SnapshotSummary(
        StorageInfo storage,
        RevisionInfo revisions,
        AppliedRaftPosition progress,
        SnapshotStatus status,
        List<Member> members,
        Optional<String> clusterVersion,
        Optional<String> storageVersion,
        List<Alarm> alarms,
        AuthAndMembershipState leftovers) {
    public SnapshotSummary {
        members = List.copyOf(members);
        alarms = List.copyOf(alarms);
    }

    /**
     * The physical properties of a snapshot file.
     *
     * @param fileSize the size in bytes, including the checksum trailer
     * @param sha256 the SHA-256 of the entire file as {@code sha256sum} prints it, or empty if it was not computed
     * @param pageSize the page size in bytes
     * @param transaction the ID of the last bbolt transaction
     */
    public record StorageInfo(
            long fileSize, Optional<String> sha256, SnapshotChecksumResult trailer, int pageSize, long transaction) {}

    /**
     * The revisions recorded in a snapshot.
     *
     * @param latest the main revision of the last entry in the {@code key} bucket, or 0 if there are no entries
     * @param scheduledCompact the revision of the last requested compaction
     * @param finishedCompact the revision of the last completed compaction, which is lower than the scheduled revision
     *     if the snapshot was taken during a compaction
     * @param lastBump the revision of the last {@code --bump-revision} record, if the cluster was restored with a bump
     */
    public record RevisionInfo(
            long latest, OptionalLong scheduledCompact, OptionalLong finishedCompact, OptionalLong lastBump) {}

    /**
     * The index and term of the last applied Raft log entry. The index is 0 if the snapshot does not record it. Only
     * etcd 3.5 and later record the term.
     */
    public record AppliedRaftPosition(long consistentIndex, OptionalLong term) {}

    /**
     * The values that {@code snapshot status} prints.
     *
     * @param hash the hash, from 0 to 2^32 - 1, which etcd prints in hexadecimal
     * @param totalKey the number of entries in all buckets, which etcd 3.4 and 3.5 print as the total number of keys
     * @param liveKeys the number of keys that are not deleted, which etcd 3.6 prints as the total instead. It includes
     *     the empty key that {@code --bump-revision} writes.
     * @param totalSize the size in bytes of the pages in use
     */
    public record SnapshotStatus(long hash, long totalKey, long liveKeys, long totalSize) {}

    /**
     * The downgrade, authentication and membership state in a snapshot. A restore either keeps this state or must
     * replace it.
     *
     * @param downgradeTo the target version of a downgrade in progress, such as {@code 3.5.0}. A member of any other
     *     version refuses to start (etcd 3.5: server/etcdserver/api/membership/downgrade.go).
     * @param authEnabled whether clients must authenticate
     * @param removed the member IDs in the {@code members_removed} bucket
     */
    public record AuthAndMembershipState(Optional<String> downgradeTo, boolean authEnabled, List<MemberId> removed) {
        public AuthAndMembershipState {
            removed = List.copyOf(removed);
        }
    }
}
