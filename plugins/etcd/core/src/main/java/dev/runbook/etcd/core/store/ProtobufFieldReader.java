package dev.runbook.etcd.core.store;

import com.google.protobuf.WireFormat;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import java.lang.foreign.MemorySegment;
import java.util.function.Function;

/** Iterates over the fields of a protobuf message without copying the message. */
public final class ProtobufFieldReader {
    private final MemorySegment segment;
    private final long end;
    private final Function<String, CorruptPageException> errorFactory;
    private long position;
    private int field;
    private long number;
    private long start;
    private long length;

    public ProtobufFieldReader(MemorySegment message, Function<String, CorruptPageException> errorFactory) {
        this.segment = message;
        this.end = message.byteSize();
        this.errorFactory = errorFactory;
    }

    public boolean advanceToNextField() {
        if (position >= end) {
            return false;
        }
        long tag = readVarint();
        field = (int) (tag >>> 3);
        number = 0;
        length = 0;
        switch ((int) (tag & 7)) {
            case WireFormat.WIRETYPE_VARINT -> number = readVarint();
            case WireFormat.WIRETYPE_LENGTH_DELIMITED -> {
                length = readVarint();
                start = position;
                skip(length);
            }
            case WireFormat.WIRETYPE_FIXED64 -> skip(Long.BYTES);
            case WireFormat.WIRETYPE_FIXED32 -> skip(Integer.BYTES);
            default -> throw errorFactory.apply("the value is not a valid protobuf message");
        }
        return true;
    }

    public int fieldNumber() {
        return field;
    }

    /** Returns the value of the current protobuf field if it is a varint, and otherwise 0. */
    public long varintValue() {
        return number;
    }

    /** Returns the value of the current protobuf field if it is length-delimited, and otherwise no bytes. */
    public MemorySegment bytes() {
        return length == 0 ? MemorySegment.NULL : segment.asSlice(start, length);
    }

    private void skip(long bytes) {
        if (bytes < 0 || bytes > end - position) {
            throw errorFactory.apply("a protobuf field extends past the end of its message");
        }
        position += bytes;
    }

    private long readVarint() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE && position < end; shift += 7) {
            byte next = MappedMemoryReader.byteAt(segment, position++);
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw errorFactory.apply("malformed varint in a protobuf message");
    }
}
