package dev.runbook.etcd.backup.store.sftp;

import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreUrl;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * The location and settings parsed from an SFTP store URL.
 *
 * @param user the login name, or empty for the name of the local user
 * @param key the private key file to use instead of the default keys
 * @param directory the absolute path of the directory
 * @param query the options as the user wrote them, with the question mark, or an empty string
 */
public record SftpLocation(
        Optional<String> user, String host, int port, Optional<Path> key, String directory, String query) {
    public static SftpLocation parse(String text) throws BackupStoreException {
        var url = BackupStoreUrl.parse(text, Set.of("key"));
        if (url.host().isEmpty() || url.path().isEmpty()) {
            throw BackupStoreException.forInvalidArgument(
                    "an SFTP store URL must include a host and a directory",
                    "use the form sftp://USER@HOST/ABSOLUTE/PATH");
        }
        return new SftpLocation(
                url.user(),
                url.host(),
                url.port().orElse(22),
                url.option("key").map(Path::of),
                "/" + url.path(),
                text.replaceFirst("^[^?]*", ""));
    }

    String url() {
        var address = host.contains(":") ? "[" + host + "]" : host;
        return "sftp://" + user.map(name -> name + "@").orElse("") + address + (port == 22 ? "" : ":" + port)
                + BackupStoreUrl.percentEncodePath(directory);
    }
}
