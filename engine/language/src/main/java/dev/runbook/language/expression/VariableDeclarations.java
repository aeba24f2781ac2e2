package dev.runbook.language.expression;

import dev.runbook.api.model.EvaluationGuard;
import dev.runbook.api.step.ValueType;
import dev.runbook.inventory.HostVariables;
import dev.runbook.inventory.Inventory;
import dev.runbook.inventory.InventoryHost;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The variables that the expressions of a step may use.
 *
 * @param values the declarations by qualified name
 * @param unknownSteps the IDs of invalid steps, whose outputs are therefore unknown
 * @param laterSteps the IDs of the steps that come later in the same file
 */
public record VariableDeclarations(
        Map<String, Declaration> values, Set<String> unknownSteps, Set<String> laterSteps, Inventory inventory) {
    /**
     * The declaration of an expression variable.
     *
     * @param availableFrom the index of the first step that may use the variable
     * @param atRunTime whether the value is the result of a command, which is unknown when the plan is built
     */
    public record Declaration(VariableDefinition definition, int availableFrom, boolean atRunTime) {
        /** Declares an expression variable that every step may use. */
        public static Declaration of(VariableDefinition definition) {
            return new Declaration(definition, 0, false);
        }

        /** Declares a variable that is visible to every step and is read from the {@link ExpressionScope}. */
        public static Declaration declareScopeVariable(String name, ExpressionType type) {
            return of(VariableDefinition.ofScopeVariable(type, name, name));
        }

        public ExpressionType type() {
            return definition.type();
        }
    }

    private static final Pattern SELECTION = Pattern.compile("\\bvars\\b(?:\\.(\\w++)(?!\\s*\\())?");
    private static final Map<String, ValueType> BUILT_IN =
            Map.of("host.name", ValueType.STRING, "host.groups", ValueType.STRING_LIST, "run.id", ValueType.STRING);

    public VariableDeclarations {
        Map<String, Declaration> all = new LinkedHashMap<>(values);
        BUILT_IN.forEach((name, type) ->
                all.put(name, Declaration.declareScopeVariable(name, new ExpressionType.StaticType(type, false))));
        values = Map.copyOf(all);
        unknownSteps = Set.copyOf(unknownSteps);
        laterSteps = Set.copyOf(laterSteps);
    }

    /**
     * Declares the {@code groups} and {@code hostvars} variables. Their values are unknown when a runbook is validated
     * without an inventory.
     */
    public static Map<String, Declaration> declareInventoryVariables(Inventory inventory) {
        return Map.of(
                "groups",
                declareInventoryVariable(inventory, inventory::listHostsByGroup),
                "hostvars",
                declareInventoryVariable(
                        inventory,
                        () -> inventory.hosts().stream()
                                .collect(Collectors.toMap(
                                        InventoryHost::name,
                                        host -> ExpressionScope.collectVariables(
                                                new HostVariables(inventory, host), _ -> true),
                                        (first, _) -> first,
                                        LinkedHashMap::new))));
    }

    private static Declaration declareInventoryVariable(Inventory inventory, Supplier<Object> value) {
        var type = new ExpressionType.DynamicType();
        var cached = new AtomicReference<@Nullable Object>();
        return Declaration.of(
                inventory.hosts().isEmpty()
                        ? VariableDefinition.ofUnknownValue(type)
                        : new VariableDefinition(
                                type,
                                Set.of(),
                                (_, _) -> new EvaluationResult.EvaluatedValue(
                                        Objects.requireNonNull(cached.updateAndGet(known ->
                                                known == null ? EvaluationGuard.runSeparately(value) : known)))));
    }

    VariableDefinition definitionOf(String name) {
        return Objects.requireNonNull(values.get(name), name).definition();
    }

    /**
     * Defines the {@code vars} map for a CEL expression. As in Ansible, runbook variables override inventory variables.
     * If the expression only selects variables by name, no other inventory variable is evaluated.
     */
    VariableDefinition defineAllVariables(String source) {
        var selected = SELECTION
                .matcher(source)
                .results()
                .map(match -> Objects.requireNonNullElse(match.group(1), ""))
                .collect(Collectors.toSet());
        Predicate<String> isUsed =
                name -> selected.contains("") || selected.contains(name) || name.equals(InventoryHost.UNREADABLE_FILE);
        var jinja = new JinjaContext(this);
        Map<String, VariableDefinition> own = new LinkedHashMap<>();
        listNamesWithPrefix("vars.").forEach(name -> own.put(name, deferFailure(definitionOf("vars." + name))));
        var overrides = VariableDefinition.ofMapping(own);
        Set<String> references = new HashSet<>(overrides.references());
        references.addAll(jinja.listVariableReferences(selected));
        return new VariableDefinition(overrides.type(), references, (scope, usage) -> {
            Map<Object, Object> all =
                    new LinkedHashMap<>(ExpressionScope.collectVariables(jinja.createVariables(scope, usage), isUsed));
            if (overrides.evaluate(scope, usage) instanceof EvaluationResult.EvaluatedValue(Map<?, ?> defined)) {
                all.putAll(defined);
            }
            return new EvaluationResult.EvaluatedValue(all);
        });
    }

    /**
     * Returns a definition whose failure is reported only where its value is used. A variable that refers to an
     * undefined variable is itself undefined, as in Ansible.
     */
    private static VariableDefinition deferFailure(VariableDefinition definition) {
        return new VariableDefinition(definition.type(), definition.references(), (scope, usage) -> {
            var result = definition.evaluate(scope, usage);
            if (!(result instanceof EvaluationResult.EvaluationFailure(var problem))) {
                return result;
            }
            return Set.of("unknown-variable", "missing-value").contains(problem.code())
                    ? new EvaluationResult.MissingValue()
                    : new EvaluationResult.EvaluatedValue(new UnreadableValue(_ -> problem));
        });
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
}
