package dev.runbook.engine.controller.planning;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.controller.caller.PlanListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.context.EngineContext;
import dev.runbook.engine.controller.facts.HostFactGatherer;
import dev.runbook.engine.controller.finallysection.FinallySectionPlanner;
import dev.runbook.engine.controller.hosts.SimulatedNodeFactory;
import dev.runbook.engine.controller.plugins.PluginUsage;
import dev.runbook.engine.controller.runs.LeftoverHandlers;
import dev.runbook.engine.controller.runs.LocalFileHash;
import dev.runbook.engine.controller.runs.RecordedArguments;
import dev.runbook.engine.controller.runs.RunSecrets;
import dev.runbook.engine.controller.runs.SupersededRunTracker;
import dev.runbook.engine.controller.stages.PlaybookHostReader;
import dev.runbook.engine.controller.stages.ResultsFile;
import dev.runbook.engine.controller.stages.StageDriver;
import dev.runbook.engine.controller.stages.StagePlanner;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.interpreter.Interpreter;
import dev.runbook.engine.interpreter.stage.Forecast;
import dev.runbook.engine.interpreter.stage.InheritedHandlers;
import dev.runbook.engine.interpreter.stage.Progress;
import dev.runbook.engine.language.PrerequisiteRunbook;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.inventory.HostListParser;
import dev.runbook.engine.language.inventory.InventoryFingerprint;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.SecretResolver;
import dev.runbook.engine.language.lint.Linter;
import dev.runbook.engine.runtime.execute.LockingRun;
import dev.runbook.engine.runtime.execute.SessionCheck;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.engine.runtime.facts.FactProvider;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.SupplementaryPlanData;
import dev.runbook.engine.runtime.plan.EarlierStages;
import dev.runbook.engine.runtime.plan.FactFreeCheck;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.StageContext;
import dev.runbook.engine.runtime.plan.UnreachableHostPolicy;
import dev.runbook.engine.runtime.planfile.StalePlanCheck;
import dev.runbook.engine.transport.LocalFileReader;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Loads a runbook, connects to the hosts, gathers facts, and builds the plan. Changes nothing. */
public final class PlanPreparer {
    private final EngineContext engine;
    private final RunbookLoadRequest request;
    private final boolean strict;
    private final boolean appliesPlan;
    private final PlanListener listener;
    private final PlanningProgress planningProgress;
    private final LocalFileReader files;
    private final List<FactProvider> providers;

    private final FilePrefetch prefetch = new FilePrefetch();
    private final HostFactGatherer hostFacts = new HostFactGatherer();
    private ExcludedHosts excluded = ExcludedHosts.NONE;
    private InheritedHandlers inherited = new InheritedHandlers(Map.of());

    /** Creates a preparer. If the caller {@code appliesPlan}, the run waits for the excluded hosts instead of the plan. */
    public PlanPreparer(
            EngineContext engine,
            RunbookLoadRequest request,
            boolean strict,
            boolean appliesPlan,
            PlanListener listener) {
        this.appliesPlan = appliesPlan;
        this.engine = engine;
        this.request = request.withVariablesNextToRunbook();
        this.strict = strict;
        this.listener = listener;
        this.planningProgress = new PlanningProgress(listener);
        this.files = new LocalFileReader(
                request.environment().remote(),
                engine.connector().localEnvironment().directory());
        this.providers = engine.catalog().extensions(FactProvider.class);
    }

    public PlanResult prepare(RunIdentity run) throws UsageException {
        if (request.inventories().isEmpty()) {
            throw new UsageException("no inventory specified; pass -i FILE or -i [USER@]HOST");
        }
        providers.forEach(provider -> provider.listPrefetchTasks(request, files).forEach(prefetch::start));
        return switch (new RunbookLoader(engine.catalog()).load(request)) {
            case RunbookLoadResult.LoadFailure failed -> {
                var source = PrerequisiteRunbook.findRunbookThatCreatesMissingInput(request, failed);
                // A file from which another file is derived is checked by the runbook that reads it.
                List<Problem> inputFileProblems = List.of();
                if (failed.partialResult().isPresent()
                        && source.flatMap(first -> first.input().fromIf()).isEmpty()) {
                    inputFileProblems = checkInputFiles(failed.partialResult().get());
                }
                if (inputFileProblems.isEmpty() && source.isPresent()) {
                    yield handleMissingInput(source.get(), failed, run);
                }
                var all = new ArrayList<>(failed.problems());
                all.addAll(inputFileProblems);
                yield new PlanResult.InvalidInput(all);
            }
            case RunbookLoadResult.LoadedRunbook loaded ->
                loaded.runbook().usesHostFacts() ? addHostFactsAndPlan(loaded, run) : lintAndPlan(loaded, run);
        };
    }

    private PlanResult addHostFactsAndPlan(RunbookLoadResult.LoadedRunbook loaded, RunIdentity run)
            throws UsageException {
        var hosts = StagePlanner.findTargetHosts(loaded).stream()
                .filter(host ->
                        !host.isImplicitLocalhost() && !loaded.unreachable().contains(host.name()))
                .toList();
        if (hosts.isEmpty() || engine.connector().isSimulated(hosts)) {
            listener.onNotice("Host facts are not recorded; assuming Debian 13 on x86_64.");
            hostFacts.assumeSamples(hosts);
        } else {
            try (var fleet = engine.connector().open(hosts)) {
                var problems = hostFacts.gather(fleet);
                if (!problems.isEmpty()) {
                    return new PlanResult.PreflightFailure(withInventoryWarnings(loaded, problems));
                }
            }
        }
        return switch (new RunbookLoader(engine.catalog()).applyHostFacts(request, loaded, hostFacts.toVariables())) {
            case RunbookLoadResult.LoadFailure failed -> new PlanResult.InvalidInput(failed.problems());
            case RunbookLoadResult.LoadedRunbook expanded -> lintAndPlan(expanded, run);
        };
    }

    private PlanResult lintAndPlan(RunbookLoadResult.LoadedRunbook loaded, RunIdentity run) throws UsageException {
        if (!loaded.runbook().hasAnsibleContent()) {
            return checkAndPlan(loaded, Optional.empty(), new Linter(engine.catalog()).lint(loaded), run);
        }
        // The interpreter lints the typed steps that it reaches.
        var lint = new Linter.LintResult(List.of(), List.of());
        inherited = new InheritedHandlers(LeftoverHandlers.find(engine.store(), request.runbook(), request));
        var driver = new StageDriver(
                engine,
                request,
                loaded,
                run,
                hostFacts,
                listener.isProbeExecutionAllowed(),
                new ResultsFile(),
                inherited);
        driver.setTaskListener(planningProgress::onTaskEvaluated);
        PlanResult result = null;
        try {
            result = switch (driver.start()) {
                case Progress.EscalationNeeded() -> prepareWithSudo(run);
                case Progress.Failure failure -> new PlanResult.InvalidInput(failure.problems());
                case Progress.Stage first -> forecastAndPlan(driver, first, lint, run);
            };
            return result;
        } catch (PlaybookHostReader.UnreadableHostException e) {
            return new PlanResult.PreflightFailure(withInventoryWarnings(loaded, e.problems));
        } finally {
            // A run displays its own progress.
            driver.setTaskListener(_ -> {});
            if (!(result instanceof PlanResult.PreparedPlan prepared
                    && prepared.driver().equals(Optional.of(driver)))) {
                driver.close();
            }
        }
    }

    private PlanResult prepareWithSudo(RunIdentity run) throws UsageException {
        return new PlanPreparer(engine, request.with(Interpreter.ESCALATION), strict, appliesPlan, listener)
                .prepare(run);
    }

    /** The beginning of a run of the interpreter. */
    private record Stages(StageDriver driver, Progress.Stage first, Forecast forecast) {
        /** Returns the first stage, followed by the steps and the warnings of the forecast. */
        RunbookLoadResult.LoadedRunbook combine() {
            var loaded = first.runbook();
            var steps = new ArrayList<>(loaded.runbook().steps());
            steps.addAll(forecast.steps());
            var problems = new LinkedHashSet<>(loaded.warnings());
            problems.addAll(forecast.problems());
            return loaded.withSteps(steps, List.copyOf(problems));
        }

        StageContext createContext() {
            return StageContext.of(new EarlierStages(), false, first);
        }
    }

    private PlanResult forecastAndPlan(
            StageDriver driver, Progress.Stage first, Linter.LintResult lint, RunIdentity run) throws UsageException {
        var stages = new Stages(driver, first, first.isLast() ? Forecast.NONE : driver.forecast());
        if (stages.forecast().needsEscalation()) {
            return prepareWithSudo(run);
        }
        if (stages.forecast().problems().stream().anyMatch(Problem::isError)) {
            return new PlanResult.InvalidInput(stages.combine().warnings());
        }
        return checkAndPlan(first.runbook(), Optional.of(stages), lint, run);
    }

    private PlanResult checkAndPlan(
            RunbookLoadResult.LoadedRunbook loaded, Optional<Stages> stages, Linter.LintResult lint, RunIdentity run)
            throws UsageException {
        // Reading a large file takes seconds, which the examination of the hosts can use.
        boolean checksFilesLater = prefetch.hasLargeFile() && !lint.hasErrors();
        List<Problem> files = checksFilesLater ? List.of() : checkInputFiles(loaded);
        if (lint.hasErrors()) {
            listener.onNotice("Run "
                    + SuggestedCommand.of("validate", "--explain", "RULE").inBackticks()
                    + " to see what a rule means and how to suppress it.");
        }
        if (lint.hasErrors() || !files.isEmpty()) {
            var all = new ArrayList<>(lint.problems());
            all.addAll(files);
            return new PlanResult.InvalidInput(all);
        }
        listener.onProblems(lint.problems());
        var hosts = new ArrayList<>(
                StagePlanner.findTargetHosts(stages.map(Stages::combine).orElse(loaded)));
        stages.ifPresent(known -> hosts.addAll(known.forecast().hosts()));
        var selected = loaded.inventory()
                .findHosts(hosts.stream().map(InventoryHost::name).distinct().toList());
        stages.ifPresent(known -> known.driver().releaseConnections());
        var fleet = engine.connector().open(selected);
        RecordedArguments.of(request, loaded).applySudoLogPolicy(fleet);
        SimulatedNodeFactory.notifyIfHostsAreSimulated(fleet, listener::onNotice);
        var identity = fleet.isSimulated() ? RunIdentityGenerator.addSimulatedSuffix(run) : run;
        return runPhaseAndDisconnectOnFailure(fleet, () -> plan(loaded, stages, fleet, identity));
    }

    public interface PlanningTask {
        PlanResult run() throws UsageException;
    }

    /** Runs a planning phase, and closes the host connections unless the phase returns a prepared plan. */
    public static PlanResult runPhaseAndDisconnectOnFailure(NodeSet fleet, PlanningTask phase) throws UsageException {
        PlanResult result = null;
        try {
            result = phase.run();
            return result;
        } finally {
            if (!(result instanceof PlanResult.PreparedPlan)) {
                fleet.close();
            }
        }
    }

    private PlanResult handleMissingInput(
            PrerequisiteRunbook source, RunbookLoadResult.LoadFailure failed, RunIdentity run) throws UsageException {
        var readable = failed.partialResult().orElseThrow();
        var lint = new Linter(engine.catalog()).lint(readable);
        if (lint.hasErrors()) {
            return new PlanResult.InvalidInput(lint.problems());
        }
        var targetRun = engine.connector().isSimulated(StagePlanner.findTargetHosts(readable))
                ? RunIdentityGenerator.addSimulatedSuffix(run)
                : run;
        var file = targetRun.artifacts().resolve(source.input().name() + ".db");
        return new PlanResult.MissingInput(source, file, failed.problems());
    }

    /** Checks the input files. A missing or invalid file is a usage error, and is reported instead of host problems. */
    private List<Problem> checkInputFiles(RunbookLoadResult.LoadedRunbook loaded) {
        prefetch.await(listener);
        return FactFreeCheck.checkInputFiles(engine.catalog(), loaded, files);
    }

    private PlanResult plan(
            RunbookLoadResult.LoadedRunbook loaded, Optional<Stages> stages, NodeSet opened, RunIdentity run)
            throws UsageException {
        var groups = loaded.inventory().listHostsByGroup();
        var named = SimulatedNodeFactory.withoutUnreachableHosts(opened, loaded.unreachable(), groups);
        var declared = opened.select(loaded.unreachable()::contains).nodes().keySet();
        excluded = ExcludedHosts.start(engine.connector(), loaded.inventory().findHosts(declared));
        var fleet = named.select(host -> !declared.contains(host));
        var all = stages.map(Stages::combine).orElse(loaded);
        FactCollector.Result gathered;
        try (var progress = listener.onFactGathering(fleet)) {
            gathered = StagePlanner.gatherFacts(engine.catalog(), engine.clock(), fleet, all, progress::onHostFinished);
        }
        if (prefetch.hasLargeFile()) {
            var fileProblems = checkInputFiles(loaded);
            if (!fileProblems.isEmpty()) {
                return new PlanResult.InvalidInput(fileProblems);
            }
        }
        if (!appliesPlan) {
            excluded.awaitFirstAttempts(listener::onFactGathering);
        }
        var responding = excluded.findRespondingHosts(gathered.facts());
        if (!responding.isEmpty()) {
            return new PlanResult.PreflightFailure(withInventoryWarnings(loaded, responding));
        }

        var result = planWithReachableHosts(loaded, stages, fleet, run, gathered);
        if (result instanceof PlanResult.PreflightFailure) {
            // An excluded host that is running may be the cause of the other errors.
            excluded.awaitFirstAttempts(listener::onFactGathering);
            responding = excluded.findRespondingHosts(gathered.facts());
        }
        if (!responding.isEmpty()) {
            return new PlanResult.PreflightFailure(withInventoryWarnings(loaded, responding));
        }
        return result instanceof PlanResult.PreflightFailure(var problems) && !fleet.isSimulated()
                ? new PlanResult.PreflightFailure(nameUnfinishedRun(
                        problems, fleet.select(gathered.facts().hosts()::containsKey), declared))
                : result;
    }

    /** Puts an unfinished run first, and removes the advice to repair what that run may have changed on purpose. */
    private List<Problem> nameUnfinishedRun(List<Problem> problems, NodeSet reached, Set<String> down) {
        var run = LockingRun.findUnfinishedRun(
                reached, new SupersededRunTracker(engine.store(), down)::canReleaseLock, engine.store()::hasJournalOf);
        if (run.isEmpty()) {
            return problems;
        }
        var all = new ArrayList<>(List.of(run.get()));
        problems.forEach(problem -> all.add(problem.code().equals("unreachable") ? problem : problem.withHint("")));
        return all;
    }

    private PlanResult planWithReachableHosts(
            RunbookLoadResult.LoadedRunbook loaded,
            Optional<Stages> stages,
            NodeSet fleet,
            RunIdentity run,
            FactCollector.Result gathered)
            throws UsageException {
        var all = stages.map(Stages::combine).orElse(loaded);
        var unreachable = new ArrayList<>(gathered.unreachable());
        unreachable.addAll(excluded.listFailures());

        // A forecast cannot show that the run only reads, so a run with stages skips no host by itself.
        return switch (UnreachableHostPolicy.decideWhetherToProceed(
                all,
                gathered.facts(),
                unreachable,
                strict || (stages.isPresent() && !stages.get().first().isLast()))) {
            case UnreachableHostPolicy.UnreachableHostDecision.AbortDecision(var problems) ->
                new PlanResult.PreflightFailure(withInventoryWarnings(loaded, problems));
            case UnreachableHostPolicy.UnreachableHostDecision.ProceedDecision(var facts, var skippedHostWarnings) ->
                buildPlan(loaded, stages, retainReachableNodes(fleet, facts), run, facts, skippedHostWarnings);
        };
    }

    private PlanResult buildPlan(
            RunbookLoadResult.LoadedRunbook loaded,
            Optional<Stages> stages,
            NodeSet fleet,
            RunIdentity run,
            Facts facts,
            List<Problem> skippedHostWarnings)
            throws UsageException {
        var resolver = new SecretResolver(
                loaded.inventory(),
                stages.map(known -> known.driver().secrets()).orElse(Secrets.of(loaded.inputs())));
        var planner = new StagePlanner(engine, fleet, run, files, resolver, planningProgress::onStepPlanned);
        var context = stages.map(Stages::createContext).orElseGet(StageContext::ofOnlyStage);
        try {
            var first = planner.plan(loaded, context, facts, skippedHostWarnings);
            var plan = first.plan();
            if (stages.isPresent()) {
                if (!stages.get().first().isLast()) {
                    plan = planner.addForecast(
                            plan,
                            stages.get().combine(),
                            context.withForecast(stages.get().forecast()),
                            facts);
                }
                stages.get()
                        .driver()
                        .acceptFirstStage(
                                stages.get().first(),
                                new StagePlanner.PlannedStage(plan, first.layout(), files),
                                files.listDigests());
            }
            var sessions = new SessionCheck(fleet);
            var refusals = new ArrayList<>(sessions.findRefusals(plan));
            LeftoverHandlers.findDropped(
                            engine.store(), inherited, fleet.nodes().keySet(), request, loaded)
                    .ifPresent(refusals::add);
            if (!refusals.isEmpty()) {
                return new PlanResult.PreflightFailure(refusals);
            }
            var warnings = new ArrayList<>(plan.warnings());
            warnings.addAll(sessions.listWarnings(plan));
            plan = new Plan(plan.run(), plan.runbook(), plan.steps(), plan.facts(), warnings, plan.forecast());
            return completePlan(loaded, plan, fleet, resolver, stages.map(Stages::driver));
        } catch (StagePlanner.RejectedStageException e) {
            return new PlanResult.PreflightFailure(e.problems);
        }
    }

    /** Adds the parts of a run that are not steps, such as its secrets and its {@code finally} section. */
    private PlanResult completePlan(
            RunbookLoadResult.LoadedRunbook loaded,
            Plan plan,
            NodeSet fleet,
            SecretResolver resolver,
            Optional<StageDriver> driver)
            throws UsageException {
        if (strict
                && !UnreachableHostPolicy.filterSkippedHostWarnings(plan.warnings())
                        .isEmpty()) {
            return new PlanResult.PreflightFailure(UnreachableHostPolicy.promoteSkipWarningsToErrors(plan.warnings()));
        }
        var finallyProblems = new LinkedHashSet<Problem>();
        var finalActions = driver.map(stages -> stages.createFinallyPlanner(files))
                .orElseGet(() -> new FinallySectionPlanner(loaded, plan.run(), files))
                .planActions(finallyProblems::add);
        if (!finallyProblems.isEmpty()) {
            return new PlanResult.InvalidInput(List.copyOf(finallyProblems));
        }

        var matchedSecrets = RunSecrets.findMatchedSecrets(plan.facts());
        var secretProblems = new ArrayList<Problem>();
        var secrets = resolver.resolve(
                RunSecrets.of(
                                plan,
                                new SupplementaryPlanData(
                                        finalActions,
                                        List.of(),
                                        Map.of(),
                                        Optional.empty(),
                                        matchedSecrets,
                                        Optional.empty()))
                        .listSecretNames(),
                secretProblems::add);
        if (!secretProblems.isEmpty()) {
            return new PlanResult.InvalidInput(secretProblems);
        }
        var supplement = new SupplementaryPlanData(
                finalActions,
                hostFacts.streamChecks().toList(),
                RunSecrets.computeSecretChecksums(plan, secrets),
                PluginUsage.listExternalPlugins(plan, engine.catalog()),
                matchedSecrets,
                new HostRecorder(engine.catalog(), plan.facts()).record(loaded.inventory()));
        listener.onProblems(plan.warnings());
        var call = describeInvocation(loaded, plan);
        if (driver.isPresent()) {
            try {
                listener.onProblems(new StoppedRunWarnings(engine.store(), plan, call).list());
            } catch (IOException e) {
                listener.onNotice("warning: cannot look for stopped runs: " + e.getMessage());
            }
        }
        listener.onPlan(plan);
        return new PlanResult.PreparedPlan(
                fleet,
                plan,
                call.withSupplementaryPlanData(supplement),
                new StalePlanCheck(engine.catalog()).computeFingerprints(plan.facts()),
                () -> InventoryFingerprint.of(loaded.inventory()),
                files,
                false,
                secrets,
                driver,
                Optional.empty(),
                excluded,
                Optional.empty());
    }

    /** Adds the inventory warnings, because an ignored setting may be the reason why a host is unreachable. */
    private static List<Problem> withInventoryWarnings(
            RunbookLoadResult.LoadedRunbook loaded, List<Problem> unreachable) {
        var all = new ArrayList<>(loaded.warnings());
        all.addAll(unreachable);
        return all;
    }

    /** Returns the connections to the reachable hosts, and closes the other connections. */
    private static NodeSet retainReachableNodes(NodeSet fleet, Facts reached) {
        var nodes = new LinkedHashMap<String, Node>();
        fleet.nodes().forEach((name, node) -> {
            if (reached.hosts().containsKey(name)) {
                nodes.put(name, node);
            } else {
                node.close();
            }
        });
        return new NodeSet(nodes);
    }

    /** Returns the run's arguments for the journal, so that the run can be resumed. Secrets are omitted. */
    private RunEvent.RunInvocation describeInvocation(RunbookLoadResult.LoadedRunbook loaded, Plan plan)
            throws UsageException {
        Map<String, String> included = new LinkedHashMap<>();
        for (var file : loaded.runbook().includedFiles()) {
            included.put(file.toString(), LocalFileHash.computeSha256(file));
        }
        var workingDirectory = request.environment().workingDirectory();
        return new RunEvent.RunInvocation(
                workingDirectory.resolve(request.runbook()).toString(),
                request.inventories().stream()
                        .map(path -> HostListParser.makeInventoryPathAbsolute(path, request.environment()))
                        .toList(),
                RecordedArguments.of(request, loaded).values(),
                plan.run().artifacts().toString(),
                Optional.of(LocalFileHash.computeSha256(workingDirectory.resolve(request.runbook()))),
                included,
                LocalFileHash.hashFiles(request.inventories().stream()
                        .map(workingDirectory::resolve)
                        .toList()),
                Optional.empty(),
                Optional.of(RecordedArguments.listOverriddenInputs(loaded)));
    }
}
