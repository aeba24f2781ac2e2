package dev.runbook.etcd.objects.undelete;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.objects.RegistryKey;
import dev.runbook.etcd.core.objects.RestoreStage;
import dev.runbook.etcd.core.objects.StoredObject;
import dev.runbook.etcd.core.objects.UnstructuredObject;
import dev.runbook.etcd.objects.history.ObjectPathArgument;
import dev.runbook.etcd.objects.search.ObjectIndexEntry;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The selected Kubernetes objects in one backup, together with their dependencies. */
public final class RelatedObjects {

    private static final String SYSTEM_NAMESPACE_KEY = "namespaces/kube-system";

    /**
     * Maps each field that refers to an object in the same namespace to the object's resource type. Such a field holds
     * the name directly or in a nested {@code name} field.
     */
    private static final Map<String, String> NAMESPACED_REFERENCES = Map.ofEntries(
            Map.entry("claimName", "persistentvolumeclaims"),
            Map.entry("configMap", "configmaps"),
            Map.entry("configMapKeyRef", "configmaps"),
            Map.entry("configMapRef", "configmaps"),
            Map.entry("imagePullSecrets", "secrets"),
            Map.entry("resourceClaimName", "resourceclaims"),
            Map.entry("resourceClaimTemplateName", "resourceclaimtemplates"),
            Map.entry("secret", "secrets"),
            Map.entry("secretKeyRef", "secrets"),
            Map.entry("secretName", "secrets"),
            Map.entry("secretRef", "secrets"),
            Map.entry("kubernetes.io/service-account.name", "serviceaccounts"),
            Map.entry("serviceAccountName", "serviceaccounts"));

    /** Maps each field that names a cluster-scoped object to the object's resource type. */
    private static final Map<String, String> CLUSTER_REFERENCES = Map.of(
            "deviceClassName", "deviceclasses",
            "ingressClassName", "ingressclasses",
            "priorityClassName", "priorityclasses",
            "runtimeClassName", "runtimeclasses",
            "storageClassName", "storageclasses",
            "volumeAttributesClassName", "volumeattributesclasses",
            "volumeName", "persistentvolumes");

    /**
     * The resource types, such as RoleBindings, that are restored together with the ServiceAccount or Service that they
     * refer to.
     */
    private static final Set<String> BINDING_RESOURCES = Set.of(
            "apiregistration.k8s.io/apiservices",
            "clusterrolebindings",
            "mutatingwebhookconfigurations",
            "rolebindings",
            "validatingwebhookconfigurations");

    /** The reason why a Kubernetes object is selected for restoring. */
    enum SelectionReason {
        /** The user specified the object on the command line. */
        TARGET,
        /**
         * The object belongs to a requested namespace, to a Helm release in that namespace, or to a requested custom
         * resource type.
         */
        CONTENT,
        /** Another selected Kubernetes object depends on this object. */
        DEPENDENCY,
        /** The object would be restored, but matches an {@code --exclude} pattern. */
        EXCLUDED
    }

    /**
     * An object in the backup.
     *
     * @param relation how a dependency is related to another object, or an empty string
     * @param unknownFields the fields outside the status that could not be decoded
     */
    record BackupObject(
            RegistryKey key, ApiObject object, SelectionReason origin, String relation, List<String> unknownFields) {}

    private final ObjectSource source;
    private final ObjectSelection selection;

    /**
     * The snapshot index entries of the Kubernetes cluster that contains the requested objects, sorted by key. Several
     * Kubernetes clusters can share one etcd cluster.
     */
    private final Map<RegistryKey, ObjectIndexEntry> index = new LinkedHashMap<>();

    private final Map<String, List<RegistryKey>> keysByName = new HashMap<>();
    private final Map<RegistryKey, Optional<UnstructuredObject>> decoded = new HashMap<>();
    private final Map<RegistryKey, BackupObject> objects = new LinkedHashMap<>();
    private final Map<RegistryKey, String> unreadable = new LinkedHashMap<>();
    private final Set<DecodingObstacle> obstacles = EnumSet.noneOf(DecodingObstacle.class);
    private final Set<RegistryKey> excluded = new HashSet<>();
    private final Deque<BackupObject> unvisited = new ArrayDeque<>();

    private RelatedObjects(ObjectSource source, ObjectSelection selection) {
        this.source = source;
        this.selection = selection;
    }

    /**
     * Collects the requested objects and their dependencies from one backup. Returns empty if a requested object is
     * missing or nothing is selected.
     */
    static Optional<RelatedObjects> collect(ObjectSource source, ObjectSelection selection)
            throws IOException, InvalidSnapshotException {
        var entries = source.loadIndex();
        var targets = new ArrayList<String>();
        for (var target : selection.targets()) {
            var keys = entries.stream()
                    .map(ObjectIndexEntry::key)
                    .filter(key -> key.endsWith(target.segments().getLast()) && target.matchesEtcdKey(key))
                    .toList();
            if (keys.size() > 1) {
                throw new UndeleteException(
                        target.text() + " matches multiple objects: " + String.join(", ", keys),
                        "specify one of the listed etcd keys");
            }
            if (keys.isEmpty()) {
                return Optional.empty();
            }
            targets.addAll(keys);
        }
        var related = new RelatedObjects(source, selection);
        related.indexObjectsOfTargetCluster(entries, targets);
        for (var target : targets) {
            related.addRequestedObject(RegistryKey.of(target));
        }
        for (var target : targets) {
            related.addObjectsOfNamespaceOrCrd(RegistryKey.of(target));
        }
        related.addDependencies();
        if (related.objects.isEmpty() && related.unreadable.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(related);
    }

    /** Collects the objects with the given etcd keys and their dependencies, in the Kubernetes cluster to which {@code sample} belongs. */
    static RelatedObjects collectKeys(
            ObjectSource source, List<String> keys, String sample, List<ObjectPattern> excludes)
            throws IOException, InvalidSnapshotException {
        var targets =
                keys.stream().map(ObjectPathArgument::parseObjectOrNamespace).toList();
        var related = new RelatedObjects(
                source, new ObjectSelection(targets, Optional.empty(), Optional.empty(), List.of(), excludes));
        related.indexObjectsOfTargetCluster(
                source.loadIndex(),
                Stream.concat(Stream.of(sample), keys.stream()).toList());
        for (var key : keys) {
            related.addObject(RegistryKey.of(key), SelectionReason.CONTENT, "");
        }
        related.addDependencies();
        return related;
    }

    /**
     * Decodes the Kubernetes object at an etcd key. Returns empty if the value is encrypted or corrupt, or does not
     * match the key.
     */
    static Optional<UnstructuredObject> readObject(ObjectSource source, String key)
            throws IOException, InvalidSnapshotException {
        return UnstructuredObject.tryDecode(StoredObject.of(source.readValue(key)))
                .filter(tree -> tree.matchesRegistryKey(RegistryKey.of(key)));
    }

    ObjectSource source() {
        return source;
    }

    List<BackupObject> objects() {
        return List.copyOf(objects.values());
    }

    /** Returns the keys of the objects that cannot be decoded, each with the encoding of its value. */
    List<String> unreadable() {
        return List.copyOf(unreadable.values());
    }

    /** Returns why the {@link #unreadable} objects cannot be decoded. */
    List<DecodingObstacle> obstacles() {
        return List.copyOf(obstacles);
    }

    /** Returns whether an {@code --exclude} pattern matched at least one object. */
    boolean hasExcludedObjectMatching(ObjectPattern exclusion) {
        return excluded.stream().anyMatch(exclusion::matches);
    }

    /** Returns the kube-system namespace, whose UID identifies the cluster. */
    Optional<ApiObject> findSystemNamespace() throws IOException, InvalidSnapshotException {
        return decodeObject(new RegistryKey("namespaces", "", "kube-system")).map(tree -> new ApiObject(tree.fields()));
    }

    /**
     * Returns whether the backup was taken while the requested objects were being deleted, so that some may be missing.
     */
    boolean isDeletionInProgress() {
        return objects.values().stream()
                .anyMatch(each -> each.object().isBeingDeleted()
                        && (each.origin() == SelectionReason.TARGET
                                || each.object().stage().compareTo(RestoreStage.NAMESPACES) <= 0));
    }

    private void indexObjectsOfTargetCluster(List<ObjectIndexEntry> entries, List<String> targets)
            throws UndeleteException {
        var prefixes = entries.stream()
                .map(ObjectIndexEntry::key)
                .filter(key -> key.endsWith(SYSTEM_NAMESPACE_KEY)
                        && RegistryKey.of(key).toString().equals(SYSTEM_NAMESPACE_KEY))
                .map(key -> key.substring(0, key.length() - SYSTEM_NAMESPACE_KEY.length()))
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
        UnaryOperator<String> findPrefix =
                key -> prefixes.stream().filter(key::startsWith).findFirst().orElse("");
        var prefix = findPrefix.apply(targets.getFirst());
        if (!targets.stream().map(findPrefix).allMatch(prefix::equals)) {
            throw new UndeleteException(
                    selection.describeTargets() + " belong to different clusters", "restore them separately");
        }
        for (var entry : entries) {
            if (findPrefix.apply(entry.key()).equals(prefix)) {
                var key = entry.objectKey();
                index.put(key, entry);
                keysByName.computeIfAbsent(key.name(), _ -> new ArrayList<>()).add(key);
            }
        }
    }

    private void addRequestedObject(RegistryKey target) throws IOException, InvalidSnapshotException {

        if (!selection.hasFilters()) {
            addObject(target, SelectionReason.TARGET, "");
        } else if (!target.canContainObjects()) {
            throw new UndeleteException(
                    "--selector, --release and --include filter the objects of a namespace or a"
                            + " CustomResourceDefinition, but "
                            + target + " is a single object",
                    "remove the filter options, or specify a namespace instead of the object");
        }
    }

    private void addObjectsOfNamespaceOrCrd(RegistryKey target) throws IOException, InvalidSnapshotException {
        for (var entry : index.entrySet()) {
            var key = entry.getKey();
            boolean isInside = target.equals(key.toNamespaceKey()) || target.equals(key.toDefinitionKey());
            if (selection.isIncluded(key)
                    && (isInside || belongsToHelmReleaseInNamespace(target, key, entry.getValue()))
                    // An unreadable object might match the user's filters, so it must be reported.
                    && decodeObject(key)
                            .map(tree -> selection.matchesMetadata(new ApiObject(tree.fields())))
                            .orElse(true)) {
                addObject(
                        key,
                        SelectionReason.CONTENT,
                        isInside ? "" : "the object is part of a Helm release in namespace " + target.name());
            }
        }
    }

    private boolean belongsToHelmReleaseInNamespace(RegistryKey target, RegistryKey key, ObjectIndexEntry entry)
            throws IOException, InvalidSnapshotException {
        return target.resource().equals("namespaces")
                && entry.labels().contains(",app.kubernetes.io/managed-by=Helm,")
                && decodeObject(key)
                        .filter(tree -> tree.fields()
                                .at("/metadata/annotations/meta.helm.sh~1release-namespace")
                                .asString("")
                                .equals(target.name()))
                        .isPresent();
    }

    private void addDependencies() throws IOException, InvalidSnapshotException {
        Map<ApiObject.Id, List<RegistryKey>> bindings = null;
        while (!unvisited.isEmpty()) {
            var next = unvisited.remove();
            var object = next.object();
            addObject(next.key().toNamespaceKey(), SelectionReason.DEPENDENCY, "contains " + object);
            addObject(next.key().toDefinitionKey(), SelectionReason.DEPENDENCY, "defines " + object);
            addOwnerObjects(object);
            for (var key : findReferences(object)) {
                addObject(key, SelectionReason.DEPENDENCY, "referenced by " + object);
            }
            if (object.isType("ServiceAccount") || object.isType("Service")) {
                bindings = bindings == null ? indexRoleBindingsAndWebhooks() : bindings;
                for (var key : bindings.getOrDefault(object.id(), List.of())) {
                    addObject(key, SelectionReason.DEPENDENCY, "refers to " + object);
                }
            }
        }
    }

    private void addOwnerObjects(ApiObject object) throws IOException, InvalidSnapshotException {
        for (var owner : object.ownerReferences()) {
            for (var key : keysByName.getOrDefault(owner.path("name").asString(""), List.of())) {
                // Skip owners that are Node objects, because each kubelet registers its own Node.
                if (!key.resource().equals("nodes")
                        && decodeObject(key)
                                .filter(tree ->
                                        tree.fields().at("/metadata/uid").equals(owner.path("uid")))
                                .isPresent()) {
                    addObject(key, SelectionReason.DEPENDENCY, "owns " + object);
                }
            }
        }
    }

    private List<RegistryKey> findReferences(ApiObject object) {
        var keys = new ArrayList<RegistryKey>();
        collectReferences(object.fields(), object.namespace(), keys);
        var role = object.getText("/roleRef/name");
        if (object.stage() == RestoreStage.BINDINGS) {
            keys.add(
                    object.getText("/roleRef/kind").equals("Role")
                            ? new RegistryKey("roles", object.namespace(), role)
                            : new RegistryKey("clusterroles", "", role));
        }
        // A StatefulSet names its PersistentVolumeClaims TEMPLATE-STATEFULSET-ORDINAL, and does not own them by
        // default.
        for (var template : object.fields().at("/spec/volumeClaimTemplates")) {
            var name = Pattern.compile(
                    Pattern.quote(template.at("/metadata/name").asString("") + "-" + object.name()) + "-\\d+");
            index.keySet().stream()
                    .filter(key -> key.resource().equals("persistentvolumeclaims")
                            && key.namespace().equals(object.namespace())
                            && name.matcher(key.name()).matches())
                    .forEach(keys::add);
        }
        return keys;
    }

    private static void collectReferences(JsonNode node, String namespace, List<RegistryKey> keys) {
        node.forEachEntry((field, value) -> {
            var resource = NAMESPACED_REFERENCES.getOrDefault(field, CLUSTER_REFERENCES.get(field));
            if (resource != null) {
                for (var name : value.isString() ? List.of(value) : value.findValues("name")) {
                    keys.add(new RegistryKey(
                            resource, CLUSTER_REFERENCES.containsKey(field) ? "" : namespace, name.asString("")));
                }
            }
        });
        node.forEach(child -> collectReferences(child, namespace, keys));
    }

    /**
     * Maps each ServiceAccount and Service to the role bindings and webhooks that refer to it. A RoleBinding in another
     * namespace is left out, because that namespace may have been deleted on purpose.
     */
    private Map<ApiObject.Id, List<RegistryKey>> indexRoleBindingsAndWebhooks()
            throws IOException, InvalidSnapshotException {
        var bindings = new HashMap<ApiObject.Id, List<RegistryKey>>();
        for (var key : index.keySet()) {
            var tree = BINDING_RESOURCES.contains(key.resource())
                    ? decodeObject(key)
                    : Optional.<UnstructuredObject>empty();
            if (tree.isPresent()) {
                var referenced = new ArrayList<>(new ApiObject(tree.get().fields()).findBackingServices());
                for (var subject : tree.get().fields().path("subjects")) {
                    var namespace = subject.path("namespace").asString(key.namespace());
                    if (key.namespace().isEmpty() || key.namespace().equals(namespace)) {
                        referenced.add(new ApiObject.Id(
                                subject.path("kind").asString(""),
                                namespace,
                                subject.path("name").asString("")));
                    }
                }
                referenced.forEach(name ->
                        bindings.computeIfAbsent(name, _ -> new ArrayList<>()).add(key));
            }
        }
        return bindings;
    }

    private void addObject(RegistryKey key, SelectionReason origin, String relation)
            throws IOException, InvalidSnapshotException {
        var entry = index.get(key);
        if (entry == null || objects.containsKey(key)) {
            return;
        }
        var tree = decodeObject(key);
        boolean isExcluded = selection.isExcluded(key);
        if (isExcluded) {
            excluded.add(key);
        }
        if (tree.isPresent()) {
            var unknownFields = tree.get().undecoded().stream()
                    .filter(path -> !path.matches("\\.?status\\b.*"))
                    .toList();
            var object = new BackupObject(
                    key,
                    new ApiObject(tree.get().fields()),
                    isExcluded ? SelectionReason.EXCLUDED : origin,
                    relation,
                    unknownFields);
            objects.put(key, object);
            if (!isExcluded) {
                unvisited.add(object);
            }
        } else if (!isExcluded) {
            var value = StoredObject.of(source.readValue(entry.key()));
            unreadable.put(key, key + " (" + value.encoding() + ")");
            obstacles.add(DecodingObstacle.of(value));
        }
    }

    private Optional<UnstructuredObject> decodeObject(RegistryKey key) throws IOException, InvalidSnapshotException {
        var tree = decoded.get(key);
        if (tree == null) {
            var entry = index.get(key);
            tree = entry == null ? Optional.empty() : readObject(source, entry.key());
            decoded.put(key, tree);
        }
        return tree;
    }
}
