package dev.runbook.engine.jinja;

import dev.runbook.api.action.ControllerEvaluatedAction;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.RunTimeExpression;
import dev.runbook.api.model.RunTimeText;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.jinja.JinjaValue.Attributes;
import dev.runbook.engine.jinja.JinjaValue.Undefined;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import tools.jackson.databind.json.JsonMapper;

/**
 * Evaluates the expressions whose values are not known until a plan is executed. Every method throws an
 * IllegalArgumentException with a user-facing message if an expression cannot be evaluated.
 *
 * @param results returns the command result that a field belongs to
 */
public record RunTimeEvaluator(Function<RunTimeExpression.ResultField, CommandResult> results) {
    private static final int MAX_SHOWN_VALUE_LENGTH = 200;

    /**
     * Returns a failure message if a condition is false, or empty if it is true. The message includes the command
     * results that the condition uses.
     */
    public Optional<String> describeFailureIfConditionIsFalse(RunTimeExpression condition) {
        var value = condition.plannedValue().isPresent()
                ? condition.plannedValue().get()
                : evaluate(
                        condition,
                        (source, variables) ->
                                JinjaTemplate.parseCondition(source).evaluate(variables));
        if (!(value instanceof Boolean holds)) {
            throw new IllegalArgumentException("`" + condition.source() + "` does not evaluate to true or false");
        }
        if (holds) {
            return Optional.empty();
        }
        var message = new StringBuilder("`" + condition.original().orElse(condition.source()) + "` is false");
        readCommandResults(condition).forEach((name, result) -> {
            var text = JsonMapper.shared().writeValueAsString(result);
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

    /** Evaluates the templates in a text and returns the resulting text. */
    public String renderTemplate(RunTimeText text) {
        return text.renderTemplate(template -> evaluate(
                        template,
                        (source, variables) ->
                                JinjaTemplate.parseVariable(source).render(variables))
                .toString());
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

    private Object evaluate(
            RunTimeExpression expression, BiFunction<Scalar, Function<String, Object>, Object> evaluation) {
        try {
            var values = new HashMap<>(Values.asMap(
                    JinjaTemplate.parseExpression(YamlDocument.createStringScalar("", expression.constants()))
                            .evaluate(Undefined::of)));
            // A result is read when it is used, because the expression may first test whether its step was skipped.
            values.putAll(expression.results());
            if (expression.results().keySet().stream().anyMatch(name -> name.endsWith("]"))) {
                values.putAll(readCommandResults(expression));
            }
            return evaluation.apply(
                    YamlDocument.createStringScalar("", expression.source()), name -> lookUp(name, values));
        } catch (JinjaException e) {
            throw new IllegalArgumentException("cannot evaluate `" + expression.source() + "`: " + e.reason(), e);
        }
    }

    /** Looks up a name. A prefix of qualified names, such as {@code steps}, has the rest of them as attributes. */
    private Object lookUp(String name, Map<Object, Object> values) {
        if (values.keySet().stream().anyMatch(key -> key.toString().startsWith(name + "."))) {
            return Attributes.of(key -> lookUp(name + "." + key, values));
        }
        if (values.get(name) instanceof RunTimeExpression.ResultField field) {
            values.put(name, results.apply(field).getField(field.field()));
        }
        return values.getOrDefault(name, Undefined.of(name));
    }

    /**
     * Evaluates an expression over results such as {@code status_3.stdout}. Throws a {@link JinjaException}.
     *
     * @param fields returns a field of a result, given both names
     */
    public static Object evaluate(String expression, Set<String> names, BiFunction<String, String, Object> fields) {
        return JinjaTemplate.parseExpression(YamlDocument.createStringScalar("", expression))
                .evaluate(name -> names.contains(name)
                        ? Attributes.of(field -> fields.apply(name, field.toString()))
                        : Undefined.of(name));
    }
}
