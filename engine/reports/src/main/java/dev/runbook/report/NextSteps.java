package dev.runbook.report;

import dev.runbook.execute.RunOutcome;
import dev.runbook.journal.JournalFile;
import dev.runbook.journal.RunEvent;
import dev.runbook.journal.RunPlan;
import dev.runbook.journal.RunState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Decides which commands apply to a run in the state that its journal shows. Every output format takes its suggestions
 * from here, so that none of them suggests a command that would refuse the run.
 */
public record NextSteps(String run, List<RunEvent> events) {
    public NextSteps {
        events = List.copyOf(events);
    }

    /**
     * A command to suggest.
     *
     * @param condition what the operator has to do or check first; may be empty
     * @param purpose an infinitive phrase, such as "to continue"
     */
    public record Step(String condition, String command, String purpose) {}

    public boolean isCommitted() {
        return events.stream().anyMatch(RunEvent.Committed.class::isInstance);
    }

    /** Returns whether the run is committed and either changed the version of etcd or saved the data that it replaced. */
    public boolean canRevert() {
        return isCommitted() && (hasActions("upgrade-etcd") || (hasActions("restore") && hasActions("snapshot")));
    }

    /** Returns whether the plan has a step of this type that acts on at least one host. */
    public boolean hasActions(String stepType) {
        return JournalFile.fold(events).plan().map(RunPlan::steps).orElse(List.of()).stream()
                .filter(step -> step.type().equals(stepType))
                .flatMap(step -> step.actions().values().stream())
                .anyMatch(actions -> !actions.isEmpty());
    }

    /** Returns the commands that end an unfinished run, as part of a sentence. */
    public String commandsToFinish(String options) {
        return "`runbook resume " + run + options + "`"
                + (isCommitted() ? "" : " or `runbook rollback " + run + options + "`");
    }

    /** Returns the suggestions for an outcome, the usual one first. */
    public List<Step> after(RunOutcome outcome) {
        var resume = "runbook resume " + run;
        var steps = new ArrayList<Step>();
        switch (outcome) {
            case RunOutcome.Succeeded _, RunOutcome.RolledBack _, RunOutcome.NotBegun _ -> {}
            case RunOutcome.Interrupted interrupted -> {
                steps.add(new Step("", resume, isRollingBack() ? "to continue the rollback" : "to continue"));
                if (interrupted.onlyForward().isEmpty()) {
                    steps.addAll(rollback());
                }
            }
            case RunOutcome.TakenOver _ ->
                steps.add(new Step(
                        "wait for the other controller. If it is dead, or `runbook unlock` released the lock",
                        resume,
                        "to continue"));
            case RunOutcome.Stuck stuck -> {
                steps.add(new Step(
                        "repair what is listed above, then",
                        resume,
                        stuck.committed() ? "to complete it" : "to continue the rollback"));
                steps.addAll(stuck.committed() ? revert() : withoutHosts(stuck));
            }
            case RunOutcome.Undecided(var inDoubt) -> {
                var decisions = inDoubt.stream()
                        .map(action -> " --assume-done " + (action.step() + 1) + ":" + action.host())
                        .distinct()
                        .collect(Collectors.joining());
                steps.add(new Step(
                        "check the hosts, use --assume-not-done for each action that did not complete, then",
                        resume + decisions,
                        "to continue"));
                steps.addAll(rollback());
            }
        }
        // Simulated nodes end with their process, so a simulated run cannot be continued.
        return run.endsWith("-sim") ? List.of() : steps;
    }

    /** Returns the outcome "interrupted" in one line, for summaries. */
    public static String describe(RunOutcome.Interrupted interrupted, List<RunEvent> events) {
        return new NextSteps("", events).isCommitted()
                        || interrupted.onlyForward().isPresent()
                ? "the run can only be resumed"
                : "the run can be resumed or rolled back";
    }

    private boolean isRollingBack() {
        return JournalFile.fold(events).phase() == RunState.Phase.BACKWARD;
    }

    private List<Step> rollback() {
        return isCommitted() || isRollingBack()
                ? List.of()
                : List.of(new Step("", "runbook rollback " + run, "to roll every host back"));
    }

    private List<Step> revert() {
        return canRevert() ? List.of(new Step("", "runbook revert " + run, revertPurpose())) : List.of();
    }

    /** Returns what {@code runbook revert} does to this run, as an infinitive phrase. */
    public String revertPurpose() {
        return hasActions("restore")
                ? "to restore the data from before the run, which loses all writes since"
                : "to return to the previous version of etcd";
    }

    private static List<Step> withoutHosts(RunOutcome.Stuck stuck) {
        var hosts = stuck.leftovers().stream()
                .map(RunOutcome.Leftover::host)
                .filter(stuck.unreachable()::contains)
                .distinct()
                .collect(Collectors.joining(","));
        if (hosts.isEmpty()) {
            return List.of();
        }
        return List.of(new Step(
                "if " + hosts + " stays down, repeat the command",
                "runbook apply ... --unreachable " + hosts,
                "to do without"));
    }
}
