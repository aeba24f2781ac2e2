package dev.runbook.engine.crypto;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** The format of a file, detected from its first bytes. */
enum FileFormat {
    AGE,
    ARMORED_AGE,
    ZSTD,
    GZIP,
    /** An unrecognized format: either a plain file or a corrupt file. */
    OTHER;

    private static final String AGE_START = "age-encryption.org/v1\n";
    private static final String ARMOR_START = "-----BEGIN AGE ENCRYPTED FILE-----";
    private static final int MAX_PREFIX_LENGTH = ARMOR_START.length();

    private static final int ZSTD_FRAME = 0xfd2fb528;
    /** The first of the 16 magic numbers of zstd's skippable frames. */
    private static final int SKIPPABLE_FRAME = 0x184d2a50;

    /** The gzip magic number, followed by the ID of the only defined compression method. */
    private static final int GZIP_START = 0x088b1f;

    /** Returns whether the magic number identifies a skippable zstd frame, which contains no compressed data. */
    static boolean isSkippableFrame(int magic) {
        return (magic & ~0xf) == SKIPPABLE_FRAME;
    }

    /** Detects the format of a stream without consuming any bytes. */
    static FileFormat detect(BufferedInputStream stream) throws IOException {
        stream.mark(MAX_PREFIX_LENGTH);
        var start = stream.readNBytes(MAX_PREFIX_LENGTH);
        stream.reset();
        return detect(start);
    }

    static FileFormat detect(byte[] start) {
        var text = new String(start, ISO_8859_1);
        if (text.startsWith(AGE_START)) {
            return AGE;
        }
        if (text.startsWith(ARMOR_START)) {
            return ARMORED_AGE;
        }
        int magic = start.length < Integer.BYTES
                ? 0
                : ByteBuffer.wrap(start).order(ByteOrder.LITTLE_ENDIAN).getInt();
        if (magic == ZSTD_FRAME || isSkippableFrame(magic)) {
            return ZSTD;
        }
        return (magic & 0xffffff) == GZIP_START ? GZIP : OTHER;
    }
}
