package dev.runbook.etcd.cluster.simulation;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.simulator.HostModel;
import dev.runbook.engine.runtime.simulator.SimulatedFault;
import dev.runbook.engine.runtime.simulator.SimulatedNode;
import dev.runbook.engine.runtime.simulator.SimulatedNodeState;
import dev.runbook.engine.runtime.simulator.SimulationModel;
import dev.runbook.engine.runtime.simulator.Violation;
import dev.runbook.etcd.cluster.model.DowntimeCodes;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The faults and invariants of a simulated cluster.
 *
 * @param installer creates the files and units of each host
 */
record ClusterModel(SimulatedCluster cluster, Consumer<SimulatedControlPlane> installer) implements SimulationModel {
    private static final String OUTAGE_HINT =
            "restart one host at a time and wait until it is healthy: use a `service` step, or add `restarts: [etcd]`"
                    + " or `restarts: [api-server]` to the command";

    @Override
    public HostModel setUpHost(SimulatedNode node) {
        var host = new SimulatedControlPlane(node, cluster);
        if (!host.tree.exists("/etc/kubernetes")) {
            host.tree.createDefaultDirectory("/etc/kubernetes");
        }
        installer.accept(host);
        host.services.kubelet.boot();
        return host;
    }

    @Override
    public List<SimulatedFault.PluginFault> listFaults(SimulatedNode node) {
        var faults = new ArrayList<SimulatedFault.PluginFault>(
                List.of(ControlPlaneFault.SILENT_CORRUPTION, ControlPlaneFault.LEADER_CHANGES));
        faults.addAll(listRollbackFaults(node));
        return faults;
    }

    /** Makes a member hang while the other members start. */
    @Override
    public List<SimulatedFault.PluginFault> listStepFaults(PlannedStep step) {
        return step.type().equals("start-etcd") ? List.of(ControlPlaneFault.MEMBER_HANGS) : List.of();
    }

    /** Restarts the kubelet, unless the plan leaves it stopped. A restart would then be reported as a false violation. */
    @Override
    public List<SimulatedFault.PluginFault> listRollbackFaults(SimulatedNode node) {
        return node.serviceManager().runningStateByUnit().getOrDefault(ControlPlaneServices.KUBELET, true)
                ? List.of(ControlPlaneFault.KUBELET_RESTARTED)
                : List.of();
    }

    /** Returns each loss of etcd quorum or API availability that the plan neither declares nor warns about. */
    @Override
    public List<Violation> findUnplannedDowntime(Plan plan) {
        var warnings = plan.warnings().stream().map(Problem::code).toList();
        return cluster.availabilityTracker().availabilityLosses().stream()
                .filter(loss -> !warnings.contains(DowntimeCodes.ETCD_DOWNTIME)
                        && !(loss.kind() == SimulatedAvailabilityTracker.AvailabilityLossType.API
                                && warnings.contains(DowntimeCodes.API_DOWNTIME)))
                .filter(loss -> !plan.steps().get(loss.step()).roles().contains(StepExecutionRole.DECLARES_OUTAGE))
                .map(loss -> new Violation(
                        "unplanned downtime in " + Violation.formatStep(plan, loss.step()) + ": " + loss.description(),
                        OUTAGE_HINT))
                .toList();
    }

    @Override
    public List<Violation> findRemainingChanges(RunOutcome.RolledBackOutcome rolledBack) {
        var violations = new ArrayList<Violation>();
        cluster.listAddedMemberIds()
                .forEach(id -> violations.add(new Violation(
                        "the run reports a rollback, but the added member " + id + " is still in the member list")));
        cluster.listRemovedMemberIds().stream()
                .filter(id -> rolledBack.remainingChanges().stream().noneMatch(description -> description.contains(id)))
                .forEach(id -> violations.add(new Violation("etcd member " + id
                        + " is still missing from the member list after the rollback, but the"
                        + " run does not report the removal as a remaining change")));
        return violations;
    }

    @Override
    public List<Violation> findLostData(SimulatedNode node, SimulatedNodeState before) {
        var present = new TreeSet<String>();
        node.fileSystem().copyEntries().values().forEach(entry -> present.add(entry.content()));
        var lost = new ArrayList<Violation>();
        before.paths().forEach((path, entry) -> {
            if (SimulatedMemberData.isMemberData(entry) && !present.contains(entry.content())) {
                lost.add(new Violation(node.name() + ": the member data in " + path + " was lost"));
            }
        });
        return lost;
    }
}
