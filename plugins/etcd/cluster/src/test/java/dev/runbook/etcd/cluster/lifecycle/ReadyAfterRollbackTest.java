package dev.runbook.etcd.cluster.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.probes.AuthenticatedApiRequestProbe;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a rollback waits until the API servers accept requests, not only until their containers are running. */
class ReadyAfterRollbackTest {
    @TempDir
    private Path directory;

    /**
     * Returns the actions that wait for the API server. They precede its stop actions, so a rollback runs them last.
     */
    private List<Action> planApiServerWaits(ClusterFacts facts) throws IOException {
        var plan =
                SamplePlans.requirePlan(new SamplePlans(directory, facts).planSteps("- stop-apiserver:\n  hosts: cp1"));
        return plan.steps().getFirst().hosts().values().iterator().next().actions().stream()
                .filter(action -> action instanceof WaitForProbeAction await
                        && (await.probe() instanceof Probe.HttpsHealthProbe
                                || await.probe() instanceof AuthenticatedApiRequestProbe))
                .toList();
    }

    @Test
    void waitsOnlyForApiServersThatWereReadyBeforeRun() throws IOException {
        var serving = SampleFacts.stacked();
        var withoutLeases = FactEdits.editAllHosts(
                serving, FactEdits.editLiveStatus(answers -> FactEdits.copy(answers, Map.of("apiServers", List.of()))));

        assertThat(planApiServerWaits(serving))
                .singleElement()
                .satisfies(wait -> assertThat(wait.direction()).isEqualTo(ActionExecutionPhase.BACKWARD));
        assertThat(planApiServerWaits(withoutLeases)).isEmpty();
        assertThat(planApiServerWaits(FactEdits.editAllHosts(serving, FactEdits.withUnreachableMember())))
                .isEmpty();
    }

    /** A rollback runs the actions in reverse order, so the first wait listed runs last. */
    @Test
    void waitsForAuthenticatedRequestToSucceedBeforeCheckingReadiness() throws IOException {
        var flags = Map.of(
                "advertise-address",
                "10.0.0.1",
                "kubelet-client-certificate",
                "/pki/c.crt",
                "kubelet-client-key",
                "/pki/c.key");
        var server = new ApiServerFacts("kube-apiserver", flags, List.of());
        var facts = FactEdits.editHost(
                SampleFacts.stacked(), "cp1", host -> FactEdits.copy(host, Map.of("apiServer", Optional.of(server))));

        assertThat(planApiServerWaits(facts))
                .extracting(Action::describe)
                .satisfiesExactly(
                        ready -> assertThat(ready).contains("/readyz returns HTTP 200"),
                        serves -> assertThat(serves).contains("accepts authenticated requests"));
    }
}
