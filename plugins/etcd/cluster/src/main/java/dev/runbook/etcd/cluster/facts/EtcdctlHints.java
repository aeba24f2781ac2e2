package dev.runbook.etcd.cluster.facts;

import dev.runbook.etcd.cluster.shell.EtcdToolScriptRenderer;
import java.util.ArrayList;
import java.util.Comparator;

/** Builds complete etcdctl commands for hints. Without its connection options, etcdctl cannot reach a member that uses TLS. */
public final class EtcdctlHints {
    private EtcdctlHints() {}

    /** Returns a command for the first host whose member has a leader and is not a learner, if there is such a host. */
    public static String formatCommand(ClusterFacts cluster, String arguments) {
        return cluster.hosts().values().stream()
                .filter(host -> host.member().isPresent())
                .min(Comparator.comparing(host -> !hasHealthyVotingMember(host)))
                .map(host -> formatCommand(host, arguments))
                .orElse("`etcdctl " + arguments + "`");
    }

    /**
     * Returns a command in backticks, followed by the host on which to run it. The host must have a member.
     *
     * @param arguments the subcommand and its arguments, such as {@code member list}
     */
    public static String formatCommand(HostFacts host, String arguments) {
        var member = host.member().orElseThrow();
        var words = new ArrayList<String>();
        if (member.source() instanceof MemberConfigSource.StaticPodSource
                && !host.tools().containsKey("etcdctl")) {
            ControlPlaneComponent.findContainer(host, ControlPlaneComponent.ETCD)
                    .ifPresent(container -> words.add("kubectl -n kube-system exec " + container.pod() + " --"));
        }
        words.add("etcdctl --endpoints=" + member.access().url());
        member.access().tls().ifPresent(tls -> words.addAll(EtcdToolScriptRenderer.buildTlsFlags(tls)));
        words.add(arguments);
        return "`" + String.join(" ", words) + "` on " + host.host();
    }

    private static boolean hasHealthyVotingMember(HostFacts host) {
        return host.findMemberStatusIfLeaderKnown()
                .filter(status -> status.members().stream()
                        .anyMatch(peer -> peer.id().equals(status.memberId()) && !peer.learner()))
                .isPresent();
    }
}
