package dev.runbook.engine.language.playbooks;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SecretText;
import dev.runbook.engine.language.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Hands the written steps to the engine, one stage at a time. A forecast has no engine, and only collects the steps. */
final class Stages {
    /** Executes a stage or records a failure, and blocks until the interpreter has to continue. */
    interface Engine {
        Reply await(Progress progress);
    }

    /** The engine's answer. Unless a stage has finished, there are results only for the steps that have run. */
    record Reply(Kind kind, Map<StepResult.Key, StepResult> results, Map<String, List<String>> dueHandlers) {
        enum Kind {
            /** The stage has finished, or the tasks of {@code always} must run after a failure. */
            FINISHED,
            /** The stage could not be planned or finished. */
            ABORTED,
            /** The operator has resumed the run after a failure. */
            RETRY
        }
    }
    /** Unwinds the interpreter after a failure that nothing handles. Only {@code always} sections still run. */
    static final class RunFailedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** A read that belongs after the given number of pending steps. It is needed only if another stage follows. */
    private record PostponedRead(int position, Progress.Boundary boundary, Runnable read) {}

    final DueHandlers dueHandlers;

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

    /** The number of enclosing blocks whose {@code always} section has not begun. */
    private int openBlocks;

    private boolean isInAlways;

    /** Whether the engine knows of a failure, and waits for the first cleanup stage. */
    private boolean isUnwinding;

    private int endedStages;
    private boolean isCleanup;

    Stages(Expansion expansion, StepWriter writer, Optional<Engine> engine) {
        this.expansion = expansion;
        this.writer = writer;
        this.engine = engine;
        dueHandlers = new DueHandlers(writer);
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
        handOver(steps, Optional.of(boundary));
    }

    /** Has the engine execute steps. If they fail and the operator resumes the run, those that remain become a new stage. */
    private void handOver(List<StepWriter.Written> all, Optional<Progress.Boundary> boundary) {
        var steps = all;
        do {
            var reply = engine.orElseThrow().await(createStage(steps, boundary));
            endedStages++;
            deliver(steps, reply.results());
            if (reply.kind() != Reply.Kind.ABORTED) {
                return;
            }
            var unfinished = UnfinishedSteps.list(steps, reply.results());
            var results = offerRetry(List.of(), unfinished);
            if (results.isEmpty()) {
                // The engine has its own cause, which came before that of any task.
                failures.clear();
                failedHosts.clear();
                dueHandlers.discardEventsAfter(unfinished);
                throw new RunFailedException();
            }
            deliver(steps, results.get());
            steps = UnfinishedSteps.list(steps, results.get());
        } while (!steps.isEmpty() || boundary.isEmpty());
    }

    /** Reports the failures of the current task. Returns whether the operator has resumed the run, so that they are retried. */
    boolean offerRetry() {
        return hasStarted() && offerRetry(drain(failures), List.of()).isPresent();
    }

    /** Waits at a failure. Returns the results of the failed stage if the operator resumes the run from here. */
    private Optional<Map<StepResult.Key, StepResult>> offerRetry(
            List<Problem> causes, List<StepWriter.Written> unfinished) {
        if (isCleanup) {
            return Optional.empty();
        }
        var failure = createFailure(causes, awaitsCleanup(), /* isRetriable= */ true, unfinished);
        var reply = engine.orElseThrow().await(failure);
        isUnwinding = reply.kind() == Reply.Kind.FINISHED;
        if (reply.kind() != Reply.Kind.RETRY) {
            return Optional.empty();
        }
        dueHandlers.adoptFromCleanup(failure.dueHandlers(), reply.dueHandlers());
        // The operator may have fixed a file on the controller, so it must be read again.
        expansion.files.recordStage(List.of());
        return Optional.of(reply.results());
    }

    private boolean awaitsCleanup() {
        return openBlocks > 0 || isInAlways;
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

        return new Progress.Stage(
                endedStages + 1,
                expansion.createRunbook(steps, takeNewProblems()),
                boundary,
                isCleanup,
                awaitsCleanup(),
                judged,
                drain(verdicts),
                secrets);
    }

    /** Hands over the last stage. Returns only with a failure, because a run that succeeds closes its interpreter. */
    Progress.Failure finish() {
        if (!hasNewErrors()) {
            handOver(writer.take(writer.countSteps()), Optional.empty());
        }
        return createFinalFailure();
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

    /** Begins the part of a block that its {@code always} section follows. */
    void enterBlock(Progress.Boundary boundary) {
        end(boundary);
        openBlocks++;
    }

    void leaveBlock() {
        openBlocks--;
    }

    boolean isInBlockWithAlways() {
        return openBlocks > 0;
    }

    boolean isInAlways() {
        return isInAlways;
    }

    void setInAlways(boolean value) {
        isInAlways = value;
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
        dueHandlers.discardEventsAfter(writer.listSteps());
        deliver(writer.take(writer.countSteps()), Map.of());
        postponedReads.clear();
    }

    /** Tells the engine that tasks of {@code always} follow a failure. All later stages are cleanup stages. */
    void beginCleanup() {
        if (!hasStarted()) {
            throw new RunFailedException();
        }
        isCleanup = true;
        if (isUnwinding) {
            isUnwinding = false;
            return;
        }
        var failure = createFailure(drain(failures), /* awaitsCleanup= */ true, /* isRetriable= */ false, List.of());
        if (engine.orElseThrow().await(failure).kind() == Reply.Kind.ABORTED) {
            throw new RunFailedException();
        }
    }

    /** Returns the failure with which the interpreter ends. */
    Progress.Failure createFinalFailure() {
        return createFailure(drain(failures), /* awaitsCleanup= */ false, /* isRetriable= */ false, List.of());
    }

    private Progress.Failure createFailure(
            List<Problem> causes, boolean awaitsCleanup, boolean isRetriable, List<StepWriter.Written> unfinished) {
        var problems = new ArrayList<>(causes);
        problems.addAll(takeNewProblems());
        var notRun = new ArrayList<>(unfinished);
        notRun.addAll(writer.listSteps());
        return new Progress.Failure(
                problems,
                drain(verdicts),
                awaitsCleanup,
                isRetriable,
                dueHandlers.list(notRun),
                drain(failedHosts).stream().findFirst());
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
