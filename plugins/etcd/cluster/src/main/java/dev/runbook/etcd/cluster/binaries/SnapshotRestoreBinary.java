package dev.runbook.etcd.cluster.binaries;

import dev.runbook.etcd.cluster.facts.ContainerRuntime;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.util.Optional;

/** The binary that restores snapshots on a host, and its version. */
public record SnapshotRestoreBinary(EtcdTool.EtcdBinary tool, EtcdVersion version) {
    /** Detects the etcd version. Tries the running member first, then its image, then the host's binaries. */
    public static Optional<EtcdVersion> detectServerVersion(HostFacts facts, MemberFacts member) {
        return member.liveVersion()
                .flatMap(EtcdVersion::find)
                .or(() -> facts.runtime().flatMap(ContainerRuntime::etcdVersion).flatMap(EtcdVersion::find))
                .or(() -> member.image().flatMap(EtcdVersion::fromImage))
                .or(() -> findBinaryVersion(facts, "etcd"))
                .or(() -> findBinaryVersion(facts, "etcdutl"))
                .or(() -> findBinaryVersion(facts, "etcdctl"));
    }

    /** Finds a restore tool with the server's minor version, first on the host and then in the member's image. */
    public static Optional<SnapshotRestoreBinary> find(HostFacts facts, MemberFacts member) {
        return detectServerVersion(facts, member).flatMap(server -> find(facts, member.image(), server));
    }

    public static Optional<SnapshotRestoreBinary> find(HostFacts facts, Optional<String> image, EtcdVersion server) {
        return find(facts, image, server.getRestoreToolName(), server);
    }

    /** Finds an etcd binary with the server's minor version, first on the host and then in one of its images. */
    public static Optional<SnapshotRestoreBinary> find(
            HostFacts facts, Optional<String> image, String binary, EtcdVersion server) {
        var onHost = findBinaryVersion(facts, binary)
                .filter(server::hasSameMinorVersion)
                .flatMap(version -> Optional.ofNullable(facts.tools().get(binary))
                        .map(found ->
                                new SnapshotRestoreBinary(new EtcdTool.HostBinary(binary, found.path()), version)));
        return onHost.or(() -> image.flatMap(name -> ContainerRuntime.of(facts).findBinary(binary, name))
                .map(tool -> new SnapshotRestoreBinary(tool, server)));
    }

    public static Optional<EtcdVersion> findBinaryVersion(HostFacts facts, String binary) {
        return Optional.ofNullable(facts.tools().get(binary)).flatMap(tool -> EtcdVersion.find(tool.version()));
    }
}
