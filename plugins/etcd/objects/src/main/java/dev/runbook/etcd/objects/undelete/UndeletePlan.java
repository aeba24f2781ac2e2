package dev.runbook.etcd.objects.undelete;

import dev.runbook.etcd.core.objects.RegistryKey;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A plan for restoring deleted Kubernetes objects. There is no rollback. After a failure,
 * running the command again restores the remaining objects.
 *
 * @param source the backup or the history that the objects come from
 * @param cluster the URL of the API server and the name of the kubeconfig context
 * @param objects the planned action for each object, in execution order
 * @param unreadable the objects that are skipped because they cannot be decoded
 * @param unrecoverable the objects whose change is in the log, but whose earlier value was not found or not decoded
 * @param warnings the warnings that do not concern a single object
 * @param risks the warnings that prevent an unattended run
 */
public record UndeletePlan(
        String source,
        String cluster,
        List<PlannedObject> objects,
        List<String> unreadable,
        SortedMap<String, DecodingObstacle> unrecoverable,
        List<String> warnings,
        Set<UndeleteRisk> risks,
        boolean dropUnknownFields) {
    public UndeletePlan {
        objects = List.copyOf(objects);
        unreadable = List.copyOf(unreadable);
        unrecoverable = Collections.unmodifiableSortedMap(new TreeMap<>(unrecoverable));
        warnings = List.copyOf(warnings);
        risks = Set.copyOf(risks);
    }

    /** Returns the Kubernetes objects that the plan creates or updates. */
    public List<PlannedObject> objectsToChange() {
        return objects.stream()
                .filter(object -> object.action().changesCluster())
                .toList();
    }

    /** Returns a test for whether the plan creates the object with a given key. */
    public Predicate<RegistryKey> matchCreatedObjects() {
        var byName = objects.stream()
                .filter(each -> each.action() == PlannedObject.Action.CREATE)
                .map(PlannedObject::object)
                .collect(Collectors.groupingBy(ApiObject::name));
        return key -> byName.getOrDefault(key.name(), List.of()).stream()
                .anyMatch(object -> key.isKind(object.kind()) && key.namespace().equals(object.namespace()));
    }

    public boolean hasBlockedObjects() {
        return !unrecoverable.isEmpty()
                || objects.stream().anyMatch(object -> object.action() == PlannedObject.Action.BLOCKED);
    }

    UndeletePlan withWarning(String warning, UndeleteRisk... added) {
        return new UndeletePlan(
                source,
                cluster,
                objects,
                unreadable,
                unrecoverable,
                Stream.concat(warnings.stream(), Stream.of(warning)).toList(),
                Stream.concat(risks.stream(), Stream.of(added)).collect(Collectors.toSet()),
                dropUnknownFields);
    }
}
