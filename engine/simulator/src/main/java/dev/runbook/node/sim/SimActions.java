package dev.runbook.node.sim;

import dev.runbook.model.ActionResult;
import dev.runbook.model.action.Action;
import dev.runbook.model.action.AdvanceRaftLog;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.BackupAction;
import dev.runbook.model.action.ContainerAction;
import dev.runbook.model.action.EtcdDataAction;
import dev.runbook.model.action.FileAction;
import dev.runbook.model.action.MaintenanceAction;
import dev.runbook.model.action.MembershipAction;
import dev.runbook.model.action.ReplaceKubeadmConfig;
import dev.runbook.model.action.RunProgram;
import dev.runbook.model.action.ScratchAction;
import dev.runbook.model.action.ServiceAction;
import dev.runbook.model.action.TransferAction;
import dev.runbook.node.MemberUnreachable;
import dev.runbook.node.sim.member.MemberLists;
import java.util.List;
import java.util.stream.Collectors;

/** What actions do to a simulated node, family by family. */
final class SimActions {
    private final SimNode node;
    private final SimFileActions files;
    private final SimTransfers transfers;
    private final SimEtcdData etcdData;

    SimActions(SimNode node) {
        this.node = node;
        this.files = new SimFileActions(node);
        this.transfers = new SimTransfers(node);
        this.etcdData = new SimEtcdData(node);
    }

    /**
     * Performs an action.
     *
     * @param half only that part of its effect which can be there alone
     */
    ActionResult apply(Action action, long number, boolean half) {
        return switch (action) {
            case FileAction file -> files.apply(file, half);
            case TransferAction transfer -> transfers.apply(transfer, half);
            case BackupAction backup -> backUp(backup);
            case EtcdDataAction data -> etcdData.apply(data, node.run() + "/" + number, half);
            case MembershipAction change -> changeMembers(change);
            case MaintenanceAction care -> maintain(care);
            case ScratchAction scratch -> node.cluster().scratch().apply(node, scratch, half);
            case ServiceAction service -> node.services.apply(service, node::passes);
            case ContainerAction.StopContainers stop -> node.services.kubelet().stop(stop, half, node::passes);
            case ContainerAction.EndContainers end -> node.services.kubelet().end(end, half, node::passes);
            // A simulated member has no raft log.
            case AdvanceRaftLog _ -> SimTree.done();
            case RunProgram program -> node.programs().run(program, node.run() + "/" + number, this::restartUnit);
            case ReplaceKubeadmConfig replace -> node.cluster().kubeadmConfig().replace(node, replace);
            case Await _ -> throw new IllegalArgumentException("a node waits itself");
        };
    }

    private boolean restartUnit(String unit) {
        return node.services.units().containsKey(unit)
                && node.services
                        .apply(new ServiceAction.RestartUnit(unit), node::passes)
                        .succeeded();
    }

    private ActionResult changeMembers(MembershipAction change) {
        var why = "";
        for (var access : change.through().members()) {
            try {
                var status = node.reader(access).status();
                if (change instanceof MembershipAction.MoveLeader move
                        && status.leaderId().filter(move.from()::equals).isEmpty()) {
                    return SimTree.already();
                }
                if (status.leaderId().isPresent()) {
                    return changeMembers(change, status.clusterId());
                }
                why = "etcdserver: no leader";
            } catch (MemberUnreachable e) {
                why = String.valueOf(e.getMessage());
            }
        }
        return SimTree.failed(why);
    }

    private ActionResult changeMembers(MembershipAction change, String clusterId) {
        var cluster = node.cluster();
        var running = cluster.members().values().stream()
                .filter(member -> member.clusterId().equals(clusterId))
                .collect(Collectors.toMap(RunningMember::memberId, cluster::store));
        var known = cluster.membersOf(clusterId, running.values().iterator().next());
        var result = cluster.lists()
                .apply(
                        change,
                        new MemberLists.Asked(
                                clusterId,
                                known,
                                running.keySet(),
                                cluster.time().instant()));
        if (change instanceof MembershipAction.MoveLeader move && result.succeeded()) {
            cluster.leads(clusterId, move.to());
        }
        cluster.endRemovedMembers();
        return result;
    }

    private ActionResult maintain(MaintenanceAction action) {
        var cluster = node.cluster();
        try (var member = node.reader(action.through().members().getFirst())) {
            var alarms = member.alarms();
            var id = member.status().clusterId();
            return switch (action) {
                case MaintenanceAction.EnableDowngrade enable ->
                    cluster.versions().enableDowngrade(id, enable.version());
                case MaintenanceAction.CancelDowngrade _ ->
                    cluster.versions().cancelDowngrade(id, cluster.members().keySet());
                // A simulated store has no pages.
                case MaintenanceAction.Compact _, MaintenanceAction.Defragment _ -> SimTree.done();
                case MaintenanceAction.DisarmNoSpace _ -> disarm(alarms);
                case MaintenanceAction.TryWrite _ ->
                    alarms.isEmpty() ? SimTree.done() : SimTree.failed("the write is refused: " + alarms.getFirst());
            };
        } catch (MemberUnreachable e) {
            return SimTree.failed(String.valueOf(e.getMessage()));
        }
    }

    private ActionResult disarm(List<String> alarms) {
        if (!alarms.stream().allMatch(alarm -> alarm.startsWith("NOSPACE"))) {
            return SimTree.refused("the alarm CORRUPT is raised, and would be disarmed too");
        }
        node.cluster().setAlarms(List.of());
        return alarms.isEmpty() ? SimTree.already() : SimTree.done();
    }

    /** A backup of simulated data would be one that no one can use, so none is written to a real store. */
    private ActionResult backUp(BackupAction action) {
        if (action instanceof BackupAction.BackUpSnapshot snapshot) {
            try {
                node.storeAt(snapshot.access());
            } catch (MemberUnreachable e) {
                return SimTree.failed("no snapshot of " + snapshot.access().url() + ": " + e.getMessage());
            }
        }
        node.programs().assume(action.target() + " is not written, because these nodes are simulated");
        return SimTree.done();
    }
}
