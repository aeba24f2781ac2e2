package dev.runbook.etcd.core.bbolt;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException.CompressedFileReason;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException.EncryptedFileReason;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException.EtcdctlLogOutputReason;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException.FailureReason;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException.InvalidMagicNumberReason;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException.InvalidMetaPageReason;
import dev.runbook.etcd.core.bbolt.MetaPage.DamagedMetaPage;
import dev.runbook.etcd.core.bbolt.MetaPage.MissingMetaPage;
import dev.runbook.etcd.core.bbolt.MetaPage.ValidMetaPage;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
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
    private static final Map<String, FailureReason> OTHER_FORMATS = Map.ofEntries(
            Map.entry("\u001f\u008b", new CompressedFileReason("gzip", "gunzip")),
            Map.entry("(\u00b5/\u00fd", new CompressedFileReason("zstd", "unzstd")),
            Map.entry("\u00fd7zXZ\0", new CompressedFileReason("xz", "unxz")),
            Map.entry("BZh", new CompressedFileReason("bzip2", "bunzip2")),
            Map.entry("\4\"M\u0018", new CompressedFileReason("lz4", "unlz4")),
            Map.entry("PK\3\4", new CompressedFileReason("zip", "unzip")),
            Map.entry("age-encryption.org/v1", new EncryptedFileReason("age", "age -d -i KEY")),
            Map.entry("-----BEGIN AGE ENCRYPTED FILE-----", new EncryptedFileReason("age", "age -d -i KEY")),
            Map.entry("-----BEGIN PGP MESSAGE-----", new EncryptedFileReason("PGP", "gpg -d")),
            Map.entry("Salted__", new EncryptedFileReason("openssl", "openssl enc -d")),
            Map.entry("Snapshot saved at ", new EtcdctlLogOutputReason()));

    private MetaPageSelector() {}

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
    static FailureReason diagnoseInvalidFile(MemorySegment file) {
        var first = MetaPage.readAt(file, 0);
        var second = findSecondMetaPage(file);
        return first instanceof MissingMetaPage && second instanceof MissingMetaPage
                ? detectNonBboltFormat(file).orElseGet(() -> new InvalidMagicNumberReason(first.validationError()))
                : new InvalidMetaPageReason(first.validationError(), second.validationError());
    }

    private static Optional<FailureReason> detectNonBboltFormat(MemorySegment file) {
        var start = MappedMemoryReader.copyToByteArray(file.asSlice(0, Math.min(file.byteSize(), 64)));
        var text = new String(start, StandardCharsets.ISO_8859_1);
        return OTHER_FORMATS.keySet().stream()
                .filter(text::startsWith)
                .findFirst()
                .map(OTHER_FORMATS::get);
    }
}
