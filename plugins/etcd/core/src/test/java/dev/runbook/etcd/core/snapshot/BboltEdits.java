package dev.runbook.etcd.core.snapshot;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Helpers that modify specific fields of a real snapshot. */
final class BboltEdits {
    static final int PAGE = 4096;
    private static final int ROOT = 16 + 16;
    private static final int HIGH_WATER = 16 + 40;
    private static final int CHECKSUM = 16 + 56;

    private BboltEdits() {}

    static ByteBuffer of(byte[] file) {
        return ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Returns the number of the current meta page, which is 0 or 1. */
    static int currentMetaPage(ByteBuffer file) {
        return file.getLong(16 + 48) > file.getLong(PAGE + 16 + 48) ? 0 : 1;
    }

    static long rootPage(ByteBuffer file) {
        return file.getLong(currentMetaPage(file) * PAGE + ROOT);
    }

    /** Sets the root page and the page count in the current meta page, and updates its checksum. */
    static void setRoot(ByteBuffer file, long page, long highWater) {
        int meta = currentMetaPage(file) * PAGE;
        file.putLong(meta + ROOT, page).putLong(meta + HIGH_WATER, highWater);
        long hash = 0xcbf29ce484222325L;
        for (int at = meta + 16; at < meta + CHECKSUM; at++) {
            hash = (hash ^ Byte.toUnsignedLong(file.get(at))) * 0x100000001b3L;
        }
        file.putLong(meta + CHECKSUM, hash);
    }
}
