package dev.runbook.engine.language.expression;

import dev.runbook.engine.language.inventory.ConnectionSettingsResult;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The values that expressions may use on one host.
 *
 * @param inputs the inputs that have a value, by name
 * @param outputs the outputs of earlier steps, by step ID and output name. Each is a String, Long, Boolean or List of
 *     String.
 * @param taskVariables finds the variables of the interpreter, such as a loop item or a registered result. They
 *     override all other variables. It also finds the outputs of earlier stages, by their qualified names.
 */
public record ExpressionScope(
        InventoryHost host,
        Map<String, Object> inputs,
        Map<String, Map<String, Object>> outputs,
        String runId,
        Function<String, Optional<Object>> taskVariables) {
    public ExpressionScope(
            InventoryHost host, Map<String, Object> inputs, Map<String, Map<String, Object>> outputs, String runId) {
        this(host, inputs, outputs, runId, _ -> Optional.empty());
    }

    /** Returns whether any of the references of an expression is the output of a step. */
    public static boolean containsOutput(Set<String> references) {
        return references.stream().anyMatch(name -> name.startsWith("steps."));
    }

    public ExpressionScope withTaskVariables(Map<String, Object> variables) {
        return new ExpressionScope(host, inputs, outputs, runId, name -> Optional.ofNullable(variables.get(name)));
    }

    public ExpressionScope {
        inputs = Map.copyOf(inputs);
        outputs = Map.copyOf(outputs);
    }

    /** Creates a scope for expressions that use only inputs, before any host is known. */
    public static ExpressionScope ofInputs(Map<String, Object> inputs) {
        return new ExpressionScope(
                new InventoryHost("", List.of(), Map.of(), new ConnectionSettingsResult.InvalidSettings(List.of())),
                inputs,
                Map.of(),
                "");
    }

    /**
     * Returns the value of a variable such as {@code steps.restored.revision}, or empty if it is not set for this host.
     */
    Optional<Object> find(String name) {
        var parts = name.split("\\.", 3);
        return switch (parts[0]) {
            case "inputs" -> Optional.ofNullable(inputs.get(parts[1]));
            case "steps" ->
                Optional.ofNullable(outputs.getOrDefault(parts[1], Map.of()).get(parts[2]))
                        .or(() -> taskVariables.apply(name));

            case "run" -> Optional.of(runId);
            default -> throw new IllegalArgumentException("undeclared name: " + name);
        };
    }
}
