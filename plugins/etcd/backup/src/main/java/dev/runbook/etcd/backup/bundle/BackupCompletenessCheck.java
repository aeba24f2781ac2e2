package dev.runbook.etcd.backup.bundle;

import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.etcd.backup.bundle.BackupCompletenessFinding.FindingSeverity;
import dev.runbook.etcd.cluster.model.HostInstallationType;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.core.client.KeyPairValidator;
import dev.runbook.etcd.core.client.PemCertificates;
import dev.runbook.etcd.core.config.StaticPod;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks whether the files in a backup are sufficient to rebuild the hosts if the whole cluster is lost. */
public final class BackupCompletenessCheck {
    /** The files that are identical on all control-plane hosts of a cluster, by installer. */
    private static final Map<HostInstallationType, List<String>> SHARED_FILES = Map.of(
            HostInstallationType.KUBEADM,
                    List.of(
                            "/etc/kubernetes/pki/ca.crt",
                            "/etc/kubernetes/pki/front-proxy-ca.crt",
                            "/etc/kubernetes/pki/sa.key"),
            HostInstallationType.EXTERNAL, List.of(),
            HostInstallationType.K3S, List.of("/var/lib/rancher/k3s/server/tls/server-ca.crt"),
            HostInstallationType.RKE2, List.of("/var/lib/rancher/rke2/server/tls/server-ca.crt"));

    private static final Duration EXPIRY_WARNING_PERIOD = Duration.ofDays(30);

    private static final Pattern EMBEDDED_CERTIFICATE =
            Pattern.compile("client-certificate-data:\\s*([A-Za-z0-9+/=]+)");

    private BackupCompletenessCheck() {}

    /** Checks the backed-up files of all hosts together, because a missing file may be available from another host. */
    public static List<BackupCompletenessFinding> checkHostBackups(List<HostFileBackup> hosts, Instant now) {
        var findings = new ArrayList<BackupCompletenessFinding>();
        for (var host : hosts) {
            var hostFindings = new ArrayList<BackupCompletenessFinding>();
            hostFindings.addAll(checkRequiredPaths(host, hosts));
            hostFindings.addAll(checkCertificates(host, now));
            hostFindings.addAll(ReferencedFilesCheck.checkReferencedFiles(host));
            hostFindings.addAll(compareSharedFiles(host, hosts.getFirst()));
            if (hostFindings.stream().noneMatch(finding -> finding.state() == FindingSeverity.MISSING)) {
                findings.add(host.createOkFinding(
                        "the " + host.files().computeChecksumsByPath().size()
                                + " backed-up files are sufficient to rebuild the host with the same name and address"
                                + " (backup profile: "
                                + host.profile().label() + ")"));
            }
            if (findEtcdCaPaths(host).findAny().isPresent()) {
                findings.add(KubeadmFiles.findReasonHostCannotBeTemplate(
                                host.files().computeChecksumsByPath().keySet(),
                                host.files()
                                        .readFileText(KubeadmFiles.API_SERVER)
                                        .orElse(""))
                        .map(reason -> host.createWarningFinding(reason))
                        .orElseGet(() -> host.createOkFinding(
                                "the backed-up files are sufficient to set up hosts with different names and addresses ("
                                        + SuggestedCommand.of("apply", "restore-elsewhere")
                                                .inBackticks() + ")")));
            }
            findings.addAll(hostFindings);
        }
        return List.copyOf(findings);
    }

    private static List<BackupCompletenessFinding> checkRequiredPaths(HostFileBackup host, List<HostFileBackup> hosts) {
        var present =
                host.files().paths().stream().map(ArchiveEntryMetadata::path).toList();
        return Stream.concat(host.profile().requiredPaths().stream(), findEtcdCaPaths(host))
                .filter(path -> !present.contains(path))
                .map(path -> hosts.stream()
                        .filter(other -> other.profile() == host.profile()
                                && compareSharedFiles(other, host).isEmpty()
                                && other.files().readFileText(path).isPresent())
                        .findFirst()
                        .map(other -> host.createWarningFinding(
                                path + " is missing from this host's files; copy it from the files of " + other.host()))
                        .orElseGet(() -> host.createMissingFileFinding(
                                path + " is missing; add it from your own copy before you rebuild the host")))
                .toList();
    }

    /**
     * Returns the paths of the etcd CA certificate and key, which a kubeadm host has if etcd runs as a static pod. The
     * CA is needed to issue certificates for new members.
     */
    private static Stream<String> findEtcdCaPaths(HostFileBackup host) {
        return host.profile() == HostInstallationType.KUBEADM
                        && host.files().paths().stream()
                                .map(ArchiveEntryMetadata::path)
                                .filter(path -> path.startsWith("/etc/kubernetes/manifests/"))
                                .flatMap(path -> host.files().readFileText(path).stream())
                                .flatMap(text -> StaticPod.read(text).stream())
                                .anyMatch(pod -> pod.findContainer("etcd").isPresent())
                ? Stream.of("/etc/kubernetes/pki/etcd/ca.crt", "/etc/kubernetes/pki/etcd/ca.key")
                : Stream.empty();
    }

    private static List<BackupCompletenessFinding> compareSharedFiles(HostFileBackup host, HostFileBackup first) {
        if (host.profile() != first.profile()) {
            return List.of();
        }
        return SHARED_FILES.getOrDefault(host.profile(), List.of()).stream()
                .filter(path -> host.files().readFileText(path).isPresent()
                        && first.files().readFileText(path).isPresent()
                        && !host.files().readFileText(path).equals(first.files().readFileText(path)))
                .map(path -> host.createWarningFinding(path + " differs from the same file on " + first.host()
                        + ", so the two control plane hosts do not belong to the same cluster"))
                .toList();
    }

    /** Checks that certificates do not expire soon and that they match their private keys. */
    private static List<BackupCompletenessFinding> checkCertificates(HostFileBackup host, Instant now) {
        var findings = new ArrayList<BackupCompletenessFinding>();
        for (var path : host.files().paths()) {
            if (path.kind() == HostQueryResult.FileType.FILE) {
                checkExpiry(host, path, now).ifPresent(findings::add);
                checkPrivateKey(host, path).ifPresent(findings::add);
            }
        }
        return findings;
    }

    private static Optional<BackupCompletenessFinding> checkExpiry(
            HostFileBackup host, ArchiveEntryMetadata path, Instant now) {
        return parseCertificate(host.files().readFileText(path.path()).orElse(""))
                .flatMap(certificate -> {
                    var end = certificate.getNotAfter().toInstant();
                    var day = end.atOffset(ZoneOffset.UTC).toLocalDate();
                    if (end.isBefore(now)) {
                        return Optional.of(host.createWarningFinding(path.path() + " expired on " + day
                                + "; renew it on the new host before you start any component"));
                    }
                    return end.isBefore(now.plus(EXPIRY_WARNING_PERIOD))
                            ? Optional.of(host.createWarningFinding(path.path() + " expires on " + day + "; renew it"))
                            : Optional.empty();
                });
    }

    /** Parses the first certificate in a PEM file, or the client certificate embedded in a kubeconfig. */
    private static Optional<X509Certificate> parseCertificate(String text) {
        var embedded = EMBEDDED_CERTIFICATE.matcher(text);
        try {
            var pem = embedded.find()
                    ? new String(Base64.getDecoder().decode(embedded.group(1)), StandardCharsets.US_ASCII)
                    : text;
            return PemCertificates.parseValid(pem).certificates().stream().findFirst();
        } catch (IllegalArgumentException notBase64) {
            // Ignore an unreadable certificate here. The check of its private key reports the error.
            return Optional.empty();
        }
    }

    private static Optional<BackupCompletenessFinding> checkPrivateKey(HostFileBackup host, ArchiveEntryMetadata path) {
        if (!path.path().endsWith(".key")) {
            return Optional.empty();
        }
        var certificate = path.path().replaceFirst("\\.key$", ".crt");
        return host.files()
                .readFileText(certificate)
                .flatMap(text -> KeyPairValidator.findMismatch(
                        text, host.files().readFileText(path.path()).orElse("")))
                .map(reason -> host.createMissingFileFinding(
                        path.path() + " cannot be used with " + certificate + ": " + reason));
    }
}
