package dev.runbook.browse;

import dev.runbook.backup.catalogue.Backup;
import dev.runbook.backup.catalogue.BackupFetch;
import dev.runbook.backup.catalogue.Part;
import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.etcd.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/**
 * A snapshot of some time, in a file or in a store.
 *
 * @param identity differs where the contents do
 * @param recipients to whom it is encrypted, and with it its index
 */
public record DatedSnapshot(String name, Instant taken, String identity, List<String> recipients, Opener opener) {
    public DatedSnapshot {
        recipients = List.copyOf(recipients);
    }

    /** Opens it; the caller closes it. */
    @FunctionalInterface
    public interface Opener {
        SnapshotFile open() throws IOException, BadSnapshot;
    }

    public static DatedSnapshot of(Path file) throws IOException {
        var written = Files.getLastModifiedTime(file).toInstant();
        return new DatedSnapshot(
                file.toString(),
                written,
                file.toRealPath() + " " + Files.size(file) + " " + written,
                List.of(),
                () -> SnapshotFile.open(file));
    }

    /** Of a backup with a whole snapshot. */
    public static DatedSnapshot of(Backup backup, BackupFetch fetch) {
        var stored = backup.snapshot().flatMap(Part::described).orElseThrow().stored();
        return new DatedSnapshot(
                backup.name().stem(),
                backup.name().taken(),
                stored.sha256(),
                stored.recipients(),
                () -> fetch.toMemory(backup));
    }
}
