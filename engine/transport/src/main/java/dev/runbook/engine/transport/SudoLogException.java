package dev.runbook.engine.transport;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import java.util.Set;

/** Thrown instead of passing confidential or large data through a shell whose streams sudo records. */
public final class SudoLogException extends ShellRefusedException {
    public static final String CODE = "sudo-io-log";

    /** The commands that support {@code -e allow=sudo-io-log}. */
    private static final Set<String> ACCEPTING_COMMANDS = Set.of("plan", "apply", "resume", "revert", "doctor");

    /** Creates the exception. {@code data} is a noun phrase, and contains no confidential value. */
    public SudoLogException(SessionLimits limits, String data) {
        super(
                limits.describeSudoLog() + ", which would receive " + data,
                formatAdvice(),
                /* concernsPassword= */ false);
    }

    public static String formatAdvice() {
        var advice = "ask the administrator of the host whether sudo must record the streams of this login user. To"
                + " accept that the log receives such data, ";
        var arguments = SuggestedCommand.Invocation.current().arguments();
        return !arguments.isEmpty() && ACCEPTING_COMMANDS.contains(arguments.getFirst())
                ? advice + "run " + SuggestedCommand.repeatWith("allow=" + CODE).inBackticks()
                        + ", or set `runbook_allow: " + CODE + "` in the inventory"
                : advice + "set `runbook_allow: " + CODE + "` in the inventory. Without an inventory, pass"
                        + " `-e runbook_allow=" + CODE + "` to `runbook inventory discover`";
    }

    public Problem toProblem(String host) {
        return Problem.onHost(host, CODE, String.valueOf(getMessage()), advice());
    }

    /** Returns the cause and the advice, for a failure that has no separate hint. */
    public String describeWithAdvice() {
        return getMessage() + "; " + advice();
    }
}
