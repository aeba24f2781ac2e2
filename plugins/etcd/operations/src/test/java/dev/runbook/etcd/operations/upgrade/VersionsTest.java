package dev.runbook.etcd.operations.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.engine.runtime.simulator.SimulatedNodeSet;
import dev.runbook.engine.runtime.simulator.SimulationContext;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.probes.MemberRollbackSafetyProbe;
import dev.runbook.etcd.cluster.simulation.SimulatedCluster;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the version facts and rollback checks against a simulated etcd 3.5 cluster. */
class VersionsTest {
    private final ClusterFacts facts =
            FactEdits.editHost(SampleFacts.stacked(), "cp1", FactEdits.withTool("kubelet", "Kubernetes v1.34.3"));
    private final SimulatedNodeSet fleet = SimulatedNodeSet.of(facts.toFacts(), SimulationContext.createForDryRun());

    @Test
    void readsKubeletVersionsFromHostsAndNodeObjects() {
        SimulatedCluster.of(fleet)
                .putKey("/registry/minions/worker1", "{\"status\":{\"nodeInfo\":{\"kubeletVersion\":\"v1.34.1\"}}}");

        var versions = VersionFactCollector.addVersionFacts(facts, new NodeSet(fleet.asNodes()))
                .forSteps()
                .versions();

        assertThat(versions.kubelets()).isEqualTo(Map.of("cp1", "v1.34.3", "worker1", "v1.34.1"));
        assertThat(versions.nodesListed()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1", "10.0.0.2", "10.0.0.1 10.0.0.3"})
    void refusesRollbackPermanentlyWhenAnyMemberReportsHigherClusterVersion(String down)
            throws NodeUnreachableException {
        assertThat(canRollBack("3.4", down)).isInstanceOfSatisfying(ProbeResult.ProbeFailure.class, refusal -> {
            assertThat(refusal.permanent()).isTrue();
            assertThat(refusal.observation())
                    .contains("the cluster version is already 3.5")
                    .endsWith(down.replace(" ", ", ").replace("10.0.0.", "cp"));
        });
    }

    @Test
    void doesNotBeginRollbackWhileClusterVersionIsUnknown() throws NodeUnreachableException {
        assertThat(canRollBack("3.4", "10.0.0.1 10.0.0.2 10.0.0.3"))
                .isInstanceOfSatisfying(
                        ProbeResult.ProbeFailure.class,
                        refusal -> assertThat(refusal.permanent()).isTrue());
    }

    @Test
    void permitsRollbackOfFailedMemberWithinMinorVersion() throws NodeUnreachableException {
        assertThat(canRollBack("3.5", "10.0.0.1")).isInstanceOf(ProbeResult.ProbeSuccess.class);
    }

    /** Checks whether the member at 10.0.0.1 can roll back to a version while the given members are down. */
    private ProbeResult canRollBack(String version, String down) throws NodeUnreachableException {
        var members = facts.members().stream()
                .map(MemberFacts::buildRemoteConnectionConfig)
                .toList();
        var probe = new MemberRollbackSafetyProbe(members.getFirst(), members.subList(1, 3), version);
        return probe.check(access -> {
            if (List.of(down.split(" ")).contains(access.host())) {
                throw new MemberUnreachableException("connection refused");
            }
            return EtcdMemberClient.open(fleet.node("cp1"), access);
        });
    }
}
