package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static dev.runbook.engine.jinja.Values.NONE;
import static dev.runbook.engine.jinja.Values.asLong;
import static dev.runbook.engine.jinja.Values.asString;
import static dev.runbook.engine.jinja.Values.toList;
import static dev.runbook.engine.jinja.Values.toText;

import dev.runbook.engine.jinja.JinjaValue.Attributes;
import dev.runbook.engine.jinja.JinjaValue.Callable;
import dev.runbook.engine.jinja.JinjaValue.Range;
import dev.runbook.engine.jinja.JinjaValue.Undefined;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/** The functions that every template can call. */
final class GlobalFunctions {
    static final Set<String> NAMES = Set.of("range", "dict", "namespace", "undef", "lookup", "now", "joiner");

    private GlobalFunctions() {}

    static Optional<Object> find(String name, Function<String, Object> variables) {
        return Optional.ofNullable(
                switch (name) {
                    case "range" -> new Callable(GlobalFunctions::createRange);
                    case "dict" -> new Callable(GlobalFunctions::createDictionary);
                    case "namespace" -> new Callable(arguments -> new Attributes(createDictionary(arguments)));
                    case "undef" ->
                        new Callable(arguments -> new Undefined(new JinjaException(
                                JinjaException.Kind.UNDEFINED,
                                toText(arguments.take("hint", "a mandatory variable is not set")))));
                    case "lookup" -> new Callable(arguments -> lookUp(arguments, variables));
                    case "joiner" -> new Callable(GlobalFunctions::createJoiner);
                    case "now" -> new Callable(Dates::now);
                    case "query", "q", "lipsum", "cycler", "omit", "self", "varargs", "kwargs" ->
                        throw unsupported("\"" + name + "\"");
                    default -> null;
                });
    }

    private static Object lookUp(Arguments arguments, Function<String, Object> variables) {
        var plugin = asString(arguments.take("name"));
        if (!Filters.removeBuiltinPrefix(plugin).equals("vars")) {
            throw unsupported("lookup('" + plugin + "')");
        }
        var value = variables.apply(asString(arguments.take("term")));
        var fallback = arguments.takeKeyword("default").filter(given -> given != NONE);
        // A failure with a position comes from the template of a variable that exists.
        return value instanceof Undefined(var failure) && failure.position().isEmpty() ? fallback.orElse(value) : value;
    }

    static Map<Object, Object> createDictionary(Arguments arguments) {
        var map = new LinkedHashMap<Object, Object>();
        for (var source : arguments.takeAllPositional()) {
            for (var entry : source instanceof Map ? Members.listItems(source) : toList(source)) {
                var pair = toList(entry);
                if (pair.size() != 2) {
                    throw Values.createTypeError("a pair of a key and a value", entry);
                }
                map.put(Values.asKey(pair.getFirst()), pair.getLast());
            }
        }
        map.putAll(arguments.takeAllKeywords());
        return map;
    }

    /** Creates a function that returns the separator at every call but the first. */
    private static Object createJoiner(Arguments arguments) {
        var separator = arguments.take("sep", ", ");
        var isUsed = new AtomicBoolean();
        return new Callable(_ -> isUsed.getAndSet(true) ? separator : "");
    }

    private static Object createRange(Arguments arguments) {
        long first = asLong(arguments.take("start"));
        var second = arguments.takeIfGiven("stop").map(Values::asLong);
        long step = asLong(arguments.take("step", 1L));
        if (step == 0) {
            throw invalid("the step of a range cannot be 0");
        }
        long stop = second.orElse(first);
        var items = new ArrayList<Object>();
        for (long i = second.isPresent() ? first : 0; step > 0 ? i < stop : i > stop; i = Math.addExact(i, step)) {
            if (items.size() == Values.MAX_ITEMS) {
                throw unsupported("a range of more than " + Values.MAX_ITEMS + " numbers");
            }
            items.add(i);
        }
        return new Range(items);
    }
}
