package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.FileAction;
import dev.runbook.api.facts.PathFacts;
import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.runtime.simulator.SimulatedNodeSet;
import dev.runbook.engine.runtime.simulator.SimulationContext;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.backup.actions.StreamSnapshot;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.HostFactsFingerprint;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.gather.ClusterFactCollector;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.simulation.SimulatedCluster;
import dev.runbook.etcd.cluster.simulation.SimulatedClusterSpec;
import dev.runbook.etcd.cluster.simulation.SimulatedHostSpec;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verifies that simulated clusters yield facts like those of real clusters, from which plans can be built. */
class SimBlueprintTest {
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");

    @TempDir
    private Path directory;

    private static SimulatedNodeSet stackedCluster() {
        var hosts = IntStream.rangeClosed(1, 3)
                .mapToObj(number -> new SimulatedHostSpec("cp" + number, "10.0.0." + number, true, true))
                .toList();
        return new SimulatedClusterSpec(hosts, SimulatedClusterSpec.DEFAULT_VERSION).build(NOW);
    }

    private static SimulatedNodeSet externalEtcdCluster() {
        return new SimulatedClusterSpec(
                        List.of(
                                new SimulatedHostSpec("etcd1", "10.0.0.1", true, false),
                                new SimulatedHostSpec("etcd2", "10.0.0.2", true, false),
                                new SimulatedHostSpec("etcd3", "10.0.0.3", true, false),
                                new SimulatedHostSpec("cp8", "10.0.0.8", false, true)),
                        SimulatedClusterSpec.DEFAULT_VERSION)
                .build(NOW);
    }

    private static ClusterFacts gatherFacts(SimulatedNodeSet sim, Map<String, List<String>> groups) {
        var fleet = new NodeSet(new LinkedHashMap<String, Node>(sim.nodes()));
        var result = ClusterFactCollector.collectFacts(
                fleet, groups, sim.simulation().virtualClock());
        assertThat(result.unreachable()).isEmpty();
        return result.facts();
    }

    private static ClusterFacts stackedFacts() {
        var hosts = List.of("cp1", "cp2", "cp3");
        return gatherFacts(stackedCluster(), Map.of("etcd", hosts, "kube_control_plane", hosts));
    }

    @Test
    void gathersFactsOfStackedCluster() {
        assertThat(stackedFacts().hosts().values()).hasSize(3).allSatisfy(host -> {
            assertThat(host.problems()).isEmpty();
            assertThat(host.clockSkew()).isZero();
            assertThat(host.certificates()).hasSizeGreaterThan(5);
            assertThat(host.manifests().orElseThrow().manifests()).hasSize(4);
            assertThat(host.manifests().orElseThrow().otherFiles()).isEmpty();
            assertThat(host.containers()).hasSize(4);
            var member = host.member().orElseThrow();
            assertThat(member.data().databaseBytes()).isPositive();
            assertThat(member.data().walBytes()).isPositive();
            assertThat(member.live()).isInstanceOfSatisfying(MemberStatusResult.ReachableMemberStatus.class, live -> {
                assertThat(live.members()).hasSize(3);
                assertThat(live.apiServers()).containsExactly("10.0.0.1", "10.0.0.2", "10.0.0.3");
                assertThat(live.leaderId()).isPresent();
            });
        });
    }

    @Test
    void plansShippedRestoreRunbooksOnSimulatedClusters() throws IOException {
        var plans = new SamplePlans(directory, stackedFacts());
        var stacked = SamplePlans.requirePlan(plans.planBundled("restore.yml", plans.snapshotInput()));
        assertThat(stacked.steps()).hasSize(15);
        var groups = Map.of("etcd", List.of("etcd1", "etcd2", "etcd3"), "kube_control_plane", List.of("cp8"));
        var external = new SamplePlans(
                Files.createDirectory(directory.resolve("external")), gatherFacts(externalEtcdCluster(), groups));
        var plan = SamplePlans.requirePlan(external.planBundled("restore.yml", external.snapshotInput()));
        assertThat(plan.warnings()).isEmpty();
    }

    /** Gathering facts from nodes that were built from recorded facts must reproduce those facts. */
    @Test
    void gathersSameFactsThatWereUsedToBuildSimulatedNodes() {
        var groups = Map.of("etcd", List.of("etcd1", "etcd2", "etcd3"), "kube_control_plane", List.of("cp8"));
        for (var facts : List.of(stackedFacts(), gatherFacts(externalEtcdCluster(), groups))) {
            var again = gatherFacts(
                    SimulatedNodeSet.of(facts.toFacts(), SimulationContext.createForDryRun()), facts.groups());
            facts.hosts().forEach((name, host) -> {
                var recorded = HostFactsFingerprint.of(host);
                var simulated = HostFactsFingerprint.of(again.of(name));
                assertThat(recorded.describeDifferences(
                                simulated, HostFactsFingerprint.listUnstableParts(recorded, simulated)))
                        .as(name)
                        .isEmpty();
                assertThat(again.of(name).problems()).isEmpty();
                assertThat(again.of(name).tools()).isEqualTo(host.tools());
                assertThat(again.of(name).containers()).hasSameSizeAs(host.containers());
            });
        }
    }

    /**
     * If the etcd data directory is a symbolic link to a dedicated disk, both the new and the old data must stay on
     * that disk, and the link must be preserved.
     */
    @Test
    void replacesSymlinkedDataDirectoryAtLinkTarget() throws IOException {
        var live = "/var/lib/etcd";
        var link = new PathFacts(live, "/data/etcd", Optional.empty());
        var linked = FactEdits.editAllHosts(
                stackedFacts(), host -> FactEdits.copy(host, Map.of("paths", Optional.of(List.of(link)))));
        var facts = gatherFacts(
                SimulatedNodeSet.of(linked.toFacts(), SimulationContext.createForDryRun()), linked.groups());
        assertThat(facts.of("cp1").member().orElseThrow().data().path()).isEqualTo("/data/etcd");

        var plans = new SamplePlans(directory, facts);
        var moved = SamplePlans.requirePlan(plans.planBundled("restore.yml", plans.snapshotInput())).steps().stream()
                .flatMap(step -> step.actionsOn("cp1").stream())
                .filter(FileAction.MovePath.class::isInstance)
                .map(FileAction.MovePath.class::cast)
                .toList();
        assertThat(moved)
                .extracting(FileAction.MovePath::from)
                .contains("/data/etcd")
                .doesNotContain(live);
        assertThat(moved)
                .extracting(FileAction.MovePath::to)
                .contains("/data/etcd")
                .doesNotContain(live);
    }

    @Test
    void writesSnapshotInEtcdFormat() throws Exception {
        var sim = stackedCluster();
        for (int number = 0; number < 300; number++) {
            SimulatedCluster.of(sim).putKey("/registry/key" + number, "value " + number);
        }
        var target = directory.resolve("snapshot.db");
        var access = new EtcdConnectionConfig("127.0.0.1", 2379, Optional.empty());
        var result = sim.node("cp1")
                .execute(
                        new ActionBatch(
                                "run",
                                1,
                                1,
                                List.of(new StreamSnapshot(access, Optional.empty(), target, Duration.ofMinutes(1)))),
                        (index, ended) -> {});
        assertThat(result.results()).first().isInstanceOf(ActionResult.SuccessResult.class);
        try (var file = SnapshotFile.open(target)) {
            var summary = file.summarize();
            assertThat(summary.storage().trailer().getClass().getSimpleName()).isEqualTo("TrailerVerified");
            assertThat(summary.members()).hasSize(3);
            assertThat(summary.clusterVersion()).contains("3.5.0");
            assertThat(summary.revisions().latest()).isEqualTo(305);
            var keys = new ArrayList<String>();
            KeyspaceView.openAtLatestRevision(file)
                    .forEachKey(
                            key -> key.keyAsString().startsWith("/registry/key"), key -> keys.add(key.keyAsString()));
            assertThat(keys).hasSize(300).isSorted();
        }
    }
}
