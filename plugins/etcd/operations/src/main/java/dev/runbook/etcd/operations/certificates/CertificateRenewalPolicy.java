package dev.runbook.etcd.operations.certificates;

import dev.runbook.api.model.UrlHostFormatter;
import dev.runbook.etcd.cluster.facts.CertificateFile;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import java.net.InetAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Decides which certificates must be renewed. */
record CertificateRenewalPolicy(CertificateRenewalRequest request, ClusterFacts cluster) {
    private static final String LABEL = "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?";
    private static final Pattern DNS_NAME = Pattern.compile("(?![0-9.]+$)(\\*\\.)?" + LABEL + "(\\." + LABEL + ")*");

    static void requireValidSan(String san) {
        if (parseIpAddress(san).isEmpty()
                && (san.length() > 253 || !DNS_NAME.matcher(san).matches())) {
            throw new IllegalArgumentException(
                    "sans: \"" + san + "\" must be an IP address or a lowercase DNS name, such as api.example.com");
        }
    }

    /** Parses an IPv4 address in dotted-quad form or an IPv6 address. Never queries DNS. */
    static Optional<InetAddress> parseIpAddress(String text) {
        if (!text.matches("((0|[1-9]\\d*)\\.){3}(0|[1-9]\\d*)|[0-9a-fA-F.]*:[0-9a-fA-F:.]+")) {
            return Optional.empty();
        }
        return UrlHostFormatter.parseAddress(text);
    }

    boolean isDueForRenewal(CertificateFile certificate, Instant now) {
        return certificate.role() != CertificateFile.CertificateRole.UNMANAGED
                && (expiresSoon(certificate, now)
                        || findRepair(certificate).isPresent()
                        || !findMissingSans(certificate).isEmpty());
    }

    /** Returns what a renewal must change so that etcd accepts the certificate on a new connection. */
    private Optional<StartupRequirement.Renewal> findRepair(CertificateFile certificate) {
        return Optional.ofNullable(cluster.hosts().get(certificate.host()))
                .flatMap(host -> host.findFaultRepairedByRenewal(certificate))
                .flatMap(StartupRequirement.RequiredTlsFile::renewal);
    }

    /** Returns the OIDs of the extended key usages that a renewal adds. */
    List<String> findMissingUsages(CertificateFile certificate) {
        return findRepair(certificate).map(StartupRequirement.Renewal::usages).orElse(List.of());
    }

    boolean expiresSoon(CertificateFile certificate, Instant now) {
        // The kubelet rotates its own client and serving certificates, unless they have already expired.
        boolean rotated = certificate.path().matches(".*/kubelet-(client|server)-[0-9-]+\\.pem");
        return !certificate.authority()
                && certificate.notAfter().isBefore(rotated ? now : now.plus(request.renewalWindow()));
    }

    List<String> findMissingSans(CertificateFile certificate) {
        if (!certificate.isApiServerCertificate()) {
            return findRepair(certificate)
                    .map(StartupRequirement.Renewal::names)
                    .orElse(List.of());
        }
        var present = certificate.names().stream()
                .map(CertificateRenewalPolicy::canonicalizeSan)
                .toList();
        return request.sans().stream()
                .filter(san -> !present.contains(canonicalizeSan(san)))
                .toList();
    }

    private static String canonicalizeSan(String name) {
        return parseIpAddress(name).map(InetAddress::getHostAddress).orElse(name);
    }
}
