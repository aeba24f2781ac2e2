package dev.runbook.etcd.cluster.discovery;

import dev.runbook.etcd.cluster.facts.PeerUrls;
import java.util.Collection;
import java.util.List;

/**
 * A statement that an etcd member runs, or once ran, at an address.
 *
 * @param address a host name or an IP address, which is untrusted
 * @param source where the address was found, such as {@code --initial-cluster on cp1}
 */
public record MemberReference(String address, String source) {
    /** Returns a reference for each URL, except for invalid and loopback URLs. */
    public static List<MemberReference> fromUrls(Collection<String> urls, String source) {
        return PeerUrls.listRemoteHosts(urls).stream()
                .map(host -> new MemberReference(host, source))
                .toList();
    }
}
