package dev.runbook.etcd.history.source;

import dev.runbook.etcd.core.history.LoggedChange;

/** Identifies a change within one history. */
public record ChangeId(long revision, String key) {
    public static ChangeId of(LoggedChange change) {
        return new ChangeId(change.revision(), change.key());
    }
}
