package dev.runbook.engine.controller.stages;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.controller.caller.RunListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.context.EngineContext;
import dev.runbook.engine.controller.facts.HostFactGatherer;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.runs.RecordedArguments;
import dev.runbook.engine.controller.runs.ReplayException;
import dev.runbook.engine.controller.runs.ResumeOptions;
import dev.runbook.engine.controller.runs.RunSecrets;
import dev.runbook.engine.controller.store.HiddenText;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.interpreter.Interpreter;
import dev.runbook.engine.interpreter.stage.Forecast;
import dev.runbook.engine.interpreter.stage.HostReader;
import dev.runbook.engine.interpreter.stage.InheritedHandlers;
import dev.runbook.engine.interpreter.stage.Progress;
import dev.runbook.engine.interpreter.stage.StepResult;
import dev.runbook.engine.language.AllowedProblems;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition;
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
import dev.runbook.engine.runtime.journal.StepVerdict;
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
import java.nio.file.Files;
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
import tools.jackson.core.JacksonException;

/** Connects the interpreter to the executor. Gives the interpreter the results of each stage, and plans the next stage. */
public final class StageDriver implements StageSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StageDriver.class);
    static final String SOURCES = "sources";

    private final EngineContext engine;
    private final RunbookLoadRequest request;
    private final RunbookLoadResult.LoadedRunbook loaded;
    private final Map<String, String> factsAtLoad;

    private final PlaybookHostReader reader;
    private final Set<Problem> reportedWarnings = new HashSet<>();
    private RunIdentity run;
    private ResultsFile results;
    private FirstStageReader firstReader;
    private Forecast forecast = Forecast.NONE;
    private Optional<StagePlanner.PlannedStage> firstPlan = Optional.empty();
    private List<LocalFileReader.Digest> uploads = List.of();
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
    private Optional<RunSources> sources = Optional.empty();

    /** The correction with which a stopped run continues, until its first stage has been planned. */
    private Optional<Correction> pendingCorrection = Optional.empty();

    /** The facts that do not change while the connections are open. Empty until a stage has gathered them. */
    private Optional<Facts> logins = Optional.empty();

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

    /**
     * Brings a new interpreter to the point that the journal of a run records. Contacts no host.
     *
     * @param inventory provides the inventories and the passwords
     * @throws ReplayException if the results are missing or the sources have changed
     */
    public static StageDriver replay(EngineContext engine, PreviousRun run, RunbookLoadRequest inventory) {
        return replay(engine, run, inventory, _ -> {});
    }

    /** Also passes the paths of {@link HostReader#noteSource} to a listener. */
    static StageDriver replay(
            EngineContext engine, PreviousRun run, RunbookLoadRequest inventory, Consumer<Path> sourceListener) {
        var path = engine.store().resultsPath(run.runId());
        if (!Files.exists(path)) {
            throw new ReplayException("the results of the earlier tasks are not on this machine");
        }
        Runnable release = () -> {};
        try {
            var results = ResultsFile.open(path);
            release = results::close;
            results.setSourceListener(sourceListener);
            results.replayUpTo(run.state().resultsLength());
            var sources = Correction.readSources(
                    results, Correction.findHeader(results, run.state().resultsLength()));
            var request = sources.toRequest(inventory, run.secrets());
            var driver = new StageDriver(
                    engine,
                    request,
                    sources.load(engine.catalog(), request),
                    sources.run(),
                    new HostFactGatherer(),
                    false,
                    results,
                    sources.toInheritedHandlers());
            release = driver::close;
            driver.rewindTo(run.state());
            release = () -> {};
            return driver;
        } catch (IOException | UncheckedIOException e) {
            throw new ReplayException("cannot read " + path + ": " + e.getMessage());
        } catch (JacksonException e) {
            // The message of the parser may quote a secret.
            throw new ReplayException("another version of runbook has written " + path);
        } finally {
            release.run();
        }
    }

    /**
     * Returns a driver that repeats the reads of a saved plan. The run has one stage, and asks for no other.
     *
     * @throws ReplayException if the sources are missing or have changed
     */
    public static StageDriver reloadSavedPlan(EngineContext engine, PreviousRun run) {
        try {
            var sources = ReadGuard.readSources(engine.store(), run.runId())
                    .orElseThrow(() -> new ReplayException("this machine has no record of the tasks of the run"));
            var request = sources.toRequest(run.inventory(), run.secrets());
            var driver = new StageDriver(
                    engine,
                    request,
                    sources.load(engine.catalog(), request),
                    sources.run(),
                    new HostFactGatherer(),
                    false,
                    new ResultsFile(),
                    sources.toInheritedHandlers());
            driver.savedSources = Optional.of(sources);
            return driver;
        } catch (IOException | UncheckedIOException | JacksonException _) {
            throw new ReplayException("cannot read " + engine.store().readsPath(run.runId()));
        }
    }

    private void rewindTo(RunState state) {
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
        } catch (StagePlanner.RejectedStageException e) {
            throw new ReplayException(
                    secrets().mask(toCause(e.problems).orElseThrow().describe()));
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
        firstPlan = Optional.of(planned);
        uploads = files;
        recordFirstStage(stage);
        reportedWarnings.addAll(planned.plan().warnings());
        rememberLogins(planned.plan().facts());
    }

    private void recordFirstStage(Progress.Stage stage) {
        var sourceFiles = new ArrayList<>(stage.runbook().runbook().includedFiles());
        sourceFiles.addAll(forecast.sources());
        var taskNames = new TreeMap<String, String>();
        for (var step : forecast.steps()) {
            if (step.when().orElse(null) instanceof TaskCondition condition) {
                condition
                        .origin()
                        .ifPresent(origin ->
                                taskNames.put(Work.toTaskKey(origin.location(), origin.name()), origin.name()));
            }
        }
        sources = Optional.of(describeSources(sourceFiles, taskNames));
        evaluation.recordPlan(stage, firstPlan.orElseThrow());
    }

    /** Returns what a saved plan needs in order to repeat its reads. Any variable may be a secret, so only declared inputs are stored. */
    public SavedEvaluation saveEvaluation() {
        var origin = sources.orElseThrow();
        var given = origin.values().stream()
                .filter(value -> !value.equals(Interpreter.ESCALATION))
                .toList();
        var shown = RecordedArguments.of(request, loaded).listInputs();
        var arguments = given.stream()
                .filter(value -> value.text().startsWith("@")
                        ? !origin.hasUnreadableFile()
                        : shown.contains(value) || AllowedProblems.isForEngine(value, request.environment()))
                .map(RunbookLoadRequest.InputArgument::text)
                .toList();
        var constants = new TreeMap<>(firstReader.answers().constants());
        var environment = constants.keySet().stream()
                .filter(key -> key.startsWith(HostReader.ENVIRONMENT)
                        && !constants.getOrDefault(key, List.of()).isEmpty())
                .map(key -> key.substring(HostReader.ENVIRONMENT.length()))
                .toList();
        environment.forEach(name -> constants.remove(HostReader.ENVIRONMENT + name));
        return new SavedEvaluation(
                origin.workingDirectory(),
                origin.runbook(),
                arguments,
                arguments.size() < given.size(),
                environment,
                origin.unreachable(),
                constants,
                Decisions.of((Progress.Stage) evaluation.progress(), forecast, Optional.empty())
                        .all(),
                uploads,
                factsAtLoad,
                firstReader.hasUnstableRead());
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
        if (sources.orElseThrow().hasUnreadableFile()) {
            return compareReads();
        }
        try (var now = evaluateAgain()) {
            return findChange(now);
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

    private Optional<PlanChange> findChange(Reevaluation.Result now) {
        var first = (Progress.Stage) evaluation.progress();
        return now.findChangeFrom(
                        Decisions.of(
                                first,
                                forecast,
                                Optional.of(evaluation.secrets().values())),
                        /* includesSecrets= */ true)
                .or(() -> SavedDecisions.findChangedUpload(uploads))
                // A forecast does not show every effect of an edit.
                .or(() -> first.isLast()
                        ? Optional.empty()
                        : sources.orElseThrow()
                                .findEditedFile()
                                .map(file -> new PlanChange("localhost", file + " has changed")));
    }

    /** If the decisions still hold, continues with the new evaluation, so that the later stages use the new values. */
    private void repeatReads() {
        if (sources.orElseThrow().hasUnreadableFile()) {
            changeDuringWait = compareReads();
            return;
        }
        var now = evaluateAgain();
        changeDuringWait = findChange(now);
        if (changeDuringWait.isPresent()) {
            now.close();
            return;
        }
        evaluation.close();
        evaluation = now.evaluation();
        results = now.results();
        firstReader = now.reader();
        forecast = now.forecast();
        recordFirstStage(now.stage());
    }

    public void setResumeOptions(ResumeOptions given) {
        options = given;
    }

    private boolean canRepeatReads() {
        return !fleet.isSimulated()
                && sources.filter(RunSources::hasUnreadableFile).isEmpty();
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
    public NextStage begin(Plan first) throws IOException {
        if (hasWaited && !fleet.isSimulated()) {
            try {
                repeatReads();
            } catch (PlaybookHostReader.UnreadableHostException e) {
                changeDuringWait = Reevaluation.describeError(e.problems);
            }
        }
        firstReader.setInFirstStage(false);
        results.create(engine.store().resultsPath(run.id()), SOURCES, sources.orElseThrow());
        goesForward = true;
        if (!firstReader.answers().reads().isEmpty() && canRepeatReads()) {
            createReadGuard().recordStart();
        }
        return toNextStage((Progress.Stage) evaluation.progress(), first);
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
            return new Unavailable(toCause(e.problems).orElseThrow().describe());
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
            addResultsOfUnavailableHosts(ended.unavailableHosts(), entries);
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

    /** A cleanup stage goes on without the hosts that are lost. Its tasks count as failed for those hosts. */
    private void addResultsOfUnavailableHosts(Set<String> unavailable, List<StageOutcome.Entry> entries) {
        var stage = ((Progress.Stage) evaluation.progress()).runbook();
        for (var step : stage.selectedSteps()) {
            for (var host : stage.selectHostsOf(step)) {
                if (unavailable.contains(host.name())
                        || unavailable.contains(
                                stage.findDelegateHost(step).orElse(host).name())) {
                    entries.add(new StageOutcome.Entry(
                            new StepResult.Key(step.index(), host.name()),
                            StageOutcome.createFailure(
                                    OperationFailure.of("the host is unreachable"), Optional.empty())));
                }
            }
        }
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
        } catch (StagePlanner.RejectedStageException e) {
            problems = e.problems;
        } catch (UsageException e) {
            problems = List.of(Problem.onCommandLine("usage-error", String.valueOf(e.getMessage()), ""));
        }
        return toFailure((Progress.Failure) evaluation.advance(StageOutcome.NOT_PLANNED), problems, state, ended);
    }

    /** The preview of a correction could only assume the results on which a finished task may depend. */
    private void requireNoConflicts(Progress.Stage stage) throws StagePlanner.RejectedStageException {
        if (stage.isCleanup()) {
            return;
        }
        var conflicts = evaluation.finishedWork().describeConflicts(stage.isLast());
        if (conflicts.isPresent()) {
            throw new StagePlanner.RejectedStageException(
                    List.of(
                            Problem.onCommandLine(
                                    "stopped-run",
                                    conflicts.get(),
                                    "take back that change and resume, or apply the playbook again if its commands are safe to repeat")));
        }
        var risks = evaluation.finishedWork().describeRisks(options);
        if (risks.isPresent()) {
            throw new StagePlanner.RejectedStageException(List.of(risks.get()));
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
            throws StagePlanner.RejectedStageException, UsageException {
        var steps = stage.runbook();
        requireHostsOfRun(steps);
        // An earlier stage may have written files on the controller, so nothing that was read from them is reused.
        var files = new LocalFileReader(
                request.environment().remote(), request.environment().workingDirectory());
        var resolver = new SecretResolver(loaded.inventory(), secrets());
        var planned = new StagePlanner(engine, fleet, run, files, resolver, Planner.ProgressListener.NONE)
                .plan(
                        steps,
                        StageContext.of(evaluation.earlierStages(), hasObstacle, stage),
                        gatherFacts(steps, unavailable),
                        List.of());
        var names = new ArrayList<>(
                RunSecrets.of(planned.plan(), SupplementaryPlanData.NONE).listSecretNames());
        RunSecrets.findMatchedSecrets(planned.plan().facts())
                .ifPresent(byHost -> byHost.values().forEach(names::addAll));
        var problems = new ArrayList<>(new SessionCheck(fleet).findRefusals(planned.plan()));
        secrets = resolver.resolve(names, problems::add);
        if (!problems.isEmpty()) {
            throw new StagePlanner.RejectedStageException(problems);
        }
        LOG.debug(
                "planned stage {} with {} steps",
                stage.number(),
                planned.plan().steps().size());
        return planned;
    }

    /** The planner would leave out a host without facts, so a mistake of the forecast must not get that far. */
    private void requireHostsOfRun(RunbookLoadResult.LoadedRunbook steps) throws StagePlanner.RejectedStageException {
        for (var host : StagePlanner.findTargetHosts(steps)) {
            if (!fleet.nodes().containsKey(host.name()) && !loaded.unreachable().contains(host.name())) {
                throw new StagePlanner.RejectedStageException(List.of(Problem.onHost(
                        host.name(),
                        "unknown-host",
                        "a task needs this host, but the confirmed plan does not include it",
                        "add a task for this host that depends on no result, such as `ping`")));
            }
        }
    }

    /** Returns fresh facts of the plugins that the steps require. If the steps require none, no host is queried. */
    private Facts gatherFacts(RunbookLoadResult.LoadedRunbook steps, Set<String> unavailable)
            throws StagePlanner.RejectedStageException {
        if (logins.isPresent()
                && StagePlanner.findRequiredProviders(engine.catalog(), steps).isEmpty()) {
            return logins.get();
        }
        var available = fleet.select(host -> !unavailable.contains(host));
        var gathered = StagePlanner.gatherFacts(engine.catalog(), engine.clock(), available, steps, _ -> {});
        if (!gathered.unreachable().isEmpty()) {
            throw new StagePlanner.RejectedStageException(gathered.unreachable());
        }
        var facts = gathered.facts().withUnreachableHosts(loaded.unreachable());
        if (unavailable.isEmpty()) {
            rememberLogins(facts);
        }
        return facts;
    }

    private void rememberLogins(Facts facts) {
        logins = Optional.of(new Facts(facts.hosts(), facts.groups()).withUnreachableHosts(facts.unreachable()));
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
            cause = findFailedAction(verdicts, problems, state, ended)
                    .or(() -> toCause(problems)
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

    /** Returns the failed action behind a verdict, which has more details than the problem of the interpreter. */
    private Optional<StopCause> findFailedAction(
            List<StepVerdict> verdicts, List<Problem> problems, RunState state, StageResults ended) {
        for (var verdict : verdicts) {
            var step = state.plan().orElseThrow().steps().get(verdict.step());
            var actionResults = ended.resultsOf(verdict.step(), verdict.host());
            for (int index = 0; index < actionResults.size(); index++) {
                var failure = actionResults.get(index).findFailure();
                if (verdict.status() == StepVerdict.Status.FAILED && failure.isPresent()) {
                    return Optional.of(new StopCause.ActionFailed(
                            step.index(),
                            step.name(),
                            verdict.host(),
                            step.actionsOn(verdict.host()).get(index).describe(),
                            addExhaustedRetries(failure.get(), problems)));
                }
            }
        }
        return Optional.empty();
    }

    /** Only the interpreter knows that a failed command was the last attempt, and which condition it has not met. */
    private OperationFailure addExhaustedRetries(OperationFailure failure, List<Problem> problems) {
        for (var problem : problems) {
            if (failure.exitCode().isPresent() && problem.summary().endsWith(" attempts: " + failure.summary())) {
                return failure.withSummary(secrets().mask(problem.summary()));
            }
        }
        return failure;
    }

    /** Returns the first error without its source line, which can hold a secret. */
    static Optional<StopCause.TaskFailed> toCause(List<Problem> problems) {
        return problems.stream().filter(Problem::isError).findFirst().map(error -> {
            var reason = error.summary() + (error.next().isEmpty() ? "" : "; " + error.next());
            return switch (error.where()) {
                case Problem.ProblemLocation.FileLocation(var position) ->
                    new StopCause.TaskFailed(position.toString(), Optional.empty(), reason);
                case Problem.ProblemLocation.HostLocation(var host, var _) ->
                    new StopCause.TaskFailed("", Optional.of(host), reason);
                case Problem.ProblemLocation.CommandLineLocation() ->
                    new StopCause.TaskFailed("", Optional.empty(), reason);
            };
        });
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
