package dev.runbook.engine.runtime.plan;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.SecretMasker.OutputPolicy;
import dev.runbook.api.step.StepPlan.FileDiff;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The plan for one step on one host. If the step has no actions there, a note explains why.
 *
 * @param triggers present for a handler whose actions run only if one of these steps turns out to change its host
 * @param routineNote a further note that cannot affect a decision, so that a summary may omit it
 */
public record HostPlan(
        List<Action> actions,
        List<String> notes,
        List<FileDiff> diffs,
        Optional<List<HandlerTrigger>> triggers,
        Optional<String> routineNote) {
    /** The maximum number of actions of a step on one host, and also of its undo actions. A copied tree has two for each file. */
    public static final int MAX_ACTIONS = 100_000;

    /** The plan for a host on which the step's {@code when} condition is false. */
    static final HostPlan CONDITION_FALSE = new HostPlan(
            List.of(),
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.of("skipped: the `when` condition is false on this host"));

    public HostPlan(List<Action> actions, List<String> notes, List<FileDiff> diffs) {
        this(actions, notes, diffs, Optional.empty(), Optional.empty());
    }

    public HostPlan {
        actions = List.copyOf(actions);
        notes = List.copyOf(notes);
        diffs = List.copyOf(diffs);
    }

    /** Returns the notes, followed by the routine note. */
    public List<String> listAllNotes() {
        return Stream.concat(notes.stream(), routineNote.stream()).toList();
    }

    /** Returns the diffs that the current output may contain. */
    public List<FileDiff> listShownDiffs() {
        return OutputPolicy.current().showsFileContent() ? diffs : List.of();
    }

    /** Returns the unified diff of each changed file by path, with secrets masked. */
    public SequencedMap<String, List<String>> renderMaskedDiffs() {
        var masked = new LinkedHashMap<String, List<String>>();
        diffs.forEach(diff ->
                masked.computeIfAbsent(diff.path(), _ -> new ArrayList<>()).addAll(UnifiedDiff.render(diff)));
        return masked;
    }

    /** Returns whether the step changes a host that is in the given state, whatever the run finds there. */
    boolean isCertainToChange(PredictedHostState before) {
        var changes = actions.stream().filter(HostPlan::notifiesHandlers).toList();
        return triggers.isEmpty()
                && !changes.isEmpty()
                && (changes.stream().anyMatch(action -> action.hasEffect(Effect.RunsCommand.class))
                        || (!diffs.isEmpty() && before.hasReliableFiles()));
    }

    /** Returns whether an action notifies the handlers of its step if it changes the host. */
    public static boolean notifiesHandlers(Action action) {
        return action.countsAsChange();
    }

    /** Replaces the diffs of the selected paths by a note. */
    public HostPlan withoutDiffsOf(Predicate<String> isHidden) {
        var shown = diffs.stream().filter(diff -> !isHidden.test(diff.path())).toList();
        return shown.size() == diffs.size()
                ? this
                : new HostPlan(actions, notes, shown, triggers, routineNote)
                        .withNote(
                                "no diff is shown, because the file is private, or `no_log` or `diff: false` hides it");
    }

    /** Adds a note, unless the note is empty. */
    HostPlan withNote(String note) {
        var all = Stream.concat(notes.stream(), Stream.of(note).filter(text -> !text.isEmpty()));
        return new HostPlan(actions, all.toList(), diffs, triggers, routineNote);
    }

    HostPlan withTriggers(Optional<List<HandlerTrigger>> triggers) {
        return new HostPlan(actions, notes, diffs, triggers, routineNote);
    }

    /** Returns whether the actions, or their undo actions, are more than the journal of a host can number. */
    static boolean exceedsLimit(List<Action> actions) {
        int undos = actions.stream()
                .mapToInt(action -> action.listUndoActions().size())
                .sum();
        return Math.max(actions.size(), undos) > MAX_ACTIONS;
    }
}
