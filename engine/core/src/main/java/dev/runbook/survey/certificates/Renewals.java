package dev.runbook.survey.certificates;

import dev.runbook.etcd.client.EtcdFailure;
import dev.runbook.etcd.client.KeyPair;
import dev.runbook.etcd.client.PemKey;
import dev.runbook.facts.CertificateFile;
import dev.runbook.facts.ClusterFacts;
import dev.runbook.facts.StepFacts;
import dev.runbook.node.NodeSet;
import dev.runbook.node.NodeUnreachable;
import dev.runbook.step.Renewal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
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
 * Signs certificates anew, on this machine: so one host that has an authority's key is enough, or a file here, and no key is written
 * anywhere. A renewed certificate is of no use without the private key that stays on its host.
 */
public final class Renewals {
    private final Renewal wanted;
    private final Instant now;
    private final Map<X509Certificate, Authority> authorities = new HashMap<>();
    private final Map<Request, X509Certificate> signed = new HashMap<>();

    private record Request(X509Certificate old, List<String> addedSans) {}

    public Renewals(Renewal wanted, Instant now) {
        this.wanted = wanted;
        this.now = now;
    }

    /**
     * The facts with all certificates, and renewals of those that are due.
     *
     * @param simulated whether the nodes are: they have no keys, and certificates that are never due, so a key of this moment signs all
     * @throws IOException when a key cannot be read, or does not sign
     */
    public ClusterFacts addTo(ClusterFacts surveyed, NodeSet fleet, boolean simulated) throws IOException {
        var facts = CertificateFiles.addTo(surveyed, fleet);
        var all = new ArrayList<CertificateFile>();
        try {
            findKeys(facts.forSteps().certificates(), fleet);
            for (var file : facts.forSteps().certificates()) {
                all.add(file.renewedBy(renew(file, simulated)));
            }
        } catch (GeneralSecurityException | EtcdFailure | NodeUnreachable e) {
            throw new IOException(e.getMessage(), e);
        }
        return new ClusterFacts(
                facts.hosts(),
                facts.groups(),
                facts.unreachable(),
                new StepFacts(facts.forSteps().folders(), all));
    }

    private Optional<String> renew(CertificateFile file, boolean simulated) throws GeneralSecurityException {
        var old = WrittenCertificate.of(file.written());
        if (simulated && !file.authority()) {
            var authority = new Authority(generateKey().getPrivate());
            return Optional.of(old.replacedBy(authority.renew(old.certificate(), now, wanted.life(), List.of())));
        }
        if (!wanted.isDue(file, now)) {
            return Optional.empty();
        }
        if (file.role() == CertificateFile.Role.KUBELET_SELF_SIGNED) {
            return Optional.of(renewSelfSigned(file.written()));
        }
        var authority = issuerOf(old.certificate());
        if (authority.isEmpty()) {
            return Optional.empty();
        }
        // A copy of a kubeconfig gets the same certificate as its original, so that the files stay identical.
        var request = new Request(old.certificate(), wanted.missingSans(file));
        var certificate = signed.get(request);
        if (certificate == null) {
            certificate = authority.get().renew(old.certificate(), now, wanted.life(), request.addedSans());
            signed.put(request, certificate);
        }
        return Optional.of(old.replacedBy(certificate));
    }

    /** Signs the certificate with a new CA whose key is discarded, as the kubelet does. */
    private String renewSelfSigned(String file) throws GeneralSecurityException {
        var chain = WrittenCertificate.in(file);
        var key = generateKey();
        var authority = new Authority(key.getPrivate());
        var leaf = authority.renew(chain.getFirst().certificate(), now, wanted.life(), List.of());
        var ca = authority.replace(chain.getLast().certificate(), key.getPublic(), now, wanted.life());
        return chain.getFirst().replacedBy(leaf) + "\n" + chain.getLast().replacedBy(ca) + "\n";
    }

    private static java.security.KeyPair generateKey() throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        return generator.generateKeyPair();
    }

    /** Beside ca.crt kubeadm has ca.key, and beside ca.pem kubespray and cfssl have ca-key.pem. */
    private void findKeys(List<CertificateFile> files, NodeSet fleet)
            throws IOException, CertificateException, EtcdFailure, NodeUnreachable {
        if (files.stream().noneMatch(file -> wanted.isDue(file, now))) {
            return;
        }
        for (var file : files) {
            var certificate = WrittenCertificate.of(file.written()).certificate();
            if (!file.authority() || authorities.containsKey(certificate)) {
                continue;
            }
            var stem = file.path().replaceFirst("\\.[^./]*$", "");
            var keys = new ArrayList<>(
                    HostCertificates.texts(fleet.node(file.host()), List.of(stem + ".key", stem + "-key.pem"))
                            .values());
            for (var given : wanted.keys()) {
                keys.add(Files.readString(given, StandardCharsets.ISO_8859_1));
            }
            for (var key : keys) {
                if (KeyPair.problem(file.written(), key).isEmpty()) {
                    authorities.put(certificate, new Authority(PemKey.read(key.getBytes(StandardCharsets.US_ASCII))));
                }
            }
        }
    }

    /** By its signature and not by its name: nothing is signed that the authority has not signed before. */
    private Optional<Authority> issuerOf(X509Certificate certificate) {
        return authorities.entrySet().stream()
                .filter(each -> Authority.hasSigned(each.getKey(), certificate))
                .map(Map.Entry::getValue)
                .findFirst();
    }
}
