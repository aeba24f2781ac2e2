package dev.runbook.model.action;

import java.time.Duration;

/**
 * Replaces the ClusterConfiguration in the ConfigMap {@code kube-system/kubeadm-config}, with the node's kubectl and
 * {@code admin.conf}. The write is a compare-and-swap: it is refused if the ConfigMap holds neither text.
 *
 * @param server URL of the node's own API server
 */
public record ReplaceKubeadmConfig(String server, String before, String after) implements Action {
    @Override
    public String describe() {
        return "update the ConfigMap kube-system/kubeadm-config";
    }

    @Override
    public Compensation compensation() {
        return Compensation.by(new ReplaceKubeadmConfig(server, /* before= */ after, /* after= */ before));
    }

    @Override
    public boolean needsSpace() {
        return false;
    }

    @Override
    public boolean worksOutside() {
        return true;
    }

    /** The node retries for 60 s, because the API server may have just restarted. Each of the last two requests may take 20 s. */
    @Override
    public Duration deadline() {
        return Duration.ofMinutes(2);
    }
}
