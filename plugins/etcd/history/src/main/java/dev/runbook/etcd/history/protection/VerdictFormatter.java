package dev.runbook.etcd.history.protection;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.etcd.backup.BackupCheckResult.TrialResult;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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
        summary.period()
                .ifPresent(period -> lines.add("  Recoverable period: " + period.start() + " to " + period.end()));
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

    public Optional<String> findFix() {
        var protect = SuggestedCommand.of("protect", "USER@HOST", "--to", store).inBackticks();
        var drill = SuggestedCommand.of("backups", "verify", "--drill", store)
                .withInventory()
                .inBackticks();
        var service = "on the machine that protects the cluster, `systemctl status "
                + ServiceLayout.ofStore(store).name()
                + "` shows whether the service runs, and why it has not repaired this";
        return verdict.risk().map(risk -> switch (risk.cause()) {
            case STORE_UNCLEAR ->
                SuggestedCommand.of("backups", "list", store).inBackticks() + " shows the state of each backup";
            case DATA_LOST ->
                String.join("; ", verdict.store().loss().orElseThrow().listChoices());
            case NO_BACKUP, NOT_ENCRYPTED, NO_LOG -> "run " + protect + ". If you have done that: " + service;
            case BACKUP_DAMAGED, LOG_HAS_GAP, KEYS_MISSING, TOO_OLD -> service;
            case HOST_FILES_MISSING -> "bring those hosts back. If the cluster has other hosts now, run " + protect;
            case DRILL_FAILED, DRILL_OVERDUE -> "run " + drill;
            case OBJECTS_UNREADABLE ->
                "repair the objects that " + drill + " names, or add trial-found-errors to the setting `allow`";
        });
    }
}
