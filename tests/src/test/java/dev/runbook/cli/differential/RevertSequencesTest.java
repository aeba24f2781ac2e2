package dev.runbook.cli.differential;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.Sweep;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.cli.differential.NeighbourOracle.Property;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.caller.RunListener;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.plan.HostPlan;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reverts generated sequences of steps, and compares the result with the trees before and after the run. The system
 * properties {@code seed} (the first seed) and {@code sequences} select the sequences.
 */
@Tag("slow")
@Tag("sweep")
@Order(2) // a long class
class RevertSequencesTest {
    private static final long FIRST_SEED = Long.getLong("seed", 1);
    private static final int SEQUENCES = Integer.getInteger("sequences", Sweep.IS_COMPLETE ? 8 : 4);

    @TempDir
    private Path directory;

    private final SoftAssertions softly = new SoftAssertions();

    @Test
    void returnsToOriginalTreeAndBackToAppliedTree() throws Exception {
        int reverted = 0;
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEQUENCES; seed++) {
            var scenario = withoutHardLinksInMemory(ScenarioGenerator.generate(seed));
            try (var host = new RealHost(directory, scenario)) {
                var request = RealHost.writeRunbook(host.site().directory(), scenario.steps());
                var sequence = new Sequence(scenario, host.createEngine(), request);
                reverted += sequence.checkRoundTrip(host.site()::readTree) ? 1 : 0;
            }
        }
        System.out.printf("%d of %d sequences were reverted%n", reverted, SEQUENCES);
        softly.assertAll();
        assertThat(reverted).isGreaterThanOrEqualTo(SEQUENCES / 2);
    }

    /** A finished run keeps copies of the originals from other file systems, and a copy is no hard link. */
    private static Scenario withoutHardLinksInMemory(Scenario scenario) {
        var tree = scenario.tree().stream()
                .map(path ->
                        path.kind() == Scenario.Kind.HARD_LINK && Scenario.isAtOrBelow(path.path(), Scenario.MEMORY)
                                ? new Scenario.InitialPath(
                                        Scenario.Kind.FILE, path.path(), "text\n", "644", 0, 0, Optional.empty())
                                : path)
                .toList();
        return new Scenario(scenario.seed(), tree, scenario.steps());
    }

    @Test
    void revertsPackagesAndAccountsAndKeepsEditsOfNeighbours() throws Exception {
        var image = IsolatedHost.buildImage(directory);
        var endings = new TreeMap<String, Integer>();
        // Few generated sequences have a package or an account, so every second one is chosen for that.
        var seeds = LongStream.iterate(FIRST_SEED, seed -> seed + 1).iterator();
        for (int index = 0; index < SEQUENCES; index++) {
            var setting = NeighbourScenarioGenerator.generate(seeds.nextLong());
            while (index % 2 == 1
                    && setting.scenario().steps().stream()
                            .noneMatch(
                                    step -> List.of("package", "user", "group").contains(step.type()))) {
                setting = NeighbourScenarioGenerator.generate(seeds.nextLong());
            }
            try (var host = new IsolatedHost(image)) {
                host.run(setting.setUp() + setting.scenario().toSetupScript());
                endings.merge(checkWithNeighbours(host, setting), 1, Integer::sum);
            }
        }
        System.out.println(endings);
        softly.assertAll();
        assertThat(endings).containsKeys("refused", "reverted");
    }

    private String checkWithNeighbours(IsolatedHost host, NeighbourScenarioGenerator.Setting setting) throws Exception {
        var steps = setting.scenario().steps();
        var sequence =
                new Sequence(setting.scenario(), host.createEngine(connector -> connector), host.writeRunbook(steps));
        var oracle = new NeighbourOracle(host.readFiles());
        if (!sequence.checkRoundTrip(() -> host.readFiles().toTree())) {
            return "not applied";
        }
        var _ = oracle.observeMove(host.readFiles(), Optional.empty());
        var random = new SplittableRandom(~setting.scenario().seed());
        var neighbours = new Neighbours(setting, random);
        for (int moves = random.nextInt(1, 4); moves > 0; moves--) {
            var preferred = steps.stream()
                    .flatMap(step -> NamedPaths.listDestinations(step, oracle.current()).stream())
                    .toList();
            neighbours.chooseMove(oracle.current(), preferred).ifPresent(move -> {
                boolean succeeded = host.tryAs(move.account(), move.script()).status() == 0;
                var _ = oracle.observeMove(host.readFiles(), succeeded ? move.edit() : Optional.empty());
                sequence.log.add(move.account() + "$ " + move.script());
            });
        }
        var outcome = sequence.revert(false);
        if (outcome.isEmpty()) {
            softly.assertThat(host.readFiles())
                    .as("after a refusal: %s", sequence)
                    .isEqualTo(oracle.current());
            return "refused";
        }
        softly.assertThat(outcome.get()).as("%s", sequence).isInstanceOf(RunOutcome.SuccessOutcome.class);
        oracle.observeUndo(host.readFiles());
        oracle.observeCompletedRollback(host.readFilesWithRuns(), String.join("\n", sequence.log));
        softly.assertThat(oracle.violations())
                .as("%s", sequence)
                .doesNotContainKeys(Property.KEEPS_EDITS, Property.GRANTS_NO_ACCESS);
        return "reverted";
    }

    /** A run and its reverts, each of which takes back the last successful run. */
    private final class Sequence implements RunListener {
        private final Scenario scenario;
        private final Engine engine;
        private final RunbookLoadRequest request;
        private final List<String> log = new CopyOnWriteArrayList<>();
        private String lastRun = "";

        Sequence(Scenario scenario, Engine engine, RunbookLoadRequest request) {
            this.scenario = scenario;
            this.engine = engine;
            this.request = request;
        }

        /** Leaves the applied tree, and returns false if there was nothing to revert. */
        boolean checkRoundTrip(Callable<Tree> reader) throws Exception {
            var before = reader.call();
            if (!(engine.plan(request, _ -> {}) instanceof PlanResult.PreparedPlan plan)
                    || !(apply(plan) instanceof RunOutcome.SuccessOutcome)) {
                return false;
            }
            var applied = reader.call();
            if (!engine.findRun(lastRun).canRevertFromRecords(engine.catalog())) {
                softly.assertThat(applied.listDifferencesFrom(before))
                        .as("without a revert: %s", this)
                        .isEmpty();
                return false;
            }
            return check(true, reader, applied) && check(false, reader, before) && check(false, reader, applied);
        }

        private boolean check(boolean fails, Callable<Tree> reader, Tree expected) throws Exception {
            var outcome = revert(fails);
            var differences = new ArrayList<>(reader.call().listDifferencesFrom(expected));
            if (outcome.filter(each -> fails
                            ? each instanceof RunOutcome.RolledBackOutcome
                            : each instanceof RunOutcome.SuccessOutcome)
                    .isEmpty()) {
                differences.add("the revert ended with " + outcome);
            }
            softly.assertThat(differences).as("%s", this).isEmpty();
            return differences.isEmpty();
        }

        /** Returns empty if the revert is refused. */
        Optional<RunOutcome> revert(boolean fails) throws Exception {
            log.add(fails ? "a revert that fails" : "a revert");
            var result = engine.planRevertFromRecords(
                    engine.findRun(lastRun),
                    request,
                    problems -> problems.forEach(problem -> log.add(problem.summary())));
            return result instanceof PlanResult.PreparedPlan plan
                    ? Optional.of(apply(fails ? addFailingStep(plan) : plan))
                    : Optional.empty();
        }

        private RunOutcome apply(PlanResult.PreparedPlan plan) throws Exception {
            try (plan) {
                var result = engine.apply(plan, this);
                if (result.outcome() instanceof RunOutcome.SuccessOutcome) {
                    lastRun = result.run();
                }
                return result.outcome();
            }
        }

        @Override
        public void accept(RunEvent event) {
            if (event instanceof RunEvent.ActionEnded ended) {
                ended.result().findFailure().ifPresent(failure -> log.add(failure.toString()));
                if (ended.result() instanceof ActionResult.SuccessResult success) {
                    success.note().ifPresent(log::add);
                }
            }
        }

        @Override
        public String toString() {
            return scenario + String.join("\n", log);
        }
    }

    static PlanResult.PreparedPlan addFailingStep(PlanResult.PreparedPlan prepared) {
        var plan = prepared.plan();
        var command = new RunCommandAction(
                List.of("false"),
                Optional.empty(),
                Duration.ofMinutes(1),
                new RunCommandAction.CommandSideEffect.NoSideEffect());
        var hosts = new LinkedHashMap<>(Map.of("host", new HostPlan(List.of(command), List.of(), List.of())));
        var steps = new ArrayList<>(plan.steps());
        steps.add(new PlannedStep(steps.size(), "Fail", "command", Set.of(), hosts, false, true));
        return new PlanResult.PreparedPlan(
                prepared.fleet(),
                new Plan(plan.run(), plan.runbook(), steps, plan.facts(), plan.warnings()),
                prepared.call(),
                prepared.fingerprints(),
                prepared.inventory(),
                prepared.files(),
                false,
                prepared.secrets(),
                Optional.empty(),
                Optional.empty(),
                prepared.excluded(),
                Optional.empty());
    }
}
