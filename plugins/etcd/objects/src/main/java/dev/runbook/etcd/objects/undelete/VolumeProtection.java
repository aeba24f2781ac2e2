package dev.runbook.etcd.objects.undelete;

import dev.runbook.etcd.core.objects.RestoreStage;
import dev.runbook.etcd.objects.undelete.PlannedObject.Action;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Keeps the data of the volumes whose claims are about to go. A deletion that has begun cannot be cancelled, and
 * Kubernetes deletes the disk of a released volume unless its reclaim policy is Retain (kubernetes#85465).
 */
final class VolumeProtection {
    private final ApiClient client;
    private final List<PlannedObject> planned;

    /** The live objects that are being deleted or that the plan deletes, by UID. */
    private final Map<String, ApiObject> departing = new HashMap<>();

    VolumeProtection(ApiClient client, List<PlannedObject> planned) {
        this.client = client;
        this.planned = planned;
        for (var each : planned) {
            if (isDeparting(each)) {
                each.live().ifPresent(live -> departing.put(live.uid(), live));
            }
        }
    }

    private static boolean isDeparting(PlannedObject planned) {
        return planned.isBlockedByDeletion() || planned.action() == Action.DELETE;
    }

    /**
     * A plan with the protection of its volumes.
     *
     * @param areVolumesSafe whether the volumes could be checked, and none of them is endangered
     */
    record ProtectedPlan(List<PlannedObject> objects, boolean areVolumesSafe) {}

    /** Returns the plan, preceded by a change of the reclaim policy for each endangered volume. */
    ProtectedPlan addToPlan() {
        if (departing.isEmpty()) {
            return new ProtectedPlan(planned, true);
        }
        try {
            var volumes = findEndangeredVolumes();
            for (var each : planned) {
                // The user has asked for the deletion of this volume itself.
                if (each.action() == Action.DELETE && each.object().isType(ApiObject.VOLUME)) {
                    volumes.remove(each.object().name());
                }
            }
            var result = new ArrayList<PlannedObject>();
            for (var volume : volumes.values()) {
                result.add(new PlannedObject(
                        volume,
                        Optional.of(volume),
                        Action.RETAIN_VOLUME,
                        RestoreStage.DEFINITIONS,
                        "sets the reclaim policy to Retain, so that the data outlives the claim "
                                + volume.getText("/spec/claimRef/namespace") + "/"
                                + volume.getText("/spec/claimRef/name"),
                        List.of(),
                        false));
            }
            for (var each : planned) {
                var object = each.object();
                if (each.isBlockedByDeletion() && object.isType(ApiObject.CLAIM)) {
                    result.add(each.block(describeHeldClaim(each.live().orElseThrow(), volumes.keySet())));
                } else if (each.action() != Action.KEEP
                        || !object.isType(ApiObject.VOLUME)
                        || !volumes.containsKey(object.name())) {
                    result.add(each);
                }
            }
            return new ProtectedPlan(result, volumes.isEmpty());
        } catch (ApiException e) {
            var note =
                    "before this object is gone, set the reclaim policy of any volume that depends on it to Retain, or the data is deleted. The volumes cannot be checked: "
                            + e.describe();
            var noted = planned.stream()
                    .map(each -> isDeparting(each) ? each.withNote(note) : each)
                    .toList();
            return new ProtectedPlan(noted, false);
        }
    }

    private Map<String, ApiObject> findEndangeredVolumes() throws ApiException {
        var claims = findDepartingClaims();
        // The claims of such a namespace may be gone already, while their volumes still wait for the provisioner.
        var namespaces = new HashSet<String>();
        for (var object : departing.values()) {
            if (object.isType("Namespace")) {
                namespaces.add(object.name());
            }
        }
        var volumes = new TreeMap<String, ApiObject>();
        for (var volume : client.list("v1", ApiObject.VOLUME, "")) {
            var claim = volume.getText("/spec/claimRef/uid");
            if (!ClusterComparison.hasRetainReclaimPolicy(volume)
                    && !claim.isEmpty()
                    && (claims.contains(claim)
                            || namespaces.contains(volume.getText("/spec/claimRef/namespace"))
                            || departing.containsKey(volume.uid()))) {
                volumes.put(volume.name(), volume);
            }
        }
        return volumes;
    }

    /** Returns the UIDs of the claims that go by themselves or with a direct owner. */
    private Set<String> findDepartingClaims() throws ApiException {
        var namespaces = new HashSet<String>();
        for (var object : departing.values()) {
            if (!object.namespace().isEmpty()) {
                namespaces.add(object.namespace());
            }
        }
        var uids = new HashSet<String>();
        for (var namespace : namespaces) {
            for (var claim : client.list("v1", ApiObject.CLAIM, namespace)) {
                if (departing.containsKey(claim.uid())
                        || claim.ownerReferences().stream()
                                .anyMatch(owner ->
                                        departing.containsKey(owner.path("uid").asString("")))) {
                    uids.add(claim.uid());
                }
            }
        }
        return uids;
    }

    private String describeHeldClaim(ApiObject claim, Set<String> endangeredVolumes) throws ApiException {
        var pods = new ArrayList<String>();
        for (var pod : client.list("v1", "Pod", claim.namespace())) {
            if (pod.fields().at("/spec/volumes").findValuesAsString("claimName").contains(claim.name())) {
                pods.add(pod.toString());
            }
        }
        var text = new StringBuilder("the claim is being deleted, and is held by ");
        text.append(
                pods.isEmpty()
                        ? "the finalizers " + claim.fields().at("/metadata/finalizers")
                        : String.join(", ", pods));
        var volume = claim.getText("/spec/volumeName");
        if (endangeredVolumes.contains(volume)) {
            text.append(". First check that this command has set the volume ")
                    .append(volume)
                    .append(" to Retain, or the next step deletes its data");
        }
        if (!pods.isEmpty()) {
            text.append(". Scale the workload to zero, or delete a pod that has no workload");
        }
        return text.append(". Run this command again when the claim is gone").toString();
    }
}
