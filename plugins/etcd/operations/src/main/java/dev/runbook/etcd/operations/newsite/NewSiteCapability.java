package dev.runbook.etcd.operations.newsite;

import dev.runbook.api.step.StepType;
import dev.runbook.etcd.cluster.Capability;
import java.util.List;

/** Sets up control planes on new hosts. */
public final class NewSiteCapability implements Capability {
    @Override
    public List<StepType<?>> steps() {
        return List.of(
                new RestorePkiStep(),
                new PrepareControlPlaneStep(),
                new UpdateKubernetesObjectsStep(),
                new MarkControlPlaneStep());
    }
}
