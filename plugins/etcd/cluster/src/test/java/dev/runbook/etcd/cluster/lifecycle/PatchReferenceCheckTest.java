package dev.runbook.etcd.cluster.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.facts.AnsweredQuery;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.StepContext;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.engine.transport.LocalFileReader;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PatchReferenceCheckTest {
    private static final String POLICY =
            "- patch-manifest: {part: kube-apiserver, flags: {audit-policy-file: /etc/audit/policy.yaml}";

    @TempDir
    private Path directory;

    @Test
    void refusesPathUntilVolumeCoversIt() throws IOException {
        var plans = new SamplePlans(directory, SampleFacts.stacked());

        assertThat(plans.planSteps(POLICY + "}"))
                .isInstanceOf(Planner.PlanningResult.RejectedPlan.class)
                .asString()
                .contains("no volume is mounted at that path");
        assertThat(plans.requirePlan(POLICY + ", volumes: {audit: /etc/audit}}").warnings())
                .map(Problem::code)
                .doesNotContain(PatchReferenceCheck.CODE);
    }

    @Test
    void acceptsAllowedFaultAndDoesNotBlameLaterPatchForIt() throws IOException {
        var plan = new SamplePlans(directory, SampleFacts.stacked())
                .requirePlan(POLICY
                        + ", allow: [broken-reference]}\n- patch-manifest: {part: kube-apiserver, flags: {v: '2'}}");

        assertThat(plan.warnings()).map(Problem::code).contains(PatchReferenceCheck.CODE);
    }

    @Test
    void refusesMissingFileUnlessEarlierStepMayWriteIt() {
        var initial = PredictedHostState.withUnknownState();

        assertThat(checkOnHostWithoutFiles(initial))
                .singleElement()
                .asString()
                .contains("/etc/crl.pem, but that file does not exist");
        assertThat(checkOnHostWithoutFiles(
                        initial.withPath("/etc/crl.pem", new PathState.TextFile("list", PathAttributes.PRIVATE_FILE))))
                .isEmpty();
        assertThat(checkOnHostWithoutFiles(initial.withUnpredictableChanges())).isEmpty();
    }

    private static List<Problem> checkOnHostWithoutFiles(PredictedHostState state) {
        var cluster = SampleFacts.external();
        var check = new PatchReferenceCheck(
                new PatchManifestStep.Parameters(
                        "etcd",
                        Map.of("client-crl-file", "/etc/crl.pem"),
                        Map.of(),
                        Map.of(),
                        Map.of(),
                        Optional.empty(),
                        false,
                        List.of()),
                cluster.of("etcd1"));
        var answers = check.listQueries().stream()
                .map(query -> new AnsweredQuery("etcd1", query, new HostQueryResult.TextResult("41ed 4096 0 /\n")))
                .toList();
        return check.findProblems(
                new StepContext(
                        "etcd1",
                        0,
                        List.of("etcd1"),
                        cluster.toFacts().withQueries(answers),
                        Map.of("etcd1", state),
                        SamplePlans.RUN,
                        new LocalFileReader(),
                        Set.of(),
                        Set.of(),
                        Optional.empty()),
                List.of());
    }
}
