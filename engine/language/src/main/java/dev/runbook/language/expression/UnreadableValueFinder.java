package dev.runbook.language.expression;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelReference;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import dev.runbook.api.model.SecretText;
import dev.runbook.formats.cel.CelEvaluator;
import dev.runbook.inventory.InventoryHost;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Determines whether a CEL expression would read an {@link UnreadableValue}.
 *
 * <p>CEL has no values that fail when they are read, so this class follows the expression through its variables before
 * the evaluation. It evaluates conditions and keys to find out which branch or entry is used. If a condition or a key
 * depends on the result of a command, every branch or entry counts as used.
 */
final class UnreadableValueFinder {
    private final CelRuntime runtime;
    private final CelAbstractSyntaxTree tree;
    private Optional<UnreadableValue> found = Optional.empty();

    /** Whether all conditions and keys so far had a known value. */
    private boolean isExact = true;

    private UnreadableValueFinder(CelRuntime runtime, CelAbstractSyntaxTree tree) {
        this.runtime = runtime;
        this.tree = tree;
    }

    /** Returns the first unreadable value that an expression uses. {@code values} holds the known variables. */
    static Optional<UnreadableValue> find(CelRuntime runtime, CelAbstractSyntaxTree tree, Map<String, Object> values) {
        var finder = new UnreadableValueFinder(runtime, tree);
        if (UnreadableValue.findInOperand(values).isPresent()) {
            finder.checkContent(tree.getExpr(), values);
        }
        return finder.found;
    }

    /** Returns the value of an expression that only selects a part of a variable, if that part contains a secret. */
    static Optional<Object> findSelectedSecret(
            CelRuntime runtime, CelAbstractSyntaxTree tree, Map<String, Object> values) {
        if (UnreadableValue.findInOperand(values).isEmpty()) {
            return Optional.empty();
        }
        var finder = new UnreadableValueFinder(runtime, tree);
        var selected = finder.resolve(tree.getExpr(), values);
        return selected.stream()
                .findFirst()
                .filter(value -> selected.size() == 1
                        && finder.found.isEmpty()
                        && finder.isExact
                        && UnreadableValue.findIn(value).isEmpty()
                        && UnreadableValue.findInOperand(value).isPresent());
    }

    /** Checks an expression whose complete value is used. */
    private void checkContent(CelExpr expression, Map<String, Object> values) {
        for (var value : resolve(expression, values)) {
            found = found.or(() -> UnreadableValue.findInOperand(value));
        }
    }

    /** Checks an expression of which only the keys are used if it is a mapping. */
    private void checkKeysOrItems(CelExpr expression, Map<String, Object> values) {
        for (var value : resolve(expression, values)) {
            if (value instanceof Map<?, ?> map) {
                select(List.of(map), Optional.of(InventoryHost.UNREADABLE_FILE));
            } else {
                found = found.or(() -> UnreadableValue.findInOperand(value));
            }
        }
    }

    /**
     * Returns the parts of the variables that an expression may refer to. An expression that computes a new value
     * refers to none, and its operands are checked instead.
     */
    private List<Object> resolve(CelExpr expression, Map<String, Object> values) {
        var name = tree.getReference(expression.id()).map(CelReference::name).orElse("");
        if (values.containsKey(name)) {
            return List.of(values.get(name));
        }
        switch (expression.getKind()) {
            case SELECT -> {
                var select = expression.select();
                var containers = resolve(select.operand(), values);
                if (!select.testOnly()) {
                    return select(containers, Optional.of(select.field()));
                }
                containers.forEach(container -> listEntries(container, Optional.of(select.field())));
            }
            case CALL -> {
                return resolveCall(expression.call(), values);
            }
            case LIST -> expression.list().elements().forEach(element -> checkContent(element, values));
            case MAP ->
                expression.map().entries().forEach(entry -> {
                    checkContent(entry.key(), values);
                    checkContent(entry.value(), values);
                });
            case COMPREHENSION -> checkComprehension(expression.comprehension(), values);
            case IDENT, CONSTANT, STRUCT, NOT_SET -> {}
        }
        return List.of();
    }

    private List<Object> resolveCall(CelExpr.CelCall call, Map<String, Object> values) {
        var operands = new ArrayList<>(call.args());
        call.target().ifPresent(operands::addFirst);
        switch (call.function()) {
            case "_[_]" -> {
                return select(resolve(operands.getFirst(), values), checkAndEvaluate(operands.getLast(), values));
            }
            case "@in" -> {
                var key = checkAndEvaluate(operands.getFirst(), values);
                for (var container : resolve(operands.getLast(), values)) {
                    if (container instanceof Map) {
                        listEntries(container, key);
                    } else {
                        found = found.or(() -> UnreadableValue.findInOperand(container));
                    }
                }
            }
            case "size" -> resolve(operands.getFirst(), values).forEach(each -> listEntries(each, Optional.empty()));
            case "_?_:_" -> {
                var condition = checkAndEvaluate(operands.getFirst(), values);
                var branches = new ArrayList<Object>();
                if (!condition.equals(Optional.of(false))) {
                    branches.addAll(resolve(operands.get(1), values));
                }
                if (!condition.equals(Optional.of(true))) {
                    branches.addAll(resolve(operands.get(2), values));
                }
                return branches;
            }
            case "_&&_", "_||_" -> {
                var decisive = Optional.of(call.function().equals("_||_"));
                if (!checkAndEvaluate(operands.getFirst(), values).equals(decisive)) {
                    checkContent(operands.getLast(), values);
                }
            }
            default -> operands.forEach(operand -> checkContent(operand, values));
        }
        return List.of();
    }

    private void checkComprehension(CelExpr.CelComprehension loop, Map<String, Object> values) {
        checkKeysOrItems(loop.iterRange(), values);
        var range =
                evaluate(loop.iterRange(), values).map(value -> value instanceof Map<?, ?> map ? map.keySet() : value);
        var inner = new HashMap<>(values);
        inner.remove(loop.iterVar());
        if (range.orElse(null) instanceof Collection<?> items) {
            for (var item : items) {
                inner.put(loop.iterVar(), item);
                checkContent(loop.loopStep(), inner);
            }
        } else {
            checkContent(loop.loopStep(), inner);
        }
    }

    /** Returns the result of {@link #listEntries} for each container, and reports the unreadable entries. */
    private List<Object> select(List<Object> containers, Optional<Object> key) {
        var selected = new ArrayList<Object>();
        containers.forEach(container -> selected.addAll(listEntries(container, key)));
        selected.forEach(this::reportIfUnreadable);
        return selected;
    }

    /** Returns the entries that an index may select. If the key is known only at run time, that is every entry. */
    private Collection<?> listEntries(Object container, Optional<Object> key) {
        if (container instanceof Map<?, ?> map) {
            Optional<Object> entry = key.flatMap(name -> Optional.ofNullable(map.get(name)));
            if (entry.isEmpty() && map.containsKey(InventoryHost.UNREADABLE_FILE)) {
                reportIfUnreadable(map.get(InventoryHost.UNREADABLE_FILE));
            }
            return key.isEmpty() ? map.values() : entry.stream().toList();
        }
        if (container instanceof SecretText) {
            found = found.or(() -> UnreadableValue.findInOperand(container));
        }
        if (container instanceof List<?> list) {
            isExact &= key.orElse(0L) instanceof Long position && position >= 0;
            return key.orElse(null) instanceof Long index
                    ? list.stream().skip(Math.max(0, index)).limit(1).toList()
                    : list;
        }
        return List.of();
    }

    private void reportIfUnreadable(Object value) {
        if (found.isEmpty() && value instanceof UnreadableValue unreadable) {
            found = Optional.of(unreadable);
        }
    }

    private Optional<Object> checkAndEvaluate(CelExpr expression, Map<String, Object> values) {
        checkContent(expression, values);
        var value = evaluate(expression, values);
        isExact &= value.isPresent();
        return value;
    }

    /** Returns the value of a part of the expression, or empty if the value is not known. */
    private Optional<Object> evaluate(CelExpr part, Map<String, Object> values) {
        if (found.isPresent()) {
            return Optional.empty();
        }
        try {
            var subtree = CelAbstractSyntaxTree.newCheckedAst(
                    part, tree.getSource(), tree.getReferenceMap(), tree.getTypeMap());
            return Optional.of(CelEvaluator.evaluate(runtime, subtree, CelExpression.toCelVariables(values)))
                    .filter(value -> value instanceof String
                            || value instanceof Long
                            || value instanceof Boolean
                            || value instanceof List
                            || value instanceof Map);
        } catch (CelEvaluationException needsCommandResult) {
            // Any other cause is reported when the complete expression is evaluated.
            return Optional.empty();
        }
    }
}
