package dev.runbook.etcd.cluster.components;

import dev.runbook.api.model.HostQueryResult;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import java.util.List;
import java.util.Optional;

/** Finds the control plane components that elect a leader through a Lease in the kube-system namespace. */
public final class LeaderLeases {
    private static final List<String> COMPONENTS = List.of("kube-controller-manager", ControlPlaneComponent.SCHEDULER);

    private LeaderLeases() {}

    /**
     * Returns the components that are known to use the Lease with the component's name. kubeadm always passes {@code
     * --leader-elect=true}. Without that flag, a configuration file may disable leader election.
     */
    public static List<String> findComponents(ClusterFacts cluster) {
        return COMPONENTS.stream()
                .filter(component -> cluster.hosts().values().stream()
                        .flatMap(host -> findConfiguration(host, component).stream())
                        .anyMatch(text ->
                                text.contains("--leader-elect=true") && !text.contains("--leader-elect-resource-name")))
                .toList();
    }

    /** Returns the {@code --etcd-prefix} of the API servers, or empty if they use the default. */
    public static Optional<String> findCustomPrefix(ClusterFacts cluster) {
        return cluster.hosts().values().stream()
                .flatMap(host -> ApiServerFacts.of(host).stream())
                .map(ApiServerFacts::keyPrefix)
                .filter(prefix -> !prefix.equals("/registry/"))
                .findFirst();
    }

    /** Returns the etcd key of a component's Lease. */
    public static String getKey(ClusterFacts cluster, String component) {
        return findCustomPrefix(cluster).orElse("/registry/") + "leases/kube-system/" + component;
    }

    /** Returns the etcd key of the lease with which an API server publishes its address. */
    public static String getApiServerKey(ClusterFacts cluster, String address) {
        return findCustomPrefix(cluster).orElse("/registry/") + "masterleases/" + address;
    }

    /** Returns the queries whose results {@link #findRouteFromExcludedHosts} needs from a host. */
    public static List<KubeconfigServerQuery> listQueries(HostFacts host) {
        return COMPONENTS.stream()
                .filter(component -> host.manifest(component).isPresent())
                .map(LeaderLeases::createQuery)
                .toList();
    }

    /**
     * Returns why a leader on an excluded host may be able to reach the cluster of this run, or empty if it cannot.
     * kubeadm connects each controller only to the API server of its own host, and that server only to the member of its
     * own host. The excluded hosts cannot be read, so they are assumed to be configured like the hosts of the run.
     */
    public static Optional<String> findRouteFromExcludedHosts(ControlPlaneContext context) {
        var cluster = context.cluster();
        for (var name : cluster.findUnreachableInGroup("kube_control_plane")) {
            if (!cluster.hostsInGroup("etcd").contains(name)) {
                return Optional.of(name + " has no etcd member of its own");
            }
        }
        for (var host : cluster.hosts().values()) {
            for (var component : COMPONENTS) {
                if (findConfiguration(host, component).isEmpty()) {
                    continue;
                }
                if (!usesOnlyOwnMember(host)) {
                    return Optional.of(
                            "the API server on " + host.host() + " is not limited to the etcd member of its own host");
                }
                if (!usesOnlyOwnApiServer(context, host, component)) {
                    return Optional.of(component + " on " + host.host()
                            + " is not known to use only the API server of its own host");
                }
            }
        }
        return Optional.empty();
    }

    private static boolean usesOnlyOwnMember(HostFacts host) {
        var server = ApiServerFacts.of(host).orElse(null);
        var member = host.member().orElse(null);
        if (server == null
                || member == null
                || server.flag("etcd-servers-overrides").isPresent()) {
            return false;
        }
        var flag = EtcdServersFlag.parse(server.flag("etcd-servers").orElse(""));
        // Another port on the loopback address may be a proxy for all members.
        return flag.urls().size() == 1
                && flag.containsLoopback()
                && flag.urls().getFirst().endsWith(":" + member.access().port());
    }

    private static boolean usesOnlyOwnApiServer(ControlPlaneContext context, HostFacts host, String component) {
        var query = createQuery(component);
        var manifest = host.manifest(component).map(file -> file.text()).orElse("");
        // --master and the scheduler's --config override the kubeconfig.
        if (!manifest.contains("--kubeconfig=" + query.path())
                || manifest.contains("--master")
                || manifest.contains("--config")) {
            return false;
        }
        // An API server may advertise the address of a load balancer, but a member cannot.
        var addresses = PeerUrls.listRemoteHosts(host.member().orElseThrow().peerUrls());
        var own = ApiServerAddress.of(host).filter(address -> addresses.contains(address.host()));
        return own.isPresent()
                && context.general().findResultOn(host.host(), query).orElse(null)
                        instanceof HostQueryResult.TextResult(var servers)
                && servers.strip().equals(own.get().url());
    }

    private static KubeconfigServerQuery createQuery(String component) {
        return new KubeconfigServerQuery("/etc/kubernetes/" + component.replace("kube-", "") + ".conf");
    }

    private static Optional<String> findConfiguration(HostFacts host, String component) {
        return host.manifest(component)
                .map(manifest -> manifest.text())
                .or(() -> Optional.ofNullable(host.units().get(ControlPlaneComponent.unitName(component)))
                        .map(unit -> unit.properties().getOrDefault("ExecStart", "")));
    }
}
