package dev.runbook.etcd.operations.restore;

import static dev.runbook.etcd.cluster.facts.FactEdits.editAllHosts;
import static dev.runbook.etcd.cluster.facts.FactEdits.editHost;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.engine.runtime.plan.UnreachableHostPolicy;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.probes.ExcludedMembersDownProbe;
import dev.runbook.etcd.cluster.probes.LeaseRenewalProbe;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests members that are running but cannot be queried, members that hang or are down, and member configurations that
 * cannot be parsed.
 */
class UnreachableMembersTest {
    private static final ClusterFacts STACKED = SampleFacts.stacked();
    private static final String BACKUP = "backup.yml";
    private static final String RESTORE = "restore.yml";
    private static final String NO_SAN = "TLS to etcd at 127.0.0.1:2379 failed: No subject alternative names";
    private static final String TIMEOUT_MESSAGE = "etcd at 127.0.0.1:2379 did not respond within 10.0 s";

    @TempDir
    private Path directory;

    private Planner.PlanningResult planRestore(ClusterFacts facts, String... values) throws IOException {
        var plans = new SamplePlans(directory, facts);
        var all = new java.util.ArrayList<>(List.of(plans.snapshotInput()));
        all.addAll(List.of(values));
        return plans.planBundled(RESTORE, all.toArray(String[]::new));
    }

    private Planner.PlanningResult planBackup(ClusterFacts facts) throws IOException {
        return new SamplePlans(directory, facts).planBundled(BACKUP, "to=/backups/etcd.db");
    }

    private static List<Problem> errors(Planner.PlanningResult result) {
        return result instanceof Planner.PlanningResult.RejectedPlan(var problems)
                ? problems.stream().filter(Problem::isError).toList()
                : List.of();
    }

    private static Problem findProblem(List<Problem> problems, String code) {
        var found =
                problems.stream().filter(problem -> problem.code().equals(code)).toList();
        assertThat(found).as(problems.toString()).isNotEmpty();
        return found.getFirst();
    }

    private static ClusterFacts withUnreachableMemberOn(String host, String reason, MemberUnreachableReason kind) {
        return editHost(STACKED, host, FactEdits.withUnreachableMember(reason, kind));
    }

    @ParameterizedTest
    @EnumSource(
            value = MemberUnreachableReason.class,
            names = {"TLS", "FORWARDING_REFUSED", "DENIED"})
    void rejectsRestoreWhenMemberCannotBeQueried(MemberUnreachableReason kind) throws IOException {
        var problems = errors(planRestore(withUnreachableMemberOn("cp2", "the reason", kind)));
        var problem = findProblem(problems, "member-query-failed");
        assertThat(problem.where()).isEqualTo(new Problem.ProblemLocation.HostLocation("cp2", Optional.empty()));
        assertThat(problem.summary()).contains("is running", "the reason");
    }

    /**
     * A member that cannot be queried blocks the verify step, even if there is no preflight step or if that step allows
     * the problem.
     */
    @Test
    void rejectsVerifyStepWhenMemberCannotBeQueried() throws IOException {
        var plans = new SamplePlans(directory, withUnreachableMemberOn("cp2", NO_SAN, MemberUnreachableReason.TLS));
        assertThat(errors(plans.planSteps("- verify:")))
                .extracting(Problem::code)
                .containsOnly("member-query-failed");
        assertThat(errors(plans.planSteps("- preflight: {allow: [member-query-failed]}\n- verify:")))
                .extracting(Problem::code)
                .containsOnly("member-query-failed");
    }

    @Test
    void reportsMissingSafetySnapshotWhenNoMemberCanBeQueried() throws IOException {
        var facts = editAllHosts(
                STACKED,
                FactEdits.editMember(member -> FactEdits.copy(
                        member,
                        Map.of(
                                "live",
                                new dev.runbook.etcd.cluster.facts.MemberStatusResult.UnreachableMemberStatus(
                                        NO_SAN, MemberUnreachableReason.TLS)))));
        assertThat(errors(planRestore(facts)))
                .extracting(Problem::code)
                .contains("member-query-failed", "no-safety-snapshot");
    }

    @Test
    void requiresPermissionToSkipSafetySnapshotOfRunningMember() throws IOException {
        var hung = editAllHosts(
                STACKED, FactEdits.withUnreachableMember(TIMEOUT_MESSAGE, MemberUnreachableReason.TIMED_OUT));
        var problem = findProblem(errors(planRestore(hung)), "no-safety-snapshot");
        assertThat(problem.summary()).contains("cp1, cp2, cp3", TIMEOUT_MESSAGE);
        var plan = SamplePlans.requirePlan(planRestore(hung, "allow=[\"no-safety-snapshot\"]"));
        assertThat(findProblem(plan.warnings(), "no-safety-snapshot").isError()).isFalse();
        assertThat(errors(planRestore(editAllHosts(STACKED, FactEdits.withUnreachableMember()))))
                .isEmpty();
    }

    /** The kubelet keeps restarting a member without quorum, so a snapshot may fail even if the member responds. */
    @Test
    void skipsSafetySnapshotOfLeaderlessMemberIfAllowed() throws IOException {
        var leaderless = editAllHosts(
                STACKED,
                FactEdits.editLiveStatus(live -> FactEdits.copy(live, Map.of("leaderId", Optional.<String>empty()))));
        assertThat(SamplePlans.requirePlan(planRestore(leaderless))
                        .steps()
                        .get(1)
                        .hosts()
                        .values())
                .anyMatch(host -> !host.actions().isEmpty());
        var plan = SamplePlans.requirePlan(planRestore(leaderless, "allow=[\"no-safety-snapshot\"]"));
        assertThat(plan.steps().get(1).hosts().values())
                .allMatch(host -> host.actions().isEmpty());
        assertThat(findProblem(plan.warnings(), "no-safety-snapshot").summary()).contains("has no leader");
    }

    private static List<String> notes(Plan plan, int step, String host) {
        return Objects.requireNonNull(plan.steps().get(step).hosts().get(host)).listAllNotes();
    }

    @ParameterizedTest
    @CsvSource({"3.5.5, 30", "3.5.6, 10"})
    void shortensGracePeriodOnlyForVersionThatSurvivesKill(String version, int seconds) throws IOException {
        var facts = editHost(
                STACKED, "cp2", FactEdits.editLiveStatus(live -> FactEdits.copy(live, Map.of("version", version))));

        var plan = SamplePlans.requirePlan(planRestore(facts));

        assertThat(plan.steps().get(4).actionsOn("cp2"))
                .extracting(Action::describe)
                .contains("stop container etcd (force kill after " + seconds + " s)");
    }

    @Test
    void warnsAboutHungMemberAndIncreasesRevisionBump() throws IOException {
        var plan = SamplePlans.requirePlan(
                planRestore(withUnreachableMemberOn("cp3", TIMEOUT_MESSAGE, MemberUnreachableReason.TIMED_OUT)));
        assertThat(findProblem(plan.warnings(), "member-not-responding").summary())
                .contains("is running", TIMEOUT_MESSAGE);
        assertThat(notes(plan, 4, "cp3"))
                .anySatisfy(note -> assertThat(note).contains("will probably have to be killed after 10 s"));
        assertThat(notes(plan, 4, "cp1")).noneSatisfy(note -> assertThat(note).contains("kill"));
        assertThat(notes(plan, 2, "cp1"))
                .anySatisfy(note -> assertThat(note).contains("could not be determined", "100000000 revisions"));
        assertThat(plan.steps().get(2).actionsOn("cp1"))
                .filteredOn(RestoreSnapshot.class::isInstance)
                .allSatisfy(action -> assertThat(
                                ((RestoreSnapshot) action).member().bump().orElse(0))
                        .isGreaterThanOrEqualTo(100_000_000));
    }

    @Test
    void increasesRevisionBumpIfSurvivorMayHaveBeenCutOff() throws IOException {
        var withoutLeader =
                FactEdits.editLiveStatus(status -> FactEdits.copy(status, Map.of("leaderId", Optional.empty())));
        var facts = editHost(STACKED, "cp1", withoutLeader).withUnreachableHosts(Set.of("cp2", "cp3"));

        var plan = SamplePlans.requirePlan(planRestore(facts, "allow=no-safety-snapshot"));

        assertThat(notes(plan, 2, "cp1")).anyMatch(note -> note.contains("100000000 revisions"));
    }

    /** The member has lost its data and runs as a new cluster, while clients remember the revisions of the old one. */
    @ParameterizedTest
    @CsvSource({"1, 1000000000", "5000, 100000000"})
    void increasesRevisionBumpIfSurvivorHasStartedEmpty(long revision, long minimum) throws IOException {
        var alone = FactEdits.editLiveStatus(status -> FactEdits.copy(
                status, Map.of("revision", revision, "members", status.members().subList(0, 1))));
        var facts = editHost(STACKED, "cp1", alone).withUnreachableHosts(Set.of("cp2", "cp3"));

        var plan = SamplePlans.requirePlan(planRestore(facts, "allow=snapshot-member-mismatch"));

        assertThat(plan.steps().get(2).actionsOn("cp1"))
                .filteredOn(RestoreSnapshot.class::isInstance)
                .map(action -> ((RestoreSnapshot) action).member().bump().orElse(0))
                .singleElement()
                .satisfies(bump -> assertThat(bump).isBetween(minimum, minimum + revision));
    }

    /** Returns the peer URLs that each step probes from cp1, by the type of the step. */
    private static Map<String, List<String>> listProbedUrls(Plan plan) {
        var probed = new HashMap<String, List<String>>();
        for (var step : plan.steps()) {
            for (var action : step.actionsOn("cp1")) {
                if (action instanceof WaitForProbeAction wait
                        && wait.probe() instanceof ExcludedMembersDownProbe(var urls)) {
                    probed.put(step.type(), urls);
                }
            }
        }
        return probed;
    }

    @Test
    void treatsMembersThatInventoryOmitsLikeUnreachableOnes() throws IOException {
        var facts = new ClusterFacts(
                new LinkedHashMap<>(Map.of(
                        "cp1",
                        FactEdits.replaceInManifests(
                                        "- kube-apiserver\n",
                                        "- kube-apiserver\n    - --etcd-servers=https://10.0.0.1:2379,https://10.0.0.2:2379\n")
                                .apply(STACKED.of("cp1")))),
                Map.of("etcd", List.of("cp1"), "kube_control_plane", List.of("cp1")));
        var omitted = List.of("https://10.0.0.2:2380", "https://10.0.0.3:2380");

        var plan = SamplePlans.requirePlan(
                planRestore(facts, "allow=[\"member-not-in-inventory\", \"api-server-not-in-inventory\"]"));

        assertThat(listProbedUrls(plan)).isEqualTo(Map.of("verify", omitted));
        assertThat(plan.warnings())
                .extracting(Problem::code)
                .contains("member-not-in-inventory", "unreachable-majority");
        assertThat(notes(plan, 3, "cp1")).anyMatch(note -> note.contains("are removed from --etcd-servers"));
        var wait = (WaitForProbeAction) plan.steps().get(13).actionsOn("cp1").getFirst();
        assertThat(((LeaseRenewalProbe) wait.probe()).excludedNodes()).contains(List.of("cp2", "cp3"));
    }

    @Test
    void probesMembersOfSnapshotIfOnlyHostOfInventoryHasStartedEmpty() throws IOException {
        var alone = FactEdits.editLiveStatus(status -> FactEdits.copy(
                status, Map.of("revision", 1L, "members", status.members().subList(0, 1))));
        var facts = new ClusterFacts(
                new LinkedHashMap<>(Map.of("cp1", alone.apply(STACKED.of("cp1")))),
                Map.of("etcd", List.of("cp1"), "kube_control_plane", List.of("cp1")));
        var urls = List.of(
                "https://10.0.0.1:2380", "https://10.0.0.2:2380", "https://10.0.0.3:2380", "http://localhost:2380");
        var plans = new SamplePlans(directory, facts)
                .withSnapshot(found -> FactEdits.copy(found, Map.of("peerUrls", urls)));

        var allow = "allow=api-server-not-in-inventory";
        var probing = SamplePlans.requirePlan(plans.planBundled(RESTORE, plans.snapshotInput(), allow));
        var allowed = SamplePlans.requirePlan(
                plans.planBundled(RESTORE, plans.snapshotInput(), allow + ",excluded-member-running"));

        assertThat(listProbedUrls(probing))
                .isEqualTo(Map.of("restore", urls.subList(1, 3), "verify", urls.subList(1, 3)));
        assertThat(listProbedUrls(allowed)).isEmpty();
        assertThat(findProblem(allowed.warnings(), "excluded-member-not-probed").summary())
                .contains(urls.subList(1, 3));
    }

    @Test
    void explainsHowToAllowTwoProblems() throws IOException {
        var facts = editHost(STACKED, "cp1", FactEdits.withProblem("excluded-member-running"))
                .withUnreachableHosts(Set.of("cp3"));

        assertThat(planRestore(facts, "allow=excluded-member-running", "allow=cannot-restart"))
                .isInstanceOfSatisfying(
                        Planner.PlanningResult.RejectedPlan.class,
                        rejected -> assertThat(rejected.problems())
                                .anyMatch(problem -> problem.next().contains("-e allow=CODE,CODE")));
        assertThat(errors(planRestore(facts, "allow=excluded-member-running,cannot-restart")))
                .isEmpty();
    }

    @Test
    void doesNotRollBackForExcludedMinority() throws IOException {
        var facts = SampleFacts.stacked(5).withUnreachableHosts(Set.of("cp4", "cp5"));

        assertThat(listProbedUrls(SamplePlans.requirePlan(planRestore(facts)))).isEmpty();
    }

    /** Plans a restore on etcd1, whose member is stopped, so that only its database names the lost members. */
    private Plan planRestoreOfStoppedSurvivor(String etcdServers) throws IOException {
        var running = FactEdits.editAllHosts(
                        SampleFacts.external(),
                        FactEdits.replaceInManifests(
                                "- kube-apiserver\n", "- kube-apiserver\n    - --etcd-servers=" + etcdServers + "\n"))
                .withUnreachableHosts(Set.of("etcd2", "etcd3"));
        var stopped = running.withHost(FactEdits.withUnreachableMember().apply(running.of("etcd1")))
                .withOnDemandFacts(running.forSteps().withStoredPeers(running.findMembersOnOtherHosts()));
        return SamplePlans.requirePlan(planRestore(stopped));
    }

    @Test
    void removesLostMembersFromApiServerAlthoughNoMemberResponds() throws IOException {
        var plan = planRestoreOfStoppedSurvivor("https://10.0.0.1:2379,https://10.0.0.2:2379,https://10.0.0.3:2379");

        assertThat(notes(plan, 3, "cp8")).anyMatch(note -> note.contains("are removed from --etcd-servers"));
        assertThat(plan.warnings()).extracting(Problem::code).doesNotContain("etcd-servers-not-updated");
    }

    @Test
    void warnsIfApiServerMayUseLostMemberUnderAnotherName() throws IOException {
        var plan = planRestoreOfStoppedSurvivor("https://10.0.0.1:2379,https://etcd2.example:2379");

        assertThat(findProblem(plan.warnings(), "etcd-servers-not-updated").summary())
                .endsWith("no known member has the address etcd2.example");
    }

    @Test
    void pointsApiServerThatUsesOnlyLostMembersToSurvivor() throws IOException {
        var plan = planRestoreOfStoppedSurvivor("https://10.0.0.2:2379");

        assertThat(plan.steps().get(3).hosts().get("cp8")).asString().contains("--etcd-servers=https://10.0.0.1:2379");
    }

    @Test
    void refusesRunningExcludedMemberEvenWithoutPreflightChecks() throws IOException {
        var facts = editHost(STACKED, "cp1", FactEdits.withProblem("excluded-member-running"))
                .withUnreachableHosts(Set.of("cp3"));
        var plans = new SamplePlans(directory, facts);

        var result = plans.planSteps("- restore: {snapshot: '{{ inputs.snapshot }}'}\n", plans.snapshotInput());

        assertThat(errors(result)).extracting(Problem::code).containsExactly("excluded-member-running");
        assertThat(errors(planRestore(facts, "allow=excluded-member-running"))).isEmpty();
    }

    @Test
    void probesMembersOfSnapshotOrWarnsIfSurvivorKnowsNoPeers() throws IOException {
        var facts =
                editHost(STACKED, "cp1", FactEdits.withUnreachableMember()).withUnreachableHosts(Set.of("cp2", "cp3"));
        var urls = STACKED.members().stream()
                .flatMap(member -> member.peerUrls().stream())
                .toList();
        var plans = new SamplePlans(directory, facts)
                .withSnapshot(found -> FactEdits.copy(found, Map.of("peerUrls", urls)));

        var withPeers = SamplePlans.requirePlan(plans.planBundled(RESTORE, plans.snapshotInput()));
        var withoutPeers = SamplePlans.requirePlan(planRestore(facts));

        assertThat(listProbedUrls(withPeers))
                .isEqualTo(Map.of("restore", urls.subList(1, 3), "verify", urls.subList(1, 3)));
        assertThat(withPeers.warnings()).extracting(Problem::code).doesNotContain("excluded-member-not-probed");
        assertThat(withoutPeers.warnings()).extracting(Problem::code).contains("excluded-member-not-probed");
    }

    @Test
    void doesNotWaitForKubeletOfUnreachableHost() throws IOException {
        var plan = SamplePlans.requirePlan(planRestore(STACKED.withUnreachableHosts(Set.of("cp3"))));

        var wait = (WaitForProbeAction) plan.steps().get(13).actionsOn("cp1").getFirst();
        assertThat(((LeaseRenewalProbe) wait.probe()).excludedNodes()).contains(List.of("cp3"));
    }

    @Test
    void warnsAboutMembersOnDiskThatInventoryOmits() throws IOException {
        var stopped = FactEdits.editAllHosts(STACKED, FactEdits.withUnreachableMember());
        var omitted = new MemberStatusResult.ClusterMember("4", "cp4", List.of("https://10.0.0.4:2380"), false);

        var plan = SamplePlans.requirePlan(
                planRestore(stopped.withOnDemandFacts(stopped.forSteps().withStoredPeers(List.of(omitted)))));

        assertThat(findProblem(plan.warnings(), "member-not-in-inventory").summary())
                .contains("10.0.0.4");
    }

    @Test
    void requiresOneHealthyMemberForBackup() throws IOException {
        var down = editHost(
                editHost(STACKED, "cp1", FactEdits.withUnreachableMember()),
                "cp3",
                FactEdits.withUnreachableMember(TIMEOUT_MESSAGE, MemberUnreachableReason.TIMED_OUT));
        var plan = SamplePlans.requirePlan(planBackup(down));
        assertThat(UnreachableHostPolicy.filterSkippedHostWarnings(plan.warnings()))
                .extracting(Problem::code)
                .containsExactly("member-not-verified", "member-not-verified");
        assertThat(UnreachableHostPolicy.promoteSkipWarningsToErrors(plan.warnings()))
                .anyMatch(Problem::isError);
        assertThat(plan.steps().getLast().actionsOn("cp2")).hasSize(1);
        assertThat(errors(planBackup(editAllHosts(STACKED, FactEdits.withUnreachableMember()))))
                .extracting(Problem::code)
                .contains("no-member-reachable");
    }

    @Test
    void requiresQuorumForBackup() throws IOException {
        UnaryOperator<HostFacts> leaderless =
                FactEdits.editLiveStatus(answers -> FactEdits.copy(answers, Map.of("leaderId", Optional.empty())));
        var facts = editHost(
                editAllHosts(STACKED, FactEdits.withUnreachableMember()),
                "cp2",
                host -> leaderless.apply(STACKED.of("cp2")));
        assertThat(findProblem(errors(planBackup(facts)), "no-quorum").next()).contains("leader");
    }

    @Test
    void doesNotSuggestStartingMembersThatAreAlreadyRunning() throws IOException {
        var hung = editAllHosts(
                STACKED, FactEdits.withUnreachableMember(TIMEOUT_MESSAGE, MemberUnreachableReason.TIMED_OUT));
        assertThat(findProblem(errors(planBackup(hung)), "no-member-reachable").next())
                .contains("already running do not need to be started");
    }

    @Test
    void reportsUnparsableConfigurationAsRootCause() throws IOException {
        UnaryOperator<HostFacts> unparsableConfig = host -> FactEdits.copy(
                host,
                Map.of(
                        "member",
                        Optional.empty(),
                        "problems",
                        List.of(Problem.onHost(
                                host.host(), "member-config", "--config-file is not read", "correct it"))));
        var nowhere = errors(planBackup(editAllHosts(STACKED, unparsableConfig)));
        assertThat(nowhere).extracting(Problem::code).contains("member-config");
        assertThat(nowhere).noneMatch(problem -> problem.next().contains("start etcd"));
        assertThat(errors(planRestore(editHost(STACKED, "cp2", unparsableConfig))))
                .anyMatch(problem -> problem.code().equals("member-config"))
                .noneMatch(problem -> problem.summary().contains("no etcd member is configured on it"));
        var snapshot =
                errors(new SamplePlans(directory, editAllHosts(STACKED, unparsableConfig)).planSteps("- snapshot:"));
        assertThat(snapshot).extracting(Problem::code).contains("no-member-reachable", "member-config");
        assertThat(findProblem(snapshot, "no-member-reachable").summary())
                .contains("cp1: --config-file is not read", "cp2: ", "cp3: ");
        var restores = new SamplePlans(directory, editAllHosts(STACKED, unparsableConfig));
        assertThat(errors(restores.planBundled("restore.yml", restores.snapshotInput())))
                .extracting(Problem::code)
                .contains("member-config")
                .doesNotContain("no-member");
        assertThat(errors(restores.planSteps("- stop-etcd:")))
                .extracting(Problem::code)
                .containsOnly("member-config");
        var elsewhere = SamplePlans.requirePlan(planBackup(editHost(STACKED, "cp2", unparsableConfig)));
        assertThat(findProblem(elsewhere.warnings(), "member-config").isError()).isFalse();
    }

    @Test
    void listsReasonForEachHostWhenNoMemberResponds() throws IOException {
        var facts = editHost(
                editHost(
                        editAllHosts(STACKED, FactEdits.withUnreachableMember()),
                        "cp2",
                        FactEdits.withUnreachableMember(TIMEOUT_MESSAGE, MemberUnreachableReason.TIMED_OUT)),
                "cp3",
                FactEdits.withoutMember());
        var problem =
                findProblem(errors(new SamplePlans(directory, facts).planSteps("- snapshot:")), "no-member-reachable");
        assertThat(problem.summary())
                .contains("cp1: connection refused", "cp2: ", TIMEOUT_MESSAGE, "cp3: no etcd member");
    }

    @Test
    void skipsUnreachableHostsOnlyForBackup() throws IOException {
        var two = new LinkedHashMap<>(STACKED.hosts());
        two.remove("cp3");
        var facts = new ClusterFacts(two, STACKED.groups());
        var plans = new SamplePlans(directory, STACKED);
        assertThat(plans.canSkipHosts(BACKUP, "cp3", "to=/b.db")).isTrue();
        var everyHost = plans.copyBundled(BACKUP);
        Files.writeString(everyHost, Files.readString(everyHost) + "require_hosts: etcd\n");
        assertThat(plans.canSkipHosts(everyHost.toString(), "cp3", "to=/b.db")).isFalse();
        assertThat(plans.canSkipHosts(RESTORE, "cp3", plans.snapshotInput())).isFalse();
        assertThat(plans.canSkipHosts(BACKUP, "cp1 cp2 cp3", "to=/b.db")).isFalse();
        assertThat(SamplePlans.requirePlan(plans.planWithFacts(facts, BACKUP, "to=/b.db"))
                        .hosts())
                .containsExactly("cp1", "cp2");
    }
}
