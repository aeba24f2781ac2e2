package dev.runbook.cli.snapshot;

import dev.runbook.cli.inventory.StoreAccess;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.StoreOptions;
import dev.runbook.cli.terminal.ScratchFolder;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.etcd.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Opens what a command takes as a snapshot: a file of this machine, or a backup in a store.
 *
 * @param text as the operator wrote it
 */
public record SnapshotArgument(String text) {
    public static final String DESCRIPTION =
            "A snapshot, a copied member/snap/db, either as zstd or gzip compressed it, or a backup in a store, such"
                    + " as s3://BUCKET/prod/latest.";

    /** A fetched backup has no name any more once it is open, so nothing of it remains on the disk. */
    public SnapshotFile open(Terminal terminal, StoreOptions keys) throws BadSnapshot, UsageError, IOException {
        try (var scratch =
                new ScratchFolder(ScratchFolder.newPathIn(ScratchFolder.systemDirectory()), ScratchFolder::delete)) {
            var backups = new FetchedBackups(terminal, new StoreAccess(keys, new ConnectionOptions()), scratch);
            var local = backups.localOf(text).orElseGet(() -> Path.of(text));
            var problem = backups.fetch(local);
            if (problem.isPresent()) {
                throw new UsageError(
                        problem.get().summary() + "; " + problem.get().next());
            }
            return SnapshotFile.open(backups.plain(local));
        }
    }
}
