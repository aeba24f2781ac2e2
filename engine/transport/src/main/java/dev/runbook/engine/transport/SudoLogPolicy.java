package dev.runbook.engine.transport;

/** What a node does before confidential or large data would enter sudo's I/O log, from the strictest policy on. */
public enum SudoLogPolicy {
    REFUSE,
    /** The data passes, because the command must never be refused. The command reports the log. */
    REPORT,
    /** The operator has accepted the log. */
    ACCEPT
}
