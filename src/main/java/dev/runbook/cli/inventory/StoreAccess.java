package dev.runbook.cli.inventory;

import dev.runbook.backup.catalogue.BackupFetch;
import dev.runbook.backup.writing.SealedBackups;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.StoreOptions;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.model.Secret;
import dev.runbook.seal.AllowedSigners;
import dev.runbook.seal.Identities;
import dev.runbook.store.Store;
import dev.runbook.store.StoreFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Opens stores of backups, with the keys of the options, the environment, and this user's own SSH settings. */
public record StoreAccess(StoreOptions keys, ConnectionOptions connections) {
    /** Opens the store of a URL; the caller closes it. */
    public Store open(String url) throws StoreFailure, UsageError {
        return Connections.stores(connections).open(url);
    }

    /** Writes backups into stores. */
    public SealedBackups writer() throws UsageError {
        return Connections.backups(connections);
    }

    /** Fetches from a store with these keys. */
    public BackupFetch fetch(Store store, BackupFetch.Progress progress) throws UsageError, IOException {
        return new BackupFetch(store, identities(), signers(), progress);
    }

    /** Returns the keys of {@code --allowed-signers}, or empty if signatures are not checked. */
    public Optional<AllowedSigners> signers() throws IOException {
        var file = keys.allowedSigners();
        return file.isEmpty() ? Optional.empty() : Optional.of(AllowedSigners.read(file.get()));
    }

    /** What decrypts backups and snapshots. */
    public Identities identities() throws UsageError, IOException {
        var file = keys.identity().or(StoreAccess::usualIdentity);
        var identities = file.isEmpty() ? Identities.NONE : Identities.read(file.get());
        return keys.passphraseFile().isEmpty()
                ? identities
                : identities.withPassphrase(passphrase(keys.passphraseFile().get()));
    }

    private static Optional<Path> usualIdentity() {
        return Optional.ofNullable(System.getenv("RUNBOOK_AGE_IDENTITY"))
                .filter(file -> !file.isEmpty())
                .map(Path::of);
    }

    private static Secret passphrase(Path file) throws UsageError {
        try {
            return new Secret(Files.readAllLines(file).stream()
                    .findFirst()
                    .filter(line -> !line.isEmpty())
                    .orElseThrow(() -> new UsageError("--passphrase-file " + file + " has an empty first line")));
        } catch (IOException e) {
            throw new UsageError("--passphrase-file " + file + " cannot be read ("
                    + e.getClass().getSimpleName() + "); check its path and mode");
        }
    }
}
