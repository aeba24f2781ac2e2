package dev.runbook.etcd.operations.upgrade;

import dev.runbook.api.step.StepType;
import dev.runbook.etcd.cluster.Capability;
import java.util.List;

/** Changes the version of etcd or of the control plane. */
public final class UpgradeCapability implements Capability {
    @Override
    public List<StepType<?>> steps() {
        return List.of(
                new StageEtcdVersionStep(),
                new EnableDowngradeStep(),
                new UpgradeEtcdStep(),
                new StageManifestsStep(),
                new SwitchManifestsStep());
    }
}
