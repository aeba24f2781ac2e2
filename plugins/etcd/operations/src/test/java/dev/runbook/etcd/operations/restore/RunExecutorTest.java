package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Probe;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.runtime.execute.RunObserver;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.simulator.InjectedFaultType;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.lifecycle.StartEtcdStep;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.testing.MemoryFleet;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the rollback of manifests, members and units after double faults and concurrent external changes. */
class RunExecutorTest {
    private static final String ETCD = "/etc/kubernetes/manifests/etcd.yaml";

    @TempDir
    private Path directory;

    /** Repeated rollbacks must never overwrite a manifest that the operator has restored manually. */
    @Test
    void stopsRollbackInsteadOfOverwritingManualChanges() throws IOException {
        var fleet = new MemoryFleet(SampleFacts.stacked());
        var before = fleet.view();
        var plan = RestoreScenario.STACKED.plan(directory);
        fleet.node("cp2")
                .faultInjector()
                .injectFaultAt(
                        lastActionBeforeCommit(RestoreScenario.STACKED, plan, "cp2"), InjectedFaultType.FAILED_BEFORE);
        var events = new ArrayList<RunEvent>();
        var done = new AtomicBoolean();
        RunObserver kubeadm = event -> {
            if (event instanceof RunEvent.StepUndoBegan began && began.step() == 4 && !done.getAndSet(true)) {
                fleet.node("cp1").fileSystem().createEntry(ETCD, "another", PathAttributes.PRIVATE_FILE);
            }
        };
        assertThat(fleet.apply(plan, events::add, kubeadm))
                .isInstanceOfSatisfying(
                        RunOutcome.ManualInterventionOutcome.class,
                        stuck -> assertThat(stuck.unresolvedActions()).allSatisfy(left -> {
                            assertThat(left.host()).isEqualTo("cp1");
                            assertThat(left.failure().summary()).startsWith("both");
                        }));
        assertThat(fleet.rollBack(JournalFile.replayEvents(events), events::add, 2))
                .isInstanceOf(RunOutcome.ManualInterventionOutcome.class);
        assertThat(fleet.node("cp1").fileSystem().findContent(ETCD)).contains("another");

        fleet.node("cp1").fileSystem().removePath(ETCD);
        assertThat(fleet.rollBack(JournalFile.replayEvents(events), events::add, 3))
                .isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(fleet.view()).isEqualTo(before);
    }

    /**
     * Two of the three etcd members may still be serving the restored data, so the rollback must not start the third
     * member or the API server.
     */
    @Test
    void keepsOldMembersStoppedWhileRestoredMembersMayHaveQuorum() throws IOException {
        var fleet = new MemoryFleet(SampleFacts.external());
        var plan = RestoreScenario.EXTERNAL.plan(directory);
        fleet.node("etcd1")
                .faultInjector()
                .injectFaultAt(
                        lastActionBeforeCommit(RestoreScenario.EXTERNAL, plan, "etcd1"), InjectedFaultType.NODE_DIES);
        fleet.node("etcd2").faultInjector().injectUndoFaultAt(0, InjectedFaultType.FAILED_BEFORE);
        var events = new ArrayList<RunEvent>();
        // Only etcd1 must be reported as unreachable. etcd2 also has actions left to undo, but is reachable.
        assertThat(fleet.apply(plan, events::add, _ -> {}))
                .isInstanceOfSatisfying(
                        RunOutcome.ManualInterventionOutcome.class,
                        stuck -> assertThat(stuck.unreachable()).containsExactly("etcd1"));
        assertThat(fleet.simulation.invariantViolations()).isEmpty();
        assertThat(fleet.cluster.members()).containsOnlyKeys("etcd1", "etcd2");
        assertThat(SimulatedControlPlane.of(fleet.node("cp8")).runningContainerNames())
                .isEmpty();
    }

    /**
     * Runs a custom step type with and without the STARTS_MEMBERS role. Only with that role does the rollback keep the
     * third etcd member stopped while the restored members may have quorum.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void guardsQuorumOfNewStepTypeThatDeclaresStartsMembers(boolean declared) throws IOException {
        var type = declared ? new BootEtcd(StepExecutionRole.STARTS_MEMBERS) : new BootEtcd();
        var plan = SamplePlans.requirePlan(new SamplePlans(directory, SampleFacts.external())
                .withStepType(type)
                .planBundledWithEdit("restore.yml", " start-etcd:", " boot-etcd:"));
        assertThat(plan.steps())
                .extracting(PlannedStep::type)
                .contains("boot-etcd")
                .doesNotContain("start-etcd");
        var fleet = new MemoryFleet(SampleFacts.external());
        fleet.node("etcd1")
                .faultInjector()
                .injectFaultAt(
                        lastActionBeforeCommit(RestoreScenario.EXTERNAL, plan, "etcd1"), InjectedFaultType.NODE_DIES);
        fleet.node("etcd2").faultInjector().injectUndoFaultAt(0, InjectedFaultType.FAILED_BEFORE);

        assertThat(fleet.apply(plan)).isInstanceOf(RunOutcome.ManualInterventionOutcome.class);

        assertThat(fleet.cluster.members().keySet())
                .isEqualTo(declared ? Set.of("etcd1", "etcd2") : Set.of("etcd1", "etcd2", "etcd3"));
    }

    /**
     * A step type that starts members like start-etcd, but has a different name and does not wait for the database lock
     * during a rollback.
     */
    private static final class BootEtcd extends ControlPlaneStep<StartEtcdStep.Parameters> {
        private final StartEtcdStep original = new StartEtcdStep();

        BootEtcd(StepExecutionRole... roles) {
            super("boot-etcd", StartEtcdStep.Parameters.class, "Starts the members.", roles);
        }

        @Override
        public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
            return original.declarePreAndPostconditions(parameters);
        }

        @Override
        public StepPlan plan(StartEtcdStep.Parameters parameters, ControlPlaneContext context) {
            var planned = (StepPlan.PlannedActions) original.plan(parameters, context);
            return StepPlan.PlannedActions.of(planned.actions().stream()
                    .filter(action -> !(action instanceof WaitForProbeAction await
                            && await.probe() instanceof Probe.FileUnlockedProbe))
                    .toList());
        }
    }

    /** If one of three hosts is lost, the other two still form a majority of the old cluster and are rolled back. */
    @Test
    void rollsBackRemainingHostsWhenOneHostIsLost() throws IOException {
        var fleet = new MemoryFleet(SampleFacts.external());
        var plan = RestoreScenario.EXTERNAL.plan(directory);
        fleet.node("etcd1")
                .faultInjector()
                .injectFaultAt(
                        lastActionBeforeCommit(RestoreScenario.EXTERNAL, plan, "etcd1"), InjectedFaultType.NODE_DIES);
        assertThat(fleet.apply(plan))
                .isInstanceOfSatisfying(
                        RunOutcome.ManualInterventionOutcome.class,
                        stuck -> assertThat(stuck.unresolvedActions())
                                .allMatch(left -> left.host().equals("etcd1")));
        assertThat(fleet.cluster.hasQuorum("c1")).isTrue();
        assertThat(SimulatedControlPlane.of(fleet.node("cp8")).runningContainerNames())
                .contains("kube-apiserver");
    }

    private static int lastActionBeforeCommit(RestoreScenario setting, Plan plan, String host) {
        return MemoryFleet.actionsBeforeCommit(setting.facts(), plan, host) - 1;
    }

    /**
     * If a systemd unit was inactive before the run, a rollback must not start the unit or wait for it. This holds even
     * if the unit's state was unknown during planning.
     */
    @Test
    void leavesPreviouslyStoppedUnitStoppedOnRollback() throws IOException {
        var known = FactEdits.editAllHosts(
                SampleFacts.stacked(),
                FactEdits.withUnit(new SystemdUnitFacts("haproxy.service", Map.of("ActiveState", "inactive"), false)));
        for (var facts : List.of(known, SampleFacts.stacked())) {
            var plan = new SamplePlans(directory, facts).requirePlan("""
                - service: {name: haproxy, state: stopped}
                - service: {name: kubelet, state: started}
                - command: {argv: [touch, /there], undo: [rm, /there]}
                - commit:
                """);
            var fleet = new MemoryFleet(known);
            var before = fleet.view();
            int last = MemoryFleet.actionsBeforeCommit(known, plan, "cp1") - 1;
            fleet.node("cp1").faultInjector().injectFaultAt(last, InjectedFaultType.FAILED_AFTER);
            assertThat(fleet.apply(plan)).isInstanceOf(RunOutcome.RolledBackOutcome.class);
            assertThat(fleet.view()).isEqualTo(before);
        }
    }
}
