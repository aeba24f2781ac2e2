package dev.runbook.engine.jinja;

import dev.runbook.engine.jinja.JinjaValue.Secret;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A set of values with Python's equality, in which 1, 1.0 and true are the same. */
final class ValueSet {
    private final Map<Integer, List<Object>> buckets = new HashMap<>();

    ValueSet(List<Object> values) {
        values.forEach(this::add);
    }

    /** Adds a value, and returns whether it is new. */
    boolean add(Object value) {
        return !contains(value)
                && buckets.computeIfAbsent(hash(value), _ -> new ArrayList<>()).add(value);
    }

    boolean contains(Object value) {
        return buckets.getOrDefault(hash(value), List.of()).stream().anyMatch(known -> Values.areEqual(known, value));
    }

    /** Reads no entry of a mapping, because a comparison may not need that entry. */
    private static int hash(Object value) {
        return switch (Values.requireDefined(value)) {
            case String text -> text.hashCode();
            case Secret secret -> hash(SecretValues.reveal(secret));
            case Map<?, ?> map -> map.size();
            case Number _, Boolean _ -> Long.hashCode((long) Values.asDouble(value));
            case Object _
            when Values.isSequence(value) ->
                Values.toList(value).stream().mapToInt(ValueSet::hash).reduce(0, (sum, next) -> 31 * sum + next);
            default -> 0;
        };
    }
}
