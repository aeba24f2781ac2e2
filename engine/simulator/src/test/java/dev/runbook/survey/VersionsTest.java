package dev.runbook.survey;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.facts.ClusterFacts;
import dev.runbook.facts.MemberFacts;
import dev.runbook.model.Probe;
import dev.runbook.node.MemberProbes;
import dev.runbook.node.MemberUnreachable;
import dev.runbook.node.NodeSet;
import dev.runbook.node.NodeUnreachable;
import dev.runbook.node.ProbeResult;
import dev.runbook.node.sim.SimFleet;
import dev.runbook.plan.FactEdits;
import dev.runbook.plan.SampleFacts;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Versions as a simulated etcd 3.5 cluster reports them. */
class VersionsTest {
    private final ClusterFacts facts =
            FactEdits.on(SampleFacts.stacked(), "cp1", FactEdits.tool("kubelet", "Kubernetes v1.34.3"));
    private final SimFleet fleet = SimFleet.of(facts);

    @Test
    void readsKubeletVersionsFromHostsAndNodeObjects() {
        fleet.cluster()
                .put("/registry/minions/worker1", "{\"status\":{\"nodeInfo\":{\"kubeletVersion\":\"v1.34.1\"}}}");

        var versions = VersionSurvey.addTo(facts, new NodeSet(fleet.asNodes()), Map.of(), true)
                .forSteps()
                .versions();

        assertThat(versions.kubelets()).isEqualTo(Map.of("cp1", "v1.34.3", "worker1", "v1.34.1"));
        assertThat(versions.nodesListed()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1", "10.0.0.2", "10.0.0.1 10.0.0.3"})
    void refusesRollbackForGoodWhenAnyMemberReportsHigherClusterVersion(String down) throws NodeUnreachable {
        assertThat(canRollBack("3.4", down)).isInstanceOfSatisfying(ProbeResult.DoesNotHold.class, refusal -> {
            assertThat(refusal.forGood()).isTrue();
            assertThat(refusal.found())
                    .contains("the cluster version is already 3.5")
                    .endsWith(down.replace(" ", ", ").replace("10.0.0.", "cp"));
        });
    }

    @Test
    void doesNotBeginRollbackWhileClusterVersionIsUnknown() throws NodeUnreachable {
        assertThat(canRollBack("3.4", "10.0.0.1 10.0.0.2 10.0.0.3"))
                .isInstanceOfSatisfying(
                        ProbeResult.DoesNotHold.class,
                        refusal -> assertThat(refusal.forGood()).isTrue());
    }

    @Test
    void permitsRollbackOfFailedMemberWithinMinorVersion() throws NodeUnreachable {
        assertThat(canRollBack("3.5", "10.0.0.1")).isInstanceOf(ProbeResult.Holds.class);
    }

    /** Checks whether the member at 10.0.0.1 can return to a version while the members at these addresses are down. */
    private ProbeResult canRollBack(String version, String down) throws NodeUnreachable {
        var members = facts.members().stream().map(MemberFacts::fromOthers).toList();
        var probes = new MemberProbes(access -> {
            if (List.of(down.split(" ")).contains(access.host())) {
                throw new MemberUnreachable("connection refused");
            }
            return fleet.node("cp1").openMember(access);
        });
        return probes.canRollBack(new Probe.CanRollBack(members.getFirst(), members.subList(1, 3), version));
    }
}
