package dev.runbook.etcd.backup.store.factory;

import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.transport.local.LocalEnvironment;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreFactory;
import dev.runbook.etcd.backup.store.directory.FileSystemBackupStore;
import dev.runbook.etcd.backup.store.s3.S3Store;
import dev.runbook.etcd.backup.store.sftp.SftpDialer;
import dev.runbook.etcd.backup.store.sftp.SftpStore;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Opens the type of store that matches the scheme of a URL. */
public record DefaultBackupStoreFactory(SftpDialer dialer, LocalEnvironment environment) implements BackupStoreFactory {

    @Override
    public BackupStore open(String url) throws BackupStoreException {
        var end = url.indexOf("://");
        if (end < 0) {
            return openDirectory(url);
        }
        var scheme = url.substring(0, end);
        return switch (scheme) {
            case "s3" -> S3Store.open(url, environment.variables().orElse(Map.of()));
            case "sftp" -> SftpStore.open(url, dialer);
            case "file" -> openDirectory(url.substring("file://".length()));
            default ->
                throw BackupStoreException.forInvalidArgument(
                        "unsupported store type " + scheme + "://",
                        SpellingSuggester.buildHint(scheme, List.of("s3", "sftp"))
                                + "; for a local directory, specify its absolute path");
        };
    }

    private static BackupStore openDirectory(String text) throws BackupStoreException {
        var path = Path.of(text);
        if (!path.isAbsolute() || path.normalize().getNameCount() == 0) {
            throw BackupStoreException.forInvalidArgument(
                    "invalid store \"" + text + "\": a directory must be specified as an absolute path",
                    path.isAbsolute()
                            ? "specify a directory other than /"
                            : "use " + path.toAbsolutePath().normalize());
        }
        return new FileSystemBackupStore(path);
    }
}
