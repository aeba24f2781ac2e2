package dev.runbook.etcd.operations.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.simulator.SimulatedNodeSet;
import dev.runbook.engine.runtime.simulator.SimulationContext;
import dev.runbook.engine.runtime.simulator.prove.ScenarioResult;
import dev.runbook.engine.runtime.simulator.prove.ScenarioRunner;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.etcdctl.EtcdctlConnection;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.facts.gather.ClusterFactCollector;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.simulation.SimulatedClusterSpec;
import dev.runbook.etcd.cluster.simulation.SimulatedHostSpec;
import dev.runbook.etcd.cluster.simulation.files.MemberJoinScenario;
import dev.runbook.etcd.cluster.simulation.files.QuorumLossScenario;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import dev.runbook.etcd.operations.members.MemberListContract;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that runbooks that change members of a running cluster satisfy the invariants in every scenario. */
@Tag("slow")
class MemberRunbooksTest {
    @TempDir
    private Path directory;

    @Test
    void rejoinsMemberAfterDataLossInEveryScenario() throws Exception {
        assertInvariantsHold(
                MemberJoinScenario.LOST.applyToClusterFacts("etcd3", external()), "rejoin.yml", "member=etcd3");
        assertInvariantsHold(MemberJoinScenario.LOST.applyToClusterFacts("cp3", stacked()), "rejoin.yml", "member=cp3");
    }

    /**
     * If the etcd member is started before it is added to the cluster, it runs on its old data. A later step then moves
     * that data while etcd is running.
     */
    @Test
    void detectsMemberStartedBeforeItIsAdded() throws Exception {
        var start = "  - name: Start the member\n    hosts: '{{ inputs.member }}'\n    start-etcd:\n";
        var add = "  # A learner has no vote";
        var plans = new SamplePlans(directory, MemberJoinScenario.LOST.applyToClusterFacts("etcd3", external()));
        var runbook = plans.copyBundled("rejoin.yml");
        var part = runbook.resolveSibling("parts/join-member.yml");
        assertThat(runbook).content().contains(add);
        assertThat(part).content().contains(start);
        Files.writeString(runbook, Files.readString(runbook).replace(add, start + add));
        Files.writeString(part, Files.readString(part).replace(start, ""));

        var plan = SamplePlans.requirePlan(plans.plan(runbook, "member=etcd3"));

        assertThat(new ScenarioRunner(2).runAllScenarios(plan, _ -> {}).failed())
                .flatMap(ScenarioResult::trace)
                .anyMatch(line -> line.startsWith("VIOLATION: "));
    }

    @Test
    void addsMemberSafelyInEveryScenario() throws Exception {
        assertInvariantsHold(
                MemberJoinScenario.NEW.applyToClusterFacts("etcd3", external()), "add-member.yml", "member=etcd3");
    }

    @Test
    void replacesMemberSafelyInEveryScenario() throws Exception {
        assertInvariantsHold(
                MemberJoinScenario.REPLACEMENT.applyToClusterFacts("etcd3", external()),
                "replace-member.yml",
                "member=etcd3",
                "old_member=gone");
    }

    @Test
    void removesMemberSafelyInEveryScenario() throws Exception {
        assertInvariantsHold(external(), "remove-member.yml", "member=etcd3");
        assertInvariantsHold(stacked(), "remove-member.yml", "member=cp3");
    }

    @Test
    void downgradesOneMinorVersionSafelyInEveryScenario() throws Exception {
        assertInvariantsHold(stacked("3.7.1"), "downgrade-etcd.yml", "version=3.6.14");
    }

    @Test
    void recoversDatabaseWithoutWalInEveryScenario() throws Exception {
        assertInvariantsHold(
                QuorumLossScenario.of(stacked()),
                "salvage.yml",
                "to=" + directory.resolve("salvaged.db"),
                "database_only=true");
    }

    @Test
    void changesSimulatedMemberListLikeRealEtcd() throws Exception {
        var node = SimulatedNodeSet.of(SampleFacts.external().toFacts(), SimulationContext.createForDryRun())
                .node("etcd1");
        node.acquireLock(new NodeLockRequest("r1", 1, "me@here", Instant.EPOCH));
        var live = SampleFacts.external().memberStatuses().findFirst().orElseThrow();
        var through = new EtcdctlConnection(
                new EtcdTool.HostBinary("etcdctl", "/usr/bin/etcdctl"),
                List.of(new EtcdConnectionConfig("127.0.0.1", 2379, Optional.empty())));
        var number = new long[] {1};
        MemberListContract.check(
                action -> node.execute(new ActionBatch("r1", 1, number[0]++, List.of(action)), (_, _) -> {})
                        .results()
                        .getFirst(),
                through,
                live.leaderId().orElseThrow());
    }

    private void assertInvariantsHold(ClusterFacts facts, String runbook, String... inputs) throws Exception {
        var plan = SamplePlans.requirePlan(new SamplePlans(directory, facts).planBundled(runbook, inputs));
        var proof = new ScenarioRunner(2).runAllScenarios(plan, _ -> {});
        assertThat(proof.groupFailuresByCause().keySet())
                .flatMap(ScenarioResult::trace)
                .isEmpty();
        assertThat(proof.scenarioCount()).isGreaterThanOrEqualTo(1_000);
    }

    private static ClusterFacts external() {
        return gatherFacts(
                List.of(
                        new SimulatedHostSpec("etcd1", "192.0.2.21", true, false),
                        new SimulatedHostSpec("etcd2", "192.0.2.22", true, false),
                        new SimulatedHostSpec("etcd3", "192.0.2.23", true, false),
                        new SimulatedHostSpec("cp8", "192.0.2.18", false, true),
                        new SimulatedHostSpec("cp9", "192.0.2.19", false, true)),
                Map.of("etcd", List.of("etcd1", "etcd2", "etcd3"), "kube_control_plane", List.of("cp8", "cp9")),
                SimulatedClusterSpec.DEFAULT_VERSION);
    }

    private static ClusterFacts stacked() {
        return stacked(SimulatedClusterSpec.DEFAULT_VERSION);
    }

    private static ClusterFacts stacked(String version) {
        var names = List.of("cp1", "cp2", "cp3");
        return gatherFacts(
                names.stream()
                        .map(name -> new SimulatedHostSpec(name, "192.0.2.1" + name.charAt(2), true, true))
                        .toList(),
                Map.of("etcd", names, "kube_control_plane", names),
                version);
    }

    /** Returns the facts gathered from a healthy simulated cluster, including all files. */
    private static ClusterFacts gatherFacts(
            List<SimulatedHostSpec> hosts, Map<String, List<String>> groups, String version) {
        var nodes = new SimulatedClusterSpec(hosts, version).build(SampleFacts.NOW);
        var time = nodes.simulation().virtualClock();
        var result = ClusterFactCollector.collectFacts(new NodeSet(nodes.asNodes()), groups, time);
        assertThat(result.unreachable()).isEmpty();
        return result.facts();
    }
}
