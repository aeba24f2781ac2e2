package dev.runbook.etcd.core.kinds;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.TextFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

/** Encodes a test object that is written in protobuf text format. The first line must be {@code # APIVERSION KIND}. */
public final class TextProtoObject {
    private TextProtoObject() {}

    /** Returns the bytes that an API server would store for the object. */
    public static byte[] toStoredBytes(String text) throws IOException {
        String[] type = text.substring(2, text.indexOf('\n')).split(" ", 2);
        var message = DynamicMessage.newBuilder(
                KubernetesSchemas.find(type[0], type[1]).orElseThrow());
        TextFormat.merge(text, message);
        ByteString meta = encodeField(1, ByteString.copyFromUtf8(type[0]))
                .concat(encodeField(2, ByteString.copyFromUtf8(type[1])));
        return ByteString.copyFromUtf8("k8s\0")
                .concat(encodeField(1, meta))
                .concat(encodeField(2, message.build().toByteString()))
                .concat(encodeField(3, ByteString.EMPTY))
                .concat(encodeField(4, ByteString.EMPTY))
                .toByteArray();
    }

    private static ByteString encodeField(int number, ByteString content) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = CodedOutputStream.newInstance(bytes);
        out.writeBytes(number, content);
        out.flush();
        return ByteString.copyFrom(bytes.toByteArray());
    }
}
