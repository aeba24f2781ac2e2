package dev.runbook.etcd.cluster.handshake;

import dev.runbook.etcd.cluster.handshake.TlsEndpoint.Certificates;
import dev.runbook.etcd.cluster.handshake.TlsEndpoint.Setting;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether the settings of two endpoints agree (etcd: client/pkg/transport). A handshake with the running server
 * cannot show this, because etcd reads its CAs and its flags only at startup.
 */
record HandshakeRules(TlsEndpoint client, TlsEndpoint server) {
    /** A file of an endpoint, and a clause that says what is wrong with that file. */
    record Suspect(TlsEndpoint endpoint, String file, String reason) {}

    /** Two files that do not fit together. {@code first} is the one to blame if nothing else decides. */
    record Disagreement(Suspect first, Suspect second) {}

    Optional<Disagreement> findDisagreement() {
        return checkVersions(client, server)
                .or(() -> checkVersions(server, client))
                .or(this::checkCipherSuites)
                .or(() -> server.serving().flatMap(own -> checkTrust(server, own, client)))
                .or(this::checkClient);
    }

    /** Checks only whether the server accepts the certificate of the client. */
    Optional<Disagreement> checkClient() {
        if (!server.policy().requiresCertificate() || client.client().isEmpty()) {
            return Optional.empty();
        }
        Certificates own = client.client().get();
        X509Certificate certificate = own.content().first();
        Optional<Disagreement> untrusted = checkTrust(client, own, server);
        if (untrusted.isPresent()) {
            return untrusted;
        }
        Setting commonNames = server.policy().commonNames();
        if (commonNames.isSet() && !commonNames.values().contains(CertificateRules.findCommonName(certificate))) {
            return reject(own, commonNames.file(), commonNames.describe());
        }
        Setting hostNames = server.policy().hostNames();
        if (hostNames.isSet()
                && hostNames.values().stream().noneMatch(name -> CertificateRules.isValidFor(certificate, name))) {
            return reject(own, hostNames.file(), hostNames.describe());
        }
        return server.policy()
                .revocations()
                .filter(list -> list.serialNumbers().contains(certificate.getSerialNumber()))
                .flatMap(list -> reject(own, list.path(), "the revocation list"));
    }

    private Optional<Disagreement> reject(Certificates own, String file, String rule) {
        return Optional.of(new Disagreement(
                new Suspect(client, own.path(), rule + " in " + locate(file, server) + " rejects the certificate"),
                new Suspect(server, file, rule + " rejects the certificate " + locate(own.path(), client))));
    }

    private static Optional<Disagreement> checkTrust(TlsEndpoint owner, Certificates own, TlsEndpoint verifier) {
        if (verifier.authorities().isEmpty()) {
            return Optional.empty();
        }
        Certificates authorities = verifier.authorities().get();
        if (CertificateRules.isTrusted(own.content(), authorities.content(), verifier.now())) {
            return Optional.empty();
        }
        String hasNoFile = verifier.files().caFile().isEmpty() ? ", and no other CA file is configured" : "";
        return Optional.of(new Disagreement(
                new Suspect(
                        owner,
                        own.path(),
                        "no valid CA in " + locate(authorities.path(), verifier) + " has issued the certificate"
                                + hasNoFile),
                new Suspect(
                        verifier,
                        authorities.path(),
                        "no valid CA in that file has issued " + locate(own.path(), owner) + hasNoFile)));
    }

    private static Optional<Disagreement> checkVersions(TlsEndpoint older, TlsEndpoint newer) {
        if (older.protocols().permitsTls13() || newer.protocols().permitsTls12()) {
            return Optional.empty();
        }
        return contradict(
                older, older.protocols().maxVersion(), newer, newer.protocols().minVersion());
    }

    private Optional<Disagreement> checkCipherSuites() {
        Setting offered = client.protocols().cipherSuites();
        Setting accepted = server.protocols().cipherSuites();
        if ((client.protocols().permitsTls13() && server.protocols().permitsTls13())
                || (!offered.isSet() && !accepted.isSet())) {
            return Optional.empty();
        }
        List<String> common = new ArrayList<>(offered.isSet() ? offered.values() : accepted.values());
        if (accepted.isSet()) {
            common.retainAll(accepted.values());
        }
        if (common.isEmpty()) {
            return contradict(client, offered, server, accepted);
        }
        if (server.serving().isEmpty()) {
            return Optional.empty();
        }
        Certificates own = server.serving().get();
        String algorithm = own.content().first().getPublicKey().getAlgorithm();
        String family = algorithm.equals("RSA") ? "_RSA_" : "_ECDSA_";
        if (common.stream().anyMatch(suite -> suite.contains(family))) {
            return Optional.empty();
        }
        Setting limit = accepted.isSet() ? accepted : offered;
        Suspect suspect = new Suspect(
                accepted.isSet() ? server : client,
                limit.file(),
                "no suite in " + limit.describe() + " can use the " + algorithm + " key of "
                        + locate(own.path(), server));
        return Optional.of(new Disagreement(suspect, suspect));
    }

    private static Optional<Disagreement> contradict(TlsEndpoint one, Setting own, TlsEndpoint other, Setting theirs) {
        return Optional.of(new Disagreement(
                new Suspect(
                        one,
                        own.file(),
                        own.describe() + " contradicts " + theirs.describe() + " in " + locate(theirs.file(), other)),
                new Suspect(
                        other,
                        theirs.file(),
                        theirs.describe() + " contradicts " + own.describe() + " in " + locate(own.file(), one))));
    }

    private static String locate(String file, TlsEndpoint endpoint) {
        return file + " on " + endpoint.name();
    }
}
