package dev.runbook.etcd.core.history;

import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.store.ProtobufFieldReader;
import java.util.Set;

/** Recognizes the most frequent status updates without decoding them, because a log can have hundreds of thousands. */
final class StatusUpdates {
    /** Resources whose protobuf message has the status in field 3 (k8s.io/api: generated.proto). Other resources have data there. */
    private static final Set<String> RESOURCES = Set.of(
            "pods",
            "nodes",
            "deployments",
            "replicasets",
            "statefulsets",
            "daemonsets",
            "jobs",
            "cronjobs",
            "horizontalpodautoscalers");

    private static final int METADATA = 1;
    private static final int SPEC = 2;
    private static final int DELETION_TIMESTAMP = 9;
    private static final int MANAGED_FIELDS = 17;

    private StatusUpdates() {}

    /** Returns true only if the change leaves everything but the status and the field managers of a live object as it was. */
    static boolean isStatusUpdate(LoggedChange change) {
        try {
            var before = change.previousValue()
                    .flatMap(ObjectState::findProtobufObject)
                    .orElse(null);
            var after = ObjectState.findProtobufObject(change.value()).orElse(null);
            return before != null
                    && after != null
                    && before.getBytes(SPEC).mismatch(after.getBytes(SPEC)) < 0
                    && RESOURCES.contains(change.object().resource())
                    && isSameLiveObject(
                            before.getMessage(METADATA).readFields(),
                            after.getMessage(METADATA).readFields());
        } catch (CorruptPageException notAnObject) {
            return false;
        }
    }

    private static boolean isSameLiveObject(ProtobufFieldReader before, ProtobufFieldReader after) {
        while (advance(before)) {
            if (!advance(after)
                    || before.fieldNumber() == DELETION_TIMESTAMP
                    || before.fieldNumber() != after.fieldNumber()
                    || before.varintValue() != after.varintValue()
                    || before.bytes().mismatch(after.bytes()) >= 0) {
                return false;
            }
        }
        return !advance(after);
    }

    private static boolean advance(ProtobufFieldReader metadata) {
        while (metadata.advanceToNextField()) {
            if (metadata.fieldNumber() != MANAGED_FIELDS) {
                return true;
            }
        }
        return false;
    }
}
