package dev.runbook.engine.runtime.journal;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map from step indexes to values, in ascending order. A changed copy shares all chunks but one with its
 * original, because the state of a run changes with every event, and a run can have thousands of steps.
 */
final class StepMap<V> extends AbstractMap<Integer, V> {
    private static final int CHUNK_SIZE = 64;

    private final List<List<Optional<V>>> chunks;
    private final int size;

    private StepMap(List<List<Optional<V>>> chunks, int size) {
        this.chunks = chunks;
        this.size = size;
    }

    /** Returns the argument itself if it is a step map. */
    static <V> StepMap<V> of(Map<Integer, V> values) {
        if (values instanceof StepMap<V> same) {
            return same;
        }
        var map = new StepMap<V>(List.of(), 0);
        for (var entry : values.entrySet()) {
            map = map.with(entry.getKey(), entry.getValue());
        }
        return map;
    }

    StepMap<V> with(int step, V value) {
        var next = new ArrayList<>(chunks);
        while (next.size() <= step / CHUNK_SIZE) {
            next.add(Collections.nCopies(CHUNK_SIZE, Optional.empty()));
        }
        var chunk = new ArrayList<>(next.get(step / CHUNK_SIZE));
        chunk.set(step % CHUNK_SIZE, Optional.of(value));
        next.set(step / CHUNK_SIZE, chunk);
        return new StepMap<>(next, containsKey(step) ? size : size + 1);
    }

    @Override
    public @Nullable V get(Object key) {
        return key instanceof Integer step && step >= 0 && step / CHUNK_SIZE < chunks.size()
                ? chunks.get(step / CHUNK_SIZE).get(step % CHUNK_SIZE).orElse(null)
                : null;
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    @Override
    public Set<Entry<Integer, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return size;
            }

            @Override
            public Iterator<Entry<Integer, V>> iterator() {
                var entries = new ArrayList<Entry<Integer, V>>(size);
                for (int step = 0; entries.size() < size; step++) {
                    var value = get(step);
                    if (value != null) {
                        entries.add(Map.entry(step, value));
                    }
                }
                return Collections.unmodifiableList(entries).iterator();
            }
        };
    }
}
