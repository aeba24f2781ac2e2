package dev.runbook.etcd.doctor.evidence;

import java.util.Set;
import java.util.function.Predicate;

/**
 * What this controller knows about the runs that may hold locks.
 *
 * @param journals the IDs of the runs whose journals are on this controller
 * @param hasOwnerExited tests whether the owner of a lock is a process of this controller that no longer exists
 * @param isUnfinished tests whether the local journal of a run shows that the run is committed and has not ended
 */
public record LocalRunRecords(Set<String> journals, Predicate<String> hasOwnerExited, Predicate<String> isUnfinished) {
    public LocalRunRecords {
        journals = Set.copyOf(journals);
    }
}
