package dev.runbook.etcd.cluster.kubeadm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.simulator.InjectedFaultType;
import dev.runbook.etcd.cluster.planning.FollowUpTasks;
import dev.runbook.etcd.cluster.testing.KubeadmConfigTestBase;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Checks on simulated nodes that runs keep the kubeadm-config ConfigMap consistent with the manifests. */
class KubeadmConfigUpdateTest extends KubeadmConfigTestBase {
    @Test
    void recordsChangedComponentFlagsInKubeadmConfigMap() throws IOException {
        var plan = plan(RAISE_QUOTA + "\n- patch-manifest: {part: kube-scheduler, flags: {v: '4'}}");

        assertThat(fleet.apply(plan)).isEqualTo(new RunOutcome.SuccessOutcome());
        assertThat(configuration())
                .contains("- name: \"quota-backend-bytes\"\n      value: \"8589934592\"")
                .contains("scheduler:\n  extraArgs:\n  - name: \"v\"\n    value: \"4\"");
    }

    @Test
    void listsOnlyLostFieldsThatTheRunDoesNotRecord() throws IOException {
        var plan = plan(RAISE_QUOTA);
        var raised = ORIGINAL.replace("local:", "local:\n    extraArgs: [{name: quota-backend-bytes, value: '1'}]");
        var tuned = raised.replace("[", "[{name: max-wals, value: '9'}, ") + "kubernetesVersion: v1.36.3\n";

        assertThat(KubeadmConfigComparison.listLostFields(plan, ORIGINAL, raised))
                .isEmpty();
        assertThat(KubeadmConfigComparison.listLostFields(plan, ORIGINAL, tuned))
                .containsExactly("etcd.local.extraArgs.max-wals", "kubernetesVersion");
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
}
