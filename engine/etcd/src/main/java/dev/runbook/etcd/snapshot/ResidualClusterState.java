package dev.runbook.etcd.snapshot;

import dev.runbook.etcd.identity.MemberId;
import java.util.List;
import java.util.Optional;

/**
 * State from earlier cluster operations that remains in a snapshot, and that a restore either retains or must replace.
 *
 * @param downgradeTo the target version of a downgrade in progress, such as {@code 3.5.0}. A member of any other
 *     version refuses to start (etcd 3.5: server/etcdserver/api/membership/downgrade.go).
 * @param authEnabled whether clients must authenticate
 * @param removed the member IDs in the {@code members_removed} bucket
 */
public record ResidualClusterState(Optional<String> downgradeTo, boolean authEnabled, List<MemberId> removed) {
    public ResidualClusterState {
        removed = List.copyOf(removed);
    }
}
