package dev.runbook.system;

/** Whether an account or a setting must exist. */
public enum Presence {
    PRESENT,
    ABSENT
}
