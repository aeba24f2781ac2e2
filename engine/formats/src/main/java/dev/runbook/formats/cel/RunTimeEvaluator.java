package dev.runbook.formats.cel;

import dev.cel.common.CelValidationException;
import dev.cel.common.types.SimpleType;
import dev.cel.common.values.NullValue;
import dev.cel.compiler.CelCompilerFactory;
import dev.cel.extensions.CelExtensions;
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import dev.cel.runtime.CelRuntimeFactory;
import dev.runbook.api.action.ControllerEvaluatedAction;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.RunTimeExpression;
import dev.runbook.api.model.RunTimeText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import tools.jackson.databind.json.JsonMapper;

/**
 * Evaluates the CEL expressions whose values are not known until a plan is executed. Every method throws an
 * IllegalArgumentException with a user-facing message if an expression cannot be evaluated.
 *
 * @param results returns the command result that a field belongs to
 */
public record RunTimeEvaluator(Function<RunTimeExpression.ResultField, CommandResult> results) {
    private static final JsonMapper JSON = JsonMapper.shared();
    private static final CelRuntime RUNTIME = CelRuntimeFactory.plannerRuntimeBuilder()
            .addLibraries(CelExtensions.strings(), CelExtensions.lists(), new RunbookCelLibrary())
            .build();
    private static final int MAX_SHOWN_VALUE_LENGTH = 200;

    /** Encodes as JSON the variables whose values were known at planning time. Unset variables map to null. */
    public static String encodeConstants(Map<String, Optional<Object>> values) {
        var encoded = new TreeMap<String, Object>();
        values.forEach((name, value) -> encoded.put(name, value.map(RunTimeEvaluator::toJson)));
        return JSON.writeValueAsString(encoded);
    }

    private static Object toJson(Object value) {
        return switch (value) {
            case NullValue _ -> Optional.empty();
            case List<?> list -> list.stream().map(RunTimeEvaluator::toJson).toList();
            case Map<?, ?> map -> {
                var entries = new LinkedHashMap<Object, Object>();
                map.forEach((key, entry) -> entries.put(key, toJson(entry)));
                yield entries;
            }
            default -> value;
        };
    }

    /**
     * Returns a failure message if a CEL condition is false, or empty if it is true. The message includes the command
     * results that the condition uses.
     */
    public Optional<String> describeFailureIfConditionIsFalse(RunTimeExpression condition) {
        if (!(evaluateExpression(condition) instanceof Boolean holds)) {
            throw new IllegalArgumentException("`" + condition.source() + "` does not evaluate to true or false");
        }
        if (holds) {
            return Optional.empty();
        }
        var message = new StringBuilder("`" + condition.source() + "` is false");
        readCommandResults(condition).forEach((name, value) -> {
            var text = JSON.writeValueAsString(value);
            message.append("; ")
                    .append(name)
                    .append(" is ")
                    .append(
                            text.length() > MAX_SHOWN_VALUE_LENGTH
                                    ? text.substring(0, MAX_SHOWN_VALUE_LENGTH) + "..."
                                    : text);
        });
        return Optional.of(message.toString());
    }

    /** Returns the failure message of an assertion, or empty if the assertion holds. */
    public Optional<String> describeFailureIfConditionIsFalse(ControllerEvaluatedAction.AssertCondition assertion) {
        return describeFailureIfConditionIsFalse(assertion.condition())
                .map(violation -> assertion
                        .message()
                        .map(message -> renderTemplate(message) + " (" + violation + ")")
                        .orElse(violation));
    }

    /** Evaluates the CEL expressions in a text template and returns the resulting text. */
    public String renderTemplate(RunTimeText text) {
        return text.renderTemplate(expression -> String.valueOf(evaluateExpression(expression)));
    }

    private Map<String, Object> readCommandResults(RunTimeExpression expression) {
        var values = new TreeMap<String, Object>();
        var lists = new HashMap<String, List<Object>>();
        expression.results().forEach((name, field) -> {
            var value = results.apply(field).getField(field.field());
            if (name.endsWith("]")) {
                lists.computeIfAbsent(name.substring(0, name.indexOf('[')), _ -> new ArrayList<>())
                        .add(value);
            } else {
                values.put(name, value);
            }
        });
        values.putAll(lists);
        return values;
    }

    private Object evaluateExpression(RunTimeExpression expression) {
        if (expression.plannedValue().isPresent()) {
            return expression.plannedValue().get();
        }
        var values = new HashMap<String, Object>();
        JSON.readTree(expression.constants())
                .properties()
                .forEach(entry -> values.put(entry.getKey(), RunbookCelLibrary.toCelValue(entry.getValue())));
        values.putAll(readCommandResults(expression));
        var compiler = CelCompilerFactory.standardCelCompilerBuilder()
                .setStandardMacros(CelStandardMacro.STANDARD_MACROS)
                .addLibraries(CelExtensions.strings(), CelExtensions.lists(), new RunbookCelLibrary());
        values.keySet().forEach(name -> compiler.addVar(name, SimpleType.DYN));
        try {
            return CelEvaluator.evaluate(
                    RUNTIME, compiler.build().compile(expression.source()).getAst(), values);
        } catch (CelValidationException | CelEvaluationException e) {
            throw new IllegalArgumentException(
                    "cannot evaluate `" + expression.source() + "`: "
                            + String.valueOf(e.getMessage()).replaceFirst("^evaluation error(?: at [^:]*:\\d+)?: ", ""),
                    e);
        }
    }
}
