package dev.runbook.etcd.cluster.health;

import java.util.Locale;

/**
 * A health measurement of a member. Higher values are worse. The limits come from etcd's FAQ and tuning guide where
 * those documents define one.
 */
public enum HealthIndicator {
    FSYNC_MEDIAN("fsync median", "ms", 10),
    FSYNC("fsync p99", "ms", 10),
    COMMIT("commit p99", "ms", 25),
    /** The round-trip time to the nearest peer, so that one slow link does not make every member look slow. */
    ROUND_TRIP("round trip", "ms", 50),
    PEERS_LOST("peers lost", "", 0),
    /** The percentage of time that etcd waits for a CPU, summed over all threads, so the value can exceed 100%. */
    PROCESSOR_WAIT("cpu wait", "%", 25),
    ALARMS("alarms", "", 0),
    QUOTA_USED("quota used", "%", 80);

    private final String label;
    private final String unit;
    private final double limit;

    HealthIndicator(String label, String unit, double limit) {
        this.label = label;
        this.unit = unit;
        this.limit = limit;
    }

    public String label() {
        return label;
    }

    public double limit() {
        return limit;
    }

    public String format(double value) {
        return (String.format(Locale.ROOT, value < 10 && unit.endsWith("s") ? "%.1f" : "%.0f", value) + " " + unit)
                .strip();
    }
}
