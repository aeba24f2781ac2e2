package dev.runbook.etcd.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.planning.FollowUpTasks;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a step fails the plan on a host where it cannot act, unless the runbook says that this is expected. */
class MissingComponentTest {
    @TempDir
    private Path directory;

    /** The host etcd1 runs only an etcd member under systemd, and cp8 runs only the Kubernetes components. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        etcd1 | patch-manifest: {part: kube-apiserver, flags: {v: "2"}}
        cp8   | patch-manifest: {part: kube-api-server, flags: {v: "2"}}
        cp8   | patch-manifest: {flags: {snapshot-count: "5000"}}
        etcd1 | stop-apiserver: {}
        etcd1 | start-apiserver: {}
        etcd1 | restart-apiserver: {}
        etcd1 | restart-kubelet: {}
        etcd1 | update-etcd-servers: {add: etcd2}
        etcd1 | switch-manifests: {}
        etcd1 | mark-control-plane: {}
        etcd1 | verify: {api_server: true}
        cp8   | verify: {}
        cp8   | verify: {api_server: true, version: 3.5.16}
        cp8   | verify: {api_server: true, writes: true}
        cp8   | verify-kubelets: {}
        cp8   | start-etcd: {}
        cp8   | restart-etcd: {}
        cp8   | switch-data: {}
        cp8   | promote-member: {}
        cp8   | move-leader: {}
        cp8   | defragment: {}
        cp8   | compact: {}
        """)
    void failsUnlessTheStepIsMarkedIfPresent(String host, String step) throws IOException {
        var plans = new SamplePlans(directory, SampleFacts.external());

        assertThat(listErrors(plans.planSteps("- {hosts: %s, %s}".formatted(host, step))))
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.code()).isEqualTo("component-missing");
                    assertThat(problem.next()).contains("if_present: true");
                });

        var skipped = plans.requirePlan("- {hosts: %s, if_present: true, %s}".formatted(host, step));
        assertThat(skipped.steps().getFirst().hosts()).hasEntrySatisfying(host, plan -> {
            assertThat(plan.actions()).isEmpty();
            assertThat(plan.notes()).isNotEmpty();
        });
    }

    @Test
    void refusesToPatchAnApiServerUnitEvenIfTheStepIsMarkedIfPresent() throws IOException {
        var result = new SamplePlans(directory, withApiServerUnit())
                .planSteps("- {hosts: cp8, if_present: true, patch-manifest: {part: kube-apiserver, flags: {v: x}}}");

        assertThat(listErrors(result)).map(Problem::code).containsExactly("cannot-edit");
    }

    @Test
    void refusesToLeaveARemovedMemberInTheFlagsOfAnApiServerUnitUnlessAllowed() throws IOException {
        var plans = new SamplePlans(directory, withApiServerUnit());
        var step = """
            - {hosts: etcd, preflight: {}}
            - {hosts: cp8, update-etcd-servers: {remove: etcd2%s}}
            """;

        assertThat(listErrors(plans.planSteps(step.formatted(""))))
                .map(Problem::code)
                .containsExactly("etcd-servers-not-updated");
        assertThat(FollowUpTasks.listFollowUpTasks(
                        plans.requirePlan(step.formatted(", allow: [etcd-servers-not-updated]"))
                                .warnings()))
                .singleElement()
                .asString()
                .contains("cp8", "--etcd-servers=https://10.0.0.1:2379");
    }

    private static ClusterFacts withApiServerUnit() {
        var command = "{ path=/usr/bin/kube-apiserver ; argv[]=/usr/bin/kube-apiserver"
                + " --etcd-servers=https://10.0.0.1:2379,https://10.0.0.2:2379 ; ignore_errors=no ; }";
        var unit = new SystemdUnitFacts(
                "kube-apiserver.service",
                Map.of("LoadState", "loaded", "ActiveState", "active", "ExecStart", command),
                true);
        return FactEdits.editHost(
                SampleFacts.external(),
                "cp8",
                host -> FactEdits.withUnit(unit).apply(FactEdits.copy(host, Map.of("manifests", Optional.empty()))));
    }

    private static List<Problem> listErrors(Planner.PlanningResult result) {
        return result instanceof Planner.PlanningResult.RejectedPlan(var problems)
                ? problems.stream().filter(Problem::isError).toList()
                : List.of();
    }
}
