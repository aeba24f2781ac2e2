package dev.runbook.etcd.objects.undelete;

import dev.runbook.etcd.objects.undelete.PlannedObject.Action;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Completes a plan with what only the live cluster shows: endangered volumes, refused writes and invalid tokens. */
final class PlanReview {
    private PlanReview() {}

    /**
     * Returns the reviewed objects in execution order. Changes nothing.
     *
     * @throws UndeleteException if a namespace is still being deleted, and none of its volumes needs protection
     */
    static List<PlannedObject> review(List<PlannedObject> planned, ApiClient client, UndeleteOptions options)
            throws UndeleteException, InterruptedException {
        var protection = new VolumeProtection(client, planned).addToPlan();
        var objects = protection.objects();
        for (var each : objects) {
            if (each.isBlockedByDeletion() && each.object().isType("Namespace")) {
                // The error advises the removal of finalizers, which deletes the data of an unprotected volume.
                if (protection.areVolumesSafe()) {
                    throw createNamespaceTerminatingError(each.live().orElseThrow());
                }
                return planOnlyProtection(objects, each);
            }
        }
        // A dry run sends the objects, and another cluster may receive Secrets only after the confirmation.
        var checked = options.allowOtherCluster() ? objects : new DryRun(client, objects, options).checkWrites();
        var podsByNamespace = new HashMap<String, List<ApiObject>>();
        return checked.stream()
                .map(each -> noteInvalidTokens(each, client, podsByNamespace))
                .toList();
    }

    private static List<PlannedObject> planOnlyProtection(List<PlannedObject> objects, PlannedObject namespace) {
        var plan = new ArrayList<>(objects);
        plan.removeIf(each -> each.action() != Action.RETAIN_VOLUME);
        plan.add(
                namespace.block(
                        "the namespace is still being deleted, which deletes the data of its volumes. Run this command again when the volumes have the reclaim policy Retain"));
        return plan;
    }

    private static UndeleteException createNamespaceTerminatingError(ApiObject namespace) {
        var obstacles = namespace
                .fields()
                .at("/status/conditions")
                .valueStream()
                .filter(condition -> condition.path("status").asString("").equals("True"))
                .map(condition -> condition.path("message").asString(""))
                .toList();
        return obstacles.isEmpty()
                ? new UndeleteException(
                        namespace + " is still being deleted", "run this command again when the namespace is gone")
                : new UndeleteException(
                        namespace + " is still being deleted: " + String.join(". ", obstacles),
                        "run this command again when the namespace is gone. If the operator that handles a finalizer"
                                + " was also deleted, the deletion cannot finish. In that case, reinstall the operator"
                                + " in a different namespace, or remove the finalizer from the remaining objects");
    }

    /** A token names the UID of its ServiceAccount, and the kubelet replaces the token only shortly before it expires. */
    private static PlannedObject noteInvalidTokens(
            PlannedObject planned, ApiClient client, Map<String, List<ApiObject>> podsByNamespace) {
        var account = planned.object();
        boolean hasNewUid = planned.action() == Action.CREATE
                || planned.live()
                        .filter(live -> !live.uid().equals(account.uid()))
                        .isPresent();
        if (!account.isType("ServiceAccount") || !hasNewUid) {
            return planned;
        }
        var recreated = planned.live().map(live -> live.getText("/metadata/creationTimestamp"));
        var names = new ArrayList<String>();
        try {
            var pods = podsByNamespace.get(account.namespace());
            if (pods == null) {
                // The plan is sorted by namespace, so the heap needs to hold only one list.
                podsByNamespace.clear();
                pods = client.list("v1", "Pod", account.namespace());
                podsByNamespace.put(account.namespace(), pods);
            }
            for (var pod : pods) {
                if (pod.getText("/spec/serviceAccountName").equals(account.name())
                        && !pod.getText("/spec/nodeName").isEmpty()
                        && !pod.getText("/status/phase").matches("Succeeded|Failed")
                        && !pod.isBeingDeleted()
                        && !pod.fields()
                                .at("/spec/volumes")
                                .findValues("serviceAccountToken")
                                .isEmpty()
                        && (recreated.isEmpty()
                                || pod.getText("/metadata/creationTimestamp").compareTo(recreated.get()) < 0)) {
                    names.add(pod.namespace() + "/" + pod.name());
                }
            }
        } catch (ApiException e) {
            return planned.withNote(
                    "restart any pod that has a token of the deleted ServiceAccount. The pods cannot be listed: "
                            + e.describe());
        }
        return names.isEmpty()
                ? planned
                : planned.withNote(
                        "the API server rejects the tokens of the deleted ServiceAccount, so restart these pods: "
                                + String.join(", ", names));
    }
}
