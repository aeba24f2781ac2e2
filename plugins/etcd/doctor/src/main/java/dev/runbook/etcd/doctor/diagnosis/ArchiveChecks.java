package dev.runbook.etcd.doctor.diagnosis;

import dev.runbook.etcd.cluster.archive.ArchiverStatus;
import dev.runbook.etcd.cluster.archive.ClusterArchive;
import dev.runbook.etcd.cluster.archive.RecoverableWindow;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.doctor.evidence.ArchiveEvidence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Reports what the continuous backup can recover, and the hosts on which it has stalled. */
record ArchiveChecks(ClusterView cluster, ShellCommandBuilder commands) {
    /** The timer runs every minute, but a run that takes a snapshot at idle priority can last much longer. */
    private static final Duration MAX_PAUSE = Duration.ofMinutes(30);

    private ArchiveEvidence archive() {
        return cluster.evidence().archive();
    }

    List<String> listNotes() {
        var notes = new ArrayList<String>();
        for (var window : archive().windows()) {
            notes.add("The continuous backup can recover " + window.describe() + ".");
        }
        if (!archive().archivers().isEmpty() && archive().windows().isEmpty()) {
            notes.add("The continuous backup cannot recover any point in time.");
        }
        if (!archive().archivers().isEmpty() && !isInstalled()) {
            notes.add("The continuous backup is turned off, so its files in " + ClusterArchive.DIRECTORY
                    + " no longer expire.");
        }
        for (var failure : archive().failures()) {
            notes.add("The check of the continuous backup is incomplete: " + Cause.toEvidence(failure) + ".");
        }
        return notes;
    }

    private boolean isInstalled() {
        return archive().archivers().stream().anyMatch(ArchiverStatus::installed);
    }

    /** Checks only the hosts of healthy members. On any other host, a stalled archive is a symptom. */
    List<Cause> findCauses() {
        var causes = new ArrayList<Cause>();
        if (isInstalled()) {
            cluster.healthyHosts()
                    .forEach(host -> check(host).map(Cause::asWarning).ifPresent(causes::add));
        }
        return causes;
    }

    private Optional<Cause> check(HostFacts host) {
        var install = NextStep.createHarmlessStep(
                "Apply the runbook again, which updates the settings and starts the timer. Add any limits that differ from the defaults.",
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
        status.get().failure().ifPresent(failure -> evidence.add("The last run failed: " + failure + "."));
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
        return Optional.of(Cause.onHost(
                CauseKind.ARCHIVE_STALLED, host, "the continuous backup has stalled", evidence, inspect, install));
    }

    /**
     * Returns the restores from the archive, if the archive has a higher revision than every other known copy. If the
     * revision has gone back, only the user knows whether the later history is the wanted one, so both are offered.
     */
    List<NextStep> buildRestoreSteps(List<RecoverySource> known, String downtime) {
        var windows = archive().windows().stream()
                .filter(window -> !window.rolledBack())
                .toList();
        if (windows.isEmpty()) {
            return List.of();
        }
        var highest = Collections.max(windows, Comparator.comparingLong(RecoverableWindow::lastRevision));
        if (known.stream().anyMatch(source -> source.revision() >= highest.lastRevision())) {
            return List.of();
        }
        var newest = Collections.max(windows, Comparator.comparing(RecoverableWindow::end));
        if (newest.lastRevision() == highest.lastRevision()) {
            return List.of(buildRestoreStep("Restore the cluster from the continuous backup.", highest, downtime));
        }
        return List.of(
                buildRestoreStep(
                        "The continuous backup has two histories, because the revision went back after " + highest.end()
                                + ". If etcd lost its data then, restore the earlier history.",
                        highest,
                        downtime),
                buildRestoreStep(
                        "If the cluster was restored or rebuilt on purpose then, restore the later history instead.",
                        newest,
                        downtime));
    }

    private NextStep buildRestoreStep(String description, RecoverableWindow window, String downtime) {
        return new NextStep(
                description + " The plan shows whether later revisions can be reached.",
                List.of(commands.formatApply("restore", "until=" + window.lastRevision())),
                downtime + "; writes after " + window.end() + " are lost");
    }
}
