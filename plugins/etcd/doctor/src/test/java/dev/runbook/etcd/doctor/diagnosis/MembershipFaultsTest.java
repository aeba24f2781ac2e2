package dev.runbook.etcd.doctor.diagnosis;

import static dev.runbook.etcd.doctor.diagnosis.SampleCluster.external;
import static dev.runbook.etcd.doctor.diagnosis.SampleCluster.stacked;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.ProbeResult;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks variants of faults in the membership. {@link RecordedEvidenceTest} replays one real example of each. */
class MembershipFaultsTest {
    private static final ClusterMember UNSTARTED = new ClusterMember("f9", "", List.of("https://10.0.0.9:2380"), false);

    private static Cause findOnlyCause(SampleCluster cluster, CauseKind kind) {
        var causes = cluster.diagnose().causes();
        assertThat(causes).extracting(Cause::kind).containsExactly(kind);
        return causes.getFirst();
    }

    private static List<String> listLastCommands(Cause cause) {
        return cause.steps().stream()
                .filter(NextStep::losesData)
                .map(step -> step.commands().getLast())
                .toList();
    }

    /** The hashes are taken at revision 500. */
    @ParameterizedTest
    @CsvSource({
        "c1, 500, 500, 7, cp1-r500",
        "c2, 510, 500, 7, cp2-r510",
        "c1, 510, 505, 7, cp2-r510 cp3-r505 cp1-r500",
        "c1, 510, 500, 8, cp2-r510 cp1-r500 cp3-r500"
    })
    void recommendsDataOfSeparatedHostOnlyIfItHasEveryWrite(
            String secondId, long second, long third, long thirdHash, String offered) {
        var cluster = stacked()
                .runAlone("cp1", "c1", 500)
                .runAlone("cp2", secondId, second)
                .runAlone("cp3", "c1", third)
                .setHash("cp1", 7, 500)
                .setHash("cp2", 7, second)
                .setHash("cp3", thirdHash, third);

        var cause = findOnlyCause(cluster, CauseKind.SPLIT_CLUSTER);

        assertThat(cluster.diagnose().status()).isEqualTo(Diagnosis.ClusterStatus.OUTAGE);
        assertThat(listLastCommands(cause))
                .isEqualTo(Stream.of(offered.split(" ", -1))
                        .map(name -> "runbook apply restore -i prod.yml -e snapshot=" + name + ".db")
                        .toList());
        assertThat(cause.steps().getFirst().losesData()).isEqualTo(!offered.contains(" "));
    }

    private static SampleCluster separateTwoHosts() {
        return external()
                .runAlone("etcd1", "c2", 500)
                .runAlone("etcd2", "c2", 500)
                .setHash("etcd1", 7)
                .setHash("etcd2", 7);
    }

    @Test
    void offersShippedLogToHostsThatEachRestoredOnlyItsBackup() {
        var cluster = separateTwoHosts().runAlone("etcd3", "c2", 500).setHash("etcd3", 7);

        assertThat(listLastCommands(findOnlyCause(cluster.addBackupWithLog(500, 600, false), CauseKind.SPLIT_CLUSTER)))
                .hasSize(4)
                .last()
                .asString()
                .contains("-e snapshot=s3://bucket/prod/latest -e until=600");
    }

    @Test
    void offersOriginalDataOfHostThatWasNotRestored() {
        var cause = findOnlyCause(separateTwoHosts().stopMember("etcd3"), CauseKind.SPLIT_CLUSTER);

        assertThat(cause.steps().getFirst().commands()).isEmpty();
        assertThat(listLastCommands(cause)).hasSize(3).last().asString().contains("survivor=etcd3", "data=etcd3:");
    }

    @Test
    void offersRejoinIfOneOfTwoSeparatedHostsHasStartedEmpty() {
        var cluster =
                stacked().runAlone("cp1", "c1", 300).runAlone("cp3", "c1", 800).markAsStartedEmpty("cp1");
        cluster.editFacts("cp3", FactEdits.editLiveStatus(status -> FactEdits.copy(status, Map.of("memberId", "b3"))))
                .powerOff("cp2");

        assertThat(listLastCommands(cluster.diagnose().causes().getFirst()))
                .contains("runbook apply rejoin -i prod.yml -e member=cp1 -e survivor=cp3 --unreachable cp2");
    }

    @Test
    void asksForUnreachableHostBeforeRestoringSeparatedHosts() {
        var cause = findOnlyCause(separateTwoHosts().powerOff("etcd3"), CauseKind.SPLIT_CLUSTER);

        assertThat(cause.steps().getFirst().description()).startsWith("First try to bring back etcd3");
        assertThat(listLastCommands(cause)).hasSize(2).allMatch(command -> command.endsWith("--unreachable etcd3"));
    }

    @Test
    void keepsMajorityThatIsOnlyStoppedNextToSeparatedHosts() {
        var cluster = stacked(5).runAlone("cp1", "c2", 300).runAlone("cp2", "c2", 300);
        List.of("cp3", "cp4", "cp5").forEach(cluster::stopMember);

        assertThat(cluster.diagnose().verdict()).startsWith("Outage: etcd has no quorum");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reportsOtherNameInMemberListAsErrorOnlyIfItDoesNotRespond(boolean responds) {
        var listed = "https://old.example:2380";
        var own = new ProbeResult.ProbeSuccess();
        var cluster = external()
                .editFacts("etcd3", FactEdits.withFlag("listen-peer-urls", "https://0.0.0.0:2380"))
                .editMemberList(members -> members.map(entry -> entry.name().equals("etcd3")
                        ? new ClusterMember(entry.id(), entry.name(), List.of(listed), false)
                        : entry))
                .setEvidence(
                        "etcd3",
                        "peerProbes",
                        Map.of(
                                "https://10.0.0.3:2380",
                                own,
                                listed,
                                responds ? own : new ProbeResult.ProbeFailure("unknown host")));

        var cause = findOnlyCause(cluster, responds ? CauseKind.INVENTORY_MISMATCH : CauseKind.PEER_URL_MISMATCH);

        assertThat(cause.isError()).isEqualTo(!responds);
    }

    @Test
    void doesNotWaitForDataOfMemberThatHasNeverStarted() {
        var cluster = stacked(1)
                .editMemberList(members -> Stream.concat(members, Stream.of(UNSTARTED)))
                .loseLeader();

        var cause = findOnlyCause(cluster, CauseKind.MEMBER_NEVER_STARTED);

        assertThat(cause.steps().getFirst().description()).startsWith("Start the new member");
        assertThat(listLastCommands(cause)).containsExactly("runbook apply restore-lost-quorum -i prod.yml");
    }

    @Test
    void doesNotBlameUnstartedLearnerForLostQuorum() {
        var learner = new ClusterMember(UNSTARTED.id(), "", UNSTARTED.peerUrls(), true);
        var cluster = external()
                .editMemberList(members -> Stream.concat(members, Stream.of(learner)))
                .stopMember("etcd2")
                .stopMember("etcd3")
                .loseLeader();

        findOnlyCause(cluster, CauseKind.COMPONENT_STOPPED);
    }

    @Test
    void doesNotReportLostDataOfMemberThatHasNeverStarted() {
        var cluster = external()
                .editMemberList(members -> members.map(entry -> entry.name().equals("etcd3")
                        ? new ClusterMember(entry.id(), "", entry.peerUrls(), true)
                        : entry))
                .eraseData("etcd3");

        assertThat(findOnlyCause(cluster, CauseKind.MEMBER_DATA_LOST).formatTitle())
                .isEqualTo("etcd3: the member was added, but has never started");
    }

    @ParameterizedTest
    @CsvSource({"5m, 0, ''", "0, 0, --etcd-compaction-interval=0", "0, 1, off on some members", "0, 3, more history"})
    void namesWhatFailsToCompactFullDatabase(String interval, int compactingMembers, String expected) {
        var cluster = stacked().fillDatabase(1_000_000);
        for (int number = 1; number <= 3; number++) {
            var command = "    - kube-apiserver\n";
            cluster.editFacts(
                    "cp" + number,
                    FactEdits.replaceInManifests(
                            command, command + "    - --etcd-compaction-interval=" + interval + "\n"));
            if (number <= compactingMembers) {
                cluster.editFacts("cp" + number, FactEdits.withFlag("auto-compaction-retention", "1000h"));
            }
        }

        var advice = findOnlyCause(cluster, CauseKind.DATABASE_FULL).evidence().stream()
                .filter(line -> line.contains("filling again"))
                .collect(Collectors.joining());

        assertThat(advice).contains(expected);
        assertThat(advice.isEmpty()).isEqualTo(expected.isEmpty());
    }
}
