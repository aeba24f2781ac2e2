package dev.runbook.etcd.doctor.diagnosis;

import dev.runbook.etcd.cluster.wal.WalReach;
import dev.runbook.etcd.core.history.LogClock;
import dev.runbook.etcd.doctor.diagnosis.Diagnosis.Note;
import dev.runbook.etcd.doctor.evidence.LatestBackup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks whether the write-ahead logs allow a restore to a point in time. */
record WalChecks(ClusterView cluster) {
    private Stream<WalReach> streamLogs() {
        return cluster.etcdHosts().stream()
                .filter(host -> !host.hasNeverStoredKey())
                .flatMap(host -> cluster.evidenceOf(host).wal().stream());
    }

    /** Returns the log that reaches back furthest. A member that joined later has an unpurged but short log. */
    private Optional<WalReach> findLongestLog() {
        return streamLogs()
                .filter(log -> cluster.clusterId().map(log::isOfCluster).orElse(true))
                .min(Comparator.comparing(WalReach::since));
    }

    boolean hasLog() {
        return streamLogs().findAny().isPresent();
    }

    /** Returns whether a log of the backup's cluster survives. Only a plan reads enough to rule out a gap. */
    boolean hasLogOf(LatestBackup backup) {
        return streamLogs().anyMatch(log -> log.isOfCluster(backup.data().clusterId()));
    }

    List<Note> listNotes() {
        var notes = new ArrayList<Note>();
        // The reach of the log matters to a user who asks about backups.
        var kind = cluster.evidence().backup().isPresent() ? Note.Kind.RECOVERY : Note.Kind.BACKGROUND;
        findLongestLog().ifPresent(log -> notes.add(new Note(kind, describe(log))));
        cluster.evidence().backup().flatMap(LatestBackup::shipped).ifPresent(shipped -> {
            shipped.windows()
                    .forEach(window -> notes.add(
                            new Note(Note.Kind.RECOVERY, "The shipped log can recover " + window.describe() + ".")));
            shipped.warnings()
                    .forEach(warning ->
                            notes.add(new Note(Note.Kind.ADVICE, "In the store, " + Cause.toEvidence(warning) + ".")));
        });
        if (hasLog()
                && cluster.evidence()
                        .backup()
                        .filter(backup -> !hasLogOf(backup))
                        .isPresent()) {
            notes.add(
                    new Note(
                            Note.Kind.ADVICE,
                            "The write-ahead log does not continue the latest backup, which is from before a restore or from another cluster."));
        }
        return notes;
    }

    private String describe(WalReach log) {
        long minutes = Math.max(
                0, Duration.between(log.since(), cluster.evidence().time()).toMinutes());
        return "The write-ahead log reaches back "
                + (log.purged()
                        ? "at least " + (minutes < 120 ? minutes + " min" : minutes / 60 + " h") + ", to "
                                + LogClock.format(log.since())
                        : "to the creation or the last restore of the members")
                + ".";
    }

    /** Returns whether the continuous backup reaches the log, so that a restore needs no other backup. */
    private boolean isContinuedByArchive() {
        var log = findLongestLog();
        return log.isPresent()
                && cluster.evidence().archive().windows().stream()
                        .anyMatch(window -> log.get().reachesBackTo(window.end()));
    }

    Optional<Cause> findCause() {
        if (!cluster.hasQuorum() || isContinuedByArchive()) {
            return Optional.empty();
        }
        return cluster.evidence()
                .backup()
                .flatMap(backup -> findLongestLog()
                        .filter(log -> log.isOfCluster(backup.data().clusterId()) && !log.reachesBackTo(backup.taken()))
                        .map(log -> Cause.inCluster(
                                        CauseKind.BACKUP_OLDER_THAN_WAL,
                                        "the latest backup is older than the write-ahead log, so a restore would lose"
                                                + " all writes since that backup",
                                        List.of(
                                                describe(log),
                                                "The latest backup was taken at " + LogClock.format(backup.taken())
                                                        + "."),
                                        NextStep.createManualStep(
                                                "Take a backup now, and schedule backups at less than half the period"
                                                        + " that the log covers."))
                                .asWarning()));
    }
}
