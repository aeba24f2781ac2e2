package dev.runbook.etcd.core.client;

import java.nio.charset.StandardCharsets;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;

/** The certificates and key for a TLS connection, held only in memory. {@link #toString} does not reveal the key. */
public final class TlsMaterial {

    private final List<X509Certificate> caCertificates;
    private final Optional<ClientIdentity> identity;

    private TlsMaterial(List<X509Certificate> caCertificates, Optional<ClientIdentity> identity) {
        this.caCertificates = caCertificates;
        this.identity = identity;
    }

    record ClientIdentity(List<X509Certificate> chain, PrivateKey key) {
        @Override
        public String toString() {
            return chain.getFirst().getSubjectX500Principal().getName();
        }
    }

    /**
     * Creates TLS material for a member that requires a client certificate.
     *
     * @param caPem the CA certificates that verify the server's certificate
     * @param certificatePem the client certificate, followed by any intermediate CA certificates
     * @param keyPem the client key in PKCS#8, PKCS#1 or SEC 1 format, without a password
     * @throws EtcdClientException if a certificate or the key cannot be used
     */
    public static TlsMaterial forMutualTls(byte[] caPem, byte[] certificatePem, byte[] keyPem)
            throws EtcdClientException {
        List<X509Certificate> chain = parseCertificates("client certificate", certificatePem);
        return new TlsMaterial(
                parseCertificates("CA certificate", caPem),
                Optional.of(new ClientIdentity(chain, PemKey.read(keyPem))));
    }

    /**
     * Creates TLS material for a member that does not require a client certificate.
     *
     * @param caPem the CA certificates that verify the server's certificate
     * @throws EtcdClientException if the PEM text contains no certificate
     */
    public static TlsMaterial forServerOnlyTls(byte[] caPem) throws EtcdClientException {
        return new TlsMaterial(parseCertificates("CA certificate", caPem), Optional.empty());
    }

    /** Creates a key manager for a connection to a server other than etcd that needs a client certificate. */
    public static KeyManager createKeyManager(byte[] certificatePem, byte[] keyPem) throws EtcdClientException {
        return new SingleIdentityKeyManager(
                new ClientIdentity(parseCertificates("client certificate", certificatePem), PemKey.read(keyPem)));
    }

    List<X509Certificate> caCertificates() {
        return caCertificates;
    }

    Optional<ClientIdentity> identity() {
        return identity;
    }

    /** Returns a warning if the client certificate is valid only for servers, because etcd may then reject it. */
    Optional<String> findKeyUsageWarning() {
        return identity.filter(own -> !new PemCertificates(own.chain()).permitsUsage(PemCertificates.CLIENT_USAGE))
                .map(own -> "the client certificate " + own
                        + " is valid only for servers: its extended key usage does not include clientAuth");
    }

    private static List<X509Certificate> parseCertificates(String description, byte[] pem) throws EtcdClientException {
        try {
            return PemCertificates.parse(new String(pem, StandardCharsets.US_ASCII))
                    .certificates();
        } catch (CertificateException e) {
            throw new EtcdClientException(new EtcdClientException.InvalidTlsConfigReason(
                    "the " + description + " is not valid PEM: " + e.getMessage()));
        }
    }

    @Override
    public String toString() {
        return identity.map(client -> "TLS with client certificate " + client)
                .orElse("TLS without a client certificate");
    }

    /** Creates a TLS context that trusts only these CAs, and that presents the client certificate if there is one. */
    public SSLContext createSslContext() throws EtcdClientException {
        return GrpcChannelFactory.createSslContext(this).context();
    }
}
