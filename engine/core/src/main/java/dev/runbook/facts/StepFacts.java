package dev.runbook.facts;

import java.time.Instant;
import java.util.List;

/**
 * What hosts are asked for only where a step needs it.
 *
 * @param folders that steps name, and that exist
 * @param certificates all that control planes use
 */
public record StepFacts(List<FolderFacts> folders, List<CertificateFile> certificates, VersionFacts versions) {
    public static final StepFacts NONE = new StepFacts(List.of(), List.of());

    public StepFacts(List<FolderFacts> folders, List<CertificateFile> certificates) {
        this(folders, certificates, VersionFacts.NONE);
    }

    public StepFacts {
        folders = List.copyOf(folders);
        certificates = List.copyOf(certificates);
    }

    public StepFacts with(VersionFacts other) {
        return new StepFacts(folders, certificates, other);
    }

    /** Returns whether the run renews expired certificates of the control plane. Members that cannot be queried now may respond afterwards. */
    public boolean renewsExpired(Instant now) {
        return certificates.stream()
                .anyMatch(file -> file.role() == CertificateFile.Role.CONTROL_PLANE && file.isRenewedAfterExpiry(now));
    }
}
