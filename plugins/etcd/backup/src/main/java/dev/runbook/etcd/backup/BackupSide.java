package dev.runbook.etcd.backup;

import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import dev.runbook.etcd.cluster.lineage.ClusterSide;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.cluster.lineage.ObservedMember;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The side of which a snapshot was taken, with everything that was known about all sides at that time. The question which
 * side is current can thus be decided again when more records are known.
 *
 * @param member the name of a member of the side
 * @param standing the answer at the time of the backup
 * @param members the members of all sides
 */
public record BackupSide(String member, Standing standing, List<ObservedMember> members, List<ClusterRecord> records) {
    public enum Standing {
        CURRENT,
        OBSOLETE,
        UNKNOWN
    }

    public BackupSide {
        members = List.copyOf(members);
        records = List.copyOf(records);
    }

    /** Describes a side that has at least one member. */
    public static BackupSide of(CurrentCluster answer, ClusterSide side) {
        var member = side.hosts().getFirst();
        return new BackupSide(
                member,
                readStanding(answer, member),
                answer.listMembers(),
                answer.lineage().records());
    }

    private static Standing readStanding(CurrentCluster answer, String member) {
        if (answer.isUnknown()) {
            return Standing.UNKNOWN;
        }
        return answer.isObsolete(member) ? Standing.OBSOLETE : Standing.CURRENT;
    }

    /** Returns the answer at the time of the backup. */
    public CurrentCluster decide() {
        return CurrentCluster.decide(members, records, Optional.empty());
    }

    /** Returns the side. It has no members if the manifest is inconsistent. */
    public ClusterSide findSide() {
        return decide().findSideOf(member).orElse(new ClusterSide("", List.of()));
    }

    /**
     * Returns the standing according to further records. A later restore does not make a backup obsolete, unless the
     * backup has seen the restored cluster next to its own.
     *
     * @param earlier the records that are known to have existed at the time of the backup
     * @param all all known records
     */
    public Standing reassess(Collection<Lineage> earlier, Collection<Lineage> all) {
        var then = decide();
        var before = then.lineage().with(then.selectRecords(earlier));
        var now = before.with(then.selectRecords(all));
        if (now.equals(then.lineage())) {
            return standing;
        }
        if (now.isRejectedSince(findSide(), before)) {
            return Standing.OBSOLETE;
        }
        var known = then.sides().size() > 1 ? now : before;
        return readStanding(CurrentCluster.decide(members, known.records(), Optional.empty()), member);
    }

    /** Returns whether both sides have a member in common, under the same cluster ID. */
    public boolean isSameSideAs(BackupSide other) {
        var others = other.findSide().members();
        return findSide().members().stream()
                .anyMatch(own -> others.stream()
                        .anyMatch(it -> it.clusterId().equals(own.clusterId())
                                && it.memberId().equals(own.memberId())
                                && it.peerUrls().equals(own.peerUrls())));
    }

    /** Names the side and its standing, such as {@code the obsolete cluster 8f3a (cp2, cp3, revision 52)}. */
    public String describe() {
        return switch (standing) {
            case CURRENT -> "the current " + findSide().describe();
            case OBSOLETE -> "the obsolete " + findSide().describe();
            case UNKNOWN -> findSide().describe();
        };
    }

    /** Returns the reason why a backup of the given sides has missed its goal, or empty if one of the sides is current. */
    public static Optional<String> explainMissingCurrent(List<BackupSide> saved) {
        if (saved.isEmpty() || saved.stream().anyMatch(side -> side.standing == Standing.CURRENT)) {
            return Optional.empty();
        }
        var first = saved.getFirst();
        return Optional.of((first.standing == Standing.UNKNOWN
                        ? "No backup is known to be of the current cluster: "
                        : "The current cluster was not backed up: ")
                + first.decide().describe() + ".");
    }
}
