package dev.runbook.node.shell;

import io.airlift.compress.v3.zstd.ZstdOutputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.apache.commons.compress.compressors.gzip.GzipCompressorOutputStream;
import org.apache.commons.compress.compressors.gzip.GzipParameters;

/** How bytes are compressed on their way to a node: as it can decompress them. The names are those of its programs. */
enum Packing {
    ZSTD,
    GZIP,
    NONE;

    /** Of a snapshot, level 3 makes nothing smaller and takes longer. */
    private static final int ZSTD_LEVEL = 2;

    /** Level 1 makes it 7 % larger, and is an eighth quicker; level 6 makes it 1 % smaller. */
    private static final int GZIP_LEVEL = 4;

    /** The gzip of the library writes 512 bytes at a time, and each write to a node is a packet. */
    private static final int PIECE = 1 << 16;

    private static final int SAMPLES = 32;

    /** Whether pieces from all over the file lose a twentieth. What is compressed or encrypted already does not, and would only cost time. */
    boolean shrinks(Path file) throws IOException {
        var packed = new ByteArrayOutputStream();
        var piece = new byte[PIECE];
        long plain = 0;
        try (var in = new RandomAccessFile(file.toFile(), "r");
                var out = to(packed)) {
            long stride = Math.max(PIECE, in.length() / SAMPLES);
            for (long at = 0; at + PIECE <= in.length(); at += stride) {
                in.seek(at);
                in.readFully(piece);
                out.write(piece);
                plain += PIECE;
            }
        }
        return packed.size() < plain - plain / 20;
    }

    /** Closing it closes the target. */
    OutputStream to(OutputStream target) throws IOException {
        return switch (this) {
            case ZSTD -> ZstdOutputStream.create(new BufferedOutputStream(target, PIECE), ZSTD_LEVEL);
            case GZIP -> {
                var quick = new GzipParameters();
                quick.setCompressionLevel(GZIP_LEVEL);
                yield new GzipCompressorOutputStream(new BufferedOutputStream(target, PIECE), quick);
            }
            case NONE -> target;
        };
    }
}
