package dev.runbook.cli.terminal;

import dev.runbook.engine.runtime.execute.RunDecision;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RunEvent;

/** The exit codes of the process, as documented in docs/reference/exit-codes.md. */
public enum ExitCode {
    /** The command succeeded, or there was nothing to change. */
    DONE(0),
    /** The run failed and was rolled back. */
    ROLLED_BACK(1),
    /** The input is invalid. Nothing was changed. */
    BAD_INPUT(2),
    /** The run requires manual intervention or a decision by the user. */
    STUCK(3),
    /** The run was interrupted and can be resumed or rolled back. */
    INTERRUPTED(4),
    /** Hosts are unreachable, pre-flight checks failed, or a backup store failed. Nothing was changed. */
    PREFLIGHT(5),
    /** A check has found something, such as pending changes in a plan or unreadable objects in a drill. */
    CHANGES(6),
    /** An internal error occurred before anything was changed (EX_SOFTWARE in sysexits.h). */
    INTERNAL(70);

    private final int number;

    ExitCode(int number) {
        this.number = number;
    }

    /** Returns the exit code for the outcome of a run. */
    public static ExitCode of(RunOutcome outcome) {
        return outcome instanceof RunOutcome.NotStartedOutcome ? PREFLIGHT : of(RunDecision.toExitState(outcome));
    }

    /** Returns the exit code for the ending that a journal records. */
    public static ExitCode of(RunEvent.ExitState ending) {
        return switch (ending) {
            case SUCCEEDED -> DONE;
            case ROLLED_BACK, PARTLY_APPLIED -> ROLLED_BACK;
            case STUCK, STOPPED -> STUCK;
            case INTERRUPTED, PAUSED -> INTERRUPTED;
        };
    }

    public int number() {
        return number;
    }
}
