package dev.runbook.etcd.cluster.containers;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import java.util.Optional;

/** Checks a component's startup requirement. The result is {@link HostQueryResult.RequirementCheckResult}. */
public record StartupRequirementQuery(StartupRequirement requirement) implements PluginQuery {

    @Override
    public ShellCall call() {
        return ContainerScript.SCRIPT.call(
                "rb_print_prerequisite_problem", PrerequisiteScriptRenderer.render(requirement));
    }

    @Override
    public HostQueryResult parse(String output) {
        return new HostQueryResult.RequirementCheckResult(
                Optional.of(output.strip()).filter(why -> !why.isEmpty()));
    }

    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        return new HostQueryResult.RequirementCheckResult(
                SimulatedControlPlane.of(host).findMissingPrerequisiteReason(requirement));
    }
}
