package dev.runbook.etcd.cluster.probes;

import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.model.EtcdAlarms;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Finds Kubernetes components that have not renewed their lease since a given revision. Reads only key names and
 * revisions, so the check is independent of clocks and encryption.
 */
final class LeaseRenewalCheck {
    private static final String NODES = "minions/";
    private static final String NODE_LEASES = "leases/kube-node-lease/";
    private static final String LEADER_LEASES = "leases/kube-system/";
    private static final String API_SERVER_LEASES = "masterleases/";
    private static final List<String> LEADERS =
            List.of("kube-controller-manager", "kube-scheduler", "cloud-controller-manager");

    /** The maximum number of host or component names that an error message lists. The rest are only counted. */
    private static final int MAX_LISTED_NAMES = 6;

    private LeaseRenewalCheck() {}

    /**
     * Checks that all Kubernetes leases were renewed. A failure lists the components that did not renew, with a remedy
     * for each. Passes with a warning if etcd contains no leases.
     */
    static ProbeResult checkLeaseRenewals(
            EtcdMemberClient member,
            String prefix,
            long since,
            List<String> requiredLeaders,
            List<String> excludedNodes)
            throws MemberUnreachableException {
        var alarms = member.listAlarms();
        if (!alarms.isEmpty()) {
            // An etcd alarm blocks writes, including lease renewals, so waiting cannot help and no Kubernetes component
            // is at fault.
            return new ProbeResult.ProbeSuccess(Optional.of("leases cannot be renewed because "
                    + EtcdAlarms.describe(alarms) + "; " + EtcdAlarms.suggestRemedy(alarms)));
        }
        var problems = new ArrayList<String>();
        var nodeLeases = readModRevisions(member, prefix + NODE_LEASES);
        var known = readModRevisions(member, prefix + NODES).keySet();
        var nodes = known.stream()
                .filter(node -> !excludedNodes.contains(node) && nodeLeases.getOrDefault(node, 0L) <= since)
                .toList();
        addProblem(
                problems,
                "nodes",
                nodes,
                "restart the kubelet on each of these nodes; if a machine is permanently gone, run `kubectl delete"
                        + " node NAME`");
        var leaders = readModRevisions(member, prefix + LEADER_LEASES);
        var apiServers = readModRevisions(member, prefix + API_SERVER_LEASES);
        if (known.isEmpty() && leaders.isEmpty() && apiServers.isEmpty()) {
            return new ProbeResult.ProbeSuccess(
                    Optional.of("etcd contains no Kubernetes leases, so nothing was checked"));
        }
        // No wait can help a component that an earlier run keeps stopped, or whose manifest is missing.
        var absent = ControlPlaneComponent.KUBERNETES_COMPONENTS.stream()
                .filter(name ->
                        leaders.containsKey(name) && !requiredLeaders.isEmpty() && !requiredLeaders.contains(name))
                .toList();
        leaders.keySet().removeAll(absent);
        addProblem(
                problems,
                "controllers",
                LEADERS.stream()
                        .filter(leader ->
                                leaders.getOrDefault(leader, requiredLeaders.contains(leader) ? 0 : Long.MAX_VALUE)
                                        <= since)
                        .toList(),
                "check the logs of these controllers on the control plane hosts");
        addProblem(
                problems,
                "API servers",
                apiServers.entrySet().stream()
                        .filter(lease -> lease.getValue() <= since)
                        .map(Map.Entry::getKey)
                        .toList(),
                "clients are still routed to these API servers; run `kubectl get endpointslices kubernetes` to see"
                        + " when their endpoints are removed");
        return problems.isEmpty()
                ? new ProbeResult.ProbeSuccess(
                        absent.isEmpty()
                                ? Optional.empty()
                                : Optional.of(
                                        String.join(" and ", absent)
                                                + " was not checked, because no host of this run is configured to run it with leader election"))
                : new ProbeResult.ProbeFailure("leases were not renewed by " + String.join("; ", problems));
    }

    /**
     * Checks that the kubelets can reach the API server, and lists the nodes whose kubelets cannot.
     *
     * @param since the revision after which leases must have been renewed, or 0 if the revision was unknown at planning
     *     time
     * @param required the names of the nodes to check, or empty to check all nodes
     */
    static ProbeResult checkKubelets(EtcdMemberClient member, String prefix, long since, List<String> required)
            throws MemberUnreachableException {
        var known = readModRevisions(member, prefix + NODES).keySet();
        if (known.isEmpty()) {
            return new ProbeResult.ProbeSuccess(
                    Optional.of("etcd contains no nodes under " + prefix + NODES + ", so no kubelets were checked"));
        }
        // An API server creates its lease at startup. Any revision after the creation of that lease was therefore
        // written after this run restarted the API servers.
        var start = new AtomicLong(since);
        member.visitKeys(0, prefix + API_SERVER_LEASES, key -> start.accumulateAndGet(key.createRevision(), Math::max));
        if (start.get() == 0) {
            return new ProbeResult.ProbeFailure(
                    "cannot check whether the kubelets have reconnected, because etcd contains no API server lease"
                            + " that shows when the API servers started");
        }
        var leases = readModRevisions(member, prefix + NODE_LEASES);
        var disconnected = (required.isEmpty() ? known : required)
                .stream()
                        .filter(node -> leases.getOrDefault(node, 0L) <= start.get())
                        .toList();
        if (disconnected.isEmpty()) {
            return new ProbeResult.ProbeSuccess();
        }
        var hint = required.isEmpty()
                ? "if a kubelet's certificate has expired, add its host to the inventory group kube_node and run "
                        + SuggestedCommand.apply("renew-certificates")
                                .withInputs("within_days=1")
                                .inBackticks()
                : "check `journalctl -u kubelet` on the disconnected nodes";
        return new ProbeResult.ProbeFailure(
                "these nodes cannot reach the API server: " + String.join(", ", disconnected) + "; " + hint);
    }

    private static void addProblem(List<String> problems, String category, List<String> names, String advice) {
        if (!names.isEmpty()) {
            int more = names.size() - MAX_LISTED_NAMES;
            problems.add(category + " " + String.join(", ", names.subList(0, Math.min(MAX_LISTED_NAMES, names.size())))
                    + (more > 0 ? " and " + more + " more" : "") + " (" + advice + ")");
        }
    }

    /** Returns the modification revision of each key under the prefix, indexed by the key without the prefix. */
    private static Map<String, Long> readModRevisions(EtcdMemberClient member, String prefix)
            throws MemberUnreachableException {
        var revisions = new TreeMap<String, Long>();
        member.visitKeys(
                0,
                prefix,
                key -> revisions.put(
                        key.key().toString(StandardCharsets.UTF_8).substring(prefix.length()), key.modRevision()));
        return revisions;
    }
}
