package dev.runbook.engine.controller.reports;

import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.formats.text.EnumNames;
import dev.runbook.engine.language.bind.ParameterSchemaFactory;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Generates the Markdown reference of a step type. A test uses this class to generate the page in docs/. */
public final class StepDocGenerator {
    private StepDocGenerator() {}

    public static List<String> render(StepType<?> type) {
        var lines = new ArrayList<>(List.of("## " + type.name(), "", type.summary()));
        var fields = listFields(type);
        if (!fields.isEmpty()) {
            lines.addAll(List.of("", "| field | type | default | description |", "|---|---|---|---|"));
            fields.stream().map(StepDocGenerator::renderRow).forEach(lines::add);
        }
        if (!type.outputs().isEmpty()) {
            lines.addAll(List.of("", "| output | type | description |", "|---|---|---|"));
            type.outputs()
                    .forEach(output -> lines.add("| `%s` | %s | %s |"
                            .formatted(output.name(), output.type().name().toLowerCase(Locale.ROOT), output.doc())));
        }
        return lines;
    }

    /** A step field as written in a runbook. The type is given in words, such as {@code list of string}. */
    public record StepField(String name, String type, boolean required, Optional<String> defaultValue, String doc) {}

    /** Returns the fields of a step type in declaration order. */
    public static List<StepField> listFields(StepType<?> type) {
        return Arrays.stream(type.parameters().getRecordComponents())
                .map(StepDocGenerator::toField)
                .toList();
    }

    private static StepField toField(RecordComponent component) {
        var doc = Optional.ofNullable(component.getAnnotation(Doc.class)).map(Doc::value);
        var defaultValue =
                Optional.ofNullable(component.getAnnotation(Default.class)).map(Default::value);
        return new StepField(
                ParameterSchemaFactory.toYamlName(component.getName()),
                describeType(component.getGenericType()),
                defaultValue.isEmpty() && !(component.getGenericType() instanceof ParameterizedType),
                defaultValue,
                doc.orElse(""));
    }

    private static String renderRow(StepField field) {
        var defaultValue =
                field.defaultValue().map(value -> "`" + value + "`").orElse(field.required() ? "required" : "");
        return "| `%s` | %s | %s | %s |".formatted(field.name(), field.type(), defaultValue, field.doc());
    }

    private static String describeType(Type type) {
        if (type instanceof ParameterizedType parameterized) {
            var arguments = parameterized.getActualTypeArguments();
            return switch (((Class<?>) parameterized.getRawType()).getSimpleName()) {
                case "List" -> "list of " + describeType(arguments[0]);
                case "Map" -> "mapping to " + describeType(arguments[1]);
                default -> describeType(arguments[0]);
            };
        }
        var plain = (Class<?>) type;
        if (plain.isEnum()) {
            return Arrays.stream(plain.getEnumConstants())
                    .map(constant -> "`" + EnumNames.toKebabCase((Enum<?>) constant) + "`")
                    .collect(Collectors.joining(" or "));
        }
        return switch (plain.getSimpleName()) {
            case "int", "long" -> "int";
            case "boolean" -> "bool";
            case "Path" -> "path";
            case "MetricLimit" -> "limit";
            case "SecretText" -> "string";
            default -> plain.getSimpleName().toLowerCase(Locale.ROOT);
        };
    }
}
