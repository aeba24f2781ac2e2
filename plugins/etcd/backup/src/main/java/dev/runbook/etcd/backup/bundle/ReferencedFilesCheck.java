package dev.runbook.etcd.backup.bundle;

import dev.runbook.api.model.HostQueryResult;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.prerequisites.PodPrerequisiteFinder;
import dev.runbook.etcd.cluster.prerequisites.PrerequisiteCollector;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Checks that the backup contains the files that manifests and configuration files refer to. */
final class ReferencedFilesCheck {
    private static final Pattern MANIFEST = Pattern.compile(".*/(?:pod-)?manifests/([^/.][^/]*)\\.ya?ml");

    /**
     * Matches a file reference in etcd's environment, configuration or command line, such as
     * {@code ETCD_CERT_FILE=/...} or {@code cert-file: /...}.
     */
    private static final Pattern ETCD_FILE = Pattern.compile(
            "(?m)^[^#\\n]*?(?:cert|key|ca)[_-]file[\"']?\\s*[=: ]\\s*[\"']?(/[^\\s\"']+)", Pattern.CASE_INSENSITIVE);

    private static final Pattern ETCD_CONFIG_PATH = Pattern.compile(
            "/etc/(?:default/etcd|etcd\\.env|etcd/[^/]*\\.(?:conf|env|ya?ml))|.*/etcd\\.service(?:\\.d/.*)?");

    private static final Pattern KMS = Pattern.compile("(?m)^\\s*-?\\s*kms:");

    private final HostFileBackup host;
    private final List<BackupCompletenessFinding> findings = new ArrayList<>();
    private final PrerequisiteCollector prerequisites = new PrerequisiteCollector();

    private ReferencedFilesCheck(HostFileBackup host) {
        this.host = host;
    }

    static List<BackupCompletenessFinding> checkReferencedFiles(HostFileBackup host) {
        var check = new ReferencedFilesCheck(host);
        host.files().paths().stream()
                .filter(path -> path.kind() != HostQueryResult.FileType.DIRECTORY)
                .map(ArchiveEntryMetadata::path)
                .forEach(check::collectReferences);
        check.reportMissingFilesAndImages();
        return check.findings;
    }

    private void collectReferences(String path) {
        var text = host.files().readFileText(path).orElse("");
        var manifest = MANIFEST.matcher(path);
        if (manifest.matches()) {
            PodPrerequisiteFinder.collectPrerequisites(prerequisites, manifest.group(1), text, Optional.empty());
        } else if (path.endsWith(".conf") || path.endsWith("/config.yaml")) {
            PrerequisiteCollector.findReferencedFiles(text)
                    .forEach(reference -> requireReferencedFile(path, reference));
        }
        if (ETCD_CONFIG_PATH.matcher(path).matches()) {
            ETCD_FILE.matcher(text).results().forEach(reference -> requireReferencedFile(path, reference.group(1)));
        }
        if (text.contains("kind: EncryptionConfiguration") && KMS.matcher(text).find()) {
            findings.add(host.createWarningFinding(path
                    + " configures encryption with a KMS; a new host needs the KMS plugin and access"
                    + " to the same key"));
        }
    }

    private void requireReferencedFile(String referrer, String file) {
        prerequisites.addPath(referrer, StartupRequirement.RequiredFileType.FILE, file, Optional.empty());
    }

    private void reportMissingFilesAndImages() {
        var images = new TreeSet<String>();
        for (var requirement : prerequisites.requirements()) {
            if (requirement instanceof StartupRequirement.RequiredImage image) {
                images.add(image.name());
            } else if (requirement instanceof StartupRequirement.RequiredPath path
                    && path.isHostSpecificFile()
                    && host.files().readFileText(path.path()).isEmpty()) {
                findings.add(host.createMissingFileFinding(
                        path.path() + " is missing but is referenced by " + path.component()));
            }
        }
        if (!images.isEmpty()) {
            findings.add(host.createOkFinding("a new host will pull these images: " + String.join(", ", images)));
        }
    }
}
