package dev.runbook.engine.jinja;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A set of integers with the order of Python's. Unlike that of strings, this order is the same in every run of Ansible, so a
 * file that lists ports would otherwise differ. It follows from the slots of CPython's hash table.
 */
final class PythonSet {
    private static final int MIN_SLOTS = 8;
    private static final int LINEAR_PROBES = 9;
    private static final int PERTURBATION_BITS = 5;
    private static final int LARGE_SIZE = 50_000;

    private @Nullable Long[] slots = new Long[MIN_SLOTS];
    private int size;

    private PythonSet(Collection<?> numbers) {
        numbers.forEach(number -> add((Long) number));
    }

    /** Returns whether a value is an integer that is its own hash. */
    static boolean accepts(Object value) {
        return value instanceof Long number && number >= 0 && number < 1L << 60;
    }

    static List<Object> union(List<Object> left, List<Object> right) {
        var result = new PythonSet(List.of());
        result.addAll(new PythonSet(left));
        result.addAll(new PythonSet(right));
        return result.toList();
    }

    static List<Object> intersect(List<Object> left, List<Object> right) {
        var first = new PythonSet(left);
        var second = new PythonSet(right);
        var common = (second.size > first.size ? first : second).toList();
        common.removeIf(number -> !first.contains(number) || !second.contains(number));
        return new PythonSet(common).toList();
    }

    static List<Object> difference(List<Object> left, List<Object> right) {
        var first = new PythonSet(left);
        var second = new PythonSet(right);
        // Python removes a few numbers from a copy, and otherwise fills a new set.
        boolean usesCopy = first.size / 4 > second.size;
        var rest = usesCopy ? union(left, List.of()) : first.toList();
        rest.removeIf(second::contains);
        return usesCopy ? rest : new PythonSet(rest).toList();
    }

    private boolean contains(Object number) {
        return slots[findSlot((Long) number)] != null;
    }

    private int findSlot(long number) {
        int mask = slots.length - 1;
        long perturbation = number;
        int start = (int) (number & mask);
        while (true) {
            int last = start + LINEAR_PROBES <= mask ? start + LINEAR_PROBES : start;
            for (int slot = start; slot <= last; slot++) {
                var found = slots[slot];
                if (found == null || found == number) {
                    return slot;
                }
            }
            perturbation >>>= PERTURBATION_BITS;
            start = (int) ((start * 5L + 1 + perturbation) & mask);
        }
    }

    private void add(long number) {
        if (!contains(number)) {
            slots[findSlot(number)] = number;
            if (isTooFullFor(++size)) {
                resize(size * (size > LARGE_SIZE ? 2 : 4));
            }
        }
    }

    private void addAll(PythonSet other) {
        if (other.size > 0 && isTooFullFor(size + other.size)) {
            resize((size + other.size) * 2);
        }
        if (size == 0 && slots.length == other.slots.length) {
            slots = other.slots.clone();
            size = other.size;
        } else {
            other.toList().forEach(number -> add((Long) number));
        }
    }

    private boolean isTooFullFor(int count) {
        return count * 5L >= (slots.length - 1) * 3L;
    }

    private void resize(int minimum) {
        var numbers = toList();
        slots = new Long[Math.max(MIN_SLOTS, Integer.highestOneBit(minimum) * 2)];
        numbers.forEach(number -> slots[findSlot((Long) number)] = (Long) number);
    }

    private List<Object> toList() {
        return new ArrayList<>(Arrays.stream(slots).filter(Objects::nonNull).toList());
    }
}
