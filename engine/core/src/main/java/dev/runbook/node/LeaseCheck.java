package dev.runbook.node;

import dev.runbook.model.Alarms;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Finds parts of Kubernetes that have not renewed their lease since a revision. Only names and revisions are read, so that neither clocks nor
 * encryption matter.
 */
final class LeaseCheck {
    private static final String NODES = "/registry/minions/";
    private static final String NODE_LEASES = "/registry/leases/kube-node-lease/";
    private static final String LEADER_LEASES = "/registry/leases/kube-system/";
    private static final String API_SERVER_LEASES = "/registry/masterleases/";
    private static final List<String> LEADERS =
            List.of("kube-controller-manager", "kube-scheduler", "cloud-controller-manager");

    /** Names in a message; the rest is counted. */
    private static final int NAMED = 6;

    private LeaseCheck() {}

    /** Names who has not, and what to do about each, in one line; holds with a reservation where there are no leases at all. */
    static ProbeResult look(MemberReader member, long since) throws MemberUnreachable {
        var alarms = member.alarms();
        if (!alarms.isEmpty()) {
            // Renewing a lease is a write, so waiting cannot help, and no kubelet or controller is at fault.
            return new ProbeResult.Holds(Optional.of(
                    "no lease can be renewed because " + Alarms.describe(alarms) + "; " + Alarms.remedy(alarms)));
        }
        var found = new ArrayList<String>();
        var nodeLeases = revisions(member, NODE_LEASES);
        var known = revisions(member, NODES).keySet();
        var nodes = known.stream()
                .filter(node -> nodeLeases.getOrDefault(node, 0L) <= since)
                .toList();
        add(
                found,
                "nodes",
                nodes,
                "restart their kubelets; where a machine is gone for good, `kubectl delete node NAME`");
        var leaders = revisions(member, LEADER_LEASES);
        var apiServers = revisions(member, API_SERVER_LEASES);
        if (known.isEmpty() && leaders.isEmpty() && apiServers.isEmpty()) {
            return new ProbeResult.Holds(Optional.of("etcd has no leases of Kubernetes, so nothing was checked"));
        }
        add(
                found,
                "controllers",
                LEADERS.stream()
                        .filter(leader -> leaders.getOrDefault(leader, Long.MAX_VALUE) <= since)
                        .toList(),
                "see their logs on the hosts of the control plane");
        add(
                found,
                "API servers",
                apiServers.entrySet().stream()
                        .filter(lease -> lease.getValue() <= since)
                        .map(Map.Entry::getKey)
                        .toList(),
                "clients are still sent there; `kubectl get endpointslices kubernetes` shows when that ends");
        return found.isEmpty()
                ? new ProbeResult.Holds()
                : new ProbeResult.DoesNotHold("no lease renewed by " + String.join("; ", found));
    }

    /**
     * Names the nodes whose kubelets do not reach the API.
     *
     * @param since 0 if the revision was unknown when the plan was made
     * @param required names of the nodes to check; empty for all
     */
    static ProbeResult checkKubelets(MemberReader member, long since, List<String> required) throws MemberUnreachable {
        var known = revisions(member, NODES).keySet();
        if (known.isEmpty()) {
            return new ProbeResult.Holds(
                    Optional.of("etcd has no nodes under " + NODES + ", so no kubelet was checked"));
        }
        // An API server creates its lease when it starts, so a later revision is from after the restarts of this run.
        var start = new AtomicLong(since);
        member.visitKeys(0, API_SERVER_LEASES, key -> start.accumulateAndGet(key.createRevision(), Math::max));
        if (start.get() == 0) {
            return new ProbeResult.DoesNotHold("no API server has a lease in etcd, so kubelets cannot be checked");
        }
        var leases = revisions(member, NODE_LEASES);
        var silent = (required.isEmpty() ? known : required)
                .stream()
                        .filter(node -> leases.getOrDefault(node, 0L) <= start.get())
                        .toList();
        if (silent.isEmpty()) {
            return new ProbeResult.Holds();
        }
        var hint = required.isEmpty()
                ? "if a kubelet's certificate has expired, add its host to the inventory group kube_node and run"
                        + " `runbook apply renew-certificates -i INVENTORY -e within_days=1`"
                : "see `journalctl -u kubelet` on these nodes";
        return new ProbeResult.DoesNotHold(
                "these nodes do not reach the API: " + String.join(", ", silent) + "; " + hint);
    }

    private static void add(List<String> found, String what, List<String> names, String next) {
        if (!names.isEmpty()) {
            int more = names.size() - NAMED;
            found.add(what + " " + String.join(", ", names.subList(0, Math.min(NAMED, names.size())))
                    + (more > 0 ? " and " + more + " more" : "") + " (" + next + ")");
        }
    }

    /** Revision of the last write by name. */
    private static Map<String, Long> revisions(MemberReader member, String prefix) throws MemberUnreachable {
        var revisions = new TreeMap<String, Long>();
        member.visitKeys(
                0,
                prefix,
                key -> revisions.put(
                        key.key().toString(StandardCharsets.UTF_8).substring(prefix.length()), key.modRevision()));
        return revisions;
    }
}
