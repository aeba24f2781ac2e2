package dev.runbook.etcd.core.client;

import dev.runbook.api.model.Sha256;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The certificates in a PEM file: either a certificate followed by its chain, or a bundle of CAs. */
public record PemCertificates(List<X509Certificate> certificates) {
    /** Matches one certificate, with its base64 text as the first group. */
    public static final Pattern BLOCK = Pattern.compile("-----BEGIN CERTIFICATE-----([^-]+)-----END CERTIFICATE-----");

    /** The extended key usage of a client certificate (RFC 5280, 4.2.1.12). */
    public static final String CLIENT_USAGE = "1.3.6.1.5.5.7.3.2";

    /** The extended key usage of a server certificate. */
    public static final String SERVER_USAGE = "1.3.6.1.5.5.7.3.1";

    private static final String ANY_USAGE = "2.5.29.37.0";
    private static final int FINGERPRINT_LENGTH = 12;

    /**
     * Parses a file. Like Go's tls.X509KeyPair, skips private keys and the text between the blocks.
     *
     * @throws CertificateException if the file has an invalid certificate or none
     */
    public static PemCertificates parse(String text) throws CertificateException {
        var certificates = new ArrayList<X509Certificate>();
        for (var block : BLOCK.matcher(text).results().toList()) {
            certificates.add(decode(block.group(1)));
        }
        if (certificates.isEmpty()) {
            throw new CertificateException("the file contains no PEM-encoded certificate");
        }
        return new PemCertificates(List.copyOf(certificates));
    }

    /** Returns the valid certificates in a file, as Go's certificate pool does. There may be none. */
    public static PemCertificates parseValid(String text) {
        return new PemCertificates(BLOCK.matcher(text)
                .results()
                .flatMap(block -> tryDecode(block.group(1)).stream())
                .toList());
    }

    /** Decodes the base64 text of one certificate, or returns empty if it is invalid. */
    public static Optional<X509Certificate> tryDecode(String base64) {
        try {
            return Optional.of(decode(base64));
        } catch (CertificateException invalid) {
            return Optional.empty();
        }
    }

    private static X509Certificate decode(String base64) throws CertificateException {
        try {
            return (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(
                            new ByteArrayInputStream(Base64.getMimeDecoder().decode(base64)));
        } catch (IllegalArgumentException e) {
            throw new CertificateException("a certificate is not valid base64", e);
        }
    }

    public X509Certificate first() {
        return certificates.getFirst();
    }

    /** Returns a hash that identifies the first certificate. Serial numbers are not unique with every CA. */
    public String fingerprint() {
        return Sha256.hashText(HexFormat.of().formatHex(first().getSignature()));
    }

    /** Describes what equivalent files on other hosts have in common, even after a renewal. */
    public String describe() {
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

    /** Returns the DNS names and IP addresses (types 2 and 7 of GeneralName in RFC 5280), or empty without that extension. */
    public static Optional<List<String>> findNames(X509Certificate certificate) {
        try {
            return Optional.ofNullable(certificate.getSubjectAlternativeNames())
                    .map(names -> names.stream()
                            .filter(name ->
                                    name.getFirst().equals(2) || name.getFirst().equals(7))
                            .map(name -> String.valueOf(name.get(1)))
                            .toList());
        } catch (CertificateParsingException unreadable) {
            return Optional.empty();
        }
    }

    /** Returns whether the first certificate permits an extended key usage, which is given as an OID. */
    public boolean permitsUsage(String usage) {
        try {
            var usages = certificates.getFirst().getExtendedKeyUsage();
            return usages == null || usages.contains(usage) || usages.contains(ANY_USAGE);
        } catch (CertificateParsingException invalid) {
            return false;
        }
    }

    /** Names {@link #CLIENT_USAGE} or {@link #SERVER_USAGE} for a message. */
    public static String describeUsage(String usage) {
        return "the extended key usage " + (usage.equals(CLIENT_USAGE) ? "clientAuth" : "serverAuth");
    }

    public boolean isTrustedBy(PemCertificates authorities) {
        return certificates.stream()
                .anyMatch(
                        own -> authorities.certificates.stream().anyMatch(ca -> own.equals(ca) || isSignedBy(own, ca)));
    }

    /** Returns whether a certificate names a CA as its issuer and was signed with the key of that CA. */
    public static boolean isSignedBy(X509Certificate certificate, X509Certificate ca) {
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
