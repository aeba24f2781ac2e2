package dev.runbook.engine.transport;

import dev.runbook.api.action.NodeUnreachableException;

/**
 * Thrown when a host is reachable but rejects the SSH login. Each further attempt may cause the host to block the
 * client's address for longer.
 */
public final class LoginRejectedException extends NodeUnreachableException {
    public enum Reason {
        /** The server has not accepted the credentials or the account. */
        DENIED,
        /** The server has not judged the credentials, because of a rate limit or because it is too slow. */
        BUSY,
        /** The server would accept a key, but the agent or the security key has not signed. */
        NOT_SIGNED,
        /** The server and the client have no algorithm in common. */
        INCOMPATIBLE
    }

    private final Reason reason;
    private final boolean byJumpHost;

    public LoginRejectedException(String summary, String advice) {
        this(summary, advice, Reason.DENIED);
    }

    public LoginRejectedException(String summary, String advice, Reason reason) {
        this(summary, advice, reason, false);
    }

    private LoginRejectedException(String summary, String advice, Reason reason, boolean byJumpHost) {
        super(summary, advice);
        this.reason = reason;
        this.byJumpHost = byJumpHost;
    }

    /**
     * Returns a copy of this exception that attributes the rejected login to a jump host. The state of the target host
     * is then unknown.
     */
    public LoginRejectedException asJumpHostRejection() {
        return new LoginRejectedException(String.valueOf(getMessage()), advice(), reason, true);
    }

    public Reason reason() {
        return reason;
    }

    /** Returns whether the target host itself rejected the login, which shows that the host is up. */
    public boolean isRejectedByTargetHost() {
        return !byJumpHost;
    }
}
