package dev.runbook.etcd.operations;

import dev.runbook.api.Plugin;
import dev.runbook.api.step.StepType;
import dev.runbook.etcd.backup.steps.BackupCapability;
import dev.runbook.etcd.cluster.Capability;
import dev.runbook.etcd.cluster.ClusterCapability;
import dev.runbook.etcd.history.archive.ArchiveCapability;
import dev.runbook.etcd.operations.certificates.CertificatesCapability;
import dev.runbook.etcd.operations.encryption.EncryptionCapability;
import dev.runbook.etcd.operations.maintenance.MaintenanceCapability;
import dev.runbook.etcd.operations.members.MembersCapability;
import dev.runbook.etcd.operations.newsite.NewSiteCapability;
import dev.runbook.etcd.operations.restore.RestoreCapability;
import dev.runbook.etcd.operations.upgrade.UpgradeCapability;
import java.util.ArrayList;
import java.util.List;

/** The step types for etcd and the Kubernetes control plane. */
public final class EtcdPlugin implements Plugin {
    /** The capabilities, in the order of the reference documentation and of fact gathering. New hosts come last, because their facts are derived from those of the other hosts. */
    static final List<Capability> CAPABILITIES = List.of(
            new ClusterCapability(),
            new BackupCapability(),
            new ArchiveCapability(),
            new RestoreCapability(),
            new MembersCapability(),
            new UpgradeCapability(),
            new MaintenanceCapability(),
            new CertificatesCapability(),
            new EncryptionCapability(),
            new NewSiteCapability());

    @Override
    public int apiVersion() {
        return API_VERSION;
    }

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public List<StepType<?>> steps() {
        var steps = new ArrayList<StepType<?>>();
        for (var capability : CAPABILITIES) {
            steps.addAll(capability.steps());
        }
        return List.copyOf(steps);
    }

    @Override
    public List<Class<?>> storedTypes() {
        var types = new ArrayList<Class<?>>();
        for (var capability : CAPABILITIES) {
            types.addAll(capability.storedTypes());
        }
        return List.copyOf(types);
    }
}
