package dev.runbook.etcd.cluster.simulation;

import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.runtime.simulator.SimulatedFileSystem;
import dev.runbook.engine.runtime.simulator.SimulatedNode;
import dev.runbook.engine.runtime.simulator.SimulatedServiceManager;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Starts and stops etcd and the API server on a host. Pods are simulated by {@link SimulatedKubelet}. */
public final class ControlPlaneServices {
    public static final String KUBELET = "kubelet.service";
    static final String ETCD = "etcd.service";
    private static final String STOP_TIMEOUT = "TimeoutStopSec";
    private static final Pattern STOP_TIMEOUT_SETTING = Pattern.compile("(?m)^" + STOP_TIMEOUT + "=(\\d{1,6})$");
    private static final String API_SERVER = "kube-apiserver.service";
    private static final List<String> RUNTIMES = List.of("containerd.service", "crio.service");
    static final String MANIFESTS = "/etc/kubernetes/manifests";
    /** The simulation event for an etcd member that has finished starting. */
    public static final String MEMBER = "member";
    /** The simulation event for an etcd member that starts to serve peer requests. */
    public static final String PEERS = "peers";
    /** The simulation event for an API server that starts to accept authenticated requests. */
    public static final String SERVES = "serves";
    /** The simulation event for an API server that passes /readyz for the first time. */
    public static final String READY = "ready";
    /** The simulation event for an etcd member that has exited after a stop request. */
    public static final String STOPPED = "stopped";

    /** Caches parsed pod manifests by content and host, because thousands of scenarios start the same few pods. */
    private static final Map<List<String>, MemberStartOutcome> PODS = new ConcurrentHashMap<>();

    private final String host;
    private final SimulatedFileSystem tree;
    private final SimulatedServiceManager systemd;
    private final SimulatedCluster cluster;

    final TreeSet<String> containers = new TreeSet<>();
    private final Map<String, String> manifests = new HashMap<>();

    /** The versions of uploaded etcd binaries, keyed by file content. */
    private final Map<String, EtcdVersion> uploadedVersions = new HashMap<>();

    final SimulatedKubelet kubelet;

    String etcdUnit = ETCD;
    private boolean failsOnCurrentData;
    private Optional<String> dataDirectory = Optional.empty();
    private Optional<String> walDirectory = Optional.empty();

    /** The data directory of the last start, which a run may have changed in the configuration. */
    private Optional<String> startedDataDirectory = Optional.empty();

    /** The inodes of the directories "member" that etcd has opened, even if etcd has then failed to start. */
    private final Set<Integer> openedData = new HashSet<>();

    ControlPlaneServices(SimulatedNode node, SimulatedCluster cluster) {
        this.host = node.name();
        this.tree = node.fileSystem();
        this.systemd = node.serviceManager();
        this.cluster = cluster;
        this.kubelet = new SimulatedKubelet(node, cluster, this);
    }

    /** Starts the process of a unit. Returns false if the process exits immediately. */
    boolean onUnitStart(String unit) {
        if (unit.equals(KUBELET)) {
            kubelet.onStart();
        } else if (unit.equals(API_SERVER)) {
            scheduleMilestone(SERVES, ControlPlaneLatencies.API_SERVER_STARTUP);
            scheduleMilestone(READY, ControlPlaneLatencies.API_SERVER_READY);
            cluster.startApiServer(host);
        }
        return !unit.equals(etcdUnit) || startEtcdFromUnit();
    }

    /** Copies the stop timeout of a drop-in, if it is given in seconds, into the properties of its unit. */
    static void applyStopTimeout(Map<String, String> properties, String dropIn) {
        var setting = STOP_TIMEOUT_SETTING.matcher(dropIn);
        if (setting.find()) {
            properties.put(STOP_TIMEOUT, setting.group(1));
        }
    }

    void onUnitStop(String unit) {
        if (unit.equals(etcdUnit)) {
            var grace = systemd.properties(unit)
                    .map(properties -> properties.get(STOP_TIMEOUT))
                    .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)))
                    .orElse(ControlPlaneLatencies.UNIT_GRACE);
            systemd.advanceTime(stopMember(Duration.ZERO, grace));
        } else if (unit.equals(KUBELET)) {
            kubelet.onStop();
        } else if (unit.equals(API_SERVER)) {
            cluster.stopApiServer(host, systemd.now());
        } else if (RUNTIMES.contains(unit)) {
            kubelet.onRuntimeStop();
        }
    }

    void onShutdown() {
        systemd.stop(KUBELET);
        systemd.stop(API_SERVER);
        kubelet.onRuntimeStop();
    }

    /** Sets a non-default path for a component's manifest. */
    void setManifestPath(String component, String path) {
        manifests.put(component, path);
    }

    public String manifestPath(String component) {
        return manifests.getOrDefault(component, MANIFESTS + "/" + component + ".yaml");
    }

    void setMemberDirectories(String data, Optional<String> wal) {
        dataDirectory = Optional.of(data);
        walDirectory = wal;
    }

    /** Makes the member fail to start on its current data. The member can still start on different data. */
    void preventMemberStart() {
        failsOnCurrentData = true;
    }

    private boolean failsToStartWithDataDirectory(String data) {
        var found = tree.findContent(data + "/member");
        boolean empty = found.filter(text -> text.contains("@")).isEmpty();
        boolean unreachable = found.filter(text -> text.contains(SimulatedCluster.UNREACHABLE_MEMBER_ID + "@"))
                .isPresent();
        return SimulatedMemberData.isCorrupt(found)
                || (failsOnCurrentData && (unreachable || (empty && !cluster.memberLists.hasUnstartedMember())));
    }

    boolean isRuntimeStopped() {
        return RUNTIMES.stream().anyMatch(unit -> !systemd.runningStateByUnit().getOrDefault(unit, true));
    }

    /** Restarts the kubelet, even if it was stopped, as an administrator, an upgrade or a crash might. */
    void restartKubelet() {
        synchronized (cluster.simulation) {
            if (systemd.runningStateByUnit().containsKey(KUBELET)) {
                kubelet.onStop();
                systemd.markRunning(KUBELET);
                kubelet.onStart();
            }
        }
    }

    void scheduleMilestone(String milestone, Duration after) {
        if (systemd.hasBooted()) {
            cluster.virtualClock()
                    .setEventTime(host + "/" + milestone, systemd.now().plus(after));
        }
    }

    /**
     * Schedules the startup events of an etcd member. The initial corruption check waits for each peer whose port is
     * open but not yet serving.
     */
    private void scheduleMemberStartup(Duration begins, Duration after, boolean checks) {
        var waits = begins.plus(
                checks
                        ? ControlPlaneLatencies.PEER_HASH_TIMEOUT.multipliedBy(
                                cluster.countStartingMembers(host, systemd.now().plus(begins)))
                        : Duration.ZERO);
        scheduleMilestone(PEERS, ControlPlaneLatencies.PEER_LISTENER_STARTUP.plus(waits));
        scheduleMilestone(MEMBER, after.plus(waits));
    }

    /** Stops the member after a delay and within the grace period. Returns the time from now until it exits. */
    Duration stopMember(Duration after, Duration grace) {
        var duration = after.plus(cluster.stopMember(host, systemd.now().plus(after), grace));
        scheduleMilestone(STOPPED, duration);
        return duration;
    }

    /** Starts etcd from its unit. Returns false if etcd exits because its configuration or data is invalid. */
    private boolean startEtcdFromUnit() {
        return switch (readUnitConfiguration()) {
            case MemberStartOutcome.StartupSuccess starts -> {
                openData(starts);
                boolean dies = failsToStartWithDataDirectory(starts.data());
                if (!dies) {
                    scheduleMemberStartup(Duration.ZERO, ControlPlaneLatencies.UNIT_STARTUP, starts.checksCorruption());
                    startEtcd(starts);
                }
                yield !dies;
            }
            case MemberStartOutcome.StartupFailure ends -> {
                recordStartupFailure(ends);
                yield false;
            }
        };
    }

    private MemberStartOutcome readUnitConfiguration() {
        var properties = systemd.properties(etcdUnit).orElse(Map.of());
        return properties.containsKey("ExecStart")
                ? MemberStartOutcome.fromSystemdUnit(properties, tree::findContent, this::findBinaryVersion)
                : new MemberStartOutcome.StartupSuccess(
                        dataDirectory.orElseThrow(), walDirectory, false, Map.of(), Optional.empty());
    }

    /** Starts etcd from its static pod after a delay. With an invalid configuration, the pod crash-loops. */
    void startEtcdFromPod(Duration after) {
        switch (readPodConfiguration()) {
            case MemberStartOutcome.StartupSuccess starts -> {
                openData(starts);
                scheduleMemberStartup(after, ControlPlaneLatencies.POD_HEALTHY, starts.checksCorruption());
                startEtcd(starts);
            }
            case MemberStartOutcome.StartupFailure ends -> {
                recordStartupFailure(ends);
                containers.remove("etcd");
            }
        }
    }

    boolean isPodCrashLooping() {
        return failsOnCurrentData
                && readPodConfiguration() instanceof MemberStartOutcome.StartupSuccess starts
                && failsToStartWithDataDirectory(starts.data());
    }

    private MemberStartOutcome readPodConfiguration() {
        var text = tree.findContent(manifestPath("etcd")).orElse("");
        return PODS.computeIfAbsent(List.of(text, host), _ -> MemberStartOutcome.fromStaticPodManifest(text, host));
    }

    /**
     * Records an invariant violation if etcd fails to start during a run. A host may be broken initially, but a
     * configuration written by a run must be valid.
     */
    private void recordStartupFailure(MemberStartOutcome.StartupFailure ends) {
        if (systemd.hasBooted()) {
            cluster.simulation.recordViolation(host + " starts etcd, which exits immediately: " + ends.reason());
        }
    }

    private void openData(MemberStartOutcome.StartupSuccess starts) {
        tree.findEntry(starts.data() + "/member").ifPresent(entry -> openedData.add(entry.inode()));
    }

    /** Returns whether etcd has run on a directory {@code member}, wherever that directory is now. */
    public boolean hasRunOn(SimulatedFileSystem.FileEntry member) {
        return openedData.contains(member.inode());
    }

    private void startEtcd(MemberStartOutcome.StartupSuccess starts) {
        var data = starts.data();
        startedDataDirectory = Optional.of(data);
        var found = tree.findContent(data + "/member")
                .filter(text -> text.contains("@"))
                .or(() -> joinCluster(data, starts));
        if (found.isEmpty()) {
            cluster.simulation.recordViolation(
                    host + " starts a standalone member on the empty data directory " + data);
        }
        starts.wal().ifPresent(wal -> {
            if (!tree.findContent(wal).equals(found)) {
                cluster.simulation.recordViolation(host + " starts with the data of one member and the WAL of another");
            }
        });
        var member = SimulatedEtcdMember.of(
                found.orElse(SimulatedFileSystem.DIRECTORY + ":empty-" + host + "@empty-" + host));
        if (!cluster.versions.canStartVersion(member.clusterId(), starts.release())) {
            recordStartupFailure(new MemberStartOutcome.StartupFailure(
                    "the cluster version is newer than the member's etcd version"));
        } else if (!cluster.memberLists.isRemoved(member.clusterId(), member.memberId())) {
            cluster.startMember(host, member, starts.release());
        }
    }

    /** Joins a member with an empty data directory to the cluster that it was added to, if there is one. */
    private Optional<String> joinCluster(String data, MemberStartOutcome.StartupSuccess starts) {
        var joined = cluster.memberLists.join(starts.flags());
        // The newly joined etcd member receives a copy of an existing member's data.
        joined.ifPresent(memberKey -> cluster.members().values().stream()
                .filter(member -> memberKey.endsWith("@" + member.clusterId()))
                .findFirst()
                .ifPresent(other -> cluster.putStore(memberKey, cluster.getOrCreateStore(other))));
        var content = joined.map(memberKey -> SimulatedFileSystem.DIRECTORY + ":" + memberKey);
        var attributes = tree.findEntry(data)
                .map(SimulatedFileSystem.FileEntry::attributes)
                .orElse(PathAttributes.PRIVATE_DIRECTORY);
        content.ifPresent(text -> tree.createEntry(data + "/member", text, attributes));
        return content;
    }

    boolean isEtcdRunning() {
        return cluster.members().containsKey(host);
    }

    /** Returns whether moving or writing the path would affect the data of a running member. */
    public boolean affectsRunningMember(String path) {
        return isEtcdRunning()
                && Stream.of(dataDirectory, walDirectory, startedDataDirectory)
                        .flatMap(Optional::stream)
                        .anyMatch(directory -> path.equals(directory)
                                || path.equals(directory + "/member")
                                || directory.startsWith(path + "/"));
    }

    /** Records that an uploaded binary has the version that the run expects. */
    public void recordUploadedBinary(String path, String version) {
        tree.findContent(path)
                .ifPresent(text ->
                        EtcdVersion.findEtcd3Version(version).ifPresent(known -> uploadedVersions.put(text, known)));
    }

    /** Returns the version of an etcd binary, if known. A simulated binary contains its --version output. */
    public Optional<EtcdVersion> findBinaryVersion(String path) {
        return tree.findContent(path)
                .flatMap(text ->
                        Optional.ofNullable(uploadedVersions.get(text)).or(() -> EtcdVersion.findEtcd3Version(text)));
    }
}
