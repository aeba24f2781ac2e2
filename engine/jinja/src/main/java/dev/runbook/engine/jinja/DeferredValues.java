package dev.runbook.engine.jinja;

import dev.runbook.engine.jinja.JinjaValue.Deferred;
import dev.runbook.engine.jinja.JinjaValue.Tuple;
import dev.runbook.engine.jinja.JinjaValue.Undefined;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Carries {@link Deferred} values through a template, by recording each operation in their expression. */
public final class DeferredValues {
    private DeferredValues() {}

    /**
     * Applies an operation, or records it if an operand is deferred.
     *
     * @param source returns the Jinja text of the operation, given that of the operands
     */
    static Object apply(
            List<Object> operands, Function<List<String>, String> source, Function<List<Object>, Object> operation) {
        try {
            for (var operand : operands) {
                if (operand instanceof Deferred deferred) {
                    return new Deferred(
                            source.apply(operands.stream()
                                    .map(DeferredValues::format)
                                    .toList()),
                            deferred.resolver());
                }
            }
            return operation.apply(operands);
        } catch (JinjaException e) {
            // The operation has met a deferred value inside a list or mapping, or an operand has no Jinja text.
            if (e.kind() == JinjaException.Kind.DEFERRED
                    || (e.problem().isEmpty() && operands.stream().anyMatch(Deferred.class::isInstance))) {
                return operation.apply(Values.mapItems(operands, DeferredValues::assumeAll));
            }
            throw e;
        }
    }

    /** Like {@link #apply}, for a filter, a test or a method whose Jinja text is {@code (INPUT + selector + ARGUMENTS)}. */
    static Object applyCall(Object input, String selector, Arguments arguments, Filters.Operation operation) {
        var operands = Stream.concat(Stream.of(input), arguments.stream()).toList();
        return apply(
                operands,
                texts -> "(" + texts.getFirst() + selector + "("
                        + arguments.map(DeferredValues::format).join() + "))",
                values -> {
                    var rest = values.subList(1, values.size()).iterator();
                    return operation.apply(values.getFirst(), arguments.map(_ -> rest.next()));
                });
    }

    /** Replaces every deferred part of a value by the value that it has now. */
    public static Object assumeAll(Object value) {
        return switch (value) {
            case Deferred(var expression, var resolver) -> resolver.assume(expression);
            case List<?> _ -> Values.mapItems(value, DeferredValues::assumeAll);
            case Tuple _ -> new Tuple(Values.mapItems(value, DeferredValues::assumeAll));
            case Map<?, ?> map -> LazyMap.transform(map, DeferredValues::assumeAll);
            default -> value;
        };
    }

    /** Returns a Jinja expression for a value that may have deferred and undefined parts. Throws for a secret. */
    public static String format(Object value) {
        return switch (value) {
            case Deferred deferred -> deferred.expression();
            case Undefined _ -> "undef()";
            case List<?> list -> list.stream().map(DeferredValues::format).collect(Collectors.joining(", ", "[", "]"));
            case Map<?, ?> map ->
                map.entrySet().stream()
                        .map(entry -> format(entry.getKey()) + ": " + format(entry.getValue()))
                        .collect(Collectors.joining(", ", "{", "}"));
            default -> PythonFormat.formatLiteral(value);
        };
    }
}
