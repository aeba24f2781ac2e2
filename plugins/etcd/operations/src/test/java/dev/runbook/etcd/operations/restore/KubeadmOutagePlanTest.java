package dev.runbook.etcd.operations.restore;

import static dev.runbook.etcd.cluster.facts.FactEdits.copy;
import static dev.runbook.etcd.cluster.facts.FactEdits.editAllHosts;
import static dev.runbook.etcd.cluster.facts.FactEdits.editLiveStatus;
import static dev.runbook.etcd.cluster.facts.FactEdits.replaceInManifests;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.facts.AnsweredQuery;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.etcd.cluster.components.LeaderLeases;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which waits the plan of a restore omits on kubeadm hosts. */
class KubeadmOutagePlanTest {
    private static final String OWN_MEMBER = "https://127.0.0.1:2379";
    private static final String OWN_SERVER = "https://10.0.0.%d:6443";

    private final Path directory;

    KubeadmOutagePlanTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private static String describeStep(SamplePlans plans, String runbook, String type) throws IOException {
        return SamplePlans.requirePlan(plans.planBundled(runbook, plans.snapshotInput())).steps().stream()
                .filter(step -> step.type().equals(type))
                .toList()
                .toString();
    }

    /** Plans without cp3. The controllers on cp1 always use their own API server. */
    private String planRelease(String etcdServers, String serverOnSecondHost, String schedulerFlag) throws IOException {
        var facts = SampleFacts.stacked();
        for (var flag : Map.of(
                        "kube-apiserver", "--etcd-servers=" + etcdServers,
                        "kube-controller-manager", "--kubeconfig=/etc/kubernetes/controller-manager.conf",
                        "kube-scheduler", "--kubeconfig=/etc/kubernetes/scheduler.conf\n    - " + schedulerFlag)
                .entrySet()) {
            facts = editAllHosts(
                    facts,
                    replaceInManifests("- " + flag.getKey(), "- " + flag.getKey() + "\n    - " + flag.getValue()));
        }
        facts = facts.withUnreachableHosts(Set.of("cp3"));
        var answers = new ArrayList<AnsweredQuery>();
        for (var query : LeaderLeases.listQueries(facts.of("cp1"))) {
            answers.add(
                    new AnsweredQuery("cp1", query, new HostQueryResult.TextResult(OWN_SERVER.formatted(1) + "\n")));
            var result = serverOnSecondHost.isEmpty()
                    ? new HostQueryResult.NotFoundResult()
                    : new HostQueryResult.TextResult(serverOnSecondHost + "\n");
            answers.add(new AnsweredQuery("cp2", query, result));
        }
        var plans = new SamplePlans(directory, facts).withFacts(copy(facts.toFacts(), Map.of("queries", answers)));
        return describeStep(plans, "restore.yml", "release-leader-leases");
    }

    @Test
    void releasesLeasesIfExcludedControllersReachOnlyTheirOwnMember() throws IOException {
        assertThat(planRelease(OWN_MEMBER, OWN_SERVER.formatted(2), "--v=2"))
                .contains("/registry/leases/kube-system/kube-scheduler", "/registry/masterleases/10.0.0.3")
                .doesNotContain("masterleases/10.0.0.1", "masterleases/10.0.0.2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        https://127.0.0.1:2379                       | https://api.example:6443 | --v=2           | kube-controller-manager on cp2
        https://127.0.0.1:2379                       | https://10.0.0.1:6443    | --v=2           | kube-controller-manager on cp2
        https://127.0.0.1:2379                       | ''                       | --v=2           | kube-controller-manager on cp2
        https://127.0.0.1:2379                       | https://10.0.0.2:6443    | --master=api    | kube-scheduler on cp1
        https://127.0.0.1:2379                       | https://10.0.0.2:6443    | --config=/a.yml | kube-scheduler on cp1
        https://127.0.0.1:2379,https://10.0.0.2:2379 | https://10.0.0.2:6443    | --v=2           | the API server on cp1
        https://127.0.0.1:23790                      | https://10.0.0.2:6443    | --v=2           | the API server on cp1
        """)
    void explainsWaitIfExcludedLeaderMayReachCluster(String etcdServers, String server, String flag, String reason)
            throws IOException {
        assertThat(planRelease(etcdServers, server, flag))
                .contains("wait about 15 s for the Leases to expire", reason)
                .doesNotContain("/registry/");
    }

    @ParameterizedTest
    @CsvSource({"3.5.16, false, true", "3.5.16, true, false", "3.5.2, false, false"})
    void killsMemberOnlyWithoutLeaderAndOnSafeVersion(String version, boolean hasLeader, boolean kills)
            throws IOException {
        ClusterFacts facts =
                editAllHosts(SampleFacts.stacked(), FactEdits.withImage("registry.k8s.io/etcd:" + version + "-0"));
        facts = editAllHosts(
                facts,
                editLiveStatus(status -> copy(
                        status,
                        Map.of("version", version, "leaderId", hasLeader ? status.leaderId() : Optional.empty()))));

        var step = describeStep(new SamplePlans(directory, facts), "restore-lost-quorum.yml", "stop-etcd");

        assertThat(step).contains("StopContainers");
        assertThat(step.contains("KillLeaderlessMember")).isEqualTo(kills);
    }
}
