package dev.runbook.step;

import dev.runbook.model.Problem;
import dev.runbook.model.StoredFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Files of other places, such as backups in a store, that a runbook may name where it takes a path. */
public interface RemoteFiles {
    /** For an invocation that reads no file: every URL stands for a path that is never read. */
    RemoteFiles UNREAD = new RemoteFiles() {
        @Override
        public Optional<Path> localOf(String text) {
            return text.contains("://") ? Optional.of(Path.of("/", text)) : Optional.empty();
        }

        @Override
        public Optional<Problem> fetch(Path local) {
            return Optional.empty();
        }
    };

    /** Where the file lies on this machine once it is fetched; empty for what names no remote file. Fetches nothing. */
    Optional<Path> localOf(String text);

    /** The file without its compression, which may be a copy, once it is fetched. */
    default Path plain(Path local) {
        return local;
    }

    /** Where a fetched file came from, if hosts can fetch the same bytes there. */
    default Optional<StoredFile> storedAt(Path local) {
        return Optional.empty();
    }

    /** Whether databases come to this machine. If not, a backup stays in its store, and a safety snapshot on its host. */
    default boolean downloads() {
        return true;
    }

    /** What its manifest says of a snapshot that stays in its store, once that is fetched. */
    default Optional<SnapshotFacts> described(Path local) {
        return Optional.empty();
    }

    /** Fetches the file of such a path, once; what is wrong, if anything. Any other path needs nothing. */
    Optional<Problem> fetch(Path local);

    /** The tar archives of the hosts in the backup that a fetched snapshot is of, by host; none for any other file. */
    default SortedMap<String, byte[]> archivesBeside(Path local) throws IOException {
        return new TreeMap<>();
    }

    /**
     * Checks the signature of host files.
     *
     * @param local the snapshot of a backup in a store, or the archive of one host on the controller
     */
    default SignatureStatus signatureOf(Path local) {
        return new SignatureStatus.NotChecked();
    }

    /** Writes a file of another place beside the fetched ones: as private as they are, and removed with them. */
    default Path writePrivately(String name, byte[] content) throws IOException {
        throw new IOException("this command fetches no files; try `runbook plan`");
    }
}
