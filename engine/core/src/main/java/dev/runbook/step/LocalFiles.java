package dev.runbook.step;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Files on this machine that a step sends, or would write; the same path gives the same answer within one plan. */
@FunctionalInterface
public interface LocalFiles {
    /** Empty when there is no such file, or it cannot be read. */
    Optional<LocalFile> read(Path path);

    /** Whether anything has this path, readable or not. */
    default boolean exists(Path path) {
        return read(path).isPresent();
    }

    /** Bytes that a new file of this path may have. */
    default long freeAt(Path path) {
        return Long.MAX_VALUE;
    }

    /**
     * A file of a host in the backup that a snapshot is of; empty where there is none.
     *
     * @throws IOException when the files of the backup cannot be fetched
     */
    default Optional<String> inBackup(Path snapshot, String host, String path) throws IOException {
        return Optional.empty();
    }

    /**
     * Checks the signature of host files.
     *
     * @param local the snapshot of a backup in a store, or the archive of one host on the controller
     */
    default SignatureStatus signatureOf(Path local) {
        return new SignatureStatus.NotChecked();
    }

    /** Paths in a tar archive of a host's files. */
    default HostFiles hostFiles(Path archive) {
        return new HostFiles.Bad("archives are not read here");
    }

    /**
     * Size and hash of a file.
     *
     * @param size in bytes
     * @param sha256 in hex
     */
    record LocalFile(long size, String sha256) {}
}
