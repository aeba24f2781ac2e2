package dev.runbook.engine.language.expression;

import dev.runbook.api.model.SourcePosition;
import dev.runbook.api.step.ValueType;
import dev.runbook.engine.jinja.LazyMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The variables that the expressions of a step may use.
 *
 * @param values the declarations by qualified name. A variable of the runbook, such as a loop item, has the prefix
 *     {@code vars.}.
 * @param unknownSteps the IDs of invalid steps, whose outputs are therefore unknown
 * @param laterSteps the IDs of the steps that come later in the same file
 */
public record VariableDeclarations(
        Map<String, Declaration> values, Set<String> unknownSteps, Set<String> laterSteps, InventoryIndex index) {
    /**
     * The declaration of an expression variable.
     *
     * @param availableFrom the index of the first step that may use the variable
     */
    public record Declaration(VariableDefinition definition, int availableFrom) {
        /** Declares an expression variable that every step may use. */
        public static Declaration of(VariableDefinition definition) {
            return new Declaration(definition, 0);
        }
    }

    private static final Declaration RUN_ID = Declaration.of(VariableDefinition.ofScopeVariable(
            new ExpressionType.StaticType(ValueType.STRING, false), "run.id", "run.id"));

    public VariableDeclarations {
        Map<String, Declaration> all = new LinkedHashMap<>(values);
        all.put("run.id", RUN_ID);
        values = Map.copyOf(all);
        unknownSteps = Set.copyOf(unknownSteps);
        laterSteps = Set.copyOf(laterSteps);
    }

    VariableDefinition definitionOf(String name) {
        return Objects.requireNonNull(values.get(name), name).definition();
    }

    /** Returns the qualified name of the variable or else the input that a bare name refers to. */
    public Optional<String> findVariable(String name) {
        return Stream.of("vars." + name, "inputs." + name)
                .filter(values::containsKey)
                .findFirst();
    }

    /** Lists the variable names under a prefix. For example, {@code inputs.} yields the input names. */
    List<String> listNamesWithPrefix(String prefix) {
        return values.keySet().stream()
                .filter(name -> name.startsWith(prefix))
                .map(name -> name.substring(prefix.length()).split("\\.", 2)[0])
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the Jinja value of the variable or else the input that a bare name refers to. Throws a JinjaException. */
    public Optional<Object> findValue(String name, ExpressionScope scope, SourcePosition usage) {
        return findVariable(name).flatMap(declared -> {
            var result = definitionOf(declared).evaluate(scope, usage);
            return result instanceof EvaluationResult.MissingValue && declared.startsWith("inputs.")
                    ? Optional.empty()
                    : Optional.of(JinjaContext.toValue(result, usage));
        });
    }

    /** Returns {@code inputs}, {@code run}, {@code steps} or a part of them as a Jinja value, if anything is declared there. */
    public Optional<Object> findNamespace(String name, ExpressionScope scope, SourcePosition usage) {
        var keys = listNamesWithPrefix(name + ".");
        if (keys.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new LazyMap(keys, key -> {
            var qualified = name + "." + key;
            return findNamespace(qualified, scope, usage)
                    .orElseGet(() -> new JinjaContext(this, Set.of(), scope, usage).lookUp(qualified));
        }));
    }
}
