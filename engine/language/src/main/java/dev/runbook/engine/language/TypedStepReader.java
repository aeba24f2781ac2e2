package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.language.bind.InheritedEnvironment;
import dev.runbook.engine.language.bind.StepParameterBinder;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.expression.ExpressionTemplateParser;
import dev.runbook.engine.language.expression.InventoryIndex;
import dev.runbook.engine.language.expression.VariableDeclarations;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.inventory.pattern.HostPattern;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Checks the typed steps of playbooks and roles as the loader checks those of a runbook. The steps share their IDs. */
public final class TypedStepReader {
    /** A step index that follows every step of a runbook, whose outputs are therefore available. */
    private static final int FIRST_INDEX = 1_000_000;

    private final Catalog catalog;
    private final InvocationEnvironment environment;
    private final Consumer<Problem> problems;
    private final NameScope names;

    /** A task is read once, although batches and repeated includes reach it again. */
    private final Map<Use, Optional<RunbookPlay.Single>> steps = new HashMap<>();

    /** A task, and the index of the runbook's step whose variables the task sees. */
    private record Use(SourcePosition task, Optional<Integer> includingStep) {}

    public TypedStepReader(
            Catalog catalog, InvocationEnvironment environment, Inventory inventory, Consumer<Problem> problems) {
        this.catalog = catalog;
        this.environment = environment;
        this.problems = problems;
        names = NameScope.ofFile(new InventoryIndex(inventory), Map.of(), List.of(), "#task")
                .withLoopItem();
    }

    /**
     * Reads the parameters of a task and its {@link TaskSyntax#TYPED_STEP_KEYS}. Returns empty after reporting an error.
     *
     * @param including the step of a runbook that includes the task
     */
    public Optional<RunbookPlay.Single> read(Mapping task, Optional<RunbookPlay.Single> including) {
        return steps.computeIfAbsent(
                new Use(task.position(), including.map(source -> source.step().index())),
                _ -> parse(task, createScope(including)));
    }

    private Optional<RunbookPlay.Single> parse(Mapping task, NameScope visible) {
        var own = task.filter(key -> !TaskSyntax.KEYWORDS.contains(key) && !TaskSyntax.isLoop(key));
        var templates = visible.createTemplateReader(problems);
        var resolver = new InputExpressionResolver(templates, List.of(), Map.of(), problems);
        var parser = new StepParser(catalog, new StepParameterBinder(environment, problems), resolver, problems);
        var keys = new YamlMappingReader(own, "a step", Optional.of(resolver), problems);
        keys.find("hosts")
                .ifPresent(hosts -> problems.accept(Problem.at(
                        hosts.position(),
                        "unknown-field",
                        "a task of a playbook or a role cannot have \"hosts\"",
                        "start another play, or use `when`")));
        TaskSyntax.rejectRemovedSyntax(task, problems);
        var settings =
                parser.readSettings(keys, StepSettings.DEFAULTS.withHosts(Optional.of(HostPattern.all())), FIRST_INDEX);
        var id = visible.declareStep(own, 0, catalog, problems);
        return parser.read(keys, settings, InheritedEnvironment.NONE, id, FIRST_INDEX)
                .map(step -> new RunbookPlay.Single(task, step, templates.declarations(), InheritedEnvironment.NONE));
    }

    /** Returns the outputs of the steps that have been read, and the names of the runbook's step that includes a task. */
    public VariableDeclarations listNames(Optional<RunbookPlay.Single> including) {
        return createScope(including).createTemplateReader(problems).declarations();
    }

    private NameScope createScope(Optional<RunbookPlay.Single> including) {
        return including.isPresent() ? names.with(including.get().names().values()) : names;
    }

    /** Returns a condition for the planner if the given one names a planned output, and otherwise empty. */
    public Optional<StepWhenCondition> readPlannedCondition(YamlValue condition, VariableDeclarations visible) {
        if (!(condition instanceof Scalar text)
                || visible.values().keySet().stream().noneMatch(name -> name.startsWith("steps."))
                || UntypedValueParser.streamVariableNames(text, true).noneMatch("steps"::equals)) {
            return Optional.empty();
        }
        return new ExpressionTemplateParser(visible, problems)
                .parseCondition(text, FIRST_INDEX)
                .map(template -> new StepWhenCondition.ExpressionCondition(
                        template, text.text().strip()));
    }

    /** Reports a step for the whole cluster that is in a batch or has a delegate. */
    public void checkPlacement(Step step) {
        new RollingUpdateValidator(problems).checkStepType(step);
    }
}
