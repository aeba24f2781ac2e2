package dev.runbook.etcd.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.simulator.SimulatedNodeSet;
import dev.runbook.engine.runtime.simulator.SimulationContext;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.discovery.UnreachableMemberCheck;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.facts.file.FactsFile;
import dev.runbook.etcd.cluster.facts.gather.ClusterFactCollector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a member that is unreachable in the facts is unreachable for the same reason when simulated. */
class SimUnreachableMemberTest {
    private static ClusterFacts gatherSimulatedFacts(ClusterFacts facts) {
        var fleet = SimulatedNodeSet.of(facts.toFacts(), SimulationContext.createForDryRun());
        var result = ClusterFactCollector.collectFacts(
                new NodeSet(fleet.asNodes()), facts.groups(), fleet.simulation().virtualClock());
        assertThat(result.unreachable()).isEmpty();
        return result.facts();
    }

    @Test
    void preservesUnreachableReasonFromFactsFile() throws IOException {
        var text = Files.readString(Path.of("src/test/resources/facts/tls-without-loopback.json"));
        assertThat(FactsFile.read("facts.json", text))
                .isInstanceOfSatisfying(FactsFile.ParseResult.ParsedFacts.class, read -> {
                    var found = gatherSimulatedFacts(read.facts());
                    assertThat(found.members())
                            .hasSize(3)
                            .allSatisfy(member -> assertThat(member.live())
                                    .isInstanceOfSatisfying(
                                            MemberStatusResult.UnreachableMemberStatus.class, status -> {
                                                assertThat(status.cause()).isEqualTo(MemberUnreachableReason.TLS);
                                                assertThat(status.reason()).contains("No subject alternative names");
                                            }));
                    var again = FactsFile.read("again.json", FactsFile.write(found, read.recordedAt()));
                    assertThat(again)
                            .isInstanceOfSatisfying(
                                    FactsFile.ParseResult.ParsedFacts.class,
                                    second -> assertThat(second.facts().members())
                                            .allSatisfy(member -> assertThat(
                                                            ((MemberStatusResult.UnreachableMemberStatus) member.live())
                                                                    .cause())
                                                    .isEqualTo(MemberUnreachableReason.TLS)));
                });
    }

    @Test
    void findsExcludedMemberThatHasStartedToRespondSincePlanning() {
        var facts = SampleFacts.stacked();
        var fleet = SimulatedNodeSet.of(facts.toFacts(), SimulationContext.createForDryRun());
        var nodes = new NodeSet(fleet.asNodes());
        var others = new LinkedHashMap<>(facts.hosts());
        others.remove("cp3");
        var planned = new ClusterFacts(others, facts.groups()).withUnreachableHosts(Set.of("cp3"));

        assertThat(UnreachableMemberCheck.findReturnedMembers(nodes, planned, false))
                .hasSize(1);
        var known = UnreachableMemberCheck.checkExcludedMembersAreDown(nodes, planned, false);
        assertThat(UnreachableMemberCheck.findReturnedMembers(nodes, known, false))
                .isEmpty();
    }

    @Test
    void requiresOmittedMemberToBeDownOnlyInRestore() {
        var facts = SampleFacts.stacked();
        var nodes = new NodeSet(SimulatedNodeSet.of(facts.toFacts(), SimulationContext.createForDryRun())
                .asNodes());
        var others = new LinkedHashMap<>(facts.hosts());
        others.remove("cp3");
        var planned = new ClusterFacts(others, facts.groups());

        assertThat(UnreachableMemberCheck.findReturnedMembers(nodes, planned, true))
                .hasSize(1);
        assertThat(UnreachableMemberCheck.findReturnedMembers(nodes, planned, false))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void findsRunningExcludedMemberAlthoughNoOtherMemberResponds(boolean isInInventory) {
        var stopped = FactEdits.editHost(SampleFacts.external(), "etcd1", FactEdits.withUnreachableMember());
        var peers = new ArrayList<String>();
        peers.add("invalid=10.0.0.9");
        stopped.members()
                .forEach(member ->
                        peers.add(member.name() + "=" + member.peerUrls().getFirst()));
        var facts =
                FactEdits.editHost(stopped, "etcd1", FactEdits.withFlag("initial-cluster", String.join(",", peers)));
        var nodes = new NodeSet(SimulatedNodeSet.of(facts.toFacts(), SimulationContext.createForDryRun())
                .asNodes());
        var survivor = new LinkedHashMap<>(facts.hosts());
        survivor.keySet().retainAll(Set.of("etcd1"));
        var planned = new ClusterFacts(survivor, facts.groups())
                .withUnreachableHosts(isInInventory ? Set.of("etcd2", "etcd3") : Set.of());

        assertThat(UnreachableMemberCheck.checkExcludedMembersAreDown(nodes, planned, false)
                        .of("etcd1")
                        .problems())
                .filteredOn(problem -> problem.code().equals("excluded-member-running"))
                .hasSize(2);
    }

    /**
     * If an etcd member was stopped when the facts were gathered, the simulation must not start its container or
     * systemd unit.
     */
    @Test
    void doesNotStartStoppedMemberInSimulation() {
        for (var facts : java.util.List.of(SampleFacts.stacked(), SampleFacts.external())) {
            var name = facts.hosts().firstEntry().getKey();
            var host = gatherSimulatedFacts(FactEdits.editHost(facts, name, FactEdits.withUnreachableMember()))
                    .of(name);
            assertThat(host.isMemberRunning(host.member().orElseThrow())).isFalse();
        }
    }
}
