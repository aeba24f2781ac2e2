package dev.runbook.survey.certificates;

import dev.runbook.facts.CertificateFile;
import dev.runbook.survey.CertificateSurvey;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A certificate as a file has it: in PEM, or in a kubeconfig as the base64 of that. */
record WrittenCertificate(String text, X509Certificate certificate) {
    private static final String BEGIN = "-----BEGIN CERTIFICATE-----";
    private static final String END = "-----END CERTIFICATE-----";
    private static final Pattern PEM = Pattern.compile(BEGIN + "[^-]+" + END);
    private static final Pattern EMBEDDED = Pattern.compile("client-certificate-data\"?: *[\"']?([A-Za-z0-9+/=]+)");

    /** All of a file, which may have none. */
    static List<WrittenCertificate> in(String file) throws CertificateException {
        var found = new ArrayList<WrittenCertificate>();
        for (var text : Stream.concat(
                        PEM.matcher(file).results().map(each -> each.group()),
                        EMBEDDED.matcher(file).results().map(each -> each.group(1)))
                .distinct()
                .toList()) {
            found.add(of(text));
        }
        return found;
    }

    static WrittenCertificate of(String text) throws CertificateException {
        var pem = pem(text);
        // What is written gets into plans.
        if (pem.contains("PRIVATE KEY")) {
            throw new CertificateException("its client-certificate-data holds a private key too");
        }
        return new WrittenCertificate(text, (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII))));
    }

    private static String pem(String text) throws CertificateException {
        try {
            return text.startsWith(BEGIN)
                    ? text
                    : new String(Base64.getDecoder().decode(text), StandardCharsets.US_ASCII);
        } catch (IllegalArgumentException e) {
            throw new CertificateException("its client-certificate-data is no base64", e);
        }
    }

    /** Another one in the same form; a chain behind it stays. */
    String replacedBy(X509Certificate other) throws CertificateException {
        var lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(other.getEncoded());
        var pem = PEM.matcher(pem(text)).replaceFirst(BEGIN + "\n" + lines + "\n" + END);
        return text.startsWith(BEGIN)
                ? pem
                : Base64.getEncoder().encodeToString(pem.getBytes(StandardCharsets.US_ASCII));
    }

    /**
     * Returns the whole file as one entry if it is a serving certificate that a kubelet generated. Such a file holds the certificate and a CA
     * certificate named HOST-ca@TIME (client-go: GenerateSelfSignedCertKey).
     */
    static Optional<WrittenCertificate> selfSignedByKubelet(String file) {
        try {
            var chain = in(file);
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

    /** Returns whether the subject is a node in the group system:nodes, and in no other group. */
    boolean isNodeIdentity() {
        return certificate
                .getSubjectX500Principal()
                .getName()
                .matches("CN=system:node:[^,+]+,O=system:nodes|O=system:nodes,CN=system:node:[^,+]+");
    }

    CertificateFile at(String host, String path, CertificateFile.Role role, List<String> mountedBy) {
        return new CertificateFile(
                host,
                path,
                role,
                certificate.getSubjectX500Principal().getName(),
                certificate.getIssuerX500Principal().getName(),
                CertificateSurvey.names(certificate).orElse(List.of()),
                certificate.getNotAfter().toInstant(),
                certificate.getBasicConstraints() >= 0,
                text,
                mountedBy,
                Optional.empty());
    }
}
