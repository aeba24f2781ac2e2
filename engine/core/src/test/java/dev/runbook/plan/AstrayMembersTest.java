package dev.runbook.plan;

import static dev.runbook.plan.FactEdits.everywhere;
import static dev.runbook.plan.FactEdits.live;
import static dev.runbook.plan.FactEdits.on;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.discover.InventoryCheck;
import dev.runbook.discover.Roster;
import dev.runbook.facts.ClusterFacts;
import dev.runbook.facts.HostFacts;
import dev.runbook.facts.LiveMember;
import dev.runbook.model.Problem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members whose entry in the member list, or whose cluster, is not the one that their host's configuration lets expect. */
class AstrayMembersTest {
    private static final ClusterFacts EXTERNAL = SampleFacts.external();

    @TempDir
    private Path folder;

    private Planner.Result backup(ClusterFacts facts) throws IOException {
        return new SamplePlans(folder, facts).shipped("backup.yml", "to=/backups/etcd.db");
    }

    private Planner.Result restore(ClusterFacts facts) throws IOException {
        var plans = new SamplePlans(folder, facts);
        return plans.shipped("restore-external.yml", plans.snapshotValue());
    }

    private static List<Problem> problems(Planner.Result result) {
        return result instanceof Planner.Result.Refused(var problems)
                ? problems
                : SamplePlans.planned(result).warnings();
    }

    private static List<Problem> check(ClusterFacts facts) {
        var first = facts.of("etcd1").answer().orElseThrow();
        var roster = new Roster(
                "the member list of etcd1", Optional.of(first.clusterId()), first.members(), List.of(), List.of());
        return new InventoryCheck(roster, facts, Set.of()).problems();
    }

    private static UnaryOperator<HostFacts> listing(UnaryOperator<List<LiveMember.Peer>> edit) {
        return live(answers -> FactEdits.copy(answers, Map.of("members", edit.apply(answers.members()))));
    }

    private static UnaryOperator<HostFacts> alone(String cluster, long revision) {
        return live(answers -> FactEdits.copy(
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
                        List.of(new LiveMember.Peer(
                                "8e9e05c52164694d", "default", List.of("http://localhost:2380"), false)))));
    }

    /** `member add`, or `kubeadm join` that failed half-way: every backup failed from then on. */
    @Test
    void anEntryThatNeverStartedIsAWarning() throws IOException {
        for (var learner : List.of(true, false)) {
            var facts = everywhere(EXTERNAL, listing(members -> {
                var more = new ArrayList<>(members);
                more.add(new LiveMember.Peer("abc123", "", List.of("https://10.0.0.4:2380"), learner));
                return more;
            }));
            for (var result : List.of(backup(facts), restore(facts))) {
                assertThat(problems(result)).noneMatch(Problem::isError);
                assertThat(problems(result))
                        .filteredOn(problem -> problem.code().equals("member-never-started"))
                        .singleElement()
                        .satisfies(problem -> assertThat(problem.summary() + problem.next())
                                .contains("abc123 at https://10.0.0.4:2380", "apply remove-member", "member=abc123"));
            }
            assertThat(check(facts))
                    .filteredOn(problem -> problem.code().startsWith("member-"))
                    .extracting(Problem::code)
                    .containsExactly("member-never-started");
        }
    }

    /** After `member update`: the advice was to remove the healthy member. */
    @Test
    void aMemberIsKnownByItsIdAndNotByTheUrlOfItsEntry() throws IOException {
        var facts = everywhere(
                EXTERNAL,
                listing(members -> members.stream()
                        .map(member -> member.peerUrls().contains("https://10.0.0.1:2380")
                                ? new LiveMember.Peer(
                                        member.id(), member.name(), List.of("https://127.0.0.1:2380"), member.learner())
                                : member)
                        .toList()));
        for (var found : List.of(problems(restore(facts)), check(facts))) {
            assertThat(found)
                    .filteredOn(problem -> problem.code().startsWith("member-"))
                    .isEmpty();
            assertThat(found).noneMatch(problem -> problem.next().contains("member remove"));
            assertThat(found)
                    .filteredOn(problem -> problem.code().equals("other-peer-url"))
                    .singleElement()
                    .satisfies(problem -> {
                        assertThat(problem.isError()).isFalse();
                        assertThat(problem.next())
                                .contains("etcdctl member update", "--peer-urls=https://10.0.0.1:2380");
                    });
        }
    }

    @Test
    void aMemberOfAnotherClusterIsLeftOutOfABackup() throws IOException {
        var facts = on(EXTERNAL, "etcd3", alone("c9", 900));
        var plan = SamplePlans.planned(backup(facts));
        assertThat(plan.warnings())
                .filteredOn(problem -> problem.code().equals("member-not-verified"))
                .singleElement()
                .satisfies(problem -> assertThat(problem.summary()).contains("another cluster", "c9"));
        assertThat(plan.steps().getFirst().actionsOn("etcd3")).isEmpty();
        assertThat(check(facts))
                .filteredOn(Problem::isError)
                .filteredOn(problem ->
                        problem.code().startsWith("other-") || problem.code().startsWith("member-"))
                .extracting(Problem::code)
                .containsExactly("other-cluster");
    }

    /** Its data is replaced, so it is kept first. */
    @Test
    void aRestoreKeepsASnapshotOfEachCluster() throws IOException {
        var facts = on(on(EXTERNAL, "etcd2", alone("c8", 800)), "etcd3", alone("c9", 900));
        var plan = SamplePlans.planned(restore(facts));
        assertThat(plan.warnings())
                .filteredOn(problem -> problem.code().equals("members-of-other-clusters"))
                .singleElement()
                .satisfies(problem -> assertThat(problem.summary())
                        .contains("c1 (etcd1, revision 500)", "c8 (etcd2, revision 800)", "c9 (etcd3, revision 900)"));
        for (var host : List.of("etcd1", "etcd2", "etcd3")) {
            assertThat(plan.steps().get(1).actionsOn(host)).as(host).hasSize(1);
        }
    }

    @Test
    void aMemberThatWasRestoredAloneComesHome() throws IOException {
        var facts = everywhere(EXTERNAL, FactEdits.tool("etcdctl", "etcdctl version: 3.5.16"));
        var result =
                new SamplePlans(folder, on(facts, "etcd3", alone("c9", 900))).shipped("rejoin.yml", "member=etcd3");
        assertThat(problems(result)).noneMatch(Problem::isError);
    }

    /** As after a restore by hand without --initial-advertise-peer-urls: each backup of then was called one of another cluster. */
    @Test
    void aSnapshotIsOfTheMembersThatTheListHas() throws IOException {
        var facts = everywhere(
                EXTERNAL,
                listing(members -> members.stream()
                        .map(member -> new LiveMember.Peer(
                                member.id(),
                                member.name(),
                                List.of(member.peerUrls().getFirst().replace("10.0.0.", "10.9.0.")),
                                member.learner()))
                        .toList()));
        var listed = facts.of("etcd1").answer().orElseThrow().members().stream()
                .flatMap(member -> member.peerUrls().stream())
                .toList();
        var plans =
                new SamplePlans(folder, facts).withSnapshot(found -> FactEdits.copy(found, Map.of("peerUrls", listed)));
        assertThat(problems(plans.shipped("restore-external.yml", plans.snapshotValue())))
                .extracting(Problem::code)
                .doesNotContain("snapshot-of-other-members");
    }
}
