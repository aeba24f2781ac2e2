package dev.runbook.etcd.core.objects;

import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Changes a stored object so that an API server accepts it as a new object, and so that Jobs do not run twice. Both
 * {@code undelete} and {@code snapshot extract} use these rules. docs/reference/undelete.md lists the changes and their
 * reasons.
 */
public final class RecreationRules {
    /**
     * The metadata fields to remove before an object is recreated. Owner references are removed because a recreated
     * owner has a new UID, and the garbage collector deletes objects whose owner is unknown.
     */
    private static final Set<String> SET_BY_SERVER = Set.of(
            "uid",
            "resourceVersion",
            "creationTimestamp",
            "generation",
            "managedFields",
            "ownerReferences",
            "selfLink",
            "deletionTimestamp",
            "deletionGracePeriodSeconds");

    private static final Set<String> JOB_LABELS =
            Set.of("controller-uid", "job-name", "batch.kubernetes.io/controller-uid", "batch.kubernetes.io/job-name");

    private static final String TOKEN_SECRET_TYPE = "kubernetes.io/service-account-token";

    private RecreationRules() {}

    /** Returns a copy of a stored object that an API server accepts as new. Only custom resources keep their status. */
    public static UnstructuredObject prepareObjectForRecreation(UnstructuredObject stored) {
        var fields = stored.fields().deepCopy();
        if (!stored.isCustomResource()) {
            fields.remove("status");
        }
        if (fields.get("metadata") instanceof ObjectNode metadata) {
            metadata.remove(SET_BY_SERVER);
        }
        switch (stored.type()) {
            case "Service" -> stripServiceAddresses(fields);
            case "PersistentVolumeClaim" ->
                removeAnnotations(fields, "pv.kubernetes.io/bind-completed", "pv.kubernetes.io/bound-by-controller");
            // If the volume kept the UID of a deleted claim, Kubernetes would release the volume and delete its disk.
            case "PersistentVolume" -> removeFields(fields.at("/spec/claimRef"), "uid", "resourceVersion");
            case "Pod" -> stripAssignedPodFields(fields);
            case "Secret" -> stripServiceAccountToken(fields);
            case "Deployment.apps" -> removeAnnotations(fields, "deployment.kubernetes.io/revision");
            case "DaemonSet.apps" -> removeAnnotations(fields, "deprecated.daemonset.template.generation");
            case "Job.batch" -> {
                stripJobSelector(fields);
                if (fields.get("spec") instanceof ObjectNode spec) {
                    spec.put("suspend", true);
                }
            }
            default -> {
                // Objects of all other Kubernetes kinds can be recreated without further changes.
            }
        }
        return new UnstructuredObject(fields, stored.undecoded());
    }

    /** Describes the side effects of recreating a Kubernetes object that the user must know about. */
    public static List<String> describeConsequences(UnstructuredObject stored) {
        var fields = stored.fields();
        return switch (stored.type()) {
            case "Job.batch" ->
                stored.isFinishedJob()
                        ? List.of("the Job had already finished, so it is restored as suspended and does not run again")
                        : List.of(("the Job is restored as suspended, because it may have finished after the backup; to"
                                        + " run it from the start, use `kubectl patch job -n %s %s -p"
                                        + " '{\"spec\":{\"suspend\":false}}'`")
                                .formatted(
                                        fields.at("/metadata/namespace").asString(""),
                                        fields.at("/metadata/name").asString("")));
            case "Pod" ->
                fields.at("/spec/restartPolicy").asString("").matches("Never|OnFailure")
                        ? List.of("the Pod is recreated, so its containers run again from the beginning")
                        : List.of();
            case "Secret" ->
                isServiceAccountToken(fields)
                        ? List.of(
                                "the Secret gets a new token; replace all copies of the old token outside the cluster")
                        : List.of();
            case "CertificateSigningRequest.certificates.k8s.io" -> describeLostDecision(stored);
            case "Service", "Ingress.networking.k8s.io" ->
                fields.at("/status/loadBalancer/ingress").isEmpty()
                        ? List.of()
                        : List.of(
                                "the load balancer may get a new address; check the DNS records that name the old one");
            case "ResourceClaim.resource.k8s.io" ->
                fields.at("/status/allocation").isEmpty()
                        ? List.of()
                        : List.of("the claim has no devices until a new pod uses it, and may then get other devices");
            default -> List.of();
        };
    }

    /** The decision is not restored, because the API server records whoever recreates the request as its requester. */
    private static List<String> describeLostDecision(UnstructuredObject request) {
        var decisions = request.fields().at("/status/conditions").findValuesAsString("type");
        var name = request.metadata().path("name").asString("");
        if (decisions.contains("Denied")) {
            return List.of("the request loses its denial, and names you as its requester; deny it again with"
                    + " `kubectl certificate deny " + name + "`");
        }
        if (decisions.contains("Approved")) {
            return List.of("the request loses its approval and its certificate, and names you as its requester; to get"
                    + " a new certificate, run `kubectl certificate approve " + name + "`");
        }
        return List.of();
    }

    /** Returns whether a Secret holds a token that Kubernetes generates for a ServiceAccount. */
    public static boolean isServiceAccountToken(ObjectNode secret) {
        return secret.path("type").asString("").equals(TOKEN_SECRET_TYPE);
    }

    /**
     * Removes a Service's cluster IP, which another Service may now be using. A headless Service (None) stays headless.
     */
    private static void stripServiceAddresses(ObjectNode fields) {
        JsonNode spec = fields.path("spec");
        if (!spec.path("clusterIP").asString("").equals("None")) {
            removeFields(spec, "clusterIP", "clusterIPs");
        }
        removeFields(spec, "healthCheckNodePort");
    }

    /** Removes a service account token, which is bound to the account's old UID. Kubernetes then issues a new one. */
    private static void stripServiceAccountToken(ObjectNode fields) {
        if (isServiceAccountToken(fields)) {
            removeAnnotations(fields, "kubernetes.io/service-account.uid");
            fields.remove("data");
        }
    }

    /**
     * Removes a Job's generated selector. The selector contains the old UID, so the API server would reject it for a
     * new Job.
     */
    private static void stripJobSelector(ObjectNode fields) {
        JsonNode spec = fields.path("spec");
        if (!spec.path("manualSelector").asBoolean(false)) {
            removeFields(spec, "selector");
            for (JsonNode labelled : new JsonNode[] {fields, spec.path("template")}) {
                if (labelled.path("metadata").path("labels") instanceof ObjectNode labels) {
                    labels.remove(JOB_LABELS);
                }
            }
        }
    }

    /** Removes what Kubernetes adds to a Pod, and refuses in a new Pod if it is outdated or would be added twice. */
    private static void stripAssignedPodFields(JsonNode pod) {
        removeFields(pod.path("spec"), "nodeName", "ephemeralContainers", "priority", "preemptionPolicy", "overhead");
        removeMergedExpressions(pod, "matchLabelKeys", "In");
        removeMergedExpressions(pod, "mismatchLabelKeys", "NotIn");
    }

    /** The API server turns each label key of an affinity term or a spread constraint into an expression of its selector. */
    private static void removeMergedExpressions(JsonNode pod, String field, String operator) {
        for (var term : pod.path("spec").findParents(field)) {
            if (term.at("/labelSelector/matchExpressions") instanceof ArrayNode expressions) {
                for (var key : term.path(field)) {
                    var merged =
                            expressions.objectNode().put("operator", operator).set("key", key);
                    merged.putArray("values").add(pod.at("/metadata/labels").path(key.asString("")));
                    expressions.removeIf(merged::equals);
                }
            }
        }
    }

    private static void removeAnnotations(ObjectNode fields, String... names) {
        removeFields(fields.path("metadata").path("annotations"), names);
    }

    private static void removeFields(JsonNode node, String... names) {
        if (node instanceof ObjectNode object) {
            object.remove(Set.of(names));
        }
    }
}
