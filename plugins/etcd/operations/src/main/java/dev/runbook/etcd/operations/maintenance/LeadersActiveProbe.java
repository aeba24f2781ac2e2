package dev.runbook.etcd.operations.maintenance;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.etcd.cluster.action.SshTunnelProbe;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that the Kubernetes controllers renew their leader Leases while the probe watches. A controller that has lost
 * its Lease during the pause of a member has then been replaced.
 *
 * @param keys the etcd keys of the Leases. A key that does not exist is ignored.
 */
@StoredName("probe.leaders-active")
record LeadersActiveProbe(EtcdConnectionConfig access, List<String> keys) implements SshTunnelProbe {
    /** A leader renews its Lease every 2 s. */
    private static final Duration OBSERVATION = Duration.ofSeconds(5);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    LeadersActiveProbe {
        keys = List.copyOf(keys);
    }

    @Override
    public String describe() {
        return "the Kubernetes controllers, if any, renew their leader Leases";
    }

    @Override
    public String describeProgress() {
        return "waiting for the Kubernetes controllers to renew their leader Leases";
    }

    /** A controller that was down before the run must not keep a full database from being defragmented. */
    @Override
    public boolean isAdvisory() {
        return true;
    }

    @Override
    public ProbeResult evaluate(TunnelledMemberConnector connector, Duration timeout)
            throws NodeUnreachableException, MemberUnreachableException {
        var deadline = Deadline.after(timeout.compareTo(OBSERVATION) < 0 ? timeout : OBSERVATION);
        try (var member = connector.open(access)) {
            long start = member.readStatus().revision();
            var stale = listUnchangedKeys(member, start);
            while (!stale.isEmpty() && !deadline.isExpired() && Deadline.trySleep(POLL_INTERVAL)) {
                stale = listUnchangedKeys(member, start);
            }
            return stale.isEmpty()
                    ? new ProbeResult.ProbeSuccess()
                    : new ProbeResult.ProbeFailure("no controller is renewing " + String.join(", ", stale)
                            + "; check the logs of these controllers on the control plane hosts");
        }
    }

    private List<String> listUnchangedKeys(EtcdMemberClient member, long revision) throws MemberUnreachableException {
        var unchanged = new ArrayList<String>();
        for (var key : keys) {
            member.visitKeys(0, key, entry -> {
                if (entry.key().toString(StandardCharsets.UTF_8).equals(key) && entry.modRevision() <= revision) {
                    unchanged.add(key);
                }
            });
        }
        return unchanged;
    }

    /** Passes, because Leases are not simulated. */
    @Override
    public ProbeResult simulateOn(SimulatedControlPlane host) {
        return new ProbeResult.ProbeSuccess();
    }
}
