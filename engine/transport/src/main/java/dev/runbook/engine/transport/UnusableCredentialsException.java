package dev.runbook.engine.transport;

import dev.runbook.api.action.NodeUnreachableException;

/** Thrown when this machine has no usable key or password for a host, so that no login was attempted. */
public final class UnusableCredentialsException extends NodeUnreachableException {
    public UnusableCredentialsException(String summary, String advice) {
        super(summary, advice);
    }
}
