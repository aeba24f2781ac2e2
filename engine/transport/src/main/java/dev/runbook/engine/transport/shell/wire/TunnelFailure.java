package dev.runbook.engine.transport.shell.wire;

/** The reason why a tunneled connection failed. The message is one line without the address. */
public record TunnelFailure(Kind kind, String message) {
    public enum Kind {
        NOTHING_LISTENS,
        /** The host's sshd refuses TCP forwarding, and the host has no tool that can relay the connection instead. */
        FORWARDING_REFUSED,
        /** The connection needs a session of its own, and the host's sshd allows no further session. */
        SESSION_LIMIT,
        TIMED_OUT,
        OTHER
    }
}
