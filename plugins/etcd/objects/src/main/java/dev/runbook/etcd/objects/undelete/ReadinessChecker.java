package dev.runbook.etcd.objects.undelete;

import dev.runbook.etcd.core.objects.UnstructuredObject;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;

/** Determines from the status of a live Kubernetes object whether the object is ready. */
final class ReadinessChecker {
    private static final Set<String> REPORTING_TYPES = Set.of(
            "CustomResourceDefinition.apiextensions.k8s.io",
            "DaemonSet.apps",
            "Deployment.apps",
            ApiObject.CLAIM,
            "ResourceQuota",
            "StatefulSet.apps");

    private ReadinessChecker() {}

    /** Returns whether the object's kind reports readiness, so that the object must be polled. */
    static boolean hasReadinessStatus(ApiObject object) {
        return REPORTING_TYPES.contains(object.type());
    }

    /**
     * Returns the reason why a Kubernetes object is not ready. Returns empty if the object is ready or its kind does
     * not report readiness.
     */
    static Optional<String> findNotReadyReason(ApiObject live) {
        return switch (live.type()) {
            case "CustomResourceDefinition.apiextensions.k8s.io" ->
                toNotReadyReason(
                        UnstructuredObject.listTrueConditions(live.fields()).stream()
                                .anyMatch(condition ->
                                        condition.path("type").asString("").equals("Established")),
                        "the CustomResourceDefinition does not have the Established condition yet");
            // A ResourceQuota takes effect only after kube-controller-manager has copied its limits from the spec to
            // the status.
            case "ResourceQuota" ->
                toNotReadyReason(
                        live.fields().at("/status/hard").size()
                                == live.fields().at("/spec/hard").size(),
                        "the ResourceQuota is not enforced yet");
            case ApiObject.CLAIM ->
                toNotReadyReason(
                        live.getText("/spec/volumeName").isEmpty()
                                || live.getText("/status/phase").equals("Bound"),
                        "the PersistentVolumeClaim is not bound");
            case "Deployment.apps", "StatefulSet.apps" ->
                checkPodAvailability(live, "/status/availableReplicas", "/spec/replicas");
            case "DaemonSet.apps" ->
                checkPodAvailability(live, "/status/numberAvailable", "/status/desiredNumberScheduled");
            default -> Optional.empty();
        };
    }

    /**
     * Returns the reason that a controller gives for an object that is not ready. A Deployment has a condition for pods
     * that cannot be created. The other kinds report such problems only in Events.
     */
    static Optional<String> findCause(ApiObject live, ApiClient client) {
        for (var condition : UnstructuredObject.listTrueConditions(live.fields())) {
            if (condition.path("type").asString("").equals("ReplicaFailure")) {
                return Optional.of(condition.path("message").asString(""));
            }
        }
        if (live.namespace().isEmpty()) {
            return Optional.empty();
        }
        try {
            return client.listWarningEvents(live).stream()
                    .max(Comparator.comparing(
                            event -> event.path("lastTimestamp").asString("")))
                    .map(event -> "last warning: " + event.path("message").asString(""));
        } catch (ApiException e) {
            return Optional.of("its Events cannot be read: " + e.describe());
        }
    }

    private static Optional<String> checkPodAvailability(
            ApiObject workload, String availablePointer, String desiredPointer) {
        var fields = workload.fields();
        if (fields.at("/status/observedGeneration").asLong(0)
                < fields.at("/metadata/generation").asLong(0)) {
            return Optional.of("the Kubernetes controller has not processed the object yet");
        }
        int available = fields.at(availablePointer).asInt(0);
        int desired = fields.at(desiredPointer).asInt(0);
        if (workload.isType("Deployment.apps")
                && fields.at("/status/replicas").asInt(0)
                        > fields.at("/status/updatedReplicas").asInt(0)) {
            return toNotReadyReason(
                    fields.at("/spec/paused").asBoolean(false), "the Deployment's rollout has not finished");
        }
        return toNotReadyReason(available >= desired, "only " + available + " of " + desired + " pods are available");
    }

    private static Optional<String> toNotReadyReason(boolean condition, String obstacle) {
        return condition ? Optional.empty() : Optional.of(obstacle);
    }
}
