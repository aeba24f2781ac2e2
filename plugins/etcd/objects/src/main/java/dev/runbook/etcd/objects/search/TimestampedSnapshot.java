package dev.runbook.etcd.objects.search;

import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupFetcher;
import dev.runbook.etcd.backup.catalog.SnapshotUnpacker;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/**
 * A timestamped etcd snapshot in a file or a backup store.
 *
 * @param location the argument that selects the snapshot in a command
 * @param identity a string that changes whenever the snapshot's content changes
 * @param recipients the age recipients for which the snapshot and its index are encrypted
 */
public record TimestampedSnapshot(
        String name, String location, Instant taken, String identity, List<String> recipients, SnapshotOpener opener) {
    public TimestampedSnapshot {
        recipients = List.copyOf(recipients);
    }

    public String describe() {
        return name + " (taken at " + taken.truncatedTo(ChronoUnit.SECONDS) + ")";
    }

    /** Opens a snapshot, which the caller must close. */
    @FunctionalInterface
    public interface SnapshotOpener {
        SnapshotFile open() throws IOException, InvalidSnapshotException;
    }

    public static TimestampedSnapshot of(Path file) throws IOException {
        var written = Files.getLastModifiedTime(file).toInstant();
        return new TimestampedSnapshot(
                file.toString(),
                file.toString(),
                written,
                file.toRealPath() + " " + Files.size(file) + " " + written,
                List.of(),
                () -> SnapshotUnpacker.openUnencrypted(file));
    }

    /** Creates a timestamped snapshot from a backup, which must contain a complete etcd snapshot. */
    public static TimestampedSnapshot of(Backup backup, String store, BackupFetcher fetcher) {
        var stored = backup.findSnapshotManifest().orElseThrow().stored();
        return new TimestampedSnapshot(
                backup.name().baseName(),
                backup.formatLocationIn(store),
                backup.name().taken(),
                stored.sha256(),
                stored.recipients(),
                () -> fetcher.fetchSnapshotIntoMemory(backup));
    }
}
