package dev.runbook.engine.interpreter.stage;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SecretText;
import dev.runbook.engine.interpreter.model.ForecastLimits;
import dev.runbook.engine.interpreter.model.ProblemLog;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.expression.Value;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.nio.file.Path;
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
public final class Stages {
    /** Executes a stage or records a failure, and blocks until the interpreter has to continue. */
    public interface Engine {
        Reply await(Progress progress);

        /** Receives the source of the values for the {@code finally} section. It may be read while the interpreter waits. */
        default void acceptFinallyVariables(Supplier<FinallyValues> values) {}
    }

    /** The variables that the steps under {@code finally} use. */
    public interface FinallySection {
        /** Ends stages until the values are known, and returns the names that tasks have defined. */
        Set<String> await();

        /** Returns the values that are known. */
        FinallyValues read();
    }

    /** The engine's answer. Unless a stage has finished, there are results only for the steps that have run. */
    public record Reply(Kind kind, Map<StepResult.Key, StepResult> results, Map<String, List<String>> dueHandlers) {
        public enum Kind {
            /** The stage has finished, or the tasks of {@code always} must run after a failure. */
            FINISHED,
            /** The same after a failure, if the run will then stop instead of rolling back. */
            STOPPING,
            /** The stage could not be planned or finished. */
            ABORTED,
            /** The operator has resumed the run after a failure. */
            RETRY
        }
    }

    /** The parts of the interpreter that take part in the end of a stage. */
    public interface Participants {
        /** Reports the problems that must keep the pending steps from running. */
        void checkBeforeStage();

        /** Forgets what has been read from the hosts and the controller, where steps with the given destinations run. */
        void forgetReads(List<Path> destinations);

        RunbookLoadResult.LoadedRunbook createRunbook(List<Step> steps, List<Problem> warnings);
    }

    /** Unwinds the interpreter after a failure that nothing handles. Only {@code always} sections still run. */
    public static final class RunFailedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** Ends a preview that would have to wait. Unlike a missing value, nothing within an evaluation catches it. */
    private static final class PreviewEndedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        PreviewEndedException() {
            super(null, null, false, false);
        }
    }

    /** A read that belongs after the given number of pending steps. It is needed only if another stage follows. */
    private record PostponedRead(int position, Progress.Boundary boundary, Runnable read) {}

    private final DueHandlers dueHandlers;
    private final PipeLookupSteps pipeSteps;
    private final TaskLog tasks = new TaskLog();
    private final ForecastLimits limits = new ForecastLimits();
    private final ProblemLog problems;
    private final Participants participants;
    private final StepWriter writer;
    private final Optional<Engine> engine;
    private final List<PostponedRead> postponedReads = new ArrayList<>();
    private final List<Verdict> verdicts = new ArrayList<>();
    private final List<Problem> failures = new ArrayList<>();
    private final List<String> failedHosts = new ArrayList<>();

    private final Map<String, String> secretNames = new HashMap<>();
    private final Map<String, String> newSecrets = new HashMap<>();
    private final List<Step> forecastSteps = new ArrayList<>();
    private final Map<Integer, Progress.Boundary> boundaries = new TreeMap<>();

    /** The number of enclosing blocks whose {@code always} section has not begun. */
    private int openBlocks;

    private boolean isInAlways;

    /** Whether the engine knows of a failure, and waits for the first cleanup stage. */
    private boolean isUnwinding;

    /** Whether the current play has {@code force_handlers}. */
    private boolean forcesHandlers;

    private boolean isStopping;
    private int endedStages;
    private boolean isCleanup;
    private boolean isInPreview;
    private Optional<FinallySection> finallySection = Optional.empty();

    public Stages(
            StepWriter writer, Optional<Engine> engine, Participants participants, Set<Problem> announcedDifferences) {
        problems = new ProblemLog(limits, announcedDifferences);
        this.participants = participants;
        this.writer = writer;
        this.engine = engine;
        dueHandlers = new DueHandlers(writer);
        pipeSteps = new PipeLookupSteps(writer);
    }

    public void setFinallySection(FinallySection section) {
        finallySection = Optional.of(section);
        engine.ifPresent(receiver -> receiver.acceptFinallyVariables(section::read));
    }

    /** The interpreter gets no results after the last stage, so the {@code finally} section needs its values before. */
    private Set<String> awaitFinallyVariables() {
        return problems.hasErrors()
                ? Set.of()
                : finallySection.map(FinallySection::await).orElse(Set.of());
    }

    public StepWriter writer() {
        return writer;
    }

    public DueHandlers dueHandlers() {
        return dueHandlers;
    }

    public TaskLog tasks() {
        return tasks;
    }

    public ProblemLog problems() {
        return problems;
    }

    public ForecastLimits limits() {
        return limits;
    }

    public boolean isForecast() {
        return engine.isEmpty();
    }

    public boolean isFirstStage() {
        return endedStages == 0;
    }

    /** Returns whether the engine has begun to change hosts. */
    public boolean hasStarted() {
        return !isForecast() && !isFirstStage();
    }

    /** Returns whether the hosts are now in the state that the steps of the earlier stages leave. */
    public boolean isUpToDate() {
        return !isForecast() || isFirstStage();
    }

    public boolean isCleanup() {
        return isCleanup;
    }

    /**
     * Runs an evaluation that has no side effects, and ends the stage first if the evaluation needs that.
     *
     * @throws MissingValueException only in a forecast
     */
    public <T> T evaluate(Task task, Supplier<T> evaluation) {
        return resolve(task, () -> Value.of(evaluation)).get();
    }

    /** Repeats an evaluation that has no side effects, and ends a stage each time, until its value is not pending. */
    public <T> Value<T> resolve(Task task, Supplier<Value<T>> evaluation) {
        var value = evaluation.get();
        while (value instanceof Value.Pending<T>(var subject, var privacy)) {
            endPreview();
            if (writer.countSteps() == 0) {
                // The value comes from an earlier item of the same task.
                writer.flush();
            }
            if (writer.countSteps() == 0 && isFirstStage()) {
                // The value waits only for the confirmation, which covers the first stage.
                writer.addEmptyStep("Start the run", task);
            }
            if (writer.countSteps() == 0) {
                throw new IllegalStateException("no pending step supplies " + subject);
            }
            var steps =
                    writer.listSteps().stream().map(StepWriter.Written::step).toList();
            var inputs = participants.createRunbook(steps, List.of()).inputs();
            endAfter(StageSplit.countStepsToRun(steps, inputs), Progress.Boundary.of(task, "needs " + subject));
            // A scope may have cached a private variable, which the next attempt then does not read again.
            value = evaluation.get().derivedFrom(privacy);
        }
        return value;
    }

    /**
     * Tries an evaluation before its turn. Returns empty if the evaluation fails, or would have to wait for a stage or for
     * a read. The evaluation must have no side effects, because it is repeated when its turn comes.
     */
    public <T> Optional<T> preview(Supplier<T> evaluation) {
        isInPreview = true;
        try {
            return Value.of(evaluation) instanceof Value.Known<T> known ? Optional.of(known.value()) : Optional.empty();
        } catch (PreviewEndedException | IllegalArgumentException _) {
            // The evaluation reports its own error when its turn comes.
            return Optional.empty();
        } finally {
            isInPreview = false;
        }
    }

    boolean isInPreview() {
        return isInPreview;
    }

    /** Ends the current preview, if there is one. */
    void endPreview() {
        if (isInPreview) {
            throw new PreviewEndedException();
        }
    }

    /** See {@link PipeLookupSteps#addIfNeeded}. An evaluation may call this method, because a repetition adds nothing. */
    public void announcePipeLookup(Task task, String host, StepWriter.Effects effects) {
        endPreview();
        pipeSteps.addIfNeeded(task, host, effects);
    }

    /** Postpones a read until the stage ends, and then performs it after exactly the steps that are pending now. */
    void postponeRead(Progress.Boundary boundary, Runnable read) {
        postponedReads.add(new PostponedRead(writer.hasPendingChanges() ? writer.countSteps() : 0, boundary, read));
    }

    /** Runs the pending steps, if there are any. */
    public void end(Progress.Boundary boundary) {
        endAfter(writer.countSteps(), boundary);
    }

    private void endAfter(int count, Progress.Boundary boundary) {
        int remaining = writer.countSteps() - count;
        int done = 0;
        while (!postponedReads.isEmpty() && postponedReads.getFirst().position() <= count) {
            var next = postponedReads.getFirst();
            execute(next.position() - done, next.boundary());
            done = next.position();
            postponedReads.removeFirst().read().run();
        }
        postponedReads.replaceAll(later -> new PostponedRead(later.position() - count, later.boundary(), later.read()));
        execute(writer.countSteps() - remaining, boundary);
    }

    private void execute(int count, Progress.Boundary boundary) {
        if (count == 0) {
            return;
        }
        participants.checkBeforeStage();
        if (!isForecast() && problems.hasNewErrors()) {
            throw new RunFailedException();
        }
        participants.forgetReads(writer.listPendingControllerPaths());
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
    public boolean offerRetry() {
        return hasStarted() && offerRetry(drain(failures), List.of()).isPresent();
    }

    /** Waits at a failure. Returns the results of the failed stage if the operator resumes the run from here. */
    private Optional<Map<StepResult.Key, StepResult>> offerRetry(
            List<Problem> causes, List<StepWriter.Written> unfinished) {
        if (isCleanup) {
            return Optional.empty();
        }
        var failure = createFailure(
                causes, awaitsCleanup() || hasForcedHandlers(unfinished), /* isRetriable= */ true, unfinished);
        var reply = engine.orElseThrow().await(failure);
        isStopping = reply.kind() == Reply.Kind.STOPPING;
        isUnwinding = isStopping || reply.kind() == Reply.Kind.FINISHED;
        if (reply.kind() != Reply.Kind.RETRY) {
            return Optional.empty();
        }
        dueHandlers.adoptFromCleanup(failure.dueHandlers(), reply.dueHandlers());
        // The operator may have fixed a file on the controller, so it must be read again.
        participants.forgetReads(List.of());
        return Optional.of(reply.results());
    }

    private boolean awaitsCleanup() {
        return openBlocks > 0 || isInAlways;
    }

    private boolean hasForcedHandlers(List<StepWriter.Written> unfinished) {
        return forcesHandlers && !listDueHandlers(unfinished).isEmpty();
    }

    private Map<String, List<String>> listDueHandlers(List<StepWriter.Written> unfinished) {
        var notRun = new ArrayList<>(unfinished);
        notRun.addAll(writer.listSteps());
        return dueHandlers.list(notRun);
    }

    public void setForcesHandlers(boolean value) {
        forcesHandlers = value;
    }

    /**
     * Begins the cleanup for the forced handlers after a failure, and returns whether they must run. A run that rolls back omits
     * them, because they would activate the changes that it takes back.
     */
    public boolean beginForcedHandlers() {
        if (!hasStarted() || (!isCleanup && !isUnwinding && !hasForcedHandlers(List.of()))) {
            return false;
        }
        discardPendingSteps();
        if (!isCleanup) {
            beginCleanup();
        }
        return isStopping;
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
                // The forecast lists the differences of all stages together.
                participants.createRunbook(
                        steps,
                        isFirstStage() && boundary.isPresent()
                                ? problems.takeNew()
                                : problems.takeNewWithDifferences()),
                boundary,
                isCleanup,
                awaitsCleanup(),
                judged,
                drain(verdicts),
                tasks.takeForStage(steps),
                secrets,
                written.stream().flatMap(each -> each.parts().stream()).toList());
    }

    /** Hands over the last stage. Returns only with a failure, because a run that succeeds closes its interpreter. */
    public Progress.Failure finish() {
        var _ = awaitFinallyVariables();
        if (!problems.hasNewErrors()) {
            handOver(writer.take(writer.countSteps()), Optional.empty());
        }
        return createFinalFailure();
    }

    /** Ends a forecast that has used the given hosts and read the given files. */
    public Forecast finishForecast(List<InventoryHost> hosts, List<Path> sources) {
        var variables = awaitFinallyVariables();
        addToForecast(writer.take(writer.countSteps()));
        return new Forecast(
                forecastSteps, boundaries, hosts, problems.takeNewWithDifferences(), sources, false, variables);
    }

    public void addVerdict(Verdict verdict) {
        verdicts.add(verdict);
    }

    /** Returns text that a plan and a journal can store in place of a private value. */
    public SecretText nameSecret(String value) {
        var name = secretNames.get(value);
        if (name == null) {
            name = SecretText.DERIVED_PREFIX + (secretNames.size() + 1);
            secretNames.put(value, name);
            newSecrets.put(name, value);
        }
        return new SecretText(List.of(new SecretText.SecretTextPart(name, true)));
    }

    /** Begins the part of a block that its {@code always} section follows. */
    public void enterBlock(Progress.Boundary boundary) {
        end(boundary);
        openBlocks++;
    }

    public void leaveBlock() {
        openBlocks--;
    }

    public boolean isInBlockWithAlways() {
        return openBlocks > 0;
    }

    public boolean isInAlways() {
        return isInAlways;
    }

    public void setInAlways(boolean value) {
        isInAlways = value;
    }

    /**
     * Records a failure that nothing handles. Unlike a refusal, it lets the earlier tasks run. A failure that is certain
     * before the first change rejects the playbook.
     *
     * @return whether the interpreter continues only to find further problems
     */
    public boolean failRun(Problem problem, String host) {
        boolean mustRun = hasStarted() || isInBlockWithAlways();
        if (mustRun && !isForecast()) {
            failedHosts.add(host);
            failures.add(problem);
            return false;
        }
        problems.report(mustRun || limits.hasEstimates() ? problem.asWarning() : problem);
        // The run would not get past this task, so the forecast of the later tasks proves nothing.
        limits.noteEstimateIf(mustRun);
        return true;
    }

    public boolean hasFailures() {
        return !failures.isEmpty();
    }

    /** Drops the steps that a failure has overtaken. */
    public void discardPendingSteps() {
        writer.discardEntries();
        tasks.discardPendingTasks();
        dueHandlers.discardEventsAfter(writer.listSteps());
        deliver(writer.take(writer.countSteps()), Map.of());
        postponedReads.clear();
    }

    /** Tells the engine that tasks of {@code always} follow a failure. All later stages are cleanup stages. */
    public void beginCleanup() {
        if (!hasStarted()) {
            throw new RunFailedException();
        }
        isCleanup = true;
        pipeSteps.reset();
        if (isUnwinding) {
            isUnwinding = false;
            return;
        }
        var failure = createFailure(drain(failures), /* awaitsCleanup= */ true, /* isRetriable= */ false, List.of());
        var reply = engine.orElseThrow().await(failure).kind();
        isStopping |= reply == Reply.Kind.STOPPING;
        if (reply == Reply.Kind.ABORTED) {
            throw new RunFailedException();
        }
    }

    /** Returns the failure with which the interpreter ends. */
    public Progress.Failure createFinalFailure() {
        return createFailure(drain(failures), /* awaitsCleanup= */ false, /* isRetriable= */ false, List.of());
    }

    private Progress.Failure createFailure(
            List<Problem> causes, boolean awaitsCleanup, boolean isRetriable, List<StepWriter.Written> unfinished) {
        var all = new ArrayList<>(causes);
        all.addAll(problems.takeNew());
        return new Progress.Failure(
                all,
                drain(verdicts),
                tasks.takeForFailure(),
                awaitsCleanup,
                isRetriable,
                listDueHandlers(unfinished),
                drain(failedHosts).stream().findFirst());
    }

    private static <T> List<T> drain(List<T> list) {
        var taken = List.copyOf(list);
        list.clear();
        return taken;
    }
}
