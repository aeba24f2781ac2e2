package dev.runbook.etcd.cluster.availability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.Sweep;
import dev.runbook.api.action.Action;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.plan.HostPlan;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.simulator.InjectedFaultType;
import dev.runbook.engine.runtime.simulator.SimulationContext;
import dev.runbook.engine.runtime.simulator.prove.FailureScenario;
import dev.runbook.engine.runtime.simulator.prove.FailureScenarioExecution;
import dev.runbook.engine.runtime.simulator.prove.FaultInjection;
import dev.runbook.engine.runtime.simulator.prove.ScenarioResult;
import dev.runbook.engine.runtime.simulator.prove.ScenarioRunner;
import dev.runbook.engine.runtime.simulator.prove.SimulationInvariants;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.probes.ApiServerRedundancyProbe;
import dev.runbook.etcd.cluster.simulation.SimulatedCluster;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the failure simulation reports an undeclared outage if a plan's health checks are removed, and none
 * otherwise.
 */
@Tag("sweep")
class AvailabilityInvariantTest {
    private static final String PATCH_ETCD = "- {patch-manifest: {flags: {snapshot-count: \"5000\"}}, hosts: etcd}\n";
    private static final String PATCH_API =
            "- {patch-manifest: {part: kube-apiserver, flags: {v: \"2\"}}, hosts: kube_control_plane}\n";
    private static final String RESTART_UNIT = "- {service: {name: etcd, state: restarted}, hosts: etcd}\n";
    private static final String VERIFY = "- {verify: {}, hosts: etcd}\n";

    private static final ClusterFacts STACKED = FactEdits.editAllHosts(
            SampleFacts.stacked(),
            FactEdits.replaceInManifests(
                    "- kube-apiserver\n", "- kube-apiserver\n    - --etcd-servers=https://127.0.0.1:2379\n"));

    @TempDir
    private Path directory;

    @Test
    void detectsOutageWhenManifestsAreEditedOnAllHostsAtOnce() throws IOException {
        Predicate<Action> edits = FileAction.class::isInstance;

        assertThat(violationsWithoutFault(mergeIntoOneStep(filterActions(plan(STACKED, PATCH_ETCD), edits))))
                .anyMatch(violation -> violation.matches("unplanned downtime in step 1 .*etcd loses quorum.*"));
        assertThat(violationsWithoutFault(mergeIntoOneStep(filterActions(plan(STACKED, PATCH_API), edits))))
                .anyMatch(violation -> violation.matches("unplanned downtime in step 1 .*no API server is ready.*"));
    }

    @Test
    void detectsQuorumLossWhenCommandRestartsAllMembersAtOnce() throws IOException {
        var step = "- {command: {argv: [systemctl, restart, etcd], undo: [systemctl, restart, etcd]%s}, hosts: etcd}";

        assertThat(violationsWithoutFault(plan(SampleFacts.external(), step.formatted(""))))
                .anyMatch(violation -> violation.contains("etcd loses quorum"));
        assertThat(violationsWithoutFault(plan(SampleFacts.external(), step.formatted(", restarts: [etcd]"))))
                .isEmpty();
    }

    @Test
    void detectsQuorumLossWhenRestartsSkipHealthChecks() throws IOException {
        var plan = filterActions(plan(SampleFacts.external(), RESTART_UNIT), Action::changesHostState);

        assertThat(violationsWithoutFault(plan)).anyMatch(violation -> violation.contains("etcd loses quorum"));
    }

    @Test
    void detectsOutageWhenRollbackRestartsLastApiServer() throws IOException {
        var plan = plan(SampleFacts.external(), PATCH_API);
        var unguarded = filterActions(
                plan,
                action -> !(action instanceof WaitForProbeAction await
                        && await.probe() instanceof ApiServerRedundancyProbe));

        assertThat(violations(unguarded, hostDiesAfterStoppingItsContainer(unguarded, "cp9")))
                .anyMatch(violation -> violation.contains("cp8 stops its API server during the rollback"));
        assertThat(violations(plan, hostDiesAfterStoppingItsContainer(plan, "cp9")))
                .isEmpty();
    }

    @Test
    void acceptsDowntimeOnlyIfPlanDeclaresIt() throws IOException {
        var plan = plan(SampleFacts.stacked(2), PATCH_ETCD);

        assertThat(violationsWithoutFault(plan)).isEmpty();
        assertThat(violationsWithoutFault(new Plan(plan.run(), plan.runbook(), plan.steps(), plan.facts(), List.of())))
                .anyMatch(violation -> violation.contains("etcd loses quorum"));
    }

    @Test
    void rollsBackBadFlagsBeforeRestartingOtherMembers() throws IOException {
        // etcd refuses to start with both a member list and a discovery URL.
        var plan = plan(SampleFacts.external(), """
            - hosts: etcd
              copy:
                dest: /etc/default/etcd
                content: |
                  ETCD_DATA_DIR=/var/lib/etcd/default
                  ETCD_INITIAL_CLUSTER=a=https://a:2380
                  ETCD_DISCOVERY=https://discovery.example
            """ + RESTART_UNIT);

        var run = new FailureScenarioExecution(plan, FailureScenario.FAULT_FREE, SimulationContext.createForDryRun())
                .run();

        assertThat(run.outcomes()).singleElement().isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(run.captureState()).isEqualTo(run.initialState());
        assertThat(SimulatedCluster.of(run.nodes()).availabilityTracker().availabilityLosses())
                .isEmpty();
    }

    @Test
    @Tag("slow")
    void keepsClusterAvailableDuringRollingPodRestart() throws IOException {
        assertInvariantsHold(plan(STACKED, PATCH_ETCD + VERIFY));
        assertInvariantsHold(plan(SampleFacts.external(), PATCH_API + VERIFY));
    }

    @Test
    @Tag("slow")
    @Tag("thorough")
    void keepsClusterAvailableDuringRollingUnitRestart() throws IOException {
        assertInvariantsHold(plan(SampleFacts.external(), PATCH_ETCD + RESTART_UNIT + VERIFY));
    }

    private static void assertInvariantsHold(Plan plan) {
        assertThat(new ScenarioRunner(2)
                        .runSelectedScenarios(plan, Sweep::select)
                        .groupFailuresByCause()
                        .keySet())
                .flatMap(ScenarioResult::trace)
                .isEmpty();
    }

    private static FailureScenario hostDiesAfterStoppingItsContainer(Plan plan, String host) {
        var actions = plan.steps().stream()
                .flatMap(step -> step.actionsOn(host).stream())
                .filter(action -> action.direction().appliesToNormalRun())
                .map(Action::kind)
                .toList();
        return FailureScenario.of(
                FaultInjection.duringExecution(host, actions.indexOf("container.stop"), InjectedFaultType.NODE_DIES));
    }

    private static List<String> violationsWithoutFault(Plan plan) {
        return violations(plan, FailureScenario.FAULT_FREE);
    }

    private static List<String> violations(Plan plan, FailureScenario scenario) {
        var context = SimulationContext.createForDryRun();
        var faultFree = new FailureScenarioExecution(plan, FailureScenario.FAULT_FREE, context).run();
        return new SimulationInvariants(faultFree.captureState())
                .check(new FailureScenarioExecution(plan, scenario, context).run())
                .violations();
    }

    private Plan plan(ClusterFacts facts, String steps) throws IOException {
        return SamplePlans.requirePlan(new SamplePlans(directory, facts).planSteps(steps));
    }

    private static Plan filterActions(Plan plan, Predicate<Action> filter) {
        var steps = plan.steps().stream()
                .map(step -> {
                    var hosts = new LinkedHashMap<>(step.hosts());
                    hosts.replaceAll((_, host) ->
                            new HostPlan(host.actions().stream().filter(filter).toList(), List.of(), List.of()));
                    return new PlannedStep(step.index(), step.name(), step.type(), step.roles(), hosts, false, true);
                })
                .toList();
        return new Plan(plan.run(), plan.runbook(), steps, plan.facts(), plan.warnings());
    }

    private static Plan mergeIntoOneStep(Plan plan) {
        var hosts = new LinkedHashMap<String, HostPlan>();
        plan.steps().forEach(step -> hosts.putAll(step.hosts()));
        var step = new PlannedStep(
                0,
                "All at once",
                plan.steps().getFirst().type(),
                plan.steps().getFirst().roles(),
                hosts,
                false,
                true);
        return new Plan(plan.run(), plan.runbook(), List.of(step), plan.facts(), plan.warnings());
    }
}
