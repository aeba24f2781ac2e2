package dev.runbook.etcd.cluster.facts;

import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import dev.runbook.etcd.cluster.lineage.ObservedMember;
import java.util.List;
import java.util.Optional;

/**
 * What is known about the cluster's history from other sources than its hosts.
 *
 * @param records the records from backups and from the controller's journals
 * @param survivor the host whose side the operator has chosen
 * @param isUnrelatedToSnapshot whether the running cluster has no sampled write in common with the snapshot to restore
 * @param otherMembers the members on none of the hosts of the run. Only backups gather them.
 */
public record HistoryFacts(
        List<ClusterRecord> records,
        Optional<String> survivor,
        boolean isUnrelatedToSnapshot,
        List<ObservedMember> otherMembers) {
    public static final HistoryFacts NONE = new HistoryFacts(List.of(), Optional.empty(), false, List.of());

    public HistoryFacts {
        records = List.copyOf(records);
        otherMembers = List.copyOf(otherMembers);
    }

    public HistoryFacts withRecords(List<ClusterRecord> others) {
        return new HistoryFacts(others, survivor, isUnrelatedToSnapshot, otherMembers);
    }

    public HistoryFacts withSurvivor(String host) {
        return new HistoryFacts(records, Optional.of(host), isUnrelatedToSnapshot, otherMembers);
    }

    public HistoryFacts withUnrelatedSnapshot() {
        return new HistoryFacts(records, survivor, true, otherMembers);
    }

    public HistoryFacts withOtherMembers(List<ObservedMember> others) {
        return new HistoryFacts(records, survivor, isUnrelatedToSnapshot, others);
    }
}
