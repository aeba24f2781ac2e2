package dev.runbook.etcd.doctor.diagnosis;

import dev.runbook.etcd.cluster.facts.CertificateFile;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.doctor.evidence.ComponentState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks the expiry dates of the certificates. One cause covers all hosts, because one run renews them all. */
record CertificateChecks(ClusterView cluster, ShellCommandBuilder commands, Duration warningPeriod) {
    /** How early to mention an expiring CA, because replacing a CA requires planning. */
    private static final Duration CA_NOTICE_PERIOD = Duration.ofDays(365);

    private static final Pattern EXPIRY_MESSAGE = Pattern.compile("certificate has expired|certificate .* is expired");

    private List<CertificateFile> listExpiringWithin(Duration period) {
        var limit = cluster.evidence().time().plus(period);
        var all = cluster.evidence().listCertificates();
        // A bundle may still contain the old certificate of a CA that has been renewed.
        return all.stream()
                .filter(file -> file.notAfter().isBefore(limit))
                .filter(file -> !file.authority()
                        || all.stream()
                                .noneMatch(other -> other.host().equals(file.host())
                                        && other.path().equals(file.path())
                                        && other.notAfter().isAfter(limit)))
                .toList();
    }

    /** Returns whether an expired certificate explains a host's failures. If the cluster has no quorum, the certificates of all hosts are considered. */
    boolean blocks(HostFacts host) {
        return listExpiringWithin(Duration.ZERO).stream()
                .anyMatch(file -> isUsedByComponent(file) && (file.host().equals(host.host()) || !cluster.hasQuorum()));
    }

    /** Returns whether so many members use an expired certificate or CA that the others have no quorum. */
    boolean blocksQuorum() {
        long blocked = listExpiringWithin(Duration.ZERO).stream()
                .filter(CertificateChecks::isUsedByComponent)
                .filter(file -> CaRenewal.listReaders(cluster, file).contains(ControlPlaneComponent.ETCD))
                .map(CertificateFile::host)
                .distinct()
                .count();
        return blocked > 0 && cluster.countVoters() - blocked < cluster.quorumSize();
    }

    private static boolean isUsedByComponent(CertificateFile file) {
        return file.role() == CertificateFile.CertificateRole.CONTROL_PLANE
                && !file.path().endsWith("admin.conf");
    }

    List<Cause> findCauses() {
        var due = listExpiringWithin(warningPeriod);
        var causes = new ArrayList<Cause>();
        var expiredAuthorities = due.stream()
                .filter(file -> file.authority() && hasExpired(file))
                .toList();
        if (!expiredAuthorities.isEmpty()) {
            causes.add(new CaRenewal(cluster, commands, expiredAuthorities).describe());
        }
        due.stream()
                .filter(file -> file.authority() && !hasExpired(file))
                .forEach(file -> causes.add(Cause.fromProblem(CauseKind.CA_EXPIRY, file.createCaExpiryProblem())
                        .asWarning()));
        // A certificate cannot be renewed with a CA that has expired.
        var leaves = due.stream()
                .filter(file -> !file.authority())
                .filter(file -> due.stream()
                        .noneMatch(ca ->
                                ca.authority() && hasExpired(ca) && ca.subject().equals(file.issuer())))
                .toList();
        var expired = leaves.stream().filter(this::hasExpired).toList();
        var reported = expired.isEmpty() ? leaves : expired;
        if (!reported.isEmpty()) {
            var one = expired.isEmpty() ? "a certificate expires soon" : "a certificate has expired";
            var many = reported.size() + " certificates " + (expired.isEmpty() ? "expire soon" : "have expired");
            var cause = describeExpiry(reported, reported.size() == 1 ? one : many);
            causes.add(expired.stream().anyMatch(CertificateChecks::isUsedByComponent) ? cause : cause.asWarning());
        }
        return causes;
    }

    private boolean hasExpired(CertificateFile file) {
        return file.notAfter().isBefore(cluster.evidence().time());
    }

    private Cause describeExpiry(List<CertificateFile> files, String summary) {
        var first = files.getFirst();
        var hosts = cluster.reachableHosts().stream()
                .filter(host -> files.stream().anyMatch(file -> file.host().equals(host.host())))
                .toList();
        var evidence = new ArrayList<String>();
        evidence.add(first.path() + " on " + first.host() + (hasExpired(first) ? " expired at " : " expires at ")
                + first.notAfter() + ".");
        Stream.of(ComponentState.KUBELET, ControlPlaneComponent.ETCD, ControlPlaneComponent.API_SERVER)
                .flatMap(component -> hosts.stream()
                        .flatMap(host ->
                                cluster.evidenceOf(host).logOf(component).findLastMessage(EXPIRY_MESSAGE).stream()
                                        .map(message -> component + " log on " + host.host() + ": " + message)))
                .findFirst()
                .ifPresent(evidence::add);
        var step = new NextStep(
                "Renew the certificates, which needs only SSH and the keys of the CAs.",
                List.of(commands.formatApply("renew-certificates")),
                "the control plane restarts, one host at a time; no data loss");
        return Cause.onHosts(CauseKind.CERTIFICATE_EXPIRY, ClusterView.toNames(hosts), summary, evidence, step);
    }

    List<String> listNotes() {
        var reported = listExpiringWithin(warningPeriod);
        return listExpiringWithin(CA_NOTICE_PERIOD).stream()
                .filter(file -> file.authority() && !reported.contains(file))
                .map(file -> "The CA " + file.subject() + " expires at " + file.notAfter()
                        + ". Replacing a CA is a manual procedure that needs planning.")
                .distinct()
                .toList();
    }
}
