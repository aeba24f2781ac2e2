package dev.runbook.etcd.cluster.simulation;

import java.time.Duration;

/**
 * The durations of control plane operations, in virtual time. The values for the kubelet, its containers and etcdutl
 * were measured on a kubeadm 1.36 cluster with three stacked members (etcd 3.6.8, containerd 1.7, 2 cores).
 */
public final class ControlPlaneLatencies {

    /** The time that etcdutl takes to restore a small snapshot. */
    public static final Duration RESTORE = Duration.ofMillis(700);

    public static final Duration SAVE = Duration.ofMillis(1_400);

    /**
     * The kubelet's grace period between SIGTERM and SIGKILL. An API server uses the entire period, because open
     * watches keep it running.
     */
    static final Duration POD_GRACE = Duration.ofSeconds(30);

    /** Systemd's grace period between SIGTERM and SIGKILL. */
    static final Duration UNIT_GRACE = Duration.ofSeconds(90);

    /** The time from the removal of a manifest until a running kubelet signals the container to stop. */
    static final Duration KUBELET_REACTION = Duration.ofMillis(400);

    /** The interval at which the kubelet scans for new manifests. */
    static final Duration KUBELET_SCAN = Duration.ofSeconds(20);

    /** The overhead of stopping a container through the container runtime. */
    static final Duration RUNTIME_STOP_OVERHEAD = Duration.ofMillis(400);

    /** The shutdown time of kube-controller-manager or kube-scheduler. */
    static final Duration COMPONENT_SHUTDOWN = Duration.ofMillis(900);

    /** The shutdown time of a follower, or of a leader with no remaining peers. */
    static final Duration MEMBER_SHUTDOWN = Duration.ofMillis(100);

    /** The shutdown time of a leader that transfers leadership to a peer. */
    static final Duration LEADER_TRANSFER = Duration.ofMillis(800);

    /** The shutdown time of a leader whose chosen successor is also stopping or cannot win the election. */
    static final Duration LEADER_TRANSFER_TIMEOUT = Duration.ofMillis(7_200);

    /** The time from the kubelet's start or manifest scan until a container is running. */
    static final Duration CONTAINER_STARTUP = Duration.ofMillis(700);

    /** The time from the kubelet's start or manifest scan until an etcd member serves client requests. */
    static final Duration POD_HEALTHY = Duration.ofMillis(1_100);

    /**
     * The time from the kubelet's start or manifest scan until an API server accepts authenticated requests. Measured
     * on the test cluster with Kubernetes 1.34.3.
     */
    static final Duration API_SERVER_STARTUP = Duration.ofMillis(6_500);

    /** The time from the kubelet's start or manifest scan until an API server passes /readyz. */
    static final Duration API_SERVER_READY = Duration.ofMillis(7_600);

    /** The time from the start of an etcd systemd unit until the member responds. */
    public static final Duration UNIT_STARTUP = Duration.ofMillis(640);

    /** The time from a member's start until the member serves peer requests. */
    static final Duration PEER_LISTENER_STARTUP = Duration.ofMillis(900);

    /** How long a starting etcd member waits for the HashKV response of an unresponsive peer. */
    static final Duration PEER_HASH_TIMEOUT = Duration.ofSeconds(7);

    private ControlPlaneLatencies() {}

    /**
     * Returns how long a container keeps running after SIGTERM, up to its grace period. For etcd, the time depends on
     * which member is the leader. See {@link SimulatedLeaderTracker}.
     */
    static Duration computeShutdownDuration(String container, Duration grace) {
        // An API server does not exit on SIGTERM while watches are open, so it runs until it is killed.
        var duration = container.equals("kube-apiserver") ? grace : COMPONENT_SHUTDOWN;
        return duration.compareTo(grace) < 0 ? duration : grace;
    }
}
