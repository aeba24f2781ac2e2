package dev.runbook.engine.crypto;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.zip.ZipArchiveInputStream;
import org.apache.commons.compress.compressors.CompressorException;
import org.apache.commons.compress.compressors.CompressorStreamFactory;

/** The outermost format of a file, detected from its first bytes. */
public enum FileFormat {
    AGE,
    ZSTD,
    GZIP,
    XZ,
    BZIP2,
    LZ4,
    ZIP,
    TAR,
    /** An unrecognized format: either a plain file or a corrupt file. */
    OTHER;

    /** How many bytes from the start of a file are enough to detect its format. */
    public static final int PREFIX_LENGTH = 512;

    /**
     * Returns the first bytes of a file, one in each character. They are empty for a pipe, which can be read only once, and
     * for a file whose reader will report an error.
     */
    public static String readStart(Path file) {
        try (var in = Files.isRegularFile(file) ? Files.newInputStream(file) : InputStream.nullInputStream()) {
            return new String(in.readNBytes(PREFIX_LENGTH), StandardCharsets.ISO_8859_1);
        } catch (IOException _) {
            return "";
        }
    }

    public static FileFormat detect(Path file) {
        return detect(readStart(file).getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Detects the format without consuming the stream. */
    public static FileFormat detect(BufferedInputStream stream) throws IOException {
        return detect(peek(stream));
    }

    public static FileFormat detect(byte[] start) {
        var text = new String(start, StandardCharsets.ISO_8859_1);
        if (text.startsWith("age-encryption.org/v1\n") || text.startsWith("-----BEGIN AGE ENCRYPTED FILE-----")) {
            return AGE;
        }

        try {
            return switch (CompressorStreamFactory.detect(new ByteArrayInputStream(start))) {
                case CompressorStreamFactory.ZSTANDARD -> ZSTD;
                case CompressorStreamFactory.GZIP -> GZIP;
                case CompressorStreamFactory.XZ -> XZ;
                case CompressorStreamFactory.BZIP2 -> BZIP2;
                case CompressorStreamFactory.LZ4_FRAMED -> LZ4;
                default -> OTHER;
            };
        } catch (CompressorException _) {
            return ZipArchiveInputStream.matches(start, start.length)
                    ? ZIP
                    : TarArchiveInputStream.matches(start, start.length) ? TAR : OTHER;
        }
    }

    /** Returns the first bytes of a stream without consuming them. */
    public static byte[] peek(BufferedInputStream stream) throws IOException {
        stream.mark(PREFIX_LENGTH);
        var start = stream.readNBytes(PREFIX_LENGTH);
        stream.reset();
        return start;
    }
}
