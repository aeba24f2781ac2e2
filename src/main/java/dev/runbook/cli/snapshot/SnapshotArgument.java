package dev.runbook.cli.snapshot;

import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.options.BackupKeyOptions;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.io.TemporaryDirectory;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.etcd.history.store.BackupDownloadCache;
import java.io.IOException;

/** A command-line argument, as the user typed it, that names a local snapshot file or a backup in a store. */
public record SnapshotArgument(String text) {
    public static final String DESCRIPTION =
            "A snapshot file or a copy of member/snap/db, optionally compressed with zstd or gzip or in a zip or tar archive, or a backup in a"
                    + " store, such as s3://BUCKET/prod/latest.";

    /** Opens the snapshot. A downloaded copy is unlinked as soon as it is open, so nothing is left on disk. */
    public SnapshotFile open(Terminal terminal, BackupKeyOptions keys)
            throws InvalidSnapshotException, UsageException, IOException {
        try (var scratch = new TemporaryDirectory(
                TemporaryDirectory.generatePathIn(TemporaryDirectory.systemTempDirectory()),
                TemporaryDirectory::delete,
                terminal.environment()::printWarningAtExit)) {
            var backups = new BackupDownloadCache(
                    terminal::printNote,
                    new BackupStoreConnector(keys, new ConnectionOptions(terminal.environment())),
                    scratch,
                    true);
            var local = backups.resolveLocalPath(text)
                    .orElseGet(() -> terminal.environment().directory().resolve(text));
            var problem = backups.fetch(local);
            if (problem.isPresent()) {
                BackupDownloadCache.rethrowStoreFailure(problem.get());
                throw new UsageException(problem.get());
            }
            var copy = backups.describe(local).content();
            try {
                return SnapshotFile.open(copy);
            } catch (InvalidSnapshotException e) {
                throw copy.equals(local) ? e : new InvalidSnapshotException(local, e.reason());
            }
        }
    }
}
