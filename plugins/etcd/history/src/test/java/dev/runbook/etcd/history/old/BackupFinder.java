package dev.runbook.etcd.history.old;

import static java.util.stream.Collectors.joining;

import dev.runbook.engine.crypto.AllowedSigners;
import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.backup.catalog.BackupLocation.BackupSelector;
import dev.runbook.etcd.backup.catalog.BackupPart;
import dev.runbook.etcd.backup.catalog.BackupStoreObject;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds the backup that a location refers to. When searching for the newest backup, reads only as many manifests as
 * necessary.
 */
public final class BackupFinder {
    /** The hint that commands print if a store contains no backups. */
    public static final String EMPTY_STORE_HINT = "check the store URL, including its last directory. Plain snapshot"
            + " files are not listed, and `runbook snapshot status FILE` shows the revision of such a file";

    private static final String LIST_HINT = "run `runbook backups list STORE` to list the backups in the store";

    private BackupFinder() {}

    /**
     * The backup that was found, with notes for the user, such as the reason why a newer backup was skipped.
     *
     * @param uncontinued the earlier backups whose writes it may lack, if it was found as the newest backup
     */
    public record SearchResult(Backup backup, List<String> notes, List<BackupName> uncontinued) {
        SearchResult(Backup backup, List<String> notes) {
            this(backup, notes, List.of());
        }

        /** Adds the backups in the store that the backup's manifest names. Without such a record, revisions decide. */
        private SearchResult withUncontinued(Map<BackupCatalog.BackupListEntry, List<BackupStoreObject>> listed) {
            var earlier = listed.entrySet().stream()
                    .filter(entry -> entry.getValue().stream()
                            .anyMatch(object -> object.role() == BackupStoreObject.ObjectType.MANIFEST
                                    && object.part().equals(BackupStoreObject.SNAPSHOT)))
                    .filter(entry -> entry.getValue().stream()
                            .noneMatch(object -> object.stored().name().endsWith(BackupStoreObject.ACCEPTANCE)))
                    .map(entry -> entry.getKey().name())
                    .filter(name -> !hasEndedLoss(backup, name))
                    .filter(name -> BackupName.OLDEST_FIRST.compare(name, backup.name()) < 0);
            var names = BackupContinuity.readRecord(backup)
                    .map(recorded -> earlier.filter(recorded::contains))
                    .orElseGet(() -> earlier.filter(
                                    name -> name.revision() > backup.name().revision())
                            .limit(1))
                    .toList();
            var all = new ArrayList<>(notes);
            names.forEach(name -> all.add(formatLossWarning(backup, name)));
            return new SearchResult(backup, all, names);
        }
    }

    /**
     * Finds the selected backup, or fails with a description of what the store contains instead.
     *
     * @param signers if present, nothing that is unsigned can make the search select an older backup or a backup of
     *     another cluster
     */
    public static SearchResult findBackup(
            BackupStore store, BackupSelector choice, Optional<AllowedSigners> signers, Instant now)
            throws IOException {
        return findBackup(store, choice, signers, now, SideEvidence.NONE);
    }

    /** Finds the selected backup. If the cluster has split, the evidence helps to select the current side. */
    public static SearchResult findBackup(
            BackupStore store,
            BackupSelector choice,
            Optional<AllowedSigners> signers,
            Instant now,
            SideEvidence evidence)
            throws IOException {
        return switch (choice) {
            case BackupSelector.BackupNameSelector named -> findByName(store, named.name(), signers, now);
            case BackupSelector.LatestBackupSelector(var verified) -> {
                var hidden = new HiddenBackups(store, signers, now);
                SearchResult found;
                try {
                    found = findNewestBackup(store, verified, signers, now, evidence);
                } catch (IOException e) {
                    throw mentionHiddenBackups(hidden, e);
                }
                var notes = new ArrayList<>(found.notes());
                hidden.mention(Optional.of(found.backup()), notes::add);
                yield new SearchResult(found.backup(), notes, found.uncontinued());
            }
        };
    }

    private static SearchResult findByName(
            BackupStore store, BackupName name, Optional<AllowedSigners> signers, Instant now) throws IOException {
        var listed = BackupCatalog.listObjectsByBackup(store, name.prefix());
        var versions = new HiddenBackups(store, signers, now);
        var failures = new ArrayList<String>();
        var found = selectByName(name, versions.list(name.prefix(), name::selects, failures::add));
        var notes = new ArrayList<String>();
        if (found.isPresent() && (!isOverwritten(found.get(), listed.values()) || versions.isIntact(found.get()))) {
            notes.add("backup " + found.get().name().baseName()
                    + " was deleted or overwritten; using the earlier versions of its objects");
        } else {
            found = selectByName(
                    name,
                    BackupCatalog.read(
                            store,
                            new ManifestAuthenticator(signers, Optional.empty()),
                            listed,
                            BackupCatalog.findFutureDatedBackups(listed, now),
                            now,
                            new ArrayList<>()));
        }
        var backup = found.orElseThrow(() -> new BackupException(
                appendNotes("backup " + name.baseName() + " not found in " + store.url(), failures), LIST_HINT));
        if (backup.findProblem().isPresent()) {
            notes.addAll(failures);
        }
        if (backup.futureDated()) {
            notes.add("using backup " + backup.name().baseName() + " as requested, although " + Backup.FUTURE_DATED);
        }
        return new SearchResult(backup, notes);
    }

    private static boolean isOverwritten(Backup hidden, Collection<List<BackupStoreObject>> current) {
        return current.stream()
                .flatMap(List::stream)
                .anyMatch(object ->
                        hidden.findObject(object.stored().name()).version().isPresent());
    }

    private static Optional<Backup> selectByName(BackupName name, List<Backup> backups) {
        return backups.stream()
                .filter(backup -> !backup.parts().isEmpty() && name.selects(backup.name()))
                .max(Comparator.comparing(Backup::hasCompleteSnapshot)
                        .thenComparing(Backup::name, BackupName.OLDEST_FIRST));
    }

    private static String appendNotes(String message, List<String> notes) {
        return notes.stream().map(note -> "; " + note).collect(joining("", message, ""));
    }

    /** Adds the backups among the earlier versions to the reason why no current backup can be used. */
    public static IOException mentionHiddenBackups(HiddenBackups hidden, IOException failure) throws IOException {
        var notes = new ArrayList<String>();
        if (failure instanceof BackupException missing && !(failure instanceof UnknownLatestException)) {
            boolean isEmptied = hidden.mention(Optional.empty(), notes::add)
                    && BackupCatalog.listObjectsByBackup(hidden.store(), "").isEmpty();
            return new BackupException(
                    appendNotes(String.valueOf(failure.getMessage()), notes), isEmptied ? LIST_HINT : missing.hint());
        }
        if (failure instanceof BackupStoreException refusal
                && refusal.kind() != BackupStoreException.FailureKind.UNREACHABLE
                && hidden.mention(Optional.empty(), notes::add)) {
            return new BackupStoreException(
                    refusal.kind(), appendNotes(String.valueOf(failure.getMessage()), notes), refusal.hint());
        }
        return failure;
    }

    private static SearchResult findNewestBackup(
            BackupStore store, boolean verified, Optional<AllowedSigners> signers, Instant now, SideEvidence evidence)
            throws IOException {
        var listed = BackupCatalog.listObjectsByBackup(store, "");
        var clusters = listed.keySet().stream()
                .map(BackupCatalog.BackupListEntry::cluster)
                .distinct()
                .sorted()
                .toList();
        if (clusters.size() > 1) {
            throw new BackupException(
                    store.url() + " contains backups of " + clusters.size() + " clusters: "
                            + clusters.stream().limit(10).collect(joining(", ")),
                    "append the directory of one cluster to the store URL");
        }
        var authenticator = new ManifestAuthenticator(signers, Optional.of(store.url()));
        var skipped = new ArrayList<String>();
        var futureDated = BackupCatalog.findFutureDatedBackups(listed, now);
        var journals = evidence.readJournalLineages();
        Optional<Set<BackupName>> otherSides = Optional.empty();
        Optional<BackupLosses> losses = Optional.empty();
        Optional<Backup> chosen = Optional.empty();
        var unreadable = new ArrayList<Backup>();
        for (var each : listed.entrySet()) {
            var backup = BackupCatalog.read(
                            store, authenticator, Map.ofEntries(each), futureDated, now, new ArrayList<>())
                    .getFirst();
            if (backup.parts().isEmpty()
                    || chosen.filter(it -> isNewer(backup, it)).isPresent()) {
                continue;
            }
            if (otherSides.isEmpty()
                    && (BackupSides.needsOtherManifests(backup, journals) || mayFollowLoss(backup, listed.keySet()))) {
                var all = BackupCatalog.read(store, authenticator, listed, futureDated, now, new ArrayList<>());
                otherSides = Optional.of(new BackupSides(all, journals).listOtherSides(evidence));
                losses = Optional.of(new BackupContinuity(all).losses());
            }
            if (otherSides.orElse(Set.of()).contains(backup.name())) {
                skipped.add(formatOtherSideNote(backup));
                continue;
            }
            if (hasUnavailableSnapshot(backup)) {
                unreadable.add(backup);
                skipped.add(formatSkipNote(backup, backup.findProblem().orElseThrow()));
                continue;
            }
            boolean isSigned = signers.isPresent() && isPublished(backup, now);
            if (!isSigned && backup.futureDated()) {
                skipped.add(formatFutureDatedBackupNote(backup));
                continue;
            }
            var skipReason = findSkipReason(backup, verified);
            if (!isSigned && skipReason.isPresent()) {
                skipped.add(formatSkipNote(backup, skipReason.get()));
                continue;
            }
            if (chosen.isEmpty() && losses.isPresent()) {
                chosen = Optional.of(chooseAfterLoss(store, backup, losses.get(), evidence, skipped::add));
                if (isNewer(backup, chosen.get())) {
                    continue;
                }
            }
            confirmOlderBackup(unreadable, backup, evidence);
            if (isSigned) {
                requireSameRun(backup, otherSides.orElse(Set.of()));
                return selectWithoutUnsignedData(store, backup, verified, skipped)
                        .withUncontinued(listed);
            }
            return new SearchResult(backup, skipped).withUncontinued(listed);
        }
        if (skipped.isEmpty()) {
            throw new BackupException(store.url() + " contains no backups", EMPTY_STORE_HINT);
        }
        if (futureDated.size() == listed.size()) {
            throw createFutureTimestampError(store, now);
        }
        throw new BackupException(
                store.url() + " contains no " + (verified ? "verified" : "complete") + " backup; " + skipped.getFirst(),
                verified ? "run `runbook backups verify STORE` to verify the newest backup" : LIST_HINT);
    }

    private static boolean isNewer(Backup backup, Backup other) {
        return BackupName.OLDEST_FIRST.compare(backup.name(), other.name()) > 0;
    }

    /** Returns false if the backup's own manifest rules out a loss, so that the other manifests need not be read. */
    private static boolean mayFollowLoss(Backup backup, Set<BackupCatalog.BackupListEntry> listed) {
        return backup.findSnapshotContent()
                .filter(snapshot -> snapshot.lacksWritesOf()
                        .map(names -> !names.isEmpty())
                        .orElseGet(() -> snapshot.writes().isPresent()
                                || listed.stream()
                                        .anyMatch(other -> other.name().revision()
                                                > backup.name().revision())))
                .isPresent();
    }

    private static boolean hasEndedLoss(Backup backup, BackupName earlier) {
        return backup.findSnapshotContent()
                .flatMap(BackupManifest.Snapshot::loss)
                .filter(loss -> loss.ended().contains(earlier.baseName()))
                .isPresent();
    }

    /**
     * Returns the newest backup, or the backup from before a loss that the operator has chosen or restored.
     *
     * @throws UnknownLatestException if the loss is open, and the operator does not answer
     */
    private static Backup chooseAfterLoss(
            BackupStore store, Backup newest, BackupLosses losses, SideEvidence evidence, Consumer<String> notes)
            throws UnknownLatestException {
        var choices = losses.listChoices(newest);
        if (choices.isEmpty()) {
            return newest;
        }
        var descriptions = choices.stream()
                .map(backup -> backup.name().baseName() + " (" + (backup.equals(newest) ? "after" : "before")
                        + " the loss, revision " + backup.revision() + ")")
                .toList();
        var answer = losses.isRestoredSince(choices.getFirst(), newest, evidence.readJournalLineages())
                ? Optional.of(0)
                : evidence.askAfterLoss(descriptions);
        if (answer.isEmpty()) {
            var earlier = choices.getFirst();
            throw new LatestAfterLossException(
                    "the cluster has lost data, so `latest` could be " + String.join(" or ", descriptions),
                    earlier.formatLocationIn(store.urlWithOptions()),
                    Optional.ofNullable(
                            losses.findLoss(newest).logged().get(earlier.name().baseName())),
                    newest.formatLocationIn(store.urlWithOptions()));
        }
        var chosen = choices.get(answer.get());
        if (!chosen.equals(newest)) {
            notes.accept(
                    "skipped the newer backup " + newest.name().baseName() + ": it was taken after a loss of data");
        }
        return chosen;
    }

    private static boolean hasUnavailableSnapshot(Backup backup) {
        return backup.readFailure().isPresent() && !backup.hasCompleteSnapshot() && !backup.futureDated();
    }

    /** A backup that the store cannot deliver now may be intact, so only the operator can give up its writes. */
    private static void confirmOlderBackup(List<Backup> unreadable, Backup chosen, SideEvidence evidence)
            throws BackupException {
        for (var newer : unreadable) {
            if (isNewer(newer, chosen)) {
                var failure = newer.readFailure().orElseThrow();
                var message =
                        "the newer backup " + newer.name().baseName() + " cannot be read: " + failure.getMessage();
                var older = chosen.name().baseName();
                if (evidence.confirm(
                        List.of("warning: " + message, "Use the older backup " + older + " instead? [y/N] "))) {
                    return;
                }
                throw new BackupException(
                        message,
                        failure.hint() + ". To use the older backup instead, append /" + older
                                + " to the store's directory");
            }
        }
    }

    private static String formatSkipNote(Backup backup, String reason) {
        return "skipped the newer backup " + backup.name().baseName() + ": " + reason;
    }

    private static String formatOtherSideNote(Backup backup) {
        return formatSkipNote(backup, "it is not of the current side of the cluster");
    }

    /**
     * Refuses to go back to an earlier backup run. The standing of a signed backup may rest on a record that its writer
     * has read from an unsigned manifest.
     */
    private static void requireSameRun(Backup selected, Set<BackupName> otherSides) throws BackupException {
        var limit = selected.name().taken().plus(Duration.ofMinutes(1));
        if (otherSides.stream().anyMatch(name -> name.taken().isAfter(limit))) {
            throw new BackupException(
                    "the last backup of the current cluster is "
                            + selected.name().baseName() + ", and the newer backups are of another side",
                    "with --allowed-signers, an older backup is used only if you select it by name; " + LIST_HINT);
        }
    }

    /** Returns whether the upload of the snapshot has ended, and the controller's clock has reached its timestamp. */
    private static boolean isPublished(Backup backup, Instant now) {
        return backup.snapshot()
                        .filter(part -> !(part.manifest() instanceof BackupPart.ManifestState.MissingManifest))
                        .isPresent()
                && !(backup.futureDated() && backup.name().taken().isAfter(now));
    }

    /**
     * Selects the newest published backup or fails. Check results, object sizes and upload times are not signed, so
     * anyone who can write to the store could use them to have newer backups skipped.
     */
    private static SearchResult selectWithoutUnsignedData(
            BackupStore store, Backup newest, boolean verified, List<String> skipped) throws BackupException {
        requireSameCluster(store, newest);
        var name = newest.name().baseName();
        var doubt = newest.futureDated() ? Optional.of(Backup.FUTURE_DATED) : findSkipReason(newest, verified);
        if (doubt.isPresent() && (verified || newest.futureDated() || !newest.hasCompleteSnapshot())) {
            throw new BackupException(
                    "cannot select the newest backup " + name + " in " + store.url() + ": " + doubt.get(),
                    "with --allowed-signers, an older backup is used only if you select it by name; " + LIST_HINT);
        }
        var notes = new ArrayList<>(skipped);
        doubt.ifPresent(reason -> notes.add("using the newest backup " + name + " although " + reason
                + ". Check results are not signed, so --allowed-signers ignores them. To use an older"
                + " backup, select it by name"));
        return new SearchResult(newest, notes);
    }

    private static void requireSameCluster(BackupStore store, Backup backup) throws BackupException {
        var expected = BackupName.parseClusterName(store.url());
        if (!backup.name().cluster().equals(expected)) {
            var name = backup.resolveObjectName(backup.name().baseName());
            throw new BackupException(
                    name + " in " + store.url() + " is a backup of cluster "
                            + backup.name().cluster() + ", not of " + expected,
                    "someone may have copied the backup there. If you want this backup, select it by appending /" + name
                            + " to the store's directory");
        }
    }

    public static String formatFutureDatedBackupNote(Backup futureDated) {
        return "ignoring " + futureDated.name().baseName() + ": " + Backup.FUTURE_DATED;
    }

    private static BackupException createFutureTimestampError(BackupStore store, Instant now) {
        return new BackupException(
                "every backup in " + store.url()
                        + " has a timestamp in the future. The current time on the controller is "
                        + now.truncatedTo(ChronoUnit.SECONDS),
                "correct the clock if it is wrong, or select a backup by name (see `runbook backups list STORE`)");
    }

    /**
     * Returns the reason why a backup cannot be used, if any. A backup with incomplete host archives is still usable,
     * so that one unreachable host does not disqualify the newest snapshot.
     */
    private static Optional<String> findSkipReason(Backup backup, boolean verified) {
        var problem = backup.snapshot()
                .map(BackupPart::findProblem)
                .orElseGet(() -> Optional.of("the backup has no snapshot"));
        if (problem.isPresent()) {
            return problem;
        }
        var check = backup.lastCheck();
        if (check.filter(last -> !last.passed()).isPresent()) {
            return check.map(BackupCheckResult::result)
                    .map(result -> "the last check of the backup failed (" + result + ")");
        }
        return verified && check.isEmpty() ? Optional.of("the backup has never been verified") : Optional.empty();
    }

    /**
     * Returns the backups of the current side of one cluster that have a complete snapshot, newest first. The list is not empty.
     *
     * @param notes receives one sentence for each backup that is left out because it is dated in the future
     */
    public static List<Backup> listRestorableBackups(
            BackupStore store,
            Optional<AllowedSigners> signers,
            Instant now,
            SideEvidence evidence,
            Consumer<String> notes)
            throws IOException {
        var clusters = BackupCatalog.read(store, signers, now).clusters();
        if (clusters.size() > 1) {
            throw new BackupException(
                    store.url() + " contains backups of " + clusters.size() + " clusters",
                    "append one of these cluster directories to the store URL: "
                            + clusters.stream().map(ClusterBackupCatalog::name).collect(joining(", ")));
        }
        if (signers.isPresent()) {
            for (var backup : clusters.stream()
                    .flatMap(cluster -> cluster.backups().stream())
                    .toList()) {
                requireSameCluster(store, backup);
                backup.snapshot()
                        .flatMap(BackupPart::findProblem)
                        .ifPresent(reason ->
                                notes.accept("ignoring " + backup.name().baseName() + ": " + reason));
            }
        }
        var complete = clusters.stream()
                .flatMap(cluster -> cluster.backups().stream())
                .filter(Backup::hasCompleteSnapshot)
                .toList();
        if (complete.isEmpty()) {
            throw mentionHiddenBackups(
                    new HiddenBackups(store, signers, now),
                    new BackupException(
                            store.url() + " contains no backup with a complete snapshot",
                            "run `runbook backups list STORE` for details"));
        }
        complete.stream()
                .filter(Backup::futureDated)
                .map(BackupFinder::formatFutureDatedBackupNote)
                .forEach(notes);
        if (complete.stream().allMatch(Backup::futureDated)) {
            throw createFutureTimestampError(store, now);
        }
        var all = clusters.getFirst().backups();
        var otherSides = new BackupSides(all, evidence.readJournalLineages()).listOtherSides(evidence);
        var dated = complete.stream().filter(backup -> !backup.futureDated()).toList();
        dated.stream()
                .takeWhile(backup -> otherSides.contains(backup.name()))
                .limit(1)
                .map(BackupFinder::formatOtherSideNote)
                .forEach(notes);
        var current = dated.stream()
                .filter(backup -> !otherSides.contains(backup.name()))
                .toList();
        var newest = current.stream().filter(Backup::isUsable).findFirst().orElse(current.getFirst());
        var chosen = chooseAfterLoss(store, newest, clusters.getFirst().losses(), evidence, notes);
        var usable = current.stream()
                .filter(backup -> chosen.equals(newest) || !isNewer(backup, chosen))
                .toList();
        if (usable.isEmpty()) {
            throw new BackupException(store.url() + " contains no complete backup from before the loss", LIST_HINT);
        }
        confirmOlderBackup(
                clusters.getFirst().backups().stream()
                        .filter(BackupFinder::hasUnavailableSnapshot)
                        .toList(),
                usable.getFirst(),
                evidence);
        var uncontinued = new BackupContinuity(usable).listProtected();
        usable.stream()
                .filter(backup -> uncontinued.contains(backup.name())
                        && !backup.isLossAccepted()
                        && !hasEndedLoss(usable.getFirst(), backup.name()))
                .forEach(backup -> notes.accept(formatLossWarning(usable.getFirst(), backup.name())));
        new HiddenBackups(store, signers, now).mention(usable.stream().findFirst(), notes);
        return usable;
    }

    private static String formatLossWarning(Backup newest, BackupName earlier) {
        return "warning: the newest backup " + newest.name().baseName() + " may lack the writes in the earlier backup "
                + earlier.baseName() + ". To use that backup, select it by name";
    }
}
