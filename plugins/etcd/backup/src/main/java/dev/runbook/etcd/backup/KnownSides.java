package dev.runbook.etcd.backup;

import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.cluster.lineage.ObservedMember;
import java.util.List;

/** What the backups in a store show about the sides of a cluster. A side does not cease to exist while its hosts are down. */
public interface KnownSides {
    interface Reader {
        KnownSides readSides(String url);
    }

    /** Returns the cluster records of all backups, and those from other sources. */
    List<Lineage> listLineages();

    /** Returns the members that a cluster lists and lacks, and that belonged to another side in the last backups. */
    List<ObservedMember> listAbsentMembers(CurrentCluster visible);
}
