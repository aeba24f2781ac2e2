package dev.runbook.engine.transport.shell;

import dev.runbook.engine.crypto.EncodingStreams;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.apache.commons.compress.compressors.gzip.GzipCompressorOutputStream;
import org.apache.commons.compress.compressors.gzip.GzipParameters;

/** The compression formats for uploads, each named after the command that decompresses it on the host. */
enum UploadCompression {
    ZSTD,
    GZIP,
    NONE;

    /** The zstd compression level. For a database file, level 2 takes 40% longer and saves less than 1%. */
    private static final int ZSTD_LEVEL = 1;

    /**
     * The gzip compression level. Compared with level 4, level 1 is about 12% faster but produces 7% more data, and
     * level 6 produces 1% less data.
     */
    private static final int GZIP_LEVEL = 4;

    /**
     * The output buffer size in bytes. Without a buffer, each 512-byte write of the gzip library becomes a network
     * packet.
     */
    private static final int BUFFER_SIZE = 1 << 16;

    private static final int SAMPLES = 32;

    /**
     * Returns whether samples from across the file compress by at least 5%. Compressing data that is already compressed
     * or encrypted would only waste time.
     */
    boolean isCompressible(Path file) throws IOException {
        var compressed = new ByteArrayOutputStream();
        var sample = new byte[BUFFER_SIZE];
        long plain = 0;
        try (var in = new RandomAccessFile(file.toFile(), "r");
                var out = compressTo(compressed)) {
            long stride = Math.max(BUFFER_SIZE, in.length() / SAMPLES);
            for (long at = 0; at + BUFFER_SIZE <= in.length(); at += stride) {
                in.seek(at);
                in.readFully(sample);
                out.write(sample);
                plain += BUFFER_SIZE;
            }
        }
        return compressed.size() < plain - plain / 20;
    }

    /** Wraps the target in a compressing stream. Closing the returned stream closes the target. */
    OutputStream compressTo(OutputStream target) throws IOException {
        return switch (this) {
            case ZSTD -> EncodingStreams.compress(new BufferedOutputStream(target, BUFFER_SIZE), ZSTD_LEVEL);
            case GZIP -> {
                var quick = new GzipParameters();
                quick.setCompressionLevel(GZIP_LEVEL);
                yield new GzipCompressorOutputStream(new BufferedOutputStream(target, BUFFER_SIZE), quick);
            }
            case NONE -> target;
        };
    }
}
