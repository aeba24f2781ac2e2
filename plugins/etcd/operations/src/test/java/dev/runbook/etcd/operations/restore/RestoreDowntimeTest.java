package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.engine.runtime.execute.ConfirmationPrompter;
import dev.runbook.engine.runtime.execute.RunExecutor;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.downtime.ApiDowntimeCalculator;
import dev.runbook.etcd.cluster.downtime.ApiDowntimePhase;
import dev.runbook.etcd.cluster.downtime.EstimatedApiDowntime;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.probes.PeerPortOpenProbe;
import dev.runbook.etcd.cluster.simulation.ControlPlaneFault;
import dev.runbook.etcd.cluster.testing.MemoryFleet;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the API downtime of a restore in simulated time, and its handling of new leaders and hung members. */
class RestoreDowntimeTest {
    private static final Duration MAX_DOWNTIME = Duration.ofSeconds(18);

    @TempDir
    private Path directory;

    /** Returns facts with the initial corruption check enabled, as it is in kubeadm's manifests. */
    private static ClusterFacts factsWithCorruptionCheck() {
        return FactEdits.editAllHosts(
                SampleFacts.stacked(), FactEdits.withFlag("experimental-initial-corrupt-check", "true"));
    }

    private Plan planBundledRunbook(ClusterFacts facts, String runbook) throws IOException {
        var plans = new SamplePlans(directory, facts);
        return SamplePlans.requirePlan(plans.planBundled(runbook, plans.snapshotInput()));
    }

    private static ApiDowntimeCalculator measureDowntime(MemoryFleet fleet, Plan plan, RunOutcome expected) {
        var outage = new ApiDowntimeCalculator();
        var executor = new RunExecutor(
                new NodeSet(new LinkedHashMap<String, Node>(fleet.nodes)),
                _ -> {},
                outage::processEvent,
                fleet.cluster.virtualClock(),
                fleet.interrupt,
                new NodeLockRequest(SamplePlans.RUN.id(), 1, "me@here", SampleFacts.NOW),
                RunState.initial(),
                _ -> false,
                ConfirmationPrompter.AUTO_APPROVE);
        assertThat(executor.applyPlan(plan, MemoryFleet.CALL, List::of)).isEqualTo(expected);
        assertThat(fleet.simulation.invariantViolations()).isEmpty();
        return outage;
    }

    private static ApiDowntimeCalculator measureDowntime(ClusterFacts facts, Plan plan) {
        return measureDowntime(new MemoryFleet(facts), plan, new RunOutcome.SuccessOutcome());
    }

    private static Duration phaseDuration(ApiDowntimeCalculator outage, ApiDowntimePhase phase) {
        return outage.computePhaseDurations().getOrDefault(phase, Duration.ZERO);
    }

    @Test
    void keepsDowntimeShortAndCloseToEstimate() throws IOException {
        for (var facts : List.of(SampleFacts.stacked(), factsWithCorruptionCheck())) {
            var plan = planBundledRunbook(facts, "restore.yml");
            var length = measureDowntime(facts, plan).downtimeDuration().orElseThrow();
            assertThat(length).isLessThan(MAX_DOWNTIME);
            assertThat(EstimatedApiDowntime.of(plan, Optional.empty())
                            .orElseThrow()
                            .length())
                    .isBetween(length.minusSeconds(2), length.plusSeconds(2));
        }
    }

    @Test
    void startsLargeMembersInParallelAndEstimatesDuration() throws IOException {
        var plans = new SamplePlans(directory, factsWithCorruptionCheck())
                .withSnapshot(found -> FactEdits.copy(found, Map.of("size", 3_000_000_000L)));
        var plan = SamplePlans.requirePlan(plans.planBundled("restore.yml", plans.snapshotInput()));

        assertThat(plan.steps().stream()
                        .flatMap(step -> step.hosts().values().stream())
                        .flatMap(host -> host.actions().stream()))
                .noneMatch(action ->
                        action instanceof WaitForProbeAction wait && wait.probe() instanceof PeerPortOpenProbe);
        assertThat(EstimatedApiDowntime.of(plan, Optional.empty()).orElseThrow().phases())
                .containsEntry(ApiDowntimePhase.START_MEMBERS, Duration.ofSeconds(30))
                .containsEntry(ApiDowntimePhase.VERIFY, Duration.ofSeconds(12));
    }

    @Test
    void includesGracePeriodAndManifestScanDelayInDowntimeWhenKubeletKeepsRunning() throws IOException {
        var plan = RestoreScenario.STACKED_WITH_THE_KUBELET_KEPT.plan(directory);
        var outage = measureDowntime(SampleFacts.stacked(), plan);
        assertThat(phaseDuration(outage, ApiDowntimePhase.STOP_API)).isGreaterThan(Duration.ofSeconds(30));
        assertThat(phaseDuration(outage, ApiDowntimePhase.STOP_MEMBERS)).isGreaterThan(Duration.ofSeconds(7));
        assertThat(phaseDuration(outage, ApiDowntimePhase.START_API)).isLessThan(Duration.ofSeconds(9));
        assertThat(EstimatedApiDowntime.of(plan, Optional.empty()).orElseThrow().length())
                .isBetween(Duration.ofSeconds(45), outage.downtimeDuration().orElseThrow());
    }

    /** Whichever member is the leader, leadership must not move to a member that is also about to stop. */
    @Test
    void transfersLeadershipOnceWhenLeaderChangesAfterPlanning() throws IOException {
        for (var facts : List.of(SampleFacts.stacked(), SampleFacts.external())) {
            var plan = planBundledRunbook(facts, "restore.yml");
            for (var host : plan.hosts()) {
                int actions = MemoryFleet.actionsBeforeCommit(facts, plan, host);
                for (int number = 0; number < actions; number += 3) {
                    var fleet = new MemoryFleet(facts);
                    fleet.node(host).faultInjector().injectFaultAt(number, ControlPlaneFault.LEADER_CHANGES);
                    assertThat(phaseDuration(
                                    measureDowntime(fleet, plan, new RunOutcome.SuccessOutcome()),
                                    ApiDowntimePhase.STOP_MEMBERS))
                            .as(host + " " + number)
                            .isLessThan(Duration.ofSeconds(3));
                }
            }
        }
    }

    /** The other members time out waiting for the hung member, and all hosts are rolled back. */
    @Test
    void rollsBackWhenMemberNeverBecomesHealthy() throws IOException {
        var plan = planBundledRunbook(factsWithCorruptionCheck(), "restore.yml");
        for (var host : plan.hosts()) {
            for (int number : memberStartActionNumbers(plan, host)) {
                var fleet = new MemoryFleet(factsWithCorruptionCheck());
                var before = fleet.view();
                fleet.node(host).faultInjector().injectFaultAt(number, ControlPlaneFault.MEMBER_HANGS);
                var outcome = fleet.apply(plan);
                assertThat(outcome).as(host + " " + number).isInstanceOf(RunOutcome.RolledBackOutcome.class);
                assertThat(fleet.view()).isEqualTo(before);
                assertThat(fleet.simulation.invariantViolations()).isEmpty();
            }
        }
    }

    /**
     * Returns the sequence numbers of the action that starts etcd on a host and of the remaining actions in the
     * start-etcd step.
     */
    private static List<Integer> memberStartActionNumbers(Plan plan, String host) {
        int number = 0;
        var numbers = new java.util.ArrayList<Integer>();
        boolean runs = false;
        for (var step : plan.steps()) {
            for (var action : step.actionsOn(host)) {
                if (action.direction().appliesToNormalRun()) {
                    runs |= step.type().equals("start-etcd") && action.kind().equals("unit.start");
                    if (runs && step.type().equals("start-etcd")) {
                        numbers.add(number);
                    }
                    number++;
                }
            }
        }
        return numbers;
    }
}
