package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.runtime.execute.ConfirmationPrompter;
import dev.runbook.engine.runtime.execute.RunCancellationSignal;
import dev.runbook.engine.runtime.execute.RunExecutor;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.simulator.InjectedFaultType;
import dev.runbook.engine.runtime.simulator.SimulatedNodeSet;
import dev.runbook.engine.runtime.simulator.SimulationContext;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.simulation.SimulatedCluster;
import dev.runbook.etcd.cluster.testing.MemoryFleet;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that a run succeeds only if etcd accepts writes at the end, or the plan tolerates an existing alarm. */
class FinalWriteTest {
    private static final List<String> NO_SPACE = List.of("NOSPACE a1");

    private final List<RunEvent> journal = new ArrayList<>();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource(names = {"STACKED", "EXTERNAL"})
    void failsRestoreWhileAlarmRaisedAfterCommitIsActive(RestoreScenario setting) throws IOException {
        var fleet = SimulatedNodeSet.of(setting.facts().toFacts(), SimulationContext.createForDryRun());

        var outcome = apply(setting.plan(directory), fleet, event -> {
            if (event instanceof RunEvent.RunCommitted) {
                SimulatedCluster.of(fleet).setAlarms(NO_SPACE);
            }
        });

        assertStuckOnNoSpace(outcome);
        SimulatedCluster.of(fleet).setAlarms(List.of());
        assertThat(executor(fleet, 2, _ -> {}).resume(List.of())).isEqualTo(new RunOutcome.SuccessOutcome());
    }

    @Test
    void reportsAlarmWhenEarlierStepFailedOnEveryHost() throws IOException {
        var plan = RestoreScenario.STACKED.plan(directory);
        var fleet = SimulatedNodeSet.of(RestoreScenario.STACKED.facts().toFacts(), SimulationContext.createForDryRun());
        fleet.nodes().forEach((host, node) -> {
            long beforeCommit = plan.steps().stream()
                    .takeWhile(step -> !step.commits())
                    .flatMap(step -> step.actionsOn(host).stream())
                    .filter(action -> action.direction().appliesToNormalRun())
                    .count();
            node.faultInjector().injectFaultAt((int) beforeCommit, InjectedFaultType.FAILED_BEFORE);
        });

        assertStuckOnNoSpace(apply(plan, fleet, event -> {
            if (event instanceof RunEvent.RunCommitted) {
                SimulatedCluster.of(fleet).setAlarms(NO_SPACE);
            }
        }));
    }

    @Test
    void removesMemberDespiteAlarmReportedByPreflight() throws IOException {
        var facts = factsWithNoSpaceAlarm();
        var plan = SamplePlans.requirePlan(
                new SamplePlans(directory, facts).planBundled("remove-member.yml", "member=etcd3"));
        var fleet = SimulatedNodeSet.of(facts.toFacts(), SimulationContext.createForDryRun());

        var outcome = apply(plan, fleet, event -> {
            if (event instanceof RunEvent.RunCommitted) {
                SimulatedCluster.of(fleet).setAlarms(List.of("NOSPACE a1", "NOSPACE a2"));
            }
        });

        assertThat(outcome).isEqualTo(new RunOutcome.SuccessOutcome());
        assertThat(plan.warnings())
                .filteredOn(warning -> warning.code().equals("alarm"))
                .isNotEmpty()
                .allSatisfy(warning -> assertThat(warning.next()).contains("runbook apply make-room"));
        assertThat(notes()).last().asString().contains("still rejects writes", "runbook apply make-room");
    }

    @Test
    void failsRunOnEtcdAlarmWhenRunbookHasNoPreflightCheck() throws IOException {
        var facts = factsWithNoSpaceAlarm();
        var plan =
                new SamplePlans(directory, facts).requirePlan("- {hosts: etcd, verify: {etcd: false, writes: true}}");

        assertThat(apply(plan, SimulatedNodeSet.of(facts.toFacts(), SimulationContext.createForDryRun()), _ -> {}))
                .isInstanceOf(RunOutcome.RolledBackOutcome.class);
    }

    @Test
    void checksEtcdWritesByDefaultWhenVerifyingApiServers() throws IOException {
        var facts = SampleFacts.stacked();
        var plan =
                new SamplePlans(directory, facts).requirePlan("- commit:\n- verify: {etcd: false, api_server: true}");
        var fleet = SimulatedNodeSet.of(facts.toFacts(), SimulationContext.createForDryRun());
        SimulatedCluster.of(fleet).setAlarms(NO_SPACE);

        assertStuckOnNoSpace(apply(plan, fleet, _ -> {}));
    }

    private static ClusterFacts factsWithNoSpaceAlarm() {
        return FactEdits.editAllHosts(
                FactEdits.editAllHosts(
                        SampleFacts.external(), FactEdits.withTool("etcdctl", "etcdctl version: 3.5.16")),
                FactEdits.editLiveStatus(live -> FactEdits.copy(live, Map.of("alarms", NO_SPACE))));
    }

    private static void assertStuckOnNoSpace(RunOutcome outcome) {
        assertThat(outcome).isInstanceOfSatisfying(RunOutcome.ManualInterventionOutcome.class, stuck -> {
            assertThat(stuck.committed()).isTrue();
            assertThat(stuck.unresolvedActions().getLast().failure().summary())
                    .contains("etcd rejects writes because alarm NOSPACE a1 is active", "runbook apply make-room");
        });
    }

    private List<String> notes() {
        return journal.stream()
                .flatMap(event -> event instanceof RunEvent.ActionEnded ended
                                && ended.result() instanceof ActionResult.SuccessResult done
                        ? done.note().stream()
                        : Optional.<String>empty().stream())
                .toList();
    }

    private RunOutcome apply(Plan plan, SimulatedNodeSet fleet, Consumer<RunEvent> observer) {
        return executor(fleet, 1, observer).applyPlan(plan, MemoryFleet.CALL, List::of);
    }

    private RunExecutor executor(SimulatedNodeSet fleet, int epoch, Consumer<RunEvent> observer) {
        var time = fleet.simulation().virtualClock();
        return new RunExecutor(
                new NodeSet(fleet.asNodes()),
                journal::add,
                observer::accept,
                time,
                new RunCancellationSignal(),
                new NodeLockRequest(SamplePlans.RUN.id(), epoch, "me@here", time.instant()),
                JournalFile.replayEvents(journal),
                _ -> false,
                ConfirmationPrompter.AUTO_APPROVE);
    }
}
