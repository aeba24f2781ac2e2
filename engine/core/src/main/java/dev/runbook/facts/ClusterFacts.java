package dev.runbook.facts;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Facts of all hosts of a play, in the order of the inventory.
 *
 * @param groups hosts by group, from the inventory
 * @param unreachable hosts that are declared to be down, and have no facts
 */
public record ClusterFacts(
        SequencedMap<String, HostFacts> hosts,
        Map<String, List<String>> groups,
        Set<String> unreachable,
        StepFacts forSteps) {
    /** Facts before steps have asked for more. */
    public ClusterFacts(
            SequencedMap<String, HostFacts> hosts, Map<String, List<String>> groups, Set<String> unreachable) {
        this(hosts, groups, unreachable, StepFacts.NONE);
    }

    /** Facts of a play without unreachable hosts. */
    public ClusterFacts(SequencedMap<String, HostFacts> hosts, Map<String, List<String>> groups) {
        this(hosts, groups, Set.of());
    }

    public ClusterFacts {
        hosts = java.util.Collections.unmodifiableSequencedMap(new LinkedHashMap<>(hosts));
        groups = Map.copyOf(groups);

        unreachable = java.util.Collections.unmodifiableSet(new LinkedHashSet<>(unreachable));
    }

    /** The same without hosts that are down. */
    public ClusterFacts without(Set<String> down) {
        var others = new LinkedHashMap<>(hosts);
        others.keySet().removeAll(down);
        return new ClusterFacts(others, groups, down);
    }

    /** The same with other facts of one host. */
    public ClusterFacts with(HostFacts host) {
        var all = new LinkedHashMap<>(hosts);
        all.put(host.host(), host);
        return new ClusterFacts(all, groups, unreachable, forSteps);
    }

    /** Unreachable hosts of a group. */
    public List<String> unreachableIn(String group) {
        return groups.getOrDefault(group, List.of()).stream()
                .filter(unreachable::contains)
                .toList();
    }

    public HostFacts of(String host) {
        return Optional.ofNullable(hosts.get(host))
                .orElseThrow(() -> new IllegalArgumentException(host + " is in no step of this play"));
    }

    /** A folder that a step has named, if it exists. */
    public Optional<FolderFacts> folder(String host, String path) {
        return forSteps.folders().stream()
                .filter(folder -> folder.asked().equals(host + ":" + path))
                .findFirst();
    }

    /** Every configured member, in the order of the inventory. */
    public List<MemberFacts> members() {
        return hosts.values().stream().flatMap(facts -> facts.member().stream()).toList();
    }

    /** Bytes of the largest member's database. */
    public long largestDatabase() {
        return members().stream()
                .mapToLong(member -> member.data().databaseBytes())
                .max()
                .orElse(0);
    }

    /** Members that the answering ones list, and that run on another host than those here. */
    public List<LiveMember.Peer> membersElsewhere() {
        return listedElsewhere().filter(peer -> !peer.neverStarted()).toList();
    }

    /** Members that were added to a member list and never started, on no host here. */
    public List<LiveMember.Peer> neverStarted() {
        return listedElsewhere().filter(LiveMember.Peer::neverStarted).toList();
    }

    private Stream<LiveMember.Peer> listedElsewhere() {
        return answers()
                .map(LiveMember.Answers::members)
                .flatMap(listed -> listed.stream()
                        .filter(peer -> members().stream()
                                .noneMatch(member -> member.entryIn(listed)
                                        .filter(peer::equals)
                                        .isPresent())))
                .distinct();
    }

    /** What the members that answer serve: nearly always one cluster. */
    public List<ServedCluster> clusters() {
        return ServedCluster.of(this);
    }

    /** Answers of the members that answer. */
    public Stream<LiveMember.Answers> answers() {
        return members().stream()
                .map(MemberFacts::live)
                .filter(LiveMember.Answers.class::isInstance)
                .map(LiveMember.Answers.class::cast);
    }

    /** The highest revision of any member; empty when none answers. */
    public OptionalLong highestRevision() {
        return answers().mapToLong(LiveMember.Answers::revision).max();
    }
}
