package dev.runbook.engine.transport.shell.wire;

/** Thrown when the remote shell has terminated or has not responded in time. */
public final class ShellDisconnectedException extends Exception {
    public ShellDisconnectedException(String reason) {
        super(reason);
    }
}
