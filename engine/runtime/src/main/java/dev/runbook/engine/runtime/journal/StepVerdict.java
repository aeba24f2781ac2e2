package dev.runbook.engine.runtime.journal;

/**
 * How the interpreter has judged a step on a host, after {@code failed_when}, {@code changed_when} and the handling of
 * failures. A later verdict for the same step and host replaces an earlier one.
 *
 * @param step the index of the step in the plan
 * @param host the host that has executed the step
 */
public record StepVerdict(int step, String host, boolean changed, Status status) {
    public enum Status {
        OK,
        /** The task has failed, but {@code ignore_errors}, {@code rescue} or another attempt lets the run continue. */
        HANDLED,
        /** The task fails the run. This includes its earlier attempts. */
        FAILED
    }
}
