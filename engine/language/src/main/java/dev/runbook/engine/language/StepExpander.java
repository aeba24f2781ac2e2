package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.RunTimeExpression;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.api.step.HostStateFlag;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import dev.runbook.engine.language.ansible.AnsibleEquivalents;
import dev.runbook.engine.language.bind.InheritedEnvironment;
import dev.runbook.engine.language.bind.StepParameterBinder;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.expression.EvaluationResult;
import dev.runbook.engine.language.expression.ExpressionScope;
import dev.runbook.engine.language.expression.ExpressionType;
import dev.runbook.engine.language.expression.InventoryIndex;
import dev.runbook.engine.language.expression.ParameterBindingResult;
import dev.runbook.engine.language.expression.VariableDeclarations.Declaration;
import dev.runbook.engine.language.expression.VariableDefinition;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.pattern.HostPattern;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Expands the blocks, loops and includes of a runbook into a flat list of steps. */
final class StepExpander {
    /** The maximum number of loop iterations and includes in a runbook. A plan cannot have more steps than this. */
    private static final int MAX_EXPANSIONS = 1000;

    private final Catalog catalog;
    private final StepParameterBinder binder;
    private final RunbookFiles files;
    private final InventoryIndex variables;
    private final Inventory inventory;
    private final Optional<HostPattern> limit;
    private final Function<NameScope, InputExpressionResolver> resolvers;
    private final Consumer<Problem> problems;

    private final List<Step> steps = new ArrayList<>();
    private final Set<HostPattern> patterns = new LinkedHashSet<>();
    private final Set<HostPattern> requiredHosts = new LinkedHashSet<>();

    /** The index of the next step. Invalid steps also use up an index, so it can exceed the number of valid steps. */
    private int nextIndex;

    private final HandlerRegistry handlers;

    /** The handler whose steps are being expanded. */
    private Optional<HandlerCall> currentHandler = Optional.empty();

    /** Whether the steps that are being expanded are only validated, and then discarded. */
    private boolean isValidatingOnly;

    private int blockCount;
    private int expansionCount;

    /** The current file, visible variables and inherited settings at one point in a runbook. */
    record ExpansionContext(
            RunbookFile file, NameScope names, StepSettings settings, InheritedEnvironment environment) {}

    StepExpander(
            Catalog catalog,
            StepParameterBinder binder,
            RunbookFiles files,
            InventoryIndex variables,
            Optional<HostPattern> limit,
            Function<NameScope, InputExpressionResolver> resolvers,
            Consumer<Problem> problems) {
        this.catalog = catalog;
        this.binder = binder;
        this.files = files;
        this.variables = variables;
        this.inventory = variables.inventory();
        this.limit = limit;
        this.resolvers = resolvers;
        this.problems = problems;
        this.handlers = new HandlerRegistry(inventory, problems);
    }

    /** Returns the valid runbook steps that have been produced so far by expanding blocks, loops and includes. */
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

    /** Flattens the blocks, loops and includes of a runbook file and returns the file's outputs. */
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
        var defined = handlers.read(context, resolver);
        if (!isValidatingOnly) {
            handlers.register(defined);
        }
        expandStepList(file.root(), "steps", "runbook", context);
        flushAtEndOfBatch(settings, inFile);
        var anyHosts = settings.hosts().orElseGet(HostPattern::all);
        for (var handler : defined) {
            var call = new HandlerCall(handler.number(), nextIndex, Set.of(), anyHosts, Optional.empty());
            validateOnly(() -> expandHandler(handler, call, StepSettings.DEFAULTS.withHosts(Optional.of(anyHosts))));
        }
        return new UntypedValueParser(nextIndex, problems).readOutputs(file.root(), names);
    }

    /** Adds the handlers that are pending at the end of the runbook, and reports notifications that reach no handler. */
    void finishHandlers() {
        flushAtEndOfPlay(StepSettings.DEFAULTS);
        handlers.reportUnknownTopics();
        handlers.reportPendingNotifications();
    }

    /** Flushes the handlers if a block that has just been expanded is serial, because each batch is like a play. */
    private void flushAtEndOfBatch(StepSettings outside, StepSettings inside) {
        if (inside.blocks().size() > outside.blocks().size()
                && inside.blocks().getLast().serial().isPresent()) {
            flushAtEndOfPlay(inside);
        }
    }

    /** Ansible flushes after {@code tasks} and after {@code post_tasks}, so a handler can notify an earlier handler. */
    private void flushAtEndOfPlay(StepSettings settings) {
        flushHandlers(settings);
        flushHandlers(settings);
    }

    private void flushHandlers(StepSettings flush) {
        if (isValidatingOnly || currentHandler.isPresent()) {
            return;
        }
        var flushed = flush.hosts().orElseGet(HostPattern::all);
        for (var handler : handlers.listHandlers()) {
            var notifiers = handlers.takeNotifiers(handler, flushed, flush.when());
            var indexes = notifiers.stream().map(Step::index).collect(Collectors.toSet());
            var tags = notifiers.stream()
                    .flatMap(step -> step.tags().stream())
                    .collect(Collectors.toCollection(TreeSet::new));
            handlers.findNotifiedHosts(notifiers, flushed)
                    .ifPresent(hosts -> expandHandler(
                            handler,
                            new HandlerCall(handler.number(), nextIndex, indexes, hosts, flush.when()),
                            flush.forHandler(hosts, tags)));
        }
    }

    private void expandHandler(HandlerRegistry.Handler handler, HandlerCall call, StepSettings settings) {
        if (tryCountExpansion(handler.body().position())) {
            var outer = currentHandler;
            var file = handler.context();
            currentHandler = Optional.of(call);
            expandItem(
                    handler.body(),
                    new ExpansionContext(
                            file.file(),
                            file.names().withSeparateIds(createIdSuffix()),
                            settings.withSuppressions(file.settings().suppressions()),
                            file.environment()));
            currentHandler = outer;
        }
    }

    private void expandMeta(Mapping mapping, ExpansionContext context) {
        var settings = readBlockOrIncludeSettings(mapping, "a meta step", RunbookKeywords.META_KEYS, context);
        var action = mapping.findMappingEntry("meta").orElseThrow().value();
        if (!(action instanceof Scalar scalar && scalar.text().equals("flush_handlers"))) {
            problems.accept(Problem.at(
                    action.position(),
                    "not-supported",
                    "the only meta action is flush_handlers",
                    "use `when` to skip steps or hosts"));
        }
        settings.hosts().ifPresent(patterns::add);
        rejectInHandler("meta", mapping.position());
        flushHandlers(settings);
    }

    private void rejectInHandler(String type, SourcePosition position) {
        if (currentHandler.isPresent()) {
            problems.accept(Problem.at(
                    position,
                    "not-supported",
                    "a handler cannot contain a " + type + " step",
                    "move the step to \"steps\""));
        }
    }

    /** Reports the problems of an expansion without adding its steps to the runbook. */
    private void validateOnly(Runnable expansion) {
        var size = steps.size();
        var index = nextIndex;
        var wasValidatingOnly = isValidatingOnly;
        isValidatingOnly = true;
        expansion.run();
        isValidatingOnly = wasValidatingOnly;
        steps.subList(size, steps.size()).clear();
        nextIndex = index;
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
            handlers.reportUnknownTopics();
        }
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
            mapping.findMappingEntry("loop")
                    .ifPresentOrElse(
                            loop -> expandLoop(mapping, loop.value(), context),
                            () -> expandStepOrBlock(mapping, context));
        } else {
            problems.accept(
                    Problem.at(item.position(), "wrong-type", "a step must be a mapping, not " + item.describe(), ""));
        }
    }

    private void expandLoop(Mapping mapping, YamlValue loop, ExpansionContext context) {
        // As in Ansible, the list can use the variables of its own step. Each iteration reports their problems.
        var names = new UntypedValueParser(nextIndex, _ -> {}).readVariables(mapping, context.names());
        var iterations = new LoopReader(
                        resolvers.apply(names), nextIndex, Concealment.mayWriteLoopItem(mapping), problems)
                .read(loop, () -> findLoopHosts(mapping, context));
        List<NameScope> scopes = new ArrayList<>();
        for (var iteration : iterations) {
            if (!tryCountExpansion(loop.position())) {
                break;
            }
            scopes.add(expandIteration(mapping, iteration, context));
        }
        var sample = scopes.isEmpty() ? validateEmptyLoopBody(mapping, context) : scopes.getFirst();
        context.names().declareLoopOutputs(sample, scopes);
    }

    private NameScope expandIteration(Mapping mapping, LoopReader.Iteration iteration, ExpansionContext context) {
        var names = context.names().enterIteration(iteration.item(), createIdSuffix());
        expandStepOrBlock(
                mapping,
                new ExpansionContext(
                        context.file(), names, context.settings().inIteration(iteration), context.environment()));
        return names;
    }

    /** Validates the body of a loop that has no iterations, without adding its steps to the runbook. */
    private NameScope validateEmptyLoopBody(Mapping mapping, ExpansionContext context) {
        var names = new ArrayList<NameScope>();
        validateOnly(() -> names.add(expandIteration(mapping, LoopReader.PLACEHOLDER, context)));
        return names.getFirst();
    }

    /** Returns the hosts on which a loop may run, or empty if there is no inventory or the host pattern is invalid. */
    private Optional<List<InventoryHost>> findLoopHosts(Mapping mapping, ExpansionContext context) {
        var names = context.names().with("vars.item", LoopReader.PLACEHOLDER.item());
        var resolver = resolvers.apply(new UntypedValueParser(nextIndex, problems).readVariables(mapping, names));
        var keys = new YamlMappingReader(mapping, "a step", Optional.of(resolver), problems);
        var settings =
                new StepParser(catalog, binder, resolver, problems).readSettings(keys, context.settings(), nextIndex);
        if (inventory.hosts().isEmpty()) {
            return Optional.empty();
        }
        return settings.hosts()
                .map(pattern -> pattern.selectHostsWithinLimit(inventory, limit).stream()
                        .filter(host -> !isSkippedByWhenCondition(settings, resolver.createScope(host)))
                        .toList());
    }

    private static boolean isSkippedByWhenCondition(StepSettings settings, ExpressionScope scope) {
        return settings.when()
                .filter(condition -> !condition.references().contains("run.id"))
                .map(condition -> condition.evaluate(scope).equals(new ParameterBindingResult.BoundValue<>(false)))
                .orElse(false);
    }

    private void expandStepOrBlock(Mapping mapping, ExpansionContext outer) {
        var names = new UntypedValueParser(nextIndex, problems).readVariables(mapping, outer.names());
        var context = new ExpansionContext(outer.file(), names, outer.settings(), outer.environment());
        if (mapping.findMappingEntry("block").isPresent()) {
            expandBlock(mapping, context);
        } else if (mapping.findMappingEntry("include").isPresent()) {
            expandInclude(mapping, context);
        } else if (mapping.findMappingEntry(AnsibleContent.ROLE).isPresent()) {
            var settings = readBlockOrIncludeSettings(mapping, "a role", RunbookKeywords.ROLE_KEYS, context);
            settings.hosts().ifPresent(patterns::add);
            rejectInHandler(AnsibleContent.ROLE, mapping.position());
            steps.add(AnsibleContent.createStep(
                    nextIndex++,
                    mapping.findMappingEntry(AnsibleContent.ROLE).orElseThrow(),
                    Optional.of(names.createTemplateReader(problems).declarations()),
                    settings));
        } else if (mapping.findMappingEntry("meta").isPresent()) {
            expandMeta(mapping, context);
        } else {
            addStep(mapping, context);
        }
    }

    private void addStep(Mapping mapping, ExpansionContext context) {
        var index = nextIndex++;
        var names = context.names();
        var id = readId(mapping, names);
        id.ifPresent(name -> declareStepOutputs(name, mapping, index, names));
        var resolver = resolvers.apply(names.with(declareResultVariableForRetryCondition(mapping)));
        var reader = new StepParser(catalog, binder, resolver, problems);
        var keys = new YamlMappingReader(mapping, "a step", Optional.of(resolver), problems);
        var settings = reader.readSettings(keys, context.settings(), index);
        settings.hosts().ifPresent(patterns::add);
        handlers.recordUsedTopics(settings.notifications());
        reader.read(keys, settings, context.environment(), id.map(names::qualifyId), index)
                .ifPresent(step -> {
                    new RollingUpdateValidator(problems).checkStepType(step);
                    steps.add(step.withPlacement(
                            limitsRollback(step) ? flushBefore(step, settings) : index, currentHandler));
                    if (!isValidatingOnly) {
                        handlers.addNotifications(steps.getLast(), settings.notifications(), context.file());
                    }
                });
    }

    private boolean limitsRollback(Step step) {
        return !handlers.listHandlers().isEmpty()
                && (step.call().type().hasRole(StepExecutionRole.CHECKPOINT)
                        || step.call()
                                .resolvePreconditionsAndEffects(Map.of())
                                .sets()
                                .contains(HostStateFlag.COMMITTED));
    }

    /**
     * Runs the pending handlers before a checkpoint or commit, and returns the new index of that step. A handler that
     * failed after the step could not get the old files back.
     */
    private int flushBefore(Step step, StepSettings settings) {
        rejectInHandler(step.call().type().name(), step.position());
        nextIndex = step.index();
        flushHandlers(settings.withHosts(step.findEnclosingRollingUpdateBlock().map(StepBlock::hosts)));
        return nextIndex++;
    }

    /**
     * Declares the {@code result} variable, which lets an {@code until} condition read the outputs of the step's latest
     * attempt.
     */
    private Map<String, Declaration> declareResultVariableForRetryCondition(Mapping step) {
        if (step.findMappingEntry("until").isEmpty()) {
            return Map.of();
        }
        return step.keys().stream()
                .flatMap(key -> catalog.find(key).stream())
                .limit(1)
                .flatMap(type -> type.outputs().stream())
                .collect(Collectors.toMap(output -> "result." + output.name(), output -> {
                    var field = new EvaluationResult.EvaluatedValue(
                            RunTimeExpression.ResultField.ofCurrentAttempt(output.name()));
                    return new Declaration(
                            new VariableDefinition(
                                    new ExpressionType.StaticType(output.type(), false),
                                    Set.of("result"),
                                    (_, _) -> field),
                            0,
                            true);
                }));
    }

    private Optional<String> readId(Mapping mapping, NameScope names) {
        return YamlMappingReader.withoutExpressions(mapping, "a step", problems)
                .readString("id")
                .filter(id -> names.registerId(id, problems))
                .map(Scalar::text);
    }

    private void declareStepOutputs(String id, Mapping mapping, int index, NameScope names) {
        var type = mapping.keys().stream()
                .flatMap(key -> catalog.find(key).stream())
                .findFirst();
        if (type.isEmpty()) {
            names.markStepInvalid(id);
            return;
        }
        for (var output : type.get().outputs()) {
            var definition = VariableDefinition.ofScopeVariable(
                    new ExpressionType.StaticType(output.type(), false),
                    "steps." + names.qualifyId(id) + "." + output.name(),
                    "steps." + id + "." + output.name());
            names.declareOutput(id, output.name(), new Declaration(definition, index + 1, output.atRunTime()));
        }
    }

    private void expandBlock(Mapping mapping, ExpansionContext context) {
        var settings = readBlockOrIncludeSettings(mapping, "a block", RunbookKeywords.BLOCK_KEYS, context);
        var inBlock = applyBlockSettings(mapping, settings, context.names());
        expandStepList(
                mapping,
                "block",
                "block",
                new ExpansionContext(
                        context.file(),
                        context.names(),
                        inBlock,
                        readEnvironment(mapping, context.environment(), context.names())));
        flushAtEndOfBatch(settings, inBlock);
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
        readId(mapping, names)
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
        var outputs = expandFile(file, names, inBlock, readEnvironment(file.root(), context.environment(), names));
        flushAtEndOfBatch(settings, inBlock);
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
     * Counts a loop iteration or an include. Returns false if the limit is exceeded, and reports that error only once.
     */
    private boolean tryCountExpansion(SourcePosition position) {
        if (++expansionCount == MAX_EXPANSIONS + 1) {
            problems.accept(Problem.at(
                    position,
                    "too-many-steps",
                    "the total number of loop iterations and included files exceeds the limit of " + MAX_EXPANSIONS,
                    "shorten the list, or pass the whole list to a single command"));
        }
        return expansionCount <= MAX_EXPANSIONS;
    }

    private String createIdSuffix() {
        return "#" + expansionCount;
    }
}
