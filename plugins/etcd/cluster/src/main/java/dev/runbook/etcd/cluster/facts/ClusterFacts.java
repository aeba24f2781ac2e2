package dev.runbook.etcd.cluster.facts;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.facts.LoginFacts;
import dev.runbook.api.facts.PathFacts;
import dev.runbook.api.facts.PluginFacts;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import dev.runbook.etcd.cluster.lineage.ClusterSide;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.cluster.lineage.ObservedMember;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The facts about all hosts in a play, in inventory order.
 *
 * @param groups the host names by inventory group
 * @param unreachable the hosts that are declared to be down and therefore have no facts
 */
public record ClusterFacts(
        SequencedMap<String, HostFacts> hosts,
        Map<String, List<String>> groups,
        Set<String> unreachable,
        OnDemandFacts forSteps)
        implements PluginFacts {

    public ClusterFacts(SequencedMap<String, HostFacts> hosts, Map<String, List<String>> groups) {
        this(hosts, groups, Set.of(), OnDemandFacts.NONE);
    }

    public ClusterFacts {
        hosts = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(hosts));
        groups = Map.copyOf(groups);

        unreachable = Collections.unmodifiableSet(new LinkedHashSet<>(unreachable));
    }

    /** Returns the cluster facts of a run. If no step required them, the hosts have only their login facts. */
    public static ClusterFacts from(Facts facts) {
        var gathered = facts.find(ClusterFacts.class).orElseGet(() -> {
            var hosts = new LinkedHashMap<String, HostFacts>();
            facts.hosts()
                    .forEach((name, login) -> hosts.put(
                            name, HostFacts.fromLoginUserAndClockSkew(name, login.identity(), login.clockSkew())));
            return new ClusterFacts(hosts, facts.groups());
        });
        return new ClusterFacts(
                gathered.hosts,
                facts.groups(),
                facts.unreachable(),
                gathered.forSteps.withPaths(facts.paths()).withUnits(facts.units()));
    }

    /** Returns the general facts, which include these cluster facts unless they add nothing. */
    public Facts toFacts() {
        var logins = new LinkedHashMap<String, LoginFacts>();
        hosts.forEach((name, host) -> logins.put(name, new LoginFacts(name, host.identity(), host.clockSkew())));
        var general = new Facts(logins, groups, unreachable, forSteps.paths(), forSteps.units(), List.of(), List.of());
        return from(general).equals(this) ? general : general.with(this);
    }

    @Override
    public PredictedHostState addToInitialState(String host, PredictedHostState state) {
        return InitialHostStateFactory.addHostFacts(state, of(host));
    }

    @Override
    public List<PathFacts> listKnownPaths(String host) {
        return of(host).paths().orElse(List.of());
    }

    @Override
    public Map<String, SystemdUnitFacts> listKnownUnits(String host) {
        return of(host).units();
    }

    @Override
    public Optional<String> describeRiskOfSkippingHost() {
        return Optional.of("its member may still serve the old data");
    }

    /** Returns a copy of the cluster facts in which the given hosts are marked as unreachable. */
    public ClusterFacts withUnreachableHosts(Set<String> down) {
        var others = new LinkedHashMap<>(hosts);
        others.keySet().removeAll(down);
        return new ClusterFacts(others, groups, down, OnDemandFacts.NONE);
    }

    /** Returns whether an API server is running and can read from etcd, as far as the facts show. It need not be ready. */
    public boolean mayServeApi() {
        return hosts.values().stream().anyMatch(host -> host.isComponentRunning(ControlPlaneComponent.API_SERVER))
                && (members().isEmpty() || hasMemberWithLeader());
    }

    public ClusterFacts withHost(HostFacts host) {
        var all = new LinkedHashMap<>(hosts);
        all.put(host.host(), host);
        return new ClusterFacts(all, groups, unreachable, forSteps);
    }

    public ClusterFacts withOnDemandFacts(OnDemandFacts other) {
        return new ClusterFacts(hosts, groups, unreachable, other);
    }

    public List<String> findUnreachableInGroup(String group) {
        return groups.getOrDefault(group, List.of()).stream()
                .filter(unreachable::contains)
                .toList();
    }

    public HostFacts of(String host) {
        return Optional.ofNullable(hosts.get(host))
                .orElseThrow(() ->
                        new IllegalArgumentException("host " + host + " is not used by any step of this runbook"));
    }

    /** Returns the facts about a directory that a step refers to, if the directory exists. */
    public Optional<DirectoryFacts> findDirectory(String host, String path) {
        return forSteps.directories().stream()
                .filter(directory -> directory.reference().equals(host + ":" + path))
                .findFirst();
    }

    /** Returns the etcd members that are configured on the inventory hosts, in inventory order. */
    public List<MemberFacts> members() {
        return hosts.values().stream().flatMap(facts -> facts.member().stream()).toList();
    }

    /** Returns the largest quota of the members that have one, in bytes, or 0. */
    public long largestQuotaBytes() {
        return members().stream()
                .mapToLong(member -> member.findQuotaBytes().orElse(0))
                .max()
                .orElse(0);
    }

    public long largestDatabaseBytes() {
        return members().stream()
                .mapToLong(member -> member.data().databaseBytes())
                .max()
                .orElse(0);
    }

    /** Returns the started etcd members that are in the member list but not on any of the play's hosts. */
    public List<MemberStatusResult.ClusterMember> findMembersOnOtherHosts() {
        return findPeersWithoutKnownHost().filter(peer -> !peer.isUnstarted()).toList();
    }

    /**
     * Like {@link #findMembersOnOtherHosts}, but also works if no member responds. The step must have made an
     * {@link ClusterFactRequest.ExcludedMembersRequest}.
     */
    public List<MemberStatusResult.ClusterMember> listExcludedMembers() {
        return memberStatuses().findAny().isPresent() ? findMembersOnOtherHosts() : forSteps.storedPeers();
    }

    /** Counts the members that take no part in the run, because their hosts are unreachable or are not in the run. */
    public int countExcludedMembers() {
        return Math.max(
                listExcludedMembers().size(), findUnreachableInGroup("etcd").size());
    }

    /** Returns the etcd members that were added but never started, and that are not on any of the play's hosts. */
    public List<MemberStatusResult.ClusterMember> findUnstartedMembers() {
        return findPeersWithoutKnownHost()
                .filter(MemberStatusResult.ClusterMember::isUnstarted)
                .toList();
    }

    private Stream<MemberStatusResult.ClusterMember> findPeersWithoutKnownHost() {
        return memberStatuses()
                .map(MemberStatusResult.ReachableMemberStatus::members)
                .flatMap(listed -> listed.stream()
                        .filter(peer -> members().stream()
                                .noneMatch(member -> member.findInMemberList(listed)
                                        .filter(peer::equals)
                                        .isPresent())))
                .distinct();
    }

    /**
     * Returns which cluster is current. Stopped members count only if their data was read, as for a {@link
     * ClusterFactRequest.StoppedMembersRequest}. There is almost always exactly one side.
     */
    public CurrentCluster findCurrent() {
        return findCurrentWith(Map.of());
    }

    /** Like {@link #findCurrent}, but the given data, by host, stands in for that of members which have none. */
    public CurrentCluster findCurrentWith(Map<String, MemberDataOnDisk.RecoverableData> displaced) {
        var observed = new ArrayList<ObservedMember>();
        var records = new ArrayList<>(forSteps.historyOrNone().records());
        for (var host : hosts.values()) {
            observe(host, host.findOwnData().or(() -> Optional.ofNullable(displaced.get(host.host()))))
                    .ifPresent(observed::add);
            host.lineage().ifPresent(lineage -> records.addAll(lineage.records()));
        }
        return CurrentCluster.decide(observed, records, forSteps.historyOrNone().survivor());
    }

    private static Optional<ObservedMember> observe(HostFacts host, Optional<MemberDataOnDisk.RecoverableData> data) {
        var status = host.memberStatus();
        if (status.isEmpty() && data.isEmpty()) {
            return Optional.empty();
        }
        var peerUrls = PeerUrls.normalize(host.member().orElseThrow().peerUrls());
        var memberList = new ArrayList<ObservedMember.ListedMember>();
        for (var entry :
                status.map(MemberStatusResult.ReachableMemberStatus::members).orElse(List.of())) {
            memberList.add(new ObservedMember.ListedMember(entry.id(), PeerUrls.normalize(entry.peerUrls())));
        }
        boolean isContinued = data.flatMap(
                        own -> own.cluster().filter(running -> !running.mayLackWritesOf(own.fingerprint())))
                .isPresent();
        var lineage = host.lineage().orElse(MemberLineage.NONE);
        return Optional.of(new ObservedMember(
                host.host(),
                host.identity().hostname() + " " + peerUrls,
                status.isPresent()
                        ? status.get().clusterId()
                        : data.orElseThrow().clusterId(),
                status.isPresent()
                        ? status.get().memberId()
                        : data.orElseThrow().memberId(),
                peerUrls,
                status.flatMap(MemberStatusResult.ReachableMemberStatus::leaderId),
                memberList,
                status.isPresent()
                        ? status.get().revision()
                        : data.orElseThrow().fingerprint().highestRevision(),
                isContinued,
                lineage.startedEmpty(),
                lineage.created().map(time -> time.minus(host.clockSkew())),
                lineage.records()));
    }

    /** Returns a side other than the first that no record mentions, and that has members on hosts outside the inventory. */
    public Optional<ClusterSide> findUnrelatedSide() {
        var answer = findCurrent();
        if (!answer.isUnknown() && answer.isRecorded()) {
            return Optional.empty();
        }
        var knownUrls = new ArrayList<String>();
        members().forEach(member -> knownUrls.addAll(PeerUrls.normalize(member.peerUrls())));
        long unexamined = hostsInGroup("etcd").stream()
                .filter(host -> !hosts.containsKey(host))
                .count();
        return answer.sides().stream()
                .skip(1)
                .filter(side -> side.listMissingMembers().stream()
                                .filter(entry -> Collections.disjoint(entry.peerUrls(), knownUrls))
                                .count()
                        > unexamined)
                .findFirst();
    }

    /** Returns the facts of the hosts whose member has a leader, on the first side that has such members. */
    public List<HostFacts> listServingHosts() {
        var serving = findCurrent().listServing();
        return serving.isEmpty()
                ? List.of()
                : hosts.values().stream()
                        .filter(host -> serving.getFirst().listServingHosts().contains(host.host()))
                        .toList();
    }

    /**
     * Returns the hosts whose members each run alone, if they are several machines and at least half of the etcd hosts.
     * IDs do not show that state, because every snapshot that is restored without member flags gets the same IDs.
     */
    public List<HostFacts> listSeparatedHosts() {
        var alone = new ArrayList<HostFacts>();
        for (var host : hosts.values()) {
            if (host.runsAlone() && alone.stream().noneMatch(host::isSameMachineAs)) {
                alone.add(host);
            }
        }
        return alone.size() > 1 && 2 * alone.size() >= hostsInGroup("etcd").size() ? alone : List.of();
    }

    /** Like {@link #findCurrent}, but the sides may also have members that are on none of the hosts. */
    public CurrentCluster findCurrentWithOtherMembers() {
        var known = findCurrent();
        var history = forSteps.historyOrNone();
        var members = new ArrayList<>(known.listMembers());
        members.addAll(history.otherMembers());
        return CurrentCluster.decide(members, known.lineage().records(), history.survivor());
    }

    /** Adds the records from backups or journals. They are read only if the cluster lacks a member. */
    public ClusterFacts withRecordsFrom(Supplier<List<Lineage>> source) {
        var known = findCurrent();
        var found = known.lacksMember() ? known.selectRecords(source.get()) : List.<ClusterRecord>of();
        if (found.isEmpty()) {
            return this;
        }
        var history = forSteps.historyOrNone();
        var all = new Lineage(history.records()).with(found);
        return withOnDemandFacts(forSteps.withHistory(history.withRecords(all.records())));
    }

    public Stream<MemberStatusResult.ReachableMemberStatus> memberStatuses() {
        return hosts.values().stream().flatMap(host -> host.memberStatus().stream());
    }

    /** Returns whether any member reports a leader. That member may belong to an obsolete cluster. */
    public boolean hasMemberWithLeader() {
        return memberStatuses().anyMatch(status -> status.leaderId().isPresent());
    }

    /** Returns the revision of the current cluster, or 0 if no member has a leader. */
    public long readServingRevision() {
        return listServingHosts().stream()
                .flatMap(host -> host.memberStatus().stream())
                .mapToLong(MemberStatusResult.ReachableMemberStatus::revision)
                .max()
                .orElse(0);
    }

    /** Returns the highest revision that any member of any side has shown to clients, or empty if no member is reachable. */
    public OptionalLong highestRevision() {
        return memberStatuses()
                .mapToLong(MemberStatusResult.ReachableMemberStatus::revision)
                .max();
    }

    /** Returns the hosts of an inventory group, or an empty list if the group does not exist. */
    public List<String> hostsInGroup(String group) {
        return groups.getOrDefault(group, List.of());
    }

    /** Returns whether the inventory lists a host for an API server, or an API server was found on another host. */
    public boolean hasApiServers() {
        return !hostsInGroup("kube_control_plane").isEmpty()
                || hosts.values().stream()
                        .anyMatch(host -> ApiServerFacts.of(host).isPresent());
    }

    public boolean hasAlarms() {
        return memberStatuses().anyMatch(status -> !status.alarms().isEmpty());
    }

    @Override
    public List<String> listCriticalUnits(String host) {
        if (!ControlPlaneService.isAnyConfiguredOn(of(host))) {
            return List.of();
        }
        return Stream.of(ControlPlaneService.values())
                .flatMap(service -> service.streamRequiredUnits(of(host)))
                .toList();
    }
}
