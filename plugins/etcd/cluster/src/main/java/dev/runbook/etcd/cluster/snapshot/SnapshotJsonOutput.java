package dev.runbook.etcd.cluster.snapshot;

import dev.runbook.api.step.Doc;
import dev.runbook.engine.controller.reports.json.JsonOutputRecord;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** JSON output lines about the contents of a snapshot. */
public sealed interface SnapshotJsonOutput extends JsonOutputRecord.PluginJsonOutput {
    @Doc("The result of the snapshot status command.")
    record SnapshotStatus(
            @Doc("The hash that etcdctl and etcdutl report, in decimal.")
            long hash,

            @Doc("The revision of the last key-value entry in the snapshot.")
            long revision,

            @Doc("The number of entries in all buckets, as reported by etcd 3.4 and 3.5.")
            long totalKey,

            @Doc("The size of the database pages in use, in bytes.")
            long totalSize,

            @Doc("The storage version. Empty before etcd 3.6.")
            String storageVersion,

            @Doc("The number of keys that are not deleted, as reported by etcd 3.6. If the snapshot's revision was"
                    + " increased with --bump-revision, the count includes one placeholder key.")
            long liveKeys,

            @Doc("The file size in bytes.") long fileSize,

            @Doc("The SHA-256 of the entire file, in hexadecimal. Absent if it was not requested.")
            Optional<String> sha256,

            ChecksumStatus trailer,
            Optional<String> clusterVersion,

            @Doc("The revision of the last scheduled compaction.")
            OptionalLong scheduledCompact,

            @Doc("The revision of the last completed compaction.")
            OptionalLong finishedCompact,

            @Doc("The revision that resulted from the last revision bump.")
            OptionalLong lastBump,

            @Doc("The index of the last applied Raft log entry.")
            long consistentIndex,

            OptionalLong term,
            List<SnapshotMember> members,
            List<SnapshotAlarm> alarms,

            @Doc("The hash of the key-value store at the revision specified with --at.")
            Optional<SnapshotHash> hashKv)
            implements SnapshotJsonOutput {}

    @Doc("A member of the cluster that the snapshot was saved from.")
    record SnapshotMember(
            @Doc("The member ID, in hexadecimal.") String id,

            @Doc("The member name. Empty if the member never started.")
            String name,

            List<String> peerUrls,
            List<String> clientUrls,
            boolean learner) {}

    @Doc("An alarm that is stored in the snapshot and becomes active again after a restore.")
    record SnapshotAlarm(
            @Doc("The member ID, in hexadecimal.") String member,
            @Doc("The alarm type, such as NOSPACE.") String type) {}

    @Doc("The KV hash of a snapshot.")
    record SnapshotHash(
            long revision,

            @Doc("The compact revision, or -1 if the store was never compacted.")
            long compactRevision,

            long hash) {}

    @Doc("A Kubernetes object in a snapshot.")
    record SnapshotObject(
            String resource,
            String kind,

            @Doc("The namespace. Empty for a cluster-scoped object.")
            String namespace,

            String name,
            String encoding,
            long createRevision,
            long modRevision,

            @Doc("The number of writes since the object was created.")
            long writes,

            long lease,

            @Doc("The combined size of the key and value, in bytes.")
            long bytes,

            @Doc("The etcd key of the object.") String key)
            implements SnapshotJsonOutput {}

    @Doc("The number of objects of one resource in one namespace of a snapshot.")
    record SnapshotObjectCount(String resource, String namespace, long objects, long bytes)
            implements SnapshotJsonOutput {}

    enum ChecksumStatus {
        VERIFIED,
        NONE,
        MISMATCH,
        /** The checksum of the snapshot file was not computed. */
        NOT_CHECKED
    }
}
