package dev.runbook.etcd.cluster.action;

import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.model.StoredName;
import java.time.Duration;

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
}
