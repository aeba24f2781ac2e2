package dev.runbook.etcd.core.wal;

import java.io.IOException;

/** Thrown when a log lacks the next entry or has another history, so that a second attempt would fail too. */
public final class LogGapException extends IOException {
    public LogGapException(String message) {
        super(message);
    }
}
