package dev.runbook.etcd.history;

import dev.runbook.etcd.objects.RegistryKey;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Changes that a user perceives as one, such as the deletion of a namespace with all of its objects. */
public final class ChangeGroup {
    private static final int MAX_KEYS = 20;
    private static final String NAMESPACES = "/registry/namespaces/";

    private final LoggedChange first;
    private final boolean deletion;
    private final Set<String> keys = new LinkedHashSet<>();
    private final Set<String> scopes = new LinkedHashSet<>();
    private String namespace = "";
    private LoggedChange last;
    private long count;

    ChangeGroup(LoggedChange first, boolean deletion) {
        this.first = first;
        this.last = first;
        this.deletion = deletion;
    }

    void add(LoggedChange change) {
        last = change;
        if (change.kind() != LoggedChange.Kind.RANGE_DELETION) {
            count++;
            if (keys.size() < MAX_KEYS) {
                keys.add(change.keyAsText());
            }
            var object = change.object();
            namespace = namespace.isEmpty() ? object.namespace() : namespace;
            if (scopes.size() <= MAX_KEYS) {
                scopes.add(object.namespace().isEmpty() ? change.keyAsText() : NAMESPACES + object.namespace());
            }
        }
    }

    /** A group spans one namespace and any cluster-scoped objects, as a typical manifest does. */
    boolean canInclude(RegistryKey object) {
        return namespace.isEmpty() || object.namespace().isEmpty() || namespace.equals(object.namespace());
    }

    void addAll(ChangeGroup later) {
        last = later.last;
        count += later.count;
        later.keys.stream().limit(MAX_KEYS - keys.size()).forEach(keys::add);
    }

    void extendTo(LoggedChange change) {
        last = change;
    }

    public LoggedChange first() {
        return first;
    }

    public LoggedChange last() {
        return last;
    }

    public boolean isDeletion() {
        return deletion;
    }

    /** Returns the number of deleted keys, or the number of writes. */
    public long count() {
        return count;
    }

    /** Returns the first 20 keys. */
    public List<String> keys() {
        return List.copyOf(keys);
    }

    /**
     * Returns at most 20 keys whose objects are, or contain, all deleted objects. The list is empty if more keys would be
     * needed.
     */
    public List<String> listEnclosingKeys() {
        if (isCascading()) {
            return List.of(first.keyAsText());
        }
        if (count == keys.size()) {
            return keys();
        }
        return scopes.size() <= MAX_KEYS ? List.copyOf(scopes) : List.of();
    }

    /** Returns whether this is the deletion of a namespace or a CustomResourceDefinition through the API. */
    public boolean isCascading() {
        return deletion
                && first.kind() == LoggedChange.Kind.WRITE
                && first.object().canContainObjects();
    }

    /** Describes the changes without their values. The text may contain control characters. */
    public String describe() {
        var object = first.object();
        if (first.kind() == LoggedChange.Kind.RANGE_DELETION) {
            return first.describe() + (count == 0 ? "" : ": at least " + formatCount(count, "key"));
        }
        if (isCascading()) {
            return (object.resource().equals("namespaces") ? "namespace " : "CustomResourceDefinition ") + object.name()
                    + " deleted" + (count == 1 ? "" : ": " + formatCount(count - 1, "object"));
        }
        if (deletion) {
            return object
                    + (count == 1
                            ? ""
                            : " and "
                                    + formatCount(
                                            count - 1, object.resource().isEmpty() ? "other key" : "other object"))
                    + " deleted";
        }
        return count == 1 ? first.describe() : count + " writes, starting with " + object;
    }

    private static String formatCount(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
