package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.simulator.SimulationContext;
import dev.runbook.engine.runtime.simulator.prove.FailureScenario;
import dev.runbook.engine.runtime.simulator.prove.FailureScenarioExecution;
import dev.runbook.engine.runtime.simulator.prove.ScenarioGenerator;
import dev.runbook.engine.runtime.simulator.prove.SimulationInvariants;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests deliberately broken restore runbooks. Each runbook must violate an invariant in some scenario, and the trace
 * must name that invariant.
 */
@Tag("slow")
class BrokenRunbooksTest {
    private static final String VERIFY_STEP = "  - name: Verify the restored cluster\n";
    private static final String COMMIT_STEP = "  - name: Commit\n    commit:\n";

    @TempDir
    private Path directory;

    @Test
    void detectsUndoThatRemovesWrongFile() throws IOException {
        assertViolationFound(
                VERIFY_STEP,
                "  - name: Mark it\n    command: {argv: [touch, /var/lib/mark], undo: [rm, /var/lib/mork]}\n"
                        + VERIFY_STEP,
                "/var/lib/mark");
    }

    @Test
    void detectsMissingVerificationBeforeCommit() throws IOException {
        assertViolationFound(
                VERIFY_STEP + "    verify:\n      etcd: true\n", "", "corrupted etcd data that no step has verified");
    }

    @Test
    void detectsApiServersStartedBeforeCommit() throws IOException {
        assertViolationFound(
                COMMIT_STEP,
                "  - name: Too early\n    start-apiserver:\n" + COMMIT_STEP,
                "starts its API server on restored data before the commit");
    }

    @Test
    void detectsMembersStoppedWhileApiServersRun() throws IOException {
        assertViolationFound("""
              - name: Stop every API server, controller-manager and scheduler
                hosts: kube_control_plane
                # The pre-flight checks reject a running API server that this step cannot stop.
                if_present: true
                stop-apiserver:
                  grace: 1s
            """, "", "stops its member while API servers are running");
    }

    @Test
    void detectsMemberThatIsNotSwitchedToRestoredData() throws IOException {
        assertViolationFound(
                "    switch-data:\n", "    switch-data:\n    hosts: kube_control_plane:!cp3\n", "starts a member of");
    }

    private void assertViolationFound(String text, String replacement, String violation) throws IOException {
        var plans = new SamplePlans(directory, SampleFacts.stacked());
        assertViolationFound(
                SamplePlans.requirePlan(plans.planBundledWithEdit("restore.yml", text, replacement)), violation);
    }

    private static void assertViolationFound(Plan plan, String violation) {

        var context = SimulationContext.createForDryRun();
        var faultFree = new FailureScenarioExecution(plan, FailureScenario.FAULT_FREE, context).run();
        var invariants = new SimulationInvariants(faultFree.captureState());
        var line = "VIOLATION: .*" + Pattern.quote(violation) + ".*";
        var found = Stream.concat(
                        Stream.of(faultFree),
                        ScenarioGenerator.generate(plan, faultFree, context, ScenarioGenerator.MIN_SCENARIOS).stream()
                                .map(scenario -> new FailureScenarioExecution(plan, scenario, context).run()))
                .map(run -> invariants.check(run).trace())
                .filter(trace -> trace.stream().anyMatch(each -> each.matches(line)))
                .findFirst();

        assertThat(found).hasValueSatisfying(trace -> assertThat(trace).hasSizeBetween(3, 14));
    }
}
