package dev.runbook.etcd.objects.undelete;

import dev.runbook.api.model.CommandText;
import dev.runbook.etcd.core.objects.UnstructuredObject;
import dev.runbook.etcd.objects.history.HelmRecord;
import dev.runbook.etcd.objects.undelete.PlannedObject.Action;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Completes a plan with what only the live cluster shows: endangered volumes, refused writes, invalid tokens and stuck Helm releases. */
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
        var restored = checked.stream()
                .filter(each -> each.action() == Action.CREATE)
                .map(each -> each.object().id())
                .collect(Collectors.toSet());
        return checked.stream()
                .map(each -> noteInvalidTokens(each, client, podsByNamespace))
                // The records in a copy name the original namespace, so Helm must not be run on them.
                .map(each -> options.targetNamespace().isEmpty() ? noteStuckRelease(each, client, restored) : each)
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
        var obstacles = UnstructuredObject.listTrueConditions(namespace.fields()).stream()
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

    /** Helm refuses to upgrade a release whose newest record is pending or uninstalled. */
    private static PlannedObject noteStuckRelease(PlannedObject planned, ApiClient client, Set<ApiObject.Id> restored) {
        var object = planned.object();
        var record = HelmRecord.of(object.fields()).orElse(null);
        if (record == null
                || record.status() == HelmRecord.Status.FINISHED
                || !planned.action().changesCluster()
                || planned.action() == Action.DELETE) {
            return planned;
        }
        // An unfinished upgrade goes back to the revision before it. In the other cases, the objects are this
        // revision's.
        boolean hasPredecessor = record.status() == HelmRecord.Status.PENDING_UPGRADE;
        var command = List.of(
                "helm",
                "rollback",
                record.release().name(),
                Long.toString(hasPredecessor ? record.number() - 1 : record.number()),
                "-n",
                object.namespace());
        var note = "the release is " + object.getText("/metadata/labels/status")
                + ", so Helm refuses an upgrade until you run `" + CommandText.formatCommandLine(command) + "`";
        var successor = ApiObject.identify("v1", object.kind(), object.namespace(), record.getSuccessorName());
        try {
            return restored.contains(successor.id()) || client.get(successor).isPresent()
                    ? planned
                    : planned.withNote(note);
        } catch (ApiException e) {
            return planned.withNote("unless it has a later revision, " + note);
        }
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
