package dev.runbook.engine.runtime.plan;

/**
 * A planned step that notifies a handler if it changes a host.
 *
 * @param step the zero-based position of the step in the plan
 * @param host the host that executes the step
 */
public record HandlerTrigger(int step, String host) {}
