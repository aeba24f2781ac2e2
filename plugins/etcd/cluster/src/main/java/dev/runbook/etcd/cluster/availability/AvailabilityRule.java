package dev.runbook.etcd.cluster.availability;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.language.RunOptions;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.StepWhenCondition;
import dev.runbook.engine.runtime.plan.PlanRule;
import dev.runbook.etcd.cluster.etcdctl.MembershipAction;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneService;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Orders and checks the steps of every plugin, so that etcd keeps its quorum and an API server stays available. */
public final class AvailabilityRule implements PlanRule {
    /**
     * Extends the timeouts that apply during a rollback by the time that etcd members need to read their data, so that
     * no timeout can abort a rollback while members are still starting.
     */
    @Override
    public StepPlan adjustActions(
            StepType<?> type, Record parameters, StepPlan.PlannedActions planned, StepContext context) {
        if (context.facts().find(ClusterFacts.class).isEmpty()
                || planned.actions().stream().noneMatch(WaitForProbeAction.class::isInstance)) {
            return planned;
        }
        var readTime = Duration.ofSeconds(ControlPlaneContext.of(context).largestDatabaseBytes()
                / ControlPlaneContext.SLOW_DISK_BYTES_PER_SECOND);
        var actions = planned.actions().stream()
                .map(action ->
                        action instanceof WaitForProbeAction wait ? wait.withExtraRollbackTime(readTime) : action)
                .toList();
        return planned.withActions(actions);
    }

    @Override
    public boolean requiresRollingUpdate(PendingStep step) {
        return createCheck(step)
                .filter(ControlPlaneAvailabilityCheck::needsRollingRestart)
                .isPresent();
    }

    @Override
    public Comparator<String> orderHosts(PendingStep step) {
        return createCheck(step)
                .map(check -> check.buildRestartOrder(ClusterFacts.from(step.gathered())))
                .orElse(PlanRule.super.orderHosts(step));
    }

    /** Hosts that stop together must not wait for each other to be healthy. */
    @Override
    public Optional<UnaryOperator<Action>> createActionAdjuster(Step source, PendingStep step, RunOptions options) {
        boolean beginsOutage = choosePolicy(source, options) == OutagePolicy.ALLOWED
                && createCheck(step)
                        .filter(ControlPlaneAvailabilityCheck::causesOutage)
                        .isPresent();
        return beginsOutage ? Optional.of(RollingRestart::waiveCheckOfOtherHosts) : Optional.empty();
    }

    private static OutagePolicy choosePolicy(Step source, RunOptions options) {
        boolean isTask = source.when().orElse(null) instanceof StepWhenCondition.TaskCondition;
        if (!isTask || source.call().type() instanceof ControlPlaneStep) {
            return OutagePolicy.NEEDS_STOP_STEP;
        }
        return options.allowsOutage() ? OutagePolicy.ALLOWED : OutagePolicy.NEEDS_OPTION;
    }

    @Override
    public List<Problem> checkStep(Step source, PendingStep step, RunOptions options) {
        if (source.call().type().hasRole(StepExecutionRole.DECLARES_OUTAGE)) {
            return List.of();
        }
        return createCheck(step)
                .map(check -> check.findAvailabilityProblems(source.name(), choosePolicy(source, options)))
                .orElse(List.of());
    }

    @Override
    public Facts predictFacts(PendingStep step) {
        return createCheck(step)
                .map(ControlPlaneAvailabilityCheck::predictAvailabilityAfterStep)
                .filter(after -> !step.predicted().pluginFacts().contains(after))
                .map(step.predicted()::with)
                .orElse(step.predicted());
    }

    /** A later stage would start the kubelets without knowing that they then restart all edited pods at once. */
    @Override
    public Optional<String> findStateThatBindsStage(Facts predicted) {
        var availability = predicted.find(ControlPlaneAvailability.class);
        if (availability.isEmpty()) {
            return Optional.empty();
        }
        for (var service : ControlPlaneService.values()) {
            for (var host : availability.get().listHostsWithService(service)) {
                if (availability.get().getServiceState(host, service).hasPendingEdit()) {
                    return Optional.of("the stopped kubelet on " + host + " has not applied the changed manifest of "
                            + service.description());
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the check for a step, or empty if no step of the runbook can affect the control plane. */
    private static Optional<ControlPlaneAvailabilityCheck> createCheck(PendingStep step) {
        return step.predicted().find(ClusterFacts.class).map(cluster -> {
            var before = step.predicted()
                    .find(ControlPlaneAvailability.class)
                    .orElseGet(() -> ControlPlaneAvailability.fromClusterFacts(ClusterFacts.from(step.gathered())));
            // Most hosts of a large run have nothing to do with the control plane.
            var relevant = new LinkedHashMap<String, List<Action>>();
            step.actionsByHost().forEach((host, actions) -> {
                if (ControlPlaneService.isAnyConfiguredOn(cluster.of(host))
                        || actions.stream().anyMatch(MembershipAction.class::isInstance)) {
                    relevant.put(host, actions);
                }
            });
            return new ControlPlaneAvailabilityCheck(before.withFacts(cluster), step.states(), relevant);
        });
    }
}
