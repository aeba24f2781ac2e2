package dev.runbook.etcd.cluster.lifecycle;

import dev.runbook.api.model.Problem;
import dev.runbook.etcd.cluster.components.EtcdConfigEditor;
import dev.runbook.etcd.cluster.components.EtcdServersFlag;
import dev.runbook.etcd.cluster.discovery.UnreachableMemberCheck;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.core.config.MemberConfigException;
import dev.runbook.etcd.core.config.StaticPodManifest;
import java.util.HashSet;
import java.util.Optional;

/**
 * Removes the excluded members from the API server's {@code --etcd-servers}: those on unreachable hosts, and in a
 * restore also those that the inventory omits. If such a member starts again, it has the old data, and the API server
 * would send it a share of the requests.
 */
public final class ExcludedEndpoints {
    private ExcludedEndpoints() {}

    /**
     * Plans the edit of the flag, if one is needed.
     *
     * @param manifest the text of the API server's manifest at this step, or empty if the server is not a static pod
     * @return a warning if an excluded member may remain in the flag
     */
    public static Optional<Problem> remove(
            ControlPlaneContext context, EtcdConfigEditor edit, Optional<String> manifest) {
        try {
            return editFlag(context, edit, manifest);
        } catch (MemberConfigException e) {
            return Optional.of(warnAboutEndpoints(context, String.valueOf(e.getMessage())));
        }
    }

    private static Optional<Problem> editFlag(
            ControlPlaneContext context, EtcdConfigEditor edit, Optional<String> manifest)
            throws MemberConfigException {
        var cluster = context.cluster();
        // If the run leaves out a reachable etcd host, an unknown member may be a healthy one.
        boolean coversCluster = cluster.hostsInGroup("etcd").stream()
                .allMatch(host -> cluster.hosts().containsKey(host)
                        || cluster.unreachable().contains(host));
        var snapshots = context.snapshots().listSnapshots();
        var excludedUrls = UnreachableMemberCheck.listExcludedPeerUrls(cluster, snapshots);
        // A host with only an API server does not see the later steps of the etcd hosts, but sees their snapshot.
        boolean restores = !snapshots.isEmpty()
                || context.isStateFlagSetByEarlierStep(ControlPlaneFlag.NEW_DATA)
                || context.isStateFlagSetByLaterStep(ControlPlaneFlag.NEW_DATA);
        boolean excludesMembers = !cluster.unreachable().isEmpty() || (restores && !excludedUrls.isEmpty());
        if (!excludesMembers || !coversCluster) {
            return Optional.empty();
        }
        var flag = manifest.isPresent()
                ? StaticPodManifest.parse(manifest.get()).flag("etcd-servers")
                : ApiServerFacts.findEtcdServers(context.facts());
        var current = EtcdServersFlag.parse(flag.orElse(""));
        var reachable = new HashSet<String>();
        for (var member : cluster.members()) {
            reachable.addAll(PeerUrls.listRemoteHosts(member.peerUrls()));
            reachable.addAll(PeerUrls.listRemoteHosts(member.clientUrls()));
        }
        var excluded = new HashSet<>(PeerUrls.listRemoteHosts(excludedUrls));
        excluded.removeAll(reachable);
        var remaining = current.withoutHosts(excluded);
        int removed = current.urls().size() - remaining.urls().size();
        if (removed > 0) {
            if (remaining.urls().isEmpty()) {
                remaining = new EtcdServersFlag(cluster.members().stream()
                        .map(member -> member.buildRemoteConnectionConfig().url())
                        .toList());
            }
            if (manifest.isEmpty()) {
                return Optional.of(warnAboutEndpoints(context, "the API server is not a static pod"));
            }
            edit.setEtcdServers(remaining.toString());
        }
        // A member list on disk may be missing, and clients may reach a member at another address than its peers do.
        var unknown = PeerUrls.listRemoteHosts(remaining.withoutHosts(reachable).urls());
        if (!unknown.isEmpty() && removed < Math.max(cluster.countExcludedMembers(), excluded.size())) {
            return Optional.of(
                    warnAboutEndpoints(context, "no known member has the address " + String.join(" or ", unknown)));
        }
        return Optional.empty();
    }

    private static Problem warnAboutEndpoints(ControlPlaneContext context, String reason) {
        return Problem.onHost(
                        context.host(),
                        "etcd-servers-not-updated",
                        "cannot remove the excluded members from --etcd-servers: " + reason,
                        "list only the remaining members in --etcd-servers before the other hosts start again")
                .asWarning();
    }
}
