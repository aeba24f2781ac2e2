package dev.runbook.cli.backups;

import dev.runbook.backup.catalogue.Backup;
import dev.runbook.backup.catalogue.BackupFetch;
import dev.runbook.backup.catalogue.BackupFinder;
import dev.runbook.backup.catalogue.BackupLocation;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.store.Store;
import java.io.IOException;
import java.time.Instant;
import java.util.SortedMap;

/**
 * The backup that a command is called with, and its store.
 *
 * @param part that the operator named; the snapshot if none
 */
record OpenedBackup(Store store, Backup backup, String part) implements AutoCloseable {
    /** How the operator may name one. */
    static final String LABEL = "BACKUP";

    static final String DESCRIPTION =
            "A backup's name after its store, such as s3://BUCKET/prod/prod-20261218T145500Z-r12345; or the folder of a"
                    + " cluster for its newest one, alone or with /latest-verified.";

    /** Finds the backup, and tells why newer ones were passed over. */
    static OpenedBackup find(Terminal terminal, AccessOptions access, String text) throws IOException, UsageError {
        var location = BackupLocation.parse(text);
        var store = access.stores().open(location.store());
        try {
            var found = BackupFinder.find(store, location.choice(), Instant.now());
            found.notes().forEach(terminal::note);
            return new OpenedBackup(store, found.backup(), location.part());
        } catch (IOException | RuntimeException e) {
            store.close();
            throw e;
        }
    }

    /** Fetches the files of every host, and fails if the part of any host is incomplete. */
    SortedMap<String, BackupFetch.HostPart> hostParts(BackupFetch fetch) throws IOException {
        for (var host : backup.hostParts()) {
            fetch.manifest(backup, host.name());
        }
        return fetch.hostParts(backup);
    }

    @Override
    public void close() {
        store.close();
    }
}
