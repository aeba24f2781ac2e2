package dev.runbook.engine.transport;

import dev.runbook.api.model.Problem;

/** Thrown instead of passing confidential or large data through a shell whose streams sudo records. */
public final class SudoLogException extends ShellRefusedException {
    public static final String CODE = "sudo-io-log";

    public static final String ADVICE = "ask the administrator of the host whether sudo must record the streams of this"
            + " login user. To accept that the log receives such data, set `runbook_allow: " + CODE
            + "` in the inventory, or pass `-e allow=" + CODE
            + "` to plan, apply, resume, revert or doctor. Without an inventory, pass `-e runbook_allow=" + CODE
            + "` to `runbook inventory discover`";

    /** Creates the exception. {@code data} is a noun phrase, and contains no confidential value. */
    public SudoLogException(SessionLimits limits, String data) {
        super(limits.describeSudoLog() + ", which would receive " + data, ADVICE, /* concernsPassword= */ false);
    }

    public Problem toProblem(String host) {
        return Problem.onHost(host, CODE, String.valueOf(getMessage()), advice());
    }

    /** Returns the cause and the advice, for a failure that has no separate hint. */
    public String describeWithAdvice() {
        return getMessage() + "; " + advice();
    }
}
