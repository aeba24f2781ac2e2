package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static dev.runbook.engine.jinja.Values.NONE;
import static dev.runbook.engine.jinja.Values.areEqual;
import static dev.runbook.engine.jinja.Values.asLong;
import static dev.runbook.engine.jinja.Values.asMap;
import static dev.runbook.engine.jinja.Values.asString;
import static dev.runbook.engine.jinja.Values.isTrue;
import static dev.runbook.engine.jinja.Values.requireDefined;
import static dev.runbook.engine.jinja.Values.toList;

import dev.runbook.engine.jinja.JinjaValue.Secret;
import dev.runbook.engine.jinja.JinjaValue.Tuple;
import dev.runbook.engine.jinja.JinjaValue.Undefined;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The filters for lists and mappings. */
final class CollectionFilters {
    private CollectionFilters() {}

    static Optional<Filters.Operation> find(String name) {
        Filters.Operation filter = switch (name) {
            case "length", "count" ->
                (value, _) -> (long)
                        (value instanceof String text
                                ? text.codePointCount(0, text.length())
                                : toList(value).size());
            case "list" -> (value, _) -> toList(value);
            case "first" -> (value, _) -> Members.getItem(toList(value), 0L);
            case "last" -> (value, _) -> Members.getItem(toList(value), -1L);
            case "reverse" ->
                (value, _) -> value instanceof String
                        ? StringMethods.reverse(value)
                        : toList(toList(value).reversed());
            case "join" -> CollectionFilters::join;
            case "sum" ->
                (value, arguments) -> Values.mapItems(value, takeAttribute(arguments)).stream()
                        .reduce(arguments.take("start", 0L), CollectionFilters::add);
            case "min", "max" ->
                (value, arguments) -> {
                    var key = takeSortKey(arguments);
                    return Members.getItem(
                            sort(
                                    toList(value),
                                    name.equals("max"),
                                    item -> toList(key.apply(item)).getFirst()),
                            0L);
                };
            case "sort" ->
                (value, arguments) -> sort(toList(value), arguments.takeFlag("reverse"), takeSortKey(arguments));
            case "dictsort" -> CollectionFilters::sortMapping;
            case "unique" -> CollectionFilters::removeDuplicates;
            case "union", "intersect", "difference", "symmetric_difference" ->
                (value, arguments) -> combineSets(name, value, arguments.take("b"));
            case "map" -> CollectionFilters::map;
            case "select", "reject", "selectattr", "rejectattr" -> (value, arguments) -> select(name, value, arguments);
            case "flatten" ->
                (value, arguments) -> flatten(
                        value,
                        asLong(arguments.takeOptional("levels").orElse(Long.MAX_VALUE)),
                        isTrue(arguments.take("skip_nulls", true)));
            case "zip", "zip_longest" -> (value, arguments) -> zip(value, arguments, name.equals("zip_longest"));
            case "product" -> CollectionFilters::multiply;
            case "extract" ->
                (key, arguments) -> {
                    var first = Members.getItem(arguments.take("container"), key);
                    var more = arguments.takeOptional("morekeys").orElse(List.of());
                    return (more instanceof List ? toList(more) : List.of(more))
                            .stream().reduce(first, Members::getItem);
                };
            case "items" -> (value, _) -> Members.listItems(value);
            case "random" -> PythonRandom::choose;
            case "shuffle" -> PythonRandom::shuffle;
            case "json_query", "community.general.json_query" ->
                (value, arguments) -> JsonQuery.search(value, asString(arguments.take("expr")));
            case "combine" -> CollectionFilters::combine;
            case "dict2items" -> CollectionFilters::toItems;
            case "items2dict" -> CollectionFilters::fromItems;
            default -> null;
        };
        return Optional.ofNullable(filter);
    }

    private static Object add(Object left, Object right) {
        if (right instanceof Double) {
            // Python 3.12 changed how sum rounds.
            throw unsupported("\"sum\" with decimal numbers");
        }
        return Operators.apply("+", left, right);
    }

    private static UnaryOperator<Object> takeAttribute(Arguments arguments) {
        var path = arguments.takeOptional("attribute");
        return item -> path.map(given -> Members.getPath(item, given)).orElse(item);
    }

    /** Reads the arguments that select the key of an item. The key is a list, because it may have several attributes. */
    private static UnaryOperator<Object> takeSortKey(Arguments arguments) {
        boolean isCaseSensitive = arguments.takeFlag("case_sensitive");
        var paths = arguments
                .takeOptional("attribute")
                .map(given -> given instanceof String text ? List.of(text.split(",", -1)) : List.of(given));
        return item -> Values.mapItems(
                paths.map(all -> Values.mapItems(all, path -> Members.getPath(item, path)))
                        .orElse(List.of(item)),
                key -> foldCase(key, isCaseSensitive));
    }

    static Object foldCase(Object value, boolean isCaseSensitive) {
        return !isCaseSensitive && (value instanceof String || value instanceof Secret)
                ? asString(value).toLowerCase(Locale.ROOT)
                : value;
    }

    private static List<Object> sort(List<Object> items, boolean isDescending, UnaryOperator<Object> key) {
        Comparator<Object> order = Comparator.comparing(key, Values::compare);
        items.sort(isDescending ? order.reversed() : order);
        return items;
    }

    private static Object sortMapping(Object value, Arguments arguments) {
        boolean isCaseSensitive = arguments.takeFlag("case_sensitive");
        int position = List.of("key", "value").indexOf(asString(arguments.take("by", "key")));
        if (position < 0) {
            throw invalid("dictsort sorts by \"key\" or by \"value\"");
        }
        return sort(
                Members.listItems(value),
                arguments.takeFlag("reverse"),
                pair -> foldCase(toList(pair).get(position), isCaseSensitive));
    }

    private static Object join(Object value, Arguments arguments) {
        var separator = arguments.take("d", "");
        return SecretValues.concatenate(Values.mapItems(value, takeAttribute(arguments)).stream()
                .flatMap(item -> Stream.of(separator, item))
                .skip(1)
                .toList());
    }

    private static Object removeDuplicates(Object value, Arguments arguments) {
        var items = toList(value);
        // Ansible ignores case by default, unless an item cannot be hashed.
        boolean isHashable = items.stream().noneMatch(item -> item instanceof List || item instanceof Map);
        var given = arguments.stream().toList();
        if (!isHashable && given.equals(List.of(false))) {
            throw invalid("\"unique\" cannot ignore case in a list of lists or mappings");
        }
        return keepDistinct(items, !isHashable && given.isEmpty() ? item -> item : takeSortKey(arguments));
    }

    private static List<Object> keepDistinct(List<Object> items, UnaryOperator<Object> toKey) {
        var keys = new ValueSet(List.of());
        return toList(items.stream()
                .filter(item -> keys.add(toKey.apply(requireDefined(item))))
                .toList());
    }

    /** Ansible uses Python sets, in which the order of strings is random. The order of the input is one such order. */
    private static Object combineSets(String operation, Object left, Object right) {
        var items = toList(left);
        var others = toList(right);
        if (!operation.equals("symmetric_difference")
                && Stream.concat(items.stream(), others.stream()).allMatch(PythonSet::accepts)) {
            return switch (operation) {
                case "union" -> PythonSet.union(items, others);
                case "intersect" -> PythonSet.intersect(items, others);
                default -> PythonSet.difference(items, others);
            };
        }
        if (operation.equals("union")) {
            items.addAll(others);
        } else if (operation.equals("symmetric_difference")) {
            var first = new ValueSet(items);
            var second = new ValueSet(others);
            items.addAll(others);
            items.removeIf(item -> first.contains(item) && second.contains(item));
        } else {
            var second = new ValueSet(others);
            items.removeIf(item -> second.contains(item) == operation.equals("difference"));
        }
        var result = keepDistinct(items, item -> item);
        // Ansible keeps the order of the input if an item cannot be hashed.
        boolean usesSets = Stream.concat(toList(left).stream(), others.stream())
                .noneMatch(item -> item instanceof List || item instanceof Map);
        if (usesSets && result.size() > 1 && result.stream().anyMatch(Values::isNumber)) {
            throw unsupported("\"" + operation + "\" for these numbers, whose order depends on Python's hash tables,");
        }
        return result;
    }

    private static Object map(Object value, Arguments arguments) {
        var items = isTrue(value) ? value : List.of();
        var filter = arguments.takeIfGiven("");
        if (filter.isPresent()) {
            var rest = arguments.takeRest();
            return Values.mapItems(items, item -> Filters.applyFilter(asString(filter.get()), item, rest));
        }
        var path = arguments.take("attribute");
        var fallback = arguments.takeOptional("default");
        return Values.mapItems(items, item -> {
            var found = Members.getPath(item, path);
            return found instanceof Undefined ? fallback.orElse(found) : found;
        });
    }

    private static Object select(String filter, Object value, Arguments arguments) {
        UnaryOperator<Object> subject = filter.endsWith("attr") ? takeAttribute(arguments) : item -> item;
        var test = asString(arguments.take("", "truthy"));
        var rest = arguments.takeRest();
        var items = toList(isTrue(value) ? value : List.of());
        items.removeIf(
                item -> isTrue(Filters.applyTest(test, subject.apply(item), rest)) == filter.startsWith("reject"));
        return items;
    }

    private static List<Object> flatten(Object value, long levels, boolean skipsNulls) {
        var flat = new ArrayList<Object>();
        for (var item : toList(value)) {
            if (Values.isSequence(item) && levels > 0) {
                flat.addAll(flatten(item, levels - 1, skipsNulls));
            } else if (!skipsNulls || !Operators.contains(List.of(NONE, "None", "null"), item)) {
                flat.add(item);
            }
        }
        return flat;
    }

    private static List<Object> takeOperands(Object first, Arguments arguments) {
        var operands = arguments.takeAllPositional();
        operands.addFirst(first);
        return operands;
    }

    private static Object zip(Object value, Arguments arguments, boolean fillsShorterLists) {
        var lists = takeOperands(value, arguments).stream().map(Values::toList).toList();
        var sizes = lists.stream().mapToInt(List::size).summaryStatistics();
        var filler = fillsShorterLists ? arguments.take("fillvalue", NONE) : NONE;
        var rows = new ArrayList<Object>();
        for (int i = 0; i < (fillsShorterLists ? sizes.getMax() : sizes.getMin()); i++) {
            var row = new ArrayList<Object>();
            for (var list : lists) {
                row.add(i < list.size() ? list.get(i) : filler);
            }
            rows.add(new Tuple(row));
        }
        return rows;
    }

    private static Object multiply(Object value, Arguments arguments) {
        var lists = takeOperands(value, arguments).stream().map(Values::toList).toList();
        List<Object> rows = Values.checkProduct(lists) ? List.of(Tuple.of()) : List.of();
        for (var items : lists) {
            rows = rows.stream()
                    .flatMap(row -> items.stream().map(item -> Operators.apply("+", row, Tuple.of(item))))
                    .toList();
        }
        return toList(rows);
    }

    private static Object combine(Object value, Arguments arguments) {
        var mappings = flatten(takeOperands(value, arguments), 1, true);
        boolean isRecursive = arguments.takeFlag("recursive");
        var listMerge = asString(arguments.take("list_merge", "replace"));
        if (!listMerge.matches("replace|keep|(append|prepend)(_rp)?")) {
            throw invalid("list_merge must be replace, keep, append, prepend, append_rp or prepend_rp");
        }
        if (mappings.size() == 1) {
            return mappings.getFirst();
        }
        // The direction matters if a key is a mapping in the first and third operand, but not in the second.
        return mappings.reversed().stream()
                .reduce((high, low) -> merge(asMap(low), asMap(high), isRecursive, listMerge))
                .orElseGet(LinkedHashMap::new);
    }

    private static Object merge(
            Map<Object, Object> low, Map<Object, Object> high, boolean isRecursive, String listMerge) {
        for (var value :
                Stream.concat(low.values().stream(), high.values().stream()).toList()) {
            if (value instanceof JinjaValue.Undefined(var failure)) {
                throw invalid("cannot combine mappings in which " + failure.reason());
            }
        }
        if (areEqual(low, high)) {
            return new LinkedHashMap<>(high);
        }
        var merged = new LinkedHashMap<>(low);
        high.forEach((key, value) -> merged.merge(
                key,
                value,
                (old, _) -> isRecursive && old instanceof Map && value instanceof Map
                        ? merge(asMap(old), asMap(value), true, listMerge)
                        : mergeLists(old, value, listMerge)));
        return merged;
    }

    private static Object mergeLists(Object low, Object high, String mode) {
        if (mode.equals("replace") || !(low instanceof List && high instanceof List)) {
            return high;
        }
        var items = toList(low);
        if (mode.endsWith("_rp")) {
            items.removeIf(item -> Operators.contains(high, item));
        }
        if (!mode.equals("keep")) {
            items.addAll(mode.startsWith("append") ? items.size() : 0, toList(high));
        }
        return items;
    }

    private static Object toItems(Object value, Arguments arguments) {
        var keyName = asString(arguments.take("key_name", "key"));
        var valueName = asString(arguments.take("value_name", "value"));
        return Values.mapItems(asMap(value), key -> {
            var item = new LinkedHashMap<Object, Object>();
            item.put(keyName, key);
            item.put(valueName, Members.getItem(value, key));
            return item;
        });
    }

    private static Object fromItems(Object value, Arguments arguments) {
        var keyName = asString(arguments.take("key_name", "key"));
        var valueName = asString(arguments.take("value_name", "value"));
        if (!Values.isSequence(value)) {
            throw Values.createTypeError("a list", value);
        }
        var map = new LinkedHashMap<Object, Object>();
        for (var item : toList(value)) {
            if (!asMap(item).keySet().containsAll(List.of(keyName, valueName))) {
                throw invalid("each item needs the keys \"" + keyName + "\" and \"" + valueName + "\"");
            }
            map.put(Values.asKey(Members.getItem(item, keyName)), Members.getItem(item, valueName));
        }
        return map;
    }
}
