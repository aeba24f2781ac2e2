package dev.runbook.engine.transport.ssh;

import dev.runbook.engine.formats.io.TextFile;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import net.schmizz.sshj.common.Buffer;

/** Parses public keys and certificates in SSH wire format and in OpenSSH's file format. */
final class SshKeys {
    private static final String CERTIFICATE = "-cert-v01@openssh.com";

    private SshKeys() {}

    static Optional<String> parseType(byte[] key) {
        try {
            return Optional.of(new Buffer.PlainBuffer(key).readString());
        } catch (Buffer.BufferException e) {
            return Optional.empty();
        }
    }

    /** Returns whether a key or a certificate belongs to a FIDO device, which usually signs only after a touch. */
    static boolean isSecurityKey(byte[] key) {
        return parseType(key).orElse("").startsWith("sk-");
    }

    /** Returns whether the key is a certificate whose validity has ended. See PROTOCOL.certkeys of OpenSSH. */
    static boolean isExpired(byte[] key) {
        try {
            var buffer = new Buffer.PlainBuffer(key);
            var type = buffer.readString();
            if (!type.endsWith(CERTIFICATE)) {
                return false;
            }
            int keyFields = (type.contains("ed25519") ? 1 : 2) + (isSecurityKey(key) ? 1 : 0);
            // The nonce precedes the fields of the key.
            for (int field = 0; field <= keyFields; field++) {
                buffer.readBytes();
            }
            buffer.readUInt64AsBigInteger(); // serial
            buffer.readUInt32(); // type
            buffer.readBytes(); // key ID
            buffer.readBytes(); // principals
            buffer.readUInt64AsBigInteger(); // valid after
            var now = BigInteger.valueOf(Instant.now().getEpochSecond());
            return buffer.readUInt64AsBigInteger().compareTo(now) <= 0;
        } catch (Buffer.BufferException e) {
            return false;
        }
    }

    /** Returns the SSH key type for a certificate type. FIDO key types (sk-*) keep their vendor suffix. */
    static String toPlainKeyType(String certificate) {
        var type = certificate.replace(CERTIFICATE, "");
        return type.startsWith("sk-") ? type + "@openssh.com" : type;
    }

    /**
     * Returns whether an OpenSSH certificate was issued for the key. In a certificate, the public key fields follow the
     * certificate type and a nonce.
     */
    static boolean isCertificateFor(byte[] certificate, byte[] key) {
        try {
            var outer = new Buffer.PlainBuffer(certificate);
            var inner = new Buffer.PlainBuffer(key);
            if (!toPlainKeyType(outer.readString()).equals(inner.readString())) {
                return false;
            }
            outer.readBytes();
            var fields = inner.getCompactData();
            return Arrays.equals(fields, 0, fields.length, outer.getCompactData(), 0, fields.length);
        } catch (Buffer.BufferException | IndexOutOfBoundsException e) {
            return false;
        }
    }

    /**
     * Reads the public key from a file such as {@code id.pub} or {@code id-cert.pub}. Returns empty if there is none.
     */
    static Optional<byte[]> readPublicKey(Path file) {
        try {
            var fields =
                    String.join("\n", TextFile.readOpenSshLines(file)).strip().split("\\s+", 3);
            return fields.length > 1 ? Optional.of(Base64.getDecoder().decode(fields[1])) : Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
