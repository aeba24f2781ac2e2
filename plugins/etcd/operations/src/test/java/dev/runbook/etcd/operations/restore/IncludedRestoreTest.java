package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.Repository;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.language.PrerequisiteRunbook;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a user's runbook can add its own steps before and after the shipped restore. */
class IncludedRestoreTest {
    private static final String WRAPPER = """
        hosts: kube_control_plane[0]
        inputs_from: restore.yml
        steps:
          - name: Pause deployments
            command: {argv: [touch, /run/paused], undo: [rm, /run/paused]}
          - include: restore.yml
          - name: Resume deployments
            command: {argv: [rm, /run/paused], irreversible: true}
        """;

    @ParameterizedTest
    @ValueSource(strings = {"stacked", "external"})
    void plansSameActionsAsShippedRestoreBetweenOwnSteps(String layout, @TempDir Path directory) throws IOException {
        var plans =
                new SamplePlans(directory, layout.equals("stacked") ? SampleFacts.stacked() : SampleFacts.external());
        var restore = plans.copyBundled("restore.yml");
        var wrapper = Files.writeString(restore.resolveSibling("wrapper.yml"), WRAPPER);

        var alone = SamplePlans.requirePlan(plans.plan(restore, plans.snapshotInput()));
        var steps = SamplePlans.requirePlan(plans.plan(wrapper, plans.snapshotInput()))
                .steps();

        assertThat(steps.getFirst().name()).isEqualTo("Pause deployments");
        assertThat(steps.getLast().name()).isEqualTo("Resume deployments");
        assertThat(steps.subList(1, steps.size() - 1).stream().map(PlannedStep::hosts))
                .containsExactlyElementsOf(
                        alone.steps().stream().map(PlannedStep::hosts).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"  - name: Verify the restored cluster\n", "  - name: Commit\n"})
    void refusesCommandWithoutUndoInsideRestore(String nextStep, @TempDir Path directory) throws IOException {
        assertRefusedInOutage(new SamplePlans(directory, SampleFacts.stacked())
                .planBundledWithEdit(
                        "restore.yml", nextStep, "  - command: {argv: [migrate], irreversible: true}\n" + nextStep));
    }

    @Test
    void refusesCommandWithoutUndoWhileApiServersAreStopped(@TempDir Path directory) throws IOException {
        var plans = new SamplePlans(directory, SampleFacts.stacked());
        var steps = "- stop-apiserver:\n- command: {argv: [migrate], %s}\n- start-apiserver:\n";

        assertRefusedInOutage(plans.planSteps(steps.formatted("irreversible: true")));
        plans.requirePlan(steps.formatted("read_only: true"));
        plans.requirePlan(steps.formatted("undo: [unmigrate]"));
    }

    private static void assertRefusedInOutage(Planner.PlanningResult result) {
        assertThat(result)
                .isInstanceOfSatisfying(
                        Planner.PlanningResult.RejectedPlan.class,
                        rejected -> assertThat(rejected.problems())
                                .map(Problem::code)
                                .contains("no-undo-in-outage"));
    }

    /** Ignoring the input would restore the backup itself, and lose the writes that the user wants to keep. */
    @Test
    void replaysForWrapperWithSameInputsAndRejectsAnyOtherWrapper(@TempDir Path directory) throws IOException {
        // A copy needs no other file next to it.
        var shipped = Repository.ROOT.resolve("runbooks");
        var restore = Files.copy(shipped.resolve("restore.yml"), directory.resolve("restore.yml"));
        for (var inputs : List.of("inputs_from: " + restore, "inputs: {snapshot: path, until: string}")) {
            var wrapper = Files.writeString(
                    directory.resolve("wrapper.yml"), inputs + "\nsteps: [include: " + restore + "]\n");
            var request = new RunbookLoadRequest(
                    wrapper,
                    List.of(),
                    List.of(new RunbookLoadRequest.InputArgument("{snapshot: a.db, until: 42}", "-e")),
                    Optional.empty(),
                    Set.of(),
                    new InvocationEnvironment(directory, directory, "me").withShippedRunbooks(shipped));
            var loader = new RunbookLoader(Catalog.installed());

            var failed = (RunbookLoadResult.LoadFailure) loader.load(request);

            var first = PrerequisiteRunbook.findRunbookThatCreatesMissingInput(request, failed);
            assertThat(failed.problems().toString()).contains("which an included file cannot start");
            assertThat(first.isPresent()).isEqualTo(inputs.startsWith("inputs_from"));
            first.ifPresent(replay -> assertThat(loader.load(replay.completeRequest(request, Path.of("b.db"))))
                    .isInstanceOf(RunbookLoadResult.LoadedRunbook.class));
        }
    }
}
