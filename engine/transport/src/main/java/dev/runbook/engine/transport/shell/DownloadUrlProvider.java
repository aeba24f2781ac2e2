package dev.runbook.engine.transport.shell;

import dev.runbook.api.model.BackupStoreFile;
import dev.runbook.api.model.SensitiveString;
import java.util.Optional;

/** A service that lets a host download a file directly from a backup store, instead of from the controller. */
@FunctionalInterface
public interface DownloadUrlProvider extends HostService {
    /**
     * A URL, valid for a few minutes, from which a host can download a backup file directly. If no CA certificates are
     * given, the server is verified with the system trust store.
     */
    record DownloadUrl(SensitiveString url, Optional<String> caCertificates) {}

    /** Returns a temporary URL, or empty if the store does not support such URLs or cannot be opened. */
    Optional<DownloadUrl> createDownloadUrl(BackupStoreFile file);
}
