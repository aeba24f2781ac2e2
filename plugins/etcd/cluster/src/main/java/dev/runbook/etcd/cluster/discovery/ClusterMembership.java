package dev.runbook.etcd.cluster.discovery;

import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The information that etcd stores about the machines of its cluster.
 *
 * @param source a description for comments and messages, such as {@code the member list of etcd1}
 * @param clusterId the cluster ID in hexadecimal, or empty if the information comes from a file, which does not store
 *     the ID
 * @param apiServers the addresses in the API servers' leases
 * @param nodes the Kubernetes control-plane nodes, if they were read
 */
public record ClusterMembership(
        String source,
        Optional<String> clusterId,
        List<MemberStatusResult.ClusterMember> members,
        List<String> apiServers,
        List<ControlPlaneNode> nodes) {
    private static final Pattern HOST = Pattern.compile("\\w[\\w.-]*|(\\p{XDigit}*:){2,7}[\\p{XDigit}.]*");

    public ClusterMembership {
        members = List.copyOf(members);
        apiServers = apiServers.stream().filter(ClusterMembership::isHostName).toList();
        nodes = List.copyOf(nodes);
    }

    /**
     * Returns whether a text is a host name or an IP address. Anyone who can write to etcd chooses these texts, and they
     * end up in inventories, in the arguments of ssh and in suggested commands.
     */
    static boolean isHostName(String text) {
        return HOST.matcher(text).matches();
    }

    List<MemberReference> listReferences() {
        return MemberReference.fromUrls(
                members.stream().flatMap(member -> member.peerUrls().stream()).toList(), source);
    }

    public record ControlPlaneNode(String name, List<String> addresses) {
        public ControlPlaneNode {
            addresses = addresses.stream().filter(ClusterMembership::isHostName).toList();
        }
    }
}
