package dev.runbook.engine.language.bind;

import dev.runbook.api.model.MessageText;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.language.expression.EvaluationResult;
import dev.runbook.engine.language.expression.ExpressionScope;
import dev.runbook.engine.language.expression.Template;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Partially evaluates step parameters, so that step types can inspect them before hosts are selected. */
record StaticParameterConverter(Map<String, Object> inputs) {

    /** Partially evaluates the fields of a parameter record. */
    RawStepParameter convertFields(ParameterSchema.RecordSchema shape, ParameterValue slot) {
        Map<String, RawStepParameter> fields = new LinkedHashMap<>();
        var components = extractRecordComponents(slot);
        for (var index = 0; index < components.size(); index++) {
            fields.put(shape.fields().get(index).name(), convert(components.get(index)));
        }
        return new RawStepParameter.MappingValue(fields);
    }

    static List<ParameterValue> extractRecordComponents(ParameterValue slot) {
        if (slot instanceof ParameterValue.ConstantParameter(Record instance)) {
            return ParameterSchemaFactory.readComponents(instance).values().stream()
                    .<ParameterValue>map(ParameterValue.ConstantParameter::new)
                    .toList();
        }
        return slot instanceof ParameterValue.RecordParameter fields ? fields.components() : List.of();
    }

    RawStepParameter convert(ParameterValue slot) {
        return switch (slot) {
            case ParameterValue.ConstantParameter(var value) -> convertConstant(value);
            case ParameterValue.ExpressionParameter(var template, var shape) -> convertExpression(template);
            case ParameterValue.TemplateFileParameter file ->
                new RawStepParameter.ExpressionValue("", file.references());
            case ParameterValue.HostParameters(var records) -> convertCommonParts(records.values());
            case ParameterValue.OptionalParameter(var inner) -> convert(inner);
            case ParameterValue.ListParameter(var items) ->
                new RawStepParameter.ListValue(
                        items.stream().map(item -> convert(item)).toList());
            case ParameterValue.MapParameter(var entries) -> {
                Map<String, RawStepParameter> fields = new LinkedHashMap<>();
                entries.forEach((name, entry) -> fields.put(name, convert(entry)));
                yield new RawStepParameter.MappingValue(fields);
            }
            case ParameterValue.MergedMapParameter merged ->
                new RawStepParameter.ExpressionValue("", merged.references());
            case ParameterValue.RecordParameter built -> convertFields(built.shape(), built);
        };
    }

    /** Converts what the parameters of all hosts have in common. Most fields are equal, and are converted only once. */
    private static RawStepParameter convertCommonParts(Collection<? extends Record> records) {
        if (records.stream().anyMatch(ParameterValue.UnfinishedParameters.class::isInstance)) {
            return convertAndMerge(records);
        }
        var values = new LinkedHashMap<String, List<Object>>();
        for (var record : records) {
            ParameterSchemaFactory.readComponents(record).forEach((name, value) -> {
                var seen = values.computeIfAbsent(name, _ -> new ArrayList<>());
                if (seen.isEmpty() || !seen.getLast().equals(value)) {
                    seen.add(value);
                }
            });
        }
        var fields = new LinkedHashMap<String, RawStepParameter>();
        values.forEach((name, seen) -> fields.put(name, convertAndMerge(seen)));
        return new RawStepParameter.MappingValue(fields);
    }

    private static RawStepParameter convertAndMerge(Collection<?> values) {
        return values.stream()
                .map(StaticParameterConverter::convertConstant)
                .reduce(StaticParameterConverter::keepCommonParts)
                .orElseThrow();
    }

    private static RawStepParameter keepCommonParts(RawStepParameter first, RawStepParameter second) {
        if (first instanceof RawStepParameter.MappingValue(var fields)
                && second instanceof RawStepParameter.MappingValue) {
            var common = new LinkedHashMap<>(fields);
            common.replaceAll((name, value) -> keepCommonParts(value, second.field(name)));
            return new RawStepParameter.MappingValue(common);
        }
        return first.equals(second)
                ? first
                : new RawStepParameter.ExpressionValue("", Set.of("vars.inventory_hostname"));
    }

    private static RawStepParameter convertConstant(Object value) {
        return switch (value) {
            case Optional<?> optional ->
                optional.map(inner -> convertConstant(inner)).orElse(new RawStepParameter.AbsentValue());
            case List<?> list ->
                new RawStepParameter.ListValue(
                        list.stream().map(item -> convertConstant(item)).toList());
            case Map<?, ?> map -> {
                Map<String, RawStepParameter> fields = new LinkedHashMap<>();
                map.forEach((name, item) -> fields.put(String.valueOf(name), convertConstant(item)));
                yield new RawStepParameter.MappingValue(fields);
            }
            case ParameterValue.UnfinishedParameters unfinished ->
                new StaticParameterConverter(Map.of()).convert(unfinished.parameters());
            case JinjaValue.Secret secret -> convertConstant(secret.text());
            case SecretText _, MessageText _ -> new RawStepParameter.ConstantValue(value.toString());
            case Record instance -> convertConstant(ParameterSchemaFactory.readComponents(instance));
            default -> new RawStepParameter.ConstantValue(value);
        };
    }

    /** Evaluates an expression if all of its variables are runbook inputs that have values. */
    private RawStepParameter convertExpression(Template template) {
        var unevaluated = new RawStepParameter.ExpressionValue(template.scalar().text(), template.references());
        var isKnown = template.references().stream()
                .allMatch(name -> name.startsWith("inputs.") && inputs.containsKey(name.substring("inputs.".length())));
        return isKnown
                        && template.evaluate(ExpressionScope.ofInputs(inputs))
                                instanceof EvaluationResult.EvaluatedValue(var value)
                ? convertConstant(value)
                : unevaluated;
    }
}
