package dev.runbook.engine.language.expression;

import dev.runbook.api.model.RunTimeExpression;
import dev.runbook.api.model.RunTimeExpression.ResultField;
import dev.runbook.api.model.RunTimeText;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.jinja.PythonFormat;
import dev.runbook.engine.jinja.TemplateChecker.VariableUse;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Prepares a template for evaluation at run time. Values that are already known are evaluated during planning. Errors
 * are therefore found early, and the plan does not depend on the runbook or inventory files.
 */
public record RunTimeBinder(Template template, ExpressionScope scope) {
    private static final List<List<String>> EVERYTHING = List.of(List.of());

    /** Returns the condition as a {@link RunTimeExpression}. */
    public EvaluationResult bindCondition() {
        var source = template.scalar().text().strip();
        var deferred = template.compute(scope, variables -> defer(source, variables));
        if (!(deferred instanceof EvaluationResult.MissingValue)) {
            return deferred;
        }
        return switch (template.evaluateCondition(scope)) {
            case ParameterBindingResult.BoundValue<Boolean>(var holds) ->
                new EvaluationResult.EvaluatedValue(new RunTimeExpression(source, "{}", Map.of(), Optional.of(holds)));
            case ParameterBindingResult.BindFailure<Boolean>(var problems) ->
                new EvaluationResult.EvaluationFailure(problems.getFirst());
        };
    }

    /** Returns the message as a {@link RunTimeText}, in which an encrypted variable appears as its name. */
    public EvaluationResult bindText() {
        var deferred =
                template.compute(scope, variables -> defer(template.scalar().text(), variables));
        var result = deferred instanceof EvaluationResult.MissingValue ? template.render(scope) : deferred;
        if (!(result instanceof EvaluationResult.EvaluatedValue(var value))) {
            return result;
        }
        return new EvaluationResult.EvaluatedValue(
                value instanceof RunTimeExpression expression
                        ? new RunTimeText(List.of(new RunTimeText.RunTimeTextPart("", Optional.of(expression))))
                        : RunTimeText.of(value.toString()));
    }

    /** Returns a {@link RunTimeExpression}, or none if the template uses no command result. */
    private Object defer(String source, JinjaContext variables) {
        var results = new HashMap<String, ResultField>();
        var known = new TreeMap<>(template.uses());
        for (var name : template.uses().keySet()) {
            var value = template.isRunTimeValue(name) ? variables.lookUp(name) : name;
            if (value instanceof ResultField field) {
                results.put(name, field);
                known.remove(name);
            } else if (value instanceof List<?> items && !items.isEmpty() && items.getFirst() instanceof ResultField) {
                for (int index = 0; index < items.size(); index++) {
                    results.put("%s[%04d]".formatted(name, index), (ResultField) items.get(index));
                }
                known.remove(name);
            }
        }
        if (results.isEmpty()) {
            return JinjaValue.None.NONE;
        }
        var constants = new LinkedHashMap<String, Object>();
        known.forEach((name, uses) -> {
            try {
                findConstant(name, uses, variables).ifPresent(value -> constants.put(name, value));
            } catch (JinjaException e) {
                throw e.at(uses.getFirst().position());
            }
        });
        return new RunTimeExpression(source, PythonFormat.formatLiteral(constants), results, Optional.empty());
    }

    private Optional<Object> findConstant(String name, List<VariableUse> uses, JinjaContext variables) {
        if (uses.getFirst().isCalled()) {
            throw JinjaException.unsupported("\"" + name + "\" together with the result of a command");
        }
        int length = name.split("\\.", -1).length;
        var paths = uses.stream()
                .map(use -> use.path().subList(length, use.path().size()))
                .toList();
        return copyUsedParts(variables.lookUp(name), paths, uses.stream().anyMatch(VariableUse::isOptional));
    }

    /**
     * Copies the parts of a value that the paths select, because the plan stores them and is sent to hosts. Returns
     * empty for an undefined value that the template allows for.
     */
    private Optional<Object> copyUsedParts(Object value, List<List<String>> paths, boolean isOptional) {
        return switch (value) {
            case JinjaValue.Undefined _ when isOptional -> Optional.empty();
            case JinjaValue.Undefined(var failure) -> throw failure;
            case JinjaValue.Secret _ ->
                throw JinjaException.of(
                        JinjaException.Kind.SECRET, ExpressionErrors.createSecretMisuseProblem(template.position()));
            case List<?> items ->
                Optional.of(items.stream()
                        .map(item -> copyUsedParts(item, EVERYTHING, false).orElseThrow())
                        .toList());
            case Map<?, ?> map -> {
                boolean usesAll = paths.contains(List.of());
                var copy = new LinkedHashMap<Object, Object>();
                for (var key : usesAll
                        ? listKeys(map)
                        : paths.stream().map(List::getFirst).toList()) {
                    var rest = usesAll
                            ? EVERYTHING
                            : paths.stream()
                                    .filter(path -> path.getFirst().equals(key))
                                    .map(path -> path.subList(1, path.size()))
                                    .toList();
                    copyUsedParts(LazyMap.lookUp(map, key), rest, isOptional).ifPresent(part -> copy.put(key, part));
                }
                yield Optional.of(copy);
            }
            default -> Optional.of(value);
        };
    }

    /** Of the variables of a host, as in {@code hostvars[name].ip}, only those that the template names are kept. */
    private Collection<?> listKeys(Map<?, ?> map) {
        return map instanceof LazyMap lazy && lazy.hasIncompleteKeys()
                ? template.listWords().stream()
                        .filter(map::containsKey)
                        .sorted()
                        .toList()
                : map.keySet();
    }
}
