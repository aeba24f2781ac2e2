package dev.runbook.etcd.doctor.diagnosis;

import static dev.runbook.etcd.doctor.diagnosis.SampleCluster.external;
import static dev.runbook.etcd.doctor.diagnosis.SampleCluster.stacked;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that advice that loses data rests on enough evidence, and that similar harmless states are told apart. */
class DataLossAdviceTest {
    private static final String HASH_DIFFERS = "{\"level\":\"fatal\",\"msg\":\"discovery failed\",\"error\":\"a2 found"
            + " data inconsistency with peers\"}";
    private static final String REMOVED = "{\"level\":\"warn\",\"msg\":\"server error\",\"error\":\"the member has been"
            + " permanently removed from the cluster\"}";

    private static List<NextStep> listLosingSteps(Diagnosis diagnosis) {
        return diagnosis.causes().stream()
                .flatMap(cause -> cause.steps().stream())
                .filter(NextStep::losesData)
                .toList();
    }

    private static Cause assertOnlyCause(SampleCluster cluster, CauseKind kind) {
        var causes = cluster.diagnose().causes();
        assertThat(causes).extracting(Cause::kind).containsExactly(kind);
        return causes.getFirst();
    }

    private static SampleCluster eraseMajority() {
        return stacked().eraseData("cp2").eraseData("cp3").loseLeader();
    }

    private static SampleCluster hideFilesOfRunningMajority() {
        var hide = FactEdits.editData(FactEdits::asMissing);
        return stacked().editFacts("cp2", hide).editFacts("cp3", hide);
    }

    private static SampleCluster raiseCorruptAlarm() {
        return stacked().setStatus("alarms", List.of("CORRUPT a2")).setHash("cp1", 7);
    }

    static Stream<SampleCluster> listStatesThatCostData() {
        return Stream.of(
                eraseMajority(),
                eraseMajority().eraseData("cp1").addBackup(400),
                stacked().powerOff("cp2").powerOff("cp3").loseLeader(),
                stacked().deleteFilesOfRunningMember("cp1").deleteFilesOfRunningMember("cp2"),
                stacked().addBackup(90_000),
                stacked().runAlone("cp3", "c1", 300),
                stacked().runAlone("cp3", "c1", 900),
                stacked().runAlone("cp1", "c1", 20).addDataElsewhere("cp1", "c1", 500),
                stacked().stopMember("cp3").editMemberList(members -> members.limit(2)),
                raiseCorruptAlarm().setHash("cp3", 7));
    }

    @ParameterizedTest
    @MethodSource("listStatesThatCostData")
    void advisesLossOnlyIfStatePersists(SampleCluster cluster) {
        assertThat(cluster.needsConfirmation()).isTrue();
        assertThat(listLosingSteps(cluster.diagnose()))
                .isNotEmpty()
                .allSatisfy(step -> assertThat(step.cost()).contains("are lost").doesNotContain("no data loss"));
        assertThat(listLosingSteps(cluster.diagnoseAfter(Optional.empty()))).isEmpty();
        assertThat(listLosingSteps(cluster.diagnoseAfter(Optional.of(stacked()))))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"90000, 90500, false", "100, 90500, false", "100, 200, true"})
    void includesShippedLogInRestoreAfterLoss(long backup, long logged, boolean diverged) {
        assertThat(listLosingSteps(
                        stacked().addBackupWithLog(backup, logged, diverged).diagnose()))
                .singleElement()
                .asString()
                .contains("-e snapshot=s3://bucket/prod/latest -e until=" + logged, "--identity key.txt");
    }

    @Test
    void acceptsClusterThatHasPassedShippedLog() {
        assertThat(stacked().addBackupWithLog(100, 200, false).diagnose().causes())
                .isEmpty();
    }

    @Test
    void advisesBackupIfOnlySurvivorHasStartedEmpty() {
        var cluster = eraseMajority().setHistory("cp1", 1, "", Optional.empty());

        var cause = cluster.diagnose().causes().getFirst();

        assertThat(cause.kind()).isEqualTo(CauseKind.ALL_DATA_LOST);
        assertThat(cause.toString())
                .contains("cp1: the member has never stored a key", "snapshot=FILE")
                .doesNotContain("restore-lost-quorum", "until=latest");
    }

    @Test
    void rescuesDeletedFilesUnlessIntactMemberIsAsRecent() {
        var cluster = stacked()
                .deleteFilesOfRunningMember("cp1")
                .eraseData("cp2")
                .stopMember("cp3")
                .loseLeader();
        assertThat(cluster.diagnose().causes()).extracting(Cause::kind).doesNotContain(CauseKind.DATA_FILES_DELETED);

        cluster.setHistory("cp3", 1, "abc", Optional.empty());

        assertThat(cluster.diagnose().causes().getFirst().kind()).isEqualTo(CauseKind.DATA_FILES_DELETED);
    }

    @Test
    void rescuesDatabaseThatWasDeletedWithoutItsLog() {
        var cluster = eraseMajority()
                .editFacts("cp1", FactEdits.editData(data -> FactEdits.copy(data, Map.of("databaseBytes", 0L))))
                .setStorage("cp1", "openLogs", List.of("/var/lib/etcd/member/wal/0.wal"));

        var cause = cluster.diagnose().causes().getFirst();

        assertThat(cause.kind()).isEqualTo(CauseKind.DATA_FILES_DELETED);
        assertThat(cause.steps().getFirst().commands().getFirst()).contains("/proc/$pid/fd");
    }

    @Test
    void doesNotCallBackupNewerThanDatabaseWithDamagedLastPage() {
        var cluster = eraseMajority().stopMember("cp1").damageLastPage("cp1").addBackup(400);

        assertThat(cluster.diagnose().causes().getFirst().toString())
                .contains("cp1: a page of the database is damaged", "The damaged data on cp1 may be newer")
                .doesNotContain("higher revision", "the data is intact");
    }

    @Test
    void namesSplitInVerdict() {
        assertThat(stacked().runAlone("cp3", "c2", 300).diagnose().verdict()).contains("etcd has split");
    }

    @Test
    void doesNotPauseForHarmlessAdvice() {
        assertThat(List.of(stacked(), stacked().eraseData("cp3"), external().stopMember("etcd1")))
                .noneMatch(SampleCluster::needsConfirmation);
    }

    @Test
    void withholdsRestoreIfDifferentHostsWereDownBeforePause() {
        var before = stacked().powerOff("cp1").powerOff("cp2").loseLeader();
        var after = stacked().powerOff("cp2").powerOff("cp3").loseLeader();
        assertThat(listLosingSteps(after.diagnoseAfter(Optional.of(before)))).isEmpty();
    }

    @Test
    void withholdsAdviceThatOnlyOneSourceSupports() {
        var diagnosis = hideFilesOfRunningMajority().diagnose();

        assertThat(listLosingSteps(diagnosis)).isEmpty();
        assertThat(diagnosis.causes().getFirst().summary()).startsWith("unconfirmed: ");
    }

    @Test
    void blamesNoMemberUnlessMajorityAgrees() {
        var diagnosis = raiseCorruptAlarm().setHash("cp3", 8).diagnose();

        assertThat(listLosingSteps(diagnosis)).isEmpty();
        assertThat(diagnosis.causes().getFirst().summary()).endsWith("it is unknown which member is right");
    }

    @Test
    void withholdsRestoreWithoutPremises() {
        var commands = stacked().createCommands();
        var restore = NextStep.createRestoreStep("Restore.", List.of(commands.formatApply("restore")), "");
        var cause = Cause.inCluster(CauseKind.UNKNOWN, "broken", List.of(), restore);
        assertThat(new DataLossGuard(List.of(cause), commands).review(cause).steps())
                .doesNotContain(restore);
    }

    @Test
    void recognizesThatOpenFilesWereNotDeleted() {
        var cluster = hideFilesOfRunningMajority();
        List.of("cp2", "cp3").forEach(host -> cluster.setStorage(host, "openLogs", List.of("/d/member/wal/0.wal")));
        assertOnlyCause(cluster, CauseKind.DATA_DIRECTORY_CHANGED);
    }

    @Test
    void pointsMembersBackToCurrentData() {
        var cluster = eraseMajority().addDataElsewhere("cp2", "c1", 480).addDataElsewhere("cp3", "c1", 500);
        assertThat(assertOnlyCause(cluster, CauseKind.DATA_DIRECTORY_CHANGED)
                        .steps()
                        .getFirst()
                        .commands())
                .hasSize(2)
                .allMatch(command -> command.contains("sed -E") && command.contains("/srv/etcd"));
    }

    @ParameterizedTest
    @CsvSource({"c1, 499", "c0, 900"})
    void doesNotPointMembersToOutdatedOrForeignData(String clusterId, long revision) {
        assertOnlyCause(
                eraseMajority()
                        .addDataElsewhere("cp2", clusterId, revision)
                        .addDataElsewhere("cp3", clusterId, revision),
                CauseKind.QUORUM_LOST);
    }

    @ParameterizedTest
    @ValueSource(strings = {REMOVED, HASH_DIFFERS})
    void offersBothSidesAfterForcedMemberHasRemovedItsPeers(String log) {
        var cluster = stacked().crashMember("cp2", log).crashMember("cp3", log).runAlone("cp1", "c1", 490);
        assertThat(assertOnlyCause(cluster, CauseKind.SPLIT_CLUSTER).steps())
                .extracting(NextStep::losesData)
                .containsExactly(false, true, true);
    }

    @ParameterizedTest
    @ValueSource(strings = {"NOSPACE f4", "NOSPACE a1", "CORRUPT f4"})
    void disarmsAlarmThatMembersContradict(String alarm) {
        var cluster = stacked()
                .setStatus("alarms", List.of(alarm))
                .setStatus("database", Optional.of(new MemberStatusResult.DatabaseSize(3_800_000, 3_000_000)));
        List.of("cp1", "cp2", "cp3").forEach(host -> cluster.setHash(host, 7));
        assertThat(assertOnlyCause(cluster, CauseKind.STALE_ALARM)
                        .steps()
                        .getFirst()
                        .commands())
                .singleElement()
                .asString()
                .contains("alarm disarm");
    }

    @Test
    void doesNotDisarmCorruptAlarmAlongWithStaleAlarm() {
        assertOnlyCause(stacked().setStatus("alarms", List.of("NOSPACE f4", "CORRUPT a2")), CauseKind.CORRUPT_ALARM);
    }

    @Test
    void doesNotConcludeOutageFromFailedTunnels() {
        var cluster = stacked();
        for (var host : List.of("cp1", "cp2", "cp3")) {
            cluster.editFacts(
                    host,
                    FactEdits.withUnreachableMember(
                            "Name or service not known", MemberUnreachableReason.TUNNEL_FAILED));
        }
        assertOnlyCause(cluster, CauseKind.NO_RESPONSE);
        assertThat(cluster.diagnose().status()).isEqualTo(Diagnosis.ClusterStatus.UNKNOWN);
        assertThat(cluster.diagnose().causes().getFirst().summary()).startsWith("no SSH tunnel reaches etcd");
    }

    @Test
    void doesNotConcludeOutageFromTimeouts() {
        var cluster = stacked();
        List.of("cp1", "cp2", "cp3")
                .forEach(host -> cluster.editFacts(
                        host, FactEdits.withUnreachableMember("timed out", MemberUnreachableReason.TIMED_OUT)));
        assertOnlyCause(cluster, CauseKind.NO_RESPONSE);
        assertThat(cluster.diagnose().status()).isEqualTo(Diagnosis.ClusterStatus.UNKNOWN);
        assertThat(cluster.needsConfirmation()).isTrue();
    }

    @Test
    void deletesUnusedFilesOnlyWithQuorum() {
        var cluster = stacked()
                .setDisk("cp2", "freeBytes", 0L)
                .setStorage("cp2", "leftovers", Map.of("/d/1-1.snap.broken", 5L, "/d/1-2.snap.broken", 5L));
        var cause = assertOnlyCause(cluster, CauseKind.DISK_FULL);
        assertThat(cause.evidence()).anyMatch(line -> line.startsWith("etcd never removes /d/*.snap.broken: 2 files"));
        assertThat(cause.steps().getFirst().commands().getFirst()).contains("find /d ", "-delete");
        assertThat(assertOnlyCause(cluster.loseLeader(), CauseKind.DISK_FULL)
                        .steps()
                        .toString())
                .doesNotContain("-delete");
    }
}
