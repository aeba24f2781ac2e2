package dev.runbook.etcd.cluster.facts;

import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import java.util.List;
import java.util.Optional;

/**
 * What is known about the cluster's history from other sources than its hosts.
 *
 * @param records the records from backups and from the controller's journals
 * @param survivor the host whose side the operator has chosen
 * @param isUnrelatedToSnapshot whether the running cluster has no sampled write in common with the snapshot to restore
 */
public record HistoryFacts(List<ClusterRecord> records, Optional<String> survivor, boolean isUnrelatedToSnapshot) {
    public static final HistoryFacts NONE = new HistoryFacts(List.of(), Optional.empty(), false);

    public HistoryFacts {
        records = List.copyOf(records);
    }

    public HistoryFacts withRecords(List<ClusterRecord> others) {
        return new HistoryFacts(others, survivor, isUnrelatedToSnapshot);
    }

    public HistoryFacts withSurvivor(String host) {
        return new HistoryFacts(records, Optional.of(host), isUnrelatedToSnapshot);
    }

    public HistoryFacts withUnrelatedSnapshot() {
        return new HistoryFacts(records, survivor, true);
    }
}
