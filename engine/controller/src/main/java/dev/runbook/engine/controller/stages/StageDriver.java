package dev.runbook.engine.controller.stages;

import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.controller.caller.RunListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.context.EngineContext;
import dev.runbook.engine.controller.facts.HostFactGatherer;
import dev.runbook.engine.controller.finallysection.FinallySectionPlanner;
import dev.runbook.engine.controller.runs.ReplayException;
import dev.runbook.engine.controller.runs.ResumeOptions;
import dev.runbook.engine.controller.runs.RunSecrets;
import dev.runbook.engine.controller.stages.StagePlanner.RejectedStageException;
import dev.runbook.engine.controller.store.HiddenText;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.interpreter.Interpreter;
import dev.runbook.engine.interpreter.stage.Forecast;
import dev.runbook.engine.interpreter.stage.InheritedHandlers;
import dev.runbook.engine.interpreter.stage.Progress;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.inventory.SecretResolver;
import dev.runbook.engine.runtime.execute.RunCancellationSignal;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.SessionCheck;
import dev.runbook.engine.runtime.execute.StageResults;
import dev.runbook.engine.runtime.execute.StageSource;
import dev.runbook.engine.runtime.journal.FailureReport;
import dev.runbook.engine.runtime.journal.RollbackObstacle;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.SupplementaryPlanData;
import dev.runbook.engine.runtime.journal.TaskRecord;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.engine.runtime.plan.StageContext;
import dev.runbook.engine.runtime.plan.StageLayout;
import dev.runbook.engine.runtime.planfile.SavedEvaluation;
import dev.runbook.engine.transport.LocalFileReader;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the interpreter to the executor. Gives the interpreter the results of each stage, and plans the next stage. */
public final class StageDriver implements StageSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StageDriver.class);
    static final String SOURCES = "sources";

    private final EngineContext engine;
    private final RunbookLoadRequest request;
    private final RunbookLoadResult.LoadedRunbook loaded;
    private final Map<String, String> factsAtLoad;

    private final LaterStageFacts laterFacts;
    private final PlaybookHostReader reader;
    private final Set<Problem> reportedWarnings = new HashSet<>();
    private RunIdentity run;
    private ResultsFile results;
    private FirstStageReader firstReader;
    private Forecast forecast = Forecast.NONE;
    private Optional<FirstStage> first = Optional.empty();
    private boolean hasWaited;
    private final InheritedHandlers inherited;
    private ResumeOptions options;

    /** Present for the run of a saved plan, whose driver only repeats reads. */
    private Optional<RunSources> savedSources = Optional.empty();

    /** Whether this process has run the tasks. A rollback must not take the changes of others for those of the run. */
    private boolean goesForward;

    private Optional<PlanChange> changeDuringWait = Optional.empty();
    private Evaluation evaluation;
    private NodeSet fleet = new NodeSet(new LinkedHashMap<>());
    private Consumer<List<Problem>> warnings = _ -> {};
    private Secrets secrets;
    private SupplementaryPlanData supplement = SupplementaryPlanData.NONE;

    /** The correction with which a stopped run continues, until its first stage has been planned. */
    private Optional<Correction> pendingCorrection = Optional.empty();

    public StageDriver(
            EngineContext engine,
            RunbookLoadRequest request,
            RunbookLoadResult.LoadedRunbook loaded,
            RunIdentity run,
            HostFactGatherer facts,
            boolean allowsCommands,
            ResultsFile results,
            InheritedHandlers inherited) {
        this.inherited = inherited;
        options = new ResumeOptions(
                run.id(),
                List.of(),
                List.of(),
                SuggestedCommand.apply(request.runbook().toString()));
        this.engine = engine;
        this.request = request;
        this.loaded = loaded;
        this.run = run;
        this.results = results;
        laterFacts = new LaterStageFacts(engine, loaded);
        factsAtLoad = facts.copyOutputs();
        secrets = Secrets.of(loaded.inputs());
        reader = new PlaybookHostReader(
                Optional.of(engine.connector()),
                facts,
                new SecretResolver(loaded.inventory(), secrets),
                allowsCommands);
        firstReader = new FirstStageReader(reader, Answers.ofConstants(Map.of()));
        firstReader.setInFirstStage(false);
        evaluation = createEvaluation(Optional.empty());
    }

    /** See {@link Interpreter#setTaskListener}. */
    public void setTaskListener(IntConsumer listener) {
        evaluation.setTaskListener(listener);
    }

    private Evaluation createEvaluation(Optional<Correction.Header> correction) {
        return new Evaluation(
                new Interpreter(
                        engine.catalog(),
                        request,
                        loaded,
                        new RecordingHostReader(firstReader, results),
                        run,
                        inherited),
                results,
                correction);
    }

    void setSavedSources(RunSources saved) {
        savedSources = Optional.of(saved);
    }

    void rewindTo(RunState state) {
        evaluation.close();
        results.replayUpTo(state.resultsLength());
        int start = Correction.findHeader(results, state.resultsLength());
        results.skipTo(start + 1);
        evaluation = createEvaluation(results.read(start, Correction.KEY, Correction.Header.class));
        evaluation.replay(state.plan().orElseThrow());
    }

    /** Starts the interpreter of a corrected playbook before the operator has confirmed it. */
    Evaluation startPreview(Correction.Header correction, NodeSet connections) {
        fleet = connections;
        evaluation = createEvaluation(Optional.of(correction));
        var _ = evaluation.start();
        return evaluation;
    }

    /** Plans the stage at which {@link #startPreview} has stopped. Throws {@link ReplayException} if that fails. */
    Plan planPreview(Progress.Stage stage, RunState state) {
        var plan = state.plan().orElseThrow();
        evaluation.skipTo(plan.steps().size(), plan);
        try {
            return planStage(stage, RollbackObstacle.find(state).isPresent(), Set.of())
                    .plan();
        } catch (RejectedStageException e) {
            throw new ReplayException(secrets().mask(StopCauses.describeFirstError(e.problems)));
        } catch (UsageException e) {
            throw new ReplayException(String.valueOf(e.getMessage()));
        }
    }

    RunSources describeSources(Collection<Path> sourceFiles, Map<String, String> taskNames) {
        return RunSources.of(run, request, loaded, sourceFiles, factsAtLoad, taskNames, inherited);
    }

    void setPendingCorrection(Correction correction) {
        pendingCorrection = Optional.of(correction);
        options = correction.options();
    }

    @Override
    public boolean hasCorrection() {
        return pendingCorrection.isPresent();
    }

    /** Nothing is journaled unless the corrected playbook has a stage, so the run can still continue without the correction. */
    private Answer startCorrection(Correction correction, RunState state, StageResults ended) {
        evaluation = createEvaluation(Optional.of(correction.record(results, state, ended)));
        var answer = planOrFail(Correction.requireStage(evaluation.start()), state, ended);
        if (answer instanceof Failure(var cause, var _)) {
            return new Unavailable(
                    cause.orElse(null) instanceof StopCause.TaskFailed failed
                            ? failed.describe()
                            : "the corrected playbook cannot be planned");
        }
        pendingCorrection = Optional.empty();
        return answer;
    }

    /** Evaluates the tasks of the first stage. */
    public Progress start() {
        firstReader.setInFirstStage(true);
        return evaluation.start();
    }

    public Forecast forecast() {
        forecast = evaluation.forecast(firstReader.forForecast());
        return forecast;
    }

    /** Returns the planner of the {@code finally} section, with the values that the tasks have supplied so far. */
    public FinallySectionPlanner createFinallyPlanner(ControllerFileAccess files) {
        return new FinallySectionPlanner(
                loaded, run, files, evaluation.readFinallyVariables(), forecast.finallyVariables());
    }

    /** Hands the connections of the first reads back to the connection pool, from which the plan and its run take them. */
    public void releaseConnections() {
        reader.close();
    }

    /** Returns the secret inputs, and the secrets that the stages so far have named. */
    public Secrets secrets() {
        return secrets.with(evaluation.secrets());
    }

    /** Records the plan of the first stage, and the state of the files that the operator is about to confirm. */
    public void acceptFirstStage(
            Progress.Stage stage, StagePlanner.PlannedStage planned, List<LocalFileReader.Digest> files) {
        run = planned.plan().run();
        recordFirstStage(stage, planned, files);
        reportedWarnings.addAll(planned.plan().warnings());
        laterFacts.rememberLogins(planned.plan().facts());
    }

    private void recordFirstStage(
            Progress.Stage stage, StagePlanner.PlannedStage planned, List<LocalFileReader.Digest> uploads) {
        var sourceFiles = new ArrayList<>(stage.runbook().runbook().includedFiles());
        sourceFiles.addAll(forecast.sources());
        var sources = describeSources(sourceFiles, FirstStage.listTaskNames(forecast));
        first = Optional.of(new FirstStage(stage, forecast, planned, uploads, sources, firstReader));
        evaluation.recordPlan(stage, planned);
    }

    /** See {@link FirstStage#save}. */
    public SavedEvaluation saveEvaluation() {
        return first.orElseThrow().save(request, loaded, factsAtLoad);
    }

    /** Makes {@link #begin} repeat the reads of the first stage. */
    public void noteWait() {
        hasWaited = true;
    }

    /** Returns what {@link #begin} has found. The run must not start after such a change. */
    public Optional<PlanChange> findChangeDuringWait() {
        return changeDuringWait;
    }

    /** Repeats the reads of the first stage, and compares the decisions. Removes the secrets from the nodes. */
    public Optional<PlanChange> findChange() {
        if (hasUnreadableSource()) {
            return compareReads();
        }
        try (var now = evaluateAgain()) {
            return first.orElseThrow().findChange(now, evaluation.secrets());
        }
    }

    /** Without the sources, every difference counts. */
    private Optional<PlanChange> compareReads() {
        createReevaluation().removeMasks();
        return firstReader
                        .readAgain()
                        .retainDifferencesFrom(firstReader.answers())
                        .hasReads()
                ? Optional.of(new PlanChange("localhost", "a value that the tasks have read has changed"))
                : Optional.empty();
    }

    private Reevaluation createReevaluation() {
        return new Reevaluation(engine.catalog(), request, loaded, run, reader, fleet, inherited);
    }

    private Reevaluation.Result evaluateAgain() {
        return createReevaluation()
                .evaluate(Answers.ofConstants(firstReader.answers().constants()));
    }

    /** If the decisions still hold, continues with the new evaluation, so that the later stages use the new values. */
    private void repeatReads() {
        if (hasUnreadableSource()) {
            changeDuringWait = compareReads();
            return;
        }
        var now = evaluateAgain();
        changeDuringWait = first.orElseThrow().findChange(now, evaluation.secrets());
        if (changeDuringWait.isPresent()) {
            now.close();
            return;
        }
        evaluation.close();
        evaluation = now.evaluation();
        results = now.results();
        firstReader = now.reader();
        forecast = now.forecast();
        recordFirstStage(
                now.stage(), first.orElseThrow().planned(), first.orElseThrow().uploads());
    }

    public void setResumeOptions(ResumeOptions given) {
        options = given;
    }

    private boolean canRepeatReads() {
        return !fleet.isSimulated() && !hasUnreadableSource();
    }

    private boolean hasUnreadableSource() {
        return first.isPresent() && first.get().sources().hasUnreadableFile();
    }

    private ReadGuard createReadGuard() {
        return new ReadGuard(engine.store(), createReevaluation(), firstReader, savedSources);
    }

    /** See {@link ReadGuard#observeStop}. */
    public void observeStop(RunOutcome outcome) {
        if (goesForward && canRepeatReads()) {
            createReadGuard().observeStop(outcome);
        }
    }

    @Override
    public List<RunOutcome.UnresolvedAction> findChangedDecisions(RunState state) {
        goesForward = true;
        Runnable restoreSecrets =
                () -> new RunSecrets(state.plan().orElseThrow(), supplement).distribute(secrets(), fleet);
        try {
            return createReadGuard()
                    .check(
                            state,
                            pendingCorrection,
                            pendingCorrection.map(Correction::listReads).orElseGet(results::listReads),
                            options,
                            restoreSecrets)
                    .stream()
                    .map(change -> new RunOutcome.UnresolvedAction(
                            change.host(),
                            "resume",
                            "confirm that the remaining tasks are up to date",
                            secrets().mask(change.description())))
                    .toList();
        } finally {
            restoreSecrets.run();
        }
    }

    /** Makes the driver use the connections and the secrets of the run that is about to execute. */
    public void attach(
            NodeSet connections,
            RunEvent.RunInvocation call,
            Secrets known,
            RunCancellationSignal interrupt,
            RunListener listener) {
        fleet = connections;
        secrets = secrets.with(known);
        supplement = call.supplementaryPlanDataOrEmpty();
        warnings = listener::onWarnings;
        reader.attach(connections, interrupt, listener);
    }

    /** Creates the results file in the directory of the run, and returns the first stage for the executor. */
    public NextStage begin(Plan plan) throws IOException {
        if (hasWaited && !fleet.isSimulated()) {
            try {
                repeatReads();
            } catch (PlaybookHostReader.UnreadableHostException e) {
                changeDuringWait = Reevaluation.describeError(e.problems);
            }
        }
        firstReader.setInFirstStage(false);
        results.create(
                engine.store().resultsPath(run.id()),
                SOURCES,
                first.orElseThrow().sources());
        goesForward = true;
        if (!firstReader.answers().reads().isEmpty() && canRepeatReads()) {
            createReadGuard().recordStart();
        }
        return toNextStage((Progress.Stage) evaluation.progress(), plan);
    }

    @Override
    public Answer continueAfter(RunState state, StageResults ended) {
        return answer(
                state,
                () -> hasCorrection()
                        ? startCorrection(pendingCorrection.orElseThrow(), state, ended)
                        : judge(state, ended));
    }

    @Override
    public void setPauseListener(Runnable listener) {
        reader.setPauseListener(listener);
    }

    @Override
    public Answer beginCleanup(RunState state, Set<String> unavailableHosts) {
        return answer(
                state,
                () -> planOrFail(
                        evaluation.advance(
                                RollbackObstacle.find(state).isPresent() ? StageOutcome.STOPPING : StageOutcome.EMPTY),
                        state,
                        new StageResults(Map.of(), Optional.empty(), unavailableHosts)));
    }

    private Answer answer(RunState state, Supplier<Answer> work) {
        var plan = state.plan().orElseThrow();
        try {
            if (!hasCorrection() && results.position() != state.resultsLength()) {
                // The executor has discarded the previous answer.
                rewindTo(state);
            }
            var answer = work.get();
            if (answer instanceof NextStage next && !secrets().values().isEmpty()) {
                plan = plan.append(RunSecrets.of(next.plan(), supplement).plan());
            }
            return answer;
        } catch (ReplayException e) {
            return new Unavailable(String.valueOf(e.getMessage()));
        } catch (PlaybookHostReader.UnreadableHostException e) {
            return new Unavailable(StopCauses.describeFirstError(e.problems));
        } catch (UncheckedIOException e) {
            return new Unavailable(
                    "cannot store the results in " + engine.store().resultsPath(run.id()) + ": "
                            + Objects.requireNonNull(e.getCause()).getMessage());
        } catch (RuntimeException e) {
            // A bug in a plugin or in the interpreter would otherwise end every attempt to roll the run back.
            LOG.debug("cannot prepare the next stage", e);
            return new Unavailable("internal error (" + e.getClass().getSimpleName()
                    + ") while preparing the next stage; the diagnostic log has the details");
        } finally {
            // A read of the interpreter replaces the secrets of its host, and a rollback needs those of every stage.
            if (!secrets().values().isEmpty()) {
                new RunSecrets(plan, supplement).distribute(secrets(), fleet);
            }
        }
    }

    private Answer judge(RunState state, StageResults ended) {
        var stored = evaluation.findStoredResults();
        var entries = new ArrayList<StageOutcome.Entry>();
        var lost = new TreeMap<Integer, Set<String>>();
        if (!ended.unavailableHosts().isEmpty() && ended.failure().isEmpty()) {
            StageOutcome.addResultsOfUnavailableHosts(
                    ((Progress.Stage) evaluation.progress()).runbook(), ended.unavailableHosts(), entries);
        }
        for (var placement : evaluation.newestPlacements()) {
            var result = StageOutcome.findResult(placement, state, ended);
            boolean isLost = StageOutcome.isOutputLost(placement, state.plan().orElseThrow(), ended);
            if (isLost && fleet.isSimulated()) {
                result = result.map(known -> StageOutcome.assumeEmptyOutput(
                        known, placement, state.plan().orElseThrow()));
                reportNewWarnings(List.of(Problem.onCommandLine(
                                "simulated-output",
                                "a simulated command has no output, so the tasks that use its result can differ from a real run",
                                "")
                        .asWarning()));
            } else if (isLost) {
                result = Optional.ofNullable(stored.get(placement.source()));
                if (result.isEmpty()) {
                    lost.computeIfAbsent(placement.step(), _ -> new TreeSet<>()).add(placement.executingHost());
                }
            }
            result.ifPresent(known -> entries.add(new StageOutcome.Entry(placement.source(), known)));
        }
        if (!lost.isEmpty() && ended.failure().isEmpty()) {
            return new LostResults(lost);
        }
        var failed = state.isStopped() || ended.failure().isPresent() ? ended : addPlanningFailure(state, ended);
        var kind = failed.failure().isPresent() ? StageOutcome.Kind.ABORTED : StageOutcome.Kind.FINISHED;
        var outcome = state.isStopped()
                ? new StageOutcome(
                        StageOutcome.Kind.RETRY, entries, state.failures().dueHandlers())
                : new StageOutcome(kind, entries);
        try {
            var progress = evaluation.advance(outcome);
            var answer = planOrFail(progress, state, failed);
            return answer instanceof Failure(var _, var report) && !failed.equals(ended)
                    ? new Failure(failed.failure(), report)
                    : answer;
        } catch (PlaybookHostReader.UnreadableHostException e) {
            if (state.isStopped()) {
                throw e;
            }
            // The exception has ended the interpreter, but the other hosts still need their `always` sections.
            rewindTo(state);
            var progress = evaluation.advance(new StageOutcome(StageOutcome.Kind.ABORTED, entries));
            return toFailure((Progress.Failure) progress, e.problems, state, ended);
        }
    }

    /** Returns the results with the failure of the task that could not be planned, if the stage has ended with one. */
    private StageResults addPlanningFailure(RunState state, StageResults ended) {
        var unplanned = findUnplannedStep((Progress.Stage) evaluation.progress());
        if (unplanned.isEmpty()) {
            return ended;
        }
        var cause = new StopCause.ActionFailed(
                unplanned.get().step(),
                state.plan().orElseThrow().steps().get(unplanned.get().step()).name(),
                unplanned.get().executingHost(),
                "plan the step",
                OperationFailure.of(secrets().mask(unplanned.get().failure().orElseThrow())));
        return new StageResults(ended.actions(), Optional.of(cause), ended.unavailableHosts());
    }

    /** Returns a step of the newest stage that could not be planned, and whose failure the interpreter does not judge. */
    private Optional<StageLayout.Placement> findUnplannedStep(Progress.Stage stage) {
        for (var placement : evaluation.newestPlacements()) {
            if (placement.failure().isPresent()
                    && !stage.judgedSteps().contains(placement.source().step())) {
                return Optional.of(placement);
            }
        }
        return Optional.empty();
    }

    private Answer planOrFail(Progress progress, RunState state, StageResults ended) {
        if (progress instanceof Progress.Failure failure) {
            return toFailure(failure, failure.problems(), state, ended);
        }
        var stage = (Progress.Stage) progress;
        List<Problem> problems;
        try {
            var plan = state.plan().orElseThrow();
            evaluation.skipTo(plan.steps().size(), plan);
            requireNoConflicts(stage);
            boolean hasObstacle = !stage.isCleanup()
                    && RollbackObstacle.find(state, evaluation.peekVerdicts()).isPresent();
            var planned = planStage(stage, hasObstacle, ended.unavailableHosts());
            evaluation.recordPlan(stage, planned);
            reportNewWarnings(planned.plan().warnings());

            return toNextStage(stage, moveHiddenText(planned.plan()));
        } catch (RejectedStageException e) {
            problems = e.problems;
        } catch (UsageException e) {
            problems = List.of(Problem.onCommandLine("usage-error", String.valueOf(e.getMessage()), ""));
        }
        return toFailure((Progress.Failure) evaluation.advance(StageOutcome.NOT_PLANNED), problems, state, ended);
    }

    /** The preview of a correction could only assume the results on which a finished task may depend. */
    private void requireNoConflicts(Progress.Stage stage) throws RejectedStageException {
        if (stage.isCleanup()) {
            return;
        }
        var conflicts = evaluation.finishedWork().describeConflicts(stage.isLast());
        if (conflicts.isPresent()) {
            throw new RejectedStageException(
                    List.of(
                            Problem.onCommandLine(
                                    "stopped-run",
                                    conflicts.get(),
                                    "take back that change and resume, or apply the playbook again if its commands are safe to repeat")));
        }
        var risks = evaluation.finishedWork().describeRisks(options);
        if (risks.isPresent()) {
            throw new RejectedStageException(List.of(risks.get()));
        }
    }

    private Plan moveHiddenText(Plan plan) {
        try {
            var hidden = HiddenText.load(engine.store(), run.id());
            var journaled = hidden.moveOutOf(plan);
            secrets = secrets.with(hidden.toSecrets());
            return journaled;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private StagePlanner.PlannedStage planStage(Progress.Stage stage, boolean hasObstacle, Set<String> unavailable)
            throws RejectedStageException, UsageException {
        var steps = stage.runbook();
        // An earlier stage may have written files on the controller, so nothing that was read from them is reused.
        var files = new LocalFileReader(
                request.environment().remote(), request.environment().workingDirectory());
        var resolver = new SecretResolver(loaded.inventory(), secrets());
        var planned = new StagePlanner(engine, fleet, run, files, resolver, Planner.ProgressListener.NONE)
                .plan(
                        steps,
                        StageContext.of(evaluation.earlierStages(), hasObstacle, stage),
                        laterFacts.gather(steps, fleet, unavailable),
                        List.of());
        var names = new ArrayList<>(
                RunSecrets.of(planned.plan(), SupplementaryPlanData.NONE).listSecretNames());
        RunSecrets.findMatchedSecrets(planned.plan().facts())
                .ifPresent(byHost -> byHost.values().forEach(names::addAll));
        var problems = new ArrayList<>(new SessionCheck(fleet).findRefusals(planned.plan()));
        secrets = resolver.resolve(names, problems::add);
        if (!problems.isEmpty()) {
            throw new RejectedStageException(problems);
        }
        LOG.debug(
                "planned stage {} with {} steps",
                stage.number(),
                planned.plan().steps().size());
        return planned;
    }

    private void reportNewWarnings(List<Problem> problems) {
        var unreported = new ArrayList<Problem>();
        for (var problem : problems) {
            if (!problem.isError() && reportedWarnings.add(problem)) {
                unreported.add(problem.withSummary(secrets().mask(problem.summary())));
            }
        }
        if (!unreported.isEmpty()) {
            warnings.accept(unreported);
        }
    }

    private NextStage toNextStage(Progress.Stage stage, Plan plan) {
        var judged = new HashSet<Integer>();
        for (var placement : evaluation.newestPlacements()) {
            if (stage.judgedSteps().contains(placement.source().step())) {
                judged.add(placement.step());
            }
        }
        return new NextStage(
                plan,
                stage.isLast() && findUnplannedStep(stage).isEmpty(),
                judged,
                stage.awaitsCleanup(),
                evaluation.takeVerdicts(),
                results.sync(),
                takeTasks(/* isPlanned= */ true));
    }

    /** Returns the tasks of the planned stage. Returns empty for a runbook, whose output lists its steps. */
    public Optional<List<TaskRecord>> listTasks() {
        return listTasks(/* isPlanned= */ true);
    }

    private Optional<List<TaskRecord>> takeTasks(boolean isPlanned) {
        var tasks = listTasks(isPlanned);
        evaluation.tasks().skipRecordedTasks();
        return tasks;
    }

    private Optional<List<TaskRecord>> listTasks(boolean isPlanned) {
        return loaded.runbook().play().isPresent()
                ? Optional.empty()
                : Optional.of(evaluation.tasks().list(isPlanned, secrets()));
    }

    private Failure toFailure(Progress.Failure failure, List<Problem> problems, RunState state, StageResults ended) {
        reportNewWarnings(problems);
        var verdicts = evaluation.takeVerdicts();
        Optional<StopCause> cause = Optional.empty();
        if (ended.failure().isEmpty()) {
            cause = StopCauses.findFailedAction(verdicts, problems, state, ended, secrets())
                    .or(() -> StopCauses.fromFirstError(problems)
                            .map(found -> new StopCause.TaskFailed(
                                    found.location(),
                                    found.host().or(failure::host),
                                    secrets().mask(found.reason()))));
        }
        var dueHandlers = new LinkedHashMap<String, List<String>>();
        failure.dueHandlers()
                .forEach((handler, hosts) -> dueHandlers.put(secrets().mask(handler), hosts));
        return new Failure(
                cause,
                new FailureReport(
                        verdicts,
                        results.sync(),
                        failure.awaitsCleanup(),
                        failure.isRetriable(),
                        dueHandlers,
                        takeTasks(/* isPlanned= */ false)));
    }

    @Override
    public void close() {
        var file = results;
        try (file;
                reader) {
            evaluation.close();
        }
    }
}
