package dev.runbook.etcd.core.wal;

import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import com.google.protobuf.UnsafeByteOperations;
import dev.runbook.etcd.core.store.Crc32c;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The framing of a record in a WAL segment (etcd: server/storage/wal/{encoder,decoder}.go). A frame starts with an
 * 8-byte little-endian header whose lower 56 bits hold the record length. The header is followed by a protobuf message
 * with the type, checksum and data, and by padding to a multiple of 8 bytes.
 */
public final class WalFrame {
    public static final int METADATA = 1;
    public static final int ENTRY = 2;
    public static final int STATE = 3;
    public static final int CRC = 4;
    public static final int SNAPSHOT = 5;
    private static final int PADDED = 0x80;
    static final int LENGTH_BITS = 56;

    private WalFrame() {}

    /** Encodes a complete WAL frame, given the checksum of all preceding data. */
    public static byte[] encodeFrame(int type, byte[] data, long crc) {
        return encodeFrameWithChecksum(type, data, Crc32c.extendChecksum(crc, data));
    }

    /** Encodes a complete WAL frame, given the checksum that includes its data. */
    static byte[] encodeFrameWithChecksum(int type, byte[] data, long checksum) {
        var message = encodeMessage(data, type, checksum);
        return ByteBuffer.allocate(Long.BYTES + message.length + (-message.length & 7))
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(encodeHeader(message.length))
                .put(message)
                .array();
    }

    /** Encodes a message with the numbers as its first fields and the bytes as its last field. */
    static byte[] encodeMessage(byte[] last, long... numbers) {
        var field = Field.newBuilder()
                .addLengthDelimited(UnsafeByteOperations.unsafeWrap(last))
                .build();
        return toVarintFields(numbers)
                .addField(numbers.length + 1, field)
                .build()
                .toByteArray();
    }

    static long encodeHeader(long length) {
        long padding = -length & 7;
        return length | (padding == 0 ? 0 : (PADDED | padding) << LENGTH_BITS);
    }

    /** Encodes the values as a protobuf message of varint fields, numbered from 1. */
    public static byte[] encodeVarintFields(long... values) {
        return toVarintFields(values).build().toByteArray();
    }

    private static UnknownFieldSet.Builder toVarintFields(long... values) {
        var message = UnknownFieldSet.newBuilder();
        for (int index = 0; index < values.length; index++) {
            message.mergeField(
                    index + 1, Field.newBuilder().addVarint(values[index]).build());
        }
        return message;
    }
}
