package dev.runbook.engine.transport;

import java.time.Instant;
import java.util.function.Supplier;

/**
 * A request for a host's lock, which identifies the run and the process that executes it.
 *
 * @param owner the user as {@code user@host}, shown to anyone who is denied the lock
 * @param epoch 1 for a new run, incremented whenever another process takes over the run
 */
public record NodeLockRequest(String run, long epoch, String owner, Instant since) {
    /**
     * A text file to store in the run's directory on the host. The name consists of letters, digits and dashes.
     *
     * @param content always returns the same text. A simulated host calls it only when the file is read.
     */
    public record RunMetadataFile(String name, Supplier<String> content) {
        public String text() {
            return content.get();
        }
    }
}
