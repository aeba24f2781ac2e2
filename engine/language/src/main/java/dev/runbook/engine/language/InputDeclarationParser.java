package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ValueType;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import dev.runbook.engine.language.bind.StepParameterBinder;
import dev.runbook.engine.language.expression.ScalarFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Parses the input declarations under a runbook's {@code inputs} key. */
record InputDeclarationParser(StepParameterBinder binder, Consumer<Problem> problems) {

    static final List<String> KEYS =
            List.of("type", "required", "default", "description", "choices", "from", "from_if");

    List<InputDeclaration> read(YamlValue inputs) {
        List<InputDeclaration> declarations = new ArrayList<>();
        switch (inputs) {
            case Mapping mapping ->
                mapping.entries().forEach(entry -> read(entry).ifPresent(declarations::add));
            case Scalar scalar when scalar.isNull() -> {}
            case Scalar _, Sequence _ ->
                problems.accept(Problem.at(
                        inputs.position(),
                        "wrong-type",
                        "\"inputs\" must be a mapping of input names to declarations, not " + inputs.describe(),
                        "declare each input by name, for example `archive: {type: path}`"));
        }
        declarations.forEach(input -> checkCondition(input, declarations));
        return declarations;
    }

    private void checkCondition(InputDeclaration input, List<InputDeclaration> all) {
        boolean namesCondition = all.stream()
                .anyMatch(other -> input.fromIf().equals(Optional.of(other.name()))
                        && other.type() == ValueType.STRING
                        && other.defaultValue().equals(Optional.of("")));
        if (input.fromIf().isPresent() && (input.from().isEmpty() || !namesCondition)) {
            problems.accept(Problem.at(
                    input.position(),
                    "input-declaration",
                    "input " + input.name()
                            + " uses \"from_if\", which needs \"from\" and must name a string input with an empty"
                            + " default",
                    "set \"from\", and declare `" + input.fromIf().get()
                            + ": {type: string, default: ''}` in the same file"));
        }
    }

    private Optional<InputDeclaration> read(MappingEntry entry) {
        if (!RunbookKeywords.checkName(entry.key(), "an input", problems)) {
            return Optional.empty();
        }
        var position = entry.key().position();
        return switch (entry.value()) {
            case Mapping mapping -> readFullDeclaration(entry, mapping);
            case Scalar type ->
                parseType(type)
                        .map(found -> new InputDeclaration(
                                entry.name(),
                                found,
                                true,
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                "",
                                List.of(),
                                position));
            case Sequence sequence -> {
                problems.accept(Problem.at(
                        sequence.position(),
                        "wrong-type",
                        "expected an input type, not a list",
                        "to declare a list input, use `type: list`"));
                yield Optional.empty();
            }
        };
    }

    private Optional<InputDeclaration> readFullDeclaration(MappingEntry entry, Mapping mapping) {
        var position = entry.key().position();
        var keys = YamlMappingReader.withoutExpressions(mapping, "an input", problems);
        keys.rejectUnknownKeys(KEYS);
        var type = keys.readString("type").map(this::parseType).orElse(Optional.of(ValueType.STRING));
        var isRequired = keys.readBoolean("required");
        var declaredDefault = keys.find("default");
        // An empty default for a path input means "no file". Optional step parameters treat the empty path as unset.
        boolean noFile = type.equals(Optional.of(ValueType.PATH))
                && declaredDefault.orElse(null) instanceof Scalar scalar
                && scalar.text().isEmpty();
        Optional<Object> defaultValue = type.isEmpty()
                ? Optional.empty()
                : noFile ? Optional.of("") : declaredDefault.flatMap(value -> binder.bindValue(value, type.get()));
        var description = keys.readString("description").map(Scalar::text).orElse("");
        var choices = readChoices(keys);
        if (isRequired.orElse(false) && declaredDefault.isPresent()) {
            problems.accept(Problem.at(
                    position,
                    "input-declaration",
                    "input " + entry.name() + " cannot be required and also have a default value",
                    "remove either \"required\" or \"default\""));
            return Optional.empty();
        }
        if (type.isEmpty() || (declaredDefault.isPresent() && defaultValue.isEmpty())) {
            return Optional.empty();
        }
        defaultValue
                .flatMap(ScalarFormatter::of)
                .filter(text -> !choices.isEmpty() && !choices.contains(text))
                .ifPresent(text -> problems.accept(Problem.at(
                        declaredDefault.orElseThrow().position(),
                        "wrong-value",
                        "default value \"" + text + "\" is not one of the allowed choices",
                        SpellingSuggester.buildHint(text, choices))));
        var from = keys.readString("from").map(Scalar::text);
        if (from.isPresent() && (type.get() != ValueType.PATH || declaredDefault.isPresent())) {
            problems.accept(Problem.at(
                    position,
                    "input-declaration",
                    "input " + entry.name()
                            + " uses \"from\", so it must be of type path and must not have a default value",
                    "set `type: path` and remove \"default\""));
            return Optional.empty();
        }
        var required = isRequired.orElse(!keys.has("default"));
        return Optional.of(new InputDeclaration(
                entry.name(),
                type.get(),
                required,
                defaultValue,
                from,
                keys.readString("from_if").map(Scalar::text),
                description,
                choices,
                position));
    }

    private Optional<ValueType> parseType(Scalar scalar) {
        var type = RunbookKeywords.INPUT_TYPES.get(scalar.text());
        if (type == null) {
            problems.accept(Problem.at(
                    scalar.position(),
                    "unknown-type",
                    "unknown input type \"" + scalar.text() + "\"",
                    SpellingSuggester.buildHint(scalar.text(), RunbookKeywords.INPUT_TYPES.keySet())));
        }
        return Optional.ofNullable(type);
    }

    private List<String> readChoices(YamlMappingReader keys) {
        return keys.find("choices")
                .flatMap(value -> binder.bindValue(value, ValueType.STRING_LIST))
                .map(values -> ((List<?>) values).stream().map(String::valueOf).toList())
                .orElse(List.of());
    }
}
