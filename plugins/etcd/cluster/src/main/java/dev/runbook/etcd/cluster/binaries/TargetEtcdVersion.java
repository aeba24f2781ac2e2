package dev.runbook.etcd.cluster.binaries;

import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.RunDirectories;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.util.List;
import java.util.Optional;

/**
 * The etcd version that a member will run next, and the location where a host stages it.
 *
 * @param version the version, such as {@code 3.5.30}
 * @param image the image for static pods, or empty to use the current image with another tag
 */
public record TargetEtcdVersion(EtcdVersion version, Optional<String> image) {
    /**
     * The names of the etcd binaries to upload. The server binary is required, and the other binaries are uploaded only
     * if they exist.
     */
    public static final List<String> BINARIES = List.of("etcd", "etcdctl", "etcdutl");

    public static TargetEtcdVersion of(String version, Optional<String> image) {
        var parsed = EtcdVersion.find(version)
                .filter(found -> found.toString().equals(version) && found.patch() >= 0)
                .orElseThrow(() -> new IllegalArgumentException(
                        "version must be a full etcd version such as 3.5.30, not " + version));
        return new TargetEtcdVersion(parsed, image.filter(text -> !text.isBlank()));
    }

    /** Returns the new image for a static pod. kubeadm's tags are a version and a build number, as in 3.5.30-0. */
    public String resolveImage(String currentImage) {
        return image.orElseGet(() -> {
            if (EtcdVersion.parseFullVersionFromImageTag(currentImage).equals(Optional.of(version))) {
                return currentImage;
            }
            var name = currentImage.replaceFirst("@.*$", "").replaceFirst(":[^:/]*$", "");
            return name + ":" + version + "-0";
        });
    }

    /**
     * Returns whether the host's etcd member already runs the target version and is configured with the target version
     * and image.
     */
    public boolean isRunningAndConfiguredOn(HostFacts host) {
        return EtcdServerBinary.hasVersion(host, version)
                && host.member()
                        .flatMap(MemberFacts::image)
                        .filter(currentImage ->
                                image.isPresent() && !image.get().equals(currentImage))
                        .isEmpty();
    }

    /**
     * Returns the directory of the etcd binary that the member's systemd unit starts. Returns empty if the directory is
     * unknown or the member is a static pod.
     */
    public static Optional<String> findBinaryDirectory(HostFacts host) {
        return EtcdServerBinary.findUnitBinaryPath(host).map(RunDirectories::getParentPath);
    }

    /** Returns the directory where new etcd binaries are staged, next to the binaries that they replace. */
    public static String stagingDirectory(String run, String directory) {
        return directory + "/.runbook-" + run;
    }

    /** Returns the snapshot restore tool of the target etcd version, which an earlier step staged on the host. */
    public Optional<SnapshotRestoreBinary> findRestoreTool(ControlPlaneContext context, MemberFacts member) {
        var binary = version.getRestoreToolName();
        return findBinaryDirectory(context.facts())
                .map(directory -> stagingDirectory(context.run().id(), directory) + "/" + binary)
                .filter(context.predictedHostState()::exists)
                .map(path -> new SnapshotRestoreBinary(new EtcdTool.HostBinary(binary, path), version))
                .or(() -> SnapshotRestoreBinary.find(
                        context.facts(), member.image().map(this::resolveImage), version));
    }
}
