package dev.runbook.etcd.objects.history;

import dev.runbook.etcd.core.history.ObjectState;
import dev.runbook.etcd.core.objects.RegistryKey;
import java.util.Collections;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * The relations of a changed object to other objects. Two objects are related if one seeks a name that the other offers.
 *
 * @param applications the applications under which Helm, Argo CD or Flux track the object, named for use in a sentence
 * @param isHeld whether the change began a deletion that finalizers hold open
 */
record ObjectRelations(Set<String> applications, Set<String> offered, Set<String> sought, boolean isHeld) {
    private static final Pattern ORDINAL = Pattern.compile("-[0-9]+$");

    /** Reads the relations from the object's last value. If that value is lost, only the key counts. */
    static ObjectRelations of(ObjectChange change) {
        var key = change.change().object();
        var state = ObjectState.of(change.lastValue());
        var fields = ObjectChange.decode(change.lastValue()).orElseGet(JsonNodeFactory.instance::objectNode);
        // Controllers copy the labels of an application to objects that they delete all the time.
        Set<String> applications = state.controlled() ? Set.of() : findApplications(key, fields);
        var offered = new HashSet<>(applications);
        offered.addAll(findStorage(key, fields.path("spec")));
        var sought = new HashSet<>(offered);
        // An owner is related to its dependents, but the dependents of a living owner are not related to each other.
        if (!state.uid().isEmpty()) {
            offered.add("object " + state.uid());
            sought.add("dependent of " + state.uid());
        }
        for (var owner : state.owners()) {
            offered.add("dependent of " + owner);
            sought.add("object " + owner);
        }
        return new ObjectRelations(
                applications,
                offered,
                sought,
                state.terminating() && !fields.at("/metadata/finalizers").isEmpty());
    }

    private static Set<String> findApplications(RegistryKey key, JsonNode object) {
        var metadata = object.path("metadata");
        var labels = metadata.path("labels");
        var found = new HashSet<String>();
        HelmRecord.findRelease(key)
                .or(() -> HelmRecord.Release.findOwnerOf(object))
                .ifPresent(release -> found.add(release.describe()));
        findArgoApplication(key, metadata).ifPresent(name -> found.add("the Argo CD application " + name));
        addFluxSources("kustomize.toolkit.fluxcd.io", "Kustomization", key, labels, found);
        addFluxSources("helm.toolkit.fluxcd.io", "HelmRelease", key, labels, found);
        // Argo CD 2 tracks objects by this label. Other tools set it too, with names that are unique only in a
        // namespace.
        var instance = labels.path("app.kubernetes.io/instance").asString("");
        if (!instance.isEmpty()) {
            found.add("the application " + instance
                    + (key.namespace().isEmpty() ? "" : " in namespace " + key.namespace()));
        }
        return found;
    }

    private static Optional<String> findArgoApplication(RegistryKey key, JsonNode metadata) {
        if (key.resource().equals("argoproj.io/applications")) {
            return Optional.of(key.name());
        }
        // The ID has the form APPLICATION:GROUP/KIND:NAMESPACE/NAME.
        var id = metadata.at("/annotations/argocd.argoproj.io~1tracking-id").asString("");
        var name = id.isEmpty()
                ? metadata.at("/labels/argocd.argoproj.io~1instance").asString("")
                : id.split(":", 2)[0];
        return name.isEmpty() ? Optional.empty() : Optional.of(name);
    }

    private static void addFluxSources(String group, String kind, RegistryKey key, JsonNode labels, Set<String> found) {
        var prefix = "the Flux " + kind + " ";
        if (key.resource().startsWith(group + "/")) {
            found.add(prefix + key.namespace() + "/" + key.name());
        }
        if (labels.has(group + "/name")) {
            found.add(prefix + labels.path(group + "/namespace").asString("") + "/"
                    + labels.path(group + "/name").asString(""));
        }
    }

    /** A StatefulSet names its claims TEMPLATE-STATEFULSET-ORDINAL, and does not own them by default. */
    private static Set<String> findStorage(RegistryKey key, JsonNode spec) {
        var found = new HashSet<String>();
        var claims = "claims " + key.namespace() + "/";
        for (var template : spec.path("volumeClaimTemplates")) {
            found.add(claims + template.at("/metadata/name").asString("") + "-" + key.name());
        }
        if (key.resource().equals("persistentvolumeclaims")) {
            found.add(claims + ORDINAL.matcher(key.name()).replaceFirst(""));
            var volume = spec.path("volumeName").asString("");
            if (!volume.isEmpty()) {
                found.add("volume " + volume);
            }
        } else if (key.resource().equals("persistentvolumes")) {
            found.add("volume " + key.name());
        }
        return found;
    }

    /** Returns whether both objects are tracked, but under different applications. */
    boolean isOfOtherApplicationThan(ObjectRelations other) {
        return !applications.isEmpty()
                && !other.applications.isEmpty()
                && Collections.disjoint(applications, other.applications);
    }
}
