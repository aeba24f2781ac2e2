package dev.runbook.engine.crypto;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.hierynomus.sshj.signature.SignatureEdDSA;
import dev.runbook.engine.crypto.BackupCryptoException.FailureKind;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import net.schmizz.sshj.common.Buffer;
import net.schmizz.sshj.common.Factory;
import net.schmizz.sshj.common.SecurityUtils;
import net.schmizz.sshj.signature.Signature;
import net.schmizz.sshj.signature.SignatureECDSA;
import net.schmizz.sshj.signature.SignatureRSA;

/**
 * A signature in the format of {@code ssh-keygen -Y sign}, as specified in OpenSSH's PROTOCOL.sshsig.
 *
 * @param namespace the purpose of the signature, which prevents its reuse for another purpose
 * @param hash the algorithm that hashes the message, {@code sha512} or {@code sha256}
 * @param signature the Base64-encoded signature bytes
 */
record SshSignature(SshPublicKey key, String namespace, String hash, String signature) {
    static {
        // Do not register the Bouncy Castle provider. Registering it takes 0.25 s, and the JDK provides all supported
        // signature algorithms.
        SecurityUtils.setRegisterBouncyCastle(false);
    }

    private static final String BEGIN = "-----BEGIN SSH SIGNATURE-----";
    private static final String END = "-----END SSH SIGNATURE-----";
    private static final byte[] MAGIC = "SSHSIG".getBytes(US_ASCII);
    private static final int VERSION = 1;
    private static final int LINE_LENGTH = 70;
    private static final Map<String, String> HASHES = Map.of("sha512", "SHA-512", "sha256", "SHA-256");

    /** The supported signature algorithms, with the preferred algorithm for each key type listed first. */
    private static final List<Factory.Named<Signature>> ALGORITHMS = List.of(
            new SignatureEdDSA.Factory(),
            new SignatureECDSA.Factory256(),
            new SignatureECDSA.Factory384(),
            new SignatureECDSA.Factory521(),
            new SignatureRSA.FactoryRSASHA512(),
            new SignatureRSA.FactoryRSASHA256());

    static SshSignature sign(byte[] message, String namespace, KeyPair pair) throws BackupCryptoException {
        try {
            var key = SshPublicKey.of(
                    new Buffer.PlainBuffer().putPublicKey(pair.getPublic()).getCompactData());
            var algorithm =
                    findAlgorithmsFor(key.type()).findFirst().orElseThrow(() -> createUnsupportedKeyTypeError(key));
            var signer = algorithm.create();
            signer.initSign(pair.getPrivate());
            signer.update(buildSignedData(namespace, "sha512", message));
            var signature = new Buffer.PlainBuffer()
                    .putString(algorithm.getName())
                    .putString(signer.encode(signer.sign()))
                    .getCompactData();
            return new SshSignature(
                    key, namespace, "sha512", Base64.getEncoder().encodeToString(signature));
        } catch (Buffer.BufferException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Parses an ASCII-armored signature. Returns empty if the text is not a well-formed signature. */
    static Optional<SshSignature> parse(String armored) {
        var text = armored.strip();
        if (text.length() < BEGIN.length() + END.length() || !text.startsWith(BEGIN) || !text.endsWith(END)) {
            return Optional.empty();
        }
        try {
            var body = text.substring(BEGIN.length(), text.length() - END.length());
            var blob = new Buffer.PlainBuffer(Base64.getDecoder().decode(body.replaceAll("\\s", "")));
            var magic = new byte[MAGIC.length];
            blob.readRawBytes(magic);
            if (!MessageDigest.isEqual(magic, MAGIC) || blob.readUInt32() != VERSION) {
                return Optional.empty();
            }
            var key = SshPublicKey.of(blob.readBytes());
            var namespace = blob.readString();
            blob.readBytes();
            var hash = blob.readString();
            var signature = Base64.getEncoder().encodeToString(blob.readBytes());
            return blob.available() == 0 && HASHES.containsKey(hash)
                    ? Optional.of(new SshSignature(key, namespace, hash, signature))
                    : Optional.empty();
        } catch (IllegalArgumentException | Buffer.BufferException e) {
            return Optional.empty();
        }
    }

    boolean isValidFor(byte[] message) throws BackupCryptoException {
        var raw = Base64.getDecoder().decode(signature);
        try {
            var name = new Buffer.PlainBuffer(raw).readString();
            if (findAlgorithmsFor(key.type()).findAny().isEmpty()) {
                throw createUnsupportedKeyTypeError(key);
            }
            var algorithm = findAlgorithmsFor(key.type())
                    .filter(known -> known.getName().equals(name))
                    .findFirst();
            if (algorithm.isEmpty()) {
                return false;
            }
            var verifier = algorithm.get().create();
            verifier.initVerify(new Buffer.PlainBuffer(key.blob()).readPublicKey());
            verifier.update(buildSignedData(namespace, hash, message));
            return verifier.verify(raw);
        } catch (Buffer.BufferException | RuntimeException e) {
            // sshj throws many different exceptions for corrupt keys and signatures.
            return false;
        }
    }

    String toArmoredText() {
        var blob = new Buffer.PlainBuffer()
                .putRawBytes(MAGIC)
                .putUInt32(VERSION)
                .putString(key.blob())
                .putString(namespace)
                .putString("")
                .putString(hash)
                .putString(Base64.getDecoder().decode(signature))
                .getCompactData();
        var lines = Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(blob);
        return BEGIN + "\n" + lines + "\n" + END + "\n";
    }

    private static byte[] buildSignedData(String namespace, String hash, byte[] message) {
        try {
            return new Buffer.PlainBuffer()
                    .putRawBytes(MAGIC)
                    .putString(namespace)
                    .putString("")
                    .putString(hash)
                    .putString(MessageDigest.getInstance(HASHES.get(hash)).digest(message))
                    .getCompactData();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the signature algorithms for an SSH key type. RSA keys use only SHA-2, never SHA-1 (ssh-rsa). */
    private static Stream<Factory.Named<Signature>> findAlgorithmsFor(String keyType) {
        return ALGORITHMS.stream()
                .filter(known -> keyType.equals("ssh-rsa")
                        ? known.getName().startsWith("rsa-sha2-")
                        : known.getName().equals(keyType));
    }

    private static BackupCryptoException createUnsupportedKeyTypeError(SshPublicKey key) {
        return new BackupCryptoException(
                FailureKind.UNSUPPORTED,
                "signatures with keys of type " + key.type() + " are not supported",
                "sign with a key created by `ssh-keygen -t ed25519`");
    }
}
