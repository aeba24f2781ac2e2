package dev.runbook.etcd.history.shipping;

import dev.runbook.engine.crypto.AllowedSigners;
import dev.runbook.engine.crypto.SshSigner;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.backup.catalog.BackupPart;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.history.store.StoreSource;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The store to which a log is shipped.
 *
 * @param store the directory of one cluster
 * @param recipients the age public keys, or an empty list for no encryption
 */
public record ShippingTarget(BackupStore store, List<String> recipients, Optional<SshSigner> signer) {
    /** Returns the lists of host files in the backups, newest first. If the log is signed, they must have the same signer. */
    List<BackupManifest.Files> listHostFiles(Instant now) throws IOException {
        return new StoreSource(store, toAllowedSigners(), now)
                .readOwnCluster().listDated().stream()
                        .flatMap(backup -> backup.listHostFiles().stream())
                        .toList();
    }

    Optional<AllowedSigners> toAllowedSigners() throws IOException {
        return signer.isPresent() ? Optional.of(signer.get().toAllowedSigners()) : Optional.empty();
    }

    /** Throws if the log would be protected less than the backups next to it, which are given newest first. */
    void requireSameProtection(List<Backup> backups) throws BackupException {
        if (recipients.isEmpty() && backups.stream().anyMatch(Backup::isEncrypted)) {
            throw new BackupException(
                    "the backups in " + store.url() + " are encrypted, but the log would not be",
                    "pass --encrypt-to with the public key of the backups");
        }
        var keys = backups.stream()
                .flatMap(backup -> backup.findSnapshotManifest().stream())
                .findFirst()
                .map(manifest -> manifest.stored().recipients())
                .orElse(List.of());
        if (!keys.isEmpty() && Collections.disjoint(keys, recipients)) {
            throw new BackupException(
                    "the newest backup in " + store.url() + " is encrypted to other keys than the log would be",
                    "pass --encrypt-to with a public key of that backup. To change the key, first take a backup with the new one");
        }
        if (signer.isEmpty()
                && backups.stream()
                        .limit(1)
                        .flatMap(backup -> backup.parts().stream())
                        .anyMatch(BackupPart::signed)) {
            throw new BackupException(
                    "the newest backup in " + store.url() + " is signed, but the log would not be",
                    "pass --sign-with with the key of the backups");
        }
    }
}
