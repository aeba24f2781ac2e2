package dev.runbook.etcd.core.identity;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The members with which a cluster is bootstrapped or restored, as given by etcd's {@code --initial-cluster} flag.
 *
 * <p>The string form matches etcd's, {@code n1=https://..:2380,n2=https://..:2380}, and is sorted by name and URL
 * (etcd: client/pkg/types/urlsmap.go).
 *
 * @param members the peer URLs by member name. Each member has at least one URL, and all URLs are distinct.
 */
public record InitialCluster(SortedMap<String, List<PeerUrl>> members) {
    private static final Pattern NAME = Pattern.compile("[^\\s,=\\p{Cntrl}]+");

    /** Throws IllegalArgumentException, with a user-facing message, if a member name or peer URL is invalid. */
    public InitialCluster {
        if (members.isEmpty()) {
            throw new IllegalArgumentException("an initial cluster needs at least one member");
        }
        SortedMap<String, List<PeerUrl>> copy = new TreeMap<>();
        Map<PeerUrl, String> owners = new HashMap<>();
        members.forEach((name, urls) -> {
            if (!NAME.matcher(name).matches()) {
                throw new IllegalArgumentException(
                        "member name '" + name + "' must not be empty or contain commas, equals signs or whitespace");
            }
            if (urls.isEmpty()) {
                throw new IllegalArgumentException("member " + name + " has no peer URL");
            }
            for (PeerUrl url : urls) {
                String owner = owners.putIfAbsent(url, name);
                if (owner != null) {
                    throw new IllegalArgumentException(
                            "peer URL " + url + " is used by both " + owner + " and " + name);
                }
            }
            copy.put(name, urls.stream().sorted().toList());
        });
        members = Collections.unmodifiableSortedMap(copy);
    }

    /** Creates an initial cluster in which each member has one peer URL. */
    public static InitialCluster of(Map<String, String> peerUrlByName) {
        SortedMap<String, List<PeerUrl>> members = new TreeMap<>();
        peerUrlByName.forEach((name, url) -> members.put(name, List.of(new PeerUrl(url))));
        return new InitialCluster(members);
    }

    /** Returns a copy of the initial cluster with a member added, replacing any member of the same name. */
    public InitialCluster withMember(String name, List<String> peerUrls) {
        var more = new TreeMap<>(members);
        more.put(name, peerUrls.stream().map(PeerUrl::new).toList());
        return new InitialCluster(more);
    }

    /**
     * Parses an {@code --initial-cluster} value such as {@code n1=url,n2=url,n2=url}. Like etcd, this method skips
     * empty entries.
     *
     * @throws IllegalArgumentException if the text is invalid. The message can be shown to the user.
     */
    public static InitialCluster parse(String text) {
        SortedMap<String, List<PeerUrl>> members = new TreeMap<>();
        for (String part : text.split(",", -1)) {
            if (part.isEmpty()) {
                continue;
            }
            int equals = part.indexOf('=');
            if (equals < 0) {
                throw new IllegalArgumentException("initial cluster entry '" + part + "' must have the form name=URL");
            }
            members.computeIfAbsent(part.substring(0, equals), name -> new ArrayList<>())
                    .add(new PeerUrl(part.substring(equals + 1).strip()));
        }
        return new InitialCluster(members);
    }

    /** Returns the member and cluster IDs that etcd computes for the given {@code --initial-cluster-token}. */
    public ClusterAndMemberIds computeClusterAndMemberIds(String clusterToken) {
        SortedMap<String, MemberId> ids = new TreeMap<>();
        members.forEach((name, urls) -> ids.put(name, MemberId.of(urls, clusterToken)));
        return new ClusterAndMemberIds(ids, ClusterId.of(ids.values()));
    }

    @Override
    public String toString() {
        return members.entrySet().stream()
                .flatMap(member -> member.getValue().stream().map(url -> member.getKey() + "=" + url))
                .sorted()
                .collect(joining(","));
    }
}
