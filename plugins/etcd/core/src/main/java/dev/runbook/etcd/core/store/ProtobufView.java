package dev.runbook.etcd.core.store;

import dev.runbook.etcd.core.bbolt.CorruptPageException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;

/**
 * A protobuf message whose fields are looked up without copying. Every method throws {@link CorruptPageException} if
 * the message is malformed. A missing field reads as zero or as empty.
 */
public record ProtobufView(MemorySegment bytes) {
    public ProtobufFieldReader readFields() {
        return new ProtobufFieldReader(bytes, reason -> new CorruptPageException(0, 0, reason));
    }

    public long getLong(int field) {
        for (var fields = readFields(); fields.advanceToNextField(); ) {
            if (fields.fieldNumber() == field) {
                return fields.varintValue();
            }
        }
        return 0;
    }

    public MemorySegment getBytes(int field) {
        for (var fields = readFields(); fields.advanceToNextField(); ) {
            if (fields.fieldNumber() == field) {
                return fields.bytes();
            }
        }
        return MemorySegment.NULL;
    }

    public ProtobufView getMessage(int field) {
        return new ProtobufView(getBytes(field));
    }

    public List<ProtobufView> getMessages(int field) {
        var messages = new ArrayList<ProtobufView>();
        for (var fields = readFields(); fields.advanceToNextField(); ) {
            if (fields.fieldNumber() == field) {
                messages.add(new ProtobufView(fields.bytes()));
            }
        }
        return messages;
    }
}
