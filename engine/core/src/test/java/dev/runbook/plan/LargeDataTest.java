package dev.runbook.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.model.Probe;
import dev.runbook.model.action.Action;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.EtcdDataAction;
import dev.runbook.model.action.FileAction;
import dev.runbook.model.action.ServiceAction;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whoever restores gigabytes needs time. */
class LargeDataTest {
    private static final long SIZE = 3_000_000_000L;

    private static final Duration FROM_A_SLOW_DISK = Duration.ofMinutes(5);

    @TempDir
    private Path folder;

    private static boolean readsTheData(Action action) {
        if (action instanceof Await wait) {
            var probe = wait.probe();
            return probe instanceof Probe.MemberIs
                    || probe instanceof Probe.ApiServes
                    || probe instanceof Probe.HttpsOk;
        }
        return action instanceof EtcdDataAction.RestoreData;
    }

    /** While one host saves the safety snapshot, the others get their new data. */
    @Test
    void twoTransfersAreUnderWayAtOnce() throws IOException {
        var plans = new SamplePlans(folder, SampleFacts.stacked());
        var steps = SamplePlans.planned(plans.shipped("restore.yml", plans.snapshotValue()))
                .steps();

        assertThat(steps.get(1).type()).isEqualTo("snapshot");
        assertThat(steps.get(2).type()).isEqualTo("restore");
        assertThat(steps.stream().filter(step -> step.barrier().isPresent())).containsExactly(steps.get(2));
    }

    /** A second time would add minutes to the outage. */
    @ParameterizedTest
    @ValueSource(strings = {"restore.yml", "drill.yml"})
    void eachMemberIsAskedForItsHashOnce(String name) throws IOException {
        assertThat(probes(plan(name)))
                .noneMatch(Probe.MembersAgree.class::isInstance)
                .anyMatch(Probe.MembersCompared.class::isInstance)
                .filteredOn(probe -> probe instanceof Probe.MemberIs is
                        && is.expected().hash().isPresent())
                .hasSize(3);
    }

    @Test
    void largeMembersThatServeAreHashedOnlyWhenAskedFor() throws IOException {
        var plans = new SamplePlans(folder, SampleFacts.external())
                .withSnapshot(found -> FactEdits.copy(found, Map.of("size", SIZE)));
        var steps = """
            - {preflight: {snapshot: "${{ inputs.snapshot }}"}}
            - {verify: {hash_kv: %s}}
            """;

        assertThat(probes(plans.planned(steps.formatted(false)))).noneMatch(Probe.MembersAgree.class::isInstance);
        assertThat(probes(plans.planned(steps.formatted(true)))).anyMatch(Probe.MembersAgree.class::isInstance);
        assertThatThrownBy(() -> plans.planned(steps.formatted("true, members: quorum")))
                .hasMessageContaining("it needs etcd: true and members: all");
    }

    private static Stream<Probe> probes(Plan plan) {
        return actions(plan).flatMap(action -> action instanceof Await wait ? Stream.of(wait.probe()) : Stream.of());
    }

    /** Also where the disks are slow, and empty at present. */
    @ParameterizedTest
    @ValueSource(strings = {"restore.yml", "restore-external.yml", "drill.yml"})
    void shippedRunbooksWait(String name) throws IOException {
        assertThat(actions(plan(name)).filter(LargeDataTest::readsTheData))
                .isNotEmpty()
                .allSatisfy(action -> assertThat(action.deadline()).isGreaterThan(FROM_A_SLOW_DISK));
    }

    /** A member of 8 GB was still reading its old data when its rollback was given up after two minutes. */
    @ParameterizedTest
    @ValueSource(strings = {"restore.yml", "restore-external.yml"})
    void aRollbackWaitsWhateverTheTimeoutOfAStep(String name) throws IOException {
        var plan =
                SamplePlans.planned(plans(name).shippedBut(name, "    stop-etcd:", "    timeout: 30s\n    stop-etcd:"));

        assertThat(actions(plan)
                        .filter(action ->
                                action instanceof Await && action.direction().backward()))
                .isNotEmpty()
                .allSatisfy(action -> assertThat(action.deadline()).isGreaterThan(FROM_A_SLOW_DISK));
    }

    @Test
    void aMemberThatIsStartedAsAServiceHasTimeToRead() throws IOException {
        var plan = plans("external").planned("""
            - {preflight: {snapshot: "${{ inputs.snapshot }}"}}
            - {service: {name: etcd, state: restarted}}
            """);

        assertThat(actions(plan).filter(Await.class::isInstance))
                .isNotEmpty()
                .allSatisfy(action -> assertThat(action.deadline()).isGreaterThan(FROM_A_SLOW_DISK));
    }

    /** systemd ends a start after 90 s, and the next one begins anew. */
    @Test
    void membersThatRestartInTurnHaveNoTimeLimitMeanwhile() throws IOException {
        var plan = plans("external").planned("""
            - {preflight: {snapshot: "${{ inputs.snapshot }}"}}
            - {restart-etcd: {}}
            - {restart-etcd: {}}
            """);

        var host = plan.steps().getLast().hosts().keySet().iterator().next();
        var actions = plan.steps().stream()
                .skip(1)
                .flatMap(step -> Stream.ofNullable(step.hosts().get(host)))
                .flatMap(part -> part.actions().stream())
                .toList();
        assertThat(actions.stream().map(LargeDataTest::forTheTimeLimit).filter(word -> !word.isEmpty()))
                .containsExactly(
                        "lift", "active", "stop", "active", "limit", "lift", "active", "stop", "active", "limit");
        assertThat(actions.stream().flatMap(LargeDataTest::retained)).doesNotHaveDuplicates();
    }

    private static String forTheTimeLimit(Action action) {
        if (action instanceof FileAction.CreateFile file && file.content().contains("TimeoutStartSec=infinity")) {
            return "lift";
        } else if (action instanceof FileAction.MovePath move && move.from().endsWith("runbook-hold.conf")) {
            return "limit";
        } else if (action instanceof Await wait && wait.probe() instanceof Probe.UnitActive) {
            return "active";
        }
        return action instanceof ServiceAction.StopUnit ? "stop" : "";
    }

    private static Stream<String> retained(Action action) {
        if (action instanceof FileAction.CreateFile file) {
            return Stream.of(file.aside());
        }
        return action instanceof FileAction.MovePath move ? Stream.of(move.to()) : Stream.of();
    }

    private SamplePlans plans(String name) throws IOException {
        return new SamplePlans(folder, name.contains("external") ? SampleFacts.external() : SampleFacts.stacked())
                .withSnapshot(found -> FactEdits.copy(found, Map.of("size", SIZE)));
    }

    private Plan plan(String name) throws IOException {
        var plans = plans(name);
        return SamplePlans.planned(plans.shipped(name, plans.snapshotValue()));
    }

    private static Stream<Action> actions(Plan plan) {
        return plan.steps().stream()
                .flatMap(step -> step.hosts().values().stream())
                .flatMap(host -> host.actions().stream());
    }
}
