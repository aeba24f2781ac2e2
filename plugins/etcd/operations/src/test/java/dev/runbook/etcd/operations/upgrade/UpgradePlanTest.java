package dev.runbook.etcd.operations.upgrade;

import static dev.runbook.etcd.cluster.facts.FactEdits.editAllHosts;
import static dev.runbook.etcd.cluster.facts.FactEdits.editHost;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.facts.AnsweredQuery;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.etcd.cluster.containers.ContainerdImagesQuery;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.facts.OnDemandFacts;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.facts.VersionFacts;
import dev.runbook.etcd.cluster.probes.MemberRollbackSafetyProbe;
import dev.runbook.etcd.cluster.probes.MemberVersionProbe;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests plans that change the etcd version of members in unusual states. */
class UpgradePlanTest {
    private static final String SNAPSHOTS = "/var/lib/etcd/member/snap";
    private static final String WAL = "/var/lib/etcd/member/wal";

    @TempDir
    private Path directory;

    @Test
    void downgradeReplacesInstalledBinaryEvenIfTargetVersionIsStillRunning() throws IOException {
        var plans = new SamplePlans(
                directory, editAllHosts(systemdCluster("3.5.16"), FactEdits.withTool("etcd", "etcd Version: 3.5.30")));

        var plan = SamplePlans.requirePlan(plans.planBundled(
                "restore-before-upgrade.yml", plans.snapshotInput(), "version=3.5.16", createBinariesInput()));

        assertThat(actions(plan, "upgrade-etcd", "etcd1"))
                .anyMatch(action -> action.describe().startsWith("install /"));
    }

    @Test
    void downgradeReplacesEtcdImageAndVerifiesVersionBeforeCommit() throws IOException {
        var plans = new SamplePlans(
                directory, editAllHosts(staticPodCluster("3.5.16"), withImageVersion("3.5.16", "3.5.30")));

        var plan = SamplePlans.requirePlan(
                plans.planBundled("restore-before-upgrade.yml", plans.snapshotInput(), "version=3.5.16"));

        assertThat(actions(plan, "upgrade-etcd", "cp1"))
                .filteredOn(action -> action.describe().startsWith("edit "))
                .singleElement()
                .asString()
                .contains("etcd:3.5.16-0");
        var beforeCommit = plan.steps().stream()
                .takeWhile(step -> !step.commits())
                .flatMap(step -> step.actionsOn("cp1").stream());
        assertThat(awaitedVersions(beforeCommit, ActionExecutionPhase.FORWARD)).containsExactly("3.5.16");
    }

    @Test
    void waitsForConfiguredVersionWhenRollingBackRestart() throws IOException {
        var facts = editAllHosts(systemdCluster("3.5.12"), FactEdits.withTool("etcd", "etcd Version: 3.5.16"));

        var plan = SamplePlans.requirePlan(planUpgrade(facts, "version=3.5.30", createBinariesInput()));

        assertThat(awaitedVersions(actions(plan, "upgrade-etcd", "etcd1"), ActionExecutionPhase.BACKWARD))
                .containsExactly("3.5.16");
    }

    /** An old etcd must not start on data that the cluster has already converted to the next minor version. */
    @Test
    void checksClusterVersionBeforeRollingBackMinorUpgrade() throws IOException {
        var plan = SamplePlans.requirePlan(planUpgrade(staticPodCluster("3.5.30"), "version=3.6.14"));

        for (var host : List.of("cp1", "cp2", "cp3")) {
            assertThat(actions(plan, "upgrade-etcd", host))
                    .anyMatch(action ->
                            action instanceof WaitForProbeAction(MemberRollbackSafetyProbe probe, var _, var when)
                                    && when == ActionExecutionPhase.BACKWARD
                                    && probe.version().equals("3.5"));
        }
    }

    @ParameterizedTest
    @CsvSource({"3.6.8, cp3", "3.6.14, cp3 cp2 cp1"})
    void upgradesOutdatedMemberFirst(String version, String order) throws IOException {
        var plan = SamplePlans.requirePlan(planUpgrade(withOutdatedMember(), "version=" + version));

        assertThat(plan.steps().stream()
                        .filter(step -> step.type().equals("upgrade-etcd"))
                        .flatMap(step -> step.hosts().keySet().stream()
                                .filter(host -> !step.actionsOn(host).isEmpty())))
                .containsExactly(order.split(" "));
        assertThat(plan.warnings()).map(Problem::code).doesNotContain("member-not-verified");
    }

    @ParameterizedTest
    @CsvSource({"rejoin.yml, member=cp3", "upgrade-etcd.yml, version=3.7.1"})
    void suggestsUpgradeThatRepairsOutdatedMember(String runbook, String input) throws IOException {
        assertThat(errors(new SamplePlans(directory, withOutdatedMember()).planBundled(runbook, input)))
                .singleElement()
                .satisfies(problem -> assertThat(problem.code()).isEqualTo("member-version"))
                .satisfies(problem -> assertThat(problem.next())
                        .contains("runbook apply upgrade-etcd -i INVENTORY -e version=3.6.8"));
    }

    @ParameterizedTest
    @CsvSource({"3.4.23, member-version", "3.7.1, member-version", "3.5.9,", "3.6.8,"})
    void checksEtcdVersionOfJoiningMember(String version, String code) throws IOException {
        var lost = editHost(
                editHost(systemdCluster("3.5.30"), "etcd3", FactEdits.withUnreachableMember()),
                "etcd3",
                FactEdits.editData(FactEdits::asMissing));
        var facts = editHost(
                editHost(lost, "etcd3", FactEdits.withTool("etcdctl", version)),
                "etcd3",
                FactEdits.withTool("etcd", version));

        for (var runbook : List.of("rejoin.yml", "add-member.yml")) {
            assertThat(errors(new SamplePlans(directory, facts).planBundled(runbook, "member=etcd3")))
                    .map(Problem::code)
                    .isEqualTo(Stream.ofNullable(code).toList());
        }
    }

    @ParameterizedTest
    @CsvSource({"3.5.16, no-crictl", "3.5.30,"})
    void needsCrictlOnlyForMissingImage(String present, String code) throws IOException {
        var facts = editHost(staticPodCluster("3.5.16"), "cp2", FactEdits.withoutTool("crictl"));
        var images = new HostQueryResult.NameList(List.of("registry.k8s.io/etcd:" + present + "-0"));
        var plans = new SamplePlans(directory, facts)
                .withFacts(facts.toFacts()
                        .withQueries(List.of(new AnsweredQuery("cp2", new ContainerdImagesQuery(), images))));

        assertThat(errors(plans.planBundled("upgrade-etcd.yml", "version=3.5.30")))
                .allSatisfy(problem -> assertThat(problem.summary()).contains("lacks registry.k8s.io/etcd:3.5.30-0"))
                .map(Problem::code)
                .isEqualTo(Stream.ofNullable(code).toList());
    }

    @Test
    void rejectsUpgradeWhileUpToDateMemberIsDown() throws IOException {
        assertThat(errors(planUpgrade(
                        editHost(staticPodCluster("3.6.8"), "cp3", FactEdits.withUnreachableMember()),
                        "version=3.6.14")))
                .map(Problem::code)
                .contains("member-unreachable");
    }

    @ParameterizedTest
    @CsvSource({"3.5.30, setting-ignored", "3.6.8,", "3.6.14,"})
    void acceptsEnvironmentVariableThatHasNoEffect(String running, String warning) throws IOException {
        var facts = editAllHosts(systemdCluster(running), withSetting("proxy", "off", "ETCD_PROXY=off"));

        var plan = SamplePlans.requirePlan(planUpgrade(facts, "version=3.6.14", createBinariesInput()));

        assertThat(plan.warnings().stream().map(Problem::code).distinct())
                .isEqualTo(Stream.ofNullable(warning).toList());
    }

    @Test
    void rejectsUpgradeThatWouldIgnoreEnvironmentVariableUnlessAllowed() throws IOException {
        var facts =
                editHost(systemdCluster("3.5.30"), "etcd2", withSetting("enable-v2", "true", "ETCD_ENABLE_V2=true"));

        assertThat(errors(planUpgrade(facts, "version=3.6.14", createBinariesInput())))
                .map(Problem::summary)
                .containsExactly(
                        "etcd 3.6.14 ignores ETCD_ENABLE_V2 in /etc/default/etcd, so the setting would no longer take"
                                + " effect");
        assertThat(errors(planUpgrade(facts, "version=3.6.14", createBinariesInput(), "allow=flag-lost")))
                .isEmpty();
    }

    @Test
    void alwaysRefusesUnknownCommandLineFlag() throws IOException {
        var facts = editHost(systemdCluster("3.5.30"), "etcd2", withSetting("proxy", "off", "DAEMON_ARGS=--proxy=off"));

        assertThat(errors(planUpgrade(facts, "version=3.6.14", createBinariesInput(), "allow=flag-lost")))
                .map(Problem::summary)
                .containsExactly(
                        "etcd 3.6.14 would fail to start with --proxy, which is supported only by etcd 3.4, 3.5");
    }

    @Test
    void savesRaftSnapshotOnlyOnMembersNotReadyForEtcd37() throws IOException {
        var facts = withFailedProbes(
                editHost(staticPodCluster("3.6.14"), "cp2", FactEdits.withFlag("snapshot-count", "500")),
                new RaftSnapshotVersionProbe(SNAPSHOTS, WAL));

        var plan = SamplePlans.requirePlan(planUpgrade(facts, "version=3.7.1"));

        assertThat(advancedEntries(plan, "cp2")).containsExactly(501L);
        assertThat(advancedEntries(plan, "cp1")).isEmpty();
    }

    @Test
    void rejectsUpgradeToEtcd36WhenV2KeysExist() throws IOException {
        assertThat(errors(planUpgrade(
                        withFailedProbes(staticPodCluster("3.5.30"), new V2StoreEmptyProbe(SNAPSHOTS)),
                        "version=3.6.14")))
                .map(Problem::code)
                .containsExactly("v2-data");
    }

    @Test
    void checksAgainThatV2StoreIsEmptyIfWalContainsV2Requests() throws IOException {
        var facts = withFailedProbes(
                staticPodCluster("3.5.30"), new V2StoreEmptyProbe(SNAPSHOTS), new WalV2RequestProbe(WAL));

        var plan = SamplePlans.requirePlan(planUpgrade(facts, "version=3.6.14"));

        assertThat(advancedEntries(plan, "cp2")).containsExactly(100_001L);
        assertThat(actions(plan, "stage-etcd", "cp2")).last().asString().contains("V2StoreEmptyProbe");
    }

    private Planner.PlanningResult planUpgrade(ClusterFacts facts, String... inputs) throws IOException {
        return new SamplePlans(directory, facts).planBundled("upgrade-etcd.yml", inputs);
    }

    private String createBinariesInput() throws IOException {
        var binaries = Files.createDirectories(directory.resolve("binaries"));
        Files.writeString(binaries.resolve("etcd"), "etcd");
        Files.writeString(binaries.resolve("etcdutl"), "etcdutl");
        return "binaries=" + binaries;
    }

    private static ClusterFacts systemdCluster(String version) {
        return editAllHosts(
                editAllHosts(SampleFacts.external(), withRunningVersion(version)),
                FactEdits.withTool("etcd", "etcd Version: " + version));
    }

    private static ClusterFacts staticPodCluster(String version) {
        return editAllHosts(
                editAllHosts(SampleFacts.stacked(), withRunningVersion(version)), withImageVersion("3.5.16", version));
    }

    private static ClusterFacts withOutdatedMember() {
        return editHost(
                editHost(staticPodCluster("3.6.8"), "cp3", FactEdits.withUnreachableMember()),
                "cp3",
                withImageVersion("3.6.8", "3.5.21"));
    }

    private static UnaryOperator<HostFacts> withRunningVersion(String version) {
        return FactEdits.editLiveStatus(answer -> FactEdits.copy(answer, Map.of("version", version)));
    }

    private static UnaryOperator<HostFacts> withImageVersion(String from, String to) {
        return host -> FactEdits.withImage("registry.k8s.io/etcd:" + to + "-0")
                .apply(FactEdits.replaceInManifests(from, to).apply(host));
    }

    /**
     * Returns a change to the host facts that sets an etcd flag through a line in the systemd unit's environment file.
     */
    private static UnaryOperator<HostFacts> withSetting(String flag, String value, String line) {
        var file = new FileFacts("/etc/default/etcd", line + "\n", PathAttributes.PRIVATE_FILE);
        return host -> FactEdits.withSource(
                        new MemberConfigSource.SystemdUnitSource("etcd.service", List.of(file), Optional.empty()))
                .apply(FactEdits.withFlag(flag, value).apply(host));
    }

    /** Adds probes that failed on cp2 to the facts. */
    private static ClusterFacts withFailedProbes(ClusterFacts facts, Probe... probes) {
        var failed = new ArrayList<VersionFacts.FailedProbe>();
        for (var probe : probes) {
            failed.add(new VersionFacts.FailedProbe("cp2", probe, "not ready"));
        }
        return new ClusterFacts(
                facts.hosts(),
                facts.groups(),
                Set.of(),
                OnDemandFacts.NONE.withVersions(new VersionFacts(failed, new TreeMap<>(), false)));
    }

    private static Stream<Long> advancedEntries(Plan plan, String host) {
        return actions(plan, "stage-etcd", host)
                .flatMap(action -> action instanceof AdvanceRaftIndexAction advance
                        ? Stream.of(advance.entries())
                        : Stream.empty());
    }

    private static Stream<Action> actions(Plan plan, String type, String host) {
        return plan.steps().stream()
                .filter(step -> step.type().equals(type))
                .flatMap(step -> step.actionsOn(host).stream());
    }

    private static Stream<String> awaitedVersions(Stream<Action> actions, ActionExecutionPhase direction) {
        return actions.flatMap(action ->
                action instanceof WaitForProbeAction(MemberVersionProbe runs, var _, var when) && when == direction
                        ? Stream.of(runs.version())
                        : Stream.empty());
    }

    private static List<Problem> errors(Planner.PlanningResult result) {
        return switch (result) {
            case Planner.PlanningResult.SuccessfulPlan _ -> List.of();
            case Planner.PlanningResult.RejectedPlan(var problems) ->
                problems.stream().filter(Problem::isError).toList();
        };
    }
}
