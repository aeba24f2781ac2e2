package dev.runbook.etcd.operations.restore;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.objects.ObjectMetaDecoder;
import dev.runbook.etcd.core.objects.RegistryKey;
import dev.runbook.etcd.core.objects.StoredObject;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The keys of a snapshot that an API server should be able to list, by the {@link RegistryKey#resource} of each. */
record StoredResources(KeyspaceView view, String prefix, Map<String, Keys> byResource) {
    /** An API server keeps its own state in these directories, and has no list for them. */
    private static final Set<String> INTERNAL = Set.of("masterleases", "peerserverleases", "ranges");

    /** A summary of the keys of one resource. There may be millions, so their names are read only when needed. */
    static final class Keys {
        /** The keys whose objects have another name or namespace. Lists work in the trial, which has no watch cache. */
        final List<String> misnamed = new ArrayList<>();

        /** The size of the largest value, or 0 if the values are only on a host. */
        long largestBytes;
    }

    /** Returns each {@code --etcd-prefix} under which a snapshot has namespaces or roles, with a final slash. */
    static Set<String> findPrefixes(KeyspaceView keys) throws InvalidSnapshotException {
        var prefixes = new TreeSet<String>();
        keys.forEachKeyIn(
                directory -> directory.endsWith("/namespaces/") || directory.endsWith("/clusterroles/"), key -> {
                    var object = RegistryKey.of(key.keyAsString());
                    if (object.resource().equals("namespaces")
                            || object.resource().equals("clusterroles")) {
                        var directory = RegistryKey.getResourcePrefix(key.keyAsString());
                        prefixes.add(directory.substring(0, directory.lastIndexOf('/', directory.length() - 2) + 1));
                    }
                });
        return prefixes;
    }

    /** Summarizes the keys under a prefix. The result is valid while the file is open. */
    static StoredResources read(SnapshotFile file, String prefix) throws InvalidSnapshotException {
        var found = new TreeMap<String, Keys>();
        var view = KeyspaceView.openAtLatestRevision(file);
        view.forEachKeyInFileOrder(key -> {
            var name = key.keyAsString();
            if (name.startsWith(prefix)) {
                var object = parse(name, prefix);
                var keys = found.computeIfAbsent(object.resource(), _ -> new Keys());
                if (isMisnamed(key.valueBytes(), object)) {
                    keys.misnamed.add(name);
                }
                keys.largestBytes = Math.max(keys.largestBytes, key.value().byteSize());
            }
        });
        found.keySet().removeAll(INTERNAL);
        return new StoredResources(view, prefix, found);
    }

    List<String> listKeys(String resource) {
        var names = new ArrayList<String>();
        try {
            view.forEachKeyIn(
                    directory -> directory.startsWith(prefix)
                            && parse(directory + "name", prefix).resource().equals(resource),
                    key -> names.add(key.keyAsString()));
        } catch (InvalidSnapshotException e) {
            throw new IllegalStateException("the snapshot file is no longer readable", e);
        }
        return names;
    }

    /** Returns false for a value that only the API server can judge, such as an encrypted value. */
    private static boolean isMisnamed(byte[] value, RegistryKey key) {
        try {
            var metadata = switch (StoredObject.of(value)) {
                case StoredObject.JsonValue(var tree) ->
                    List.of(
                            tree.at("/metadata/name").asString(""),
                            tree.at("/metadata/namespace").asString(""));
                case StoredObject.ProtobufValue object -> ObjectMetaDecoder.decodeNameAndNamespace(object.raw());
                case StoredObject.EncryptedValue _, StoredObject.CborValue _, StoredObject.UnrecognizedValue _ ->
                    List.<String>of();
            };
            return !metadata.isEmpty()
                    && (!metadata.getFirst().equals(key.name())
                            || (!key.namespace().isEmpty()
                                    && !metadata.getLast().equals(key.namespace())));
        } catch (IOException undecodable) {
            return false;
        }
    }

    Keys find(String resource) {
        return byResource.getOrDefault(resource, new Keys());
    }

    static RegistryKey parse(String key, String prefix) {
        return RegistryKey.of("/registry/" + key.substring(prefix.length()));
    }

    /** Returns the resources in API groups that nothing serves. An APIService is named VERSION.GROUP. */
    List<String> listResourcesWithoutDefinition() {
        var groups = new HashSet<String>();
        for (var key : listKeys("apiregistration.k8s.io/apiservices")) {
            groups.add(parse(key, prefix).name().replaceFirst("^[^.]*\\.", ""));
        }
        var defined = listResourcesThatMustBeServed();
        return byResource.keySet().stream()
                .filter(resource -> resource.contains("/") && !defined.contains(resource))
                .filter(resource -> !groups.contains(resource.substring(0, resource.indexOf('/'))))
                .toList();
    }

    /** Returns the built-in and the defined resources, which excludes the keys of aggregated servers and other programs. */
    Set<String> listResourcesThatMustBeServed() {
        var definitions = new HashSet<RegistryKey>();
        listKeys(TrialExaminer.DEFINITIONS).forEach(key -> definitions.add(parse(key, prefix)));
        var resources = new TreeSet<String>();
        for (var resource : byResource.keySet()) {
            var object = new RegistryKey(resource, "", "");
            if (object.isWellKnown() || definitions.contains(object.toDefinitionKey())) {
                resources.add(resource);
            }
        }
        return resources;
    }
}
