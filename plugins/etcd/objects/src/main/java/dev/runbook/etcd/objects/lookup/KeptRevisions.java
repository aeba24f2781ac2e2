package dev.runbook.etcd.objects.lookup;

import dev.runbook.etcd.core.history.ChangeFile;
import dev.runbook.etcd.core.history.LoggedChange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The revisions under which earlier commands listed changes. After a compaction, the log may give only an estimate of a
 * revision, and a range that was printed earlier would then select other changes.
 */
final class KeptRevisions {
    /** Identifies a change without its revision: each version of a key is replaced only once. */
    private record Replacement(String key, long previousRevision, LoggedChange.Kind kind) {
        static Replacement of(LoggedChange change) {
            return new Replacement(change.key(), change.previousRevision(), change.kind());
        }
    }

    private final Map<Replacement, Long> revisions = new HashMap<>();

    /** Most histories have no estimates, so the files are read on demand. */
    private List<ChangeFile> unread;

    KeptRevisions(List<ChangeFile> files) {
        unread = files;
    }

    /** Replaces the estimated revision of an update or a deletion with the kept one, which may be an estimate too. */
    LoggedChange correct(LoggedChange change) {
        if (change.source() != LoggedChange.Source.LOG_WITH_ESTIMATED_REVISION || change.previousRevision() == 0) {
            return change;
        }
        for (var file : unread) {
            file.forEachChange(kept -> revisions.putIfAbsent(Replacement.of(kept), kept.revision()));
        }
        unread = List.of();
        return new LoggedChange(
                change.index(),
                revisions.getOrDefault(Replacement.of(change), change.revision()),
                change.source(),
                change.kind(),
                change.key(),
                change.value(),
                change.previousRevision(),
                change.previousValue());
    }
}
