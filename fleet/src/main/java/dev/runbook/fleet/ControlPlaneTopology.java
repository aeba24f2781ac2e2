package dev.runbook.fleet;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Sets up a control plane with external or stacked etcd on unconfigured test hosts. */
sealed interface ControlPlaneTopology
        permits BareHostsTopology, ExternalEtcdTopology, StackedEtcdTopology, StaticPodTopology {
    /**
     * The default timeout of etcdctl, which a later option overrides. All hosts share the machine's cores, so a healthy
     * member can take several seconds to answer while the control plane starts.
     */
    String ETCDCTL_TIMEOUT = "--command-timeout=30s";

    /** Builds the container image for the test hosts if it is missing, and returns the image name. */
    String ensureImage(Consumer<String> progress);

    NodeContainer.ContainerPrivileges privileges();

    /**
     * Adds the configuration that each test host needs before its first boot. The list contains the etcd hosts first,
     * followed by the worker nodes.
     */
    List<TestNodeSpec> configureNodeSpecs(List<TestNodeSpec> plans, String fleetId);

    /** Starts the components that do not start at boot, and waits until the control plane is healthy. */
    void start(List<TestClusterNode> nodes, List<TestClusterNode> workers, Consumer<String> progress);

    /** Waits until all etcd members and any API servers are healthy. */
    void awaitHealthy(List<TestClusterNode> nodes, Duration limit);

    /** Runs etcdctl with client certificates against the etcd member on the given host. */
    ExecResult runEtcdctl(TestClusterNode node, String... arguments);

    /** Returns whether the etcd hosts also run Kubernetes API servers. */
    boolean hasApiServers();

    /** Returns the certificates and keys that tests and local clients need for the test cluster, keyed by file name. */
    Map<String, String> collectClientCredentials(TestClusterNode first);
}
