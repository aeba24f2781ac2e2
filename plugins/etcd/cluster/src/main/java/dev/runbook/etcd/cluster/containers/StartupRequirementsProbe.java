package dev.runbook.etcd.cluster.containers;

import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.action.ShellProbe;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import java.util.ArrayList;
import java.util.List;

/** Checks that the files and images that control plane components need in order to restart are present. */
@StoredName("probe.startup-requirements")
public record StartupRequirementsProbe(List<StartupRequirement> requirements) implements ShellProbe {
    public StartupRequirementsProbe {
        requirements = List.copyOf(requirements);
    }

    @Override
    public String describe() {
        var components = requirements.stream()
                .map(StartupRequirement::component)
                .distinct()
                .toList();
        return "all " + requirements.size() + " files and images that " + String.join(", ", components)
                + (components.size() == 1 ? " needs" : " need") + " to restart are present";
    }

    @Override
    public String describeProgress() {
        return "checking the prerequisites for a restart";
    }

    @Override
    public ShellCall evaluation() {
        var arguments = new ArrayList<String>();
        for (var requirement : requirements) {
            arguments.addAll(PrerequisiteScriptRenderer.render(requirement));
        }
        return ContainerScript.SCRIPT.call("rb_has_prerequisites", arguments);
    }

    @Override
    public ProbeResult simulateOn(SimulatedControlPlane host) {
        for (var requirement : requirements) {
            var reason = host.findMissingPrerequisiteReason(requirement);
            if (reason.isPresent()) {
                return new ProbeResult.ProbeFailure(requirement.describe() + ": " + reason.get());
            }
        }
        return new ProbeResult.ProbeSuccess();
    }
}
