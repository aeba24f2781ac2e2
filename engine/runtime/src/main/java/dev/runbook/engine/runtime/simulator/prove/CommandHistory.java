package dev.runbook.engine.runtime.simulator.prove;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.DeferredRestartAction;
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
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The commands and reboots that have taken effect on each host. The simulator cannot run a runbook's commands, so it
 * assumes that each command makes a change and that the step's undo command reverts it.
 */
record CommandHistory(Map<String, List<SimulatedNode.ExecutedCommandOrReboot>> byHost) {
    static CommandHistory of(SimulatedNodeSet nodes, Plan plan) {
        var byHost = new TreeMap<String, List<SimulatedNode.ExecutedCommandOrReboot>>();
        nodes.nodes()
                .forEach((host, node) -> byHost.put(
                        host,
                        node.executedCommandsAndReboots().stream()
                                .flatMap(execution -> attributeToUndoneSteps(execution, plan, host))
                                .toList()));
        return new CommandHistory(byHost);
    }

    /** Attributes a deferred undo command to the steps that it undoes, instead of the step in which it runs. */
    private static Stream<SimulatedNode.ExecutedCommandOrReboot> attributeToUndoneSteps(
            SimulatedNode.ExecutedCommandOrReboot execution, Plan plan, String host) {
        var attributed = plan.steps().get(execution.step()).actionsOn(host).stream()
                .flatMap(action -> action instanceof DeferredRestartAction(var step, var undo, var _)
                                && execution.undo()
                                && undo.equals(execution.action())
                        ? Stream.of(new SimulatedNode.ExecutedCommandOrReboot(step, true, undo))
                        : Stream.empty())
                .toList();
        return attributed.isEmpty() ? Stream.of(execution) : attributed.stream();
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
                        if (count != expected && !isSkippedHandler) {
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
