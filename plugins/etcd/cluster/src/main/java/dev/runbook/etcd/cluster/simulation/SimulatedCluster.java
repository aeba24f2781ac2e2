package dev.runbook.etcd.cluster.simulation;

import dev.runbook.engine.runtime.simulator.SimulatedClock;
import dev.runbook.engine.runtime.simulator.SimulatedNodeSet;
import dev.runbook.engine.runtime.simulator.Simulation;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tracks where etcd members and API servers run, and records a violation if they start or stop in an unsafe order. */
public final class SimulatedCluster {
    /** The placeholder ID of a member that is running but unreachable. */
    static final String UNREACHABLE_MEMBER_ID = "silent";

    /** The etcd key prefix under which API servers register their leases. */
    static final String API_SERVER_LEASES = "/registry/masterleases/";

    private final String oldCluster;
    private final int size;
    private final Map<String, SimulatedEtcdMember> members = new TreeMap<>();
    private final Set<String> apiServers = new TreeSet<>();
    private boolean hasApiServers;
    private final Map<String, SimulatedEtcdStore> stores = new TreeMap<>();
    private final Map<String, String> addresses = new TreeMap<>();
    private final Map<String, MemberStatusResult.UnreachableMemberStatus> unreachableReasons = new TreeMap<>();
    private final Set<String> hanging = new TreeSet<>();
    private final SimulatedLeaderTracker leadership = new SimulatedLeaderTracker();
    final SimulatedMembership memberLists = new SimulatedMembership();
    final SimulatedClusterVersions versions = new SimulatedClusterVersions();
    /** The hosts whose API server keeps running while the local etcd member restarts. */
    private final Set<String> restarting = new TreeSet<>();

    final Simulation simulation;
    private final SimulatedClock time;
    final SimulatedSnapshotCache snapshots;
    final TemporaryClusterSimulator temporaryClusters = new TemporaryClusterSimulator();
    private final SimulatedKubeadmConfig kubeadmConfig = new SimulatedKubeadmConfig();
    private final SimulatedAvailabilityTracker availability = new SimulatedAvailabilityTracker(this);

    SimulatedCluster(Simulation simulation, String oldCluster, int size) {
        this.simulation = simulation;
        this.time = simulation.virtualClock();
        this.snapshots = SimulatedSnapshotCache.of(simulation.context());
        this.oldCluster = oldCluster;
        this.size = size;
    }

    /** Returns the cluster that runs on the given hosts. */
    public static SimulatedCluster of(SimulatedNodeSet nodes) {
        return nodes.model(ClusterModel.class).cluster();
    }

    /** Writes a snapshot of an arbitrary member's data, even if it is stopped. Returns false if there is no data. */
    public boolean writeSnapshot(Path target) throws IOException {
        var store = findAnyMemberStore();
        if (store.isEmpty()) {
            return false;
        }
        try {
            SimulatedSnapshotWriter.write(target, store.get());
            return true;
        } catch (MemberUnreachableException unknownData) {
            return false;
        }
    }

    /** Counts the members on other hosts that are running at the given time but do not serve their peers yet. */
    long countStartingMembers(String host, Duration now) {
        return members.keySet().stream()
                .filter(other -> !other.equals(host))
                .filter(other -> time.getEventTime(other + "/" + ControlPlaneServices.PEERS)
                                .compareTo(now)
                        > 0)
                .count();
    }

    public Map<String, SimulatedEtcdMember> members() {
        return Map.copyOf(members);
    }

    /** Records why a host's member was unreachable during fact gathering. */
    void markUnreachable(String host, MemberStatusResult.UnreachableMemberStatus reason) {
        unreachableReasons.put(host, reason);
    }

    Optional<MemberStatusResult.UnreachableMemberStatus> unreachableReason(String host) {
        return Optional.ofNullable(unreachableReasons.get(host));
    }

    public SimulatedClock virtualClock() {
        return time;
    }

    /**
     * Returns the virtual time of an event on a host.
     *
     * @param event an event of {@link ControlPlaneServices}, or the name of a container for its last start or stop
     */
    public Duration getEventTime(String host, String event) {
        return time.getEventTime(host + "/" + event);
    }

    /** Returns the virtual time at which all running members have finished starting. */
    public Duration getLastMemberStartTime() {
        return members.keySet().stream()
                .map(host -> getEventTime(host, ControlPlaneServices.MEMBER))
                .max(Duration::compareTo)
                .orElse(Duration.ZERO);
    }

    public SimulatedMembership memberLists() {
        return memberLists;
    }

    public SimulatedClusterVersions versions() {
        return versions;
    }

    public SimulatedSnapshotCache snapshots() {
        return snapshots;
    }

    public TemporaryClusterSimulator temporaryClusters() {
        return temporaryClusters;
    }

    public SimulatedKubeadmConfig kubeadmConfig() {
        return kubeadmConfig;
    }

    public SimulatedAvailabilityTracker availabilityTracker() {
        return availability;
    }

    /** Returns whether the etcd members on the given hosts form a quorum. */
    boolean formsQuorum(List<String> hosts) {
        return hosts.stream()
                .map(members::get)
                .filter(member -> findRunningVoterIds(member.clusterId()).contains(member.memberId()))
                .collect(Collectors.groupingBy(SimulatedEtcdMember::clusterId, Collectors.counting()))
                .entrySet()
                .stream()
                .anyMatch(count -> 2 * count.getValue() > countVoters(count.getKey()));
    }

    boolean hasMembers() {
        return size > 0;
    }

    /** Returns whether an API server has ever run in the simulated cluster. */
    boolean hasApiServers() {
        return hasApiServers;
    }

    public Set<String> apiServers() {
        return Set.copyOf(apiServers);
    }

    /** Registers a host name or address at which a host can be reached. */
    void registerAddress(String address, String host) {
        addresses.put(address, host);
    }

    public Optional<String> findHostByAddress(String address) {
        return Optional.ofNullable(addresses.get(address));
    }

    /** Returns the key-value store of an arbitrary etcd member, whether or not that member is running. */
    private Optional<SimulatedEtcdStore> findAnyMemberStore() {
        return stores.values().stream().findFirst();
    }

    public void putStore(String memberKey, SimulatedEtcdStore store) {
        stores.put(memberKey, store);
    }

    /** Returns whether a client has written to a member's data since that data was created or restored. */
    public boolean hasTakenWrites(SimulatedEtcdMember member) {
        return !getOrCreateStore(member).writes().isEmpty();
    }

    /** Returns the store of a running member. A member that started on an empty directory has an empty store. */
    SimulatedEtcdStore getOrCreateStore(SimulatedEtcdMember member) {
        return stores.computeIfAbsent(member.id(), _ -> SimulatedEtcdStore.createEmpty("3.5.0", List.of(), 1));
    }

    /** Replaces the alarms of the running etcd members. Each alarm has the form {@code NOSPACE 8e9e05c52164694d}. */
    public void setAlarms(List<String> alarms) {
        synchronized (simulation) {
            members.values()
                    .forEach(member ->
                            putStore(member.id(), getOrCreateStore(member).withAlarms(alarms)));
        }
    }

    /** Writes a key through the running members, as a client would. Returns false if the members have no quorum. */
    public boolean putKey(String key, String value) {
        synchronized (simulation) {
            var ready = members.values().stream()
                    .filter(member -> hasQuorum(member.clusterId()))
                    .toList();
            ready.forEach(
                    member -> putStore(member.id(), getOrCreateStore(member).put(key, value)));
            return !ready.isEmpty();
        }
    }

    /** Returns the IDs of the members that a run has added and that are still in a member list. */
    public List<String> listAddedMemberIds() {
        return memberLists.listAddedMemberIds();
    }

    /** Returns the IDs of the original members that a run has removed. */
    public Set<String> listRemovedMemberIds() {
        return memberLists.listRemovedMemberIds();
    }

    /**
     * Returns the current member list of an etcd cluster. If the membership has never changed, returns the list that is
     * stored in the given member's data.
     */
    List<EtcdMemberClient.MemberListEntry> findMembers(String clusterId, SimulatedEtcdStore store) {
        return memberLists.findMembers(clusterId).orElse(store.members());
    }

    /** Returns the state on which {@link #memberLists} applies a change. The cluster must have a running member. */
    public SimulatedMembership.ClusterState beginMembershipChange(String clusterId) {
        var running = members().values().stream()
                .filter(member -> member.clusterId().equals(clusterId))
                .collect(Collectors.toMap(SimulatedEtcdMember::memberId, this::getOrCreateStore));
        var known = findMembers(clusterId, running.values().iterator().next());
        return new SimulatedMembership.ClusterState(
                clusterId, memberLists.getOrCreateList(clusterId, known), running.keySet(), time.instant());
    }

    /** Stops the running members that have been removed from the member list. */
    public void stopRemovedMembers() {
        members.values().removeIf(member -> memberLists.isRemoved(member.clusterId(), member.memberId()));
    }

    /** Returns the ID of the leader, or empty if the cluster has no quorum. */
    Optional<String> findLeader(String clusterId) {
        return hasQuorum(clusterId)
                ? leadership.findLeader(clusterId, findRunningVoterIds(clusterId))
                : Optional.empty();
    }

    private List<String> findRunningVoterIds(String clusterId) {
        return members.entrySet().stream()
                .filter(entry ->
                        entry.getValue().clusterId().equals(clusterId) && !isMemberUnresponsive(entry.getKey()))
                .map(entry -> entry.getValue().memberId())
                .filter(id -> memberLists
                        .findVoterIds(clusterId)
                        .filter(voters -> !voters.contains(id))
                        .isEmpty())
                .toList();
    }

    /** Makes a member the leader for as long as that member is running. */
    public void setLeader(String clusterId, String memberId) {
        leadership.setLeader(clusterId, memberId);
    }

    void startMember(String host, SimulatedEtcdMember member, Optional<EtcdVersion> version) {
        restarting.remove(host);
        simulation.recordEvent(host + " starts " + member.id());
        members.forEach((other, running) -> {
            // A member of the old etcd cluster cannot be stopped if its host is down or rejects the request. Such a
            // member is harmless as long as it has no quorum, because it cannot serve requests.
            boolean harmless = !simulation.canStopServices(other) && !hasQuorum(running.clusterId());
            if (!running.clusterId().equals(member.clusterId()) && !harmless) {
                simulation.recordViolation(host + " starts a member of cluster " + member.clusterId() + " while "
                        + other + " runs a member of cluster " + running.clusterId());
            }
        });
        if (!member.clusterId().equals(oldCluster) && !apiServers.isEmpty()) {
            simulation.recordViolation(
                    host + " starts a member of the new cluster while API servers are running on " + apiServers);
        }
        members.put(host, member);
        versions.recordStart(host, version);
        version.filter(known -> known.patch() >= 0)
                .ifPresent(
                        known -> putStore(member.id(), getOrCreateStore(member).withVersion(known.toString())));
        hanging.remove(host);
        leadership.recordStart(host);
        if (findRunningVoterIds(member.clusterId()).size() >= countVoters(member.clusterId())) {
            versions.updateClusterVersion(member.clusterId(), members.keySet());
        }
    }

    /** Makes the member on a host unresponsive until the member is stopped. */
    void makeMemberUnresponsive(String host) {
        if (members.containsKey(host)) {
            hanging.add(host);
        }
    }

    public boolean isMemberUnresponsive(String host) {
        return hanging.contains(host);
    }

    /** Moves leadership to another running member, as an election would. */
    void changeLeader() {
        for (var clusterId :
                members.values().stream().map(SimulatedEtcdMember::clusterId).collect(Collectors.toSet())) {
            var ids = findRunningVoterIds(clusterId).stream().sorted().toList();
            findLeader(clusterId).ifPresent(now -> setLeader(clusterId, ids.get((ids.indexOf(now) + 1) % ids.size())));
        }
    }

    /**
     * Stops a host's member at the virtual time {@code from}, and returns how long the stop takes. A hung member is
     * killed after {@code grace}.
     */
    Duration stopMember(String host, Duration from, Duration grace) {
        var stopping = members.get(host);
        if (stopping == null) {
            return Duration.ZERO;
        }
        simulation.recordEvent(host + " stops its member");
        // If the other etcd members still have quorum, stopping this member affects only the API server on the same
        // host. Stopping a newly joined member affects no API server.
        boolean joined = memberLists.listAddedMemberIds().contains(stopping.memberId());
        var left = findRunningVoterIds(stopping.clusterId()).stream()
                .filter(id -> !id.equals(stopping.memberId()))
                .count();
        boolean quorumStays = 2 * left > countVoters(stopping.clusterId());
        var affectedApiServers = apiServers.stream()
                .filter(server -> (server.equals(host) && !joined) || !quorumStays)
                .filter(server -> findMembersUsedBy(server)
                        .anyMatch(member -> member.clusterId().equals(stopping.clusterId())))
                .toList();
        if (quorumStays && affectedApiServers.equals(List.of(host))) {
            // A rolling restart may stop an etcd member while the API server on its host is running, because the other
            // API servers keep serving requests.
            restarting.add(host);
        } else if (!affectedApiServers.isEmpty() && countVoters(stopping.clusterId()) > 2) {
            // In a cluster with fewer than three voting members, a restart always causes downtime.
            // SimulatedAvailabilityTracker records that case instead.
            simulation.recordViolation(
                    host + " stops its member while API servers are running on " + affectedApiServers);
        }
        availability.stop(host, "member", from, () -> members.remove(host));
        if (hanging.remove(host)) {
            return grace;
        }
        var running = new TreeMap<String, String>();
        members.forEach((other, member) -> running.put(other, member.id()));
        var stop = leadership.recordStop(host, stopping.id(), from, running, size);
        stop.delayedStops().forEach((other, end) -> {
            time.setEventTime(other + "/" + ControlPlaneServices.STOPPED, end);
            time.setEventTime(other + "/etcd", end);
            time.advanceTo(end);
        });
        return stop.duration();
    }

    void startApiServer(String host) {
        simulation.recordEvent(host + " starts its API server");
        apiServers.add(host);
        hasApiServers = true;
        if (!simulation.isRunCommittedOnAllHosts()
                && findMembersUsedBy(host)
                        .anyMatch(member -> !member.clusterId().equals(oldCluster))) {
            simulation.recordViolation(
                    host + " starts its API server on restored data before the commit step has completed");
        }
        if (findMembersUsedBy(host).anyMatch(member -> !member.intact())) {
            simulation.recordViolation(
                    host + " starts its API server on corrupted etcd data that no step has verified");
        }
    }

    /**
     * Returns the etcd members that a host's API server uses. This is the member on the same host if there is one, and
     * otherwise every member whose cluster has quorum.
     */
    private Stream<SimulatedEtcdMember> findMembersUsedBy(String host) {
        var own = members.get(host);
        return own == null ? members.values().stream().filter(member -> hasQuorum(member.clusterId())) : Stream.of(own);
    }

    void stopApiServer(String host, Duration now) {
        if (apiServers.contains(host)) {
            availability.stop(host, "API server", now, () -> apiServers.remove(host));
            simulation.recordEvent(host + " stops its API server");
        }
        if (restarting.remove(host)) {
            simulation.recordViolation(host + " stopped its member before its API server");
        }
    }

    /** Returns whether enough members of the cluster are running to elect a leader. */
    public boolean hasQuorum(String clusterId) {
        return 2 * findRunningVoterIds(clusterId).size() > countVoters(clusterId);
    }

    private int countVoters(String clusterId) {
        return memberLists.findVoterIds(clusterId).map(List::size).orElse(size);
    }

    /** Returns whether any API server is serving. Also returns true if the cluster has no API servers at all. */
    public boolean isApiAvailable() {
        return !hasApiServers || apiServers.stream().anyMatch(this::isEtcdAvailableTo);
    }

    /** Returns whether etcd is available to the API server on the given host. */
    public boolean isEtcdAvailableTo(String host) {
        // Assume that an external etcd is available if the run covers only the API server hosts.
        return !hasMembers() || findMembersUsedBy(host).anyMatch(member -> hasQuorum(member.clusterId()));
    }
}
