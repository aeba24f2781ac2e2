package dev.runbook.etcd.objects.undelete;

import dev.runbook.etcd.core.objects.RegistryKey;
import dev.runbook.etcd.objects.history.ObjectPathArgument;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Specifies which Kubernetes objects to restore from a backup.
 *
 * @param targets the requested objects. A namespace or a CustomResourceDefinition includes its contents.
 * @param labels restricts the contents to the objects with matching labels
 * @param helmRelease restricts the contents to the objects of one Helm release
 * @param includes restricts the contents to the objects that match one of these patterns, unless the list is empty
 * @param excludes the objects to leave out, even if selected objects refer to them
 */
public record ObjectSelection(
        List<ObjectPathArgument> targets,
        Optional<LabelSelector> labels,
        Optional<String> helmRelease,
        List<ObjectPattern> includes,
        List<ObjectPattern> excludes) {
    public ObjectSelection {
        targets = List.copyOf(targets);
        includes = List.copyOf(includes);
        excludes = List.copyOf(excludes);
    }

    boolean hasFilters() {
        return labels.isPresent() || helmRelease.isPresent() || !includes.isEmpty();
    }

    boolean isIncluded(RegistryKey key) {
        return includes.isEmpty() || ObjectPattern.matchesAny(includes, key);
    }

    boolean isExcluded(RegistryKey key) {
        return ObjectPattern.matchesAny(excludes, key);
    }

    boolean matchesMetadata(ApiObject object) {
        // Helm stores each revision of a release in a Secret or ConfigMap with the labels "owner" and "name".
        var release = object.getText("/metadata/labels/owner").equals("helm")
                ? object.getText("/metadata/labels/name")
                : object.helmRelease();
        return labels.map(selector -> selector.matches(object)).orElse(true)
                && helmRelease.map(release::equals).orElse(true);
    }

    String describeTargets() {
        return targets.stream().map(ObjectPathArgument::text).collect(Collectors.joining(" and "));
    }
}
