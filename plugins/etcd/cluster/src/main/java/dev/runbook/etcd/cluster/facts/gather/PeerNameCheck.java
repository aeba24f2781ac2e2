package dev.runbook.etcd.cluster.facts.gather;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that each member's host resolves the names in the peer URLs. Established connections hide a missing name until
 * a member restarts or joins (etcd issue 7798).
 */
public final class PeerNameCheck {
    public static final String CODE = "peer-name-unresolved";

    private PeerNameCheck() {}

    /** Adds warnings rather than errors, because a backup and the removal of a lost member must still work. */
    static void addWarnings(NodeSet fleet, Map<String, HostFacts> hosts) {
        var urls = new ArrayList<String>();
        for (var host : hosts.values()) {
            host.member().ifPresent(member -> urls.addAll(member.peerUrls()));
            host.memberStatus().ifPresent(status -> status.members().forEach(peer -> urls.addAll(peer.peerUrls())));
        }
        var names = PeerUrls.listRemoteHosts(urls);
        var members = hosts.values().stream()
                .filter(PeerNameCheck::usesResolverOfHost)
                .toList();
        for (var checked : NodeSet.runInParallel(members, host -> check(fleet.node(host.host()), host, names))
                .values()) {
            hosts.put(checked.host(), checked);
        }
    }

    private static boolean usesResolverOfHost(HostFacts host) {
        return host.member().isPresent()
                && host.manifest("etcd")
                        .filter(file -> file.text().contains("hostAliases"))
                        .isEmpty();
    }

    private static HostFacts check(Node node, HostFacts host, List<String> names) {
        var problems = new ArrayList<>(host.problems());
        try {
            NameLookupQuery.resolve(node, names).forEach((name, addresses) -> {
                if (addresses.isEmpty()) {
                    problems.add(createWarning(host.host(), name));
                }
            });
        } catch (NodeUnreachableException e) {
            problems.add(
                    Problem.onHost(host.host(), "unreadable", e.formatMessageWithoutHost(host.host()), e.advice()));
        }
        return host.withProblems(problems);
    }

    /** Returns the warning in a host's facts about the name in a peer URL. */
    public static Optional<Problem> findWarning(HostFacts host, String peerUrl) {
        return PeerUrls.listRemoteHosts(List.of(peerUrl)).stream()
                .map(name -> createWarning(host.host(), name))
                .filter(host.problems()::contains)
                .findFirst();
    }

    private static Problem createWarning(String host, String name) {
        return Problem.onHost(
                        host,
                        CODE,
                        "the peer name " + name
                                + " does not resolve, so a member that starts or joins cannot connect to that peer",
                        "add " + name + " to DNS or to /etc/hosts, and check it on the host with `getent hosts " + name
                                + "`")
                .asWarning();
    }
}
