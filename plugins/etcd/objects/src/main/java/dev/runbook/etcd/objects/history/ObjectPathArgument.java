package dev.runbook.etcd.objects.history;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.objects.RegistryKey;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.store.MvccKeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A reference to a Kubernetes object as the user enters it, such as {@code deployments/shop/web}, {@code node/cp1} or
 * an etcd key.
 *
 * @param text the original text
 */
public record ObjectPathArgument(String text, List<String> segments) {
    public ObjectPathArgument {
        segments = List.copyOf(segments);
    }

    /** Parses a reference to a Kubernetes object. Returns empty if the text is not such a reference. */
    public static Optional<ObjectPathArgument> parse(String text) {
        var segments = List.of(text.split("/", 3));
        return text.startsWith("/") || segments.size() > 1
                ? Optional.of(new ObjectPathArgument(text, segments))
                : Optional.empty();
    }

    /** Parses a reference in which a single word is the name of a namespace. */
    public static ObjectPathArgument parseObjectOrNamespace(String text) {
        return parse(text.contains("/") ? text : "namespaces/" + text).orElseThrow();
    }

    public boolean matchesEtcdKey(String key) {
        if (text.startsWith("/")) {
            return key.equals(text);
        }
        return matches(RegistryKey.of(key));
    }

    /** Returns whether the key is that of this object, or of an object in this namespace or of this custom resource type. */
    public boolean includesEtcdKey(String key) {
        var object = RegistryKey.of(key);
        return matchesEtcdKey(key) || matches(object.toNamespaceKey()) || matches(object.toDefinitionKey());
    }

    private boolean matches(RegistryKey object) {
        if (text.startsWith("/")) {
            return RegistryKey.of(text).equals(object);
        }
        return object.isKind(segments.getFirst())
                && object.name().equals(segments.getLast())
                && object.namespace().equals(segments.size() == 3 ? segments.get(1) : "");
    }

    /**
     * Returns the etcd keys that match this object reference. Several keys can match if different API groups have
     * resources with the same name.
     */
    public List<MvccKeyValue> findMatchingKeys(KeyspaceView view) throws InvalidSnapshotException {
        var found = new ArrayList<MvccKeyValue>();
        view.forEachKey(key -> matchesEtcdKey(key.keyAsString()), found::add);
        return found;
    }
}
