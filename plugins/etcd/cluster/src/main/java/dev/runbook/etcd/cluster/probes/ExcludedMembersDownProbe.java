package dev.runbook.etcd.cluster.probes;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.action.SshTunnelProbe;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.core.identity.PeerUrl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Checks that the members which a run excludes do not respond at their peer URLs. The URLs are tried in parallel, and a
 * response is a permanent failure, because the member may already have accepted writes.
 */
@StoredName("probe.excluded-members-down")
public record ExcludedMembersDownProbe(List<String> peerUrls) implements SshTunnelProbe {
    public ExcludedMembersDownProbe {
        peerUrls = List.copyOf(peerUrls);
    }

    @Override
    public String describe() {
        return "no excluded member responds at " + String.join(", ", peerUrls);
    }

    @Override
    public String describeProgress() {
        return "checking that the excluded members do not respond";
    }

    @Override
    public ProbeResult evaluate(TunnelledMemberConnector connector, Duration timeout) throws NodeUnreachableException {
        var lost = new ConcurrentLinkedQueue<NodeUnreachableException>();
        var responses = NodeSet.runInParallel(peerUrls, url -> {
            try {
                var probe = createProbe(url);
                var tunnel = connector.node().getOrOpenTunnel(probe.host(), probe.port());
                return connector.peerTimeouts().isResponding(url, () -> probe.evaluateThrough(tunnel, timeout));
            } catch (NodeUnreachableException e) {
                lost.add(e);
                return false;
            }
        });
        if (!lost.isEmpty()) {
            throw lost.element();
        }
        return toResult(peerUrls.stream()
                .filter(url -> responses.getOrDefault(url, false))
                .toList());
    }

    @Override
    public ProbeResult simulateOn(SimulatedControlPlane host) {
        var responding = new ArrayList<String>();
        for (var url : peerUrls) {
            if (createProbe(url).simulateOn(host) instanceof ProbeResult.ProbeSuccess) {
                responding.add(url);
            }
        }
        return toResult(responding);
    }

    private static PeerPortOpenProbe createProbe(String peerUrl) {
        var url = new PeerUrl(peerUrl);
        return new PeerPortOpenProbe(url.host(), url.port(), url.usesTls());
    }

    private static ProbeResult toResult(List<String> responding) {
        if (responding.isEmpty()) {
            return new ProbeResult.ProbeSuccess();
        }
        return new ProbeResult.ProbeFailure(
                "etcd is responding at " + String.join(", ", responding)
                        + ", so the old cluster may have regained quorum and accepted writes. After the rollback, run "
                        + SuggestedCommand.of("doctor").withInventory().inBackticks()
                        + ". If the address now belongs to another cluster, start a new run with"
                        + " -e allow=excluded-member-running",
                true);
    }
}
