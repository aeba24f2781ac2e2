package dev.runbook.etcd.cluster.availability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.RebootHost;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how serial blocks, delegation, checkpoints and reboots are planned. */
class SerialPlanTest {
    private static final String CHANGE = "command: {argv: [enable, \"{{ inventory_hostname }}\"], undo: [disable]}";

    @TempDir
    private Path directory;

    @Test
    void completesEachBatchBeforeTheNextAndProcessesLeaderLast() throws IOException {
        var plan = plan("""
            - serial: 1
              block:
                - %s
                - checkpoint:
            """.formatted(CHANGE));

        assertThat(SampleFacts.stacked().of("cp1").isLeader()).isTrue();
        assertThat(plan.steps())
                .extracting(PlannedStep::name)
                .containsExactly(
                        "command [cp2]",
                        "checkpoint [cp2]",
                        "command [cp3]",
                        "checkpoint [cp3]",
                        "command [cp1]",
                        "checkpoint [cp1]");
    }

    @Test
    void takesTheBatchSizeFromAnExpression() throws IOException {
        var plan = plan("- {serial: \"{{ groups.etcd | length - 1 }}\", block: [{" + CHANGE + "}]}");

        assertThat(plan.steps())
                .extracting(step -> List.copyOf(step.hosts().keySet()))
                .containsExactly(List.of("cp2", "cp3"), List.of("cp1"));
    }

    @Test
    void rebootsMembersOneAtATimeEvenInALargerBatch() throws IOException {
        var plan = plan("- {serial: 3, block: [{reboot: {}}]}");

        assertThat(plan.steps())
                .hasSize(3)
                .allSatisfy(step -> assertThat(step.hosts()).hasSize(1));
        assertThat(plan.steps().getLast().actionsOn("cp1")).hasAtLeastOneElementOfType(RebootHost.class);
    }

    @Test
    void evaluatesDelegatedStepOncePerTargetHost() throws IOException {
        var plan = plan("- {delegate_to: \"etcd[2]\", " + CHANGE + "}");

        assertThat(plan.steps())
                .extracting(step -> step.actionsOn("cp3").getFirst().describe())
                .containsExactly("run `enable cp1`", "run `enable cp2`", "run `enable cp3`");
        assertThat(plan.steps().getFirst().name()).isEqualTo("command [cp1] (delegated to cp3)");
    }

    @Test
    void rejectsACheckpointWhileAServiceIsStopped() throws IOException {
        assertThat(findProblems("- stop-apiserver:\n- checkpoint:\n- start-apiserver:"))
                .contains("the run cannot pause at a checkpoint while the API server on cp1 is stopped");
    }

    @Test
    void rejectsACheckpointAfterTheCommit() throws IOException {
        assertThat(findProblems("- commit:\n- checkpoint:"))
                .anyMatch(problem -> problem.contains("no effect after the commit"));
    }

    @Test
    void rejectsARebootThatWouldStartAStoppedUnit() throws IOException {
        assertThat(findProblems("- service: {name: kubelet, state: stopped}\n- reboot:"))
                .anyMatch(problem -> problem.contains("cannot be rebooted while kubelet.service on cp1 is stopped"));
    }

    private Plan plan(String steps) throws IOException {
        return new SamplePlans(directory, SampleFacts.stacked()).requirePlan(steps);
    }

    private List<String> findProblems(String steps) throws IOException {
        return switch (new SamplePlans(directory, SampleFacts.stacked()).planSteps(steps)) {
            case Planner.PlanningResult.SuccessfulPlan _ -> List.of();
            case Planner.PlanningResult.RejectedPlan(var problems) ->
                problems.stream().map(Problem::summary).toList();
        };
    }
}
