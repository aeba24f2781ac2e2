package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import dev.runbook.engine.language.ansible.AnsibleEquivalents;
import dev.runbook.engine.language.bind.InheritedEnvironment;
import dev.runbook.engine.language.bind.StepParameterBinder;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.expression.InventoryIndex;
import dev.runbook.engine.language.expression.VariableDeclarations.Declaration;
import dev.runbook.engine.language.expression.VariableDefinition;
import dev.runbook.engine.language.inventory.pattern.HostPattern;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Reads and checks the steps, blocks and includes of a runbook. It evaluates no loop, condition or notification. The
 * result is a play for the interpreter, and the same steps as a flat list.
 */
final class StepExpander {
    /** The maximum number of includes in a runbook. Nested includes can multiply. */
    private static final int MAX_EXPANSIONS = 1000;

    private final Catalog catalog;
    private final StepParameterBinder binder;
    private final RunbookFiles files;
    private final InventoryIndex variables;

    private final Function<NameScope, InputExpressionResolver> resolvers;
    private final Consumer<Problem> problems;

    private final List<Step> steps = new ArrayList<>();
    private final Set<HostPattern> patterns = new LinkedHashSet<>();
    private final Set<HostPattern> requiredHosts = new LinkedHashSet<>();

    /** The index of the next step. Invalid steps also use up an index, so it can exceed the number of valid steps. */
    private int nextIndex;

    /** The tasks of the list that is being read. */
    private List<RunbookPlay.Node> nodes = new ArrayList<>();

    private List<RunbookPlay.Node> handlers = new ArrayList<>();

    /** The context in which each valid step was read, by the index of the step. */
    private final Map<Integer, ExpansionContext> contexts = new HashMap<>();

    /** The keys that only the interpreter can evaluate. */
    private final List<Scalar> interpretedKeys = new ArrayList<>();

    private boolean hasInvalidStep;
    private int blockCount;
    private int expansionCount;

    /** The current file, visible variables and inherited settings at one point in a runbook. */
    record ExpansionContext(
            RunbookFile file, NameScope names, StepSettings settings, InheritedEnvironment environment) {
        ExpansionContext withSettings(StepSettings other) {
            return new ExpansionContext(file, names, other, environment);
        }
    }

    StepExpander(
            Catalog catalog,
            StepParameterBinder binder,
            RunbookFiles files,
            InventoryIndex variables,
            Function<NameScope, InputExpressionResolver> resolvers,
            Consumer<Problem> problems) {
        this.catalog = catalog;
        this.binder = binder;
        this.files = files;
        this.variables = variables;

        this.resolvers = resolvers;
        this.problems = problems;
    }

    /** Returns the valid runbook steps that have been produced so far by expanding blocks and includes. */
    List<Step> steps() {
        return steps;
    }

    /** Returns the host patterns of all steps that were expanded so far, including invalid steps. */
    Set<HostPattern> patterns() {
        return patterns;
    }

    /** Returns the {@code require_hosts} patterns of all files that were expanded so far. */
    List<HostPattern> requiredHosts() {
        return List.copyOf(requiredHosts);
    }

    /** Returns the variables that are visible at the top level of a runbook file, before its first step. */
    NameScope createFileScope(RunbookFile file, Map<String, Declaration> inputs) {
        var scope = NameScope.ofFile(
                variables, inputs, file.steps(), file.includedBy().isEmpty() ? "" : createIdSuffix());
        return new UntypedValueParser(nextIndex, problems).readVariables(file.root(), scope);
    }

    /** Adds the environment variables of a runbook file, block or include to the inherited ones. */
    InheritedEnvironment readEnvironment(Mapping owner, InheritedEnvironment inherited, NameScope names) {
        return binder.bindEnvironment(owner, inherited, names.createTemplateReader(problems), nextIndex);
    }

    /** Flattens the blocks and includes of a runbook file and returns the file's outputs. */
    Map<String, VariableDefinition> expandFile(
            RunbookFile file, NameScope names, StepSettings settings, InheritedEnvironment environment) {
        var resolver = resolvers.apply(names);
        new HostsFieldParser(resolver, problems)
                .readRequiredHosts(new YamlMappingReader(file.root(), "a runbook", Optional.of(resolver), problems))
                .ifPresent(requiredHosts::add);
        var inFile = file.root().findMappingEntry("serial").isPresent()
                ? applyBlockSettings(file.root(), settings, names)
                : settings;
        var context = new ExpansionContext(file, names, inFile, environment);
        var tasks = readStepList(file.root(), "steps", "runbook", context);
        if (file.root().findMappingEntry("serial").isPresent()) {
            nodes.add(new RunbookPlay.Block(
                    file.root().filter(_ -> false), inFile.blocks().getLast(), tasks, List.of(), List.of()));
        } else {
            nodes.addAll(tasks);
        }
        readHandlers(context);
        return new UntypedValueParser(nextIndex, problems).readOutputs(file.root(), names);
    }

    /** Reads the handlers of a file. Like those of a role, they precede the handlers of the including file. */
    private void readHandlers(ExpansionContext file) {
        var root = file.file().root();
        var section = YamlMappingReader.withoutExpressions(root, "a runbook", problems)
                .find("handlers");
        if (section.isEmpty()
                || (section.get() instanceof Sequence list && list.items().isEmpty())) {
            return;
        }
        int count = steps.size();
        var settings = StepSettings.DEFAULTS
                .withHosts(Optional.of(HostPattern.all()))
                .withSuppressions(file.settings().suppressions());
        boolean usesAllHosts = patterns.contains(HostPattern.all());
        handlers.addAll(readStepList(
                root,
                "handlers",
                "runbook",
                new ExpansionContext(file.file(), file.names(), settings, file.environment())));
        // Only the interpreter knows where and on which hosts a handler runs.
        steps.subList(count, steps.size()).clear();
        if (!usesAllHosts) {
            patterns.remove(HostPattern.all());
        }
    }

    /** Adds the steps that the expanded steps and handlers imply, and assigns new indexes. Call this method last. */
    void completeSteps() {
        var completedTasks = complete(nodes);
        var completedHandlers = complete(handlers);
        nextIndex = 0;
        steps.clear();
        nodes = assignIndexes(completedTasks, steps::add);
        handlers = assignIndexes(completedHandlers, _ -> {});
    }

    private List<RunbookPlay.Node> complete(List<RunbookPlay.Node> tasks) {
        var editor = new StepListEditor(this, tasks, problems);
        catalog.extensions(StepListCompleter.class).forEach(completer -> completer.complete(editor));
        return editor.build();
    }

    private List<RunbookPlay.Node> assignIndexes(List<RunbookPlay.Node> tasks, Consumer<Step> numbered) {
        return RunbookPlay.replaceTasks(tasks, task -> {
            var step =
                    task.step().with(nextIndex++, task.step().id(), task.step().call());
            numbered.accept(step);
            return List.of(task.withStep(step));
        });
    }

    ExpansionContext getContext(Step step) {
        return Objects.requireNonNull(contexts.get(step.index()));
    }

    /**
     * Checks a typed step that the author has not written. Returns empty after reporting an error.
     *
     * @param index the index of the first step whose outputs the step cannot use
     */
    Optional<RunbookPlay.Single> bindStep(Mapping mapping, MappingEntry call, ExpansionContext context, int index) {
        var resolver = resolvers.apply(context.names());
        var parser = new StepParser(catalog, binder, resolver, problems);
        var keys = new YamlMappingReader(mapping, "a step", Optional.of(resolver), problems);
        var settings = parser.readSettings(keys, context.settings(), index);
        settings.hosts().ifPresent(patterns::add);
        var step = parser.read(keys, settings, context.environment(), Optional.empty(), index);
        step.ifPresent(new RollingUpdateValidator(problems)::checkStepType);
        return step.map(valid -> new RunbookPlay.Single(
                new Mapping(mapping.position(), List.of(call)),
                valid,
                resolver.templates().declarations(),
                context.environment()));
    }

    /** Checks the play and returns it. Returns empty if the interpreter would only pass the steps on. */
    Optional<RunbookPlay> finishPlay() {
        if (interpretedKeys.isEmpty() && handlers.isEmpty()) {
            return Optional.empty();
        }
        var play = new RunbookPlay(List.copyOf(nodes), List.copyOf(handlers));
        new HandlerNameCheck(problems).check(play, hasInvalidStep);
        checkSafeguards(play.tasks(), Map.of(), /* isRescued= */ false, /* isInAlways= */ false);
        checkSafeguards(play.handlers(), Map.of(), /* isRescued= */ false, /* isInAlways= */ false);
        return Optional.of(play);
    }

    /** Applies the checks of the interpreter early, because a runbook is validated even if its inputs are missing. */
    private void checkSafeguards(
            List<RunbookPlay.Node> tasks, Map<String, YamlValue> inherited, boolean isRescued, boolean isInAlways) {
        for (var node : tasks) {
            var keywords = new HashMap<>(inherited);
            node.keys().entries().forEach(entry -> keywords.put(entry.name(), entry.value()));
            switch (node) {
                case RunbookPlay.Single task -> {
                    if (task.isTyped()) {
                        StepSafeguards.checkKeywords(
                                task.step(), name -> Optional.ofNullable(keywords.get(name)), problems);
                        StepSafeguards.checkSection(task.step(), isRescued, isInAlways, problems);
                    }
                }
                case RunbookPlay.Block block -> {
                    checkSafeguards(
                            block.tasks(),
                            keywords,
                            isRescued || !block.rescue().isEmpty(),
                            isInAlways);
                    checkSafeguards(block.rescue(), keywords, isRescued, isInAlways);
                    checkSafeguards(block.always(), keywords, isRescued, /* isInAlways= */ true);
                }
            }
        }
    }

    /** Expands the steps in the {@code finally} section, which run on the runbook controller. */
    void expandFinally(RunbookFile file, NameScope names) {
        if (file.root().findMappingEntry("finally").isPresent()) {
            expandStepList(
                    file.root(),
                    "finally",
                    "finally section",
                    new ExpansionContext(
                            file,
                            names.with("run.outcome", FinallyStepValidator.OUTCOME),
                            StepSettings.DEFAULTS.withHosts(Optional.of(FinallyStepValidator.CONTROLLER)),
                            InheritedEnvironment.NONE));
            for (var key : interpretedKeys) {
                if (TaskSyntax.KEYWORDS.contains(key.text())
                        || TaskSyntax.isLoop(key.text())
                        || key.text().matches("rescue|always")) {
                    problems.accept(Problem.at(
                            key.position(),
                            "not-supported",
                            "\"" + key.text() + "\" cannot be used under \"finally\"",
                            "remove the key, or move the step to the \"always\" section of a block"));
                }
            }
        }
    }

    private List<RunbookPlay.Node> readStepList(Mapping owner, String key, String noun, ExpansionContext context) {
        var outer = nodes;
        nodes = new ArrayList<>();
        expandStepList(owner, key, noun, context);
        var read = List.copyOf(nodes);
        nodes = outer;
        return read;
    }

    private void expandStepList(Mapping owner, String key, String noun, ExpansionContext context) {
        var keys = YamlMappingReader.withoutExpressions(owner, "a " + noun, problems);
        var value = keys.find(key);
        if (value.orElse(null) instanceof Sequence list && !list.items().isEmpty()) {
            list.items().forEach(item -> expandItem(item, context));
        } else if (value.isPresent() && !(value.get() instanceof Sequence)) {
            keys.reportWrongType(value.get(), "\"" + key + "\" must be a list", "start each step with a dash (-)");
        } else {
            problems.accept(Problem.at(
                    owner.findMappingEntry(key)
                            .map(entry -> entry.key().position())
                            .orElse(owner.position()),
                    "no-steps",
                    "the " + noun + " has no steps",
                    "add at least one step under the \"" + key + "\" key"));
        }
    }

    private void expandItem(YamlValue item, ExpansionContext context) {
        if (item instanceof Mapping mapping) {
            expandStepOrBlock(mapping, context);
        } else {
            problems.accept(
                    Problem.at(item.position(), "wrong-type", "a step must be a mapping, not " + item.describe(), ""));
        }
    }

    private void expandStepOrBlock(Mapping mapping, ExpansionContext outer) {
        boolean hasLoop = mapping.keys().stream().anyMatch(TaskSyntax::isLoop);
        var names = new UntypedValueParser(nextIndex, problems)
                .readVariables(mapping, hasLoop ? outer.names().withLoopItem() : outer.names());
        var context = new ExpansionContext(outer.file(), names, outer.settings(), outer.environment());
        if (mapping.findMappingEntry("block").isPresent()) {
            expandBlock(mapping, context);
        } else if (mapping.findMappingEntry("include").isPresent()) {
            expandInclude(mapping, context);

        } else {
            addStep(mapping, context);
        }
    }

    private void addStep(Mapping mapping, ExpansionContext context) {
        var module = TaskSyntax.findModule(mapping, catalog);
        var interpreted = new HashSet<>(TaskSyntax.listInterpretedKeys(mapping, catalog));
        if (module.isPresent()) {
            interpreted.addAll(TaskSyntax.KEYWORDS);
            RunbookKeywords.STEP_KEYS.forEach(interpreted::remove);
            interpreted.remove("environment");
            interpreted.add(module.get().name());
        }
        if (!interpreted.isEmpty()) {
            takeInterpretedKeys(mapping, interpreted);
            TaskSyntax.rejectRemovedSyntax(mapping, problems);
            interpreted.addAll(listKeysWithTaskValues(mapping));
        }
        var own = mapping.filter(key -> !interpreted.contains(key));
        var index = nextIndex++;
        var id = context.names().declareStep(mapping, index, catalog, problems);
        var resolver = resolvers.apply(context.names());
        var reader = new StepParser(catalog, binder, resolver, problems);
        var keys = new YamlMappingReader(own, "a step", Optional.of(resolver), problems);
        var settings = reader.readSettings(keys, context.settings(), index);
        settings.hosts().ifPresent(patterns::add);
        checkInterpretedExpressions(mapping, resolver, index);

        var environment = context.environment();
        Optional<Step> step;
        if (module.isPresent()) {
            keys.rejectUnknownKeys(RunbookKeywords.MODULE_KEYS, AnsibleEquivalents::findTaskHint);
            reader.requireHosts(mapping, settings);
            if (settings.onFailure() == Step.FailurePolicy.CONTINUE) {
                problems.accept(Problem.at(
                        module.get().key().position(),
                        "not-supported",
                        "on_failure: continue cannot be used with an Ansible module",
                        "use `ignore_errors: true`"));
            }
            environment = readEnvironment(mapping, environment, context.names());
            step = Optional.of(AnsibleContent.createStep(index, module.get(), settings));
            // The variables of a task can have a meaning for its module.
            interpreted.add("vars");
        } else {
            step = reader.read(keys, settings, environment, id, index);
        }
        if (step.isEmpty()) {
            hasInvalidStep = true;
            return;
        }
        new RollingUpdateValidator(problems).checkStepType(step.get());
        steps.add(step.get());
        contexts.put(index, context);
        interpreted.add(step.get().call().type().name());
        nodes.add(new RunbookPlay.Single(
                mapping.filter(interpreted::contains),
                step.get(),
                resolver.templates().declarations(),
                environment));
    }

    /** Returns the keys that the loader leaves to the interpreter if they may use an item or a result, or lack a unit. */
    private static List<String> listKeysWithTaskValues(Mapping task) {
        var keys = new ArrayList<String>();
        for (var entry : task.entries()) {
            if (entry.name().matches("name|delegate_to")
                    && UntypedValueParser.streamVariableNames(entry.value(), false)
                            .anyMatch(name -> !name.equals("inputs"))) {
                keys.add(entry.name());
            } else if (entry.name().equals("timeout")
                    && entry.value() instanceof Scalar seconds
                    && seconds.kind() == YamlValue.ScalarKind.INT) {
                keys.add(entry.name());
            }
        }
        return keys;
    }

    /** Checks the syntax and the names of expressions that the interpreter may not evaluate until late in the run. */
    private void checkInterpretedExpressions(Mapping step, InputExpressionResolver resolver, int index) {
        for (var entry : step.entries()) {
            switch (entry.name()) {
                case "until", "failed_when", "changed_when" ->
                    entry.value()
                            .streamScalars()
                            .filter(condition -> !condition.isNull())
                            .forEach(condition -> resolver.templates().parseCondition(condition, index));
                case "loop" -> {
                    if (entry.value() instanceof Sequence
                            || (entry.value() instanceof Scalar text && text.isTemplate())) {
                        new UntypedValueParser(index, problems).read(entry.value(), resolver.templates());
                    } else {
                        problems.accept(Problem.at(
                                entry.value().position(),
                                "wrong-type",
                                "\"loop\" must be a list, not " + entry.value().describe(),
                                "use a list such as [a, b], or an expression such as \"{{ groups.all }}\""));
                    }
                }
                default -> {}
            }
        }
    }

    /** Returns the given keys of a step or a block, and records that the runbook needs the interpreter for them. */
    private Mapping takeInterpretedKeys(Mapping owner, Collection<String> names) {
        var keys = owner.filter(names::contains);
        keys.entries().forEach(entry -> interpretedKeys.add(entry.key()));
        return keys;
    }

    private void expandBlock(Mapping mapping, ExpansionContext context) {
        var settings = readBlockOrIncludeSettings(mapping, "a block", RunbookKeywords.BLOCK_KEYS, context);
        var inBlock = applyBlockSettings(mapping, settings, context.names());
        var inside = new ExpansionContext(
                context.file(),
                context.names(),
                inBlock,
                readEnvironment(mapping, context.environment(), context.names()));
        var sections = takeInterpretedKeys(mapping, List.of("rescue", "always")).keys();
        nodes.add(new RunbookPlay.Block(
                takeInterpretedKeys(mapping, RunbookKeywords.TASK_KEYS),
                inBlock.blocks().getLast(),
                readStepList(mapping, "block", "block", inside),
                sections.contains("rescue") ? readStepList(mapping, "rescue", "rescue section", inside) : List.of(),
                sections.contains("always") ? readStepList(mapping, "always", "always section", inside) : List.of()));
    }

    private void expandInclude(Mapping mapping, ExpansionContext context) {
        var settings = readBlockOrIncludeSettings(mapping, "an include", RunbookKeywords.INCLUDE_KEYS, context);
        rejectUnusedVariables(mapping);
        var environment = readEnvironment(mapping, context.environment(), context.names());
        var reference = readIncludeReference(mapping);
        var outputs = reference
                .filter(scalar -> tryCountExpansion(scalar.position()))
                .flatMap(scalar -> files.readIncludedFile(scalar, context.file()))
                .map(file -> expandIncludedFile(
                        mapping,
                        reference.orElseThrow(),
                        new ExpansionContext(file, context.names(), settings, environment)));
        var names = context.names();
        names.readId(mapping, problems)
                .ifPresent(id -> outputs.ifPresentOrElse(
                        found -> found.forEach((name, value) -> names.declareOutput(id, name, Declaration.of(value))),
                        () -> names.markStepInvalid(id)));
    }

    /**
     * Reports the variables of an include that none of its own keys use. Ansible passes such variables to the included
     * file, so ignoring them would silently change the meaning of a ported playbook.
     */
    private void rejectUnusedVariables(Mapping include) {
        var used = include.entries().stream()
                .flatMap(entry -> UntypedValueParser.streamVariableNames(
                        entry.value(), entry.name().equals("when")))
                .toList();
        for (var variable :
                new UntypedValueParser(nextIndex, problems).listNamedValues(include, "vars", "a variable")) {
            if (!used.contains(variable.name())) {
                problems.accept(Problem.at(
                        variable.key().position(),
                        "not-supported",
                        "variable " + variable.name() + " has no effect, because the included file cannot see it",
                        "pass the value under \"with\", and declare it under \"inputs\" in the included file"));
            }
        }
    }

    private Optional<Scalar> readIncludeReference(Mapping mapping) {
        var keys = YamlMappingReader.withoutExpressions(mapping, "an include", problems);
        if (mapping.findMappingEntry("include").orElseThrow().value() instanceof Scalar scalar && scalar.isNull()) {
            keys.reportWrongType(
                    scalar,
                    "\"include\" must be a path or the name of a runbook that is shipped with this program",
                    "");
        }
        return keys.readString("include");
    }

    /**
     * Expands an included file and returns its outputs.
     *
     * @param context the included file, with the variables and step settings that it inherits from the include
     *     statement
     */
    private Map<String, VariableDefinition> expandIncludedFile(
            Mapping include, Scalar reference, ExpansionContext context) {
        var file = context.file();
        file.root()
                .findMappingEntry("finally")
                .ifPresent(entry -> problems.accept(Problem.at(
                        entry.key().position(),
                        "not-supported",
                        "an included file cannot have a \"" + entry.name() + "\" section",
                        "move the section to the runbook that includes this file")));
        var inputs = new IncludeArguments(
                        reference, context.names(), resolvers.apply(context.names()), binder, nextIndex, problems)
                .bind(include, DeclaredInputs.read(file, files, binder, problems));
        var names = createFileScope(file, inputs);
        var resolver = resolvers.apply(names);
        var keys = new YamlMappingReader(file.root(), "a runbook", Optional.of(resolver), problems);
        var settings = context.settings().withSuppressions(keys.readSuppressions());
        if (keys.has("hosts") && include.findMappingEntry("hosts").isEmpty()) {
            settings = settings.withHosts(new HostsFieldParser(resolver, problems).read(keys));
        }
        var inBlock = applyBlockSettings(include, settings, context.names());
        var outer = nodes;
        nodes = new ArrayList<>();
        var outputs = expandFile(file, names, inBlock, readEnvironment(file.root(), context.environment(), names));
        outer.add(new RunbookPlay.Block(
                takeInterpretedKeys(include, RunbookKeywords.TASK_KEYS),
                inBlock.blocks().getLast(),
                List.copyOf(nodes),
                List.of(),
                List.of()));
        nodes = outer;
        return outputs;
    }

    private StepSettings readBlockOrIncludeSettings(
            Mapping mapping, String noun, List<String> knownKeys, ExpansionContext context) {
        var resolver = resolvers.apply(context.names());
        var keys = new YamlMappingReader(mapping, noun, Optional.of(resolver), problems);
        keys.rejectUnknownKeys(knownKeys, AnsibleEquivalents::findTaskHint);
        return new StepParser(catalog, binder, resolver, problems).readSettings(keys, context.settings(), nextIndex);
    }

    private StepSettings applyBlockSettings(Mapping mapping, StepSettings settings, NameScope names) {
        var keys = new YamlMappingReader(mapping, "a block", Optional.of(resolvers.apply(names)), problems);
        var serial = new RollingUpdateValidator(problems).readBatchSize(keys, settings.blocks());
        return settings.inBlock(
                new StepBlock(blockCount++, settings.hosts().orElseGet(HostPattern::all), serial, mapping.position()));
    }

    /**
     * Counts an include. Returns false if the limit is exceeded, and reports that error only once.
     */
    private boolean tryCountExpansion(SourcePosition position) {
        if (++expansionCount == MAX_EXPANSIONS + 1) {
            problems.accept(Problem.at(
                    position,
                    "too-many-steps",
                    "the number of included files exceeds the limit of " + MAX_EXPANSIONS,
                    "include fewer files, or repeat a step with `loop`"));
        }
        return expansionCount <= MAX_EXPANSIONS;
    }

    private String createIdSuffix() {
        return "#" + expansionCount;
    }
}
