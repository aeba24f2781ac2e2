package dev.runbook.engine.controller.stages;

import dev.runbook.api.action.CommandOptions;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.SecretText;
import dev.runbook.engine.runtime.execute.StaleCheckFinder;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.transport.NodeSet;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Repeats the {@code read_only} commands, waits and GET requests that have passed before a change of a run. The executor does
 * not repeat them, because the run itself may have made such a check fail.
 */
record PassedChecks(RunState state, NodeSet fleet) {
    /** The environment variable that makes the script of a wait test its condition only once. */
    private static final String NO_WAIT = "RUNBOOK_NO_WAIT";

    record Check(int step, String host) {}

    /** The checks that already failed when the run stopped, such as a wait for a stopped service that the run started again. */
    record Lapsed(Set<Check> checks) {
        static final Lapsed NONE = new Lapsed(Set.of());
    }

    /** Repeats the waits and requests that follow a change, whose passing effect they may have awaited. */
    Lapsed findLapsed() {
        return new Lapsed(streamChecks()
                .filter(check -> StaleCheckFinder.followsChange(getStep(check), state))
                .filter(check -> fails(
                        check,
                        command -> command.isReadOfModule()
                                || command.options()
                                        .flatMap(CommandOptions::request)
                                        .isPresent()))
                .collect(Collectors.toSet()));
    }

    Optional<PlanChange> findFailing(Lapsed lapsed) {
        return streamChecks()
                .filter(check -> !lapsed.checks().contains(check) && fails(check, _ -> true))
                .findFirst()
                .map(check -> new PlanChange(
                        check.host(), "the check in " + getStep(check).describe() + " has begun to fail"));
    }

    private Stream<Check> streamChecks() {
        return state.plan().stream()
                .flatMap(plan -> StaleCheckFinder.findChecksBeforeChange(plan, state).stream())
                .flatMap(step -> step.actions().keySet().stream().map(host -> new Check(step.index(), host)))
                .filter(check -> fleet.nodes().containsKey(check.host()));
    }

    private RunPlan.Step getStep(Check check) {
        return state.listPlannedSteps().get(check.step());
    }

    private boolean fails(Check check, Predicate<RunCommandAction> selection) {
        var commands = getStep(check).actions().getOrDefault(check.host(), List.of()).stream()
                .filter(RunCommandAction.class::isInstance)
                .map(RunCommandAction.class::cast)
                .filter(command -> command.isObservation() && command.options().isPresent())
                .filter(selection)
                .map(PassedChecks::removeWaiting)
                .toList();
        return !commands.isEmpty()
                && fleet.node(check.host()).executeReadOnlyActionsWithoutLock(commands).stream()
                        .anyMatch(result -> !(result instanceof ActionResult.SuccessResult));
    }

    private static RunCommandAction removeWaiting(RunCommandAction command) {
        if (!command.isReadOfModule()) {
            return command;
        }
        var options = command.options().orElseThrow();
        var environment = new HashMap<>(options.environment());
        environment.put(NO_WAIT, SecretText.of("1"));
        return command.withOptions(new CommandOptions(
                environment,
                options.okCodes(),
                options.repeatable(),
                options.discardsOutput(),
                options.request(),
                options.resultName(),
                options.concealed(),
                options.background()));
    }
}
