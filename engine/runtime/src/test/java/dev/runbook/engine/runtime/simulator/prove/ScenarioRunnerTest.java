package dev.runbook.engine.runtime.simulator.prove;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.engine.runtime.plan.HostPlan;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.simulator.SimulatedNodeSet;
import dev.runbook.engine.runtime.simulator.SimulationContext;
import dev.runbook.engine.transport.NodeSet;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Proves plans that need no plugin. */
class ScenarioRunnerTest {
    private static final String HOST = "web1";
    private static final Action MOVE = new FileAction.MovePath("/opt/a", "/opt/b");

    private static Plan createPlan(Action action) {
        var nodes = SimulatedNodeSet.create(List.of(HOST), Instant.EPOCH, _ -> List.of());
        var facts = FactCollector.collectFacts(
                        new NodeSet(nodes.asNodes()),
                        Map.of(),
                        nodes.simulation().virtualClock(),
                        List.of(),
                        _ -> {})
                .facts();
        var hosts = new LinkedHashMap<>(Map.of(HOST, new HostPlan(List.of(action), List.of(), List.of())));
        return new Plan(
                new RunIdentity("20260102-030405-abcd", "token", Instant.EPOCH, Path.of("/artifacts")),
                "Sample",
                List.of(new PlannedStep(0, "Move", "move", Set.of(), hosts, false, true)),
                facts,
                List.of());
    }

    @Test
    @Tag("slow")
    void appliesOrUndoesReversibleActionInEveryScenario() {
        var results =
                new ScenarioRunner(2, host -> host.writeFile("/opt/a", "x")).runAllScenarios(createPlan(MOVE), _ -> {});
        assertThat(results.failed()).isEmpty();
        assertThat(results.finalStates()).containsOnlyKeys("applied", "unchanged");
        assertThat(results.kinds()).containsKeys("disk full", "controller killed", "two faults");
    }

    @Test
    void reportsPlanThatFailsWithoutFault() {
        assertThat(new ScenarioRunner(1)
                        .runAllScenarios(createPlan(MOVE), _ -> {})
                        .failed())
                .flatMap(ScenarioResult::violations)
                .containsExactly("the run fails even when no fault is injected");
    }

    @Test
    void reportsStateThatRemainsAfterRollback() {
        var run = new FailureScenarioExecution(
                        createPlan(MOVE), FailureScenario.FAULT_FREE, SimulationContext.createForDryRun())
                .run();
        run.nodes().node(HOST).state().put("lb/web1", "drain");
        assertThat(new SimulationInvariants(Map.of()).check(run).violations())
                .containsExactly("the run reports a rollback, but the state of web1 is {lb/web1=drain} instead of {}");
    }
}
