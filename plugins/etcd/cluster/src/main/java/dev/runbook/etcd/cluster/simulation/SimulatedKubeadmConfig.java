package dev.runbook.etcd.cluster.simulation;

import java.util.Optional;

/** The ClusterConfiguration in a simulated cluster's {@code kubeadm-config} ConfigMap. Initially absent. */
public final class SimulatedKubeadmConfig {

    private Optional<String> text = Optional.empty();

    public Optional<String> text() {
        return text;
    }

    public void setText(String configuration) {
        text = Optional.of(configuration);
    }
}
