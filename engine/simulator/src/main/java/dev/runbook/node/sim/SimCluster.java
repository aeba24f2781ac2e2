package dev.runbook.node.sim;

import dev.runbook.etcd.config.start.EtcdRelease;
import dev.runbook.facts.LiveMember;
import dev.runbook.node.MemberReader;
import dev.runbook.node.sim.member.ClusterVersions;
import dev.runbook.node.sim.member.Leadership;
import dev.runbook.node.sim.member.MemberLists;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the simulated nodes have in common, and the one monitor of them all: which member runs where, in which order
 * members and API servers came and went, and what must never be.
 */
public final class SimCluster {
    /** In place of the ID of a member that runs and does not answer. */
    static final String SILENT = "silent";

    private final String oldCluster;
    private final int size;
    private final Map<String, RunningMember> members = new TreeMap<>();
    private final Set<String> apiServers = new TreeSet<>();
    private boolean hasApiServers;
    private final Set<String> unstoppable = new TreeSet<>();
    private final Set<String> recorded = new TreeSet<>();
    private final List<String> sequence = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final Map<String, SimStore> stores = new TreeMap<>();
    private final Map<String, String> addresses = new TreeMap<>();
    private final Map<String, LiveMember.Silent> silences = new TreeMap<>();
    private final int hosts;
    private long progress;
    private final Set<String> hanging = new TreeSet<>();
    private final Leadership leadership = new Leadership();
    private final MemberLists lists = new MemberLists();
    private final ClusterVersions versions = new ClusterVersions();
    /** Hosts whose API server runs on while their member restarts. */
    private final Set<String> restarting = new TreeSet<>();

    private final SimTime time;
    private final SimSnapshots snapshots;
    private final SimScratch scratch = new SimScratch();
    private final SimKubeadmConfig kubeadmConfig = new SimKubeadmConfig();
    private final SimAvailability availability = new SimAvailability(this);

    SimCluster(String oldCluster, int size, int hosts, SimTime time, SimSnapshots snapshots) {
        this.time = time;
        this.snapshots = snapshots;
        this.oldCluster = oldCluster;
        this.size = size;
        this.hosts = hosts;
    }

    /** How many members on other hosts run at an instant and do not serve their peers yet. */
    long starting(String host, Duration now) {
        return members.keySet().stream()
                .filter(other -> !other.equals(host))
                .filter(other -> time.settled(other + "/" + SimServices.PEERS).compareTo(now) > 0)
                .count();
    }

    public Map<String, RunningMember> members() {
        return Map.copyOf(members);
    }

    /** Why a host's member gave no answer when facts of it were taken. */
    void silent(String host, LiveMember.Silent why) {
        silences.put(host, why);
    }

    Optional<LiveMember.Silent> silence(String host) {
        return Optional.ofNullable(silences.get(host));
    }

    /** The one clock of all nodes. */
    public SimTime time() {
        return time;
    }

    public SimKubeadmConfig kubeadmConfig() {
        return kubeadmConfig;
    }

    public SimAvailability availability() {
        return availability;
    }

    /** Returns whether the members on these hosts form the quorum of a cluster. */
    boolean isQuorum(List<String> hosts) {
        return hosts.stream()
                .map(members::get)
                .filter(member -> running(member.clusterId()).contains(member.memberId()))
                .collect(Collectors.groupingBy(RunningMember::clusterId, Collectors.counting()))
                .entrySet()
                .stream()
                .anyMatch(count -> 2 * count.getValue() > votersOf(count.getKey()));
    }

    boolean hasMembers() {
        return size > 0;
    }

    /** Returns whether an API server has ever run. */
    boolean hasApiServers() {
        return hasApiServers;
    }

    Set<String> apiServers() {
        return Set.copyOf(apiServers);
    }

    SimScratch scratch() {
        return scratch;
    }

    SimSnapshots snapshots() {
        return snapshots;
    }

    /** Lets a host be found under a name or an address. */
    void address(String address, String host) {
        addresses.put(address, host);
    }

    Optional<String> hostAt(String address) {
        return Optional.ofNullable(addresses.get(address));
    }

    /** The data of some member, running or not. */
    Optional<SimStore> anyStore() {
        return stores.values().stream().findFirst();
    }

    void keep(String who, SimStore store) {
        stores.put(who, store);
    }

    /** What a running member has; one that started on an empty folder has nothing. */
    SimStore store(RunningMember member) {
        return stores.computeIfAbsent(
                member.id(),
                _ -> new SimStore("3.5.0", List.of(), List.of(), new SimStore.Origin.Nothing(1), List.of()));
    }

    /** Replaces the alarms of the running members, each written as {@code NOSPACE 8e9e05c52164694d}. */
    public void setAlarms(List<String> alarms) {
        synchronized (this) {
            members.values().forEach(member -> keep(member.id(), store(member).withAlarms(alarms)));
        }
    }

    /** Writes a key through the members that run, as a client would; false when they have no quorum. */
    public boolean put(String key, String value) {
        synchronized (this) {
            var ready = members.values().stream()
                    .filter(member -> hasQuorum(member.clusterId()))
                    .toList();
            ready.forEach(member -> keep(member.id(), store(member).put(key, value)));
            return !ready.isEmpty();
        }
    }

    public MemberLists lists() {
        return lists;
    }

    /** The member list of a cluster, as the member knows it that has this store. */
    List<MemberReader.Member> membersOf(String clusterId, SimStore store) {
        return lists.of(clusterId).orElse(store.members());
    }

    /** Members that were removed from the list while they run end. */
    void endRemovedMembers() {
        members.values().removeIf(member -> lists.isRemoved(member.clusterId(), member.memberId()));
    }

    /** Without a quorum there is no leader. */
    Optional<String> leader(String clusterId) {
        return hasQuorum(clusterId) ? leadership.of(clusterId, running(clusterId)) : Optional.empty();
    }

    private List<String> running(String clusterId) {
        return members.entrySet().stream()
                .filter(entry -> entry.getValue().clusterId().equals(clusterId) && !isHanging(entry.getKey()))
                .map(entry -> entry.getValue().memberId())
                .filter(id -> lists.voters(clusterId)
                        .filter(voters -> !voters.contains(id))
                        .isEmpty())
                .toList();
    }

    /** A member leads from now on, while it runs. */
    void leads(String clusterId, String memberId) {
        leadership.leads(clusterId, memberId);
    }

    /** Every start and stop, in order, as {@code cp1 starts a1@c1}. */
    public List<String> sequence() {
        return List.copyOf(sequence);
    }

    /** What happened although it must not. */
    public List<String> violations() {
        return List.copyOf(violations);
    }

    void violation(String what) {
        violations.add(what);
    }

    /** A node has done an action; who waits for it looks again. */
    void progressed() {
        progress++;
        notifyAll();
    }

    long progress() {
        return progress;
    }

    ClusterVersions versions() {
        return versions;
    }

    void memberStarts(String host, RunningMember member, Optional<EtcdRelease> release) {
        restarting.remove(host);
        sequence.add(host + " starts " + member.id());
        members.forEach((other, running) -> {
            // What cannot be stopped, on a host that is gone or that refuses, has no leader alone and answers nothing.
            boolean harmless = unstoppable.contains(other) && !hasQuorum(running.clusterId());
            if (!running.clusterId().equals(member.clusterId()) && !harmless) {
                violation(host + " starts a member of " + member.clusterId() + " while " + other + " runs one of "
                        + running.clusterId());
            }
        });
        if (!member.clusterId().equals(oldCluster) && !apiServers.isEmpty()) {
            violation(host + " starts a new member while API servers run on " + apiServers);
        }
        members.put(host, member);
        versions.starts(host, release);
        release.filter(known -> known.patch() >= 0)
                .ifPresent(known -> keep(member.id(), store(member).runBy(known.toString())));
        hanging.remove(host);
        leadership.starts(host);
        if (running(member.clusterId()).size() >= votersOf(member.clusterId())) {
            versions.complete(member.clusterId(), members.keySet());
        }
    }

    /** The member that runs on a host does nothing any more, until it is stopped. */
    void hangs(String host) {
        if (members.containsKey(host)) {
            hanging.add(host);
        }
    }

    boolean isHanging(String host) {
        return hanging.contains(host);
    }

    /** Another member of the running cluster leads from now on, as after an election. */
    void leaderChanges() {
        members.values().stream()
                .map(RunningMember::clusterId)
                .distinct()
                .toList()
                .forEach(clusterId -> {
                    var ids = running(clusterId).stream().sorted().toList();
                    leader(clusterId).ifPresent(now -> leads(clusterId, ids.get((ids.indexOf(now) + 1) % ids.size())));
                });
    }

    /**
     * A member is told to stop.
     *
     * @param from in virtual time
     * @param grace how long one that hangs lives
     * @return how long it takes
     */
    Duration memberStops(String host, Duration from, Duration grace) {
        var stopping = members.get(host);
        if (stopping == null) {
            return Duration.ZERO;
        }
        sequence.add(host + " stops its member");
        // As long as the others have a quorum, only the API server beside the member loses it; one that joined had
        // none.
        boolean joined = lists.added().contains(stopping.memberId());
        var left = running(stopping.clusterId()).stream()
                .filter(id -> !id.equals(stopping.memberId()))
                .count();
        boolean quorumStays = 2 * left > votersOf(stopping.clusterId());
        var asking = apiServers.stream()
                .filter(server -> (server.equals(host) && !joined) || !quorumStays)
                .filter(server ->
                        asks(server).anyMatch(member -> member.clusterId().equals(stopping.clusterId())))
                .toList();
        if (quorumStays && asking.equals(List.of(host))) {
            // For as long as a restart: the API servers beside the others serve.
            restarting.add(host);
        } else if (!asking.isEmpty() && votersOf(stopping.clusterId()) > 2) {
            // A smaller cluster cannot restart a member in any other way. SimAvailability records its downtime.
            violation(host + " stops its member while API servers run on " + asking);
        }
        availability.stop(host, "member", from, () -> members.remove(host));
        if (hanging.remove(host)) {
            return grace;
        }
        var running = new TreeMap<String, String>();
        members.forEach((other, member) -> running.put(other, member.id()));
        var stop = leadership.stops(host, stopping.id(), from, running, size);
        stop.prolonged().forEach((other, end) -> {
            time.settles(other + "/" + SimServices.STOPPED, end);
            time.settles(other + "/etcd", end);
            time.reaches(end);
        });
        return stop.takes();
    }

    void apiServerStarts(String host) {
        sequence.add(host + " starts its API server");
        apiServers.add(host);
        hasApiServers = true;
        if (!committed() && asks(host).anyMatch(member -> !member.clusterId().equals(oldCluster))) {
            violation(host + " starts its API server on restored data before the commit");
        }
        if (asks(host).anyMatch(member -> !member.sound())) {
            violation(host + " starts its API server on damaged data that was not proven");
        }
    }

    /** Members that an API server asks: the one beside it, or where there is none, all that can answer. */
    private Stream<RunningMember> asks(String host) {
        var own = members.get(host);
        return own == null ? members.values().stream().filter(member -> hasQuorum(member.clusterId())) : Stream.of(own);
    }

    /** Whether what runs on a host can be stopped: not while it is gone or refuses to take something back. */
    void stoppable(String host, boolean can) {
        if (can) {
            unstoppable.remove(host);
        } else {
            unstoppable.add(host);
        }
    }

    void apiServerStops(String host, Duration now) {
        if (apiServers.contains(host)) {
            availability.stop(host, "API server", now, () -> apiServers.remove(host));
            sequence.add(host + " stops its API server");
        }
        if (restarting.remove(host)) {
            violation(host + " stopped its member before its API server");
        }
    }

    void records(String host, String line) {
        if (line.equals("commit")) {
            recorded.add(host);
        }
    }

    public boolean committed() {
        return recorded.size() == hosts;
    }

    /** Whether enough members of this one's cluster run for a leader. */
    public boolean hasQuorum(String clusterId) {
        return 2 * running(clusterId).size() > votersOf(clusterId);
    }

    private int votersOf(String clusterId) {
        return lists.voters(clusterId).map(List::size).orElse(size);
    }

    /** Whether any API server answers; where the cluster has none, its kubelets ask none. */
    boolean apiServerAnswers() {
        return !hasApiServers || apiServers.stream().anyMatch(this::serves);
    }

    /** Whether etcd answers the API server of this host. */
    boolean serves(String host) {
        // A run on the hosts of the API servers alone knows nothing about an external etcd.
        return !hasMembers() || asks(host).anyMatch(member -> hasQuorum(member.clusterId()));
    }
}
