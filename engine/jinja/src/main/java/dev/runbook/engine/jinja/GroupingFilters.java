package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static dev.runbook.engine.jinja.Values.asInt;
import static dev.runbook.engine.jinja.Values.asLong;
import static dev.runbook.engine.jinja.Values.asMap;
import static dev.runbook.engine.jinja.Values.asString;
import static dev.runbook.engine.jinja.Values.toList;

import dev.runbook.engine.jinja.JinjaValue.Tuple;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The filters that arrange the items of lists in groups. */
final class GroupingFilters {
    /** The items of a tuple from {@code groupby}, which also have names. */
    static final class Group extends AbstractList<Object> {
        static final List<Object> NAMES = List.of("grouper", "list");

        private final Object key;
        private final List<Object> members = new ArrayList<>();

        private Group(Object key) {
            this.key = key;
        }

        @Override
        public Object get(int index) {
            return List.of(key, members).get(index);
        }

        @Override
        public int size() {
            return NAMES.size();
        }
    }

    private GroupingFilters() {}

    static Optional<Filters.Operation> find(String name) {
        Filters.Operation filter = switch (name) {
            case "batch" -> GroupingFilters::batch;
            case "slice" -> GroupingFilters::slice;
            case "groupby" -> GroupingFilters::group;

            case "subelements" -> GroupingFilters::listSubelements;
            case "rekey_on_member" -> GroupingFilters::rekey;
            case "combinations" -> (value, arguments) -> choose(toList(value), asInt(arguments.take("r")), false);
            case "permutations" ->
                (value, arguments) -> choose(
                        toList(value),
                        arguments
                                .takeOptional("r")
                                .map(Values::asInt)
                                .orElse(toList(value).size()),
                        true);
            default -> null;
        };
        return Optional.ofNullable(filter);
    }

    private static int takeCount(Arguments arguments, String name) {
        int count = Values.checkSize(asLong(arguments.take(name)));
        if (count == 0) {
            throw unsupported("a value below 1 for \"" + name + "\"");
        }
        return count;
    }

    private static Object batch(Object value, Arguments arguments) {
        var items = toList(value);
        int size = takeCount(arguments, "linecount");
        var filler = arguments.takeOptional("fill_with");
        var rows = new ArrayList<Object>();
        for (int from = 0; from < items.size(); from += size) {
            var row = toList(items.subList(from, Math.min(items.size(), from + size)));
            filler.ifPresent(item -> row.addAll(Collections.nCopies(size - row.size(), item)));
            rows.add(row);
        }
        return rows;
    }

    private static Object slice(Object value, Arguments arguments) {
        var items = toList(value);
        int count = takeCount(arguments, "slices");
        var filler = arguments.takeOptional("fill_with");
        var columns = new ArrayList<Object>();
        int from = 0;
        while (columns.size() < count) {
            boolean isLong = columns.size() < items.size() % count;
            var column = toList(items.subList(from, from + items.size() / count + (isLong ? 1 : 0)));
            from += column.size();
            if (!isLong) {
                filler.ifPresent(column::add);
            }
            columns.add(column);
        }
        return columns;
    }

    private static Object group(Object value, Arguments arguments) {
        var path = arguments.take("attribute");
        // The argument "default" is refused, because ansible-core 2.19 fails where it would apply.
        boolean isCaseSensitive =
                Values.isTrue(arguments.takeKeyword("case_sensitive").orElse(false));
        var groups = new TreeMap<Object, Group>(Values::compare);
        for (var item : toList(value)) {
            var key = Members.getPath(item, path);
            groups.computeIfAbsent(CollectionFilters.foldCase(key, isCaseSensitive), _ -> new Group(key))
                    .members
                    .add(item);
        }
        return toList(groups.values().stream().map(Tuple::new).toList());
    }

    private static List<Object> listElements(Object value) {
        return switch (value) {
            case Map<?, ?> map -> new ArrayList<>(map.values());
            case List<?> list -> toList(list);
            default -> throw Values.createTypeError("a list or a mapping", value);
        };
    }

    private static Object listSubelements(Object value, Arguments arguments) {
        var path = arguments.take("subelements");
        var keys = toList(path instanceof String text ? List.of(text.split("\\.", -1)) : path);
        boolean skipsMissing = arguments.takeFlag("skip_missing");
        var pairs = new ArrayList<Object>();
        for (var parent : listElements(value)) {
            var children = parent;
            for (var key : keys) {
                if (skipsMissing && !Operators.contains(asMap(children), key)) {
                    children = List.of();
                    break;
                }
                children = requireEntry(children, key);
            }
            if (!(children instanceof List<?> list)) {
                throw Values.createTypeError("a list of subelements", children);
            }
            list.forEach(child -> pairs.add(Tuple.of(parent, child)));
        }
        return pairs;
    }

    private static Object requireEntry(Object item, Object key) {
        if (!Operators.contains(asMap(item), key)) {
            throw invalid("an item has no key \"" + key + "\"");
        }
        return LazyMap.lookUp(asMap(item), key);
    }

    private static Object rekey(Object value, Arguments arguments) {
        var member = arguments.take("key");
        var duplicates = asString(arguments.take("duplicates", "error"));
        if (!duplicates.matches("error|overwrite")) {
            throw invalid("\"duplicates\" must be error or overwrite");
        }
        var map = new LinkedHashMap<Object, Object>();
        for (var item : listElements(value)) {
            if (map.put(Values.asKey(requireEntry(item, member)), item) != null && duplicates.equals("error")) {
                throw invalid("two items have the same value for \"" + member + "\"");
            }
        }
        return map;
    }

    private static List<Object> choose(List<Object> items, int count, boolean inAnyOrder) {
        if (count < 0) {
            throw invalid("the number of items cannot be negative");
        }
        if (count == 0) {
            return toList(List.of(Tuple.of()));
        }
        double total = count > items.size() ? 0 : 1;
        for (int i = 0; total > 0 && i < (inAnyOrder ? count : Math.min(count, items.size() - count)); i++) {
            total = total * (items.size() - i) / (inAnyOrder ? 1 : i + 1);
            Values.checkItemCount(inAnyOrder ? "the list of permutations" : "the list of combinations", total);
        }
        var rows = new ArrayList<Object>();
        for (int i = 0; i < items.size() && count <= items.size(); i++) {
            var rest = items.subList(i + 1, items.size());
            if (inAnyOrder && count > 1) {
                rest = toList(rest);
                rest.addAll(0, items.subList(0, i));
            }
            for (var tail : choose(rest, count - 1, inAnyOrder)) {
                rows.add(Operators.apply("+", Tuple.of(items.get(i)), tail));
            }
        }
        return rows;
    }
}
