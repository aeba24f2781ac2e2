package dev.runbook.runtime.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.RunCommandAction.CommandSideEffect;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.ConfirmationPrompt;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.controlplane.facts.FactEdits;
import dev.runbook.controlplane.facts.SampleFacts;
import dev.runbook.runtime.journal.JournalFile;
import dev.runbook.runtime.journal.RunEvent;
import dev.runbook.runtime.journal.RunState;
import dev.runbook.runtime.plan.HostPlan;
import dev.runbook.runtime.plan.Plan;
import dev.runbook.runtime.plan.PlannedStep;
import dev.runbook.runtime.plan.SamplePlans;
import dev.runbook.simulation.SimulatedControlPlane;
import dev.runbook.simulator.InjectedFaultType;
import dev.runbook.steps.controlplane.StartEtcdStep;
import dev.runbook.steps.shared.ControlPlaneContext;
import dev.runbook.steps.shared.ControlPlaneStep;
import dev.runbook.transport.NodeLockRequest;
import dev.runbook.transport.NodeLockResult;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the executor with locks, interrupts, double faults and concurrent external changes. */
class RunExecutorTest {
    private static final String ETCD = "/etc/kubernetes/manifests/etcd.yaml";

    @TempDir
    private Path directory;

    @Test
    void doesNotStartRunWhenAnotherRunHoldsLock() throws IOException, NodeUnreachableException {
        var fleet = new MemoryFleet(SampleFacts.stacked());
        var before = fleet.view();
        var granted = fleet.node("cp2")
                .acquireLock(new NodeLockRequest("20260101-000000-ffff", 1, "you@there", SampleFacts.NOW));
        assertThat(granted).isEqualTo(new NodeLockResult.AcquiredLock());
        assertThat(fleet.apply(RestoreScenario.STACKED.plan(directory)))
                .isInstanceOfSatisfying(
                        RunOutcome.NotStartedOutcome.class,
                        notBegun -> assertThat(notBegun.reasons())
                                .singleElement()
                                .satisfies(reason -> {
                                    assertThat(reason.host()).isEqualTo("cp2");
                                    assertThat(reason.failure().summary())
                                            .contains("20260101-000000-ffff", "you@there");
                                }));
        assertThat(fleet.node("cp1").isLocked()).isFalse();
        assertThat(fleet.view()).isEqualTo(before);
    }

    /**
     * The plan can be stored on a host in the same request that locks the host. If locking another host fails, the
     * stored plan must be removed, so that nobody can resume a run that never started.
     */
    @Test
    void removesStoredPlanWhenLockingFails() throws IOException, NodeUnreachableException {
        var fleet = new MemoryFleet(SampleFacts.stacked());
        var granted = fleet.node("cp2")
                .acquireLock(new NodeLockRequest("20260101-000000-ffff", 1, "you@there", SampleFacts.NOW));
        assertThat(granted).isEqualTo(new NodeLockResult.AcquiredLock());
        var checkWithoutQueries = new RunExecutor.PlanValidityCheck() {
            @Override
            public List<RunOutcome.UnresolvedAction> findDifferences() {
                return List.of();
            }

            @Override
            public boolean requiresHostQueries() {
                return false;
            }
        };
        var executor = fleet.executor(_ -> {}, _ -> {}, 1, RunState.initial());
        assertThat(executor.applyPlan(RestoreScenario.STACKED.plan(directory), MemoryFleet.CALL, checkWithoutQueries))
                .isInstanceOf(RunOutcome.NotStartedOutcome.class);
        assertThat(fleet.node("cp1").isLocked()).isFalse();
        assertThat(RunOwnershipTransfer.readStoredPlan(fleet.node("cp1"), SamplePlans.RUN.id()))
                .isEmpty();
    }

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

    @Test
    void honorsRollbackRequestOnlyBeforeCommit() throws IOException {
        var plan = RestoreScenario.STACKED.plan(directory);
        int commit = plan.steps().stream()
                .filter(PlannedStep::commits)
                .findFirst()
                .orElseThrow()
                .index();
        for (var step : plan.steps()) {
            var fleet = new MemoryFleet(SampleFacts.stacked());
            var before = fleet.view();
            var outcome = fleet.apply(plan, _ -> {}, event -> {
                if (event instanceof RunEvent.StepIntended intended && intended.step() == step.index()) {
                    fleet.interrupt.requestStop(RunCancellationSignal.CancellationMode.ROLL_BACK);
                }
            });
            if (step.index() < commit) {
                assertThat(outcome).isInstanceOf(RunOutcome.RolledBackOutcome.class);
                assertThat(fleet.view()).isEqualTo(before);
            } else {
                assertThat(outcome).isEqualTo(new RunOutcome.SuccessOutcome());
            }
            assertThat(fleet.simulation.invariantViolations()).isEmpty();
        }
    }

    @Test
    void interruptsRollbackOnImmediateStopRequest() throws IOException {
        var plan = RestoreScenario.STACKED.plan(directory);
        var fleet = new MemoryFleet(SampleFacts.stacked());
        var before = fleet.view();
        fleet.node("cp1")
                .faultInjector()
                .injectFaultAt(
                        lastActionBeforeCommit(RestoreScenario.STACKED, plan, "cp1"), InjectedFaultType.FAILED_BEFORE);
        var events = new ArrayList<RunEvent>();
        var outcome = fleet.apply(plan, events::add, event -> {
            if (event instanceof RunEvent.StepUndoBegan began && began.step() == 5) {
                fleet.interrupt.requestStop(RunCancellationSignal.CancellationMode.STOP_NOW);
            }
        });
        assertThat(outcome).isInstanceOf(RunOutcome.InterruptedOutcome.class);
        assertThat(fleet.isLocked()).isTrue();
        assertThat(events).noneMatch(event -> event instanceof RunEvent.StepUndoBegan began && began.step() < 5);

        var second = new MemoryFleet(fleet);
        assertThat(second.rollBack(JournalFile.replayEvents(events), events::add, 2))
                .isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(second.view()).isEqualTo(before);
    }

    @Test
    void neverRollsBackCommittedRun() throws IOException {
        var plan = RestoreScenario.STACKED.plan(directory);
        var fleet = new MemoryFleet(SampleFacts.stacked());
        // Inject the fault on cp2. On cp1, the next action deletes the leader Leases, and its failure is ignored.
        fleet.node("cp2")
                .faultInjector()
                .injectFaultAt(
                        lastActionBeforeCommit(RestoreScenario.STACKED, plan, "cp2") + 1,
                        InjectedFaultType.FAILED_BEFORE);
        var events = new ArrayList<RunEvent>();
        assertThat(fleet.apply(plan, events::add, _ -> {})).isInstanceOf(RunOutcome.ManualInterventionOutcome.class);
        var state = JournalFile.replayEvents(events);
        assertThat(state.phase()).isEqualTo(RunState.RunPhase.COMMITTED);
        assertThat(state.applyEvent(new RunEvent.CommitBegan(SampleFacts.NOW, 11))
                        .phase())
                .isEqualTo(RunState.RunPhase.COMMITTED);
        assertThatThrownBy(() -> fleet.rollBack(state, _ -> {}, 2)).hasMessageContaining("committed");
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

    /** The operator is prompted once, before the step. A timeout counts as a refusal. */
    @Test
    void continuesRunOnlyWhenOperatorConfirms() {
        var prompts = new ArrayList<String>();
        assertThat(runWithConfirmation(Duration.ofMinutes(1), question -> {
                    prompts.add(question.text());
                    return CompletableFuture.completedFuture(true);
                }))
                .isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(prompts).containsExactly("Really?");
        assertThat(rollbackReason(
                        runWithConfirmation(Duration.ofMinutes(1), _ -> CompletableFuture.completedFuture(false))))
                .isEqualTo("step 2 (Ask) was not confirmed");
        assertThat(rollbackReason(runWithConfirmation(Duration.ofMillis(50), _ -> new CompletableFuture<>())))
                .isEqualTo("step 2 (Ask) was not confirmed");
    }

    private static String rollbackReason(RunOutcome outcome) {
        return outcome instanceof RunOutcome.RolledBackOutcome(RunEvent.StopCause.StopRequested(var by), var _)
                ? by
                : outcome.toString();
    }

    private static RunOutcome runWithConfirmation(Duration limit, ConfirmationPrompter operator) {
        var touch = new RunCommandAction(
                List.of("touch", "/it"),
                Optional.empty(),
                Duration.ofSeconds(1),
                new CommandSideEffect.ReversibleSideEffect(List.of("rm", "/it")));
        var hosts = new LinkedHashMap<String, HostPlan>();
        hosts.put("cp1", new HostPlan(List.of(touch), List.of(), List.of()));
        var noActions = new LinkedHashMap<String, HostPlan>();
        noActions.put("cp1", new HostPlan(List.of(), List.of(), List.of()));
        var question = Optional.of(new ConfirmationPrompt("Really?", limit));
        var facts = SampleFacts.stacked();
        var steps = List.of(
                new PlannedStep(0, "Touch", "command", Set.of(), hosts, false, true),
                new PlannedStep(
                        1,
                        "Ask",
                        "confirm",
                        Set.of(),
                        noActions,
                        false,
                        true,
                        question,
                        Optional.empty(),
                        Optional.empty()));
        var fleet = new MemoryFleet(facts);
        var before = fleet.view();
        var outcome = fleet.apply(new Plan(SamplePlans.RUN, "Touch", steps, facts.toFacts(), List.of()), operator);
        if (outcome instanceof RunOutcome.RolledBackOutcome) {
            assertThat(fleet.view()).isEqualTo(before);
        }
        return outcome;
    }

    /**
     * Hosts identify commands by sequence number, so each undo action needs a unique number that stays the same when
     * the rollback is retried.
     */
    @Test
    void runsEachUndoCommandOnceWhenRollbackIsRetried() {
        var touches = new ArrayList<Action>();
        for (int number = 0; number < 4; number++) {
            touches.add(new RunCommandAction(
                    List.of("touch", "/" + number),
                    Optional.empty(),
                    Duration.ofSeconds(1),
                    new CommandSideEffect.ReversibleSideEffect(List.of("rm", "/" + number))));
        }
        var hosts = new LinkedHashMap<String, HostPlan>();
        hosts.put("cp1", new HostPlan(touches, List.of(), List.of()));
        var facts = SampleFacts.stacked();
        var plan = new Plan(
                SamplePlans.RUN,
                "Touch",
                List.of(new PlannedStep(0, "Touch", "command", Set.of(), hosts, false, true)),
                facts.toFacts(),
                List.of());
        for (int undo = 0; undo < 3; undo++) {
            var fleet = new MemoryFleet(facts);
            var before = fleet.view();
            fleet.node("cp1").faultInjector().injectFaultAt(3, InjectedFaultType.REFUSED);
            fleet.node("cp1").faultInjector().injectUndoFaultAt(undo, InjectedFaultType.FAILED_BEFORE);
            var events = new ArrayList<RunEvent>();
            assertThat(fleet.apply(plan, events::add, _ -> {}))
                    .isInstanceOf(RunOutcome.ManualInterventionOutcome.class);
            fleet.node("cp1").faultInjector().clearFaults();
            assertThat(fleet.rollBack(JournalFile.replayEvents(events), _ -> {}, 2))
                    .isInstanceOf(RunOutcome.RolledBackOutcome.class);
            assertThat(fleet.view()).isEqualTo(before);
        }
    }
}
