package dev.runbook.etcd.operations.encryption;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.etcd.cluster.action.SshTunnelProbe;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import java.time.Duration;

/** A check that guards the rotation of an encryption key. */
sealed interface EncryptionProbe extends SshTunnelProbe
        permits NoOtherApiServerProbe, ValuesDecryptableProbe, RewritePermittedProbe {
    /**
     * Evaluates the probe once on a real host.
     *
     * @throws EncryptionException if the check fails permanently
     */
    ProbeResult check(RemoteShellNode node)
            throws NodeUnreachableException, MemberUnreachableException, EncryptionException;

    @Override
    default String describeProgress() {
        return "checking that " + describe();
    }

    @Override
    default ProbeResult evaluate(TunnelledMemberConnector connector, Duration timeout)
            throws NodeUnreachableException, MemberUnreachableException {
        try {
            return check(connector.node());
        } catch (EncryptionException | IllegalArgumentException e) {
            return new ProbeResult.ProbeFailure(String.valueOf(e.getMessage()), true);
        }
    }

    @Override
    default ProbeResult simulateOn(SimulatedControlPlane host) {
        host.node().recordAssumption("a simulated member stores no encrypted values; assuming that " + describe());
        return new ProbeResult.ProbeSuccess();
    }
}
