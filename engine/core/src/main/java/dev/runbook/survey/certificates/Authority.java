package dev.runbook.survey.certificates;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A certificate authority whose private key is at hand. No record, which would print it. */
final class Authority {
    /** As kubeadm does, for clocks that are behind. */
    private static final Duration BACKDATED = Duration.ofMinutes(5);

    private static final SecureRandom RANDOM = new SecureRandom();

    private final PrivateKey key;

    Authority(PrivateKey key) {
        this.key = key;
    }

    /** Subject, public key and extensions stay; serial number and time are new. */
    X509Certificate renew(X509Certificate old, Instant now, Duration life) throws GeneralSecurityException {
        var template = new JcaX509CertificateHolder(old);
        var builder = new X509v3CertificateBuilder(
                template.getIssuer(),
                new BigInteger(120, RANDOM),
                Date.from(now.minus(BACKDATED)),
                Date.from(now.plus(life)),
                template.getSubject(),
                template.getSubjectPublicKeyInfo());
        var algorithm = switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            case String _ -> "Ed25519";
        };
        try {
            for (var extension : template.getExtensionOIDs()) {
                builder.addExtension(template.getExtension((ASN1ObjectIdentifier) extension));
            }
            return new JcaX509CertificateConverter()
                    .getCertificate(builder.build(new JcaContentSignerBuilder(algorithm).build(key)));
        } catch (CertIOException | OperatorCreationException e) {
            throw new GeneralSecurityException(e);
        }
    }
}
