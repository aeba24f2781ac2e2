package dev.runbook.etcd.backup.catalog;

import dev.runbook.engine.formats.text.ByteSizeFormatter;
import java.time.Duration;
import java.util.function.Consumer;

/** Reports the progress of a long backup download every five seconds. */
public final class DownloadProgressReporter implements BackupFetcher.DownloadProgressListener {
    private static final long INTERVAL = Duration.ofSeconds(5).toNanos();

    private final Consumer<String> notes;
    private long last = System.nanoTime();

    public DownloadProgressReporter(Consumer<String> notes) {
        this.notes = notes;
    }

    @Override
    public void onProgress(String object, long bytes, long total) {
        long now = System.nanoTime();
        if (now - last >= INTERVAL) {
            last = now;
            notes.accept(object + ": " + ByteSizeFormatter.format(bytes) + " of " + ByteSizeFormatter.format(total));
        }
    }
}
