package dev.runbook.etcd.cluster.binaries;

import dev.runbook.api.model.Problem;
import dev.runbook.etcd.cluster.facts.ContainerRuntime;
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
        return findOnPath(facts)
                .or(() -> member.image()
                        .flatMap(image -> ContainerRuntime.of(facts).findBinary(BINARY, image)));
    }

    /** Returns the error for a host on which {@link #find} finds no etcdctl. */
    public static Problem createMissingEtcdctlProblem(HostFacts host, String task) {
        return Problem.onHost(
                host.host(),
                "no-etcdctl",
                "cannot " + task + ": the host has no etcdctl, and " + ContainerRuntime.explainMissingImageTool(host),
                "install etcdctl on the host (Debian package: etcd-client)");
    }
}
