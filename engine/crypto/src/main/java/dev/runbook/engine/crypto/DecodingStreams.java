package dev.runbook.engine.crypto;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;

import com.exceptionfactory.jagged.DecryptingChannelFactory;
import com.exceptionfactory.jagged.FileKey;
import com.exceptionfactory.jagged.RecipientStanza;
import com.exceptionfactory.jagged.RecipientStanzaReader;
import com.exceptionfactory.jagged.UnsupportedRecipientStanzaException;
import com.exceptionfactory.jagged.framework.armor.ArmoredDecryptingChannelFactory;
import com.exceptionfactory.jagged.framework.stream.StandardDecryptingChannelFactory;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaReaderFactory;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.crypto.BackupCryptoException.FailureKind;
import dev.runbook.engine.formats.io.BulkInputStream;
import dev.runbook.engine.formats.text.CountFormatter;
import io.airlift.compress.v3.zstd.ZstdInputStream;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.commons.compress.compressors.gzip.GzipCompressorInputStream;
import org.apache.commons.io.input.BoundedInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads files that are encrypted with {@code age}, compressed with {@code zstd} or {@code gzip}, or both. Reads may
 * throw {@link BackupCryptoException}, and a file is known to be intact only after the stream has been read to the end.
 * A background thread decrypts and decompresses ahead of the reader. Closing the stream closes the source.
 */
public final class DecodingStreams {
    /** The size in bytes of one encrypted age chunk. */
    private static final int BLOCK = (64 << 10) + 16;

    private static final int BUFFER = 1 << 17;

    private DecodingStreams() {}

    /** Opens a file that must be compressed or encrypted. The name is used in error messages. */
    public static InputStream open(String name, InputStream source, AgeDecryptionKeys identities) throws IOException {
        var bytes = new BufferedInputStream(source, BUFFER);
        if (!EnumSet.of(FileFormat.AGE, FileFormat.ZSTD, FileFormat.GZIP).contains(FileFormat.detect(bytes))) {
            throw new BackupCryptoException(
                    FailureKind.UNRECOGNIZED_FORMAT,
                    name + " is not an age-encrypted or zstd-compressed file, or its header is corrupt",
                    "check that the file is a backup; if it is, use another copy");
        }
        return openEncodedOrPlain(name, bytes, identities);
    }

    /** Opens a compressed, encrypted or plain file. A file with a corrupt magic number is treated as plain. */
    public static InputStream openEncodedOrPlain(String name, InputStream source, AgeDecryptionKeys identities)
            throws IOException {
        var bytes = new BufferedInputStream(source, BUFFER);
        if (FileFormat.detect(bytes) != FileFormat.AGE) {
            return decompress(name, bytes);
        }
        var factory = FileFormat.peek(bytes)[0] == '-'
                ? new ArmoredDecryptingChannelFactory()
                : new StandardDecryptingChannelFactory();
        return decompress(name, decrypt(name, bytes, identities, factory));
    }

    private static BufferedInputStream decrypt(
            String name, InputStream bytes, AgeDecryptionKeys identities, DecryptingChannelFactory factory)
            throws IOException {
        var source = new ErrorRecordingInputStream(bytes);
        try {
            var plain = factory.newDecryptingChannel(source, List.of(new AgeFileKeyDecryptor(name, identities)));
            var decrypted = new ErrorTranslatingInputStream(
                    Channels.newInputStream(plain), source, cause -> createCorruptFileError(name, source));
            return new BufferedInputStream(new ThreadedInputStream("decrypting " + name, decrypted), BUFFER);
        } catch (AgeFileKeyDecryptor.KeyLookupException e) {
            throw e.failure();
        } catch (GeneralSecurityException | IOException | RuntimeException e) {
            var failure = source.failure();
            throw failure == null
                    ? createCorruptFileError(name + " has a corrupt or truncated encryption header")
                    : failure;
        }
    }

    private static InputStream decompress(String name, BufferedInputStream bytes) throws IOException {
        var format = FileFormat.detect(bytes);
        if (format != FileFormat.ZSTD && format != FileFormat.GZIP) {
            return bytes;
        }
        var source = new ErrorRecordingInputStream(bytes);
        var opened = format == FileFormat.ZSTD
                ? ZstdInputStream.create(new ZstdSkippableFrameFilter(source))
                : GzipCompressorInputStream.builder()
                        .setInputStream(source)
                        .setDecompressConcatenated(true)
                        .get();
        var plain =
                new ErrorTranslatingInputStream(opened, source, cause -> createDecompressionError(name, source, cause));
        return new ThreadedInputStream("opening " + name, plain);
    }

    private static BackupCryptoException createCorruptFileError(String name, ErrorRecordingInputStream source) {
        return source.hasReachedEnd()
                ? createCorruptFileError(name + " was truncated, appended to, or modified in its last 64 KiB")
                : createCorruptFileError(name + " is corrupt between bytes "
                        + Math.max(0, source.bytesRead() - 2 * BLOCK) + " and " + source.bytesRead());
    }

    private static BackupCryptoException createDecompressionError(
            String name, ErrorRecordingInputStream source, Exception cause) {
        var message = String.valueOf(cause.getMessage());
        if (message.contains("too much memory") || message.contains("Window size too large")) {
            return new BackupCryptoException(
                    FailureKind.UNSUPPORTED,
                    name + " was compressed with a window size that is larger than supported",
                    "decompress the file first with `zstd -d --long=31`; if the file is encrypted, run `age -d` before"
                            + " decompressing it");
        }
        return cause instanceof IOException
                ? createCorruptFileError(name + " is truncated: unexpected end of compressed data")
                : createCorruptFileError(
                        name + " is corrupt: decompression failed after reading " + source.bytesRead() + " bytes");
    }

    private static BackupCryptoException createCorruptFileError(String summary) {
        return new BackupCryptoException(
                FailureKind.DAMAGED,
                summary,
                "compare the file's SHA-256 checksum with the original, then download the file again or use another"
                        + " copy");
    }

    /**
     * Wraps a decrypting or decompressing stream and translates its format errors into user-facing messages. After one
     * failure every read fails, because the underlying library might otherwise continue past the corrupt data.
     */
    private static final class ErrorTranslatingInputStream extends BulkInputStream {
        private final InputStream decoder;
        private final ErrorRecordingInputStream source;
        private final Function<Exception, BackupCryptoException> errorTranslator;
        private @Nullable IOException failure;

        ErrorTranslatingInputStream(
                InputStream decoder,
                ErrorRecordingInputStream source,
                Function<Exception, BackupCryptoException> errorTranslator) {
            this.decoder = decoder;
            this.source = source;
            this.errorTranslator = errorTranslator;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            if (failure != null) {
                throw failure;
            }
            try {
                return decoder.read(buffer, offset, length);
            } catch (IOException | RuntimeException e) {
                var sourceFailure = source.failure();
                failure = sourceFailure == null ? errorTranslator.apply(e) : sourceFailure;
                throw failure;
            }
        }

        @Override
        public void close() throws IOException {
            decoder.close();
        }
    }

    /** Decrypts the file key of an age file with the first matching identity, or reports why no identity matches. */
    private record AgeFileKeyDecryptor(String name, AgeDecryptionKeys identities) implements RecipientStanzaReader {
        /** Wraps a failure so that it can pass through the age library, which propagates only security exceptions. */
        static final class KeyLookupException extends GeneralSecurityException {
            private final BackupCryptoException failure;

            KeyLookupException(BackupCryptoException failure) {
                super(failure);
                this.failure = failure;
            }

            BackupCryptoException failure() {
                return failure;
            }
        }

        @Override
        public FileKey getFileKey(Iterable<RecipientStanza> header) throws GeneralSecurityException {
            var stanzas = new ArrayList<RecipientStanza>();
            header.forEach(stanzas::add);
            if (stanzas.isEmpty()) {
                throw new GeneralSecurityException("no recipients");
            }
            try {
                boolean byPassphrase =
                        stanzas.size() == 1 && stanzas.getFirst().getType().equals(AgeScryptStanza.TYPE);
                return byPassphrase ? unwrapWithPassphrase(stanzas.getFirst()) : unwrapWithIdentities(stanzas);
            } catch (BackupCryptoException e) {
                throw new KeyLookupException(e);
            }
        }

        private FileKey unwrapWithPassphrase(RecipientStanza stanza)
                throws GeneralSecurityException, BackupCryptoException {
            var passphrase = identities.passphrase();
            if (passphrase.isEmpty()) {
                throw new BackupCryptoException(
                        FailureKind.LOCKED,
                        name + " is encrypted with a passphrase, but none was provided",
                        "specify a file that contains the passphrase");
            }
            try {
                return AgeScryptStanza.unwrapFileKey(stanza, passphrase.get(), name);
            } catch (GeneralSecurityException e) {
                throw new BackupCryptoException(
                        FailureKind.WRONG_KEY,
                        name + " cannot be decrypted: the passphrase is incorrect or the file header is corrupt",
                        "check the passphrase");
            }
        }

        private FileKey unwrapWithIdentities(List<RecipientStanza> stanzas)
                throws GeneralSecurityException, BackupCryptoException {
            for (var key : identities.keys()) {
                var fileKey = tryUnwrapFileKey(key, stanzas);
                if (fileKey.isPresent()) {
                    return fileKey.get();
                }
            }
            var encrypted = name + " is encrypted to " + describeRecipients(stanzas);
            if (identities.keys().isEmpty()) {
                throw new BackupCryptoException(
                        FailureKind.LOCKED,
                        encrypted + ", but no identity was provided",
                        "specify the identity file (created by `age-keygen`) for one of these keys");
            }
            int identityCount = identities.keys().size();
            throw new BackupCryptoException(
                    FailureKind.WRONG_KEY,
                    encrypted + ", but "
                            + (identityCount == 1
                                    ? "the provided identity does not match"
                                    : "none of the " + identityCount + " provided identities match")
                            + " (or the file header is corrupt)",
                    "specify the identity file of one of the recipients; `age-keygen -y FILE` prints the public key for"
                            + " comparison");
        }

        /** Decrypts an age file key with one identity. Returns empty if the identity does not match any recipient. */
        private static Optional<FileKey> tryUnwrapFileKey(SensitiveString key, List<RecipientStanza> stanzas)
                throws GeneralSecurityException {
            var reader = X25519RecipientStanzaReaderFactory.newRecipientStanzaReader(key.reveal());
            try {
                return Optional.of(reader.getFileKey(stanzas));
            } catch (UnsupportedRecipientStanzaException e) {
                return Optional.empty();
            }
        }

        /**
         * Describes the recipients by key type, because the header of an age file does not reveal the keys themselves.
         */
        private static String describeRecipients(List<RecipientStanza> stanzas) {
            var kinds = stanzas.stream()
                    .map(RecipientStanza::getType)
                    .filter(type -> !type.endsWith("-grease"))
                    .collect(groupingBy(type -> type, TreeMap::new, counting()));
            return kinds.entrySet().stream()
                    .map(kind -> CountFormatter.format(kind.getValue(), kind.getKey() + " key"))
                    .collect(joining(" and "));
        }
    }

    /** Returns a stream that fails instead of ending if the source has more than {@code limit} bytes, so that a decompression bomb cannot fill the disk or memory. */
    public static InputStream limitSize(InputStream source, long limit, Supplier<? extends IOException> tooLong)
            throws IOException {

        return BoundedInputStream.builder()
                .setInputStream(source)
                .setMaxCount(Math.max(limit, 0))
                .setOnMaxCount((_, _) -> {
                    if (source.read() >= 0) {
                        throw tooLong.get();
                    }
                })
                .get();
    }
}
