package dev.runbook.engine.controller.planning;

import dev.runbook.engine.controller.caller.PlanListener;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** Reads input files into a cache in the background, because reading gigabytes takes seconds. */
final class FilePrefetch {
    /** The size in bytes from which reading a file takes long enough to examine the hosts meanwhile. */
    private static final long LARGE_FILE_SIZE = 32_000_000;

    private final Map<Path, Thread> readers = new LinkedHashMap<>();
    private boolean hasLargeFile;

    void start(Path file, Runnable read) {
        if (!Files.isRegularFile(file)) {
            return;
        }
        hasLargeFile |= file.toFile().length() >= LARGE_FILE_SIZE;
        var reader = Thread.ofPlatform()
                .daemon()
                .name("file-prefetch")
                // Ignore the error here, because the step that reads the file later reports the same error.
                .uncaughtExceptionHandler((_, _) -> {})
                .start(read);
        readers.put(file, reader);
    }

    boolean hasLargeFile() {
        return hasLargeFile;
    }

    /** Waits until all files have been read. Progress is shown only here, so that it cannot interrupt a prompt. */
    void await(PlanListener listener) {
        for (var reader : readers.entrySet()) {
            try (var _ = listener.onFileRead(reader.getKey())) {
                reader.getValue().join();
            } catch (InterruptedException e) {
                // The step that reads the file waits for the cache itself.
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
