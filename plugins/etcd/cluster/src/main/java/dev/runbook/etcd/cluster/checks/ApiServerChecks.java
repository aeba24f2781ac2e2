package dev.runbook.etcd.cluster.checks;

import dev.runbook.api.model.Problem;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import java.util.List;
import java.util.Optional;

/** Checks that the run stops every API server, because any that kept running would serve stale data. */
final class ApiServerChecks {
    private static final String GROUP = "kube_control_plane";

    private ApiServerChecks() {}

    static List<Problem> findServersOutsideInventory(
            ControlPlaneContext context, MemberStatusResult.ReachableMemberStatus status) {
        var servers = context.cluster().hosts().values().stream()
                .flatMap(host -> ApiServerFacts.of(host).stream())
                .toList();
        var unknown = status.apiServers().stream()
                .filter(address -> servers.stream().noneMatch(server -> server.hasAddress(address)))
                .toList();
        // Tolerate one unidentified API server lease for each host whose addresses are unknown. Addresses are unknown
        // if the host is unreachable, or if neither its flags nor its facts contain an address. A lease remains for
        // 15 s after its API server stops, or indefinitely if etcd has no quorum.
        var withoutAddress = servers.stream()
                .filter(server -> server.resolveAddresses().isEmpty())
                .count();
        if (unknown.size()
                <= withoutAddress
                        + context.cluster().findUnreachableInGroup(GROUP).size()) {
            return List.of();
        }
        return unknown.stream()
                .map(
                        address -> Problem.onHost(
                                context.host(),
                                "api-server-not-in-inventory",
                                "an API server at " + address
                                        + " holds a lease in etcd, but no inventory host runs an API server at that"
                                        + " address",
                                "add the host to the kube_control_plane group in the inventory, so that the run also"
                                        + " stops its API server. If that API server has just stopped, wait 15 s for its lease to expire"))
                .toList();
    }

    /** Reports an API server on this host that no step can stop, such as K3s with an external etcd. */
    static Optional<Problem> findUnstoppableServer(ControlPlaneContext context) {
        var host = context.facts();
        if (!context.cluster().hostsInGroup(GROUP).contains(context.host())
                || (mayHostEtcd(context) && isUnsupportedKubernetesDistribution(host))) {
            return Optional.empty();
        }
        return ApiServerFacts.of(host)
                .filter(server -> !server.canBeStoppedAutomatically())
                .filter(server -> !server.starter().endsWith(".service") || host.isUnitActive(server.starter()))
                .map(server -> server.starter().endsWith(".service")
                        ? createNotStoppedProblem(
                                host,
                                server.starter()
                                        + " runs the API server on this host, but no step stops or starts that"
                                        + " unit",
                                "stop the unit on every host that runs it (`systemctl stop " + server.starter()
                                        + "`), plan again, and start it after the restore")
                        : createNotStoppedProblem(
                                host,
                                "an API server runs on this host in the " + server.starter()
                                        + ", but runbook cannot stop it, because it is not managed by a known"
                                        + " static pod manifest or systemd unit",
                                "stop the API server with the tool that started it, and start it again after"
                                        + " the restore"));
    }

    private static Problem createNotStoppedProblem(HostFacts host, String summary, String hint) {
        return Problem.onHost(host.host(), "api-server-not-stopped", summary, hint);
    }

    private static boolean isUnsupportedKubernetesDistribution(HostFacts host) {
        return host.problems().stream()
                .anyMatch(problem -> problem.code().equals(MemberDiagnostics.OTHER_DISTRIBUTION));
    }

    /** Returns whether this host may run etcd, because it is in the etcd group or no members are known. */
    static boolean mayHostEtcd(ControlPlaneContext context) {
        return context.cluster().members().isEmpty()
                || context.cluster().hostsInGroup("etcd").contains(context.host());
    }
}
