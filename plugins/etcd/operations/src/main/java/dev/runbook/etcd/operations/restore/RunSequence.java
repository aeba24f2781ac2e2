package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.caller.PlanListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.language.PrerequisiteRunbook;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.plan.UnreachableHostPolicy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The runs that apply one runbook. If an input file is missing, the runbook that creates it runs first. If a salvage
 * cannot replay the log of one survivor, it is repeated for the others.
 *
 * @param strict whether to reject a run that would skip optional hosts or members
 */
public record RunSequence(
        Engine engine, RunStore store, Clock clock, boolean strict, PlanListener listener, Operator operator) {
    /** The user's side of the runs. A method that takes a plan closes it, and returns whether the run has succeeded. */
    public interface Operator {
        /** Shows the plan and applies it after a confirmation, or shows why there is no plan. */
        boolean confirmAndApply(PlanResult planned) throws UsageException, IOException;

        /** Applies a plan that leaves the cluster unchanged, and whose result the user confirms with the next plan. */
        boolean applyUnconfirmed(PlanResult.PreparedPlan planned) throws UsageException, IOException;

        void announce(String text);

        /** Says what to try after the log of no survivor could be replayed. */
        void advise(FailedLogReplay failure);
    }

    /** Applies a runbook. The first run has the given identity. */
    public void apply(RunbookLoadRequest request, RunIdentity run) throws UsageException, IOException {
        var planned = engine.planToApply(request, run, strict, listener);
        if (planned instanceof PlanResult.MissingInput(var prerequisite, var file, var _)) {
            applyAfter(prerequisite, file, request, run);
        } else {
            applyTryingOtherSurvivors(planned, request, UnaryOperator.identity());
        }
    }

    private void applyAfter(PrerequisiteRunbook prerequisite, Path file, RunbookLoadRequest request, RunIdentity run)
            throws UsageException, IOException {
        var input = prerequisite.input();
        var first = prerequisite.createLoadRequestWithOutputPath(file);
        operator.announce(input.fromIf()
                        .map(name -> "Input \"" + name + "\" is set. Applying " + first.runbook()
                                + " first to create a new " + input.name())
                        .orElse("Input \"" + input.name() + "\" was not specified. Applying " + first.runbook()
                                + " first to create it")
                + ", then " + request.runbook() + ".");
        var withExcludedHosts = engine.planToApply(first, run, strict, listener);
        var source = startEarlyIfOnlyCopying(withExcludedHosts);
        boolean isCreated = (source instanceof PlanResult.PreparedPlan ready && onlyReplays(ready))
                ? operator.applyUnconfirmed(ready)
                : applyTryingOtherSurvivors(source, first, RunSequence::startEarlyIfOnlyCopying);
        if (!isCreated) {
            listener.onNotice(
                    request.runbook() + " was not started because it needs the output of " + first.runbook() + ".");
            return;
        }
        operator.announce("Applying " + request.runbook() + " with " + input.name() + "=" + file);
        var planned = plan(prerequisite.completeRequest(request, file));
        // A host may have responded during the first run, and be unreachable again.
        var responding = findRespondingHosts(withExcludedHosts);
        if (!responding.isEmpty() && planned instanceof PlanResult.PreparedPlan ready) {
            ready.close();
            listener.onProblems(responding);
            planned = new PlanResult.PreflightFailure(responding);
        }
        if (source instanceof PlanResult.PreparedPlan before && planned instanceof PlanResult.PreparedPlan ready) {
            var stale = LostQuorumGuard.checkBetween(before.plan(), ready.plan());
            if (stale.isPresent()) {
                ready.close();
                throw new UsageException(stale.get());
            }
        }
        if (!operator.confirmAndApply(planned) && !findRespondingHosts(planned).isEmpty()) {
            store.deleteArtifact(file);
            listener.onNotice("Deleted " + file + ", because it was created without a host that is responding.");
        }
    }

    /** Lets a run that works on a copy of the data overlap with the attempts, for which the next run waits. */
    private static PlanResult startEarlyIfOnlyCopying(PlanResult planned) {
        return planned instanceof PlanResult.PreparedPlan ready && isOneStepWith(ready, TemporaryClusterAction.class)
                ? ready.withoutWaitingForExcludedHosts()
                : planned;
    }

    private static List<Problem> findRespondingHosts(PlanResult planned) {
        return switch (planned) {
            case PlanResult.PreparedPlan ready ->
                ready.excluded().findRespondingHosts(ready.plan().facts());
            case PlanResult.PreflightFailure(var problems) ->
                UnreachableHostPolicy.reportsReachableHost(problems) ? problems : List.of();
            case PlanResult.InvalidInput _, PlanResult.MissingInput _ -> List.of();
        };
    }

    /** Returns whether the plan only replays a write-ahead log, which does not modify the cluster. */
    private static boolean onlyReplays(PlanResult.PreparedPlan ready) {
        return isOneStepWith(ready, VerifyReplayAction.class);
    }

    private static boolean isOneStepWith(PlanResult.PreparedPlan ready, Class<? extends Action> action) {
        var plan = ready.plan();
        return plan.steps().size() == 1
                && ready.call().supplementaryPlanDataOrEmpty().finalActions().isEmpty()
                && plan.steps().getFirst().streamForwardActions().anyMatch(action::isInstance);
    }

    private boolean applyTryingOtherSurvivors(
            PlanResult planned, RunbookLoadRequest request, UnaryOperator<PlanResult> adjust)
            throws UsageException, IOException {
        if (operator.confirmAndApply(planned)) {
            return true;
        }
        var failure = FailedLogReplay.find(planned, store);
        if (failure.isEmpty()) {
            return false;
        }
        for (var survivor : failure.get().survivors()) {
            operator.announce("The write-ahead log could not be replayed. Trying the data on " + survivor + ".");
            var next = adjust.apply(plan(request.with(FailedLogReplay.selectSurvivor(survivor))));
            if (operator.confirmAndApply(next)) {
                return true;
            }
            if (FailedLogReplay.find(next, store).isEmpty()) {
                break;
            }
        }
        operator.advise(failure.get());
        return false;
    }

    private PlanResult plan(RunbookLoadRequest request) throws UsageException, IOException {
        return engine.planToApply(request, RunIdentityGenerator.createRunIdentity(store, clock), strict, listener);
    }
}
