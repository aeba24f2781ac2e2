package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Effect;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.StepState;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeSet;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A command that a run has started in the background, and that no rollback has ended.
 *
 * @param step the index of the step
 * @param stepDescription see {@link RunState#describeStep}
 * @param index the index of the action in the step
 */
public record BackgroundCommand(int step, String stepDescription, String host, int index) {
    private static final ShellScript SCRIPT = ShellScript.of(BackgroundCommand.class, "background.sh");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Returns the background commands of a run, in the order of its steps. */
    public static List<BackgroundCommand> listIn(RunState state) {
        return listIn(state, state.steps());
    }

    private static List<BackgroundCommand> listIn(RunState state, Map<Integer, StepState> steps) {
        var commands = new ArrayList<BackgroundCommand>();
        for (var entry : new TreeMap<>(steps).entrySet()) {
            var step = entry.getValue();
            for (var host : new TreeSet<>(step.actions().keySet())) {
                var actions = step.actionsOn(host);
                for (int index = 0; index < actions.size(); index++) {
                    if (step.status(host, index).hasBegun()
                            && actions.get(index).hasEffect(Effect.StartsBackgroundCommand.class)) {
                        commands.add(
                                new BackgroundCommand(entry.getKey(), state.describeStep(entry.getKey()), host, index));
                    }
                }
            }
        }
        return commands;
    }

    /**
     * Ends the background commands of the steps that a rollback undoes. This must precede every undo, because a command
     * can write to the files of any step. The commands of {@code always} keep running, because their work stays.
     */
    static void endAll(
            NodeSet fleet, Set<String> skippedHosts, NodeLockRequest claim, RunEventRecorder log, Clock clock) {
        var steps = new TreeMap<>(log.state().undoableSteps());
        steps.values().removeIf(StepState::isCleanup);
        var commands = listIn(log.state(), steps);
        var hosts = new TreeSet<>(commands.stream().map(BackgroundCommand::host).toList());
        hosts.retainAll(fleet.nodes().keySet());
        hosts.removeAll(skippedHosts);
        var _ = NodeSet.runInParallel(hosts, host -> {
            for (var command : commands) {
                if (command.host.equals(host)) {
                    command.end(fleet.node(host), claim, log, clock);
                }
            }
            return host;
        });
    }

    /** Returns the statement for a command whose processes have not been examined. */
    public String describe() {
        return name() + " may still run on " + host;
    }

    /** Returns false only if the host confirms that the command has no process left. */
    boolean mayStillRun(Node node, String run) {
        return query(node, SCRIPT.call("background_list_processes", formatId(run)))
                .map(processes -> !processes.isEmpty())
                .orElse(true);
    }

    /** Records nothing unless the host answers, so that the result still lists the command. */
    private void end(Node node, NodeLockRequest claim, RunEventRecorder log, Clock clock) {
        var call = SCRIPT.call("background_end", formatId(claim.run()), claim.run(), Long.toString(claim.epoch()));
        var remaining = query(node, call);
        if (remaining.isEmpty()) {
            return;
        }
        var note = remaining.get().isEmpty()
                ? name() + " has ended, or the rollback has ended it"
                : name() + " still runs, and may write to the restored files. Its process IDs are " + remaining.get();
        var result = new ActionResult.SuccessResult(Duration.ZERO, Optional.of(note));
        log.write(new RunEvent.UndoEnded(clock.instant(), step, host, index, result));
    }

    /** Returns the process IDs that the call prints, or empty if the host has not answered. */
    private static Optional<String> query(Node node, ShellCall call) {
        try {
            return node.query(List.of(new ShellQuery(call)), TIMEOUT).getFirst()
                            instanceof HostQueryResult.TextResult(var text)
                    ? Optional.of(text.strip())
                    : Optional.empty();
        } catch (NodeUnreachableException e) {
            // The callers report that the command may still run.
            return Optional.empty();
        }
    }

    private String formatId(String run) {
        return Effect.StartsBackgroundCommand.formatId(run, ActionSequenceNumbers.nameRecord(step, index));
    }

    private String name() {
        return "the background command of " + stepDescription;
    }
}
