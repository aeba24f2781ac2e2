package dev.runbook.etcd.history.select;

import com.google.common.io.ByteStreams;
import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.engine.crypto.AllowedSigners;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.crypto.DecodingStreams;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.StreamDigest;
import dev.runbook.etcd.cluster.wal.EndOfLog;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.copies.SampledWrite;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.core.store.ProtobufView;
import dev.runbook.etcd.core.wal.CommittedEntryReader;
import dev.runbook.etcd.core.wal.RaftEntry;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * An object with consecutive committed entries of a shipped log. A piece without entries is a heartbeat. The name holds
 * all these values, so a listing shows what is recoverable, and no name is ever used for other content.
 *
 * <p>The content is compressed and encrypted like a backup, and consists of Raft entries that each follow their length
 * as a 32-bit big-endian number. The SSH signature of the name, if any, follows the content. Then come samples
 * of the last writes, one on each line. They are not signed, because they can only cause a refusal.
 *
 * @param start the entry before the first one
 * @param end the last entry
 * @param revision a revision that the last entry has reached
 * @param time a time before which every acknowledged write is at or before the last entry, by the shipper's clock
 * @param size the bytes of the content
 * @param hash the first half of the content's SHA-256, in hexadecimal
 */
public record LogPiece(
        History history,
        Position start,
        Position end,
        long revision,
        Instant time,
        long size,
        String hash,
        boolean encrypted) {
    public static final String DIRECTORY = "log/";

    /** Orders pieces by their first entry. Of those that start together, the one that reaches furthest comes first. */
    static final Comparator<LogPiece> BY_RANGE = Comparator.comparingLong((LogPiece piece) -> piece.start.index())
            .thenComparingLong(piece -> -piece.end.index())
            .thenComparing(LogPiece::time, Comparator.reverseOrder());

    static final Comparator<LogPiece> BY_END =
            Comparator.comparingLong((LogPiece piece) -> piece.end.index()).thenComparing(LogPiece::time);

    private static final int HASH_DIGITS = 32;
    private static final int MAX_SIGNATURE_BYTES = 16 << 10;

    /** More than the largest message that etcd's members exchange by default. */
    private static final int MAX_ENTRY_BYTES = 64 << 20;

    private static final Pattern SAMPLE = Pattern.compile("\nwrite (\\d{1,18}) (\\p{XDigit}{1,16}) (\\p{XDigit}{1,4})");

    private static final Pattern NAME = Pattern.compile(DIRECTORY
            + "(\\d{1,12})-(\\p{XDigit}{1,16})/(\\d{1,18})-(\\d{1,18})-(\\p{XDigit}{1,16})-(\\p{XDigit}{1,16})"
            + "-r(\\d{1,18})-t(\\d{1,15})-s(\\d{1,15})-([0-9a-f]{32})\\.zst(\\.age)?");

    /**
     * The pieces that continue each other. A shipper begins a history with a backup whenever it cannot show that the
     * cluster continues the last piece. The cluster ID is not enough, because an erased or reverted cluster keeps its ID.
     *
     * @param start the time in the name of that backup
     */
    public record History(Instant start, ClusterId clusterId) {}

    /**
     * Identifies an entry.
     *
     * @param fingerprint see {@link RaftEntry#computeFingerprint}, or 0 if the entry is known only from a backup
     */
    public record Position(long index, long fingerprint) {
        public static Position of(RaftEntry entry) {
            return new Position(entry.index(), entry.computeFingerprint());
        }
    }

    /** Returns the name within the cluster's directory. */
    public String name() {
        return String.format(
                Locale.ROOT,
                "%s%d-%s/%012d-%012d-%x-%x-r%d-t%d-s%d-%s.zst%s",
                DIRECTORY,
                history.start().getEpochSecond(),
                history.clusterId(),
                start.index() + 1,
                end.index(),
                start.fingerprint(),
                end.fingerprint(),
                revision,
                time.toEpochMilli(),
                size,
                hash,
                encrypted ? ".age" : "");
    }

    /** Parses the name of an object within a cluster's directory. Returns empty for any other object. */
    public static Optional<LogPiece> parse(String name) {
        var fields = NAME.matcher(name);
        if (!fields.matches()) {
            return Optional.empty();
        }
        return Optional.of(new LogPiece(
                        new History(
                                Instant.ofEpochSecond(Long.parseLong(fields.group(1))),
                                ClusterId.parse(fields.group(2))),
                        new Position(Long.parseLong(fields.group(3)) - 1, Long.parseUnsignedLong(fields.group(5), 16)),
                        new Position(Long.parseLong(fields.group(4)), Long.parseUnsignedLong(fields.group(6), 16)),
                        Long.parseLong(fields.group(7)),
                        Instant.ofEpochMilli(Long.parseLong(fields.group(8))),
                        Long.parseLong(fields.group(9)),
                        fields.group(10),
                        fields.group(11) != null))
                .filter(piece ->
                        piece.start.index() <= piece.end.index() && piece.name().equals(name));
    }

    public EndOfLog toEndOfLog(boolean lost) {
        return new EndOfLog(
                history.clusterId(),
                end.index(),
                end.fingerprint(),
                revision,
                time.truncatedTo(ChronoUnit.SECONDS),
                lost);
    }

    public static String abbreviateHash(StreamDigest digest) {
        return digest.sha256().substring(0, HASH_DIGITS);
    }

    /** Returns whether this piece has everything that another one has, and more. */
    public boolean supersedes(LogPiece other) {
        return start.index() <= other.start.index()
                && end.index() >= other.end.index()
                && !time.isBefore(other.time)
                && BY_RANGE.compare(this, other) < 0;
    }

    public static String formatSamples(List<SampledWrite> writes) {
        return writes.stream()
                .map(write ->
                        String.format(Locale.ROOT, "\nwrite %d %x %x", write.revision(), write.key(), write.value()))
                .collect(Collectors.joining());
    }

    /** Copies the content of the stored object, and returns its samples. Throws unless the content and the signature match the name. */
    public List<SampledWrite> verify(InputStream stored, Optional<AllowedSigners> signers, OutputStream content)
            throws IOException {
        var digest = new StreamDigest();
        ByteStreams.limit(stored, size).transferTo(digest.wrapStream(content));
        if (digest.size() != size || !abbreviateHash(digest).equals(hash)) {
            throw createDamageError("its content does not match the hash in its name");
        }
        var trailer = new String(stored.readNBytes(MAX_SIGNATURE_BYTES), StandardCharsets.US_ASCII);
        var signature = SAMPLE.matcher(trailer).replaceAll("");
        if (signers.isPresent()) {
            if (signature.isEmpty()) {
                throw new BackupCryptoException(
                        BackupCryptoException.FailureKind.UNTRUSTED,
                        "it is not signed",
                        "investigate who wrote the object");
            }
            signers.get()
                    .verify(
                            "it",
                            name().getBytes(StandardCharsets.US_ASCII),
                            signature,
                            BackupManifest.NAMESPACE,
                            time);
        }
        return SAMPLE.matcher(trailer)
                .results()
                .map(line -> new SampledWrite(
                        Long.parseLong(line.group(1)),
                        1,
                        Long.parseUnsignedLong(line.group(2), 16),
                        Integer.parseInt(line.group(3), 16)))
                .toList();
    }

    /** Decodes verified content, and throws unless it has exactly the entries that the name states. */
    public void readEntries(
            InputStream content, AgeDecryptionKeys identities, CommittedEntryReader.EntryConsumer consumer)
            throws IOException {
        try (var entries = new DataInputStream(
                new BufferedInputStream(DecodingStreams.open("it", content, identities), 1 << 16))) {
            for (long index = start.index() + 1; index <= end.index(); index++) {
                int length = entries.readInt();
                var entry = new RaftEntry(new ProtobufView(
                        MemorySegment.ofArray(entries.readNBytes(Math.clamp(length, 0, MAX_ENTRY_BYTES)))));
                if (entry.message().bytes().byteSize() != length
                        || entry.index() != index
                        || (index == end.index() && !Position.of(entry).equals(end))) {
                    throw createDamageError("it does not have the entries in its name");
                }
                consumer.accept(entry);
            }
        } catch (EOFException | CorruptPageException e) {
            throw createDamageError("its entries are malformed");
        }
    }

    public static BackupCryptoException createDamageError(String reason) {
        return new BackupCryptoException(
                BackupCryptoException.FailureKind.DAMAGED, reason, "investigate why the object was modified");
    }
}
