package dev.runbook.etcd.doctor.evidence;

import dev.runbook.etcd.cluster.facts.MemberDataOnDisk.DataCopy;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Evidence about a member's data that does not depend on the configured data directory being the right one. Apart from
 * the search, each part is gathered only if the facts give a reason, so it is empty for a healthy member.
 *
 * @param openLogs the WAL files that etcd processes hold open, as the kernel names them inside the container
 * @param dataElsewhere the member data in the directories that the other members use, or that are used by default
 * @param leftovers the size in bytes of each file that etcd neither reads nor removes, by path
 * @param memberList the member list in the database, which is read only if no member responds
 * @param search how far the host was searched, or empty if the user is not root
 * @param mislaid the data that the search has found, if the cluster seems to have started without it or has no leader
 * @param renamed such data in a directory that is not called {@code member}. The folder of each copy is that directory.
 */
public record MemberStorage(
        List<String> openLogs,
        List<DataCopy> dataElsewhere,
        Map<String, Long> leftovers,
        Optional<List<ClusterMember>> memberList,
        Optional<DataSearch> search,
        List<DataCopy> mislaid,
        List<DataCopy> renamed) {
    public static final MemberStorage EMPTY =
            new MemberStorage(List.of(), List.of(), Map.of(), Optional.empty(), Optional.empty(), List.of(), List.of());

    public MemberStorage {
        openLogs = List.copyOf(openLogs);
        dataElsewhere = List.copyOf(dataElsewhere);
        leftovers = Map.copyOf(leftovers);
        mislaid = List.copyOf(mislaid);
        renamed = List.copyOf(renamed);
    }

    /** Returns whether the kernel marks an open WAL file as deleted (proc_pid_fd(5)). */
    public boolean holdsDeletedLog() {
        return openLogs.stream().anyMatch(path -> path.endsWith(" (deleted)"));
    }

    public boolean holdsExistingLog() {
        return !openLogs.isEmpty() && !holdsDeletedLog();
    }
}
