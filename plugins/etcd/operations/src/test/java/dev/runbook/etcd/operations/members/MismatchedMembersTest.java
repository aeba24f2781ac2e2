package dev.runbook.etcd.operations.members;

import static dev.runbook.etcd.cluster.facts.FactEdits.editAllHosts;
import static dev.runbook.etcd.cluster.facts.FactEdits.editHost;
import static dev.runbook.etcd.cluster.facts.FactEdits.editLiveStatus;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.reports.FollowUpCommandSuggester;
import dev.runbook.engine.runtime.execute.PlanJournalConverter;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.etcd.backup.actions.StreamSnapshot;
import dev.runbook.etcd.cluster.discovery.ClusterMembership;
import dev.runbook.etcd.cluster.discovery.InventoryConsistencyCheck;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import dev.runbook.etcd.operations.EtcdRunSummary;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests members whose member list entry or cluster does not match the configuration of their host. */
class MismatchedMembersTest {
    private static final ClusterFacts EXTERNAL = SampleFacts.external();

    @TempDir
    private Path directory;

    private Planner.PlanningResult planBackup(ClusterFacts facts) throws IOException {
        return new SamplePlans(directory, facts).planBundled("backup.yml", "to=/backups/etcd.db");
    }

    private Planner.PlanningResult planRestore(ClusterFacts facts) throws IOException {
        var plans = new SamplePlans(directory, facts);
        return plans.planBundled("restore.yml", plans.snapshotInput());
    }

    private static List<Problem> problems(Planner.PlanningResult result) {
        return result instanceof Planner.PlanningResult.RejectedPlan(var problems)
                ? problems
                : SamplePlans.requirePlan(result).warnings();
    }

    private static List<Problem> checkInventory(ClusterFacts facts) {
        var first = facts.of("etcd1").memberStatus().orElseThrow();
        var roster = new ClusterMembership(
                "the member list of etcd1", Optional.of(first.clusterId()), first.members(), List.of(), List.of());
        return new InventoryConsistencyCheck(roster, facts, Set.of()).findProblems();
    }

    private static UnaryOperator<HostFacts> editMemberList(UnaryOperator<List<MemberStatusResult.ClusterMember>> edit) {
        return editLiveStatus(answers -> FactEdits.copy(answers, Map.of("members", edit.apply(answers.members()))));
    }

    private static UnaryOperator<HostFacts> asSingleMemberCluster(String cluster, long revision) {
        return editLiveStatus(answers -> FactEdits.copy(
                answers,
                Map.of(
                        "clusterId",
                        cluster,
                        "memberId",
                        "8e9e05c52164694d",
                        "leaderId",
                        Optional.of("8e9e05c52164694d"),
                        "revision",
                        revision,
                        "members",
                        List.of(new MemberStatusResult.ClusterMember(
                                "8e9e05c52164694d", "default", List.of("http://localhost:2380"), false)))));
    }

    /** A backup must succeed after {@code member add} or a partial {@code kubeadm join}. */
    @Test
    void warnsAboutMemberThatNeverStarted() throws IOException {
        for (var learner : List.of(true, false)) {
            var facts = editAllHosts(EXTERNAL, editMemberList(members -> {
                var extended = new ArrayList<>(members);
                extended.add(
                        new MemberStatusResult.ClusterMember("abc123", "", List.of("https://10.0.0.4:2380"), learner));
                return extended;
            }));
            for (var result : List.of(planBackup(facts), planRestore(facts))) {
                assertThat(problems(result)).noneMatch(Problem::isError);
                assertThat(problems(result))
                        .filteredOn(problem -> problem.code().equals("member-never-started"))
                        .singleElement()
                        .satisfies(problem -> assertThat(problem.summary() + problem.next())
                                .contains("abc123 at https://10.0.0.4:2380", "apply remove-member", "member=abc123"));
            }
            assertThat(checkInventory(facts))
                    .filteredOn(problem -> problem.code().startsWith("member-"))
                    .extracting(Problem::code)
                    .containsExactly("member-never-started");
        }
    }

    /** After {@code member update}, the hint must not suggest removing the healthy member. */
    @Test
    void identifiesMemberByIdRatherThanPeerUrl() throws IOException {
        var facts = editAllHosts(
                EXTERNAL,
                editMemberList(members -> members.stream()
                        .map(member -> member.peerUrls().contains("https://10.0.0.1:2380")
                                ? new MemberStatusResult.ClusterMember(
                                        member.id(), member.name(), List.of("https://127.0.0.1:2380"), member.learner())
                                : member)
                        .toList()));
        for (var found : List.of(problems(planRestore(facts)), checkInventory(facts))) {
            assertThat(found)
                    .filteredOn(problem -> problem.code().startsWith("member-"))
                    .isEmpty();
            assertThat(found).noneMatch(problem -> problem.next().contains("remove-member"));
            assertThat(found)
                    .filteredOn(problem -> problem.code().equals("peer-url-mismatch"))
                    .singleElement()
                    .satisfies(problem -> {
                        assertThat(problem.isError()).isFalse();
                        assertThat(problem.next()).contains("member update a1 --peer-urls=https://10.0.0.1:2380");
                    });
        }
    }

    @Test
    void excludesMemberOfAnotherClusterFromBackup() throws IOException {
        var facts = editHost(EXTERNAL, "etcd3", asSingleMemberCluster("c9", 900));
        var plan = SamplePlans.requirePlan(planBackup(facts));
        assertThat(plan.warnings())
                .filteredOn(problem -> problem.code().equals("member-not-verified"))
                .singleElement()
                .satisfies(problem -> assertThat(problem.summary()).contains("a different cluster", "c9"));
        assertThat(plan.steps().getFirst().actionsOn("etcd3")).isEmpty();
        assertThat(checkInventory(facts))
                .filteredOn(Problem::isError)
                .filteredOn(problem ->
                        problem.code().endsWith("-mismatch") || problem.code().startsWith("member-"))
                .extracting(Problem::code)
                .containsExactly("cluster-id-mismatch");
    }

    /**
     * If the etcd members belong to several clusters, the restore overwrites all of those clusters, so each cluster
     * needs its own safety snapshot.
     */
    @Test
    void savesSnapshotOfEachClusterBeforeRestore() throws IOException {
        var facts = editHost(
                editHost(EXTERNAL, "etcd2", asSingleMemberCluster("c8", 800)),
                "etcd3",
                asSingleMemberCluster("c9", 900));
        var plan = SamplePlans.requirePlan(planRestore(facts));
        assertThat(plan.warnings())
                .filteredOn(problem -> problem.code().equals("foreign-members"))
                .singleElement()
                .satisfies(problem -> assertThat(problem.summary())
                        .contains("c1 (etcd1, revision 500)", "c8 (etcd2, revision 800)", "c9 (etcd3, revision 900)"));
        for (var host : List.of("etcd1", "etcd2", "etcd3")) {
            assertThat(plan.steps().get(1).actionsOn(host)).as(host).hasSize(1);
        }
    }

    private static ClusterFacts restoreEachHostAlone() {
        return editAllHosts(EXTERNAL, asSingleMemberCluster("c9", 900));
    }

    private static List<Path> listSafetySnapshots(Plan plan) {
        return plan.steps().stream()
                .flatMap(PlannedStep::streamForwardActions)
                .filter(StreamSnapshot.class::isInstance)
                .map(action -> ((StreamSnapshot) action).target())
                .toList();
    }

    @Test
    void savesSnapshotOfEachClusterAlthoughIdsAreEqual() throws IOException {
        var forced = editHost(EXTERNAL, "etcd3", asSingleMemberCluster("c1", 900));

        assertThat(listSafetySnapshots(SamplePlans.requirePlan(planRestore(restoreEachHostAlone()))))
                .hasSize(3)
                .doesNotHaveDuplicates();
        assertThat(listSafetySnapshots(SamplePlans.requirePlan(planRestore(forced))))
                .hasSize(2)
                .doesNotHaveDuplicates();
    }

    /** The learner could be added to one cluster, and configured to join the other. */
    @Test
    void refusesToRejoinClustersWithEqualIds() throws IOException {
        var facts = editAllHosts(restoreEachHostAlone(), FactEdits.withTool("etcdctl", "etcdctl version: 3.5.16"));

        assertThat(problems(new SamplePlans(directory, facts).planBundled("rejoin.yml", "member=etcd3")))
                .extracting(Problem::code)
                .contains("members-in-different-clusters");
    }

    @Test
    void rejoinsMemberThatLeftWithSameClusterId() throws IOException {
        var facts = editAllHosts(EXTERNAL, FactEdits.withTool("etcdctl", "etcdctl version: 3.5.16"));
        var result = new SamplePlans(
                        directory,
                        FactEdits.recordChoice(editHost(facts, "etcd3", asSingleMemberCluster("c1", 900)), "etcd1"))
                .planBundled("rejoin.yml", "member=etcd3", "allow=old-writes-lost");
        assertThat(problems(result)).noneMatch(Problem::isError);

        // Only the old data has the writes that the member has accepted on its own.
        var run = SamplePlans.RUN.id();
        var planned = PlanJournalConverter.toJournalRecord(SamplePlans.requirePlan(result), Instant.EPOCH);
        assertThat(EtcdRunSummary.describe(new FollowUpCommandSuggester(run, List.of(planned))))
                .containsExactly("The old data is retained in etcd3:/var/lib/etcd/default.runbook-" + run + "/old.");
    }

    @Test
    void restartsOnlyApiServerOfRejoinedHost() throws IOException {
        var facts = editAllHosts(SampleFacts.stacked(3), FactEdits.withTool("etcdctl", "etcdctl version: 3.5.16"));
        var plan = SamplePlans.requirePlan(new SamplePlans(
                        directory,
                        FactEdits.recordChoice(editHost(facts, "cp3", asSingleMemberCluster("c1", 900)), "cp1"))
                .planBundled("rejoin.yml", "member=cp3", "allow=old-writes-lost"));
        assertThat(List.of("cp1", "cp2", "cp3"))
                .filteredOn(host -> plan.steps().stream()
                        .flatMap(step -> step.actionsOn(host).stream())
                        .anyMatch(action -> action.toString().matches("(?s).*StopContainers.*kube-apiserver.*")))
                .containsExactly("cp3");
    }

    @ParameterizedTest
    @CsvSource({
        "remove-member, NOSPACE a3, true",
        "rejoin, NOSPACE a3, true",
        "remove-member, NOSPACE a3;NOSPACE a1, false",
        "remove-member, CORRUPT a3, false"
    })
    void disarmsOnlyNoSpaceAlarmOfRemovedMember(String runbook, String alarms, boolean disarms) throws IOException {
        var facts = editAllHosts(
                editAllHosts(EXTERNAL, FactEdits.withTool("etcdctl", "etcdctl version: 3.5.16")),
                FactEdits.editLiveStatus(
                        status -> FactEdits.copy(status, Map.of("alarms", List.of(alarms.split(";"))))));
        var lost = editHost(
                editHost(facts, "etcd3", FactEdits.withUnreachableMember()),
                "etcd3",
                FactEdits.editData(FactEdits::asMissing));
        var plan =
                SamplePlans.requirePlan(new SamplePlans(directory, lost).planBundled(runbook + ".yml", "member=etcd3"));
        assertThat(plan.steps().toString().contains("DisarmNoSpaceAlarm")).isEqualTo(disarms);
    }

    @Test
    void rejoinsMemberThatWasRestoredSeparatelyOnlyAfterChoice() throws IOException {
        var facts = editHost(
                editAllHosts(EXTERNAL, FactEdits.withTool("etcdctl", "etcdctl version: 3.5.16")),
                "etcd3",
                asSingleMemberCluster("c9", 900));
        assertThat(problems(new SamplePlans(directory, facts).planBundled("rejoin.yml", "member=etcd3")))
                .filteredOn(Problem::isError)
                .extracting(Problem::code)
                .containsOnly("members-in-different-clusters");
        var chosen = new SamplePlans(directory, FactEdits.recordChoice(facts, "etcd1"));
        assertThat(problems(chosen.planBundled("rejoin.yml", "member=etcd3")))
                .as("a run whose command has not compared the sides")
                .filteredOn(Problem::isError)
                .extracting(Problem::code)
                .containsOnly("old-writes-lost");
        assertThat(problems(chosen.planBundled("rejoin.yml", "member=etcd3", "allow=old-writes-lost")))
                .noneMatch(Problem::isError);
    }

    @Test
    void refusesToRejoinOnlyMemberOfCurrentCluster() throws IOException {
        var facts = editHost(
                editAllHosts(EXTERNAL, FactEdits.withTool("etcdctl", "etcdctl version: 3.5.16")),
                "etcd3",
                asSingleMemberCluster("c9", 900));
        for (var runbook : List.of("rejoin.yml", "remove-member.yml")) {
            assertThat(problems(new SamplePlans(directory, FactEdits.recordChoice(facts, "etcd3"))
                            .planBundled(runbook, "member=etcd3")))
                    .filteredOn(Problem::isError)
                    .extracting(Problem::code)
                    .contains("members-in-different-clusters");
        }
    }

    /** After a manual restore without --initial-advertise-peer-urls, the member list differs from the configuration. */
    @Test
    void matchesSnapshotToClusterByPeerUrlsInMemberList() throws IOException {
        var facts = editAllHosts(
                EXTERNAL,
                editMemberList(members -> members.stream()
                        .map(member -> new MemberStatusResult.ClusterMember(
                                member.id(),
                                member.name(),
                                List.of(member.peerUrls().getFirst().replace("10.0.0.", "10.9.0.")),
                                member.learner()))
                        .toList()));
        var listed = facts.of("etcd1").memberStatus().orElseThrow().members().stream()
                .flatMap(member -> member.peerUrls().stream())
                .toList();
        var plans = new SamplePlans(directory, facts)
                .withSnapshot(found -> FactEdits.copy(found, Map.of("peerUrls", listed)));
        assertThat(problems(plans.planBundled("restore.yml", plans.snapshotInput())))
                .extracting(Problem::code)
                .doesNotContain("snapshot-member-mismatch");
    }
}
