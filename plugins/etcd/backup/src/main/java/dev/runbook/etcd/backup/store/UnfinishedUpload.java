package dev.runbook.etcd.backup.store;

import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * An upload that is still running, or whose writer has died. Its data uses space in the store, but is not an object.
 *
 * @param name the name that the object would have
 * @param id the upload ID in S3, or the path of the hidden file within a directory
 * @param size the bytes that have arrived, if the store reports them
 * @param lastWrite the time at which the upload last made progress, if the store reports it
 */
public record UnfinishedUpload(String name, String id, Optional<Long> size, Optional<Instant> lastWrite) {
    private static final Pattern PARTIAL_FILE = Pattern.compile("((?:.*/)?)\\.([^/]+)\\.part-[0-9a-f]{8}");

    /** Returns a unique name for the hidden file that receives the upload of a file. */
    public static String generatePartialFileName(String fileName) {
        return "." + fileName + ".part-" + UUID.randomUUID().toString().substring(0, 8);
    }

    /** Returns the upload that a file belongs to, or empty if it is not such a hidden file. */
    public static Optional<UnfinishedUpload> fromPartialFile(StoredObject file) {
        var match = PARTIAL_FILE.matcher(file.name());
        return match.matches()
                ? Optional.of(new UnfinishedUpload(
                        match.group(1) + match.group(2),
                        file.name(),
                        Optional.of(file.size()),
                        Optional.of(file.modified())))
                : Optional.empty();
    }
}
