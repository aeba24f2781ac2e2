package dev.runbook.etcd.cluster.discovery;

import java.util.Optional;

/**
 * A host that was discovered in the cluster.
 *
 * @param name the unique name for the inventory
 * @param address the SSH address, or empty if etcd knows the host only by a loopback address
 * @param member the name of the etcd member on the host, which is an empty string if the name is unknown
 * @param unreachableReason the reason why SSH cannot reach the host, or empty if the host is reachable or was not tried
 */
public record DiscoveredHost(
        String name,
        Optional<String> address,
        Optional<String> member,
        boolean apiServer,
        Optional<String> unreachableReason) {
    public DiscoveredHost withName(String other) {
        return new DiscoveredHost(other, address, member, apiServer, unreachableReason);
    }
}
