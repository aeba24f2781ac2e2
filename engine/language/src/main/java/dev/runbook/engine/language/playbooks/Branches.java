package dev.runbook.engine.language.playbooks;

import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.RunTimeExpression;
import dev.runbook.api.model.RunTimeText;
import dev.runbook.engine.jinja.DeferredValues;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.jinja.RunTimeEvaluator;
import dev.runbook.engine.jinja.Values;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition.HostTask;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Evaluates a task whose meaning depends on results that are known only during the run.
 *
 * <p>If the evaluation needs the truth of such a value, it is repeated for both answers, and each outcome becomes a step
 * with a guard. If it needs the value itself, it uses what the host answers now, and the run checks that assumption.
 */
final class Branches implements JinjaValue.Deferred.Resolver {
    /** Limits the repetitions. A task with more outcomes is planned for the present state of the host. */
    private static final int MAX_BRANCHES = 16;

    private static final Pattern WORD = Pattern.compile("\\w+");

    /**
     * One outcome of an evaluation, which is either a value or a failure.
     *
     * @param assumptions the conditions under which the outcome would be wrong, each with a message
     */
    record Branch<T>(
            Condition condition,
            Optional<T> value,
            Optional<JinjaException> failure,
            Map<Condition, String> assumptions) {}

    /**
     * The result of a planned step.
     *
     * @param task names the task and its position
     * @param host the host that executes the step
     * @param sample reads the result before the run, or throws the reason why that is impossible
     */
    record Result(String task, String host, Supplier<CommandResult> sample) {}

    private final Map<String, Result> results = new HashMap<>();
    private List<Condition.Literal> decisions = new ArrayList<>();
    private Map<Condition, String> assumptions = new LinkedHashMap<>();
    private boolean assumesDecisions;

    /** Registers a result, and returns the name by which expressions refer to it. */
    String register(String prefix, Result result) {
        var name = prefix + "_" + (results.size() + 1);
        results.put(name, result);
        return name;
    }

    Object defer(String expression) {
        return new JinjaValue.Deferred(expression, this);
    }

    /** Returns the distinct outcomes of an evaluation that has no side effects. Their conditions include {@code base}. */
    <T> List<Branch<T>> explore(Condition base, Supplier<T> evaluation) {
        var found = new ArrayList<Branch<T>>();
        var pending = new ArrayDeque<>(List.of(base.literals()));
        while (!pending.isEmpty()) {
            if (found.size() == MAX_BRANCHES) {
                assumesDecisions = true;
                found = new ArrayList<>(List.of(evaluate(base.literals(), evaluation)));
                assumesDecisions = false;
                return found;
            }
            var start = pending.pop();
            found.add(evaluate(start, evaluation));
            for (int index = start.size(); index < decisions.size(); index++) {
                var other = new ArrayList<>(decisions.subList(0, index));
                other.add(decisions.get(index).negate());
                pending.push(other);
            }
        }
        return found.size() == 1 ? found : merge(base, found);
    }

    private <T> Branch<T> evaluate(List<Condition.Literal> start, Supplier<T> evaluation) {
        decisions = new ArrayList<>(start);
        assumptions = new LinkedHashMap<>();
        Optional<T> value = Optional.empty();
        Optional<JinjaException> failure = Optional.empty();
        try {
            value = Optional.of(evaluation.get());
        } catch (JinjaException e) {
            failure = Optional.of(e);
        }
        return new Branch<>(new Condition(List.copyOf(decisions)), value, failure, assumptions);
    }

    private static <T> List<Branch<T>> merge(Condition base, List<Branch<T>> branches) {
        var groups = new ArrayList<List<Branch<T>>>();
        for (var branch : branches) {
            groups.stream()
                    .filter(group -> branch.value().isPresent()
                            && group.getFirst().value().equals(branch.value()))
                    .findFirst()
                    .ifPresentOrElse(group -> group.add(branch), () -> groups.add(new ArrayList<>(List.of(branch))));
        }
        return groups.stream()
                .map(group -> {
                    var all = new LinkedHashMap<Condition, String>();
                    group.forEach(branch -> all.putAll(branch.assumptions()));
                    var condition = groups.size() == 1
                            ? base
                            : Condition.anyOf(group.stream()
                                            .map(Branch::condition)
                                            .toList())
                                    .orElseThrow();
                    return new Branch<>(
                            condition,
                            group.getFirst().value(),
                            group.getFirst().failure(),
                            all);
                })
                .toList();
    }

    @Override
    public boolean decide(String expression) {
        for (var literal : decisions) {
            if (literal.expression().equals(expression)) {
                return literal.value();
            }
        }
        if (assumesDecisions) {
            return Values.isTrue(assume("(true if " + expression + " else false)"));
        }
        decisions.add(new Condition.Literal(expression, true));
        return true;
    }

    boolean decide(Condition condition) {
        return condition.literals().stream().allMatch(literal -> decide(literal.expression()) == literal.value());
    }

    @Override
    public Object assume(String expression) {
        Object value;
        try {
            value = evaluateSample(expression);
        } catch (JinjaException e) {
            // The position is in the generated expression. Without it, the error gets its position in the task.
            throw e.problem()
                    .map(problem -> JinjaException.of(e.kind(), problem))
                    .orElseGet(() -> new JinjaException(e.kind(), e.reason()));
        }
        var tasks = listResults(expression).values().stream().map(Result::task).distinct();
        assumptions.put(
                new Condition(List.copyOf(decisions))
                        .and(Condition.of("(" + expression + " != " + DeferredValues.format(value) + ")")),
                "the plan relies on the result that " + tasks.collect(Collectors.joining(" and "))
                        + " had before the run, but the result is different now. An earlier task has probably changed"
                        + " it; apply the tasks before that read in a separate run");
        return value;
    }

    /** Returns whether the hosts' present state shows that a condition is false. */
    boolean isFalseNow(Condition condition) {
        try {
            return !Values.isTrue(evaluateSample(condition.toJinja()));
        } catch (JinjaException unknown) {
            return false;
        }
    }

    private Object evaluateSample(String expression) {
        return RunTimeEvaluator.evaluate(expression, results.keySet(), (name, field) -> {
            var result = Objects.requireNonNull(results.get(name));
            if (field.equals("changed")) {
                throw createUnknownValueError("whether " + result.task() + " changes the host");
            }
            try {
                return result.sample().get().getField(field);
            } catch (IllegalArgumentException truncated) {
                throw Refusals.create("wrong-value", result.task() + ": " + truncated.getMessage(), "");
            }
        });
    }

    static JinjaException createUnknownValueError(String subject) {
        return Refusals.create(
                "run-time-value",
                "the task needs " + subject + ", which is known only during the run",
                "a result can be used only in conditions and messages. Produce and use the value in one `shell` task,"
                        + " read a file with `slurp`, or pass the value with -e");
    }

    /** Returns the results that an expression names. */
    Map<String, Result> listResults(String expression) {
        var named = new TreeMap<String, Result>();
        WORD.matcher(expression)
                .results()
                .map(MatchResult::group)
                .forEach(word -> Optional.ofNullable(results.get(word)).ifPresent(result -> named.put(word, result)));
        return named;
    }

    /** Prepares a value for printing during the run. Only guards can read {@code changed}, so that is decided here. */
    RunTimeText toMessage(Object value) {
        var expression = value instanceof JinjaValue.Secret ? "" : DeferredValues.format(value);
        if (!(value instanceof JinjaValue.Deferred)
                && (value instanceof String || listResults(expression).isEmpty())) {
            return RunTimeText.of(
                    value instanceof JinjaValue.Secret secret ? secret.text().toString() : Values.toText(value));
        }
        for (var name : listResults(expression).keySet()) {
            var atom = name + ".changed";
            expression =
                    expression.contains(atom) ? expression.replace(atom, String.valueOf(decide(atom))) : expression;
        }
        // Unlike the braces of an expression, those of a statement leave backslashes as they are.
        var source = expression.contains("\\")
                ? "{% set text = " + expression + " %}{{ text }}"
                : "{{ " + expression + " }}";
        return new RunTimeText(
                List.of(new RunTimeText.RunTimeTextPart("", Optional.of(toRunTimeExpression(source, "")))));
    }

    /** Binds the command results in a Jinja text. The result named {@code current} is that of the latest attempt. */
    RunTimeExpression toRunTimeExpression(String source, String current) {
        var fields = new HashMap<String, RunTimeExpression.ResultField>();
        listResults(source)
                .forEach((name, result) -> Stream.of("code", "stdout", "stderr")
                        .filter(field -> source.contains(name + "." + field))
                        .forEach(field -> fields.put(
                                name + "." + field,
                                name.equals(current)
                                        ? RunTimeExpression.ResultField.ofCurrentAttempt(field)
                                        : new RunTimeExpression.ResultField(
                                                result.host(), HostTask.toFileName(name), field))));
        return new RunTimeExpression(source, "{}", fields, Optional.empty());
    }

    /** Combines results of which at most one applies. A field that differs between them is decided during the run. */
    Map<Object, Object> combine(Map<Condition, Map<Object, Object>> alternatives) {
        var combined = new LinkedHashMap<Object, Object>();
        alternatives.values().forEach(combined::putAll);
        combined.replaceAll((key, any) -> {
            if (key.equals(LazyMap.UNAVAILABLE_KEYS)
                    || alternatives.values().stream().allMatch(result -> any.equals(result.get(key)))) {
                return any;
            }
            var text = new StringBuilder("(");
            int remaining = alternatives.size();
            for (var entry : alternatives.entrySet()) {
                text.append(DeferredValues.format(entry.getValue().getOrDefault(key, JinjaValue.Undefined.of(""))))
                        .append(--remaining == 0 ? ")" : " if " + entry.getKey().toJinja() + " else ");
            }
            return defer(text.toString());
        });
        return combined;
    }
}
