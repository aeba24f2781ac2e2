package dev.runbook.etcd.operations.certificates;

import dev.runbook.etcd.cluster.facts.CertificateFile;
import dev.runbook.etcd.core.client.PemCertificates;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A certificate together with its text in a file, which is either PEM or, in a kubeconfig, base64-encoded PEM. */
record EncodedCertificate(String text, X509Certificate certificate) {
    private static final String BEGIN = "-----BEGIN CERTIFICATE-----";
    private static final String END = "-----END CERTIFICATE-----";

    private static final Pattern EMBEDDED = Pattern.compile("client-certificate-data\"?: *[\"']?([A-Za-z0-9+/=]+)");

    /** Returns all certificates in the text of a file. The list may be empty. */
    static List<EncodedCertificate> parseAll(String file) throws CertificateException {
        var found = new ArrayList<EncodedCertificate>();
        for (var text : Stream.concat(
                        PemCertificates.BLOCK.matcher(file).results().map(each -> each.group()),
                        EMBEDDED.matcher(file).results().map(each -> each.group(1)))
                .distinct()
                .toList()) {
            found.add(of(text));
        }
        return found;
    }

    static EncodedCertificate of(String text) throws CertificateException {
        var pem = toPem(text);
        // Reject a certificate that is bundled with a private key, because certificates are included in plans.
        if (pem.contains("PRIVATE KEY")) {
            throw new CertificateException("client-certificate-data also contains a private key");
        }
        return new EncodedCertificate(text, PemCertificates.parse(pem).first());
    }

    private static String toPem(String text) throws CertificateException {
        try {
            return text.startsWith(BEGIN)
                    ? text
                    : new String(Base64.getDecoder().decode(text), StandardCharsets.US_ASCII);
        } catch (IllegalArgumentException e) {
            throw new CertificateException("client-certificate-data is not valid base64", e);
        }
    }

    /** Returns the encoded text with another certificate in place of this one, keeping any chain that follows. */
    String replaceWith(X509Certificate other) throws CertificateException {
        var lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(other.getEncoded());
        var pem = PemCertificates.BLOCK.matcher(toPem(text)).replaceFirst(BEGIN + "\n" + lines + "\n" + END);
        return text.startsWith(BEGIN)
                ? pem
                : Base64.getEncoder().encodeToString(pem.getBytes(StandardCharsets.US_ASCII));
    }

    /**
     * Parses a file as a single entry if it is a kubelet's self-signed serving certificate. Such a file holds the
     * certificate and a CA certificate named HOST-ca@TIME (client-go: GenerateSelfSignedCertKey).
     */
    static Optional<EncodedCertificate> parseSelfSignedKubeletCertificate(String file) {
        try {
            var chain = parseAll(file);
            return file.startsWith(BEGIN)
                            && chain.size() == 2
                            && chain.getLast()
                                    .certificate()
                                    .getSubjectX500Principal()
                                    .getName()
                                    .matches("CN=.*-ca@\\d+")
                    ? Optional.of(of(file))
                    : Optional.empty();
        } catch (CertificateException notGeneratedByKubelet) {
            return Optional.empty();
        }
    }

    /** Returns whether the certificate identifies a Kubernetes node whose only group is system:nodes. */
    boolean isNodeIdentity() {
        return certificate
                .getSubjectX500Principal()
                .getName()
                .matches("CN=system:node:[^,+]+,O=system:nodes|O=system:nodes,CN=system:node:[^,+]+");
    }

    CertificateFile toCertificateFile(
            String host, String path, CertificateFile.CertificateRole role, List<String> mountedBy) {
        return new CertificateFile(
                host,
                path,
                role,
                certificate.getSubjectX500Principal().getName(),
                certificate.getIssuerX500Principal().getName(),
                PemCertificates.findNames(certificate).orElse(List.of()),
                certificate.getNotAfter().toInstant(),
                certificate.getBasicConstraints() >= 0,
                text,
                mountedBy,
                Optional.empty());
    }
}
