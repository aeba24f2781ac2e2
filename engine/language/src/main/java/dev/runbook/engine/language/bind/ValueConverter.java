package dev.runbook.engine.language.bind;

import dev.runbook.api.model.MessageText;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.api.model.SourcePath;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.api.model.TextParseException;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.language.bind.ParameterSchema.BooleanSchema;
import dev.runbook.engine.language.bind.ParameterSchema.DurationSchema;
import dev.runbook.engine.language.bind.ParameterSchema.EnumSchema;
import dev.runbook.engine.language.bind.ParameterSchema.IntegerSchema;
import dev.runbook.engine.language.bind.ParameterSchema.ListSchema;
import dev.runbook.engine.language.bind.ParameterSchema.MapSchema;
import dev.runbook.engine.language.bind.ParameterSchema.OptionalSchema;
import dev.runbook.engine.language.bind.ParameterSchema.PathSchema;
import dev.runbook.engine.language.bind.ParameterSchema.RecordSchema;
import dev.runbook.engine.language.bind.ParameterSchema.SecretSchema;
import dev.runbook.engine.language.bind.ParameterSchema.StringSchema;
import dev.runbook.engine.language.expression.ScalarFormatter;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Converts plain values to the Java types of step parameters. Methods return empty after reporting an error.
 *
 * @param mismatches receives the errors that name the expected and the actual value. {@code problems} receives all others.
 */
record ValueConverter(
        InvocationEnvironment environment,
        SourcePosition position,
        Consumer<Problem> problems,
        Consumer<Problem> mismatches) {
    ValueConverter(InvocationEnvironment environment, SourcePosition position, Consumer<Problem> problems) {
        this(environment, position, problems, problems);
    }

    Optional<Object> convert(Object value, ParameterSchema shape) {
        if (value instanceof JinjaValue.Secret secret) {
            return convert(secret.text(), shape);
        }
        return switch (shape) {
            case StringSchema(var isFileMode)
            when isFileMode && value instanceof Long bits -> Optional.of("%04o".formatted(bits));
            case StringSchema _
            when value instanceof SensitiveString || value instanceof SecretText ->
                reject("secret-use", "a secret cannot be passed to a plain-text parameter", "");
            case StringSchema _
            when value instanceof Boolean ->
                reportMismatch(
                        "wrong-type",
                        "expected a string, not " + describeValue(value),
                        "put the value in quotes: \"" + value + "\"");
            case StringSchema _ ->
                ScalarFormatter.of(value).map(Object.class::cast).or(() -> reportTypeMismatch(shape, value));
            case BooleanSchema() -> value instanceof Boolean ? Optional.of(value) : reportTypeMismatch(shape, value);
            case IntegerSchema(var isInt)
            when value instanceof Long number -> isInt ? convertToInt(number) : Optional.of(number);
            case DurationSchema() -> convertDuration(value, shape);
            case PathSchema(var keepsText) ->
                convertPath(value, shape).map(path -> keepsText ? new SourcePath(value.toString(), (Path) path) : path);
            case SecretSchema() when value instanceof SensitiveString -> Optional.of(value);
            case SecretSchema() ->
                ScalarFormatter.of(value)
                        .<Object>map(SensitiveString::new)
                        .or(() -> reportTypeMismatch(shape, "a value"));
            case ParameterSchema.SecretTextSchema()
            when value instanceof SensitiveString || value instanceof SecretText ->
                Optional.of(SecretText.join(List.of(value)));
            case ParameterSchema.SecretTextSchema() ->
                ScalarFormatter.of(value).<Object>map(SecretText::of).or(() -> reportTypeMismatch(shape, value));
            case ParameterSchema.MessageSchema() ->
                ScalarFormatter.of(value).<Object>map(MessageText::new).or(() -> reportTypeMismatch(shape, value));
            case EnumSchema(var names) ->
                Optional.ofNullable(names.get(value.toString()))
                        .or(() -> reportMismatch(
                                "wrong-value",
                                describeTypeMismatch(shape, value),
                                SpellingSuggester.buildSuggestionOrFallback(value.toString(), names.keySet(), "")));
            case OptionalSchema(PathSchema _) when value.equals("") -> Optional.of(Optional.empty());
            case OptionalSchema(var inner) -> convert(value, inner).map(Optional::of);
            case ListSchema(var item, var _) when value instanceof List<?> elements -> convertList(elements, item);
            case ListSchema many when many.acceptsSingleValue() -> convertList(List.of(value), many.item());
            case MapSchema(var inner) when value instanceof Map<?, ?> entries -> convertMap(entries, inner);
            case ParameterSchema.ConditionSchema _, IntegerSchema _, ListSchema _, MapSchema _, RecordSchema _ ->
                reportTypeMismatch(shape, value);
        };
    }

    private Optional<Object> convertToInt(Long number) {
        return number == number.intValue()
                ? Optional.of(number.intValue())
                : reject("wrong-value", "the number " + number + " is out of range for a 32-bit integer", "");
    }

    private Optional<Object> convertDuration(Object value, ParameterSchema shape) {
        return switch (value) {
            case Duration _ -> Optional.of(value);
            case Long _ ->
                reject(
                        "wrong-type",
                        "a duration must have a unit",
                        "add a unit, for example %1$ss, %1$sm or %1$sh".formatted(value));
            case String text ->
                Durations.parse(text).map(Object.class::cast).or(() -> reportTypeMismatch(shape, value));
            default -> reportTypeMismatch(shape, value);
        };
    }

    private Optional<Object> convertPath(Object value, ParameterSchema shape) {
        if (!(value instanceof String text) || text.isBlank()) {
            return value instanceof Path ? Optional.of(value) : reportTypeMismatch(shape, value);
        }
        try {
            return Optional.of(environment.resolvePath(text));
        } catch (InvalidPathException invalid) {
            return reject("wrong-value", "invalid path: " + invalid.getReason(), "");
        }
    }

    private Optional<Object> convertList(List<?> elements, ParameterSchema item) {
        List<Object> converted = new ArrayList<>();
        for (var element : elements) {
            var value = convert(element, item);
            if (value.isEmpty()) {
                return value;
            }
            converted.add(value.get());
        }
        return Optional.of(List.copyOf(converted));
    }

    private Optional<Object> convertMap(Map<?, ?> entries, ParameterSchema inner) {
        Map<String, Object> converted = new LinkedHashMap<>();
        entries.forEach((key, value) -> convert(value, inner).ifPresent(it -> converted.put(key.toString(), it)));
        return converted.size() < entries.size() ? Optional.empty() : Optional.of(converted);
    }

    /**
     * Calls the record's canonical constructor, which may reject its arguments.
     *
     * @param source the record's YAML, used to locate a {@link TextParseException}, or empty if the record has computed
     *     values
     */
    Optional<Object> constructRecord(RecordSchema shape, List<Object> values, Optional<YamlValue> source) {
        try {
            return Optional.of(
                    ParameterSchemaFactory.getConstructor(shape.type()).newInstance(values.toArray()));
        } catch (ReflectiveOperationException e) {
            if (e.getCause() instanceof TextParseException invalid) {
                var at = source.flatMap(value -> findScalar(value, invalid.text()))
                        .map(scalar -> scalar.positionOf(invalid.offset(), invalid.length()))
                        .orElse(position);
                problems.accept(Problem.at(at, "invalid-value", String.valueOf(invalid.getMessage()), invalid.hint()));
                return Optional.empty();
            }
            if (e.getCause() instanceof IllegalArgumentException rejection) {
                return reject("invalid-value", String.valueOf(rejection.getMessage()), "");
            }
            throw new IllegalStateException("cannot construct " + shape.type().getName(), e);
        }
    }

    /** Returns the first scalar that has the given text. */
    private static Optional<Scalar> findScalar(YamlValue value, String text) {
        return value.streamScalars()
                .filter(scalar -> scalar.text().equals(text))
                .findFirst();
    }

    Optional<Object> reject(String code, String summary, String hint) {
        problems.accept(Problem.at(position, code, summary, hint));
        return Optional.empty();
    }

    private Optional<Object> reportMismatch(String code, String summary, String hint) {
        mismatches.accept(Problem.at(position, code, summary, hint));
        return Optional.empty();
    }

    private Optional<Object> reportTypeMismatch(ParameterSchema shape, Object value) {
        return reportMismatch("wrong-type", describeTypeMismatch(shape, value), "");
    }

    private static String describeTypeMismatch(ParameterSchema shape, Object value) {
        return "expected " + shape.describeExpectedValue() + ", not " + describeValue(value);
    }

    private static String describeValue(Object value) {
        return switch (value) {
            case String text -> "the string \"" + (text.length() > 40 ? text.substring(0, 37) + "..." : text) + "\"";
            case Long number -> "the number " + number;
            case Double number -> "the number " + number;
            case Boolean flag -> "the boolean " + flag;
            case List<?> list -> "a list";
            case JinjaValue.None _ -> "nothing";
            case SensitiveString _, SecretText _ -> "a secret";
            default -> ScalarFormatter.of(value).orElse("a mapping");
        };
    }
}
