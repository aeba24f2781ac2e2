package dev.runbook.etcd.cluster.model;

import dev.runbook.api.model.PathState;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The identity that a restore assigns to an etcd member. The IDs (in hex), the revision and the hash are predicted from
 * the snapshot.
 *
 * @param initialCluster the value of {@code --initial-cluster}, in the form {@code name=url,...}
 * @param bump the value of {@code --bump-revision}, which is passed with {@code --mark-compacted}, or empty if the etcd
 *     version does not support these flags
 * @param hash the HashKV at {@code revision}
 * @param alarms the alarms in the snapshot, which will be active in the restored cluster, or empty for none
 */
public record RestoredMemberSpec(
        String name,
        List<String> peerUrls,
        String initialCluster,
        String token,
        OptionalLong bump,
        String memberId,
        String clusterId,
        long revision,
        OptionalLong hash,
        Optional<List<String>> alarms)
        implements PathState.DirectoryContent {
    public RestoredMemberSpec {
        peerUrls = List.copyOf(peerUrls);
        alarms = alarms.map(List::copyOf);
    }
}
