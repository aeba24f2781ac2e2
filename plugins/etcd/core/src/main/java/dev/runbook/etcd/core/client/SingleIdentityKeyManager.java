package dev.runbook.etcd.core.client;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/** A key manager for one client certificate. It avoids a KeyStore, whose key derivation takes half a second. */
final class SingleIdentityKeyManager extends X509ExtendedKeyManager {
    private static final String ALIAS = "client";

    private final TlsMaterial.ClientIdentity identity;

    SingleIdentityKeyManager(TlsMaterial.ClientIdentity identity) {
        this.identity = identity;
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return Arrays.stream(keyTypes).anyMatch(type -> matchesKeyTypeAndIssuer(type, issuers)) ? ALIAS : null;
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return chooseEngineClientAlias(keyTypes, issuers, null);
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return matchesKeyTypeAndIssuer(keyType, issuers) ? new String[] {ALIAS} : null;
    }

    /**
     * Returns whether the client certificate has the key type and issuer that the server requested. If the server lists
     * no CAs, any issuer matches, and the server decides after receiving the certificate.
     */
    private boolean matchesKeyTypeAndIssuer(String keyType, Principal @Nullable [] issuers) {
        // "EC_RSA" denotes an EC key in a certificate that is signed with RSA.
        boolean typeMatches = keyType.split("_", 2)[0].equals(identity.key().getAlgorithm());
        return typeMatches
                && (issuers == null
                        || issuers.length == 0
                        || identity.chain().stream()
                                .map(X509Certificate::getIssuerX500Principal)
                                .anyMatch(List.of(issuers)::contains));
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return identity.chain().toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return identity.key();
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return null;
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return null;
    }
}
