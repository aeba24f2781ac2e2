package dev.runbook.etcd.cluster.model;

import dev.runbook.api.step.HostStateFlag;

/** The condition that the {@code preflight} step accepts a problem which a later step finds. */
public record AcceptedProblem(String code) implements HostStateFlag {
    @Override
    public boolean mustChangeOnAllHostsTogether() {
        return false;
    }

    @Override
    public boolean isClearedByCheckpoint() {
        return false;
    }
}
