package dev.runbook.etcd.objects.undelete;

import dev.runbook.etcd.core.objects.KubectlYamlWriter;
import dev.runbook.etcd.core.objects.RestoreStage;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The planned action for one Kubernetes object in a backup.
 *
 * @param object the object in the backup, moved to the target namespace if a copy was requested
 * @param live the object in the cluster at the time of planning
 * @param reason why the action was chosen, or an empty string for a missing object that the user selected
 * @param notes consequences that the user must know before confirming
 * @param caveat an obstacle that may be gone by the time of the write, or an empty string
 * @param restoresStatus whether the status from the backup is written
 */
public record PlannedObject(
        ApiObject object,
        Optional<ApiObject> live,
        Action action,
        RestoreStage stage,
        String reason,
        List<String> notes,
        String caveat,
        boolean restoresStatus) {
    public PlannedObject {
        notes = List.copyOf(notes);
    }

    PlannedObject(
            ApiObject object,
            Optional<ApiObject> live,
            Action action,
            RestoreStage stage,
            String reason,
            List<String> notes,
            boolean restoresStatus) {
        this(object, live, action, stage, reason, notes, "", restoresStatus);
    }

    /** The action that {@code runbook undelete} takes for a Kubernetes object. */
    public enum Action {
        CREATE,
        /** Reverts an existing Kubernetes object to its state in the backup. */
        OVERWRITE,
        /** Sets the fields in which the object differs from the live object, and keeps later changes of other fields. */
        REVERT,
        /** Deletes an object whose creation is undone. */
        DELETE,
        /**
         * Removes the UID of a deleted claim from a PersistentVolume, so that the restored claim can bind to it, and sets
         * the reclaim policy to Retain.
         */
        RELEASE_VOLUME,
        /** Sets the reclaim policy of a PersistentVolume to Retain, because its claim is about to go. */
        RETAIN_VOLUME,
        /** Adds the owner references that an interrupted {@code runbook undelete} did not restore. */
        LINK_OWNERS,
        /** Leaves a Kubernetes object that already exists in the cluster unchanged. */
        KEEP,
        /** Leaves an object unchanged that was created again with other content, because no overwrite was requested. */
        KEEP_DIFFERENT,
        /** Skips a Kubernetes object and reports the specific reason to the user. */
        SKIP,
        /**
         * Leaves out a Kubernetes object that normally should not be restored, such as an Event or a Pod that a
         * Deployment owns.
         */
        OMIT,
        /** The object cannot be restored until the user resolves the reported problem. */
        BLOCKED;

        public boolean changesCluster() {
            return switch (this) {
                case CREATE, OVERWRITE, REVERT, DELETE, RETAIN_VOLUME, RELEASE_VOLUME, LINK_OWNERS -> true;
                case KEEP, KEEP_DIFFERENT, SKIP, OMIT, BLOCKED -> false;
            };
        }
    }

    PlannedObject withNote(String note) {
        return new PlannedObject(
                object,
                live,
                action,
                stage,
                reason,
                Stream.concat(Stream.of(note), notes.stream()).toList(),
                caveat,
                restoresStatus);
    }

    PlannedObject withCaveat(String obstacle) {
        return new PlannedObject(object, live, action, stage, reason, notes, obstacle, restoresStatus);
    }

    /** Returns this object as blocked, without the notes about a write that no longer happens. */
    PlannedObject block(String obstacle) {
        return new PlannedObject(
                object,
                live,
                Action.BLOCKED,
                stage,
                obstacle,
                action.changesCluster() ? List.of() : notes,
                restoresStatus);
    }

    boolean isBlockedByDeletion() {
        return action == Action.BLOCKED
                && live.filter(ApiObject::isBeingDeleted).isPresent();
    }

    /** The YAML of an object before and after it is overwritten, with Secret values hidden. */
    public record Change(String before, String after) {}

    /** Returns the YAML of a Kubernetes object before and after the restore, if the object is overwritten. */
    public Optional<Change> findChange() {
        if (live.isEmpty() || (action != Action.OVERWRITE && action != Action.REVERT)) {
            return Optional.empty();
        }
        var current = live.get();
        var before = selectComparedFields(current);
        var after = selectComparedFields(object).put("apiVersion", current.apiVersion());
        if (object.isType("Secret")) {
            redactSecretValues(before.path("data"), after.path("data"));
            // kubectl and other tools store a copy of the Secret data in an annotation.
            redactSecretValues(before.at("/metadata/annotations"), after.at("/metadata/annotations"));
        }
        return Optional.of(new Change(toSortedYaml(before), toSortedYaml(after)));
    }

    /** A reverted object is not created again, so the diff must include the fields that a creation changes or omits. */
    private ObjectNode selectComparedFields(ApiObject version) {
        if (action != Action.REVERT) {
            return version.normalizeForComparison(restoresStatus).fields();
        }
        var fields = version.copy().fields().without("status");
        fields.withObjectProperty("metadata").retain("name", "namespace", "labels", "annotations");
        return fields;
    }

    private void redactSecretValues(JsonNode before, JsonNode after) {
        if (after instanceof ObjectNode values) {
            values.properties()
                    .forEach(entry -> entry.setValue(values.stringNode(
                            entry.getValue().equals(before.path(entry.getKey()))
                                    ? "(hidden)"
                                    : action == Action.REVERT
                                            ? "(hidden, the earlier value)"
                                            : "(hidden, from the backup)")));
        }
        if (before instanceof ObjectNode values) {
            values.properties().forEach(entry -> entry.setValue(values.stringNode("(hidden)")));
        }
    }

    /**
     * Formats an object as YAML with sorted fields, because the API server and the protobuf schemas order fields
     * differently.
     */
    private static String toSortedYaml(JsonNode fields) {
        var json = JsonMapper.shared();
        return KubectlYamlWriter.toYaml(json.readTree(
                json.writer().with(JsonNodeFeature.WRITE_PROPERTIES_SORTED).writeValueAsString(fields)));
    }
}
