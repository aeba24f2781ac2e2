package dev.runbook.etcd.operations.members;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.etcd.cluster.etcdctl.DisarmNoSpaceAlarm;
import dev.runbook.etcd.cluster.etcdctl.EtcdctlConnection;
import dev.runbook.etcd.cluster.etcdctl.MembershipAction;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import dev.runbook.etcd.cluster.model.EtcdAlarms;
import dev.runbook.etcd.cluster.planning.LiveEtcdCluster;
import dev.runbook.etcd.cluster.simulation.SimulatedCluster;
import dev.runbook.etcd.cluster.simulation.SimulatedMembership;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Removes a member that has stopped permanently. The ID is in hexadecimal, as etcd prints it. */
@StoredName("member.remove")
public record RemoveMember(EtcdctlConnection clusterAccess, String id, String name) implements MembershipAction {
    @Override
    public String describe() {
        return "remove member " + id + " (" + name + ") from the member list";
    }

    @Override
    public String describeProgress() {
        return "removing " + name + " from the member list";
    }

    @Override
    public RollbackStrategy rollbackStrategy() {
        // The removal cannot be undone, because a member that is added again gets a new ID and cannot reuse its old
        // data.
        return new RollbackStrategy.PermanentChange("member " + id + " (" + name
                + ") was down and has been removed from the member list. Removing a member that is down"
                + " does not reduce fault tolerance. To add the member again, run "
                + SuggestedCommand.apply("rejoin").withInputs("member=HOST").inBackticks());
    }

    @Override
    public Optional<String> findRemovedMemberId() {
        return Optional.of(id);
    }

    @Override
    public ShellCall call() {
        return MembershipScript.SCRIPT.call("rb_remove_member", id);
    }

    @Override
    public ActionResult simulateChange(SimulatedCluster cluster, SimulatedMembership.ClusterState state) {
        return cluster.memberLists().removeOriginalMember(state, id);
    }

    /**
     * Returns the actions that remove members. etcd keeps the NOSPACE alarm of a removed member and continues to reject
     * writes (etcd issue 14379), so the alarm is disarmed unless another alarm would be disarmed with it.
     */
    static List<Action> buildRemoval(
            LiveEtcdCluster cluster, List<ClusterMember> removed, EtcdctlConnection connection) {
        var actions = new ArrayList<Action>();
        removed.forEach(member ->
                actions.add(new RemoveMember(connection, member.id(), LiveEtcdCluster.formatMemberName(member))));
        var remaining = cluster.members().stream()
                .filter(member -> !removed.contains(member))
                .map(ClusterMember::id)
                .toList();
        var alarms = cluster.serving().values().stream()
                .flatMap(host -> host.memberStatus().stream())
                .flatMap(status -> status.alarms().stream())
                .toList();
        if (!alarms.isEmpty()
                && alarms.stream()
                        .allMatch(alarm ->
                                EtcdAlarms.isNoSpace(alarm) && !remaining.contains(EtcdAlarms.parseMemberId(alarm)))) {
            actions.add(new DisarmNoSpaceAlarm(connection));
        }
        return actions;
    }
}
