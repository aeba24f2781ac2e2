package dev.runbook.cli.terminal;

/** Thrown when a command line cannot be executed. The message is a single line for the operator. */
public final class UsageException extends Exception {
    public UsageException(String message) {
        super(message);
    }
}
