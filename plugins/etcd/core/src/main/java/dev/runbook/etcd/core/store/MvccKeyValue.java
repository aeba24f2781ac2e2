package dev.runbook.etcd.core.store;

import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import java.lang.foreign.MemorySegment;
import java.util.function.Function;

/**
 * A key-value pair in the etcd store (etcd: api/mvccpb/kv.proto).
 *
 * @param name the key, as a view that is valid while the file is open
 * @param createRevision the revision of the put that created the key
 * @param modRevision the revision of the last put
 * @param version the number of puts since the key was created
 * @param lease the lease ID, or 0 if the key has no lease
 * @param value the value, as a view that is valid while the file is open
 */
public record MvccKeyValue(
        MemorySegment name, long createRevision, long modRevision, long version, long lease, MemorySegment value) {
    /** Reads the etcd key-value pair from a bbolt leaf element that has already been validated. */
    static MvccKeyValue fromElement(MemorySegment file, long element) {
        long value = element
                + MappedMemoryReader.readUnsigned32(file, element + 4)
                + MappedMemoryReader.readUnsigned32(file, element + 8);
        return parseProtobuf(
                file.asSlice(value, MappedMemoryReader.readUnsigned32(file, element + 12)),
                reason -> new CorruptPageException(0, element, reason));
    }

    public static MvccKeyValue parseProtobuf(
            MemorySegment message, Function<String, CorruptPageException> errorFactory) {
        MemorySegment name = MemorySegment.NULL;
        MemorySegment value = MemorySegment.NULL;
        long created = 0;
        long modified = 0;
        long version = 0;
        long lease = 0;
        ProtobufFieldReader fields = new ProtobufFieldReader(message, errorFactory);
        while (fields.advanceToNextField()) {
            switch (fields.fieldNumber()) {
                case 1 -> name = fields.bytes();
                case 2 -> created = fields.varintValue();
                case 3 -> modified = fields.varintValue();
                case 4 -> version = fields.varintValue();
                case 5 -> value = fields.bytes();
                case 6 -> lease = fields.varintValue();
                default -> {}
            }
        }
        return new MvccKeyValue(name, created, modified, version, lease, value);
    }

    /** Returns the key as a string, replacing any bytes that are not valid UTF-8. */
    public String keyAsString() {
        return MappedMemoryReader.decodeUtf8(name);
    }

    public byte[] keyAsBytes() {
        return MappedMemoryReader.copyToByteArray(name);
    }

    public byte[] valueBytes() {
        return MappedMemoryReader.copyToByteArray(value);
    }

    public long size() {
        return name.byteSize() + value.byteSize();
    }
}
