package dev.runbook.etcd.core.wal;

import java.io.IOException;

/** Thrown when a log lacks the next entry or has another history, so that a second attempt would fail too. */
public sealed class LogGapException extends IOException {
    public LogGapException(String message) {
        super(message);
    }

    /** Thrown when a cluster has committed another entry under a known index, so it has lost the known entry. */
    public static final class DivergedException extends LogGapException {
        public DivergedException(String message) {
            super(message);
        }
    }
}
