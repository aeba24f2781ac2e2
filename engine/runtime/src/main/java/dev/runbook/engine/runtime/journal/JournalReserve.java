package dev.runbook.engine.runtime.journal;

import dev.runbook.api.action.Action;
import dev.runbook.engine.formats.io.OwnerOnly;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Holds disk space for the records that a run still has to write. Without it, a disk that fills up during an outage would
 * end the run with its services stopped, because no action may start before it is journaled.
 *
 * <p>A spare file holds the space, and shrinks when a write fails. A process that keeps filling the disk may take the freed
 * space first, so the journal of a run with an outage also gets blocks of its own where the file system supports that.
 */
final class JournalReserve implements AutoCloseable {
    private static final int CHUNK_BYTES = 64 * 1024;

    /** Covers a failure report, the output of failed commands, and the records of a resume. */
    private static final long BASE_BYTES = 256 * 1024;

    /** An action has up to two results, and each may quote a message. */
    private static final long BYTES_PER_ACTION = 1200;

    private static final long MAX_BYTES = 32L * 1024 * 1024;
    private static final Duration ALLOCATION_TIMEOUT = Duration.ofSeconds(10);

    private final Path journal;
    private final Path spare;

    /** The size to which the journal may grow until the run ends. */
    private long expectedSize;

    private boolean hasAllocatedBlocks;

    JournalReserve(Path journal) {
        this.journal = journal;
        spare = journal.resolveSibling("journal.reserve");
    }

    /**
     * Adds the space for executing and undoing further steps. Does nothing if the steps leave nothing to finish or undo.
     *
     * @param planBytes the size of the record with the steps, whose actions the journal repeats
     * @throws IOException if the disk lacks the space
     */
    void extendFor(RunPlan plan, long planBytes) throws IOException {
        if (plan.streamActions().noneMatch(Action::hasEffectToUndo)
                && plan.steps().stream().noneMatch(RunPlan.Step::commits)) {
            return;
        }
        long size = Files.size(journal);
        expectedSize = Math.max(expectedSize, size)
                + 2 * planBytes
                + BYTES_PER_ACTION * plan.streamActions().count();
        long bytes = Math.min(BASE_BYTES + expectedSize - size, MAX_BYTES);
        try {
            growSpareFile(bytes);
        } catch (IOException e) {
            throw new IOException(
                    "cannot reserve " + (bytes / 1024) + " KiB for the rest of the run: " + e.getMessage(), e);
        }
        if (plan.hasOutage()) {
            allocateBlocks(size, bytes);
        }
    }

    private void growSpareFile(long bytes) throws IOException {
        try (var file = Files.newByteChannel(
                spare, Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND), OwnerOnly.FILE)) {
            // A file system may compress or deduplicate anything but random bytes.
            var chunk = new byte[CHUNK_BYTES];
            while (file.size() < bytes) {
                ThreadLocalRandom.current().nextBytes(chunk);
                file.write(ByteBuffer.wrap(chunk));
            }
        }
    }

    /** Java cannot allocate blocks beyond the end of a file. */
    private void allocateBlocks(long offset, long bytes) {
        try {
            var process = new ProcessBuilder(
                            "fallocate",
                            "--keep-size",
                            "--offset=" + offset,
                            "--length=" + bytes,
                            journal.toAbsolutePath().toString())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            hasAllocatedBlocks = true;
            if (!process.waitFor(ALLOCATION_TIMEOUT)) {
                process.destroyForcibly();
            }
        } catch (IOException _) {
            // The system has no fallocate, and the spare file has to do.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Frees space for a write that has failed. Returns false if none is left. */
    boolean release(int bytes) {
        try (var file = FileChannel.open(spare, StandardOpenOption.WRITE)) {
            long size = file.size();
            file.truncate(Math.max(0, size - bytes - CHUNK_BYTES));
            return size > 0;
        } catch (IOException _) {
            // The caller reports the failure of its own write.
            return false;
        }
    }

    /** Gives the unused space back. */
    @Override
    public void close() {
        try {
            Files.deleteIfExists(spare);
            if (hasAllocatedBlocks) {
                // Unlike FileChannel.truncate, this also reaches the file system if the length does not change.
                try (var file = new RandomAccessFile(journal.toFile(), "rw")) {
                    file.setLength(file.length());
                }
            }
        } catch (IOException _) {
            // The space stays in use until the run is cleaned up, which must not change the result of the run.
        }
    }
}
