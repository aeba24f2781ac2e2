package dev.runbook.etcd.cluster.snapshot;

import dev.runbook.api.step.Doc;
import dev.runbook.engine.controller.reports.json.JsonOutputRecord;
import dev.runbook.etcd.core.objects.KeyChange;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The JSON output records that describe which Kubernetes objects a snapshot restore would delete, recreate or revert.
 */
public sealed interface SnapshotDiffJsonOutput extends JsonOutputRecord.PluginJsonOutput {
    @Doc("The snapshot that is being compared.")
    record SnapshotAge(
            @Doc("The snapshot, as specified on the command line.")
            String snapshot,

            long revision,

            @Doc("The creation time of the newest object in the snapshot.")
            Optional<Instant> newestObject)
            implements SnapshotDiffJsonOutput {}

    @Doc("The effect of a restore on one object.")
    record DiffObject(
            KeyChange.ChangeType effect,
            String resource,
            String namespace,
            String name,

            @Doc("The revision of the object in the snapshot, or 0 if the object is not in the snapshot.")
            long snapshotRevision,

            @Doc("The current revision of the object, or 0 if the object does not currently exist.")
            long currentRevision,

            @Doc("The etcd key of the object.") String key)
            implements SnapshotDiffJsonOutput {}

    @Doc("The effect of a restore on the objects of one resource in one namespace.")
    record DiffSummary(String resource, String namespace, long deleted, long restored, long reverted)
            implements SnapshotDiffJsonOutput {}

    @Doc("A task that must be done outside etcd after a restore.")
    record DiffConsequence(
            @Doc("The kind of follow-up work that the restore requires, such as `unregistered-nodes`.")
            String consequence,

            @Doc("The affected objects, including their namespaces.")
            List<String> objects,

            String next)
            implements SnapshotDiffJsonOutput {
        public DiffConsequence {
            objects = List.copyOf(objects);
        }
    }
}
