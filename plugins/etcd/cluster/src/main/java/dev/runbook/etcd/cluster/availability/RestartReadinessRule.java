package dev.runbook.etcd.cluster.availability;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.runtime.plan.PlanRule;
import dev.runbook.etcd.cluster.components.RestartReadiness;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.ControlPlaneService;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.StartupPrerequisite;
import dev.runbook.etcd.cluster.model.AcceptedProblem;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.model.StartupRequirement.RequiredConnection;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.planning.SuggestedCommands;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Rejects a plan that would start a member or an API server which cannot start. The rule judges the step that starts
 * the service, so a service that stays stopped is never an obstacle, and earlier steps can repair a fault.
 */
public final class RestartReadinessRule implements PlanRule {
    /** The parameters of a step that sets flags of etcd, and can therefore repair their values. */
    public interface SetsEtcdFlags {
        /** Returns the values by flag name, without leading dashes. */
        Map<String, String> flags();
    }

    /** The parameters of a step that runs without a {@code preflight} step, and accepts problems itself. */
    public interface AcceptsProblems {
        List<String> allow();
    }

    @Override
    public StepPlan adjustActions(
            StepType<?> type, Record parameters, StepPlan.PlannedActions planned, StepContext general) {
        var cluster = general.facts().find(ClusterFacts.class);
        if (cluster.isEmpty() || !cluster.get().hosts().containsKey(general.host())) {
            return planned;
        }
        var context = ControlPlaneContext.of(general);
        if ((context.facts().listUnmetPrerequisites().isEmpty()
                        && !context.facts().isRunningWithoutDatabase())
                || planned.actions().stream().noneMatch(Action::changesHostState)) {
            return planned;
        }
        Set<String> flags =
                parameters instanceof SetsEtcdFlags setter ? setter.flags().keySet() : Set.of();
        var step = new StepOnHost(context, type instanceof ControlPlaneStep, flags, planned.actions());
        // Accepting the risk of a failed start must not also accept the loss of the data.
        boolean acceptsLoss =
                general.isStateFlagSetByEarlierStep(new AcceptedProblem(RecoverySource.DELETED_DATABASE_CODE))
                        || (parameters instanceof AcceptsProblems own
                                && own.allow().contains(RecoverySource.DELETED_DATABASE_CODE));
        Optional<Problem> deleted = step.checkDeletedDatabase(parameters instanceof AcceptsProblems);
        if (deleted.isPresent() && !acceptsLoss) {
            return StepPlan.PlanningFailure.createFailure(deleted.get());
        }
        Set<Problem> problems = new LinkedHashSet<>();
        for (ControlPlaneService service : ControlPlaneService.values()) {
            if (step.starts(service)) {
                problems.addAll(step.findOwnFaults(service));
                problems.addAll(step.findFaultsOfConnections(service));
            }
        }
        deleted.map(Problem::asWarning).ifPresent(problems::add);
        List<Action> actions = planned.actions().stream().map(step::keepRepair).toList();
        if (problems.isEmpty()) {
            return planned.withActions(actions);
        }
        if (general.isStateFlagSetByEarlierStep(ControlPlaneFlag.RESTART_FAULTS_ACCEPTED)
                || problems.stream().noneMatch(Problem::isError)) {
            List<Problem> warnings = new ArrayList<>(planned.warnings());
            problems.forEach(problem -> warnings.add(problem.asWarning()));
            return new StepPlan.PlannedActions(
                    actions,
                    planned.outputs(),
                    planned.notes(),
                    planned.diffs(),
                    warnings,
                    planned.commits(),
                    planned.question(),
                    planned.routineNote());
        }
        String acceptance = general.isStateFlagSetByEarlierStep(ControlPlaneFlag.CHECKED)
                ? ""
                : ". To accept the risk, begin with the step `preflight: {allow: [" + RestartReadiness.CODE + "]}`";
        return new StepPlan.PlanningFailure(problems.stream()
                .map(problem -> problem.withHint(problem.next() + acceptance))
                .toList());
    }

    /** The actions of a step on one host. An etcd step edits files for its own purpose, and other steps may repair. */
    private record StepOnHost(
            ControlPlaneContext context, boolean isEtcdStep, Set<String> changedFlags, List<Action> actions) {
        boolean starts(ControlPlaneService service) {
            // A step of another plugin may start or restart a service that is down, because nothing can be lost.
            if (!isEtcdStep && !context.facts().isComponentRunning(service.component())) {
                return false;
            }
            var availability = ControlPlaneAvailability.beforeStep(context);
            var disruption = availability.computeServiceDisruption(
                    context.host(), service, context.predictedHostState(), actions);
            boolean wasStopped =
                    availability.getServiceState(context.host(), service).status() == ServiceState.Status.STOPPED;
            return (wasStopped || disruption.interrupts()) && disruption.after().mayBeServing();
        }

        /** Returns an error if a member that runs on a deleted database would start again, or lose the only copy. */
        Optional<Problem> checkDeletedDatabase(boolean hasOwnAllow) {
            HostFacts host = context.facts();
            if (!host.isRunningWithoutDatabase()
                    || context.isStateFlagSetByEarlierStep(ControlPlaneFlag.NEW_DATA)
                    || context.isStateFlagSetByEarlierStep(ControlPlaneFlag.SWITCHED)) {
                return Optional.empty();
            }
            // Simulate a serving member even if this one has no leader, because a restart loses its data either way.
            var disruption = ServiceDisruptionTracker.simulateActions(
                    ControlPlaneService.ETCD,
                    host,
                    ServiceState.of(ServiceState.Status.SERVING),
                    context.predictedHostState(),
                    actions);
            List<HostFacts> hosts = List.copyOf(context.cluster().hosts().values());
            var status = host.memberStatus().orElseThrow();
            boolean hasMajority = RecoverySource.hasMajorityWithDatabase(hosts, status);
            List<HostFacts> side = hosts.stream()
                    .filter(other -> RecoverySource.ofMember(other)
                            .filter(data -> data.clusterId().equals(status.clusterId()))
                            .isPresent())
                    .toList();
            boolean isOnlyCopy = !hasMajority && !RecoverySource.hasMemberFilesAt(side, status.revision());
            boolean restarts = disruption.restartsService() || starts(ControlPlaneService.ETCD);
            if (!restarts && !(disruption.interrupts() && isOnlyCopy)) {
                return Optional.empty();
            }
            String code = RecoverySource.DELETED_DATABASE_CODE;
            String repair = hasMajority
                    ? "to copy the data from the other members, run `"
                            + SuggestedCommands.buildApplyCommand(
                                    context.cluster(), "remove-member", List.of("member=" + host.host()))
                            + " && "
                            + SuggestedCommands.buildApplyCommand(
                                    context.cluster(), "rejoin", List.of("member=" + host.host()))
                            + "`"
                    : "do not stop that member. "
                            + SuggestedCommand.of("doctor").withInventory().inBackticks()
                            + " shows how to keep its data";
            String acceptance = hasOwnAllow || context.isStateFlagSetByEarlierStep(ControlPlaneFlag.CHECKED)
                    ? "run " + SuggestedCommand.repeatWith("allow=" + code).inBackticks()
                    : "begin with the step `preflight: {allow: [" + code + "]}`";
            return Optional.of(Problem.onHost(
                    host.host(),
                    code,
                    (restarts ? "etcd would restart without its data" : "stopping etcd would destroy its data")
                            + ", because " + host.member().orElseThrow().data().path()
                            + " contains no database. The file was deleted, or --data-dir was changed",
                    repair + ". To discard the data of this member, " + acceptance));
        }

        List<Problem> findOwnFaults(ControlPlaneService service) {
            HostFacts host = context.facts();
            Set<String> components = new HashSet<>(Set.of(service.component()));
            if (isEtcdStep && service.findManifestPath(host).isPresent()) {
                components.add("kubelet");
            }
            if (isEtcdStep && service == ControlPlaneService.API_SERVER) {
                components.addAll(ControlPlaneComponent.KUBERNETES_COMPONENTS);
            }
            List<Problem> problems = new ArrayList<>();
            for (StartupPrerequisite fault : new RestartReadiness(context).listRemainingFaults(host)) {
                if (components.contains(fault.requirement().component()) && isObstacle(fault.requirement())) {
                    problems.addAll(explain(fault));
                }
            }
            return problems;
        }

        private List<Problem> explain(StartupPrerequisite fault) {
            return new RestartReadiness(context)
                    .explain(fault, context.isStateFlagSetByEarlierStep(ControlPlaneFlag.CHECKED));
        }

        private boolean isObstacle(StartupRequirement need) {
            // The `service` step reloads a changed unit itself.
            boolean isReloaded = !isEtcdStep && need instanceof StartupRequirement.RequiredUnitReload;
            return !(need instanceof RequiredConnection)
                    && !isReloaded
                    && !isChangedFlag(need)
                    && actions.stream().noneMatch(action -> repairs(action, need));
        }

        private boolean isChangedFlag(StartupRequirement need) {
            return need instanceof StartupRequirement.RequiredSetting setting
                    && changedFlags.stream().anyMatch(flag -> setting.name().equals("--" + flag));
        }

        private boolean repairs(Action action, StartupRequirement need) {
            return action instanceof PathAction
                    && (!isEtcdStep || isChangedFlag(need))
                    && RestartReadiness.isAffected(
                            context.facts(), need, action.streamAffectedPaths().toList());
        }

        /**
         * Returns the failed connections if they leave a member without a majority, or an API server without any
         * member. A single faulty peer, which may be about to leave the cluster, is no obstacle.
         */
        List<Problem> findFaultsOfConnections(ControlPlaneService service) {
            List<StartupPrerequisite> faults = new RestartReadiness(context).listRemainingFaults(context.facts());
            Set<String> failingServers = new HashSet<>();
            boolean hasWorkingConnection = false;
            List<Problem> problems = new ArrayList<>();
            for (StartupPrerequisite found : context.facts().start().orElse(List.of())) {
                if (found.requirement() instanceof RequiredConnection connection
                        && connection.component().equals(service.component())) {
                    if (faults.contains(found)) {
                        failingServers.add(connection.serverHost().orElse(""));
                        problems.addAll(explain(found));
                    } else {
                        hasWorkingConnection = true;
                    }
                }
            }
            boolean isCutOff = switch (service) {
                case ETCD ->
                    2 * failingServers.size() >= context.cluster().members().size();
                case API_SERVER -> !hasWorkingConnection;
            };
            return isCutOff ? problems : List.of();
        }

        /** Keeps a rollback from restoring a file with which a running component could not start. */
        Action keepRepair(Action action) {
            for (StartupPrerequisite fault : context.facts().listUnmetPrerequisites()) {
                StartupRequirement need = fault.requirement();
                if (action instanceof PathAction change
                        && !(need instanceof RequiredConnection)
                        && context.facts().isComponentRunning(need.component())
                        && repairs(action, need)) {
                    return change.withoutUndo("the change of " + change.path() + " is retained because "
                            + need.component() + " could not start with the earlier file");
                }
            }
            return action;
        }
    }
}
