package dev.runbook.etcd.doctor.diagnosis;

import static dev.runbook.etcd.doctor.diagnosis.Premise.ObservationSource.MEMBER;
import static dev.runbook.etcd.doctor.diagnosis.Premise.ObservationSource.PEERS;

import dev.runbook.api.model.Severity;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberLineage;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ReachableMemberStatus;
import dev.runbook.etcd.core.copies.DataFingerprint.KvHash;
import dev.runbook.etcd.doctor.evidence.LatestBackup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds hosts that each run a cluster of their own, as after a restore or a {@code --force-new-cluster} on every host.
 * None of them is more entitled than the others, so only a comparison of their data can recommend one.
 */
record SeparatedHostChecks(ClusterView cluster, ShellCommandBuilder commands) {
    /** The kinds of causes that presume one cluster, or that the restore of all hosts fixes. */
    private static final Set<CauseKind> CONSEQUENCES = EnumSet.of(
            CauseKind.SPLIT_CLUSTER,
            CauseKind.CLUSTER_LACKS_WRITES,
            CauseKind.QUORUM_LOST,
            CauseKind.PEER_URL_MISMATCH,
            CauseKind.MEMBER_NEVER_STARTED,
            CauseKind.MEMBER_DATA_DIFFERS,
            CauseKind.INVENTORY_MISMATCH,
            CauseKind.LEASE_EXPIRED);

    private List<HostFacts> separated() {
        return cluster.facts().listSeparatedHosts();
    }

    static boolean isConsequence(Cause cause) {
        return CONSEQUENCES.contains(cause.kind()) || Diagnoser.REPLACED_BY_RESTORE.contains(cause.kind());
    }

    Optional<Cause> findCause() {
        if (separated().isEmpty() || hasMemberThatCanRejoin()) {
            return Optional.empty();
        }
        var premise = Premise.of(String.join(", ", ClusterView.toNames(separated())) + " do not replicate their data")
                .supportIf(true, MEMBER, "each member lists only itself")
                .supportIf(separated().stream().allMatch(HostFacts::isLeader), PEERS, "the others are leaders too");
        var complete = findHostWithEveryWrite();
        var steps = new ArrayList<NextStep>();
        if (complete.isPresent()) {
            steps.add(buildKeepStep(
                    complete.get(),
                    "Stop all clients, save the data of each host, and restore the data of "
                            + complete.get().host() + " on every host.",
                    "only writes that arrive after this diagnosis can be lost"));
        } else {
            steps.addAll(listChoices());
        }
        steps.replaceAll(step -> step.losesData() ? step.withDataLoss(List.of(premise)) : step);
        var all = new ArrayList<>(new QuorumChecks(cluster, commands).prependCheckOfHostsThatMayBeDown(steps));
        all.add(NextStep.createManualStep("If the hosts are not meant to be one cluster, correct the inventory."));
        return Optional.of(new Cause(
                CauseKind.SPLIT_CLUSTER,
                Severity.ERROR,
                ClusterView.toNames(separated()),
                "the hosts form separate clusters, and each accepts writes that the others never receive",
                describeEvidence(complete),
                all));
    }

    /**
     * Returns whether one of two members has started without any data, as a wiped first host of kubeadm does. {@link
     * SideChecks} then offers a rejoin, which needs no downtime and keeps every write of the chosen side.
     */
    private boolean hasMemberThatCanRejoin() {
        var hosts = separated();
        return hosts.size() == 2
                && !statusOf(hosts.getFirst())
                        .memberId()
                        .equals(statusOf(hosts.getLast()).memberId())
                && hosts.stream()
                        .anyMatch(host -> host.lineage()
                                .filter(MemberLineage::startedEmpty)
                                .isPresent());
    }

    private static ReachableMemberStatus statusOf(HostFacts host) {
        return host.memberStatus().orElseThrow();
    }

    /** Returns the other etcd hosts that have data, which is usually that of the original cluster. */
    private List<HostFacts> listHostsWithOriginalData() {
        return cluster.etcdHosts().stream()
                .filter(host -> !host.runsAlone()
                        && ClusterView.findRecoverableData(host).isPresent())
                .toList();
    }

    private Optional<LatestBackup> findBackupWithOtherWrites() {
        return cluster.evidence().backup().filter(LatestBackup::isMissingFromCluster);
    }

    /**
     * Returns the host whose history continues that of all others. The hashes are taken at the lowest revision, so they
     * show that only if at most one host has gone beyond that revision, and if no other data is left uncompared.
     */
    private Optional<HostFacts> findHostWithEveryWrite() {
        if (separated().size() < cluster.etcdHostNames().size()
                || findBackupWithOtherWrites().isPresent()) {
            return Optional.empty();
        }
        var hashes = new HashSet<KvHash>();
        var ahead = new ArrayList<HostFacts>();
        for (var host : separated()) {
            var data = cluster.evidence().members().members().get(host.host());
            if (data == null
                    || data.hash().isEmpty()
                    || !cluster.storageOf(host).dataElsewhere().isEmpty()) {
                return Optional.empty();
            }
            hashes.add(data.hash().get());
            if (data.revision() > data.hash().get().revision()) {
                ahead.add(host);
            }
        }
        if (hashes.size() > 1 || ahead.size() > 1) {
            return Optional.empty();
        }
        return Optional.of(ahead.isEmpty() ? separated().getFirst() : ahead.getFirst());
    }

    private List<String> describeEvidence(Optional<HostFacts> complete) {
        var lines = new ArrayList<String>();
        var ids = new HashSet<String>();
        for (var host : separated()) {
            var status = statusOf(host);
            ids.add(status.memberId());
            lines.add(host.host() + " is the only member of cluster " + status.clusterId() + ", at revision "
                    + status.revision() + ".");
            for (var copy : cluster.storageOf(host).dataElsewhere()) {
                lines.add(host.host() + " also has member data in " + copy.folder() + ", which was not compared.");
            }
        }
        if (ids.size() < separated().size()) {
            lines.add("The members have equal IDs, as after `etcdutl snapshot restore` on each host without --name,"
                    + " --initial-cluster and --initial-advertise-peer-urls.");
        }
        for (var host : listHostsWithOriginalData()) {
            RecoverySource.ofMember(host)
                    .ifPresent(own -> lines.add(host.host() + " has other data, at " + own.describeRevision() + "."));
        }
        findBackupWithOtherWrites().ifPresent(backup -> lines.add(backup.describe()));
        lines.add(complete.map(host -> "The hashes show that " + host.host() + " has every write of the other hosts.")
                .orElse("No host is known to have every write. A higher revision does not show that."));
        return lines;
    }

    private List<NextStep> listChoices() {
        var steps = new ArrayList<NextStep>();
        steps.add(
                NextStep.createManualStep("Stop all clients, and decide which data to keep, because clusters cannot be"
                        + " merged. Each of the following steps first saves the same snapshots, which you can compare with"
                        + " `runbook snapshot diff` before you run its last command."));
        var byRevision = new ArrayList<>(separated());
        byRevision.sort(Comparator.comparingLong(host -> -statusOf(host).revision()));
        for (var host : byRevision) {
            steps.add(buildKeepStep(
                    host,
                    "To keep the data of " + host.host() + ", restore that data on every host.",
                    "writes that only other hosts have accepted are lost"));
        }
        for (var host : listHostsWithOriginalData()) {
            steps.add(buildStep(
                    "To keep the data of " + host.host() + ", restore the cluster from its files.",
                    commands.formatApply(
                            "restore-lost-quorum",
                            "survivor=" + host.host(),
                            QuorumChecks.formatDataDirectoryInput(host)),
                    "writes that never reached " + host.host() + " are lost"));
        }
        findBackupWithOtherWrites()
                .ifPresent(backup -> steps.add(buildStep(
                        backup.findLoggedWrites().isPresent()
                                ? "To keep the data of the backup and of the shipped log after it, restore both."
                                : "To keep the data of the backup, restore it.",
                        new QuorumChecks(cluster, commands).formatRestoreWithLog(backup),
                        backup.findLoggedWrites()
                                .map(window -> "writes after " + window.end() + " are lost")
                                .orElse("writes that the backup lacks are lost"))));
        return steps;
    }

    private NextStep buildKeepStep(HostFacts source, String description, String loss) {
        var snapshot = new MemberStateChecks(cluster, commands, source).formatBackupName();
        return buildStep(description, commands.formatApply("restore", "snapshot=" + snapshot), loss);
    }

    private NextStep buildStep(String description, String restore, String loss) {
        var sequence = new ArrayList<String>();
        for (var host : separated()) {
            sequence.add(new MemberStateChecks(cluster, commands, host).formatBackupCommand());
        }
        sequence.add(restore);
        return NextStep.createRestoreStep(
                description,
                sequence,
                "the API is unavailable during the restore; " + loss + ", but the old files of every host are kept");
    }
}
