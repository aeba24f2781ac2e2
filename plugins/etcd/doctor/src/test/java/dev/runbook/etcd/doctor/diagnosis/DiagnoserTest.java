package dev.runbook.etcd.doctor.diagnosis;

import static dev.runbook.etcd.cluster.facts.FactEdits.copy;
import static dev.runbook.etcd.doctor.diagnosis.SampleCluster.external;
import static dev.runbook.etcd.doctor.diagnosis.SampleCluster.stacked;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.facts.StartupPrerequisite;
import dev.runbook.etcd.cluster.health.HealthIndicator;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.doctor.diagnosis.Diagnosis.ClusterStatus;
import dev.runbook.etcd.doctor.evidence.ArchiveEvidence;
import dev.runbook.etcd.doctor.evidence.ComponentLog;
import dev.runbook.etcd.doctor.evidence.HostEvidence;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.MemberFileFault;
import dev.runbook.etcd.history.archive.ArchiveLoss;
import dev.runbook.etcd.history.archive.ArchiverStatus;
import dev.runbook.etcd.history.select.RecoverableWindow;
import dev.runbook.etcd.history.select.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the root causes and repair commands that the diagnoser reports for a faulty cluster. The sample log lines were
 * copied from real processes.
 */
class DiagnoserTest {
    private static final String UNKNOWN_FLAG =
            "2026-12-26T19:32:49.3Z stderr F flag provided but not defined: -data-dri\n"
                    + "2026-12-26T19:32:49.3Z stderr F Usage:";
    private static final String MANIFESTS = "/etc/kubernetes/manifests/";

    /** Asserts the causes, one per line, each followed by the commands of all its steps. */
    private static Diagnosis assertCauses(SampleCluster cluster, ClusterStatus status, String expected) {
        var diagnosis = cluster.diagnose();
        var lines = diagnosis.causes().stream()
                .flatMap(cause -> Stream.concat(
                        Stream.of((cause.isError() ? "" : "warning: ") + cause.formatTitle()),
                        cause.steps().stream()
                                .flatMap(step -> step.commands().stream())
                                .map(command -> "  " + command)));
        assertThat(lines.collect(Collectors.joining("\n"))).isEqualTo(expected.strip());
        assertThat(diagnosis.status()).isEqualTo(status);
        return diagnosis;
    }

    @Test
    void reportsNoProblemsInHealthyClusters() {
        assertCauses(external(), ClusterStatus.HEALTHY, "");
        assertThat(assertCauses(stacked(), ClusterStatus.HEALTHY, "").verdict())
                .isEqualTo("Healthy: no problem was found. Members with a leader: 3 of 3. API servers ready: 3 of 3.");
    }

    @Test
    void startsStoppedMembersWithDataInsteadOfRestoring() {
        assertCauses(
                external().stopMember("etcd2").stopMember("etcd3").loseLeader().addBackup(400),
                ClusterStatus.OUTAGE,
                """
                etcd2, etcd3: etcd is stopped
                  ssh etcd2 'systemctl start --no-block etcd.service'
                  ssh etcd3 'systemctl start --no-block etcd.service'
                """);
    }

    @Test
    void suggestsStartingStoppedMemberBeforeRejoiningMemberThatLostData() {
        assertCauses(external().eraseData("etcd1").stopMember("etcd2").loseLeader(), ClusterStatus.OUTAGE, """
            etcd2: etcd is stopped
              ssh etcd2 'systemctl start --no-block etcd.service'
            etcd1: the member has lost its data
              runbook apply rejoin -i prod.yml -e member=etcd1
            """);
    }

    @Test
    void suggestsRejoiningMembersOneAtATimeWhenTwoHaveLostData() {
        assertCauses(stacked(5).eraseData("cp2").eraseData("cp4"), ClusterStatus.DEGRADED, """
            cp2, cp4: the member has lost its data
              runbook apply remove-member -i prod.yml -e member=cp4
              runbook apply rejoin -i prod.yml -e member=cp2
              runbook apply rejoin -i prod.yml -e member=cp4
            """);
    }

    @Test
    void restoresFromOnlySurvivorEvenIfBackupExists() {
        var diagnosis = assertCauses(
                stacked().eraseData("cp2").eraseData("cp3").loseLeader().addBackup(400), ClusterStatus.OUTAGE, """
                quorum is lost: it needs 2 members with intact data, and 1 is available
                  runbook apply restore-lost-quorum -i prod.yml
                """);
        assertThat(diagnosis.verdict()).contains("etcd has no quorum", "API servers ready: 0 of 3");
    }

    @Test
    void suggestsCheckingUnreachableHostsBeforeRestoringQuorum() {
        assertCauses(stacked().powerOff("cp2").powerOff("cp3").loseLeader(), ClusterStatus.OUTAGE, """
            quorum is lost: it needs 2 members with intact data, and 1 is available
              ssh cp2 uptime
              ssh cp3 uptime
              runbook apply restore-lost-quorum -i prod.yml --unreachable cp2,cp3
            """);
    }

    @Test
    void restoresBackupOnlyIfNoHostHasData() {
        var diagnosis = assertCauses(eraseAllData().addBackup(400), ClusterStatus.OUTAGE, """
            no member has usable data
              runbook apply restore -i prod.yml -e snapshot=s3://bucket/prod/latest --identity key.txt
            """);
        assertThat(diagnosis.causes().getFirst().steps().getFirst().cost())
                .endsWith("writes after 2026-01-02T02:04:05Z are lost");
    }

    private static SampleCluster eraseAllData() {
        return stacked().eraseData("cp1").eraseData("cp2").eraseData("cp3");
    }

    @Test
    void suggestsRestoringFromRenamedDataDirectoryBeforeOlderBackup() {
        assertCauses(
                eraseAllData().addCopy("cp2", "/var/lib/etcd.bak", "c1", 450).addBackup(400),
                ClusterStatus.OUTAGE,
                """
                no member has usable data
                  runbook apply restore-lost-quorum -i prod.yml -e data=cp2:/var/lib/etcd.bak
                  runbook apply restore -i prod.yml -e snapshot=s3://bucket/prod/latest --identity key.txt
                """);
    }

    /** Returns a cluster whose only survivor is at revision 500. */
    private static SampleCluster keepOneSurvivor() {
        return stacked().eraseData("cp2").eraseData("cp3").stopMember("cp1");
    }

    @Test
    void ordersSurvivorCopyAndBackupByRevision() {
        assertCauses(
                keepOneSurvivor().addCopy("cp2", "/var/lib/etcd.bak", "c1", 550).addBackup(600),
                ClusterStatus.OUTAGE,
                """
                quorum is lost: it needs 2 members with intact data, and 1 is available
                  runbook apply restore -i prod.yml -e snapshot=s3://bucket/prod/latest --identity key.txt
                  runbook apply restore-lost-quorum -i prod.yml -e data=cp2:/var/lib/etcd.bak -e survivor=cp2:/var/lib/etcd.bak
                  runbook apply restore-lost-quorum -i prod.yml
                """);
    }

    @Test
    void prefersSurvivorWhoseLogMayReachBeyondBackup() {
        assertCauses(keepOneSurvivor().setDataOnDisk("cp1", "c1", 2, 1100).addBackup(600), ClusterStatus.OUTAGE, """
            quorum is lost: it needs 2 members with intact data, and 1 is available
              runbook apply restore-lost-quorum -i prod.yml
              runbook apply restore -i prod.yml -e snapshot=s3://bucket/prod/latest --identity key.txt
            """);
    }

    /** Without a revision bump, the data from before a restore has a higher revision than the current data. */
    @Test
    void prefersSurvivorToDataThatRestoreReplaced() {
        assertCauses(
                keepOneSurvivor()
                        .addCopy("cp2", "/var/lib/etcd.runbook-r1/old", "c0", 700)
                        .recordRestore("cp2", "c1", "c0"),
                ClusterStatus.OUTAGE,
                """
                quorum is lost: it needs 2 members with intact data, and 1 is available
                  runbook apply restore-lost-quorum -i prod.yml
                  runbook apply restore-lost-quorum -i prod.yml -e data=cp2:/var/lib/etcd.runbook-r1/old -e survivor=cp2:/var/lib/etcd.runbook-r1/old
                """);
    }

    @Test
    void namesMountUnitInsteadOfRestoringIfMembersStartedWithoutTheirDisks() {
        var cluster = stacked().setStatus("revision", 5L).addBackup(400);
        cluster.unmountDataDisk("cp1", "/etc/systemd/system/var-lib-etcd.mount");
        assertThat(cluster.diagnose().causes()).extracting(Cause::kind).containsExactly(CauseKind.DISK_NOT_MOUNTED);
    }

    @Test
    void suggestsMountingDataDisksInsteadOfRestoringBackup() {
        var cluster = eraseAllData().addBackup(400);
        List.of("cp1", "cp2", "cp3").forEach(host -> cluster.unmountDataDisk(host, "/etc/fstab"));
        assertCauses(cluster, ClusterStatus.OUTAGE, """
            cp1, cp2, cp3: the disk of the data directory is not mounted
              ssh cp1 'mount /var/lib/etcd'
              ssh cp2 'mount /var/lib/etcd'
              ssh cp3 'mount /var/lib/etcd'
            """);
    }

    @Test
    void suggestsCopyingOpenDatabaseWhenFilesOfRunningMembersWereDeleted() {
        var withQuorum = stacked().deleteFilesOfRunningMember("cp1").deleteFilesOfRunningMember("cp2");
        var lastMember = stacked()
                .deleteFilesOfRunningMember("cp1")
                .eraseData("cp2")
                .eraseData("cp3")
                .loseLeader();
        for (var cluster : List.of(withQuorum, lastMember)) {
            // Renewing the certificate would restart the members, so the expired certificate must not be reported
            // first.
            var causes = cluster.addBackup(400)
                    .addCertificate("cp1", "/pki/peer.crt", Duration.ofDays(-1))
                    .diagnose()
                    .causes();
            assertThat(causes)
                    .extracting(Cause::kind)
                    .containsExactly(CauseKind.DATA_FILES_DELETED, CauseKind.CERTIFICATE_EXPIRY);
            assertThat(causes.getFirst().steps().getFirst().commands().getFirst())
                    .startsWith("ssh cp1 ")
                    .contains("/proc/$pid/fd");
            assertThat(causes.getFirst().steps().getFirst().commands())
                    .noneMatch(command -> command.contains("apply backup"))
                    .anyMatch(command ->
                            command.startsWith("runbook snapshot status --skip-hash-check rescued-r500.db && ssh cp1 "))
                    .endsWith("runbook apply restore -i prod.yml -e snapshot=rescued-r500.db -e skip_hash_check=true");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sudo requires a password for ops on cp2, but none was provided",
                "no SSH credentials are available",
                "SSH connection to 10.0.0.2 port 22 through gate failed: sshd on the jump host does not allow TCP"
                        + " forwarding",
                "ssh failed to connect to 10.0.0.2 port 22: Host key verification failed."
            })
    void doesNotRestoreWithoutHostsThatOnlyRejectController(String error) {
        var cluster = eraseAllData().failSsh("cp2", "unreachable", error).failSsh("cp3", "unreachable", error);
        assertCauses(cluster.addBackup(400), ClusterStatus.UNKNOWN, """
            cp2, cp3: the host cannot be examined over SSH
            cp1: the member has lost its data
              runbook apply rejoin -i prod.yml -e member=cp1
            """);
    }

    @Test
    void doesNotSuggestRestoreWhenSshTimesOutButMembersRespond() {
        assertCauses(stacked().eraseData("cp1").timeOutSsh("cp2").timeOutSsh("cp3"), ClusterStatus.UNKNOWN, """
            cp2, cp3: the host is up, but cannot be examined over SSH
            cp1: the member has lost its data
              runbook apply rejoin -i prod.yml -e member=cp1
            """);
    }

    @Test
    void suggestsStartingLastReachableMemberInsteadOfRestoring() {
        assertThat(listKinds(external().stopMember("etcd1").powerOff("etcd2").powerOff("etcd3")))
                .containsExactly(CauseKind.COMPONENT_STOPPED, CauseKind.HOST_UNREACHABLE);
    }

    private static List<CauseKind> listKinds(SampleCluster cluster) {
        return cluster.diagnose().causes().stream().map(Cause::kind).toList();
    }

    private static NextStep findFirstStep(SampleCluster cluster) {
        return cluster.diagnose().causes().getFirst().steps().getFirst();
    }

    @Test
    void doesNotRestoreWhileMembersOutsideInventoryRespond() {
        var cluster = stacked().eraseData("cp1").removeFromInventory("cp2").removeFromInventory("cp3");
        assertCauses(cluster.addBackup(400), ClusterStatus.UNKNOWN, """
            cp1: the member has lost its data
              runbook apply rejoin -i prod.yml -e member=cp1
            members are running on hosts that were not examined
            """);
    }

    @Test
    void suggestsRecoveringMembersMissingFromInventoryBeforeRestoring() {
        var cluster = stacked().stopMember("cp2").stopMember("cp3").loseLeader();
        assertThat(findFirstStep(cluster.removeFromInventory("cp2").removeFromInventory("cp3"))
                        .description())
                .startsWith("First try to bring back cp2, cp3");
    }

    @Test
    void doesNotReportDataAsCorruptAfterReadTimeout() {
        var cluster = external().eraseData("etcd2").eraseData("etcd3").stopMember("etcd1");
        assertThat(listKinds(cluster.editFacts(
                        "etcd1",
                        host -> host.withMemberDataOnDisk(List.of(new MemberDataOnDisk.UnreadData(
                                host.member().orElseThrow().data().path(), "timed out"))))))
                .containsExactly(CauseKind.COMPONENT_STOPPED, CauseKind.MEMBER_DATA_LOST);
    }

    @Test
    void suggestsRestoringFromMemberWithHighestRaftTermRatherThanLongestLog() {
        var cluster =
                stacked(5).eraseData("cp4").eraseData("cp5").stopMember("cp3").setDataOnDisk("cp3", "other");
        cluster.loseLeader().setDataOnDisk("cp1", "c1", 2, 990).setDataOnDisk("cp2", "c1", 3, 950);
        assertThat(findFirstStep(cluster).commands())
                .containsExactly("runbook apply restore-lost-quorum -i prod.yml -e survivor=cp2");
    }

    @Test
    void asksForSurvivorWhateverRevisionSeparateClusterHas() {
        for (long revision : List.of(300L, 90_000L)) {
            assertCauses(stacked().runAlone("cp3", "c2", revision), ClusterStatus.DEGRADED, """
                cp3: the member belongs to a different cluster, and only you can decide which cluster is current
                  runbook apply rejoin -i prod.yml -e member=cp3 -e survivor=cp1
                  runbook apply rejoin -i prod.yml -e member=cp1,cp2 -e survivor=cp3
                """);
        }
    }

    @Test
    void suggestsRecoveringOfflineMembersFirstWhenClusterHasLessDataThanBackup() {
        var cluster = stacked(5)
                .stopMember("cp4")
                .setHistory("cp4", 2, "abc", Optional.of(""))
                .powerOff("cp5");

        assertCauses(cluster.setStatus("revision", 1L).addBackup(3), ClusterStatus.DEGRADED, """
            the cluster may lack writes that cp4 has
              ssh cp5 uptime
              runbook apply restore-lost-quorum -i prod.yml -e data=cp4:/var/lib/etcd -e survivor=cp4 --unreachable cp5
              runbook apply rejoin -i prod.yml -e member=cp4 -e allow=cluster-lacks-writes --unreachable cp5
              runbook apply restore -i prod.yml -e snapshot=s3://bucket/prod/latest --unreachable cp5 --identity key.txt
            """);
    }

    @ParameterizedTest
    @CsvSource({
        "abcd, systemctl start",
        "'', restore-lost-quorum",
        "ab, restore-lost-quorum",
        "wxyz, restore-lost-quorum",
        "abxy, apply rejoin",
        "...., apply rejoin"
    })
    void startsStoppedMemberOnlyIfClusterContinuesItsData(String clusterHistory, String advice) {
        var cluster = external().stopMember("etcd3").setHistory("etcd3", 2, "abc", Optional.of(clusterHistory));

        assertThat(cluster.diagnose().causes())
                .singleElement()
                .satisfies(
                        cause -> assertThat(cause.steps().getFirst().commands().getFirst())
                                .contains(advice));
    }

    @ParameterizedTest
    @CsvSource({
        "1, ab, abc, systemctl start",
        "3, '', '', survivor=etcd3",
        "1, '', '', survivor=etcd3",
        "1, x, abc, restore-lost-quorum"
    })
    void startsStoppedClusterOnlyIfMembersHaveOneHistory(long term, String first, String second, String advice) {
        var cluster = external()
                .stopMember("etcd1")
                .stopMember("etcd2")
                .stopMember("etcd3")
                .setHistory("etcd1", term, first, Optional.empty())
                .setHistory("etcd2", second.isEmpty() ? term : 2, second, Optional.empty())
                .setHistory("etcd3", 2, "abc", Optional.empty());

        assertThat(findFirstStep(cluster).commands().getFirst()).contains(advice);
    }

    @Test
    void rejoinsEmptyMemberThatCannotFollowLeader() {
        var cluster = external()
                .crashMember("etcd3", "panic: tocommit(9) is out of range [lastIndex(3)]")
                .setHistory("etcd3", 1, "", Optional.of("abc"));

        assertThat(findFirstStep(cluster).commands().getLast()).endsWith("apply rejoin -i prod.yml -e member=etcd3");
    }

    /** Such a member skips the cluster's next entries, including its own announcement, and never becomes ready. */
    @Test
    void startsEmptyMemberOnlyIfItsLogIsNotAheadOfCluster() {
        assertThat(findFirstStep(external().stopMember("etcd3").setLogWithoutWrites("etcd3", 9))
                        .commands()
                        .getLast())
                .endsWith("apply rejoin -i prod.yml -e member=etcd3");
        assertThat(findFirstStep(external().stopMember("etcd3").setLogWithoutWrites("etcd3", 0))
                        .commands()
                        .getLast())
                .contains("systemctl start etcd");
    }

    @Test
    void keepsDataOfMemberThatFollowsEmptyMajority() {
        var cluster = stacked().setHash("cp1", 7, 1).setHash("cp2", 7, 1).setHash("cp3", 7, 500);

        assertThat(findFirstStep(cluster).commands().getLast())
                .endsWith("apply restore -i prod.yml -e snapshot=cp3-r500.db");
    }

    @Test
    void reportsMemberWithOtherDataWithoutAlarm() {
        assertCauses(stacked().setHash("cp1", 7).setHash("cp2", 8).setHash("cp3", 7), ClusterStatus.DEGRADED, """
            cp2: the member's data differs from the data of the other members
              runbook apply remove-member -i prod.yml -e member=cp2
              runbook apply rejoin -i prod.yml -e member=cp2 -e allow=cluster-lacks-writes
            """);
        assertCauses(
                stacked().failHash("cp2"), ClusterStatus.AT_RISK, "warning: the members' data could not be compared");
    }

    @Test
    void doesNotSuggestRemovalIfMajorityHasCorruptAlarms() {
        var cluster = stacked().setStatus("alarms", List.of("CORRUPT a2", "CORRUPT a3"));
        assertThat(listKinds(cluster)).containsExactly(CauseKind.CORRUPT_ALARM);
        assertThat(findFirstStep(cluster).commands()).singleElement().asString().contains("endpoint hashkv");
        assertThat(findFirstStep(stacked()
                                .setHash("cp1", 7)
                                .setHash("cp3", 7)
                                .setStatus("alarms", List.of("CORRUPT a2")))
                        .commands()
                        .getFirst())
                .endsWith("remove-member -i prod.yml -e member=cp2");
    }

    @Test
    void doesNotMountDiskOverFilesOfRunningMember() {
        assertCauses(
                stacked().unmountDataDisk("cp1", "/etc/fstab"),
                ClusterStatus.DEGRADED,
                "cp1: the disk of the data directory is not mounted");
    }

    @Test
    void removesForceNewClusterBeforeStartingKubelet() {
        var cluster = stacked().stopMember("cp1").setUnit("cp1", "kubelet.service", "inactive");
        assertThat(listKinds(cluster.editFacts("cp1", FactEdits.withFlag("force-new-cluster", "true"))))
                .containsExactly(CauseKind.FORCE_NEW_CLUSTER, CauseKind.KUBELET_DOWN);
    }

    @Test
    void warnsBeforeStartingKubeletOfMemberWithoutData() {
        assertThat(findFirstStep(stacked().eraseData("cp1").setUnit("cp1", "kubelet.service", "inactive"))
                        .description())
                .startsWith("First take the host out of the API load balancer.");
    }

    @Test
    void reportsMemberThatIsDownWhileKubeletUnitIsMasked() {
        var cluster = stacked().stopMember("cp2").editFacts("cp2", host -> copy(host, Map.of("units", Map.of())));
        assertThat(cluster.diagnose().causes())
                .extracting(Cause::formatTitle)
                .containsExactly("cp2: etcd is not running, and the cause is unknown");
    }

    @ParameterizedTest
    @CsvSource({"etcd2, DEGRADED", "etcd1 etcd2 etcd3, UNKNOWN"})
    void namesMaskedUnitOfRunningMember(String hosts, ClusterStatus status) {
        var masked = new StartupPrerequisite(
                new StartupRequirement.RequiredUnit("etcd", "etcd.service", List.of()),
                Optional.of("its LoadState is masked"));
        var cluster = external();
        for (var name : hosts.split(" ", -1)) {
            cluster.editFacts(name, FactEdits.withoutMember())
                    .setEvidence(name, "peerProbes", Map.of())
                    .editFacts(
                            name, host -> copy(host, Map.of("units", Map.of(), "start", Optional.of(List.of(masked)))));
        }

        var diagnosis = cluster.diagnose();

        assertThat(diagnosis.causes()).singleElement().satisfies(cause -> {
            assertThat(cause.summary()).startsWith("etcd is running, but cannot be examined or restarted");
            assertThat(cause.evidence()).contains("etcd.service: its LoadState is masked");
        });
        assertThat(diagnosis.status()).isEqualTo(status);
    }

    @Test
    void reportsMissingSchedulerManifest() {
        assertThat(stacked().removeManifest("cp2", "kube-scheduler").diagnose().causes())
                .extracting(Cause::formatTitle)
                .containsExactly("cp2: kube-scheduler has no manifest and no systemd unit");
    }

    /** The facts have no member in both cases, so the API server's endpoint matches none. */
    @Test
    void doesNotBlameApiServerWhenItsMemberHasNoUsableConfiguration() {
        var invalid = stacked()
                .crashMember("cp2", "flag provided but not defined: -snapshot-cuont")
                .stopContainer("cp2", "etcd")
                .editFacts("cp2", FactEdits.withoutMember())
                .editFacts("cp2", FactEdits.withProblem("member-config"));
        var missing =
                stacked().stopMember("cp2").removeManifest("cp2", "etcd").editFacts("cp2", FactEdits.withoutMember());

        assertThat(invalid.diagnose().causes())
                .extracting(Cause::formatTitle)
                .containsExactly("cp2: etcd exits because its configuration has an unknown flag");
        assertThat(missing.diagnose().causes())
                .extracting(Cause::formatTitle)
                .containsExactly("cp2: etcd has no manifest and no systemd unit");
    }

    @Test
    void reportsUnreadyApiServerEvenIfEtcdMemberIsMissingFromInventory() {
        var cluster =
                external().removeFromInventory("etcd3").setEvidence("cp8", "apiServerFailure", Optional.of("500"));
        assertThat(cluster.diagnose().causes().getFirst().formatTitle())
                .isEqualTo("cp8: kube-apiserver is running but not ready, and the cause is unknown");
    }

    @ParameterizedTest
    @ValueSource(strings = {"unreadable", "client-url-unreachable"})
    void doesNotReportHealthIfCheckFailed(String code) {
        assertCauses(
                stacked().editFacts("cp1", FactEdits.withProblem(code)),
                ClusterStatus.AT_RISK,
                "warning: cp1: a check could not be completed");
    }

    @Test
    void doesNotCountApiServerThatWasNotCheckedAsReady() {
        var embedded = Optional.of(new ApiServerFacts("k3s.service", Map.of(), List.of()));
        var diagnosis = external()
                .editFacts("cp8", host -> copy(host, Map.of("apiServer", embedded)))
                .diagnose();
        assertThat(diagnosis.verdict()).endsWith("API servers ready: 1 of 1.");
        assertThat(diagnosis.notes()).singleElement().asString().startsWith("The API server on cp8 was not checked");
    }

    @Test
    void doesNotReportOutageWhenOnlySshLoginToApiServerHostsFails() {
        var cluster = external();
        List.of("cp8", "cp9")
                .forEach(host -> cluster.failSsh(host, FactCollector.LOGIN_REFUSED, "authentication failed"));
        assertCauses(cluster, ClusterStatus.DEGRADED, "cp8, cp9: the host is up, but cannot be examined over SSH");
    }

    @Test
    void reportsNonNumericApiServerPortAsInvalidConfiguration() {
        var cluster = external()
                .editFacts(
                        "cp8",
                        FactEdits.replaceInManifests(
                                "- kube-apiserver\n", "- kube-apiserver\n    - --secure-port=644e\n"))
                .stopContainer("cp8", "kube-apiserver")
                .addLog("cp8", "kube-apiserver", "Error: invalid argument \"644e\" for \"--secure-port\" flag");
        assertThat(listKinds(cluster)).containsExactly(CauseKind.INVALID_CONFIGURATION);
    }

    @Test
    void reportsClusterWhoseDataIsOlderThanLatestBackup() {
        assertCauses(stacked().addBackup(500), ClusterStatus.HEALTHY, "");
        assertCauses(stacked().addBackup(90_000), ClusterStatus.DEGRADED, """
            the cluster may lack writes that a backup has
              runbook apply restore -i prod.yml -e snapshot=s3://bucket/prod/latest --identity key.txt
            """);
    }

    @Test
    void suggestsCheckingUnreachableHostBeforeRemovingItsMember() {
        assertCauses(stacked().powerOff("cp3"), ClusterStatus.DEGRADED, """
            cp3: the host is unreachable
              ssh cp3 uptime
              runbook apply remove-member -i prod.yml -e member=a3 --unreachable cp3
            """);
    }

    @Test
    void doesNotSuggestRemovingMemberWhenOnlySshFails() {
        assertCauses(
                stacked().timeOutSsh("cp3"),
                ClusterStatus.DEGRADED,
                "cp3: the host is up, but cannot be examined over SSH");
    }

    @Test
    void reportsUnknownStatusWhenSshLoginFailsOnEveryHost() {
        var cluster = stacked();
        List.of("cp1", "cp2", "cp3")
                .forEach(host -> cluster.failSsh(host, FactCollector.LOGIN_REFUSED, "authentication failed"));
        assertCauses(cluster, ClusterStatus.UNKNOWN, "cp1, cp2, cp3: the host is up, but cannot be examined over SSH");
    }

    @Test
    void offersEitherSideBeforeStartingStoppedMembers() {
        assertCauses(
                external().stopMember("etcd1").stopMember("etcd2").runAlone("etcd3", "c2", 300),
                ClusterStatus.OUTAGE,
                """
                etcd3: the member belongs to a different cluster, and only you can decide which cluster is current
                  runbook apply restore-lost-quorum -i prod.yml -e survivor=etcd1 -e data=etcd1:/var/lib/etcd/default
                  runbook apply rejoin -i prod.yml -e member=etcd1,etcd2 -e survivor=etcd3
                etcd1, etcd2: etcd is stopped
                  ssh etcd1 'systemctl start --no-block etcd.service'
                  ssh etcd2 'systemctl start --no-block etcd.service'
                """);
    }

    @Test
    void keepsRecoveredMemberWhenOldMajorityReturns() {
        assertCauses(
                stacked().runAlone("cp1", "c2", 300).recordRestore("cp1", "c2", "c1", "cp2", "cp3"),
                ClusterStatus.DEGRADED,
                """
                cp2, cp3: the member belongs to an obsolete cluster, which still accepts writes
                  runbook apply rejoin -i prod.yml -e member=cp2,cp3
                  runbook apply rejoin -i prod.yml -e member=cp1 -e survivor=cp2
                """);
    }

    @Test
    void startsRecoveredMemberInsteadOfRejoiningItToOldMajority() {
        assertCauses(
                external()
                        .stopMember("etcd1")
                        .setDataOnDisk("etcd1", "c2")
                        .recordRestore("etcd1", "c2", "c1", "etcd2", "etcd3"),
                ClusterStatus.OUTAGE,
                """
                etcd1: etcd is stopped
                  ssh etcd1 'systemctl start --no-block etcd.service'
                etcd2, etcd3: the member belongs to an obsolete cluster, which still accepts writes
                  runbook apply rejoin -i prod.yml -e member=etcd2,etcd3
                  runbook apply rejoin -i prod.yml -e member=etcd1 -e survivor=etcd2
                """);
    }

    @Test
    void rejoinsHostThatHasStartedEmptyWithoutAskingForSurvivor() {
        assertCauses(stacked().runAlone("cp1", "c1", 300).markAsStartedEmpty("cp1"), ClusterStatus.DEGRADED, """
            cp1: the member belongs to an obsolete cluster, which still accepts writes
              runbook apply rejoin -i prod.yml -e member=cp1
            """);
    }

    @Test
    void suggestsRestoreFromIntactMemberWhenAnotherMemberHasFormedEmptyCluster() {
        assertCauses(
                stacked()
                        .eraseData("cp2")
                        .loseLeader()
                        .runAlone("cp1", "c1", 300)
                        .markAsStartedEmpty("cp1"),
                ClusterStatus.OUTAGE,
                """
            quorum is lost: it needs 2 members with intact data, and 1 is available
              runbook apply restore-lost-quorum -i prod.yml -e survivor=cp3 -e data=cp3:/var/lib/etcd
            """);
    }

    @Test
    void doesNotStartStoppedMemberThatWasExcludedFromRestore() {
        var cluster = external().stopMember("etcd3").setDataOnDisk("etcd3", "old");
        assertCauses(cluster.recordRestore("etcd1", "c1", "old", "etcd3"), ClusterStatus.DEGRADED, """
            etcd3: the member belongs to an obsolete cluster
              runbook apply rejoin -i prod.yml -e member=etcd3
            """);
    }

    @Test
    void suggestsRaisingQuotaOnlyIfCurrentKeysFillDatabase() {
        assertCauses(stacked().fillDatabase(100_000_000), ClusterStatus.OUTAGE, """
            old revisions have filled the database (alarm NOSPACE)
              runbook apply make-room -i prod.yml
            """);
        assertCauses(stacked().fillDatabase(1_900_000_000), ClusterStatus.OUTAGE, """
            the current keys have filled the database (alarm NOSPACE)
              runbook apply make-room -i prod.yml -e quota_mib=4096
            """);
    }

    @Test
    void neverSuggestsQuotaBelowThatOfAnotherMember() {
        var cluster = stacked()
                .fillDatabase(1_900_000_000)
                .editFacts("cp2", FactEdits.withFlag("quota-backend-bytes", Long.toString(6L << 30)));
        assertCauses(cluster, ClusterStatus.OUTAGE, """
            the current keys have filled the database (alarm NOSPACE)
              runbook apply make-room -i prod.yml -e quota_mib=6144
            """);
    }

    @Test
    void signsExpiredCaOnHostWithItsKeyAndInstallsItEverywhere() {
        var cluster = external();
        var path = "/etc/etcd/pki/ca.crt";
        var need = new StartupRequirement.RequiredPath(
                "etcd", StartupRequirement.RequiredFileType.FILE, path, Optional.empty());
        for (var host : List.of("etcd1", "etcd2", "etcd3")) {
            cluster.addCertificate(host, path, Duration.ofDays(-1))
                    .editFacts(host, FactEdits.withUnreachableMember("timed out", MemberUnreachableReason.TIMED_OUT))
                    .editFacts(
                            host,
                            facts -> FactEdits.copy(
                                    facts,
                                    Map.of(
                                            "start",
                                            Optional.of(List.of(new StartupPrerequisite(need, Optional.empty()))))));
        }
        var diagnosis = cluster.setEvidence("etcd2", "caKeys", Map.of(path, "/etc/etcd/pki/ca.key"))
                .diagnose();

        assertThat(diagnosis.status()).isEqualTo(ClusterStatus.OUTAGE);
        var cause = diagnosis.causes().getFirst();
        assertThat(cause.summary()).isEqualTo("the certificate authority CN=ca has expired");
        var commands = cause.steps().getFirst().commands();
        assertThat(commands.getFirst()).startsWith("ssh etcd2 ").contains("-signkey", "/etc/etcd/pki/ca.key");
        assertThat(commands.subList(1, 4)).allMatch(command -> command.endsWith("<renewed-ca.crt"));
        assertThat(commands.subList(4, commands.size()))
                .hasSize(3)
                .allMatch(command -> command.contains("restart --no-block etcd.service"));
    }

    @Test
    void reportsFullDiskInsteadOfResultingMemberCrash() {
        assertCauses(
                stacked()
                        .crashMember("cp2", "panic: write: no space left on device")
                        .setDisk("cp2", "freeBytes", 0L),
                ClusterStatus.DEGRADED,
                """
                cp2: the file system / is full
                  ssh cp2 'du -x -a -h / | sort -rh | head -n 20'
                """);
    }

    @Test
    void reportsExpiredCertificatesOnceInsteadOfEveryFailedComponent() {
        var cluster = stacked();
        for (var host : List.of("cp1", "cp2", "cp3")) {
            cluster.stopMember(host)
                    .stopContainer(host, "kube-apiserver")
                    .setUnit(host, "kubelet.service", "failed")
                    .addCertificate(host, "/etc/kubernetes/kubelet.conf", Duration.ofDays(-2));
        }
        assertCauses(cluster, ClusterStatus.OUTAGE, """
            cp1, cp2, cp3: 3 certificates have expired
              runbook apply renew-certificates -i prod.yml
            """);
    }

    @Test
    void warnsAboutCertificateThatExpiresSoon() {
        assertCauses(stacked().addCertificate("cp1", "/pki/peer.crt", Duration.ofDays(31)), ClusterStatus.HEALTHY, "");
        assertCauses(stacked().addCertificate("cp1", "/pki/peer.crt", Duration.ofDays(29)), ClusterStatus.AT_RISK, """
            warning: cp1: a certificate expires soon
              runbook apply renew-certificates -i prod.yml
            """);
    }

    @Test
    void doesNotSuggestRenewalWithExpiredCa() {
        var cluster = stacked()
                .addCertificate("cp1", "/pki/ca.crt", Duration.ofDays(-1))
                .addCertificate("cp1", "/pki/peer.crt", Duration.ofDays(-1));
        assertThat(cluster.diagnose().causes()).extracting(Cause::kind).containsExactly(CauseKind.CA_EXPIRY);
    }

    @Test
    void suggestsUpgradingOutdatedMemberToImageThatOtherMembersUse() {
        assertCauses(
                stacked().stopMember("cp3").editFacts("cp3", FactEdits.withImage("registry.k8s.io/etcd:3.4.23-0")),
                ClusterStatus.DEGRADED,
                """
                cp3: etcd 3.4.23 cannot start in a cluster that runs etcd 3.5.16
                  runbook apply upgrade-etcd -i prod.yml -e version=3.5.16 -e image=registry.k8s.io/etcd:3.5.16-0
                """);
    }

    @Test
    void reportsDuplicateManifestAsRootCauseOfSplitCluster() {
        var stray = new HostEvidence.StrayManifest("etcd", MANIFESTS + "etcd.yaml.bak", MANIFESTS + "etcd.yaml", false);
        assertCauses(
                stacked().runAlone("cp1", "c2", 300).setEvidence("cp1", "strayManifests", List.of(stray)),
                ClusterStatus.DEGRADED,
                """
                cp1: two manifests define the etcd pod, and the kubelet may run either one
                  ssh cp1 'mv -b /etc/kubernetes/manifests/etcd.yaml.bak /etc/kubernetes/ && systemctl restart kubelet.service'
                """);
    }

    @Test
    void reportsDuplicateManifestAsRootCauseOfStoppedEtcdPod() {
        var stray = new HostEvidence.StrayManifest("etcd", MANIFESTS + "etcd.yaml.bak", MANIFESTS + "etcd.yaml", true);
        assertCauses(
                stacked().stopMember("cp1").setEvidence("cp1", "strayManifests", List.of(stray)),
                ClusterStatus.DEGRADED,
                """
                cp1: two manifests define the etcd pod, and the kubelet may run either one
                  ssh cp1 'mv -b /etc/kubernetes/manifests/etcd.yaml.bak /etc/kubernetes/'
                """);
    }

    @Test
    void shellQuotesRemoteFileNamesInSuggestedCommands() {
        var stray = new HostEvidence.StrayManifest("etcd", MANIFESTS + "$(id) copy", MANIFESTS + "etcd.yaml", true);
        assertThat(stacked()
                        .setEvidence("cp1", "strayManifests", List.of(stray))
                        .diagnose()
                        .causes()
                        .getFirst()
                        .steps()
                        .getFirst()
                        .commands())
                .containsExactly("ssh cp1 'mv -b '\\''/etc/kubernetes/manifests/$(id) copy'\\'' /etc/kubernetes/'");
    }

    @Test
    void suggestsFixingMisspelledFlagInTemporaryCopyOfManifest() {
        var cluster = stacked()
                .crashMember("cp2", UNKNOWN_FLAG)
                .editFacts("cp2", FactEdits.replaceInManifests("--data-dir=", "--data-dri="));
        assertCauses(cluster, ClusterStatus.DEGRADED, """
            cp2: etcd exits because /etc/kubernetes/manifests/etcd.yaml has an unknown flag
              ssh cp2 'cp -p /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/etcd.yaml.new \
            && sed -E -i s/--data-dri=/--data-dir=/ /etc/kubernetes/etcd.yaml.new \
            && mv /etc/kubernetes/etcd.yaml.new /etc/kubernetes/manifests/etcd.yaml && systemctl restart kubelet.service'
            """);
    }

    @Test
    void reportsStoppedContainerRuntimeAsRootCauseOfKubeletAndPodFailures() {
        var unit = new SystemdUnitFacts("containerd.service", Map.of("ActiveState", "inactive"), false);
        var cluster = stacked()
                .stopMember("cp3")
                .stopContainer("cp3", "kube-scheduler")
                .setUnit("cp3", "kubelet.service", "failed")
                .setEvidence(
                        "cp3",
                        "runtimeFailure",
                        Optional.of(new HostEvidence.RuntimeFailure("timeout", Optional.of(unit), ComponentLog.EMPTY)));
        assertCauses(cluster, ClusterStatus.DEGRADED, """
            cp3: the container runtime is not responding
              ssh cp3 'systemctl restart containerd.service'
            """);
    }

    @Test
    void reportsStoppedKubeletInsteadOfItsPods() {
        assertCauses(
                stacked().stopMember("cp3").setUnit("cp3", "kubelet.service", "inactive"), ClusterStatus.DEGRADED, """
                cp3: kubelet is stopped
                  ssh cp3 'systemctl start kubelet.service'
                """);
    }

    @Test
    void attributesConnectionFailuresInBothDirectionsToOneHost() {
        var cluster = stacked()
                .blockPeerPort("cp1", "cp2")
                .blockPeerPort("cp3", "cp2")
                .blockPeerPort("cp2", "cp1")
                .blockPeerPort("cp2", "cp3")
                .editFacts(
                        "cp2", FactEdits.editLiveStatus(status -> copy(status, Map.of("leaderId", Optional.empty()))));
        assertThat(cluster.diagnose().causes())
                .extracting(Cause::formatTitle)
                .containsExactly("cp2: the network blocks connections between this member and its peers");
    }

    @Test
    void rejoinsRunningMemberThatCouldNotRestartOnlyIfOthersCould() {
        var cluster = stacked().observe(new MemberFileFault("cp2", "db is missing.", false));
        assertCauses(cluster, ClusterStatus.DEGRADED, """
            cp2: etcd is running, but could not restart with its data files
              runbook apply remove-member -i prod.yml -e member=cp2
              runbook apply rejoin -i prod.yml -e member=cp2
            """);
        assertThat(findFirstStep(cluster.observe(new MemberFileFault("cp3", "db is missing.", false)))
                        .commands())
                .hasSize(2)
                .allMatch(command -> command.contains("/proc/$pid/fd"));
    }

    @Test
    void reportsFailureOfOtherHostNextToExpiredCertificate() {
        var cluster = stacked()
                .addCertificate("cp1", "/pki/peer.crt", Duration.ofDays(-1))
                .stopMember("cp2");
        assertThat(cluster.diagnose().causes())
                .extracting(Cause::hosts)
                .containsExactly(List.of("cp1"), List.of("cp2"));
    }

    @Test
    void reportsApiServerWithWrongEndpoint() {
        var cluster = stacked()
                .editFacts(
                        "cp1",
                        FactEdits.replaceInManifests(
                                "- kube-apiserver\n",
                                "- kube-apiserver\n    - --etcd-servers=https://127.0.0.1:2479\n"))
                .setEvidence("cp1", "apiServerFailure", Optional.of("Connection refused"));
        assertThat(cluster.diagnose().causes())
                .extracting(Cause::formatTitle)
                .containsExactly(
                        "cp1: kube-apiserver is running but not ready, and the error is: no examined member listens at https://127.0.0.1:2479");
    }

    @Test
    void suggestsResumeOrRollbackWhenUnfinishedRunLeftMembersStopped() {
        var cluster = external().stopMember("etcd1").stopMember("etcd2").stopMember("etcd3");
        var title = "etcd1, etcd2, etcd3, cp8, cp9: run 20260102-030000-abcd ";
        var resume = "\n  runbook resume 20260102-030000-abcd -i prod.yml --from-node etcd1";
        var unfinished = title + "did not finish, and still holds the locks";
        assertCauses(
                cluster.lockHosts(false, false),
                ClusterStatus.OUTAGE,
                unfinished + resume.replace("resume", "rollback") + resume);
        assertCauses(cluster.lockHosts(false, true), ClusterStatus.OUTAGE, unfinished + resume);
        assertCauses(
                cluster.lockHosts(true, false),
                ClusterStatus.OUTAGE,
                title + "is in progress, and may have stopped services on purpose"
                        + resume.replace("resume", "rollback"));
    }

    @Test
    void saysThatRollbackOfUnfinishedRunTakesNewWritesOutOfCluster() {
        var cause = external().lockHosts(false, false).diagnose().causes().getFirst();

        assertThat(cause.steps().getFirst().cost()).contains("the writes since the restore leave the cluster");
    }

    @Test
    void offersToGiveUpUnfinishedRunIfMemberHasLostItsData() {
        assertCauses(external().eraseData("etcd1").lockHosts(false, false), ClusterStatus.DEGRADED, """
            etcd1, etcd2, etcd3, cp8, cp9: run 20260102-030000-abcd did not finish, and still holds the locks
              runbook rollback 20260102-030000-abcd -i prod.yml --from-node etcd1
              runbook resume 20260102-030000-abcd -i prod.yml --from-node etcd1
              runbook unlock -i prod.yml --force
            """);
    }

    @Test
    void reportsRunInProgressAsNoteWhenClusterIsHealthy() {
        assertThat(assertCauses(stacked().lockHosts(true, false), ClusterStatus.HEALTHY, "")
                        .notes())
                .containsExactly("Run 20260102-030000-abcd of ada@laptop is in progress.");
    }

    @Test
    void removesMemberThatWasAddedButNeverStarted() {
        var added = new ClusterMember("f4", "", List.of("https://10.0.0.4:2380"), true);
        assertCauses(
                stacked().editMemberList(members -> Stream.concat(members, Stream.of(added))),
                ClusterStatus.DEGRADED,
                """
                the member https://10.0.0.4:2380 was added, but has never started
                  runbook apply remove-member -i prod.yml -e member=f4
                """);
    }

    @Test
    void replacesLostMemberWithNewHostOfInventory() {
        var lost = new ClusterMember("f4", "old3", List.of("https://10.0.0.4:2380"), false);
        assertCauses(
                external()
                        .eraseData("etcd3")
                        .editMemberList(members -> Stream.concat(members.limit(2), Stream.of(lost))),
                ClusterStatus.DEGRADED,
                """
                etcd3: the host is in the etcd group, but is not a member of the cluster
                  runbook apply replace-member -i prod.yml -e old_member=f4 -e member=etcd3
                """);
    }

    @Test
    void reportsClockSkewOnlyForHostThatDiffersFromMajority() {
        var skewed = Duration.ofSeconds(90);
        assertThat(stacked()
                        .setEvidence("cp2", "clockOffset", skewed)
                        .diagnose()
                        .causes())
                .extracting(Cause::formatTitle)
                .containsExactly("cp2: the clock is wrong");
        var wrongController = stacked();
        List.of("cp1", "cp2", "cp3").forEach(host -> wrongController.setEvidence(host, "clockOffset", skewed));
        assertThat(assertCauses(wrongController, ClusterStatus.HEALTHY, "").notes())
                .singleElement()
                .asString()
                .startsWith("The clock of this machine");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        PORT_IN_USE; 2026-12-26 19:32:58.385347 C | etcdmain: listen tcp 127.0.0.1:47011: bind: address already in use
        PORT_IN_USE; {"level":"fatal","msg":"discovery failed","error":"listen tcp 127.0.0.1:47011: bind: address already in use","stacktrace":"go.et
        INVALID_CONFIGURATION; invalid value "many" for flag -snapshot-count: parse error
        INVALID_CONFIGURATION; flag provided but not defined: -snapshot-cuont
        MEMBER_DATA_LOST; {"level":"panic","msg":"failed to open database","path":"d/member/snap/db","error":"invalid database"}
        MEMBER_DATA_LOST; {"level":"fatal","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"walpb: crc mismatch"}
        MEMBER_DATA_LOST; 2026-12-26 19:32:58.521248 C | mvcc/backend: cannot open database at d/member/snap/db (invalid database)
        MEMBER_DATA_LOST; panic: assertion failed: Page expected to be: 2, but self identifies as 0
        MEMBER_DATA_LOST; fatal error: fault
        UNKNOWN; {"level":"warn","caller":"auth/store.go:1241","msg":"simple token is not cryptographically signed"}
        """)
    void recognizesFatalMessagesOfEtcd(CauseKind expected, String line) {
        assertThat(external().crashMember("etcd2", line).diagnose().causes())
                .extracting(Cause::kind)
                .containsExactly(expected);
    }

    @Test
    void removesSecretsAndControlCharactersFromLogExcerpt() {
        var cause = external()
                .crashMember(
                        "etcd2", "starting\npanic: \u001b[31mlogin failed with password=hunter2 " + "x".repeat(900))
                .diagnose()
                .causes()
                .getFirst();
        assertThat(cause.formatTitle())
                .startsWith(
                        "etcd2: etcd is not running, and the error is: \\u001b[31mlogin failed with password=********");
        assertThat(cause.evidence().getFirst())
                .startsWith("etcd log: panic: \\u001b[31mlogin failed with password=******** x")
                .hasSize(600);
    }

    @Test
    void reportsLeaderLossEvenWhenNoCauseIsFound() {
        assertThat(stacked().loseLeader().diagnose().causes())
                .extracting(Cause::formatTitle)
                .containsExactly("no member has a leader, and the cause is unknown");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        FSYNC_MEDIAN   | 2 30 4      | cp2: the disk is too slow for etcd
        FSYNC_MEDIAN   | 1 8 1       | ''
        FSYNC_MEDIAN   | 200 250 220 | cp1, cp2, cp3: the disk is too slow for etcd
        FSYNC          | 2 250 4     | cp2: the disk is too slow for etcd
        FSYNC          | 2 30 4      | ''
        FSYNC          | 62 120 63   | ''
        ROUND_TRIP     | 1 1 200     | cp3: the network to the other members is slow
        PROCESSOR_WAIT | 80 63 171   | cp3: etcd does not get enough CPU time
        PROCESSOR_WAIT | 106 112 89  | ''
        """)
    void reportsMemberThatIsMuchSlowerThanOthers(HealthIndicator indicator, String values, String expected) {
        var cluster = stacked();
        var measured = values.split(" ", -1);
        for (int index = 0; index < measured.length; index++) {
            cluster.addMeasurement("cp" + (index + 1), indicator, Double.parseDouble(measured[index]));
        }
        assertThat(cluster.diagnose().causes().stream().map(Cause::formatTitle).collect(Collectors.joining("\n")))
                .isEqualTo(expected);
    }

    @Test
    void reportsWindowOfContinuousBackupAndHostsOnWhichItHasStalled() {
        var window = new RecoverableWindow(
                10,
                90,
                Instant.parse("2026-03-01T00:00:00Z"),
                Instant.parse("2026-03-08T00:00:00Z"),
                ClusterId.parse("c1"),
                Timeline.Standing.CURRENT);
        var archivers = List.of(
                createArchiver("cp1", Duration.ofMinutes(1), Optional.empty()),
                createArchiver("cp2", Duration.ofHours(2), Optional.empty()),
                createArchiver("cp3", Duration.ZERO, Optional.of(ArchiverStatus.FailureKind.OTHER)));

        var diagnosis = stacked()
                .withArchive(new ArchiveEvidence(archivers, List.of(window), List.of()))
                .diagnose();

        assertThat(diagnosis.notes())
                .contains(
                        "The continuous backup can recover revisions 10 to 90 (2026-03-01T00:00:15Z to 2026-03-07T23:59:45Z).");
        assertThat(diagnosis.causes())
                .extracting(Cause::formatTitle)
                .containsExactly("cp2, cp3: the continuous backup has stalled");
        assertThat(diagnosis.causes().getFirst().evidence())
                .containsExactly("cp2: The last run ended 120 min ago.", "cp3: The last run failed: no room.");
    }

    private static ArchiverStatus createArchiver(
            String host, Duration sinceLastRun, Optional<ArchiverStatus.FailureKind> failure) {
        return new ArchiverStatus(
                host,
                true,
                Optional.of(sinceLastRun),
                failure.map(kind -> new ArchiverStatus.Failure(kind, "no room")),
                List.of(),
                List.of());
    }

    @Test
    void namesEveryArchiveThatIsNeverDeleted() {
        var archivers = List.of(
                createArchiver("cp1", Duration.ZERO, Optional.of(ArchiverStatus.FailureKind.CORRUPT_DATABASE)),
                new ArchiverStatus(
                        "cp2", true, Optional.of(Duration.ZERO), Optional.empty(), List.of(), List.of("/archive/log")),
                createArchiver("cp3", Duration.ZERO, Optional.of(ArchiverStatus.FailureKind.OTHER)));
        var cluster = stacked().withArchive(new ArchiveEvidence(archivers, List.of(), List.of()));

        var diagnosis = cluster.stopMember("cp3").diagnose();

        assertThat(diagnosis.notes())
                .anyMatch(note -> note.startsWith("The member on cp2 has lost the history in /archive/log."))
                .anyMatch(note -> note.startsWith("While the member on cp3 does not work, its archiver deletes"));
        assertThat(diagnosis.causes())
                .filteredOn(cause -> cause.kind() == CauseKind.ARCHIVE_STALLED)
                .flatMap(Cause::steps)
                .singleElement()
                .satisfies(step -> assertThat(step.description()).contains("replace the data of the member"));
    }

    @Test
    void reportsPauseAndEveryLossOfContinuousBackup() {
        var time = Instant.parse("2026-03-01T00:00:00Z");
        var status = new ArchiverStatus(
                "cp1",
                true,
                Optional.of(Duration.ZERO),
                Optional.of(new ArchiverStatus.Failure(ArchiverStatus.FailureKind.BELOW_FLOOR, "no room")),
                List.of(
                        new ArchiveLoss.Deletion(time, ArchiveLoss.Reason.SIZE_LIMIT, 10, 20),
                        new ArchiveLoss.Deletion(time, ArchiveLoss.Reason.DISK_FULL, 20, 30),
                        new ArchiveLoss.Damage("/archive/file")),
                List.of());

        var causes = stacked()
                .withArchive(new ArchiveEvidence(List.of(status), List.of(), List.of()))
                .diagnose()
                .causes();

        assertThat(causes)
                .filteredOn(cause -> cause.hosts().contains("cp1"))
                .satisfiesExactly(
                        paused -> assertThat(paused.steps())
                                .singleElement()
                                .satisfies(
                                        step -> assertThat(step.description()).startsWith("Free space")),
                        lost -> assertThat(lost.evidence())
                                .containsExactly(
                                        "Revisions 10 to 20 were deleted early at " + time
                                                + ", because the archive exceeded its size limit.",
                                        "Revisions 20 to 30 were deleted early at " + time
                                                + ", because etcd lacked room on the disk.",
                                        "/archive/file is damaged."));
    }

    @Test
    void offersBothArchivedHistoriesIfTheRevisionWentBack() {
        var restored = Instant.parse("2026-03-05T00:00:00Z");
        var windows = List.of(
                new RecoverableWindow(
                        10,
                        900,
                        restored.minusSeconds(9000),
                        restored,
                        ClusterId.parse("c1"),
                        Timeline.Standing.UNDECIDED),
                new RecoverableWindow(
                        20,
                        70,
                        restored.plusSeconds(60),
                        restored.plusSeconds(9000),
                        ClusterId.parse("c1"),
                        Timeline.Standing.UNDECIDED));
        var cluster = stacked().withArchive(new ArchiveEvidence(List.of(), windows, List.of()));
        for (var host : List.of("cp1", "cp2", "cp3")) {
            cluster.stopMember(host).eraseData(host);
        }

        assertThat(cluster.diagnose().causes().toString())
                .containsSubsequence("If etcd lost its data", "until=900", "on purpose", "until=70");
    }

    @Test
    void doesNotWarnAboutContinuousBackupThatWasTurnedOff() {
        var reverted = new ArchiverStatus(
                "cp1", false, Optional.of(Duration.ofDays(3)), Optional.empty(), List.of(), List.of());

        var diagnosis = stacked()
                .withArchive(new ArchiveEvidence(List.of(reverted), List.of(), List.of()))
                .diagnose();

        assertThat(diagnosis.causes()).isEmpty();
        assertThat(diagnosis.notes()).anyMatch(note -> note.contains("no longer expire"));
    }

    @Test
    void warnsOnlyIfNoLogReachesBackToLatestBackup() {
        var cluster = SampleCluster.stacked().addBackup(1).setLogAge("cp1", Duration.ofMinutes(59));
        assertThat(cluster.diagnose().causes())
                .extracting(Cause::kind)
                .containsExactly(CauseKind.BACKUP_OLDER_THAN_WAL);

        var covered = cluster.setLogAge("cp2", Duration.ofMinutes(61)).diagnose();
        assertThat(covered.causes()).isEmpty();
        assertThat(covered.notes()).singleElement().asString().contains("reaches back at least 61 min");
    }
}
