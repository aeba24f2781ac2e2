package dev.runbook.etcd.history.shipping;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.runtime.text.ControlCharacterEscaper;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.BackupSide;
import dev.runbook.etcd.backup.LossReport;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.lineage.ClusterSide;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.core.wal.LogGapException;
import dev.runbook.etcd.history.select.LogPiece;
import dev.runbook.etcd.history.select.RecoverablePoints;
import dev.runbook.etcd.history.shipping.ShippedCluster.Examination;
import dev.runbook.etcd.history.store.StoreSource;
import dev.runbook.etcd.history.store.StoredLog;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.commons.io.function.IOFunction;
import org.apache.commons.io.function.IORunnable;
import org.apache.commons.io.function.IOSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies the committed entries of a cluster's log to a store, one round at a time. The store is the only state. After
 * any failure or pause, the shipper continues the last piece in the store, whoever has written that piece. Several
 * shippers therefore need no election, and cannot extend one history in two directions.
 *
 * <p>A round lists nothing. The slow work runs on other threads, so that it delays no round: the hourly piece, the
 * checks of the store, and the backups that do not begin a history. Only one thread may run the rounds.
 *
 * <p>Every backup is decided and taken under the lock of this object, so two threads never take one for the same reason.
 */
public final class LogShipper implements AutoCloseable {
    public static final Duration ROUND_INTERVAL = Duration.ofSeconds(5);

    private static final Duration WATCH_INTERVAL = Duration.ofSeconds(15);
    private static final Duration MERGE_INTERVAL = Duration.ofHours(1);

    /** After a longer pause, the cluster may have been replaced, and another shipper may have gone further. */
    private static final Duration MAX_PAUSE = Duration.ofSeconds(45);

    private static final Duration CHECK_RETRY_PAUSE = Duration.ofSeconds(30);
    private static final Duration AUDIT_RETRY_PAUSE = Duration.ofMinutes(2);

    private final ShippedCluster cluster;
    private final ShippingTarget target;
    private final Clock clock;
    private final Executor background;
    private final Consumer<String> notes;
    private final MemberRace race;

    private final BackupPacing pacing = new BackupPacing();
    private final AtomicBoolean isCheckDue = new AtomicBoolean();

    private volatile @Nullable MemberSession session;
    private Instant lastRound = Instant.EPOCH;
    private Instant lastWatch = Instant.EPOCH;
    private Instant lastMerge = Instant.EPOCH;
    private String failedHost = "";
    private String lastFailure = "";
    private CompletableFuture<Void> maintenance = CompletableFuture.completedFuture(null);

    private CompletableFuture<Void> audit = CompletableFuture.completedFuture(null);

    private volatile String lastNote = "";
    private volatile Instant lastFailedCheck = Instant.EPOCH;
    private volatile Instant lastFailedAudit = Instant.EPOCH;
    private volatile long lastAuditNumber = -1;
    private volatile Optional<String> auditFailure = Optional.empty();
    private final AtomicInteger failedBackups = new AtomicInteger();
    private volatile @Nullable Examination lastExamination;

    /** The session that the background thread has found to be reading the wrong cluster or extending the wrong history. */
    private volatile @Nullable MemberSession outdated;

    private volatile Set<String> backedUpKeys = Set.of();

    /**
     * Creates a shipper.
     *
     * @param background must start each task at once, or else a slow one delays the others
     * @param notes receives a line for each change of the state, from either thread
     */
    public LogShipper(
            ShippedCluster cluster, ShippingTarget target, Clock clock, Executor background, Consumer<String> notes) {
        this.cluster = cluster;
        this.target = target;
        this.clock = clock;
        this.background = background;
        this.notes = notes;
        race = new MemberRace(background, ended -> runOrWarn(closeSession(ended)));
    }

    /**
     * Ships the writes that were acknowledged before this call. Returns false after a failure, which the notes describe.
     *
     * @throws BackupException if the settings do not fit the store, so that no later round can succeed
     * @throws DataLossException if a backup of the cluster shows that it has lost data, or that it was replaced
     */
    public boolean runRound() throws BackupException, DataLossException {
        // This passes on an internal error of a background thread.
        Stream.of(maintenance, audit).filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
        var current = session;
        try {
            if (current != null && !current.equals(outdated) && !hasPassed(lastRound, MAX_PAUSE)) {
                current = continueSession(current);
            } else {
                endSession();
                current = connect();
                session = current;
                requireNoLoss(readStore(), current.appender().published().history());
                lastMerge = clock.instant();
                isCheckDue.set(true);
                noteStart(current);
            }
            lastRound = clock.instant();
            startMaintenance(current);
            return true;
        } catch (BackupException | DataLossException e) {
            throw e;
        } catch (IOException e) {
            endSession();
            lastFailure = describe(e);
            note("warning: nothing is being shipped: " + lastFailure + ". Trying again.");
            return false;
        }
    }

    private void noteStart(MemberSession started) {
        note("Shipping the log of " + started.host() + " to " + target.store().url() + " from revision "
                + started.appender().published().revision() + ".");
    }

    /** Ships a round, and returns the session that has done so. A change of the member needs no examination, which would wait for the frozen host. */
    private MemberSession continueSession(MemberSession current) throws IOException {
        var found = Objects.requireNonNull(lastExamination);
        var end = current.appender().published();
        var hosts = listSources(found.answer(), end.history().clusterId());
        hosts.remove(current.host());
        hosts.addFirst(current.host());
        MemberSession next;
        try {
            next = race.readRound(
                    hosts, host -> host.equals(current.host()) ? current : createSession(found, host, end));
        } catch (IOException e) {
            // The race has retired the session.
            session = null;
            failedHost = current.host();
            throw e;
        }
        session = next;
        next.publishRound();
        if (!next.equals(current)) {
            failedHost = current.host();
            isCheckDue.set(true);
            note("The member on " + current.host() + " is busy or not responding.");
            noteStart(next);
        }
        return next;
    }

    private Examination examine() throws IOException {
        var found = cluster.examine();
        lastExamination = found;
        return found;
    }

    /** Returns why {@link #runRound} last returned false. */
    public String lastFailure() {
        return lastFailure;
    }

    /** Returns whether an audit of the log has ended, with or without a failure. */
    public boolean hasAudited() {
        return lastAuditNumber >= 0 || auditFailure.isPresent();
    }

    /** Returns why the last audit could not read back the log. A damaged piece is no failure of the audit. */
    public Optional<String> findAuditFailure() {
        return auditFailure;
    }

    /** Returns whether the last two backups have failed. A backup that waits for a run or for its turn does not count. */
    public boolean hasFailingBackups() {
        return failedBackups.get() >= 2;
    }

    /**
     * Takes a backup for a caller's own need. Throws if a run is active, or if that need has just caused a backup. Any thread
     * may call this method.
     *
     * @param rule decides again, with a new reading of the store, once no other backup is in progress
     */
    public void takeBackup(BackupNeed need, IOFunction<CurrentCluster, Optional<BackupNeed>> rule) throws IOException {
        pacing.requireTurn(need, clock.instant());
        var found = examine();
        backUpIfNeeded(found, () -> rule.apply(found.answer()));
    }

    /** Makes one of the next rounds compare the store with the shipped log, and repair a gap. Any thread may call this method. */
    public void requestCheck() {
        isCheckDue.set(true);
    }

    /** A clock that has been set back counts too. */
    private boolean hasPassed(Instant since, Duration time) {
        return Duration.between(since, clock.instant()).abs().compareTo(time) >= 0;
    }

    private MemberSession connect() throws IOException {
        var found = examine();
        if (found.answer().listServing().isEmpty()) {
            throw new IOException("no reachable member has a leader");
        }
        var log = readStore();
        var answer = addRecords(found.answer(), log);
        if (answer.current().isPresent()) {
            requireNoSuccessor(log, ClusterId.parse(answer.current().get().clusterId()));
        }
        var last = log.points().findLastPiece().filter(piece -> piece.end().fingerprint() != 0);
        var reason = "the store has no log";
        if (last.isPresent() && log.points().hasDiverged(last.get().history())) {
            // Every later backup would count the new pieces of that history as lost.
            reason = "the cluster has replaced the end of the shipped log";
        } else if (last.isPresent()) {
            var end = LogAppender.End.of(last.get());
            try {
                return resume(found, listSources(answer, end.history().clusterId()), end);
            } catch (LogGapException e) {
                if (e instanceof LogGapException.DivergedException) {
                    log.putMarker(target.store(), RecoverablePoints.nameDivergence(end.history()));
                }
                reason = "the shipped log cannot be continued (" + e.getMessage() + ")";
            }
        }
        var side = answer.current().filter(ClusterSide::hasLeader).orElse(null);
        if (side == null) {
            throw new IOException(answer.describe() + (answer.isUnknown() ? "" : ", but it has no reachable leader")
                    + ". Run " + SuggestedCommand.of("doctor").withInventory().inBackticks());
        }
        var base = takeBase(new BackupNeed(BackupNeed.Kind.NEW_HISTORY, reason), found, side);
        requireNoSuccessor(readStore(), base.clusterId());
        var taken = base.name().taken();
        return openSession(
                found,
                listSources(answer, base.clusterId()),
                new LogAppender.End(
                        new LogPiece.History(taken, base.clusterId()),
                        new LogPiece.Position(base.findIndex().orElseThrow(), 0),
                        base.revision(),
                        taken));
    }

    /** Takes the backup that begins a history. Its snapshot is enough, because the check of the store retries the host files. */
    private synchronized Backup takeBase(BackupNeed need, Examination found, ClusterSide side) throws IOException {
        requireTurn(need);
        var log = readStore();
        var earlier =
                log.points().cluster().listDated().stream().map(Backup::name).toList();
        IOException failure = null;
        try {
            backUp(need, found);
        } catch (IOException e) {
            failure = e;
        }
        var base = readStore().points().cluster().listDated().stream()
                .filter(backup -> !earlier.contains(backup.name()) && isBackupOf(backup, side))
                .findFirst();
        if (failure == null) {
            return base.orElseThrow(() -> new IOException("the store has no new backup of " + side.describe()));
        }
        if (base.isPresent()) {
            note("warning: the backup is incomplete: " + describe(failure) + ".");
            return base.get();
        }
        // Until the store has a log, it has no metric either, so nobody would notice the retries.
        throw !log.points().hasLog()
                ? new BackupException(
                        "cannot take the first backup: " + failure.getMessage(),
                        "fix the cause, and start this command again")
                : failure;
    }

    /** Two sides can have one cluster ID, and a backup saves both. */
    private static boolean isBackupOf(Backup backup, ClusterSide side) {
        return backup.findIndex().isPresent()
                && backup.findSnapshotContent()
                        .filter(snapshot -> snapshot.clusterId().equals(side.clusterId()))
                        .flatMap(BackupManifest.Snapshot::side)
                        .filter(saved -> saved.standing() == BackupSide.Standing.CURRENT)
                        .isPresent();
    }

    private StoredLog readStore() throws IOException {
        var log = new StoreSource(target.store(), Optional.empty(), clock.instant()).readOwnLog();
        target.requireSameProtection(log.points().cluster().listDated());
        return log;
    }

    /** The host with the record of a restore may be down, while the members that the restore has excluded are running. */
    private static CurrentCluster addRecords(CurrentCluster answer, StoredLog log) {
        var records = answer.lineage()
                .with(answer.selectRecords(log.points().cluster().sides().listLineages()));
        return answer.lacksMember()
                ? CurrentCluster.decide(answer.listMembers(), records.records(), Optional.empty())
                : answer;
    }

    /** Returns the hosts to read from, followers first. While no side is known to be current, any may continue its log. */
    private List<String> listSources(CurrentCluster answer, ClusterId clusterId) {
        var followers = new ArrayList<String>();
        var others = new ArrayList<String>();
        for (var member : answer.listMembers()) {
            if (ClusterId.parse(member.clusterId()).equals(clusterId)
                    && member.leaderId().isPresent()
                    && !answer.isObsolete(member.name())) {
                boolean isLeader = member.leaderId().get().equals(member.memberId());
                (isLeader || member.name().equals(failedHost) ? others : followers).add(member.name());
            }
        }
        if (others.remove(failedHost)) {
            others.add(failedHost);
        }
        followers.addAll(others);
        return followers;
    }

    /** Continues a history from a member's log, or else first from the hosts' archive. */
    private MemberSession resume(Examination found, List<String> hosts, LogAppender.End shipped) throws IOException {
        try {
            return openSession(found, hosts, shipped);
        } catch (LogGapException gap) {
            var end = shipped;
            while (!hosts.isEmpty()) {
                var next = shipFromArchive(end);
                if (next.isEmpty()) {
                    break;
                }
                end = next.get();
            }
            if (end.equals(shipped)) {
                throw gap;
            }
            return openSession(found, hosts, end);
        }
    }

    private Optional<LogAppender.End> shipFromArchive(LogAppender.End end) throws IOException {

        long first = end.position().index();
        for (var log : cluster.readArchive(end.history().clusterId(), first)) {
            var entries = log.lastSpan();
            if (entries.firstIndex() > first
                    || entries.lastIndex() <= first
                    || !LogPiece.Position.of(entries.getRaftEntry(first)).equals(end.position())) {
                continue;
            }
            try (var appender = new LogAppender(target, end)) {
                for (long index = first; index <= entries.lastIndex(); index++) {
                    appender.append(entries.getRaftEntry(index));
                }
                appender.publish(end.revision(), end.time(), List.of());
                return Optional.of(appender.published());
            }
        }
        return Optional.empty();
    }

    /** Ships a first round from the first host that continues the history. Throws {@link LogGapException} if none does. */
    private MemberSession openSession(Examination found, List<String> hosts, LogAppender.End end) throws IOException {
        if (hosts.isEmpty()) {
            throw new LogGapException(
                    "no member of cluster " + end.history().clusterId() + " is current and has a leader");
        }
        var opened = race.readRound(hosts, host -> createSession(found, host, end));
        try {
            opened.publishRound();
            return opened;
        } catch (IOException e) {
            opened.close();
            throw e;
        }
    }

    private MemberSession createSession(Examination found, String host, LogAppender.End end)
            throws NodeUnreachableException, MemberUnreachableException {
        return new MemberSession(target, Objects.requireNonNull(found.members().get(host)), end, clock);
    }

    /** Returns the open loss of the newest backup of a cluster. */
    private Optional<LossReport> findLoss(StoredLog log, ClusterId clusterId) {
        return log.points().cluster().findOpenLossOf(clusterId, target.store().urlWithOptions());
    }

    /** Throws for a replaced site, whose new history would interrupt the shipper of its successor. */
    private void requireNoSuccessor(StoredLog log, ClusterId clusterId) throws DataLossException {
        var loss = findLoss(log, clusterId).filter(found -> found.successor().isPresent());
        if (loss.isPresent()) {
            throw new DataLossException(loss.get());
        }
    }

    /**
     * Throws if a history began after an open loss. The first round has been shipped by then, so a restarted shipper
     * continues that history, and does not fill the store with backups.
     */
    private void requireNoLoss(StoredLog log, LogPiece.History history) throws DataLossException {
        var loss = findLoss(log, history.clusterId())
                .filter(found -> found.earlier().stream()
                        .flatMap(name -> BackupName.parse(name).stream())
                        .anyMatch(name -> name.taken().isBefore(history.start())));
        if (loss.isPresent()) {
            throw new DataLossException(loss.get());
        }
    }

    private synchronized void backUpIfNeeded(Examination found, IOSupplier<Optional<BackupNeed>> rule)
            throws IOException {
        var need = rule.get();
        if (need.isPresent()) {
            requireTurn(need.get());
            backUp(need.get(), found);
        }
    }

    private void requireTurn(BackupNeed need) throws IOException {
        var run = cluster.findActiveRun();
        if (run.isPresent()) {
            throw pacing.explainWait(need, "for run " + run.get());
        }
        pacing.requireTurn(need, clock.instant());
    }

    private void backUp(BackupNeed need, Examination found) throws IOException {
        note("Taking a backup, because " + need.reason() + ".");
        var start = clock.instant();
        try {
            cluster.backUp();
            failedBackups.set(0);
            backedUpKeys = found.keyChecksums();
            pacing.record(need.kind(), start, clock.instant(), /* hasStored= */ true, Optional.empty());
        } catch (IOException e) {
            failedBackups.incrementAndGet();
            pacing.record(need.kind(), start, clock.instant(), hasBackupSince(start), Optional.of(describe(e)));
            throw e;
        }
    }

    /** Counts incomplete backups too, because they take space. */
    private boolean hasBackupSince(Instant start) {
        try {
            return readStore().points().cluster().listDated().stream()
                    .anyMatch(backup -> !backup.name().taken().isBefore(start.truncatedTo(ChronoUnit.SECONDS)));
        } catch (IOException _) {
            return false;
        }
    }

    private void startMaintenance(MemberSession current) {
        if (hasPassed(lastMerge, MERGE_INTERVAL)) {
            lastMerge = clock.instant();
            runInBackground(current.appender().takeMergedPiece());
        }
        if (audit.isDone()
                && StoredLog.findAuditNumber(clock.instant()) != lastAuditNumber
                && hasPassed(lastFailedAudit, AUDIT_RETRY_PAUSE)) {
            audit = CompletableFuture.runAsync(this::auditLog, background);
        }
        if (current.takeMemberChange()) {
            isCheckDue.set(true);
        }
        if (maintenance.isDone() && hasPassed(lastWatch, WATCH_INTERVAL)) {
            lastWatch = clock.instant();
            var end = current.appender().published();
            runInBackground(() -> watch(current, end));
        }
    }

    private void auditLog() {
        var now = clock.instant();
        try {
            var log = new StoreSource(target.store(), Optional.empty(), now).readOwnLog();
            log.audit(target.store(), target.toAllowedSigners());
            log.describeFailures().forEach(failure -> note("warning: " + failure + "."));
            lastAuditNumber = StoredLog.findAuditNumber(now);
            auditFailure = Optional.empty();
        } catch (IOException e) {
            lastFailedAudit = clock.instant();
            auditFailure = Optional.of(describe(e));
            note("warning: the log cannot be read back: " + describe(e) + ".");
        }
        isCheckDue.set(true);
    }

    private void watch(MemberSession current, LogAppender.End end) throws IOException {
        if (cluster.hasChanged()
                || (isCheckDue.get()
                        && hasPassed(lastFailedCheck, CHECK_RETRY_PAUSE)
                        && cluster.findActiveRun().isEmpty())) {
            isCheckDue.set(false);
            try {
                check(current, end);
            } catch (IOException e) {
                isCheckDue.set(true);
                lastFailedCheck = clock.instant();
                throw e;
            }
        }
    }

    private void runInBackground(IORunnable task) {
        maintenance = maintenance.thenRunAsync(() -> runOrWarn(task), background);
    }

    /** Checks that the right cluster is being shipped, and that the store can restore what has been shipped. */
    private void check(MemberSession current, LogAppender.End end) throws IOException {
        var found = examine();
        StoredLog log;
        try {
            log = readStore();
        } catch (BackupException unprotected) {
            // The next round reports this, and ends the command.
            outdated = current;
            return;
        }
        if (addRecords(found.answer(), log).isObsolete(current.host())
                || log.points().hasDiverged(end.history())
                || findLoss(log, end.history().clusterId())
                        .flatMap(LossReport::successor)
                        .isPresent()
                || log.points()
                        .findLastPiece()
                        .filter(last -> last.history().equals(end.history()))
                        .isEmpty()) {
            outdated = current;
            return;
        }
        var need = findNeed(log, end, found);
        if (need.isEmpty()) {
            pacing.forget(BackupNeed.Kind.NEW_HISTORY);
            return;
        }
        // The backup may fail, wait or take long. Shipping continues, so the pieces alone would keep the alert quiet.
        if (need.get().kind() == BackupNeed.Kind.NEW_KEYS
                && log.points().findMissingKeys().isEmpty()) {
            log.putMarker(target.store(), RecoverablePoints.nameMissingKeys(clock.instant()));
        }
        try {
            // A later session has its own check, and may have begun another history.
            backUpIfNeeded(found, () -> current.equals(session) ? findNeed(readStore(), end, found) : Optional.empty());
            requireNoSuccessor(readStore(), end.history().clusterId());
        } catch (DataLossException replaced) {
            // The next round reports this, and ends the command.
            outdated = current;
        }
    }

    private Optional<BackupNeed> findNeed(StoredLog log, LogAppender.End end, Examination found) throws IOException {
        if (lacksKey(log, found.keyChecksums())) {
            return Optional.of(new BackupNeed(
                    BackupNeed.Kind.NEW_KEYS, "the newest backup lacks a CA or an encryption key of the hosts"));
        }
        // The audit has read the pieces, and has marked the damaged ones.
        return log.checkNewestPieces(target.store(), 0)
                .findReasonForBackup(end.history().clusterId(), end.position().index())
                .map(reason -> new BackupNeed(BackupNeed.Kind.REPAIR, reason));
    }

    private boolean lacksKey(StoredLog log, Set<String> keys) {
        var stored = log.points().cluster().findNewestKeys().stream()
                .flatMap(backup -> backup.listHostFiles().stream())
                .flatMap(files -> files.files().values().stream())
                .toList();
        // A backup without encryption has no host files, and a backup lacks the file behind a link.
        return !target.recipients().isEmpty()
                && (log.points().findMissingKeys().isPresent()
                        || (!stored.containsAll(keys) && (stored.isEmpty() || !backedUpKeys.containsAll(keys))));
    }

    private void endSession() {
        var ended = session;
        session = null;
        if (ended != null) {
            runInBackground(closeSession(ended));
        }
    }

    /** Returns the upload of the session's hourly piece. */
    private IORunnable closeSession(MemberSession ended) {
        var upload = ended.appender().takeMergedPiece();
        runOrWarn(ended::close);
        return upload;
    }

    private void runOrWarn(IORunnable task) {
        try {
            task.run();
        } catch (IOException e) {
            note("warning: " + describe(e) + ".");
        }
    }

    private static String describe(Exception failure) {
        return failure.getMessage() + (failure instanceof BackupStoreException store ? "; " + store.hint() : "");
    }

    /** Prints a line unless it repeats the previous one. */
    private void note(String text) {
        if (!text.equals(lastNote)) {
            lastNote = text;
            notes.accept(ControlCharacterEscaper.escapeLine(text, OutputStyle.PLAIN));
        }
    }

    /** Stops reading from the member. The background thread may still upload the last hourly piece. */
    @Override
    public void close() {
        endSession();
    }
}
