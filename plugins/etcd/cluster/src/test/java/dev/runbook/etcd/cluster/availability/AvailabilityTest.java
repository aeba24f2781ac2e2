package dev.runbook.etcd.cluster.availability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.facts.InspectedPath;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.plan.HostPlan;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.etcd.cluster.containers.StopContainers;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.HostFactsFingerprint;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.model.DowntimeCodes;
import dev.runbook.etcd.cluster.planning.LeastDisruptiveHostSelector;
import dev.runbook.etcd.cluster.probes.MemberStateProbe;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that plans restart members and API servers one at a time, and that undeclared outages are rejected. */
class AvailabilityTest {
    private static final String PATCH_ETCD = "- patch-manifest: {flags: {snapshot-count: \"5000\"}}\n";
    private static final String PATCH_API = "- patch-manifest: {part: kube-apiserver, flags: {v: \"2\"}}\n";
    private static final String RESTART_UNIT = "- {service: {name: etcd, state: restarted}, hosts: etcd}\n";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                PATCH_ETCD,
                PATCH_API,
                "- patch-manifest: {host_paths: {etcd-data: /mnt/etcd}}",
                "- copy: {content: x, dest: /etc/kubernetes/manifests/etcd.yaml}",
                "- copy: {src: inventory.yml, dest: /etc/kubernetes//pki/../manifests/kube-apiserver.yaml}",
                "- lineinfile: {line: '# note', path: /etc/kubernetes/manifests/etcd.yaml}",
                "- copy: {src: /backup/etcd.yaml, dest: /etc/kubernetes/manifests/etcd.yaml, remote_src: true}",
                "- copy: {src: /backup/, dest: /etc/kubernetes/manifests, remote_src: true}",
                "- service: {name: containerd, state: restarted}",
                "- command: {argv: [restart-it], undo: [restart-it], restarts: [api-server]}"
            })
    void restartsOneHostAtATimeWithTheLeaderLast(String step) throws IOException {
        var plan = plan(SampleFacts.stacked(), step);

        assertThat(actingHosts(plan)).containsExactly(List.of("cp2"), List.of("cp3"), List.of("cp1"));
        assertThat(plan.warnings()).isEmpty();
        for (var part : plan.steps()) {
            var actions = part.hosts().values().stream()
                    .flatMap(host -> host.actions().stream())
                    .toList();
            assertThat(actions.getLast()).matches(AvailabilityTest::isHealthCheck);
            assertThat(actions).anyMatch(action -> action.direction().appliesToRollback() && isHealthCheck(action));
        }
    }

    @Test
    void restartsEtcdUnitsOneAtATime() throws IOException {
        assertThat(actingHosts(plan(SampleFacts.external(), RESTART_UNIT)))
                .containsExactly(List.of("etcd2"), List.of("etcd3"), List.of("etcd1"));
    }

    @Test
    void restartsOneHostAtATimeEvenWithFreeExecutionStrategy() throws IOException {
        var runbook = Files.writeString(directory.resolve("free.yml"), """
            name: Free
            hosts: all
            strategy: free
            steps:
              - copy: {content: x, dest: /etc/motd}
              - copy: {content: x, dest: /etc/kubernetes/manifests/etcd.yaml}
              - copy: {content: x, dest: /etc/issue}
            """);

        var plan = SamplePlans.requirePlan(new SamplePlans(directory, SampleFacts.stacked()).plan(runbook));

        assertThat(plan.steps()).hasSize(5).allMatch(step -> step.barrier().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "- patch-manifest: {part: kube-scheduler, flags: {v: \"2\"}}",
                "- copy: {content: x, dest: /etc/kubernetes/audit.yaml}",
                "- service: {name: kubelet, state: restarted}"
            })
    void changesAllHostsAtOnceIfNoMemberOrApiServerRestarts(String step) throws IOException {
        assertThat(actingHosts(plan(SampleFacts.stacked(), step))).containsExactly(List.of("cp1", "cp2", "cp3"));
    }

    @Test
    void doesNotRestartPodWhenManifestIsUnchanged() throws IOException {
        var manifest = SampleFacts.stacked().of("cp1").manifest("etcd").orElseThrow();
        Files.writeString(directory.resolve("etcd.yaml"), manifest.text());

        var parent = new PathState.Directory(new PathAttributes("0755", 0, 0));
        var parents = Stream.of("/etc", "/etc/kubernetes", "/etc/kubernetes/manifests")
                .map(path ->
                        new InspectedPath("cp1", path, parent, Optional.empty(), Optional.empty(), Optional.empty()))
                .toList();
        var facts = SampleFacts.stacked();

        var plan = plan(
                facts.withOnDemandFacts(facts.forSteps().withPaths(parents)),
                "- {copy: {src: etcd.yaml, dest: " + manifest.path() + ", mode: \"0600\"}, hosts: cp1}");

        assertThat(plan.hasChanges()).isFalse();
    }

    @Test
    void stopsApiServerBeforeStoppingItsOnlyEtcdMember() throws IOException {
        var facts = FactEdits.editAllHosts(
                SampleFacts.stacked(),
                FactEdits.replaceInManifests(
                        "- kube-apiserver\n", "- kube-apiserver\n    - --etcd-servers=https://127.0.0.1:2379\n"));

        var actions = plan(facts, PATCH_ETCD).steps().getFirst().actionsOn("cp2");

        assertThat(actions.stream().filter(action -> action.direction().appliesToNormalRun()))
                .filteredOn(StopContainers.class::isInstance)
                .flatMap(stop -> ((StopContainers) stop).containers())
                .containsExactly("kube-apiserver", "etcd");
        assertThat(actions.getLast().describe()).contains("/readyz");
    }

    @Test
    void rejectsRestartWhileOneOfThreeMembersIsDown() throws IOException {
        var problem = expectSingleProblem(
                FactEdits.editHost(SampleFacts.stacked(), "cp3", FactEdits.withUnreachableMember()), PATCH_ETCD);

        assertThat(problem.code()).isEqualTo("quorum-would-be-lost");
        assertThat(problem.summary()).contains("on cp2", "1 of 3 voting members", "not known to be healthy: cp3");
    }

    @Test
    void allowsRestartWhileOneOfFiveMembersIsDown() throws IOException {
        var plan =
                plan(FactEdits.editHost(SampleFacts.stacked(5), "cp3", FactEdits.withUnreachableMember()), PATCH_ETCD);

        assertThat(plan.steps()).hasSize(5);
    }

    @Test
    void allowsChangeThatTargetsOnlyTheStoppedMember() throws IOException {
        var plan = plan(
                FactEdits.editHost(SampleFacts.stacked(), "cp3", FactEdits.withUnreachableMember()),
                PATCH_ETCD + "  when: inventory_hostname == 'cp3'");

        assertThat(actingHosts(plan)).containsExactly(List.of("cp3"));
    }

    @Test
    void repairsAllMembersAtOnceIfNoneIsRunning() throws IOException {
        var plan = plan(FactEdits.editAllHosts(SampleFacts.stacked(), FactEdits.withUnreachableMember()), PATCH_ETCD);

        assertThat(actingHosts(plan)).containsExactly(List.of("cp1", "cp2", "cp3"));
    }

    @Test
    void doesNotAssumeRunningMemberIsDownWhenQueryFails() throws IOException {
        var facts = FactEdits.editAllHosts(
                SampleFacts.stacked(),
                FactEdits.withUnreachableMember("permission denied", MemberUnreachableReason.DENIED));

        assertThat(expectSingleProblem(facts, PATCH_ETCD).code()).isEqualTo("quorum-would-be-lost");
    }

    @Test
    void doesNotCountExcludedMembersTowardQuorum() throws IOException {
        var all = SampleFacts.stacked();
        var limited = new ClusterFacts(new LinkedHashMap<>(Map.of("cp1", all.of("cp1"))), all.groups());

        assertThat(expectSingleProblem(limited, PATCH_ETCD).next()).contains("--limit");
        // The API server leases in etcd show that the other API servers are running.
        assertThat(plan(limited, PATCH_API).warnings()).isEmpty();
    }

    @Test
    void refusesToRestartLastRunningApiServer() throws IOException {
        var facts = FactEdits.editHost(
                SampleFacts.external(), "cp9", host -> FactEdits.copy(host, Map.of("containers", List.of())));

        assertThat(expectSingleProblem(facts, PATCH_API + "  hosts: kube_control_plane\n")
                        .code())
                .isEqualTo("api-would-be-lost");
    }

    @Test
    void allowsStoppingOnlyMinorityOfMembers() throws IOException {
        var stop = "- {service: {name: etcd, state: stopped}, hosts: etcd, when: \"%s\"}";

        assertThat(expectSingleProblem(SampleFacts.external(), stop.formatted("inventory_hostname != 'etcd1'"))
                        .code())
                .isEqualTo("quorum-would-be-lost");
        assertThat(actingHosts(plan(SampleFacts.external(), stop.formatted("inventory_hostname == 'etcd1'"))))
                .containsExactly(List.of("etcd1"));
    }

    @Test
    void refusesToStopContainerRuntimeOnAllHosts() throws IOException {
        assertThat(expectSingleProblem(SampleFacts.stacked(), "- service: {name: containerd, state: stopped}")
                        .code())
                .isEqualTo("quorum-would-be-lost");
    }

    @Test
    void treatsMemberStoppedByEarlierStepAsDownInQuorumCheck() throws IOException {
        var steps = "- {stop-etcd: {}, hosts: etcd3}\n- {service: {name: etcd, state: restarted}, hosts: etcd2}";

        assertThat(expectSingleProblem(SampleFacts.external(), steps).code()).isEqualTo("quorum-would-be-lost");
    }

    @Test
    void rejectsManifestChangeWhileKubeletIsStopped() throws IOException {
        var steps = "- service: {name: kubelet, state: stopped}\n" + PATCH_API
                + "- service: {name: kubelet, state: started}";

        assertThat(expectProblems(SampleFacts.stacked(), steps))
                .extracting(Problem::code)
                .containsOnly("unchecked-restart");
    }

    @Test
    void changesAllHostsAtOnceWhileControlPlaneIsStopped() throws IOException {
        var steps = "- stop-apiserver:\n- stop-etcd:\n" + PATCH_ETCD + PATCH_API + "- start-etcd:\n- start-apiserver:";

        var plan = plan(SampleFacts.stacked(), steps);

        assertThat(plan.steps()).hasSize(6);
        assertThat(plan.warnings()).isEmpty();
    }

    @Test
    void warnsAboutDowntimeOfClustersWithoutRedundancy() throws IOException {
        for (int size : List.of(1, 2)) {
            for (var step : List.of(PATCH_ETCD, "- restart-etcd:")) {
                assertThat(plan(SampleFacts.stacked(size), step).warnings())
                        .extracting(Problem::code)
                        .containsExactly(DowntimeCodes.ETCD_DOWNTIME);
            }
        }
        assertThat(plan(SampleFacts.stacked(1), PATCH_API).warnings())
                .extracting(Problem::code)
                .containsExactly(DowntimeCodes.API_DOWNTIME);
        assertThat(plan(SampleFacts.stacked(2), PATCH_API).warnings()).isEmpty();
    }

    @Test
    void rejectsRestartOfMemberThatRunsOnDeletedDatabase() throws IOException {
        var deleteDatabase = FactEdits.editData(data -> FactEdits.copy(data, Map.of("databaseBytes", 0L)));
        var single = SampleFacts.stacked(1);
        var pod = single.withHost(deleteDatabase.apply(single.of("cp1")));
        var unit = SampleFacts.external()
                .withHost(deleteDatabase.apply(SampleFacts.external().of("etcd2")));
        var leaderless = unit.withHost(FactEdits.editLiveStatus(
                        status -> FactEdits.copy(status, Map.of("leaderId", Optional.empty())))
                .apply(unit.of("etcd2")));

        assertThat(List.of(
                        expectSingleProblem(pod, "- restart-etcd:"),
                        expectSingleProblem(pod, "- preflight: {allow: [cannot-restart]}\n- restart-etcd:"),
                        expectSingleProblem(pod, "- stop-apiserver:\n- stop-etcd:\n- start-etcd:\n- start-apiserver:"),
                        expectSingleProblem(leaderless, RESTART_UNIT),
                        expectSingleProblem(pod, PATCH_ETCD),
                        expectSingleProblem(unit, RESTART_UNIT)))
                .allMatch(problem -> problem.code().equals("database-deleted"));
        assertThat(expectSingleProblem(pod, "- stop-apiserver:\n- stop-etcd:\n- start-etcd:\n- start-apiserver:")
                        .summary())
                .startsWith("stopping etcd would destroy its data");
        plan(pod, "- preflight: {allow: [database-deleted]}\n- restart-etcd:");
        plan(pod, PATCH_API);
        assertThat(List.of("etcd1", "etcd3"))
                .allMatch(intact -> LeastDisruptiveHostSelector.computeHostPriority(unit.of(intact))
                        > LeastDisruptiveHostSelector.computeHostPriority(unit.of("etcd2")));
        assertThat(HostFactsFingerprint.of(pod.of("cp1"))).isNotEqualTo(HostFactsFingerprint.of(single.of("cp1")));
    }

    @Test
    void rejectsServiceStepThatTargetsStaticPod() throws IOException {
        assertThat(expectProblems(SampleFacts.stacked(), RESTART_UNIT))
                .allMatch(problem -> problem.code().equals("no-such-unit"));
    }

    @Test
    void detectsUnsafeRestartInStepOfUnknownType() {
        var facts = SampleFacts.external();
        var nodes = new HashMap<String, PredictedHostState>();
        var hosts = new LinkedHashMap<String, HostPlan>();
        for (var host : List.of("etcd1", "etcd2", "etcd3")) {
            nodes.put(host, facts.toFacts().createInitialState(host));
            hosts.put(
                    host,
                    new HostPlan(List.of(new SystemdUnitAction.RestartUnit("etcd.service")), List.of(), List.of()));
        }

        var check = new ControlPlaneAvailabilityCheck(
                ControlPlaneAvailability.fromClusterFacts(facts),
                nodes,
                new PlannedStep(0, "New", "new-type", Set.of(), hosts, false, true).actionsByHost());

        assertThat(check.needsRollingRestart()).isTrue();
        assertThat(check.findAvailabilityProblems("New", OutagePolicy.NEEDS_STOP_STEP))
                .extracting(Problem::code)
                .containsOnly("unchecked-restart");
    }

    private static boolean isHealthCheck(Action action) {
        return action instanceof WaitForProbeAction await
                && (await.probe() instanceof MemberStateProbe || await.probe() instanceof Probe.HttpsHealthProbe);
    }

    private static List<List<String>> actingHosts(Plan plan) {
        return plan.steps().stream()
                .map(step -> step.hosts().keySet().stream()
                        .filter(host -> !step.actionsOn(host).isEmpty())
                        .toList())
                .toList();
    }

    private Plan plan(ClusterFacts facts, String steps) throws IOException {
        return SamplePlans.requirePlan(new SamplePlans(directory, facts).planSteps(steps));
    }

    private Problem expectSingleProblem(ClusterFacts facts, String steps) throws IOException {
        var problems = expectProblems(facts, steps);
        assertThat(problems).hasSize(1);
        return problems.getFirst();
    }

    private List<Problem> expectProblems(ClusterFacts facts, String steps) throws IOException {
        var result = new SamplePlans(directory, facts).planSteps(steps);
        assertThat(result).isInstanceOf(Planner.PlanningResult.RejectedPlan.class);
        return ((Planner.PlanningResult.RejectedPlan) result).problems();
    }
}
