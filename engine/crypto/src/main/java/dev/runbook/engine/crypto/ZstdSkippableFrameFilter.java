package dev.runbook.engine.crypto;

import dev.runbook.engine.formats.io.BulkInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.apache.commons.compress.compressors.zstandard.ZstdUtils;

/**
 * Removes skippable frames, which pzstd writes, from a zstd stream (RFC 8878, section 3.1). The zstd library skips such
 * frames only when it uses native code. Data that is not a valid frame is passed through for the library to reject.
 */
final class ZstdSkippableFrameFilter extends BulkInputStream {
    private static final int MAX_HEADER_LENGTH = 18;
    private static final int MAGIC = 4;

    /** The first of the 16 magic numbers of skippable frames. */
    private static final int SKIPPABLE_FRAME = 0x184d2a50;

    private static final int BLOCK_HEADER = 3;
    private static final int RLE = 1;
    private static final int[] DICTIONARY_ID = {0, 1, 2, 4};
    private static final int[] CONTENT_SIZE = {0, 2, 4, 8};

    private enum ParserState {
        FRAME,
        BLOCK,
        CHECKSUM,
        ANYTHING
    }

    private final InputStream source;
    private final byte[] header = new byte[MAX_HEADER_LENGTH];
    private int headerPosition;
    private int headerEnd;
    private long remainingContent;
    private boolean checksum;
    private ParserState next = ParserState.FRAME;

    ZstdSkippableFrameFilter(InputStream source) {
        this.source = source;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        while (headerPosition == headerEnd && remainingContent == 0) {
            if (!readNextHeader()) {
                return -1;
            }
        }
        if (headerPosition < headerEnd) {
            int count = Math.min(length, headerEnd - headerPosition);
            System.arraycopy(header, headerPosition, buffer, offset, count);
            headerPosition += count;
            return count;
        }
        int count = source.read(buffer, offset, (int) Math.min(length, remainingContent));
        remainingContent -= Math.max(count, 0);
        return count;
    }

    /** Reads the next zstd frame or block header. Returns false at the end of the stream. */
    private boolean readNextHeader() throws IOException {
        headerPosition = 0;
        headerEnd = 0;
        return switch (next) {
            case FRAME -> readFrameHeader();
            case BLOCK -> readBlockHeader();
            case CHECKSUM -> {
                remainingContent = MAGIC;
                next = ParserState.FRAME;
                yield true;
            }
            case ANYTHING -> false;
        };
    }

    private boolean readFrameHeader() throws IOException {
        if (!readHeaderBytes(MAGIC)) {
            return headerEnd > 0;
        }
        if ((readLittleEndianInt(0, MAGIC) & ~0xf) == SKIPPABLE_FRAME) {
            readHeaderBytes(MAGIC);
            source.skipNBytes(Integer.toUnsignedLong(readLittleEndianInt(MAGIC, MAGIC)));
            headerEnd = 0;
            return true;
        }
        if (!ZstdUtils.matches(header, MAGIC) || !readHeaderBytes(1)) {
            return passThroughRemainingBytes();
        }
        int descriptor = header[MAGIC];
        boolean singleSegment = (descriptor & 0x20) != 0;
        checksum = (descriptor & 0x04) != 0;
        int size = CONTENT_SIZE[(descriptor >> 6) & 3];
        int window = singleSegment ? 0 : 1;
        readHeaderBytes(window + DICTIONARY_ID[descriptor & 3] + (singleSegment && size == 0 ? 1 : size));
        next = ParserState.BLOCK;
        return true;
    }

    private boolean readBlockHeader() throws IOException {
        if (!readHeaderBytes(BLOCK_HEADER)) {
            return passThroughRemainingBytes();
        }
        int block = readLittleEndianInt(0, BLOCK_HEADER);
        remainingContent = ((block >> 1) & 3) == RLE ? 1 : block >>> 3;
        if ((block & 1) != 0) {
            next = checksum ? ParserState.CHECKSUM : ParserState.FRAME;
        }
        return true;
    }

    /**
     * Passes all remaining bytes of the stream through unchanged, so that the zstd library reports the invalid data.
     */
    private boolean passThroughRemainingBytes() {
        remainingContent = Long.MAX_VALUE;
        next = ParserState.ANYTHING;
        return true;
    }

    /** Reads more bytes of a zstd header into the buffer. Returns whether all requested bytes were available. */
    private boolean readHeaderBytes(int count) throws IOException {
        int read = source.readNBytes(header, headerEnd, count);
        headerEnd += read;
        return read == count;
    }

    private int readLittleEndianInt(int offset, int bytes) {
        var padded = new byte[Integer.BYTES];
        System.arraycopy(header, offset, padded, 0, bytes);
        return ByteBuffer.wrap(padded).order(ByteOrder.LITTLE_ENDIAN).getInt();
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}
