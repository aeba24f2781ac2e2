package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import dev.runbook.engine.runtime.journal.StepState;
import dev.runbook.engine.transport.NodeJournal;
import dev.runbook.engine.transport.NodeJournalEntry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Uses the journals on the hosts to determine the outcome of actions that have no recorded local result. */
final class NodeJournalReconciler {
    private final Map<String, NodeJournal> journals;

    /** Creates a view of the host journals that ignores records from earlier attempts of the run. */
    NodeJournalReconciler(Map<String, NodeJournal> journals, long attempt) {
        this.journals = RunProgressJournalEntries.dropEarlierAttempts(journals, attempt);
    }

    /** Finds a host that rebooted after the run changed it, and that has therefore lost the run's in-memory state. */
    Optional<StopCause> findRebootedHost(RunState state) {
        return journals.entrySet().stream()
                .filter(each -> each.getValue().rebooted())
                .flatMap(each -> RollbackOrder.listWork(state).stream()
                        .filter(undo -> undo.host().equals(each.getKey()))
                        .map(undo -> (StopCause) new StopCause.HostLost(
                                undo.number(),
                                undo.step().name(),
                                each.getKey(),
                                "the host has rebooted, and the run's in-memory state was lost")))
                .findFirst();
    }

    /**
     * Returns the hosts that have executed a step that the state lacks, or that have begun a rollback although the run
     * is about to go forward. This happens after a takeover that could not reach those hosts.
     */
    List<String> findHostsAheadOf(RunState state, boolean isRollback) {
        var unknownSteps = state.listPlannedSteps().stream()
                .filter(step -> !state.steps().containsKey(step.index()))
                .toList();
        return journals.entrySet().stream()
                .filter(each -> (!isRollback && ReconstructedJournal.containsFailure(each.getValue()))
                        || hasExecutedUnknownStage(state, each.getValue())
                        || unknownSteps.stream()
                                .anyMatch(step -> hasActionToUndo(step, each.getKey(), each.getValue())
                                        || (!isRollback
                                                && hasBegunUnannouncedCommand(step, each.getKey(), each.getValue()))))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Only its own host may know of a command with {@code changed_when: false}, which a resume must not repeat. */
    private static boolean hasBegunUnannouncedCommand(RunPlan.Step step, String host, NodeJournal journal) {
        var actions = step.actionsOn(host);
        for (int index = 0; index < actions.size(); index++) {
            if (actions.get(index).isDeclaredUnchanged()
                    && findStatus(step, host, index, journal) != ActionStatus.NOT_STARTED) {
                return true;
            }
        }
        return false;
    }

    /** A takeover may leave out a cleanup stage, but no forward stage that has started. */
    private static boolean hasExecutedUnknownStage(RunState state, NodeJournal journal) {
        return state.plan().isPresent()
                && !state.plan().get().hasLastStage()
                && ReconstructedJournal.hasActionBeyond(state.plan().get(), journal)
                && !ReconstructedJournal.containsFailure(journal);
    }

    /** Returns an event for each action with an unknown outcome that the host's journal can resolve. */
    List<RunEvent> resolveInDoubtActions(RunState state, Instant at) {
        var events = new ArrayList<RunEvent>();
        state.stepsAfterLastCheckpoint()
                .forEach((number, step) -> journals.forEach((host, journal) -> {
                    if (journal.records().isEmpty() && hasRunChangedHost(state, host)) {
                        // The host's journal was lost, so a missing record does not prove that the action never ran.
                        return;
                    }
                    for (int index = 0; index < step.actionsOn(host).size(); index++) {
                        var resolvedStatus = isWronglyAssumedDone(state, number, host, index, journal)
                                ? Optional.of(ActionStatus.ALREADY_DONE)
                                : resolveActionStatus(step, host, index, number, journal);
                        if (resolvedStatus.isPresent()) {
                            events.add(new RunEvent.InDoubtResolved(
                                    at, number, host, index, resolvedStatus.get(), "the journal on " + host));
                        }
                    }
                    for (int index : listCompletedRestartActions(number, step, host, journal)) {
                        events.add(new RunEvent.InDoubtResolved(
                                at, number, host, index, ActionStatus.UNDONE, "the journal on " + host));
                    }
                }));
        return events;
    }

    /** A takeover assumes that a host that it cannot reach has executed every action of the completed steps. */
    private static boolean isWronglyAssumedDone(RunState state, int step, String host, int index, NodeJournal journal) {
        return state.getStep(step).status(host, index) == ActionStatus.DONE
                && state.plan()
                        .map(plan -> plan.steps().get(step))
                        .filter(planned -> ReconstructedJournal.isAlwaysRecorded(
                                        planned.actionsOn(host).get(index))
                                && wasActionNoOp(planned, host, index, journal))
                        .isPresent();
    }

    /**
     * Returns the state of a finished run with the results that a host has recorded. After a takeover, the state may lack the results of an unreachable host, and those from before a retry.
     */
    static RunState adoptRecordedResults(RunState state, String host, NodeJournal journal) {
        var steps = new TreeMap<>(state.steps());
        steps.replaceAll((number, step) -> {
            var records = RunProgressJournalEntries.dropEarlierAttemptsOfStep(journal, number);
            var actions = step.actionsOn(host);
            var adopted = step;
            for (int index = 0; index < actions.size(); index++) {
                if (ReconstructedJournal.isAlwaysRecorded(actions.get(index))) {
                    var status = findExecutionStatus(
                            records, ActionSequenceNumbers.computeActionSequenceNumber(number, actions, index));
                    adopted = adopted.withStatus(host, index, status.orElse(step.status(host, index)));
                }
            }
            return adopted;
        });
        return journal.records().isEmpty() ? state : state.withSteps(steps);
    }

    private static boolean hasRunChangedHost(RunState state, String host) {
        return state.stepsAfterLastCheckpoint().values().stream()
                .anyMatch(step -> step.hasAction(
                        host, (action, status) -> StaleCheckFinder.isChange(action) && status == ActionStatus.DONE));
    }

    private static Optional<ActionStatus> resolveActionStatus(
            StepState step, String host, int index, int number, NodeJournal journal) {
        var known = step.status(host, index);
        if (!known.hasBegun()) {
            return Optional.empty();
        }
        var actions = step.actionsOn(host);
        var action = actions.get(index);
        var executed = Optional.<ActionStatus>empty();
        if (known == ActionStatus.IN_DOUBT && StaleCheckFinder.isChange(action)) {
            boolean toleratesFailure = step.roles().contains(StepExecutionRole.CONTINUES_AFTER_FAILURE);
            executed = findExecutionStatus(
                            journal, ActionSequenceNumbers.computeActionSequenceNumber(number, actions, index))
                    .filter(status -> !isPossiblyPartialUpload(action, status))
                    .map(status -> status == ActionStatus.FAILED && toleratesFailure ? ActionStatus.DONE : status);
        }
        // An action that has changed nothing must not count as undone, because that would call for a restart.
        return executed.orElse(known).hasBegun() && hasCompletedUndo(actions, index, number, step.roles(), journal)
                ? Optional.of(ActionStatus.UNDONE)
                : executed;
    }

    /** Returns whether a host's journal shows that an action of the step has started and has not been undone. */
    static boolean hasActionToUndo(RunPlan.Step step, String host, NodeJournal journal) {
        var actions = step.actionsOn(host);
        return IntStream.range(0, actions.size())
                .filter(index -> actions.get(index).hasEffectToUndo()
                        && !(actions.get(index).rollbackStrategy() instanceof RollbackStrategy.PermanentChange))
                .anyMatch(index ->
                        findStatus(step, host, index, journal).hasBegun() && !isUndone(step, host, index, journal));
    }

    /** Returns whether a host's journal lacks the success of an action that the host always records. */
    static boolean hasIncompleteAction(RunPlan.Step step, String host, NodeJournal journal) {
        var actions = step.actionsOn(host);
        return IntStream.range(0, actions.size())
                .filter(index -> ReconstructedJournal.isAlwaysRecorded(actions.get(index)))
                .mapToObj(index -> findStatus(step, host, index, journal))
                .anyMatch(status -> !status.hasSucceeded());
    }

    /** Returns whether a host's journal shows that an action has changed the host and has not been undone. */
    static boolean isInEffect(RunPlan.Step step, String host, int index, NodeJournal journal) {
        return findStatus(step, host, index, journal) == ActionStatus.DONE && !isUndone(step, host, index, journal);
    }

    private static ActionStatus findStatus(RunPlan.Step step, String host, int index, NodeJournal journal) {
        long number = ActionSequenceNumbers.computeActionSequenceNumber(step.index(), step.actionsOn(host), index);
        return findExecutionStatus(journal, number).orElse(ActionStatus.IN_DOUBT);
    }

    private static boolean isUndone(RunPlan.Step step, String host, int index, NodeJournal journal) {
        return hasCompletedUndo(step.actionsOn(host), index, step.index(), step.roles(), journal);
    }

    /** Returns whether a host's journal shows that a step has begun a change, with or without an undo, that may remain. */
    static boolean hasChangeInEffect(RunPlan.Step step, String host, NodeJournal journal) {
        var actions = step.actionsOn(host);
        for (int index = 0; index < actions.size(); index++) {
            if (actions.get(index).countsAsChange()
                    && !actions.get(index).isDeclaredUnchanged()
                    && findStatus(step, host, index, journal).hasBegun()
                    && !isUndone(step, host, index, journal)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a file may have been partially uploaded. A host only records completed uploads. */
    private static boolean isPossiblyPartialUpload(Action action, ActionStatus status) {
        return action.hasEffect(Effect.ReceivesFile.class) && status == ActionStatus.NOT_STARTED;
    }

    /**
     * Returns whether the host's journal shows that the action was undone. A host runs undo actions one at a time, so
     * the start of one undo action implies that all earlier ones have completed, unless they were postponed.
     */
    private static boolean hasCompletedUndo(
            List<Action> actions, int index, int step, Set<StepExecutionRole> roles, NodeJournal journal) {
        var undos = StepRollbackActions.listAllPossibleUndoActions(actions);
        // A cleanup step runs after the undo of earlier steps.
        boolean isInOrder = !roles.contains(RunPlan.CLEANUP)
                && (!journal.hasEntryWithText(UndoPostponement.JOURNAL_NOTE)
                        || !UndoPostponement.STARTS_AND_WAITS.postpones(undos, index));
        var last = undos.stream()
                .filter(item -> item.index() == index)
                .map(item -> ActionSequenceNumbers.computeUndoSequenceNumber(step, item))
                .reduce((_, next) -> next);
        return last.filter(number -> (isInOrder && hasRollbackMovedPastAction(journal, step, number))
                        || hasCompleted(findRecords(journal, number)))
                .isPresent();
    }

    private static boolean hasRollbackMovedPastAction(NodeJournal journal, int step, long number) {
        return journal.listActionRecords().stream()
                .filter(record -> ActionSequenceNumbers.isUndo(record.number()))
                .map(record -> ActionSequenceNumbers.toBaseSequenceNumber(record.number()))
                .anyMatch(startedNumber -> ActionSequenceNumbers.toUndoStepIndex(startedNumber) < step
                        || (ActionSequenceNumbers.toUndoStepIndex(startedNumber) == step && startedNumber > number));
    }

    /**
     * Returns the indexes of the actions of a step's restart that only the host knows to be complete. A restart does not
     * run in the turn of its step, so it needs its own records. A health check leaves no record, but the host begins
     * another action only after the check has passed.
     */
    private static List<Integer> listCompletedRestartActions(
            int number, StepState step, String host, NodeJournal journal) {
        var restart = StepActivity.of(step.actionsOn(host), step.roles()).listRestartActions();
        var numbers = new ArrayList<Long>();
        for (var undo : restart) {
            if (step.status(host, undo.index()) == ActionStatus.FAILED) {
                return List.of();
            }
            if (!undo.isWait()) {
                numbers.add(ActionSequenceNumbers.computeUndoSequenceNumber(number, undo));
            }
        }
        if (numbers.isEmpty() || !hasCompleted(findRecords(journal, numbers.getLast()))) {
            return List.of();
        }
        boolean hasMovedOn = false;
        for (var record : journal.listActionRecords().reversed()) {
            long recorded = ActionSequenceNumbers.toBaseSequenceNumber(record.number());
            if (recorded == numbers.getLast()) {
                break;
            } else if (numbers.contains(recorded)) {
                // The restart has begun again.
                return List.of();
            }
            hasMovedOn = true;
        }
        var completed = new ArrayList<Integer>();
        for (var undo : restart) {
            if ((hasMovedOn || !undo.isWait()) && step.status(host, undo.index()) != ActionStatus.UNDONE) {
                completed.add(undo.index());
            }
        }
        return List.copyOf(completed);
    }

    static boolean hasCompleted(List<NodeJournalEntry> actionRecords) {
        return !actionRecords.isEmpty()
                && switch (actionRecords.getLast().kind()) {
                    case DONE, ALREADY -> true;
                    case STARTED, REFUSED, FAILED, NOTE -> false;
                };
    }

    private static Optional<ActionStatus> findExecutionStatus(NodeJournal journal, long number) {
        var actionRecords = findRecords(journal, number);
        if (actionRecords.isEmpty()) {
            return Optional.of(ActionStatus.NOT_STARTED);
        }
        return switch (actionRecords.getLast().kind()) {
            case DONE -> Optional.of(ActionStatus.DONE);
            case ALREADY -> Optional.of(wasActionNoOp(actionRecords) ? ActionStatus.ALREADY_DONE : ActionStatus.DONE);
            case REFUSED -> countAttempts(actionRecords) > 1 ? Optional.empty() : Optional.of(ActionStatus.NOT_STARTED);
            case FAILED -> Optional.of(ActionStatus.FAILED);
            case STARTED ->
                deriveStatusFromExitCode(journal, actionRecords.getLast().number());
            case NOTE ->
                throw new IllegalStateException(
                        "internal error: the host's journal contains a note where the status of an action was"
                                + " expected");
        };
    }

    /** Returns the records of an action in a host's journal, including those from before the run was resumed. */
    static List<NodeJournalEntry> findRecords(NodeJournal journal, long number) {
        return journal.listActionRecords().stream()
                .filter(record -> ActionSequenceNumbers.toBaseSequenceNumber(record.number()) == number)
                .toList();
    }

    /**
     * Returns whether an action's first attempt found nothing to change. Later attempts do not count, because they may
     * see the change that the first attempt made.
     */
    static boolean wasActionNoOp(List<NodeJournalEntry> actionRecords) {
        return !actionRecords.isEmpty()
                && actionRecords.getLast().kind() == NodeJournalEntry.EntryType.ALREADY
                && countAttempts(actionRecords) == 1;
    }

    /** Returns whether an action found nothing to change or was skipped. A skipped action leaves no record. */
    static boolean wasActionNoOp(RunPlan.Step step, String host, int index, NodeJournal journal) {
        var records = findRecords(
                journal, ActionSequenceNumbers.computeActionSequenceNumber(step.index(), step.actionsOn(host), index));
        return wasActionNoOp(records)
                || (records.isEmpty() && !step.triggersOn(host).isEmpty());
    }

    private static long countAttempts(List<NodeJournalEntry> actionRecords) {
        return actionRecords.stream()
                .filter(record -> record.kind() == NodeJournalEntry.EntryType.STARTED)
                .count();
    }

    /**
     * Derives an action's status from the exit status of its command. The command records the exit status itself,
     * because it can outlive the shell session.
     */
    private static Optional<ActionStatus> deriveStatusFromExitCode(NodeJournal journal, long number) {
        return Optional.ofNullable(journal.exitStatuses().get(number))
                .map(status -> status == 0 ? ActionStatus.DONE : ActionStatus.FAILED);
    }

    /** Returns the sequence number of the action's command if that command is still running on the host. */
    Optional<Long> findRunningCommand(String host, long number, Action action) {
        var journal = journals.get(host);
        return journal == null
                        || !action.hasEffect(Effect.RunsCommand.class)
                        || journal.running().isEmpty()
                ? Optional.empty()
                : Optional.of(journal.running().getAsLong())
                        .filter(live -> ActionSequenceNumbers.toBaseSequenceNumber(live) == number);
    }

    /** Returns the hosts on which a command of the run is still running. */
    List<String> listHostsWithRunningCommand() {
        var hosts = new ArrayList<>(journals.keySet());
        hosts.removeIf(
                host -> Objects.requireNonNull(journals.get(host)).running().isEmpty());
        return hosts;
    }

    /** Returns the number under which a host has last executed an action. A repetition has a higher number. */
    long findLatestNumber(String host, long baseNumber) {
        var journal = journals.get(host);
        if (journal == null) {
            return baseNumber;
        }
        var numbers = new ArrayList<>(journal.exitStatuses().keySet());
        numbers.removeIf(number -> ActionSequenceNumbers.toBaseSequenceNumber(number) != baseNumber);
        findRecords(journal, baseNumber).forEach(record -> numbers.add(record.number()));
        return numbers.isEmpty() ? baseNumber : Collections.max(numbers);
    }
}
