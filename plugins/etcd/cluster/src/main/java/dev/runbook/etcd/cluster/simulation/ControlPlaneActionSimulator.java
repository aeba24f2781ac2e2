package dev.runbook.etcd.cluster.simulation;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createPreconditionFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;

import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.runtime.simulator.SimulatedFileSystem;
import dev.runbook.engine.runtime.simulator.SimulatedNode;
import dev.runbook.etcd.cluster.action.AdvanceRaftIndexAction;
import dev.runbook.etcd.cluster.action.BackupAction;
import dev.runbook.etcd.cluster.action.ContainerAction;
import dev.runbook.etcd.cluster.action.ControlPlaneAction;
import dev.runbook.etcd.cluster.action.EncryptionAction;
import dev.runbook.etcd.cluster.action.EtcdDataAction;
import dev.runbook.etcd.cluster.action.MaintenanceAction;
import dev.runbook.etcd.cluster.action.MembershipAction;
import dev.runbook.etcd.cluster.action.ReplaceKubeadmConfigAction;
import dev.runbook.etcd.cluster.action.StreamSnapshot;
import dev.runbook.etcd.cluster.action.TemporaryClusterAction;
import dev.runbook.etcd.cluster.action.VerifyLogUnchangedAction;
import dev.runbook.etcd.cluster.action.VerifyReplayAction;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.identity.InitialCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Applies the effects of control plane actions to a simulated host. */
final class ControlPlaneActionSimulator {
    private final SimulatedControlPlane host;
    private final SimulatedNode node;
    private final SimulatedCluster cluster;
    private final SimulatedFileSystem tree;

    /** The inodes of the directories that snapshot restores have created. */
    private final Set<Integer> restoredInodes = new HashSet<>();

    ControlPlaneActionSimulator(SimulatedControlPlane host) {
        this.host = host;
        this.node = host.node;
        this.cluster = host.cluster();
        this.tree = host.tree;
    }

    ActionResult apply(ControlPlaneAction action, long number) {
        boolean partial = node.isActionInterrupted();
        return switch (action) {
            case StreamSnapshot stream -> streamSnapshot(stream);
            case BackupAction backup -> simulateBackup(backup);
            case EtcdDataAction.RestoreSnapshot restore -> restoreSnapshot(restore, partial);
            case EtcdDataAction.RemoveRestoredData remove -> removeRestoredData(remove);
            // A simulated member stores no keys, so there is nothing to delete.
            case EtcdDataAction.PutAndDeleteKeys change ->
                change.written().isEmpty()
                        ? createSuccessResult()
                        : createFailedResult("a simulated member does not accept writes");
            case EtcdDataAction.SaveSnapshot save -> saveSnapshot(save, node.currentRunId() + "/" + number, partial);
            case MembershipAction change -> applyMembershipChange(change);
            case MaintenanceAction maintenance -> simulateMaintenanceAction(maintenance);
            case TemporaryClusterAction temporary -> cluster.temporaryClusters.apply(node, temporary, partial);
            case ContainerAction.StopContainers stop -> host.services.kubelet.stopContainers(stop, partial);
            case ContainerAction.TerminateContainers end -> host.services.kubelet.terminateContainers(end, partial);
            // Advancing the raft index is a no-op, because a simulated member has no raft log.
            case AdvanceRaftIndexAction _, VerifyLogUnchangedAction _, VerifyReplayAction _ -> createSuccessResult();
            // A simulated host has no keys, so the staged file only records which change it stands for.
            case EncryptionAction.StageEncryptionConfig stage
            when tree.exists(stage.staged()) -> createUnchangedResult();
            case EncryptionAction.StageEncryptionConfig stage -> {
                tree.createEntry(stage.staged(), stage.describe(), stage.attributes());
                yield createSuccessResult();
            }
            case EncryptionAction.RewriteEncryptedObjects _ ->
                cluster.isApiAvailable() ? createSuccessResult() : createFailedResult("no API server is responding");
            case ReplaceKubeadmConfigAction replace -> cluster.kubeadmConfig().replace(host, replace);
        };
    }

    /** Writes a copy of a member's data to the controller as a snapshot. Returns empty for any other path. */
    Optional<ActionResult> fetchMemberData(TransferAction.FetchFile fetch) {
        return tree.findEntry(fetch.path())
                .filter(SimulatedMemberData::isMemberData)
                .map(data -> {
                    try {
                        SimulatedSnapshotWriter.write(
                                fetch.target(), cluster.getOrCreateStore(SimulatedEtcdMember.of(data.content())));
                        return createSuccessResult();
                    } catch (IOException | MemberUnreachableException e) {
                        return createFailedResult("cannot write " + fetch.target() + ": " + e.getMessage());
                    }
                });
    }

    private ActionResult applyMembershipChange(MembershipAction change) {
        var reason = "";
        for (var access : change.clusterAccess().members()) {
            try {
                var status = host.createMemberClient(access).readStatus();
                if (change instanceof MembershipAction.MoveLeader move
                        && status.leaderId().filter(move.from()::equals).isEmpty()) {
                    return createUnchangedResult();
                }
                if (status.leaderId().isPresent()) {
                    return applyMembershipChange(change, status.clusterId());
                }
                reason = "etcdserver: no leader";
            } catch (MemberUnreachableException e) {
                reason = String.valueOf(e.getMessage());
            }
        }
        return createFailedResult(reason);
    }

    private ActionResult applyMembershipChange(MembershipAction change, String clusterId) {

        var running = cluster.members().values().stream()
                .filter(member -> member.clusterId().equals(clusterId))
                .collect(Collectors.toMap(SimulatedEtcdMember::memberId, cluster::getOrCreateStore));
        var known = cluster.findMembers(clusterId, running.values().iterator().next());
        var result = cluster.memberLists.apply(
                change,
                new SimulatedMembership.ClusterState(
                        clusterId,
                        known,
                        running.keySet(),
                        cluster.virtualClock().instant()));
        if (change instanceof MembershipAction.MoveLeader move && result.succeeded()) {
            cluster.setLeader(clusterId, move.to());
        }
        cluster.stopRemovedMembers();
        return result;
    }

    private ActionResult simulateMaintenanceAction(MaintenanceAction action) {

        try (var member =
                host.createMemberClient(action.clusterAccess().members().getFirst())) {
            var alarms = member.listAlarms();
            var id = member.readStatus().clusterId();
            return switch (action) {
                case MaintenanceAction.EnableDowngrade enable -> cluster.versions.enableDowngrade(id, enable.version());
                case MaintenanceAction.CancelDowngrade _ ->
                    cluster.versions.cancelDowngrade(id, cluster.members().keySet());
                // A simulated store has no database pages to compact or defragment.
                case MaintenanceAction.CompactHistory _, MaintenanceAction.DefragmentMember _ -> createSuccessResult();
                case MaintenanceAction.DisarmNoSpaceAlarm _ -> disarmNoSpaceAlarms(alarms);
                case MaintenanceAction.CheckWriteLatency _ ->
                    alarms.isEmpty()
                            ? createSuccessResult()
                            : createFailedResult(
                                    "the test write to etcd was rejected because of alarm " + alarms.getFirst());
            };
        } catch (MemberUnreachableException e) {
            return createFailedResult(String.valueOf(e.getMessage()));
        }
    }

    private ActionResult disarmNoSpaceAlarms(List<String> alarms) {
        if (!alarms.stream().allMatch(alarm -> alarm.startsWith("NOSPACE"))) {
            return createPreconditionFailedResult("a CORRUPT alarm is active and would also be disarmed");
        }
        cluster.setAlarms(List.of());
        return alarms.isEmpty() ? createUnchangedResult() : createSuccessResult();
    }

    /** Simulates a backup without writing to a real store, because a backup of simulated data would be unusable. */
    private ActionResult simulateBackup(BackupAction action) {
        if (action instanceof BackupAction.BackUpSnapshot snapshot) {
            try {
                host.findStore(snapshot.access());
            } catch (MemberUnreachableException e) {
                return createFailedResult(
                        "cannot take a snapshot from " + snapshot.access().url() + ": " + e.getMessage());
            }
        }
        node.recordAssumption(action.target() + " was not written because the hosts are simulated");
        return createSuccessResult();
    }

    private ActionResult streamSnapshot(StreamSnapshot stream) {
        try {
            var store = host.findStore(stream.access());
            if (cluster.simulation.context().writesFiles()) {
                SimulatedSnapshotWriter.write(stream.target(), store);
            }
            return createSuccessResult();
        } catch (MemberUnreachableException e) {
            return createFailedResult(
                    "cannot take a snapshot from " + stream.access().url() + ": " + e.getMessage());
        } catch (IOException e) {
            return createFailedResult("cannot write " + stream.target() + ": " + e.getMessage());
        }
    }

    /**
     * Restores a snapshot as etcdutl does. The member and cluster IDs are derived from the initial cluster and its
     * token, and the data comes from the uploaded file. The values that the plan predicts are deliberately not used.
     */
    private ActionResult restoreSnapshot(EtcdDataAction.RestoreSnapshot restore, boolean partial) {
        var before = SimulatedMemberData.checkRestorePreconditions(tree, restore);
        if (before.isPresent()) {
            return before.get();
        }
        var sha256 = tree.findContent(restore.snapshot()).orElseThrow();
        var sent = tree.findUpload(sha256);
        if (sent.isEmpty()) {
            return createFailedResult("a simulated host cannot read " + restore.snapshot()
                    + " because the file was not uploaded by a run");
        }
        var spec = restore.member();
        try {
            var snapshot = cluster.snapshots.read(sent.get().source(), sha256);
            if (!snapshot.intact() && !restore.skipHashCheck()) {
                return createFailedResult(restore.snapshot() + ": expected sha256 does not match");
            }
            var initial = InitialCluster.parse(spec.initialCluster());
            var membership = initial.computeClusterAndMemberIds(spec.token());
            var store = snapshot.store().predictHashKv(spec.bump());
            var members = initial.members().entrySet().stream()
                    .map(member -> new EtcdMemberClient.MemberListEntry(
                            membership.getMemberId(member.getKey()).toString(),
                            member.getKey(),
                            member.getValue().stream().map(Object::toString).toList(),
                            List.of(),
                            false))
                    .toList();
            var memberKey = membership.getMemberId(spec.name()) + "@" + membership.clusterId();
            cluster.putStore(
                    memberKey,
                    new SimulatedEtcdStore(
                            snapshot.version().orElse("3.5.0"),
                            members,
                            snapshot.alarms(),
                            new SimulatedEtcdStore.InitialData(store.revision(), store.hash(), Optional.of(snapshot)),
                            List.of()));
            var restored = SimulatedMemberData.createRestoredData(tree, restore, memberKey, partial);
            findDataInode(restore.dataDir()).ifPresent(restoredInodes::add);
            restore.walDir().flatMap(this::findDataInode).ifPresent(restoredInodes::add);
            return restored;
        } catch (InvalidSnapshotException | IllegalArgumentException e) {
            return createFailedResult("etcdutl snapshot restore: " + e.getMessage());
        }
    }

    private ActionResult removeRestoredData(EtcdDataAction.RemoveRestoredData remove) {
        var trees = new ArrayList<>(
                List.of(remove.dataDir() + ".part", remove.dataDir() + SimulatedMemberData.RESTORE_MARKER_SUFFIX));
        Stream.concat(Stream.of(remove.dataDir()), remove.walDir().stream())
                .filter(path ->
                        findDataInode(path).filter(restoredInodes::contains).isPresent())
                .forEach(trees::add);
        if (trees.stream().anyMatch(host.services::affectsRunningMember)) {
            cluster.simulation.recordViolation(
                    node.name() + " deleted " + remove.dataDir() + " while a running member was using it");
        }
        return tree.removeAll(trees);
    }

    /**
     * Returns an inode that identifies an etcd data directory even after it is moved. Prefers the {@code member}
     * subdirectory, because a mount point itself is never moved.
     */
    private Optional<Integer> findDataInode(String directory) {
        return tree.findEntry(directory + "/member")
                .or(() -> tree.findEntry(directory))
                .map(SimulatedFileSystem.FileEntry::inode);
    }

    private ActionResult saveSnapshot(EtcdDataAction.SaveSnapshot save, String origin, boolean partial) {
        var originSuffix = " by " + origin;
        var existing = tree.findContent(save.path());
        if (existing.isPresent()) {
            return existing.get().endsWith(originSuffix)
                    ? createUnchangedResult()
                    : createPreconditionFailedResult(
                            save.path() + " already exists; refusing to overwrite it with a snapshot");
        }
        try (var reader = host.createMemberClient(save.access())) {
            var status = reader.readStatus();
            tree.createEntry(
                    partial ? save.path() + ".part" : save.path(),
                    "snapshot of " + status.memberId() + " at " + status.revision() + originSuffix,
                    PathAttributes.PRIVATE_FILE);
            return createSuccessResult();
        } catch (MemberUnreachableException e) {
            return createFailedResult(String.valueOf(e.getMessage()));
        }
    }
}
