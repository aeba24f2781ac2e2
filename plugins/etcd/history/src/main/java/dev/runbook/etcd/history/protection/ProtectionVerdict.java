package dev.runbook.etcd.history.protection;

import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.LossReport;
import dev.runbook.etcd.history.select.ServiceFindings.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Whether a store can restore a cluster with no more than the allowed loss. The verdict cannot know that the operator has
 * kept the recovery file, or that an object was damaged after its last check.
 *
 * @param risk the first reason why the cluster is not protected
 */
public record ProtectionVerdict(StoreSummary store, ProtectionSettings settings, Optional<Risk> risk) {
    /** The problem code that accepts a drill whose API server could not read some objects. */
    static final String UNREADABLE_OBJECTS = "trial-found-errors";

    static final Duration MAX_CHECK_AGE = Duration.ofHours(1);

    public enum State {
        PROTECTED,
        AT_RISK,
        UNKNOWN
    }

    /** The reasons, in the order in which the operator should deal with them. */
    public enum Cause {
        STORE_UNCLEAR,
        DATA_LOST,
        LOGIN_REFUSED,
        NO_BACKUP,
        BACKUP_DAMAGED,
        NOT_ENCRYPTED,
        OTHER_SERVICE,
        LOG_HAS_GAP,
        NO_LOG,
        KEYS_MISSING,
        TOO_OLD,
        HOST_FILES_MISSING,
        BACKUP_FAILING,
        BACKUP_OVERDUE,
        AUDIT_FAILING,
        VERIFICATION_FAILING,
        DRILL_FAILED,
        DRILL_OVERDUE,
        CHECK_OVERDUE,
        OBJECTS_UNREADABLE
    }

    public record Risk(Cause cause, String description) {}

    public State state() {
        return risk.map(found -> found.cause() == Cause.STORE_UNCLEAR ? State.UNKNOWN : State.AT_RISK)
                .orElse(State.PROTECTED);
    }

    public static ProtectionVerdict decide(StoreSummary store, ProtectionSettings settings, Instant now) {
        return new ProtectionVerdict(
                store,
                settings,
                Stream.of(Cause.values())
                        .flatMap(cause ->
                                describe(cause, store, settings, now).map(text -> new Risk(cause, text)).stream())
                        .findFirst());
    }

    private static Optional<String> describe(
            Cause cause, StoreSummary store, ProtectionSettings settings, Instant now) {
        var drill = store.findLastDrill();
        return switch (cause) {
            case STORE_UNCLEAR -> store.doubt();
            case DATA_LOST -> store.loss().map(LossReport::describe);
            case LOGIN_REFUSED -> describeFinding(store, Kind.LOGIN, "a host refuses new logins of the service");
            case BACKUP_FAILING -> describeFinding(store, Kind.BACKUP, "the backups of the service keep failing");
            case AUDIT_FAILING -> describeFinding(store, Kind.AUDIT, "the service cannot read back the log");
            case VERIFICATION_FAILING ->
                describeFinding(store, Kind.VERIFICATION, "the service cannot verify the newest backup");
            case NO_BACKUP ->
                Optional.of("the store has no usable backup")
                        .filter(_ -> store.base().isEmpty());
            // A restore of `latest` does not fall back from a signed backup, because anyone who can write to the store
            // could cause that.
            case BACKUP_DAMAGED ->
                store.newest()
                        .filter(backup -> !backup.isUsable())
                        .map(backup -> "the backup " + backup.name().baseName() + " cannot be used: "
                                + backup.findProblem()
                                        .orElseGet(() ->
                                                backup.lastCheck().orElseThrow().result()));
            case NOT_ENCRYPTED ->
                store.base()
                        .map(StoreSummary::listRecipients)
                        .flatMap(keys -> keys.isEmpty()
                                ? Optional.of("the newest backup is not encrypted")
                                : settings.find(Setting.ENCRYPT_TO)
                                        .filter(key -> !keys.contains(key))
                                        .map(_ -> "the newest backup is not encrypted to the recovery key"));
            case OTHER_SERVICE ->
                Optional.of("the newest backup is encrypted to the keys of another service")
                        .filter(_ -> store.hasBaseOfOtherService(settings));
            case LOG_HAS_GAP -> store.gap();
            case NO_LOG ->
                Optional.of("no shipped log continues the newest backup")
                        .filter(_ -> store.period().isEmpty() && isTooOld(store, settings, now));
            case KEYS_MISSING ->
                store.missingKeys()
                        .map(time -> "since " + time + ", the hosts have a CA or an encryption key that no backup has");
            case TOO_OLD ->
                Optional.of("nothing has been shipped for more than " + settings.get(Setting.MAX_LOSS))
                        .filter(_ -> isTooOld(store, settings, now));
            case HOST_FILES_MISSING ->
                store.base()
                        .map(StoreSummary::countMissingHostFiles)
                        .filter(count -> count > 0)
                        .map(count -> "the newest backup lacks the certificates and keys of "
                                + CountFormatter.format(count, "host"));
            // The log still has every write, but each day makes its replay longer. Only an inventory declares the
            // interval.
            case BACKUP_OVERDUE ->
                Optional.of("the backup is overdue")
                        .filter(_ -> settings.declared().containsKey(Setting.BACKUP_INTERVAL)
                                && isOlder(
                                        store.base().map(backup -> backup.name().taken()),
                                        settings.getDuration(Setting.BACKUP_INTERVAL)
                                                .multipliedBy(2),
                                        now));
            case DRILL_FAILED -> store.findFailedDrill().map(failed -> "the last drill has failed: " + failed.result());
            // One missed drill is no risk, because a drill gives way to every run of an operator.
            case DRILL_OVERDUE ->
                Optional.of(drill.isEmpty() ? "no drill has passed" : "the drill is overdue")
                        .filter(_ -> isOlder(
                                drill.map(BackupCheckResult::at),
                                settings.getDuration(Setting.DRILL_INTERVAL).multipliedBy(2),
                                now));
            // Only a service with its own key verifies. If that fails without a result, damage would go unnoticed.
            case CHECK_OVERDUE ->
                Optional.of("no backup has passed a check in the last hour")
                        .filter(_ -> settings.find(Setting.IDENTITY).isPresent()
                                && store.checks().stream()
                                        .filter(BackupCheckResult::passed)
                                        .allMatch(check -> isOlder(Optional.of(check.at()), MAX_CHECK_AGE, now)));
            case OBJECTS_UNREADABLE ->
                drill.flatMap(BackupCheckResult::trial)
                        .filter(trial -> trial == BackupCheckResult.TrialResult.FOUND_ERRORS
                                && !settings.list(Setting.ALLOW).contains(UNREADABLE_OBJECTS))
                        .map(_ -> "the API server of the last drill could not read every object");
        };
    }

    private static Optional<String> describeFinding(StoreSummary store, Kind kind, String text) {
        return Optional.of(text).filter(_ -> store.findings().contains(kind));
    }

    private static boolean isTooOld(StoreSummary store, ProtectionSettings settings, Instant now) {
        return isOlder(store.findNewestPoint(), settings.getDuration(Setting.MAX_LOSS), now);
    }

    /** A time that is as far in the future comes from a wrong clock, and proves nothing. */
    static boolean isOlder(Optional<Instant> time, Duration limit, Instant now) {
        return time.filter(then -> Duration.between(then, now).abs().compareTo(limit) < 0)
                .isEmpty();
    }
}
