package dev.runbook.etcd.cluster.action;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import java.time.Duration;

/** A probe that is evaluated over an SSH tunnel through the host. */
public interface SshTunnelProbe extends ControlPlaneProbe {
    /**
     * Evaluates the probe once on a real host. An implementation opens a new etcd client each time, because an existing
     * client backs off for minutes after its member was down.
     *
     * @throws MemberUnreachableException if a member cannot be queried, which counts as a temporary failure
     */
    ProbeResult evaluate(TunnelledMemberConnector connector, Duration timeout)
            throws NodeUnreachableException, MemberUnreachableException;

    @Override
    default ControllerCheck evaluation() {
        return (host, timeout) -> {
            try {
                return evaluate(TunnelledMemberConnector.of(host), timeout);
            } catch (MemberUnreachableException e) {
                return new ProbeResult.ProbeFailure(String.valueOf(e.getMessage()));
            }
        };
    }
}
