package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer.StepProgress;
import dev.runbook.engine.runtime.journal.FailureReport;
import dev.runbook.engine.runtime.journal.RollbackObstacle;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.plan.RollbackLimits;
import dev.runbook.engine.transport.NodeJournal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Reconstructs a run's lost local journal from the journals on the hosts. If any host has started a step, then every
 * host must have passed the last synchronization barrier before that step. The outcome of an action remains unknown if
 * no host has recorded it.
 */
final class ReconstructedJournal {
    static final String COMMIT_NOTE = "commit";

    /**
     * The journal note that cancels a commit record that did not reach every host. It does not imply a rollback, because
     * the run may stop instead, and a resumed run may then commit again.
     */
    static final String COMMIT_REVOKED_NOTE = "commit revoked";

    /** The journal note that is written before a rollback starts, if the undo actions may reach only some hosts. */
    static final String ROLLBACK_NOTE = "rollback";

    /** The prefix of a journal note that records a step's index and start time. */
    private static final String STEP_START_NOTE_PREFIX = "began ";

    private final RunPlan plan;
    private final List<String> hosts;
    private final Map<String, NodeJournal> journals;

    /** For each host, the records of the latest attempt that the host itself has recorded. */
    private final Map<String, NodeJournal> journalsOfOwnAttempt;

    private final long attempt;
    private final Instant at;

    /** Prepares to reconstruct the run's journal for all of its hosts, using the reachable hosts' journals. */
    ReconstructedJournal(RunPlan plan, List<String> hosts, Map<String, NodeJournal> journals, Instant at) {
        this.plan = plan;
        this.hosts = List.copyOf(hosts);
        this.attempt = RunProgressJournalEntries.findLatestAttempt(journals.values());
        this.journals = RunProgressJournalEntries.dropEarlierAttempts(journals, attempt);
        this.journalsOfOwnAttempt = new HashMap<>(journals);
        journalsOfOwnAttempt.replaceAll((_, journal) -> RunProgressJournalEntries.dropEarlierAttempts(journal));
        this.at = at;
    }

    /** Whether a run is committed, according to the journals on the hosts. */
    enum CommitStatus {
        NO,
        /** The commit has started, but a host lacks the commit record or has revoked it. */
        BEGUN,
        YES,
        /** Every reachable host has the run's commit record, but the state of the unreachable hosts is unknown. */
        UNKNOWN
    }

    CommitStatus determineCommitStatus() {
        long commitRecords = journals.values().stream()
                .filter(ReconstructedJournal::containsCommit)
                .count();
        if (hasRollbackStarted() || commitRecords == 0) {
            // Even a revoked record proves that the run has reached its commit step.
            return hasEntryWithText(COMMIT_NOTE) ? CommitStatus.BEGUN : CommitStatus.NO;
        }
        if (findLastStartedStep() > findCommitStep() || commitRecords == hosts.size()) {
            return CommitStatus.YES;
        }
        return commitRecords == journals.size() ? CommitStatus.UNKNOWN : CommitStatus.BEGUN;
    }

    /** Infers from the steps around a step whether it has run. A step on the controller leaves no record of its own. */
    StepProgress determineProgress(RunPlan.Step step) {
        var commit = determineCommitStatus();
        int reached = findReachedStep(commit);
        if (step.index() >= plan.countForwardSteps() || plan.isSuperseded(step.index()) || attempt > 1) {
            return StepProgress.UNKNOWN;
        }
        if (step.index() < findLastBarrier(reached)) {
            return step.triggers().isEmpty() ? StepProgress.FINISHED : StepProgress.UNKNOWN;
        }
        if (step.index() > findCommitStep()) {
            // A committed run continues without the hosts that it loses, so a missing record proves nothing.
            boolean isUncommitted = !journals.isEmpty() && (commit == CommitStatus.NO || commit == CommitStatus.BEGUN);
            return isUncommitted ? StepProgress.NOT_STARTED : StepProgress.UNKNOWN;
        }
        boolean awaitsEarlierStep = plan.steps().stream()
                .filter(earlier ->
                        earlier.index() >= findLastBarrier(reached) && earlier.index() < findLastBarrier(step.index()))
                .filter(earlier -> !earlier.toleratesFailure()
                        && earlier.triggers().isEmpty()
                        && !plan.isSuperseded(earlier.index()))
                .anyMatch(earlier -> journals.entrySet().stream()
                        .anyMatch(host ->
                                NodeJournalReconciler.hasIncompleteAction(earlier, host.getKey(), host.getValue())));
        return awaitsEarlierStep ? StepProgress.NOT_STARTED : StepProgress.UNKNOWN;
    }

    /**
     * Returns how a host's own journal contradicts the progress that the other journals claim, if it does. Otherwise,
     * root on one host could make the run skip steps on another host, or undo steps that never ran there.
     */
    Optional<String> findContradiction(String host) {
        var journal = journals.get(host);
        if (journal == null) {
            return Optional.empty();
        }
        var commit = determineCommitStatus();
        if (commit == CommitStatus.YES && !containsCommit(journal)) {
            return Optional.of(
                    "another host's journal shows that the run is committed, but this host has no commit record");
        }
        int lastOnHost = findLastStepWithAction(journal);
        if (commit != CommitStatus.YES && commit != CommitStatus.UNKNOWN && lastOnHost > findCommitStep()) {
            return Optional.of(
                    "this host has executed steps after the commit, but another host's journal denies the commit");
        }
        var ownRecords = Objects.requireNonNull(journalsOfOwnAttempt.get(host));
        // A retry follows a complete rollback to the checkpoint.
        if (RunProgressJournalEntries.findLatestAttempt(List.of(ownRecords)) != attempt
                && hasChangeAfterCheckpoint(host)) {
            return Optional.of("another host's journal shows that the run was rolled back and retried, but this host"
                    + " still has changes from before that retry");
        }
        int completed = Math.min(findLastBarrier(findLastStartedStep()), findCommitStep());
        int confirmed = Math.max(lastOnHost, findLastCheckpointSeenBy(host));
        return plan.steps().stream()
                .filter(step -> step.index() > confirmed && step.index() < completed)
                .filter(step -> !step.toleratesFailure() && !plan.isSuperseded(step.index()))
                .filter(step -> step.triggersOn(host).isEmpty())
                .filter(step -> step.actionsOn(host).stream().anyMatch(ReconstructedJournal::isAlwaysRecorded))
                .findFirst()
                .map(step -> "another host's journal shows that " + step.describe()
                        + " has finished, but this host never started that step");
    }

    /** Returns whether a host's own journal shows a change after the run's last checkpoint that has not been undone. */
    private boolean hasChangeAfterCheckpoint(String host) {
        var journal = Objects.requireNonNull(journalsOfOwnAttempt.get(host));
        // These notes prove that the rollback is complete, even if some undo actions have left no record.
        boolean isRolledBack = journal.hasEntryWithText(RunProgressJournalEntries.PAUSED)
                || journal.hasEntryWithText(RunProgressJournalEntries.PARTLY_APPLIED);
        int lastKept = isRolledBack ? findLastCheckpointSeenBy(host) : Integer.MAX_VALUE;
        int checkpoint = findLastValidCheckpoint();
        return plan.steps().stream()
                .filter(step -> step.index() > checkpoint && step.index() <= lastKept)
                .anyMatch(step -> NodeJournalReconciler.hasActionToUndo(step, host, journal));
    }

    /** The steps before a checkpoint may have run in an earlier attempt, which only the host's own journal can confirm. */
    private int findLastCheckpointSeenBy(String host) {
        var journal = Objects.requireNonNull(journalsOfOwnAttempt.get(host));
        int seen = Math.max(findLastStepWithAction(journal), RunProgressJournalEntries.findLastStep(List.of(journal)));
        return findLastCheckpointUpTo(Math.min(seen, findFirstCheckpointCrossedByRollback(List.of(journal)) - 1));
    }

    /** Returns the last checkpoint that the run has reached and that no rollback has crossed, or -1 if there is none. */
    private int findLastValidCheckpoint() {
        return findLastCheckpointUpTo(
                Math.min(findLastStartedStep(), findFirstCheckpointCrossedByRollback(journals.values()) - 1));
    }

    private int findLastCheckpointUpTo(int lastStep) {
        return plan.steps().stream()
                .filter(step -> step.isCheckpoint() && step.index() <= lastStep && !plan.isSuperseded(step.index()))
                .mapToInt(RunPlan.Step::index)
                .max()
                .orElse(-1);
    }

    /** Returns whether a host records the action. An upload leaves no record if the file is already there. */
    static boolean isAlwaysRecorded(Action action) {
        return action.hasEffectToUndo() && !action.isTransfer();
    }

    /** Ignores cleanup steps, which do not prove that earlier steps have finished. */
    private int findLastStepWithAction(NodeJournal journal) {
        int limit = plan.hasLastStage() ? Integer.MAX_VALUE : plan.countForwardSteps();
        return streamStepsWithAction(journal).filter(step -> step < limit).max().orElse(-1);
    }

    /** Returns whether a host has executed a step that the plan does not have. */
    static boolean hasActionBeyond(RunPlan plan, NodeJournal journal) {
        return streamStepsWithAction(journal)
                .anyMatch(step -> step >= plan.steps().size());
    }

    private static IntStream streamStepsWithAction(NodeJournal journal) {
        return journal.listActionRecords().stream()
                .filter(record -> !ActionSequenceNumbers.isUndo(record.number()))
                .mapToInt(record -> ActionSequenceNumbers.toStepIndex(record.number()));
    }

    /**
     * Returns whether a step counts as started once the hosts have its stage, which saves the request for its start note.
     * A checkpoint and a commit are excluded, because their start has an effect.
     */
    static boolean isAnnouncedByItsStage(RunPlan plan, RunPlan.Step step) {
        return step.index() > 0
                && step.index() == plan.findNewestForwardStage().firstStep()
                && !step.isCheckpoint()
                && !step.commits();
    }

    /**
     * Returns a journal note with the start time of the step that begins the API downtime. A process that takes over
     * the run needs this time.
     */
    static Optional<String> createDowntimeStartEntry(RunPlan.Step step, Instant at) {
        return step.roles().contains(StepExecutionRole.BEGINS_OUTAGE)
                ? Optional.of(STEP_START_NOTE_PREFIX + step.index() + " " + at)
                : Optional.empty();
    }

    private Instant resolveStepStartTime(RunPlan.Step step) {
        var note = STEP_START_NOTE_PREFIX + step.index() + " ";
        return journals.values().stream()
                .flatMap(journal -> journal.listNotes().stream())
                .filter(text -> text.startsWith(note))
                .map(text -> Instant.parse(text.substring(note.length())))
                .min(Comparator.naturalOrder())
                .orElse(at);
    }

    /**
     * Returns the events that follow the run's start and plan records. Must not be called if the commit status is
     * {@link CommitStatus#UNKNOWN}.
     */
    List<RunEvent> reconstructEvents() {
        var commit = determineCommitStatus();
        var events = new ArrayList<RunEvent>();
        if (attempt > 1) {
            events.add(new RunEvent.RetryBegan(at, attempt));
        }
        int reached = findReachedStep(commit);
        // Leave out a checkpoint that a rollback has crossed, so that the steps on both sides of it are undone.
        int crossed = findFirstCheckpointCrossedByRollback(journals.values());
        var startedSteps = plan.steps().stream()
                .filter(step -> step.index() <= reached)
                .filter(step -> !step.isCheckpoint() || (step.index() < crossed && !plan.isSuperseded(step.index())))
                .toList();
        for (var step : startedSteps) {
            if (step.commits()) {
                events.add(new RunEvent.CommitBegan(at, step.index()));
                if (commit == CommitStatus.YES) {
                    events.add(new RunEvent.RunCommitted(at, step.index()));
                }
                continue;
            }
            events.add(step.toWriteAheadEvent(resolveStepStartTime(step)));
            boolean barrier = step.index() < findLastBarrier(reached)
                    && !plan.isSuperseded(step.index())
                    && (commit != CommitStatus.YES || step.index() < findCommitStep());
            if (barrier && journals.keySet().stream().noneMatch(host -> hasStoppedInStep(host, step))) {
                addCompletionEvents(step, events);
            }
        }
        boolean hasCleanupStage = plan.stages().getLast().kind() == RunPlan.StageKind.CLEANUP;
        if (hasCleanupStage || hasCurrentNote(RunProgressJournalEntries.FAILED)) {
            events.add(createFailureEvent(/* awaitsCleanup= */ true));
            for (var cleanup :
                    plan.steps().subList(plan.countForwardSteps(), plan.steps().size())) {
                events.add(cleanup.toWriteAheadEvent(at));
            }
        }
        if (hasRollbackStarted()) {
            events.add(new RunEvent.RollbackBegan(
                    at,
                    new StopCause.StopRequested(
                            "an earlier controller started the rollback, according to the journals on the hosts")));
            startedSteps.reversed().stream()
                    .filter(step -> !step.commits())
                    .takeWhile(step -> !step.isCheckpoint())
                    .forEach(step -> events.add(new RunEvent.StepUndoBegan(
                            at, step.index(), List.copyOf(step.actions().keySet()))));
        }
        return events;
    }

    private int findReachedStep(CommitStatus commit) {
        return commit == CommitStatus.NO ? findLastStartedStep() : Math.max(findLastStartedStep(), findCommitStep());
    }

    private RunEvent.RunFailed createFailureEvent(boolean awaitsCleanup) {
        var report = new FailureReport(
                List.of(), plan.stages().getLast().resultsLength(), awaitsCleanup, false, Map.of(), Optional.empty());
        var cause = new StopCause.StopRequested(
                "the run failed under an earlier controller, according to the journals on the hosts");
        return new RunEvent.RunFailed(at, cause, plan.stages().size(), report, List.of());
    }

    private boolean hasCurrentNote(String note) {
        return journals.values().stream().anyMatch(journal -> RunProgressJournalEntries.hasCurrentNote(journal, note));
    }

    /**
     * Returns the events that end a stopped run. The note of a host counts only if the records confirm that the run could
     * not roll back, or if every reachable host has that note.
     */
    List<RunEvent> reconstructStop(RunState state) {
        if (!hasCurrentNote(RunProgressJournalEntries.STOPPED)
                || hasRollbackStarted()
                || RunDecision.findStepMode(state) == RunDecision.StepMode.COMMITTED) {
            return List.of();
        }
        var failure = createFailureEvent(/* awaitsCleanup= */ false);
        if (RollbackObstacle.find(state).isEmpty()) {
            if (state.steps().isEmpty() || !journals.values().stream().allMatch(ReconstructedJournal::hasStopNote)) {
                return List.of();
            }
            // Only the check of a new login stops a run that could roll back, and it leaves no record.
            var cause = new StopCause.LoginFailed(
                    Map.of(), Optional.of("an earlier controller has stopped the run at the check of a new login"));
            failure = new RunEvent.RunFailed(at, cause, failure.stageCount(), failure.report(), List.of());
        }
        return List.of(failure, new RunEvent.RunEnded(at, RunEvent.ExitState.STOPPED));
    }

    private static boolean hasStopNote(NodeJournal journal) {
        return RunProgressJournalEntries.hasCurrentNote(journal, RunProgressJournalEntries.STOPPED);
    }

    /** Returns whether a host's own journal ends with an incomplete step, whatever the other hosts claim. */
    private boolean hasStoppedInStep(String host, RunPlan.Step step) {
        var journal = Objects.requireNonNull(journals.get(host));
        return findLastStepWithAction(journal) == step.index()
                && RunProgressJournalEntries.findLastStep(List.of(journal)) <= step.index()
                && !journal.hasEntryWithText(COMMIT_NOTE)
                && !step.toleratesFailure()
                && step.triggersOn(host).isEmpty()
                && NodeJournalReconciler.hasIncompleteAction(step, host, journal);
    }

    /**
     * Returns the end event of a run that is paused at a checkpoint or was ended there. The note of one host counts only
     * if the run has reached a checkpoint and no host has anything to undo.
     */
    Optional<RunEvent> findRunEndEventAtCheckpoint() {
        boolean isAtCheckpoint =
                findLastValidCheckpoint() >= 0 && journals.keySet().stream().noneMatch(this::hasChangeAfterCheckpoint);
        if ((isAtCheckpoint && hasEntryWithText(RunProgressJournalEntries.PARTLY_APPLIED))
                || (journals.keySet().containsAll(hosts)
                        && journals.values().stream()
                                .allMatch(journal ->
                                        journal.hasEntryWithText(RunProgressJournalEntries.PARTLY_APPLIED)))) {
            return Optional.of(new RunEvent.RunEnded(at, RunEvent.ExitState.PARTLY_APPLIED));
        }
        return isAtCheckpoint && hasEntryWithText(RunProgressJournalEntries.PAUSED)
                ? Optional.of(new RunEvent.RunEnded(at, RunEvent.ExitState.PAUSED))
                : Optional.empty();
    }

    private boolean hasEntryWithText(String text) {
        return journals.values().stream().anyMatch(journal -> journal.hasEntryWithText(text));
    }

    /**
     * Returns the first step that a host may not have finished although the given step has started. A host gets a stage
     * only after every host has finished the earlier stages. The later steps of a task may start after a failure.
     */
    private int findLastBarrier(int step) {
        int barrier = step;
        if (step >= 0 && step < plan.steps().size()) {
            barrier = plan.steps().get(step).barrier().orElse(step);
            if (plan.steps().get(barrier).roles().contains(RollbackLimits.CONTINUES_TASK)) {
                return findLastBarrier(barrier - 1);
            }
        }
        return Math.max(barrier, plan.findNewestForwardStage().firstStep());
    }

    private void addCompletionEvents(RunPlan.Step step, List<RunEvent> events) {
        // A judged step may have failed, so only the records on its hosts can tell the results.
        var succeeded = step.roles().contains(RunPlan.JUDGED) ? Map.<String, List<Action>>of() : step.actions();
        succeeded.forEach((host, actions) -> {
            for (int index = 0; index < actions.size(); index++) {
                var journal = journals.get(host);
                boolean alreadyDone = actions.get(index).direction().appliesToNormalRun()
                        && journal != null
                        && NodeJournalReconciler.wasActionNoOp(step, host, index, journal);
                events.add(new RunEvent.ActionEnded(
                        resolveStepStartTime(step),
                        step.index(),
                        host,
                        index,
                        alreadyDone
                                ? new ActionResult.UnchangedResult(Duration.ZERO)
                                : new ActionResult.SuccessResult(Duration.ZERO)));
            }
        });
        events.add(new RunEvent.StepEnded(at, step.index()));
    }

    private boolean hasRollbackStarted() {
        return journals.values().stream().anyMatch(ReconstructedJournal::containsRollbackStart);
    }

    /** Returns whether a host's journal has a commit record that has not been revoked. */
    static boolean containsCommit(NodeJournal journal) {
        return journal.hasNoteAfter(COMMIT_NOTE, COMMIT_REVOKED_NOTE);
    }

    /** Returns whether a host's journal shows that the run no longer goes forward. */
    static boolean containsFailure(NodeJournal journal) {
        return containsRollbackStart(journal)
                || RunProgressJournalEntries.hasCurrentNote(journal, RunProgressJournalEntries.FAILED)
                || hasStopNote(journal);
    }

    static boolean containsRollbackStart(NodeJournal journal) {
        return journal.hasEntryWithText(ROLLBACK_NOTE)
                || journal.hasEntryWithText(RunProgressJournalEntries.PAUSED)
                || journal.listActionRecords().stream()
                        .anyMatch(record -> ActionSequenceNumbers.isUndo(record.number()));
    }

    /** Returns the index of the last step that is recorded in any host's journal, or -1 if there is none. */
    private int findLastStartedStep() {
        int lastWithAction = journals.values().stream()
                .mapToInt(this::findLastStepWithAction)
                .max()
                .orElse(-1);
        int first = plan.findNewestForwardStage().firstStep();
        boolean isAnnounced = first < plan.countForwardSteps()
                && isAnnouncedByItsStage(plan, plan.steps().get(first));
        int lastRecorded = Math.max(lastWithAction, RunProgressJournalEntries.findLastStep(journals.values()));
        return Math.max(lastRecorded, isAnnounced ? first : first - 1);
    }

    /**
     * Returns the first checkpoint whose preceding steps a rollback has started to undo. This can happen after a
     * takeover, if the only host that recorded the checkpoint was unreachable.
     */
    private int findFirstCheckpointCrossedByRollback(Collection<NodeJournal> hostJournals) {
        int firstUndone = hostJournals.stream()
                .flatMap(journal -> journal.listActionRecords().stream())
                .filter(record -> ActionSequenceNumbers.isUndo(record.number()))
                .mapToInt(record -> ActionSequenceNumbers.toUndoStepIndex(record.number()))
                .min()
                .orElse(Integer.MAX_VALUE);
        return plan.steps().stream()
                .filter(step -> step.isCheckpoint() && step.index() > firstUndone)
                .mapToInt(RunPlan.Step::index)
                .findFirst()
                .orElse(Integer.MAX_VALUE);
    }

    private int findCommitStep() {
        return plan.steps().stream()
                .filter(RunPlan.Step::commits)
                .mapToInt(RunPlan.Step::index)
                .findFirst()
                .orElse(Integer.MAX_VALUE);
    }
}
