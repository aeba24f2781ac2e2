package dev.runbook.etcd.core.objects;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.util.List;

/** A protobuf message that is read without a schema. A field with an unexpected wire type is treated as corrupt. */
record ProtobufMessage(UnknownFieldSet fields) {
    static ProtobufMessage parse(ByteString bytes) throws IOException {
        return new ProtobufMessage(UnknownFieldSet.parseFrom(bytes));
    }

    List<ByteString> getRepeatedBytes(int number) throws IOException {
        return checkWireType(number, fields.getField(number).getLengthDelimitedList(), "length-delimited");
    }

    ByteString getBytes(int number) throws IOException {
        var values = getRepeatedBytes(number);
        return values.isEmpty() ? ByteString.EMPTY : values.getLast();
    }

    String getString(int number) throws IOException {
        return getBytes(number).toStringUtf8();
    }

    long getLong(int number) throws IOException {
        var values = checkWireType(number, fields.getField(number).getVarintList(), "a number");
        return values.isEmpty() ? 0 : values.getLast();
    }

    private <T> List<T> checkWireType(int number, List<T> values, String expected) throws IOException {
        if (values.isEmpty() && fields.hasField(number)) {
            throw new IOException("protobuf field " + number + " is not " + expected);
        }
        return values;
    }
}
