package dev.runbook.etcd.cluster.action.execution;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.engine.transport.shell.HttpsProbe;
import dev.runbook.etcd.cluster.action.ControlPlaneProbe;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import java.time.Duration;
import java.util.Optional;

/** Evaluates probes against etcd members and API servers through SSH tunnels to a host. */
record TunnelledProbeRunner(
        MemberProbes probes, ApiServerProbes https, PeerPortProbe peers, EncryptionProbes encryption) {
    TunnelledProbeRunner(TunnelledMemberConnector members) {
        this(
                new MemberProbes(members),
                new ApiServerProbes(new HttpsProbe(members.node()), members),
                new PeerPortProbe(members.node()),
                new EncryptionProbes(members.node()));
    }

    /**
     * Evaluates a probe once. Uses a new etcd client, because an existing client backs off for minutes after its member
     * was down.
     */
    ProbeResult evaluateProbe(ControlPlaneProbe.SshTunnelProbe probe, Duration deadline)
            throws NodeUnreachableException {
        try {
            return switch (probe) {
                case ControlPlaneProbe.MemberStateProbe(var access, var expected) ->
                    probes.checkMemberState(access, expected);
                case ControlPlaneProbe.MemberWritableProbe writes -> probes.checkAcceptsWrites(writes);
                case ControlPlaneProbe.MemberVersionProbe runs -> toProbeResult(probes.checkMemberVersion(runs));
                case ControlPlaneProbe.MemberRollbackSafetyProbe rollBack -> probes.checkMemberCanRollBack(rollBack);
                case ControlPlaneProbe.QuorumSafetyProbe stop -> probes.checkMemberCanStop(stop);
                case ControlPlaneProbe.ApiServerRedundancyProbe stop -> https.checkApiServerCanStop(stop);
                case ControlPlaneProbe.MemberConsistencyProbe(var all) -> probes.checkMemberConsistency(all);
                case ControlPlaneProbe.BestEffortConsistencyProbe compared -> probes.compareMembers(compared);
                case ControlPlaneProbe.AuthenticatedApiRequestProbe api ->
                    https.checkApiServerAcceptsRequests(api, deadline);
                case ControlPlaneProbe.PeerPortOpenProbe peer -> toProbeResult(peers.checkPeerPort(peer, deadline));
                case ControlPlaneProbe.PeerPortClosedProbe peer -> toProbeResult(peers.checkPeerPort(peer, deadline));
                case ControlPlaneProbe.KeyExistenceProbe(var access, var key, var present) ->
                    toProbeResult(probes.checkKeyPresence(access, key, present));
                case ControlPlaneProbe.EncryptionProbe keys -> encryption.evaluate(keys);
                case ControlPlaneProbe.KeyCountProbe count -> toProbeResult(probes.checkKeyCount(count));
                case ControlPlaneProbe.LeaseRenewalProbe leases -> probes.checkLeasesRenewed(leases);
                case ControlPlaneProbe.KubeletHeartbeatProbe kubelets -> probes.checkKubeletsConnected(kubelets);
                case ControlPlaneProbe.MetricThresholdProbe limits -> probes.checkMetricThresholds(limits);
            };
        } catch (MemberUnreachableException e) {
            return new ProbeResult.ProbeFailure(String.valueOf(e.getMessage()));
        }
    }

    private static ProbeResult toProbeResult(Optional<String> failure) {
        return failure.isEmpty() ? new ProbeResult.ProbeSuccess() : new ProbeResult.ProbeFailure(failure.get());
    }
}
