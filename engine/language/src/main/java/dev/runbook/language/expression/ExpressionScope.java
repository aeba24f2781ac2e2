package dev.runbook.language.expression;

import dev.cel.common.values.NullValue;
import dev.runbook.formats.jinja.JinjaException;
import dev.runbook.formats.yaml.YamlValue;
import dev.runbook.formats.yaml.YamlValue.Mapping;
import dev.runbook.formats.yaml.YamlValue.Scalar;
import dev.runbook.formats.yaml.YamlValue.Sequence;
import dev.runbook.inventory.ConnectionSettingsResult;
import dev.runbook.inventory.HostVariables;
import dev.runbook.inventory.InventoryHost;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The values that expressions may use on one host.
 *
 * @param inputs the inputs that have a value, by name
 * @param outputs the outputs of earlier steps, by step ID and output name. Each is a String, Long, Boolean or List of
 *     String.
 */
public record ExpressionScope(
        InventoryHost host, Map<String, Object> inputs, Map<String, Map<String, Object>> outputs, String runId) {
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
                Optional.ofNullable(outputs.getOrDefault(parts[1], Map.of()).get(parts[2]));
            case "host" -> Optional.of(parts[1].equals("name") ? host.name() : host.groups());
            case "run" -> Optional.of(runId);
            default -> throw new IllegalArgumentException("undeclared name: " + name);
        };
    }

    /** Returns the variables of a host as plain values. A variable that is set to null counts as undefined. */
    static Map<String, Object> collectVariables(HostVariables variables, Predicate<String> isUsed) {
        Map<String, Object> values = new LinkedHashMap<>();
        variables.host().vars().keySet().stream()
                .filter(isUsed)
                .forEach(name -> findVariable(variables, name).ifPresent(value -> values.put(name, value)));
        return values;
    }

    static Optional<Object> findVariable(HostVariables variables, String name) {
        return Optional.ofNullable(variables.host().vars().get(name))
                .filter(value -> !(value instanceof Scalar scalar && scalar.isNull()))
                .map(value -> toPlainValue(value, variables, List.of(name)))
                .filter(value -> !(value instanceof NullValue));
    }

    /** Converts the value at a path such as {@code peers[1]}. The result may contain an {@link UnreadableValue}. */
    private static Object toPlainValue(YamlValue value, HostVariables variables, List<Object> path) {
        return switch (value) {
            case Scalar scalar
            when scalar.isEncryptedOrTemplated() -> {
                try {
                    yield JinjaContext.toPlainValue(variables.evaluate(scalar, path));
                } catch (JinjaException e) {
                    yield new UnreadableValue(usage -> UndeclaredVariableErrors.createUnreadableValueProblem(
                            variables.host().name(), HostVariables.formatPath(path), e.at(scalar.position()), usage));
                }
            }
            case Scalar scalar -> Optional.ofNullable(scalar.toJavaValue()).orElseGet(() -> NullValue.NULL_VALUE);
            case Sequence sequence ->
                IntStream.range(0, sequence.items().size())
                        .mapToObj(index -> toPlainValue(
                                sequence.items().get(index), variables, HostVariables.extendPath(path, (long) index)))
                        .toList();
            case Mapping mapping -> {
                Map<String, Object> values = new LinkedHashMap<>();
                for (var entry : mapping.entries()) {
                    var key = Objects.requireNonNullElse(entry.key().toJavaValue(), entry.name());
                    values.put(
                            entry.name(), toPlainValue(entry.value(), variables, HostVariables.extendPath(path, key)));
                }
                yield values;
            }
        };
    }
}
