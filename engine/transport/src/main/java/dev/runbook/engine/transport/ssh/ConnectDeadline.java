package dev.runbook.engine.transport.ssh;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Aborts a stalled connection attempt, because sshj has no timeout for the server's SSH banner. */
final class ConnectDeadline implements AutoCloseable {
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private volatile boolean expired;

    @FunctionalInterface
    interface AbortHandler {
        void abort() throws IOException;
    }

    void start(Duration timeout, AbortHandler handler) {
        var _ = finished.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS).exceptionally(_ -> {
            expired = true;
            try {
                handler.abort();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return null;
        });
    }

    boolean hasExpired() {
        return expired;
    }

    @Override
    public void close() {
        finished.complete(null);
    }
}
