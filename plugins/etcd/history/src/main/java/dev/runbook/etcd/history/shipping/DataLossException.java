package dev.runbook.etcd.history.shipping;

import dev.runbook.etcd.backup.LossReport;
import java.io.IOException;

/** Thrown when the shipped cluster has lost data or was replaced, so that the operator must decide. */
public final class DataLossException extends IOException {
    private final transient LossReport report;

    DataLossException(LossReport report) {
        super(report.describe());
        this.report = report;
    }

    public LossReport report() {
        return report;
    }
}
