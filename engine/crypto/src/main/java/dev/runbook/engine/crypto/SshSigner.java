package dev.runbook.engine.crypto;

import static dev.runbook.engine.crypto.BackupCryptoException.createInvalidKeyError;

import com.hierynomus.sshj.common.KeyDecryptionFailedException;
import com.hierynomus.sshj.userauth.fido.SecurityKeyPrivateKey;
import com.hierynomus.sshj.userauth.keyprovider.OpenSSHKeyV1KeyFile;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.formats.io.TextFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.security.interfaces.EdECPrivateKey;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import net.schmizz.sshj.common.Buffer;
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
        var text = TextFile.read(file, "the signing key " + file, BackupCryptoException::ofKeyFile);
        return parse(text, file.toString(), passphrase);
    }

    /** Returns a new Ed25519 private key in the format of {@code ssh-keygen}, as specified in OpenSSH's PROTOCOL.key. */
    public static SensitiveString generateKey() {
        KeyPair pair;
        try {
            pair = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
        // The X.509 encoding ends with the 32 bytes of the key.
        var encoded = pair.getPublic().getEncoded();
        var publicKey = Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length);
        var blob = new Buffer.PlainBuffer()
                .putString("ssh-ed25519")
                .putString(publicKey)
                .getCompactData();
        var secret = new Buffer.PlainBuffer()
                .putRawBytes(((EdECPrivateKey) pair.getPrivate()).getBytes().orElseThrow())
                .putRawBytes(publicKey);
        // The two check numbers matter only in an encrypted key. The comment pads the section to a multiple of 8 bytes.
        var section = new Buffer.PlainBuffer()
                .putUInt64(0)
                .putRawBytes(blob)
                .putString(secret.getCompactData())
                .putString("runbook-store");
        var file = new Buffer.PlainBuffer()
                .putRawBytes("openssh-key-v1\0".getBytes(StandardCharsets.US_ASCII))
                .putString("none")
                .putString("none")
                .putString("")
                .putUInt32(1)
                .putString(blob)
                .putString(section.getCompactData());
        return new SensitiveString("-----BEGIN OPENSSH PRIVATE KEY-----\n"
                + Base64.getMimeEncoder(70, new byte[] {'\n'}).encodeToString(file.getCompactData())
                + "\n-----END OPENSSH PRIVATE KEY-----\n");
    }

    /** Parses a private key. {@code file} names its origin in messages. */
    public static SshSigner parse(String text, String file, Optional<SensitiveString> passphrase)
            throws BackupCryptoException {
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
        return AllowedSigners.of(formatPublicKey(), "the signing key");
    }

    /** Returns the public key as a line of a {@code .pub} file. */
    public String formatPublicKey() throws BackupCryptoException {
        return SshSignature.sign(new byte[0], "file", pair).key().toString();
    }

    /** Returns the ASCII-armored signature of a message, to be stored next to it in a {@code .sig} file. */
    public String sign(byte[] message, String namespace) throws BackupCryptoException {
        return SshSignature.sign(message, namespace, pair).toArmoredText();
    }
}
