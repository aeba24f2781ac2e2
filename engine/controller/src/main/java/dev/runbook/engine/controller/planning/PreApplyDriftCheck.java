package dev.runbook.engine.controller.planning;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.RevertAction;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.controller.caller.RunListener;
import dev.runbook.engine.controller.facts.HostFactGatherer;
import dev.runbook.engine.controller.runs.RunSecrets;
import dev.runbook.engine.controller.stages.StageDriver;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.execute.OutageGuard;
import dev.runbook.engine.runtime.execute.RevertCheck;
import dev.runbook.engine.runtime.execute.RunExecutor;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.engine.runtime.facts.PathFactCollector;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.SupplementaryPlanData;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.planfile.DriftDetector;
import dev.runbook.engine.runtime.planfile.StalePlanCheck;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Checks the hosts again just before the first action, because they may have changed since planning. */
public record PreApplyDriftCheck(Catalog catalog, PlanResult.PreparedPlan ready, Clock clock, RunListener listener)
        implements RunExecutor.PlanValidityCheck {
    @Override
    public boolean requiresHostQueries() {
        // Skip the check if the plan depends only on the login user, because the user cannot change on an open
        // connection.
        return ready.saved()
                || ready.driver().flatMap(StageDriver::findChangeDuringWait).isPresent()
                || isRevert()
                || !ready.excluded().names().isEmpty()
                || !ready.call().supplementaryPlanDataOrEmpty().probes().isEmpty()
                || !ready.plan().facts().paths().isEmpty()
                || !ready.plan().facts().pluginFacts().isEmpty();
    }

    @Override
    public List<RunOutcome.UnresolvedAction> findDifferences() {
        var plan = ready.plan();
        var excluded = ready.excluded();
        // The wait comes first, so that the other checks are recent when the run starts.
        var responding = preparesDuringAttempts()
                ? excluded.findRespondingHosts(plan.facts())
                : excluded.confirmUnreachable(
                        plan.facts(),
                        nodes -> listener.onDriftCheckStarted(nodes.nodes().keySet()));
        excluded.retryInBackground(plan.facts());
        if (!responding.isEmpty()) {
            return responding.stream()
                    .map(problem -> toUnresolvedAction(problem, "confirm that the host is unreachable"))
                    .toList();
        }

        if (isRevert()) {
            return NodeSet.listInParallel(plan.hosts(), this::repeatRevertCheck);
        }
        var used = (ready.saved()
                        ? checkPlanNotAlreadyApplied(ready.fleet(), plan.run().id())
                        : List.<Problem>of())
                .stream()
                        .map(problem -> toUnresolvedAction(problem, "apply the plan"))
                        .toList();
        if (!used.isEmpty()) {
            return used;
        }
        var changedProbes = repeatReads();
        RunSecrets.of(plan, ready.call()).distribute(ready.secrets(), ready.fleet());
        if (!changedProbes.isEmpty()) {
            return changedProbes;
        }
        var changedPaths = PathFactCollector.findChangedPaths(plan.facts(), ready.fleet()).stream()
                .map(changed -> buildStalePlanReason(changed.host(), changed.path() + " changed"))
                .toList();
        if (!changedPaths.isEmpty() || plan.facts().pluginFacts().isEmpty()) {
            return changedPaths;
        }
        var edited = runDriftDetectors();
        return edited.isEmpty() && !ready.fingerprints().isEmpty() ? compareFacts(plan) : edited;
    }

    /** Returns whether the wait for the excluded hosts is left to {@link #createOutageGuard}. A playbook could rescue that failure. */
    private boolean preparesDuringAttempts() {
        return !ready.excluded().names().isEmpty()
                && ready.driver().isEmpty()
                && ready.plan().steps().stream()
                        .anyMatch(step -> step.roles().contains(StepExecutionRole.STOPS_MEMBERS));
    }

    /** Returns the part of this check that follows the preparation of an outage. The executor must get both parts. */
    public OutageGuard createOutageGuard() {
        if (!preparesDuringAttempts()) {
            return OutageGuard.NONE;
        }
        return () -> ExcludedHostGuard.awaitAttempts(
                        ready.excluded(), ready.plan().facts(), listener)
                // A member on an excluded host may have started during the wait.
                .or(() -> runDriftDetectors().stream()
                        .findFirst()
                        .map(change -> new RunEvent.StopCause.TaskFailed(
                                "", Optional.of(change.host()), change.failure().summary())));
    }

    private List<RunOutcome.UnresolvedAction> runDriftDetectors() {
        if (ready.plan().facts().pluginFacts().isEmpty()) {
            return List.of();
        }
        return DriftDetector.findAll(catalog)
                .flatMap(detector -> detector.checkHosts(ready.plan(), ready.fleet()).stream())
                .map(change -> buildStalePlanReason(change.host(), change.description()))
                .toList();
    }

    private boolean isRevert() {
        return ready.plan().steps().stream()
                .flatMap(PlannedStep::streamForwardActions)
                .anyMatch(RevertAction.class::isInstance);
    }

    private List<RunOutcome.UnresolvedAction> repeatRevertCheck(String host) {
        try {
            return RevertCheck.run(
                            ready.fleet().node(host),
                            ready.plan().steps().stream().flatMap(step -> step.actionsOn(host).stream()))
                    .conflicts()
                    .stream()
                    .map(conflict -> buildStalePlanReason(host, conflict.message()))
                    .toList();
        } catch (NodeUnreachableException | IOException e) {
            return List.of(buildStalePlanReason(host, "the host fails the check (" + e.getMessage() + ")"));
        }
    }

    private List<RunOutcome.UnresolvedAction> compareFacts(Plan plan) {
        try (var progress = listener.onDriftCheckStarted(ready.fleet().nodes().keySet())) {
            var now = FactCollector.collectAgain(catalog, ready.fleet(), plan.facts(), clock, progress::onHostFinished);
            if (!now.unreachable().isEmpty()) {
                return now.unreachable().stream()
                        .map(problem -> toUnresolvedAction(problem, "confirm that the plan is up to date"))
                        .toList();
            }
            return new StalePlanCheck(catalog)
                    .findChanges(plan, ready.fingerprints(), now.facts()).stream()
                            .map(change -> buildStalePlanReason(change.host(), change.description()))
                            .toList();
        }
    }

    /** Where the tasks can be evaluated again, a read that has changed counts only if a decision changes with it. */
    private List<RunOutcome.UnresolvedAction> repeatReads() {
        var change = ready.driver().flatMap(StageDriver::findChangeDuringWait);
        if (change.isEmpty() && ready.savedDecisions().isEmpty()) {
            var changed = rerunProbes(_ -> true);
            if (changed.isEmpty() || ready.driver().isEmpty()) {
                return changed;
            }
        }
        var changedFacts = rerunProbes(HostFactGatherer::checksHostFacts);
        if (!changedFacts.isEmpty()) {
            return changedFacts;
        }
        return change
                .or(() -> ready.driver().flatMap(StageDriver::findChange))
                .or(() -> ready.savedDecisions().flatMap(saved -> saved.findChange(ready.fleet())))
                .map(found -> buildStalePlanReason(found.host(), ready.secrets().mask(found.description())))
                .stream()
                .toList();
    }

    private List<RunOutcome.UnresolvedAction> rerunProbes(
            Predicate<SupplementaryPlanData.RecordedProbeResult> isSelected) {
        var fleet = ready.fleet();
        var probes = fleet.isSimulated()
                ? List.<SupplementaryPlanData.RecordedProbeResult>of()
                : ready.call().supplementaryPlanDataOrEmpty().probes();
        return NodeSet.listInParallel(fleet.nodes().keySet(), host -> {
            var own = probes.stream()
                    .filter(probe -> probe.host().equals(host) && isSelected.test(probe))
                    .toList();
            return HostFactGatherer.findChanges(own, fleet.node(host)).stream()
                    .map(change -> buildStalePlanReason(host, change))
                    .toList();
        });
    }

    static RunOutcome.UnresolvedAction toUnresolvedAction(Problem problem, String action) {
        var host =
                problem.where() instanceof Problem.ProblemLocation.HostLocation(var name, var _) ? name : "localhost";
        var hint = problem.next().isEmpty() ? "" : "; " + problem.next();
        return new RunOutcome.UnresolvedAction(host, "pre-apply check", action, problem.summary() + hint);
    }

    /**
     * Checks whether the run has already been started on the hosts, possibly from another machine. Each host stores the
     * plan before executing its first action.
     */
    static List<Problem> checkPlanNotAlreadyApplied(NodeSet fleet, String run) {
        return List.copyOf(
                NodeSet.findInParallel(fleet.nodes().keySet(), host -> checkHostHasNoStoredPlan(fleet, host, run))
                        .values());
    }

    private static Optional<Problem> checkHostHasNoStoredPlan(NodeSet fleet, String host, String run) {
        try {
            return RunOwnershipTransfer.readStoredPlan(fleet.node(host), run).isEmpty()
                    ? Optional.empty()
                    : Optional.of(
                            createPlanAlreadyAppliedProblem(host, run, "this host has a stored copy of the plan"));
        } catch (IOException e) {
            return Optional.of(createPlanAlreadyAppliedProblem(
                    host, run, "this host has a stored plan that cannot be read: " + e.getMessage()));
        } catch (NodeUnreachableException e) {
            return Optional.of(Problem.onHost(host, "unreachable", e.formatMessageWithoutHost(host), e.advice()));
        }
    }

    private static Problem createPlanAlreadyAppliedProblem(String host, String run, String reason) {
        return Problem.onHost(
                host,
                "plan-already-applied",
                "this plan was already applied as run " + run + ": " + reason,
                "create a new plan");
    }

    private static RunOutcome.UnresolvedAction buildStalePlanReason(String host, String change) {
        return new RunOutcome.UnresolvedAction(
                host,
                "pre-apply check",
                "confirm that the plan is up to date",
                change + " since the plan was created; create a new plan");
    }
}
