package dev.runbook.engine.controller.sequence;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.caller.PlanListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.planning.PlanResult.PreparedPlan;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.controller.store.RunLock;
import dev.runbook.engine.language.PrerequisiteRunbook;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.plan.UnreachableHostPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The runs that apply one runbook. If an input file is missing, the runbook that creates it runs first. A
 * {@link SequenceStrategy} may repeat a failed run with other inputs, or order the runs of a request itself.
 *
 * @param strict whether to reject a run that would skip optional hosts or members
 */
public record RunSequence(Engine engine, boolean strict, PlanListener listener, Operator operator) {
    /** The user's side of the runs. A method that takes a plan closes it, and returns whether the run has succeeded. */
    public interface Operator {
        /** Shows the plan and applies it after a confirmation, or shows why there is no plan. */
        boolean confirmAndApply(PlanResult planned) throws UsageException, IOException;

        /** Applies a plan that changes no service, and whose result the user confirms with the next plan. */
        boolean applyUnconfirmed(PreparedPlan planned) throws UsageException, IOException;

        /** Shows a plan with additional lines and asks for confirmation, without applying the plan. */
        boolean confirm(PlanResult planned, List<String> details) throws UsageException, IOException;

        /** Returns whether plans are confirmed in advance, so that nobody may have read them. */
        default boolean isUnattended() {
            return true;
        }

        /** Applies a plan that an earlier confirmation covers. */
        boolean applyConfirmed(PlanResult planned) throws UsageException, IOException;

        /** Returns whether the last plan was refused or rolled back, so that it has left no unfinished run. */
        boolean canRetry();

        /** Prints a paragraph between or after the runs. */
        void announce(String... lines);

        /** Reports that the goal of the command does not hold, although its runs may have changed hosts. */
        void reportUnfinished(Problem problem);
    }

    /** Returns the runs of a request if a plugin orders them itself. Changes nothing. */
    public static Optional<SequenceStrategy.PreparedSequence> prepare(
            Engine engine, RunbookLoadRequest request, RunIdentity run, PlanListener listener) throws UsageException {
        for (var strategy : engine.catalog().extensions(SequenceStrategy.class)) {
            var sequence = strategy.prepare(engine, request, run, listener);
            if (sequence.isPresent()) {
                return sequence;
            }
        }
        return Optional.empty();
    }

    /** See {@link SequenceStrategy#hasReachedGoal}. */
    public boolean hasReachedGoal(RunbookLoadRequest request) throws UsageException {
        for (var strategy : listStrategies()) {
            if (strategy.hasReachedGoal(this, request)) {
                return true;
            }
        }
        return false;
    }

    /** Applies a runbook. The first run has the given identity. */
    public void apply(RunbookLoadRequest request, RunIdentity run) throws UsageException, IOException {
        var sequence = prepare(engine, request, run, listener);
        if (sequence.isPresent()) {
            sequence.get().apply(this);
            return;
        }
        var planned = engine.planToApply(request, run, strict, listener);
        if (planned instanceof PlanResult.MissingInput(var prerequisite, var file, var _)) {
            applyAfter(prerequisite, file, request, run);
        } else {
            applyWithRetries(planned, request, false);
        }
    }

    /** Applies a saved plan. Its inputs are fixed, so a failed run is not repeated. */
    public void applySaved(PlanResult planned) throws UsageException, IOException {
        if (!operator.confirmAndApply(planned)) {
            findRetries(planned).ifPresent(retries -> retries.advice().forEach(listener::onNotice));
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
        var withExcludedHosts = planPrerequisite(first, run);
        if (!applyWithRetries(startEarlyIfAllowed(withExcludedHosts), first, true)) {
            listener.onNotice(
                    request.runbook() + " was not started because it needs the output of " + first.runbook() + ".");
            return;
        }
        operator.announce("Applying " + request.runbook() + " with "
                + (Files.exists(file) ? input.name() + "=" + file : "the result"));
        var next = prerequisite.completeRequest(request, file);
        try (var _ = reserveInput(file)) {
            applyWithInput(planWithInput(next, file, () -> plan(next)), withExcludedHosts, file);
        } finally {
            releaseInput(engine, next, listener, file);
        }
    }

    private void applyWithInput(PlanResult next, PlanResult withExcludedHosts, Path file)
            throws UsageException, IOException {
        var planned = next;
        // A host may have responded during the first run, and be unreachable again.
        var responding = findRespondingHosts(withExcludedHosts);
        if (!responding.isEmpty() && planned instanceof PreparedPlan ready) {
            ready.close();
            listener.onProblems(responding);
            planned = new PlanResult.PreflightFailure(responding);
        }
        if (withExcludedHosts instanceof PreparedPlan before && planned instanceof PreparedPlan ready) {
            for (var strategy : listStrategies()) {
                var stale = strategy.findStaleInput(before.plan(), ready.plan());
                if (stale.isPresent()) {
                    ready.close();
                    throw new UsageException(stale.get());
                }
            }
        }
        boolean hasSucceeded = operator.confirmAndApply(planned);
        if (!hasSucceeded && !findRespondingHosts(planned).isEmpty() && Files.exists(file)) {
            engine.store().deleteArtifact(file);
            listener.onNotice("Deleted " + file + ", because it was created without a host that is responding.");
        }
    }

    private PlanResult planPrerequisite(RunbookLoadRequest request, RunIdentity run)
            throws UsageException, IOException {
        for (var strategy : listStrategies()) {
            strategy.releaseAbandonedInputs(engine, request, listener);
        }
        return engine.planToApply(request, run, strict, listener);
    }

    /**
     * Applies a runbook that creates an input file for a run which the caller plans with {@link #planWithInput}. The
     * caller must call {@link #releaseInput} after that run.
     */
    public void applyPrerequisite(RunbookLoadRequest request, RunIdentity run) throws UsageException, IOException {
        applyWithRetries(planPrerequisite(request, run), request, true);
    }

    /** Locks the run that has created a file, so that no other command removes the file before its use. */
    public @Nullable RunLock reserveInput(Path file) throws UsageException, IOException {
        var run = file.getName(file.getNameCount() - 2).toString();
        return RunLock.tryAcquire(engine.store(), run, engine.clock()).orElse(null);
    }

    /** Plans a run each time that it is called. */
    public interface Planner {
        PlanResult plan() throws UsageException;
    }

    /** Plans a run whose input file may be only on a host. If the run needs the file here, fetches it and plans again. */
    public PlanResult planWithInput(RunbookLoadRequest request, Path file, Planner planner) throws UsageException {
        var planned = planner.plan();
        for (var strategy : listStrategies()) {
            if (strategy.fetchInput(this, request, file, planned)) {
                if (planned instanceof PreparedPlan ready) {
                    ready.close();
                }
                return planner.plan();
            }
        }
        return planned;
    }

    /** See {@link SequenceStrategy#releaseInput}. */
    public static void releaseInput(Engine engine, RunbookLoadRequest request, PlanListener listener, Path file) {
        for (var strategy : engine.catalog().extensions(SequenceStrategy.class)) {
            strategy.releaseInput(engine, request, listener, file);
        }
    }

    /** Lets a prerequisite overlap with the attempts to reach the excluded hosts, for which the next run waits. */
    private PlanResult startEarlyIfAllowed(PlanResult planned) {
        return planned instanceof PreparedPlan ready
                        && listStrategies().stream().anyMatch(strategy -> strategy.canStartEarly(ready))
                ? ready.withoutWaitingForExcludedHosts()
                : planned;
    }

    private static List<Problem> findRespondingHosts(PlanResult planned) {
        return switch (planned) {
            case PreparedPlan ready ->
                ready.excluded().findRespondingHosts(ready.plan().facts());
            case PlanResult.PreflightFailure(var problems) ->
                UnreachableHostPolicy.reportsReachableHost(problems) ? problems : List.of();
            case PlanResult.InvalidInput _, PlanResult.MissingInput _ -> List.of();
        };
    }

    private boolean applyWithRetries(PlanResult planned, RunbookLoadRequest request, boolean isPrerequisite)
            throws UsageException, IOException {
        if (applyOnce(planned, isPrerequisite)) {
            return true;
        }
        var retries = findRetries(planned);
        if (retries.isEmpty()) {
            return false;
        }
        for (var retry : retries.get().attempts()) {
            operator.announce(retry.announcement());
            var next = plan(request.with(retry.input()));
            if (applyOnce(isPrerequisite ? startEarlyIfAllowed(next) : next, isPrerequisite)) {
                return true;
            }
            if (findRetries(next).isEmpty()) {
                break;
            }
        }
        retries.get().advice().forEach(listener::onNotice);
        return false;
    }

    private boolean applyOnce(PlanResult result, boolean isPrerequisite) throws UsageException, IOException {
        var planned = isPrerequisite
                ? new RemainingWork.Repetition(
                                SuggestedCommand.Invocation.current().arguments())
                        .addTo(result)
                : result;
        if (isPrerequisite
                && planned instanceof PreparedPlan ready
                && listStrategies().stream().anyMatch(strategy -> strategy.canSkipConfirmation(ready))) {
            return operator.applyUnconfirmed(ready);
        }
        return operator.confirmAndApply(planned);
    }

    private Optional<SequenceStrategy.Retries> findRetries(PlanResult planned) throws UsageException {
        if (planned instanceof PreparedPlan failed) {
            for (var strategy : listStrategies()) {
                var retries = strategy.findRetries(failed, engine.store());
                if (retries.isPresent()) {
                    return retries;
                }
            }
        }
        return Optional.empty();
    }

    private List<SequenceStrategy> listStrategies() {
        return engine.catalog().extensions(SequenceStrategy.class);
    }

    /** Returns the identity of a further run. */
    public RunIdentity createRunIdentity() {
        return RunIdentityGenerator.createRunIdentity(engine.store(), engine.clock());
    }

    private PlanResult plan(RunbookLoadRequest request) throws UsageException {
        return engine.planToApply(request, createRunIdentity(), strict, listener);
    }
}
