package dev.runbook.etcd.objects.lookup;

import dev.runbook.etcd.core.history.LoggedChange;

/** Identifies a change within one history. */
record ChangeId(long revision, String key) {
    static ChangeId of(LoggedChange change) {
        return new ChangeId(change.revision(), change.key());
    }
}
