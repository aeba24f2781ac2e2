package dev.runbook.engine.crypto;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.exceptionfactory.jagged.FileKey;
import com.exceptionfactory.jagged.RecipientStanza;
import com.exceptionfactory.jagged.framework.codec.CanonicalBase64;
import com.exceptionfactory.jagged.framework.crypto.CipherKey;
import com.exceptionfactory.jagged.framework.crypto.EncryptedFileKey;
import com.exceptionfactory.jagged.framework.crypto.FileKeyDecryptorFactory;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.crypto.BackupCryptoException.FailureKind;
import java.security.GeneralSecurityException;
import org.bouncycastle.crypto.generators.SCrypt;

/** Reads the age header stanza that holds a passphrase-encrypted file key: {@code -> scrypt SALT WORK-FACTOR}. */
final class AgeScryptStanza {
    static final String TYPE = "scrypt";

    /** The highest scrypt work factor that age accepts. Without a limit, a forged file could take hours to open. */
    private static final int MAX_WORK_FACTOR = 22;

    private static final int KEY_LENGTH = 32;
    private static final int BLOCK_SIZE = 8;
    private static final byte[] LABEL = "age-encryption.org/v1/scrypt".getBytes(UTF_8);

    private AgeScryptStanza() {}

    /** Decrypts the file key in an age scrypt stanza. Fails if the passphrase is wrong or the stanza is malformed. */
    static FileKey unwrapFileKey(RecipientStanza stanza, SensitiveString passphrase, String name)
            throws GeneralSecurityException, BackupCryptoException {
        var arguments = stanza.getArguments();
        if (arguments.size() != 2 || !arguments.get(1).matches("[1-9]\\d?")) {
            throw new GeneralSecurityException("missing salt or work factor in the scrypt stanza");
        }
        var salt = CanonicalBase64.getDecoder().decode(arguments.get(0).getBytes(UTF_8));
        int workFactor = Integer.parseInt(arguments.get(1));
        if (workFactor > MAX_WORK_FACTOR) {
            throw new BackupCryptoException(
                    FailureKind.UNSUPPORTED,
                    name + " has an scrypt work factor of " + workFactor + ", but age supports at most "
                            + MAX_WORK_FACTOR,
                    "check the origin of the file, because age does not create such files");
        }
        long megabytes = computeRequiredMegabytes(workFactor);
        if (megabytes * 2 > Runtime.getRuntime().maxMemory() >> 20) {
            throw new BackupCryptoException(
                    FailureKind.UNSUPPORTED,
                    name + " requires " + megabytes
                            + " MB of memory to derive the key from its passphrase, but the Java heap is too small",
                    "set RUNBOOK_JAVA_OPTIONS=-Xmx" + megabytes * 3 + "m, or decrypt the file with `age -d` first");
        }
        return new FileKeyDecryptorFactory()
                .newFileKeyDecryptor()
                .getFileKey(new EncryptedFileKey(stanza.getBody()), deriveKey(passphrase, salt, workFactor));
    }

    private static long computeRequiredMegabytes(int workFactor) {
        return ((128L * BLOCK_SIZE) << workFactor) >> 20;
    }

    private static CipherKey deriveKey(SensitiveString passphrase, byte[] salt, int workFactor) {
        var labelled = new byte[LABEL.length + salt.length];
        System.arraycopy(LABEL, 0, labelled, 0, LABEL.length);
        System.arraycopy(salt, 0, labelled, LABEL.length, salt.length);
        var text = passphrase.reveal().getBytes(UTF_8);
        return new CipherKey(SCrypt.generate(text, labelled, 1 << workFactor, BLOCK_SIZE, 1, KEY_LENGTH));
    }
}
