package dev.runbook.etcd.cluster.facts;

import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The evidence on a host about where its member's data comes from.
 *
 * @param records the records in {@link ClusterRecord#PATH}
 * @param created the time at which the directory {@code member} was created, by the host's clock. It is read only if the members form several sides.
 * @param startedEmpty whether the member runs alone, and is shown to have begun without the data of any other member
 */
public record MemberLineage(List<ClusterRecord> records, Optional<Instant> created, boolean startedEmpty) {
    public static final MemberLineage NONE = new MemberLineage(List.of(), Optional.empty(), false);

    public MemberLineage {
        records = List.copyOf(records);
    }
}
