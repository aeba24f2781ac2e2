package dev.runbook.engine.language.playbooks;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SecretText;
import dev.runbook.engine.language.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Hands the written steps to the engine, one stage at a time. A forecast has no engine, and only collects the steps. */
final class Stages {
    /** Executes a stage or rolls back to a floor, and blocks until that is done. */
    interface Engine {
        Reply await(Progress progress);
    }

    /** The results of a stage. An aborted stage has only those of the steps that have run. */
    record Reply(Map<StepResult.Key, StepResult> results, boolean isAborted) {}

    /** Unwinds the interpreter after a failure that nothing handles. Only {@code always} sections still run. */
    static final class RunFailedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** A read that belongs after the given number of pending steps. It is needed only if another stage follows. */
    private record PostponedRead(int position, Progress.Boundary boundary, Runnable read) {}

    private final Expansion expansion;
    private final StepWriter writer;
    private final Optional<Engine> engine;
    private final List<PostponedRead> postponedReads = new ArrayList<>();
    private final List<Verdict> verdicts = new ArrayList<>();
    private final List<Problem> failures = new ArrayList<>();
    private final List<String> failedHosts = new ArrayList<>();
    private final Set<Problem> delivered = new HashSet<>();
    private final Map<String, String> secretNames = new HashMap<>();
    private final Map<String, String> newSecrets = new HashMap<>();
    private final List<Step> forecastSteps = new ArrayList<>();
    private final Map<Integer, Progress.Boundary> boundaries = new TreeMap<>();

    /** The first stage of each enclosing block that has {@code always}, innermost first. */
    private final Deque<Integer> floors = new ArrayDeque<>();

    private int endedStages;
    private boolean isCleanup;

    Stages(Expansion expansion, StepWriter writer, Optional<Engine> engine) {
        this.expansion = expansion;
        this.writer = writer;
        this.engine = engine;
    }

    boolean isForecast() {
        return engine.isEmpty();
    }

    boolean isFirstStage() {
        return endedStages == 0;
    }

    /** Returns whether the engine has begun to change hosts. */
    boolean hasStarted() {
        return !isForecast() && !isFirstStage();
    }

    /** Returns whether the hosts are now in the state that the steps of the earlier stages leave. */
    boolean isUpToDate() {
        return !isForecast() || isFirstStage();
    }

    boolean isCleanup() {
        return isCleanup;
    }

    /**
     * Runs an evaluation that has no side effects, and ends the stage first if the evaluation needs that.
     *
     * @throws MissingValueException only in a forecast
     */
    <T> T evaluate(Task task, Supplier<T> evaluation) {
        while (true) {
            try {
                return evaluation.get();
            } catch (MissingValueException e) {
                if (!e.isPending()) {
                    throw e;
                }
                if (writer.countSteps() == 0) {
                    // The value comes from an earlier item of the same task.
                    writer.flush();
                }
                if (writer.countSteps() == 0) {
                    throw new IllegalStateException("no pending step supplies " + e.subject(), e);
                }
                end(task.createBoundary("needs " + e.subject()));
            }
        }
    }

    /** Postpones a read until the stage ends, and then performs it after exactly the steps that are pending now. */
    void postponeRead(Progress.Boundary boundary, Runnable read) {
        postponedReads.add(new PostponedRead(writer.hasPendingChanges() ? writer.countSteps() : 0, boundary, read));
    }

    /** Runs the pending steps, if there are any. */
    void end(Progress.Boundary boundary) {
        int done = 0;
        while (!postponedReads.isEmpty()) {
            var next = postponedReads.getFirst();
            execute(next.position() - done, next.boundary());
            done = next.position();
            postponedReads.removeFirst().read().run();
        }
        execute(writer.countSteps(), boundary);
    }

    private void execute(int count, Progress.Boundary boundary) {
        if (count == 0) {
            return;
        }
        expansion.typedSteps.lintBeforeStage();
        if (!isForecast() && hasNewErrors()) {
            throw new RunFailedException();
        }
        expansion.files.recordStage(writer.listPendingControllerPaths());
        var steps = writer.take(count);
        if (engine.isEmpty()) {
            addToForecast(steps);
            boundaries.put(forecastSteps.size(), boundary);
            endedStages++;
            return;
        }
        var reply = engine.get().await(createStage(steps, Optional.of(boundary)));
        endedStages++;
        deliver(steps, reply.results());
        if (reply.isAborted()) {
            throw new RunFailedException();
        }
    }

    private static void deliver(List<StepWriter.Written> steps, Map<StepResult.Key, StepResult> results) {
        for (var step : steps) {
            for (var part : step.parts()) {
                part.finish(Optional.of(results.getOrDefault(part.key(), StepResult.NOT_RUN)));
            }
        }
    }

    private void addToForecast(List<StepWriter.Written> steps) {
        for (var step : steps) {
            step.parts().forEach(part -> part.finish(Optional.empty()));
            if (!isFirstStage()) {
                forecastSteps.add(step.step());
            }
        }
    }

    private Progress.Stage createStage(List<StepWriter.Written> written, Optional<Progress.Boundary> boundary) {
        var steps = new ArrayList<Step>();
        var judged = new HashSet<Integer>();
        for (var each : written) {
            steps.add(each.step());
            if (each.isJudged()) {
                judged.add(each.step().index());
            }
        }
        var secrets = Map.copyOf(newSecrets);
        newSecrets.clear();
        var floor = floors.isEmpty() ? OptionalInt.empty() : OptionalInt.of(floors.getFirst());
        return new Progress.Stage(
                endedStages + 1,
                expansion.createRunbook(steps, takeNewProblems()),
                boundary,
                isCleanup,
                floor,
                judged,
                drain(verdicts),
                secrets);
    }

    /** Returns the last stage, or the failure that prevents it. */
    Progress finish() {
        return hasNewErrors()
                ? createFailure(OptionalInt.empty())
                : createStage(writer.take(writer.countSteps()), Optional.empty());
    }

    Forecast finishForecast() {
        addToForecast(writer.take(writer.countSteps()));
        return new Forecast(
                forecastSteps,
                boundaries,
                expansion.listUsedHosts(),
                takeNewProblems(),
                expansion.files.listDocumentsAndTemplates(),
                false);
    }

    void addVerdict(Verdict verdict) {
        verdicts.add(verdict);
    }

    /** Returns text that a plan and a journal can store in place of a private value. */
    SecretText nameSecret(String value) {
        var name = secretNames.get(value);
        if (name == null) {
            name = SecretText.DERIVED_PREFIX + (secretNames.size() + 1);
            secretNames.put(value, name);
            newSecrets.put(name, value);
        }
        return new SecretText(List.of(new SecretText.SecretTextPart(name, true)));
    }

    /** Begins the part of a block that its {@code always} section follows. Returns the floor. */
    int enterBlock(Progress.Boundary boundary) {
        end(boundary);
        floors.push(endedStages + 1);
        return endedStages + 1;
    }

    void leaveBlock() {
        floors.pop();
    }

    boolean isInBlockWithAlways() {
        return !floors.isEmpty();
    }

    /** Records the failure of a task that nothing handles. Unlike a refusal, it lets the earlier tasks run. */
    void addFailure(Problem problem, String host) {
        failedHosts.add(host);
        failures.add(problem);
    }

    boolean hasFailures() {
        return !failures.isEmpty();
    }

    /** Returns whether something has been refused since the engine last heard from the interpreter. */
    boolean hasNewErrors() {
        return expansion.problems.stream().anyMatch(problem -> problem.isError() && !delivered.contains(problem));
    }

    /** Drops the steps that a failure has overtaken. */
    void discardPendingSteps() {
        writer.discardEntries();
        deliver(writer.take(writer.countSteps()), Map.of());
        postponedReads.clear();
    }

    /** Lets the engine roll back to a floor. All later stages are cleanup stages. */
    void beginCleanup(int floor) {
        if (!hasStarted()) {
            throw new RunFailedException();
        }
        isCleanup = true;
        if (engine.orElseThrow().await(createFailure(OptionalInt.of(floor))).isAborted()) {
            throw new RunFailedException();
        }
    }

    Progress.Failure createFailure(OptionalInt floor) {
        var problems = new ArrayList<>(drain(failures));
        problems.addAll(takeNewProblems());
        return new Progress.Failure(
                problems, drain(verdicts), floor, drain(failedHosts).stream().findFirst());
    }

    private List<Problem> takeNewProblems() {
        var added = new ArrayList<>(expansion.problems);
        added.removeAll(delivered);
        delivered.addAll(added);
        return RepeatedErrors.merge(added);
    }

    private static <T> List<T> drain(List<T> list) {
        var taken = List.copyOf(list);
        list.clear();
        return taken;
    }
}
