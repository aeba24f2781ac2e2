package dev.runbook.etcd.core.bbolt;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException.CorruptPageReason;

/**
 * Thrown for a corrupt bbolt page by code that does not know the file name. {@link BboltFile} converts this exception
 * into an {@link InvalidSnapshotException}.
 */
public final class CorruptPageException extends RuntimeException {
    private final transient CorruptPageReason damage;

    public CorruptPageException(long page, long offset, String detail) {
        super(detail, null, false, false);
        this.damage = new CorruptPageReason(page, offset, detail);
    }

    CorruptPageReason reason() {
        return damage;
    }
}
