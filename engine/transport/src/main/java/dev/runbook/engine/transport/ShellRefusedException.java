package dev.runbook.engine.transport;

import dev.runbook.api.action.NodeUnreachableException;

/** Thrown when the connection works, but sudo or the login shell has refused to start our shell, or the shell must not be used. */
public sealed class ShellRefusedException extends NodeUnreachableException permits SudoLogException {
    private final boolean concernsPassword;

    public ShellRefusedException(String summary, String advice, boolean concernsPassword) {
        super(summary, advice);
        this.concernsPassword = concernsPassword;
    }

    /** Returns whether sudo has asked for a password that is missing or wrong. */
    public boolean concernsPassword() {
        return concernsPassword;
    }
}
