package dev.runbook.undelete;

import java.util.List;
import dev.runbook.etcd.objects.ObjectExtraction;
import tools.jackson.databind.node.ObjectNode;
import dev.runbook.etcd.objects.ObjectTree;
/** An object as an API server shows it. {@link #toString} names it, and shows no value. */
public record ApiObject(ObjectNode fields) {
    static final String DEFINITION = "CustomResourceDefinition";

    String text(String pointer) { return fields.at(pointer).asString(""); }

    String kind() { return text("/kind"); }

    String name() { return text("/metadata/name"); }

    String namespace() { return text("/metadata/namespace"); }

    String uid() { return text("/metadata/uid"); }

    /** Kind and group, such as {@code Deployment.apps}, and {@code Secret} for the group without a name. */
    String type() {
        var version = text("/apiVersion");
        return kind() + (version.contains("/") ? "." + version.substring(0, version.indexOf('/')) : "");
    }

    boolean isDefinition() { return type().equals(DEFINITION + ".apiextensions.k8s.io"); }

    /** Whether other objects exist only with it. */
boolean hasOthers() { return isDefinition() || type().equals("Namespace"); }

boolean defines(ApiObject other) { return isDefinition() && other.type().equals(text("/spec/names/kind") + "." + text("/spec/group")); }

    boolean isBeingDeleted() { return !text("/metadata/deletionTimestamp").isEmpty(); }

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
    public String toString() { return type() + " " + (namespace().isEmpty() ? "" : namespace() + "/") + name(); }
}
