package dev.runbook.engine.runtime.plan;

import dev.runbook.api.step.HostStateFlag;

/** The conditions that the planner derives from the order of the steps. */
public enum PlannerFlag implements HostStateFlag {
    /**
     * A step with effects that no plugin predicts, such as a command, has run in the middle of a change of the
     * cluster. The data of the cluster may then differ from what the plan predicts. A step of a plugin also sets this
     * flag if it changes the data without a prediction.
     */
    OTHER_STEP_IN_CHANGE;

    @Override
    public boolean mustChangeOnAllHostsTogether() {
        return false;
    }

    @Override
    public boolean isClearedByCheckpoint() {
        return false;
    }
}
