package dev.runbook.etcd.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.Repository;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.StopAfterStep;
import dev.runbook.engine.controller.caller.ProgressTracker;
import dev.runbook.engine.controller.caller.RecoveryListener;
import dev.runbook.engine.controller.caller.RunListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.hosts.DefaultHostConnector;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.controller.takeover.RecoveryRequest;
import dev.runbook.engine.controller.takeover.TakeoverResult;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.runtime.execute.PendingRollbackHostFinder;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.simulator.InjectedFaultType;
import dev.runbook.engine.runtime.simulator.SimulatedNode;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.components.UnreleasedHolds;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.operations.restore.EtcdRevertMethod;
import dev.runbook.etcd.operations.restore.RestoreReversal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Applies shipped runbooks to one simulated cluster, and checks what the engine offers after a failure. */
@Tag("slow")
class EtcdRecoveryTest implements RecoveryListener {
    @TempDir
    private Path directory;

    private final StringBuilder output = new StringBuilder();
    private final Map<String, Node> nodes = new HashMap<>();
    private Path inventory = Repository.ROOT.resolve("inventory/simulated.yml");
    private Engine engine;

    @BeforeEach
    void createEngine() {
        engine = new Engine(RunStore.forDirectory(directory.resolve("state")), this::open, Clock.systemUTC());
    }

    private NodeSet open(List<InventoryHost> hosts) throws UsageException {
        if (nodes.isEmpty()) {
            nodes.putAll(
                    DefaultHostConnector.withDefaults(directory).open(hosts).nodes());
        }
        var opened = new LinkedHashMap<String, Node>();
        hosts.forEach(host -> opened.put(host.name(), Objects.requireNonNull(nodes.get(host.name()))));
        return new NodeSet(opened);
    }

    @Override
    public void onProblems(List<Problem> problems) {
        problems.forEach(problem -> onNotice(problem.summary() + "; " + problem.next()));
    }

    @Override
    public void onNotice(String text) {
        output.append(text).append('\n');
    }

    @Override
    public boolean confirm(String question) {
        return true;
    }

    private RunbookLoadRequest createRequest(String runbook, String... values) {
        return new RunbookLoadRequest(
                Repository.ROOT.resolve("runbooks/" + runbook + ".yml"),
                List.of(inventory),
                Stream.of(values)
                        .map(value -> new RunbookLoadRequest.InputArgument(value, "-e"))
                        .toList(),
                Optional.empty(),
                Set.of(),
                new InvocationEnvironment(directory, directory, "operator"));
    }

    private PlanResult.PreparedPlan plan(String runbook, String... values) throws UsageException {
        if (!(engine.plan(createRequest(runbook, values), this) instanceof PlanResult.PreparedPlan plan)) {
            throw new AssertionError("the runbook was rejected: " + output);
        }
        return plan;
    }

    private PreviousRun apply(PlanResult.PreparedPlan plan) throws Exception {
        var result = engine.apply(plan, _ -> {});
        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        return engine.findRun(result.run());
    }

    private PlanResult.PreparedPlan planRestore() throws Exception {
        apply(plan("backup", "to=" + directory.resolve("backup.db")));
        return plan("restore", "snapshot=backup.db");
    }

    private void useClusterWithoutKubernetes() throws IOException {
        inventory = Files.writeString(directory.resolve("inventory.yml"), """
            kube_control_plane:
            etcd:
              vars: {ansible_connection: simulated}
              hosts:
                cp1: {ansible_host: 192.0.2.11}
                cp2: {ansible_host: 192.0.2.12}
                cp3: {ansible_host: 192.0.2.13}
            """);
    }

    private String applyUntil(String type, PlanResult.PreparedPlan plan) throws Exception {
        var last = plan.plan().steps().stream()
                .filter(step -> step.type().equals(type))
                .findFirst()
                .orElseThrow();
        return engine.apply(plan, new StopAfterStep(last.index())).run();
    }

    private TakeoverResult takeOverWithoutCp3(PlanResult.PreparedPlan plan) throws Exception {
        ((SimulatedNode) plan.fleet().node("cp3")).setReachable(false);
        var other = createOtherEngine();
        return other.takeOver(
                new RecoveryRequest(
                        RecoveryRequest.Purpose.REVERT,
                        plan.plan().run().id(),
                        createRequest("restore"),
                        Secrets.NONE,
                        Optional.of("cp1"),
                        Optional.empty(),
                        false,
                        List.of()),
                this);
    }

    @Test
    void reportsHostThatBecameUnreachableAfterPlanning() throws Exception {
        var plan = plan("backup", "to=" + directory.resolve("backup.db"));

        var result = engine.apply(plan, new RunListener() {
            @Override
            public void accept(RunEvent event) {}

            @Override
            public ProgressTracker onDriftCheckStarted(Set<String> hosts) {
                ((SimulatedNode) plan.fleet().node("cp2")).setReachable(false);
                return ProgressTracker.NONE;
            }
        });

        assertThat(((RunOutcome.NotStartedOutcome) result.outcome()).reasons())
                .extracting(RunOutcome.UnresolvedAction::host)
                .containsExactly("cp2");
    }

    @Test
    void namesDataOfAbandonedRestoreWhenLaterRestoreIsReverted() throws Exception {
        useClusterWithoutKubernetes();
        var plan = planRestore();
        var first = applyUntil("verify", plan);
        assertThat(engine.unlock(engine.planUnlock(plan.fleet()), true)).isEmpty();
        var second = apply(plan("restore", "snapshot=backup.db"));

        assertThat(engine.planRevert(second, createRequest("restore"), this)).isPresent();
        assertThat(output).contains("abandoned run " + first, "runbook apply salvage", "runbook-" + first + "/old");
    }

    @Test
    void namesAlternativesAndLocksNothingIfOnlyUnreachableHostCanConfirmCommit() throws Exception {
        useClusterWithoutKubernetes();
        var plan = planRestore();
        // The record of the new cluster, which follows the commit, would confirm it.
        var run = applyUntil("commit", plan);

        assertThat(takeOverWithoutCp3(plan)).isEqualTo(new TakeoverResult.RefusedTakeover());
        assertThat(output).contains("runbook revert " + run + " --unreachable cp3", "--unreachable cp3 -e snapshot=");
        assertThat(engine.planUnlock(plan.fleet()).locks()).isEmpty();
    }

    @Test
    void takesOverFinishedRestoreWithoutUnreachableHost() throws Exception {
        var plan = planRestore();
        apply(plan);

        assertThatThrownBy(() -> takeOverWithoutCp3(plan)).hasMessageContaining("--trust-plan");
        assertThat(output).contains("--unreachable cp3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"restore", "restore-lost-quorum"})
    void resumesAndRevertsRestoreOfOnlyHostFromAnotherMachine(String runbook) throws Exception {
        inventory = Files.writeString(directory.resolve("inventory.yml"), """
            kube_control_plane:
            etcd: {hosts: {cp1: {ansible_host: 192.0.2.11, ansible_connection: simulated}}}
            """);
        apply(plan("backup", "to=" + directory.resolve("backup.db")));
        var plan = plan(runbook, "snapshot=backup.db", "allow=no-safety-snapshot");
        var run = applyUntil("stop-etcd", plan);
        engine = createOtherEngine();
        var request = new RecoveryRequest(
                RecoveryRequest.Purpose.RESUME,
                run,
                createRequest(runbook),
                Secrets.NONE,
                Optional.of("cp1"),
                Optional.empty(),
                false,
                List.of());

        var taken = ((TakeoverResult.AvailableRun) engine.takeOver(request, this)).run();
        assertThat(taken.startEvent().call().inputs()).isEmpty();
        assertThat(engine.resume(taken, plan.fleet(), List.of(), _ -> {}).outcome())
                .isInstanceOf(RunOutcome.SuccessOutcome.class);

        assertThatThrownBy(() -> engine.planRevert(engine.findRun(run), createRequest(runbook), this))
                .hasMessageContaining("Repeat this command with -e allow=A,B. ");
        var revert =
                engine.planRevert(engine.findRun(run), createRequest(runbook, "allow=", "snapshot=backup.db"), this);
        var restore = (EtcdRevertMethod.SnapshotRestore) revert.orElseThrow().method();
        var second = (PlanResult.PreparedPlan) engine.plan(restore.request(), this);
        restore.reversal().requireRestoresSnapshot(second);
        apply(second);
    }

    @Test
    void revertInheritsNoLossThatTheRunbookAccepts() throws Exception {
        var file = Files.writeString(
                directory.resolve("accepting.yml"), """
            hosts: etcd
            inputs: {snapshot: path}
            steps:
              - include: '%s'
                with: {snapshot: '{{ inputs.snapshot }}', allow: [pod-runs-twice, database-deleted]}
            """.formatted(Repository.ROOT.resolve("runbooks/restore.yml")));
        var name =
                Repository.ROOT.resolve("runbooks").relativize(file).toString().replace(".yml", "");
        apply(plan("backup", "to=" + directory.resolve("backup.db")));
        var plan = plan(name, "snapshot=backup.db");
        apply(plan);
        var run = plan.plan().run().id();

        for (var code : List.of("pod-runs-twice", "database-deleted")) {
            var warnings = List.of(
                    Problem.onCommandLine(code, "data would be lost", "").asWarning());
            assertThatThrownBy(() -> prepareReversal(run).requireOwnAcceptance(warnings))
                    .hasMessageContaining("-e allow=" + code);
            prepareReversal(run, "allow=" + code).requireOwnAcceptance(warnings);
        }
    }

    private RestoreReversal prepareReversal(String run, String... values) throws Exception {
        var revert = engine.planRevert(engine.findRun(run), createRequest("restore", values), this);
        return ((EtcdRevertMethod.SnapshotRestore) revert.orElseThrow().method()).reversal();
    }

    @Test
    void rollsBackRestoreOnHostThatWasDownDuringTakeover() throws Exception {
        var plan = planRestore();
        var run = applyUntil("start-etcd", plan);
        var other = createOtherEngine();
        var down = (SimulatedNode) plan.fleet().node("cp3");

        down.setReachable(false);
        assertThat(rollBack(other, plan.fleet(), run, Optional.of("cp1")))
                .isInstanceOfSatisfying(
                        RunOutcome.ManualInterventionOutcome.class,
                        stuck -> assertThat(stuck.unresolvedActions())
                                .extracting(RunOutcome.UnresolvedAction::host)
                                .containsExactly("cp3"));
        down.setReachable(true);

        assertThat(rollBack(other, plan.fleet(), run, Optional.empty()))
                .isInstanceOf(RunOutcome.RolledBackOutcome.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stop-apiserver", "stop-etcd", "start-etcd"})
    void finishesRollbackOfOnlySurvivorWhenOtherHostsReturn(String lastStep) throws Exception {
        var plan = planRestore();
        var run = loseMajorityAndRollBack(plan, lastStep);

        setReachable(true, "cp2", "cp3");

        assertThat(rollBack(createOtherEngine(), plan.fleet(), run, Optional.of("cp1")))
                .isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(nodes.keySet())
                .allSatisfy(host -> assertThat(listContainers(host)).contains("etcd", "kube-apiserver"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"stop-etcd", "start-etcd"})
    void leavesOnlySurvivorReadyForAnotherRestore(String lastStep) throws Exception {
        var run = loseMajorityAndRollBack(planRestore(), lastStep);
        assertThat(PendingRollbackHostFinder.findHostsWithChanges(
                        engine.findRun(run).state()))
                .containsOnly("cp2", "cp3");

        var request = createRequest("restore", "snapshot=backup.db", "allow=no-safety-snapshot")
                .withUnreachableHosts(Optional.of("cp2,cp3"));
        var second = engine.plan(request, this);
        assertThat(second).as("%s", output).isInstanceOf(PlanResult.PreparedPlan.class);
        apply((PlanResult.PreparedPlan) second);
    }

    private String loseMajorityAndRollBack(PlanResult.PreparedPlan plan, String lastStep) throws Exception {
        var run = applyUntil(lastStep, plan);
        setReachable(false, "cp2", "cp3");
        var stuck = (RunOutcome.ManualInterventionOutcome) rollBack(engine, plan.fleet(), run, Optional.empty());
        assertThat(stuck.unresolvedActions())
                .extracting(RunOutcome.UnresolvedAction::host)
                .containsOnly("cp2", "cp3");
        if (lastStep.equals("start-etcd")) {
            assertThat(listContainers("cp1"))
                    .as("containers while the restored members may have quorum")
                    .isEmpty();
        }
        return run;
    }

    /** Passing the snapshot of the original run again would repeat the restore instead of reverting it. */
    @Test
    void doesNotAskForOverriddenSnapshotInRevertFromAnotherMachine() throws Exception {
        useClusterWithoutKubernetes();
        var shipped = Repository.ROOT.resolve("runbooks");
        Files.writeString(directory.resolve("own.yml"), """
            hosts: etcd
            inputs:
              snapshot: {type: path, default: nightly.db}
              reason: {type: string, default: drill}
            steps:
              - include: %s/restore.yml
                with: {snapshot: '{{ inputs.snapshot }}'}
            """.formatted(directory.relativize(shipped)));
        var runbook = shipped.relativize(directory.resolve("own")).toString();
        apply(plan("backup", "to=" + directory.resolve("backup.db")));
        var run = apply(plan(runbook, "snapshot=backup.db", "reason=outage")).runId();
        engine = createOtherEngine();
        var request = new RecoveryRequest(
                RecoveryRequest.Purpose.RESUME,
                run,
                createRequest(runbook),
                Secrets.NONE,
                Optional.of("cp1"),
                Optional.empty(),
                false,
                List.of());

        var taken = ((TakeoverResult.AvailableRun) engine.takeOver(request, this)).run();

        assertThatThrownBy(() -> engine.planRevert(taken, createRequest(runbook), this))
                .hasMessageContaining("Repeat this command with -e reason=STRING. ");
    }

    /** Fails the move of a manifest back into the manifest directory. */
    @ParameterizedTest
    @CsvSource({
        "cp2, kube-apiserver, kube-apiserver kube-controller-manager kube-scheduler kubelet",
        "cp1 cp2 cp3, kube-controller-manager, kube-controller-manager"
    })
    void revertsAndClosesRunThatFailedAfterCommit(String hosts, String component, String expected) throws Exception {
        var plan = planRestore();
        var run = engine.findRun(engine.apply(plan, failStartOf(component, List.of(hosts.split(" "))))
                .run());

        var held = UnreleasedHolds.findInJournal(run.state());
        assertThat(held).containsOnlyKeys(expected.split(" "));
        assertThat(held.values()).allMatch(Set.of(hosts.split(" "))::equals);
        assertThat(UnreleasedHolds.findOnHost(plan.fleet().node("cp2")).get(run.runId()))
                .containsExactlyInAnyOrder(expected.replace(" kubelet", "").split(" "));

        // The lease of a simulated API server does not expire.
        var method = engine.planRevert(run, createRequest("restore", "allow=api-server-not-in-inventory"), this)
                .orElseThrow()
                .method();
        var second = engine.plan(((EtcdRevertMethod.SnapshotRestore) method).request(), this);
        assertThat(second).as("%s: %s", held, output).isInstanceOf(PlanResult.PreparedPlan.class);
        var revert = apply((PlanResult.PreparedPlan) second);
        assertThat(engine.resume(run, plan.fleet(), List.of(), _ -> {}).outcome())
                .isEqualTo(new RunOutcome.SuccessOutcome());

        assertThat(engine.store().findOverwritingRun(run.runId())).contains(revert.runId());
        for (var host : nodes.keySet()) {
            assertThat(listContainers(host)).containsAll(ControlPlaneComponent.ALL);
            assertThat(UnreleasedHolds.findOnHost(plan.fleet().node(host))).isEmpty();
        }
    }

    private RunListener failStartOf(String component, List<String> hosts) {
        return event -> {
            if (event instanceof RunEvent.StepIntended step && step.type().equals("start-apiserver")) {
                for (var host : hosts) {
                    var node = (SimulatedNode) Objects.requireNonNull(nodes.get(host));
                    int offset = (int) step.actions().getOrDefault(host, List.of()).stream()
                            .filter(action -> action.direction().appliesToNormalRun())
                            .takeWhile(action ->
                                    action.streamAffectedPaths().noneMatch(path -> path.endsWith(component + ".yaml")))
                            .count();
                    node.faultInjector()
                            .injectFaultAt(node.executedActions().size() + offset, InjectedFaultType.FAILED_BEFORE);
                }
            } else if (event instanceof RunEvent.RunEnded) {
                nodes.values()
                        .forEach(node -> ((SimulatedNode) node).faultInjector().clearFaults());
            }
        };
    }

    @Test
    void ignoresComponentsOfRemovedMember() throws Exception {
        var plan = plan("remove-member", "member=cp3");
        apply(plan);

        assertThat(UnreleasedHolds.findOnHost(plan.fleet().node("cp3"))).isEmpty();
    }

    private Engine createOtherEngine() {
        return new Engine(RunStore.forDirectory(directory.resolve("other")), this::open, engine.clock());
    }

    private void setReachable(boolean isReachable, String... hosts) {
        for (var host : hosts) {
            ((SimulatedNode) Objects.requireNonNull(nodes.get(host))).setReachable(isReachable);
        }
    }

    private List<String> listContainers(String host) {
        return List.copyOf(SimulatedControlPlane.of((SimulatedNode) Objects.requireNonNull(nodes.get(host)))
                .runningContainerNames());
    }

    private RunOutcome rollBack(Engine other, NodeSet fleet, String run, Optional<String> host) throws Exception {
        var inventories = createRequest("restore");
        var request = new RecoveryRequest(
                RecoveryRequest.Purpose.ROLLBACK,
                run,
                inventories,
                Secrets.NONE,
                host,
                Optional.empty(),
                false,
                List.of());
        var taken = ((TakeoverResult.AvailableRun) other.takeOver(request, this)).run();
        return other.rollBack(taken, fleet, List.of(), _ -> {}).outcome();
    }

    @Test
    void treatsManifestsOfRemovedMemberAsOnlyCopy() throws Exception {
        assertThat(apply(plan("remove-member", "member=cp3")).holdsOnlyCopy()).isTrue();
    }
}
