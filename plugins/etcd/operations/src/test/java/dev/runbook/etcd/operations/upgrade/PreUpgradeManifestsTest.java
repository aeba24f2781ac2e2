package dev.runbook.etcd.operations.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.DirectoryFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.OnDemandFacts;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.facts.VersionFacts;
import dev.runbook.etcd.cluster.planning.FollowUpTasks;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import dev.runbook.etcd.operations.restore.RestoreSnapshot;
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

/** Tests restoring to the state before a kubeadm upgrade, using the manifests that kubeadm backed up. */
class PreUpgradeManifestsTest {
    private static final String BACKUP_PREFIX = "/etc/kubernetes/tmp/kubeadm-backup-manifests-";

    @TempDir
    private Path directory;

    @Test
    void restoresSnapshotWithToolFromPreUpgradeImage() throws IOException {
        var actions = SamplePlans.requirePlan(plan("3.5.16-0", "3.5.12-0")).steps().stream()
                .flatMap(step -> step.actionsOn("cp1").stream());

        assertThat(actions)
                .filteredOn(RestoreSnapshot.class::isInstance)
                .singleElement()
                .asString()
                .contains("etcd:3.5.12-0");
    }

    @ParameterizedTest
    @CsvSource({
        "/var/lib/etcd, /srv/etcd, incompatible-manifest",
        "etcd, etcd, no-earlier-manifests",
        "kind: Pod, kind: List, incompatible-manifest",
        "3.5.16-0, 3.4.27-0, snapshot-version-mismatch"
    })
    void rejectsManifestsThatCannotStartOnRestoredData(String currentText, String earlierText, String code)
            throws IOException {
        assertThat(plan(currentText, earlierText))
                .isInstanceOfSatisfying(
                        Planner.PlanningResult.RejectedPlan.class,
                        refused -> assertThat(refused.problems())
                                .filteredOn(Problem::isError)
                                .map(Problem::code)
                                .containsOnly(code));
    }

    @Test
    void reportsKubeletsNewerThanRestoredApiServers() throws IOException {
        var kubelets = Map.of("cp1", "v1.34.3", "cp2", "v1.33.4", "worker1", "v1.34.3", "worker2", "v1.34.1-eks.1");

        assertThat(planFollowUpTasks(kubelets, true))
                .singleElement()
                .asString()
                .startsWith(
                        "these kubelets are newer than the restored API servers (v1.33.4): v1.34.1-eks.1 on worker2;"
                                + " v1.34.3 on cp1, worker1; install kubelet 1.33");
    }

    @Test
    void warnsAboutUncheckedKubeletVersionsOnlyWhenNodesCannotBeListed() throws IOException {
        assertThat(planFollowUpTasks(Map.of("cp1", "v1.33.9"), true)).isEmpty();
        assertThat(planFollowUpTasks(Map.of("cp1", "v1.33.9"), false))
                .singleElement()
                .asString()
                .contains("were not checked");
    }

    private List<String> planFollowUpTasks(Map<String, String> kubelets, boolean nodesListed) throws IOException {
        var manifest = """
            kind: Pod
            metadata: {name: kube-apiserver}
            spec:
              containers:
              - {name: kube-apiserver, command: [kube-apiserver], image: "registry.k8s.io/kube-apiserver:v1.33.4"}
            """;
        var facts = SampleFacts.stacked();
        var backupDirectories = facts.hosts().keySet().stream()
                .map(host -> new DirectoryFacts(
                        host + ":" + BACKUP_PREFIX + "*",
                        BACKUP_PREFIX + "1",
                        List.of("kube-apiserver.yaml"),
                        List.of(new FileFacts(
                                BACKUP_PREFIX + "1/kube-apiserver.yaml", manifest, PathAttributes.PRIVATE_FILE))))
                .toList();
        var forSteps = OnDemandFacts.NONE
                .withDirectories(backupDirectories)
                .withVersions(new VersionFacts(List.of(), new TreeMap<>(kubelets), nodesListed));
        var plans = new SamplePlans(directory, new ClusterFacts(facts.hosts(), facts.groups(), Set.of(), forSteps));
        var plan = SamplePlans.requirePlan(
                plans.planBundled("restore-before-upgrade.yml", plans.snapshotInput(), "manifests=kubeadm"));
        return FollowUpTasks.listFollowUpTasks(plan.warnings());
    }

    /** A revert of this run reads only the database, which lacks the last writes of a member that was killed. */
    @Test
    void keepsFullGracePeriodOfMembers() throws IOException {
        var plan = SamplePlans.requirePlan(plan("etcd:3.5.16", "etcd:3.5.15"));

        assertThat(plan.steps().stream().flatMap(step -> step.actionsOn("cp1").stream()))
                .extracting(Action::describe)
                .filteredOn(text -> text.startsWith("stop container etcd ("))
                .containsOnly("stop container etcd (force kill after 30 s)");
    }

    @Test
    void keepsUnreachableMemberOutOfEarlierManifestOfApiServer() throws IOException {
        var flag = "    - --etcd-servers=https://10.0.0.1:2379,https://10.0.0.2:2379";
        var facts = SampleFacts.stacked();
        facts = FactEdits.editAllHosts(
                facts, FactEdits.replaceInManifests("kind: Pod\nspec:", "kind: Pod\nmetadata: {name: pod}\nspec:"));
        facts = FactEdits.editAllHosts(
                facts,
                FactEdits.replaceInManifests(
                        "- kube-apiserver\n", "- kube-apiserver\n" + flag + ",https://10.0.0.3:2379\n    - --v=2\n"));

        var plan = SamplePlans.requirePlan(
                plan(facts.withUnreachableHosts(Set.of("cp3")), "kube-apiserver", "--v=2", "--v=1"));

        assertThat(plan.steps())
                .filteredOn(step -> step.type().equals("switch-manifests"))
                .flatMap(step -> step.actionsOn("cp1"))
                .last()
                .asString()
                .contains(flag + "\n", "--v=1");
    }

    private Planner.PlanningResult plan(String currentText, String earlierText) throws IOException {
        return plan(SampleFacts.stacked(), "etcd", currentText, earlierText);
    }

    private Planner.PlanningResult plan(ClusterFacts facts, String pod, String currentText, String earlierText)
            throws IOException {
        var backupDirectories = facts.hosts().values().stream()
                .map(host -> new DirectoryFacts(
                        host.host() + ":" + BACKUP_PREFIX + "*",
                        BACKUP_PREFIX + "1",
                        List.of(pod + ".yaml"),
                        List.of(new FileFacts(
                                BACKUP_PREFIX + "1/" + pod + ".yaml",
                                host.manifest(pod).orElseThrow().text().replace(currentText, earlierText),
                                PathAttributes.PRIVATE_FILE))))
                .toList();
        var plans = new SamplePlans(
                directory,
                new ClusterFacts(
                        facts.hosts(),
                        facts.groups(),
                        facts.unreachable(),
                        OnDemandFacts.NONE.withDirectories(backupDirectories)));
        return plans.planBundled("restore-before-upgrade.yml", plans.snapshotInput(), "manifests=kubeadm");
    }
}
