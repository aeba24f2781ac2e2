package dev.runbook.etcd.cluster.handshake;

import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.core.client.PemCertificates;
import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One end of a TLS connection, as the next start would configure it. An endpoint contains no private key.
 *
 * @param serving the certificate that the endpoint presents as a server
 * @param client the certificate that the endpoint presents as a client
 * @param authorities the trusted CAs, or empty if they are unknown
 * @param files the files with which the endpoint connects to a server
 */
record TlsEndpoint(
        HostFacts host,
        Role role,
        Optional<Certificates> serving,
        Optional<Certificates> client,
        Optional<Certificates> authorities,
        EtcdConnectionConfig.TlsFiles files,
        ClientPolicy policy,
        Protocols protocols) {

    enum Role {
        /** A member's connections to and from its peers. */
        PEER("etcd"),
        /** A member's client port. The client certificate is the one with which a run queries the member. */
        SERVER("etcd"),
        /** An API server's connections to etcd. */
        API_SERVER("kube-apiserver");

        private final String component;

        Role(String component) {
            this.component = component;
        }

        String component() {
            return component;
        }
    }

    /** The certificates in a file, and the path of that file on the host. */
    record Certificates(String path, PemCertificates content) {}

    /** A setting with a list of values, which is empty if the setting is absent, and the file that has the setting. */
    record Setting(String flag, List<String> values, String file) {
        static final Setting ABSENT = new Setting("", List.of(), "");

        boolean isSet() {
            return !values.isEmpty();
        }

        String describe() {
            return "--" + flag + "=" + String.join(",", values);
        }
    }

    /** The serial numbers in a certificate revocation list. etcd does not compare the issuer. */
    record Revocations(String path, Set<BigInteger> serialNumbers) {}

    /** What a server demands of the certificates of its clients. */
    record ClientPolicy(
            boolean requiresCertificate, Setting commonNames, Setting hostNames, Optional<Revocations> revocations) {
        static final ClientPolicy NONE = new ClientPolicy(false, Setting.ABSENT, Setting.ABSENT, Optional.empty());
    }

    /** The limits on TLS versions, and the cipher suites, which apply only to TLS 1.2. */
    record Protocols(Setting minVersion, Setting maxVersion, Setting cipherSuites) {
        static final Protocols DEFAULT = new Protocols(Setting.ABSENT, Setting.ABSENT, Setting.ABSENT);

        boolean permitsTls12() {
            return !minVersion.values().contains("TLS1.3");
        }

        boolean permitsTls13() {
            return !maxVersion.values().contains("TLS1.2");
        }
    }

    String name() {
        return host.host();
    }

    Instant now() {
        return host.identity().clock();
    }

    boolean isRunning() {
        return host.isComponentRunning(role.component());
    }
}
