package dev.runbook.etcd.cluster.availability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.Sweep;
import dev.runbook.api.action.Action;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.simulator.InjectedFaultType;
import dev.runbook.engine.runtime.simulator.SimulationContext;
import dev.runbook.engine.runtime.simulator.prove.FailureScenario;
import dev.runbook.engine.runtime.simulator.prove.FailureScenario.ProcessCrash;
import dev.runbook.engine.runtime.simulator.prove.FailureScenario.RecoveryCommand;
import dev.runbook.engine.runtime.simulator.prove.FailureScenarioExecution;
import dev.runbook.engine.runtime.simulator.prove.FaultInjection;
import dev.runbook.engine.runtime.simulator.prove.ScenarioResult;
import dev.runbook.engine.runtime.simulator.prove.ScenarioRunner;
import dev.runbook.engine.runtime.simulator.prove.SimulationInvariants;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests serial blocks with checkpoints and reboots on simulated hosts, and the runbook mistakes that {@code runbook
 * prove} reports for them.
 */
@Tag("sweep")
class SerialRunbooksTest {
    private static final String PATCH = """
        - serial: 1
          block:
            - command: {argv: [drain, "{{ inventory_hostname }}"], undo: [uncordon, "{{ inventory_hostname }}"]}
              delegate_to: cp1
            - copy: {dest: /etc/kubernetes/patched, content: patched}
            - name: Patch
              command: {argv: [patch], undo: [unpatch]}
            - reboot:
            - verify: {etcd: true, api_server: true}
            - command: {argv: [uncordon, "{{ inventory_hostname }}"], undo: [cordon, "{{ inventory_hostname }}"]}
              delegate_to: cp1
            - checkpoint:
        """;

    private final SimulationContext context = SimulationContext.createForDryRun();

    @TempDir
    private Path directory;

    @Test
    void pausesAtTheLastCheckpointAndRetriesOnlyTheFailedBatch() throws IOException {
        var plan = plan(PATCH);

        var run = new FailureScenarioExecution(plan, FailureScenario.of(failPatch(plan, "cp3")), context).run();

        assertThat(run.outcomes()).hasSize(2).last().isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(run.outcomes().getFirst()).isInstanceOfSatisfying(RunOutcome.CheckpointOutcome.class, stopped -> {
            assertThat(stopped.paused()).isTrue();
            assertThat(stopped.changedHosts()).containsExactly("cp2");
        });
        assertThat(listExecutions(run, "cp2")).containsExactly("run `patch`", "reboot the host");
        assertThat(listExecutions(run, "cp3"))
                .containsExactly("run `patch`", "run `unpatch`", "run `patch`", "reboot the host");
    }

    @Test
    void rollsBackBatchAgainWhenRetryFails() throws IOException {
        var plan = plan(PATCH);
        var first = failPatch(plan, "cp3");
        var second = FaultInjection.duringExecution("cp3", 2 * first.number() + 1, InjectedFaultType.FAILED_AFTER);

        var run = new FailureScenarioExecution(plan, FailureScenario.of(first, second), context).run();

        assertThat(run.checkpointStops()).hasSize(2);
        assertThat(listExecutions(run, "cp3"))
                .filteredOn("run `unpatch`"::equals)
                .hasSize(2);
        assertThat(createInvariants(plan).check(run).trace()).isEmpty();
    }

    @Test
    void rollsBackTheWholeRunBeforeTheFirstCheckpoint() throws IOException {
        var plan = plan(PATCH);

        var run = new FailureScenarioExecution(plan, FailureScenario.of(failPatch(plan, "cp2")), context).run();

        assertThat(run.outcomes()).singleElement().isInstanceOf(RunOutcome.RolledBackOutcome.class);
    }

    @Test
    void stopsBeforeRemainingBatchesWhenStepFailsAfterCommit() throws IOException {
        var plan = plan("- commit:\n- {serial: 1, block: [{command: {argv: [patch], irreversible: true}}]}");

        var run = new FailureScenarioExecution(plan, FailureScenario.of(failPatch(plan, "cp2")), context).run();

        assertThat(run.records().stream().takeWhile(event -> !(event instanceof RunEvent.RunEnded)))
                .filteredOn(RunEvent.StepIntended.class::isInstance)
                .hasSize(1);
        assertThat(run.outcomes().getLast()).isInstanceOf(RunOutcome.SuccessOutcome.class);
    }

    @Test
    void doesNotRebootOrRunCommandTwiceAfterTakeover() throws IOException {
        var plan = plan(PATCH);
        var faultFree = new FailureScenarioExecution(plan, FailureScenario.FAULT_FREE, context).run();

        for (var host : plan.hosts()) {
            assertThat(listExecutions(faultFree, host)).containsOnlyOnce("run `patch`", "reboot the host");
        }
        // Skip the first two journal records, which are written before the plan is stored on the hosts.
        for (int records = 3; records < faultFree.records().size(); records++) {
            for (boolean hostsContinue : List.of(false, true)) {
                if (!Sweep.includes(records + (hostsContinue ? 0 : 1))) {
                    continue;
                }
                var kill = new ProcessCrash(records, hostsContinue, RecoveryCommand.RESUME, true);
                var run = new FailureScenarioExecution(plan, FailureScenario.of(kill), context).run();

                assertThat(run.outcomes().getLast()).as("%s", kill).isInstanceOf(RunOutcome.SuccessOutcome.class);
                if (hostsContinue) {
                    // The user is asked whether a command completed only if its host did not record the result.
                    assertThat(run.outcomes()).as("%s", kill).hasSize(1);
                }
                for (var host : plan.hosts()) {
                    assertThat(listExecutions(run, host))
                            .as("%s on %s", kill, host)
                            .isEqualTo(listExecutions(faultFree, host));
                }
            }
        }
    }

    @Test
    @Tag("slow")
    void reportsNoViolationForCorrectRunbook() throws IOException {
        var results = new ScenarioRunner(2).runSelectedScenarios(plan(PATCH), Sweep::select);

        assertThat(results.groupFailuresByCause().keySet())
                .flatMap(ScenarioResult::trace)
                .isEmpty();
        assertThat(results.finalStates()).containsOnlyKeys("applied", "unchanged", "at a checkpoint");
    }

    @Test
    @Tag("slow")
    void acceptsAnIrreversibleCommandThatStopsTheRunOnFailure() throws IOException {
        var plan = plan("""
            - serial: 1
              on_failure: stop
              block:
                - command: {argv: [patch], irreversible: true}
                - command: {argv: [check], read_only: true}
                - checkpoint:
            """);

        assertThat(new ScenarioRunner(2)
                        .runSelectedScenarios(plan, Sweep::select)
                        .groupFailuresByCause()
                        .keySet())
                .flatMap(ScenarioResult::trace)
                .isEmpty();
    }

    @Test
    void stopsAndResumesBatchWhoseCommandHasNoUndo() throws IOException {
        var plan = plan(PATCH.replace("undo: [unpatch]", "irreversible: true"));

        var run = new FailureScenarioExecution(plan, FailureScenario.of(failPatch(plan, "cp2")), context).run();

        assertThat(run.outcomes())
                .hasExactlyElementsOfTypes(RunOutcome.StoppedOutcome.class, RunOutcome.SuccessOutcome.class);
        assertThat(createInvariants(plan).check(run).violations()).isEmpty();
    }

    @Test
    void stopsAfterIrreversibleSystemStep() throws IOException {
        var plan = plan("- {hosts: cp1, package: {name: demo, irreversible: true}}\n");
        var fault = FaultInjection.duringExecution("cp1", 0, InjectedFaultType.FAILED_AFTER);

        var run = new FailureScenarioExecution(plan, FailureScenario.of(fault), context).run();

        assertThat(run.outcomes().getFirst()).isInstanceOf(RunOutcome.StoppedOutcome.class);
    }

    @Test
    void reportsSerialBlockWithoutCheckpoint() throws IOException {
        var plan = plan(PATCH.replace("    - checkpoint:\n", ""));

        assertThat(trace(plan, FailureScenario.of(failPatch(plan, "cp3"))))
                .anyMatch(line ->
                        line.startsWith("VIOLATION: missing checkpoint: step 4 (reboot [cp2]) cannot be undone on cp2"))
                .anyMatch(line -> line.startsWith("hint: add `- checkpoint:`"));
    }

    @Test
    void reportsQuorumLoss() throws IOException {
        var plan = new SamplePlans(directory, SampleFacts.external()).requirePlan("""
            - serial: 2
              hosts: etcd
              block:
                - command: {argv: [systemctl, stop, etcd], undo: [systemctl, start, etcd]}
                - command: {argv: [systemctl, start, etcd], undo: [systemctl, stop, etcd]}
            """);

        assertThat(trace(plan, FailureScenario.FAULT_FREE))
                .anyMatch(line -> line.startsWith(
                        "VIOLATION: unplanned downtime in step 1 (command [etcd2, etcd3]): etcd loses quorum"))
                .anyMatch(line -> line.startsWith("hint: restart one host at a time"));
    }

    private Plan plan(String steps) throws IOException {
        return new SamplePlans(directory, SampleFacts.stacked()).requirePlan(steps);
    }

    /** Returns a fault that makes the patch command fail after it has taken effect. */
    private static FaultInjection failPatch(Plan plan, String host) {
        var actions = plan.steps().stream()
                .flatMap(step -> step.actionsOn(host).stream())
                .filter(action -> action.direction().appliesToNormalRun())
                .map(Action::describe)
                .toList();
        return FaultInjection.duringExecution(host, actions.indexOf("run `patch`"), InjectedFaultType.FAILED_AFTER);
    }

    private static List<String> listExecutions(FailureScenarioExecution run, String host) {
        return run.nodes().node(host).executedCommandsAndReboots().stream()
                .map(execution -> execution.action().describe())
                .toList();
    }

    private SimulationInvariants createInvariants(Plan plan) {
        return new SimulationInvariants(new FailureScenarioExecution(plan, FailureScenario.FAULT_FREE, context)
                .run()
                .captureState());
    }

    private List<String> trace(Plan plan, FailureScenario scenario) {
        return createInvariants(plan)
                .check(new FailureScenarioExecution(plan, scenario, context).run())
                .trace();
    }
}
