package dev.runbook.api.model;

import java.util.Optional;

/**
 * A zstd-compressed, unencrypted file in a backup store.
 *
 * @param store the URL of the store
 * @param object the object name in the store
 * @param downloaded whether the controller has a local copy to send to hosts that cannot reach the store
 */
public record BackupStoreFile(String store, String object, Optional<Boolean> downloaded) {
    /** Returns whether hosts must download the file from the backup store, because there is no local copy. */
    public boolean requiresDirectDownload() {
        return !downloaded.orElse(true);
    }

    /** Returns the file's URL without the store's query string. */
    @Override
    public String toString() {
        int options = store.indexOf('?');
        return (options < 0 ? store : store.substring(0, options)).replaceAll("/+$", "") + "/" + object;
    }
}
