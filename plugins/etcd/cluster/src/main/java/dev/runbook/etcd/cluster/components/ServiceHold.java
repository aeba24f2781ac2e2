package dev.runbook.etcd.cluster.components;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatSeconds;

import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.runtime.simulator.SimulatedFileSystem;
import dev.runbook.etcd.cluster.action.ControlPlaneAction;
import dev.runbook.etcd.cluster.containers.ContainerAction;
import dev.runbook.etcd.cluster.containers.ContainerScript;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.shell.MemberDataScript;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Describes how a step keeps a service stopped. In a plan, the action is {@code BACKWARD} and has no undo, so it never
 * runs. If somebody starts the service by hand, the engine runs the {@code FORWARD} variant.
 *
 * @param data the directory {@code member}, if the service is etcd. No process may use that directory either.
 */
@StoredName("service.hold")
public record ServiceHold(Service service, Optional<String> data, ActionExecutionPhase direction)
        implements ControlPlaneAction {
    static final ShellScript SCRIPT = ShellScript.of(ServiceHold.class, "holds.sh")
            .requiring(ContainerScript.SCRIPT)
            .requiring(MemberDataScript.SCRIPT);
    private static final Duration UNIT_STOP_TIMEOUT = Duration.ofMinutes(2);

    public sealed interface Service permits HeldUnit, HeldPods {}

    /** A unit with a drop-in that keeps the unit from starting while the marker exists. */
    @StoredName("hold.unit")
    public record HeldUnit(String unit, String marker, String markerText, String dropIn, String dropInText)
            implements Service {}

    /** Static pods whose manifests are outside the manifest directory. */
    @StoredName("hold.pods")
    public record HeldPods(List<HeldPod> pods, Duration grace) implements Service {
        public HeldPods {
            pods = List.copyOf(pods);
        }

        List<String> listNames() {
            return pods.stream().map(HeldPod::name).toList();
        }

        List<String> appendTo(String... first) {
            var arguments = new ArrayList<>(List.of(first));
            pods.forEach(pod -> arguments.addAll(List.of(pod.name(), pod.manifest(), pod.movedManifest())));
            return arguments;
        }
    }

    public record HeldPod(String name, String manifest, String movedManifest) {}

    /** Returns the action that declares the hold in a plan. */
    public static ServiceHold declare(Service service, Optional<String> data) {
        return new ServiceHold(service, data, ActionExecutionPhase.BACKWARD);
    }

    /** Returns the text for a person who finds the service stopped, and whose machine does not have the journal. */
    static String explain(ControlPlaneContext context, String stopped) {
        // The reader's machine has its own inventory and connection options.
        var options = List.of(context.run().id(), "--from-node", context.host(), "-i", "INVENTORY");
        var resume = SuggestedCommand.of("resume").with(options).format(SuggestedCommand.Invocation.NONE);
        var rollback = SuggestedCommand.of("rollback").with(options).format(SuggestedCommand.Invocation.NONE);
        return """
            A run of runbook has stopped %s.
            Do not start anything by hand while that run is unfinished. To finish the run or to take it back, use one of
            these commands on any machine with SSH access to the hosts. INVENTORY is a file, or this host as USER@HOST:
                %s
                %s
            """.formatted(stopped, resume, rollback);
    }

    @Override
    public List<Effect> effects() {
        if (direction.appliesToNormalRun()) {
            return List.of();
        }
        var paths = switch (service) {
            case HeldUnit unit -> List.of(unit.marker());
            case HeldPods held -> held.pods().stream().map(HeldPod::manifest).toList();
        };
        var stop = new ServiceHold(service, data, ActionExecutionPhase.FORWARD);
        return List.of(new Effect.HoldsService(paths, new Check(service, data), stop));
    }

    @Override
    public String describe() {
        var name = switch (service) {
            case HeldUnit unit -> unit.unit();
            case HeldPods pods -> ContainerAction.describeContainers(pods.listNames());
        };
        return "stop " + name + " again";
    }

    @Override
    public boolean isAuxiliary() {
        return true;
    }

    @Override
    public boolean changesHostState() {
        return direction.appliesToNormalRun();
    }

    @Override
    public RollbackStrategy rollbackStrategy() {
        return RollbackStrategy.NONE;
    }

    @Override
    public Duration deadline() {
        return switch (service) {
            case HeldUnit _ -> UNIT_STOP_TIMEOUT.plusMinutes(1);
            case HeldPods pods ->
                ContainerAction.KUBELET_RESTART_TIME.plus(pods.grace()).plusMinutes(1);
        };
    }

    @Override
    public ShellCall execution(ActionId id) {
        return switch (service) {
            case HeldUnit(var unit, var marker, var markerText, var dropIn, var dropInText) ->
                SCRIPT.call(
                        "rb_hold_unit",
                        data.orElse(""),
                        unit,
                        marker,
                        dropIn,
                        markerText,
                        dropInText,
                        formatSeconds(UNIT_STOP_TIMEOUT));
            case HeldPods pods ->
                SCRIPT.call(
                        "rb_hold_pods",
                        pods.appendTo(
                                data.orElse(""), ControlPlaneComponent.KUBELET_UNIT, formatSeconds(pods.grace())));
        };
    }

    @Override
    public ActionResult simulateOn(SimulatedControlPlane host) {
        var tree = host.fileSystem();
        var systemd = host.node().serviceManager();
        switch (service) {
            case HeldUnit unit -> {
                if (!tree.exists(unit.marker())) {
                    tree.putEntry(unit.marker(), unit.markerText(), SimulatedFileSystem.PUBLIC_FILE);
                }
                if (!tree.exists(unit.dropIn())) {
                    tree.putEntry(unit.dropIn(), unit.dropInText(), SimulatedFileSystem.PUBLIC_FILE);
                }
                systemd.stop(unit.unit());
            }
            case HeldPods held -> {
                for (var pod : held.pods()) {
                    if (!tree.move(pod.manifest(), pod.movedManifest()).succeeded()) {
                        tree.removePath(pod.manifest());
                    }
                }
                boolean wasRunning = systemd.isRunning(ControlPlaneComponent.KUBELET_UNIT);
                systemd.stop(ControlPlaneComponent.KUBELET_UNIT);
                systemd.advanceTime(host.kubelet().stopPodsThroughContainerRuntime(held.listNames(), held.grace()));
                if (wasRunning) {
                    systemd.start(ControlPlaneComponent.KUBELET_UNIT);
                }
            }
        }
        return createSuccessResult();
    }

    private record Check(Service service, Optional<String> data) implements PluginQuery {
        @Override
        public ShellCall call() {
            return switch (service) {
                case HeldUnit unit ->
                    SCRIPT.call("rb_check_unit_hold", data.orElse(""), unit.unit(), unit.marker(), unit.dropIn());
                case HeldPods pods -> SCRIPT.call("rb_check_pod_hold", pods.appendTo(data.orElse("")));
            };
        }

        @Override
        public HostQueryResult simulate(SimulatedHost host) {
            var controlPlane = SimulatedControlPlane.of(host);
            var tree = controlPlane.fileSystem();
            var findings = new ArrayList<String>();
            switch (service) {
                case HeldUnit unit -> {
                    if (controlPlane.node().serviceManager().isRunning(unit.unit())) {
                        findings.add(unit.unit() + " is running");
                    }
                    if (!tree.exists(unit.marker()) || !tree.exists(unit.dropIn())) {
                        findings.add("the hold on " + unit.unit() + " has been removed");
                    }
                }
                case HeldPods held -> {
                    for (var pod : held.pods()) {
                        if (tree.exists(pod.manifest())) {
                            findings.add(pod.manifest() + " is back");
                        }
                        if (controlPlane.runningContainerNames().contains(pod.name())) {
                            findings.add("container " + pod.name() + " is running");
                        }
                    }
                }
            }
            return new HostQueryResult.TextResult(String.join("\n", findings));
        }
    }
}
