package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static dev.runbook.engine.jinja.Values.NONE;
import static dev.runbook.engine.jinja.Values.areEqual;
import static dev.runbook.engine.jinja.Values.asInt;
import static dev.runbook.engine.jinja.Values.asLong;
import static dev.runbook.engine.jinja.Values.asMap;
import static dev.runbook.engine.jinja.Values.toList;
import static dev.runbook.engine.jinja.Values.toText;
import static dev.runbook.engine.jinja.Values.typeName;

import dev.runbook.api.model.EvaluationGuard;
import dev.runbook.engine.jinja.JinjaValue.Attributes;
import dev.runbook.engine.jinja.JinjaValue.Callable;
import dev.runbook.engine.jinja.JinjaValue.Range;
import dev.runbook.engine.jinja.JinjaValue.Secret;
import dev.runbook.engine.jinja.JinjaValue.Tuple;
import dev.runbook.engine.jinja.JinjaValue.Undefined;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Attributes, subscripts and methods. Only the names in this class exist, so a template cannot reach Java objects. */
final class Members {
    // These sets include Python's unsupported members, which must fail instead of counting as undefined.
    static final Set<String> OF_MAPPING =
            parseNames("clear copy fromkeys get items keys pop popitem setdefault update values");
    static final Set<String> OF_LIST =
            parseNames("append clear copy count extend index insert pop remove reverse sort");
    static final Set<String> OF_NUMBER = parseNames(
            "as_integer_ratio bit_count bit_length conjugate denominator from_bytes fromhex hex imag is_integer"
                    + " numerator real to_bytes");
    static final Set<String> OF_STRING = parseNames("""
        capitalize casefold center count encode endswith expandtabs find format format_map index isalnum isalpha isascii
        isdecimal isdigit isidentifier islower isnumeric isprintable isspace istitle isupper join ljust lower lstrip
        maketrans partition removeprefix removesuffix replace rfind rindex rjust rpartition rsplit rstrip split
        splitlines startswith strip swapcase title translate upper zfill
        """);

    private Members() {}

    static Set<String> parseNames(String names) {
        return Set.of(names.split("\\s"));
    }

    /** Evaluates {@code owner.name}, which prefers a method to an entry. */
    static Object getAttribute(Object owner, String name) {
        return findMethod(owner, name).orElseGet(() -> getItem(owner, name));
    }

    /** Evaluates {@code owner[key]}, which prefers an entry to a method. */
    static Object getItem(Object owner, Object key) {
        if (owner instanceof Undefined) {
            return owner;
        }

        Values.asKey(key);
        if (key instanceof String name && !(owner instanceof Map<?, ?> map && map.containsKey(key))) {
            var method = findMethod(owner, name);
            if (method.isPresent()) {
                return method.get();
            }
        }
        if (Values.isNumber(key) && (owner instanceof String || Values.isSequence(owner))) {
            List<?> items = owner instanceof List<?> list ? list : toList(owner);
            long index = asLong(key) < 0 ? asLong(key) + items.size() : asLong(key);
            return index >= 0 && index < items.size() ? items.get((int) index) : Undefined.of("item " + key);
        }
        return switch (owner) {
            case Map<?, ?> map -> SecretNames.note(key.toString(), LazyMap.lookUp(map, key));
            case Attributes(var values) -> LazyMap.lookUp(values, key);
            case Tuple(GroupingFilters.Group group)
            when GroupingFilters.Group.NAMES.contains(key) -> group.get(GroupingFilters.Group.NAMES.indexOf(key));
            case JinjaValue.UtcDateTime _ ->
                throw JinjaException.unsupported("an attribute of a date with a time zone");
            case JinjaValue.DateTime(var time) -> Dates.getAttribute(time, toText(key));
            case JinjaValue.TimeDelta(var length) -> Dates.getAttribute(length, toText(key));
            case Secret _ -> throw SecretValues.createMisuseError();
            default -> Undefined.of("attribute \"" + key + "\" of " + typeName(owner));
        };
    }

    /** Follows the {@code attribute} argument of a filter, such as {@code addresses.0.ip}. */
    static Object getPath(Object owner, Object path) {
        var value = owner;
        for (var part : toText(path).split("\\.", -1)) {
            value = getItem(
                    value, part.matches("\\d{1,18}") || path instanceof Long ? (Object) Long.valueOf(part) : part);
        }
        return value;
    }

    static Object slice(Object owner, Object start, Object stop, Object step) {
        if (owner instanceof Undefined) {
            return owner;
        }
        int stride = step == NONE ? 1 : asInt(step);
        if (stride == 0 || owner instanceof Map) {
            throw invalid("a slice needs a list or a string, and a step other than 0");
        }
        var items = toList(owner);
        long first = stride > 0 ? 0 : items.size() - 1;
        long limit = stride > 0 ? items.size() : -1;
        Function<Object, Long> toIndex = bound -> Math.clamp(
                asLong(bound) + (asLong(bound) < 0 ? items.size() : 0), Math.min(first, limit), Math.max(first, limit));
        long end = stop == NONE ? limit : toIndex.apply(stop);
        var selected = new ArrayList<Object>();
        for (long i = start == NONE ? first : toIndex.apply(start); stride > 0 ? i < end : i > end; i += stride) {
            selected.add(items.get((int) i));
        }
        return switch (owner) {
            case String _ -> SecretValues.concatenate(selected);
            case Tuple _ -> new Tuple(selected);
            case Range _ -> new Range(selected);
            default -> selected;
        };
    }

    static List<Object> listItems(Object mapping) {
        var map = asMap(mapping);
        return Values.mapItems(map, key -> Tuple.of(key, LazyMap.lookUp(map, key)));
    }

    private static Optional<Object> findMethod(Object owner, String name) {
        if ((name.startsWith("__") && name.endsWith("__") && !(owner instanceof Map<?, ?> map && map.containsKey(name)))
                || (Values.isNumber(owner) && OF_NUMBER.contains(name))) {
            throw unsupported("the attribute \"" + name + "\"");
        }
        return Optional.ofNullable(
                switch (owner) {
                    case String text
                    when OF_STRING.contains(name) ->
                        bind(arguments -> OwnWording.check(name, text, StringMethods.call(text, name, arguments)));
                    case Map<?, ?> _
                    when OF_MAPPING.contains(name) -> bind(arguments -> callOnMapping(asMap(owner), name, arguments));
                    case List<?> _ when OF_LIST.contains(name) -> bind(arguments -> callOnList(owner, name, arguments));
                    case Tuple _, Range _
                    when name.equals("index") || name.equals("count") ->
                        bind(arguments -> callOnList(toList(owner), name, arguments));
                    default -> null;
                });
    }

    /** Ansible does not call a method with an undefined argument, and returns that argument instead. */
    private static Callable bind(Function<Arguments, Object> method) {
        return new Callable(arguments -> arguments.stream().anyMatch(Undefined.class::isInstance)
                ? arguments.takeRest().stream()
                        .filter(Undefined.class::isInstance)
                        .findFirst()
                        .orElseThrow()
                : method.apply(arguments));
    }

    private static Object callOnMapping(Map<Object, Object> map, String name, Arguments arguments) {
        return switch (name) {
            case "items" -> listItems(map);
            case "keys" -> toList(map);
            case "values" -> new ArrayList<>(map.values());
            case "copy" -> new LinkedHashMap<>(map);
            case "get" -> {
                var key = arguments.take("key");
                var fallback = arguments.take("default", NONE);
                yield Operators.contains(map, key) ? LazyMap.lookUp(map, key) : fallback;
            }
            case "pop" -> {
                var removed = Optional.ofNullable(map.remove(Values.asKey(arguments.take("key"))));
                var fallback = arguments.takeIfGiven("default");
                yield removed.or(() -> fallback).orElseThrow(() -> invalid("the key to remove does not exist"));
            }
            case "update" -> {
                map.putAll(requireNoCycle(map, GlobalFunctions.createDictionary(arguments)));
                yield NONE;
            }
            default -> throw unsupported("the method \"" + name + "\" of a mapping");
        };
    }

    private static Object callOnList(Object owner, String name, Arguments arguments) {
        @SuppressWarnings("unchecked") // The lists of a template accept all values.
        var list = (List<Object>) owner;
        return switch (name) {
            case "append", "extend" -> {
                var value = arguments.take("value");
                list.addAll(requireNoCycle(list, name.equals("append") ? List.of(value) : toList(value)));
                Values.checkSize(list.size());
                yield NONE;
            }
            case "remove" -> {
                list.remove(findIndex(list, arguments.take("value")));
                yield NONE;
            }
            case "pop" -> {
                int index = asInt(arguments.take("index", -1L));
                if (index < -list.size() || index >= list.size()) {
                    throw invalid("the item to remove does not exist");
                }
                yield list.remove(Math.floorMod(index, list.size()));
            }
            case "index" -> (long) findIndex(list, arguments.take("value"));

            case "copy" -> toList(list);
            default -> throw unsupported("the method \"" + name + "\" of a list");
        };
    }

    @SuppressWarnings("ReferenceEquality")
    private static <T> T requireNoCycle(Object container, T added) {
        EvaluationGuard.checkpoint();
        if (added == container) {
            throw unsupported("a value that contains itself");
        }
        Collection<?> children = switch (added) {
            case LazyMap lazy -> lazy.listLoadedValues();
            case Map<?, ?> map -> map.values();
            default -> Values.isSequence(added) ? toList(added) : List.of();
        };
        children.forEach(child -> requireNoCycle(container, child));
        return added;
    }

    private static int findIndex(List<Object> list, Object value) {
        return IntStream.range(0, list.size())
                .filter(i -> areEqual(list.get(i), value))
                .findFirst()
                .orElseThrow(() -> invalid("the value is not in the list"));
    }
}
