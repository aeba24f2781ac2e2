package dev.runbook.engine.language.bind;

import dev.runbook.api.step.RelativeToRunbook;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The type of a step parameter, derived from its Java type. */
public sealed interface ParameterSchema {
    /** Returns a description of the expected value, with an example where useful. */
    default String describeExpectedValue() {
        return switch (this) {
            case StringSchema _ -> "a string";
            case BooleanSchema() -> "true or false";
            case IntegerSchema integer -> "an integer, such as 3";
            case DurationSchema() -> "a duration, such as 90s, 10m or 1h30m";
            case PathSchema _ -> "a local path, such as ./data.db";
            case SecretSchema() -> "a secret";
            case SecretTextSchema _, MessageSchema _ -> "a string";
            case ConditionSchema() -> "a condition";
            case EnumSchema(var names) -> "one of " + String.join(", ", names.keySet());
            case OptionalSchema(var value) -> value.describeExpectedValue();
            case ListSchema many ->
                many.acceptsSingleValue() ? many.item().describeExpectedValue() + " or a list" : "a list";
            case MapSchema named -> "a mapping of names to values";
            case RecordSchema(var type, var fields) ->
                "a mapping with the keys "
                        + fields.stream().map(ParameterField::name).collect(Collectors.joining(", "));
        };
    }

    /** The type of a string parameter. For a file mode, a computed integer is written in octal. */
    record StringSchema(boolean isFileMode) implements ParameterSchema {}

    record BooleanSchema() implements ParameterSchema {}

    /** The type of an integer step parameter. The Java type is int if {@code isInt} is true, and long otherwise. */
    record IntegerSchema(boolean isInt) implements ParameterSchema {}

    record DurationSchema() implements ParameterSchema {}

    /** A path on the controller. With {@code keepsText}, the value is a {@link dev.runbook.api.model.SourcePath}. */
    record PathSchema(boolean keepsText) implements ParameterSchema {}

    record SecretSchema() implements ParameterSchema {}

    /** The type of a string parameter that may contain secret inputs. */
    record SecretTextSchema() implements ParameterSchema {}

    /** The type of a message, which prints a value of any type. */
    record MessageSchema() implements ParameterSchema {}

    /**
     * The type of a condition parameter. The expression delimiters are
     * optional.
     */
    record ConditionSchema() implements ParameterSchema {}

    /** An enum parameter, with its constants by YAML name. */
    record EnumSchema(Map<String, Object> names) implements ParameterSchema {
        static EnumSchema of(Class<?> type) {
            Map<String, Object> names = new LinkedHashMap<>();
            for (var constant : type.getEnumConstants()) {
                names.put(((Enum<?>) constant).name().toLowerCase(Locale.ROOT).replace('_', '-'), constant);
            }
            return new EnumSchema(names);
        }
    }

    record OptionalSchema(ParameterSchema value) implements ParameterSchema {}

    record ListSchema(ParameterSchema item, boolean acceptsSingleValue) implements ParameterSchema {}

    record MapSchema(ParameterSchema value) implements ParameterSchema {}

    record RecordSchema(Class<? extends Record> type, List<ParameterField> fields) implements ParameterSchema {
        /**
         * Returns the only required parameter of a step type, if there is exactly one. A runbook can set it with a
         * single value instead of a mapping.
         */
        public Optional<ParameterField> findSoleRequiredField() {
            var required = fields.stream().filter(ParameterField::isRequired).toList();
            return required.size() == 1 ? Optional.of(required.getFirst()) : Optional.empty();
        }
    }

    /**
     * A component of a parameter record.
     *
     * @param name the name in YAML
     * @param defaultValue the default value in YAML syntax
     * @param doc the description, which may be empty
     * @param relativeToRunbook present if the value names a file that belongs to the runbook
     */
    record ParameterField(
            String name,
            ParameterSchema shape,
            Optional<String> defaultValue,
            String doc,
            Optional<RelativeToRunbook> relativeToRunbook) {
        public boolean isTemplateFile() {
            return relativeToRunbook.filter(RelativeToRunbook::template).isPresent();
        }

        public boolean isRequired() {
            return defaultValue.isEmpty()
                    && !(shape instanceof OptionalSchema || shape instanceof ListSchema || shape instanceof MapSchema);
        }
    }
}
