package dev.runbook.etcd.doctor.diagnosis;

import dev.runbook.api.model.Severity;
import dev.runbook.etcd.cluster.components.HeldComponents;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.cluster.lineage.ClusterSide;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reports hosts whose data belongs to several clusters, with the evidence for each side and the way to keep it. */
record SideChecks(ClusterView cluster, ShellCommandBuilder commands) {
    /** The kinds of causes whose fix would start a stopped service, or would rejoin one host at a time. */
    private static final Set<CauseKind> CONSEQUENCES = EnumSet.of(
            CauseKind.COMPONENT_STOPPED,
            CauseKind.KUBELET_DOWN,
            CauseKind.UNKNOWN,
            CauseKind.NOT_A_MEMBER,
            CauseKind.MEMBER_DATA_LOST,
            CauseKind.MEMBER_NOT_RESPONDING,
            CauseKind.NETWORK_PARTITION,
            CauseKind.PEER_URL_MISMATCH);

    /** Replaces the causes that follow from the split by one cause that explains them. */
    List<Cause> explain(List<Cause> causes) {
        var answer = cluster.answer();
        var others = answer.sides().stream()
                .skip(1)
                .flatMap(side -> side.hosts().stream())
                .filter(host -> cluster.dataStateOf(cluster.facts().of(host)) == ClusterView.MemberDataState.FOREIGN)
                // The other manifest may point to the right data.
                .filter(host -> !new HostChecks(
                                cluster, commands, cluster.facts().of(host))
                        .isOverriddenByStrayManifest(ControlPlaneComponent.ETCD))
                .toList();
        if (others.isEmpty()) {
            return causes;
        }
        var explained = new HashSet<>(listHostsOutside(answer.sides().getFirst()));
        for (var host : cluster.reachableHosts()) {
            if (HeldComponents.findApiServerUnit(host).isPresent() && cluster.hasQuorum()) {
                explained.add(host.host());
            }
        }
        if (!cluster.hasQuorum()) {
            explained.retainAll(others);
        }
        var result = new ArrayList<>(causes);
        result.removeIf(cause -> CONSEQUENCES.contains(cause.kind())
                && !cause.hosts().isEmpty()
                && explained.containsAll(cause.hosts()));
        result.add(describe(others));
        return result;
    }

    private Cause describe(List<String> others) {
        var answer = cluster.answer();
        var description = answer.describe();
        var evidence =
                new ArrayList<>(List.of(Character.toUpperCase(description.charAt(0)) + description.substring(1) + "."));
        answer.sides().forEach(side -> evidence.addAll(describeEvidence(side)));
        cluster.findHostThatRemovedPeers()
                .ifPresent(host -> evidence.add("The other members stop because " + host.host()
                        + " has removed them, as a start with --force-new-cluster does."));
        if (cluster.facts().findUnrelatedSide().isPresent()) {
            return Cause.onHosts(
                    CauseKind.FOREIGN_MEMBER,
                    others,
                    "the member belongs to a different cluster",
                    evidence,
                    NextStep.createManualStep(
                            "The other cluster has further members. Check that ansible_host in the inventory names the right machine."));
        }
        boolean isServing = answer.sides().stream().skip(1).anyMatch(ClusterSide::hasLeader);
        var steps = new ArrayList<NextStep>();
        if (answer.isUnknown()) {
            steps.add(
                    NextStep.createManualStep(
                            "Decide which data to keep before you change anything, because clusters cannot be"
                                    + " merged. Neither the number of members nor a higher revision shows which one is right."));
            for (var side : answer.sides()) {
                // Without any leader, the cause for the lost quorum has the steps for the first side.
                if (isServing || cluster.hasQuorum()) {
                    buildKeepStep(side).ifPresent(steps::add);
                }
            }
            return new Cause(
                    isServing ? CauseKind.SPLIT_CLUSTER : CauseKind.FOREIGN_MEMBER,
                    Severity.ERROR,
                    others,
                    "the member belongs to a different cluster, and only you can decide which cluster is current",
                    evidence,
                    steps);
        }
        steps.add(buildRejoinStep());
        boolean hasUserData = answer.reason() instanceof CurrentCluster.Successor;
        if (hasUserData) {
            for (var side : answer.listObsolete()) {
                if (side.hasLeader() || answer.sides().getFirst().members().isEmpty()) {
                    buildKeepStep(side)
                            .ifPresent(step -> steps.add(
                                    step.withPrefix("Only if the recovery was a mistake, or its data is lost:")));
                }
            }
        }
        // The current cluster must be repaired first, and the other side remains an alternative to a restore.
        var kind = !hasUserData
                ? CauseKind.FOREIGN_MEMBER
                : !cluster.hasQuorum()
                        ? CauseKind.OBSOLETE_CLUSTER
                        : isServing ? CauseKind.SPLIT_CLUSTER : CauseKind.FOREIGN_MEMBER;
        return new Cause(
                kind,
                Severity.ERROR,
                others,
                "the member belongs to an obsolete cluster" + (isServing ? ", which still accepts writes" : ""),
                evidence,
                steps);
    }

    private List<String> describeEvidence(ClusterSide side) {
        if (side.members().isEmpty()) {
            return List.of();
        }
        var state = side.hasLeader() ? "has a leader" : "has no leader";
        if (side.hosts().stream()
                .allMatch(host ->
                        HeldComponents.findMemberUnit(cluster.facts().of(host)).isPresent())) {
            state = "is kept stopped by an earlier run";
        }
        return List.of("The cluster on " + String.join(", ", side.hosts()) + " " + state
                + (side.runsAlone() ? ", and lists no other member" : "") + "."
                + side.findBeginning()
                        .map(time ->
                                " Its oldest data directory dates from " + time.truncatedTo(ChronoUnit.SECONDS) + ".")
                        .orElse(""));
    }

    /** Returns the hosts of the other sides, and the hosts without data that the side does not list. */
    private List<String> listHostsOutside(ClusterSide side) {
        var hosts = new ArrayList<String>();
        for (var host : cluster.etcdHosts()) {
            boolean hasOtherData = cluster.answer()
                    .findSideOf(host.host())
                    .filter(found -> !found.equals(side))
                    .isPresent();
            boolean isLost = cluster.answer().findSideOf(host.host()).isEmpty() && cluster.hasLostData(host);
            if (hasOtherData || isLost) {
                hosts.add(host.host());
            }
        }
        return hosts;
    }

    private List<Premise> listPremises() {
        var first = cluster.answer().sides().stream()
                .skip(1)
                .filter(side -> !side.members().isEmpty())
                .findFirst()
                .orElseThrow();
        var host = cluster.facts().of(first.hosts().getFirst());
        return List.of(new PremiseBuilder(cluster)
                .buildSeparateData(host)
                .supportIf(
                        cluster.answer().reason() instanceof CurrentCluster.Successor,
                        Premise.ObservationSource.PEERS,
                        "the record of a run names its cluster as replaced"));
    }

    private NextStep buildRejoinStep() {
        var hosts = listHostsOutside(cluster.answer().sides().getFirst());
        return new NextStep(
                        (cluster.hasQuorum() ? "Stop" : "Once the current cluster has a leader again, stop")
                                + " the obsolete members, and join them to the current cluster. The plan names the objects that only they have.",
                        List.of(commands.formatApply("rejoin", "member=" + String.join(",", hosts))),
                        describeLoss(hosts))
                .withDataLoss(listPremises());
    }

    private static String describeLoss(List<String> hosts) {
        return "writes that only " + String.join(" or ", hosts) + " has accepted are lost, but the old files are kept";
    }

    private Optional<NextStep> buildKeepStep(ClusterSide side) {
        if (side.members().isEmpty()) {
            return Optional.empty();
        }
        var names = String.join(", ", side.hosts());
        var others = listHostsOutside(side);
        if (!side.hasLeader()) {
            var newest = side.hosts().stream()
                    .map(cluster.facts()::of)
                    .max(QuorumChecks.BY_LOG)
                    .orElseThrow();
            return Optional.of(NextStep.createRestoreStep(
                            "To keep the data of " + names + ", restore the cluster from the files on " + newest.host()
                                    + ".",
                            List.of(commands.formatApply(
                                    "restore-lost-quorum",
                                    "survivor=" + newest.host(),
                                    QuorumChecks.formatDataDirectoryInput(newest))),
                            "the API is unavailable during the restore; writes that never reached " + newest.host()
                                    + " are lost, but the old files are kept")
                    .withDataLoss(listPremises()));
        }
        var host = cluster.facts().of(side.listServingHosts().getFirst());
        // No member can join a cluster that was restored without member flags, because it lists an address of
        // localhost.
        if (others.isEmpty()
                || PeerUrls.findMismatch(
                                host,
                                host.member().orElseThrow(),
                                host.memberStatus().orElseThrow().members())
                        .isPresent()) {
            return Optional.of(new MemberStateChecks(cluster, commands, host)
                    .buildKeepDataStep()
                    .withDataLoss(listPremises()));
        }
        return Optional.of(new NextStep(
                        "To keep the data of " + names + ", rejoin " + String.join(", ", others)
                                + ". The plan names the objects that would be lost.",
                        List.of(commands.formatApply(
                                "rejoin", "member=" + String.join(",", others), "survivor=" + host.host())),
                        describeLoss(others))
                .withDataLoss(listPremises()));
    }
}
