package dev.runbook.engine.controller.planning;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.RemoteFileResolver;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.facts.HostFactGatherer;
import dev.runbook.engine.controller.finallysection.FinallySectionPlanner;
import dev.runbook.engine.controller.hosts.SimulatedNodeFactory;
import dev.runbook.engine.controller.stages.PlaybookHostReader;
import dev.runbook.engine.controller.stages.StagePlanner;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.interpreter.Interpreter;
import dev.runbook.engine.interpreter.stage.Forecast;
import dev.runbook.engine.interpreter.stage.InheritedHandlers;
import dev.runbook.engine.interpreter.stage.Progress;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult.LoadedRunbook;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.StepSafeguards;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.ConnectionSettingsResult;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.SecretResolver;
import dev.runbook.engine.language.lint.Linter;
import dev.runbook.engine.runtime.facts.FactProvider;
import dev.runbook.engine.runtime.plan.EarlierStages;
import dev.runbook.engine.runtime.plan.FactFreeCheck;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.engine.runtime.plan.StageContext;
import dev.runbook.engine.transport.LocalFileReader;
import dev.runbook.engine.transport.NodeSet;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks a runbook or a playbook without contacting a host. Uses the checks of the planner that need no facts. */
public record RunbookValidator(Catalog catalog) {
    /** The problems of a playbook that the real hosts, their variables or their results may resolve. */
    private static final Set<String> HOST_DEPENDENT_CODES =
            Set.of("unknown-variable", "assertion-failed", "no-hosts", "unknown-host");

    private static final Set<String> CONTROLLER_CODES = Set.of("not-on-localhost", "reboot-of-controller");
    private static final RunIdentity RUN = new RunIdentity("validate", "validate", Instant.EPOCH, Path.of(""));

    /** The problems of a runbook, and the runbook with its tasks turned into steps. */
    private record Checked(LoadedRunbook expanded, List<Problem> problems) {}

    /**
     * Loads and lints a runbook. The tasks of playbooks and roles are expanded for simulated Debian hosts. Does not read the
     * files that the steps would upload, because the run may take place on another machine.
     */
    public RunbookLoader.ValidationResult validate(RunbookLoadRequest request) {
        return validate(request, false, Optional.empty());
    }

    /**
     * Like {@link #validate(RunbookLoadRequest)}, but also checks the local files that the steps and the inputs name.
     *
     * @param exampleInventory the hosts for which the stages of a runbook are formed if the request has no inventory
     */
    public RunbookLoader.ValidationResult validateWithFiles(RunbookLoadRequest request, Path exampleInventory) {
        return validate(
                request,
                true,
                Optional.of(exampleInventory).filter(_ -> request.inventories().isEmpty()));
    }

    private RunbookLoader.ValidationResult validate(
            RunbookLoadRequest request, boolean checksFiles, Optional<Path> exampleInventory) {
        var result = new RunbookLoader(catalog).validateRunbook(request);
        if (result.loaded().isEmpty()) {
            return result;
        }
        var loaded = result.loaded().get();
        var problems = new LinkedHashSet<>(result.problems());
        boolean isComplete = result.missingInputs().isEmpty();
        // The interpreter lints the typed steps that it reaches.
        if (!loaded.runbook().hasAnsibleContent() || !isComplete) {
            problems.addAll(new Linter(catalog).lint(loaded).problems());
        }
        if (problems.stream().noneMatch(Problem::isError)) {
            if (isComplete) {
                var checked = check(request, loaded, checksFiles);
                problems.addAll(checked.problems());
                loaded = checked.expanded();
            } else {
                problems.addAll(new PlaceholderInputs(loaded, result.missingInputs())
                        .findErrors(
                                filled -> check(request, filled, checksFiles).problems()));
            }
        }
        var written = result.loaded().get().runbook();
        if (exampleInventory.isPresent()
                && written.play().isPresent()
                && written.hasAnsibleContent()
                && problems.stream().noneMatch(Problem::isError)) {
            // Any other problem may be the fault of the example.
            validate(request.withInventories(List.of(exampleInventory.get()))).problems().stream()
                    .filter(problem -> problem.code().equals("unsafe-stage-boundary"))
                    .forEach(problems::add);
        }
        return new RunbookLoader.ValidationResult(Optional.of(loaded), result.missingInputs(), List.copyOf(problems));
    }

    private Checked check(RunbookLoadRequest request, LoadedRunbook loaded, boolean checksFiles) {
        var files = new LocalFileReader(
                RemoteFileResolver.NO_FETCH, request.environment().workingDirectory());
        var problems = new ArrayList<Problem>();
        if (!loaded.runbook().hasAnsibleContent()) {
            problems.addAll(checkSteps(loaded, loaded, StageContext.ofOnlyStage(), files, checksFiles));
            var _ = new FinallySectionPlanner(loaded, RUN, files).planActions(problems::add);
            return new Checked(loaded, problems);
        }
        var expanded = loaded;
        var secrets = new SecretResolver(loaded.inventory(), Secrets.NONE);
        try (var reader = new PlaybookHostReader(Optional.empty(), new HostFactGatherer(), secrets, false);
                var interpreter =
                        new Interpreter(catalog, request, loaded, reader, RUN, new InheritedHandlers(Map.of()))) {
            switch (interpreter.start()) {
                case Progress.Stage first -> {
                    var forecast = first.isLast() ? Forecast.NONE : interpreter.forecast(reader);
                    var steps = new ArrayList<>(first.runbook().runbook().steps());
                    steps.addAll(forecast.steps());
                    expanded = first.runbook().withSteps(steps, loaded.warnings());
                    problems.addAll(adjustSeverity(first.runbook().warnings(), request, loaded));
                    problems.addAll(adjustSeverity(forecast.problems(), request, loaded));
                    if (request.inventories().isEmpty()) {
                        // Without hosts, the interpreter has evaluated no step.
                        problems.addAll(
                                new FactFreeCheck(catalog, loaded, RUN, files).check(StageContext.ofOnlyStage()));
                    } else if (problems.stream().noneMatch(Problem::isError)) {
                        var context = StageContext.of(new EarlierStages(), false, first)
                                .withForecast(forecast);
                        problems.addAll(checkSteps(first.runbook(), expanded, context, files, checksFiles));
                        var _ = new FinallySectionPlanner(
                                        loaded,
                                        RUN,
                                        files,
                                        interpreter.readFinallyVariables(),
                                        forecast.finallyVariables())
                                .planActions(problems::add);
                    }
                }
                case Progress.Failure failure -> {
                    problems.addAll(adjustSeverity(failure.problems(), request, loaded));
                    problems.addAll(adjustSeverity(interpreter.forecast(reader).problems(), request, loaded));
                }
                case Progress.EscalationNeeded() -> throw new IllegalStateException("simulated hosts need no sudo");
            }
        }
        return new Checked(expanded, problems);
    }

    private static List<Problem> adjustSeverity(List<Problem> found, RunbookLoadRequest request, LoadedRunbook loaded) {
        boolean isRunbook = loaded.runbook().play().isPresent();
        var adjusted = new ArrayList<Problem>();
        for (var problem : found) {
            // The loader has checked the expressions of a runbook. Their values need an inventory.
            if (isRunbook && request.inventories().isEmpty() && HOST_DEPENDENT_CODES.contains(problem.code())) {
                continue;
            }
            // Unlike a playbook, a runbook gets no variables from the command line.
            boolean isCertain = isRunbook
                    && !loaded.runbook().usesHostFacts()
                    && problem.code().equals("unknown-variable");
            adjusted.add(HOST_DEPENDENT_CODES.contains(problem.code()) && !isCertain ? problem.asWarning() : problem);
        }
        return adjusted;
    }

    /** Checks the steps of the first stage and of the whole run, in the order of a plan. */
    private List<Problem> checkSteps(
            LoadedRunbook first,
            LoadedRunbook all,
            StageContext context,
            ControllerFileAccess files,
            boolean checksFiles) {
        var problems = new ArrayList<>(new FactFreeCheck(catalog, all, RUN, files).check(context));
        if (problems.isEmpty()) {
            problems.addAll(checkStepsOnController(first, files));
        }
        if (checksFiles) {
            problems.addAll(checkLocalFiles(first, files));
        }
        return problems;
    }

    private List<Problem> checkLocalFiles(LoadedRunbook loaded, ControllerFileAccess files) {
        var remote = new RemoteFileDetector();
        var problems =
                FactFreeCheck.checkInputFiles(catalog, loaded, new LocalFileReader(remote, files.resolvePath("")));
        return remote.hasSeenRemoteFile ? List.of() : problems;
    }

    /** Notes that a file is in a store, which {@code validate} does not contact. */
    private static final class RemoteFileDetector implements RemoteFileResolver {
        private boolean hasSeenRemoteFile;

        @Override
        public Optional<Path> resolveLocalPath(String text) {
            var path = NO_FETCH.resolveLocalPath(text);
            hasSeenRemoteFile |= path.isPresent();
            return path;
        }

        @Override
        public Optional<Problem> fetch(Path local) {
            // The placeholder of a URL begins with its scheme.
            hasSeenRemoteFile |=
                    local.getNameCount() > 0 && local.getName(0).toString().endsWith(":");
            return Optional.empty();
        }
    }

    /** Plans the steps that run on the controller for a simulated one, because only their actions show whether they may run there. */
    private List<Problem> checkStepsOnController(LoadedRunbook loaded, ControllerFileAccess files) {
        var steps = loaded.selectedSteps().stream()
                .filter(step -> !StepSafeguards.mustSucceed(step)
                        && step.call()
                                        .resolvePreconditionsAndEffects(loaded.inputs())
                                        .nature()
                                != StepCategory.OBSERVES)
                .filter(step -> !loaded.selectExecutingHosts(step).isEmpty()
                        && loaded.selectExecutingHosts(step).stream().allMatch(RunbookValidator::isLocal))
                .toList();
        if (steps.isEmpty()) {
            return List.of();
        }
        var local = loaded.withSteps(steps, List.of());
        try (var fleet = new NodeSet(SimulatedNodeFactory.createSimulatedCluster(StagePlanner.findTargetHosts(local))
                .asNodes())) {
            var gathered = StagePlanner.gatherFacts(catalog, Clock.systemUTC(), fleet, local, _ -> {})
                    .facts();
            var facts = StagePlanner.addRequestedFacts(
                    catalog,
                    local,
                    gathered,
                    new FactProvider.FactSources(fleet, true, files, RUN.planned()),
                    new SecretResolver(loaded.inventory(), Secrets.of(loaded.inputs())));
            return new Planner(catalog, local, facts, RUN, files, StageContext.ofOnlyStage())
                                    .planStage(List.of(), Planner.ProgressListener.NONE)
                            instanceof Planner.PlanningResult.RejectedPlan(var problems)
                    ? problems.stream()
                            .filter(problem -> CONTROLLER_CODES.contains(problem.code()))
                            .toList()
                    : List.of();
        } catch (UsageException | StagePlanner.RejectedStageException _) {
            // The simulation cannot stand in for this controller, so only a plan can tell.
            return List.of();
        }
    }

    private static boolean isLocal(InventoryHost host) {
        return host.connectionSettings()
                instanceof ConnectionSettingsResult.ValidSettings(HostConnectionConfig.LocalConnection _, var _);
    }
}
