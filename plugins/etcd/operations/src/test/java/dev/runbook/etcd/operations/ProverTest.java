package dev.runbook.etcd.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.Sweep;
import dev.runbook.engine.runtime.simulator.prove.ScenarioResult;
import dev.runbook.engine.runtime.simulator.prove.ScenarioRunner;
import dev.runbook.engine.runtime.simulator.prove.SimulationResults;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the shipped runbooks satisfy the invariants in every failure scenario. */
@Tag("slow")
@Tag("sweep")
class ProverTest {
    @TempDir
    private Path directory;

    @Test
    void satisfiesInvariantsForBackup() throws IOException {
        assertInvariantsHold(
                new SamplePlans(directory, SampleFacts.stacked()),
                "backup.yml",
                "to=" + directory.resolve("backup.db"));
    }

    @Test
    void satisfiesInvariantsForRestoreOfStackedCluster() throws IOException {
        var plans = new SamplePlans(directory, SampleFacts.stacked());
        assertInvariantsHold(plans, "restore.yml", plans.snapshotInput());
    }

    /** In the full suite, the tests of the package {@code restore} inject faults and crashes into this restore. */
    @Test
    @Tag("thorough")
    void satisfiesInvariantsForRestoreOfExternalCluster() throws IOException {
        var plans = new SamplePlans(directory, SampleFacts.external());
        assertInvariantsHold(plans, "restore.yml", plans.snapshotInput());
    }

    private static void assertInvariantsHold(SamplePlans plans, String runbook, String input) throws IOException {
        var plan = SamplePlans.requirePlan(plans.planBundled(runbook, input));
        var proof = new ScenarioRunner(2).runSelectedScenarios(plan, Sweep::select);

        assertThat(proof.groupFailuresByCause().keySet())
                .flatMap(ScenarioResult::trace)
                .isEmpty();
        assertThat(proof.scenarioCount()).isGreaterThanOrEqualTo(Sweep.count(1_000));
    }

    /** The injected faults include a user who answers "no" at the confirmation prompt. */
    @Test
    void recoversFromEveryInjectedFaultInConfirmAndFetchSteps() throws IOException {
        var plan = new SamplePlans(directory, SampleFacts.external()).requirePlan("""
            - copy: {content: x, dest: /etc/kubernetes/mark}
              hosts: etcd1
            - fetch: {src: /etc/default/etcd, dest: /backups}
              hosts: etcd
            - confirm: {question: Continue?}
              hosts: etcd
            """);
        var proof = prove(plan);
        assertThat(proof.kinds()).containsEntry("prompt declined", 1);
        assertThat(proof.groupFailuresByCause().keySet())
                .flatMap(ScenarioResult::trace)
                .isEmpty();
    }

    /** With the free strategy, hosts may be at different steps when a host fails or the controller dies. */
    @Test
    void recoversFromEveryInjectedFaultWhenHostsRunStepsIndependently() throws IOException {
        var runbook = Files.writeString(directory.resolve("free.yml"), """
            name: Free
            hosts: etcd
            strategy: free
            steps:
              - copy: {content: x, dest: /etc/kubernetes/mark}
              - copy: {content: x, dest: /etc/kubernetes/a}
              - command: {argv: [sync], read_only: true}
              - copy: {content: y, dest: /etc/kubernetes/mark}
              - copy: {content: y, dest: /etc/kubernetes/b}
              - confirm: {question: Continue?}
              - copy: {content: z, dest: /etc/kubernetes/other}
              - copy: {content: z, dest: /etc/kubernetes/last}
            """);
        var plan = SamplePlans.requirePlan(new SamplePlans(directory, SampleFacts.external()).plan(runbook));
        assertThat(plan.steps())
                .extracting(step -> step.barrier().orElse(step.index()))
                .containsExactly(0, 0, 0, 0, 0, 5, 6, 6);
        var proof = prove(plan);
        assertThat(proof.groupFailuresByCause().keySet())
                .flatMap(ScenarioResult::trace)
                .isEmpty();
        assertThat(proof.scenarioCount()).isGreaterThanOrEqualTo(300);
    }

    private static SimulationResults prove(dev.runbook.engine.runtime.plan.Plan plan) {
        return new ScenarioRunner(2).runAllScenarios(plan, _ -> {});
    }
}
