package dev.runbook.etcd.operations.certificates;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.CertificateFile;
import dev.runbook.etcd.cluster.facts.CertificateFile.CertificateRole;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.core.client.PemCertificates;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/** Finds the control plane and kubelet certificates on all hosts, including those in copied kubeconfigs. */
public final class CertificateFileCollector {
    private CertificateFileCollector() {}

    /** Adds the certificates of all hosts to the facts. An unreadable file is reported as a problem on its host. */
    public static ClusterFacts addCertificatesToFacts(ClusterFacts facts, NodeSet fleet) {
        var scanners = NodeSet.runInParallel(facts.hosts().keySet(), name -> {
            var scanner = new HostCertificateScanner(fleet.node(name), facts.of(name), isWorker(facts, name));
            try {
                // The scan also reads private keys. Only a diagnosis gets this far on such a host.
                if (!fleet.node(name).hasUnacceptedOutputLog()) {
                    scanner.scanCertificates();
                }
            } catch (NodeUnreachableException e) {
                scanner.problems().add(Problem.onHost(name, "unreadable", String.valueOf(e.getMessage()), "try again"));
            }
            return scanner;
        });
        var controlPlaneCertificates = scanners.values().stream()
                .flatMap(scanner -> scanner.found().stream())
                .filter(found -> found.role() == CertificateRole.CONTROL_PLANE)
                .map(found -> found.encoded().certificate())
                .toList();
        var hosts = new LinkedHashMap<>(facts.hosts());
        var certificates = new ArrayList<CertificateFile>();
        hosts.replaceAll((name, host) -> {
            var scanner = Optional.ofNullable(scanners.get(name)).orElseThrow();
            for (var found : scanner.found()) {
                resolveRole(found, controlPlaneCertificates)
                        .map(role -> found.encoded()
                                .toCertificateFile(
                                        name, found.path(), role, scanner.findContainersMounting(found.path())))
                        .ifPresent(certificates::add);
            }
            return host.withProblems(scanner.problems());
        });
        return new ClusterFacts(
                hosts, facts.groups(), facts.unreachable(), facts.forSteps().withCertificates(certificates));
    }

    /** Returns whether a host is a worker node. Relies on the inventory, as a worker's files are not trusted. */
    private static boolean isWorker(ClusterFacts facts, String host) {
        var trusted = new ArrayList<>(facts.groups().getOrDefault("etcd", List.of()));
        trusted.addAll(facts.groups().getOrDefault("kube_control_plane", List.of()));
        return !trusted.isEmpty() && !trusted.contains(host);
    }

    /**
     * Determines the role of a certificate of unknown origin. It counts as a copy if a control plane certificate has
     * the same subject and key. Certificates of other clusters are ignored.
     */
    private static Optional<CertificateRole> resolveRole(
            HostCertificateScanner.FoundCertificate found, List<X509Certificate> controlPlaneCertificates) {
        if (found.role() != CertificateRole.UNMANAGED) {
            return Optional.of(found.role());
        }
        var certificate = found.encoded().certificate();
        if (certificate.getBasicConstraints() >= 0
                || controlPlaneCertificates.stream()
                        .noneMatch(
                                ca -> ca.getBasicConstraints() >= 0 && PemCertificates.isSignedBy(certificate, ca))) {
            return Optional.empty();
        }
        boolean copy = controlPlaneCertificates.stream()
                .anyMatch(original -> original.getPublicKey().equals(certificate.getPublicKey())
                        && original.getSubjectX500Principal().equals(certificate.getSubjectX500Principal()));
        return Optional.of(copy ? CertificateRole.KUBECONFIG_COPY : CertificateRole.UNMANAGED);
    }
}
