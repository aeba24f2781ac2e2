package dev.runbook.engine.transport;

import dev.runbook.api.action.NodeUnreachableException;

/**
 * Thrown when no SSH server answers at the address of a host, so the host may be down. A failure of the host key, the
 * login or sudo does not show that, and has another type.
 */
public final class ConnectionFailedException extends NodeUnreachableException {
    public ConnectionFailedException(String summary, String advice) {
        super(summary, advice);
    }
}
