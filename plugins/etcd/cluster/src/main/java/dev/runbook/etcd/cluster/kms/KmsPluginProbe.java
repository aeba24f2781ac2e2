package dev.runbook.etcd.cluster.kms;

import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.action.ControlPlaneProbe;
import dev.runbook.etcd.cluster.model.StartupRequirement.RequiredKmsPlugin;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.core.encryption.KmsException;

/** Checks that a KMS plugin which worked during planning still works. */
@StoredName("probe.kms-plugin")
public record KmsPluginProbe(RequiredKmsPlugin plugin) implements ControlPlaneProbe {
    @Override
    public String describe() {
        return plugin.describe() + " works";
    }

    @Override
    public ControllerCheck evaluation() {
        return (host, _) -> {
            try {
                KmsPlugin.connect(host, plugin).checkHealth();
                return new ProbeResult.ProbeSuccess();
            } catch (KmsException e) {
                return new ProbeResult.ProbeFailure(KmsPlugin.describe(plugin, e));
            }
        };
    }

    /** Succeeds, because simulated hosts have no plugins. */
    @Override
    public ProbeResult simulateOn(SimulatedControlPlane host) {
        return new ProbeResult.ProbeSuccess();
    }
}
