package dev.runbook.etcd.cluster.downtime;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.controller.reports.DowntimeTracker;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.etcd.cluster.probes.AuthenticatedApiRequestProbe;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Measures Kubernetes API downtime. The downtime starts when the first API server begins to stop. It ends when the last
 * API server accepts authenticated requests, or reports that it is ready if no such request can be made.
 */
public final class ApiDowntimeCalculator implements DowntimeTracker {

    static final String SERVICE = "API";
    private final TreeMap<Integer, RunEvent.StepIntended> intended = new TreeMap<>();
    private Optional<RunEvent.StepIntended> stopStep = Optional.empty();
    private Optional<DowntimeBoundary> stopped = Optional.empty();
    private Optional<DowntimeBoundary> ready = Optional.empty();
    /** The hosts on which the plan checks that the API server is ready. */
    private Set<String> probedHosts = Set.of();

    private final Set<String> readyHosts = new HashSet<>();
    private Optional<String> endDescription = Optional.empty();
    private boolean rolledBack;
    private boolean ended;

    /** The start or end of API downtime, and the step in which it occurred. */
    private record DowntimeBoundary(int step, Instant at) {}

    /** Measures API downtime from the journal events of a finished or ongoing run. */
    public static ApiDowntimeCalculator of(List<RunEvent> events) {
        var outage = new ApiDowntimeCalculator();
        events.forEach(outage::processEvent);
        return outage;
    }

    @Override
    public String service() {
        return SERVICE;
    }

    @Override
    public Optional<EstimatedApiDowntime> estimate(RunPlan plan) {
        return EstimatedApiDowntime.of(plan);
    }

    @Override
    public void processEvent(RunEvent event) {
        switch (event) {
            case RunEvent.StepIntended step -> {
                intended.put(step.step(), step);
                if (step.roles().contains(StepExecutionRole.BEGINS_OUTAGE)
                        && stopStep.isEmpty()
                        && step.actions().values().stream().anyMatch(actions -> !actions.isEmpty())) {
                    stopStep = Optional.of(step);
                    if (step.actions().values().stream()
                            .anyMatch(actions -> ApiServerStopActionFinder.isFollowedByApiServerStop(actions, -1))) {
                        markDowntimeStarted(step.at());
                    }
                }
            }
            // Ignore action results until a step that stops the API servers has started.
            case RunEvent.ActionEnded _ when stopStep.isEmpty() -> {}
            case RunEvent.ActionEnded ended -> {
                if (ApiServerStopActionFinder.isFollowedByApiServerStop(
                        findApiServerStopActions(ended.step(), ended.host()), ended.index())) {
                    markDowntimeStarted(ended.at());
                }
                if (ended.result().succeeded()
                        && !ended.result().isIgnoredFailure()
                        && recordFirstApiServerResponse(
                                ActionExecutionPhase.FORWARD,
                                ended.step(),
                                ended.host(),
                                ended.index(),
                                ended.result())) {
                    ready = Optional.of(new DowntimeBoundary(ended.step(), ended.at()));
                }
            }
            case RunEvent.RunPlanned planned ->
                probedHosts = planned.plan().steps().stream()
                        .flatMap(step -> ApiDowntimePhase.findHostsWithApiProbe(step.actions()).stream())
                        .collect(Collectors.toSet());
            case RunEvent.StagePlanned staged -> {
                var hosts = new HashSet<>(probedHosts);
                staged.plan()
                        .steps()
                        .forEach(step -> hosts.addAll(ApiDowntimePhase.findHostsWithApiProbe(step.actions())));
                probedHosts = hosts;
            }
            case RunEvent.StepEnded step ->
                stopStep.filter(begin -> begin.step() == step.step())
                        .ifPresent(begin -> markDowntimeStarted(begin.at()));
            // A rollback undoes steps in reverse order. Once it reaches a step that precedes the API server shutdown,
            // it has already restarted the API servers.
            case RunEvent.StepUndoBegan undo ->
                rolledBack |=
                        stopped.filter(begin -> undo.step() < begin.step()).isPresent();
            // Only an API server readiness check that actually ran can end the measured downtime. A rollback skips
            // these checks if a later run has superseded the run that is being rolled back.
            case RunEvent.UndoEnded undo
            when undo.result() instanceof ActionResult.SuccessResult ->
                recordFirstApiServerResponse(
                        ActionExecutionPhase.BACKWARD, undo.step(), undo.host(), undo.index(), undo.result());
            case RunEvent.RollbackBegan _ when !hasDowntimeEnded() -> readyHosts.clear();
            case RunEvent.RunEnded _ -> ended = true;
            // Resuming a run writes another RunBegan event, so the run no longer counts as ended.
            case RunEvent.RunBegan _ -> ended = false;
            // An earlier runbook process stopped the API server and crashed before it recorded the result.
            case RunEvent.InDoubtResolved resolved -> {
                if (resolved.status() != RunState.ActionStatus.NOT_STARTED
                        && ApiServerStopActionFinder.isApiServerStopAction(
                                findApiServerStopActions(resolved.step(), resolved.host()), resolved.index())) {
                    stopStep.ifPresent(begin -> markDowntimeStarted(begin.at()));
                }
            }
            case RunEvent.StepsReleased _,
                    RunEvent.StepsWithdrawn _,
                    RunEvent.StepResumed _,
                    RunEvent.CommitBegan _,
                    RunEvent.RunCommitted _,
                    RunEvent.RetryBegan _,
                    RunEvent.RunFailed _,
                    RunEvent.RunResumed _,
                    RunEvent.RollbackBegan _,
                    RunEvent.UndoEnded _ -> {}
        }
    }

    /**
     * Records a successful API server readiness check. Returns whether it is the first successful check on the host
     * since the API downtime began.
     */
    private boolean recordFirstApiServerResponse(
            ActionExecutionPhase direction, int step, String host, int index, ActionResult result) {
        var actions = findStepActions(step).getOrDefault(host, List.of());
        if (stopped.isEmpty()
                || index >= actions.size()
                || actions.get(index).direction() != direction
                || !(actions.get(index) instanceof WaitForProbeAction await)
                || !ApiDowntimePhase.checksApiReadiness(await.probe())
                || !readyHosts.add(host)) {
            return false;
        }
        boolean served = await.probe() instanceof AuthenticatedApiRequestProbe
                && !(result instanceof ActionResult.SuccessResult(var _, var note, var _, var _) && note.isPresent());
        endDescription = Optional.of("API downtime ended when "
                + (served
                        ? "the last API server accepted an authenticated request."
                        : "/readyz on the last API server returned 200."));
        return true;
    }

    private void markDowntimeStarted(Instant at) {
        if (stopped.isEmpty()) {
            stopped = stopStep.map(step -> new DowntimeBoundary(step.step(), at));
        }
    }

    private List<Action> findApiServerStopActions(int step, String host) {
        return stopStep.filter(begin -> begin.step() == step)
                .map(RunEvent.StepIntended::actions)
                .map(actions -> actions.get(host))
                .orElse(List.of());
    }

    @Override
    public Optional<Instant> unavailableSince() {
        if (hasDowntimeEnded() || ended) {
            return Optional.empty();
        }
        return stopped.map(DowntimeBoundary::at);
    }

    private boolean hasDowntimeEnded() {
        return rolledBack || (!probedHosts.isEmpty() && readyHosts.containsAll(probedHosts));
    }

    /** Describes the event that ended the API downtime, or returns empty if no API server has responded yet. */
    @Override
    public Optional<String> describeEndOfDowntime() {
        return endDescription;
    }

    public boolean includesStep(int step) {
        return downtimeDuration().isPresent()
                && stopped.orElseThrow().step() <= step
                && step <= ready.orElseThrow().step();
    }

    /**
     * Returns the duration of the API downtime, or empty if no API server was stopped or none became ready afterward.
     */
    @Override
    public Optional<Duration> downtimeDuration() {
        return stopped.flatMap(begin ->
                ready.filter(end -> end.step() > begin.step()).map(end -> Duration.between(begin.at(), end.at())));
    }

    /**
     * Returns the duration of each phase of the API downtime, in order. Each step lasts until the next step starts. The
     * first step is measured from when it stops an API server. Returns an empty map if there was no downtime or it did
     * not end.
     */
    @Override
    public Map<ApiDowntimePhase, Duration> computePhaseDurations() {
        var phases = new EnumMap<ApiDowntimePhase, Duration>(ApiDowntimePhase.class);
        if (downtimeDuration().isEmpty()) {
            return phases;
        }
        var begin = stopped.orElseThrow();
        var end = ready.orElseThrow();
        intended.subMap(begin.step(), true, end.step(), true).forEach((number, step) -> {
            var next = Optional.ofNullable(intended.higherEntry(number))
                    .map(Map.Entry::getValue)
                    .filter(later -> later.step() <= end.step())
                    .map(RunEvent.StepIntended::at)
                    .orElse(end.at());
            var since = step.step() == begin.step() ? begin.at() : step.at();
            phases.merge(
                    ApiDowntimePhase.of(step.roles(), step.actions()), Duration.between(since, next), Duration::plus);
        });
        return Collections.unmodifiableMap(phases);
    }

    private Map<String, List<Action>> findStepActions(int step) {
        return Optional.ofNullable(intended.get(step))
                .map(RunEvent.StepIntended::actions)
                .orElse(Map.of());
    }

    /** Returns the steps that ran during the API downtime, in start order. */
    List<DowntimeStepSummary> steps() {
        return intended.values().stream()
                .filter(step -> includesStep(step.step()))
                .map(step -> new DowntimeStepSummary(step.type(), step.roles(), step.actions()))
                .toList();
    }
}
