package dev.runbook.etcd.core.encryption;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.util.List;
import java.util.UUID;

/**
 * Sends an API server's requests to a KMS plugin. The messages are defined in k8s.io/kms/apis.
 *
 * @param apiVersion {@code v1} or {@code v2}
 */
public record KmsClient(String apiVersion, Transport transport) {
    private static final ByteString VERSION_1 = ByteString.copyFromUtf8("v1beta1");

    /** Performs one gRPC call. */
    @FunctionalInterface
    public interface Transport {
        /** Returns the response of a method such as {@code v2.KeyManagementService/Status}. */
        ByteString call(String method, ByteString request) throws KmsException;
    }

    /** Makes the requests without which a new API server does not become ready. */
    public void checkHealth() throws KmsException {
        // Some plugins accept only a plaintext with the length of a data key.
        var plaintext = ByteString.copyFrom(new byte[32]);
        if (apiVersion.equals("v1")) {
            call("Encrypt", encode(VERSION_1, plaintext));
            return;
        }
        String health = readField(call("Status", encode()), 2).toStringUtf8();
        if (!health.equals("ok")) {
            throw new KmsException(KmsException.Kind.REJECTED, "its status is \"" + health + "\"");
        }
        call("Encrypt", encode(plaintext, createRequestId()));
    }

    /** Returns the plaintext of a data key, which is secret. */
    public byte[] decryptKey(KmsEnvelope.EncryptedKey key) throws KmsException {
        if (apiVersion.equals("v1")) {
            return readField(call("Decrypt", encode(VERSION_1, key.ciphertext())), 1)
                    .toByteArray();
        }
        var request = encode(key.ciphertext(), createRequestId(), ByteString.copyFromUtf8(key.keyId()));
        key.annotations().forEach(entry -> request.mergeLengthDelimitedField(4, entry));
        return readField(call("Decrypt", request), 1).toByteArray();
    }

    /** The plugin logs this ID, so it names the sender. */
    private static ByteString createRequestId() {
        return ByteString.copyFromUtf8("runbook-" + UUID.randomUUID());
    }

    private UnknownFieldSet call(String method, UnknownFieldSet.Builder request) throws KmsException {
        String service = (apiVersion.equals("v1") ? "v1beta1" : "v2") + ".KeyManagementService/";
        try {
            return UnknownFieldSet.parseFrom(
                    transport.call(service + method, request.build().toByteString()));
        } catch (InvalidProtocolBufferException e) {
            throw new KmsException(KmsException.Kind.REJECTED, "its response to " + method + " is malformed");
        }
    }

    /** Builds a message whose fields are numbered from 1. */
    private static UnknownFieldSet.Builder encode(ByteString... fields) {
        var message = UnknownFieldSet.newBuilder();
        for (int index = 0; index < fields.length; index++) {
            message.mergeLengthDelimitedField(index + 1, fields[index]);
        }
        return message;
    }

    static ByteString readField(UnknownFieldSet message, int number) {
        List<ByteString> values = message.getField(number).getLengthDelimitedList();
        return values.isEmpty() ? ByteString.EMPTY : values.getLast();
    }
}
