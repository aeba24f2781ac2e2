package dev.runbook.engine.controller.stages;

import dev.runbook.api.model.SensitiveString;
import dev.runbook.api.model.Sha256;
import dev.runbook.engine.controller.runs.ReplayException;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.interpreter.Interpreter;
import dev.runbook.engine.interpreter.stage.FinallyValues;
import dev.runbook.engine.interpreter.stage.Forecast;
import dev.runbook.engine.interpreter.stage.HostReader;
import dev.runbook.engine.interpreter.stage.Progress;
import dev.runbook.engine.interpreter.stage.StepResult;
import dev.runbook.engine.interpreter.stage.Verdict;
import dev.runbook.engine.runtime.execute.PlanJournalConverter;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.StepVerdict;
import dev.runbook.engine.runtime.plan.EarlierStages;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.plan.StageLayout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** One interpreter, and how its stages so far relate to the plan. A live run and a replay make the same calls. */
final class Evaluation implements AutoCloseable {
    static final String PLANNED = "planned stage";
    static final String OUTCOME = "outcome";

    /** A planned stage. {@code digest} identifies the tasks from which the stage was planned, and {@code files} has the SHA-256 of each source that it was the first to read. {@code work} is absent in the file of an older version. */
    record StoredStage(
            String digest,
            Map<String, String> files,
            int firstStep,
            int stepCount,
            StageLayout layout,
            Optional<List<Work.Recorded>> work) {}

    private final Interpreter interpreter;
    private final ResultsFile results;
    private final EarlierStages earlier = new EarlierStages();
    private final Map<StepResult.Key, StageLayout.Placement> placements = new HashMap<>();
    private final TaskRecorder tasks;
    private final FinishedWork finished;
    private final Set<Path> sourceFiles = new HashSet<>();
    private final Map<String, SensitiveString> secrets = new HashMap<>();

    /** The results that the interpreter has received for the newest stage. */
    private final Map<StepResult.Key, StepResult> newestResults = new HashMap<>();
    /** The earlier attempts of the task that each host is retrying. */
    private final Map<String, List<Verdict>> attempts = new HashMap<>();

    private final List<StepVerdict> newVerdicts = new ArrayList<>();
    private List<StageLayout.Placement> newestPlacements = List.of();
    private @Nullable Progress progress;

    Evaluation(Interpreter interpreter, ResultsFile results, Optional<Correction.Header> correction) {
        this.interpreter = interpreter;
        this.results = results;
        finished = new FinishedWork(correction, secrets);
        tasks = new TaskRecorder(placements, finished::isOmitted, correction.map(Correction.Header::lastTask));
        earlier.addPrivateFiles(correction.map(Correction.Header::privateFiles).orElse(Set.of()));
        results.reuseAnswers(
                correction.map(Correction.Header::answers).orElse(List.of()),
                correction.map(Correction.Header::passedChecks).orElse(List.of()),
                finished::isCatchingUp);
    }

    FinishedWork finishedWork() {
        return finished;
    }

    void setTaskListener(IntConsumer listener) {
        interpreter.setTaskListener(listener);
    }

    Progress start() {
        return accept(interpreter.start());
    }

    Forecast forecast(HostReader reader) {
        return interpreter.forecast(reader);
    }

    FinallyValues readFinallyVariables() {
        return interpreter.readFinallyVariables();
    }

    Progress progress() {
        return Objects.requireNonNull(progress, "the interpreter has not started");
    }

    /** Stores the outcome of the current stage, and evaluates the tasks that follow. */
    Progress advance(StageOutcome outcome) {
        results.append(OUTCOME, outcome);
        return evaluateAfter(outcome);
    }

    /** Returns the results of the current stage that an earlier process has stored, whether or not the journal refers to them. */
    Map<StepResult.Key, StepResult> findStoredResults() {
        var stored = new HashMap<>(newestResults);
        results.peek(OUTCOME, StageOutcome.class).ifPresent(outcome -> stored.putAll(outcome.toMap()));
        return stored;
    }

    /** Makes the next stage begin at the given step. A resume has gone back to a failure that the steps before it follow. */
    void skipTo(int step, RunPlan plan) {
        earlier.addSuperseded(listPlannedSteps(plan, earlier.steps().size(), step));
    }

    private static List<PlannedStep> listPlannedSteps(RunPlan plan, int from, int to) {
        return plan.steps().subList(from, to).stream()
                .map(PlanJournalConverter::toPlannedStep)
                .toList();
    }

    /** Stores how the current stage has been planned. */
    void recordPlan(Progress.Stage stage, StagePlanner.PlannedStage planned) {
        var newFiles = new ArrayList<>(stage.runbook().runbook().includedFiles());
        newFiles.removeAll(sourceFiles);
        var steps = planned.plan().steps();
        var hashes = new HashMap<String, String>();
        var work = new ArrayList<Work.Recorded>();
        for (var each : finished.takeRecords()) {
            var sources = new HashMap<>(each.work().sources());
            sources.replaceAll((path, known) -> known.isEmpty()
                    ? hashes.computeIfAbsent(path, _ -> WorkDigest.hashSource(Path.of(path), planned.files()))
                    : known);
            work.add(new Work.Recorded(each.work().withSources(sources), each.earlier(), each.replaces()));
        }
        results.append(
                PLANNED,
                new StoredStage(
                        computeDigest(stage),
                        RunSources.hashFiles(newFiles),
                        earlier.steps().size(),
                        steps.size(),
                        planned.layout(),
                        Optional.of(work)));
        addStage(stage, steps, planned.layout());
    }

    /** Starts the interpreter, and repeats the stored calls. Throws {@link ReplayException} if the tasks differ. */
    void replay(RunPlan plan) {
        var current = start();
        while (results.isReplaying()) {
            if (results.peek(PLANNED, StoredStage.class).isEmpty()) {
                if (current instanceof Progress.Failure failure && !failure.awaitsCleanup() && !failure.isRetriable()) {
                    throw describeDifference(current);
                }
                current = evaluateAfter(results.take(OUTCOME, StageOutcome.class));
                continue;
            }
            var stored = results.take(PLANNED, StoredStage.class);
            RunSources.requireUnchanged(stored.files());
            if (!(current instanceof Progress.Stage stage)
                    || !computeDigest(stage).equals(stored.digest())) {
                throw describeDifference(current);
            }
            var _ = finished.takeRecords();
            int first = stored.firstStep();
            skipTo(first, plan);
            addStage(stage, listPlannedSteps(plan, first, first + stored.stepCount()), stored.layout());
        }
        newVerdicts.clear();
        tasks.skipRecordedTasks();
    }

    /** A new error, such as a missing vault password, explains the difference best. */
    private static ReplayException describeDifference(Progress current) {
        return StopCauses.fromFirstError(current instanceof Progress.Failure failure ? failure.problems() : List.of())
                .map(cause -> new ReplayException(cause.describe()))
                .orElseGet(ReplayException::forDifferentTasks);
    }

    private static String computeDigest(Progress.Stage stage) {
        var text = new StringBuilder().append(stage.isLast());
        for (var step : stage.runbook().selectedSteps()) {
            text.append('\n').append(List.of(step.index(), step.call().type().name(), step.name()));
        }
        return Sha256.hashText(text.toString());
    }

    private void addStage(Progress.Stage stage, List<PlannedStep> steps, StageLayout layout) {
        newestResults.clear();
        earlier.add(stage.runbook(), steps, layout);
        sourceFiles.addAll(stage.runbook().runbook().includedFiles());
        newestPlacements = layout.placements();
        newestPlacements.forEach(placement -> placements.put(placement.source(), placement));
        tasks.addTasksOf(newestPlacements);
    }

    private Progress evaluateAfter(StageOutcome outcome) {
        newestResults.putAll(outcome.toMap());
        var all = finished.complete(outcome.toMap());
        return accept(
                switch (outcome.kind()) {
                    case FINISHED -> interpreter.next(all);
                    case STOPPING -> interpreter.cleanUpBeforeStop();
                    case ABORTED -> interpreter.abort(all);
                    case RETRY -> interpreter.retry(all, outcome.dueHandlers());
                });
    }

    /** Passes over the stages whose steps have all finished before a correction. */
    private Progress accept(Progress first) {
        var next = first;
        while (true) {
            record(next);
            if (next instanceof Progress.Stage whole) {
                var stage = finished.reduce(whole);
                if (!stage.isLast() && finished.hasNothingToRun(stage)) {
                    next = interpreter.next(finished.complete(Map.of()));
                    continue;
                }
                next = stage;
            }
            progress = next;
            return next;
        }
    }

    private void record(Progress next) {
        switch (next) {
            case Progress.Stage stage -> {
                stage.secrets().forEach((name, value) -> secrets.put(name, new SensitiveString(value)));
                stage.verdicts().forEach(this::acceptVerdict);
                tasks.add(stage.tasks());
            }
            case Progress.Failure failure -> {
                failure.verdicts().forEach(this::acceptVerdict);
                tasks.add(failure.tasks());
            }
            case Progress.EscalationNeeded() -> {}
        }
    }

    private void acceptVerdict(Verdict verdict) {
        var earlierAttempts = attempts.computeIfAbsent(verdict.key().host(), _ -> new ArrayList<>());
        var status = switch (verdict.status()) {
            case OK -> StepVerdict.Status.OK;
            case HANDLED, RETRIED -> StepVerdict.Status.HANDLED;
            case FAILED -> StepVerdict.Status.FAILED;
        };
        addVerdict(verdict, status);
        if (verdict.status() == Verdict.Status.RETRIED) {
            earlierAttempts.add(verdict);
            return;
        }
        if (status == StepVerdict.Status.FAILED) {
            earlierAttempts.forEach(attempt -> addVerdict(attempt, status));
        }
        earlierAttempts.clear();
    }

    private void addVerdict(Verdict verdict, StepVerdict.Status status) {
        var placement = placements.get(verdict.key());
        // A cleanup stage has no steps for an unreachable host.
        if (placement != null) {
            newVerdicts.add(new StepVerdict(placement.step(), placement.executingHost(), verdict.changed(), status));
        }
    }

    /** Returns the verdicts since the previous call. */
    List<StepVerdict> takeVerdicts() {
        var taken = List.copyOf(newVerdicts);
        newVerdicts.clear();
        return taken;
    }

    /** Returns the verdicts that {@link #takeVerdicts} has not returned yet. */
    List<StepVerdict> peekVerdicts() {
        return List.copyOf(newVerdicts);
    }

    List<StageLayout.Placement> newestPlacements() {
        return newestPlacements;
    }

    TaskRecorder tasks() {
        return tasks;
    }

    EarlierStages earlierStages() {
        return earlier;
    }

    /** Returns the secrets that the interpreter has named so far. */
    Secrets secrets() {
        return new Secrets(secrets);
    }

    @Override
    public void close() {
        interpreter.close();
    }
}
