package dev.runbook.etcd.cluster.simulation;

import static dev.runbook.engine.runtime.simulator.SimulatedFileSystem.PUBLIC_FILE;

import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.runtime.simulator.SimulatedFileSystem;
import dev.runbook.engine.runtime.simulator.SimulatedNode;
import dev.runbook.engine.runtime.simulator.SimulatedNodeSet;
import dev.runbook.engine.runtime.simulator.Simulation;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.core.identity.ClusterAndMemberIds;
import dev.runbook.etcd.core.identity.InitialCluster;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Specifies a healthy in-memory cluster, laid out as kubeadm or Debian's etcd package would install it. All members run
 * the same etcd version, such as {@code 3.5.16}.
 */
public record SimulatedClusterSpec(List<SimulatedHostSpec> hosts, String etcdVersion) {
    public static final String DEFAULT_VERSION = "3.5.16";

    /** The initial cluster token. It cannot collide with a run's token, because every run generates a new one. */
    private static final String TOKEN = "simulated-before-the-run";

    /** The UID of the etcd user that Debian's package creates. */
    private static final int ETCD_USER = 104;

    public SimulatedClusterSpec {
        hosts = List.copyOf(hosts);
        if (!etcdVersion.matches("\\d+\\.\\d+\\.\\d+")) {
            throw new IllegalArgumentException(
                    "the etcd version must have the format MAJOR.MINOR.PATCH, but got " + etcdVersion);
        }
    }

    /** Creates the simulated hosts with all services running, and starts the simulation at the given time. */
    public SimulatedNodeSet build(Instant begin) {
        return SimulatedNodeSet.create(
                hosts.stream().map(SimulatedHostSpec::name).toList(),
                begin,
                simulation -> List.of(createModel(simulation)));
    }

    ClusterModel createModel(Simulation simulation) {
        var members = listMembers();
        var identity = members.isEmpty()
                ? Optional.<ClusterAndMemberIds>empty()
                : Optional.of(buildInitialCluster().computeClusterAndMemberIds(TOKEN));
        var clusterId = identity.map(known -> known.clusterId().toString()).orElse("none");
        var cluster = new SimulatedCluster(simulation, clusterId, members.size());
        identity.ifPresent(known -> populateMemberStores(cluster, known));
        var byName = hosts.stream().collect(Collectors.toMap(SimulatedHostSpec::name, host -> host));
        return new ClusterModel(cluster, model -> {
            var host = Objects.requireNonNull(byName.get(model.node.name()));
            cluster.registerAddress(host.address(), host.name());
            cluster.registerAddress(host.name(), host.name());
            installPackages(model.node, host);
            if (host.member()) {
                setUpMember(model, host, identity.orElseThrow());
            }
            if (host.controlPlane()) {
                setUpControlPlane(model, host);
            }
        });
    }

    /** Installs the tools and units. A kubeadm host has containerd, and has the etcd tools only inside the etcd image. */
    private void installPackages(SimulatedNode node, SimulatedHostSpec host) {
        if (host.controlPlane()) {
            node.installTool("ctr", new HostQueryResult.ToolInfo("/usr/bin/ctr", ""));
            node.installTool("crictl", new HostQueryResult.ToolInfo("/usr/bin/crictl", ""));
            node.serviceManager().install(ControlPlaneServices.KUBELET, Map.of("ExecStart", ""), true);
        } else if (host.member()) {
            node.installTool("etcd", new HostQueryResult.ToolInfo("/usr/bin/etcd", "etcd Version: " + etcdVersion));
            for (var tool : List.of("etcdctl", "etcdutl")) {
                node.installTool(
                        tool, new HostQueryResult.ToolInfo("/usr/bin/" + tool, tool + " version: " + etcdVersion));
            }
            node.serviceManager().install(ControlPlaneServices.ETCD, SimulatedFileGenerator.etcdUnitProperties(), true);
        }
    }

    private List<SimulatedHostSpec> listMembers() {
        return hosts.stream().filter(SimulatedHostSpec::member).toList();
    }

    private InitialCluster buildInitialCluster() {
        var urls = new TreeMap<String, String>();
        listMembers().forEach(host -> urls.put(host.name(), host.peerUrl()));
        return InitialCluster.of(urls);
    }

    /** Seeds each member's store with the API server leases and one Kubernetes object. */
    private void populateMemberStores(SimulatedCluster cluster, ClusterAndMemberIds identity) {
        var members = listMembers().stream()
                .map(host -> new EtcdMemberClient.MemberListEntry(
                        identity.getMemberId(host.name()).toString(),
                        host.name(),
                        List.of(host.peerUrl()),
                        List.of(host.clientUrl()),
                        false))
                .toList();
        var store = SimulatedEtcdStore.createEmpty(etcdVersion, members, 1).put("/registry/namespaces/default", "{}");
        for (var host : hosts) {
            if (host.controlPlane()) {
                store = store.put(SimulatedCluster.API_SERVER_LEASES + host.address(), "{}");
            }
        }
        for (var member : members) {
            cluster.putStore(member.id() + "@" + identity.clusterId(), store);
        }
    }

    private void setUpMember(SimulatedControlPlane model, SimulatedHostSpec host, ClusterAndMemberIds identity) {
        var memberMarker =
                SimulatedFileSystem.DIRECTORY + ":" + identity.getMemberId(host.name()) + "@" + identity.clusterId();
        var data = host.isStacked() ? "/var/lib/etcd" : "/var/lib/etcd/default";
        int owner = host.isStacked() ? 0 : ETCD_USER;
        var attributes = new PathAttributes("0700", owner, owner);
        model.tree.createEntry(data, SimulatedFileSystem.DIRECTORY, attributes);
        model.tree.createEntry(data + "/member", memberMarker, attributes);
        model.services.setMemberDirectories(data, Optional.empty());
        if (host.isStacked()) {
            model.tree.createEntry(
                    ControlPlaneServices.MANIFESTS + "/etcd.yaml",
                    SimulatedFileGenerator.renderEtcdManifest(host, etcdVersion),
                    PathAttributes.PRIVATE_FILE);
            setUpCertificates(model, "/etc/kubernetes/pki/etcd/", "ca", "server", "peer", "healthcheck-client");
        } else {

            model.tree.createEntry(
                    "/etc/default/etcd",
                    SimulatedFileGenerator.renderEnvironmentFile(
                            host, buildInitialCluster().toString()),
                    PUBLIC_FILE);
            setUpCertificates(model, "/etc/etcd/pki/", "ca", "server", "peer");
        }
    }

    private void setUpControlPlane(SimulatedControlPlane model, SimulatedHostSpec host) {
        var etcd = host.isStacked()
                ? "https://127.0.0.1:2379"
                : listMembers().stream().map(SimulatedHostSpec::clientUrl).collect(Collectors.joining(","));
        SimulatedFileGenerator.renderControlPlaneManifests(host, etcd)
                .forEach((pod, text) -> model.tree.createEntry(
                        ControlPlaneServices.MANIFESTS + "/" + pod + ".yaml", text, PathAttributes.PRIVATE_FILE));
        model.tree.createEntry(
                "/var/lib/kubelet/config.yaml", "staticPodPath: " + ControlPlaneServices.MANIFESTS + "\n", PUBLIC_FILE);
        setUpCertificates(
                model, "/etc/kubernetes/pki/", "ca", "apiserver", "apiserver-etcd-client", "apiserver-kubelet-client");
    }

    /** Creates placeholder certificates. Simulated hosts have no private keys. */
    private static void setUpCertificates(SimulatedControlPlane model, String directory, String... names) {
        for (var name : names) {
            model.tree.createEntry(
                    directory + name + ".crt",
                    SimulatedFileGenerator.selectPlaceholderCertificate(name + ".crt"),
                    PUBLIC_FILE);
        }
    }
}
