package dev.runbook.etcd.doctor.diagnosis;

import dev.runbook.etcd.cluster.binaries.EtcdServerBinary;
import dev.runbook.etcd.cluster.discovery.ClusterMembership;
import dev.runbook.etcd.cluster.discovery.InventoryConsistencyCheck;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import dev.runbook.etcd.cluster.planning.LiveEtcdCluster;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks the member list: learners, members without a host, mixed versions, and differences from the inventory. */
record MembershipChecks(ClusterView cluster, ShellCommandBuilder commands) {
    /** The codes of the differences from the inventory that no other check reports. */
    private static final Set<String> INVENTORY_CODES = Set.of(
            "duplicate-machine",
            "member-not-in-group",
            "api-server-not-in-group",
            "hostname-mismatch",
            "peer-url-mismatch");

    List<Cause> findCauses() {
        var causes = new ArrayList<>(compareWithInventory());
        if (cluster.hasQuorum()) {
            listMembersOutsideInventory().stream()
                    .map(this::describeMemberWithoutHost)
                    .filter(cause -> cause.kind() != CauseKind.MEMBER_WITHOUT_HOST || !hasReplacementHost())
                    .forEach(causes::add);
            cluster.reachableHosts().stream()
                    .filter(MemberDiagnostics::isLearner)
                    .forEach(host -> checkLearner(host).ifPresent(causes::add));
            checkMixedVersions().ifPresent(causes::add);
        }
        return causes;
    }

    /**
     * Returns whether exactly one member is lost and a host without data can replace it. {@link MemberStateChecks}
     * reports that case.
     */
    private boolean hasReplacementHost() {
        return listLostMembers().size() == 1
                && cluster.etcdHostsWithData(ClusterView.MemberDataState.MISSING).stream()
                        .anyMatch(host -> cluster.findEntry(host).isEmpty());
    }

    private List<Cause> compareWithInventory() {
        boolean seesAllApiServers = cluster.failedHosts().isEmpty()
                && cluster.facts().hostsInGroup("kube_control_plane").stream()
                        .allMatch(name ->
                                ApiServerFacts.of(cluster.facts().of(name)).isPresent());
        var membership = cluster.status()
                .map(status -> new ClusterMembership(
                        "the member list",
                        Optional.of(status.clusterId()),
                        status.members(),
                        status.apiServers(),
                        List.of()));
        return membership.stream()
                .map(list -> new InventoryConsistencyCheck(list, cluster.facts(), Set.copyOf(cluster.failedHosts())))
                .flatMap(check -> check.findProblems().stream())
                .filter(problem -> INVENTORY_CODES.contains(problem.code())
                        || (problem.code().equals("api-server-not-in-inventory")
                                && seesAllApiServers
                                && cluster.hasQuorum()))
                .map(problem -> Cause.fromProblem(CauseKind.INVENTORY_MISMATCH, problem.asWarning()))
                .toList();
    }

    /** Returns the members that cannot be on any host of the inventory. */
    private List<ClusterMember> listMembersOutsideInventory() {
        // A host whose data is unknown may have any member that has started.
        boolean knowsAllHosts =
                cluster.etcdHostsWithData(ClusterView.MemberDataState.UNKNOWN).isEmpty();
        return cluster.listMembersOutsideInventory().stream()
                .filter(entry -> knowsAllHosts || entry.isUnstarted())
                .toList();
    }

    /** Returns the members that have no host in the inventory and do not respond to their peers. */
    List<ClusterMember> listLostMembers() {
        return listMembersOutsideInventory().stream()
                .filter(entry -> !cluster.respondsToPeers(entry))
                .toList();
    }

    private Cause describeMemberWithoutHost(ClusterMember entry) {
        var name = "the member " + LiveEtcdCluster.formatMemberName(entry);
        var evidence =
                List.of("The member list contains " + entry.id() + " at " + String.join(", ", entry.peerUrls()) + ".");
        if (cluster.respondsToPeers(entry)) {
            var summary = name + " is running on a host that is not in the inventory";
            var step = NextStep.createManualStep("Add the member's host to the etcd group of the inventory.");
            return Cause.inCluster(CauseKind.INVENTORY_MISMATCH, summary, evidence, step)
                    .asWarning();
        }
        var state = entry.isUnstarted()
                ? " was added, but has never started"
                : " does not respond, and has no host in the inventory";
        var advice = entry.isUnstarted()
                ? "Unless the member is being added right now, remove it."
                : "If the member's host is gone for good, remove the member.";
        var step = NextStep.createHarmlessStep(advice, commands.formatApply("remove-member", "member=" + entry.id()));
        return Cause.inCluster(CauseKind.MEMBER_WITHOUT_HOST, name + state, evidence, step);
    }

    private Optional<Cause> checkLearner(HostFacts host) {
        var leader = cluster.healthyHosts().stream().filter(HostFacts::isLeader).findFirst();
        return cluster.findEntry(host)
                .filter(entry -> entry.learner() && leader.isPresent())
                .map(entry -> Cause.onHost(
                        CauseKind.UNPROMOTED_LEARNER,
                        host,
                        "the member is a learner, so it has no vote and serves no API server",
                        List.of("The member list marks " + entry.id() + " as a learner."),
                        NextStep.createHarmlessStep(
                                "Promote the member. etcd refuses to do so until the learner has caught up.",
                                commands.formatEtcdctl(leader.orElseThrow(), "member", "promote", entry.id()))));
    }

    private static Optional<EtcdVersion> findRunningVersion(HostFacts host) {
        return host.memberStatus().flatMap(status -> EtcdVersion.find(status.version()));
    }

    private Optional<Cause> checkMixedVersions() {
        var newest = cluster.healthyHosts().stream()
                .flatMap(host -> findRunningVersion(host).stream())
                .reduce((one, other) -> one.isBefore(other) ? other : one);
        var older = cluster.healthyHosts().stream()
                .filter(host -> findRunningVersion(host)
                        .filter(version -> !version.hasSameMinorVersion(newest.orElseThrow()))
                        .isPresent())
                .toList();
        if (older.isEmpty()) {
            return Optional.empty();
        }
        var summary = "the member runs an older minor version than etcd " + newest.orElseThrow();
        var evidence = List.of(
                "The member runs etcd " + findRunningVersion(older.getFirst()).orElseThrow() + ".");
        var step = buildUpgradeStep(newest.orElseThrow());
        var cause = Cause.onHosts(CauseKind.MEMBER_VERSION, ClusterView.toNames(older), summary, evidence, step);
        return Optional.of(cause.asWarning());
    }

    /** Builds the upgrade to a version that a member already runs. That member provides the image or the binaries. */
    NextStep buildUpgradeStep(EtcdVersion version) {
        var source = cluster.reachableHosts().stream()
                .filter(host -> findRunningVersion(host).equals(Optional.of(version)))
                .findFirst()
                .orElseThrow();
        var image = source.member().flatMap(MemberFacts::image);
        if (image.isPresent()) {
            return NextStep.createHarmlessStep(
                    "Upgrade the member.",
                    commands.formatApply("upgrade-etcd", "version=" + version, "image=" + image.get()));
        }
        var directory = "etcd-" + version;
        var server = EtcdServerBinary.findUnitBinaryPath(source).orElse("/usr/bin/etcd");
        var sequence = new ArrayList<>(List.of("mkdir -p " + directory));
        sequence.add(commands.formatAsLoginUser(source.host(), "cat", server) + " >" + directory + "/etcd");
        for (var tool : List.of("etcdctl", "etcdutl")) {
            Optional.ofNullable(source.tools().get(tool))
                    .ifPresent(found -> sequence.add(commands.formatAsLoginUser(source.host(), "cat", found.path())
                            + " >" + directory + "/" + tool));
        }
        sequence.add(commands.formatApply("upgrade-etcd", "version=" + version, "binaries=" + directory));
        return new NextStep(
                "Upgrade the member with the binaries from " + source.host() + ".", sequence, NextStep.NO_COST);
    }
}
