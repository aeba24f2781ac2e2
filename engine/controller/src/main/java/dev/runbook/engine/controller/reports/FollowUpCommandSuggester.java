package dev.runbook.engine.controller.reports;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.runtime.execute.PendingRollbackHostFinder;
import dev.runbook.engine.runtime.execute.RevertScheduler;
import dev.runbook.engine.runtime.execute.RunDecision;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Suggests the next CLI commands for a run, based on its journal. All output formats use these suggestions, so that
 * they never suggest a command that would be rejected.
 */
public record FollowUpCommandSuggester(String run, List<RunEvent> events) {
    public FollowUpCommandSuggester {
        events = List.copyOf(events);
    }

    /**
     * A CLI command that is suggested after a run.
     *
     * @param condition what the user must do or check first, or an empty string
     * @param purpose an infinitive phrase, such as "to continue"
     */
    public record FollowUp(String condition, SuggestedCommand command, String purpose) {}

    public boolean isRunCommitted() {
        return events.stream().anyMatch(RunEvent.RunCommitted.class::isInstance);
    }

    /** Returns whether {@code runbook revert} applies: the run has passed its commit step, and a plugin can revert it. */
    public boolean canRevert() {
        return isRunCommitted() && findEffectOfRevertCommand().isPresent();
    }

    private Optional<String> findEffectOfRevertCommand() {
        return ReportExtension.streamInstalled()
                .flatMap(extension -> extension.describeRevert(this).stream())
                .findFirst();
    }

    /** Returns the recorded inputs by name. Returns empty after a takeover, because hosts do not store the inputs. */
    public Optional<Map<String, String>> findInputs() {
        boolean isTakenOver = RunHistory.findFirst(events, RunEvent.RunPlanned.class)
                .flatMap(RunEvent.RunPlanned::missing)
                .isPresent();
        if (isTakenOver) {
            return Optional.empty();
        }
        return RunHistory.findFirst(events, RunEvent.RunBegan.class)
                .map(began -> began.call().inputs());
    }

    /** Returns the plan in the journal, or a plan without steps if the journal has none. */
    public RunPlan plan() {
        return JournalFile.replayPlan(events);
    }

    /**
     * Returns whether the run's plan has a step with the given property, such as restoring data, that acts on at least
     * one host.
     */
    public boolean hasStepWithExecutionRole(StepExecutionRole role) {
        return plan().steps().stream()
                .filter(step -> step.roles().contains(role))
                .anyMatch(step -> step.streamActions().findAny().isPresent());
    }

    /**
     * Returns the {@code runbook resume} and {@code runbook rollback} commands that apply to an unfinished run,
     * formatted for use in a sentence.
     */
    public String formatResumeOrRollbackCommands(String... options) {
        var resume = SuggestedCommand.of("resume", run).with(options);
        var rollback = SuggestedCommand.of("rollback", run).with(options);
        return resume.inBackticks()
                + (RunDecision.acceptsRollback(JournalFile.replayEvents(events))
                        ? " or " + rollback.inBackticks()
                        : "");
    }

    /** Returns the suggested next commands for the outcome of a run, with the most common command first. */
    public List<FollowUp> suggestCommandsFor(RunOutcome outcome) {
        // Simulated hosts are lost when the runbook process exits, so a simulated run cannot be resumed.
        return RunIdentityGenerator.isSimulatedRunId(run) ? List.of() : suggestCommandsForRealHosts(outcome);
    }

    /** Like {@link #suggestCommandsFor}, but treats a simulated run like any other. */
    public List<FollowUp> suggestCommandsForRealHosts(RunOutcome outcome) {
        // The reasons of a refusal name their own next steps.
        if (outcome instanceof RunOutcome.NotStartedOutcome) {
            return List.of();
        }
        var state = JournalFile.replayEvents(events);
        var commands = new ArrayList<FollowUp>();
        if (RunDecision.acceptsResume(state)) {
            commands.add(suggestResume(outcome, state));
        }
        // Once a rollback has begun, the suggested resume continues it.
        if (RunDecision.acceptsRollback(state) && !RunDecision.resumesRollback(state) && !forbidsRollback(outcome)) {
            commands.add(new FollowUp("", SuggestedCommand.of("rollback", run), describeEffectOfRollback(state)));
        }
        if (outcome instanceof RunOutcome.ManualInterventionOutcome stuck) {
            commands.addAll(stuck.committed() ? suggestRevert() : suggestSkippingHosts(stuck, state));
        } else if (state.isStopped() && RevertScheduler.findObstacle(run, state).isEmpty()) {
            commands.add(
                    new FollowUp("", SuggestedCommand.of("revert", run), "to take back the steps that have an undo"));
        }
        return List.copyOf(commands);
    }

    private FollowUp suggestResume(RunOutcome outcome, RunState state) {
        var resume = SuggestedCommand.of("resume", run);
        return switch (outcome) {
            case RunOutcome.CheckpointOutcome _ ->
                new FollowUp("fix the cause, then", resume, "to retry from the checkpoint");
            case RunOutcome.StoppedOutcome _ ->
                new FollowUp("fix the cause, then", resume, "to repeat the failed task and continue");
            case RunOutcome.LockLostOutcome _ ->
                new FollowUp(
                        "wait for the other runbook controller to finish. Use this command only if that controller has"
                                + " stopped or `runbook unlock` has released its lock",
                        resume,
                        "to continue");
            case RunOutcome.ManualInterventionOutcome stuck ->
                new FollowUp(
                        "fix the listed problems, then run this command",
                        resume,
                        stuck.committed() ? "to complete the run" : "to continue the rollback");
            case RunOutcome.DecisionRequiredOutcome(var inDoubt) -> {
                var decisions = inDoubt.stream()
                        .map(action -> (action.step() + 1) + ":" + action.host())
                        .distinct()
                        .flatMap(action -> Stream.of("--assume-done", action))
                        .toList();
                yield new FollowUp(
                        "check on the hosts whether each action completed. For each action that did not, replace"
                                + " --assume-done with --assume-not-done in this command",
                        resume.with(decisions),
                        "to continue");
            }
            case RunOutcome _ ->
                new FollowUp(
                        "", resume, RunDecision.resumesRollback(state) ? "to continue the rollback" : "to continue");
        };
    }

    /** Returns whether the process has learned something from the hosts that the journal does not show. */
    private static boolean forbidsRollback(RunOutcome outcome) {
        return outcome instanceof RunOutcome.LockLostOutcome
                || (outcome instanceof RunOutcome.InterruptedOutcome interrupted
                        && interrupted.rollbackBlocker().isPresent());
    }

    /** Returns a one-line description of an interrupted run, for use in summaries. */
    public static String describeInterruptedRun(RunOutcome.InterruptedOutcome interrupted, List<RunEvent> events) {
        return RunDecision.acceptsRollback(JournalFile.replayEvents(events)) && !forbidsRollback(interrupted)
                ? "the run can be resumed or rolled back"
                : "the run can only be resumed";
    }

    private static String describeEffectOfRollback(RunState state) {
        if (RunDecision.findReasonToStop(state).isPresent()) {
            return "to end the run. Nothing is undone, because a step has no undo";
        }
        return state.findLastCheckpoint()
                .map(step -> "to end the run at the checkpoint at " + state.describePosition(step))
                .orElse("to roll back all hosts");
    }

    private List<FollowUp> suggestRevert() {
        return canRevert()
                ? List.of(new FollowUp("", SuggestedCommand.of("revert", run), describeEffectOfRevertCommand()))
                : List.of();
    }

    /** Describes the effect of {@code runbook revert} on a run for which {@link #canRevert} is true. */
    public String describeEffectOfRevertCommand() {
        return findEffectOfRevertCommand().orElseThrow();
    }

    private List<FollowUp> suggestSkippingHosts(RunOutcome.ManualInterventionOutcome stuck, RunState state) {
        var hosts = String.join(",", new TreeSet<>(stuck.unreachable()));
        if (hosts.isEmpty()) {
            return List.of();
        }
        // A run with `--unreachable` gets the locks only if every reachable host is rolled back.
        if (!stuck.unreachable().containsAll(PendingRollbackHostFinder.findHostsWithChanges(state))) {
            return List.of(new FollowUp(
                    "if the rollback still cannot finish without " + hosts,
                    SuggestedCommand.of("unlock", "--force").withInventory(),
                    "to give up the run, and undo its remaining changes yourself"));
        }
        return List.of(new FollowUp(
                "if you cannot bring " + hosts
                        + " back online, repeat the original command on this machine with --unreachable",
                SuggestedCommand.of("apply", "...", "--unreachable", hosts),
                "to skip the unreachable hosts"));
    }
}
