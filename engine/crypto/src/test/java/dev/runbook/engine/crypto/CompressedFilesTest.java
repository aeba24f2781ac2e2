package dev.runbook.engine.crypto;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.airlift.compress.v3.zstd.ZstdOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

/** Tests reading the output of zstd, pzstd and gzip, including concatenated streams and skippable frames. */
class CompressedFilesTest {
    /** A skippable frame like the one that pzstd writes before each data frame to record that frame's length. */
    private static final byte[] SKIPPABLE_FRAME = {0x50, 0x2a, 0x4d, 0x18, 4, 0, 0, 0, 1, 2, 3, 4};

    private static final byte[] NOISE = new byte[400_000];
    private static final byte[] TEXT =
            "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa".repeat(9_000).getBytes(US_ASCII);

    static {
        new Random(1).nextBytes(NOISE);
    }

    @FunctionalInterface
    private interface Compressor {
        OutputStream wrap(OutputStream target) throws IOException;
    }

    private static byte[] compress(byte[] plain, Compressor compressor) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = compressor.wrap(bytes)) {
            out.write(plain);
        }
        return bytes.toByteArray();
    }

    private static byte[] concatenate(byte[]... parts) {
        var all = new ByteArrayOutputStream();
        Arrays.stream(parts).forEach(all::writeBytes);
        return all.toByteArray();
    }

    private static byte[] read(byte[] file) throws IOException {
        try (InputStream plain = DecodingStreams.open("file", new ByteArrayInputStream(file), AgeDecryptionKeys.NONE)) {
            return plain.readAllBytes();
        }
    }

    @Test
    void readsAllConcatenatedStreams() throws IOException {
        var expected = concatenate(NOISE, TEXT);
        var noise = compress(NOISE, ZstdOutputStream::create);
        var text = compress(TEXT, ZstdOutputStream::create);

        assertThat(read(concatenate(noise, text))).isEqualTo(expected);
        assertThat(read(concatenate(SKIPPABLE_FRAME, noise, SKIPPABLE_FRAME, text, SKIPPABLE_FRAME)))
                .isEqualTo(expected);
        assertThat(read(concatenate(compress(NOISE, GZIPOutputStream::new), compress(TEXT, GZIPOutputStream::new))))
                .isEqualTo(expected);
    }

    /**
     * The zstd library falls back to a pure-Java decompressor if native code is unavailable. That decompressor does not
     * support skippable frames.
     */
    @Test
    void removesSkippableFramesBeforeDecompression() throws IOException {
        var noise = compress(NOISE, ZstdOutputStream::create);
        var text = compress(TEXT, ZstdOutputStream::create);

        try (var frames = new ZstdSkippableFrameFilter(new ByteArrayInputStream(
                concatenate(SKIPPABLE_FRAME, noise, SKIPPABLE_FRAME, text, SKIPPABLE_FRAME)))) {
            assertThat(frames.readAllBytes()).isEqualTo(concatenate(noise, text));
        }
    }

    @Test
    void rejectsOnlyDataThatExceedsSizeLimit() throws IOException {
        assertThat(readThreeBytesWithLimit(3)).isEqualTo(3);
        assertThat(readThreeBytesWithLimit(Long.MAX_VALUE)).isEqualTo(3);
        for (long limit : new long[] {2, 0, -5}) {
            assertThatThrownBy(() -> readThreeBytesWithLimit(limit)).hasMessage("too long");
        }
    }

    private static long readThreeBytesWithLimit(long limit) throws IOException {
        try (var limited = DecodingStreams.limitSize(
                new ByteArrayInputStream(new byte[3]), limit, () -> new IOException("too long"))) {
            return limited.transferTo(OutputStream.nullOutputStream());
        }
    }
}
