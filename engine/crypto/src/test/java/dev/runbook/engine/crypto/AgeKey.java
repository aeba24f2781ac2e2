package dev.runbook.engine.crypto;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import dev.runbook.api.model.SensitiveString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;

/** A newly generated age identity and its public key. */
record AgeKey(String publicKey, SensitiveString identity) {
    static AgeKey generate() {
        try {
            var pair = new X25519KeyPairGenerator().generateKeyPair();
            return new AgeKey(
                    pair.getPublic().toString(),
                    new SensitiveString(pair.getPrivate().toString()));
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    AgeDecryptionKeys identities() {
        return new AgeDecryptionKeys(List.of(identity), Optional.empty());
    }

    byte[] encode(byte[] plain) throws IOException {
        return encode(plain, AgeRecipients.of(List.of(publicKey)));
    }

    static byte[] encode(byte[] plain, AgeRecipients recipients) throws IOException {
        var encoded = new ByteArrayOutputStream();
        try (var out = EncodingStreams.open(encoded, recipients)) {
            out.write(plain);
        }
        return encoded.toByteArray();
    }
}
