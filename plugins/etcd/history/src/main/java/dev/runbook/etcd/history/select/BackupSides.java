package dev.runbook.etcd.history.select;

import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.BackupSide;
import dev.runbook.etcd.backup.BackupSide.Standing;
import dev.runbook.etcd.backup.KnownSides;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.cluster.lineage.ObservedMember;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Assigns the backups of one cluster to the sides of a split. {@link CurrentCluster} decides which side is current. */
public final class BackupSides implements KnownSides {
    private record Entry(Backup backup, BackupSide side, Standing standing) {}

    /** The backups that have a readable manifest, newest first. */
    private final List<Entry> entries = new ArrayList<>();

    private final Set<BackupName> notCurrent = new HashSet<>();
    private final Set<Lineage> lineages = new LinkedHashSet<>();

    /**
     * Assesses backups, which are given newest first.
     *
     * @param others the records from other sources than these backups
     */
    public BackupSides(List<Backup> backups, List<Lineage> others) {
        var sides = new LinkedHashMap<Backup, BackupSide>();
        var firstSeen = new LinkedHashMap<Lineage, Instant>();
        for (var backup : backups) {
            if (!backup.futureDated()) {
                readSide(backup).ifPresent(side -> sides.put(backup, side));
            }
        }
        sides.forEach((backup, side) ->
                firstSeen.put(new Lineage(side.records()), backup.name().taken()));
        lineages.addAll(others);
        lineages.addAll(firstSeen.keySet());
        sides.forEach((backup, side) -> {
            var earlier = new HashMap<>(firstSeen);
            earlier.values().removeIf(backup.name().taken()::isBefore);
            var standing = BackupLosses.isOfReplacedSite(backup, backups)
                    ? Standing.OBSOLETE
                    : side.reassess(earlier.keySet(), lineages);
            entries.add(new Entry(backup, side, standing));
            if (standing != Standing.CURRENT) {
                notCurrent.add(backup.name());
            }
        });
    }

    /** A manifest of an earlier version counts as a backup of all the members that it lists. */
    private static Optional<BackupSide> readSide(Backup backup) {
        return backup.findSnapshotContent()
                .map(snapshot -> snapshot.side().orElseGet(() -> {
                    var listed = snapshot.members().stream()
                            .map(it -> new ObservedMember.ListedMember(it.id(), PeerUrls.listValid(it.peerUrls())))
                            .toList();
                    var members = listed.stream()
                            .map(it -> ObservedMember.ofStatus(
                                    it.id(),
                                    snapshot.clusterId(),
                                    it.id(),
                                    it.peerUrls(),
                                    Optional.empty(),
                                    listed,
                                    snapshot.revision()))
                            .toList();
                    return new BackupSide(
                            listed.isEmpty() ? "" : listed.getFirst().id(), Standing.CURRENT, members, List.of());
                }));
    }

    /** Returns whether the standing of this backup or of earlier ones depends on other manifests, which must then be read. */
    static boolean needsOtherManifests(Backup backup, List<Lineage> others) {
        return readSide(backup)
                .map(BackupSide::decide)
                .filter(then -> then.sides().size() > 1
                        || then.lacksMember()
                        || then.lineage().with(then.selectRecords(others)).records().stream()
                                .anyMatch(it -> it.restore().isEmpty()))
                .isPresent();
    }

    @Override
    public List<Lineage> listLineages() {
        return List.copyOf(lineages);
    }

    /** Returns false if the backup is of an obsolete side, or if the current side is unknown. */
    public boolean isCurrent(Backup backup) {
        return !notCurrent.contains(backup.name());
    }

    /** Returns whether the backup is of a side or a site that is known to have been replaced. */
    public boolean isObsolete(Backup backup) {
        return entries.stream()
                .anyMatch(entry -> entry.standing == Standing.OBSOLETE
                        && entry.backup.name().equals(backup.name()));
    }

    /** Returns whether two backups are of one side. */
    boolean isSameSide(Backup one, Backup other) {
        return readSide(other).filter(side -> isOf(one, side)).isPresent();
    }

    boolean isOf(Backup backup, BackupSide side) {
        return readSide(backup).filter(side::isSameSideAs).isPresent();
    }

    @Override
    public List<ObservedMember> listAbsentMembers(CurrentCluster visible) {
        var seen = visible.listMembers();
        var missing = new HashSet<String>();
        visible.sides().forEach(side -> side.listMissingMembers().forEach(it -> missing.addAll(it.peerUrls())));
        seen.forEach(member -> member.peerUrls().forEach(missing::remove));
        var absent = new LinkedHashMap<String, ObservedMember>();
        for (var entry : listCandidates()) {
            var side = entry.side.findSide();
            // Under the same ID, a backup of the current side may be from before the visible members have joined.
            boolean isOther = entry.standing == Standing.UNKNOWN
                    || seen.stream().noneMatch(it -> it.clusterId().equals(side.clusterId()));
            if (isOther && side.members().stream().noneMatch(it -> Collections.disjoint(it.peerUrls(), missing))) {
                side.members().forEach(member -> absent.putIfAbsent(member.name(), member.withoutLeader()));
            }
        }
        seen.forEach(member -> absent.remove(member.name()));
        return List.copyOf(absent.values());
    }

    /** Returns the backups of each side of which it is unknown whether it is current. */
    List<List<BackupName>> groupUndecided() {
        var groups = new LinkedHashMap<Entry, List<BackupName>>();
        for (var entry : entries) {
            if (entry.standing == Standing.UNKNOWN) {
                var first = groups.keySet().stream()
                        .filter(other -> other.side.isSameSideAs(entry.side))
                        .findFirst()
                        .orElse(entry);
                groups.computeIfAbsent(first, _ -> new ArrayList<>()).add(entry.backup.name());
            }
        }
        return List.copyOf(groups.values());
    }

    /** Returns the last backup of each side that may be current. Only the last entry can be known to be current. */
    private List<Entry> listCandidates() {
        var candidates = new ArrayList<Entry>();
        for (var entry : entries) {
            if (entry.standing != Standing.OBSOLETE && entry.backup.hasCompleteSnapshot()) {
                if (candidates.stream().noneMatch(newer -> newer.side.isSameSideAs(entry.side))) {
                    candidates.add(entry);
                }
                if (entry.standing == Standing.CURRENT) {
                    break;
                }
            }
        }
        return candidates;
    }

    /**
     * Returns the backups that {@code latest} must not select. Asks the operator if the current side is unknown.
     *
     * @throws UnknownLatestException if there is no answer, or if only obsolete sides have backups
     */
    Set<BackupName> listOtherSides(SideEvidence evidence) throws UnknownLatestException {
        if (notCurrent.isEmpty()) {
            return Set.of();
        }
        var candidates = listCandidates();
        if (candidates.isEmpty()) {
            throw new UnknownLatestException(
                    "the store has no complete backup of the current cluster. The newest backup is "
                            + describe(entries.getFirst()));
        }
        var chosen = candidates.getFirst();
        boolean isAsked = chosen.standing == Standing.UNKNOWN;
        if (isAsked) {
            var descriptions = candidates.stream().map(BackupSides::describe).toList();
            chosen = candidates.get(evidence.askForBackup(descriptions)
                    .orElseThrow(() -> new UnknownLatestException(
                            "the cluster has split, and no record shows which side is current. The last backups are "
                                    + String.join(" and ", descriptions))));
        }
        var others = new HashSet<BackupName>();
        for (var entry : entries) {
            boolean mayBeOther = entry.standing == Standing.UNKNOWN || (isAsked && candidates.contains(entry));
            if (entry.standing == Standing.OBSOLETE || (mayBeOther && !entry.side.isSameSideAs(chosen.side))) {
                others.add(entry.backup.name());
            }
        }
        return Collections.unmodifiableSet(others);
    }

    private static String describe(Entry entry) {
        return entry.backup.name().baseName() + " of " + entry.side.findSide().describe();
    }

    /**
     * Returns the last backup of each side that is not current. If that backup has failed its check, the one before it is
     * returned too.
     */
    Set<BackupName> listLastOfOtherSides() {
        var kept = new HashSet<BackupName>();
        var covered = new ArrayList<BackupSide>();
        for (var entry : notCurrent.isEmpty() ? List.<Entry>of() : entries) {
            if (entry.backup.hasCompleteSnapshot() && covered.stream().noneMatch(entry.side::isSameSideAs)) {
                if (entry.standing != Standing.CURRENT) {
                    kept.add(entry.backup.name());
                }
                if (!entry.backup.hasFailedCheck()) {
                    covered.add(entry.side);
                }
            }
        }
        return kept;
    }
}
