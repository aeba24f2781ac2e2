package dev.runbook.etcd.cluster.lineage;

import dev.runbook.etcd.core.identity.ClusterId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The answer to the question which cluster is current. No other code ranks clusters. The rules are in
 * docs/reference/comparing-copies.md. A majority does not show which cluster is the right one, and neither does a revision.
 *
 * @param sides all sides, with the current one first. If that is unknown, the first side is the one that the inventory
 *     most likely describes, which is no reason to keep its data. The list is empty if no member was observed.
 * @param lineage all records that were known
 */
public record CurrentCluster(List<ClusterSide> sides, Reason reason, Lineage lineage) {
    private static final Comparator<ClusterSide> LIKELIEST_FIRST = Comparator.comparingInt(
                    (ClusterSide side) -> -side.members().size())
            .thenComparing(ClusterSide::runsAlone)
            .thenComparing(side -> !side.hasLeader());

    public CurrentCluster {
        sides = List.copyOf(sides);
    }

    /** Why the first side is the current cluster. */
    public sealed interface Reason {}

    /** No other side has ever stored a key. */
    public record OneHistory() implements Reason {}

    /** The operator has named a member of the side. */
    public record Chosen(String survivor) implements Reason {}

    /** The records say that the side has replaced the others. */
    public record Successor(ClusterRecord record) implements Reason {}

    /** The only other side is a member that has started again without its data. */
    public record OtherStartedEmpty(String host) implements Reason {}

    /** Only the operator can decide. */
    public record Unknown() implements Reason {}

    /**
     * Decides which side is current.
     *
     * @param otherRecords the records from other sources than the members' hosts, such as backups and journals
     * @param survivor the member whose side the operator has chosen. A name that belongs to no side is ignored.
     */
    public static CurrentCluster decide(
            List<ObservedMember> members, List<ClusterRecord> otherRecords, Optional<String> survivor) {
        var lineage = new Lineage(List.of());
        for (var member : members) {
            lineage = lineage.with(member.records());
        }
        lineage = lineage.with(otherRecords);
        var sides = new ArrayList<>(ClusterSide.group(members, lineage));
        sides.sort(LIKELIEST_FIRST);
        sides.addAll(listAbsentSuccessors(sides, lineage));
        for (var side : sides) {
            if (sides.size() > 1 && survivor.filter(side.hosts()::contains).isPresent()) {
                return select(side, sides, new Chosen(survivor.orElseThrow()), lineage);
            }
        }
        return decideByEvidence(sides, lineage);
    }

    private static CurrentCluster decideByEvidence(List<ClusterSide> sides, Lineage lineage) {
        var candidates = new ArrayList<>(sides);
        candidates.removeIf(side -> !side.members().isEmpty() && side.revision() <= 1);
        if (candidates.isEmpty()) {
            return new CurrentCluster(sides, new OneHistory(), lineage);
        }
        if (candidates.size() == 1) {
            return select(candidates.getFirst(), sides, new OneHistory(), lineage);
        }
        var remaining = new ArrayList<>(candidates);
        Reason reason = new Unknown();
        for (var side : candidates) {
            for (var other : candidates) {
                var record =
                        side.equals(other) ? Optional.<ClusterRecord>empty() : lineage.findReplacement(side, other);
                if (record.isPresent()) {
                    remaining.remove(other);
                    reason = remaining.contains(side) ? new Successor(record.get()) : reason;
                }
            }
        }
        if (remaining.size() == 1) {
            return select(remaining.getFirst(), sides, reason, lineage);
        }
        if (remaining.size() == 2) {
            for (var pair : List.of(remaining, remaining.reversed())) {
                if (hasStartedEmptyAfter(pair.getLast(), pair.getFirst())) {
                    var host = pair.getLast().hosts().getFirst();
                    return select(pair.getFirst(), sides, new OtherStartedEmpty(host), lineage);
                }
            }
        }
        return new CurrentCluster(sides, new Unknown(), lineage);
    }

    /**
     * Returns the successors whose hosts are all down. Another cluster may have the same ID as a replaced one, for example
     * the original of a rehearsal, so the record must have excluded the hosts of the visible side.
     */
    private static List<ClusterSide> listAbsentSuccessors(List<ClusterSide> visible, Lineage lineage) {
        var absent = new ArrayList<ClusterSide>();
        for (var record : lineage.listLatest()) {
            var successor = new ClusterSide(record.cluster(), List.of());
            if (visible.stream().noneMatch(record::appoints)
                    && !absent.contains(successor)
                    && visible.stream()
                            .anyMatch(side -> !side.isComplete()
                                    && lineage.hasExcluded(record, side)
                                    && lineage.findReplacement(successor, side).isPresent())) {
                absent.add(successor);
            }
        }
        return absent;
    }

    /** A host that has lost its data founds such a cluster if kubeadm has set it up first. */
    private static boolean hasStartedEmptyAfter(ClusterSide lone, ClusterSide older) {
        if (lone.members().size() != 1 || !lone.runsAlone()) {
            return false;
        }
        var member = lone.members().getFirst();
        var beginning = older.findBeginning();
        return member.startedEmpty()
                && older.mayListHostOf(member)
                && beginning.isPresent()
                && member.created().filter(beginning.get()::isBefore).isPresent();
    }

    private static CurrentCluster select(ClusterSide current, List<ClusterSide> all, Reason reason, Lineage lineage) {
        var sides = new ArrayList<>(all);
        sides.remove(current);
        sides.addFirst(current);
        return new CurrentCluster(sides, reason, lineage);
    }

    /** Returns whether the members have several histories, and only the operator can choose one. */
    public boolean isUnknown() {
        return reason instanceof Unknown;
    }

    /** Returns the current side, or empty if it is unknown or no member was observed. */
    public Optional<ClusterSide> current() {
        return isUnknown() ? Optional.empty() : sides.stream().findFirst();
    }

    /** Returns the sides that are known not to be current. */
    public List<ClusterSide> listObsolete() {
        return current().isEmpty() ? List.of() : sides.subList(1, sides.size());
    }

    /** Returns whether the records alone name each obsolete side as replaced, so that the answer outlasts other evidence. */
    public boolean isRecorded() {
        return listObsolete().stream()
                .allMatch(
                        side -> lineage.findReplacement(sides.getFirst(), side).isPresent());
    }

    /** Returns the records with an additional one, which states this answer. The current side must be known. */
    public Lineage recordAnswer(String run) {
        var excluded = new ArrayList<ClusterRecord.ExcludedMember>();
        for (var side : listObsolete()) {
            for (var member : side.members()) {
                excluded.add(new ClusterRecord.ExcludedMember(
                        member.name(), member.peerUrls(), Optional.of(member.memberId())));
            }
            for (var entry : side.listMissingMembers()) {
                if (current().orElseThrow().members().stream()
                        .allMatch(member -> Collections.disjoint(member.peerUrls(), entry.peerUrls()))) {
                    excluded.add(new ClusterRecord.ExcludedMember("", entry.peerUrls(), Optional.of(entry.id())));
                }
            }
        }
        return lineage.with(List.of(new ClusterRecord(
                run,
                current().orElseThrow().clusterId(),
                listObsolete().stream().map(ClusterSide::clusterId).distinct().toList(),
                excluded,
                lineage.listLatest().stream().map(ClusterRecord::run).toList(),
                Optional.empty())));
    }

    public boolean isObsolete(String name) {
        return listObsolete().stream().anyMatch(side -> side.hosts().contains(name));
    }

    /** Returns whether the records say that the log of a host is from an obsolete history. Its member need not exist any longer. */
    public boolean isReplaced(String host, ClusterId cluster, long memberId) {
        var writer = ObservedMember.ofStatus(
                host, cluster.toString(), Long.toHexString(memberId), List.of(), Optional.empty(), List.of(), 0);
        return lineage.hasDiscarded(writer) || isReplaced(cluster);
    }

    /** Returns whether the records say that a backup or a shipped log is from an obsolete history. */
    public boolean isReplaced(ClusterId cluster) {
        boolean mayBeCurrent = sides.stream()
                .anyMatch(side -> side.clusterId().equals(cluster.toString())
                        && !listObsolete().contains(side));
        return lineage.isReplaced(cluster.toString()) && !mayBeCurrent;
    }

    public Optional<ClusterSide> findSideOf(String name) {
        return sides.stream().filter(side -> side.hosts().contains(name)).findFirst();
    }

    /** Returns the members of all sides. */
    public List<ObservedMember> listMembers() {
        return sides.stream().flatMap(side -> side.members().stream()).toList();
    }

    /** Returns whether a side lacks a member, or may lack one. The record of a successor may be on that member's host. */
    public boolean lacksMember() {
        return sides.stream().anyMatch(side -> !side.isComplete());
    }

    /** Returns the records of those lineages that are about this cluster. */
    public List<ClusterRecord> selectRecords(Collection<Lineage> lineages) {
        var members = listMembers();
        var related = lineages.stream().filter(each -> each.concerns(members));
        return new Lineage(related.flatMap(each -> each.records().stream()).toList()).records();
    }

    /** Returns the sides that have a leader, in the order of {@link #sides}. */
    public List<ClusterSide> listServing() {
        return sides.stream().filter(ClusterSide::hasLeader).toList();
    }

    /** Describes the answer and its reason for members that form several sides, in lowercase and without a final period. */
    public String describe() {
        var first = sides.getFirst().describe();
        var others = sides.stream().skip(1).map(ClusterSide::describe).collect(Collectors.joining(" and "));
        return switch (reason) {
            case OneHistory() -> first + " is current, because " + others + " has never stored a key";
            case Chosen(var survivor) ->
                first + " is current, because you have named " + survivor + " as the survivor. It replaces " + others;
            case Successor(var record) ->
                first + " is current, because run " + record.run() + " has replaced " + others;
            case OtherStartedEmpty(var host) ->
                first + " is current, because " + host + " has started again without its data. It replaces " + others;
            case Unknown() -> "no record shows whether " + first + " or " + others + " is current";
        };
    }
}
