package dev.runbook.etcd.cluster.facts.gather;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.Problem.ProblemSubject.HostFileSubject;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.etcd.cluster.facts.CertificateFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.core.client.PemCertificates;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the certificates that the control plane needs to start. Private keys are not read. */
public record CertificateFactCollector(CachingHostQueryClient host, List<Problem> problems) {
    private static final String KUBEADM = "/etc/kubernetes/pki/";
    private static final List<String> KUBEADM_CERTIFICATES = List.of(
            "ca.crt",
            "apiserver.crt",
            "apiserver-etcd-client.crt",
            "etcd/ca.crt",
            "etcd/server.crt",
            "etcd/peer.crt",
            "etcd/healthcheck-client.crt");
    private static final List<String> MEMBER_FLAGS =
            List.of("cert-file", "trusted-ca-file", "peer-cert-file", "peer-client-cert-file", "peer-trusted-ca-file");

    List<CertificateFacts> collect(boolean kubeadm, Optional<MemberFacts> member) throws NodeUnreachableException {
        Set<String> paths = new LinkedHashSet<>();
        if (kubeadm) {
            KUBEADM_CERTIFICATES.forEach(name -> paths.add(KUBEADM + name));
        }
        member.ifPresent(found -> {
            MEMBER_FLAGS.forEach(
                    flag -> Optional.ofNullable(found.flags().get(flag)).ifPresent(paths::add));
            found.access().tls().ifPresent(tls -> {
                tls.caFile().ifPresent(paths::add);
                tls.identity().ifPresent(own -> paths.add(own.certificate()));
            });
        });
        host.query(paths.stream()
                .map(CachingHostQueryClient::buildTextQuery)
                .map(HostQuery.class::cast)
                .toList());
        var certificates = new ArrayList<CertificateFacts>();
        for (var path : paths) {
            host.getResult(CachingHostQueryClient.buildTextQuery(path), HostQueryResult.TextResult.class)
                    .filter(text -> !text.text().isEmpty())
                    .ifPresent(text -> parseCertificates(path, text.text()).forEach(certificates::add));
        }
        return certificates;
    }

    private Stream<CertificateFacts> parseCertificates(String path, String pem) {
        try {
            return PemCertificates.parse(pem).certificates().stream()
                    .map(certificate -> new CertificateFacts(
                            path,
                            certificate.getSubjectX500Principal().getName(),
                            certificate.getNotAfter().toInstant(),
                            PemCertificates.findNames(certificate)));
        } catch (CertificateException e) {
            problems.add(Problem.onHost(
                            host.node().name(),
                            "bad-certificate",
                            path + " is not a valid certificate: " + e.getMessage(),
                            "restore the file from a backup or from another host; do not let kubeadm generate a new"
                                    + " CA, because the other hosts would not trust it")
                    .withSubject(new HostFileSubject(path)));
            return Stream.of();
        }
    }
}
