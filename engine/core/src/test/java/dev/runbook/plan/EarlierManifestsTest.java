package dev.runbook.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.facts.ClusterFacts;
import dev.runbook.facts.FileFacts;
import dev.runbook.facts.FolderFacts;
import dev.runbook.facts.StepFacts;
import dev.runbook.facts.VersionFacts;
import dev.runbook.model.Attributes;
import dev.runbook.model.Problem;
import dev.runbook.model.action.EtcdDataAction;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Manifests that kubeadm has kept, as the source of a restore to the time before its upgrade. */
class EarlierManifestsTest {
    private static final String KEPT = "/etc/kubernetes/tmp/kubeadm-backup-manifests-";

    @TempDir
    private Path folder;

    @Test
    void theToolOfTheEarlierImageRestores() throws IOException {
        var actions = SamplePlans.planned(plan("3.5.16-0", "3.5.12-0")).steps().stream()
                .flatMap(step -> step.actionsOn("cp1").stream());

        assertThat(actions)
                .filteredOn(EtcdDataAction.RestoreData.class::isInstance)
                .singleElement()
                .asString()
                .contains("etcd:3.5.12-0");
    }

    @ParameterizedTest
    @CsvSource({
        "/var/lib/etcd, /srv/etcd, other-manifest",
        "etcd, etcd, no-earlier-manifests",
        "kind: Pod, kind: List, other-manifest",
        "3.5.16-0, 3.4.27-0, other-version"
    })
    void whatWouldNotStartOnTheDataIsRefused(String now, String then, String code) throws IOException {
        assertThat(plan(now, then))
                .isInstanceOfSatisfying(
                        Planner.Result.Refused.class,
                        refused -> assertThat(refused.problems())
                                .filteredOn(Problem::isError)
                                .map(Problem::code)
                                .containsOnly(code));
    }

    @Test
    void endsWithKubeletsThatAreNewerThanRestoredApiServers() throws IOException {
        var kubelets = Map.of("cp1", "v1.34.3", "cp2", "v1.33.4", "worker1", "v1.34.3", "worker2", "v1.34.1-eks.1");

        assertThat(finalLines(kubelets, true))
                .singleElement()
                .asString()
                .startsWith(
                        "these kubelets are newer than the restored API servers (v1.33.4): v1.34.1-eks.1 on worker2;"
                                + " v1.34.3 on cp1, worker1; install kubelet 1.33");
    }

    @Test
    void mentionsSupportedKubeletsOnlyWhenNodesCouldNotBeListed() throws IOException {
        assertThat(finalLines(Map.of("cp1", "v1.33.9"), true)).isEmpty();
        assertThat(finalLines(Map.of("cp1", "v1.33.9"), false))
                .singleElement()
                .asString()
                .contains("were not checked");
    }

    private List<String> finalLines(Map<String, String> kubelets, boolean nodesListed) throws IOException {
        var manifest = """
            kind: Pod
            metadata: {name: kube-apiserver}
            spec:
              containers:
              - {name: kube-apiserver, command: [kube-apiserver], image: "registry.k8s.io/kube-apiserver:v1.33.4"}
            """;
        var facts = SampleFacts.stacked();
        var kept = facts.hosts().keySet().stream()
                .map(host -> new FolderFacts(
                        host + ":" + KEPT + "*",
                        KEPT + "1",
                        List.of("kube-apiserver.yaml"),
                        List.of(new FileFacts(KEPT + "1/kube-apiserver.yaml", manifest, Attributes.PRIVATE_FILE))))
                .toList();
        var forSteps =
                new StepFacts(kept, List.of()).with(new VersionFacts(List.of(), new TreeMap<>(kubelets), nodesListed));
        var plans = new SamplePlans(folder, new ClusterFacts(facts.hosts(), facts.groups(), Set.of(), forSteps));
        var plan = SamplePlans.planned(
                plans.shipped("restore-before-upgrade.yml", plans.snapshotValue(), "manifests=kubeadm"));
        return AbsentHosts.afterwards(plan.warnings());
    }

    private Planner.Result plan(String now, String then) throws IOException {
        var facts = SampleFacts.stacked();
        var kept = facts.hosts().values().stream()
                .map(host -> new FolderFacts(
                        host.host() + ":" + KEPT + "*",
                        KEPT + "1",
                        List.of("etcd.yaml"),
                        List.of(new FileFacts(
                                KEPT + "1/etcd.yaml",
                                host.manifest("etcd").orElseThrow().text().replace(now, then),
                                Attributes.PRIVATE_FILE))))
                .toList();
        var plans = new SamplePlans(
                folder, new ClusterFacts(facts.hosts(), facts.groups(), Set.of(), new StepFacts(kept, List.of())));
        return plans.shipped("restore-before-upgrade.yml", plans.snapshotValue(), "manifests=kubeadm");
    }
}
