package dev.runbook.etcd.operations.encryption;

import dev.runbook.api.step.StepType;
import dev.runbook.etcd.cluster.Capability;
import java.util.List;

/** Rotates the keys that encrypt Kubernetes objects at rest. */
public final class EncryptionCapability implements Capability {
    @Override
    public List<StepType<?>> steps() {
        return List.of(
                new AddEncryptionKeyStep(),
                new UseEncryptionKeyStep(),
                new ReencryptStep(),
                new RetireEncryptionKeysStep());
    }

    @Override
    public List<Class<?>> storedTypes() {
        return List.of(
                StageEncryptionConfig.class,
                RewriteEncryptedObjects.class,
                NoOtherApiServerProbe.class,
                ValuesDecryptableProbe.class,
                RewritePermittedProbe.class);
    }
}
