package dev.runbook.etcd.history.store;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.engine.crypto.AllowedSigners;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupFetcher;
import dev.runbook.etcd.backup.catalog.DownloadProgressReporter;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.history.select.BackupSides;
import dev.runbook.etcd.history.select.SideEvidence;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Supplies the connections and the keys with which backups are read. */
public interface BackupAccess extends SideEvidence {
    /** Opens the store at the given URL. The caller must close the store. */
    BackupStore openStore(String url) throws IOException;

    /** Opens a store to read its backups. The caller must close the result. */
    default StoreSource openSource(String url, Instant now) throws IOException {
        var signers = readAllowedSigners();
        return new StoreSource(openStore(url), signers, now);
    }

    /** Returns the keys that may sign a backup, or empty if signatures are not checked. */
    Optional<AllowedSigners> readAllowedSigners() throws IOException;

    AgeDecryptionKeys readAgeIdentities() throws IOException;

    /** Returns a problem if only signed backups may be used, because a snapshot file carries no signature. */
    Optional<Problem> checkUnsignedFile(Path snapshot);

    /** Returns a downloader that decrypts and verifies backups, and reports the progress of long downloads. */
    default BackupFetcher createFetcher(BackupStore store, Consumer<String> notes) throws IOException {
        return new BackupFetcher(store, readAgeIdentities(), readAllowedSigners(), new DownloadProgressReporter(notes));
    }

    /**
     * Returns the sides of the backups in a store. Credentials that may not read the store must still be able to back up, so
     * a failure is only a note.
     */
    default BackupSides readSides(String url, Consumer<String> notes) {
        List<Backup> backups = List.of();
        try (var source = openSource(url, Instant.now())) {
            backups = source.readOwnCluster().backups();
        } catch (IOException e) {
            if (!BackupStoreException.hasKind(e, BackupStoreException.FailureKind.MISSING)) {
                notes.accept("warning: cannot check the backups for a successor of this cluster: " + e.getMessage());
            }
        }
        return new BackupSides(backups, readJournalLineages());
    }
}
