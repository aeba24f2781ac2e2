package dev.runbook.engine.transport.shell;

import dev.runbook.api.action.ControllerEvaluatedAction;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.RunTimeExpression;
import dev.runbook.engine.jinja.RunTimeEvaluator;
import dev.runbook.engine.transport.shell.result.ActionResultParser;
import dev.runbook.engine.transport.shell.result.CommandResultParser;
import dev.runbook.engine.transport.shell.wire.RemoteShellSession;
import dev.runbook.engine.transport.shell.wire.ShellDisconnectedException;
import dev.runbook.engine.transport.shell.wire.Stopwatch;
import java.util.Optional;

/**
 * Evaluates expressions that use the results of earlier commands. The results are stored on the hosts, so a process
 * that takes over the run sees the same values.
 *
 * @param node the host whose batch is running
 * @param shell the shell of that batch
 */
record CommandResultEvaluator(RemoteShellNode node, RemoteShellSession shell, SharedFileRegistry shared, String run) {
    ActionResult execute(ControllerEvaluatedAction action, Stopwatch watch) {
        var evaluator = new RunTimeEvaluator(this::readEarlierCommandResult);
        try {
            return switch (action) {
                case ControllerEvaluatedAction.AssertCondition assertion ->
                    evaluator
                            .describeFailureIfConditionIsFalse(assertion)
                            .map(violation -> ActionResultParser.createFailedResult(violation, watch))
                            .orElseGet(() -> new ActionResult.SuccessResult(watch.elapsed()));
                case ControllerEvaluatedAction.Fail(var _, var message) ->
                    ActionResultParser.createFailedResult(evaluator.renderTemplate(message), watch);
                case ControllerEvaluatedAction.PrintMessage(var message) ->
                    new ActionResult.SuccessResult(watch.elapsed(), Optional.of(evaluator.renderTemplate(message)));
            };
        } catch (IllegalArgumentException e) {
            return ActionResultParser.createFailedResult(e.getMessage(), watch);
        }
    }

    /** Returns the reason why an attempt does not meet its {@code until} condition, or empty if it does. */
    Optional<String> findUntilViolation(RunTimeExpression until, CommandResult attempt) {
        try {
            return new RunTimeEvaluator(
                            field -> field.refersToCurrentAttempt() ? attempt : readEarlierCommandResult(field))
                    .describeFailureIfConditionIsFalse(until);
        } catch (IllegalArgumentException e) {
            // Treat an evaluation error as an unmet condition, because a retry of the command may print valid output.
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private CommandResult readEarlierCommandResult(RunTimeExpression.ResultField field) {
        try {
            return readRunFileFromHost(field.host(), field.result())
                    .map(CommandResultParser::parse)
                    .orElseThrow(() ->
                            new IllegalArgumentException("the result of an earlier step is missing on " + field.host()
                                    + ". Either the disk was full, or the step ran on localhost and its result"
                                    + " was lost when the run was interrupted"));
        } catch (ShellDisconnectedException | NodeUnreachableException e) {
            throw new IllegalArgumentException(
                    "cannot read the result of the earlier step from " + field.host() + ": " + e.getMessage(), e);
        }
    }

    private Optional<String> readRunFileFromHost(String host, String name)
            throws ShellDisconnectedException, NodeUnreachableException {
        if (host.equals(node.name())) {
            return new NodeLock(host, shell).readRunFile(run, name);
        }
        var other = shared.findNode(host)
                .orElseThrow(() -> new NodeUnreachableException(
                        "the host is not part of the run, so its command results cannot be read", ""));
        // Open a separate shell, because another thread may be using the main shell of the other host.
        try (var additional = other.openAdditionalShell()) {
            return new NodeLock(host, additional).readRunFile(run, name);
        }
    }
}
