package dev.runbook.etcd.doctor.diagnosis;

import dev.runbook.api.model.Severity;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.doctor.diagnosis.Diagnosis.Note;
import dev.runbook.etcd.doctor.evidence.ArchiveEvidence;
import dev.runbook.etcd.history.archive.ArchiveLoss;
import dev.runbook.etcd.history.archive.ArchiverStatus;
import dev.runbook.etcd.history.archive.ClusterArchive;
import dev.runbook.etcd.history.select.RecoverableWindow;
import dev.runbook.etcd.history.select.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reports what the continuous backup can recover, and the hosts on which it has stalled or lost history. */
record ArchiveChecks(ClusterView cluster, ShellCommandBuilder commands) {
    /** The timer runs every minute, but a run that takes a snapshot at idle priority can last much longer. */
    private static final Duration MAX_PAUSE = Duration.ofMinutes(30);

    /** A size limit that is too small causes several deletions a day. */
    private static final int MAX_LISTED_LOSSES = 10;

    private ArchiveEvidence archive() {
        return cluster.evidence().archive();
    }

    List<Note> listNotes() {
        var notes = new ArrayList<Note>();
        for (var window : archive().windows()) {
            notes.add(new Note(Note.Kind.RECOVERY, "The continuous backup can recover " + window.describe() + "."));
        }
        notes.addAll(Note.of(Note.Kind.ADVICE, listAdvice()));
        return notes;
    }

    private List<String> listAdvice() {
        var notes = new ArrayList<String>();
        if (!archive().archivers().isEmpty() && archive().windows().isEmpty()) {
            notes.add("The continuous backup cannot recover any point in time.");
        }
        if (!archive().archivers().isEmpty() && !isInstalled()) {
            notes.add("The continuous backup is turned off, so its files in " + ClusterArchive.DIRECTORY
                    + " no longer expire.");
        }
        var healthy = cluster.healthyHosts().stream().map(HostFacts::host).toList();
        for (var status : archive().archivers()) {
            if (status.installed() && !healthy.contains(status.host())) {
                notes.add("While the member on " + status.host() + " does not work, its archiver deletes nothing, even"
                        + " on a full disk, because " + ClusterArchive.DIRECTORY
                        + " may be the only copy of the data.");
            }
            if (!status.keptDirectories().isEmpty()) {
                notes.add("The member on " + status.host() + " has lost the history in "
                        + String.join(" and ", status.keptDirectories())
                        + ". That history never expires, and does not count toward max_size_mb. Delete it when you no"
                        + " longer need it.");
            }
        }
        for (var failure : archive().failures()) {
            notes.add("The check of the continuous backup is incomplete: " + Cause.toEvidence(failure) + ".");
        }
        return notes;
    }

    private boolean isInstalled() {
        return archive().archivers().stream().anyMatch(ArchiverStatus::installed);
    }

    /** Looks for a stall only on the hosts of healthy members. On any other host, a stalled archive is a symptom. */
    List<Cause> findCauses() {
        var causes = new ArrayList<Cause>();
        if (isInstalled()) {
            cluster.healthyHosts()
                    .forEach(host -> check(host).map(Cause::asWarning).ifPresent(causes::add));
        }
        for (var status : archive().archivers()) {
            if (!status.losses().isEmpty()) {
                causes.add(explainLosses(status).asWarning());
            }
        }
        return causes;
    }

    private static Cause explainLosses(ArchiverStatus status) {
        var losses = status.losses();
        int omitted = Math.max(0, losses.size() - MAX_LISTED_LOSSES);
        var evidence = new ArrayList<String>();
        for (var loss : losses.subList(omitted, losses.size())) {
            evidence.add(describe(loss));
        }
        if (omitted > 0) {
            evidence.add(ClusterArchive.DIRECTORY + "/losses lists " + omitted + " more.");
        }
        return Cause.onHosts(
                CauseKind.ARCHIVE_LOST_HISTORY,
                List.of(status.host()),
                "the continuous backup has lost history before it expired",
                evidence,
                NextStep.createManualStep("Remove the cause: raise max_size_mb, free disk space, or check the disk."
                        + " Other hosts may still have the history, and the notes list what is recoverable. This warning"
                        + " ends when the lost history would have expired."));
    }

    private static String describe(ArchiveLoss loss) {
        return switch (loss) {
            case ArchiveLoss.Damage(var path) -> path + " is damaged.";
            case ArchiveLoss.Deletion(var time, var reason, var first, var last) ->
                "Revisions " + first + " to " + last + " were deleted early at " + time + ", because "
                        + switch (reason) {
                            case SIZE_LIMIT -> "the archive exceeded its size limit.";
                            case DISK_FULL -> "etcd lacked room on the disk.";
                        };
        };
    }

    private Optional<Cause> check(HostFacts host) {
        var install = NextStep.createHarmlessStep(
                "Apply the runbook again, which updates the settings and starts the timer. The installed limits stay.",
                commands.formatApply("continuous-backup"));
        var status = archive().archivers().stream()
                .filter(found -> found.host().equals(host.host()) && found.installed())
                .findFirst();
        if (status.isEmpty()) {
            return archive().failures().isEmpty()
                    ? Optional.of(Cause.onHost(
                            CauseKind.ARCHIVE_STALLED,
                            host,
                            "the continuous backup runs only on other hosts",
                            List.of(),
                            install))
                    : Optional.empty();
        }
        var evidence = new ArrayList<String>();
        var failure = status.get().failure();
        failure.ifPresent(found -> evidence.add("The last run failed: " + found.message() + "."));
        var pause = status.get().sinceLastRun();
        if (pause.isEmpty()) {
            evidence.add("No run has recorded a result.");
        } else if (pause.get().compareTo(MAX_PAUSE) > 0) {
            evidence.add("The last run ended " + pause.get().toMinutes() + " min ago.");
        }
        if (evidence.isEmpty()) {
            return Optional.empty();
        }
        var inspect = NextStep.createInspectionStep(
                "Read the log of the archiver. The timer repeats a failed run after a minute.",
                commands.formatOnHost(host, "journalctl", "--no-pager", "-n", "50", "-u", "runbook-etcd-archive"));
        // The same runbook would fail with the same limits.
        var steps = switch (failure.map(ArchiverStatus.Failure::kind).orElse(ArchiverStatus.FailureKind.OTHER)) {
            case BELOW_FLOOR ->
                List.of(NextStep.createManualStep("Free space on the file system of " + ClusterArchive.DIRECTORY
                        + ", or apply continuous-backup with a lower min_free_percent. The archiver keeps its history,"
                        + " and continues by itself."));
            case SIZE_LIMIT -> List.of(NextStep.createManualStep("Apply continuous-backup with a higher max_size_mb."));
            case CORRUPT_DATABASE ->
                List.of(NextStep.createManualStep("Check the disk, and replace the data of the member before etcd reads"
                        + " the corrupt page. If the other members are a healthy majority, apply remove-member and then"
                        + " rejoin. Otherwise, apply restore with until=latest, which uses the last good snapshot and"
                        + " the log."));
            case OTHER -> List.of(inspect, install);
        };
        return Optional.of(new Cause(
                CauseKind.ARCHIVE_STALLED,
                Severity.WARNING,
                List.of(host.host()),
                "the continuous backup has stalled",
                evidence,
                steps));
    }

    /**
     * Returns the restore of the current history from the archive, unless another copy of that cluster has come as far. If
     * only the user knows which history is the wanted one, each is offered.
     */
    List<NextStep> buildRestoreSteps(List<RecoverySource> known, String downtime) {
        var windows = archive().windows();
        var undecided = windows.stream()
                .filter(window -> window.standing() == Timeline.Standing.UNDECIDED)
                .toList();
        var steps = new ArrayList<NextStep>();
        for (var window : undecided) {
            steps.add(buildRestoreStep(
                    "The continuous backup has several histories, and no record shows which is current. "
                            + (steps.isEmpty()
                                    ? "If etcd lost its data by accident, restore the history that began first."
                                    : "If the cluster was restored or rebuilt on purpose before " + window.start()
                                            + ", restore that history instead."),
                    window,
                    downtime));
        }
        windows.stream()
                .filter(window -> window.standing() == Timeline.Standing.CURRENT)
                .filter(window -> known.stream().noneMatch(source -> hasEndOf(source, window)))
                .forEach(window -> steps.add(
                        buildRestoreStep("Restore the cluster from the continuous backup.", window, downtime)));
        return steps;
    }

    private static boolean hasEndOf(RecoverySource source, RecoverableWindow window) {
        return ClusterId.parse(source.clusterId()).equals(window.clusterId())
                && source.revision() >= window.lastRevision();
    }

    private NextStep buildRestoreStep(String description, RecoverableWindow window, String downtime) {
        return NextStep.createRestoreStep(
                description + " The plan shows whether later revisions can be reached.",
                List.of(commands.formatApply("restore", "until=" + window.lastRevision())),
                downtime + "; writes after " + window.end() + " are lost");
    }
}
