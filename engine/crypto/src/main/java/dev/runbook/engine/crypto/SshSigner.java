package dev.runbook.engine.crypto;

import static dev.runbook.engine.crypto.BackupCryptoException.createInvalidKeyError;

import com.hierynomus.sshj.common.KeyDecryptionFailedException;
import com.hierynomus.sshj.userauth.fido.SecurityKeyPrivateKey;
import com.hierynomus.sshj.userauth.keyprovider.OpenSSHKeyV1KeyFile;
import dev.runbook.api.model.SensitiveString;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.Optional;
import net.schmizz.sshj.common.SecurityUtils;
import net.schmizz.sshj.userauth.keyprovider.BaseFileKeyProvider;
import net.schmizz.sshj.userauth.keyprovider.PKCS8KeyFile;
import net.schmizz.sshj.userauth.password.PasswordUtils;

/** Signs messages with an SSH private key, like {@code ssh-keygen -Y sign}. */
public final class SshSigner {
    static {
        // Do not register the Bouncy Castle provider. Registering it takes 0.25 s, and the JDK provides all supported
        // signature algorithms.
        SecurityUtils.setRegisterBouncyCastle(false);
    }

    private final KeyPair pair;

    private SshSigner(KeyPair pair) {
        this.pair = pair;
    }

    /** Reads an Ed25519, ECDSA or RSA private key from a file. */
    public static SshSigner read(Path file, Optional<SensitiveString> passphrase) throws BackupCryptoException {
        String text;
        try {
            text = Files.readString(file);
        } catch (IOException e) {
            throw createInvalidKeyError(
                    "cannot read the signing key " + file + " (" + e.getClass().getSimpleName() + ")",
                    "check the path and the file permissions");
        }
        BaseFileKeyProvider provider =
                text.contains("BEGIN OPENSSH PRIVATE KEY") ? new OpenSSHKeyV1KeyFile() : new PKCS8KeyFile();
        var finder = passphrase
                .map(secret -> PasswordUtils.createOneOff(secret.reveal().toCharArray()))
                .orElse(null);
        provider.init(new StringReader(text), finder);
        try {
            var pair = new KeyPair(provider.getPublic(), provider.getPrivate());
            if (pair.getPrivate() instanceof SecurityKeyPrivateKey) {
                throw new IOException("the SSH key cannot sign without its hardware security key");
            }
            return new SshSigner(pair);
        } catch (IOException | RuntimeException e) {
            // sshj throws many different exceptions for an unreadable key, with unhelpful messages about padding and
            // ASN.1.
            if (!(e instanceof KeyDecryptionFailedException) && !text.contains("ENCRYPTED")) {
                throw createInvalidKeyError(
                        file + " is not a private SSH key that can be used for signing",
                        "specify a private key created by `ssh-keygen -t ed25519`, not a .pub file or a"
                                + " hardware-backed key");
            }
            throw passphrase.isPresent()
                    ? createInvalidKeyError("incorrect passphrase for the signing key " + file, "check the passphrase")
                    : createInvalidKeyError(
                            "the signing key " + file + " is protected by a passphrase, but none was provided",
                            "sign with a dedicated key that has no passphrase: `ssh-keygen -t ed25519 -N '' -f FILE`");
        }
    }

    /** Returns signers that consist of this key. */
    public AllowedSigners toAllowedSigners() throws BackupCryptoException {
        return AllowedSigners.of(SshSignature.sign(new byte[0], "file", pair).key());
    }

    /** Returns the ASCII-armored signature of a message, to be stored next to it in a {@code .sig} file. */
    public String sign(byte[] message, String namespace) throws BackupCryptoException {
        return SshSignature.sign(message, namespace, pair).toArmoredText();
    }
}
