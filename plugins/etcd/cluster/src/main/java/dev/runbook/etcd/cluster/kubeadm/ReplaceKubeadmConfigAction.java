package dev.runbook.etcd.cluster.kubeadm;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createPreconditionFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.action.ControlPlaneAction;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import java.time.Duration;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Replaces the ClusterConfiguration in the ConfigMap {@code kube-system/kubeadm-config}, using the host's kubectl and
 * {@code admin.conf}. The write is a compare-and-swap, which fails if the ConfigMap contains neither the old nor the
 * new configuration.
 *
 * @param server the URL of the API server on the same host
 */
@StoredName("kubeadm.replace-config")
public record ReplaceKubeadmConfigAction(String server, String before, String after) implements ControlPlaneAction {
    @Override
    public String describe() {
        return "update the ConfigMap kube-system/kubeadm-config";
    }

    @Override
    public String describeProgress() {
        return "updating the ConfigMap kube-system/kubeadm-config";
    }

    @Override
    public RollbackStrategy rollbackStrategy() {
        return RollbackStrategy.ofActions(
                new ReplaceKubeadmConfigAction(server, /* before= */ after, /* after= */ before));
    }

    /**
     * Returns the timeout for updating the ConfigMap. It allows 60 s of retries, because the API server may have just
     * restarted, plus 20 s for each of the last two API requests.
     */
    @Override
    public Duration deadline() {
        return Duration.ofMinutes(2);
    }

    @Override
    public ShellCall execution(ActionId id) {
        var patch = JsonNodeFactory.instance.arrayNode();
        var path = "/data/ClusterConfiguration";
        patch.addObject().put("op", "test").put("path", path).put("value", before);
        patch.addObject().put("op", "replace").put("path", path).put("value", after);
        return KubeadmScript.SCRIPT.call("rb_replace_kubeadm_config", server, before, after, patch.toString());
    }

    @Override
    public ActionResult simulateOn(SimulatedControlPlane host) {
        if (!host.runningContainerNames().contains("kube-apiserver")) {
            return createPreconditionFailedResult(KubeadmConfigQuery.API_DOWN);
        }
        var config = host.cluster().kubeadmConfig();
        var text = config.text();
        if (text.isEmpty()) {
            // A facts file does not include the kubeadm-config ConfigMap.
            host.node().recordAssumption("the update of kubeadm-config is assumed to succeed");
            return createSuccessResult();
        }
        if (text.get().equals(after)) {
            return createUnchangedResult();
        }
        if (!text.get().equals(before)) {
            return createPreconditionFailedResult(
                    "the ConfigMap kube-system/kubeadm-config was edited after the plan was created");
        }
        config.setText(after);
        return createSuccessResult();
    }
}
