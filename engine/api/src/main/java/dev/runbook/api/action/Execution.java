package dev.runbook.api.action;

import dev.runbook.api.model.ActionResult;

/** How a {@link PluginAction} is executed: by a shell function on the host, or by a task on the controller. */
public sealed interface Execution permits ShellCall, Execution.ControllerTask {
    /**
     * Java code that runs on the controller. The task must observe the action's deadline and {@link Context#isCancelled}.
     * A task is interrupted if it has not ended a second after the run was cancelled, or if it has reported nothing for
     * a minute longer than the deadline. If the task ignores the interrupt, the run continues without it.
     * It may change the host only through {@link Context#finishOnHost}.
     */
    @FunctionalInterface
    non-sealed interface ControllerTask extends Execution {
        /** Runs the task. The engine sets the duration of the result, and reports an unreachable host as a failed action. */
        ActionResult run(Context context) throws NodeUnreachableException;
    }

    /** The services that are available to a running task. */
    interface Context {
        HostConnection host();

        boolean isCancelled();

        /** Reports, in one line, what the task is waiting for. */
        void reportStatus(String status);

        /** Reports how many bytes of a transfer have arrived. */
        void reportTransfer(long bytes, long total);

        /**
         * Completes the action with a shell call, which checks the host's lock and is recorded in the host's journal. A
         * task calls this method at most once, and returns its result.
         */
        ActionResult finishOnHost(ShellCall call);
    }
}
