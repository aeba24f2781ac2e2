package dev.runbook.engine.transport;

import dev.runbook.api.action.NodeUnreachableException;

/** Thrown when the connection works, but sshd allows no further session on it. */
public final class SessionLimitException extends NodeUnreachableException {
    public static final String REASON = "sshd allows no further session on the connection (MaxSessions)";

    public static final String ADVICE = "raise MaxSessions in the host's sshd_config to the default of 10. Each shell"
            + " and each file transfer needs a session. Without TCP forwarding, each connection to a service needs one too";

    /** The message with which the system's ssh reports this refusal. */
    public static final String OPENSSH_MESSAGE = "Session open refused by peer";

    public SessionLimitException(String host) {
        super(host + ": " + REASON, ADVICE);
    }
}
