package dev.runbook.etcd.history.old;

import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.history.old.Timeline.Standing;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The rules of the former ArchiveReader. */
record ArchiveChoice(List<Timeline> all, List<String> failures) {
    private static final int SNAPSHOT_ATTEMPTS = 6;

    /** Returns the timelines to try. */
    List<Timeline> selectTimelines(RecoveryTarget target) {
        var begun = all.stream()
                .filter(timeline -> !listSnapshotsBefore(timeline, target).isEmpty())
                .toList();
        return switch (target) {
            case RecoveryTarget.Latest _, RecoveryTarget.TimeWithoutOffset _ -> selectCurrent(begun);
            case RecoveryTarget.Revision revision -> selectByRevision(begun, revision);
            case RecoveryTarget.Time _ -> selectByTime(begun, target);
        };
    }

    List<Timeline> selectCurrent(List<Timeline> timelines) {
        var current = filter(timelines, Standing.CURRENT);
        if (current.isEmpty() && !filter(timelines, Standing.OBSOLETE).isEmpty()) {
            failures.add("the current cluster has not archived a snapshot");
        }
        return current;
    }

    static List<Timeline> filter(List<Timeline> timelines, Standing standing) {
        return timelines.stream()
                .filter(timeline -> timeline.standing() == standing)
                .toList();
    }

    /** Obsolete members that have returned archive the same times as the current cluster. */
    static List<Timeline> selectByTime(List<Timeline> begun, RecoveryTarget time) {
        var timelines = new ArrayList<>(begun);
        if (!filter(begun, Standing.CURRENT).isEmpty()) {
            timelines.removeAll(filter(begun, Standing.OBSOLETE));
        }
        return timelines.stream()
                .filter(timeline -> timeline.findIndexAfter(time).isPresent())
                .findFirst()
                .map(List::of)
                .orElse(timelines);
    }

    /**
     * Several histories can have the same revision. As in {@code history}, the number then refers to the one that is in use,
     * even if no archiver has seen the revision there yet. A revision at or after the last mark of an undecided history selects that history.
     */
    static List<Timeline> selectByRevision(List<Timeline> timelines, RecoveryTarget.Revision revision) {
        var ordered = new ArrayList<>(timelines);
        ordered.sort(Comparator.comparingLong((Timeline each) ->
                        each.standing() == Standing.UNDECIDED && each.lastRevision() <= revision.number()
                                ? each.lastRevision()
                                : 0)
                .thenComparing(Timeline::isInUse)
                .thenComparing(each -> each.standing() == Standing.CURRENT)
                .thenComparing(Timeline::lastTime)
                .reversed());
        var selected = new ArrayList<Timeline>();
        for (var timeline : ordered) {
            selected.add(timeline);
            if (timeline.findIndexAfter(revision).isPresent()) {
                break;
            }
        }
        return selected;
    }

    void reportLaterHistories(Timeline used, RecoveryTarget target) {
        for (var other : all) {
            if (other.equals(used) || !other.isInUse()) {
                continue;
            }
            if (target instanceof RecoveryTarget.Latest) {
                failures.add("a later history that started empty was in use until " + other.lastTime()
                        + ". If the cluster was rebuilt on purpose, keep that history with -e until="
                        + other.lastRevision());
            } else if (used.standing() == Standing.UNDECIDED) {
                failures.add("this point is from " + used.describe() + ", but " + other.describe() + " may be current");
            }
        }
    }

    void reportOtherHistories(Timeline used, RecoveryTarget target) {
        if (!(target instanceof RecoveryTarget.Revision(var revision))) {
            return;
        }
        for (var other : all) {
            if (!other.equals(used)
                    && other.lastRevision() >= revision
                    && !listSnapshotsBefore(other, target).isEmpty()) {
                failures.add("revision " + revision + " also occurs in a history that ended at " + other.lastTime()
                        + ". To restore that history, specify a time instead");
            }
        }
    }

    static List<ArchivedFile.Snapshot> listSnapshotsBefore(Timeline timeline, RecoveryTarget target) {
        return timeline.snapshots().reversed().stream()
                .filter(snapshot -> switch (target) {
                    case RecoveryTarget.Revision(var revision) -> snapshot.revision() <= revision;
                    case RecoveryTarget.Time(var time) -> !snapshot.time().isAfter(time);
                    case RecoveryTarget.Latest _, RecoveryTarget.TimeWithoutOffset _ -> true;
                })
                .limit(SNAPSHOT_ATTEMPTS)
                .toList();
    }
}
