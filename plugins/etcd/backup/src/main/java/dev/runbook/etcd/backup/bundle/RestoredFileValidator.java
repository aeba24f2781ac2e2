package dev.runbook.etcd.backup.bundle;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.model.HostInstallationType;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.cluster.planning.RunDirectories;
import dev.runbook.etcd.cluster.snapshot.BackupResolver;
import dev.runbook.etcd.cluster.snapshot.SignatureStatus;
import dev.runbook.etcd.core.config.StaticPod;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Validates the files that a step copies from a backup to a host. Static pods and systemd units run as root, so anyone
 * who can modify these files controls the host. Encrypting the backup does not prevent this, because the public key is
 * not secret.
 */
public final class RestoredFileValidator {
    /**
     * The error code for backup files whose signature was not verified. A step's {@code allow} parameter can downgrade
     * it to a warning.
     */
    public static final String UNSIGNED = "unsigned-host-files";

    private static final List<String> USUAL_PATHS = Stream.concat(
                    Stream.of(KubeadmFiles.DIRECTORY),
                    Stream.of(HostInstallationType.values())
                            .flatMap(profile ->
                                    Stream.concat(profile.requiredPaths().stream(), profile.optionalPaths().stream())))
            .toList();

    private static final Pattern USUAL_UNIT = Pattern.compile(
            "(/etc|/lib|/usr/lib|/usr/local/lib)/systemd/system/(kubelet|etcd|k3s|rke2-server)\\.service(\\.d(/[^/]+)?)?");

    /** Matches the values of environment variables, any of which may be a credential regardless of its name. */
    private static final Pattern VARIABLE_VALUE = Pattern.compile("(?m)(\\bvalue\"?:[ \\t]*)\\S.*");

    private RestoredFileValidator() {}

    /**
     * Returns an error unless a trusted key signed the backup files. Returns a warning instead if {@code allow} permits
     * unverified files.
     *
     * @param source the snapshot of a backup in a store, or the archive of one host on the controller
     */
    public static Optional<Problem> checkSignature(ControllerFileAccess files, Path source, List<String> allow) {
        return switch (BackupResolver.of(files.remote()).verifyBackupSignature(source)) {
            case SignatureStatus.ValidSignature() -> Optional.empty();
            case SignatureStatus.InvalidSignature(var reason, var hint) ->
                Optional.of(Problem.onCommandLine("bad-signature", reason, hint));
            case SignatureStatus.UnverifiedSignature() -> {
                var problem = Problem.onCommandLine(
                        UNSIGNED,
                        "no signature was checked for the host files of the backup. Anyone who can write to the store"
                                + " can use these files to run commands as root on the hosts",
                        "pass --allowed-signers FILE with the public key of the backup's sign_with key. If the backup"
                                + " is not signed and you trust the store, pass -e allow=" + UNSIGNED);
                yield Optional.of(allow.contains(UNSIGNED) ? problem.asWarning() : problem);
            }
        };
    }

    /** Returns a warning that lists the paths outside the standard Kubernetes and etcd directories. */
    public static Optional<Problem> checkForNonstandardPaths(Collection<String> paths) {
        var unusual = paths.stream()
                .filter(path ->
                        !isStandardPath(path) && paths.stream().noneMatch(other -> other.startsWith(path + "/")))
                .sorted()
                .toList();
        return unusual.isEmpty()
                ? Optional.empty()
                : Optional.of(Problem.onCommandLine(
                                "unusual-host-files",
                                "restoring the backup would write files outside the usual Kubernetes and etcd"
                                        + " directories: "
                                        + String.join(", ", unusual),
                                "continue only if you expect the backup to contain these files")
                        .asWarning());
    }

    private static boolean isStandardPath(String path) {
        return USUAL_PATHS.stream().anyMatch(usual -> path.equals(usual) || path.startsWith(usual + "/"))
                || USUAL_UNIT.matcher(path).matches();
    }

    /** Returns plan notes that describe what each manifest runs and mounts. The map is keyed by manifest path. */
    public static List<String> summarizeManifests(SortedMap<String, String> manifests) {
        return manifests.entrySet().stream()
                .flatMap(manifest -> StaticPod.summarize(manifest.getValue()).stream()
                        .map(line -> RunDirectories.getFileName(manifest.getKey()) + " " + line))
                .toList();
    }

    /** Returns a diff that shows each manifest as a new file, with the values of environment variables masked. */
    public static List<StepPlan.FileDiff> toMaskedDiffs(SortedMap<String, String> manifests) {
        return manifests.entrySet().stream()
                .map(manifest -> new StepPlan.FileDiff(
                        manifest.getKey(),
                        "",
                        VARIABLE_VALUE.matcher(manifest.getValue()).replaceAll("$1********")))
                .toList();
    }
}
