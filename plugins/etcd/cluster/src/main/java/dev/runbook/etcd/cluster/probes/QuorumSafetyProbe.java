package dev.runbook.etcd.cluster.probes;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.client.MemberConnector;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks that stopping a member will not cause a loss of quorum. The check passes if enough other members have a
 * leader, or if the member is already unhealthy.
 *
 * @param others the other voting members
 * @param required the number of other members that must have a leader
 */
@StoredName("probe.quorum-safety")
public record QuorumSafetyProbe(EtcdConnectionConfig member, List<EtcdConnectionConfig> others, int required)
        implements MemberProbe {
    public QuorumSafetyProbe {
        others = List.copyOf(others);
    }

    @Override
    public String describe() {
        return required == 0
                ? "the member can be stopped (no other member has to be healthy first)"
                : "at least " + required + " of the other members " + (required == 1 ? "is" : "are") + " healthy";
    }

    @Override
    public String describeProgress() {
        return "waiting for the other members to be healthy";
    }

    @Override
    public boolean isRollbackPrecondition() {
        return true;
    }

    @Override
    public ProbeResult check(MemberConnector connector) throws NodeUnreachableException {
        var failures = new ArrayList<String>();
        int serving = 0;
        for (var other : others) {
            if (serving < required) {
                var failure = findUnhealthyReason(connector, other);
                failure.ifPresent(failures::add);
                serving += failure.isEmpty() ? 1 : 0;
            }
        }
        return serving >= required || findUnhealthyReason(connector, member).isPresent()
                ? new ProbeResult.ProbeSuccess()
                : new ProbeResult.ProbeFailure(
                        "the cluster would lose quorum without this member (" + String.join("; ", failures) + ")");
    }

    private static Optional<String> findUnhealthyReason(MemberConnector connector, EtcdConnectionConfig access)
            throws NodeUnreachableException {
        try (var member = connector.open(access)) {
            return member.readStatus().leaderId().isPresent()
                    ? Optional.empty()
                    : Optional.of(access.url() + " has no leader");
        } catch (MemberUnreachableException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public Duration computeEarliestSuccessTime(SimulatedControlPlane host) {
        return host.cluster().getLastMemberStartTime();
    }
}
