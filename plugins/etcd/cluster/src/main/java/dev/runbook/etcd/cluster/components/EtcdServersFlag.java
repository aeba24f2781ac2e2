package dev.runbook.etcd.cluster.components;

import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.core.config.EtcdUrl;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The value of an API server's {@code --etcd-servers} flag: a list of client URLs in their original order. */
public record EtcdServersFlag(List<String> urls) {
    public EtcdServersFlag {
        urls = List.copyOf(urls);
    }

    public static EtcdServersFlag parse(String flag) {
        return new EtcdServersFlag(Arrays.stream(flag.split(",", -1))
                .map(String::strip)
                .filter(url -> !url.isEmpty())
                .toList());
    }

    /** Returns whether the API server of a host lists a running obsolete member, and so may write to the obsolete side. */
    public static boolean usesObsoleteMember(ClusterFacts cluster, HostFacts host) {
        var server = ApiServerFacts.of(host);
        if (server.isEmpty()) {
            return false;
        }
        var endpoints = parse(server.get().flag("etcd-servers").orElse(""));
        var answer = cluster.findCurrent();
        for (var other : cluster.hosts().values()) {
            if (!answer.isObsolete(other.host()) || other.memberStatus().isEmpty()) {
                continue;
            }
            var member = other.member().orElseThrow();
            var addresses = new HashSet<>(PeerUrls.listRemoteHosts(member.clientUrls()));
            addresses.addAll(PeerUrls.listRemoteHosts(member.peerUrls()));
            if (other.equals(host) || endpoints.containsAnyHost(addresses)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the list has a loopback address, which means the member on the API server's own host. */
    public boolean containsLoopback() {
        return urls.stream()
                .flatMap(url -> parseHost(url).stream())
                .anyMatch(host -> new EtcdUrl("https", host, 0).isReachableOnLoopback());
    }

    public boolean containsAnyHost(Set<String> hosts) {
        return urls.stream().anyMatch(url -> matchesAnyHost(url, hosts));
    }

    public EtcdServersFlag withoutHosts(Set<String> hosts) {
        return new EtcdServersFlag(
                urls.stream().filter(url -> !matchesAnyHost(url, hosts)).toList());
    }

    public EtcdServersFlag withUrl(String url) {
        return new EtcdServersFlag(Stream.concat(urls.stream(), Stream.of(url)).toList());
    }

    private static boolean matchesAnyHost(String url, Set<String> hosts) {
        return parseHost(url).filter(hosts::contains).isPresent();
    }

    private static Optional<String> parseHost(String url) {
        return EtcdConnectionConfig.fromUrl(url, Optional.empty()).map(EtcdConnectionConfig::host);
    }

    @Override
    public String toString() {
        return String.join(",", urls);
    }
}
