package dev.runbook.etcd.cluster.lineage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.cluster.lineage.ClusterRecord.ExcludedMember;
import dev.runbook.etcd.cluster.lineage.ObservedMember.ListedMember;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The hosts are named by one letter each. The ID of a member is its host followed by the ID of its cluster. */
class CurrentClusterTest {
    private static final ClusterRecord RECOVERY = restore("r1", "new", "old", "bc");

    /** Builds the observation of one member. */
    private static final class Member {
        private final String host;
        private final String cluster;
        private String listed = "";
        private Optional<String> leader = Optional.empty();
        private long revision = 100;
        private boolean isContinued;
        private boolean startedEmpty;
        private long created = 1000;
        private List<ClusterRecord> records = List.of();

        Member(String host, String cluster) {
            this.host = host;
            this.cluster = cluster;
        }

        Member serving(String leaderHost, String listedHosts) {
            leader = Optional.of(leaderHost + cluster);
            listed = listedHosts;
            return this;
        }

        Member at(long other) {
            revision = other;
            return this;
        }

        Member holding(ClusterRecord... held) {
            records = List.of(held);
            return this;
        }

        Member continued() {
            isContinued = true;
            return this;
        }

        Member startedEmptyAt(long second) {
            startedEmpty = true;
            created = second;
            return this;
        }

        ObservedMember build() {
            var list = listed.chars()
                    .mapToObj(Character::toString)
                    .map(name -> new ListedMember(name + cluster, List.of(name)))
                    .toList();
            return new ObservedMember(
                    host,
                    host,
                    cluster,
                    host + cluster,
                    List.of(host),
                    leader,
                    list,
                    revision,
                    isContinued,
                    startedEmpty,
                    Optional.of(Instant.ofEpochSecond(created)),
                    records);
        }
    }

    private static Member on(String host, String cluster) {
        return new Member(host, cluster);
    }

    private static Member old(String host) {
        return on(host, "old").serving("b", "abc");
    }

    private static Member alone(String cluster) {
        return on("a", cluster).serving("a", "a");
    }

    private static ClusterRecord restore(
            String run, String cluster, String replaced, String excludedHosts, String... predecessors) {
        var excluded = excludedHosts
                .chars()
                .mapToObj(Character::toString)
                .map(host -> new ExcludedMember(
                        host, List.of(host), Optional.of(host + replaced).filter(_ -> !replaced.isEmpty())))
                .toList();
        return new ClusterRecord(
                run,
                cluster,
                replaced.isEmpty() ? List.of() : List.of(replaced),
                excluded,
                List.of(predecessors),
                Optional.of(new ClusterRecord.RestoredRevisions(100, 1_000_100)));
    }

    private static CurrentCluster decide(List<ClusterRecord> others, Optional<String> survivor, Member... members) {
        var observed = new ArrayList<ObservedMember>();
        for (var member : members) {
            observed.add(member.build());
        }
        var answer = CurrentCluster.decide(observed, others, survivor);
        var random = new Random(1);
        for (int round = 0; round < 10; round++) {
            Collections.shuffle(observed, random);
            assertThat(summarize(CurrentCluster.decide(observed, others, survivor)))
                    .as("in another order")
                    .isEqualTo(summarize(answer));
        }
        return answer;
    }

    private static String answer(Member... members) {
        return summarize(decide(List.of(), Optional.empty(), members));
    }

    private static String summarize(CurrentCluster answer) {
        return answer.current()
                .map(side -> answer.reason().getClass().getSimpleName() + " " + side.clusterId() + " "
                        + side.hosts().stream().sorted().toList())
                .orElse("Unknown");
    }

    private static ClusterRecord[] choose(String survivor, Member... members) {
        return decide(List.of(), Optional.of(survivor), members)
                .recordAnswer("choice")
                .records()
                .toArray(ClusterRecord[]::new);
    }

    @Test
    void countsStoppedAndLaggingMembersAsOneHistory() {
        assertThat(answer(on("a", "old").at(3), old("b"), old("c"))).isEqualTo("OneHistory old [a, b, c]");
    }

    @Test
    void countsRemovedMemberAsPartOfItsCluster() {
        assertThat(answer(
                        on("a", "old"),
                        on("b", "old").serving("b", "bc"),
                        on("c", "old").serving("b", "bc")))
                .isEqualTo("OneHistory old [a, b, c]");
    }

    @Test
    void ignoresMajorityThatHasNeverStoredKey() {
        assertThat(answer(alone("new"), old("b").at(1), old("c").at(1))).isEqualTo("OneHistory new [a]");
    }

    @Test
    void prefersSuccessorWhateverItsSizeRevisionAndState() {
        assertThat(answer(alone("new").holding(RECOVERY), old("b").at(9_000_000), old("c")))
                .isEqualTo("Successor new [a]");
        assertThat(answer(on("a", "new").holding(RECOVERY), old("b"), old("c"))).isEqualTo("Successor new [a]");
    }

    @Test
    void followsRecordsThroughRevert() {
        var revert = restore("r2", "newer", "new", "", "r1");
        assertThat(answer(alone("newer").holding(RECOVERY, revert), old("b"), old("c")))
                .isEqualTo("Successor newer [a]");
    }

    @Test
    void doesNotDecideAfterRecoveryByHand() {
        assertThat(answer(alone("new").at(1_000_000_000), old("b"), old("c"))).isEqualTo("Unknown");
    }

    @Test
    void doesNotDecideAfterForcedRemovalUnlessSurvivorHasEveryWrite() {
        assertThat(answer(alone("old"), old("b"), old("c"))).isEqualTo("Unknown");
        assertThat(answer(alone("old"), on("b", "old"))).isEqualTo("Unknown");
        assertThat(answer(
                        alone("old"), on("b", "old").continued(), on("c", "old").continued()))
                .isEqualTo("OneHistory old [a, b, c]");
    }

    @Test
    void doesNotDecideBetweenTwoRecoveriesThatDoNotKnowEachOther() {
        var other = restore("r9", "other", "old", "a");
        assertThat(answer(
                        alone("new").holding(RECOVERY),
                        on("b", "other").serving("b", "bc").holding(other)))
                .isEqualTo("Unknown");
    }

    @Test
    void recognizesExcludedHostsAfterRestoreOntoEmptyHost() {
        var blind = restore("r1", "new", "", "bc");
        assertThat(answer(alone("new").holding(blind), old("b"), old("c"))).isEqualTo("Successor new [a]");
        assertThat(answer(alone("new").holding(blind), old("b").holding(restore("r9", "old", "older", "a"))))
                .isEqualTo("Unknown");
    }

    @Test
    void doesNotApplyRecordToHostThatHasGotOldIdAgain() {
        var everywhere = restore("r1", "new", "old", "");
        assertThat(answer(
                        alone("old").holding(everywhere),
                        on("b", "new").serving("b", "abc").holding(everywhere)))
                .isEqualTo("Unknown");
    }

    @Test
    void prefersOlderClusterToHostThatHasStartedEmpty() {
        assertThat(answer(alone("old").startedEmptyAt(2000), old("b"), old("c")))
                .isEqualTo("OtherStartedEmpty old [b, c]");
    }

    @Test
    void neverPrefersMajorityThatWasWipedLater() {
        assertThat(answer(
                        alone("old").startedEmptyAt(1000),
                        old("b").startedEmptyAt(2000),
                        old("c").startedEmptyAt(2000)))
                .isEqualTo("Unknown");
    }

    @Test
    void keepsChoiceOfOlderSide() {
        var records = choose("b", alone("new").holding(RECOVERY), old("b"), old("c"));
        assertThat(answer(on("a", "new").holding(RECOVERY), old("b").holding(records), old("c").holding(records)))
                .isEqualTo("Successor old [b, c]");
    }

    @Test
    void keepsChoiceBetweenSidesWithOneIdAfterLoserHasStopped() {
        var forMajority = choose("b", alone("old"), old("b"), old("c"));
        assertThat(answer(on("a", "old"), old("b").holding(forMajority), old("c").holding(forMajority)))
                .isEqualTo("Successor old [b, c]");
        var forSurvivor = choose("a", alone("old"), old("b"), old("c"));
        assertThat(answer(alone("old").holding(forSurvivor), on("b", "old"), on("c", "old")))
                .isEqualTo("Successor old [a]");
    }

    @Test
    void findsSuccessorWhoseHostIsDownInOtherRecords() {
        assertThat(summarize(decide(List.of(RECOVERY), Optional.empty(), old("b"), old("c"))))
                .isEqualTo("Successor new []");
    }

    @Test
    void ignoresOtherRecordsForCompleteClusterAndForRehearsalOnCopies() {
        assertThat(summarize(decide(List.of(RECOVERY), Optional.empty(), old("a"), old("b"), old("c"))))
                .isEqualTo("OneHistory old [a, b, c]");
        assertThat(summarize(decide(List.of(restore("r1", "new", "old", "")), Optional.empty(), old("b"), old("c"))))
                .isEqualTo("OneHistory old [b, c]");
    }

    @Test
    void readsWhatItWritesAndRejectsOtherText() {
        var lineage = new Lineage(List.of(RECOVERY, restore("r2", "newer", "", "c", "r1")));
        assertThat(Lineage.parse(lineage.format())).contains(lineage);
        for (var text :
                List.of("", "null", "[null]", "{}", "[{}]", lineage.format().substring(0, 50))) {
            assertThat(Lineage.parse(text)).as(text).isEmpty();
        }
    }
}
