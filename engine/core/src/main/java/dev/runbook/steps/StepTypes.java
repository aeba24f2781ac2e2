package dev.runbook.steps;

import dev.runbook.step.StepCatalog;
import dev.runbook.steps.addmember.AddMember;
import dev.runbook.steps.aftercare.PostRestoreCheckStep;
import dev.runbook.steps.backuppki.BackupPki;
import dev.runbook.steps.command.Command;
import dev.runbook.steps.commit.Commit;
import dev.runbook.steps.compact.Compact;
import dev.runbook.steps.confirm.Confirm;
import dev.runbook.steps.copy.Copy;
import dev.runbook.steps.defragment.Defragment;
import dev.runbook.steps.disarm.Disarm;
import dev.runbook.steps.drill.Drill;
import dev.runbook.steps.enabledowngrade.EnableDowngrade;
import dev.runbook.steps.fetch.Fetch;
import dev.runbook.steps.makecontrolplane.MakeControlPlane;
import dev.runbook.steps.marknode.MarkNode;
import dev.runbook.steps.moveleader.MoveLeader;
import dev.runbook.steps.patchmanifest.PatchManifest;
import dev.runbook.steps.preflight.Preflight;
import dev.runbook.steps.promotemember.PromoteMember;
import dev.runbook.steps.removemember.RemoveMember;
import dev.runbook.steps.renewcertificates.RenewCertificates;
import dev.runbook.steps.restartapiserver.RestartApiserver;
import dev.runbook.steps.restartetcd.RestartEtcd;
import dev.runbook.steps.restartkubelet.RestartKubelet;
import dev.runbook.steps.restartstaticpods.RestartStaticPods;
import dev.runbook.steps.restore.Restore;
import dev.runbook.steps.restorepki.RestorePki;
import dev.runbook.steps.salvage.Salvage;
import dev.runbook.steps.service.Service;
import dev.runbook.steps.snapshot.Snapshot;
import dev.runbook.steps.stageetcd.StageEtcd;
import dev.runbook.steps.stagemanifests.StageManifests;
import dev.runbook.steps.startapiserver.StartApiserver;
import dev.runbook.steps.startetcd.StartEtcd;
import dev.runbook.steps.stopapiserver.StopApiserver;
import dev.runbook.steps.stopetcd.StopEtcd;
import dev.runbook.steps.switchdata.SwitchData;
import dev.runbook.steps.switchmanifests.SwitchManifests;
import dev.runbook.steps.updateetcdservers.UpdateEtcdServers;
import dev.runbook.steps.updateobjects.UpdateObjects;
import dev.runbook.steps.upgradeetcd.UpgradeEtcd;
import dev.runbook.steps.verify.Verify;
import dev.runbook.steps.verifykubelets.VerifyKubelets;
import dev.runbook.steps.waitfor.WaitFor;
import java.util.List;

/**
 * The registry of all step types, in the order of the reference documentation. Register a new step type by adding it to
 * this list.
 */
public final class StepTypes {
    public static final StepCatalog ALL = new StepCatalog(List.of(
            new Preflight(),
            new Snapshot(),
            new BackupPki(),
            new RestorePki(),
            new MakeControlPlane(),
            new UpdateObjects(),
            new MarkNode(),
            new Restore(),
            new StopApiserver(),
            new StopEtcd(),
            new PatchManifest(),
            new SwitchData(),
            new StartEtcd(),
            new AddMember(),
            new PromoteMember(),
            new MoveLeader(),
            new RemoveMember(),
            new UpdateEtcdServers(),
            new StageEtcd(),
            new EnableDowngrade(),
            new UpgradeEtcd(),
            new StageManifests(),
            new SwitchManifests(),
            new Compact(),
            new Defragment(),
            new Disarm(),
            new RestartEtcd(),
            new RenewCertificates(),
            new RestartApiserver(),
            new RestartStaticPods(),
            new VerifyKubelets(),
            new Verify(),
            new Commit(),
            new StartApiserver(),
            new PostRestoreCheckStep(),
            new RestartKubelet(),
            new Service(),
            new Command(),
            new Copy(),
            new Fetch(),
            new WaitFor(),
            new Confirm(),
            new Drill(),
            new Salvage()));

    private StepTypes() {}
}
