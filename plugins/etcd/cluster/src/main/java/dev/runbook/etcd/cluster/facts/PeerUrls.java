package dev.runbook.etcd.cluster.facts;

import dev.runbook.api.model.Problem;
import dev.runbook.etcd.core.config.EtcdUrl;
import dev.runbook.etcd.core.config.MemberConfigException;
import dev.runbook.etcd.core.identity.PeerUrl;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Compares peer URLs, ignoring a trailing slash. */
public final class PeerUrls {
    private PeerUrls() {}

    public static List<String> normalize(Collection<String> urls) {
        return urls.stream().map(PeerUrls::normalize).toList();
    }

    /**
     * Returns a warning if a member's configured peer URLs differ from its entry in the member list. This happens after
     * {@code member update}, after a manual restore without {@code --initial-advertise-peer-urls}, and on the first
     * node of old kubeadm clusters.
     */
    public static Optional<Problem> findMismatch(
            HostFacts host, MemberFacts member, List<MemberStatusResult.ClusterMember> listed) {
        var configured = String.join(",", normalize(member.peerUrls()));
        return member.findInMemberList(listed)
                .filter(entry ->
                        !Set.copyOf(normalize(entry.peerUrls())).equals(Set.copyOf(normalize(member.peerUrls()))))
                .map(entry -> Problem.onHost(
                                host.host(),
                                "peer-url-mismatch",
                                "the member list has the peer URL " + String.join(",", entry.peerUrls()) + " for "
                                        + member.name() + ", but the member is configured with " + configured
                                        + "; a restore will use " + configured,
                                "if the other members can reach this member at " + configured + ", run "
                                        + EtcdctlHints.formatCommand(
                                                host, "member update " + entry.id() + " --peer-urls=" + configured)
                                        + "; otherwise, correct its --initial-advertise-peer-urls before a restore")
                        .asWarning());
    }

    /** Returns the distinct hosts in member URLs, except loopback addresses, which do not identify a machine. */
    public static List<String> listRemoteHosts(Collection<String> urls) {
        return parseValid(urls).stream()
                .filter(url -> !url.isReachableOnLoopback())
                .map(EtcdUrl::host)
                .distinct()
                .toList();
    }

    /** Returns whether there are valid URLs, and each of them leads to the machine that dials it. */
    public static boolean isLoopbackOnly(Collection<String> urls) {
        return !parseValid(urls).isEmpty() && listRemoteHosts(urls).isEmpty();
    }

    public static List<EtcdUrl> parseValid(Collection<String> urls) {
        var parsed = new ArrayList<EtcdUrl>();
        for (var text : normalize(urls)) {
            try {
                parsed.add(EtcdUrl.parse(text));
            } catch (MemberConfigException invalidUrl) {
                // Skip an invalid URL, which etcd itself could not use to reach the member.
            }
        }
        return parsed;
    }

    /** Returns the normalized URLs that etcd would accept as peer URLs. */
    public static List<String> listValid(Collection<String> urls) {
        var valid = new ArrayList<String>();
        for (var url : normalize(urls)) {
            try {
                valid.add(new PeerUrl(url).text());
            } catch (IllegalArgumentException _) {
                // A member with data never reads --initial-cluster, so an invalid entry must not block its recovery.
            }
        }
        return valid;
    }

    /** Returns the ports of the valid URLs. */
    public static List<Integer> listPorts(Collection<String> urls) {
        return listValid(urls).stream().map(url -> new PeerUrl(url).port()).toList();
    }

    private static String normalize(String url) {
        return url.endsWith("/") ? url.substring(0, url.length() - 1) : url;
    }
}
