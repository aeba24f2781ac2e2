package dev.runbook.engine.crypto;

import static dev.runbook.engine.crypto.BackupCryptoException.createInvalidKeyError;

import com.exceptionfactory.jagged.RecipientStanzaWriter;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaWriterFactory;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The recipients who can decrypt a file: the holders of age identities. */
public final class AgeRecipients {
    private final List<RecipientStanzaWriter> writers;

    private AgeRecipients(List<RecipientStanzaWriter> writers) {
        this.writers = List.copyOf(writers);
    }

    /** Creates recipients from age public keys ({@code age1...}). An empty list disables encryption. */
    public static AgeRecipients of(List<String> publicKeys) throws BackupCryptoException {
        var writers = new ArrayList<RecipientStanzaWriter>();
        for (var key : publicKeys) {
            writers.add(createWriter(key.strip(), "recipient " + (writers.size() + 1)));
        }
        return new AgeRecipients(writers);
    }

    List<RecipientStanzaWriter> writers() {
        return writers;
    }

    /** Parses an age public key. Error messages include the input only if it cannot be a secret. */
    private static RecipientStanzaWriter createWriter(String key, String label) throws BackupCryptoException {
        if (key.toUpperCase(Locale.ROOT).startsWith(AgeDecryptionKeys.SECRET_KEY)) {
            throw createInvalidKeyError(
                    label + " is a secret key, but a public key is required",
                    "replace the secret key with the output of `age-keygen -y FILE` for the identity file; if others"
                            + " could have read the secret key, generate a new identity");
        }
        BackupCryptoException.requireVisible(key, label);
        if (key.startsWith("ssh-")) {
            throw createInvalidKeyError(
                    label + " is an SSH key, but only native age keys are supported as recipients",
                    "generate an age key with `age-keygen -o FILE`, which prints the public key");
        }
        if (key.startsWith("age1pq1")) {
            throw createInvalidKeyError(
                    label + " is a post-quantum age key, which is not supported",
                    "generate an X25519 key with `age-keygen -o FILE`. With age 1.4 or later, add -pq=false");
        }
        try {
            return X25519RecipientStanzaWriterFactory.newRecipientStanzaWriter(key);
        } catch (GeneralSecurityException | RuntimeException e) {
            throw createInvalidKeyError(
                    key.startsWith("age1")
                            ? label + " is not a valid age X25519 key: " + key
                            : label
                                    + (key.isEmpty()
                                            ? " is empty"
                                            : " is not an age public key, which must start with age1"),
                    "copy the public key again from the comment in the identity file, or from the output of"
                            + " `age-keygen -y FILE`");
        }
    }
}
