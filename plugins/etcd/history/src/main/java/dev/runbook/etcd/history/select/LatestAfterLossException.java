package dev.runbook.etcd.history.select;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.etcd.backup.LossReport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Thrown when {@code latest} could be a backup from before or after a loss of data. */
public final class LatestAfterLossException extends UnknownLatestException {
    public static final String CODE = "latest-after-loss";
    private static final Set<String> RUNBOOKS_WITH_UNTIL = Set.of("restore", "restore-elsewhere", "replay");

    private final String earlier;
    private final String newest;
    private final transient Optional<String> until;

    /**
     * Takes the locations of both backups.
     *
     * @param logged the last revision in the shipped log after the earlier backup
     */
    LatestAfterLossException(String message, String earlier, Optional<Long> logged, String newest) {
        var input = logged.map(revision -> "until=" + revision);
        super(message, formatHint("repeat the command with " + earlier + " as the backup", input, newest));
        this.earlier = earlier;
        this.newest = newest;
        until = input;
    }

    /** Returns the hint with the complete command, if an input of the current command has the given value. */
    public String formatHintForInput(String location) {
        var arguments = SuggestedCommand.Invocation.current().arguments();
        for (var argument : arguments) {
            var prefix = argument.substring(0, argument.indexOf('=') + 1);
            if (prefix.matches("\\w+=") && argument.equals(prefix + location)) {
                var inputs = new ArrayList<>(List.of(prefix + earlier));
                // The operator's own point stays.
                var missing = until.filter(
                        _ -> arguments.stream().noneMatch(it -> it.startsWith("until=") && !it.equals("until=latest")));
                boolean hasUntil = !Collections.disjoint(arguments, RUNBOOKS_WITH_UNTIL);
                missing.filter(_ -> hasUntil).ifPresent(inputs::add);
                var command = SuggestedCommand.repeatWith(inputs.toArray(String[]::new));
                return formatHint("run " + command.inBackticks(), missing.filter(_ -> !hasUntil), newest);
            }
        }
        return hint();
    }

    /** The hint names the log, because a restore of a named backup does not ask about it. */
    private static String formatHint(String useEarlier, Optional<String> until, String newest) {
        return "to use the earlier data, " + useEarlier
                + until.map(input -> ", and in a restore add `-e " + input + "` for the writes in its log")
                        .orElse("")
                + ". To keep the new data, first run "
                + LossReport.suggestAcceptance(newest);
    }
}
