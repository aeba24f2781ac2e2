package dev.runbook.etcd.operations.restore;

import dev.runbook.etcd.core.objects.KeyChange;
import dev.runbook.etcd.core.objects.KeyChange.ChangeType;
import dev.runbook.etcd.core.objects.RegistryKey;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Counts the keys that a restore would change, by Kubernetes resource type and namespace. */
public final class RestoreDiffCounter implements Consumer<KeyChange> {
    /** A resource type within a namespace, which forms one row of the diff summary. */
    public record NamespacedResource(String resource, String namespace) {}

    private final SortedMap<NamespacedResource, Map<ChangeType, Long>> counts = new TreeMap<>(
            Comparator.comparing(NamespacedResource::resource).thenComparing(NamespacedResource::namespace));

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
