package dev.runbook.cli.terminal;

import java.util.Optional;

/** The command name with which the operator invoked the CLI, for use in suggested commands. */
public final class InvocationName {
    private InvocationName() {}

    /**
     * Returns {@code runbook} for an installed package, or {@code ./runbook} in a checkout. The launcher provides the
     * value.
     */
    public static String get() {
        return Optional.ofNullable(System.getenv("RUNBOOK_CALLED")).orElse("runbook");
    }
}
