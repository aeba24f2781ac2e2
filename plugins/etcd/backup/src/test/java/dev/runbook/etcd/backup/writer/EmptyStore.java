package dev.runbook.etcd.backup.writer;

import dev.runbook.etcd.backup.KnownSides;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.cluster.lineage.ObservedMember;
import java.util.List;

/** A store without backups, which knows no side. */
record EmptyStore() implements KnownSides {
    @Override
    public List<Lineage> listLineages() {
        return List.of();
    }

    @Override
    public List<ObservedMember> listAbsentMembers(CurrentCluster visible) {
        return List.of();
    }
}
