package dev.runbook.engine.transport;

import dev.runbook.api.action.NodeUnreachableException;

/**
 * Thrown when a host is reachable but rejects the SSH login. Each further attempt may cause the host to block the
 * client's address for longer.
 */
public final class LoginRejectedException extends NodeUnreachableException {
    private final boolean byJumpHost;

    public LoginRejectedException(String summary, String advice) {
        this(summary, advice, false);
    }

    private LoginRejectedException(String summary, String advice, boolean byJumpHost) {
        super(summary, advice);
        this.byJumpHost = byJumpHost;
    }

    /**
     * Returns a copy of this exception that attributes the rejected login to a jump host. The state of the target host
     * is then unknown.
     */
    public LoginRejectedException asJumpHostRejection() {
        return new LoginRejectedException(String.valueOf(getMessage()), advice(), true);
    }

    /** Returns whether the target host itself rejected the login, which shows that the host is up. */
    public boolean isRejectedByTargetHost() {
        return !byJumpHost;
    }
}
