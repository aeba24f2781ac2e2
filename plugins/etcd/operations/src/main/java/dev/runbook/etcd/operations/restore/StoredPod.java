package dev.runbook.etcd.operations.restore;

import dev.runbook.api.model.CommandText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * A pod in etcd.
 *
 * @param fields the object, or empty if it is encrypted or corrupt
 */
record StoredPod(String key, long createRevision, Optional<JsonNode> fields) {
    private String name() {
        return key.substring(key.lastIndexOf('/') + 1);
    }

    private String namespace() {
        int end = key.lastIndexOf('/');
        return key.substring(key.lastIndexOf('/', end - 1) + 1, end);
    }

    String qualifiedName() {
        return namespace() + "/" + name();
    }

    private JsonNode at(String pointer) {
        return fields.orElse(MissingNode.getInstance()).at(pointer);
    }

    /** Returns a text that stays the same for as long as one kubelet runs this instance of the pod. */
    String identify() {
        return createRevision + "/" + at("/metadata/uid").asString("") + "/"
                + at("/spec/nodeName").asString("");
    }

    /** A pod that is being deleted still runs. */
    boolean mayBeRunning() {
        return fields.isEmpty()
                || (!at("/spec/nodeName").asString("").isEmpty()
                        && !at("/status/phase").asString("").matches("Succeeded|Failed"));
    }

    /** Returns the claims in the form {@code namespace/claim}. */
    List<String> listWritableClaims() {
        var claims = new ArrayList<String>();
        for (var volume : at("/spec/volumes")) {
            var claim = volume.path("persistentVolumeClaim");
            if (volume.has("ephemeral")) {
                claims.add(qualifiedName() + "-" + volume.path("name").asString(""));
            } else if (claim.isObject() && !claim.path("readOnly").asBoolean(false)) {
                claims.add(namespace() + "/" + claim.path("claimName").asString(""));
            }
        }
        return claims;
    }

    String describe() {
        return qualifiedName() + (fields.isEmpty() ? " (encrypted, so its volumes are unknown)" : "");
    }

    /** Returns the command that stops the pod, and keeps a built-in controller from replacing it. */
    String formatStopCommand() {
        var owner = at("/metadata/ownerReferences")
                .valueStream()
                .filter(reference -> reference.path("controller").asBoolean(false))
                .findFirst()
                .orElse(MissingNode.getInstance());
        var name = owner.path("name").asString("");
        var hash = "-" + at("/metadata/labels/pod-template-hash").asString("");
        return switch (owner.path("apiVersion").asString("") + " "
                + owner.path("kind").asString("")) {
            case "apps/v1 StatefulSet" -> formatScale("statefulset/" + name);
            case "apps/v1 ReplicaSet" ->
                formatScale(
                        name.endsWith(hash)
                                ? "deployment/" + name.substring(0, name.length() - hash.length())
                                : "replicaset/" + name);
            case "v1 ReplicationController" -> formatScale("replicationcontroller/" + name);
            case "batch/v1 Job" -> formatKubectl("patch", "job/" + name, "-p", "{\"spec\":{\"suspend\":true}}");
            case "apps/v1 DaemonSet" ->
                formatKubectl(
                        "patch",
                        "daemonset/" + name,
                        "-p",
                        "{\"spec\":{\"template\":{\"spec\":{\"nodeSelector\":{\"stopped-for\":\"restore\"}}}}}");
            default -> formatKubectl("delete", "pod/" + name(), "--wait=false");
        };
    }

    String formatWaitCommand() {
        return formatKubectl("wait", "--for=delete", "pod/" + name(), "--timeout=10m");
    }

    private String formatScale(String workload) {
        return formatKubectl("scale", workload, "--replicas=0");
    }

    private String formatKubectl(String... arguments) {
        var words = new ArrayList<>(List.of("kubectl", "-n", namespace()));
        words.addAll(List.of(arguments));
        return CommandText.formatCommandLine(words);
    }
}
