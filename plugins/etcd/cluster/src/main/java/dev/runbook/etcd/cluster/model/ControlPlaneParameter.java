package dev.runbook.etcd.cluster.model;

import dev.runbook.api.step.StepConditions.LintableParameter;
import java.util.List;

/** A step parameter that the control plane lint rules check. */
public sealed interface ControlPlaneParameter extends LintableParameter {
    /**
     * A step parameter that names an etcd member's data directory. {@code created} is true if the step also writes
     * the data into that directory.
     */
    record DataDirectoryParameter(List<String> field, String path, boolean created) implements ControlPlaneParameter {}

    /** A step parameter that names the new data directory of a restore. */
    record RestoreTargetParameter(List<String> field) implements ControlPlaneParameter {}

    /**
     * A step parameter that sets the cluster token of a new etcd cluster. {@code fresh} is true if the token is
     * unique to each run.
     */
    record ClusterTokenParameter(List<String> field, boolean fresh) implements ControlPlaneParameter {}

    /**
     * A command that appears to restart etcd or an API server, although the runbook does not mark it as a restart.
     */
    record ImplicitServiceRestart(List<String> field) implements ControlPlaneParameter {}
}
