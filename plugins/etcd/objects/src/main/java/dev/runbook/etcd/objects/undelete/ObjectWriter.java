package dev.runbook.etcd.objects.undelete;

import dev.runbook.etcd.objects.history.FieldChanges;
import dev.runbook.etcd.objects.history.FieldManagers;
import dev.runbook.etcd.objects.undelete.ObjectResult.Outcome;
import dev.runbook.etcd.objects.undelete.PlannedObject.Action;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Restores one Kubernetes object in up to four requests: content, status, owner references and field managers. After a
 * temporary failure, the next attempt continues with the request that failed.
 */
final class ObjectWriter {
    static final Pattern NODE_PORT_FIELD = Pattern.compile("spec\\.ports\\[(\\d+)]\\.nodePort");

    /** The API server reports an unavailable health check port as an internal error, without naming a field. */
    private static final String HEALTH_CHECK_PORT_ERROR = "failed to allocate requested HealthCheck NodePort";

    /** A controller often updates the status of an object right after its content has changed. */
    private static final int MANAGER_PATCH_ATTEMPTS = 5;

    private static final String CHANGED_AFTER_PLANNING =
            "another client changed the object after planning; run the command again for a new plan";

    private final PlannedObject planned;
    private final ApiClient client;
    private final ApiClient.WriteOptions options;

    /** Maps object UIDs in the backup to UIDs in the live cluster. The map is shared by all restored objects. */
    private final Map<String, String> currentUids;

    private final ApiObject desired;

    /** The warnings of the API server, which names there, for example, the pods that Pod Security will reject. */
    private final Set<String> serverWarnings = new LinkedHashSet<>();

    private final List<String> notes;
    private final Map<String, String> replacedFields = new LinkedHashMap<>();
    private @Nullable ApiObject written;

    /** The field managers that a reverted object must have. */
    private JsonNode revertedManagers = MissingNode.getInstance();

    private boolean isStatusPending;

    /** Whether a create request failed in such a way that the API server may still have stored the object. */
    private boolean isCreationInDoubt;

    private State state = State.PENDING;
    private String problem = "";

    private enum State {
        PENDING,
        DONE,
        SKIPPED,
        FAILED
    }

    ObjectWriter(PlannedObject planned, ApiClient client, boolean dropUnknownFields, Map<String, String> currentUids) {
        this.planned = planned;
        this.client = client;
        this.currentUids = currentUids;
        this.desired = planned.object().prepareForCreation();
        this.notes = new ArrayList<>(planned.notes());
        this.isStatusPending = planned.action() == Action.CREATE && planned.restoresStatus();
        // If the Kubernetes object has only one field manager, create the object under that manager's name. This
        // usually avoids a separate request to restore managedFields.
        var manager = listSpecFieldManagers(planned.object().fields().at("/metadata/managedFields")).stream()
                .map(entry -> entry.path("manager").asString(""))
                .filter(name -> !name.isEmpty() && planned.action() == Action.CREATE)
                .findFirst();
        this.options =
                new ApiClient.WriteOptions(manager.orElse("runbook"), dropUnknownFields, false, serverWarnings::add);
        if (planned.action() == Action.CREATE
                && desired.isType("Service")
                && desired.fields().get("spec") instanceof ObjectNode spec) {
            // Keep the Service's old cluster IP, because running pods have it in their environment variables.
            // External load balancers probe the old health check port.
            spec.setAll(planned.object()
                    .fields()
                    .withObjectProperty("spec")
                    .deepCopy()
                    .retain("clusterIP", "clusterIPs", "healthCheckNodePort"));
        }
    }

    PlannedObject planned() {
        return planned;
    }

    boolean isPending() {
        return state == State.PENDING;
    }

    boolean hasFailed() {
        return state == State.FAILED;
    }

    /** Returns the last response of the API server, or empty if the object has not been written. */
    Optional<ApiObject> findWrittenObject() {
        return Optional.ofNullable(written);
    }

    /**
     * Sends the remaining requests that restore the Kubernetes object. Owner references are restored only when no owner
     * is still pending, because the garbage collector deletes an object whose owner UID is unknown.
     *
     * @param awaitedUids the backup UIDs of the objects that may still be created
     */
    void attemptRestore(Set<String> awaitedUids) {
        try {
            problem = "";
            var object = written == null ? executePlannedAction() : written;
            written = object;
            currentUids.put(planned.object().uid(), object.uid());
            if (isStatusPending) {
                object = restoreStatus(object);
                written = object;
                isStatusPending = false;
            }
            if (planned.action() == Action.REVERT) {
                returnRevertedFields(object);
            } else if (!EnumSet.of(Action.RETAIN_VOLUME, Action.RELEASE_VOLUME, Action.DELETE)
                    .contains(planned.action())) {
                if (planned.object().ownerReferences().stream()
                        .anyMatch(
                                owner -> awaitedUids.contains(owner.path("uid").asString("")))) {
                    written = restoreFieldManagers(object);
                    return;
                }
                written = restoreFieldManagers(restoreOwnerReferences(object));
            }
            state = State.DONE;
        } catch (ApiException e) {
            problem = e.describe();
            if (e.isAlreadyExists()) {
                state = State.SKIPPED;
            } else if (!e.isTemporary()) {
                state = State.FAILED;
            }
        }
    }

    /**
     * Stops retrying the restore of this Kubernetes object, and reports the most recent error as the reason for the
     * failure.
     */
    void giveUp() {
        state = State.FAILED;
    }

    void fail(String reason) {
        problem = reason;
        state = State.FAILED;
    }

    private ApiObject executePlannedAction() throws ApiException {
        return switch (planned.action()) {
            case CREATE -> createObject();
            case OVERWRITE -> overwriteObject(readObjectIfUnchanged());
            case REVERT -> revertFields();
            case DELETE -> {
                client.delete(readObjectIfUnchanged());
                yield planned.object();
            }
            case RETAIN_VOLUME -> retainPersistentVolume();
            case RELEASE_VOLUME -> releasePersistentVolume();
            case LINK_OWNERS -> readObjectIfUnchanged();
            case KEEP, KEEP_DIFFERENT, SKIP, OMIT, BLOCKED ->
                throw new IllegalStateException(
                        "internal error: cannot write an object whose planned action is " + planned.action());
        };
    }

    private ApiObject createObject() throws ApiException {
        while (true) {
            try {
                var created = client.create(desired, options);
                replacedFields.forEach((pointer, description) -> notes.add("the Service has " + created.getText(pointer)
                        + " instead of " + description + ", which is no longer available"));
                return created;
            } catch (ApiException e) {
                var existing = e.isAlreadyExists() ? client.get(desired) : Optional.<ApiObject>empty();
                // kube-controller-manager creates the default ServiceAccount as soon as the namespace exists.
                if (existing.filter(ApiObject::isUnmodifiedDefaultServiceAccount)
                        .isPresent()) {
                    return desired.isUnmodifiedDefaultServiceAccount()
                            ? existing.get()
                            : overwriteObject(existing.get());
                }
                if (isCreationInDoubt
                        && existing.filter(object -> desired.normalizeForComparison(false)
                                        .findMissingOrDifferentFields(object)
                                        .isEmpty())
                                .isPresent()) {
                    return existing.get();
                }
                isCreationInDoubt |= e.code() == 0 || e.code() >= 500;
                existing.ifPresent(object -> currentUids.put(planned.object().uid(), object.uid()));
                if (!desired.isType("Service") || !removeUnavailableAddress(e)) {
                    throw e;
                }
            }
        }
    }

    /** Removes the address or port of a Service that the API server could not assign. Returns whether there was one. */
    private boolean removeUnavailableAddress(ApiException refusal) {
        var spec = desired.fields().withObjectProperty("spec");
        if (spec.has("healthCheckNodePort") && refusal.describe().contains(HEALTH_CHECK_PORT_ERROR)) {
            replacedFields.put(
                    "/spec/healthCheckNodePort", "the health check node port " + spec.remove("healthCheckNodePort"));
            return true;
        }
        return refusal.invalidFields().stream().anyMatch(this::removeRejectedIpOrNodePort);
    }

    /** Removes a rejected cluster IP or node port from a Service. Returns whether the field was removed. */
    private boolean removeRejectedIpOrNodePort(String field) {
        var port = NODE_PORT_FIELD.matcher(field);
        if (port.matches()
                && desired.fields().at("/spec/ports/" + port.group(1)) instanceof ObjectNode fields
                && fields.has("nodePort")) {
            replacedFields.put(
                    "/spec/ports/" + port.group(1) + "/nodePort", "the node port " + fields.remove("nodePort"));
            return true;
        }
        var address = desired.getText("/spec/clusterIP");
        if (field.startsWith("spec.clusterIP") && !address.matches("|None")) {
            replacedFields.put("/spec/clusterIP", "the cluster IP " + address);
            desired.fields().withObjectProperty("spec").remove(List.of("clusterIP", "clusterIPs"));
            return true;
        }
        return false;
    }

    /** Reads the live Kubernetes object, and fails if it has changed since the plan was shown to the user. */
    private ApiObject readObjectIfUnchanged() throws ApiException {
        var expected = planned.live().orElseThrow();
        return client.get(expected)
                .filter(current -> current.uid().equals(expected.uid())
                        && current.getText("/spec/claimRef/uid").equals(expected.getText("/spec/claimRef/uid"))
                        && current.normalizeForComparison(planned.restoresStatus())
                                .hasSameFields(expected.normalizeForComparison(planned.restoresStatus())))
                .orElseThrow(() -> new ApiException(412, CHANGED_AFTER_PLANNING));
    }

    private ApiObject revertFields() throws ApiException {
        var expected = planned.live().orElseThrow();
        var current = client.get(expected).filter(object -> object.uid().equals(expected.uid()));
        var conflicts = new ArrayList<String>();
        var reverted = current.map(object ->
                FieldChanges.revert(planned.object().fields(), expected.fields(), object.fields(), conflicts::add));
        if (reverted.isEmpty() || !conflicts.isEmpty()) {
            throw new ApiException(412, CHANGED_AFTER_PLANNING);
        }
        revertedManagers = reverted.get().at("/metadata/managedFields");
        return client.replace(new ApiObject(reverted.get()), options);
    }

    /** A write takes over the fields that it changes. Returns them to their managers, and keeps any later write. */
    private void returnRevertedFields(ApiObject response) throws ApiException {
        var intended = response.copy().fields();
        intended.withObjectProperty("metadata").set("managedFields", revertedManagers);
        for (int attempt = 1; ; attempt++) {
            var live = client.get(response)
                    .filter(object -> object.uid().equals(response.uid()))
                    .orElseThrow(() -> new ApiException(410, "another client has deleted the object"));
            var reverted = FieldChanges.revert(intended, response.fields(), live.fields(), _ -> false);
            if (FieldManagers.haveSameOwners(reverted, live.fields())) {
                return;
            }
            var metadata = reverted.withObjectProperty("metadata").retain("managedFields", "resourceVersion");
            try {
                patchFieldManagers(live, metadata);
                return;
            } catch (ApiException e) {
                if (e.code() != 409 || attempt == MANAGER_PATCH_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private ApiObject overwriteObject(ApiObject current) throws ApiException {
        return client.replace(planned.object().prepareToReplace(current), options);
    }

    private ApiObject retainPersistentVolume() throws ApiException {
        var patch = JsonNodeFactory.instance.objectNode();
        patch.putObject("spec").put("persistentVolumeReclaimPolicy", "Retain");
        return client.patch(planned.object(), "", patch, options);
    }

    private ApiObject releasePersistentVolume() throws ApiException {
        var volume = readObjectIfUnchanged();
        var patch = JsonNodeFactory.instance.objectNode();
        patch.putObject("metadata").put("resourceVersion", volume.getText("/metadata/resourceVersion"));
        // A volume with the policy Delete outlives its claim while it is attached, or while its provisioner is down.
        patch.putObject("spec")
                .put("persistentVolumeReclaimPolicy", "Retain")
                .putObject("claimRef")
                .putNull("uid")
                .putNull("resourceVersion");
        return client.patch(volume, "", patch, options);
    }

    private ApiObject restoreStatus(ApiObject live) throws ApiException {
        var status = planned.object().fields().path("status").deepCopy();
        if (desired.tree().isCustomResource()
                && client.findResource(live)
                        .filter(ApiClient.Resource::hasStatusSubresource)
                        .isEmpty()) {
            // The custom resource has no status subresource, so the create request has already restored its status.
            return live;
        }
        // Adjust observedGeneration, because the generation of a recreated object restarts at 1. Otherwise, a
        // Kubernetes operator would ignore changes until the generation exceeded the old value.
        long oldGeneration =
                planned.object().fields().at("/metadata/generation").asLong(0);
        Stream.concat(Stream.of(status), status.path("conditions").valueStream())
                .forEach(node -> {
                    if (node instanceof ObjectNode fields
                            && fields.path("observedGeneration").isNumber()) {
                        boolean wasCurrent = fields.path("observedGeneration").asLong(0) == oldGeneration;
                        fields.put(
                                "observedGeneration",
                                wasCurrent
                                        ? live.fields()
                                                .at("/metadata/generation")
                                                .asLong(1)
                                        : 0);
                    }
                });
        return client.patch(
                live, "/status", JsonNodeFactory.instance.objectNode().set("status", status), options);
    }

    private ApiObject restoreOwnerReferences(ApiObject live) throws ApiException {
        if (!live.ownerReferences().isEmpty()) {
            return live;
        }
        var patch = JsonNodeFactory.instance.objectNode();
        var references = patch.putObject("metadata").putArray("ownerReferences");
        for (var owner : planned.object().ownerReferences()) {
            var uid = currentUids.get(owner.path("uid").asString(""));
            if (uid != null && owner instanceof ObjectNode fields) {
                references.add(fields.deepCopy().put("uid", uid));
            } else {
                notes.add("the object has no reference to its owner "
                        + owner.path("kind").asString("") + " "
                        + owner.path("name").asString("") + ", which was not restored");
            }
        }
        return references.isEmpty() ? live : client.patch(live, "", patch, options);
    }

    /**
     * Restores {@code metadata.managedFields}, so that server-side apply and Helm can change and remove their fields.
     * The API server accepts managedFields only in a request that changes nothing else.
     */
    private ApiObject restoreFieldManagers(ApiObject live) throws ApiException {
        var managers =
                planned.object().copy().fields().withObjectProperty("metadata").withArrayProperty("managedFields");
        for (var owner : planned.object().ownerReferences()) {
            var uid = owner.path("uid").asString("");
            for (var fields : managers.findParents(toOwnerReferenceKey(uid))) {
                var parent = (ObjectNode) fields;
                parent.set(
                        toOwnerReferenceKey(currentUids.getOrDefault(uid, uid)),
                        parent.remove(toOwnerReferenceKey(uid)));
            }
        }
        if (!planned.restoresStatus()
                && listSpecFieldManagers(managers)
                        .equals(listSpecFieldManagers(live.fields().at("/metadata/managedFields")))) {
            return live;
        }
        return patchFieldManagers(live, managers.objectNode().set("managedFields", managers));
    }

    private ApiObject patchFieldManagers(ApiObject live, ObjectNode metadata) throws ApiException {
        var managers = metadata.withArrayProperty("managedFields");
        if (managers.isEmpty()) {
            // An empty managedFields list would be ignored. A list with one empty entry clears the field managers.
            managers.addObject();
        }
        return client.patch(live, "", metadata.objectNode().set("metadata", metadata), options);
    }

    /** Returns the key under which managedFields lists an owner reference. */
    private static String toOwnerReferenceKey(String uid) {
        return "k:{\"uid\":\"" + uid + "\"}";
    }

    /** Returns the managedFields entries without their timestamps, excluding the status subresource. */
    private static List<JsonNode> listSpecFieldManagers(JsonNode managedFields) {
        return managedFields
                .valueStream()
                .filter(entry -> !entry.path("subresource").asString("").equals("status"))
                .map(entry ->
                        entry instanceof ObjectNode fields ? fields.deepCopy().without("time") : entry)
                .toList();
    }

    /**
     * Returns the restore result, based on the object that was read back from the API server.
     *
     * @param requireReady whether an object that is not ready counts as a problem
     */
    ObjectResult toResult(ApiClient.LiveObjects live, boolean requireReady) {
        if (state == State.SKIPPED) {
            return toResult(Outcome.SKIPPED, "another client created the Kubernetes object after the plan was built");
        }
        var response = written;
        if (response == null) {
            return toResult(Outcome.FAILED, problem);
        }
        if (state != State.DONE) {
            return toResult(
                    Outcome.FAILED,
                    "the object exists, but its "
                            + (isStatusPending ? "status was" : "owner references or field managers were")
                            + " not restored: " + problem);
        }
        if (planned.action() == Action.DELETE) {
            return toResult(Outcome.DELETED, planned.reason());
        }
        var failure = live.findFailure(response);
        if (failure.isPresent()) {
            return toResult(
                    Outcome.FAILED,
                    "the object was written, but cannot be read back: "
                            + failure.get().describe());
        }
        if (planned.action() == Action.RETAIN_VOLUME) {
            return live.find(response)
                            .filter(ClusterComparison::hasRetainReclaimPolicy)
                            .isPresent()
                    ? toResult(Outcome.CHANGED, planned.reason())
                    : toResult(Outcome.FAILED, "the volume is gone, or another client has set its reclaim policy back");
        }
        var current =
                live.find(response).filter(object -> object.uid().equals(response.uid()) && !object.isBeingDeleted());
        if (current.isEmpty()) {
            // Kubernetes controllers normally delete short-lived objects, so the deletion of such an object after its
            // restore is not a failure.
            boolean isShortLived = new TransientObjectFilter()
                    .findSkipReason(planned.object().tree())
                    .isPresent();
            return toResult(
                    isShortLived ? Outcome.SKIPPED : Outcome.FAILED,
                    "the object was restored, but was then deleted by another client or a Kubernetes controller");
        }
        var reasons = new ArrayList<String>();
        Optional<String> obstacle =
                requireReady ? ReadinessChecker.findNotReadyReason(current.get()) : Optional.empty();
        if (obstacle.isPresent()) {
            reasons.add(obstacle.get());
            ReadinessChecker.findCause(current.get(), client).ifPresent(reasons::add);
        }
        reasons.add(
                planned.reason().isEmpty()
                        ? "recreated"
                                + (requireReady
                                                && obstacle.isEmpty()
                                                && ReadinessChecker.hasReadinessStatus(current.get())
                                        ? ", and ready"
                                        : "")
                        : planned.reason());
        reasons.addAll(notes);
        serverWarnings.forEach(warning -> reasons.add("the API server warns: " + warning));
        var differences = desired.normalizeForComparison(false)
                .findMissingOrDifferentFields(current.get().normalizeForComparison(false));
        if (planned.action() == Action.REVERT) {
            // Other clients may have changed the fields that were not reverted.
            var reverted = FieldChanges.find(
                            planned.object().fields(),
                            planned.live().orElseThrow().fields())
                    .stream()
                    .map(FieldChanges.Field::path)
                    .toList();
            var lost = FieldChanges.find(
                            planned.object().fields(), current.get().fields())
                    .stream()
                    .map(FieldChanges.Field::path)
                    .filter(reverted::contains)
                    .toList();
            if (!lost.isEmpty()) {
                return toResult(
                        Outcome.FAILED,
                        "a webhook or another client changed these fields again: " + String.join(", ", lost));
            }
        } else if (!differences.isEmpty() && planned.action() != Action.RELEASE_VOLUME) {
            reasons.add("the cluster changed or dropped these fields: " + String.join(", ", differences));
        }
        var outcome = planned.action() == Action.CREATE ? Outcome.RESTORED : Outcome.CHANGED;
        return toResult(obstacle.isPresent() ? Outcome.NOT_READY : outcome, String.join("; ", reasons));
    }

    private ObjectResult toResult(Outcome outcome, String reason) {
        return new ObjectResult(desired.toString(), outcome, reason);
    }
}
