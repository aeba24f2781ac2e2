package dev.runbook.etcd.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.engine.runtime.simulator.InjectedFaultType;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.kubeadm.KubeadmConfigUpdate;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.cluster.planning.FollowUpTasks;
import dev.runbook.etcd.cluster.testing.MemoryFleet;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks on simulated nodes that runs keep the kubeadm-config ConfigMap consistent with the manifests. */
class KubeadmConfigUpdateTest {
    private static final String ORIGINAL = """
        apiVersion: kubeadm.k8s.io/v1beta4
        etcd:
          local:
            dataDir: /var/lib/etcd
        imageRepository: registry.k8s.io
        """;
    private static final String RAISE_QUOTA = "- restart-etcd: {flags: {quota-backend-bytes: '8589934592'}}";

    @TempDir
    private Path directory;

    private ClusterFacts facts = SampleFacts.stacked();
    private MemoryFleet fleet = kubeadmFleet(facts);

    @Test
    void updatesImageInConfigMapAfterUpgradeAndDowngrade() throws IOException {
        for (var change : List.of(List.of("upgrade-etcd.yml", "3.5.30"), List.of("downgrade-etcd.yml", "3.5.12"))) {
            fleet = kubeadmFleet(facts);
            var plan = withUpdate(
                    new SamplePlans(directory, facts).planBundled(change.get(0), "version=" + change.get(1)));

            assertThat(fleet.apply(plan)).isEqualTo(new RunOutcome.SuccessOutcome());
            assertThat(configuration())
                    .isEqualTo(ORIGINAL.replace("/etcd\n", "/etcd\n    imageTag: \"" + change.get(1) + "-0\"\n"));
            assertThat(FollowUpTasks.listFollowUpTasks(plan.warnings())).anyMatch(line -> line.contains("pins etcd"));
        }
    }

    @Test
    void recordsChangedComponentFlagsInKubeadmConfigMap() throws IOException {
        var plan = plan(RAISE_QUOTA + "\n- patch-manifest: {part: kube-scheduler, flags: {v: '4'}}");

        assertThat(fleet.apply(plan)).isEqualTo(new RunOutcome.SuccessOutcome());
        assertThat(configuration())
                .contains("- name: \"quota-backend-bytes\"\n      value: \"8589934592\"")
                .contains("scheduler:\n  extraArgs:\n  - name: \"v\"\n    value: \"4\"");
    }

    @Test
    void restoresConfigMapAndManifestsOnRollback() throws IOException {
        var plan = plan(RAISE_QUOTA);
        var referenceFleet = kubeadmFleet(facts);
        referenceFleet.apply(plan);
        var before = fleet.view();
        fleet.node("cp1")
                .faultInjector()
                .injectFaultAt(referenceFleet.node("cp1").executedActions().size() - 1, InjectedFaultType.FAILED_AFTER);

        assertThat(fleet.apply(plan)).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(fleet.node("cp1").executedUndoActions()).anyMatch(action -> action.contains("kubeadm-config"));
        assertThat(configuration()).isEqualTo(ORIGINAL);
        assertThat(fleet.view()).isEqualTo(before);
    }

    @Test
    void neverOverwritesConcurrentEditOfConfigMap() throws IOException {
        var plan = plan(RAISE_QUOTA);
        assertThat(KubeadmConfigUpdate.findHostThatDetectsConfigMapDrift(plan, nodes()))
                .isEmpty();
        fleet.cluster.kubeadmConfig().setText(ORIGINAL + "clusterName: other\n");

        assertThat(KubeadmConfigUpdate.findHostThatDetectsConfigMapDrift(plan, nodes()))
                .contains("cp1");
        assertThat(fleet.apply(plan)).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(configuration()).isEqualTo(ORIGINAL + "clusterName: other\n");
    }

    @Test
    void warnsAboutFlagSetOnOnlyOneHost() throws IOException {
        var plan = plan("- {hosts: cp2, patch-manifest: {part: kube-scheduler, flags: {v: '4'}}}");

        assertThat(hasUpdate(plan)).isFalse();
        assertThat(FollowUpTasks.listFollowUpTasks(plan.warnings()))
                .singleElement()
                .asString()
                .contains("kube-scheduler --v", "--patches");
    }

    @Test
    void warnsWhenNoApiServerCanReadTheConfigMap() throws IOException {
        var planned = new SamplePlans(directory, facts).planSteps(RAISE_QUOTA);
        fleet.nodes.values().forEach(node -> node.setReachable(false));

        assertThat(FollowUpTasks.listFollowUpTasks(withUpdate(planned).warnings()))
                .singleElement()
                .asString()
                .contains("will not be recorded", "etcd --quota-backend-bytes", "kubectl -n kube-system edit");
    }

    @Test
    void writesExternalEtcdEndpointsToConfigMap() throws IOException {
        facts = FactEdits.editAllHosts(
                SampleFacts.external(),
                FactEdits.replaceInManifests(
                        "- kube-apiserver\n",
                        "- kube-apiserver\n    - --etcd-servers=https://10.0.0.1:2379,https://10.0.0.3:2379\n"));
        fleet = kubeadmFleet(facts);
        fleet.cluster.kubeadmConfig().setText("apiVersion: kubeadm.k8s.io/v1beta4\netcd:\n  external: {}\n");

        assertThat(fleet.apply(plan("- {hosts: kube_control_plane, update-etcd-servers: {add: etcd2, remove: etcd3}}")))
                .isEqualTo(new RunOutcome.SuccessOutcome());
        assertThat(configuration())
                .endsWith("endpoints:\n    - \"https://10.0.0.1:2379\"\n    - \"https://10.0.0.2:2379\"\n");
    }

    @Test
    void skipsConfigMapUpdateForRestoresAndNonKubeadmClusters() throws IOException {
        var plans = new SamplePlans(directory, facts);
        var restore = plans.planBundled("restore.yml", plans.snapshotInput());
        assertThat(withUpdate(restore)).isEqualTo(SamplePlans.requirePlan(restore));

        fleet = new MemoryFleet(facts);
        var quota = plans.planSteps(RAISE_QUOTA);
        assertThat(withUpdate(quota)).isEqualTo(SamplePlans.requirePlan(quota));
    }

    private static MemoryFleet kubeadmFleet(ClusterFacts facts) {
        var fleet = new MemoryFleet(facts);
        fleet.nodes
                .values()
                .forEach(node -> node.fileSystem().createEntry(KubeadmFiles.ADMIN, "", PathAttributes.PRIVATE_FILE));
        fleet.cluster.kubeadmConfig().setText(ORIGINAL);
        return fleet;
    }

    private Plan plan(String steps) throws IOException {
        return withUpdate(new SamplePlans(directory, facts).planSteps(steps));
    }

    private Plan withUpdate(Planner.PlanningResult result) {
        return KubeadmConfigUpdate.addUpdateStepToPlan(SamplePlans.requirePlan(result), List.of(), nodes());
    }

    private static boolean hasUpdate(Plan plan) {
        return plan.steps().getLast().type().equals("update-kubeadm-config");
    }

    private NodeSet nodes() {
        return new NodeSet(new LinkedHashMap<String, Node>(fleet.nodes));
    }

    private String configuration() {
        return fleet.cluster.kubeadmConfig().text().orElseThrow();
    }
}
