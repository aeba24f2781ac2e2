package dev.runbook.engine.runtime.simulator.prove;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.RebootHost;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.simulator.SimulatedNode;
import dev.runbook.engine.runtime.simulator.SimulatedNodeSet;
import dev.runbook.engine.runtime.simulator.Violation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * The commands and reboots that have taken effect on each host. The simulator cannot run a runbook's commands, so it
 * assumes that each command makes a change and that the step's undo command reverts it.
 */
record CommandHistory(
        Map<String, List<SimulatedNode.ExecutedCommandOrReboot>> byHost, Map<String, Set<Integer>> failedUndos) {
    static CommandHistory of(SimulatedNodeSet nodes) {
        var byHost = new TreeMap<String, List<SimulatedNode.ExecutedCommandOrReboot>>();
        var failedUndos = new TreeMap<String, Set<Integer>>();
        nodes.nodes().forEach((host, node) -> {
            byHost.put(host, List.copyOf(node.executedCommandsAndReboots()));
            failedUndos.put(host, node.stepsWithFailedUndo());
        });
        return new CommandHistory(byHost, failedUndos);
    }

    /** Returns whether the command has run and its step has not been undone since. */
    boolean isApplied(String host, int step, Action command) {
        return countExecutionsSinceUndo(host, step, command) > 0;
    }

    private long countExecutionsSinceUndo(String host, int step, Action action) {
        return byHost.getOrDefault(host, List.of()).reversed().stream()
                .filter(execution -> execution.step() == step)
                .takeWhile(execution -> !execution.undo())
                .filter(execution -> execution.action().equals(action))
                .count();
    }

    /**
     * Checks that the commands of the applied steps, and no others, are in effect. Also checks that only repeatable
     * commands ran twice.
     *
     * @param appliedSteps the number of steps, from the start of the plan, whose commands must be in effect
     */
    List<Violation> checkCommandExecutions(Plan plan, int appliedSteps) {
        var violations = new ArrayList<Violation>();
        for (var step : plan.steps()) {
            step.actionsByHost().forEach((host, actions) -> {
                for (var action : actions) {
                    if (action instanceof RunCommandAction command
                            && command.changesHostState()
                            && !(command.effect() instanceof RunCommandAction.CommandSideEffect.PermanentSideEffect)
                            && command.description().isEmpty()) {
                        long runs = countExecutionsSinceUndo(host, step.index(), command);
                        long count = command.isRepeatable() ? Math.min(runs, 1) : runs;
                        int expected = step.index() < appliedSteps ? 1 : 0;
                        boolean isSkippedHandler = count == 0
                                && Objects.requireNonNull(step.hosts().get(host))
                                        .triggers()
                                        .isPresent();
                        // A rollback may only report the failure of a command that it repeats as a restart.
                        boolean isReported = expected == 0
                                && (command.isOwnUndo() || command.hasEffect(Effect.RestartsService.class))
                                && failedUndos.getOrDefault(host, Set.of()).contains(step.index());
                        if (count != expected && !isSkippedHandler && !isReported) {
                            var problem =
                                    count == 0 ? " did not run" : expected == 0 ? " was not undone" : " ran twice";
                            violations.add(new Violation("the command of " + Violation.formatStep(plan, step.index())
                                    + problem + " on " + host));
                        }
                    }
                }
            });
        }
        return violations;
    }

    /** Checks that no step has rebooted a host more than once per attempt of the run. */
    List<Violation> checkReboots(Plan plan, int attempts) {
        var violations = new ArrayList<Violation>();
        byHost.forEach((host, executions) -> executions.stream()
                .filter(execution -> execution.action() instanceof RebootHost)
                .filter(reboot -> Collections.frequency(executions, reboot) > attempts)
                .distinct()
                .forEach(reboot -> violations.add(
                        new Violation(Violation.formatStep(plan, reboot.step()) + " rebooted " + host + " twice"))));
        return violations;
    }
}
