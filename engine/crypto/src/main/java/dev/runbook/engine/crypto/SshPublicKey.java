package dev.runbook.engine.crypto;

import dev.runbook.api.model.Sha256;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import net.schmizz.sshj.common.Buffer;

/** An SSH public key with its type, such as {@code ssh-ed25519}, and its Base64 form from a {@code .pub} file. */
record SshPublicKey(String type, String encoded) {
    static final String TYPE = "(?:ssh|ecdsa|sk)-\\S+";

    private static final Pattern LINE = Pattern.compile("(" + TYPE + ")\\s+([A-Za-z0-9+/]+=*)(?:\\s.*)?");

    /** Parses a public key line, which may end with a comment. Returns empty if the line is not a valid key. */
    static Optional<SshPublicKey> parse(String line) {
        var matcher = LINE.matcher(line.strip());
        try {
            return matcher.matches()
                    ? Optional.of(of(Base64.getDecoder().decode(matcher.group(2))))
                            .filter(key -> key.type.equals(matcher.group(1)))
                    : Optional.empty();
        } catch (IllegalArgumentException | Buffer.BufferException e) {
            return Optional.empty();
        }
    }

    static SshPublicKey of(byte[] blob) throws Buffer.BufferException {
        return new SshPublicKey(
                new Buffer.PlainBuffer(blob).readString(), Base64.getEncoder().encodeToString(blob));
    }

    byte[] blob() {
        return Base64.getDecoder().decode(encoded);
    }

    /** Returns the fingerprint in the format that {@code ssh-keygen -l} prints. */
    String computeFingerprint() {
        var hash = Sha256.newDigest().digest(blob());
        return "SHA256:" + Base64.getEncoder().withoutPadding().encodeToString(hash);
    }

    @Override
    public String toString() {
        return type + " " + encoded;
    }
}
