package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.runtime.execute.ServiceHolds;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunJournal;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.simulator.SimulatedNode;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.components.ServiceHold;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.simulation.SimulatedEtcdMember;
import dev.runbook.etcd.cluster.testing.MemoryFleet;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The controller dies during a restore, somebody starts the control plane by hand, and a client writes. */
class ManualStartTest {
    private static final String WRITES_NOTE = "may have accepted writes. That data is retained in ";
    private static final String DROP_IN_DIRECTORY = "/etc/systemd/system/etcd.service.d";

    @TempDir
    private Path directory;

    private final List<RunEvent> events = new ArrayList<>();

    /** The manual start itself breaks rules of a restore, for example by starting API servers before the commit. */
    private final List<String> violationsByHand = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"EXTERNAL", "EXTERNAL_WITH_WAL_APART", "STACKED", "STACKED_WITH_THE_KUBELET_KEPT"})
    void rollbackStopsRestoredMembersAndRetainsTheirWrites(RestoreScenario scenario) throws IOException {
        var fleet = new MemoryFleet(scenario.facts());
        var before = fleet.view();
        dieAndStartByHand(scenario, fleet, "switch-data");
        assertThat(describeNewWrites(fleet, true))
                .singleElement()
                .asString()
                .contains("has run on the restored data on ", "takes those writes out of the cluster");

        var outcome = fleet.rollBack(JournalFile.replayEvents(events), events::add, 2);

        assertThat(fleet.simulation.invariantViolations()).containsExactlyElementsOf(violationsByHand);
        assertThat(fleet.view()).isEqualTo(before);
        assertThat(outcome).isInstanceOfSatisfying(RunOutcome.RolledBackOutcome.class, rolledBack -> {
            var notes = rolledBack.remainingChanges().stream().filter(note -> note.contains(WRITES_NOTE));
            var note = assertThat(notes).singleElement().actual();
            var path = note.substring(note.indexOf(WRITES_NOTE) + WRITES_NOTE.length());
            assertThat(note.substring(0, note.indexOf(':')).split(", "))
                    .hasSize(3)
                    .allSatisfy(host -> {
                        var retained = fleet.node(host)
                                .fileSystem()
                                .findContent(path + "/member")
                                .orElseThrow();
                        assertThat(fleet.cluster.hasTakenWrites(SimulatedEtcdMember.of(retained)))
                                .isTrue();
                    });
        });
    }

    @ParameterizedTest
    @CsvSource({
        "EXTERNAL, switch-data, stay in the cluster",
        "STACKED, switch-data, stay in the cluster",
        "EXTERNAL, patch-manifest, retains the old data in /var/lib/etcd/default.runbook-",
        "STACKED_WITH_THE_KUBELET_KEPT, patch-manifest, retains the old data in /var/lib/etcd.runbook-"
    })
    void resumeAfterTakeoverStopsMembersAndSaysWhereWritesGo(RestoreScenario scenario, String step, String warning)
            throws IOException {
        var fleet = new MemoryFleet(scenario.facts());
        dieAndStartByHand(scenario, fleet, step);
        assertThat(describeNewWrites(fleet, false)).singleElement().asString().contains(warning);

        var taken = (RunOwnershipTransfer.TakeoverResult.SuccessfulTakeover)
                fleet.takeOver(fleet.nodes.firstEntry().getKey());
        var outcome = fleet.executor(_ -> {}, taken.claim(), JournalFile.replayEvents(taken.events()))
                .resume(List.of());

        assertThat(outcome).isEqualTo(new RunOutcome.SuccessOutcome());
        assertThat(fleet.simulation.invariantViolations()).containsExactlyElementsOf(violationsByHand);
    }

    @ParameterizedTest
    @CsvSource({"EXTERNAL", "STACKED"})
    void rollbackBeforeSwitchKeepsWritesInCluster(RestoreScenario scenario) throws IOException {
        var fleet = new MemoryFleet(scenario.facts());
        var before = fleet.view();
        dieAndStartByHand(scenario, fleet, "patch-manifest");
        assertThat(describeNewWrites(fleet, true)).isEmpty();

        assertThat(fleet.rollBack(JournalFile.replayEvents(events), events::add, 2))
                .isInstanceOf(RunOutcome.RolledBackOutcome.class);

        assertThat(fleet.simulation.invariantViolations()).containsExactlyElementsOf(violationsByHand);
        assertThat(fleet.view()).isEqualTo(before);
        assertThat(fleet.cluster.members().values()).hasSize(3).allMatch(fleet.cluster::hasTakenWrites);
    }

    @Test
    void rollsBackAfterSomebodyHasRemovedDropInDirectory() throws IOException {
        var fleet = new MemoryFleet(RestoreScenario.EXTERNAL.facts());
        var before = fleet.view();
        dieAfter(RestoreScenario.EXTERNAL.plan(directory), fleet, "start-etcd");
        fleet.nodes.values().forEach(node -> node.fileSystem().removeAll(List.of(DROP_IN_DIRECTORY)));

        assertThat(fleet.rollBack(JournalFile.replayEvents(events), events::add, 2))
                .isInstanceOf(RunOutcome.RolledBackOutcome.class);

        assertThat(fleet.simulation.invariantViolations()).isEmpty();
        assertThat(fleet.view()).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({"EXTERNAL, /etc/runbook-%s/etcd.service.held", "STACKED, /etc/kubernetes/runbook-%s/README"})
    void holdNamesCommandsThatNeedNoLocalJournal(RestoreScenario scenario, String path) throws IOException {
        var fleet = new MemoryFleet(scenario.facts());
        dieAfter(scenario.plan(directory), fleet, "stop-etcd");
        var run = SamplePlans.RUN.id();
        var host = fleet.nodes.firstEntry().getKey();

        assertThat(fleet.node(host).readFile(path.replace("%s", run)).orElseThrow())
                .contains(
                        "runbook resume " + run + " --from-node " + host + " -i INVENTORY",
                        "runbook rollback " + run + " --from-node " + host + " -i INVENTORY");
    }

    private void dieAfter(Plan plan, MemoryFleet fleet, String type) {
        RunJournal journal = event -> {
            events.add(event);
            if (event instanceof RunEvent.StepEnded ended
                    && plan.steps().get(ended.step()).type().equals(type)) {
                throw new AssertionError("killed");
            }
        };
        assertThatThrownBy(() -> fleet.apply(plan, journal, _ -> {})).hasMessage("killed");
    }

    private void dieAndStartByHand(RestoreScenario scenario, MemoryFleet fleet, String type) throws IOException {
        var plan = scenario.plan(directory);
        dieAfter(plan, fleet, type);
        fleet.nodes.forEach((host, node) -> {
            for (var step : plan.steps()) {
                for (var action : step.actionsOn(host)) {
                    if (action instanceof ServiceHold hold) {
                        release(node, hold.service());
                    }
                }
            }
        });
        assertThat(fleet.cluster.putKey("orders", "acknowledged")).isTrue();
        violationsByHand.addAll(fleet.simulation.invariantViolations());
    }

    private static void release(SimulatedNode node, ServiceHold.Service service) {
        switch (service) {
            case ServiceHold.HeldUnit unit -> {
                node.removeFile(unit.marker());
                node.serviceManager().start(unit.unit());
            }
            case ServiceHold.HeldPods held -> {
                held.pods().forEach(pod -> node.fileSystem().move(pod.movedManifest(), pod.manifest()));
                SimulatedControlPlane.of(node).restartKubelet();
            }
        }
    }

    private List<String> describeNewWrites(MemoryFleet fleet, boolean isRollback) {
        var nodes = new NodeSet(new LinkedHashMap<String, Node>(fleet.nodes));
        var clock = Clock.fixed(SampleFacts.NOW, ZoneOffset.UTC);
        var inspection =
                ServiceHolds.inspect(nodes, SamplePlans.RUN.id(), JournalFile.replayEvents(events), isRollback, clock);
        assertThat(inspection.findings())
                .hasSameSizeAs(fleet.nodes)
                .allSatisfy((_, found) -> assertThat(found).anyMatch(line -> line.endsWith(" is running")));
        return new NewWritesFinder(inspection, nodes).describe();
    }
}
