package dev.runbook.etcd.cluster.components;

import dev.runbook.api.step.HostStateFlag;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepConditions.Precondition;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;

/** The preconditions and effects of all steps that stop or start control plane components. */
public final class ControlPlaneStepConditions {
    private ControlPlaneStepConditions() {}

    public static StepConditions forStoppingApiServers() {
        return StepConditions.of(StepCategory.CHANGES)
                .withPreconditions(Precondition.requireFalse(HostStateFlag.COMMITTED))
                .withStateFlagsToSet(ControlPlaneFlag.API_STOPPED);
    }

    /**
     * Returns the conditions for starting API servers. After a restore, the data must be verified and the run's commit
     * step must have run, because clients write as soon as an API server starts.
     */
    public static StepConditions forStartingApiServers() {
        return StepConditions.of(StepCategory.CHANGES)
                .withPreconditions(
                        Precondition.onlyAfter(ControlPlaneFlag.SWITCHED, ControlPlaneFlag.VERIFIED),
                        Precondition.onlyAfter(ControlPlaneFlag.SWITCHED, HostStateFlag.COMMITTED))
                .withStateFlagsToClear(ControlPlaneFlag.API_STOPPED);
    }

    public static StepConditions forStepThatStopsMembers() {
        return StepConditions.of(StepCategory.CHANGES)
                .withPreconditions(Precondition.requireFalse(HostStateFlag.COMMITTED))
                .withStateFlagsToSet(ControlPlaneFlag.MEMBER_STOPPED)
                .withStateFlagsToClear(ControlPlaneFlag.VERIFIED);
    }

    /**
     * Returns the conditions for starting etcd members. They prevent a member with the old data from running at the
     * same time as a member with the restored data.
     */
    public static StepConditions forStartingMembers() {
        return StepConditions.of(StepCategory.CHANGES)
                .withPreconditions(
                        Precondition.onlyAfter(ControlPlaneFlag.NEW_DATA, ControlPlaneFlag.MEMBER_STOPPED),
                        Precondition.onlyAfter(ControlPlaneFlag.NEW_DATA, ControlPlaneFlag.SWITCHED))
                .withStateFlagsToClear(ControlPlaneFlag.MEMBER_STOPPED, ControlPlaneFlag.VERIFIED);
    }
}
