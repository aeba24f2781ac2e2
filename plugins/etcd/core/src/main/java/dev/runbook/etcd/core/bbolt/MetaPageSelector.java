package dev.runbook.etcd.core.bbolt;

import dev.runbook.engine.crypto.FileFormat;
import dev.runbook.etcd.core.bbolt.MetaPage.DamagedMetaPage;
import dev.runbook.etcd.core.bbolt.MetaPage.MissingMetaPage;
import dev.runbook.etcd.core.bbolt.MetaPage.ValidMetaPage;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Selects the most recent valid meta page, as bbolt does when it opens a file. */
final class MetaPageSelector {
    /**
     * The number of page sizes to try when the first meta page is invalid. Like bbolt, this class tries 1 KiB to 16 MiB
     * (bbolt: db.go, getPageSizeFromSecondMeta).
     */
    private static final int PAGE_SIZE_CANDIDATES = 15;

    /** The signatures of file formats that are often mistaken for snapshots. Each character represents a byte. */
    private static final Map<String, String> OTHER_FORMATS = Map.ofEntries(
            Map.entry("-----BEGIN PGP MESSAGE-----", describeEncryption("PGP", "gpg -d")),
            Map.entry("Salted__", describeEncryption("openssl", "openssl enc -d")),
            // See findings/etcdctl-snapshot-to-stdout.sh.
            Map.entry(
                    "Snapshot saved at ",
                    "the file contains only the success message of etcdctl, not a snapshot. `etcdctl snapshot save"
                            + " /dev/stdout` does not write the snapshot to the pipe, but to a regular file that"
                            + " replaces /dev/stdout. To recover the snapshot, copy that file before the host restarts."
                            + " For a container, copy /proc/PID/root/dev/stdout before the container exits"));

    private static final Map<FileFormat, String> DECOMPRESSORS =
            Map.of(FileFormat.GZIP, "gunzip", FileFormat.BZIP2, "bunzip2");

    static final String NOT_BBOLT = "the file is not an etcd snapshot because it is not a bbolt database: ";

    private MetaPageSelector() {}

    private static String describeEncryption(String format, String command) {
        return "the snapshot is encrypted with " + format + "; decrypt it first with `" + command + "`";
    }

    /** Returns the most recent valid meta page, or empty if the file has none. */
    static Optional<MetaPage> selectNewestValidMetaPage(MemorySegment file) {
        if (MetaPage.readAt(file, 0) instanceof ValidMetaPage(var first)) {
            return MetaPage.readAt(file, first.pageSize()) instanceof ValidMetaPage(var second)
                            && second.pageSize() == first.pageSize()
                            && Long.compareUnsigned(second.transaction(), first.transaction()) > 0
                    ? Optional.of(second)
                    : Optional.of(first);
        }
        return findSecondMetaPage(file) instanceof ValidMetaPage(var second) ? Optional.of(second) : Optional.empty();
    }

    /** Searches for the second meta page when the page size is unknown. */
    private static MetaPage.ReadResult findSecondMetaPage(MemorySegment file) {
        MetaPage.ReadResult result = new MissingMetaPage("no second meta page found in the bbolt database");
        for (int probe = 0; probe < PAGE_SIZE_CANDIDATES; probe++) {
            long offset = 1024L << probe;
            switch (MetaPage.readAt(file, offset)) {
                case ValidMetaPage valid
                when valid.meta().pageSize() == offset -> {
                    return valid;
                }
                case ValidMetaPage(var meta) ->
                    result = new DamagedMetaPage("the bbolt meta page has the unexpected page size " + meta.pageSize()
                            + " at byte " + offset);
                case DamagedMetaPage damaged -> result = damaged;
                case MissingMetaPage _ -> {}
            }
        }
        return result;
    }

    /** Returns the reason why the file has no valid meta page. */
    static String diagnoseInvalidFile(MemorySegment file) {
        var first = MetaPage.readAt(file, 0);
        var second = findSecondMetaPage(file);
        return first instanceof MissingMetaPage && second instanceof MissingMetaPage
                ? detectNonBboltFormat(file).orElse(NOT_BBOLT + first.validationError())
                : "the snapshot has two corrupt meta pages: " + first.validationError() + "; "
                        + second.validationError();
    }

    private static Optional<String> detectNonBboltFormat(MemorySegment file) {
        var start = MappedMemoryReader.copyToByteArray(
                file.asSlice(0, Math.min(file.byteSize(), FileFormat.PREFIX_LENGTH)));
        var format = FileFormat.detect(start);
        var name = format.name().toLowerCase(Locale.ROOT);
        return switch (format) {
            case AGE -> Optional.of(describeEncryption(name, "age -d -i KEY"));
            case TAR -> Optional.of("the file is a tar archive; extract the snapshot first with `tar -xf`");
            case OTHER ->
                OTHER_FORMATS.keySet().stream()
                        .filter(new String(start, StandardCharsets.ISO_8859_1)::startsWith)
                        .findFirst()
                        .map(OTHER_FORMATS::get);
            default ->
                Optional.of("the snapshot is compressed with " + name + "; decompress it first with `"
                        + DECOMPRESSORS.getOrDefault(format, "un" + name) + "`");
        };
    }
}
