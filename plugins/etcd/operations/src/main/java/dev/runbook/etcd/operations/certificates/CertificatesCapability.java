package dev.runbook.etcd.operations.certificates;

import dev.runbook.api.step.StepType;
import dev.runbook.etcd.cluster.Capability;
import java.util.List;

/** Renews the control plane's certificates. */
public final class CertificatesCapability implements Capability {
    @Override
    public List<StepType<?>> steps() {
        return List.of(new RenewCertificatesStep());
    }
}
