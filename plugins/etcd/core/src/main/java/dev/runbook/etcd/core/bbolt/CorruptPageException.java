package dev.runbook.etcd.core.bbolt;

import java.nio.file.Path;

/**
 * Thrown for a corrupt bbolt page by code that does not know the file name. {@link BboltFile} converts this exception
 * into an {@link InvalidSnapshotException}.
 */
public final class CorruptPageException extends RuntimeException {
    private final long page;
    private final long offset;

    /** Creates an exception for a zero-based page number and a byte offset from the start of the file. */
    public CorruptPageException(long page, long offset, String detail) {
        super(detail, null, false, false);
        this.page = page;
        this.offset = offset;
    }

    InvalidSnapshotException toInvalidSnapshotException(Path file) {
        return new InvalidSnapshotException(
                file, "the snapshot is corrupt at page " + page + " (byte " + offset + "): " + getMessage());
    }
}
