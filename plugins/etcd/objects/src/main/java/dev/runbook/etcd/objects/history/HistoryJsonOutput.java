package dev.runbook.etcd.objects.history;

import dev.runbook.api.step.Doc;
import dev.runbook.engine.controller.reports.json.JsonOutputRecord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The JSON output records of {@code runbook history}. */
public sealed interface HistoryJsonOutput extends JsonOutputRecord.PluginJsonOutput {
    @Doc("The period that was examined.")
    record HistoryWindow(
            @Doc("The revision before the first change, or 0 if it is unknown. Without a snapshot, an estimate.")
            long firstRevision,

            @Doc("The revision of the last change, or 0 if it is unknown.")
            long lastRevision,

            Optional<Instant> firstTime,
            Optional<Instant> lastTime,

            @Doc("The snapshot from which a restore can reach every revision of the period.")
            Optional<String> snapshot)
            implements HistoryJsonOutput {}

    @Doc("A change, or a group of related changes. The newest change comes first.")
    record HistoryChange(
            @Doc("The revision of the first change in the group, or 0 if it is unknown.")
            long revision,

            @Doc("The revision of the last change in the group, or 0 if it is unknown.")
            long lastRevision,

            @Doc("Whether the revision is exact. Without a snapshot, it may be an estimate.")
            boolean exact,

            @Doc("The time of the last Lease renewal before the change.")
            Optional<Instant> earliest,

            @Doc("The time of the first Lease renewal after the change.")
            Optional<Instant> latest,

            @Doc("Whether the group includes a deletion.") boolean deletion,

            @Doc("The number of changes, including the deletions that they caused.")
            long count,

            @Doc(
                    "The number of changes that cannot be undone, because no source that was searched has their old values.")
            long lostValues,

            @Doc("The first 20 etcd keys.") List<String> keys,
            String description,

            @Doc("The alternative commands that undo the change.")
            List<String> undo)
            implements HistoryJsonOutput {}

    @Doc("A group of changes that an undo leaves in effect, and that may belong to the same accident.")
    record RemainingChange(
            @Doc("The revision of the first change in the group.")
            long revision,

            @Doc("The revision of the last change in the group.")
            long lastRevision,

            @Doc("Whether the objects are related to the undone objects, rather than only changed at a similar time.")
            boolean related,

            @Doc("The etcd keys whose changes remain.") List<String> keys,

            @Doc("The command that also undoes these changes.")
            String undo)
            implements HistoryJsonOutput {}

    @Doc("A difference between a backup and the one before it. The newest change comes first.")
    record BackupChange(
            String backup,
            Instant taken,
            @Doc("The etcd key of the object.") String key,

            @Doc("One of deleted, changed, created, and present for an object in the oldest backup.")
            String change,

            @Doc("The location of the backup from which the object can be recovered.")
            String source,

            @Doc("The lines of the YAML diff, if the command names the object. Secret values are hidden.")
            List<String> diff)
            implements HistoryJsonOutput {}
}
