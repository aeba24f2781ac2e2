package dev.runbook.engine.transport;

import dev.runbook.api.action.NodeUnreachableException;

/** Thrown when a host is reachable but this runbook process no longer holds the host's lock. */
public final class LockLostException extends NodeUnreachableException {
    public LockLostException(String summary, String advice) {
        super(summary, advice);
    }
}
