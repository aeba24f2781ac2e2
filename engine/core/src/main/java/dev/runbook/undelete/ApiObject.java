package dev.runbook.undelete;

import dev.runbook.etcd.objects.ObjectExtraction;
import dev.runbook.etcd.objects.ObjectTree;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** An object as an API server shows it. {@link #toString} names it, and shows no value. */
public record ApiObject(ObjectNode fields) {
    static final String DEFINITION = "CustomResourceDefinition";

    String text(String pointer) {
        return fields.at(pointer).asString("");
    }

    String kind() {
        return text("/kind");
    }

    String name() {
        return text("/metadata/name");
    }

    String namespace() {
        return text("/metadata/namespace");
    }

    String uid() {
        return text("/metadata/uid");
    }

    /** Kind and group, such as {@code Deployment.apps}, and {@code Secret} for the group without a name. */
    String type() {
        var version = text("/apiVersion");
        return kind() + (version.contains("/") ? "." + version.substring(0, version.indexOf('/')) : "");
    }

    boolean isDefinition() {
        return type().equals(DEFINITION + ".apiextensions.k8s.io");
    }

    /** Whether other objects exist only with it. */
    boolean hasOthers() {
        return isDefinition() || type().equals("Namespace");
    }

    /** Of a definition: the type of its objects. */
    String defined() {
        return text("/spec/names/kind") + "." + text("/spec/group");
    }

    /** As Kubernetes makes it in every new namespace. */
    boolean isEmptyDefaultAccount() {
        return type().equals("ServiceAccount") && name().equals("default") && fresh().equals(bare());
    }

    boolean isBeingDeleted() {
        return !text("/metadata/deletionTimestamp").isEmpty();
    }

    /** No more than tells it from others. */
    ApiObject bare() {
        var bare = fields.deepCopy().retain("apiVersion", "kind", "metadata");
        bare.withObjectProperty("metadata").retain("name", "namespace");
        return new ApiObject(bare);
    }

    /** Without what an API server sets. */
    ApiObject fresh() {
        var tree = new ObjectTree(fields.deepCopy(), List.of());
        ObjectExtraction.strip(tree);
        return new ApiObject(tree.fields());
    }

    @Override
    public String toString() {
        return type() + " " + (namespace().isEmpty() ? "" : namespace() + "/") + name();
    }
}
