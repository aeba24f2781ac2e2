package dev.runbook.etcd.backup;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.cluster.lineage.ObservedMember;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Observes members at their client URLs, without access to their hosts. Such a member is named after its URL. */
public final class ListedMembers {
    private ListedMembers() {}

    /** Describes a member. The member list is empty if it is unknown. */
    public static ObservedMember observe(
            String url, EtcdMemberClient.MemberStatusReport status, List<EtcdMemberClient.MemberListEntry> members) {
        var own = members.stream()
                .filter(entry -> entry.id().equals(status.memberId()))
                .findFirst();
        return new ObservedMember(
                url,
                // One member may have been reached at two addresses.
                own.map(entry -> entry.clientUrls().toString()).orElse(url),
                status.clusterId(),
                status.memberId(),
                PeerUrls.listValid(
                        own.map(EtcdMemberClient.MemberListEntry::peerUrls).orElse(List.of())),
                status.leaderId(),
                members.stream()
                        .map(entry -> new ObservedMember.ListedMember(entry.id(), PeerUrls.listValid(entry.peerUrls())))
                        .toList(),
                status.revision(),
                false,
                false,
                Optional.empty(),
                List.of());
    }

    /** Returns the host through which the members outside the run are reached. Its member lists one of them. */
    public static Optional<HostFacts> findRelay(ClusterFacts facts) {
        var omitted = facts.findMembersOnOtherHosts();
        return facts.hosts().values().stream()
                .filter(host -> host.findMemberStatusIfLeaderKnown()
                        .filter(status -> !Collections.disjoint(status.members(), omitted))
                        .isPresent())
                .findFirst();
    }

    /** Returns the members outside the run that respond. */
    public static List<ObservedMember> observeOmitted(NodeSet fleet, ClusterFacts facts) {
        var relay = findRelay(facts);
        if (relay.isEmpty()) {
            return List.of();
        }
        var node = fleet.node(relay.get().host());
        var access = relay.get().member().orElseThrow().access();
        var ids = facts.findMembersOnOtherHosts().stream()
                .map(MemberStatusResult.ClusterMember::id)
                .toList();
        var endpoints = new ArrayList<EtcdConnectionConfig>();
        try (var member = EtcdMemberClient.open(node, access)) {
            for (var entry : member.listMembers()) {
                // At a loopback URL, the relay would find its own member.
                if (ids.contains(entry.id())) {
                    entry.clientUrls().stream()
                            .filter(url ->
                                    !PeerUrls.listRemoteHosts(List.of(url)).isEmpty())
                            .findFirst()
                            .flatMap(url -> EtcdConnectionConfig.fromUrl(url, access.tls()))
                            .ifPresent(endpoints::add);
                }
            }
        } catch (NodeUnreachableException | MemberUnreachableException e) {
            // The comparison of the members fails too, and reports the error.
            return List.of();
        }
        return NodeSet.runInParallel(endpoints, endpoint -> query(node, endpoint)).values().stream()
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<ObservedMember> query(Node relay, EtcdConnectionConfig endpoint) {
        try (var member = EtcdMemberClient.open(relay, endpoint)) {
            var status = member.readStatus();
            boolean canList = status.leaderId().isPresent() && !status.learner();
            return Optional.of(observe(endpoint.url(), status, canList ? member.listMembers() : List.of()));
        } catch (NodeUnreachableException | MemberUnreachableException e) {
            // Its side then lacks a member, so the records in the journals and the backups count.
            return Optional.empty();
        }
    }
}
