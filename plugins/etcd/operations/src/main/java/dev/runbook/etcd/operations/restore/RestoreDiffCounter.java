package dev.runbook.etcd.operations.restore;

import dev.runbook.etcd.core.objects.KeyChange;
import dev.runbook.etcd.core.objects.KeyChange.ChangeType;
import dev.runbook.etcd.core.objects.RegistryKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Counts the keys that a restore would change, by Kubernetes resource type and namespace. */
public final class RestoreDiffCounter implements Consumer<KeyChange> {
    /** The resources whose objects Kubernetes creates by itself. They are the most numerous, and their loss matters least. */
    public static final Set<String> GENERATED_RESOURCES =
            Set.of("events", "leases", "pods", "replicasets", "endpoints", "endpointslices");

    /** Further resources and objects whose names would not tell a person what is lost. */
    private static final Pattern UNINFORMATIVE = Pattern.compile(
            "(controllerrevisions|minions|nodes|csinodes|ranges|ipaddresses|volumeattachments|certificatesigningrequests)/.*"
                    + "|configmaps/[^/]+/kube-root-ca\\.crt|serviceaccounts/[^/]+/default|.{200,}",
            Pattern.DOTALL);

    private static final int MAX_EXAMPLES = 3;

    /** A resource type within a namespace, which forms one row of the diff summary. */
    public record NamespacedResource(String resource, String namespace) {}

    private final SortedMap<NamespacedResource, Map<ChangeType, Long>> counts = new TreeMap<>(
            Comparator.comparing(NamespacedResource::resource).thenComparing(NamespacedResource::namespace));

    private final Map<ChangeType, List<String>> examples = new EnumMap<>(ChangeType.class);

    @Override
    public void accept(KeyChange change) {
        if (change.isApiServerBookkeeping()) {
            return;
        }
        RegistryKey object = change.toRegistryKey();
        counts.computeIfAbsent(
                        new NamespacedResource(object.resource(), object.namespace()),
                        _ -> new EnumMap<>(ChangeType.class))
                .merge(change.effect(), 1L, Long::sum);
        var named = examples.computeIfAbsent(change.effect(), _ -> new ArrayList<>());
        if (named.size() < MAX_EXAMPLES
                && !GENERATED_RESOURCES.contains(object.resource())
                && !UNINFORMATIVE.matcher(object.toString()).matches()) {
            named.add(object.toString());
        }
    }

    /** Returns the first objects with the given effect that people are likely to have made. */
    public List<String> listExamples(ChangeType effect) {
        return List.copyOf(examples.getOrDefault(effect, List.of()));
    }

    public SortedMap<NamespacedResource, Map<ChangeType, Long>> byResource() {
        return counts;
    }

    public long computeTotal(ChangeType effect) {
        return counts.values().stream()
                .mapToLong(effects -> effects.getOrDefault(effect, 0L))
                .sum();
    }
}
