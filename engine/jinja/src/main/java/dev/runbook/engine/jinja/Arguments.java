package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static dev.runbook.engine.jinja.Values.NONE;
import static dev.runbook.engine.jinja.Values.isTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The arguments of a call. An argument that the callee does not read is an error, so that no option is ignored. */
final class Arguments {
    private final ArrayDeque<Object> positional;
    private final Map<String, Object> named;

    Arguments(List<Object> positional, Map<String, Object> named) {
        this.positional = new ArrayDeque<>(positional);
        this.named = new LinkedHashMap<>(named);
    }

    /** Passes a copy of the arguments to a function, and checks that the function has read all of them. */
    Object passTo(String callee, Function<Arguments, Object> function) {
        var copy = map(value -> value);
        var result = function.apply(copy);
        if (!copy.named.isEmpty()) {
            throw unsupported("the argument \"" + copy.named.keySet().iterator().next() + "\" of " + callee);
        }
        if (!copy.positional.isEmpty()) {
            throw unsupported("argument " + (positional.size() - copy.positional.size() + 1) + " of " + callee);
        }
        return result;
    }

    Arguments map(UnaryOperator<Object> conversion) {
        var copy = new Arguments(positional.stream().map(conversion).toList(), named);
        copy.named.replaceAll((_, value) -> conversion.apply(value));
        return copy;
    }

    Stream<Object> stream() {
        return Stream.concat(positional.stream(), named.values().stream());
    }

    /** Takes the next parameter. Parameters must be taken in the order of the Python signature. */
    Optional<Object> takeIfGiven(String name) {
        return positional.isEmpty() ? takeKeyword(name) : Optional.of(positional.remove());
    }

    /** Takes the next parameter, whose default is {@code None}. */
    Optional<Object> takeOptional(String name) {
        return takeIfGiven(name).filter(value -> value != NONE);
    }

    Object take(String name) {
        return takeIfGiven(name).orElseThrow(() -> invalid("the argument \"" + name + "\" is missing"));
    }

    Object take(String name, Object defaultValue) {
        return takeIfGiven(name).orElse(defaultValue);
    }

    boolean takeFlag(String name) {
        return isTrue(take(name, false));
    }

    Optional<Object> takeKeyword(String name) {
        return Optional.ofNullable(named.remove(name));
    }

    List<Object> takeAllPositional() {
        var rest = new ArrayList<>(positional);
        positional.clear();
        return rest;
    }

    Map<String, Object> takeAllKeywords() {
        var rest = new LinkedHashMap<>(named);
        named.clear();
        return rest;
    }

    Arguments takeRest() {
        return new Arguments(takeAllPositional(), takeAllKeywords());
    }

    /** Joins arguments that are Jinja texts. */
    String join() {
        return Stream.concat(
                        positional.stream().map(Object::toString),
                        named.entrySet().stream().map(entry -> entry.getKey() + "=" + entry.getValue()))
                .collect(Collectors.joining(", "));
    }
}
