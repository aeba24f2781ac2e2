package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.ScalarKind;
import dev.runbook.engine.language.RunbookPlay.Node;
import dev.runbook.engine.language.RunbookPlay.Single;
import dev.runbook.engine.language.StepExpander.ExpansionContext;
import dev.runbook.engine.language.bind.ParameterSchemaFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Lets a {@link StepListCompleter} read and extend the parsed steps of a runbook, regardless of the blocks and includes
 * that group them. Every {@link Step} argument must be an element of {@link #steps}.
 */
public final class StepListEditor {
    /** The end of the name of an added step. Every plan, report and error shows the name. */
    private static final String MARK = " [added]";

    private final StepExpander expander;
    private final List<Node> nodes;
    private final Consumer<Problem> problems;

    /** The steps of the author by their index. */
    private final Map<Integer, Slot> slots = new TreeMap<>();

    private int sectionCount;

    /** A step of the author, and the steps that are added next to it in its block. */
    private static final class Slot {
        /** Identifies the innermost {@code rescue} or {@code always} section, and is 0 outside such sections. */
        final int section;

        final List<Single> before = new ArrayList<>();
        final List<Single> after = new ArrayList<>();
        Single task;

        Slot(Single task, int section) {
            this.task = task;
            this.section = section;
        }
    }

    StepListEditor(StepExpander expander, List<Node> nodes, Consumer<Problem> problems) {
        this.expander = expander;
        this.nodes = nodes;
        this.problems = problems;
        collectSlots(nodes, 0);
    }

    private void collectSlots(List<Node> list, int section) {
        for (var node : list) {
            switch (node) {
                case Single task -> slots.put(task.step().index(), new Slot(task, section));
                case RunbookPlay.Block block -> {
                    collectSlots(block.tasks(), section);
                    collectSlots(block.rescue(), ++sectionCount);
                    collectSlots(block.always(), ++sectionCount);
                }
            }
        }
    }

    /** Returns the steps of the author in the order in which they are written. */
    public List<Step> steps() {
        return slots.values().stream().map(slot -> slot.task.step()).toList();
    }

    /** Returns whether no {@code rescue} or {@code always} section contains only one of the two steps. */
    public boolean isInSameSection(Step first, Step second) {
        return getSlot(first).section == getSlot(second).section;
    }

    public boolean hasLoop(Step step) {
        return getSlot(step).task.keys().keys().stream().anyMatch(TaskSyntax::isLoop);
    }

    public boolean hasParameter(Step step, String name) {
        return findParameter(step, name).isPresent();
    }

    public void report(Problem problem) {
        problems.accept(problem);
    }

    /** Adds a step before {@code next}, and after the steps that were added there earlier. */
    public void addBefore(Step next, AddedStep step) {
        bind(step, next, next.index()).ifPresent(getSlot(next).before::add);
    }

    /** Adds a step after {@code previous}, and after the steps that were added there earlier. */
    public void addAfter(Step previous, AddedStep step) {
        bind(step, previous, previous.index() + 1).ifPresent(getSlot(previous).after::add);
    }

    /** Lets a step call another step type, without parameters. The step keeps its name and its settings. */
    public void replaceType(Step step, String type) {
        var slot = getSlot(step);
        var old = getCall(step);
        var call = new MappingEntry(old.key().withText(type), new Mapping(step.position(), List.of()));
        var keys = new ArrayList<>(slot.task.keys().entries());
        keys.set(keys.indexOf(old), call);
        var context = expander.getContext(step);
        var bound = expander.bindStep(
                new Mapping(step.position(), List.of(call)),
                call,
                context.withSettings(context.settings().forAddedStep(step, step.blocks())),
                step.index());
        if (bound.isPresent()) {
            var replaced = step.with(step.index(), step.id(), bound.get().step().call());
            new RollingUpdateValidator(problems).checkStepType(replaced);
            slot.task = new Single(
                    new Mapping(step.position(), keys), replaced, slot.task.names(), slot.task.environment());
        }
    }

    private Optional<Single> bind(AddedStep added, Step neighbor, int index) {
        var origin = added.origin();
        var key = getCall(origin).key();
        var call = new MappingEntry(key.withText(added.type()), convertFields(added.parameters(), origin));
        var keys = new ArrayList<>(List.of(call));
        keys.add(new MappingEntry(key.withText("name"), key.withText(added.name() + MARK)));
        keys.add(new MappingEntry(key.withText("if_present"), createFlag(key, added.ifPresent())));
        added.hosts().ifPresent(hosts -> keys.add(new MappingEntry(key.withText("hosts"), key.withText(hosts))));
        var context = expander.getContext(origin);
        return expander.bindStep(
                new Mapping(origin.position(), keys),
                call,
                new ExpansionContext(
                        context.file(),
                        context.names()
                                .withOutputs(
                                        createAlias(origin),
                                        getSlot(origin).task.step()),
                        context.settings().forAddedStep(origin, neighbor.blocks()),
                        context.environment()),
                index);
    }

    private Mapping convertFields(Map<String, AddedStep.Value> fields, Step origin) {
        var key = getCall(origin).key();
        var entries = new ArrayList<MappingEntry>();
        new TreeMap<>(fields)
                .forEach((name, value) -> convert(value, origin)
                        .ifPresent(converted -> entries.add(new MappingEntry(key.withText(name), converted))));
        return new Mapping(key.position(), entries);
    }

    /** Converts a value to the form that the parameter binder accepts, so that it gets the usual checks and defaults. */
    private Optional<YamlValue> convert(AddedStep.Value value, Step origin) {
        var key = getCall(origin).key();
        return switch (value) {
            case AddedStep.Text(var text) -> Optional.of(key.withText(text));
            case AddedStep.Flag(var flag) -> Optional.of(createFlag(key, flag));
            case AddedStep.Fields(var fields) -> Optional.of(convertFields(fields, origin));
            case AddedStep.OriginParameter(var name) -> findParameter(origin, name);
            case AddedStep.OriginOutput(var name) -> {
                requireId(origin);
                yield Optional.of(key.withText("{{ steps." + createAlias(origin) + "." + name + " }}"));
            }
            case AddedStep.Input(var name) ->
                expander.getContext(origin).names().isDeclared("inputs." + name)
                        ? Optional.of(key.withText("{{ inputs." + name + " }}"))
                        : Optional.empty();
        };
    }

    /** The planner stores only the outputs of steps that have an ID. */
    private void requireId(Step origin) {
        var slot = getSlot(origin);
        var step = slot.task.step();
        var id = step.id().or(() -> Optional.of("#" + step.index()));
        slot.task = slot.task.withStep(step.with(step.index(), id, step.call()));
    }

    private static String createAlias(Step origin) {
        return "step_on_line_" + origin.position().line();
    }

    private static Scalar createFlag(Scalar key, boolean value) {
        return key.withText(String.valueOf(value)).withKind(ScalarKind.BOOL);
    }

    private Optional<YamlValue> findParameter(Step step, String name) {
        var shape = ParameterSchemaFactory.ofRecord(step.call().type().parameters());
        return new Mapping(step.position(), ParameterKeywords.listParameters(shape, getCall(step)))
                .findMappingEntry(name)
                .map(MappingEntry::value);
    }

    private MappingEntry getCall(Step step) {
        return getSlot(step)
                .task
                .keys()
                .findMappingEntry(step.call().type().name())
                .orElseThrow();
    }

    private Slot getSlot(Step step) {
        return Objects.requireNonNull(slots.get(step.index()));
    }

    /** Returns the steps with all changes. An added step still has the index of a neighbor. */
    List<Node> build() {
        return RunbookPlay.replaceTasks(nodes, task -> {
            var slot = getSlot(task.step());
            var tasks = new ArrayList<>(slot.before);
            tasks.add(slot.task);
            tasks.addAll(slot.after);
            return tasks;
        });
    }
}
