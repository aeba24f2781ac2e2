package dev.runbook.etcd.cluster.simulation;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.API_SERVER;
import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.ETCD;

import dev.runbook.engine.runtime.simulator.SimulatedFileSystem;
import dev.runbook.engine.runtime.simulator.SimulatedNode;
import dev.runbook.engine.runtime.simulator.SimulatedServiceManager;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Simulates the kubelet and the container runtime of a node. Pods follow their manifests only while the kubelet runs,
 * and containers keep running when the kubelet stops. The kubelet starts existing pods at startup and new pods at its
 * next directory scan. After a restart, the kubelet does not remove any pod until it has reached an API server.
 */
public final class SimulatedKubelet {

    private final String host;
    private final SimulatedFileSystem tree;
    private final SimulatedCluster cluster;
    private final ControlPlaneServices services;
    private final SimulatedServiceManager systemd;
    /** Whether the kubelet uses the API server on this node rather than any API server in the cluster. */
    private boolean usesLocalApiServer;
    /** Whether the kubelet has reached an API server since it started. */
    private boolean sourcesReady;

    private Duration started = Duration.ZERO;
    /** The virtual time at which the kubelet's directory scan discovers each manifest. */
    private final Map<String, Duration> discoveredAt = new HashMap<>();

    /** The manifest from which each container was started. The kubelet restarts a pod whose manifest has changed. */
    private final Map<String, Optional<String>> startedFrom = new HashMap<>();

    SimulatedKubelet(SimulatedNode node, SimulatedCluster cluster, ControlPlaneServices services) {
        this.host = node.name();
        this.tree = node.fileSystem();
        this.systemd = node.serviceManager();
        this.cluster = cluster;
        this.services = services;
    }

    void boot() {
        usesLocalApiServer = tree.exists(services.manifestPath(API_SERVER));
    }

    void onStart() {
        started = systemd.now();
        // The kubelet reads all existing manifests at startup, so pods that were waiting for its next scan start
        // sooner.
        discoveredAt.forEach((pod, when) -> {
            var sooner = when.minus(started);
            if (services.containers.contains(pod) && sooner.isPositive()) {
                listStartupEvents(pod).forEach(milestone -> {
                    var key = host + "/" + milestone;
                    cluster.virtualClock()
                            .setEventTime(
                                    key,
                                    cluster.virtualClock().getEventTime(key).minus(sooner));
                });
            }
        });
        discoveredAt.clear();
        scanManifests(Duration.ZERO);
    }

    private static List<String> listStartupEvents(String pod) {
        return switch (pod) {
            case ETCD -> List.of(pod, ControlPlaneServices.PEERS, ControlPlaneServices.MEMBER);
            case API_SERVER -> List.of(pod, ControlPlaneServices.SERVES, ControlPlaneServices.READY);
            default -> List.of(pod);
        };
    }

    void onStop() {
        sourcesReady = false;
    }

    /** Reconciles the pods with their manifests, as the kubelet does at its next periodic scan. */
    public void syncPods() {
        var age = systemd.now().minus(started).toMillis();
        var period = ControlPlaneLatencies.KUBELET_SCAN.toMillis();
        scanManifests(Duration.ofMillis(period - age % period));
    }

    /** Scans the manifest directory and reconciles the pods. New manifests take effect after the given delay. */
    private void scanManifests(Duration after) {
        if (!systemd.isRunning(ControlPlaneServices.KUBELET) || services.isRuntimeStopped()) {
            return;
        }
        sourcesReady |= usesLocalApiServer
                ? services.containers.contains(API_SERVER) && cluster.isEtcdAvailableTo(host)
                : cluster.isApiAvailable();
        for (var pod : ControlPlaneComponent.ALL) {
            boolean shouldRun =
                    tree.exists(services.manifestPath(pod)) && !(pod.equals(ETCD) && services.isPodCrashLooping());
            if (shouldRun && services.containers.contains(pod) && hasManifestChanged(pod)) {
                stopContainer(pod, ControlPlaneLatencies.KUBELET_REACTION, ControlPlaneLatencies.POD_GRACE);
            }
            if (shouldRun && services.containers.add(pod)) {
                startPod(pod, after);
            } else if (!shouldRun && sourcesReady && services.containers.contains(pod)) {
                stopContainer(pod, ControlPlaneLatencies.KUBELET_REACTION, ControlPlaneLatencies.POD_GRACE);
            }
        }
    }

    private boolean hasManifestChanged(String pod) {
        return !tree.findContent(services.manifestPath(pod)).equals(startedFrom.get(pod));
    }

    /** Stops every container, which is the worst case when a container runtime stops. */
    void onRuntimeStop() {
        stopPodsThroughContainerRuntime(ControlPlaneComponent.ALL.reversed(), Duration.ZERO);
    }

    private void startPod(String pod, Duration after) {
        startedFrom.put(pod, tree.findContent(services.manifestPath(pod)));
        discoveredAt.put(pod, systemd.now().plus(after));
        services.scheduleMilestone(pod, after.plus(ControlPlaneLatencies.CONTAINER_STARTUP));
        if (pod.equals(ETCD)) {
            services.startEtcdFromPod(after);
        } else if (pod.equals(API_SERVER)) {
            services.scheduleMilestone(
                    ControlPlaneServices.SERVES, after.plus(ControlPlaneLatencies.API_SERVER_STARTUP));
            services.scheduleMilestone(ControlPlaneServices.READY, after.plus(ControlPlaneLatencies.API_SERVER_READY));
            cluster.startApiServer(host);
        }
    }

    /** Stops a container, killing it after the grace period, and returns the time from now until it exits. */
    private Duration stopContainer(String pod, Duration after, Duration grace) {
        services.containers.remove(pod);
        Duration duration;
        if (pod.equals(ETCD)) {
            duration = services.stopMember(after, grace);
        } else {
            duration = after.plus(ControlPlaneLatencies.computeShutdownDuration(pod, grace));
            if (pod.equals(API_SERVER)) {
                cluster.stopApiServer(host, systemd.now());
            }
        }
        services.scheduleMilestone(pod, duration);
        return duration;
    }

    /** Stops the containers in parallel and returns the time until the last container exits. */
    public Duration stopPodsThroughContainerRuntime(List<String> pods, Duration grace) {
        return pods.stream()
                .map(pod -> services.containers.contains(pod)
                        ? stopContainer(pod, ControlPlaneLatencies.RUNTIME_STOP_OVERHEAD, grace)
                        : limitShutdownTime(pod, ControlPlaneLatencies.RUNTIME_STOP_OVERHEAD.plus(grace)))
                .max(Duration::compareTo)
                .orElse(Duration.ZERO);
    }

    /** Caps the remaining shutdown time of a container that is already stopping, and returns the capped time. */
    private Duration limitShutdownTime(String pod, Duration limit) {
        var remaining = computeRemainingShutdownTime(pod);
        if (remaining.compareTo(limit) <= 0) {
            return remaining;
        }
        services.scheduleMilestone(pod, limit);
        return limit;
    }

    /** Returns how long a stopping container will keep running. */
    public Duration computeRemainingShutdownTime(String pod) {
        var remaining = cluster.virtualClock().getEventTime(host + "/" + pod).minus(systemd.now());
        return remaining.isNegative() || services.containers.contains(pod) ? Duration.ZERO : remaining;
    }
}
