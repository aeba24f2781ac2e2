package dev.runbook.cli.protect;

import dev.runbook.etcd.history.protection.Duty;

/** The kinds of work in the service. At most one thread does each. */
enum Task {
    SHIPPING("shipping"),
    VERDICT("verdict"),
    BACKUP("backup"),
    VERIFICATION("verification"),
    DRILL("drill"),
    PRUNING("pruning"),
    AUDIT("audit of the log"),
    LOGIN("login"),
    RECORDING("recording of a finding"),
    MEMBERS("check of the members"),
    METRICS("update of the metrics"),
    HEARTBEAT("heartbeat"),
    DRILL_REMOVAL("removal of a drill"),
    LOGIN_CHECK("check of the logins"),
    RUN_CHECK("check for other runs"),
    RUN_WATCH("watch for other runs");

    private final String label;

    Task(String label) {
        this.label = label;
    }

    static Task of(Duty duty) {
        return switch (duty) {
            case BACKUP -> BACKUP;
            case VERIFICATION -> VERIFICATION;
            case DRILL -> DRILL;
            case PRUNING -> PRUNING;
        };
    }

    String label() {
        return label;
    }

    /** Returns whether a failure keeps the service from storing a backup and the log. A drill on a host that is gone does not. */
    boolean isNeededToStart() {
        return this == SHIPPING
                || this == VERDICT
                || this == BACKUP
                || this == LOGIN
                || this == AUDIT
                || this == RECORDING;
    }
}
