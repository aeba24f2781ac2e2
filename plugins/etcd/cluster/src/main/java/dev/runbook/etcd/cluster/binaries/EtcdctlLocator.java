package dev.runbook.etcd.cluster.binaries;

import dev.runbook.api.model.Problem;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.model.EtcdTool;
import java.util.Optional;

/** Locates etcdctl on a host or, as on kubeadm nodes, in the container image of the host's member. */
public final class EtcdctlLocator {
    private static final String BINARY = "etcdctl";

    private EtcdctlLocator() {}

    /** Locates etcdctl on a host that may have no member. */
    public static Optional<EtcdTool.EtcdBinary> find(HostFacts facts) {
        return facts.member().map(member -> find(facts, member)).orElseGet(() -> findOnPath(facts));
    }

    private static Optional<EtcdTool.EtcdBinary> findOnPath(HostFacts facts) {
        return Optional.ofNullable(facts.tools().get(BINARY))
                .map(found -> new EtcdTool.HostBinary(BINARY, found.path()));
    }

    public static Optional<EtcdTool.EtcdBinary> find(HostFacts facts, MemberFacts member) {
        var binary = findOnPath(facts)
                .or(() -> SnapshotRestoreBinary.find(facts, member)
                        .map(SnapshotRestoreBinary::tool)
                        .flatMap(EtcdctlLocator::findEtcdctlInSameImage));
        if (binary.isPresent() || !facts.tools().containsKey("ctr")) {
            return binary;
        }
        return member.image().map(image -> new EtcdTool.ContainerdImageBinary(BINARY, image));
    }

    /** Locates etcdctl in the image of the snapshot restore tool. Returns empty if that tool is a host binary. */
    private static Optional<EtcdTool.EtcdBinary> findEtcdctlInSameImage(EtcdTool.EtcdBinary tool) {
        return switch (tool) {
            case EtcdTool.HostBinary _ -> Optional.empty();
            case EtcdTool.ContainerdImageBinary(var _, var image) ->
                Optional.of(new EtcdTool.ContainerdImageBinary(BINARY, image));
            case EtcdTool.DockerImageBinary(var _, var image, var client) ->
                Optional.of(new EtcdTool.DockerImageBinary(BINARY, image, client));
        };
    }

    /** Returns the error for a host on which {@link #find} finds no etcdctl. */
    public static Problem createMissingEtcdctlProblem(String host, String task) {
        return Problem.onHost(
                host,
                "no-etcdctl",
                "cannot " + task + ": the host has neither etcdctl nor ctr to run etcdctl from the etcd image",
                "install etcdctl on the host (Debian package: etcd-client)");
    }
}
