package dev.runbook.step;

/**
 * The predicted state of a {@link CriticalService} on one host.
 *
 * @param hasPendingEdit whether a static pod's manifest has changed while no kubelet was running to apply the change
 */
public record ServiceState(Status status, boolean hasPendingEdit) {
    /** Whether the service counts towards the availability of the control plane. */
    public enum Status {
        SERVING,
        /** The process runs, but the facts do not show that it serves. It may serve all the same. */
        UNKNOWN,
        /** The service did not serve when the facts were gathered. */
        FAILED,
        /** A step has stopped the service, or the host does not have it. */
        STOPPED
    }

    static ServiceState of(Status status) {
        return new ServiceState(status, false);
    }

    public boolean isServing() {
        return status == Status.SERVING;
    }

    /** Returns whether clients could notice a stop of the service. */
    public boolean mayServe() {
        return status == Status.SERVING || status == Status.UNKNOWN;
    }
}
