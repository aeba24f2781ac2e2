package dev.runbook.etcd.cluster.simulation;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createPreconditionFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;

import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.etcd.cluster.action.ReplaceKubeadmConfigAction;
import java.util.Optional;

/** The ClusterConfiguration in a simulated cluster's {@code kubeadm-config} ConfigMap. Initially absent. */
public final class SimulatedKubeadmConfig {
    private static final String API_DOWN = "the connection to the API server was refused";

    private Optional<String> text = Optional.empty();

    public Optional<String> text() {
        return text;
    }

    public void setText(String configuration) {
        text = Optional.of(configuration);
    }

    HostQueryResult read(SimulatedControlPlane host) {
        if (text.isEmpty()) {
            return new HostQueryResult.NotFoundResult();
        }
        return hasApiServer(host)
                ? new HostQueryResult.TextResult(text.get())
                : new HostQueryResult.QueryFailure(API_DOWN);
    }

    ActionResult replace(SimulatedControlPlane host, ReplaceKubeadmConfigAction replace) {
        if (!hasApiServer(host)) {
            return createPreconditionFailedResult(API_DOWN);
        }
        if (text.isEmpty()) {
            // A facts file does not include the kubeadm-config ConfigMap.
            host.node.recordAssumption("the update of kubeadm-config is assumed to succeed");
            return createSuccessResult();
        }
        if (text.get().equals(replace.after())) {
            return createUnchangedResult();
        }
        if (!text.get().equals(replace.before())) {
            return createPreconditionFailedResult(
                    "the ConfigMap kube-system/kubeadm-config was edited after the plan was created");
        }
        setText(replace.after());
        return createSuccessResult();
    }

    private static boolean hasApiServer(SimulatedControlPlane host) {
        return host.services.containers.contains("kube-apiserver");
    }
}
