package dev.runbook.engine.jinja;

import dev.runbook.api.model.EvaluationGuard;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.jinja.JinjaValue.Undefined;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A mapping that computes each value on first use, so that an entry that is never read cannot fail a template. */
public final class LazyMap extends AbstractMap<Object, Object> {
    /**
     * The key under which any mapping lists the keys that Ansible's mapping has in addition, or {@code *} for all keys
     * but those that only some results have and those listed as {@code !KEY}.
     * Reading such a key fails. Unlike a fallback, an entry survives copies and JSON.
     */
    public static final String UNAVAILABLE_KEYS = "_unavailable";

    private Set<Object> keys;

    /** Whether the creator or a copy of this mapping has the same set of keys, which must then be copied before a change. */
    private boolean sharesKeys;

    private final Function<Object, Object> loader;
    private final Function<Object, Object> fallback;
    private final Map<Object, Object> loaded = new HashMap<>();
    private Optional<String> incompleteSubject = Optional.empty();

    public LazyMap(Collection<?> keys, Function<Object, Object> loader) {
        this(keys, loader, LazyMap::createUndefinedEntry);
    }

    /** Creates a mapping whose keys may be incomplete. {@code fallback} returns or throws the result for other keys. */
    public LazyMap(Collection<?> keys, Function<Object, Object> loader, Function<Object, Object> fallback) {
        sharesKeys = keys.isEmpty();
        this.keys = sharesKeys ? Collections.emptySet() : new LinkedHashSet<>(keys);
        this.loader = loader;
        this.fallback = fallback;
    }

    /** Creates a mapping without copying its keys, which must never change. {@code loader} also handles other keys. */
    public static LazyMap withSharedKeys(Set<?> keys, Function<Object, Object> loader) {
        return withSharedKeys(keys, loader, loader);
    }

    public static LazyMap withSharedKeys(
            Set<?> keys, Function<Object, Object> loader, Function<Object, Object> fallback) {
        var map = new LazyMap(List.of(), loader, fallback);
        map.keys = Collections.unmodifiableSet(keys);
        map.sharesKeys = true;
        return map;
    }

    /** Returns a copy of a mapping that converts each value when it is read. */
    public static LazyMap transform(Map<?, ?> map, UnaryOperator<Object> conversion) {
        var copy = new LazyMap(
                map instanceof LazyMap ? List.of() : map.keySet(),
                key -> conversion.apply(lookUp(map, key)),
                key -> map.containsKey(key) ? createUndefinedEntry(key) : lookUp(map, key));
        if (map instanceof LazyMap lazy) {
            copy.incompleteSubject = lazy.incompleteSubject;
            // Every template that uses hostvars would otherwise copy the names of all hosts.
            copy.keys = lazy.keys;
            copy.sharesKeys = true;
            lazy.sharesKeys = true;
        }
        return copy;
    }

    /** Makes every use of all keys fail, because Ansible's mapping has more keys. */
    public LazyMap withIncompleteKeys(String subject) {
        incompleteSubject = Optional.of(subject);
        return this;
    }

    public boolean hasIncompleteKeys() {
        return incompleteSubject.isPresent();
    }

    /** Returns the value of a key in any mapping, or an {@link Undefined}. */
    public static Object lookUp(Map<?, ?> map, Object key) {
        EvaluationGuard.checkpoint();
        Object value = map.get(key);
        if (value != null) {
            return value;
        }
        if (map.get(UNAVAILABLE_KEYS) instanceof List<?> names
                && (names.contains(key)
                        || (names.contains("*")
                                && !names.contains("!" + key)
                                && !key.toString()
                                        .matches(
                                                "skip\\w+|unreachable|timedout|msg|rc|std(out|err)(_lines)?|attempts|results|json|false_condition|(changed|failed)_when_result|(failed_when_suppressed_)?exception")))) {
            throw JinjaException.of(
                    JinjaException.Kind.UNSUPPORTED,
                    Problem.onCommandLine(
                            "ansible-construct",
                            "the field \"" + key + "\" of this result is not supported",
                            "check the spelling. docs/reference/modules.md lists the fields of each module"));
        }
        return map instanceof LazyMap lazy ? lazy.fallback.apply(key) : createUndefinedEntry(key);
    }

    private static Object createUndefinedEntry(Object key) {
        return Undefined.of("key \"" + key + "\"");
    }

    @Override
    public @Nullable Object get(Object key) {
        if (keys.contains(key) && !loaded.containsKey(key)) {
            loaded.put(key, loader.apply(key));
        }
        return loaded.get(key);
    }

    @Override
    public @Nullable Object put(Object key, Object value) {
        getOwnKeys().add(key);
        return loaded.put(key, value);
    }

    @Override
    public @Nullable Object remove(Object key) {
        var value = get(key);
        getOwnKeys().remove(key);
        loaded.remove(key);
        return value;
    }

    @Override
    public boolean containsKey(Object key) {
        return keys.contains(key);
    }

    @Override
    public int size() {
        return keys.size();
    }

    @Override
    public Set<Object> keySet() {
        if (incompleteSubject.isPresent()) {
            throw JinjaException.unsupported("listing all of " + incompleteSubject.get());
        }
        return Collections.unmodifiableSet(keys);
    }

    @Override
    public Set<Entry<Object, Object>> entrySet() {
        var all = new LinkedHashMap<Object, Object>();
        keySet().forEach(key -> all.put(key, lookUp(this, key)));
        return Collections.unmodifiableSet(all.entrySet());
    }

    Collection<Object> listLoadedValues() {
        return loaded.values();
    }

    private Set<Object> getOwnKeys() {
        if (sharesKeys) {
            keys = new LinkedHashSet<>(keys);
            sharesKeys = false;
        }
        return keys;
    }
}
