package dev.runbook.etcd.cluster.binaries;

import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.util.List;
import java.util.Optional;

/** The binary that restores snapshots on a host, and its version. */
public record SnapshotRestoreBinary(EtcdTool.EtcdBinary tool, EtcdVersion version) {
    /** Detects the etcd version. Tries the running member first, then its image tag, then the host's binaries. */
    public static Optional<EtcdVersion> detectServerVersion(HostFacts facts, MemberFacts member) {
        return member.liveVersion()
                .flatMap(EtcdVersion::find)
                .or(() -> member.image().flatMap(SnapshotRestoreBinary::parseImageVersion))
                .or(() -> findBinaryVersion(facts, "etcd"))
                .or(() -> findBinaryVersion(facts, "etcdutl"))
                .or(() -> findBinaryVersion(facts, "etcdctl"));
    }

    /** Finds a restore tool with the server's minor version, first on the host and then in the member's image. */
    public static Optional<SnapshotRestoreBinary> find(HostFacts facts, MemberFacts member) {
        return detectServerVersion(facts, member).flatMap(server -> find(facts, member.image(), server));
    }

    public static Optional<SnapshotRestoreBinary> find(HostFacts facts, Optional<String> image, EtcdVersion server) {
        var client = findDockerOrPodman(facts);
        var binary = server.getRestoreToolName();
        return client.isEmpty()
                ? find(facts, image, binary, server)
                : find(facts, Optional.empty(), binary, server)
                        .or(() -> image.map(name -> new SnapshotRestoreBinary(
                                new EtcdTool.DockerImageBinary(binary, name, client.get()), server)));
    }

    /** Returns any binary in one of the kubelet's images, or empty if the host has no client that can run an image. */
    public static Optional<EtcdTool.EtcdBinary> findInImage(HostFacts facts, String binary, String image) {
        var client = findDockerOrPodman(facts);
        if (client.isPresent()) {
            return Optional.of(new EtcdTool.DockerImageBinary(binary, image, client.get()));
        }
        return facts.tools().containsKey("ctr")
                ? Optional.of(new EtcdTool.ContainerdImageBinary(binary, image))
                : Optional.empty();
    }

    /**
     * Returns the CLI that can run the kubelet's images on a host without containerd. This is docker for cri-dockerd
     * and podman for CRI-O.
     */
    private static Optional<String> findDockerOrPodman(HostFacts facts) {
        var tools = facts.tools().keySet();
        if (tools.containsAll(List.of("cri-dockerd", "docker"))) {
            return Optional.of("docker");
        }
        return tools.contains("podman") && !tools.contains("ctr") ? Optional.of("podman") : Optional.empty();
    }

    /** Finds an etcd binary with the server's minor version, first on the host and then in one of its images. */
    public static Optional<SnapshotRestoreBinary> find(
            HostFacts facts, Optional<String> image, String binary, EtcdVersion server) {
        var onHost = findBinaryVersion(facts, binary)
                .filter(server::hasSameMinorVersion)
                .flatMap(version -> Optional.ofNullable(facts.tools().get(binary))
                        .map(found ->
                                new SnapshotRestoreBinary(new EtcdTool.HostBinary(binary, found.path()), version)));
        if (onHost.isPresent() || !facts.tools().containsKey("ctr")) {
            return onHost;
        }
        return image.map(found -> new SnapshotRestoreBinary(new EtcdTool.ContainerdImageBinary(binary, found), server));
    }

    public static Optional<EtcdVersion> findBinaryVersion(HostFacts facts, String binary) {
        return Optional.ofNullable(facts.tools().get(binary)).flatMap(tool -> EtcdVersion.find(tool.version()));
    }

    private static Optional<EtcdVersion> parseImageVersion(String image) {
        // The registry name may include a port, so the tag is the part after the last colon.
        int colon = image.lastIndexOf(':');
        return colon < 0 ? Optional.empty() : EtcdVersion.find(image.substring(colon + 1));
    }
}
