package dev.runbook.engine.transport.shell.result;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.engine.transport.shell.wire.ScriptResult;
import dev.runbook.engine.transport.shell.wire.Stopwatch;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts shell script results to action results. */
public final class ActionResultParser {
    private static final int MAX_FAILURE_OUTPUT_LENGTH = 4096;

    /**
     * The phrases with which the shell library says why a program failed. The rest of its message quotes the command.
     */
    private static final Pattern FAILURE_REASON = Pattern.compile(
            "timed out after \\d+ s|^cancelled|could not be executed|(?:HTTP|exited with) status \\d+"
                    + "|terminated by signal \\d+|printed more than \\d+ MiB|its output could not be stored|its outcome is unknown");

    private ActionResultParser() {}

    public static ActionResult parseActionResult(Action action, ScriptResult outcome, Stopwatch watch) {
        var elapsed = watch.elapsed();
        var output = CommandResultParser.findCommandResult(outcome);
        if (outcome.status() == 0) {
            var success = outcome.findMarker("tolerated").isPresent()
                    ? ActionResult.SuccessResult.ofIgnoredFailure(elapsed, describeFailure(action, outcome))
                    : new ActionResult.SuccessResult(elapsed, outcome.collectNotes());
            return outcome.findMarker("already").isPresent()
                    ? new ActionResult.UnchangedResult(elapsed)
                    : success.withOutput(output);
        }
        var program = outcome.findMarker("program");
        var code = program.isPresent() ? OptionalInt.of(program.get().getIntArgument(0)) : OptionalInt.empty();
        Optional<String> command = Optional.empty();
        if (program.isPresent() && !hidesOutput(action) && !runsScriptOfModule(action)) {
            command = Optional.of(describeCommand(action, program.get().text()));
        }
        if (outcome.findMarker("fenced").isPresent()) {
            return new ActionResult.LockLostResult(OperationFailure.of(outcome.describeFailure()), elapsed);
        }
        var failure = new OperationFailure(
                summarizeFailure(action, outcome, elapsed),
                command,
                code,
                // A note may say where data has gone, which matters no less after a failure.
                hidesOutput(action)
                        ? ""
                        : CommandResultParser.findOutputTail(outcome, MAX_FAILURE_OUTPUT_LENGTH)
                                .orElseGet(() -> outcome.collectNotes()
                                                .map(notes -> notes + "\n")
                                                .orElse("")
                                        + outcome.errors()),
                Optional.empty(),
                findFailureKind(outcome));
        if (outcome.findMarker("barred").isPresent()) {
            return new ActionResult.UndeliveredResult(failure, elapsed);
        }
        return outcome.findMarker("refused").isPresent()
                ? new ActionResult.PreconditionFailedResult(failure, elapsed)
                : new ActionResult.FailedResult(failure, elapsed, output);
    }

    private static Optional<OperationFailure.Kind> findFailureKind(ScriptResult outcome) {
        if (outcome.findMarker("not-started").isPresent()) {
            return Optional.of(OperationFailure.Kind.NOT_STARTED);
        }
        if (outcome.findMarker("status-lost").isPresent()) {
            return Optional.of(OperationFailure.Kind.EXIT_STATUS_LOST);
        }
        return outcome.findMarker("timed-out").map(_ -> OperationFailure.Kind.TIMED_OUT);
    }

    /** Returns the result for an action that could not be sent to the host. */
    public static ActionResult createNotSentResult(@Nullable String summary, Stopwatch watch) {
        return new ActionResult.UndeliveredResult(OperationFailure.of(String.valueOf(summary)), watch.elapsed());
    }

    /** Returns the result for an action that was rejected before it changed anything. */
    public static ActionResult createRefusedResult(@Nullable String summary, Stopwatch watch) {
        return new ActionResult.PreconditionFailedResult(OperationFailure.of(String.valueOf(summary)), watch.elapsed());
    }

    public static ActionResult createFailedResult(@Nullable String summary, Stopwatch watch) {
        return new ActionResult.FailedResult(OperationFailure.of(String.valueOf(summary)), watch.elapsed());
    }

    public static ActionResult createUnknownOutcomeResult(String summary, Stopwatch watch) {
        return new ActionResult.UnknownOutcomeResult(OperationFailure.of(summary), watch.elapsed());
    }

    private static String summarizeFailure(Action action, ScriptResult outcome, Duration elapsed) {
        return action instanceof WaitForProbeAction
                ? formatWaitFailure(elapsed, outcome.describeFailure())
                : describeFailure(action, outcome);
    }

    private static String describeFailure(Action action, ScriptResult outcome) {
        if (!hidesOutput(action)) {
            return outcome.describeFailure();
        }
        var reason = FAILURE_REASON.matcher(outcome.describeFailure());
        return "the task failed" + (reason.find() ? " (" + reason.group() + ")" : "")
                + ", and `no_log` hides the details";
    }

    /** The errors of a path action name only paths, because the output of its validator stays on the host. */
    private static boolean hidesOutput(Action action) {
        return action.isConcealed() && !(action instanceof PathAction);
    }

    /**
     * Formats the error message for a wait that failed. The message omits the awaited condition, which is always
     * displayed next to the message.
     *
     * @param elapsed the actual waiting time, which is shorter than the timeout if the wait ended early
     */
    public static String formatWaitFailure(Duration elapsed, String found) {
        return "waited " + Math.round(elapsed.toMillis() / 1000.0) + " s: " + found;
    }

    /** The description of such an action says what has failed, and the text of the script would bury the cause. */
    private static boolean runsScriptOfModule(Action action) {
        return action instanceof RunCommandAction run
                && run.description().isPresent()
                && run.options().isPresent()
                && run.argv().stream().anyMatch(word -> word.contains("\n"));
    }

    private static String describeCommand(Action action, String program) {
        return action instanceof RunCommandAction run ? CommandText.formatCommandLine(run.argv()) : program;
    }
}
