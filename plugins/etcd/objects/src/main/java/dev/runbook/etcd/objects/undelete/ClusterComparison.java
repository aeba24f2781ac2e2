package dev.runbook.etcd.objects.undelete;

import dev.runbook.etcd.core.objects.RecreationRules;
import dev.runbook.etcd.core.objects.RestoreStage;
import dev.runbook.etcd.objects.undelete.PlannedObject.Action;
import dev.runbook.etcd.objects.undelete.RelatedObjects.BackupObject;
import dev.runbook.etcd.objects.undelete.RelatedObjects.SelectionReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/** Compares the Kubernetes objects in a backup with the live cluster, and decides which ones to restore. */
final class ClusterComparison {
    /**
     * The kinds of Kubernetes objects that are never overwritten. Their fields are mostly immutable and are valid for
     * only one instance of the object.
     */
    private static final Set<String> NOT_OVERWRITTEN = Set.of("Job.batch", "Pod", ApiObject.CLAIM, ApiObject.VOLUME);

    private final ObjectSource source;
    private final ApiClient client;
    private final UndeleteOptions options;
    private final Optional<NamespaceCopyMapper> copy;
    private final Map<ApiObject.Id, BackupObject> objects = new LinkedHashMap<>();
    private final Map<String, ApiObject> definitionsByType = new HashMap<>();
    private final Map<String, BackupObject> claimsByVolume = new HashMap<>();
    private final Set<String> uids = new HashSet<>();
    private final TransientObjectFilter skippable = new TransientObjectFilter();
    private final ApiClient.LiveObjects live;

    private record RestoreDecision(Action action, String reason) {}

    private ClusterComparison(
            RelatedObjects related, ApiClient client, UndeleteOptions options, Optional<NamespaceCopyMapper> copy)
            throws InterruptedException {
        var backup = related.objects();
        this.source = related.source();
        this.client = client;
        this.options = options;
        this.copy = copy;
        for (var each : backup) {
            var object = each.object();
            objects.put(object.id(), each);
            skippable.registerPossibleOwner(object.tree());
            if (each.origin() != SelectionReason.EXCLUDED) {
                uids.add(object.uid());
            }
            if (object.stage() == RestoreStage.DEFINITIONS) {
                definitionsByType.put(object.definedType(), object);
            } else if (object.isType(ApiObject.CLAIM)) {
                claimsByVolume.put(object.getText("/spec/volumeName"), each);
            }
        }
        // Do not fetch the objects that will not be restored, such as Events. In most namespaces, such objects
        // outnumber all others.
        live = client.getAll(backup.stream()
                .filter(each -> findReasonToSkipObject(each).isEmpty())
                .map(this::mapToTargetNamespace)
                .toList());
    }

    /** Returns the planned action for each Kubernetes object in the backup, in execution order. */
    static List<PlannedObject> compare(
            RelatedObjects related, ApiClient client, UndeleteOptions options, Optional<NamespaceCopyMapper> copy)
            throws ApiException, InterruptedException {
        client.clearDiscoveryCache();
        var comparison = new ClusterComparison(related, client, options, copy);
        var webhooks = comparison.findWebhooksOfMissingServices();
        var planned = new ArrayList<PlannedObject>();
        for (var each : related.objects()) {
            planned.add(comparison.planObjectRestore(each, webhooks));
        }
        return planned.stream()
                .sorted(Comparator.comparing(PlannedObject::stage)
                        .thenComparing(each -> each.object().toString()))
                .toList();
    }

    private ApiObject mapToTargetNamespace(BackupObject backup) {
        return copy.map(mapping -> mapping.moveToTargetNamespace(backup.object()))
                .orElse(backup.object());
    }

    private PlannedObject planObjectRestore(BackupObject backup, List<ApiObject> webhooks) throws ApiException {
        var object = mapToTargetNamespace(backup);
        var current = live.find(object);
        var decision = chooseRestoreAction(backup, object, current);
        boolean isCreated = decision.action() == Action.CREATE;
        var guard = webhooks.stream()
                .filter(webhook -> isCreated && mustWaitForWebhook(backup, webhook))
                .findFirst();
        var notes = new ArrayList<String>();
        if (isCreated) {
            notes.addAll(describeCreationSideEffects(backup, object));
            guard.ifPresent(webhook -> notes.add("the object is restored last, because " + webhook + " must admit it"));
        }
        if ((isCreated || decision.action() == Action.OVERWRITE)
                && !backup.unknownFields().isEmpty()) {
            notes.add("these fields are not restored, because runbook cannot decode them: "
                    + String.join(", ", backup.unknownFields()));
        }
        boolean restoresStatus = isCreated ? hasStatusToRestore(object) : lacksStatusSubresource(object);
        return new PlannedObject(
                object,
                current,
                decision.action(),
                guard.isPresent() ? RestoreStage.GUARDED : object.stage(),
                decision.reason(),
                notes,
                restoresStatus);
    }

    private RestoreDecision chooseRestoreAction(BackupObject backup, ApiObject object, Optional<ApiObject> current)
            throws ApiException {
        var omission = findReasonToSkipObject(backup);
        if (omission.isPresent()) {
            return omission.get();
        }
        if (backup.origin() == SelectionReason.EXCLUDED) {
            return new RestoreDecision(Action.SKIP, "excluded");
        }
        var failure = live.findFailure(object);
        if (failure.isPresent()) {
            boolean isOptional = backup.origin() == SelectionReason.DEPENDENCY
                    && failure.get().code() == 403;
            return new RestoreDecision(
                    isOptional ? Action.SKIP : Action.BLOCKED,
                    "cannot check whether the object exists: " + failure.get().describe());
        }
        var decision = current.isPresent()
                ? chooseActionForExistingObject(backup, object, current.get())
                : chooseActionForMissingObject(backup, object);
        boolean sendsContent = decision.action() == Action.CREATE || decision.action() == Action.OVERWRITE;
        if (sendsContent && !backup.unknownFields().isEmpty() && !options.dropUnknownFields()) {
            return new RestoreDecision(
                    Action.BLOCKED,
                    "the object has fields that this version of runbook does not know ("
                            + String.join(", ", backup.unknownFields())
                            + "); upgrade runbook, or pass --drop-unknown-fields to restore the other fields");
        }
        return decision;
    }

    private Optional<RestoreDecision> findReasonToSkipObject(BackupObject backup) {
        var object = backup.object();
        if (copy.isPresent() && !copy.get().includes(object)) {
            return Optional.of(new RestoreDecision(
                    Action.SKIP,
                    "the object is not copied to the new namespace, because it belongs only to the original"
                            + " namespace"));
        }
        if (options.includeAll() || backup.origin() == SelectionReason.TARGET) {
            return Optional.empty();
        }
        return skippable.findSkipReason(object.tree()).flatMap(reason -> {
            if (reason != TransientObjectFilter.SkipReason.FINISHED || !object.isType("Job.batch")) {
                return Optional.of(new RestoreDecision(Action.OMIT, reason.description()));
            }
            // Restore a finished Job if it belongs to a Helm release and has no TTL. Otherwise, the next `helm upgrade`
            // would create and run the Job again.
            return object.helmRelease().isEmpty()
                            || object.fields().path("spec").has("ttlSecondsAfterFinished")
                    ? Optional.of(new RestoreDecision(
                            Action.SKIP, "the Job has already finished; pass --all to restore it as a finished Job"))
                    : Optional.empty();
        });
    }

    private RestoreDecision chooseActionForMissingObject(BackupObject backup, ApiObject object) throws ApiException {
        if (object.isType(ApiObject.VOLUME) && backup.origin() != SelectionReason.TARGET) {
            if (!hasRetainReclaimPolicy(object)) {
                return new RestoreDecision(
                        Action.SKIP,
                        "the volume's reclaim policy is not Retain, so its data was probably deleted; if the disk"
                                + " still exists, undelete \"persistentvolume/"
                                + object.name() + "\"");
            }
            if (findLiveClaim(object)
                    .filter(claim -> isBoundToOtherVolume(claim, object.name()))
                    .isPresent()) {
                return new RestoreDecision(
                        Action.SKIP, "the claim that used this volume is now bound to another volume");
            }
        }
        var definition = definitionsByType.get(object.type());
        var resource = client.findResource(object);
        if (resource.isEmpty() && (definition == null || live.find(definition).isPresent())) {
            return new RestoreDecision(Action.BLOCKED, "the cluster's API server does not serve this kind of object");
        }
        if (resource.isPresent()
                && !resource.get().apiVersion().equals(object.apiVersion())
                && definition != null
                && definition.getText("/spec/conversion/strategy").equals("Webhook")) {
            return new RestoreDecision(
                    Action.BLOCKED,
                    "the object is stored as " + object.apiVersion()
                            + ", which the API server no longer serves, and runbook cannot convert it without the"
                            + " conversion webhook; set `served: true` for that version in "
                            + definition);
        }
        return new RestoreDecision(Action.CREATE, backup.relation());
    }

    private RestoreDecision chooseActionForExistingObject(BackupObject backup, ApiObject object, ApiObject current) {
        if (current.isBeingDeleted()) {

            return new RestoreDecision(
                    Action.BLOCKED,
                    "the object is still being deleted (finalizers: "
                            + current.fields().at("/metadata/finalizers")
                            + "); run this command again when the object is gone");
        }
        if (object.isType(ApiObject.VOLUME) && isBoundToDeletedClaim(current)) {
            return new RestoreDecision(
                    Action.RELEASE_VOLUME,
                    "the volume's claimRef is updated so that the restored claim can bind to the volume"
                            + (hasRetainReclaimPolicy(current)
                                    ? ""
                                    : ", and its reclaim policy is set to Retain. Check the data, because the deletion of the disk may have begun"));
        }
        var volume = object.getText("/spec/volumeName");
        if (object.isType(ApiObject.CLAIM) && !volume.isEmpty() && isBoundToOtherVolume(current, volume)) {
            return chooseActionForReboundClaim(current, volume);
        }
        if (current.isUnmodifiedDefaultServiceAccount() && !object.isUnmodifiedDefaultServiceAccount()) {
            return new RestoreDecision(
                    Action.OVERWRITE, "Kubernetes has recreated the ServiceAccount without its original settings");
        }
        boolean includeStatus = lacksStatusSubresource(object);
        var content = object.normalizeForComparison(includeStatus);
        var currentContent = current.normalizeForComparison(includeStatus);
        if (current.ownerReferences().isEmpty()
                && !current.uid().equals(object.uid())
                && object.ownerReferences().stream()
                        .anyMatch(owner ->
                                uids.contains(owner.path("uid").asString("")) && !isOwnerExcludedFromRestore(owner))
                && content.findMissingOrDifferentFields(currentContent).isEmpty()) {
            return new RestoreDecision(Action.LINK_OWNERS, "the object was recreated without its owner references");
        }
        if (backup.origin() == SelectionReason.DEPENDENCY
                || NOT_OVERWRITTEN.contains(object.type())
                || RecreationRules.isServiceAccountToken(object.fields())) {
            return new RestoreDecision(Action.KEEP, "already exists");
        }
        // Without an earlier version, a difference is a write made after the source was read, which must be kept.
        if (content.hasSameFields(currentContent)
                || (copy.isEmpty() && !source.hasEarlierVersion(backup.key()))
                || (!options.allowOtherCluster() && DryRun.isEquivalent(client, object, current, includeStatus))) {
            return new RestoreDecision(Action.KEEP, "already exists");
        }
        return options.overwrite()
                ? new RestoreDecision(Action.OVERWRITE, "the object in the cluster differs from the recovered version")
                : new RestoreDecision(
                        Action.KEEP_DIFFERENT,
                        "the object exists, but differs from the recovered version; pass --overwrite to revert it");
    }

    private boolean isOwnerExcludedFromRestore(JsonNode ownerReference) {
        return objects.values().stream()
                .anyMatch(each ->
                        each.object().uid().equals(ownerReference.path("uid").asString(""))
                                && findReasonToSkipObject(each).isPresent());
    }

    private RestoreDecision chooseActionForReboundClaim(ApiObject claim, String oldVolumeName) {
        var now = claim.getText("/spec/volumeName");
        var difference = "the PersistentVolumeClaim " + (now.isEmpty() ? "is unbound" : "is bound to the volume " + now)
                + ", but was bound to the volume " + oldVolumeName + " when the backup was taken";
        var oldVolume = findVolume(oldVolumeName);
        var current = oldVolume.flatMap(live::find);
        if (current.or(() -> oldVolume)
                .filter(volume -> hasRetainReclaimPolicy(volume) && isVolumeAvailableToClaim(volume, claim))
                .isEmpty()) {
            return new RestoreDecision(Action.KEEP, difference + "; the old volume is no longer available");
        }
        return new RestoreDecision(
                Action.BLOCKED,
                difference
                        + (current.isPresent()
                                ? ", and the old volume still exists"
                                : ", and the old volume's disk was retained")
                        + ". To return to the old data, first stop the workloads that use the claim and save any new"
                        + " data. Then delete the claim, and undelete the claim with --from set to this backup");
    }

    private static boolean isBoundToOtherVolume(ApiObject claim, String volume) {
        return !claim.getText("/spec/volumeName").equals(volume);
    }

    static boolean hasRetainReclaimPolicy(ApiObject volume) {
        return volume.getText("/spec/persistentVolumeReclaimPolicy").equals("Retain");
    }

    private static boolean isVolumeAvailableToClaim(ApiObject volume, ApiObject claim) {
        return !volume.fields().path("spec").has("claimRef")
                || (volume.getText("/spec/claimRef/namespace").equals(claim.namespace())
                        && volume.getText("/spec/claimRef/name").equals(claim.name()));
    }

    private Optional<ApiObject> findVolume(String name) {
        return Optional.ofNullable(objects.get(new ApiObject.Id(ApiObject.VOLUME, "", name)))
                .map(BackupObject::object);
    }

    private Optional<ApiObject> findLiveClaim(ApiObject volume) {
        return Optional.ofNullable(claimsByVolume.get(volume.name())).flatMap(claim -> live.find(claim.object()));
    }

    /**
     * Returns whether a PersistentVolume still refers to the UID of a deleted PersistentVolumeClaim that is
     * now being restored.
     */
    private boolean isBoundToDeletedClaim(ApiObject volume) {
        var claim = claimsByVolume.get(volume.name());
        var boundUid = volume.getText("/spec/claimRef/uid");
        return claim != null
                && claim.origin() != SelectionReason.EXCLUDED
                && live.findFailure(claim.object()).isEmpty()
                && !boundUid.isEmpty()
                && isVolumeAvailableToClaim(volume, claim.object())
                && findLiveClaim(volume)
                        .map(current ->
                                !current.uid().equals(boundUid) && !isBoundToOtherVolume(current, volume.name()))
                        .orElse(true);
    }

    private List<String> describeCreationSideEffects(BackupObject backup, ApiObject object) {
        var notes = new ArrayList<>(RecreationRules.describeConsequences(object.tree()));
        copy.ifPresent(mapping -> notes.addAll(mapping.describeDifferences(object)));
        if (object.isBeingDeleted()) {
            notes.add("the object was already being deleted when the backup was taken; an earlier backup may be more"
                    + " complete");
        }
        if (object.isType(ApiObject.CLAIM)
                && !object.getText("/spec/volumeName").isEmpty()) {
            notes.add(describeVolumeOfClaim(object));
        }
        if (object.isType(ApiObject.VOLUME) && options.allowOtherCluster()) {
            notes.add("the restored PersistentVolume refers to the same disk as the volume in the original cluster, and"
                    + " that cluster may still be using the disk");
        }
        if (backup.object().tree().isCustomResource()
                && hasStatusToRestore(object)
                && !lacksStatusSubresource(object)) {
            notes.add("the operator of this custom resource could treat it as new, because its status is restored only"
                    + " after it is created; stop the operator before you confirm the plan");
        }
        return notes;
    }

    private String describeVolumeOfClaim(ApiObject claim) {
        var name = claim.getText("/spec/volumeName");
        var inBackup = objects.get(new ApiObject.Id(ApiObject.VOLUME, "", name));
        if (inBackup == null || live.findFailure(inBackup.object()).isPresent()) {
            return "volume " + name + " could not be checked; the claim stays pending unless the volume is available";
        }
        var volume = live.find(inBackup.object()).orElse(null);
        if (volume == null) {
            boolean isRestored = inBackup.origin() != SelectionReason.EXCLUDED
                    && (inBackup.origin() == SelectionReason.TARGET || hasRetainReclaimPolicy(inBackup.object()));
            return isRestored
                    ? "volume " + name + " is restored too, and refers to the same disk as before"
                    : "volume " + name
                            + " no longer exists, and etcd backups do not contain volume data; the claim stays pending";
        }
        if (!isVolumeAvailableToClaim(volume, claim)) {
            return "volume " + name + " is now bound to " + volume.getText("/spec/claimRef/namespace") + "/"
                    + volume.getText("/spec/claimRef/name") + "; the claim stays pending";
        }
        boolean isReclaimed = volume.isBeingDeleted()
                || (inBackup.origin() == SelectionReason.EXCLUDED
                        && !hasRetainReclaimPolicy(volume)
                        && !volume.getText("/spec/claimRef/uid").isEmpty());
        return isReclaimed
                ? "volume " + name + " is being reclaimed; the claim stays pending"
                : "volume " + name + " exists and will be bound to the claim again";
    }

    private static boolean hasStatusToRestore(ApiObject object) {
        return object.tree().isFinishedJob()
                || (object.tree().isCustomResource()
                        && !object.fields().path("status").isEmpty());
    }

    /** Returns whether the object is a custom resource whose definition has no status subresource. */
    private boolean lacksStatusSubresource(ApiObject object) {
        var definition = definitionsByType.get(object.type());
        return definition != null
                && live.find(definition)
                        .orElse(definition)
                        .fields()
                        .at("/spec/versions")
                        .valueStream()
                        .noneMatch(version -> version.path("subresources").has("status"));
    }

    private List<ApiObject> findWebhooksOfMissingServices() {
        return objects.values().stream()
                .map(BackupObject::object)
                .filter(object -> copy.isEmpty()
                        && object.findBackingServices().stream()
                                .anyMatch(service -> objects.containsKey(service)
                                        && !live.found().containsKey(service)))
                .toList();
    }

    /**
     * Returns whether an object must be restored after an admission webhook. Objects that workloads need are never
     * delayed, because the webhook's own workload must start first. If a webhook rejects such an object, the request is
     * retried.
     */
    private static boolean mustWaitForWebhook(BackupObject backup, ApiObject webhook) {
        var object = backup.object();
        return object.stage() == RestoreStage.OTHER
                && webhook.fields().findValues("rules").stream()
                        .flatMap(JsonNode::valueStream)
                        .anyMatch(rule -> matchesWebhookRuleField(rule.path("apiGroups"), object.group()::equals)
                                && matchesWebhookRuleField(rule.path("resources"), backup.key()::isKind)
                                && matchesWebhookRuleField(rule.path("operations"), "CREATE"::equals));
    }

    private static boolean matchesWebhookRuleField(JsonNode values, Predicate<String> test) {
        return values.valueStream()
                .map(value -> value.asString(""))
                .anyMatch(value -> value.equals("*") || value.equals("*/*") || test.test(value));
    }
}
