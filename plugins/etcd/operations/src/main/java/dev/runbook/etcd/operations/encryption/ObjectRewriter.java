package dev.runbook.etcd.operations.encryption;

import dev.runbook.api.model.CommandText;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.shell.wire.Deadline;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Makes an API server store the objects that an EncryptionConfiguration encrypts again, with its current key. */
record ObjectRewriter(TunnelledApiClient client, RotatableConfiguration configuration) {
    private static final int CONCURRENT_REQUESTS = 8;
    private static final int NOT_FOUND = 404;

    /** A resource in one version of its API group. The core group has an empty name. */
    private record Resource(String group, String version, String plural) {
        String buildPath(String namespace) {
            return buildGroupPath(group, version) + (namespace.isEmpty() ? "" : "/namespaces/" + encode(namespace))
                    + "/" + encode(plural);
        }

        @Override
        public String toString() {
            return group.isEmpty() ? plural : plural + "." + group;
        }
    }

    private record GroupVersion(String group, String version) {}

    private record ObjectName(String namespace, String name) {}

    /** Fails if the client may not list and patch one of the encrypted resources in all namespaces. */
    void checkPermissions() throws EncryptionException {
        for (var resource : findResources()) {
            for (var verb : List.of("list", "patch")) {
                var review = JsonMapper.shared().createObjectNode();
                review.put("apiVersion", "authorization.k8s.io/v1").put("kind", "SelfSubjectAccessReview");
                review.putObject("spec")
                        .putObject("resourceAttributes")
                        .put("group", resource.group())
                        .put("resource", resource.plural())
                        .put("verb", verb);
                if (!client.post("/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", review)
                        .at("/status/allowed")
                        .asBoolean(false)) {
                    throw new EncryptionException("the user may not " + verb + " " + resource);
                }
            }
        }
    }

    /** Rewrites every object. Stops at the first object that the API server rejects. */
    void rewriteAll(Deadline deadline, BooleanSupplier cancelled, Consumer<String> progress)
            throws EncryptionException {
        for (var resource : findResources()) {
            var objects = listObjects(resource);
            for (int done = 0; done < objects.size(); done += CONCURRENT_REQUESTS) {
                var status = "rewriting " + done + " of " + objects.size() + " " + resource;
                if (cancelled.getAsBoolean() || deadline.isExpired()) {
                    throw new EncryptionException(
                            (deadline.isExpired() ? "timed out" : "cancelled") + " while " + status);
                }
                progress.accept(status);
                var failure = NodeSet.runInParallel(
                                objects.subList(done, Math.min(done + CONCURRENT_REQUESTS, objects.size())),
                                object -> rewrite(resource, object))
                        .values()
                        .stream()
                        .flatMap(Optional::stream)
                        .findFirst();
                if (failure.isPresent()) {
                    throw new EncryptionException(failure.get());
                }
            }
        }
    }

    /** Returns the reason for a failure. An object that was deleted in the meantime needs no key. */
    private Optional<String> rewrite(Resource resource, ObjectName object) {
        try {
            int status = client.sendEmptyPatch(resource.buildPath(object.namespace()) + "/" + encode(object.name()));
            // The server's message is left out, because an admission webhook may quote the object in it.
            return status == 200 || status == NOT_FOUND
                    ? Optional.empty()
                    : Optional.of("the API server rejected the update of an object with HTTP status " + status
                            + "; to see the reason, run `"
                            + CommandText.formatCommandLine(Stream.of(
                                            "kubectl",
                                            "patch",
                                            resource.toString(),
                                            object.name(),
                                            object.namespace().isEmpty() ? "" : "--namespace=" + object.namespace(),
                                            "--type=merge",
                                            "--patch={}")
                                    .filter(argument -> !argument.isEmpty())
                                    .toList())
                            + "`");
        } catch (EncryptionException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns the encrypted resources that the API server stores itself, including custom resources. An aggregated API
     * has its own storage, and its server may be down.
     */
    private List<Resource> findResources() throws EncryptionException {
        // The group of the APIService objects has no APIService itself (Kubernetes 1.34.3).
        var versions = new ArrayList<>(List.of(new GroupVersion("apiregistration.k8s.io", "v1")));
        for (var service :
                client.get("/apis/apiregistration.k8s.io/v1/apiservices").path("items")) {
            if (!service.at("/spec/service").isObject()) {
                versions.add(new GroupVersion(
                        service.at("/spec/group").asString(""),
                        service.at("/spec/version").asString("")));
            }
        }
        versions.removeIf(each -> !configuration.mayEncryptGroup(each.group()));
        var resources = new LinkedHashMap<String, Resource>();
        for (var each : versions) {
            var group = each.group();
            var version = each.version();
            for (var found : client.get(buildGroupPath(group, version)).path("resources")) {
                var resource = new Resource(group, version, found.path("name").asString(""));
                var verbs = found.path("verbs")
                        .valueStream()
                        .map(verb -> verb.asString(""))
                        .toList();
                if (verbs.containsAll(List.of("list", "patch")) && configuration.encrypts(group, resource.plural())) {
                    resources.putIfAbsent(resource.toString(), resource);
                }
            }
        }
        return List.copyOf(resources.values());
    }

    /** Lists all names before the first patch, because a continue token expires with the next compaction. */
    private List<ObjectName> listObjects(Resource resource) throws EncryptionException {
        var objects = new ArrayList<ObjectName>();
        var next = "";
        do {
            // An object has up to 256 KiB of annotations, and a page must stay below the client's limit of 32 MiB.
            var page = client.listMetadata(resource.buildPath("") + "?limit=100&continue=" + encode(next));
            for (var item : page.path("items")) {
                objects.add(new ObjectName(
                        item.at("/metadata/namespace").asString(""),
                        item.at("/metadata/name").asString("")));
            }
            next = page.at("/metadata/continue").asString("");
        } while (!next.isEmpty());
        return objects;
    }

    private static String buildGroupPath(String group, String version) {
        return (group.isEmpty() ? "/api/" : "/apis/" + encode(group) + "/") + encode(version);
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
