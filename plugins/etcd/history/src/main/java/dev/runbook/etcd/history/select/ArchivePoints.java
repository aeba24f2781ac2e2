package dev.runbook.etcd.history.select;

import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.history.select.Timeline.Standing;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Decides which history and which snapshots of the hosts' archive lead to a point.
 *
 * @param notes receives the reasons why the operator may want another history
 */
public record ArchivePoints(List<Timeline> timelines, Consumer<String> notes) {
    /** The number of snapshots to try in each timeline. Five members may all have one that is too close to the target. */
    private static final int SNAPSHOT_ATTEMPTS = 6;

    /** Returns the timelines in which to look for a target, in order. */
    public List<Timeline> select(RecoveryTarget target) {
        var begun = timelines.stream()
                .filter(timeline -> !listSnapshotsBefore(timeline, target).isEmpty())
                .toList();
        return switch (target) {
            case RecoveryTarget.Latest _, RecoveryTarget.TimeWithoutOffset _ -> selectCurrent(begun);
            case RecoveryTarget.Revision revision -> selectByRevision(begun, revision);
            case RecoveryTarget.Time _ -> selectByTime(begun, target);
        };
    }

    private List<Timeline> selectCurrent(List<Timeline> begun) {
        var current = filter(begun, Standing.CURRENT);
        if (current.isEmpty() && !filter(begun, Standing.OBSOLETE).isEmpty()) {
            notes.accept("the current cluster has not archived a snapshot");
        }
        return current;
    }

    public static List<Timeline> filter(List<Timeline> timelines, Standing standing) {
        return timelines.stream()
                .filter(timeline -> timeline.standing() == standing)
                .toList();
    }

    /** Obsolete members that have returned archive the same times as the current cluster. */
    private static List<Timeline> selectByTime(List<Timeline> begun, RecoveryTarget time) {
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
    private static List<Timeline> selectByRevision(List<Timeline> timelines, RecoveryTarget.Revision revision) {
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

    public void reportLaterHistories(Timeline used, RecoveryTarget target) {
        for (var other : timelines) {
            if (other.equals(used) || !other.isInUse()) {
                continue;
            }
            if (target instanceof RecoveryTarget.Latest) {
                notes.accept("a later history that started empty was in use until " + other.lastTime()
                        + ". If the cluster was rebuilt on purpose, keep that history with -e until="
                        + other.lastRevision());
            } else if (used.standing() == Standing.UNDECIDED) {
                notes.accept("this point is from " + used.describe() + ", but " + other.describe() + " may be current");
            }
        }
    }

    public void reportOtherHistories(Timeline used, RecoveryTarget target) {
        if (!(target instanceof RecoveryTarget.Revision(var revision))) {
            return;
        }
        for (var other : timelines) {
            if (!other.equals(used)
                    && other.lastRevision() >= revision
                    && !listSnapshotsBefore(other, target).isEmpty()) {
                notes.accept("revision " + revision + " also occurs in a history that ended at " + other.lastTime()
                        + ". To restore that history, specify a time instead");
            }
        }
    }

    /** Returns the snapshots from which to try a replay, newest first. */
    public static List<ArchivedFile.Snapshot> listSnapshotsBefore(Timeline timeline, RecoveryTarget target) {
        return timeline.snapshots().reversed().stream()
                .filter(snapshot -> !target.isBefore(snapshot.revision(), snapshot.time()))
                .limit(SNAPSHOT_ATTEMPTS)
                .toList();
    }

    /** Returns the timeline that a running cluster continues. A cluster that was erased repeats its ID. */
    public Optional<Timeline> findContinuedBy(ClusterId cluster) {
        return timelines.stream()
                .filter(timeline -> timeline.clusterId().equals(cluster) && timeline.standing() != Standing.OBSOLETE)
                .max(Comparator.comparing(ArchivePoints::findLastWrite));
    }

    private static Instant findLastWrite(Timeline timeline) {
        return timeline.segments().stream()
                .map(ArchivedFile.Segment::modified)
                .max(Comparator.naturalOrder())
                .orElse(Instant.MIN);
    }
}
