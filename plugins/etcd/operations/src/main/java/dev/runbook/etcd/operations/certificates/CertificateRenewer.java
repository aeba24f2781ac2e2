package dev.runbook.etcd.operations.certificates;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.CertificateFile;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.core.client.EtcdClientException;
import dev.runbook.etcd.core.client.KeyPairValidator;
import dev.runbook.etcd.core.client.PemCertificates;
import dev.runbook.etcd.core.client.PemKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Renews certificates by signing them locally. The CA key needs to exist on only one host or in a local file, and no
 * key is ever written to disk. A key that shares a file with its certificate is read into memory when that file is edited.
 */
final class CertificateRenewer {
    private final CertificateRenewalRequest settings;

    private final Instant now;
    private final Map<X509Certificate, SigningCa> signingCas = new HashMap<>();
    private final Map<SigningRequest, X509Certificate> signed = new HashMap<>();

    private record SigningRequest(X509Certificate old, List<String> addedSans, List<String> addedUsages) {}

    CertificateRenewer(CertificateRenewalRequest settings, Instant now) {
        this.settings = settings;

        this.now = now;
    }

    /**
     * Scans all hosts for certificates, renews those that are due, and returns the cluster facts with the results
     * added.
     *
     * @param simulated whether the nodes are simulated. Simulated nodes have no keys and their certificates are never
     *     due, so a temporary key signs all certificates.
     * @throws IOException if a key cannot be read or signing fails
     */
    ClusterFacts renewAndAddToFacts(ClusterFacts gathered, NodeSet fleet, boolean simulated) throws IOException {
        var facts = CertificateFileCollector.addCertificatesToFacts(gathered, fleet);
        var policy = new CertificateRenewalPolicy(settings, facts);
        var all = new ArrayList<CertificateFile>();
        try {
            loadCaKeys(facts.forSteps().certificates(), policy, fleet);
            for (var file : facts.forSteps().certificates()) {
                all.add(file.withRenewal(renewCertificate(file, policy, simulated)));
            }
        } catch (GeneralSecurityException | EtcdClientException | NodeUnreachableException e) {
            throw new IOException(e.getMessage(), e);
        }
        return facts.withOnDemandFacts(facts.forSteps().withCertificates(all));
    }

    private Optional<String> renewCertificate(CertificateFile file, CertificateRenewalPolicy policy, boolean simulated)
            throws GeneralSecurityException {
        var old = EncodedCertificate.of(file.written());
        if (simulated && !file.authority()) {
            var signer = new SigningCa(generateKey().getPrivate());
            return Optional.of(old.replaceWith(signer.renew(old.certificate(), now, settings.validity(), List.of())));
        }
        if (!policy.isDueForRenewal(file, now)) {
            return Optional.empty();
        }
        if (file.role() == CertificateFile.CertificateRole.KUBELET_SELF_SIGNED) {
            return Optional.of(renewSelfSignedCertificate(file.written()));
        }
        var signer = findIssuer(old.certificate());
        if (signer.isEmpty()) {
            return Optional.empty();
        }
        // A copy of a kubeconfig gets the same certificate as its original, so that the files stay identical.
        var request =
                new SigningRequest(old.certificate(), policy.findMissingSans(file), policy.findMissingUsages(file));
        var certificate = signed.get(request);
        if (certificate == null) {
            certificate = signer.get()
                    .renew(old.certificate(), now, settings.validity(), request.addedSans(), request.addedUsages());
            signed.put(request, certificate);
        }
        return Optional.of(old.replaceWith(certificate));
    }

    /**
     * Renews a kubelet's self-signed serving certificate. As the kubelet itself does, this method signs with a new CA
     * and then discards the CA key.
     */
    private String renewSelfSignedCertificate(String file) throws GeneralSecurityException {
        var chain = EncodedCertificate.parseAll(file);
        var key = generateKey();
        var signer = new SigningCa(key.getPrivate());
        var leaf = signer.renew(chain.getFirst().certificate(), now, settings.validity(), List.of());
        var ca = signer.reissueCaCertificate(chain.getLast().certificate(), key.getPublic(), now, settings.validity());
        return chain.getFirst().replaceWith(leaf) + "\n" + chain.getLast().replaceWith(ca) + "\n";
    }

    private static java.security.KeyPair generateKey() throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        return generator.generateKeyPair();
    }

    /** Loads the CA keys: ca.key next to ca.crt (kubeadm), or ca-key.pem next to ca.pem (kubespray and cfssl). */
    private void loadCaKeys(List<CertificateFile> files, CertificateRenewalPolicy policy, NodeSet fleet)
            throws IOException, CertificateException, EtcdClientException, NodeUnreachableException {
        if (files.stream().noneMatch(file -> policy.isDueForRenewal(file, now))) {
            return;
        }
        for (var file : files) {
            var certificate = EncodedCertificate.of(file.written()).certificate();
            if (!file.authority() || signingCas.containsKey(certificate)) {
                continue;
            }
            var stem = file.path().replaceFirst("\\.[^./]*$", "");
            var keys = new ArrayList<>(HostCertificateScanner.readTextFiles(
                            fleet.node(file.host()), List.of(stem + ".key", stem + "-key.pem"))
                    .values());
            for (var keyFile : settings.keys()) {
                keys.add(TextFile.read(keyFile, keyFile.toString(), BackupCryptoException::ofKeyFile));
            }
            for (var key : keys) {
                if (KeyPairValidator.findMismatch(file.written(), key).isEmpty()) {
                    signingCas.put(certificate, new SigningCa(PemKey.read(key.getBytes(StandardCharsets.US_ASCII))));
                }
            }
        }
    }

    /** Finds the issuing CA by signature, not by name, so that a CA renews only certificates that it signed. */
    private Optional<SigningCa> findIssuer(X509Certificate certificate) {
        return signingCas.entrySet().stream()
                .filter(each -> PemCertificates.isSignedBy(certificate, each.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
    }
}
