package dev.runbook.engine.transport.shell.wire;

/** The reason why a tunneled connection failed. The message is one line without the address. */
public record TunnelFailure(Kind kind, String message) {
    public enum Kind {
        NOTHING_LISTENS,
        /** The host's sshd refuses TCP forwarding, and the host has no tool that can relay the connection instead. */
        FORWARDING_REFUSED,
        TIMED_OUT,
        OTHER
    }
}
