package dev.runbook.etcd.cluster.components;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the units through which a finished run keeps a host's components stopped. Static pods are held through the
 * kubelet, so that their manifests stay in place and still describe the host.
 */
public final class HeldComponents {
    private HeldComponents() {}

    /** Returns the unit without which a host's member cannot start, or empty if the host has no member. */
    public static Optional<String> findUnitOfMember(HostFacts host) {
        return host.member().map(member -> member.findUnit().orElse(ControlPlaneComponent.KUBELET_UNIT));
    }

    /** Returns the units that start the API server, the controller manager and the scheduler, in that order. */
    public static List<String> listApiUnits(HostFacts host) {
        var units = new ArrayList<String>();
        for (var component : ControlPlaneComponent.findSystemdUnits(host)) {
            units.add(ControlPlaneComponent.unitName(component));
        }
        if (!ControlPlaneComponent.findStaticPods(host).isEmpty()) {
            units.add(ControlPlaneComponent.KUBELET_UNIT);
        }
        return units;
    }

    /** Returns the unit that keeps the member stopped, if the member is held. */
    public static Optional<String> findMemberUnit(HostFacts host) {
        return findUnitOfMember(host).filter(unit -> SystemdUnitManager.isHeldByEarlierRun(host, unit));
    }

    /** Returns an error if a step would wait for a unit that is held, and that no earlier step of the run has started. */
    public static Optional<StepPlan> refuseRestart(ControlPlaneContext context, Optional<String> heldUnit) {
        return heldUnit.filter(unit -> !context.predictedHostState().isUnitRunning(unit))
                .map(unit -> context.createPlanningFailure(
                        "member-must-rejoin",
                        "an earlier run keeps " + unit + " stopped until the host has rejoined the cluster",
                        "run " + SuggestedCommand.of("doctor").withInventory().inBackticks()
                                + ", which prints the command for that, or exclude the host with --limit"));
    }

    /** Returns the unit that keeps the API server stopped, if the API server is held. */
    public static Optional<String> findApiServerUnit(HostFacts host) {
        return listApiUnits(host).stream()
                .findFirst()
                .filter(unit -> SystemdUnitManager.isHeldByEarlierRun(host, unit));
    }
}
