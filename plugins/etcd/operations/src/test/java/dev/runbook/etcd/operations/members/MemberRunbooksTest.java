package dev.runbook.etcd.operations.members;

import static dev.runbook.etcd.cluster.testing.SampleProofs.assertInvariantsHold;
import static dev.runbook.etcd.cluster.testing.SampleProofs.external;
import static dev.runbook.etcd.cluster.testing.SampleProofs.stacked;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.Sweep;
import dev.runbook.engine.runtime.simulator.SimulatedNodeSet;
import dev.runbook.engine.runtime.simulator.SimulationContext;
import dev.runbook.engine.runtime.simulator.prove.ScenarioResult;
import dev.runbook.engine.runtime.simulator.prove.ScenarioRunner;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.etcd.cluster.etcdctl.EtcdctlConnection;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.simulation.files.MemberJoinScenario;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that runbooks that change members of a running cluster satisfy the invariants in every scenario. */
@Tag("slow")
@Tag("sweep")
class MemberRunbooksTest {
    @TempDir
    private Path directory;

    @Test
    @Tag("thorough")
    void rejoinsSystemdMemberAfterDataLossInEveryScenario() throws Exception {
        assertInvariantsHold(
                directory,
                MemberJoinScenario.LOST.applyToClusterFacts("etcd3", external()),
                "rejoin.yml",
                "member=etcd3");
    }

    @Test
    void rejoinsMemberAfterDataLossInEveryScenario() throws Exception {
        assertInvariantsHold(
                directory, MemberJoinScenario.LOST.applyToClusterFacts("cp3", stacked()), "rejoin.yml", "member=cp3");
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
        Files.writeString(
                runbook, Files.readString(runbook).replace(add, start.replace("member }}", "member[0] }}") + add));
        Files.writeString(part, Files.readString(part).replace(start, ""));

        var plan = SamplePlans.requirePlan(plans.plan(runbook, "member=etcd3"));

        assertThat(new ScenarioRunner(2)
                        .runSelectedScenarios(plan, Sweep::select)
                        .failed())
                .flatMap(ScenarioResult::trace)
                .anyMatch(line -> line.startsWith("VIOLATION: "));
    }

    /** Under systemd, a replacement has the same steps. */
    @Test
    @Tag("thorough")
    void addsMemberSafelyInEveryScenario() throws Exception {
        assertInvariantsHold(
                directory,
                MemberJoinScenario.NEW.applyToClusterFacts("etcd3", external()),
                "add-member.yml",
                "member=etcd3");
    }

    @Test
    void replacesMemberSafelyInEveryScenario() throws Exception {
        assertInvariantsHold(
                directory,
                MemberJoinScenario.REPLACEMENT.applyToClusterFacts("etcd3", external()),
                "replace-member.yml",
                "member=etcd3",
                "old_member=gone");
    }

    @Test
    void removesMemberSafelyInEveryScenario() throws Exception {
        assertInvariantsHold(directory, external(), "remove-member.yml", "member=etcd3");
    }

    @Test
    @Tag("thorough")
    void removesStackedMemberSafelyInEveryScenario() throws Exception {
        assertInvariantsHold(directory, stacked(), "remove-member.yml", "member=cp3");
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
}
