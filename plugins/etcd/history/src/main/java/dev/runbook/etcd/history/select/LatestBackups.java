package dev.runbook.etcd.history.select;

import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.backup.catalog.BackupPart;
import dev.runbook.etcd.cluster.lineage.Lineage;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Decides which backup {@code latest} means. That is the newest suitable backup of the current side. After an open loss,
 * the operator chooses between the backups before and after the loss. A newer backup that cannot be read is passed over
 * only with the operator's consent. Each instance decides once.
 */
public final class LatestBackups {
    /** The hint that commands print if a store contains no backups. */
    public static final String EMPTY_STORE_HINT = "check the store URL, including its last directory. Plain snapshot"
            + " files are not listed, and `runbook snapshot status FILE` shows the revision of such a file";

    public static final String LIST_HINT = "run `runbook backups list STORE` to list the backups in the store";

    private static final String SIGNED_HINT =
            "with --allowed-signers, an older backup is used only if you select it by name; " + LIST_HINT;

    /**
     * The store in which the backups were listed.
     *
     * @param isSigned whether signatures are checked. Nothing that is unsigned can then cause the choice of an older backup, or
     *     of another cluster's backup.
     */
    public record Store(String url, String urlWithOptions, boolean isSigned, Instant now) {}

    /**
     * The result of a choice.
     *
     * @param backups the chosen backup, followed by the older ones that are suitable too
     * @param notes for example, the reasons why newer backups were skipped
     * @param uncontinued the earlier backups whose writes the chosen one may lack
     */
    public record Choice(List<Backup> backups, List<String> notes, List<BackupName> uncontinued) {
        public Backup backup() {
            return backups.getFirst();
        }
    }

    private final ClusterBackups cluster;
    private final Store store;
    private final List<Lineage> journals;
    private final SideEvidence operator;
    private final Set<BackupName> otherSides;
    private final List<String> notes = new ArrayList<>();

    /** Determines the current side, and asks the operator if that side is unknown. */
    public LatestBackups(ClusterBackups cluster, Store store, List<Lineage> journals, SideEvidence operator)
            throws BackupException {
        this.cluster = cluster;
        this.store = store;
        this.journals = journals;
        this.operator = operator;
        if (cluster.backups().isEmpty()) {
            throw new BackupException(store.url() + " contains no backups", EMPTY_STORE_HINT);
        }
        requireSameCluster(cluster.backups().getFirst());
        otherSides = new BackupSides(cluster.backups(), journals).listOtherSides(operator);
    }

    /** Returns whether the newest backup is {@code latest} whatever the other manifests say, so that they need not be read. */
    public static boolean isSufficient(
            Backup newest, boolean verified, List<BackupName> listed, List<Lineage> journals) {
        if (newest.futureDated()
                || findDefect(newest, verified).isPresent()
                || newest.findSnapshotContent().isEmpty()) {
            return false;
        }
        var snapshot = newest.findSnapshotContent().get();
        boolean isHighest = listed.stream()
                .allMatch(other -> other.revision() <= newest.name().revision());
        return snapshot.lacksWritesOf()
                        .map(List::isEmpty)
                        .orElse(snapshot.writes().isEmpty() && isHighest)
                && !BackupSides.needsOtherManifests(newest, journals);
    }

    /**
     * Chooses one backup to use without a log. It must not have failed its last check.
     *
     * @param verified whether the backup must also have been checked
     */
    public Choice chooseBackup(boolean verified) throws BackupException {
        var backups = choose(
                verified,
                backup -> store.isSigned() && isPublished(backup)
                        ? Optional.empty()
                        : explainSkip(backup, findDefect(backup, verified)));
        if (store.isSigned()) {
            checkWithoutUnsignedData(backups.getFirst(), verified);
        }
        return finish(backups);
    }

    /** Chooses the backups from which a replay or a search may begin. A complete snapshot is enough, because the log reaches past it. */
    public Choice chooseBases() throws BackupException {
        var backups = choose(false, backup -> explainSkip(backup, findSnapshotProblem(backup)));
        for (var older : store.isSigned() ? cluster.backups() : List.<Backup>of()) {
            older.snapshot()
                    .flatMap(BackupPart::findProblem)
                    .filter(_ -> backups.getFirst().isNewerThan(older.name()))
                    .ifPresent(reason -> notes.add("ignoring " + older.name().baseName() + ": " + reason));
        }
        return finish(backups);
    }

    /** Returns the suitable backups, beginning with the chosen one. The function returns a note for each other backup. */
    private List<Backup> choose(boolean verified, Function<Backup, Optional<String>> skips) throws BackupException {
        var suitable = new ArrayList<Backup>();
        var unreadable = new ArrayList<Backup>();
        Optional<Backup> limit = Optional.empty();
        for (var backup : cluster.backups()) {
            if (limit.isPresent() && backup.isNewerThan(limit.get().name())) {
                continue;
            }
            var skip = findSideOrReadProblem(backup)
                    .map(reason -> formatSkipNote(backup, reason))
                    .or(() -> skips.apply(backup));
            if (skip.isEmpty()) {
                limit = limit.isPresent() ? limit : Optional.of(chooseAfterLoss(backup));
                if (!backup.isNewerThan(limit.get().name())) {
                    suitable.add(backup);
                }
            } else if (suitable.isEmpty()) {
                notes.add(skip.get());
                if (isUnavailable(backup)) {
                    unreadable.add(backup);
                }
            }
        }
        if (suitable.isEmpty()) {
            throw explainMissingBackup(verified);
        }
        if (!unreadable.isEmpty()) {
            confirmOlderBackup(unreadable.getFirst(), suitable.getFirst());
        }
        return suitable;
    }

    private Optional<String> findSideOrReadProblem(Backup backup) {
        return otherSides.contains(backup.name())
                ? Optional.of("it is not of the current side of the cluster")
                : backup.findProblem().filter(_ -> isUnavailable(backup));
    }

    /** A backup that the store cannot deliver now may be intact, so only the operator can give up its writes. */
    private static boolean isUnavailable(Backup backup) {
        return backup.readFailure().isPresent() && !backup.hasCompleteSnapshot() && !backup.futureDated();
    }

    /** Incomplete host files are no problem, so that one unreachable host does not disqualify the newest snapshot. */
    private static Optional<String> findSnapshotProblem(Backup backup) {
        return backup.snapshot().map(BackupPart::findProblem).orElseGet(backup::findProblem);
    }

    private static Optional<String> findDefect(Backup backup, boolean verified) {
        var check = backup.lastCheck();
        return findSnapshotProblem(backup)
                .or(() -> check.filter(last -> !last.passed())
                        .map(last -> "the last check of the backup failed (" + last.result() + ")"))
                .or(() -> Optional.of("the backup has never been verified").filter(_ -> verified && check.isEmpty()));
    }

    private static Optional<String> explainSkip(Backup backup, Optional<String> defect) {
        return backup.futureDated()
                ? Optional.of(formatFutureDatedNote(backup))
                : defect.map(reason -> formatSkipNote(backup, reason));
    }

    private static String formatSkipNote(Backup backup, String reason) {
        return "skipped the newer backup " + backup.name().baseName() + ": " + reason;
    }

    public static String formatFutureDatedNote(Backup backup) {
        return "ignoring " + backup.name().baseName() + ": " + Backup.FUTURE_DATED;
    }

    /**
     * Returns the newest backup, or the backup from before a loss that the operator has chosen or restored.
     *
     * @throws UnknownLatestException if the loss is open, and the operator does not answer
     */
    private Backup chooseAfterLoss(Backup newest) throws UnknownLatestException {
        var losses = cluster.losses();
        var choices = losses.listChoices(newest);
        if (choices.isEmpty()) {
            return newest;
        }
        var earlier = choices.getFirst();
        var descriptions = choices.stream()
                .map(backup -> backup.name().baseName() + " (" + (backup.equals(newest) ? "after" : "before")
                        + " the loss, revision " + backup.revision() + ")")
                .toList();
        var answer = losses.isRestoredSince(earlier, newest, journals)
                ? Optional.of(0)
                : operator.askAfterLoss(descriptions);
        var chosen = choices.get(answer.orElseThrow(() -> new LatestAfterLossException(
                "the cluster has lost data, so `latest` could be " + String.join(" or ", descriptions),
                earlier.formatLocationIn(store.urlWithOptions()),
                Optional.ofNullable(
                        losses.findLoss(newest).logged().get(earlier.name().baseName())),
                newest.formatLocationIn(store.urlWithOptions()))));
        if (!chosen.equals(newest)) {
            notes.add(formatSkipNote(newest, "it was taken after a loss of data"));
        }
        return chosen;
    }

    private void confirmOlderBackup(Backup newer, Backup chosen) throws BackupException {
        var failure = newer.readFailure().orElseThrow();
        var message = "the newer backup " + newer.name().baseName() + " cannot be read: " + failure.getMessage();
        var older = chosen.name().baseName();
        if (!operator.confirm(List.of("warning: " + message, "Use the older backup " + older + " instead? [y/N] "))) {
            throw new BackupException(
                    message,
                    failure.hint() + ". To use the older backup instead, append /" + older
                            + " to the store's directory");
        }
    }

    private BackupException explainMissingBackup(boolean verified) {
        if (cluster.listDated().isEmpty()) {
            return new BackupException(
                    "every backup in " + store.url()
                            + " has a timestamp in the future. The current time on the controller is "
                            + store.now().truncatedTo(ChronoUnit.SECONDS),
                    "correct the clock if it is wrong, or select a backup by name (see `runbook backups list STORE`)");
        }
        return new BackupException(
                store.url() + " contains no " + (verified ? "verified" : "complete") + " backup; " + notes.getFirst(),
                verified ? "run `runbook backups verify STORE` to verify the newest backup" : LIST_HINT);
    }

    /** Returns whether the upload of the snapshot has ended, and the controller's clock has reached its timestamp. */
    private boolean isPublished(Backup backup) {
        return hasManifest(backup)
                && !(backup.futureDated() && backup.name().taken().isAfter(store.now()));
    }

    private static boolean hasManifest(Backup backup) {
        return backup.snapshot()
                .filter(part -> !(part.manifest() instanceof BackupPart.ManifestState.MissingManifest))
                .isPresent();
    }

    /**
     * Throws unless the newest published backup can be used. Check results, object sizes and upload times are not signed, so
     * anyone who can write to the store could use them to have newer backups skipped.
     */
    private void checkWithoutUnsignedData(Backup newest, boolean verified) throws BackupException {
        var name = newest.name().baseName();
        // The standing of a signed backup may rest on a record that its writer has read from an unsigned manifest.
        var endOfRun = newest.name().taken().plus(Duration.ofMinutes(1));
        if (otherSides.stream().anyMatch(other -> other.taken().isAfter(endOfRun))) {
            throw new BackupException(
                    "the last backup of the current cluster is " + name + ", and the newer backups are of another side",
                    SIGNED_HINT);
        }
        var doubt = newest.futureDated() ? Optional.of(Backup.FUTURE_DATED) : findDefect(newest, verified);
        if (doubt.isPresent() && (verified || newest.futureDated() || !newest.hasCompleteSnapshot())) {
            throw new BackupException(
                    "cannot select the newest backup " + name + " in " + store.url() + ": " + doubt.get(), SIGNED_HINT);
        }
        doubt.ifPresent(reason -> notes.add("using the newest backup " + name + " although " + reason
                + ". Check results are not signed, so --allowed-signers ignores them. To use an older"
                + " backup, select it by name"));
    }

    private void requireSameCluster(Backup backup) throws BackupException {
        var expected = BackupName.parseClusterName(store.url());
        if (store.isSigned() && !backup.name().cluster().equals(expected)) {
            var name = backup.resolveObjectName(backup.name().baseName());
            throw new BackupException(
                    name + " in " + store.url() + " is a backup of cluster "
                            + backup.name().cluster() + ", not of " + expected,
                    "someone may have copied the backup there. If you want this backup, select it by appending /" + name
                            + " to the store's directory");
        }
    }

    /** Adds the backups that the chosen manifest names as uncontinued. Without such a record, revisions decide. */
    private Choice finish(List<Backup> backups) {
        var chosen = backups.getFirst();
        var ended = chosen.findSnapshotContent()
                .flatMap(BackupManifest.Snapshot::loss)
                .orElse(BackupManifest.Loss.NONE)
                .ended();
        var earlier = cluster.backups().stream()
                .filter(backup -> hasManifest(backup) && !backup.isLossAccepted())
                .map(Backup::name)
                .filter(name -> chosen.isNewerThan(name) && !ended.contains(name.baseName()));
        var uncontinued = BackupContinuity.readRecord(chosen)
                .map(recorded -> earlier.filter(recorded::contains))
                .orElseGet(() -> earlier.filter(
                                name -> name.revision() > chosen.name().revision())
                        .limit(1))
                .toList();
        uncontinued.forEach(name -> notes.add(
                "warning: the newest backup " + chosen.name().baseName() + " may lack the writes in the earlier backup "
                        + name.baseName() + ". To use that backup, select it by name"));
        return new Choice(backups, List.copyOf(notes), uncontinued);
    }
}
