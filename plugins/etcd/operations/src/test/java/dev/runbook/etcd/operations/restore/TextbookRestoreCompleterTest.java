package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.Repository;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.language.RunOptions;
import dev.runbook.engine.language.Runbook;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.RunbookPlay;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.language.lint.Linter;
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
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that blocks and includes do not change the meaning of the textbook restore. */
class TextbookRestoreCompleterTest {
    private static final String HEADER = """
            hosts: etcd
            inputs: {snapshot: path, data_dir: string}
            """;

    /** The steps of the procedure. In a layout, {@code $N} stands for the step at position N. */
    private static final List<String> STEPS = List.of(
            "{stop-apiserver: {}}",
            "{snapshot: {if_possible: true}}",
            "{restore: {snapshot: '{{ inputs.snapshot }}', data_dir: '{{ inputs.data_dir }}'}}",
            "{patch-manifest: {data_dir: '{{ inputs.data_dir }}', host_paths: {etcd-data: '{{ inputs.data_dir }}'}}}",
            "{restart-kubelet: {}}",
            "{verify: {}}",
            "{start-apiserver: {}}");

    private static final String FLAT = "$0, $1, $2, $3, $4, $5, $6";

    @TempDir
    private Path directory;

    @Test
    void marksOnlyAddedSteps() throws IOException {
        assertThat(planSteps(FLAT))
                .map(PlannedStep::name)
                .hasSize(17)
                .filteredOn(name -> !name.endsWith(" [added]"))
                .containsExactly(
                        "stop-apiserver",
                        "snapshot",
                        "restore",
                        "patch-manifest",
                        "restart-kubelet",
                        "verify",
                        "start-apiserver");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {block: [$0, $1, $2, $3, $4, $5, $6], tags: a}              | $0
            {include: part.yml}                                         | $0, $1, $2, $3, $4, $5, $6
            {block: [$0, $1]}, {include: part.yml}, {block: [$4, $5]}, $6 | {block: [$2]}, $3
            {block: [$0, $1, $2]}, {include: part.yml}, $6              | $3, {block: [$4]}, $5
            """)
    void plansGroupedStepsLikeFlatSteps(String layout, String included) throws IOException {
        Files.writeString(directory.resolve("part.yml"), createRunbook(included));

        assertThat(planSteps(layout)).isEqualTo(planSteps(FLAT));
    }

    @Test
    void plansConditionOfBlockLikeConditionOfEachStep() throws IOException {
        var flat =
                STEPS.stream().map(step -> "{when: true, " + step.substring(1)).toList();

        assertThat(planSteps("{when: true, block: [" + FLAT + "]}")).isEqualTo(planSteps(String.join(", ", flat)));
    }

    @Test
    void skipsAddedStepsWithTheirBlock() throws IOException {
        assertThat(planSteps("{when: false, block: [" + FLAT + "]}"))
                .hasSize(17)
                .allMatch(step -> step.findSkipReason().isPresent());
    }

    @Test
    void takesSettingsFromRestoreStepAndNotFromNeighbors() throws IOException {
        var runbook = load("{block: [$0, $1], hosts: cp1, tags: other, when: false, run_once: true},"
                + " {block: [$2], hosts: all, tags: data, on_failure: stop}, $3, $4, $5, $6");

        assertThat(runbook.steps())
                .filteredOn(step -> isAdded(step) && !step.ifPresent())
                .hasSize(9)
                .allSatisfy(step -> {
                    assertThat(step.tags()).containsExactly("data");
                    assertThat(step.when()).isEmpty();
                    assertThat(step.runOnce()).isFalse();
                    assertThat(step.onFailure()).isEqualTo(Step.FailurePolicy.STOP);
                    assertThat(step.hosts().toString())
                            .isEqualTo(step.index() <= 1 ? "etcd:kube_control_plane" : "all");
                });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            $0, $1, {block: [$2], when: false}, $3, $4, $5, $6   | RB104
            $0, $1, $2, $3, {block: [$4], when: false}, $5, $6   | RB111
            $0, $1, $2, $3, {block: [$4, $5], tags: skip}, $6    | RB106
            $0, $1, $2, $3, {block: [$4], hosts: cp1}, $5, $6    | RB201
            $0, $1, {block: [$2], hosts: cp1}, $3, $4, $5, $6    | RB201
            $0, $1, $2, $3, $4, $5, $6, {block: [{commit: {}}]}  | RB108
            """)
    void linterRefusesPartialRestore(String layout, String code) throws IOException {
        var valid = validate(write(layout), Repository.ROOT.resolve("inventory/stacked.yml"))
                .loaded()
                .orElseThrow();
        var options = new RunOptions(Set.of(), Set.of("skip"), false);
        var loaded = new RunbookLoadResult.LoadedRunbook(
                valid.runbook(), valid.inventory(), valid.inputs(), valid.limit(), options, Set.of(), List.of());

        assertThat(new Linter(Catalog.installed()).lint(loaded).problems())
                .filteredOn(Problem::isError)
                .map(Problem::code)
                .contains(code);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            $0, $1, $2, {block: [$3], serial: 1}, $4, $5, $6                     | patch-manifest step is in a serial block
            $0, $1, $2, $3, {block: [$4], serial: 1}, $5, $6                     | restart-kubelet step is in a serial block
            $0, $1, $2, $3, {block: [{debug: {msg: a}}], rescue: [$4]}, $5, $6   | restart-kubelet step is separated from
            $0, $1, $2, $3, $4, $5, {block: [{debug: {msg: a}}], always: [$6]}   | start-apiserver step is separated from
            {block: [$0, $1, $2, $3, $4, $5, $6], rescue: [{debug: {msg: a}}]}   | cannot be in a block with `rescue`
            $0, {restore: a.db, loop: [1, 2]}, $3, $4, $5, $6                    | restore step has a loop
            """)
    void refusesStepsThatMayNotRunExactlyOnce(String layout, String reason) throws IOException {
        assertThat(validate(write(layout)).problems())
                .anyMatch(problem -> problem.isError() && problem.summary().contains(reason));
    }

    @Test
    void passesAddedStepsToInterpreter() throws IOException {
        var runbook = load("{set_fact: {a: 1}}, {block: [" + FLAT + "]}");

        var block = (RunbookPlay.Block) runbook.play().orElseThrow().tasks().getLast();
        assertThat(block.tasks())
                .map(task -> ((RunbookPlay.Single) task).step().call().type().name())
                .isEqualTo(planSteps(FLAT).stream().map(PlannedStep::type).toList());
    }

    @Test
    void completesEachOfTwoRestores() throws IOException {
        var once = load(FLAT).steps().stream().map(Step::name).toList();
        var twice = load(FLAT + ", " + FLAT).steps().stream().map(Step::name).toList();

        assertThat(twice.subList(0, once.size())).isEqualTo(once);
        assertThat(twice.subList(once.size(), twice.size())).isEqualTo(once);
    }

    @Test
    void addsNothingToShippedRunbooks() throws IOException {
        try (var files = Files.list(Repository.ROOT.resolve("runbooks"))) {
            assertThat(files.filter(file -> file.toString().endsWith(".yml")))
                    .isNotEmpty()
                    .allSatisfy(file -> assertThat(load(file).steps())
                            .as(file.toString())
                            .noneMatch(TextbookRestoreCompleterTest::isAdded));
        }
    }

    private static boolean isAdded(Step step) {
        return step.name().endsWith(" [added]");
    }

    private static String createRunbook(String layout) {
        var steps = layout;
        for (int index = 0; index < STEPS.size(); index++) {
            steps = steps.replace("$" + index, STEPS.get(index));
        }
        return HEADER + "steps: [" + steps + "]\n";
    }

    private Planner.PlanningResult plan(String layout) throws IOException {
        return new TextbookPlans(directory, SampleFacts.stacked()).plan(createRunbook(layout));
    }

    private List<PlannedStep> planSteps(String layout) throws IOException {
        return SamplePlans.requirePlan(plan(layout)).steps();
    }

    private Path write(String layout) throws IOException {
        return Files.writeString(directory.resolve("textbook.yml"), createRunbook(layout));
    }

    private Runbook load(String layout) throws IOException {
        return load(write(layout));
    }

    private Runbook load(Path file) {
        var result = validate(file);
        return result.loaded()
                .orElseThrow(() -> new AssertionError(result.problems()))
                .runbook();
    }

    private RunbookLoader.ValidationResult validate(Path file, Path... inventories) {
        return new RunbookLoader(Catalog.installed())
                .validateRunbook(new RunbookLoadRequest(
                        file,
                        List.of(inventories),
                        List.of(),
                        Optional.empty(),
                        Set.of(),
                        new InvocationEnvironment(directory, directory, "me")));
    }
}
