package dev.runbook.api.model;

/** The severity of a {@link Problem}. */
public enum Severity {
    /** Stops the run. */
    ERROR,
    /** Asks the user for a decision. A routine run on healthy hosts has no warnings. */
    WARNING,
    /** States a normal consequence of the run, such as a task that remains afterwards. */
    NOTE;

    /** Returns the severity in lowercase, as printed in reports. */
    public String label() {
        return switch (this) {
            case ERROR -> "error";
            case WARNING -> "warning";
            case NOTE -> "note";
        };
    }
}
