package dev.runbook.engine.language.bind;

import dev.runbook.api.model.SecretText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/** Replaces the expressions in the parameters of a step with text that the steps under {@code finally} accept. */
final class PlaceholderParameters {
    /** Upper case makes the text a valid HTTP method. */
    private static final String TEXT = "VALUE";

    private PlaceholderParameters() {}

    /** Returns empty if an expression yields anything but text. */
    static Optional<ParameterValue> replaceExpressions(ParameterValue slot) {
        return switch (slot) {
            case ParameterValue.ConstantParameter _ -> Optional.of(slot);
            case ParameterValue.ExpressionParameter(var _, var shape) ->
                createValue(shape).map(ParameterValue.ConstantParameter::new);
            case ParameterValue.OptionalParameter(var inner) ->
                replaceExpressions(inner).map(ParameterValue.OptionalParameter::new);
            case ParameterValue.ListParameter(var items) -> replaceAll(items).map(ParameterValue.ListParameter::new);
            case ParameterValue.MapParameter(var entries) -> {
                var replaced = new LinkedHashMap<String, ParameterValue>();
                entries.forEach(
                        (name, entry) -> replaceExpressions(entry).ifPresent(value -> replaced.put(name, value)));
                yield Optional.of(new ParameterValue.MapParameter(replaced));
            }
            case ParameterValue.RecordParameter(var shape, var components, var position) ->
                replaceAll(components).map(values -> new ParameterValue.RecordParameter(shape, values, position));
            case ParameterValue _ -> Optional.empty();
        };
    }

    private static Optional<List<ParameterValue>> replaceAll(List<ParameterValue> slots) {
        return Optional.of(slots.stream()
                        .flatMap(slot -> replaceExpressions(slot).stream())
                        .toList())
                .filter(replaced -> replaced.size() == slots.size());
    }

    private static Optional<Object> createValue(ParameterSchema shape) {
        return switch (shape) {
            case ParameterSchema.StringSchema _ -> Optional.of(TEXT);
            // A step does not look into a secret, so that even a URL is accepted.
            case ParameterSchema.SecretTextSchema _ ->
                Optional.of(new SecretText(List.of(new SecretText.SecretTextPart(TEXT, true))));
            case ParameterSchema.OptionalSchema(var inner) -> createValue(inner).map(Optional::of);
            case ParameterSchema _ -> Optional.empty();
        };
    }
}
