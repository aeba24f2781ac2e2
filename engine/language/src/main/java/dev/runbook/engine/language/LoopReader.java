package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import dev.runbook.engine.language.expression.EvaluationResult;
import dev.runbook.engine.language.expression.ExpressionScope;
import dev.runbook.engine.language.expression.ExpressionType;
import dev.runbook.engine.language.expression.ParameterBindingResult;
import dev.runbook.engine.language.expression.ScalarFormatter;
import dev.runbook.engine.language.expression.VariableDefinition;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Computes the iterations of a {@code loop}. The number of iterations must be known when the runbook is loaded, but
 * the items may be computed later.
 *
 * @param step the index of the first step in the loop
 * @param hidesItems whether the names of the steps give the position of an item instead of its value
 */
record LoopReader(InputExpressionResolver resolver, int step, boolean hidesItems, Consumer<Problem> problems) {
    private static final ExpressionType DYNAMIC = new ExpressionType.DynamicType();

    /** A placeholder iteration, used to validate the steps of a loop whose list is unknown, invalid or empty. */
    static final Iteration PLACEHOLDER =
            new Iteration(VariableDefinition.ofUnknownValue(DYNAMIC), Optional.empty(), Optional.empty());

    /**
     * One iteration of a loop.
     *
     * @param label identifies the iteration in step names
     * @param condition limits the iteration to the hosts that have an item at this position, if hosts loop over lists
     *     of different lengths
     */
    record Iteration(VariableDefinition item, Optional<String> label, Optional<StepWhenCondition> condition) {}

    /**
     * Returns the iterations of a loop in order.
     *
     * @param hosts provides the hosts on which the loop runs, or empty if they are unknown
     */
    List<Iteration> read(YamlValue loop, Supplier<Optional<List<InventoryHost>>> hosts) {
        var definitions = new UntypedValueParser(step, problems);
        if (loop instanceof Sequence sequence) {
            var items = sequence.items().stream()
                    .map(item -> definitions.read(item, resolver.templates()))
                    .toList();
            // If the types of the items differ, the body may rightly contain operations that fit only some of them.
            boolean isMixed =
                    items.stream().map(VariableDefinition::type).distinct().count() > 1;
            return labelItems(
                    items.stream()
                            .map(item -> isMixed
                                    ? new VariableDefinition(DYNAMIC, item.references(), item.evaluator())
                                    : item)
                            .toList(),
                    loop.position());
        }

        if (!(loop instanceof Scalar scalar) || !scalar.isTemplate()) {
            return reportInvalidLoop(Problem.at(
                    loop.position(),
                    "wrong-type",
                    "\"loop\" must be a list, not " + loop.describe(),
                    "use a list such as [a, b], or an expression such as \"{{ groups.all }}\""));
        }
        var list = definitions
                .parseTemplate(scalar, resolver.templates())
                .map(template ->
                        new VariableDefinition(DYNAMIC, template.references(), (scope, _) -> template.evaluate(scope)))
                .orElse(PLACEHOLDER.item());
        var lateNames = list.references().stream()
                .filter(name -> name.startsWith("steps.") || name.startsWith("run."))
                .sorted()
                .toList();
        if (!lateNames.isEmpty()) {
            return reportInvalidLoop(Problem.at(
                    loop.position(),
                    "expression-not-allowed",
                    "the number of loop iterations cannot depend on " + String.join(", ", lateNames),
                    "loop over inputs, variables or groups, or list the items one by one"));
        }
        if (resolver.hasUnknownReference(list.references())) {
            return List.of(PLACEHOLDER);
        }
        return resolver.isSameOnAllHosts(list.references())
                ? readItemsCommonToAllHosts(list, loop.position())
                : hosts.get()
                        .map(known -> readListPerHost(list, known, loop.position()))
                        .orElse(List.of(PLACEHOLDER));
    }

    private List<Iteration> readItemsCommonToAllHosts(VariableDefinition list, SourcePosition position) {
        return switch (evaluateList(list, resolver.createScope(), position)) {
            case ParameterBindingResult.BindFailure<List<?>>(var causes) -> reportInvalidLoop(causes.getFirst());
            case ParameterBindingResult.BoundValue<List<?>>(var items) ->
                labelItems(
                        items.stream()
                                .map(item -> VariableDefinition.ofConstant(DYNAMIC, Optional.of(item)))
                                .toList(),
                        position);
        };
    }

    private List<Iteration> labelItems(List<VariableDefinition> items, SourcePosition position) {
        return IntStream.range(0, items.size())
                .mapToObj(index -> new Iteration(
                        items.get(index),
                        findItemLabel(items.get(index), position).or(() -> formatItemPosition(index, items.size())),
                        Optional.empty()))
                .toList();
    }

    /** Returns a loop item as text, if it is a single line that is the same on all hosts. */
    private Optional<String> findItemLabel(VariableDefinition item, SourcePosition position) {
        return !hidesItems
                        && resolver.isSameOnAllHosts(item.references())
                        && item.evaluate(resolver.createScope(), position)
                                instanceof EvaluationResult.EvaluatedValue(var value)
                ? ScalarFormatter.of(value).filter(text -> text.lines().count() == 1)
                : Optional.empty();
    }

    private static Optional<String> formatItemPosition(int index, int count) {
        return Optional.of("item " + (index + 1) + " of " + count);
    }

    /** Returns the iterations of a loop whose list differs between hosts. The longest list determines their number. */
    private List<Iteration> readListPerHost(
            VariableDefinition list, List<InventoryHost> hosts, SourcePosition position) {
        var longest = 0;
        for (var host : hosts) {
            switch (evaluateList(list, resolver.createScope(host), position)) {
                case ParameterBindingResult.BindFailure<List<?>>(var causes) -> {
                    return reportInvalidLoop(causes.getFirst());
                }
                case ParameterBindingResult.BoundValue<List<?>>(var items) -> longest = Math.max(longest, items.size());
            }
        }
        var count = longest;
        return IntStream.range(0, count)
                .mapToObj(index -> new Iteration(
                        defineLoopItemVariable(list, index),
                        formatItemPosition(index, count),
                        Optional.of(new LoopIndexInRangeCondition(list, index, count, position))))
                .toList();
    }

    private static VariableDefinition defineLoopItemVariable(VariableDefinition list, int index) {
        return new VariableDefinition(
                DYNAMIC,
                list.references(),
                (scope, usage) -> evaluateList(list, scope, usage)
                                        instanceof ParameterBindingResult.BoundValue<List<?>>(var items)
                                && index < items.size()
                        ? new EvaluationResult.EvaluatedValue(items.get(index))
                        : new EvaluationResult.MissingValue());
    }

    private static ParameterBindingResult<List<?>> evaluateList(
            VariableDefinition list, ExpressionScope scope, SourcePosition position) {
        var host = scope.host().name();
        return switch (list.evaluate(scope, position)) {
            case EvaluationResult.EvaluatedValue(List<?> items) -> new ParameterBindingResult.BoundValue<>(items);
            case EvaluationResult.EvaluatedValue(Map<?, ?> entries) ->
                new ParameterBindingResult.BoundValue<>(entries.entrySet().stream()
                        .map(entry ->
                                new TreeMap<>(Map.<String, Object>of("key", entry.getKey(), "value", entry.getValue())))
                        .toList());
            case EvaluationResult.EvaluationFailure(var problem) ->
                new ParameterBindingResult.BindFailure<>(List.of(problem));
            case EvaluationResult.EvaluatedValue _, EvaluationResult.MissingValue _ ->
                new ParameterBindingResult.BindFailure<>(List.of(Problem.at(
                        position,
                        "wrong-type",
                        "loop: the expression does not evaluate to a list" + (host.isEmpty() ? "" : " on host " + host),
                        "use a list or a mapping")));
        };
    }

    private List<Iteration> reportInvalidLoop(Problem problem) {
        problems.accept(problem);
        return List.of(PLACEHOLDER);
    }

    /**
     * The condition that a host's loop list has an item at the given index.
     *
     * @param count the number of iterations of the loop
     */
    record LoopIndexInRangeCondition(VariableDefinition list, int index, int count, SourcePosition position)
            implements StepWhenCondition {
        @Override
        public ParameterBindingResult<Boolean> evaluate(ExpressionScope scope) {
            return switch (evaluateList(list, scope, position)) {
                case ParameterBindingResult.BindFailure<List<?>>(var causes) ->
                    new ParameterBindingResult.BindFailure<>(causes);
                case ParameterBindingResult.BoundValue<List<?>>(var items)
                when items.size() > count ->
                    new ParameterBindingResult.BindFailure<>(List.of(Problem.at(
                            position,
                            "wrong-value",
                            "the loop list has more items on host "
                                    + scope.host().name() + " than the limit of " + count
                                    + ", which is the length of the longest list among the hosts of the enclosing"
                                    + " block",
                            "add the host to the \"hosts\" field of the block that has the loop")));
                case ParameterBindingResult.BoundValue<List<?>>(var items) ->
                    new ParameterBindingResult.BoundValue<>(index < items.size());
            };
        }

        @Override
        public Set<String> references() {
            return list.references();
        }

        @Override
        public String text() {
            return "the length of the loop list is at least " + (index + 1);
        }
    }
}
