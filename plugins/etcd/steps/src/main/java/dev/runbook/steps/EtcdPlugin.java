package dev.runbook.steps;

import dev.runbook.api.step.Plugin;
import dev.runbook.api.step.StepType;
import dev.runbook.controlplane.action.ControlPlaneAction;
import dev.runbook.controlplane.action.ControlPlaneProbe;
import dev.runbook.steps.backup.BackupPkiStep;
import dev.runbook.steps.backup.RestoreDrillStep;
import dev.runbook.steps.backup.SnapshotStep;
import dev.runbook.steps.certificates.RenewCertificatesStep;
import dev.runbook.steps.checks.PostRestoreCheckStep;
import dev.runbook.steps.checks.PreflightStep;
import dev.runbook.steps.checks.VerifyKubeletsStep;
import dev.runbook.steps.checks.VerifyStep;
import dev.runbook.steps.controlplane.PatchManifestStep;
import dev.runbook.steps.controlplane.ReleaseLeaderLeasesStep;
import dev.runbook.steps.controlplane.RestartApiServerStep;
import dev.runbook.steps.controlplane.RestartEtcdStep;
import dev.runbook.steps.controlplane.RestartKubeletStep;
import dev.runbook.steps.controlplane.RestartStaticPodsStep;
import dev.runbook.steps.controlplane.StartApiServerStep;
import dev.runbook.steps.controlplane.StartEtcdStep;
import dev.runbook.steps.controlplane.StopApiServerStep;
import dev.runbook.steps.controlplane.StopEtcdStep;
import dev.runbook.steps.encryption.AddEncryptionKeyStep;
import dev.runbook.steps.encryption.ReencryptStep;
import dev.runbook.steps.encryption.RetireEncryptionKeysStep;
import dev.runbook.steps.encryption.UseEncryptionKeyStep;
import dev.runbook.steps.maintenance.CompactStep;
import dev.runbook.steps.maintenance.DefragmentStep;
import dev.runbook.steps.maintenance.DisarmAlarmStep;
import dev.runbook.steps.members.AddMemberStep;
import dev.runbook.steps.members.MoveLeaderStep;
import dev.runbook.steps.members.PromoteMemberStep;
import dev.runbook.steps.members.RemoveMemberStep;
import dev.runbook.steps.members.UpdateEtcdServersStep;
import dev.runbook.steps.newsite.MarkControlPlaneStep;
import dev.runbook.steps.newsite.PrepareControlPlaneStep;
import dev.runbook.steps.newsite.RestorePkiStep;
import dev.runbook.steps.newsite.UpdateKubernetesObjectsStep;
import dev.runbook.steps.restore.RecoverMemberDataStep;
import dev.runbook.steps.restore.ReplayStep;
import dev.runbook.steps.restore.RestoreStep;
import dev.runbook.steps.restore.SwitchDataDirectoryStep;
import dev.runbook.steps.upgrade.EnableDowngradeStep;
import dev.runbook.steps.upgrade.StageEtcdVersionStep;
import dev.runbook.steps.upgrade.StageManifestsStep;
import dev.runbook.steps.upgrade.SwitchManifestsStep;
import dev.runbook.steps.upgrade.UpgradeEtcdStep;
import dev.runbook.transport.HostSideReplacement;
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
