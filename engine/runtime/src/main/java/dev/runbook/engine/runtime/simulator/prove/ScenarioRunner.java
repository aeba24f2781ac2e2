package dev.runbook.engine.runtime.simulator.prove;

import dev.runbook.api.action.SimulatedHost;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.simulator.SimulationContext;
import dev.runbook.engine.runtime.simulator.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;

/** Runs a plan in every single-fault scenario and in a sample of scenarios with two faults. */
public final class ScenarioRunner {
    private final int threads;
    private final Consumer<SimulatedHost> hostSetUp;

    public ScenarioRunner(int threads) {
        this(threads, _ -> {});
    }

    /** Creates a runner that calls {@code hostSetUp} on each host of each scenario, to add state that the facts lack. */
    public ScenarioRunner(int threads, Consumer<SimulatedHost> hostSetUp) {
        this.hostSetUp = hostSetUp;
        this.threads = threads;
    }

    /** Runs the plan in all failure scenarios. Reports the number of finished scenarios on the calling thread. */
    public SimulationResults runAllScenarios(Plan plan, IntConsumer progress) {
        return run(plan, ScenarioGenerator.MIN_SCENARIOS, UnaryOperator.identity(), progress);
    }

    /** Runs the plan in those failure scenarios that {@code selection} returns for the list of all scenarios. */
    public SimulationResults runSelectedScenarios(Plan plan, UnaryOperator<List<FailureScenario>> selection) {
        return run(plan, ScenarioGenerator.MIN_SCENARIOS, selection, _ -> {});
    }

    /** Runs the plan in the failure scenarios except the random pairs of faults, which take most of a small plan's time. */
    public SimulationResults runSystematicScenarios(Plan plan) {
        return run(plan, 0, UnaryOperator.identity(), _ -> {});
    }

    private SimulationResults run(
            Plan reviewed, int minimum, UnaryOperator<List<FailureScenario>> selection, IntConsumer progress) {
        // Masking the diffs for the journal of each scenario would take a third of the time.
        var plan = reviewed.withoutDiffs();
        var context = SimulationContext.createForDryRun(hostSetUp);
        var faultFree = new FailureScenarioExecution(plan, FailureScenario.FAULT_FREE, context).run();
        var invariants = new SimulationInvariants(faultFree.captureState());
        var results = new ArrayList<ScenarioResult>();
        results.add(invariants.check(faultFree));
        if (!(faultFree.outcomes().getFirst() instanceof RunOutcome.SuccessOutcome)) {
            // If the run fails without any fault, there is no expected final state against which to compare the
            // scenarios.
            return SimulationResults.of(List.of(buildResultForFailedBaselineRun(faultFree)));
        }
        try (var pool = Executors.newFixedThreadPool(threads)) {
            var running = new ArrayList<Future<ScenarioResult>>();
            for (var scenario : selection.apply(ScenarioGenerator.generate(plan, faultFree, context, minimum))) {
                running.add(pool.submit(
                        () -> invariants.check(new FailureScenarioExecution(plan, scenario, context).run())));
            }
            for (var future : running) {
                results.add(awaitResult(future));
                progress.accept(results.size());
            }
        }
        return SimulationResults.of(results);
    }

    private static ScenarioResult buildResultForFailedBaselineRun(FailureScenarioExecution faultFree) {
        var violations = new ArrayList<>(faultFree.nodes().simulation().invariantViolations());
        violations.add("the run fails even when no fault is injected");
        return new ScenarioResult(
                FailureScenario.FAULT_FREE,
                SimulationInvariants.PARTLY_APPLIED,
                violations,
                ScenarioTraceFormatter.render(
                        faultFree,
                        SimulationInvariants.PARTLY_APPLIED,
                        violations.stream().map(Violation::new).toList()));
    }

    private static ScenarioResult awaitResult(Future<ScenarioResult> future) {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("failed to run a failure scenario", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while running failure scenarios", e);
        }
    }
}
