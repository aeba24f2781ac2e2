package dev.runbook.etcd.doctor.evidence;

import static dev.runbook.etcd.doctor.evidence.ComponentState.KUBELET;
import static dev.runbook.etcd.doctor.evidence.Kubectl.encode;
import static dev.runbook.etcd.doctor.evidence.Kubectl.readText;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.kubeadm.EtcdImagePin;
import dev.runbook.etcd.doctor.evidence.Kubectl.RequestFailedException;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.ObservedLease;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.SkippedCheck;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.Symptom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/** Reads the Leases, nodes and pods of the control plane. No request grows with the number of workers. */
final class ClusterObjectReader {
    private static final String LEASES = "/apis/coordination.k8s.io/v1/";

    /** One page of this size has all Leases of a small cluster. A Lease that is not on the page is read by name. */
    private static final int LEASE_PAGE_SIZE = 200;

    private static final String BY_NAME = "?fieldSelector=metadata.name=";

    private final Kubectl server;
    private final List<ServiceObservation> found = new ArrayList<>();

    ClusterObjectReader(Kubectl server) {
        this.server = server;
    }

    /** Returns the name of a host's node, which the kubelet appends to the names of its static pods. */
    static Optional<String> findNodeName(HostFacts host) {
        return ControlPlaneComponent.findNodeName(host.containers().stream()
                .filter(container -> host.manifest(container.name()).isPresent())
                .toList());
    }

    /** Reads the objects that concern the given hosts, which run an API server. */
    List<ServiceObservation> readControlPlane(List<HostFacts> hosts)
            throws NodeUnreachableException, RequestFailedException {
        var leases = readLeases("leases?limit=" + LEASE_PAGE_SIZE);
        for (var component : List.of("kube-controller-manager", ControlPlaneComponent.SCHEDULER)) {
            var lease = findLease(leases, component, "kube-system", component);
            var skipped = new SkippedCheck("the leader of " + component, Optional.empty(), "there is no Lease");
            found.add(lease.isPresent() ? lease.get() : skipped);
        }
        var nodes = server.list("/api/v1/nodes?labelSelector=node-role.kubernetes.io/control-plane");
        var pods = server.list("/api/v1/namespaces/kube-system/pods?labelSelector=tier=control-plane");
        for (var host : hosts) {
            if (ComponentState.findUnit(host, KUBELET).isPresent() || ComponentState.hasStaticPods(host)) {
                checkHost(host, nodes, pods, leases);
            }
        }
        return found;
    }

    /** Returns nothing for a cluster that kubeadm does not manage. */
    List<ServiceObservation.KubeadmPin> readKubeadmPin() throws NodeUnreachableException, RequestFailedException {
        return server.list("/api/v1/namespaces/kube-system/configmaps" + BY_NAME + "kubeadm-config").stream()
                .flatMap(map -> EtcdImagePin.read(readText(map, "/data/ClusterConfiguration")).stream())
                .map(ServiceObservation.KubeadmPin::new)
                .toList();
    }

    /** Leases with the time just before they were read, so that a slow request does not make them look old. */
    private record LeasePage(Instant time, List<JsonNode> items) {}

    private LeasePage readLeases(String path) throws NodeUnreachableException, RequestFailedException {
        return new LeasePage(readClock(), server.list(LEASES + path));
    }

    private Optional<ObservedLease> findLease(LeasePage page, String component, String namespace, String name)
            throws NodeUnreachableException, RequestFailedException {
        Predicate<JsonNode> isWanted =
                lease -> readText(lease, "/metadata/name").equals(name)
                        && readText(lease, "/metadata/namespace").equals(namespace);
        var path = "namespaces/" + namespace + "/leases" + BY_NAME + encode(name);
        var source = page.items().stream().anyMatch(isWanted) ? page : readLeases(path);
        var lease = source.items().stream().filter(isWanted).findFirst();
        return lease.flatMap(object -> parseLease(component, object, source.time()));
    }

    private static Optional<ObservedLease> parseLease(String component, JsonNode lease, Instant now) {
        var holder = readText(lease, "/spec/holderIdentity").replaceFirst("_.*", "");
        var duration = Duration.ofSeconds(lease.at("/spec/leaseDurationSeconds").asInt(0));
        return ProcessSample.parseTime(readText(lease, "/spec/renewTime"))
                .map(renewed -> new ObservedLease(component, holder, Duration.between(renewed, now), duration));
    }

    /** Reads the host's clock, because the controller's clock may differ from the clocks that renew the Leases. */
    private Instant readClock() throws NodeUnreachableException, RequestFailedException {
        var result = server.host()
                .query(List.of(new HostQuery.HostIdentityQuery()), Duration.ofSeconds(20))
                .getFirst();
        if (result instanceof HostQueryResult.NodeIdentity identity) {
            return identity.clock();
        }
        throw new RequestFailedException("The clock of the host cannot be read: " + result);
    }

    private void checkHost(HostFacts host, List<JsonNode> nodes, List<JsonNode> pods, LeasePage leases)
            throws NodeUnreachableException, RequestFailedException {
        var name = findNodeName(host).orElse(host.identity().hostname().toLowerCase(Locale.ROOT));
        var node = findByName(nodes, name);
        if (node.isEmpty()) {
            node = findByName(server.list("/api/v1/nodes" + BY_NAME + encode(name)), name);
        }
        if (node.isEmpty()) {
            if (findNodeName(host).isPresent() && !nodes.isEmpty()) {
                found.add(Symptom.ofUnregisteredNode(host.host(), name));
            } else {
                found.add(new SkippedCheck("the node", Optional.of(host.host()), "no node has the name of the host"));
            }
            return;
        }
        var lease = findLease(leases, KUBELET, "kube-node-lease", name);
        lease.ifPresent(found::add);
        lease.filter(ObservedLease::hasExpired)
                .ifPresent(expired ->
                        addSymptom(host, KUBELET, "does not renew the Lease of its node", expired.describe()));
        describeIfNotReady(node.get())
                .ifPresent(reason -> addSymptom(host, KUBELET, "has a node that is not ready", "Node " + reason));
        for (var component : ControlPlaneComponent.ALL) {
            var pod = findByName(pods, component + "-" + name);
            pod.flatMap(ClusterObjectReader::describeIfNotReady)
                    .ifPresent(reason -> addSymptom(host, component, "has a pod that is not ready", "Pod " + reason));
            if (pod.isEmpty() && host.manifest(component).isPresent()) {
                found.add(new SkippedCheck(
                        "the pod of " + component, Optional.of(host.host()), "there is no mirror pod"));
            }
        }
    }

    private static Optional<String> describeIfNotReady(JsonNode object) {
        var ready = Kubectl.findCondition(object, "Ready");
        if (readText(ready, "/status").equals("True")) {
            return Optional.empty();
        }
        var reasons = object.at("/status/containerStatuses").findValuesAsString("reason");
        var message = reasons.contains("OOMKilled")
                ? "the container was killed because it ran out of memory (OOMKilled)"
                : ready.path("message").asString("the kubelet has not reported it as ready");
        return Optional.of(readText(object, "/metadata/name") + ": " + message);
    }

    private void addSymptom(HostFacts host, String component, String summary, String evidence) {
        found.add(new Symptom(host.host(), component, summary, List.of(evidence), true));
    }

    private static Optional<JsonNode> findByName(List<JsonNode> objects, String name) {
        return objects.stream()
                .filter(object -> readText(object, "/metadata/name").equals(name))
                .findFirst();
    }
}
