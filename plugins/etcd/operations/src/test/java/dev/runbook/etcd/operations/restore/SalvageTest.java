package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.model.MemberDataFiles;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import dev.runbook.etcd.cluster.wal.VerifyLogUnchangedAction;
import dev.runbook.etcd.core.copies.DataFingerprint;
import dev.runbook.etcd.core.copies.SampledWrite;
import dev.runbook.etcd.operations.EtcdReportExtension;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which surviving member's data is selected for recovery, and when recovery is rejected. */
class SalvageTest {
    private static final MemberDataFiles FILES =
            new MemberDataFiles("/var/lib/etcd/default", "/var/lib/etcd/default/member/wal", "0.wal", 1, "00", 8192);

    private static final MemberDataOnDisk.RecoverableData BEHIND = new MemberDataOnDisk.RecoverableData(
            FILES,
            "a1",
            "c1",
            4,
            90,
            90,
            90,
            0,
            1 << 20,
            64 << 20,
            false,
            Optional.of(80L),
            Optional.empty(),
            Optional.empty());

    /** The data of a member whose database lags behind the other members' databases, but whose WAL is up to date. */
    private static final MemberDataOnDisk.RecoverableData AHEAD =
            FactEdits.copy(BEHIND, Map.of("index", 100L, "applied", 50L, "revision", Optional.of(40L)));

    @TempDir
    private Path directory;

    private static ClusterFacts factsWithoutQuorum(Map<String, MemberDataOnDisk> data) {
        var hosts =
                new LinkedHashMap<>(FactEdits.editAllHosts(SampleFacts.external(), FactEdits.withUnreachableMember())
                        .hosts());
        data.forEach((host, found) ->
                hosts.computeIfPresent(host, (_, facts) -> facts.withMemberDataOnDisk(List.of(found))));
        return new ClusterFacts(hosts, SampleFacts.external().groups());
    }

    private Planner.PlanningResult planSalvage(ClusterFacts facts, String fields) throws IOException {
        return new SamplePlans(directory, facts).planSteps("- hosts: etcd\n  salvage: {" + fields + "}\n");
    }

    private String selectedHost(ClusterFacts facts, String fields) throws IOException {
        return SamplePlans.requirePlan(planSalvage(facts, fields)).steps().getFirst().hosts().entrySet().stream()
                .filter(host -> host.getValue().actions().stream().anyMatch(TemporaryClusterAction.class::isInstance))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow();
    }

    private List<String> errorCodes(ClusterFacts facts, String fields) throws IOException {
        return planSalvage(facts, fields) instanceof Planner.PlanningResult.RejectedPlan(var problems)
                ? problems.stream().filter(Problem::isError).map(Problem::code).toList()
                : List.of();
    }

    @Test
    void selectsMemberWithMostRecentWal() throws IOException {
        var facts = factsWithoutQuorum(Map.of("etcd1", BEHIND, "etcd2", AHEAD));
        assertThat(selectedHost(facts, "")).isEqualTo("etcd2");
        assertThat(selectedHost(facts, "survivor: etcd1")).isEqualTo("etcd1");
        assertThat(selectedHost(facts, "database_only: true"))
                .as("by the databases")
                .isEqualTo("etcd1");
        // Raft entries from a lower term may have been overwritten, so a WAL with a higher term is preferred even if it
        // is shorter.
        var longer = FactEdits.copy(BEHIND, Map.of("term", 3L, "index", 200L));
        assertThat(selectedHost(factsWithoutQuorum(Map.of("etcd1", longer, "etcd2", AHEAD)), ""))
                .isEqualTo("etcd2");
    }

    @Test
    void requiresMajorityOfCopiesUnlessSurvivorIsNamed() throws IOException {
        var copy = FactEdits.copy(BEHIND, Map.of("files", FactEdits.copy(FILES, Map.of("dataDirectory", "/old"))));
        var copies = "copies_only: true, data: ['etcd1:/old', 'etcd2:/old', 'etcd3:/old']";
        var minority = factsWithoutQuorum(Map.of("etcd1", copy, "etcd2", AHEAD));

        assertThat(errorCodes(minority, copies)).containsExactly("too-few-copies");
        assertThat(selectedHost(minority, copies + ", survivor: etcd1")).isEqualTo("etcd1");
        assertThat(errorCodes(factsWithoutQuorum(Map.of("etcd1", copy, "etcd2", copy)), copies))
                .isEmpty();
    }

    @Test
    void doesNotTreatCurrentDataDirectoryAsCopy() throws IOException {
        var copies = "copies_only: true, data: ['etcd1:" + FILES.dataDirectory() + "']";

        assertThat(errorCodes(factsWithoutQuorum(Map.of("etcd1", AHEAD)), copies))
                .containsExactly("nothing-to-salvage");
    }

    @Test
    void rejectsRecoveryIfQuorumExistsOrDataIsMissingOrFromDifferentClusters() throws IOException {
        assertThat(errorCodes(SampleFacts.external(), "")).containsExactly("etcd-has-quorum");
        assertThat(errorCodes(factsWithoutQuorum(Map.of()), "")).containsExactly("nothing-to-salvage");
        assertThat(errorCodes(factsWithoutQuorum(Map.of("etcd1", BEHIND)), "survivor: etcd2"))
                .containsExactly("nothing-to-salvage");
        var other = FactEdits.copy(AHEAD, Map.of("clusterId", "c2"));
        var facts = factsWithoutQuorum(Map.of("etcd1", BEHIND, "etcd2", other));
        assertThat(errorCodes(facts, "")).containsExactly("data-from-different-clusters");
        assertThat(selectedHost(facts, "survivor: etcd1")).isEqualTo("etcd1");
    }

    private static MemberDataOnDisk withWrite(long term, long revision, int value) {
        var writes = revision == 1 ? List.<SampledWrite>of() : List.of(new SampledWrite(2, 1, 0, value));
        var content = new DataFingerprint(
                "c1",
                revision,
                revision,
                Optional.of(new DataFingerprint.LogPosition(term, 90)),
                Optional.empty(),
                Optional.of(writes));
        return FactEdits.copy(
                BEHIND, Map.of("term", term, "revision", Optional.of(revision), "content", Optional.of(content)));
    }

    @Test
    void doesNotTrustHigherTermOfMemberThatStartedWithoutData() throws IOException {
        var old = withWrite(2, 80, 7);
        assertThat(selectedHost(factsWithoutQuorum(Map.of("etcd1", withWrite(9, 1, 0), "etcd2", old)), ""))
                .isEqualTo("etcd2");

        var rewritten = factsWithoutQuorum(Map.of("etcd1", withWrite(9, 200, 8), "etcd2", old));
        assertThat(errorCodes(rewritten, "")).containsExactly("data-from-different-clusters");
        assertThat(SamplePlans.requirePlan(planSalvage(rewritten, "survivor: etcd1"))
                        .warnings())
                .singleElement()
                .satisfies(warning -> assertThat(warning.summary()).contains("a different history", "etcd2"));
    }

    @Test
    void salvagesDataWithoutKeysOnlyIfItIsNamed() throws IOException {
        var facts = factsWithoutQuorum(Map.of("etcd3", withWrite(2, 1, 0)));

        assertThat(errorCodes(facts, "")).containsExactly("nothing-to-salvage");
        assertThat(selectedHost(facts, "survivor: etcd3")).isEqualTo("etcd3");
    }

    @Test
    void restoresWithoutSafetySnapshotOnlyIfHangingMemberHasNoKeys() throws IOException {
        var hung = FactEdits.withUnreachableMember("timeout", MemberUnreachableReason.TIMED_OUT)
                .apply(SampleFacts.external().of("etcd3"));
        var plans = new SamplePlans(
                directory,
                factsWithoutQuorum(Map.of()).withHost(hung.withMemberDataOnDisk(List.of(withWrite(2, 1, 0)))));
        SamplePlans.requirePlan(plans.planBundled("restore.yml", plans.snapshotInput()));

        var withKeys = new SamplePlans(
                directory,
                factsWithoutQuorum(Map.of()).withHost(hung.withMemberDataOnDisk(List.of(withWrite(2, 2, 0)))));
        assertThat(withKeys.planBundled("restore.yml", withKeys.snapshotInput()).toString())
                .contains("no-safety-snapshot");
    }

    @Test
    void restoresBusyClusterWithDeletedDatabaseOnlyIfMajorityHasOne() throws IOException {
        var deleted = FactEdits.editLiveStatus(status -> FactEdits.copy(status, Map.of("revision", 900_000L)))
                .andThen(FactEdits.editData(FactEdits::asMissing));
        var one = SampleFacts.external()
                .withHost(deleted.apply(SampleFacts.external().of("etcd3")));
        var minority = new SamplePlans(directory, one);
        SamplePlans.requirePlan(minority.planBundled("restore.yml", minority.snapshotInput()));

        var majority = new SamplePlans(directory, one.withHost(deleted.apply(one.of("etcd2"))));
        assertThat(majority.planBundled("restore.yml", majority.snapshotInput()).toString())
                .contains("-e allow=database-deleted");
    }

    @Test
    void rejectsRestoreThatWouldStopOnlyMemberWithLatestWrites() throws IOException {
        var running = FactEdits.editLiveStatus(status -> FactEdits.copy(
                        status, Map.of("clusterId", "c1", "revision", 900_000L, "leaderId", Optional.empty())))
                .andThen(FactEdits.editData(FactEdits::asMissing))
                .apply(SampleFacts.external().of("etcd3"));
        var stale = new SamplePlans(
                directory, factsWithoutQuorum(Map.of("etcd1", BEHIND)).withHost(running));

        assertThat(stale.planBundled("restore-lost-quorum.yml", stale.snapshotInput()))
                .isInstanceOfSatisfying(
                        Planner.PlanningResult.RejectedPlan.class,
                        rejected -> assertThat(rejected.toString()).contains("-e allow=database-deleted"));
        SamplePlans.requirePlan(
                stale.planBundled("restore-lost-quorum.yml", stale.snapshotInput(), "allow=database-deleted"));

        var current = FactEdits.copy(BEHIND, Map.of("revision", Optional.of(900_000L)));
        planRestore(factsWithoutQuorum(Map.of("etcd1", current)).withHost(running));
    }

    @Test
    void doesNotTakeDataOfUnknownRevisionForEmptyOrOld() throws IOException {
        var damaged = FactEdits.copy(BEHIND, Map.of("revision", Optional.empty()));
        var other = FactEdits.copy(BEHIND, Map.of("clusterId", "c2"));

        assertThat(factsWithoutQuorum(Map.of("etcd1", damaged, "etcd2", other))
                        .findCurrent()
                        .isUnknown())
                .isTrue();
        var restore = planRestore(factsWithoutQuorum(Map.of("etcd1", damaged)));
        assertThat(new EtcdReportExtension().assessPlan(restore, Map.of()).toString())
                .contains("The data on etcd1, etcd2, etcd3 cannot be read, and may have newer writes.");
    }

    @Test
    void warnsIfSelectedDataIsNotNewest() throws IOException {
        var facts = factsWithoutQuorum(Map.of("etcd1", BEHIND, "etcd2", AHEAD));
        assertThat(SamplePlans.requirePlan(planSalvage(facts, "")).warnings()).isEmpty();
        assertThat(SamplePlans.requirePlan(planSalvage(facts, "survivor: etcd1"))
                        .warnings())
                .singleElement()
                .satisfies(warning -> assertThat(warning.next()).contains("-e survivor=etcd2"));
    }

    @Test
    void requiresSurvivorIfOtherDataMayHaveLaterWrites() throws IOException {
        var unread = new MemberDataOnDisk.UnreadData(FILES.dataDirectory(), "I/O error", Optional.of(BEHIND));
        var partial = factsWithoutQuorum(Map.of("etcd1", AHEAD, "etcd2", unread));
        assertThat(errorCodes(partial, "")).containsExactly("data-unreadable");
        assertThat(selectedHost(partial, "survivor: etcd1")).isEqualTo("etcd1");
        assertThat(selectedHost(partial, "survivor: etcd2")).isEqualTo("etcd2");

        var other = FactEdits.copy(AHEAD, Map.of("files", FactEdits.copy(FILES, Map.of("dataDirectory", "/copy"))));
        var copy = new MemberDataOnDisk.DataCopy(other, Instant.EPOCH, false, Optional.empty());
        var abandoned = new MemberDataOnDisk.DataCopy(other, Instant.EPOCH, true, Optional.of("r1"));
        for (var newer : List.of(copy, abandoned, withoutDatabase(91))) {
            var facts = factsWithoutQuorum(Map.of("etcd1", BEHIND, "etcd2", newer));
            assertThat(errorCodes(facts, "")).containsExactly("newer-data-exists");
            assertThat(selectedHost(facts, "survivor: etcd1")).isEqualTo("etcd1");
        }
        assertThat(selectedHost(factsWithoutQuorum(Map.of("etcd1", BEHIND, "etcd2", withoutDatabase(90))), ""))
                .isEqualTo("etcd1");
    }

    private static MemberDataOnDisk withoutDatabase(long index) {
        return new MemberDataOnDisk.UnrecoverableData(
                FILES.dataDirectory(), "no database", Optional.of(new DataFingerprint.LogPosition(4, index)));
    }

    private Plan planRestore(ClusterFacts facts) throws IOException {
        var plans = new SamplePlans(directory, facts);
        return SamplePlans.requirePlan(plans.planBundled("restore-lost-quorum.yml", plans.snapshotInput()));
    }

    @Test
    void protectsWritesOfAClusterThatRegainsQuorum() throws IOException {
        var old = FactEdits.copy(BEHIND, Map.of("revision", Optional.of(1L)));
        var facts = factsWithoutQuorum(Map.of("etcd1", old));
        var source = SamplePlans.requirePlan(planSalvage(facts, ""));
        var restore = planRestore(facts);
        for (var plan : List.of(source, restore)) {
            assertThat(plan.steps().stream()
                            .flatMap(step -> step.hosts().values().stream())
                            .flatMap(host -> host.actions().stream()))
                    .containsOnlyOnce(new VerifyLogUnchangedAction(old));
        }

        assertThat(LostQuorumGuard.checkBetween(source, restore)).isEmpty();
        var longer = factsWithoutQuorum(Map.of("etcd1", FactEdits.copy(old, Map.of("index", 91L))));
        assertThat(LostQuorumGuard.checkBetween(source, planRestore(longer))).isPresent();
        assertThat(LostQuorumGuard.checkBetween(source, planRestore(SampleFacts.external())))
                .isPresent();
    }

    /** The first member of a kubeadm cluster leads a new cluster once it has lost its data. */
    @Test
    void protectsWritesNextToMemberThatHasStartedEmpty() throws IOException {
        var empty = FactEdits.editLiveStatus(status -> FactEdits.copy(
                        status,
                        Map.of("revision", 1L, "members", status.members().subList(0, 1))))
                .apply(SampleFacts.external().of("etcd1"));
        var facts = factsWithoutQuorum(Map.of("etcd2", AHEAD)).withHost(empty);
        var longer = factsWithoutQuorum(Map.of("etcd2", FactEdits.copy(AHEAD, Map.of("index", 101L))))
                .withHost(empty);

        var source = SamplePlans.requirePlan(planSalvage(facts, "survivor: etcd2"));
        var restore = planRestore(facts);

        assertThat(LostQuorumGuard.createCheck(facts, "etcd2", 40)).contains(new VerifyLogUnchangedAction(AHEAD));
        assertThat(LostQuorumGuard.createCheck(facts, "etcd2", 1000)).isEmpty();
        assertThat(LostQuorumGuard.checkBetween(source, restore)).isEmpty();
        assertThat(LostQuorumGuard.checkBetween(source, planRestore(longer))).isPresent();
    }

    @Test
    void bumpsRevisionBeyondStoppedMemberThatWasRestoredBefore() throws IOException {
        long seen = 1_000_005_000;
        var facts = factsWithoutQuorum(Map.of("etcd1", FactEdits.copy(BEHIND, Map.of("revision", Optional.of(seen)))));

        var bump = new RevisionBump.AutomaticBump().computeBumpAmount(facts, 1000);

        assertThat(1000 + bump.orElseThrow()).isGreaterThanOrEqualTo(seen + 1_000_000_000);
    }

    private SaveTemporaryMemberData.Fallback planFallback(ClusterFacts facts, String fields) throws IOException {
        return SamplePlans.requirePlan(planSalvage(facts, fields)).steps().getFirst().hosts().values().stream()
                .flatMap(host -> host.actions().stream())
                .filter(SaveTemporaryMemberData.class::isInstance)
                .map(action -> ((SaveTemporaryMemberData) action).fallback())
                .findFirst()
                .orElseThrow();
    }

    @Test
    void fallsBackOnlyToSurvivorsThatLoseNoWrite() throws IOException {
        var stale = FactEdits.copy(BEHIND, Map.of("index", 20L, "applied", 20L, "revision", Optional.of(10L)));
        var facts = factsWithoutQuorum(Map.of("etcd1", BEHIND, "etcd2", AHEAD, "etcd3", stale));

        var fallback = planFallback(facts, "");

        assertThat(fallback.survivors()).isEmpty();
        assertThat(planFallback(factsWithoutQuorum(Map.of("etcd1", AHEAD, "etcd2", AHEAD)), "")
                        .survivors())
                .containsExactly("etcd2");
        assertThat(String.join("\n", fallback.advice()))
                .contains(
                        "loses the last 10 raft entries",
                        "after revision 80",
                        "-e database_only=true -e survivor=etcd1",
                        "etcd3 was not tried");
        assertThat(planFallback(facts, "survivor: etcd2").survivors()).isEmpty();
    }

    @Test
    void copiesDatabaseThatIsAheadOfItsLogWithoutStartingEtcd() throws IOException {
        var ahead = FactEdits.copy(BEHIND, Map.of("applied", 95L, "revision", Optional.of(85L)));
        var longerLog = FactEdits.copy(BEHIND, Map.of("index", 92L));
        var facts = factsWithoutQuorum(Map.of("etcd1", longerLog, "etcd2", ahead));

        var plan = SamplePlans.requirePlan(planSalvage(facts, ""));

        assertThat(plan.steps().getFirst().actionsOn("etcd2"))
                .hasAtLeastOneElementOfType(CopyDatabase.class)
                .doesNotHaveAnyElementsOfTypes(StartTemporaryMember.class);
        assertThat(plan.warnings()).isEmpty();
    }

    @Test
    void dropsLogThatNoServerCanReplayOnlyOnRequest() throws IOException {
        var facts =
                FactEdits.editAllHosts(factsWithoutQuorum(Map.of("etcd1", AHEAD)), FactEdits.withUnreachableMember());
        var bare = facts.withHost(FactEdits.copy(facts.of("etcd1"), Map.of("tools", Map.of(), "units", Map.of())));

        assertThat(planSalvage(bare, "").toString())
                .contains("log-not-applied", "ctr is not installed", "database_only=true");
        assertThat(selectedHost(bare, "database_only: true")).isEqualTo("etcd1");
    }
}
