package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaTemplate;
import dev.runbook.engine.jinja.JinjaType;
import dev.runbook.engine.jinja.TemplateChecker;
import dev.runbook.engine.jinja.YamlScalars;
import dev.runbook.engine.language.expression.ExpressionErrors;
import dev.runbook.engine.language.expression.ExpressionTemplateParser;
import dev.runbook.engine.language.expression.ExpressionType;
import dev.runbook.engine.language.expression.Template;
import dev.runbook.engine.language.expression.VariableDefinition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Parses values that have no declared type: variables, loop items and outputs. Any string in such a value may contain
 * expressions.
 *
 * @param step the index of the first step that uses the values
 */
record UntypedValueParser(int step, Consumer<Problem> problems) {
    private static final VariableDefinition INVALID =
            VariableDefinition.ofUnknownValue(new ExpressionType.DynamicType());

    /**
     * Adds the variables under a {@code vars} key to a scope. A variable may use the others in any order. Its own name
     * refers to the outer scope.
     */
    NameScope readVariables(Mapping owner, NameScope outer) {
        var pending = new LinkedHashMap<String, YamlValue>();
        listNamedValues(owner, "vars", "a variable").forEach(entry -> pending.put(entry.name(), entry.value()));
        var scope = outer;
        for (var name : List.copyOf(pending.keySet())) {
            scope = readVariable(name, pending, scope);
        }
        return scope;
    }

    private NameScope readVariable(String name, Map<String, YamlValue> pending, NameScope outer) {
        var value = pending.remove(name);
        if (value == null) {
            return outer;
        }
        var scope = outer;
        for (var used : streamVariableNames(value, false).toList()) {
            scope = readVariable(used, pending, scope);
        }
        return scope.with("vars." + name, read(value, scope.createTemplateReader(problems)));
    }

    /** Returns the variables that the templates or conditions in a value name. */
    static Stream<String> streamVariableNames(YamlValue value, boolean isCondition) {
        return value.streamScalars()
                .filter(scalar -> isCondition || scalar.isTemplate())
                .mapMulti((scalar, names) -> {
                    try {
                        var template = isCondition
                                ? JinjaTemplate.parseCondition(scalar)
                                : JinjaTemplate.parseVariable(scalar);
                        template.check(
                                use -> {
                                    use.path().stream()
                                            .dropWhile("vars"::equals)
                                            .findFirst()
                                            .ifPresent(names);
                                    return TemplateChecker.Binding.NONE;
                                },
                                _ -> {},
                                false);
                    } catch (JinjaException _) {
                        // The syntax error is reported when the value is read.
                    }
                });
    }

    /** Returns the {@code outputs} of a runbook file by name. */
    Map<String, VariableDefinition> readOutputs(Mapping file, NameScope scope) {
        var templates = scope.createTemplateReader(problems);
        Map<String, VariableDefinition> outputs = new LinkedHashMap<>();
        listNamedValues(file, "outputs", "an output")
                .forEach(entry -> outputs.put(entry.name(), read(entry.value(), templates)));
        return outputs;
    }

    /** Returns the entries of the YAML mapping under a key such as {@code vars}, except those with invalid names. */
    List<MappingEntry> listNamedValues(Mapping owner, String key, String noun) {
        return switch (owner.findMappingEntry(key).map(MappingEntry::value).orElse(null)) {
            case null -> List.of();
            case Scalar scalar when scalar.isNull() -> List.of();
            case Mapping mapping ->
                mapping.entries().stream()
                        .filter(entry -> RunbookKeywords.checkName(entry.key(), noun, problems))
                        .toList();
            case YamlValue other -> {
                problems.accept(Problem.at(
                        other.position(),
                        "wrong-type",
                        "\"" + key + "\" must be a mapping of names to values, not " + other.describe(),
                        "use the format `" + key + ": {NAME: VALUE}`"));
                yield List.of();
            }
        };
    }

    /** Parses a variable, loop item or output. If it is invalid, reports an error and returns a placeholder. */
    VariableDefinition read(YamlValue value, ExpressionTemplateParser templates) {
        return switch (value) {
            case Scalar scalar
            when scalar.isTemplate() ->
                parseTemplate(scalar, templates)
                        .map(VariableDefinition::ofTemplate)
                        .orElse(INVALID);
            case Scalar scalar ->
                readLiteral(scalar)
                        .map(literal -> VariableDefinition.ofConstant(
                                ExpressionType.of(JinjaType.of(literal)), Optional.of(literal)))
                        .orElse(INVALID);
            case Sequence sequence ->
                VariableDefinition.ofList(sequence.items().stream()
                        .map(item -> read(item, templates))
                        .toList());
            case Mapping mapping -> {
                Map<Object, VariableDefinition> entries = new LinkedHashMap<>();
                mapping.entries()
                        .forEach(entry -> readLiteral(entry.key())
                                .ifPresent(key -> entries.put(key, read(entry.value(), templates))));
                yield VariableDefinition.ofMapping(entries);
            }
        };
    }

    /** Parses a template that names no secret input. Returns empty after reporting an error. */
    Optional<Template> parseTemplate(Scalar scalar, ExpressionTemplateParser templates) {
        var template = templates.parseTemplate(scalar, step);
        var secret = template.flatMap(Template::findSecretUse);
        if (secret.isPresent()) {
            problems.accept(ExpressionErrors.createSecretMisuseProblem(secret.get()));
            return Optional.empty();
        }
        return template;
    }

    private Optional<Object> readLiteral(Scalar scalar) {
        try {
            return Optional.of(YamlScalars.toValue(scalar));
        } catch (JinjaException e) {
            problems.accept(Problem.at(scalar.position(), "wrong-type", e.reason(), "put the value in quotes"));
            return Optional.empty();
        }
    }
}
