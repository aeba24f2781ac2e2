package dev.runbook.etcd.cluster.availability;

/**
 * The predicted state of a {@link ControlPlaneService} on one host.
 *
 * @param hasPendingEdit whether a static pod's manifest has changed while no kubelet was running to apply the change
 */
public record ServiceState(Status status, boolean hasPendingEdit) {
    /** Indicates whether the service counts towards the availability of the control plane. */
    public enum Status {
        SERVING,
        /** The service's process is running, but it is unknown whether the service is serving requests. */
        UNKNOWN,
        /** The service was not serving requests when the facts were gathered. */
        FAILED,
        /** A step has stopped the service, or the service is not configured on the host. */
        STOPPED
    }

    static ServiceState of(Status status) {
        return new ServiceState(status, false);
    }

    public boolean isServing() {
        return status == Status.SERVING;
    }

    /** Returns whether the service may be serving requests, in which case clients could notice if it stops. */
    public boolean mayBeServing() {
        return status == Status.SERVING || status == Status.UNKNOWN;
    }
}
