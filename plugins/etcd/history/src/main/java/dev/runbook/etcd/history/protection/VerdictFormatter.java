package dev.runbook.etcd.history.protection;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.etcd.backup.BackupCheckResult.TrialResult;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.store.BackupStoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes a verdict, and the fix for its risk.
 *
 * @param store the URL of the cluster's directory
 */
public record VerdictFormatter(ProtectionVerdict verdict, String store) {
    /** Returns the verdict in a few words, such as {@code at risk: no drill has passed}. */
    public String describe() {
        var state = switch (verdict.state()) {
            case PROTECTED -> "protected";
            case AT_RISK -> "at risk";
            case UNKNOWN -> "unknown";
        };
        return state + verdict.risk().map(risk -> ": " + risk.description()).orElse("");
    }

    public List<String> formatLines(Instant now) {
        var summary = verdict.store();
        var lines = new ArrayList<>(List.of(summary.cluster() + ": " + describe()));
        summary.findNewestPoint().ifPresent(time -> lines.add("  Newest recoverable write: " + formatAge(time, now)));
        summary.period().ifPresent(period -> {
            var start = summary.findVerifiedStart().orElseThrow();
            lines.add("  Recoverable period: " + start + " to " + period.end());
            if (period.start().isBefore(start)) {
                lines.add("  Earlier points: stored since " + period.start() + ", but not verified every hour");
            }
        });
        summary.findLastDrill()
                .ifPresent(drill -> lines.add("  Last drill: " + formatAge(drill.at(), now)
                        + drill.recovery()
                                .map(time -> ", took " + Durations.describe(time))
                                .orElse("")
                        + (drill.trial().orElse(TrialResult.NOT_TESTED) == TrialResult.NOT_TESTED
                                ? ", without an API server"
                                : "")));
        summary.base()
                .ifPresent(base -> lines.add("  Last check of the newest backup: "
                        + base.lastCheck()
                                .map(check -> formatAge(check.at(), now))
                                .orElse("never")));
        // A skipped drill, or a failed heartbeat or pruning, leaves no trace in the store.
        lines.addAll(formatServiceProblems(store));
        findFix().ifPresent(fix -> lines.add("  next: " + fix));
        return lines;
    }

    private static String formatAge(Instant time, Instant now) {
        return Durations.describe(Duration.between(time, now.isAfter(time) ? now : time)) + " ago";
    }

    /** A service cannot tell the store that it cannot write to the store. */
    public static List<String> formatServiceProblems(String store) {
        try {
            return Files.readAllLines(
                            ServiceLayout.ofStore(store).runtimeDirectory().resolve(ServiceLayout.PROBLEMS))
                    .stream()
                    .map(problem -> "  The service on this machine reports: " + problem)
                    .toList();
        } catch (IOException _) {
            return List.of();
        }
    }

    /** Describes a store that cannot be read. The caller prints the failure. */
    public static List<String> formatUnreadableStore(
            String store, BackupStoreException failure, ProtectionSettings settings) {
        var layout = ServiceLayout.ofStore(store);
        var lines = new ArrayList<>(List.of(layout.cluster() + ": unknown: the store cannot be read"));
        lines.addAll(formatServiceProblems(store));
        if (failure.kind() == BackupStoreException.FailureKind.DENIED
                && store.startsWith("s3://")
                && settings.find(Setting.CREDENTIALS).isPresent()) {
            lines.add(
                    "  next: to replace the installed key of the store, set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and run `"
                            + suggestRepetition(layout).format(SuggestedCommand.Invocation.NONE) + "`");
        }
        return lines;
    }

    private static SuggestedCommand suggestRepetition(ServiceLayout layout) {
        return SuggestedCommand.of("protect")
                .withInventories(List.of(layout.inventory().toString()));
    }

    /** Returns the fix for a store without a backup. */
    public static String adviseProtection(String store) {
        return "run "
                + SuggestedCommand.of("protect", "USER@HOST", "--to", store).inBackticks();
    }

    public Optional<String> findFix() {
        var layout = ServiceLayout.ofStore(store);
        var settings = verdict.settings();
        var allowed = settings.list(Setting.ALLOW);
        var drill = suggestCheck("--drill", store)
                .withInputs(allowed.isEmpty() ? List.of() : List.of("allow=" + String.join(",", allowed)))
                .inBackticks();
        // A restart ends the pause between backups. A backup by root could leave files that the service cannot read.
        var backUp = "run `systemctl restart " + layout.name()
                + "` on the machine that protects the cluster, which makes the service take a new backup now";
        var protect = suggestRepetition(layout);
        var repeat = "run `" + protect.format(SuggestedCommand.Invocation.NONE)
                + "` on the machine that protects the cluster";
        return verdict.risk().map(risk -> switch (risk.cause()) {
            case STORE_UNCLEAR ->
                verdict.store()
                        .newest()
                        .flatMap(Backup::readFailure)
                        .map(BackupStoreException::hint)
                        .orElseGet(() -> "run "
                                + SuggestedCommand.of("doctor").withInventory().inBackticks()
                                + ", which shows the evidence, and how to keep either side");
            case DATA_LOST ->
                String.join("; ", verdict.store().loss().orElseThrow().listChoices());
            case NO_BACKUP, NOT_ENCRYPTED, NO_LOG -> adviseProtection(store);
            case BACKUP_DAMAGED, LOG_HAS_GAP, KEYS_MISSING, BACKUP_OVERDUE -> backUp;
            case OTHER_SERVICE -> "stop any other service that writes to this store, and " + backUp;
            case TOO_OLD, BACKUP_FAILING, AUDIT_FAILING ->
                repeat + ". It restarts the service, or names the host or the store at fault";
            case LOGIN_REFUSED ->
                repeat + ". It names the host. Then restore the login, or " + adviseProtection(store)
                        + " to install another key";
            case HOST_FILES_MISSING ->
                "bring those hosts back, or " + adviseProtection(store) + " if the cluster has other hosts now";
            case DRILL_FAILED, DRILL_OVERDUE -> "run " + drill;
            case CHECK_OVERDUE, VERIFICATION_FAILING ->
                "run " + suggestCheck(store).inBackticks();
            case OBJECTS_UNREADABLE ->
                "repair the objects that " + drill + " names, or accept them with `"
                        + protect.withInputs(
                                        Stream.concat(allowed.stream(), Stream.of(ProtectionVerdict.UNREADABLE_OBJECTS))
                                                .collect(Collectors.joining(",", "allow=", "")))
                                .format(SuggestedCommand.Invocation.NONE)
                        + "`";
        });
    }

    /** Returns {@code backups verify} with the inventory and the key that it needs. */
    private SuggestedCommand suggestCheck(String... arguments) {
        var settings = verdict.settings();
        var verify = SuggestedCommand.of("backups", "verify").with(arguments);
        // The inventory of `protect` itself may be a discovered one, which has no settings.
        var command = settings.find(Setting.CREDENTIALS).isPresent()
                ? verify.withInventories(
                        List.of(ServiceLayout.ofStore(store).inventory().toString()))
                : verify.withInventory();
        if (settings.find(Setting.IDENTITY).isPresent()
                || settings.find(Setting.ENCRYPT_TO).isEmpty()) {
            return command;
        }
        var given = SuggestedCommand.Invocation.current().arguments();
        int option = given.indexOf("--identity");
        return command.with("--identity", option < 0 ? "RECOVERY_FILE" : given.get(option + 1));
    }
}
