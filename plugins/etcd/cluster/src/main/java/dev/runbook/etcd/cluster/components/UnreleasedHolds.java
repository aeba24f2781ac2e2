package dev.runbook.etcd.cluster.components;

import dev.runbook.api.action.Effect;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.execute.RemainingChanges;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the components that a run has stopped with a {@link ServiceHold}, and that its plan starts again. A component
 * that a plan leaves stopped on purpose, such as a removed member, is not included.
 */
public final class UnreleasedHolds {
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(20);
    private static final Set<StepExecutionRole> STARTING_ROLES =
            Set.of(StepExecutionRole.STARTS_MEMBERS, StepExecutionRole.ENDS_OUTAGE);

    /**
     * One held component. The action that moves {@code file} ends the hold.
     *
     * @param file the moved manifest of a pod, or the marker of a unit
     * @param companion the usual path of that manifest, or the drop-in that reads that marker
     */
    private record Hold(String component, boolean isPod, String file, String companion) {}

    private record Release(Hold hold, int step, int index) {}

    private UnreleasedHolds() {}

    /** Returns the hosts by component, according to the journal of a committed run. Includes a stopped kubelet. */
    public static NavigableMap<String, NavigableSet<String>> findInJournal(RunState state) {
        var held = new TreeMap<String, NavigableSet<String>>();
        RemainingChanges.findStoppedServices(new TreeMap<>(state.steps()).values())
                .forEach((unit, hosts) -> held.put(toComponent(unit), new TreeSet<>(hosts)));
        var plan = state.plan().orElseThrow();
        var hosts = new TreeSet<String>();
        plan.steps().forEach(step -> hosts.addAll(step.actions().keySet()));
        for (var host : hosts) {
            for (var release : listReleases(plan, host)) {
                var step = state.steps().get(release.step());
                var status = step == null ? ActionStatus.NOT_STARTED : step.status(host, release.index());
                if (status != ActionStatus.DONE && status != ActionStatus.ALREADY_DONE) {
                    held.computeIfAbsent(release.hold().component(), _ -> new TreeSet<>())
                            .add(host);
                }
            }
        }
        return held;
    }

    /**
     * Returns the components that each run still holds on a host, by run ID. Works for the runs of any controller, and
     * omits what a person or a later run has released. Changes nothing.
     */
    public static NavigableMap<String, List<String>> findOnHost(Node node) throws NodeUnreachableException {
        var held = new TreeMap<String, List<String>>();
        for (var run : node.listRuns()) {
            for (var release : readReleases(node, run)) {
                var hold = release.hold();
                if (exists(node, hold.file()) && exists(node, hold.companion()) != hold.isPod()) {
                    held.computeIfAbsent(run, _ -> new ArrayList<>()).add(hold.component());
                }
            }
        }
        return held;
    }

    private static List<Release> readReleases(Node node, String run) throws NodeUnreachableException {
        // The run may know the host by another name than the caller does.
        return RunOwnershipTransfer.findReadablePlan(node, run)
                .map(stored -> listReleases(
                        stored.planned().plan(), stored.findSourceHost().orElse(node.name())))
                .orElse(List.of());
    }

    /** Returns whether a host lacks a component that a run could be holding. Other hosts need no {@link #findOnHost}. */
    public static boolean mayExistOn(HostFacts host, ClusterFacts cluster) {
        return mayExistOn(host, cluster.hostsInGroup("kube_control_plane").contains(host.host()));
    }

    /** Like {@link #mayExistOn(HostFacts, ClusterFacts)}, for a caller that has no inventory. */
    public static boolean mayExistOn(HostFacts host, boolean isControlPlane) {
        for (var component : ControlPlaneComponent.KUBERNETES_COMPONENTS) {
            var unit = ControlPlaneComponent.unitName(component);
            boolean isExpected = isControlPlane || host.units().containsKey(unit);
            if (isExpected && host.manifest(component).isEmpty() && !host.isUnitActive(unit)) {
                return true;
            }
        }
        return false;
    }

    private static boolean exists(Node node, String path) throws NodeUnreachableException {
        return node.query(List.of(new HostQuery.FileStatQuery(path)), QUERY_TIMEOUT)
                        .getFirst()
                instanceof HostQueryResult.PathInfo;
    }

    private static List<Release> listReleases(RunPlan plan, String host) {
        var holds = new HashMap<String, Hold>();
        var releases = new ArrayList<Release>();
        for (var step : plan.steps()) {
            var actions = step.actionsOn(host);
            for (int index = 0; index < actions.size(); index++) {
                if (actions.get(index) instanceof ServiceHold declared) {
                    listHolds(declared.service()).forEach(hold -> holds.put(hold.file(), hold));
                }
                for (var move :
                        actions.get(index).streamEffects(Effect.MovesPath.class).toList()) {
                    var hold = holds.get(move.path());
                    if (hold != null && step.roles().stream().anyMatch(STARTING_ROLES::contains)) {
                        releases.add(new Release(hold, step.index(), index));
                    }
                }
            }
        }
        return releases;
    }

    private static List<Hold> listHolds(ServiceHold.Service service) {
        return switch (service) {
            case ServiceHold.HeldUnit unit ->
                List.of(new Hold(toComponent(unit.unit()), false, unit.marker(), unit.dropIn()));
            case ServiceHold.HeldPods held ->
                held.pods().stream()
                        .map(pod -> new Hold(pod.name(), true, pod.movedManifest(), pod.manifest()))
                        .toList();
        };
    }

    private static String toComponent(String unit) {
        return unit.replaceFirst("\\.service$", "");
    }
}
