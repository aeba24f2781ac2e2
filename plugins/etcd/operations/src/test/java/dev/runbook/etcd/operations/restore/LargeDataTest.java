package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.etcd.backup.actions.StreamSnapshot;
import dev.runbook.etcd.cluster.components.MoveHoldFile;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.probes.AuthenticatedApiRequestProbe;
import dev.runbook.etcd.cluster.probes.BestEffortConsistencyProbe;
import dev.runbook.etcd.cluster.probes.MemberConsistencyProbe;
import dev.runbook.etcd.cluster.probes.MemberStateProbe;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that plans allow enough time to restore gigabytes of data. */
class LargeDataTest {
    private static final long SIZE = 3_000_000_000L;

    private static final Duration SLOW_DISK_READ_TIME = Duration.ofMinutes(5);

    @TempDir
    private Path directory;

    private static boolean readsData(Action action) {
        if (action instanceof WaitForProbeAction wait) {
            var probe = wait.probe();
            return probe instanceof MemberStateProbe
                    || probe instanceof AuthenticatedApiRequestProbe
                    || probe instanceof Probe.HttpsHealthProbe;
        }
        return action instanceof RestoreSnapshot;
    }

    /** While one host saves the safety snapshot, the other hosts receive their new data. */
    @Test
    void transfersRestoreDataWhileSafetySnapshotIsSaved() throws IOException {
        var plans = new SamplePlans(directory, SampleFacts.stacked());
        var steps = SamplePlans.requirePlan(plans.planBundled("restore.yml", plans.snapshotInput()))
                .steps();

        assertThat(steps.get(1).type()).isEqualTo("snapshot");
        assertThat(steps.get(2).type()).isEqualTo("restore");
        assertThat(steps.stream().filter(step -> step.barrier().isPresent())).containsExactly(steps.get(2));
    }

    @ParameterizedTest
    @CsvSource({"3, 100, false", "3, 3000, true", "1, 100, true"})
    void skipsSafetySnapshotOfLargeDatabaseOnlyIfSeveralHostsRetainData(int members, int limit, boolean saved)
            throws IOException {
        var facts = FactEdits.editAllHosts(
                SampleFacts.stacked(members),
                FactEdits.editData(data -> FactEdits.copy(data, Map.of("databaseBytes", SIZE))));
        var plans = new SamplePlans(directory, facts);

        var plan = SamplePlans.requirePlan(
                plans.planBundled("restore.yml", plans.snapshotInput(), "safety_snapshot_max_mb=" + limit));

        assertThat(actions(plan).anyMatch(StreamSnapshot.class::isInstance)).isEqualTo(saved);
        assertThat(plan.warnings())
                .filteredOn(warning -> warning.summary().startsWith("no snapshot is saved on the controller"))
                .hasSize(saved ? 0 : 1);
    }

    @Test
    void rejectsNegativeSizeLimitForSnapshot() throws IOException {
        var result =
                new SamplePlans(directory, SampleFacts.stacked()).planSteps("- snapshot: {max_mb: '{{ 0 - 1 }}'}\n");

        assertThat(result.toString()).contains("`max_mb` must not be negative");
    }

    /**
     * Each member's HashKV must be computed only once, because a second computation would add minutes to the API
     * downtime.
     */
    @ParameterizedTest
    @ValueSource(strings = {"restore.yml", "drill.yml"})
    void queriesEachMemberHashOnlyOnce(String name) throws IOException {
        assertThat(probes(plan(name, "stacked")))
                .noneMatch(MemberConsistencyProbe.class::isInstance)
                .anyMatch(BestEffortConsistencyProbe.class::isInstance)
                .filteredOn(probe -> probe instanceof MemberStateProbe is
                        && is.expected().hash().isPresent())
                .hasSize(3);
    }

    @Test
    void computesHashOfLargeLiveDatabaseOnlyWhenRequested() throws IOException {
        var plans = new SamplePlans(directory, SampleFacts.external())
                .withSnapshot(found -> FactEdits.copy(found, Map.of("size", SIZE)));
        var steps = """
            - {preflight: {snapshot: "{{ inputs.snapshot }}"}}
            - {hosts: etcd, verify: {hash_kv: %s}}
            """;

        assertThat(probes(plans.requirePlan(steps.formatted(false))))
                .noneMatch(MemberConsistencyProbe.class::isInstance);
        assertThat(probes(plans.requirePlan(steps.formatted(true)))).anyMatch(MemberConsistencyProbe.class::isInstance);
        assertThatThrownBy(() -> plans.requirePlan(steps.formatted("true, members: quorum")))
                .hasMessageContaining("it requires `etcd: true` and `members: all`");
    }

    private static Stream<Probe> probes(Plan plan) {
        return actions(plan)
                .flatMap(action -> action instanceof WaitForProbeAction wait ? Stream.of(wait.probe()) : Stream.of());
    }

    /**
     * Timeouts must allow for reading a large snapshot from a slow disk, even if the hosts hold little data before the
     * restore.
     */
    @ParameterizedTest
    @CsvSource({"restore.yml, stacked", "restore.yml, external", "drill.yml, stacked"})
    void allowsTimeForSlowDisksInBundledRunbooks(String name, String layout) throws IOException {
        assertThat(actions(plan(name, layout)).filter(LargeDataTest::readsData))
                .isNotEmpty()
                .allSatisfy(action -> assertThat(action.deadline()).isGreaterThan(SLOW_DISK_READ_TIME));
    }

    /** A member can need more than two minutes to read 8 GB of data. */
    @ParameterizedTest
    @ValueSource(strings = {"stacked", "external"})
    void extendsRollbackDeadlineRegardlessOfStepTimeout(String layout) throws IOException {
        var plan = SamplePlans.requirePlan(
                plans(layout).planBundledWithEdit("restore.yml", "    stop-etcd:", "    timeout: 30s\n    stop-etcd:"));

        assertThat(actions(plan)
                        .filter(action -> action instanceof WaitForProbeAction
                                && action.direction().appliesToRollback()))
                .isNotEmpty()
                .allSatisfy(action -> assertThat(action.deadline()).isGreaterThan(SLOW_DISK_READ_TIME));
    }

    @Test
    void extendsTimeoutForLoadingLargeDatabaseAfterEtcdRestart() throws IOException {
        var plan = plans("external").requirePlan("""
            - {preflight: {snapshot: "{{ inputs.snapshot }}"}}
            - {service: {name: etcd, state: restarted}}
            """);

        assertThat(actions(plan).filter(WaitForProbeAction.class::isInstance))
                .isNotEmpty()
                .allSatisfy(action -> assertThat(action.deadline()).isGreaterThan(SLOW_DISK_READ_TIME));
    }

    /** By default, systemd aborts the start of a unit after 90 s, and etcd then begins its startup again. */
    @Test
    void disablesSystemdStartTimeoutDuringRollingRestart() throws IOException {
        var plan = plans("external").requirePlan("""
            - {preflight: {snapshot: "{{ inputs.snapshot }}"}}
            - {hosts: etcd, restart-etcd: {}}
            - {hosts: etcd, restart-etcd: {}}
            """);

        var host = plan.steps().getLast().hosts().keySet().iterator().next();
        var actions = plan.steps().stream()
                .skip(1)
                .flatMap(step -> Stream.ofNullable(step.hosts().get(host)))
                .flatMap(part -> part.actions().stream())
                .toList();
        assertThat(actions.stream()
                        .map(LargeDataTest::classifyStartTimeoutAction)
                        .filter(word -> !word.isEmpty()))
                .containsExactly(
                        "lift", "active", "stop", "active", "limit", "lift", "active", "stop", "active", "limit");
        assertThat(actions.stream().flatMap(LargeDataTest::retainedPaths)).doesNotHaveDuplicates();
    }

    private static String classifyStartTimeoutAction(Action action) {
        return switch (action) {
            case PathAction file when file.goal().toString().contains("TimeoutStartSec=infinity") -> "lift";
            case MoveHoldFile move when move.from().endsWith("runbook-hold.conf") -> "limit";
            case WaitForProbeAction wait when wait.probe() instanceof Probe.SystemdUnitActiveProbe -> "active";
            case SystemdUnitAction.StopUnit _ -> "stop";
            default -> "";
        };
    }

    private static Stream<String> retainedPaths(Action action) {
        if (action instanceof PathAction file) {
            return file.options().findRetainedPath().stream();
        }
        return action.streamEffects(Effect.MovesPath.class).map(Effect.MovesPath::target);
    }

    private SamplePlans plans(String layout) throws IOException {
        return new SamplePlans(directory, layout.equals("external") ? SampleFacts.external() : SampleFacts.stacked())
                .withSnapshot(found -> FactEdits.copy(found, Map.of("size", SIZE)));
    }

    private Plan plan(String runbook, String layout) throws IOException {
        var plans = plans(layout);
        return SamplePlans.requirePlan(plans.planBundled(runbook, plans.snapshotInput()));
    }

    private static Stream<Action> actions(Plan plan) {
        return plan.steps().stream()
                .flatMap(step -> step.hosts().values().stream())
                .flatMap(host -> host.actions().stream());
    }
}
