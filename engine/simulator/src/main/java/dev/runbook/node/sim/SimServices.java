package dev.runbook.node.sim;

import dev.runbook.model.ActionResult;
import dev.runbook.model.Attributes;
import dev.runbook.model.action.ServiceAction;
import dev.runbook.node.sim.member.SimDelays;
import dev.runbook.node.sim.start.ConfiguredMember;
import dev.runbook.node.sim.start.SimReleases;
import dev.runbook.node.sim.start.SimUnits;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * systemd and etcd of a simulated node; for its pods see {@link SimKubelet}. A drop-in counts from the reload of unit files
 * on.
 */
public final class SimServices {
    static final String KUBELET = "kubelet.service";
    static final String ETCD = "etcd.service";
    private static final String API_SERVER = "kube-apiserver.service";
    private static final List<String> RUNTIMES = List.of("containerd.service", "crio.service");
    static final String MANIFESTS = "/etc/kubernetes/manifests";
    /** What settles when a member has started. */
    static final String MEMBER = "member";
    /** What settles when a member serves its peers. */
    static final String PEERS = "peers";
    /** What settles when the API server serves requests with rights. */
    static final String SERVES = "serves";
    /** What settles when the API server answers /readyz. */
    static final String READY = "ready";
    /** What settles when a member that was told to stop has ended. */
    static final String STOPPED = "stopped";

    private static final SimDelays DELAYS = SimDelays.MEASURED;
    /** By manifest and host: thousands of scenarios start the same few pods. */
    private static final Map<List<String>, ConfiguredMember> PODS = new ConcurrentHashMap<>();

    private final String host;
    private final SimTree tree;
    private final SimCluster cluster;
    final TreeMap<String, Boolean> units = new TreeMap<>();
    final TreeSet<String> containers = new TreeSet<>();
    private final Map<String, String> manifests = new HashMap<>();
    private final SimUnits read;
    final SimReleases releases;

    private Duration now = Duration.ZERO;
    private final SimKubelet kubelet;
    private String etcdUnit = ETCD;
    private boolean booted;
    private boolean dead;
    private Optional<String> dataFolder = Optional.empty();
    private Optional<String> walFolder = Optional.empty();

    SimServices(String host, SimSeed seed, SimTree tree, SimCluster cluster) {
        this.read = new SimUnits(seed.units());
        this.releases = new SimReleases(tree::content);
        this.host = host;
        this.tree = tree;
        this.cluster = cluster;
        this.kubelet = new SimKubelet(host, tree, cluster, this);
    }

    void etcdRunsIn(String unit) {
        etcdUnit = unit;
    }

    String etcdUnit() {
        return etcdUnit;
    }

    /** Another path than the usual one for a component's manifest. */
    void manifestAt(String component, String path) {
        manifests.put(component, path);
    }

    String manifest(String component) {
        return manifests.getOrDefault(component, MANIFESTS + "/" + component + ".yaml");
    }

    void memberOn(String data, Optional<String> wal) {
        dataFolder = Optional.of(data);
        walFolder = wal;
    }

    /** On the data that it has; on another it starts. */
    void memberCannotStart() {
        dead = true;
    }

    private boolean dies(String data) {
        var found = tree.content(data + "/member");
        boolean empty = found.filter(text -> text.contains("@")).isEmpty();
        boolean silent =
                found.filter(text -> text.contains(SimCluster.SILENT + "@")).isPresent();
        return SimTree.isSpoiled(found)
                || (dead && (silent || (empty && !cluster.lists().expect())));
    }

    /** Everything that is to run runs; called once, when the node is set up. */
    void boot(Map<String, Boolean> asFound) {
        kubelet.boot();
        asFound.forEach((unit, runs) -> {
            units.put(unit, false);
            if (runs) {
                start(unit);
            }
        });
        booted = true;
    }

    /** Units, and whether each runs. */
    public Map<String, Boolean> units() {
        return Collections.unmodifiableMap(units);
    }

    /** Names of running containers of static pods. */
    public Set<String> containers() {
        return Collections.unmodifiableSet(containers);
    }

    boolean runs(String unit) {
        return units.getOrDefault(unit, false);
    }

    ActionResult apply(ServiceAction action, Consumer<Duration> passes) {
        return switch (action) {
            case ServiceAction.StartUnit start -> start(start.unit());
            case ServiceAction.StopUnit stop -> stop(stop.unit(), passes);
            case ServiceAction.RestartUnit restart -> {
                // A unit that the facts do not have is assumed to run, both before and after a restart.
                boolean isUnknown = units.putIfAbsent(restart.unit(), true) == null;
                stop(restart.unit(), passes);
                start(restart.unit());
                if (isUnknown) {
                    units.remove(restart.unit());
                }
                yield SimTree.done();
            }
            case ServiceAction.ReloadUnits _ -> reload();
        };
    }

    ActionResult start(String unit) {
        if (runs(unit)) {
            return SimTree.already();
        }
        // A condition that is false is no error: systemctl start succeeds, and nothing runs.
        if (!read.isHeld(unit, path -> tree.all().containsKey(path))) {
            boolean etcd = unit.equals(etcdUnit);
            units.put(unit, !etcd || unitStartsEtcd());
            if (unit.equals(KUBELET)) {
                kubelet.starts();
            } else if (unit.equals(API_SERVER)) {
                settles(SERVES, DELAYS.apiServerServes());
                settles(READY, DELAYS.apiServerReady());
                cluster.apiServerStarts(host);
            }
        }
        return SimTree.done();
    }

    /** systemctl waits until what it stops has ended. */
    ActionResult stop(String unit, Consumer<Duration> passes) {
        if (!runs(unit)) {
            return SimTree.already();
        }
        units.put(unit, false);
        if (unit.equals(etcdUnit)) {
            var takes = memberStops(Duration.ZERO, DELAYS.unitGrace());
            passes.accept(takes);
            now = now.plus(takes);
        } else if (unit.equals(KUBELET)) {
            kubelet.stops();
        } else if (unit.equals(API_SERVER)) {
            cluster.apiServerStops(host, now);
        } else if (RUNTIMES.contains(unit)) {
            kubelet.runtimeStops();
        }
        return SimTree.done();
    }

    boolean isRuntimeStopped() {
        return RUNTIMES.stream().anyMatch(unit -> !units.getOrDefault(unit, true));
    }

    private ActionResult reload() {
        read.reload(tree.all().keySet(), tree::content);
        return SimTree.done();
    }

    /** What may happen to it at any time: an operator, an upgrade or a crash restarts it, and so starts one that was stopped. */
    public void restartKubelet() {
        synchronized (cluster) {
            if (units.containsKey(KUBELET)) {
                kubelet.stops();
                units.put(KUBELET, true);
                kubelet.starts();
            }
        }
    }

    /** Where the node's own time is; what it does from then on settles later than that. */
    void at(Duration instant) {
        now = instant;
    }

    Duration now() {
        return now;
    }

    void settles(String what, Duration after) {
        if (booted) {
            cluster.time().settles(host + "/" + what, now.plus(after));
        }
    }

    /** The initial corruption check waits for each peer whose port is open and that does not serve yet. */
    private void memberSettles(Duration begins, Duration after, boolean checks) {
        var waits = begins.plus(
                checks ? DELAYS.peerHash().multipliedBy(cluster.starting(host, now.plus(begins))) : Duration.ZERO);
        settles(PEERS, DELAYS.peersServed().plus(waits));
        settles(MEMBER, after.plus(waits));
    }

    /** What the kubelet does whenever it looks at its folder. */
    void sync() {
        kubelet.sync();
    }

    SimKubelet kubelet() {
        return kubelet;
    }

    /**
     * The member is told to stop.
     *
     * @param after how much later than now
     * @param grace how long it lives at most
     * @return how long it takes, from now
     */
    Duration memberStops(Duration after, Duration grace) {
        var takes = after.plus(cluster.memberStops(host, now.plus(after), grace));
        settles(STOPPED, takes);
        return takes;
    }

    /** What {@code systemctl show} prints of a unit, but for whether it runs. */
    Optional<Map<String, String>> properties(String unit) {
        return read.properties(unit);
    }

    /** Whether the unit's etcd lives on: one that does not like its configuration or its data ends at once. */
    private boolean unitStartsEtcd() {
        return switch (ofUnit()) {
            case ConfiguredMember.Starts starts -> {
                boolean dies = dies(starts.data());
                if (!dies) {
                    memberSettles(Duration.ZERO, DELAYS.unitStarts(), starts.checks());
                    etcdStarts(starts);
                }
                yield !dies;
            }
            case ConfiguredMember.Ends ends -> {
                refused(ends);
                yield false;
            }
        };
    }

    private ConfiguredMember ofUnit() {
        var properties = read.properties(etcdUnit).orElse(Map.of());
        return properties.containsKey("ExecStart")
                ? ConfiguredMember.ofUnit(properties, tree::content, releases::of)
                : new ConfiguredMember.Starts(dataFolder.orElseThrow(), walFolder, false, Map.of(), Optional.empty());
    }

    /**
     * The kubelet starts a container that ends again and again: it runs for moments, and its member never.
     *
     * @param after how much later than now
     */
    void podStartsEtcd(Duration after) {
        switch (ofPod()) {
            case ConfiguredMember.Starts starts -> {
                memberSettles(after, DELAYS.podHealthy(), starts.checks());
                etcdStarts(starts);
            }
            case ConfiguredMember.Ends ends -> {
                refused(ends);
                containers.remove("etcd");
            }
        }
    }

    boolean podDies() {
        return dead && ofPod() instanceof ConfiguredMember.Starts starts && dies(starts.data());
    }

    private ConfiguredMember ofPod() {
        var text = tree.content(manifest("etcd")).orElse("");
        return PODS.computeIfAbsent(List.of(text, host), _ -> ConfiguredMember.ofPod(text, host));
    }

    /** As it was found, a node may well be broken; what a run wrote must let etcd start. */
    private void refused(ConfiguredMember.Ends ends) {
        if (booted) {
            cluster.violation(host + " starts an etcd that ends at once: " + ends.why());
        }
    }

    private void etcdStarts(ConfiguredMember.Starts starts) {
        var data = starts.data();
        var found = tree.content(data + "/member")
                .filter(text -> text.contains("@"))
                .or(() -> joins(data, starts));
        if (found.isEmpty()) {
            cluster.violation(host + " starts an empty member of its own on " + data);
        }
        starts.wal().ifPresent(wal -> {
            if (!tree.content(wal).equals(found)) {
                cluster.violation(host + " starts with the data of one member and the WAL of another");
            }
        });
        var member = RunningMember.of(found.orElse(SimTree.FOLDER + ":empty-" + host + "@empty-" + host));
        if (!cluster.versions().accepts(member.clusterId(), starts.release())) {
            refused(new ConfiguredMember.Ends("its cluster is of a later version"));
        } else if (!cluster.lists().isRemoved(member.clusterId(), member.memberId())) {
            cluster.memberStarts(host, member, starts.release());
        }
    }

    /** On an empty folder a member begins, where a cluster expects it. */
    private Optional<String> joins(String data, ConfiguredMember.Starts starts) {
        var joined = cluster.lists().join(starts.flags());
        // It has what the others have.
        joined.ifPresent(who -> cluster.members().values().stream()
                .filter(member -> who.endsWith("@" + member.clusterId()))
                .findFirst()
                .ifPresent(other -> cluster.keep(who, cluster.store(other))));
        var content = joined.map(who -> SimTree.FOLDER + ":" + who);
        var attributes = tree.thing(data).map(SimTree.Thing::attributes).orElse(Attributes.PRIVATE_FOLDER);
        content.ifPresent(text -> tree.setUp(data + "/member", text, attributes));
        return content;
    }

    boolean etcdRuns() {
        return cluster.members().containsKey(host);
    }

    /** A file of a running member is moved or written below it. */
    boolean disturbs(String path) {
        return etcdRuns()
                && java.util.stream.Stream.concat(dataFolder.stream(), walFolder.stream())
                        .anyMatch(folder -> path.equals(folder)
                                || path.equals(folder + "/member")
                                || folder.startsWith(path + "/"));
    }
}
