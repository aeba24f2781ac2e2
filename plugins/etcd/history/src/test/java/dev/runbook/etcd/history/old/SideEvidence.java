package dev.runbook.etcd.history.old;

import dev.runbook.etcd.cluster.lineage.Lineage;
import java.util.List;
import java.util.Optional;

/** Supplies what only the controller and the operator know about the sides of a split cluster, or about a loss. */
public interface SideEvidence {
    SideEvidence NONE = new SideEvidence() {};

    /** Returns the cluster records that the controller's runs have written. */
    default List<Lineage> readJournalLineages() {
        return List.of();
    }

    /** Asks the operator for one of the described backups. Returns its index, or empty if there is no answer. */
    default Optional<Integer> askForBackup(List<String> descriptions) {
        return Optional.empty();
    }

    /** Asks in the same way for a backup from before or after a loss of data. The oldest backup comes first. */
    default Optional<Integer> askAfterLoss(List<String> descriptions) {
        return Optional.empty();
    }

    /** Asks the operator the question in the last line. Returns false if there is no answer. */
    default boolean confirm(List<String> lines) {
        return false;
    }
}
