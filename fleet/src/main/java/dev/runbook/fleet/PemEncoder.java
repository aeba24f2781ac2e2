package dev.runbook.fleet;

import java.nio.charset.StandardCharsets;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;

/** Encodes certificates and keys in PEM format. */
final class PemEncoder {
    private static final Base64.Encoder BASE64 = Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII));

    private PemEncoder() {}

    static String encode(X509Certificate certificate) {
        try {
            return wrap("CERTIFICATE", certificate.getEncoded());
        } catch (CertificateEncodingException impossible) {
            throw new FleetException("cannot encode a new certificate", impossible);
        }
    }

    static String encode(PrivateKey key) {
        return wrap("PRIVATE KEY", key.getEncoded());
    }

    static String wrap(String type, byte[] content) {
        return "-----BEGIN %1$s-----%n%2$s%n-----END %1$s-----%n"
                .formatted(type, BASE64.encodeToString(content))
                .replace(System.lineSeparator(), "\n");
    }
}
