package dev.runbook.etcd.objects.undelete;

import dev.runbook.etcd.core.objects.RecreationRules;
import dev.runbook.etcd.core.objects.RestoreStage;
import dev.runbook.etcd.core.objects.UnstructuredObject;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A Kubernetes object in JSON form. {@link #toString} returns only the object's type and name, never its content.
 */
public record ApiObject(ObjectNode fields) {
    static final String CLAIM = "PersistentVolumeClaim";
    static final String VOLUME = "PersistentVolume";

    /**
     * Identifies an object within a cluster, in any API version.
     *
     * @param type the kind and the group, such as {@code Deployment.apps}
     */
    record Id(String type, String namespace, String name) {}

    /** Returns an object that has only an identity, for use in a read request. */
    static ApiObject identify(String apiVersion, String kind, String namespace, String name) {
        var fields = JsonNodeFactory.instance
                .objectNode()
                .put("apiVersion", apiVersion)
                .put("kind", kind);
        fields.putObject("metadata").put("namespace", namespace).put("name", name);
        return new ApiObject(fields);
    }

    Id id() {
        return new Id(type(), namespace(), name());
    }

    String getText(String pointer) {
        return fields.at(pointer).asString("");
    }

    String apiVersion() {
        return getText("/apiVersion");
    }

    /** Returns the API group, which is empty for the core group. */
    String group() {
        return apiVersion().substring(0, Math.max(0, apiVersion().indexOf('/')));
    }

    public String kind() {
        return getText("/kind");
    }

    String name() {
        return getText("/metadata/name");
    }

    String namespace() {
        return getText("/metadata/namespace");
    }

    String uid() {
        return getText("/metadata/uid");
    }

    UnstructuredObject tree() {
        return new UnstructuredObject(fields, List.of());
    }

    String type() {
        return tree().type();
    }

    boolean isType(String type) {
        return type().equals(type);
    }

    RestoreStage stage() {
        return RestoreStage.of(type());
    }

    /** Returns the type of the objects that this CustomResourceDefinition defines. */
    String definedType() {
        return getText("/spec/names/kind") + "." + getText("/spec/group");
    }

    /** Returns the name of the Helm release that manages this Kubernetes object, or an empty string. */
    String helmRelease() {
        return getText("/metadata/annotations/meta.helm.sh~1release-name");
    }

    List<JsonNode> ownerReferences() {
        return fields.at("/metadata/ownerReferences").valueStream().toList();
    }

    /** Returns the Services that this webhook configuration or APIService calls. */
    List<Id> findBackingServices() {
        return stage() != RestoreStage.WEBHOOKS
                ? List.of()
                : fields.findValues("service").stream()
                        .map(service -> new Id(
                                "Service",
                                service.path("namespace").asString(""),
                                service.path("name").asString("")))
                        .toList();
    }

    /** Returns whether this is an unmodified default ServiceAccount, which Kubernetes creates in every namespace. */
    boolean isUnmodifiedDefaultServiceAccount() {
        if (!isType("ServiceAccount") || !name().equals("default")) {
            return false;
        }
        var content = normalizeForComparison(false).fields;
        content.withObjectProperty("metadata").remove(List.of("name", "namespace"));
        return content.path("metadata").isEmpty()
                && content.without(List.of("apiVersion", "kind", "metadata")).isEmpty();
    }

    boolean isBeingDeleted() {
        return !getText("/metadata/deletionTimestamp").isEmpty();
    }

    /** Returns whether this is the namespace or the CustomResourceDefinition of another object. */
    boolean contains(ApiObject other) {
        return isType("Namespace")
                ? other.namespace().equals(name())
                : stage() == RestoreStage.DEFINITIONS && other.isType(definedType());
    }

    /** Returns this object's content with the identity, the finalizers and the owners of a live object. */
    ApiObject prepareToReplace(ApiObject live) {
        var replacement = prepareForCreation();
        var metadata = replacement.fields.withObjectProperty("metadata");
        metadata.remove("finalizers");
        metadata.setAll(live.fields
                .withObjectProperty("metadata")
                .deepCopy()
                .retain("uid", "resourceVersion", "finalizers", "ownerReferences"));
        return replacement;
    }

    ApiObject copy() {
        return new ApiObject(fields.deepCopy());
    }

    /** Returns a copy of this Kubernetes object that the API server accepts in a create request. */
    ApiObject prepareForCreation() {
        return new ApiObject(RecreationRules.prepareObjectForRecreation(tree()).fields());
    }

    /**
     * Returns a copy of this Kubernetes object with only the user-controlled fields, for comparing a backup with the
     * live object.
     */
    ApiObject normalizeForComparison(boolean includeStatus) {
        var content = prepareForCreation().fields;
        if (!includeStatus) {
            content.remove("status");
        }
        var metadata = content.withObjectProperty("metadata");
        metadata.remove("finalizers");
        metadata.removeIf(value -> value.isObject() && value.isEmpty());
        if (isType("Endpoints")) {
            // An Endpoints port that is decoded from etcd has an empty name, whereas the API server omits the field.
            content.findParents("port")
                    .forEach(port -> ((ObjectNode) port)
                            .removeIf(value -> value.asString("-").isEmpty()));
        }
        return new ApiObject(content);
    }

    /** Returns the paths of the fields of this Kubernetes object that are missing or different in another object. */
    List<String> findMissingOrDifferentFields(ApiObject other) {
        var paths = new ArrayList<String>();
        collectDifferences(fields, other.fields, "", paths);
        // Ignore apiVersion, because the API server may return an object in a different API version than the one stored
        // in etcd.
        paths.remove("apiVersion");
        return paths;
    }

    boolean hasSameFields(ApiObject other) {
        return findMissingOrDifferentFields(other).isEmpty()
                && other.findMissingOrDifferentFields(this).isEmpty();
    }

    private static void collectDifferences(JsonNode expected, JsonNode actual, String path, List<String> paths) {
        if (expected.isObject() && actual.isObject()) {
            expected.forEachEntry((name, value) ->
                    collectDifferences(value, actual.path(name), path.isEmpty() ? name : path + "." + name, paths));
        } else if (expected.isArray() && actual.isArray() && expected.size() == actual.size()) {
            for (int index = 0; index < expected.size(); index++) {
                collectDifferences(expected.path(index), actual.path(index), path + "[" + index + "]", paths);
            }
        } else if (!isSameValue(expected, actual)) {
            paths.add(path);
        }
    }

    /** Compares two JSON values. Numbers are compared numerically, and a null field equals a missing field. */
    private static boolean isSameValue(JsonNode expected, JsonNode actual) {
        if (expected.isNumber() && actual.isNumber()) {
            return expected.decimalValue().compareTo(actual.decimalValue()) == 0;
        }
        return expected.equals(actual) || (expected.isNull() && actual.isMissingNode());
    }

    @Override
    public String toString() {
        return type() + " " + (namespace().isEmpty() ? "" : namespace() + "/") + name();
    }
}
