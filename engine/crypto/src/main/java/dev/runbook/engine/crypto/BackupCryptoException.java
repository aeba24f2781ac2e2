package dev.runbook.engine.crypto;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.text.InvisibleCharacters;
import java.io.IOException;

/** Thrown, also by streams, when a file cannot be encrypted, decrypted, decompressed, signed or verified. */
public final class BackupCryptoException extends IOException {
    public enum FailureKind {
        /** The file is encrypted, and no identity or passphrase of the required kind was provided. */
        LOCKED,
        /** The file was encrypted for different keys or with a different passphrase. */
        WRONG_KEY,
        /** The file was modified, truncated or appended to after it was written. */
        DAMAGED,
        /** The file is neither encrypted nor compressed in a supported format. */
        UNRECOGNIZED_FORMAT,
        UNSUPPORTED,
        INVALID_KEY,
        /** The backup's signature is missing, or was created for different content or a different SSH namespace. */
        BAD_SIGNATURE,
        /** The signature is valid, but its key is not trusted. */
        UNTRUSTED
    }

    private final FailureKind kind;
    private final String hint;

    /** Creates an exception with a hint for the user. The message must not contain secrets. */
    public BackupCryptoException(FailureKind kind, String message, String hint) {
        super(message);
        this.kind = kind;
        this.hint = hint;
    }

    static BackupCryptoException createInvalidKeyError(String message, String hint) {
        return new BackupCryptoException(FailureKind.INVALID_KEY, message, hint);
    }

    /** Creates the exception for a key file that cannot be read. */
    public static BackupCryptoException ofKeyFile(Problem problem) {
        return createInvalidKeyError(problem.summary(), problem.next());
    }

    static void requireVisible(String key, String location) throws BackupCryptoException {
        var character = InvisibleCharacters.describeFirst(key);
        if (character.isPresent()) {
            throw createInvalidKeyError(location + ": found " + character.get(), InvisibleCharacters.HINT);
        }
    }

    public FailureKind kind() {
        return kind;
    }

    public String hint() {
        return hint;
    }
}
