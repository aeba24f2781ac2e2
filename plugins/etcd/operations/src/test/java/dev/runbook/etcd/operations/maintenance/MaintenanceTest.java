package dev.runbook.etcd.operations.maintenance;

import static dev.runbook.etcd.cluster.facts.FactEdits.copy;
import static dev.runbook.etcd.cluster.facts.FactEdits.editAllHosts;
import static dev.runbook.etcd.cluster.facts.FactEdits.editHost;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.reports.PlanConsequences;
import dev.runbook.engine.jinja.JinjaCondition;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.etcd.cluster.etcdctl.DisarmNoSpaceAlarm;
import dev.runbook.etcd.cluster.etcdctl.MoveLeader;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.planning.FollowUpTasks;
import dev.runbook.etcd.cluster.probes.MetricThresholdProbe;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import dev.runbook.etcd.core.metrics.EtcdMetric;
import dev.runbook.etcd.core.objects.DatabaseSpaceUsage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the plans of maintain.yml and make-room.yml. */
class MaintenanceTest {
    private static final long MIB = 1 << 20;
    private static final String LEFTOVER = "/var/lib/etcd/member/snap/db.tmp.123";
    private static final ClusterFacts HEALTHY = clusterWithDatabase(32, 31, List.of());
    private static final ClusterFacts FULL = clusterWithDatabase(32, 31, List.of("NOSPACE a1"));

    @TempDir
    private Path directory;

    @Test
    void comparesFreeDiskSpaceWithDatabaseSizeAfterCompaction() throws IOException {
        var plan = SamplePlans.requirePlan(
                planMakeRoom(editAllHosts(FULL, withDataField("freeBytes", 15 * MIB)), MIB / 2));

        assertThat(actions(plan, DefragmentMember.class)).hasSize(3);
        assertThat(errors(planMakeRoom(editAllHosts(FULL, withDataField("freeBytes", 15 * MIB)), 16 * MIB)))
                .extracting(Problem::code)
                .containsOnly("no-space");
    }

    @Test
    void compactsDatabaseOnlyWhenOutOfSpaceAlarmIsActive() throws IOException {
        assertThat(actions(planMaintain(HEALTHY), CompactHistory.class)).isEmpty();
        assertThat(actions(planMaintain(FULL), CompactHistory.class)).hasSize(3);
    }

    @Test
    void disarmsAlarmOnlyAfterEnoughSpaceIsFreed() throws Exception {
        var makeRoom = SamplePlans.requirePlan(planMakeRoom(FULL, MIB));

        assertThat(wouldDisarmAlarm(planMaintain(FULL), 30.3, 32)).isFalse();
        assertThat(wouldDisarmAlarm(planMaintain(FULL), 20, 32)).isTrue();
        assertThat(wouldDisarmAlarm(makeRoom, 2.8, 4)).isFalse();
        assertThat(wouldDisarmAlarm(makeRoom, 2040, 2048)).isFalse();
        assertThat(wouldDisarmAlarm(makeRoom, 28, 32)).isTrue();
    }

    /** Returns whether databases of the given size pass every size check that precedes disarming the NOSPACE alarm. */
    private static boolean wouldDisarmAlarm(Plan plan, double sizeMib, double quotaMib) {
        for (var action : actions(plan, Action.class)) {
            if (action instanceof DisarmNoSpaceAlarm) {
                return true;
            }
            if (action instanceof WaitForProbeAction await && await.probe() instanceof MetricThresholdProbe probe) {
                for (var limit : probe.limits()) {
                    if (!limit.warn()
                            && !JinjaCondition.parse(limit.condition(), EtcdMetric.createSampleValues())
                                    .evaluate(Map.of("db_size", sizeMib * MIB, "quota", quotaMib * MIB))) {
                        return false;
                    }
                }
            }
        }
        return false;
    }

    @Test
    void suggestsDeletingResourceThatFillsDatabaseQuota() throws IOException {
        assertThat(errors(planMakeRoom(FULL, 29 * MIB)))
                .singleElement()
                .extracting(Problem::next)
                .asString()
                .contains(
                        "-e quota_mib=58",
                        "kubectl -n kube-system exec etcd-cp1 -- etcdctl --endpoints=https://127.0.0.1:2379 --cacert=",
                        "del --prefix /registry/example.org/reports/scan/`");
    }

    @Test
    void considersQuotasOfAllMembers() throws IOException {
        var unequal =
                FactEdits.editHost(FULL, "cp2", FactEdits.withFlag("quota-backend-bytes", Long.toString(256 * MIB)));

        assertThat(errors(planMakeRoom(unequal, 29 * MIB)).getFirst().next()).contains("-e quota_mib=256");
        assertThat(errors(planMakeRoom(unequal, 29 * MIB, "quota_mib=64"))
                        .getFirst()
                        .next())
                .contains("at least 256 MiB");
        SamplePlans.requirePlan(planMakeRoom(unequal, 29 * MIB, "quota_mib=256"));
    }

    @Test
    void neverSuggestsQuotaAboveRecommendedMaximum() throws IOException {
        assertThat(errors(planMakeRoom(FULL, 5000 * MIB)).getFirst().next()).contains("quota_mib=8192");
        assertThat(errors(planMakeRoom(FULL, 9500 * MIB)).getFirst().next())
                .doesNotContain("quota_mib")
                .contains("del --prefix");
    }

    @Test
    void freesSpaceWhileOneMemberIsDownIfOperatorAllowsIt() throws IOException {
        var facts = editHost(FULL, "cp1", FactEdits.withUnreachableMember());
        assertThat(errors(planMakeRoom(facts, MIB)))
                .singleElement()
                .satisfies(problem -> assertThat(problem.next()).contains("-e allow=member-unavailable"));

        var plan = SamplePlans.requirePlan(planMakeRoom(facts, MIB, "allow=member-unavailable"));

        assertThat(actions(plan, DefragmentMember.class)).hasSize(2);
        assertThat(actions(plan, DisarmNoSpaceAlarm.class)).hasSize(1);
        assertThat(plan.steps())
                .allSatisfy(step -> assertThat(step.actionsOn("cp1")).isEmpty());
        assertThat(actions(plan, Action.class))
                .noneMatch(action -> action.describe().contains("10.0.0.1"));
        assertThat(plan.warnings())
                .anyMatch(warning ->
                        warning.summary().contains("loses quorum while another member is being defragmented"));
        assertThat(FollowUpTasks.listFollowUpTasks(plan.warnings()))
                .singleElement()
                .asString()
                .contains("cp1 still needs to be defragmented");
    }

    @Test
    void limitsDefragmentationTimeOnEveryMemberExceptTheLast() throws IOException {
        assertThat(actions(planMaintain(HEALTHY, "rule=db_size > 0"), DefragmentMember.class))
                .extracting(action -> action.longestPause().isPresent())
                .containsExactly(true, true, false);
        assertThat(actions(SamplePlans.requirePlan(planMakeRoom(FULL, MIB)), DefragmentMember.class))
                .allMatch(action -> action.longestPause().isEmpty());
    }

    @Test
    void transfersLeadershipAndWaitsBetweenMembersOnASlowDisk() throws IOException {
        var plan = planMaintain(HEALTHY, "rule=db_size > 0", "slow_disk=true");

        assertThat(actions(plan, MoveLeader.class)).hasSize(3);
        assertThat(countWaitsForControllers(plan)).isEqualTo(2);
        assertThat(actions(plan, DefragmentMember.class))
                .allMatch(action -> action.longestPause().isEmpty());
    }

    @Test
    void defragmentsInPlaceOnlyIfPauseIsBelowFourSeconds() throws IOException {
        var brief = planMaintain(withFreeSpace(clusterWithDatabase(2048, 380, List.of())), "rule=db_size > 0");
        assertThat(actions(brief, MoveLeader.class)).isEmpty();
        assertThat(countWaitsForControllers(brief)).isZero();

        var longer = planMaintain(withFreeSpace(clusterWithDatabase(2048, 400, List.of())), "rule=db_size > 0");
        assertThat(actions(longer, MoveLeader.class)).hasSize(3);
        assertThat(countWaitsForControllers(longer)).isEqualTo(2);
    }

    @Test
    void waitsForNoControllerIfNoApiServerUsesCluster() throws IOException {
        var facts =
                editAllHosts(HEALTHY, FactEdits.editLiveStatus(live -> copy(live, Map.of("apiServers", List.of()))));

        assertThat(countWaitsForControllers(planMaintain(facts, "rule=db_size > 0", "slow_disk=true")))
                .isZero();
    }

    private static ClusterFacts withFreeSpace(ClusterFacts facts) {
        return editAllHosts(facts, withDataField("freeBytes", 4096 * MIB));
    }

    private static long countWaitsForControllers(Plan plan) {
        return actions(plan, WaitForProbeAction.class).stream()
                .filter(await -> await.probe() instanceof LeadersActiveProbe)
                .count();
    }

    @Test
    void reportsFileLeftByFailedDefragmentation() throws IOException {
        var facts = editHost(FULL, "cp2", withDataField("temporaryDatabases", Optional.of(Map.of(LEFTOVER, 15 * MIB))));
        assertThat(SamplePlans.requirePlan(planMakeRoom(facts, MIB)).warnings())
                .anyMatch(warning -> warning.next().contains("`rm " + LEFTOVER + "` on cp2"));

        var diskFull = editHost(facts, "cp2", withDataField("freeBytes", 0L));
        var plans = new SamplePlans(directory, diskFull);
        for (var result :
                List.of(planMakeRoom(diskFull, MIB), plans.planBundled("restore.yml", plans.snapshotInput()))) {
            assertThat(errors(result)).singleElement().satisfies(problem -> {
                assertThat(problem.summary()).contains("15 MiB of temporary data in " + LEFTOVER);
                assertThat(problem.next()).contains("`rm " + LEFTOVER + "`");
            });
        }
    }

    @Test
    void countsAlarmDefragmentationAndRestartsAsDowntime() throws IOException {
        var plan = SamplePlans.requirePlan(planMakeRoom(FULL, MIB, "quota_mib=4096"));

        assertThat(String.join(" ", PlanConsequences.of(plan, Map.of()).downtime()))
                .contains("already rejects writes", "while it is defragmented", "interrupt one host at a time");
    }

    private static ClusterFacts clusterWithDatabase(long quotaMib, long sizeMib, List<String> alarms) {
        var database = Optional.of(new MemberStatusResult.DatabaseSize(sizeMib * MIB, (sizeMib - 1) * MIB));
        return editAllHosts(
                editAllHosts(
                        SampleFacts.stacked(),
                        FactEdits.withFlag("quota-backend-bytes", Long.toString(quotaMib * MIB))),
                FactEdits.editLiveStatus(
                        live -> copy(live, Map.of("alarms", alarms, "database", database, "revision", 5000L))));
    }

    private static UnaryOperator<HostFacts> withDataField(String field, Object value) {
        return FactEdits.editData(data -> copy(data, Map.of(field, value)));
    }

    private Plan planMaintain(ClusterFacts facts, String... inputs) throws IOException {
        return SamplePlans.requirePlan(new SamplePlans(directory, facts).planBundled("maintain.yml", inputs));
    }

    /**
     * Plans make-room.yml for a full etcd database, in which the objects of one Kubernetes resource use the given
     * number of bytes.
     */
    private Planner.PlanningResult planMakeRoom(ClusterFacts facts, long presentBytes, String... inputs)
            throws IOException {
        var reports = new DatabaseSpaceUsage(
                "example.org/reports", "scan", "/registry/example.org/reports/scan/", 9, 9, presentBytes, presentBytes);
        var plans = new SamplePlans(directory, facts)
                .withSnapshot(found -> copy(found, Map.of("usedBytes", 31 * MIB)))
                .withSpaceUsage(new SnapshotReader.SpaceUsageSummary(
                        presentBytes,
                        List.of(reports.describe()),
                        Optional.of(new SnapshotReader.ResourceSpaceUsage(
                                reports.resource(), reports.namespace(), reports.prefix(), reports.objects()))));
        var values = new ArrayList<>(List.of(inputs));
        values.add(plans.snapshotInput());
        return plans.planBundled("make-room.yml", values.toArray(String[]::new));
    }

    private static List<Problem> errors(Planner.PlanningResult result) {
        return ((Planner.PlanningResult.RejectedPlan) result)
                .problems().stream().filter(Problem::isError).toList();
    }

    private static <A extends Action> List<A> actions(Plan plan, Class<A> type) {
        return plan.steps().stream()
                .flatMap(step -> step.hosts().values().stream())
                .flatMap(host -> host.actions().stream())
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }
}
