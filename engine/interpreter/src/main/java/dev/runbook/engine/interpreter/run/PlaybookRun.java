package dev.runbook.engine.interpreter.run;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.formats.yaml.YamlDialect;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.interpreter.model.FreeForm;
import dev.runbook.engine.interpreter.model.Play;
import dev.runbook.engine.interpreter.model.ProblemLog;
import dev.runbook.engine.interpreter.model.Refusals;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.model.TaskModules;
import dev.runbook.engine.interpreter.playbook.PlaybookFiles;
import dev.runbook.engine.interpreter.stage.Forecast;
import dev.runbook.engine.interpreter.stage.HostReader;
import dev.runbook.engine.interpreter.stage.HostReads;
import dev.runbook.engine.interpreter.stage.InheritedHandlers;
import dev.runbook.engine.interpreter.stage.Progress;
import dev.runbook.engine.interpreter.stage.Stages;
import dev.runbook.engine.interpreter.stage.StepWriter;
import dev.runbook.engine.interpreter.variables.ConnectionVariables;
import dev.runbook.engine.interpreter.variables.DynamicInventory;
import dev.runbook.engine.interpreter.variables.PrivacyTracker;
import dev.runbook.engine.interpreter.variables.RandomSeeds;
import dev.runbook.engine.interpreter.variables.TaskUser;
import dev.runbook.engine.interpreter.variables.TypedSteps;
import dev.runbook.engine.interpreter.variables.VariableSources;
import dev.runbook.engine.language.AllowedProblems;
import dev.runbook.engine.language.AnsibleContent;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.catalog.Catalog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/** Runs the plays of a playbook, or a runbook as one play. An instance serves one run or one forecast. */
public final class PlaybookRun {
    /** The argument that makes every connection use sudo, because a task has {@code become}. */
    public static final RunbookLoadRequest.InputArgument ESCALATION =
            new RunbookLoadRequest.InputArgument("ansible_become=true", "become");

    private static final int MAX_IMPORT_DEPTH = 20;

    /**
     * What a run and its forecast share, so that both start from the same steps and choose the same hosts and tasks.
     *
     * @param taskListener receives the number of hosts of each evaluated task
     */
    public record Source(
            Catalog catalog,
            RunbookLoadRequest request,
            RunbookLoadResult.LoadedRunbook loaded,
            RunIdentity run,
            IntConsumer taskListener,
            HostReads.FirstStage firstReads,
            Map<Integer, String> randomSeeds,
            Set<Problem> announcedDifferences,
            InheritedHandlers inheritedHandlers) {}

    private final Source source;
    private final Stages stages;
    private final ProblemLog problems;
    private final PlaybookFiles files;
    private final VariableSources sources;
    private final HostSelector selector;
    private final ReachedSteps reachedSteps;
    private final GuardTracker guards;

    /** Creates a run whose stages go to an engine, or a forecast if there is none. */
    public PlaybookRun(Source source, HostReader reader, Optional<Stages.Engine> engine) {
        this.source = source;
        var loaded = source.loaded();
        var environment = source.request().environment();
        stages = new Stages(
                new StepWriter(loaded.runbook().steps().getLast().index() + 1),
                engine,
                new Participants(),
                source.announcedDifferences());
        stages.dueHandlers().inherit(source.inheritedHandlers().due());
        problems = stages.problems();
        var modules = new TaskModules(source.catalog());
        guards = new GuardTracker(modules);
        files = new PlaybookFiles(environment, loaded.inventory(), stages, reader);
        sources = new VariableSources(
                loaded,
                source.run(),
                new HashMap<>(),
                source.request().values().contains(ESCALATION),
                modules,
                new DynamicInventory(loaded, files, problems, stages.limits()),
                new TypedSteps(source.catalog(), environment, loaded.inventory(), problems),
                files,
                reader,
                new HostReads(stages, reader, source.firstReads()),
                new RandomSeeds(source.randomSeeds(), reader),
                stages,
                new PrivacyTracker(stages));
        selector = new HostSelector(sources);
        reachedSteps = new ReachedSteps(sources, selector);
    }

    /** Hands all stages to the engine. Returns only if the run fails or must be loaded again. */
    public Progress run() {
        try {
            runPlays();
            return stages.finish();
        } catch (Stages.RunFailedException e) {
            return stages.createFinalFailure();
        } catch (TaskUser.EscalationNeededException e) {
            return new Progress.EscalationNeeded();
        }
    }

    /** Evaluates all tasks without results. */
    public Forecast forecast() {
        try {
            runPlays();
            return stages.finishForecast(sources.inventory().listUsedHosts(), files.listDocumentsAndTemplates());
        } catch (TaskUser.EscalationNeededException e) {
            return new Forecast(List.of(), Map.of(), List.of(), List.of(), List.of(), true, Set.of());
        }
    }

    private PlayRun createPlayRun(Mapping keys, Path directory) {
        return new PlayRun(sources, selector, reachedSteps, guards, source, new Play(keys, directory));
    }

    private void runPlays() {
        var request = source.request();
        var loaded = source.loaded();

        loaded.warnings().forEach(problems::add);
        var file = request.environment()
                .workingDirectory()
                .resolve(request.runbook())
                .normalize();
        var start = Mapping.empty(loaded.runbook().steps().getFirst().position());
        var play = loaded.runbook().play();
        problems.reportFailures(start, () -> {
            if (play.isPresent()) {
                createPlayRun(start, file.resolveSibling("")).runRunbook(play.get());
            } else {
                request.values().stream()
                        .filter(value -> !value.equals(ESCALATION))
                        .forEach(this::addExtraVariables);
                runPlaybook(file, List.of());
            }
        });
        reachedSteps.lint();
        if (!sources.inventory().hasHostData()
                && !stages.limits().mayUseAnyHost()
                && stages.writer().countSteps() == 0
                && !problems.hasErrors()) {
            problems.add(Problem.onCommandLine(
                    "no-hosts",
                    "no play of " + request.runbook() + " has any hosts",
                    "check `hosts`, the inventory and --limit"));
        }
    }

    private void addExtraVariables(RunbookLoadRequest.InputArgument argument) {
        var text = argument.text().strip();

        var values = text.startsWith("@")
                ? files.readVariables(List.of(files.environment().resolvePath(text.substring(1))))
                : text.startsWith("{")
                        ? Task.readVariables(YamlDocument.parse(argument.origin(), text, YamlDialect.INVENTORY)
                                .root())
                        : FreeForm.parse(YamlDocument.createStringScalar(argument.origin(), text), false);
        // The inventory has the connection variables, and hides the passwords among them.
        values.keySet().removeIf(name -> ConnectionVariables.includes(name) || name.matches("ansible_.*pass.*"));
        if (AllowedProblems.isForEngine(argument, files.environment())) {
            values.remove(AllowedProblems.NAME);
        }
        sources.extraVariables().putAll(values);
    }

    private void runPlaybook(Path file, List<Mapping> imported) {
        if (imported.size() > MAX_IMPORT_DEPTH) {
            throw Refusals.create(
                    "include-cycle",
                    "the playbooks import each other in a cycle, or exceed the limit of " + MAX_IMPORT_DEPTH
                            + " nested imports",
                    "remove the cycle");
        }
        var directory = file.resolveSibling("");
        for (var item : Task.listItems(Optional.of(files.read(file)))) {
            problems.reportFailures(item, () -> {
                var keys = Task.asMapping(item, "a play");
                var other = keys.entries().stream()
                        .filter(entry -> entry.name().endsWith(AnsibleContent.PLAYBOOK))
                        .findFirst();
                if (other.isEmpty()) {
                    sources.inventory().setHiddenDirectories(listHiddenDirectories(directory));
                    createPlayRun(renameUser(keys), directory).runPlay(imported);
                    return;
                }
                var importing = new Play(keys, directory);
                importing.variables().putAll(Task.readVariables(Task.find(keys, "vars")));
                var path = directory
                        .resolve(sources.createStaticScope(importing, new PlayHosts(), Task.ofPlay(keys))
                                .evaluateText(other.get().value()))
                        .normalize();
                if (!path.resolveSibling("").equals(directory) && hasVariablesDirectory(path.resolveSibling(""))) {
                    throw Refusals.unsupported(
                            "group_vars or host_vars next to an imported playbook",
                            "move them next to the main playbook");
                }
                runPlaybook(
                        path,
                        Stream.concat(
                                        imported.stream(),
                                        Stream.of(keys.filter(Set.of("when", "tags", "vars")::contains)))
                                .toList());
            });
        }
    }

    /** In a play, {@code user} is the old name of {@code remote_user}. */
    private static Mapping renameUser(Mapping play) {
        if (play.keys().contains("remote_user")) {
            return play;
        }
        var entries = play.entries().stream()
                .map(entry -> entry.name().equals("user")
                        ? new MappingEntry(entry.key().withText("remote_user"), entry.value())
                        : entry);
        return new Mapping(play.position(), entries.toList());
    }

    /** Ansible reads the variables next to the main playbook only for the plays in that directory, or with an inventory there. */
    private List<Path> listHiddenDirectories(Path directory) {
        var base = source.request().environment().workingDirectory();
        var main = base.resolve(source.request().runbook()).normalize().resolveSibling("");
        if (directory.equals(main) || !hasVariablesDirectory(main)) {
            return List.of();
        }
        var hidden = new ArrayList<>(List.of(main.resolve("group_vars"), main.resolve("host_vars")));
        for (var inventory : source.request().inventories()) {
            var path = base.resolve(inventory).normalize();
            var home = Files.isRegularFile(path) ? path.resolveSibling("") : path;
            hidden.removeIf(variables -> isSameDirectory(variables, home.resolve(variables.getFileName())));
        }
        return List.copyOf(hidden);
    }

    /** An inventory often has a link to the variables next to the playbook. */
    private static boolean isSameDirectory(Path first, Path second) {
        try {
            return Files.isSameFile(first, second);
        } catch (IOException _) {
            return false;
        }
    }

    private static boolean hasVariablesDirectory(Path directory) {
        return Stream.of("group_vars", "host_vars").map(directory::resolve).anyMatch(Files::isDirectory);
    }

    private final class Participants implements Stages.Participants {
        @Override
        public void checkBeforeStage() {
            reachedSteps.lintBeforeStage();
        }

        @Override
        public void forgetReads(List<Path> destinations) {
            files.recordStage(destinations);
            sources.reads().forgetAnswers();
            // Without pending steps, the operator has resumed the run.
            if (stages.writer().hasPendingAccountChanges() || stages.writer().countSteps() == 0) {
                sources.reads().forgetAccounts();
            }
        }

        @Override
        public RunbookLoadResult.LoadedRunbook createRunbook(List<Step> steps, List<Problem> warnings) {
            return files.createRunbook(source.loaded(), steps, warnings);
        }
    }
}
