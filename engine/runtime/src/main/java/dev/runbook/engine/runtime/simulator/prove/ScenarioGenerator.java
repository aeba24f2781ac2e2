package dev.runbook.engine.runtime.simulator.prove;

import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.simulator.InjectedFaultType;
import dev.runbook.engine.runtime.simulator.SimulatedFault;
import dev.runbook.engine.runtime.simulator.SimulatedNodeSet;
import dev.runbook.engine.runtime.simulator.SimulationContext;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/** Generates the failure scenarios for a plan. The same plan always produces the same scenarios. */
public final class ScenarioGenerator {

    private static final Set<InjectedFaultType> ROLLBACK_FAULTS =
            EnumSet.range(InjectedFaultType.REFUSED, InjectedFaultType.LOST_AFTER);
    /**
     * The minimum number of failure scenarios per plan. Small runbooks are padded with random pairs of faults. A
     * restore exceeds this minimum with single faults alone.
     */
    public static final int MIN_SCENARIOS = 1_200;

    private ScenarioGenerator() {}

    /** Returns all failure scenarios for a plan, excluding the scenario without faults. */
    public static List<FailureScenario> generate(
            Plan plan, FailureScenarioExecution faultFree, SimulationContext context, int minimum) {
        var nodes = faultFree.nodes();
        var single = new ArrayList<FailureScenario>();
        for (var host : plan.hosts()) {
            int actions = nodes.node(host).executedActions().size();
            var faults = new ArrayList<SimulatedFault>(List.of(InjectedFaultType.values()));
            faults.addAll(nodes.collectFromModels(model -> model.listFaults(nodes.node(host))));
            for (int number = 0; number < actions; number++) {
                for (var fault : faults) {
                    single.add(FailureScenario.of(FaultInjection.duringExecution(host, number, fault)));
                }
            }
            single.addAll(generateStepFaultScenarios(plan, nodes, host));
        }
        long questions = plan.steps().stream()
                .filter(step -> step.question().isPresent())
                .count();
        for (int question = 0; question < questions; question++) {
            single.add(FailureScenario.withDeclinedPrompt(question));
        }
        single.addAll(generateProcessCrashScenarios(faultFree));
        var scenarios = new ArrayList<>(single);
        scenarios.addAll(generateRollbackFaultScenarios(plan, faultFree, context));
        scenarios.addAll(generateRandomFaultPairs(single, minimum - scenarios.size()));
        scenarios.addAll(generateLostJournalScenarios(faultFree));
        return scenarios;
    }

    /** Returns a scenario for each action of a step and each fault that plugins define for that step. */
    private static List<FailureScenario> generateStepFaultScenarios(Plan plan, SimulatedNodeSet nodes, String host) {
        var scenarios = new ArrayList<FailureScenario>();
        int number = 0;
        for (var step : plan.steps()) {
            int end = number + countNonRollbackActions(step, host);
            for (; number < end; number++) {
                for (var fault : nodes.collectFromModels(model -> model.listStepFaults(step))) {
                    scenarios.add(FailureScenario.of(FaultInjection.duringExecution(host, number, fault)));
                }
            }
        }
        return scenarios;
    }

    /** Returns scenarios that kill the runbook process after each journal record and then resume or roll back. */
    private static List<FailureScenario> generateProcessCrashScenarios(FailureScenarioExecution faultFree) {
        var scenarios = new ArrayList<FailureScenario>();
        for (int records = 1; records < faultFree.records().size(); records++) {
            for (var next : FailureScenario.RecoveryCommand.values()) {
                scenarios.add(FailureScenario.of(new FailureScenario.ProcessCrash(records, true, next)));
                scenarios.add(FailureScenario.of(new FailureScenario.ProcessCrash(records, false, next)));
            }
        }
        return scenarios;
    }

    /**
     * Returns scenarios that kill the runbook process and delete its local journal, one for each journal record after
     * the plan is stored.
     */
    private static List<FailureScenario> generateLostJournalScenarios(FailureScenarioExecution faultFree) {
        var scenarios = new ArrayList<FailureScenario>();
        int planRecordIndex = countJournalRecordsBeforeEvent(faultFree, RunEvent.RunPlanned.class);
        for (int records = planRecordIndex + 2; records < faultFree.records().size() - 1; records++) {
            for (var next : FailureScenario.RecoveryCommand.values()) {
                scenarios.add(
                        FailureScenario.of(new FailureScenario.ProcessCrash(records, records % 2 == 0, next, true)));
            }
        }
        return scenarios;
    }

    /**
     * Returns scenarios in which the last action before the run's commit step fails. During the rollback, an undo
     * action then fails or the runbook process is killed.
     */
    private static List<FailureScenario> generateRollbackFaultScenarios(
            Plan plan, FailureScenarioExecution faultFree, SimulationContext context) {
        var scenarios = new ArrayList<FailureScenario>();
        var failing = failLastActionBeforeCommit(plan);
        if (failing.injections().isEmpty()) {
            return scenarios;
        }
        var rollback = new FailureScenarioExecution(plan, failing, context).run();
        for (var host : plan.hosts()) {
            var node = faultFree.nodes().node(host);
            var pluginFaults = faultFree.nodes().collectFromModels(model -> model.listRollbackFaults(node));
            int undos = rollback.nodes().node(host).executedUndoActions().size();
            for (int number = 0; number < undos; number++) {
                for (var fault : ROLLBACK_FAULTS) {
                    scenarios.add(
                            failing.combine(FailureScenario.of(FaultInjection.duringRollback(host, number, fault))));
                }
                scenarios.add(failing.combine(
                        FailureScenario.of(FaultInjection.duringRollback(host, number, InjectedFaultType.REPEATED))));
                scenarios.add(failing.combine(
                        FailureScenario.of(FaultInjection.duringRollback(host, number, InjectedFaultType.NODE_DIES))));
                for (var fault : pluginFaults) {
                    scenarios.add(
                            failing.combine(FailureScenario.of(FaultInjection.duringRollback(host, number, fault))));
                }
            }
            int actions = rollback.nodes().node(host).executedActions().size();
            for (int number = 0; number < actions; number++) {
                for (var fault : pluginFaults) {
                    scenarios.add(FailureScenario.of(FaultInjection.duringExecution(host, number, fault))
                            .combine(failing));
                }
            }
        }
        int rollbackBegan = Math.min(
                countJournalRecordsBeforeEvent(rollback, RunEvent.RollbackBegan.class),
                rollback.records().size() - 1);
        for (int records = rollbackBegan; records < rollback.records().size(); records++) {
            scenarios.add(failing.combine(FailureScenario.of(
                    new FailureScenario.ProcessCrash(records, true, FailureScenario.RecoveryCommand.ROLL_BACK))));
        }
        if (!rollback.checkpointStops().isEmpty()) {
            // These scenarios kill the runbook process during the rollback, at the checkpoint and during the retry.
            for (int records = rollbackBegan; records < rollback.records().size() - 1; records++) {
                for (boolean journalLost : List.of(false, true)) {
                    scenarios.add(failing.combine(FailureScenario.of(new FailureScenario.ProcessCrash(
                            records, records % 2 == 0, FailureScenario.RecoveryCommand.RESUME, journalLost))));
                }
            }
        }
        int half = faultFree.records().size() / 2;
        for (int records = 1; records < half; records++) {
            scenarios.add(FailureScenario.of(
                    new FailureScenario.ProcessCrash(half, true, FailureScenario.RecoveryCommand.ROLL_BACK),
                    new FailureScenario.ProcessCrash(
                            records, records % 2 == 0, FailureScenario.RecoveryCommand.ROLL_BACK)));
        }
        return scenarios;
    }

    /** Returns a scenario that rolls back every step, by failing the last action before the run's commit step. */
    private static FailureScenario failLastActionBeforeCommit(Plan plan) {
        var before = plan.steps().stream().takeWhile(step -> !step.commits()).toList();
        for (var last : before.reversed()) {
            for (var host : plan.hosts()) {
                if (countNonRollbackActions(last, host) > 0) {
                    int actions = before.stream()
                            .mapToInt(step -> countNonRollbackActions(step, host))
                            .sum();
                    return FailureScenario.of(
                            FaultInjection.duringExecution(host, actions - 1, InjectedFaultType.FAILED_BEFORE));
                }
            }
        }
        return FailureScenario.FAULT_FREE;
    }

    private static int countNonRollbackActions(PlannedStep step, String host) {
        return (int) step.actionsOn(host).stream()
                .filter(action -> action.direction().appliesToNormalRun())
                .count();
    }

    /** Returns random pairs of faults, generated with a fixed seed. */
    private static List<FailureScenario> generateRandomFaultPairs(List<FailureScenario> single, int count) {
        var pairs = new ArrayList<FailureScenario>();
        if (single.size() < 2) {
            return pairs;
        }
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(20_250_101);
        var injected =
                single.stream().filter(scenario -> scenario.kills().isEmpty()).toList();
        while (pairs.size() < count) {
            pairs.add(injected.get(random.nextInt(injected.size())).combine(single.get(random.nextInt(single.size()))));
        }
        return pairs;
    }

    /** Counts the journal records that precede the first record of the given type. */
    private static int countJournalRecordsBeforeEvent(FailureScenarioExecution run, Class<? extends RunEvent> type) {
        return (int) run.records().stream()
                .takeWhile(event -> !type.isInstance(event))
                .count();
    }
}
