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

    private record Revision(long number, LoggedChange.Source source) {}

    private final Map<Replacement, Revision> revisions = new HashMap<>();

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
            file.forEachChange(
                    kept -> revisions.putIfAbsent(Replacement.of(kept), new Revision(kept.revision(), kept.source())));
        }
        unread = List.of();
        var kept = revisions.getOrDefault(Replacement.of(change), new Revision(change.revision(), change.source()));
        return new LoggedChange(
                change.index(),
                kept.number(),
                kept.source() == change.source() ? change.source() : LoggedChange.Source.LOG,
                change.kind(),
                change.key(),
                change.value(),
                change.previousRevision(),
                change.previousValue());
    }
}
