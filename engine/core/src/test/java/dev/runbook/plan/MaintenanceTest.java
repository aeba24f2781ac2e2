package dev.runbook.plan;

import static dev.runbook.plan.FactEdits.copy;
import static dev.runbook.plan.FactEdits.everywhere;
import static dev.runbook.plan.FactEdits.on;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cel.runtime.CelEvaluationException;
import dev.runbook.cel.Condition;
import dev.runbook.etcd.metrics.Metric;
import dev.runbook.etcd.objects.SpaceUse;
import dev.runbook.facts.ClusterFacts;
import dev.runbook.facts.HostFacts;
import dev.runbook.facts.LiveMember;
import dev.runbook.model.Probe;
import dev.runbook.model.Problem;
import dev.runbook.model.action.Action;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.MaintenanceAction;
import dev.runbook.model.action.MembershipAction;
import dev.runbook.model.action.RunProgram;
import dev.runbook.step.Snapshots;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plans of maintain.yml and make-room.yml. */
class MaintenanceTest {
    private static final long MIB = 1 << 20;
    private static final String LEFTOVER = "/var/lib/etcd/member/snap/db.tmp.123";
    private static final ClusterFacts HEALTHY = cluster(32, 31, List.of());
    private static final ClusterFacts FULL = cluster(32, 31, List.of("NOSPACE a1"));

    @TempDir
    private Path folder;

    @Test
    void comparesFreeSpaceWithWhatTheCompactionLeaves() throws IOException {
        var plan = SamplePlans.planned(makeRoom(everywhere(FULL, data("freeBytes", 15 * MIB)), MIB / 2));

        assertThat(actions(plan, MaintenanceAction.Defragment.class)).hasSize(3);
        assertThat(errors(makeRoom(everywhere(FULL, data("freeBytes", 15 * MIB)), 16 * MIB)))
                .extracting(Problem::code)
                .containsOnly("no-space");
    }

    @Test
    void compactsUnderTheAlarmAlthoughTheApiServersCompact() throws IOException {
        assertThat(actions(maintain(HEALTHY), MaintenanceAction.Compact.class)).isEmpty();
        assertThat(actions(maintain(FULL), MaintenanceAction.Compact.class)).hasSize(3);
    }

    @Test
    void disarmsOnlyAfterEnoughSpaceIsFreed() throws Exception {
        var makeRoom = SamplePlans.planned(makeRoom(FULL, MIB));

        assertThat(disarms(maintain(FULL), 30.3, 32)).isFalse();
        assertThat(disarms(maintain(FULL), 20, 32)).isTrue();
        assertThat(disarms(makeRoom, 2.8, 4)).isFalse();
        assertThat(disarms(makeRoom, 2040, 2048)).isFalse();
        assertThat(disarms(makeRoom, 28, 32)).isTrue();
    }

    /** Returns whether databases of this size pass every limit that the plan checks before it disarms the alarm. */
    private static boolean disarms(Plan plan, double sizeMib, double quotaMib) throws CelEvaluationException {
        for (var action : actions(plan, Action.class)) {
            if (action instanceof MaintenanceAction.DisarmNoSpace) {
                return true;
            }
            if (action instanceof Await await && await.probe() instanceof Probe.WithinLimits probe) {
                for (var limit : probe.limits()) {
                    if (!limit.warn()
                            && !Condition.of(limit.condition(), Metric.samples())
                                    .holds(Map.of("db_size", sizeMib * MIB, "quota", quotaMib * MIB))) {
                        return false;
                    }
                }
            }
        }
        return false;
    }

    @Test
    void offersToDeleteTheResourceThatFillsTheQuota() throws IOException {
        assertThat(errors(makeRoom(FULL, 29 * MIB)))
                .singleElement()
                .extracting(Problem::next)
                .asString()
                .contains(
                        "-e quota_mib=58",
                        "kubectl -n kube-system exec etcd-cp1 -- etcdctl --endpoints=https://127.0.0.1:2379 --cacert=",
                        "del --prefix /registry/example.org/reports/scan/`");
    }

    @Test
    void advisesNoQuotaAboveTheRecommendedMaximum() throws IOException {
        assertThat(errors(makeRoom(FULL, 5000 * MIB)).getFirst().next()).contains("quota_mib=8192");
        assertThat(errors(makeRoom(FULL, 9500 * MIB)).getFirst().next())
                .doesNotContain("quota_mib")
                .contains("del --prefix");
    }

    @Test
    void makesRoomOnAQuorumIfAllowed() throws IOException {
        var facts = on(FULL, "cp1", FactEdits.silent());
        assertThat(errors(makeRoom(facts, MIB)))
                .singleElement()
                .satisfies(problem -> assertThat(problem.next()).contains("-e allow=member-away"));

        var plan = SamplePlans.planned(makeRoom(facts, MIB, "allow=member-away"));

        assertThat(actions(plan, MaintenanceAction.Defragment.class)).hasSize(2);
        assertThat(actions(plan, MaintenanceAction.DisarmNoSpace.class)).hasSize(1);
        assertThat(plan.steps())
                .allSatisfy(step -> assertThat(step.actionsOn("cp1")).isEmpty());
        assertThat(actions(plan, Action.class))
                .noneMatch(action -> action.describe().contains("10.0.0.1"));
        assertThat(plan.warnings())
                .anyMatch(warning -> warning.summary().contains("no quorum while another member pauses"));
        assertThat(AbsentHosts.afterwards(plan.warnings()))
                .singleElement()
                .asString()
                .contains("cp1 is still to be defragmented");
    }

    @Test
    void stopsAfterAnUnexpectedLongPauseUnlessNoMemberFollows() throws IOException {
        assertThat(actions(maintain(HEALTHY, "rule=db_size > 0"), MaintenanceAction.Defragment.class))
                .extracting(action -> action.longestPause().isPresent())
                .containsExactly(true, true, false);
        assertThat(actions(SamplePlans.planned(makeRoom(FULL, MIB)), MaintenanceAction.Defragment.class))
                .allMatch(action -> action.longestPause().isEmpty());
    }

    @Test
    void transfersLeadershipAndWaitsBetweenMembersOnASlowDisk() throws IOException {
        var plan = maintain(HEALTHY, "rule=db_size > 0", "slow_disk=true");

        assertThat(actions(plan, MembershipAction.MoveLeader.class)).hasSize(3);
        assertThat(actions(plan, RunProgram.class))
                .extracting(Action::describe)
                .containsExactly("run `sleep 30`", "run `sleep 30`");
        assertThat(actions(plan, MaintenanceAction.Defragment.class))
                .allMatch(action -> action.longestPause().isEmpty());
    }

    @Test
    void namesTheFileThatAFailedDefragmentationHasLeft() throws IOException {
        var facts = on(FULL, "cp2", data("temporaryDatabases", Optional.of(Map.of(LEFTOVER, 15 * MIB))));
        assertThat(SamplePlans.planned(makeRoom(facts, MIB)).warnings())
                .anyMatch(warning -> warning.next().contains("`rm " + LEFTOVER + "` on cp2"));

        var diskFull = on(facts, "cp2", data("freeBytes", 0L));
        var plans = new SamplePlans(folder, diskFull);
        for (var result : List.of(makeRoom(diskFull, MIB), plans.shipped("restore.yml", plans.snapshotValue()))) {
            assertThat(errors(result)).singleElement().satisfies(problem -> {
                assertThat(problem.summary()).contains("15 MiB in " + LEFTOVER);
                assertThat(problem.next()).contains("`rm " + LEFTOVER + "`");
            });
        }
    }

    private static ClusterFacts cluster(long quotaMib, long sizeMib, List<String> alarms) {
        var database = Optional.of(new LiveMember.Database(sizeMib * MIB, (sizeMib - 1) * MIB));
        return everywhere(
                everywhere(SampleFacts.stacked(), FactEdits.flag("quota-backend-bytes", Long.toString(quotaMib * MIB))),
                FactEdits.live(live -> copy(live, Map.of("alarms", alarms, "database", database, "revision", 5000L))));
    }

    private static UnaryOperator<HostFacts> data(String field, Object value) {
        return FactEdits.data(data -> copy(data, Map.of(field, value)));
    }

    private Plan maintain(ClusterFacts facts, String... inputs) throws IOException {
        return SamplePlans.planned(new SamplePlans(folder, facts).shipped("maintain.yml", inputs));
    }

    /** Plans with a snapshot of the full database, in which the current objects of one resource take these bytes. */
    private Planner.Result makeRoom(ClusterFacts facts, long presentBytes, String... inputs) throws IOException {
        var reports = new SpaceUse(
                "example.org/reports", "scan", "/registry/example.org/reports/scan/", 9, 9, presentBytes, presentBytes);
        var plans = new SamplePlans(folder, facts)
                .withSnapshot(found -> copy(found, Map.of("usedBytes", 31 * MIB)))
                .withFilling(new Snapshots.Filling(presentBytes, List.of(reports.describe()), Optional.of(reports)));
        var values = new ArrayList<>(List.of(inputs));
        values.add(plans.snapshotValue());
        return plans.shipped("make-room.yml", values.toArray(String[]::new));
    }

    private static List<Problem> errors(Planner.Result result) {
        return ((Planner.Result.Refused) result)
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
