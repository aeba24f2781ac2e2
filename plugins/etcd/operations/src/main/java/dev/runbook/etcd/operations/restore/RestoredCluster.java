package dev.runbook.etcd.operations.restore;

import dev.runbook.etcd.cluster.model.RestoredMemberSpec;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import dev.runbook.etcd.core.identity.InitialCluster;
import dev.runbook.etcd.core.identity.PeerUrl;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The cluster that a restore creates, either on the hosts or in a temporary directory.
 *
 * @param prediction the revision and the KV hash at which every member starts
 * @param alarms the alarms of the snapshot that the verification of a member must tolerate
 */
record RestoredCluster(
        InitialCluster members,
        String token,
        OptionalLong bump,
        SnapshotReader.ExpectedRevisionAndHash prediction,
        List<String> alarms) {
    /** Describes the member of a temporary cluster of one, whose revision is not bumped and whose hash is not verified. */
    static RestoredMemberSpec describeOnlyMember(String name, List<String> peerUrls, String token, long revision) {
        var urls = peerUrls.stream().map(PeerUrl::new).toList();
        var members = new InitialCluster(new TreeMap<>(Map.of(name, urls)));
        var prediction = new SnapshotReader.ExpectedRevisionAndHash(revision, OptionalLong.empty());
        return new RestoredCluster(members, token, OptionalLong.empty(), prediction, List.of())
                .describeMember(name, peerUrls);
    }

    RestoredMemberSpec describeMember(String name, List<String> peerUrls) {
        var ids = members.computeClusterAndMemberIds(token);
        return new RestoredMemberSpec(
                name,
                peerUrls,
                members.toString(),
                token,
                bump,
                ids.getMemberId(name).toString(),
                ids.clusterId().toString(),
                prediction.revision(),
                prediction.hash(),
                alarms.isEmpty() ? Optional.empty() : Optional.of(alarms));
    }
}
