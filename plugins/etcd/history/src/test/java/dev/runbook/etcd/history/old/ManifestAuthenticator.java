package dev.runbook.etcd.history.old;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.runbook.engine.crypto.AllowedSigners;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.BackupFetcher;
import dev.runbook.etcd.backup.catalog.BackupStoreObject;
import java.util.Optional;

/**
 * Decides which manifests of a store are authentic. Without allowed signers, every manifest is accepted.
 *
 * @param storeUrl the URL of the store, if a backup must be in the directory of its own cluster. A signature proves
 *     which cluster a backup belongs to, but anyone can copy the backup to the directory of another cluster. Empty if
 *     the user has selected a backup by its name, which includes the cluster.
 */
record ManifestAuthenticator(Optional<AllowedSigners> signers, Optional<String> storeUrl) {
    /** Returns the reason why a manifest is not authentic, or empty if the manifest is accepted. */
    Optional<String> findRejectionReason(BackupStoreObject manifest, byte[] json, Optional<byte[]> signature) {
        if (signers.isEmpty()) {
            return Optional.empty();
        }
        try {
            BackupFetcher.verifySignature(
                    signers.get(),
                    manifest.stored().name(),
                    json,
                    signature.map(bytes -> new String(bytes, UTF_8)),
                    manifest.backup());
        } catch (BackupCryptoException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
        var cluster = manifest.backup().cluster();
        return storeUrl.map(
                        url -> BackupName.parseClusterName(manifest.directory().isEmpty() ? url : manifest.directory()))
                .filter(directory -> !directory.equals(cluster))
                .map(directory ->
                        "the backup belongs to cluster " + cluster + ", but is in the directory " + directory);
    }
}
