package dev.runbook.etcd.cluster.facts;

import dev.runbook.api.facts.InspectedPath;
import dev.runbook.api.facts.InspectedUnit;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Facts that are gathered only if a step needs them.
 *
 * @param directories the existing directories that steps refer to
 * @param certificates all certificates that the control planes use
 * @param paths the paths that steps write or remove, and their parent directories
 * @param units the systemd units that steps name
 * @param storedPeers the members outside the run that the databases or configurations list. Read only if no member responds.
 */
public record OnDemandFacts(
        List<DirectoryFacts> directories,
        List<CertificateFile> certificates,
        VersionFacts versions,
        List<InspectedPath> paths,
        List<InspectedUnit> units,
        List<MemberStatusResult.ClusterMember> storedPeers,
        Optional<HistoryFacts> history) {
    public static final OnDemandFacts NONE = new OnDemandFacts(
            List.of(), List.of(), VersionFacts.NONE, List.of(), List.of(), List.of(), Optional.empty());

    public OnDemandFacts {
        directories = List.copyOf(directories);
        certificates = List.copyOf(certificates);
        paths = List.copyOf(paths);
        units = List.copyOf(units);
        storedPeers = List.copyOf(storedPeers);
    }

    public OnDemandFacts withDirectories(List<DirectoryFacts> other) {
        return new OnDemandFacts(other, certificates, versions, paths, units, storedPeers, history);
    }

    public OnDemandFacts withCertificates(List<CertificateFile> other) {
        return new OnDemandFacts(directories, other, versions, paths, units, storedPeers, history);
    }

    public OnDemandFacts withVersions(VersionFacts other) {
        return new OnDemandFacts(directories, certificates, other, paths, units, storedPeers, history);
    }

    public OnDemandFacts withPaths(List<InspectedPath> other) {
        return new OnDemandFacts(directories, certificates, versions, other, units, storedPeers, history);
    }

    public OnDemandFacts withUnits(List<InspectedUnit> other) {
        return new OnDemandFacts(directories, certificates, versions, paths, other, storedPeers, history);
    }

    public OnDemandFacts withStoredPeers(List<MemberStatusResult.ClusterMember> other) {
        return new OnDemandFacts(directories, certificates, versions, paths, units, other, history);
    }

    public OnDemandFacts withHistory(HistoryFacts other) {
        return new OnDemandFacts(directories, certificates, versions, paths, units, storedPeers, Optional.of(other));
    }

    public HistoryFacts historyOrNone() {
        return history.orElse(HistoryFacts.NONE);
    }

    /**
     * Returns whether the run renews expired control plane certificates. If so, members that are unreachable now may
     * become reachable after the renewal.
     */
    public boolean shouldRenewExpiredCertificates(Instant now) {
        return certificates.stream()
                .anyMatch(file -> file.role() == CertificateFile.CertificateRole.CONTROL_PLANE
                        && file.isExpiredAndWillBeRenewed(now));
    }
}
