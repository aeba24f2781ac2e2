package dev.runbook.etcd.cluster.action;

import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.cluster.action.ContainerAction.TerminateContainers.TerminationTimeout;

/** Describes running control plane actions and probes in short present-tense phrases. */
final class ProgressDescriptions {

    private ProgressDescriptions() {}

    static String describe(ControlPlaneAction action) {
        return switch (action) {
            case ContainerAction.StopContainers stop -> "stopping " + String.join(", ", stop.containers());
            case ContainerAction.TerminateContainers end ->
                "waiting for the kubelet to terminate "
                        + String.join(
                                ", ",
                                end.containers().stream()
                                        .map(TerminationTimeout::container)
                                        .toList());
            case StreamSnapshot stream ->
                "streaming a snapshot of " + stream.access().url();
            case BackupAction backup -> "writing the backup " + backup.target();
            case EtcdDataAction.RestoreSnapshot restore ->
                "restoring " + restore.member().name() + " into " + restore.dataDir();
            case EtcdDataAction.RemoveRestoredData remove -> "deleting " + remove.dataDir();
            case EtcdDataAction.PutAndDeleteKeys change ->
                "changing etcd keys on the member at " + change.access().url();
            case EtcdDataAction.SaveSnapshot save ->
                "saving a snapshot of " + save.access().url();
            case MembershipAction.AddLearner add -> "adding " + add.name() + " to the member list";
            case MembershipAction.PromoteLearner promote -> "waiting for learner " + promote.name() + " to catch up";
            case MembershipAction.RemoveAddedMember remove -> "removing " + remove.name() + " from the member list";
            case MembershipAction.RemoveMember remove -> "removing " + remove.name() + " from the member list";
            case MembershipAction.MoveLeader move -> "transferring leadership to " + move.to();
            case MaintenanceAction.EnableDowngrade enable -> "enabling the downgrade to " + enable.version();
            case MaintenanceAction.CancelDowngrade _ -> "cancelling the downgrade";
            case MaintenanceAction.CompactHistory _ -> "compacting";
            case MaintenanceAction.DefragmentMember _ -> "defragmenting";
            case MaintenanceAction.DisarmNoSpaceAlarm _ -> "disarming the NOSPACE alarm";
            case MaintenanceAction.CheckWriteLatency _ -> "testing a write to etcd";
            case TemporaryClusterAction.CreateTemporaryDirectory make -> "creating " + make.directory();
            case TemporaryClusterAction.CopyMemberData copy ->
                "copying " + copy.files().dataDirectory();
            case TemporaryClusterAction.CopyDatabase copy ->
                "copying " + copy.files().databasePath();
            case TemporaryClusterAction.StartTemporaryMember start -> "starting " + start.name();
            case TemporaryClusterAction.AwaitTemporaryMembers await ->
                "waiting for " + String.join(", ", await.names());
            case TemporaryClusterAction.SaveTemporaryMemberData save -> "saving the database of " + save.name();
            case TemporaryClusterAction.RemoveTemporaryDirectory remove -> "deleting " + remove.directory();
            case ReplaceKubeadmConfigAction _ -> "updating the ConfigMap kube-system/kubeadm-config";
            case EncryptionAction.StageEncryptionConfig _ -> "preparing the encryption configuration";
            case EncryptionAction.RewriteEncryptedObjects _ -> "rewriting the encrypted objects";
            case TemporaryClusterAction.ReplaceLog _ -> "installing the write-ahead log";
            case TemporaryClusterAction.DisableAuthentication _ -> "disabling authentication in the temporary copy";
            case VerifyLogUnchangedAction _ -> "checking the end of the write-ahead log";
            case VerifyReplayAction _ -> "verifying the replayed snapshot";
            case AdvanceRaftIndexAction _ -> "triggering a Raft snapshot on the etcd member";
        };
    }

    static String describe(ControlPlaneProbe probe) {
        return switch (probe) {
            case ControlPlaneProbe.ContainerRunningProbe running -> "waiting for " + running.name() + " to start";
            case ControlPlaneProbe.ContainerStoppedProbe gone -> "waiting for " + gone.name() + " to stop";
            case ControlPlaneProbe.StartupRequirementsProbe _ -> "checking the prerequisites for a restart";
            case ControlPlaneProbe.MemberStateProbe member ->
                "waiting for the member at " + member.access().url() + " to reach the expected state";
            case ControlPlaneProbe.MemberWritableProbe member ->
                "testing a write to " + member.access().url();
            case ControlPlaneProbe.RaftSnapshotVersionProbe _ -> "checking the member's Raft snapshot";
            case ControlPlaneProbe.V2StoreEmptyProbe _, ControlPlaneProbe.WalV2RequestProbe _ ->
                "checking for etcd v2 API data";
            case ControlPlaneProbe.BinaryVersionProbe program -> "checking the version of " + program.path();
            case ControlPlaneProbe.MemberVersionProbe member ->
                "waiting for the member at " + member.access().url() + " to run etcd " + member.version();
            case ControlPlaneProbe.MemberRollbackSafetyProbe _, ControlPlaneProbe.QuorumSafetyProbe _ ->
                "waiting for the other members to be healthy";
            case ControlPlaneProbe.ApiServerRedundancyProbe _ -> "waiting for another API server to be ready";
            case ControlPlaneProbe.MemberConsistencyProbe agree ->
                "waiting for " + CountFormatter.format(agree.members().size(), "member") + " to be consistent";
            case ControlPlaneProbe.BestEffortConsistencyProbe compared ->
                "comparing " + CountFormatter.format(compared.members().size(), "member");
            case ControlPlaneProbe.AuthenticatedApiRequestProbe api -> "waiting until " + api.describe();
            case ControlPlaneProbe.PeerPortOpenProbe peer ->
                "waiting for the member at " + peer.host() + ":" + peer.port() + " to accept peer requests";
            case ControlPlaneProbe.PeerPortClosedProbe peer ->
                "waiting for the member at " + peer.host() + ":" + peer.port() + " to stop";
            case ControlPlaneProbe.KeyExistenceProbe key -> "waiting until " + key.describe();
            case ControlPlaneProbe.KeyCountProbe count ->
                "counting the keys at " + count.access().url();
            case ControlPlaneProbe.KubeletHeartbeatProbe _ -> "waiting for kubelets to reach the API server";
            case ControlPlaneProbe.LeaseRenewalProbe _ ->
                "waiting for kubelets, controllers and API servers to renew their leases";
            case ControlPlaneProbe.MetricThresholdProbe member ->
                "reading the metrics of the member at " + member.access().url();
            case ControlPlaneProbe.EncryptionProbe _ -> "checking that " + probe.describe();
        };
    }
}
