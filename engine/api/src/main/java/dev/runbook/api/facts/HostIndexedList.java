package dev.runbook.api.facts;

import java.util.AbstractList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.RandomAccess;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * An immutable list of the facts about all hosts, with an index for each host. The planner looks up facts for every step
 * on every host, so a search of the whole list would take quadratic time. Copies of {@link Facts} share the list.
 *
 * @param <I> the index of one host's elements
 */
abstract class HostIndexedList<E, I> extends AbstractList<E> implements RandomAccess {
    private final List<E> elements;
    private final Map<String, I> indexes = new HashMap<>();
    private final I emptyIndex;

    HostIndexedList(List<E> elements, Function<E, String> hostOf, Function<List<E>, I> buildIndex) {
        this.elements = List.copyOf(elements);
        this.emptyIndex = buildIndex.apply(List.of());
        elements.stream()
                .collect(Collectors.groupingBy(hostOf))
                .forEach((host, own) -> indexes.put(host, buildIndex.apply(own)));
    }

    final I getIndex(String host) {
        return indexes.getOrDefault(host, emptyIndex);
    }

    @Override
    public final E get(int position) {
        return elements.get(position);
    }

    @Override
    public final int size() {
        return elements.size();
    }
}
