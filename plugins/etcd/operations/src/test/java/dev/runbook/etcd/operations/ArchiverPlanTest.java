package dev.runbook.etcd.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.facts.AnsweredQuery;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.FactRequest;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.simulation.files.MemberJoinScenario;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import dev.runbook.etcd.cluster.testing.SampleProofs;
import dev.runbook.etcd.history.archive.ArchiveSettingsStep;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which limits of the continuous backup a plan installs, and on which hosts. */
class ArchiverPlanTest {
    private static final String RUNBOOK = "continuous-backup.yml";
    private static final String LIMITS = "days=30\nmax_size_mb=2000\nmin_free_percent=5\n";
    private static final String INSTALLED = "timer=1\n" + LIMITS;
    private static final String REVERTED = "last_days=30\nlast_max_size_mb=2000\nlast_min_free_percent=5\n";

    private final ClusterFacts cluster = SampleProofs.external();

    @TempDir
    private Path directory;

    @Test
    void keepsInstalledLimitsAndPassesThemToHostWithoutArchiver() throws IOException {
        var plan = SamplePlans.requirePlan(
                withArchives(cluster, INSTALLED, REVERTED, "").planBundled(RUNBOOK, "max_size_mb=3000"));

        assertThat(plan.warnings()).isEmpty();
        for (var host : List.of("etcd1", "etcd2", "etcd3")) {
            assertThat(describeActions(plan, host)).contains("days=30\nmax_size_mb=3000\nmin_free_percent=5\n");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "days=30 max_size_mb=2000 min_free_percent=5, days=29",
        "days=30 max_size_mb=2000 min_free_percent=5, max_size_mb=1999",
        "last_days=30 days=7 max_size_mb=2000 min_free_percent=5, days=7",
        "age=20, min_free_percent=5"
    })
    void deletesHistoryOnlyIfAllowed(String archive, String input) throws IOException {
        var plans = withArchives(cluster, archive.replace(' ', '\n'), "", "");

        var refusal = (Planner.PlanningResult.RejectedPlan) plans.planBundled(RUNBOOK, input);
        var problem = refusal.problems().getFirst();
        assertThat(problem.code()).isEqualTo("archive-history-deleted");
        var higherLimits = Pattern.compile("(days|max_size_mb)=\\d+")
                .matcher(problem.next())
                .results()
                .map(MatchResult::group)
                .toArray(String[]::new);
        assertThat(SamplePlans.requirePlan(plans.planBundled(RUNBOOK, higherLimits))
                        .warnings())
                .isEmpty();
        assertThat(SamplePlans.requirePlan(plans.planBundled(RUNBOOK, input, "allow=archive-history-deleted"))
                        .warnings())
                .extracting(Problem::code)
                .containsExactly("archive-history-deleted");
    }

    @Test
    void keepsOlderHistoryOfJoiningMember() throws IOException {
        var joining = MemberJoinScenario.NEW.applyToClusterFacts("etcd3", cluster);
        var plan = SamplePlans.requirePlan(
                withArchives(joining, "", INSTALLED, "age=90\n").planBundled("add-member.yml", "member=etcd3"));

        assertThat(plan.warnings()).extracting(Problem::code).contains("archive-history-deleted");
        assertThat(describeActions(plan, "etcd3")).doesNotContain("etcd-archive");
    }

    @Test
    void namesMissingToolsAndLetsNewMemberJoinWithoutArchiver() throws IOException {
        var lacking = "missing=flock\nmissing=GNU find\n";
        assertThat(withArchives(cluster, "", "", lacking).planBundled(RUNBOOK))
                .isInstanceOfSatisfying(
                        Planner.PlanningResult.RejectedPlan.class,
                        rejected -> assertThat(rejected.problems())
                                .singleElement()
                                .extracting(Problem::summary)
                                .asString()
                                .endsWith("flock, GNU find"));

        var joining = MemberJoinScenario.NEW.applyToClusterFacts("etcd3", cluster);
        var plan = SamplePlans.requirePlan(
                withArchives(joining, "", INSTALLED, lacking).planBundled("add-member.yml", "member=etcd3"));

        assertThat(plan.warnings()).extracting(Problem::code).contains("no-tool");
        assertThat(describeActions(plan, "etcd3")).doesNotContain("etcd-archive");
    }

    @Test
    void refusesSizeLimitThatCannotHoldTwoSnapshots() throws IOException {
        var large = FactEdits.editAllHosts(
                cluster, FactEdits.editData(data -> FactEdits.copy(data, Map.of("databaseBytes", 90_000_000L))));

        assertThat(withArchives(large, "", "", "").planBundled(RUNBOOK, "max_size_mb=250"))
                .isInstanceOfSatisfying(
                        Planner.PlanningResult.RejectedPlan.class,
                        rejected -> assertThat(rejected.problems())
                                .extracting(Problem::code)
                                .containsOnly("archive-limit-too-small"));
    }

    @ParameterizedTest
    @CsvSource({
        "NEW, add-member.yml, member=etcd3",
        "LOST, rejoin.yml, member=etcd3",
        "REPLACEMENT, replace-member.yml, member=etcd3 old_member=gone"
    })
    void givesNewMemberTheArchiverOnlyIfOthersHaveIt(MemberJoinScenario scenario, String runbook, String inputs)
            throws IOException {
        var joining = scenario.applyToClusterFacts("etcd3", cluster);

        var with = withArchives(joining, "", INSTALLED, "").planBundled(runbook, inputs.split(" "));
        var turnedOff = withArchives(joining, REVERTED, REVERTED, "").planBundled(runbook, inputs.split(" "));

        assertThat(describeActions(SamplePlans.requirePlan(with), "etcd3"))
                .contains(LIMITS, "runbook-etcd-archive.timer");
        assertThat(describeActions(SamplePlans.requirePlan(turnedOff), "etcd3")).doesNotContain("etcd-archive");
    }

    /** Returns plans for which the three members answer the step's query with the given texts. */
    private SamplePlans withArchives(ClusterFacts members, String... texts) throws IOException {
        var facts = members.toFacts();
        var parameters = new ArchiveSettingsStep.Parameters(
                Optional.empty(), Optional.empty(), Optional.empty(), false, List.of());
        var request = new ArchiveSettingsStep()
                .listFactRequests(parameters, "etcd1", facts)
                .getFirst();
        PluginQuery query = ((FactRequest.QueryRequest) request).query();
        var answers = new ArrayList<AnsweredQuery>();
        for (var text : texts) {
            answers.add(new AnsweredQuery("etcd" + (answers.size() + 1), query, new HostQueryResult.TextResult(text)));
        }
        return new SamplePlans(directory, members).withFacts(facts.withQueries(answers));
    }

    private static String describeActions(Plan plan, String host) {
        return plan.steps().stream().map(step -> step.actionsOn(host)).toList().toString();
    }
}
