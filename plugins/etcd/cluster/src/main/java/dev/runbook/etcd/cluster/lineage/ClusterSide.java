package dev.runbook.etcd.cluster.lineage;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The members that belong to one cluster, whether they run or not.
 *
 * @param clusterId the ID in hexadecimal, which another side may have too
 * @param members the observed members. The list is empty for a cluster that is known only from a record.
 */
public record ClusterSide(String clusterId, List<ObservedMember> members) {
    public ClusterSide {
        members = List.copyOf(members);
    }

    /** Returns the names of the members, in the order in which they were given. */
    public List<String> hosts() {
        return members.stream().map(ObservedMember::name).toList();
    }

    /** Returns the names of the members that have a leader. */
    public List<String> listServingHosts() {
        return members.stream()
                .filter(member -> member.leaderId().isPresent())
                .map(ObservedMember::name)
                .toList();
    }

    public boolean hasLeader() {
        return !listServingHosts().isEmpty();
    }

    /** Returns the highest revision of the members. It cannot be compared with that of another side. */
    public long revision() {
        return members.stream().mapToLong(ObservedMember::revision).max().orElse(0);
    }

    /** Returns whether a member lists only itself. */
    public boolean runsAlone() {
        return members.stream().anyMatch(ObservedMember::runsAlone);
    }

    /** Returns the entries of the member lists that belong to none of the observed members of this side. */
    public List<ObservedMember.ListedMember> listMissingMembers() {
        return members.stream()
                .flatMap(member -> member.memberList().stream())
                .filter(entry -> members.stream().noneMatch(it -> it.memberId().equals(entry.id())))
                .distinct()
                .toList();
    }

    /** Returns whether the member list is known, and every member in it belongs to this side. */
    boolean isComplete() {
        return countListedMembers() > 0 && listMissingMembers().isEmpty();
    }

    /** Returns false only if a member list is known and lacks the host of the given member. */
    boolean mayListHostOf(ObservedMember other) {
        return countListedMembers() == 0
                || members.stream()
                        .flatMap(member -> member.memberList().stream())
                        .anyMatch(entry -> !Collections.disjoint(entry.peerUrls(), other.peerUrls()));
    }

    /** Returns the time at which the oldest data directory of the side was initialized, if that is known. */
    public Optional<Instant> findBeginning() {
        return members.stream().flatMap(member -> member.created().stream()).min(Comparator.naturalOrder());
    }

    private int countListedMembers() {
        return members.stream()
                .mapToInt(member -> member.memberList().size())
                .max()
                .orElse(0);
    }

    /** Describes the side, such as {@code cluster 8f3a (cp2, cp3, revision 52)}. */
    public String describe() {
        return "cluster " + clusterId
                + (members.isEmpty()
                        ? " (on no reachable host)"
                        : " (" + String.join(", ", hosts()) + ", revision " + revision() + ")");
    }

    /**
     * Divides members into sides. Equal IDs do not suffice. Every snapshot that is restored without member flags gets the
     * same IDs, and a member keeps its IDs when it starts with {@code --force-new-cluster}.
     */
    static List<ClusterSide> group(List<ObservedMember> members, Lineage lineage) {
        var discarded = members.stream().filter(lineage::hasDiscarded).toList();
        var sides = groupByStatus(
                members.stream().filter(member -> !discarded.contains(member)).toList());
        sides.addAll(groupByStatus(discarded));
        return sides;
    }

    private static List<ClusterSide> groupByStatus(List<ObservedMember> members) {
        var leadersFirst = new ArrayList<>(members);
        leadersFirst.sort(
                Comparator.comparing((ObservedMember it) -> it.leaderId().isEmpty())
                        .thenComparing(it -> it.memberList().isEmpty()));
        var groups = new ArrayList<List<ObservedMember>>();
        for (var member : leadersFirst) {
            var group = groups.stream()
                    .filter(found -> found.stream().anyMatch(other -> isSameCluster(other, member)))
                    .findFirst()
                    .orElseGet(ArrayList::new);
            if (group.isEmpty()) {
                groups.add(group);
            }
            group.add(member);
        }
        mergeFormerMembers(groups);
        var sides = new ArrayList<ClusterSide>();
        for (var group : groups) {
            group.sort(Comparator.comparingInt(members::indexOf));
            sides.add(new ClusterSide(group.getFirst().clusterId(), group));
        }
        return sides;
    }

    /** The first member has a member list if the second has one. */
    private static boolean isSameCluster(ObservedMember first, ObservedMember second) {
        if (!first.clusterId().equals(second.clusterId())) {
            return false;
        }
        if (first.runsAlone() || second.runsAlone()) {
            return first.machine().equals(second.machine());
        }
        if (first.leaderId().isPresent() && first.leaderId().equals(second.leaderId())) {
            return true;
        }
        return first.memberList().isEmpty()
                || (first.lists(second) && (second.memberList().isEmpty() || second.lists(first)));
    }

    /**
     * Adds the members that a cluster has removed to that cluster. They remain a side of their own if they may have
     * other writes and are as many as the members that have stayed, because only a forced removal explains that.
     */
    private static void mergeFormerMembers(List<List<ObservedMember>> groups) {
        for (var former : List.copyOf(groups)) {
            if (former.stream().anyMatch(member -> member.leaderId().isPresent())) {
                continue;
            }
            boolean isContinued = former.stream().allMatch(ObservedMember::isContinued);
            for (var group : groups) {
                var first = group.getFirst();
                if (!first.equals(former.getFirst())
                        && first.clusterId().equals(former.getFirst().clusterId())
                        && ((isContinued && first.leaderId().isPresent())
                                || former.size() < first.memberList().size())) {
                    group.addAll(former);
                    groups.remove(former);
                    break;
                }
            }
        }
    }
}
