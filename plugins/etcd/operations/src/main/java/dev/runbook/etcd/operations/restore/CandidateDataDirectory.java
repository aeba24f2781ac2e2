package dev.runbook.etcd.operations.restore;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.etcd.cluster.binaries.SnapshotRestoreBinary;
import dev.runbook.etcd.cluster.datadir.DataConflict;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import java.util.Optional;

/**
 * The etcd member data on one host.
 *
 * @param ownData whether this is the data of the host's own member, as opposed to a copy that the user provided
 * @param isPartial whether the log may continue after a failed read
 * @param etcd the etcd server that can replay the WAL, or empty if only the database can be copied
 */
record CandidateDataDirectory(
        String host,
        MemberDataOnDisk.RecoverableData data,
        boolean ownData,
        boolean isPartial,
        Optional<SnapshotRestoreBinary> etcd) {
    static String formatChoice(String survivor) {
        return SuggestedCommand.repeatWith("survivor=" + survivor).inBackticks();
    }

    String formatOffer() {
        return "For " + (isPartial ? "the readable part of " : "") + name() + ", up to index " + lastIndex() + ", run "
                + formatChoice(name());
    }

    /** Returns the index of the last Raft entry in the log or in the database. */
    long lastIndex() {
        return Math.max(data.index(), data.applied());
    }

    /** Returns the index of the last Raft entry that a snapshot of this member's data would contain. */
    long lastRecoverableIndex() {
        return etcd.isPresent() ? data.index() : data.applied();
    }

    /** Returns the index of the last Raft entry known to be committed. Applied entries count as committed. */
    long lastCommittedIndex() {
        return Math.max(data.committed(), data.applied());
    }

    /** Returns whether the logs belong to one history, which is necessary for their order to mean anything. */
    boolean hasHistoryOf(CandidateDataDirectory other) {
        return equals(other)
                || (data.clusterId().equals(other.data.clusterId())
                        && data.content()
                                .flatMap(own -> other.data.content().map(own::compareWith))
                                .filter(DataConflict::isConflict)
                                .isEmpty());
    }

    RecoverySource.Directory toSource() {
        return new RecoverySource.Directory(host, data, ownData, Optional.empty());
    }

    /** Returns the host name, followed by the directory if the data is not that of the host's own member. */
    String name() {
        return toSource().name();
    }
}
