package dev.runbook.cli.history;

import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.runtime.plan.UnifiedDiff;
import dev.runbook.etcd.objects.undelete.ObjectResult;
import dev.runbook.etcd.objects.undelete.PlannedObject;
import dev.runbook.etcd.objects.undelete.UndeletePlan;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Formats the plan and the results of {@code runbook undelete}. */
final class UndeleteOutputFormatter {
    private static final String DETAIL_INDENT = "      ";

    /** The maximum width of the object name column, so that one long name does not widen every row. */
    private static final int MAX_NAME_WIDTH = 60;

    private UndeleteOutputFormatter() {}

    static List<String> formatPlan(UndeletePlan plan) {
        var lines = new ArrayList<String>();
        lines.add("Restoring from " + plan.source() + " to " + plan.cluster() + ":");
        var omitted = new TreeMap<String, Map<String, Integer>>();
        for (var planned : plan.objects()) {
            var symbol = switch (planned.action()) {
                case CREATE -> "+";
                case OVERWRITE, REVERT, RETAIN_VOLUME, RELEASE_VOLUME, LINK_OWNERS -> "~";
                case DELETE -> "x";
                case KEEP, KEEP_DIFFERENT -> "=";
                case SKIP, OMIT -> "-";
                case BLOCKED -> "!";
            };
            if (planned.action() == PlannedObject.Action.OMIT) {
                omitted.computeIfAbsent(planned.reason(), _ -> new TreeMap<>())
                        .merge(planned.object().kind(), 1, Integer::sum);
                continue;
            }
            lines.add("  " + symbol + " " + planned.object()
                    + (planned.reason().isEmpty() ? "" : "  (" + planned.reason() + ")"));
            planned.notes().forEach(note -> lines.add(DETAIL_INDENT + note));
            if (!planned.caveat().isEmpty()) {
                lines.add(DETAIL_INDENT + "warning: " + planned.caveat());
            }
            planned.findChange()
                    .ifPresent(change ->
                            UnifiedDiff.renderUnmasked(new StepPlan.FileDiff("", change.before(), change.after()))
                                    .stream()
                                    // Skip the two file header lines of the diff.
                                    .skip(2)
                                    .forEach(line -> lines.add(DETAIL_INDENT + line)));
        }
        plan.unrecoverable()
                .forEach((object, obstacle) -> lines.add("  ! " + object + "  (" + obstacle.reason() + ")"));
        plan.unrecoverable().values().stream()
                .distinct()
                .forEach(obstacle -> lines.add("hint: " + obstacle.advice() + ". --exclude skips such objects."));
        plan.unreadable().forEach(object -> lines.add("  - " + object + " cannot be decoded"));
        omitted.forEach((reason, kinds) ->
                lines.add("These objects are omitted unless you pass --all (" + reason + "): "
                        + kinds.entrySet().stream()
                                .map(kind -> kind.getKey() + " (" + kind.getValue() + ")")
                                .collect(Collectors.joining(", "))));
        plan.warnings().forEach(warning -> lines.add("warning: " + warning));
        return lines;
    }

    static List<String> formatResults(List<ObjectResult> results) {
        int width = Math.min(
                MAX_NAME_WIDTH,
                results.stream()
                        .mapToInt(result -> result.object().length())
                        .max()
                        .orElse(1));
        var row = "%-9s  %-" + width + "s  %s";
        var lines = new ArrayList<>(List.of("", row.formatted("RESULT", "OBJECT", "REASON")));
        var counts = new EnumMap<ObjectResult.Outcome, Integer>(ObjectResult.Outcome.class);
        for (var result : results) {
            lines.add(row.formatted(formatOutcome(result.outcome()), result.object(), result.reason()));
            counts.merge(result.outcome(), 1, Integer::sum);
        }
        lines.add("");
        lines.add(counts.entrySet().stream()
                .map(count -> count.getValue() + " " + formatOutcome(count.getKey()))
                .collect(Collectors.joining(", ", "", ".")));
        if (counts.containsKey(ObjectResult.Outcome.FAILED)) {
            lines.add("hint: The objects that were restored have been kept. Fix the errors above, then run the command"
                    + " again to restore the remaining objects.");
        }
        if (counts.containsKey(ObjectResult.Outcome.NOT_READY)) {
            lines.add("hint: Run `kubectl describe` on the objects that are not ready.");
        }
        return lines;
    }

    static String formatOutcome(ObjectResult.Outcome outcome) {
        return outcome.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    static boolean areAllSuccessful(List<ObjectResult> results) {
        return results.stream().allMatch(result -> result.outcome().isSuccess());
    }
}
