package dev.runbook.engine.crypto;

import static dev.runbook.engine.crypto.BackupCryptoException.createInvalidKeyError;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.exceptionfactory.jagged.x25519.X25519KeyFactory;
import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import com.exceptionfactory.jagged.x25519.X25519RecipientStanzaReaderFactory;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.formats.io.TextFile;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.crypto.spec.SecretKeySpec;

/** The passphrase and the age X25519 identities ({@code AGE-SECRET-KEY-1...}) that can decrypt files. */
public record AgeDecryptionKeys(List<SensitiveString> keys, Optional<SensitiveString> passphrase) {
    static final String SECRET_KEY = "AGE-SECRET-KEY-";

    public static final AgeDecryptionKeys NONE = new AgeDecryptionKeys(List.of(), Optional.empty());

    public AgeDecryptionKeys {
        keys = List.copyOf(keys);
    }

    /** Reads an {@code age-keygen} identity file, which has one identity per line and may have comments. */
    public static AgeDecryptionKeys read(Path file) throws BackupCryptoException {
        var name = "the identity file " + file;
        if (FileFormat.detect(file) == FileFormat.AGE) {
            throw createInvalidKeyError(
                    name + " is itself encrypted",
                    "decrypt the identity file with `age -d -o key.txt " + file
                            + "`, use key.txt instead, and delete key.txt afterwards");
        }
        return of(TextFile.read(file, name, BackupCryptoException::ofKeyFile), name, file.toString());
    }

    /**
     * Parses text that has one age identity per line and may have comments.
     *
     * @param description a description of the text for error messages
     * @param location the source of the text, to which error messages append a colon and the line number
     */
    public static AgeDecryptionKeys of(String text, String description, String location) throws BackupCryptoException {
        var keys = new ArrayList<SensitiveString>();
        var lines = text.lines().map(String::strip).toList();
        for (int number = 1; number <= lines.size(); number++) {
            var line = lines.get(number - 1);
            if (!line.isEmpty() && !line.startsWith("#") && !isUnsupportedIdentity(line)) {
                keys.add(parseKey(line, location + ":" + number));
            }
        }
        if (keys.isEmpty() && lines.stream().anyMatch(AgeDecryptionKeys::isUnsupportedIdentity)) {
            throw createInvalidKeyError(
                    description
                            + " contains no X25519 identity, only post-quantum or plugin identities, which are not"
                            + " supported",
                    "specify an X25519 identity that can decrypt the backup, or first decrypt the backup with `age -d"
                            + " -i` and the unsupported identity file");
        }
        if (keys.isEmpty()) {
            throw createInvalidKeyError(
                    description + " contains no identity", "specify an identity file created by `age-keygen`");
        }
        return new AgeDecryptionKeys(keys, Optional.empty());
    }

    /** Returns one new identity. */
    public static AgeDecryptionKeys generate() {
        try {
            var key =
                    new X25519KeyPairGenerator().generateKeyPair().getPrivate().toString();
            return new AgeDecryptionKeys(List.of(new SensitiveString(key)), Optional.empty());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the public key ({@code age1...}) of the first identity. */
    public String deriveRecipient() {
        try {
            var key = new SecretKeySpec(keys.getFirst().reveal().getBytes(UTF_8), "X25519");
            return new X25519KeyFactory().translateKey(key).toString();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the text of an identity file. */
    public SensitiveString format() {
        return new SensitiveString(keys.stream().map(key -> key.reveal() + "\n").collect(Collectors.joining()));
    }

    public AgeDecryptionKeys withPassphrase(SensitiveString text) {
        return new AgeDecryptionKeys(keys, Optional.of(text));
    }

    /**
     * Returns whether a line is a post-quantum or plugin age identity. Such lines are skipped, so that the other
     * identities in the file can still be used.
     */
    private static boolean isUnsupportedIdentity(String line) {
        return line.startsWith(SECRET_KEY + "PQ-1") || line.startsWith("AGE-PLUGIN-");
    }

    private static SensitiveString parseKey(String line, String location) throws BackupCryptoException {
        BackupCryptoException.requireVisible(line, location);
        if (line.startsWith("age1")) {
            throw createInvalidKeyError(
                    location + ": the line contains an age public key, which cannot be used for decryption",
                    "specify the matching identity file, which contains a line " + SECRET_KEY + "1...");
        }
        try {
            X25519RecipientStanzaReaderFactory.newRecipientStanzaReader(line);
            return new SensitiveString(line);
        } catch (GeneralSecurityException | RuntimeException e) {
            throw createInvalidKeyError(
                    line.startsWith(SECRET_KEY)
                            ? location + ": the age identity is incomplete or contains a typo"
                            : location + ": the line is not an age X25519 identity, which must start with "
                                    + SECRET_KEY,
                    "specify an identity file created by `age-keygen`");
        }
    }
}
