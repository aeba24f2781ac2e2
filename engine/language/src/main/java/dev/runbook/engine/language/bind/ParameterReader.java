package dev.runbook.engine.language.bind;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.api.step.ValueType;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.formats.yaml.YamlDialect;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import dev.runbook.engine.language.ansible.AnsibleEquivalents;
import dev.runbook.engine.language.expression.ExpressionErrors;
import dev.runbook.engine.language.expression.ExpressionTemplateParser;
import dev.runbook.engine.language.expression.ExpressionType;
import dev.runbook.engine.language.expression.Template;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Validates YAML values against parameter types. Values without expressions are converted immediately.
 *
 * @param templates the expression reader, or empty if expressions are not allowed
 * @param step the index of the step that contains the values
 * @param noun the name of the value in messages
 * @param mismatches receives the errors that name the expected and the actual value. {@code problems} receives all others.
 */
record ParameterReader(
        Optional<ExpressionTemplateParser> templates,
        int step,
        InvocationEnvironment environment,
        String noun,
        Consumer<Problem> problems,
        Consumer<Problem> mismatches) {
    /** Caches the parsed default values by their text, because many steps of a runbook use the same defaults. */
    private static final Map<String, YamlValue> DEFAULTS = new ConcurrentHashMap<>();

    ParameterReader(
            Optional<ExpressionTemplateParser> templates,
            int step,
            InvocationEnvironment environment,
            String noun,
            Consumer<Problem> problems) {
        this(templates, step, environment, noun, problems, problems);
    }

    /** Returns a copy of this parameter reader that adds a field's name and hint to type errors. */
    ParameterReader forField(String name) {
        return new ParameterReader(
                templates,
                step,
                environment,
                name,
                problems,
                problem -> problems.accept(problem.withSummary(name + ": " + problem.summary())
                        .withHint(AnsibleEquivalents.findFieldHint(noun, name).orElse(problem.next()))));
    }

    /** Parses a YAML value as a step parameter. Returns empty after reporting an error. */
    Optional<ParameterValue> read(YamlValue value, ParameterSchema shape) {

        if (value instanceof Scalar scalar && !scalar.isNull() && isConditionOrMessage(shape)) {
            return readConditionOrMessage(scalar, shape);
        }
        if (value instanceof Scalar scalar && scalar.isTemplate() && templates.isPresent()) {
            return templates
                    .get()
                    .parseTemplate(scalar, step)
                    .flatMap(template -> checkExpressionType(template, shape));
        }
        return switch (shape) {
            case ParameterSchema.OptionalSchema(var inner)
            when value instanceof Scalar scalar && scalar.isNull() ->
                Optional.of(new ParameterValue.ConstantParameter(Optional.empty()));
            case ParameterSchema.OptionalSchema(var inner) -> read(value, inner).map(ParameterReader::wrapInOptional);
            case ParameterSchema.ListSchema(var item, var _)
            when value instanceof Sequence sequence -> readList(sequence, item);
            case ParameterSchema.ListSchema many
            when many.acceptsSingleValue() && value instanceof Scalar ->
                readLiteral(value, many.item())
                        .flatMap(ParameterReader::getConstantValue)
                        .map(item -> new ParameterValue.ConstantParameter(List.of(item)));
            case ParameterSchema.MapSchema(var inner) when value instanceof Mapping mapping -> readMap(mapping, inner);
            case ParameterSchema.RecordSchema fields -> readRecord(fields, value, value.position(), noun);
            case ParameterSchema.ListSchema _, ParameterSchema.MapSchema _ -> reportTypeMismatch(value, shape);
            case ParameterSchema _ -> readLiteral(value, shape);
        };
    }

    private Optional<ParameterValue> readField(YamlValue value, ParameterSchema.ParameterField field) {
        return field.isTemplateFile() ? readTemplateFile(value) : read(value, field.shape());
    }

    /** Reads the template file that a parameter refers to. Errors point to positions in that file. */
    private Optional<ParameterValue> readTemplateFile(YamlValue value) {
        var files = new TemplateFiles(value.position(), templates.orElseThrow(), step);
        return read(value, new ParameterSchema.PathSchema(false))
                .flatMap(source -> source instanceof ParameterValue.ConstantParameter(Path path)
                        ? files.parse(path, files.parser().problems())
                                .map(template -> new ParameterValue.TemplateFileParameter(
                                        source, Optional.of(template), files, template.references()))
                        : Optional.of(new ParameterValue.TemplateFileParameter(
                                source, Optional.empty(), files, files.parser().listReferencesOfUnknownFile())));
    }

    private static boolean isConditionOrMessage(ParameterSchema shape) {
        return switch (shape) {
            case ParameterSchema.ConditionSchema _, ParameterSchema.MessageSchema _ -> true;
            case ParameterSchema.OptionalSchema(var inner) -> isConditionOrMessage(inner);
            case ParameterSchema.ListSchema(var item, var _) -> isConditionOrMessage(item);
            case ParameterSchema _ -> false;
        };
    }

    /**
     * Parses a condition or a message. If a list is expected, a single value is treated as
     * a list with one item.
     */
    private Optional<ParameterValue> readConditionOrMessage(Scalar scalar, ParameterSchema shape) {
        var reader = templates.orElseThrow();
        return switch (shape) {
            case ParameterSchema.OptionalSchema(var inner) ->
                readConditionOrMessage(scalar, inner).map(ParameterReader::wrapInOptional);
            case ParameterSchema.ListSchema(var item, var _) ->
                readConditionOrMessage(scalar, item).map(slot -> new ParameterValue.ListParameter(List.of(slot)));
            case ParameterSchema.ConditionSchema _ ->
                reader.parseCondition(scalar, step).flatMap(condition -> checkExpressionType(condition, shape));
            case ParameterSchema _ ->
                scalar.isTemplate()
                        ? reader.parseTemplate(scalar, step).flatMap(template -> checkExpressionType(template, shape))
                        : readLiteral(scalar, shape);
        };
    }

    private static ParameterValue wrapInOptional(ParameterValue inner) {
        return inner instanceof ParameterValue.ConstantParameter(var ready)
                ? new ParameterValue.ConstantParameter(Optional.of(ready))
                : new ParameterValue.OptionalParameter(inner);
    }

    private Optional<ParameterValue> readLiteral(YamlValue value, ParameterSchema shape) {
        if (!(value instanceof Scalar scalar) || scalar.isNull() || scalar.isEncryptedOrTemplated()) {
            return reportTypeMismatch(value, shape);
        }
        // A string parameter keeps the text of a number or a word, so that 1.20 is not 1.2 and `no` is not false.
        var isText = shape instanceof ParameterSchema.StringSchema
                && !scalar.text().matches("true|True|TRUE|false|False|FALSE");
        var usesRawText = shape instanceof ParameterSchema.EnumSchema
                || shape instanceof ParameterSchema.SecretSchema
                || shape instanceof ParameterSchema.SecretTextSchema
                || shape instanceof ParameterSchema.MessageSchema;
        var plain = isText || usesRawText ? scalar.text() : Objects.requireNonNull(scalar.toJavaValue());
        return new ValueConverter(environment, value.position(), problems, mismatches)
                .convert(plain, shape)
                .map(ParameterValue.ConstantParameter::new);
    }

    private Optional<ParameterValue> reportTypeMismatch(YamlValue value, ParameterSchema shape) {
        return reportTypeMismatch(value, shape, "");
    }

    private Optional<ParameterValue> reportTypeMismatch(YamlValue value, ParameterSchema shape, String hint) {
        mismatches.accept(Problem.at(
                value.position(),
                "wrong-type",
                "expected " + shape.describeExpectedValue() + ", not " + value.describe(),
                hint));
        return Optional.empty();
    }

    private Optional<ParameterValue> readList(Sequence sequence, ParameterSchema item) {
        List<ParameterValue> slots = new ArrayList<>();
        sequence.items().forEach(value -> read(value, item).ifPresent(slots::add));
        if (slots.size() < sequence.items().size()) {
            return Optional.empty();
        }
        var values = slots.stream().map(ParameterReader::getConstantValue).toList();
        return Optional.of(
                values.stream().allMatch(Optional::isPresent)
                        ? new ParameterValue.ConstantParameter(
                                values.stream().flatMap(Optional::stream).toList())
                        : new ParameterValue.ListParameter(slots));
    }

    private Optional<ParameterValue> readMap(Mapping mapping, ParameterSchema inner) {
        Map<String, ParameterValue> slots = new LinkedHashMap<>();
        mapping.entries().forEach(entry -> read(entry.value(), inner).ifPresent(slot -> slots.put(entry.name(), slot)));
        if (slots.size() < mapping.entries().size()) {
            return Optional.empty();
        }
        Map<String, Object> values = new LinkedHashMap<>();
        slots.forEach((name, slot) -> getConstantValue(slot).ifPresent(value -> values.put(name, value)));
        return Optional.of(
                values.size() == slots.size()
                        ? new ParameterValue.ConstantParameter(Collections.unmodifiableMap(values))
                        : new ParameterValue.MapParameter(slots));
    }

    static Optional<Object> getConstantValue(ParameterValue slot) {
        return slot instanceof ParameterValue.ConstantParameter(var value) ? Optional.of(value) : Optional.empty();
    }

    /** Checks the statically known type of an expression. The remaining checks happen during evaluation. */
    private Optional<ParameterValue> checkExpressionType(Template template, ParameterSchema shape) {
        var inner = shape instanceof ParameterSchema.OptionalSchema(var value) ? value : shape;
        var secret = template.findSecretUse();
        boolean acceptsSecret = inner instanceof ParameterSchema.SecretTextSchema
                || (inner instanceof ParameterSchema.SecretSchema
                        && template.type().isSecret());
        if (secret.isPresent() && !acceptsSecret) {
            problems.accept(ExpressionErrors.createSecretMisuseProblem(secret.get()));
            return Optional.empty();
        }
        var mismatch = switch (template.type()) {
            case ExpressionType.DynamicType() -> false;
            case ExpressionType.MappingType() ->
                !(inner instanceof ParameterSchema.MapSchema || inner instanceof ParameterSchema.MessageSchema);
            case ExpressionType.StaticType known -> !isAssignable(known.type(), inner);
        };
        if (mismatch) {
            mismatches.accept(Problem.at(
                    template.position(),
                    "wrong-type",
                    "expected " + shape.describeExpectedValue() + ", but the expression is "
                            + template.type().describe(),
                    ""));
            return Optional.empty();
        }
        if (template.type().mayBeMissing() && !(shape instanceof ParameterSchema.OptionalSchema)) {
            problems.accept(Problem.at(
                    template.position(),
                    "missing-value",
                    "a value is required here, but this input is optional and has no default value",
                    "set a default value for the input, or make the input required"));
            return Optional.empty();
        }
        return Optional.of(new ParameterValue.ExpressionParameter(template, shape));
    }

    private static boolean isAssignable(ValueType type, ParameterSchema shape) {
        return switch (shape) {
            case ParameterSchema.StringSchema _ ->
                type != ValueType.SECRET && type != ValueType.STRING_LIST && type != ValueType.BOOL;
            case ParameterSchema.BooleanSchema _, ParameterSchema.ConditionSchema _ -> type == ValueType.BOOL;
            case ParameterSchema.MessageSchema() -> true;
            case ParameterSchema.IntegerSchema integer -> type == ValueType.INT;
            case ParameterSchema.DurationSchema() -> type == ValueType.DURATION || type == ValueType.STRING;
            case ParameterSchema.PathSchema _ -> type == ValueType.PATH || type == ValueType.STRING;
            case ParameterSchema.SecretSchema() -> type == ValueType.SECRET || type == ValueType.STRING;
            case ParameterSchema.SecretTextSchema() -> type != ValueType.STRING_LIST;
            case ParameterSchema.EnumSchema choice -> type == ValueType.STRING;
            case ParameterSchema.OptionalSchema(var inner) -> isAssignable(type, inner);
            case ParameterSchema.ListSchema many ->
                type == ValueType.STRING_LIST || (many.acceptsSingleValue() && isAssignable(type, many.item()));
            case ParameterSchema.MapSchema _, ParameterSchema.RecordSchema _ -> false;
        };
    }

    /**
     * Parses YAML into a parameter record, or returns empty after reporting an error. Errors about the whole record are
     * reported at {@code position} and refer to the record as {@code noun}.
     */
    Optional<ParameterValue> readRecord(
            ParameterSchema.RecordSchema shape, YamlValue value, SourcePosition position, String noun) {

        return switch (value) {
            case Mapping mapping -> readFields(shape, mapping, position, noun);
            case Scalar scalar
            when scalar.isNull() -> readFields(shape, new Mapping(position, List.of()), position, noun);
            case Scalar _, Sequence _ -> readShorthandParameter(shape, value, position);
        };
    }

    private Optional<ParameterValue> readFields(
            ParameterSchema.RecordSchema shape, Mapping mapping, SourcePosition position, String noun) {
        var names = shape.fields().stream()
                .map(ParameterSchema.ParameterField::name)
                .toList();
        var unknown = mapping.entries().stream()
                .filter(entry -> !names.contains(entry.name()))
                .toList();
        for (var entry : unknown) {
            problems.accept(Problem.at(
                    entry.key().position(),
                    "unknown-field",
                    "unknown field \"" + entry.name() + "\" in " + noun,
                    AnsibleEquivalents.findFieldHint(noun, entry.name())
                            .orElse(
                                    names.isEmpty()
                                            ? "remove the field, because no fields are allowed here"
                                            : SpellingSuggester.buildHint(entry.name(), names))));
        }
        var failed = !unknown.isEmpty();
        List<ParameterValue> components = new ArrayList<>();
        for (var field : shape.fields()) {
            var provided = mapping.findMappingEntry(field.name())
                    .map(YamlValue.MappingEntry::value)
                    .filter(it -> !isNull(it));
            var slot = provided.isPresent()
                    ? forField(field.name()).readField(provided.get(), field)
                    : handleMissingField(field, mapping, position, noun, !unknown.isEmpty());
            failed |= slot.isEmpty();
            slot.ifPresent(components::add);
        }
        return failed ? Optional.empty() : buildRecordParameter(shape, components, position, mapping);
    }

    private Optional<ParameterValue> handleMissingField(
            ParameterSchema.ParameterField field,
            Mapping mapping,
            SourcePosition position,
            String noun,
            boolean hasUnknownField) {
        if (!field.isRequired()) {
            return Optional.of(readDefault(field));
        }
        // If an unknown field looks like a misspelling of the missing field, report only the misspelling.
        var isTypo = hasUnknownField
                && mapping.keys().stream()
                        .anyMatch(key -> SpellingSuggester.findMostSimilarName(key, List.of(field.name()))
                                .isPresent());
        if (!isTypo) {
            var at = mapping.findMappingEntry(field.name())
                    .map(entry -> entry.key().position())
                    .orElse(position);
            problems.accept(Problem.at(
                    at,
                    "missing-field",
                    noun + " is missing required field \"" + field.name() + "\"",
                    "set \"" + field.name() + "\" to " + field.shape().describeExpectedValue()));
        }
        return Optional.empty();
    }

    ParameterValue readDefault(ParameterSchema.ParameterField field) {
        if (field.defaultValue().isEmpty()) {
            return new ParameterValue.ConstantParameter(createEmptyValue(field.shape()));
        }
        return read(DEFAULTS.computeIfAbsent(field.defaultValue().get(), ParameterReader::parseDefault), field.shape())
                .orElseThrow(() -> new IllegalStateException("invalid default value for parameter " + field.name()));
    }

    private static YamlValue parseDefault(String text) {
        var document = YamlDocument.parse("default " + text, text, YamlDialect.RUNBOOK);
        return document.root()
                .orElseThrow(() -> new IllegalStateException("invalid default value: " + document.problems()));
    }

    private static Object createEmptyValue(ParameterSchema shape) {
        return switch (shape) {
            case ParameterSchema.OptionalSchema maybe -> Optional.empty();
            case ParameterSchema.ListSchema many -> List.of();
            case ParameterSchema.MapSchema named -> Map.of();
            default ->
                throw new IllegalStateException(
                        "internal error: a required parameter has no value and no default: " + shape);
        };
    }

    private Optional<ParameterValue> readShorthandParameter(
            ParameterSchema.RecordSchema shape, YamlValue value, SourcePosition position) {
        var only = shape.findSoleRequiredField();
        if (only.isEmpty()) {
            // In Ansible, text in place of the parameters is the value of the parameter cmd.
            return reportTypeMismatch(
                    value, shape, AnsibleEquivalents.findFieldHint(noun, "cmd").orElse(""));
        }
        var key = YamlDocument.createStringScalar(position.file(), only.get().name());
        return readFields(
                shape, new Mapping(position, List.of(new YamlValue.MappingEntry(key, value))), position, noun);
    }

    private Optional<ParameterValue> buildRecordParameter(
            ParameterSchema.RecordSchema shape,
            List<ParameterValue> components,
            SourcePosition position,
            YamlValue source) {
        var values = components.stream()
                .flatMap(slot -> getConstantValue(slot).stream())
                .toList();
        if (values.size() < components.size()) {
            return Optional.of(new ParameterValue.RecordParameter(shape, components, position));
        }
        return new ValueConverter(environment, position, problems)
                .constructRecord(shape, values, Optional.of(source))
                .map(ParameterValue.ConstantParameter::new);
    }

    private static boolean isNull(YamlValue value) {
        return value instanceof Scalar scalar && scalar.isNull();
    }
}
