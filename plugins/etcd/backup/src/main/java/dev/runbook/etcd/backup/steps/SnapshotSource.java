package dev.runbook.etcd.backup.steps;

import dev.runbook.etcd.backup.BackupSide;
import dev.runbook.etcd.backup.ListedMembers;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.LeastDisruptiveHostSelector;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The member that provides the snapshot of one side.
 *
 * @param host the host on which the action runs. A member outside the run is reached through another member's host.
 * @param label the member's host, for use in a file name
 * @param database the path of the member's database on that host, if it is there
 * @param isMain whether the snapshot gets the file name that the user has asked for
 */
record SnapshotSource(
        String host,
        String label,
        EtcdConnectionConfig access,
        Optional<String> database,
        Optional<String> walDirectory,
        BackupSide side,
        boolean isMain) {
    /**
     * Chooses a member of each side that responds, with the current side first. A follower is preferred, because a snapshot
     * causes load.
     *
     * @param isBackup whether the result must not pass for a backup of the current cluster unless it is one
     */
    static List<SnapshotSource> choose(ControlPlaneContext context, boolean isBackup) {
        var cluster = context.cluster();
        var answer = cluster.findCurrentWithOtherMembers();
        // With --limit HOST, the user has asked for the data of that member, whichever side it is on.
        boolean isLimited = context.stepHosts().size() == 1
                && cluster.hostsInGroup("etcd").size()
                        > 1 + cluster.findUnreachableInGroup("etcd").size();
        var sides = isBackup && !isLimited && !answer.listServing().isEmpty() ? answer.listServing() : answer.sides();
        var sources = new ArrayList<SnapshotSource>();
        for (var side : sides) {
            var host = LeastDisruptiveHostSelector.choosePreferredHost(
                    context.stepHosts().stream().filter(side.hosts()::contains).toList(),
                    name -> LeastDisruptiveHostSelector.computeHostPriority(cluster.of(name)));
            boolean isMain = sources.isEmpty()
                    && (!isBackup || isLimited || answer.current().equals(Optional.of(side)));
            if (host.isPresent()) {
                var member = cluster.of(host.get()).member().orElseThrow();
                sources.add(new SnapshotSource(
                        host.get(),
                        host.get(),
                        member.access(),
                        Optional.of(member.databasePath()),
                        Optional.of(member.walPath()),
                        BackupSide.of(answer, side),
                        isMain));
            } else if (!isLimited && side.hasLeader()) {
                var relay = ListedMembers.findRelay(cluster)
                        .filter(it -> context.stepHosts().contains(it.host()));
                relay.flatMap(HostFacts::member)
                        .flatMap(member -> EtcdConnectionConfig.fromUrl(
                                side.listServingHosts().getFirst(),
                                member.access().tls()))
                        .ifPresent(access -> sources.add(new SnapshotSource(
                                relay.orElseThrow().host(),
                                access.host(),
                                access,
                                Optional.empty(),
                                Optional.empty(),
                                BackupSide.of(answer, side),
                                isMain)));
            }
        }
        return sources;
    }

    /** Returns the path of the snapshot. The sides may have equal IDs, so another side's file is named after a host. */
    String derivePath(String requested, String suffix) {
        var stem = requested.endsWith(".db") ? requested.substring(0, requested.length() - 3) : requested;
        return isMain ? requested : stem + "-of-" + label.replace('/', '_') + suffix + ".db";
    }

    /** Returns the side if there are several. */
    Optional<BackupSide> findSideOfSplit() {
        return Optional.of(side).filter(it -> it.decide().sides().size() > 1);
    }
}
