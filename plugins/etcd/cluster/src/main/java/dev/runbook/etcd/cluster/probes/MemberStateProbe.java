package dev.runbook.etcd.cluster.probes;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberConnector;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.model.EtcdAlarms;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.ExpectedMemberState;
import dev.runbook.etcd.cluster.model.HashAtRevision;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Checks that a member responds and has the expected identity and state. */
@StoredName("probe.member-state")
public record MemberStateProbe(EtcdConnectionConfig access, ExpectedMemberState expected) implements MemberProbe {
    @Override
    public String describe() {
        return "the member at " + access.url() + " " + expected.describe();
    }

    @Override
    public String describeProgress() {
        return "waiting for the member at " + access.url() + " to reach the expected state";
    }

    @Override
    public ProbeResult check(MemberConnector connector) throws NodeUnreachableException, MemberUnreachableException {
        try (var member = connector.open(access)) {
            var status = member.readStatus();
            var found = new ArrayList<String>();
            var mismatches = new TreeMap<String, String>();
            expected.memberId().filter(id -> !id.equals(status.memberId())).ifPresent(id -> {
                found.add("the member ID is " + status.memberId());
                mismatches.put(ExpectedMemberState.MEMBER_ID, status.memberId());
            });
            expected.clusterId().filter(id -> !id.equals(status.clusterId())).ifPresent(id -> {
                found.add("the cluster ID is " + status.clusterId());
                mismatches.put(ExpectedMemberState.CLUSTER_ID, status.clusterId());
            });
            if (expected.minimumRevision().isPresent()
                    && status.revision() < expected.minimumRevision().getAsLong()) {
                found.add("the member is at revision " + status.revision());
                mismatches.put(ExpectedMemberState.REVISION, String.valueOf(status.revision()));
            }
            if (found.isEmpty() && expected.settled()) {
                found.addAll(
                        findHealthProblems(member, status, expected.tolerated().orElse(List.of())));
            }
            if (found.isEmpty() && expected.hash().isPresent()) {
                return checkHash(member, expected.hash().get(), status.revision());
            }
            return found.isEmpty()
                    ? new ProbeResult.ProbeSuccess()
                    : new ProbeResult.ProbeFailure(String.join(", ", found), false, mismatches);
        }
    }

    private static ProbeResult checkHash(EtcdMemberClient member, HashAtRevision want, long currentRevision)
            throws MemberUnreachableException {
        long hash;
        try {
            hash = member.computeHashAt(want.revision()).hash();
        } catch (MemberUnreachableException e) {
            if (e.reason() != MemberUnreachableReason.COMPACTED || currentRevision <= want.revision()) {
                throw e;
            }
            // Somebody has started the cluster while the run was interrupted, and an API server compacts within
            // minutes. No attempt could succeed, and the rollback would take the clients' writes out of the cluster.
            return new ProbeResult.ProbeSuccess(Optional.of("the KV hash was not compared with the snapshot, because"
                    + " clients have already written to the member and compacted revision " + want.revision()));
        }
        if (hash == want.hash()) {
            return new ProbeResult.ProbeSuccess();
        }
        // The member has the expected identity and has reached the revision, so its hash will not change.
        return new ProbeResult.ProbeFailure(
                "the KV hash at revision " + want.revision() + " is " + hash,
                true,
                Map.of(ExpectedMemberState.HASH, String.valueOf(hash)));
    }

    private static List<String> findHealthProblems(
            EtcdMemberClient member, EtcdMemberClient.MemberStatusReport status, List<String> tolerated)
            throws MemberUnreachableException {
        var found = new ArrayList<String>();
        if (status.leaderId().isEmpty()) {
            found.add("the member has no leader");
            return found;
        }
        if (status.learner() || member.listMembers().stream().anyMatch(EtcdMemberClient.MemberListEntry::learner)) {
            found.add("a member is still a learner");
        }
        var alarms = EtcdAlarms.findUnexpected(member.listAlarms(), tolerated);
        if (!alarms.isEmpty()) {
            found.add("active alarms: " + String.join(", ", alarms));
        }
        return found;
    }
}
