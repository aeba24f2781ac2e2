package dev.runbook.survey.certificates;

import dev.runbook.facts.CertificateFile;
import dev.runbook.facts.CertificateFile.Role;
import dev.runbook.facts.ClusterFacts;
import dev.runbook.facts.StepFacts;
import dev.runbook.model.Problem;
import dev.runbook.node.NodeSet;
import dev.runbook.node.NodeUnreachable;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/** Finds the certificates of the control plane, of kubelets, and in copies of kubeconfigs, on all hosts. */
public final class CertificateFiles {
    private CertificateFiles() {}

    /** Returns the facts with the certificates of all hosts. A file that cannot be read becomes a problem of its host. */
    public static ClusterFacts addTo(ClusterFacts facts, NodeSet fleet) {
        var surveys = NodeSet.onEach(facts.hosts().keySet(), name -> {
            var survey = new HostCertificates(fleet.node(name), facts.of(name), isWorker(facts, name));
            try {
                survey.gather();
            } catch (NodeUnreachable e) {
                survey.problems().add(Problem.on(name, "unreadable", String.valueOf(e.getMessage()), "try again"));
            }
            return survey;
        });
        var ofControlPlane = surveys.values().stream()
                .flatMap(survey -> survey.found().stream())
                .filter(found -> found.role() == Role.CONTROL_PLANE)
                .map(found -> found.written().certificate())
                .toList();
        var hosts = new LinkedHashMap<>(facts.hosts());
        var certificates = new ArrayList<CertificateFile>();
        hosts.replaceAll((name, host) -> {
            var survey = Optional.ofNullable(surveys.get(name)).orElseThrow();
            for (var found : survey.found()) {
                role(found, ofControlPlane)
                        .map(role -> found.written().at(name, found.path(), role, survey.mounting(found.path())))
                        .ifPresent(certificates::add);
            }
            return host.with(survey.problems());
        });
        return new ClusterFacts(
                hosts,
                facts.groups(),
                facts.unreachable(),
                new StepFacts(facts.forSteps().folders(), certificates));
    }

    /** A host's own files do not decide this, because a worker is trusted less than the control plane. */
    private static boolean isWorker(ClusterFacts facts, String host) {
        var trusted = new ArrayList<>(facts.groups().getOrDefault("etcd", List.of()));
        trusted.addAll(facts.groups().getOrDefault("kube_control_plane", List.of()));
        return !trusted.isEmpty() && !trusted.contains(host);
    }

    /**
     * Decides about a certificate of unknown origin. It is a copy if the control plane has a certificate with the same subject and key.
     * Certificates of other clusters are ignored.
     */
    private static Optional<Role> role(HostCertificates.Found found, List<X509Certificate> ofControlPlane) {
        if (found.role() != Role.UNMANAGED) {
            return Optional.of(found.role());
        }
        var certificate = found.written().certificate();
        if (certificate.getBasicConstraints() >= 0
                || ofControlPlane.stream()
                        .noneMatch(ca -> ca.getBasicConstraints() >= 0 && Authority.hasSigned(ca, certificate))) {
            return Optional.empty();
        }
        boolean copy = ofControlPlane.stream()
                .anyMatch(original -> original.getPublicKey().equals(certificate.getPublicKey())
                        && original.getSubjectX500Principal().equals(certificate.getSubjectX500Principal()));
        return Optional.of(copy ? Role.KUBECONFIG_COPY : Role.UNMANAGED);
    }
}
