package dev.runbook.etcd.cluster.availability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.Sweep;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.simulator.InjectedFaultType;
import dev.runbook.engine.runtime.simulator.SimulationContext;
import dev.runbook.engine.runtime.simulator.prove.FailureScenario;
import dev.runbook.engine.runtime.simulator.prove.FailureScenario.ProcessCrash;
import dev.runbook.engine.runtime.simulator.prove.FailureScenario.RecoveryCommand;
import dev.runbook.engine.runtime.simulator.prove.FailureScenarioExecution;
import dev.runbook.engine.runtime.simulator.prove.FaultInjection;
import dev.runbook.engine.runtime.simulator.prove.ScenarioResult;
import dev.runbook.engine.runtime.simulator.prove.ScenarioRunner;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.simulation.SimulatedCluster;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a rollback restarts a service after it has restored the files that the service read. */
@Tag("sweep")
class RollbackRestartTest {
    private static final String COPY = "- copy: {content: new, dest: /etc/settings}\n";
    private static final String RESTORE_FILE = "restore the earlier state of /etc/settings";
    private static final String FAIL = "- command: {argv: ['false'], read_only: true}\n";
    private static final String RESTART_HAPROXY = "restart haproxy.service if it was running before";
    private static final String RELOAD_UNITS = "reload the systemd unit files";
    private static final String RELOAD = "- command: {argv: [apply], undo: [apply]}\n";
    private static final String STOP_API_SERVER = "stop container.*kube-apiserver.*";

    private static final ClusterFacts STACKED = FactEdits.editAllHosts(
            SampleFacts.stacked(),
            FactEdits.replaceInManifests(
                    "- kube-apiserver\n", "- kube-apiserver\n    - --etcd-servers=https://127.0.0.1:2379\n"));

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        cp2   | restart-apiserver:                                    | stop containers kube-apiserver.*
        cp2   | restart-etcd:                                         | stop container etcd.*
        cp2   | restart-kubelet:                                      | restart kubelet.service
        cp2   | service: {name: haproxy, state: restarted}            | restart haproxy.service if it was running before
        cp2   | service: {name: containerd, state: restarted}         | restart containerd.service if it was running before
        etcd2 | {restart-etcd: {}, hosts: etcd}                       | stop etcd.service
        etcd2 | {service: {name: etcd, state: restarted}, hosts: etcd} | restart etcd.service if it was running before
        """)
    void restartsOnceAfterRestoringFile(String host, String step, String restart) throws IOException {
        var undos = rollBack(host, COPY + "- " + step + "\n" + FAIL);

        assertThat(undos).filteredOn(undo -> undo.matches(restart)).hasSize(1);
        assertThat(listActionsAfter(RESTORE_FILE, undos)).anyMatch(undo -> undo.matches(restart));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        patch-manifest: {part: kube-apiserver, flags: {v: '2'}}           | stop container kube-apiserver.*
        restart-etcd: {flags: {snapshot-count: '5000'}}                   | stop container etcd.*
        command: {argv: [restart], undo: [again], restarts: [api-server]} | run `again`
        """)
    void repeatsRestartOfStepThatHasItsOwnChange(String step, String restart) throws IOException {
        var undos = rollBack("cp2", COPY + "- " + step + "\n" + FAIL);

        assertThat(listActionsAfter(RESTORE_FILE, undos)).anyMatch(undo -> undo.matches(restart));
    }

    @Test
    void restartsEveryServiceInTheOrderOfTheRunbook() throws IOException {
        var undos = rollBack("cp2", COPY + "- restart-etcd:\n- service: {name: haproxy, state: restarted}\n" + FAIL);

        assertThat(listActionsAfter(RESTORE_FILE, undos))
                .filteredOn(undo -> undo.matches("(re)?start .*"))
                .containsExactly("start kubelet.service", RESTART_HAPROXY);
    }

    @Test
    void plansTheSameActionsForFileWhetherOrNotRestartFollows() throws IOException {
        var alone = plan(STACKED, COPY).steps().getFirst();

        var followed =
                plan(STACKED, COPY + "- restart-etcd:\n" + RELOAD).steps().getFirst();

        assertThat(followed.actionsByHost()).isEqualTo(alone.actionsByHost());
    }

    @Test
    void rollbackRunsUndoCommandBeforeRestartingKubelet() throws IOException {
        var undos = rollBack("cp2", "- command: {argv: [edit], undo: [revert]}\n- restart-kubelet:\n" + FAIL);

        assertThat(undos).containsExactly("run `revert`", RELOAD_UNITS, "restart kubelet.service");
    }

    @Test
    void reloadsRestoredUnitFileBeforeRestart() throws IOException {
        var undos = rollBack("cp2", """
            - copy: {content: new, dest: /etc/systemd/system/haproxy.service}
            - service: {name: haproxy, state: restarted}
            """ + FAIL);

        assertThat(undos).endsWith(RELOAD_UNITS, RESTART_HAPROXY);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        argv: [apply], undo: [apply]                                | run `apply`
        argv: [apply], undo: [apply], restarts: [api-server]        | run `apply`
        argv: [signal], undo: [again], restarts: [haproxy]          | run `again`
        """)
    void runsUndoCommandThatReloadsOnlyAfterRestoringFile(String command, String undo) throws IOException {
        var undos = rollBack("cp2", COPY + "- command: {" + command + "}\n" + FAIL);

        assertThat(undos).containsOnlyOnce(undo);
        assertThat(listActionsAfter(RESTORE_FILE, undos)).contains(undo);
    }

    @ParameterizedTest
    @ValueSource(strings = {"[migrate, down]", "[systemctl, reload, app]"})
    void runsOtherUndoCommandsWhileNewFileExists(String undo) throws IOException {
        var undos = rollBack("cp2", COPY + "- command: {argv: [apply], undo: " + undo + "}\n" + FAIL);

        assertThat(undos).filteredOn(each -> each.startsWith("run ")).containsExactly(undos.getFirst());
    }

    @Test
    void givesServiceItsFilesBackBeforeUndoCommandThatMayNeedIt() throws IOException {
        var undos = rollBack(
                "cp2",
                "- command: {argv: [drain], undo: [resume]}\n" + COPY + "- service: {name: haproxy, state: restarted}\n"
                        + FAIL);

        assertThat(undos).containsSubsequence(RESTORE_FILE, RESTART_HAPROXY, "run `resume`", RESTART_HAPROXY);
    }

    @Test
    void startsStoppedUnitsInReverseOrderAfterRestarts() throws IOException {
        var undos = rollBack("cp2", COPY + """
            - service: {name: web, state: stopped}
            - service: {name: cache, state: stopped}
            - service: {name: haproxy, state: restarted}
            """ + FAIL);

        assertThat(listActionsAfter(RESTORE_FILE, undos))
                .filteredOn(undo -> !undo.equals(RELOAD_UNITS))
                .endsWith(
                        RESTART_HAPROXY,
                        "return cache.service to its previous state",
                        "return web.service to its previous state");
    }

    @Test
    @Tag("slow")
    void findsNoViolationsInRollbackOfServiceStepsAndReloadCommands() throws IOException {
        var plan = plan(SampleFacts.external(), """
            - {command: {argv: [edit], undo: [revert]}, hosts: etcd}
            - {copy: {content: new, dest: /etc/settings}, hosts: etcd}
            - {command: {argv: [apply], undo: [apply]}, hosts: etcd}
            - {service: {name: etcd, state: restarted}, hosts: etcd}
            """);

        assertThat(new ScenarioRunner(2)
                        .runSelectedScenarios(plan, Sweep::select)
                        .groupFailuresByCause()
                        .keySet())
                .flatMap(ScenarioResult::trace)
                .isEmpty();
    }

    @Test
    void rollbackDoesNotRestartApiServerThatRunLeftUntouched() throws IOException {
        var undos = rollBack("cp2", COPY + FAIL + "- restart-apiserver:\n");

        assertThat(undos).contains(RESTORE_FILE).noneMatch(undo -> undo.matches("(stop|start|wait) .*"));
    }

    /** The second member cannot start with its new file, so no other member may stop until that file is restored. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void repairsMemberThatFailsToStartBeforeRestartingTheOthers(boolean isBrokenFirst) throws IOException {
        var run = execute(planBrokenMember(isBrokenFirst, "{restart-etcd: {}, hosts: etcd}"));

        assertRolledBackWithoutOutage(run);
        assertThat(listActionsAfter(RESTORE_FILE, run.nodes().node("etcd2").executedUndoActions()))
                .contains("stop etcd.service", "start etcd.service");
        assertThat(run.nodes().node("etcd1").executedUndoActions()).doesNotContain("stop etcd.service");
    }

    @Test
    void doesNotWaitForFailedServiceBeforeRestoringFile() throws IOException {
        var plan = plan(STACKED, COPY + "- patch-manifest: {part: kube-apiserver, flags: {v: '2'}}\n");
        var actions = execute(plan).nodes().node("cp2").executedActions();
        var fault = FaultInjection.duringExecution("cp2", actions.size() - 1, InjectedFaultType.FAILED_BEFORE);

        var run = new FailureScenarioExecution(plan, FailureScenario.of(fault), SimulationContext.createForDryRun())
                .run();

        assertRolledBackWithoutOutage(run);
        var undos = run.nodes().node("cp2").executedUndoActions();
        assertThat(undos.subList(0, undos.indexOf(RESTORE_FILE))).noneMatch(undo -> undo.contains("/readyz"));
        assertThat(listActionsAfter(RESTORE_FILE, undos)).anyMatch(undo -> undo.matches(STOP_API_SERVER));
        assertThat(undos.getLast()).contains("/readyz");
    }

    @Test
    @Tag("slow")
    void findsNoViolationsInRollbackOfSeveralRestarts() throws IOException {
        var plan = plan(STACKED, COPY + "- restart-etcd:\n- restart-apiserver:\n");

        assertThat(new ScenarioRunner(2)
                        .runSelectedScenarios(plan, Sweep::select)
                        .groupFailuresByCause()
                        .keySet())
                .flatMap(ScenarioResult::trace)
                .isEmpty();
    }

    /** Runs steps that fail, and returns the undo actions of the host. */
    @ParameterizedTest
    @ValueSource(
            strings = {"{restart-etcd: {}, hosts: etcd}", "{service: {name: etcd, state: restarted}, hosts: etcd}"})
    void repairsFailedMemberFirstInResumedRollback(String restart) throws IOException {
        var plan = planBrokenMember(true, restart);
        var records = execute(plan).records();
        int start = (int) records.stream()
                .takeWhile(event -> !(event instanceof RunEvent.RollbackBegan))
                .count();
        assertThat(start).isLessThan(records.size());

        for (int count = start; count < records.size(); count++) {
            for (boolean isJournalLost : List.of(false, true)) {
                var crash = new ProcessCrash(count, true, RecoveryCommand.RESUME, isJournalLost);
                var run = new FailureScenarioExecution(
                                plan, FailureScenario.of(crash), SimulationContext.createForDryRun())
                        .run();

                assertThat(run).as("%s", crash).satisfies(RollbackRestartTest::assertRolledBackWithoutOutage);
            }
        }
    }

    private Plan planBrokenMember(boolean isBrokenFirst, String restart) throws IOException {
        var harmless = "- {copy: {content: new, dest: /etc/settings}, hosts: 'etcd:!etcd3'}\n";
        var breaking = """
            - hosts: etcd3
              copy:
                dest: /etc/default/etcd
                content: |
                  ETCD_DATA_DIR=/var/lib/etcd/default
                  ETCD_INITIAL_CLUSTER=a=https://a:2380
                  ETCD_DISCOVERY=https://discovery.example
            """;
        var changes = isBrokenFirst ? breaking + harmless : harmless + breaking;
        return plan(SampleFacts.external(), changes + "- " + restart + "\n");
    }

    private List<String> rollBack(String host, String steps) throws IOException {
        var run = execute(plan(host.startsWith("etcd") ? SampleFacts.external() : STACKED, steps));
        assertRolledBackWithoutOutage(run);
        assertThat(run.outcomes().getFirst().toString()).contains("`false` exited");
        return run.nodes().node(host).executedUndoActions();
    }

    private static void assertRolledBackWithoutOutage(FailureScenarioExecution run) {
        assertThat(run.outcomes()).singleElement().isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(run.captureState()).isEqualTo(run.initialState());
        assertThat(SimulatedCluster.of(run.nodes()).availabilityTracker().availabilityLosses())
                .isEmpty();
    }

    private static List<String> listActionsAfter(String action, List<String> actions) {
        assertThat(actions).contains(action);
        return actions.subList(actions.indexOf(action) + 1, actions.size());
    }

    private static FailureScenarioExecution execute(Plan plan) {
        return new FailureScenarioExecution(plan, FailureScenario.FAULT_FREE, SimulationContext.createForDryRun())
                .run();
    }

    private Plan plan(ClusterFacts facts, String steps) throws IOException {
        return SamplePlans.requirePlan(new SamplePlans(directory, facts).planSteps(steps));
    }
}
