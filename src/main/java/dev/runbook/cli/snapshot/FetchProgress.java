package dev.runbook.cli.snapshot;

import dev.runbook.backup.catalogue.BackupFetch;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.text.Sizes;
import java.time.Duration;

/** Notes how far a fetch is, for those that last. */
public final class FetchProgress implements BackupFetch.Progress {
    private static final long INTERVAL = Duration.ofSeconds(5).toNanos();

    private final Terminal terminal;
    private long last = System.nanoTime();

    public FetchProgress(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public void fetched(String object, long bytes, long total) {
        long now = System.nanoTime();
        if (now - last >= INTERVAL) {
            last = now;
            terminal.note(object + ": " + Sizes.of(bytes) + " of " + Sizes.of(total));
        }
    }
}
