package dev.runbook.etcd.cluster.simulation;

import static dev.runbook.etcd.cluster.testing.SampleClusters.externalEtcdCluster;
import static dev.runbook.etcd.cluster.testing.SampleClusters.gatherFacts;
import static dev.runbook.etcd.cluster.testing.SampleClusters.stackedFacts;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.simulator.SimulatedNodeSet;
import dev.runbook.engine.runtime.simulator.SimulationContext;
import dev.runbook.etcd.cluster.facts.HostFactsFingerprint;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Verifies that simulated clusters yield facts like those of real clusters. */
class SimBlueprintTest {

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
}
