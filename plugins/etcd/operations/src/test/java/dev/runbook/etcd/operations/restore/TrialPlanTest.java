package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.facts.AnsweredQuery;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.FactRequest;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.simulation.SimulatedEtcdStore;
import dev.runbook.etcd.cluster.simulation.SimulatedSnapshotWriter;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests where and whether a plan runs the trial API server. */
class TrialPlanTest {
    private static final String PLENTY = "90000 90000";

    private static final ApiServerFacts SERVER = new ApiServerFacts(
            "kube-apiserver",
            Map.of(
                    "etcd-servers", "https://real:2379",
                    "etcd-servers-overrides", "/events#https://real:2382",
                    "authorization-mode", "Node,Webhook,RBAC",
                    "feature-gates", "A=true"),
            List.of());

    private static final ClusterFacts CLUSTER = FactEdits.editAllHosts(
            SampleFacts.stacked(),
            host -> FactEdits.copy(
                    FactEdits.replaceInManifests(
                                    "    name: kube-apiserver\n", "    name: kube-apiserver\n    image: api:1\n")
                            .apply(host),
                    Map.of("apiServer", Optional.of(SERVER))));

    @TempDir
    private Path directory;

    /** Plans a runbook for hosts that report the given disk space, memory and missing tools. */
    private Plan plan(String runbook, ClusterFacts cluster, List<String> resources, String... inputs)
            throws IOException, MemberUnreachableException {
        var answers = new ArrayList<AnsweredQuery>();
        for (var text : resources) {
            var host = "cp" + (answers.size() + 1);
            var request = (FactRequest.QueryRequest)
                    TrialPlanner.listFactRequests(cluster.of(host), "/var/lib").getFirst();
            answers.add(new AnsweredQuery(host, request.query(), new HostQueryResult.TextResult(text)));
        }
        var plans =
                new SamplePlans(directory, cluster).withFacts(cluster.toFacts().withQueries(answers));
        SimulatedSnapshotWriter.write(
                plans.snapshot(),
                new SimulatedEtcdStore(
                        "3.5.16",
                        List.of(),
                        List.of(),
                        new SimulatedEtcdStore.InitialData(1, 0, Optional.empty()),
                        List.of(new SimulatedEtcdStore.PutOperation(2, "/registry/namespaces/default", "{}"))));
        var values = new ArrayList<>(List.of(inputs));
        values.add(plans.snapshotInput());
        return SamplePlans.requirePlan(plans.planBundled(runbook, values.toArray(String[]::new)));
    }

    private static <A extends Action> List<A> find(Plan plan, Class<A> type) {
        return plan.steps().stream()
                .flatMap(PlannedStep::streamForwardActions)
                .map(action -> action instanceof AttemptForTrial attempt ? attempt.action() : action)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    @Test
    void triesTheStagedDataOnOneHostThatHasTheResources() throws IOException, MemberUnreachableException {
        var plan = plan("restore.yml", CLUSTER, List.of(PLENTY, "90000 500", PLENTY));

        assertThat(plan.warnings()).isEmpty();
        assertThat(plan.steps().get(2).actionsOn("cp3")).containsAll(find(plan, VerifyTrialApiServer.class));
        assertThat(find(plan, VerifyTrialApiServer.class))
                .map(VerifyTrialApiServer::acceptsFailure)
                .containsExactly(false);
        assertThat(find(plan, TransferAction.SendFile.class)).hasSize(3);
        assertThat(find(plan, StartTrialApiServer.class)
                        .getFirst()
                        .execution(new ActionId("run", 1, "1"))
                        .arguments())
                .contains(
                        "docker.io/library/api:1",
                        "--memory-limit",
                        "--feature-gates=A=true",
                        "--authorization-mode=Node,RBAC")
                .noneMatch(argument -> argument.contains("real") || argument.contains("net-host"));
    }

    @ParameterizedTest
    @CsvSource({
        "restore.yml, 90000 500, MiB of memory",
        "restore.yml, 100 90000, MiB free",
        "drill.yml, 90000 90000 curl, lacks curl"
    })
    void warnsIfNoHostCanRunTheTrial(String runbook, String resources, String reason)
            throws IOException, MemberUnreachableException {
        var plan = plan(runbook, CLUSTER, List.of(resources, resources, resources));

        assertThat(find(plan, VerifyTrialApiServer.class)).isEmpty();
        assertThat(plan.warnings())
                .map(Problem::summary)
                .singleElement()
                .asString()
                .contains("only etcd", reason);
    }

    @Test
    void doesNotDelayAClusterWithoutALeader() throws IOException, MemberUnreachableException {
        var down = FactEdits.editAllHosts(
                CLUSTER,
                FactEdits.editLiveStatus(status -> FactEdits.copy(status, Map.of("leaderId", Optional.empty()))));

        var plan = plan("restore.yml", down, List.of(), "allow=no-safety-snapshot");

        assertThat(find(plan, CreateTemporaryDirectory.class)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"restore.yml", "drill.yml"})
    void acceptsAFailureByItsCode(String runbook) throws IOException, MemberUnreachableException {
        assertThat(find(plan(runbook, CLUSTER, List.of(), "allow=trial-failed"), VerifyTrialApiServer.class))
                .map(VerifyTrialApiServer::acceptsFailure)
                .containsExactly(true);
    }
}
