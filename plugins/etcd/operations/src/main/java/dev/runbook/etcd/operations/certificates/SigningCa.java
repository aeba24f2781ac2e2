package dev.runbook.etcd.operations.certificates;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralNamesBuilder;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * A certificate authority with its private key. This is not a record, because the generated {@code toString} would
 * expose the key.
 */
final class SigningCa {
    /** How far certificates are backdated to tolerate clock skew, as in kubeadm. */
    private static final Duration BACKDATED = Duration.ofMinutes(5);

    private static final SecureRandom RANDOM = new SecureRandom();

    private final PrivateKey key;

    SigningCa(PrivateKey key) {
        this.key = key;
    }

    /** Returns the certificate with a new serial number, a new validity period and the added SANs. */
    X509Certificate renew(X509Certificate old, Instant now, Duration validity, List<String> addedSans)
            throws GeneralSecurityException {
        return renew(old, now, validity, addedSans, List.of());
    }

    /** Renews a certificate, and also adds extended key usages, which are given as OIDs. */
    X509Certificate renew(
            X509Certificate old, Instant now, Duration validity, List<String> addedSans, List<String> addedUsages)
            throws GeneralSecurityException {
        return signCertificate(old, old.getPublicKey(), now, validity, addedSans, addedUsages);
    }

    /** Returns a self-signed CA certificate that has the old certificate's subject and extensions but a new key. */
    X509Certificate reissueCaCertificate(X509Certificate old, PublicKey publicKey, Instant now, Duration validity)
            throws GeneralSecurityException {
        return signCertificate(old, publicKey, now, validity, List.of(), List.of());
    }

    private X509Certificate signCertificate(
            X509Certificate old,
            PublicKey publicKey,
            Instant now,
            Duration validity,
            List<String> addedSans,
            List<String> addedUsages)
            throws GeneralSecurityException {
        var template = new JcaX509CertificateHolder(old);
        var builder = new X509v3CertificateBuilder(
                template.getIssuer(),
                new BigInteger(120, RANDOM),
                Date.from(now.minus(BACKDATED)),
                Date.from(now.plus(validity)),
                template.getSubject(),
                SubjectPublicKeyInfo.getInstance(publicKey.getEncoded()));
        var algorithm = switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            case String _ -> "Ed25519";
        };
        try {
            for (var extension : template.getExtensionOIDs()) {
                if (addedSans.isEmpty() || !Extension.subjectAlternativeName.equals(extension)) {
                    builder.addExtension(template.getExtension((ASN1ObjectIdentifier) extension));
                }
            }
            if (!addedSans.isEmpty()) {
                builder.addExtension(Extension.subjectAlternativeName, false, withSans(template, addedSans));
            }
            if (!addedUsages.isEmpty()) {
                builder.replaceExtension(Extension.extendedKeyUsage, false, withUsages(template, addedUsages));
            }
            return new JcaX509CertificateConverter()
                    .getCertificate(builder.build(new JcaContentSignerBuilder(algorithm).build(key)));
        } catch (CertIOException | OperatorCreationException e) {
            throw new GeneralSecurityException(e);
        }
    }

    /** A certificate that lacks a usage always has the extension, because one without it permits every usage. */
    private static ExtendedKeyUsage withUsages(JcaX509CertificateHolder template, List<String> added) {
        var usages = new ArrayList<>(List.of(
                ExtendedKeyUsage.fromExtensions(template.getExtensions()).getUsages()));
        added.forEach(oid -> usages.add(KeyPurposeId.getInstance(new ASN1ObjectIdentifier(oid))));
        return new ExtendedKeyUsage(usages.toArray(KeyPurposeId[]::new));
    }

    private static GeneralNames withSans(JcaX509CertificateHolder template, List<String> added) {
        var names = new GeneralNamesBuilder();
        Optional.ofNullable(GeneralNames.fromExtensions(template.getExtensions(), Extension.subjectAlternativeName))
                .ifPresent(names::addNames);
        for (var name : added) {
            names.addName(CertificateRenewalPolicy.parseIpAddress(name)
                    .map(address -> new GeneralName(GeneralName.iPAddress, new DEROctetString(address.getAddress())))
                    .orElseGet(() -> new GeneralName(GeneralName.dNSName, name)));
        }
        return names.build();
    }
}
