package dev.runbook.fleet;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Turns bare nodes into a control plane, with external or stacked etcd. */
sealed interface ControlPlaneLayout permits ExternalEtcd, StackedControlPlane {

    /** Builds the node image if it is missing; returns its name. */
    String image(Consumer<String> progress);

    NodeContainer.Privileges privileges();

    /** Adds to each plan what its node needs before it first boots. The workers follow the members in the list. */
    List<NodePlan> prepare(List<NodePlan> plans, String fleetId);

    /** Starts what does not start at boot, and waits until the control plane is healthy. */
    void start(List<FleetNode> nodes, List<FleetNode> workers, Consumer<String> progress);

    /** Waits until every member is healthy, and every API server where there are any. */
    void awaitHealthy(List<FleetNode> nodes, Duration limit);

    /** Runs etcdctl against the node's own member, with certificates. */
    ExecResult etcdctl(FleetNode node, String... arguments);

    /** Whether the nodes run API servers too. */
    boolean hasApiServers();

    /** Returns the certificates and keys for clients on the controller, by file name. */
    Map<String, String> clientFiles(FleetNode first);
}
