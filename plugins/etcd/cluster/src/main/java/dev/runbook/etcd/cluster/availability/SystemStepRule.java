package dev.runbook.etcd.cluster.availability;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PathPrediction;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.facts.InspectedUnit;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepPlan.PlannedActions;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.interpreter.stage.ActionStep;
import dev.runbook.engine.runtime.plan.PlanRule;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.ControlPlaneService;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.system.CommandStep;
import dev.runbook.system.CommitStep;
import dev.runbook.system.FileStep;
import dev.runbook.system.RebootStep;
import dev.runbook.system.SystemdServiceStep;
import dev.runbook.system.WaitForStep;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Protects the control plane from steps that know nothing about it. Actions whose effects interrupt an etcd member or an
 * API server get health checks, whichever plugin planned them.
 */
public final class SystemStepRule implements PlanRule {

    /** Returns whether a step of another plugin may affect the control plane, which only the cluster facts can rule out. */
    public static boolean mayAffectControlPlane(StepType<?> type, RawStepParameter parameters) {
        return switch (type) {
            case CommandStep _ -> CommandStep.hasRestartsParameter(parameters);
            case FileStep _ -> mayRemoveOrLink(parameters.field("state"));
            case CommitStep _ -> true;
            case ControlPlaneStep<?> _ -> false;
            // The command of an Ansible task cannot declare a restart.
            case StepType<?> _ when ActionStep.isCommand(type) -> false;
            case StepType<?> _ ->
                switch (type.declarePreAndPostconditions(parameters).nature()) {
                    case OBSERVES, CHECKS -> false;
                    case CHANGES, IRREVERSIBLE -> true;
                };
        };
    }

    private static boolean mayRemoveOrLink(RawStepParameter state) {
        return !(state instanceof RawStepParameter.AbsentValue)
                && Stream.of(FileStep.DesiredState.FILE, FileStep.DesiredState.DIRECTORY, FileStep.DesiredState.TOUCH)
                        .noneMatch(state::hasValue);
    }

    @Override
    public Optional<StepPlan> findRefusal(Record parameters, StepContext context) {
        if (parameters instanceof WaitForStep.Parameters wait) {
            return StoppedServiceWait.findRefusal(wait, context);
        }
        if (!(parameters instanceof SystemdServiceStep.Parameters service)
                || service.unit().isEmpty()) {
            return Optional.empty();
        }
        var unit = context.facts()
                .findUnit(context.host(), service.unit().get())
                .map(InspectedUnit::id)
                .orElse(service.unit().get());
        return rejectStaticPod(unit, ControlPlaneContext.of(context));
    }

    @Override
    public StepPlan adjustActions(StepType<?> type, Record parameters, PlannedActions planned, StepContext general) {
        if (type instanceof ControlPlaneStep
                || general.facts().find(ClusterFacts.class).isEmpty()) {
            return planned;
        }
        var context = ControlPlaneContext.of(general);
        // Without the units, the host would seem to have no member, and would be restarted together with the others.
        var unanswered = context.facts().findUnansweredUnitQuery();
        if (unanswered.isPresent() && planned.actions().stream().anyMatch(SystemStepRule::mayInterruptUnit)) {
            return StepPlan.PlanningFailure.createFailure(unanswered.get());
        }
        return switch (parameters) {
            case Record _ when type.hasRole(StepExecutionRole.CHECKPOINT) -> checkCheckpoint(planned, context);
            case Record _ when planned.actions().stream().noneMatch(Action::changesHostState) -> planned;
            case Record _ when lacksUndoInOutage(planned.actions(), context) -> refuseCommandWithoutUndo(context);
            case RebootStep.Parameters _ -> guardReboot(planned, context);
            case CommandStep.Parameters command ->
                planned.withActions(
                        RollingRestart.addHealthChecks(context, planned.actions(), listRestartedServices(command)));
            case Record _ ->
                checkPaths(planned.actions(), context)
                        .orElseGet(() -> planned.withActions(RollingRestart.addHealthChecks(
                                context,
                                planned.actions().stream()
                                        .map(action -> addDatabaseLoadTime(action, context))
                                        .toList())));
        };
    }

    @Override
    public Optional<StepPlan> findRefusalWithoutFacts(
            StepType<?> type, Record parameters, List<Action> actions, StepContext general) {
        var context = ControlPlaneContext.of(general);
        if (type.hasRole(StepExecutionRole.CHECKPOINT)) {
            return UnsafeToPauseCondition.findOutage(context).map(SystemStepRule::refuseCheckpoint);
        }
        if (parameters instanceof RebootStep.Parameters) {
            return UnsafeToPauseCondition.findUncommittedRestore(context).map(work -> refuseReboot(work, context));
        }

        return lacksUndoInOutage(actions, context) ? Optional.of(refuseCommandWithoutUndo(context)) : Optional.empty();
    }

    private static boolean lacksUndoInOutage(List<Action> actions, ControlPlaneContext context) {
        return UnsafeToPauseCondition.isInsideOutage(context)
                && actions.stream().anyMatch(Action::changesHostState)
                && actions.stream().anyMatch(action -> action.hasEffect(Effect.HasNoUndo.class));
    }

    private static StepPlan refuseCommandWithoutUndo(ControlPlaneContext context) {
        return context.createPlanningFailure(
                "no-undo-in-outage",
                "this step runs a command without an undo during an outage of the control plane, so a rollback could not end that outage",
                "give the command an `undo` (in a role, the variable `runbook_undo`), or set `read_only: true` if it changes nothing. Otherwise, move it before the services stop, or after their start and the commit");
    }

    public static boolean mayInterruptUnit(Action action) {
        return action.hasEffect(Effect.StopsService.class)
                || action.hasEffect(Effect.RestartsService.class)
                || action.hasEffect(Effect.MayRestartServices.class)
                || action.hasEffect(Effect.RebootsHost.class);
    }

    @Override
    public boolean changesProtectedService(PendingStep step) {
        var cluster = step.gathered().find(ClusterFacts.class);
        // A rollback to a checkpoint at this point would stop a member that the run has started again.
        if (cluster.isEmpty() || hasStoppedUnit(step, cluster.get())) {
            return false;
        }
        for (var entry : step.actionsByHost().entrySet()) {
            var host = cluster.get().hosts().get(entry.getKey());
            if (host != null && entry.getValue().stream().anyMatch(action -> changesConfiguration(action, host))) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the run has stopped a unit on one of the step's hosts, and has not started it. */
    private static boolean hasStoppedUnit(PendingStep step, ClusterFacts cluster) {
        for (var state : step.states().entrySet()) {
            var host = cluster.hosts().get(state.getKey());
            for (var unit : state.getValue().units().entrySet()) {
                if (host != null && !unit.getValue() && host.isUnitActive(unit.getKey())) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether an action changes a manifest, or a file that configures the host's member. */
    private static boolean changesConfiguration(Action action, HostFacts host) {
        var files = host.member().map(MemberFacts::listUnitFiles).orElse(List.of());
        return affectsStaticPods(action, host)
                || action.streamAffectedPaths()
                        .anyMatch(path ->
                                files.stream().anyMatch(file -> file.path().equals(path)));
    }

    @Override
    public boolean requiresBarrier(StepType<?> type, RawStepParameter parameters, PlannedStep step, Facts facts) {
        if (!step.changesOnlyFiles()) {
            return mayAffectControlPlane(type, parameters);
        }
        return facts.find(ClusterFacts.class).stream()
                .flatMap(cluster -> step.hosts().keySet().stream()
                        .flatMap(host -> Stream.ofNullable(cluster.hosts().get(host))))
                .filter(host -> host.manifests().isPresent())
                .anyMatch(host ->
                        step.actionsOn(host.host()).stream().anyMatch(action -> affectsStaticPods(action, host)));
    }

    /** Returns whether an action of a file step writes to the kubelet's manifest directory. */
    private static boolean affectsStaticPods(Action action, HostFacts host) {
        return host.manifests().stream()
                .flatMap(directory -> Stream.of(directory.path(), host.resolvePath(directory.path())))
                .anyMatch(directory -> action.streamAffectedPaths()
                        .anyMatch(path -> Path.of(path).normalize().startsWith(directory)));
    }

    private static StepPlan checkCheckpoint(PlannedActions planned, ControlPlaneContext context) {
        return UnsafeToPauseCondition.findConditionOnAnyHost(context)
                .map(SystemStepRule::refuseCheckpoint)
                .orElse(planned);
    }

    private static StepPlan refuseCheckpoint(UnsafeToPauseCondition work) {
        return StepPlan.PlanningFailure.createFailure(Problem.onCommandLine(
                "unsafe-checkpoint", "the run cannot pause at a checkpoint while " + work.description(), work.hint()));
    }

    private static StepPlan refuseReboot(UnsafeToPauseCondition work, ControlPlaneContext context) {
        return context.createPlanningFailure(
                "unsafe-reboot",
                "the host cannot be rebooted while " + work.description()
                        + ", because a reboot could start or stop services that the run has to control",
                work.hint());
    }

    private static StepPlan guardReboot(PlannedActions planned, ControlPlaneContext context) {
        var unfinished = UnsafeToPauseCondition.findConditionOnCurrentHost(context);
        if (unfinished.isPresent()) {
            return refuseReboot(unfinished.get(), context);
        }
        return planned.withActions(RollingRestart.addHealthChecks(context, planned.actions()).stream()
                .filter(action -> action.direction().appliesToNormalRun())
                .map(SystemStepRule::excludeWaitFromRollback)
                .toList());
    }

    private static Set<ControlPlaneService> listRestartedServices(CommandStep.Parameters command) {
        var services = EnumSet.noneOf(ControlPlaneService.class);
        if (command.restarts().contains(CommandStep.ETCD)) {
            services.add(ControlPlaneService.ETCD);
        }
        if (command.restarts().contains(CommandStep.API_SERVER)) {
            services.add(ControlPlaneService.API_SERVER);
        }
        return services;
    }

    /** Returns the plan that replaces actions which would remove a running member's data or rewrite an unchanged manifest. */
    private static Optional<StepPlan> checkPaths(List<Action> actions, ControlPlaneContext context) {
        if (context.facts().member().isEmpty() && context.facts().manifests().isEmpty()) {
            return Optional.empty();
        }
        boolean overwritesOnePath = actions.stream()
                        .flatMap(action -> action.streamEffects(Effect.OverwritesPath.class))
                        .count()
                == 1;
        var state = context.predictedHostState();
        for (var action : actions) {
            var prediction = action instanceof PathAction change ? change.predict(state) : null;
            if (overwritesOnePath
                    && action.hasEffect(Effect.OverwritesPath.class)
                    && prediction instanceof PathPrediction.NoChange(var path, var note)
                    && isManifest(path, context)) {
                return Optional.of(PlannedActions.noOp(note));
            }
            for (var removal : action.streamEffects(Effect.RemovesPath.class).toList()) {
                var resolved = prediction instanceof PathPrediction.Change change ? change.path() : removal.path();
                if (overlapsDataOfRunningMember(removal.path(), context)
                        || overlapsDataOfRunningMember(resolved, context)) {
                    return Optional.of(context.createPlanningFailure(
                            "member-data-in-use",
                            "removing " + removal.path() + " would remove data of the running etcd member",
                            "stop the member in an earlier step with stop-etcd"));
                }
            }
            state = action.predictState(state);
        }
        return Optional.empty();
    }

    /** Extends the default timeout of an action on etcd's unit, because a member loads its database when it starts. */
    private static Action addDatabaseLoadTime(Action action, ControlPlaneContext context) {
        if (action
                        instanceof
                        SystemdUnitAction.SetUnitState(var unit, var state, var impact, var timeout, var isManaged)
                && ControlPlaneService.ETCD
                        .findUnit(context.facts())
                        .filter(etcd -> etcd.equals(unit) || impact.restarts().contains(etcd))
                        .isPresent()) {
            return new SystemdUnitAction.SetUnitState(
                    unit, state, impact, context.computeTimeoutForDatabaseSize(timeout), isManaged);
        }
        return action;
    }

    private static Optional<StepPlan> rejectStaticPod(String unit, ControlPlaneContext context) {
        return Arrays.stream(ControlPlaneService.values())
                .filter(service -> unit.equals(ControlPlaneComponent.unitName(service.component()))
                        && service.findManifestPath(context.facts()).isPresent()
                        && !context.facts().units().containsKey(unit))
                .findFirst()
                .map(service -> {
                    var suffix = service == ControlPlaneService.ETCD ? "etcd" : "apiserver";
                    return context.createPlanningFailure(
                            "no-such-unit",
                            unit + " does not exist, because " + service.description() + " runs as a static pod",
                            "use a `restart-" + suffix + "`, `stop-" + suffix + "` or `start-" + suffix
                                    + "` step instead of a `service` step");
                });
    }

    private static boolean overlapsDataOfRunningMember(String path, ControlPlaneContext context) {
        var removed = Path.of(path).normalize();
        var member = context.facts().member();
        if (member.isEmpty()
                || !ControlPlaneAvailability.beforeStep(context)
                        .getServiceState(context.host(), ControlPlaneService.ETCD)
                        .mayBeServing()) {
            return false;
        }
        return member.get().listDirectories().stream()
                .map(data -> Path.of(data.path()))
                .anyMatch(data -> data.startsWith(removed) || removed.startsWith(data));
    }

    /**
     * Removes a wait action from the rollback. A rollback must not wait for the services of a rebooted host, because an
     * earlier step may have stopped them.
     */
    private static Action excludeWaitFromRollback(Action action) {
        return action instanceof WaitForProbeAction wait
                ? new WaitForProbeAction(wait.probe(), wait.deadline(), ActionExecutionPhase.FORWARD)
                : action;
    }

    /**
     * Returns whether the file is a static pod manifest. An action for an unchanged manifest would restart the pod
     * unnecessarily, so the plan omits it even after a command.
     */
    private static boolean isManifest(String path, ControlPlaneContext context) {
        return context.facts().manifests().stream()
                .flatMap(directory -> directory.manifests().stream())
                .anyMatch(
                        manifest -> context.facts().resolvePath(manifest.path()).equals(path));
    }
}
