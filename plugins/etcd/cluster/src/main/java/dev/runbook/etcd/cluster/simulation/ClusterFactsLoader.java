package dev.runbook.etcd.cluster.simulation;

import static dev.runbook.engine.runtime.simulator.SimulatedFileSystem.PUBLIC_FILE;

import dev.runbook.engine.runtime.simulator.SimulatedFileSystem;
import dev.runbook.engine.runtime.simulator.Simulation;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.DataDirectoryFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.ManifestDirectory;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import java.util.List;
import java.util.Optional;

/** Builds a simulated cluster whose files and running services match gathered facts. */
final class ClusterFactsLoader {

    private static final String UNKNOWN_CLUSTER_ID = "c1";

    private ClusterFactsLoader() {}

    static ClusterModel createModel(Simulation simulation, ClusterFacts facts) {
        var old = facts.memberStatuses()
                .map(MemberStatusResult.ReachableMemberStatus::clusterId)
                .findFirst()
                .orElse(UNKNOWN_CLUSTER_ID);
        var cluster = new SimulatedCluster(simulation, old, facts.members().size());
        facts.memberStatuses()
                .forEach(live -> live.leaderId().ifPresent(leader -> cluster.setLeader(live.clusterId(), leader)));
        return new ClusterModel(cluster, host -> {
            setUpHost(host, facts.of(host.node.name()));
            facts.forSteps().certificates().stream()
                    .filter(file -> file.host().equals(host.node.name()))
                    .forEach(file -> host.tree.createEntry(file.path(), file.written(), PUBLIC_FILE));
        });
    }

    private static void setUpHost(SimulatedControlPlane host, HostFacts facts) {
        facts.tools().forEach(host.node::installTool);
        facts.member()
                .map(MemberFacts::data)
                .filter(DataDirectoryFacts::mountPoint)
                .ifPresent(data -> host.tree.addMountPoint(data.path()));
        facts.surviving().ifPresent(host.surviving::addAll);
        facts.start()
                .ifPresent(needs -> needs.forEach(found -> found.unmetReason()
                        .ifPresent(reason -> host.missingPrerequisites.put(found.requirement(), reason))));
        facts.manifests().ifPresent(directory -> setUpDataDirectory(host, directory));
        // Placeholder certificates are sufficient. Only their expiry date is read, and the real expiry date was already
        // checked during planning.
        facts.certificates()
                .forEach(found -> host.tree.createEntry(
                        found.path(), SimulatedFileGenerator.selectPlaceholderCertificate(found.path()), PUBLIC_FILE));
        facts.member().ifPresent(member -> setUpDataDirectory(host, member));
        // If the etcd container was not running on the real host, it also fails to start in the simulation.
        if (facts.member().filter(member -> !facts.isMemberRunning(member)).isPresent()) {
            host.services.preventMemberStart();
        }
        if (facts.member().isPresent() && ApiServerFacts.hasSingleEtcdEndpoint(facts)) {
            host.cluster().availabilityTracker().markAsUsingOnlyLocalMember(host.node.name());
        }
    }

    private static void setUpDataDirectory(SimulatedControlPlane host, ManifestDirectory directory) {
        host.tree.createDefaultDirectory(directory.path());
        directory.manifests().forEach(file -> host.tree.createEntry(file.path(), file.text(), file.attributes()));
        directory.otherFiles().forEach(name -> host.tree.createEntry(directory.path() + "/" + name, "", PUBLIC_FILE));
        directory
                .groupByComponent()
                .forEach((component, file) -> host.services.setManifestPath(component, file.path()));
        host.tree.createEntry("/var/lib/kubelet/config.yaml", "staticPodPath: " + directory.path() + "\n", PUBLIC_FILE);
    }

    private static SimulatedEtcdStore createStore(MemberStatusResult.ReachableMemberStatus live) {
        var members = live.members().stream()
                .map(peer -> new EtcdMemberClient.MemberListEntry(
                        peer.id(), peer.name(), peer.peerUrls(), List.of(), peer.learner()))
                .toList();
        long revision = Math.max(0, live.revision() - live.apiServers().size());
        var store = SimulatedEtcdStore.createEmpty(live.version(), members, revision)
                .withAlarms(live.alarms());
        for (var address : live.apiServers()) {
            store = store.put(SimulatedCluster.API_SERVER_LEASES + address, "{}");
        }
        return store;
    }

    private static void setUpDataDirectory(SimulatedControlPlane host, MemberFacts member) {
        var memberMarker = SimulatedFileSystem.DIRECTORY + ":" + registerMember(host.cluster(), member.live());
        if (member.live() instanceof MemberStatusResult.UnreachableMemberStatus unreachable) {
            host.cluster().markUnreachable(host.node.name(), unreachable);
        }
        member.clientUrls().stream()
                .flatMap(url -> EtcdConnectionConfig.fromUrl(url, Optional.empty()).stream())
                .forEach(address -> host.cluster().registerAddress(address.host(), host.node.name()));
        setUpDataDirectory(host, member.data(), SimulatedFileSystem.DIRECTORY);
        if (member.data().memberPresent()) {
            // An etcd member that failed to join leaves an empty database and no WAL.
            boolean hasWal = member.walDir().isPresent() || member.data().walBytes() > 0;
            host.tree.createEntry(
                    member.data().path() + "/member",
                    hasWal ? memberMarker : SimulatedFileSystem.DIRECTORY,
                    member.data().attributes());
        }
        member.walDir().ifPresent(wal -> setUpDataDirectory(host, wal, memberMarker));
        host.services.setMemberDirectories(member.data().path(), member.walDir().map(DataDirectoryFacts::path));
        member.findUnit().ifPresent(unit -> host.services.etcdUnit = unit);
        member.listUnitFiles().forEach(file -> host.tree.createEntry(file.path(), file.text(), file.attributes()));
    }

    private static String registerMember(SimulatedCluster cluster, MemberStatusResult live) {
        return switch (live) {
            case MemberStatusResult.ReachableMemberStatus reachable -> {
                var self = reachable.memberId() + "@" + reachable.clusterId();
                cluster.putStore(self, createStore(reachable));
                yield self;
            }
            case MemberStatusResult.UnreachableMemberStatus _ ->
                SimulatedCluster.UNREACHABLE_MEMBER_ID + "@" + UNKNOWN_CLUSTER_ID;
        };
    }

    private static void setUpDataDirectory(SimulatedControlPlane host, DataDirectoryFacts data, String content) {
        if (data.present()) {
            host.tree.createEntry(data.path(), content, data.attributes());
        } else {
            host.tree.createDefaultDirectory(SimulatedFileSystem.getParentPath(data.path()));
        }
    }
}
