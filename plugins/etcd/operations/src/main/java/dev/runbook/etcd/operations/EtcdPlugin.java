package dev.runbook.etcd.operations;

import dev.runbook.api.step.Plugin;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.transport.HostSideReplacement;
import dev.runbook.etcd.backup.steps.BackupPkiStep;
import dev.runbook.etcd.backup.steps.SnapshotStep;
import dev.runbook.etcd.cluster.action.ControlPlaneAction;
import dev.runbook.etcd.cluster.action.ControlPlaneProbe;
import dev.runbook.etcd.cluster.checks.PostRestoreCheckStep;
import dev.runbook.etcd.cluster.checks.PreflightStep;
import dev.runbook.etcd.cluster.checks.VerifyKubeletsStep;
import dev.runbook.etcd.cluster.checks.VerifyStep;
import dev.runbook.etcd.cluster.lifecycle.PatchManifestStep;
import dev.runbook.etcd.cluster.lifecycle.ReleaseLeaderLeasesStep;
import dev.runbook.etcd.cluster.lifecycle.RestartApiServerStep;
import dev.runbook.etcd.cluster.lifecycle.RestartEtcdStep;
import dev.runbook.etcd.cluster.lifecycle.RestartKubeletStep;
import dev.runbook.etcd.cluster.lifecycle.RestartStaticPodsStep;
import dev.runbook.etcd.cluster.lifecycle.StartApiServerStep;
import dev.runbook.etcd.cluster.lifecycle.StartEtcdStep;
import dev.runbook.etcd.cluster.lifecycle.StopApiServerStep;
import dev.runbook.etcd.cluster.lifecycle.StopEtcdStep;
import dev.runbook.etcd.operations.certificates.RenewCertificatesStep;
import dev.runbook.etcd.operations.encryption.AddEncryptionKeyStep;
import dev.runbook.etcd.operations.encryption.ReencryptStep;
import dev.runbook.etcd.operations.encryption.RetireEncryptionKeysStep;
import dev.runbook.etcd.operations.encryption.UseEncryptionKeyStep;
import dev.runbook.etcd.operations.maintenance.CompactStep;
import dev.runbook.etcd.operations.maintenance.DefragmentStep;
import dev.runbook.etcd.operations.maintenance.DisarmAlarmStep;
import dev.runbook.etcd.operations.members.AddMemberStep;
import dev.runbook.etcd.operations.members.MoveLeaderStep;
import dev.runbook.etcd.operations.members.PromoteMemberStep;
import dev.runbook.etcd.operations.members.RemoveMemberStep;
import dev.runbook.etcd.operations.members.UpdateEtcdServersStep;
import dev.runbook.etcd.operations.newsite.MarkControlPlaneStep;
import dev.runbook.etcd.operations.newsite.PrepareControlPlaneStep;
import dev.runbook.etcd.operations.newsite.RestorePkiStep;
import dev.runbook.etcd.operations.newsite.UpdateKubernetesObjectsStep;
import dev.runbook.etcd.operations.restore.RecoverMemberDataStep;
import dev.runbook.etcd.operations.restore.ReplayStep;
import dev.runbook.etcd.operations.restore.RestoreDrillStep;
import dev.runbook.etcd.operations.restore.RestoreStep;
import dev.runbook.etcd.operations.restore.SwitchDataDirectoryStep;
import dev.runbook.etcd.operations.upgrade.EnableDowngradeStep;
import dev.runbook.etcd.operations.upgrade.StageEtcdVersionStep;
import dev.runbook.etcd.operations.upgrade.StageManifestsStep;
import dev.runbook.etcd.operations.upgrade.SwitchManifestsStep;
import dev.runbook.etcd.operations.upgrade.UpgradeEtcdStep;
import java.util.List;

/** The step types for etcd and the Kubernetes control plane. */
public final class EtcdPlugin implements Plugin {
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
        return List.of(
                new PreflightStep(),
                new SnapshotStep(),
                new BackupPkiStep(),
                new RestorePkiStep(),
                new PrepareControlPlaneStep(),
                new UpdateKubernetesObjectsStep(),
                new MarkControlPlaneStep(),
                new RestoreStep(),
                new StopApiServerStep(),
                new StopEtcdStep(),
                new PatchManifestStep(),
                new SwitchDataDirectoryStep(),
                new StartEtcdStep(),
                new AddMemberStep(),
                new PromoteMemberStep(),
                new MoveLeaderStep(),
                new RemoveMemberStep(),
                new UpdateEtcdServersStep(),
                new StageEtcdVersionStep(),
                new EnableDowngradeStep(),
                new UpgradeEtcdStep(),
                new StageManifestsStep(),
                new SwitchManifestsStep(),
                new CompactStep(),
                new DefragmentStep(),
                new DisarmAlarmStep(),
                new RestartEtcdStep(),
                new RenewCertificatesStep(),
                new AddEncryptionKeyStep(),
                new UseEncryptionKeyStep(),
                new ReencryptStep(),
                new RetireEncryptionKeysStep(),
                new RestartApiServerStep(),
                new RestartStaticPodsStep(),
                new VerifyKubeletsStep(),
                new VerifyStep(),
                new ReleaseLeaderLeasesStep(),
                new StartApiServerStep(),
                new PostRestoreCheckStep(),
                new RestartKubeletStep(),
                new RestoreDrillStep(),
                new RecoverMemberDataStep(),
                new ReplayStep());
    }

    @Override
    public List<Class<?>> storedTypes() {
        return List.of(ControlPlaneAction.class, ControlPlaneProbe.class, HostSideReplacement.class);
    }
}
