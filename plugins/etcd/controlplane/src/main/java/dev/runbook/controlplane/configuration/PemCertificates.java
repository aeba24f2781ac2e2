package dev.runbook.controlplane.configuration;

import dev.runbook.api.model.Sha256;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The certificates in a PEM file: either a certificate followed by its chain, or a bundle of CAs. */
record PemCertificates(List<X509Certificate> certificates) {
    private static final Pattern BLOCK = Pattern.compile("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----");
    private static final int FINGERPRINT_LENGTH = 12;

    /** Parses a file. Like Go's certificate pool, skips private keys and invalid blocks. */
    static PemCertificates parse(String text) {
        return new PemCertificates(BLOCK.matcher(text)
                .results()
                .flatMap(block -> parseBlock(block.group()).stream())
                .toList());
    }

    static Optional<String> findFirstBlock(String text) {
        return BLOCK.matcher(text).results().map(MatchResult::group).findFirst();
    }

    private static Optional<X509Certificate> parseBlock(String block) {
        try {
            return Optional.of((X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(block.getBytes(StandardCharsets.US_ASCII))));
        } catch (CertificateException invalid) {
            return Optional.empty();
        }
    }

    /** Describes what equivalent files on other hosts have in common, even after a renewal. */
    String describe() {
        var first = certificates.getFirst();
        if (first.getBasicConstraints() < 0) {
            return "a certificate for " + first.getSubjectX500Principal().getName() + " issued by "
                    + first.getIssuerX500Principal().getName();
        }
        var keys = certificates.stream()
                .map(ca -> HexFormat.of().formatHex(ca.getPublicKey().getEncoded()))
                .distinct()
                .sorted()
                .toList();
        return (keys.size() == 1 ? "the CA " + first.getSubjectX500Principal().getName() : keys.size() + " CAs")
                + " with the fingerprint " + Sha256.hashText(keys.toString()).substring(0, FINGERPRINT_LENGTH);
    }

    /** Returns the subject alternative names of the first certificate. */
    List<String> listNames() {
        try {
            return Stream.ofNullable(certificates.getFirst().getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .map(entry -> entry.get(1))
                    .filter(String.class::isInstance)
                    .map(String.class::cast)
                    .toList();
        } catch (CertificateParsingException invalid) {
            return List.of();
        }
    }

    boolean isValidFor(String host) {
        return listNames().stream()
                .anyMatch(name -> NetworkEndpoint.isSameHost(name, host)
                        || name.equalsIgnoreCase(host.replaceFirst("^[^.]+", "*")));
    }

    /** Returns whether the first certificate permits an extended key usage, which is given as an OID. */
    boolean permitsUsage(String usage) {
        try {
            var usages = certificates.getFirst().getExtendedKeyUsage();
            return usages == null || usages.contains(usage) || usages.contains("2.5.29.37.0");
        } catch (CertificateParsingException invalid) {
            return false;
        }
    }

    boolean isTrustedBy(PemCertificates authorities) {
        return certificates.stream()
                .anyMatch(
                        own -> authorities.certificates.stream().anyMatch(ca -> own.equals(ca) || isSignedBy(own, ca)));
    }

    private static boolean isSignedBy(X509Certificate certificate, X509Certificate ca) {
        if (!certificate.getIssuerX500Principal().equals(ca.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(ca.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherKey) {
            return false;
        }
    }
}
