package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.SudoLogException;
import dev.runbook.engine.transport.SudoLogPolicy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Compares the actions of a run with the security settings that the open sessions have reported. */
public record SessionCheck(NodeSet fleet) {
    /** Returns an error for each host on which the plan or its forecast would write confidential data to sudo's log. */
    public List<Problem> findRefusals(Plan plan) {
        return findRefusals(plan.hosts(), host -> listActions(plan, host));
    }

    /** Returns a refusal for each host on which the unfinished steps would write confidential data to sudo's log. */
    List<RunOutcome.UnresolvedAction> findRefusalsOfResume(RunState state, Collection<String> hosts) {
        var steps = state.plan().stream()
                .flatMap(plan -> plan.steps().stream())
                .filter(step -> !state.finished().contains(step.index()))
                .toList();
        var refusals = new ArrayList<RunOutcome.UnresolvedAction>();
        for (var problem : findRefusals(
                hosts,
                host -> steps.stream()
                        .flatMap(step -> step.actionsOn(host).stream())
                        .toList())) {
            if (problem.where() instanceof Problem.ProblemLocation.HostLocation(var host, var _)) {
                var failure = OperationFailure.of(problem.summary() + "; " + problem.next());
                refusals.add(new RunOutcome.UnresolvedAction(host, "resume", "continue the run", failure));
            }
        }
        return refusals;
    }

    private List<Problem> findRefusals(Collection<String> hosts, Function<String, List<Action>> actions) {
        if (fleet.nodes().values().stream()
                .noneMatch(node -> node.sessionLimits().hasSudoLog())) {
            return List.of();
        }
        var known = hosts.stream().filter(fleet.nodes()::containsKey).toList();
        return List.copyOf(NodeSet.findInParallel(known, host -> findRefusal(host, actions.apply(host)))
                .values());
    }

    private Optional<Problem> findRefusal(String host, List<Action> actions) {
        try {
            fleet.node(host).checkSudoLog(actions);
            return Optional.empty();
        } catch (SudoLogException e) {
            return Optional.of(e.toProblem(host));
        } catch (NodeUnreachableException _) {
            // The run reports a lost host, and the node repeats this check before each batch.
            return Optional.empty();
        }
    }

    /** Returns a warning for each setting that can end an action of the plan, or that records its output. */
    public List<Problem> listWarnings(Plan plan) {
        var warnings = new ArrayList<Problem>();
        fleet.nodes().forEach((host, node) -> {
            var limits = node.sessionLimits();
            var timeout = limits.commandTimeout().orElse(null);
            if (timeout != null
                    && listActions(plan, host).stream()
                            .anyMatch(action -> action.deadline().compareTo(timeout) > 0)) {
                warnings.add(
                        Problem.onHost(
                                host,
                                "sudo-command-timeout",
                                "sudo ends each shell after " + Durations.format(timeout)
                                        + " (command_timeout), and steps of this run may take longer",
                                "the run reconnects and continues, but a single query or download that needs more time fails."
                                        + " In that case, ask the administrator of the host to raise the limit for this login user"));
            }
            if (limits.logsOutput()
                    && node.sudoLogPolicy() == SudoLogPolicy.REFUSE
                    && listActions(plan, host).stream()
                            .anyMatch(action -> action.hasEffect(Effect.RunsAuthorCommand.class))) {
                warnings.add(Problem.onHost(
                        host,
                        SudoLogException.CODE,
                        limits.describeSudoLog() + ", which receives everything that the commands of this run print",
                        "set `no_log` on each task that prints a secret, so that the run is refused instead"));
            }
            if (limits.killsProcesses() && listActions(plan, host).stream().anyMatch(SessionCheck::outlivesSession)) {
                warnings.add(Problem.onHost(
                        host,
                        "session-kills-commands",
                        "systemd-logind ends a running command if the connection is lost"
                                + (timeout == null ? "" : " or sudo's timeout expires") + " (KillUserProcesses)",
                        "the outcome of such a command is unknown. To let commands finish, ask the administrator of"
                                + " the host to add the login user to KillExcludeUsers in logind.conf"));
            }
        });
        return warnings.stream().map(Problem::asWarning).toList();
    }

    /** Returns a warning for each host whose log a command has used without the operator's acceptance. */
    public List<String> describeUnacceptedLogs() {
        var warnings = new ArrayList<String>();
        fleet.nodes().forEach((host, node) -> {
            if (node.sudoLogPolicy() == SudoLogPolicy.REPORT
                    && node.sessionLimits().hasSudoLog()) {
                warnings.add("warning: on " + host + ", " + node.sessionLimits().describeSudoLog()
                        + ". The log may have received secrets or private keys, because neither a rollback nor the end"
                        + " of a committed run is refused.");
            }
        });
        return warnings;
    }

    private static boolean outlivesSession(Action action) {
        return action.changesHostState()
                && (action.hasEffect(Effect.RunsCommand.class)
                        || (action instanceof PluginAction plugin && plugin.reattachesToProcess()));
    }

    private static List<Action> listActions(Plan plan, String host) {
        return plan.withForecastSteps().steps().stream()
                .flatMap(step -> step.actionsOn(host).stream())
                .filter(action -> action.direction().appliesToNormalRun())
                .toList();
    }
}
