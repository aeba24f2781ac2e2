package dev.runbook.etcd.operations.restore;

import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Runs the trial of a restore early, for a runbook that stops the API servers before its {@code restore} step. */
public final class TryApiServerStep extends ControlPlaneStep<TryApiServerStep.Parameters> {
    static final String NAME = "try-apiserver";

    public record Parameters(
            @Doc("Path to the snapshot file on the controller.")
            Path snapshot) {}

    public TryApiServerStep() {
        super(
                NAME,
                Parameters.class,
                "Tests a snapshot with a trial API server on one host, as `restore` does while an API server answers a"
                        + " read. Use this step if the API servers stop before the `restore` step. Fails if the data"
                        + " keeps the trial from becoming ready, unless `preflight` accepts trial-failed.",
                StepExecutionRole.PREPARATION_ONLY);
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepCategory.OBSERVES);
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters, HostFacts host) {
        return TrialPlanner.listFactRequests(host, RestoreTrial.WORK_DIRECTORY);
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        return context.planWithSnapshot(
                parameters.snapshot(), snapshot -> RestoreTrial.plan(context, snapshot, Optional.empty()));
    }
}
