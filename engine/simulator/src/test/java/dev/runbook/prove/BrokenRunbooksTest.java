package dev.runbook.prove;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.node.sim.SimSnapshots;
import dev.runbook.plan.SampleFacts;
import dev.runbook.plan.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores that are broken on purpose: each violates an invariant in a scenario, and its trace says which. */
@Tag("slow")
class BrokenRunbooksTest {
    private static final String PROOF = "  - name: Verify the restored cluster\n";
    private static final String COMMIT = "  - name: Commit\n    commit:\n";

    @TempDir
    private Path folder;

    @Test
    void anIrreversibleProgramBeforeTheProof() throws IOException {
        assertFound(
                PROOF,
                "  - name: Notify the pager\n    command: {argv: [touch, /var/lib/notified], irreversible: true}\n"
                        + PROOF,
                "could not be rolled back");
    }

    @Test
    void anUndoOfAnotherFile() throws IOException {
        assertFound(
                PROOF,
                "  - name: Mark it\n    command: {argv: [touch, /var/lib/mark], undo: [rm, /var/lib/mork]}\n" + PROOF,
                "/var/lib/mark");
    }

    @Test
    void noProofBeforeTheCommit() throws IOException {
        assertFound(PROOF + "    verify:\n      etcd: true\n", "", "damaged data that was not proven");
    }

    @Test
    void apiServersStartedBeforeTheCommit() throws IOException {
        assertFound(
                COMMIT,
                "  - name: Too early\n    start-apiserver:\n" + COMMIT,
                "starts its API server on restored data before the commit");
    }

    @Test
    void membersStoppedWhileApiServersRun() throws IOException {
        assertFound("""
              - name: Stop every API server, controller-manager and scheduler
                stop-apiserver:
                  grace: 1s
            """, "", "stops its member while API servers run");
    }

    @Test
    void aMemberLeftOutOfTheSwitch() throws IOException {
        assertFound(
                "    switch-data:\n", "    switch-data:\n    hosts: kube_control_plane:!cp3\n", "starts a member of");
    }

    private void assertFound(String text, String replacement, String violation) throws IOException {
        var plans = new SamplePlans(folder, SampleFacts.stacked());
        var plan = SamplePlans.planned(plans.shippedBut("restore.yml", text, replacement));

        var snapshots = SimSnapshots.unwritten();
        var faultFree = new ScenarioRun(plan, Scenario.FAULT_FREE, snapshots).run();
        var invariants = new Invariants(faultFree.view());
        var line = "VIOLATION: .*" + Pattern.quote(violation) + ".*";
        var found = Stream.concat(
                        Stream.of(faultFree),
                        Scenarios.of(plan, faultFree, snapshots).stream()
                                .map(scenario -> new ScenarioRun(plan, scenario, snapshots).run()))
                .map(run -> invariants.check(run).trace())
                .filter(trace -> trace.stream().anyMatch(each -> each.matches(line)))
                .findFirst();

        assertThat(found).hasValueSatisfying(trace -> assertThat(trace).hasSizeBetween(3, 14));
    }
}
