package dev.runbook.seal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.hierynomus.sshj.signature.SignatureEdDSA;
import dev.runbook.jca.SshjAlgorithms;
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
import net.schmizz.sshj.signature.Signature;
import net.schmizz.sshj.signature.SignatureECDSA;
import net.schmizz.sshj.signature.SignatureRSA;

/**
 * A signature as {@code ssh-keygen -Y sign} writes it, see OpenSSH's PROTOCOL.sshsig.
 *
 * @param namespace the purpose, so that a signature for one cannot serve another
 * @param hash of the message: {@code sha512} or {@code sha256}
 * @param signature by {@code key}, in Base64
 */
record SshSignature(SshPublicKey key, String namespace, String hash, String signature) {
    static {
        SshjAlgorithms.useJdk();
    }

    private static final String BEGIN = "-----BEGIN SSH SIGNATURE-----";
    private static final String END = "-----END SSH SIGNATURE-----";
    private static final byte[] MAGIC = "SSHSIG".getBytes(US_ASCII);
    private static final int VERSION = 1;
    private static final int LINE_LENGTH = 70;
    private static final Map<String, String> HASHES = Map.of("sha512", "SHA-512", "sha256", "SHA-256");

    /** For each type of key the preferred one first. */
    private static final List<Factory.Named<Signature>> ALGORITHMS = List.of(
            new SignatureEdDSA.Factory(),
            new SignatureECDSA.Factory256(),
            new SignatureECDSA.Factory384(),
            new SignatureECDSA.Factory521(),
            new SignatureRSA.FactoryRSASHA512(),
            new SignatureRSA.FactoryRSASHA256());

    static SshSignature sign(byte[] message, String namespace, KeyPair pair) throws SealFailure {
        try {
            var key = SshPublicKey.of(
                    new Buffer.PlainBuffer().putPublicKey(pair.getPublic()).getCompactData());
            var algorithm = algorithms(key.type()).findFirst().orElseThrow(() -> unsupported(key));
            var signer = algorithm.create();
            signer.initSign(pair.getPrivate());
            signer.update(signed(namespace, "sha512", message));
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

    /** Empty for a text that is no signature. */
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

    /** Whether the key made it for this message. */
    boolean isOf(byte[] message) throws SealFailure {
        var raw = Base64.getDecoder().decode(signature);
        try {
            var name = new Buffer.PlainBuffer(raw).readString();
            if (algorithms(key.type()).findAny().isEmpty()) {
                throw unsupported(key);
            }
            var algorithm = algorithms(key.type())
                    .filter(known -> known.getName().equals(name))
                    .findFirst();
            if (algorithm.isEmpty()) {
                return false;
            }
            var verifier = algorithm.get().create();
            verifier.initVerify(new Buffer.PlainBuffer(key.blob()).readPublicKey());
            verifier.update(signed(namespace, hash, message));
            return verifier.verify(raw);
        } catch (Buffer.BufferException | RuntimeException e) {
            // sshj throws all kinds of things for damaged keys and signatures.
            return false;
        }
    }

    String armored() {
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

    private static byte[] signed(String namespace, String hash, byte[] message) {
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

    /** RSA keys have two, and their own name stands for the one with SHA-1, which is refused. */
    private static Stream<Factory.Named<Signature>> algorithms(String keyType) {
        return ALGORITHMS.stream()
                .filter(known -> keyType.equals("ssh-rsa")
                        ? known.getName().startsWith("rsa-sha2-")
                        : known.getName().equals(keyType));
    }

    private static SealFailure unsupported(SshPublicKey key) {
        return new SealFailure(
                SealFailure.Kind.UNSUPPORTED,
                "signatures by keys of type " + key.type() + " are neither made nor checked here",
                "sign with a key that `ssh-keygen -t ed25519` makes");
    }
}
