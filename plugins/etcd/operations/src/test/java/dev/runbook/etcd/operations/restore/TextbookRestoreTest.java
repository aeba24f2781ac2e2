package dev.runbook.etcd.operations.restore;

import static dev.runbook.etcd.operations.restore.TextbookPlans.DATA_DIR;
import static dev.runbook.etcd.operations.restore.TextbookPlans.readExample;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.Sweep;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.reports.ReportExtension;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.engine.runtime.simulator.prove.ScenarioResult;
import dev.runbook.engine.runtime.simulator.prove.ScenarioRunner;
import dev.runbook.engine.runtime.text.PlanSummaryFormatter;
import dev.runbook.etcd.cluster.downtime.ApiDowntimePhase;
import dev.runbook.etcd.cluster.downtime.EstimatedApiDowntime;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the restore into a new data directory. {@link RestoreScenario#TEXTBOOK} covers faults and crashes on three hosts. */
@Tag("sweep")
class TextbookRestoreTest {
    private static final String PATCH = "  - patch-manifest:\n.*\n.*\n";

    @TempDir
    private Path directory;

    @Test
    void addsMissingStepsOfShippedRestore() throws IOException {
        var plans = new SamplePlans(directory, SampleFacts.stacked());
        var shipped = SamplePlans.requirePlan(plans.planBundled("restore.yml", plans.snapshotInput()));
        var textbook = SamplePlans.requirePlan(createStackedPlans().plan(readExample()));

        assertThat(textbook.warnings()).isEqualTo(shipped.warnings());
        assertThat(textbook.steps().subList(0, 7))
                .map(PlannedStep::type)
                .containsExactly(
                        "preflight",
                        "try-apiserver",
                        "stop-apiserver",
                        "snapshot",
                        "restore",
                        "stop-etcd",
                        "patch-manifest");
        assertThat(textbook.steps().stream().skip(7).map(PlannedStep::type))
                .containsExactlyElementsOf(
                        shipped.steps().stream().skip(5).map(PlannedStep::type).toList());
        // The verification expects the same IDs, revision and hash.
        assertThat(textbook.steps().get(10).hosts())
                .isEqualTo(shipped.steps().get(8).hosts());
    }

    @Test
    void namesSkippedStepBetweenEtcdSteps() throws IOException {
        var patch = "  - patch-manifest:\n";
        var runbook = readExample().replace(patch, "  - {name: Greet, when: 'false', debug: {msg: hello}}\n" + patch);

        var plan = SamplePlans.requirePlan(createStackedPlans().plan(runbook));

        assertThat(new PlanSummaryFormatter(OutputStyle.PLAIN, ReportExtension.listInstalledCondensers())
                        .renderSteps(plan))
                .contains(" 6. Greet (nothing to do)");
    }

    @Test
    void summarizesNewDataDirectoryButShowsOtherEditsOfManifest() throws IOException {
        var patch = "  - patch-manifest:\n";
        var runbook = readExample().replace(patch, patch + "      flags: {max-wals: '9'}\n");
        var plan = SamplePlans.requirePlan(createStackedPlans().plan(runbook));

        assertThat(new PlanSummaryFormatter(OutputStyle.PLAIN, ReportExtension.listInstalledCondensers())
                        .renderSteps(plan))
                .map(String::strip)
                .containsSequence(
                        "7. patch-manifest",
                        "edit etcd.yaml:",
                        "+     - --max-wals=9",
                        "change the data directory from /var/lib/etcd to " + DATA_DIR);
    }

    @ParameterizedTest
    @ValueSource(strings = {"absent", "empty", "mount point"})
    void restoresIntoUnusedDirectoryAndRetainsOldData(String kind) throws IOException {
        var plans = createStackedPlans();
        var files = plans.fleet().node("cp1").fileSystem();
        var old = files.findContent("/var/lib/etcd/member").orElseThrow();
        if (!kind.equals("absent")) {
            files.createDefaultDirectory(DATA_DIR);
        }
        if (kind.equals("mount point")) {
            files.addMountPoint(DATA_DIR);
            files.createDefaultDirectory(DATA_DIR + "/lost+found");
        }

        assertRestores(plans, readExample());

        assertThat(files.findContent("/var/lib/etcd.runbook-" + SamplePlans.RUN.id() + "/old/member"))
                .contains(old);
        assertThat(files.exists("/var/lib/etcd/member")).isFalse();
        assertThat(files.findContent("/etc/kubernetes/manifests/etcd.yaml").orElseThrow())
                .containsPattern("--initial-cluster=cp1=.*,cp2=.*,cp3=")
                .contains("--initial-cluster-state=existing");
    }

    /** A revert returns to the former data directory, in which the operator's files have stayed. */
    @Test
    void restoresIntoFormerDataDirectoryWithOtherFiles() throws IOException {
        var plans = createStackedPlans();
        var host = plans.fleet().node("cp1");
        host.writeFile(DATA_DIR + "/monday.db", "mine");
        host.fileSystem().createDefaultDirectory(DATA_DIR + ".runbook-20260101-120000-abcd");

        assertRestores(plans, readExample());

        assertThat(host.readFile(DATA_DIR + "/monday.db")).contains("mine");
    }

    @Test
    void restoresMembersWhoseOldDirectoryIsMountPoint() throws IOException {
        var facts = FactEdits.editAllHosts(SampleFacts.stacked(), FactEdits.editData(FactEdits::asMountPoint));
        assertRestores(new TextbookPlans(directory, facts), readExample());
    }

    @Test
    void restoresSystemdMembersOnlyIfTheirFlagIsPatched() throws IOException {
        var runbook = readExample().replace("-apiserver:\n", "-apiserver:\n    hosts: kube_control_plane\n");
        var plans = new TextbookPlans(directory, SampleFacts.external());

        assertRefused(plans.plan(runbook.replaceFirst(PATCH, "")), "data-dir-not-used", "would not start");
        assertRestores(
                plans, runbook.replaceFirst(PATCH, "  - patch-manifest: {flags: {data-dir: " + DATA_DIR + "}}\n"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "debug: {msg: no patch}",
                "patch-manifest: {data_dir: /var/lib/etcd-restored}",
                "patch-manifest: {host_paths: {etcd-data: /var/lib/etcd-restored2}}",
                "{hosts: 'cp1,cp2', patch-manifest: {host_paths: {etcd-data: /var/lib/etcd-restored}}}"
            })
    void refusesManifestThatDoesNotLeadToRestoredData(String patch) throws IOException {
        assertRefused(
                createStackedPlans().plan(readExample().replaceFirst(PATCH, "  - " + patch + "\n")),
                "data-dir-not-used",
                "would not start");
    }

    @Test
    void countsBothTransfersAsDowntime() throws IOException {
        var plan = SamplePlans.requirePlan(createStackedPlans().plan(readExample()));

        assertThat(EstimatedApiDowntime.of(plan, Optional.empty()).orElseThrow().phases())
                .containsEntry(ApiDowntimePhase.SWITCH, Duration.ofSeconds(2));
    }

    @Test
    void refusesPatchWhileOldMembersRun() throws IOException {
        var runbook = readExample().replaceAll("  - (stop-apiserver|restart-kubelet):\n", "");
        assertRefused(createStackedPlans().plan(runbook), "unchecked-restart", "old members are still running");
    }

    @ParameterizedTest
    @CsvSource({
        "/var/lib/etcd, is the member's current",
        "/var/lib/etcd/new, is inside",
        "/etc/kubernetes, not an empty directory",
        "/etc/kubernetes/manifests/etcd.yaml, not an empty directory",
        "/missing/etcd, /missing does not exist"
    })
    void refusesUnusableDirectory(String path, String reason) throws IOException {
        assertRefused(createStackedPlans().plan(readExample(), path), "bad-data-dir", reason);
    }

    @Test
    void keepsDataThatAppearsInDirectoryAfterPlanning() throws IOException {
        var plans = createStackedPlans();
        var plan = SamplePlans.requirePlan(plans.plan(readExample()));
        plans.fleet().node("cp2").fileSystem().createDefaultDirectory(DATA_DIR + "/member");
        var before = plans.fleet().view();

        assertThat(plans.fleet().apply(plan)).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(plans.fleet().view()).isEqualTo(before);
    }

    @Test
    @Tag("slow")
    void satisfiesInvariantsInEveryFailureScenarioOnOneHost() throws IOException {
        var plan = SamplePlans.requirePlan(new TextbookPlans(directory, SampleFacts.stacked(1)).plan(readExample()));
        var proof = new ScenarioRunner(2).runSelectedScenarios(plan, Sweep::select);

        assertThat(proof.groupFailuresByCause().keySet())
                .flatMap(ScenarioResult::trace)
                .isEmpty();
        assertThat(proof.scenarioCount()).isGreaterThan(Sweep.count(500));
    }

    private TextbookPlans createStackedPlans() {
        return new TextbookPlans(directory, SampleFacts.stacked());
    }

    private static void assertRestores(TextbookPlans plans, String runbook) throws IOException {
        var fleet = plans.fleet();
        assertThat(fleet.apply(SamplePlans.requirePlan(plans.plan(runbook))))
                .isEqualTo(new RunOutcome.SuccessOutcome());
        assertThat(fleet.simulation.invariantViolations()).isEmpty();
        assertThat(fleet.cluster.members())
                .hasSize(3)
                .allSatisfy((host, member) -> assertThat(fleet.node(host)
                                .fileSystem()
                                .findContent(DATA_DIR + "/member")
                                .orElseThrow())
                        .endsWith(member.memberId() + "@" + member.clusterId()));
    }

    private static void assertRefused(Planner.PlanningResult result, String code, String reason) {
        assertThat(result)
                .isInstanceOfSatisfying(
                        Planner.PlanningResult.RejectedPlan.class,
                        rejected -> assertThat(rejected.problems())
                                .filteredOn(Problem::isError)
                                .isNotEmpty()
                                .allMatch(problem -> problem.code().equals(code)
                                        && problem.summary().contains(reason)));
    }
}
