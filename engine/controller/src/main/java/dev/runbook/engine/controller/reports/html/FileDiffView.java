package dev.runbook.engine.controller.reports.html;

import dev.runbook.api.action.Effect;
import dev.runbook.engine.controller.reports.ActionRecord;
import dev.runbook.engine.controller.reports.ActionState;
import dev.runbook.engine.controller.reports.RunHistory;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/**
 * The diff of a file that a run or plan edits.
 *
 * @param hosts the hosts that have the same diff and state
 * @param state the state of the action that edits the file, or empty for a plan
 */
record FileDiffView(String path, List<String> hosts, List<DiffLine> lines, Optional<ActionState> state) {
    record DiffLine(String text) {
        String kind() {
            return switch (text.isEmpty() ? ' ' : text.charAt(0)) {
                case '+' -> "added";
                case '-' -> "removed";
                case '@' -> "hunk";
                default -> "";
            };
        }
    }

    static List<FileDiffView> of(List<RunEvent.FileEdit> edits, RunHistory history) {
        var views = new LinkedHashMap<List<Object>, FileDiffView>();
        for (var edit : edits) {
            var state = findActionState(edit, history);
            // Skip the two header lines of the unified diff, because they only repeat the file path.
            var lines = edit.diff().stream().skip(2).map(DiffLine::new).toList();
            views.computeIfAbsent(
                            List.of(edit.path(), edit.diff(), state),
                            _ -> new FileDiffView(edit.path(), new ArrayList<>(), lines, state))
                    .hosts
                    .add(edit.host());
        }
        return List.copyOf(views.values());
    }

    private static Optional<ActionState> findActionState(RunEvent.FileEdit edit, RunHistory history) {
        if (history.steps().isEmpty()) {
            return Optional.empty();
        }
        return history.getActionRecordsByHost(edit.step()).getOrDefault(edit.host(), List.of()).stream()
                .filter(record -> record.action().effects().contains(new Effect.ChangesPath(edit.path())))
                .map(ActionRecord::state)
                .findFirst();
    }

    long addedLines() {
        return lines.stream().filter(line -> line.text.startsWith("+")).count();
    }

    long removedLines() {
        return lines.stream().filter(line -> line.text.startsWith("-")).count();
    }
}
