package dev.runbook.cli.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.engine.runtime.plan.StageContext;
import dev.runbook.engine.transport.LocalFileReader;
import dev.runbook.etcd.operations.restore.RestoreSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Verifies that simulated hosts produce the same events, in the same order, as real hosts did in recorded runs,
 * including failed runs.
 */
public class ReplayTest {
    /**
     * The recorded runs that are older than the change that made rollbacks delete uploaded and restored files. These
     * runs need to be recorded again.
     */
    private static final Set<String> WITHOUT_DELETION = Set.of("stacked-switch-target-taken", "stacked-program-fails");

    @TempDir
    private Path directory;

    public static Stream<RecordedRun> runs() {
        return RecordedRun.all();
    }

    @ParameterizedTest
    @MethodSource("runs")
    public void reproducesEventsOfRealRunOnEverySimulatedNode(RecordedRun run) throws IOException {
        var recording = Recording.loadCommitted(run.name());
        var real = NodeJournalComparison.of(recording.eventsRelocatedTo(directory));
        assertThat(real.get("the run")).last().isEqualTo("ends " + run.ending());

        var simulated = NodeJournalComparison.of(Replay.of(run, recording, directory));

        assertThat(simulated.keySet()).isEqualTo(real.keySet());
        real.forEach((node, journal) -> assertThat(filterComparableEvents(run, simulated.getOrDefault(node, List.of())))
                .as("%s in %s", node, run)
                .isEqualTo(filterComparableEvents(run, journal)));
    }

    private static List<String> filterComparableEvents(RecordedRun run, List<String> journal) {
        return WITHOUT_DELETION.contains(run.name())
                ? journal.stream().filter(event -> !event.startsWith("undo 2.")).toList()
                : journal;
    }

    /** Tests the comparison itself: replaying a failed run without its fault must produce different events. */
    @Test
    public void detectsMismatchWhenFailedRunIsReplayedWithoutFaultInjection() throws IOException {
        var run = RecordedRun.externalRuns().get(1);
        var withoutFault = new RecordedRun(
                run.name(), false, run.runbook(), run.fault(), new RecordedRun.Injection.None(), run.ending());
        var recording = Recording.loadCommitted(run.name());
        var simulated = NodeJournalComparison.of(Replay.of(withoutFault, recording, directory));
        NodeJournalComparison.of(recording.eventsRelocatedTo(directory))
                .forEach((node, journal) ->
                        assertThat(simulated.get(node)).as(node).isNotEqualTo(journal));
    }

    /** If the recorded run includes its snapshot, the current planner must produce the recorded plan. */
    @ParameterizedTest
    @MethodSource("runs")
    public void reproducesRecordedPlan(RecordedRun run) throws IOException {
        var recording = Recording.loadCommitted(run.name());
        var events = recording.eventsRelocatedTo(directory);
        var snapshot = recording.extractSnapshot(directory);
        if (snapshot.isEmpty() && recording.store().isPresent()) {
            return;
        }
        var began = Recording.startEvent(events);
        var value = snapshot.map(file -> "snapshot=" + file).orElse("to=" + directory.resolve("backup.db"));
        var request = dev.runbook.cli.options.RunbookTargetOptions.buildRequest(
                CliRunner.createEnvironment(), recording.runbook(), List.of(recording.inventory()), List.of(value));
        var loaded = switch (new RunbookLoader(Catalog.installed()).load(request)) {
            case RunbookLoadResult.LoadedRunbook ok -> ok;
            case RunbookLoadResult.LoadFailure(var problems, var _) -> throw new AssertionError(problems.toString());
        };
        var identity = new RunIdentity(
                began.run(),
                findClusterToken(events),
                began.at(),
                directory.resolve(Recorder.WORK_DIRECTORY
                        .relativize(Path.of(began.call().artifacts()))
                        .toString()));
        var planned = switch (new Planner(
                        Catalog.installed(),
                        loaded,
                        recording.facts().toFacts(),
                        identity,
                        new LocalFileReader(),
                        StageContext.ofOnlyStage())
                .planStage(List.of(), Planner.ProgressListener.NONE)) {
            case Planner.PlanningResult.SuccessfulPlan(var plan) -> plan;
            case Planner.PlanningResult.RejectedPlan(var problems) -> throw new AssertionError(problems.toString());
        };

        for (var step : Recording.plan(events).steps()) {
            step.actions()
                    .forEach((host, actions) -> assertThat(planned.steps().get(step.index()).actionsOn(host).stream()
                                    .map(Action::describe))
                            .as("step %d on %s", step.index(), host)
                            .isEqualTo(actions.stream().map(Action::describe).toList()));
        }
    }

    private static String findClusterToken(List<RunEvent> events) {
        return Recording.plan(events).steps().stream()
                .flatMap(step -> step.actions().values().stream())
                .flatMap(List::stream)
                .filter(RestoreSnapshot.class::isInstance)
                .map(action -> ((RestoreSnapshot) action).member().token())
                .findFirst()
                .orElse("none");
    }

    /**
     * The recorded runs in the repository must be small, and must contain no secrets and no paths from the machine that
     * recorded them.
     */
    @ParameterizedTest
    @MethodSource("runs")
    public void excludesSecretsAndLocalPathsFromRecordedRuns(RecordedRun run) throws IOException {
        long size = 0;
        try (Stream<Path> files = Files.list(Recording.loadCommitted(run.name()).directory())) {
            for (var file : files.toList()) {
                size += Files.size(file);
                if (!file.toString().endsWith(".gz")) {
                    var text = Files.readString(file);
                    assertThat(text)
                            .doesNotContain(
                                    "PRIVATE KEY",
                                    "id_ed25519",
                                    CliRunner.home().toString());
                }
            }
        }
        assertThat(size).isBetween(1L, 300_000L);
    }
}
