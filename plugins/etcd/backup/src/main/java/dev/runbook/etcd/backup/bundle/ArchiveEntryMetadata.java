package dev.runbook.etcd.backup.bundle;

import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathAttributes;
import java.util.Optional;

/**
 * A file, directory or symbolic link in an archive of a host's files.
 *
 * @param path the original absolute path on the host
 * @param owner the owner's user name, or an empty string if the archive stores only numeric IDs
 * @param target the unresolved target of a symbolic link
 */
public record ArchiveEntryMetadata(
        String path,
        HostQueryResult.FileType kind,
        PathAttributes attributes,
        String owner,
        long size,
        Optional<String> target) {
    public boolean isDirectory() {
        return kind == HostQueryResult.FileType.DIRECTORY;
    }
}
