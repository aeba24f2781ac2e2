package dev.runbook.doctor.evidence;

import static dev.runbook.doctor.evidence.ComponentState.KUBELET;
import static dev.runbook.steps.shared.ControlPlaneComponent.API_SERVER;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.controlplane.facts.HostFacts;
import dev.runbook.doctor.evidence.ServiceObservation.ObservedLease;
import dev.runbook.doctor.evidence.ServiceObservation.RequiredWebhook;
import dev.runbook.doctor.evidence.ServiceObservation.SkippedCheck;
import dev.runbook.doctor.evidence.ServiceObservation.Symptom;
import dev.runbook.steps.shared.ControlPlaneComponent;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** Reads the Leases, nodes, pods and webhooks of the control plane. No request grows with the number of workers. */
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
        return host.containers().stream()
                .filter(container -> host.manifest(container.name()).isPresent()
                        && container.pod().startsWith(container.name() + "-"))
                .map(container -> container.pod().substring(container.name().length() + 1))
                .filter(name -> name.matches("[a-z0-9][a-z0-9.-]*"))
                .findFirst();
    }

    /** Reads the objects that concern the given hosts, which run an API server. */
    List<ServiceObservation> readControlPlane(List<HostFacts> hosts) throws NodeUnreachableException {
        try {
            var leases = readLeases("leases?limit=" + LEASE_PAGE_SIZE);
            for (var component : List.of("kube-controller-manager", ControlPlaneComponent.SCHEDULER)) {
                findLease(leases, component, "kube-system", component)
                        .ifPresentOrElse(
                                found::add,
                                () -> found.add(new SkippedCheck(
                                        "the leader of " + component, Optional.empty(), "there is no Lease")));
            }
            var nodes = list("/api/v1/nodes?labelSelector=node-role.kubernetes.io/control-plane");
            var pods = list("/api/v1/namespaces/kube-system/pods?labelSelector=tier=control-plane");
            for (var host : hosts) {
                if (ComponentState.findUnit(host, KUBELET).isPresent() || ComponentState.hasStaticPods(host)) {
                    checkHost(host, nodes, pods, leases);
                }
            }
        } catch (ListFailedException e) {
            addFailure("Leases, nodes and pods", e);
        }
        return found;
    }

    /** Reads the webhooks that reject requests if they cannot be called. */
    List<ServiceObservation> readAdmission() throws NodeUnreachableException {
        try {
            readWebhooks();
        } catch (ListFailedException e) {
            addFailure("webhooks", e);
        }
        return found;
    }

    private void addFailure(String subject, ListFailedException failure) {
        found.add(new Symptom(
                server.host().name(),
                API_SERVER,
                "fails to list objects",
                List.of(String.valueOf(failure.getMessage())),
                false));
        found.add(new SkippedCheck(subject, Optional.empty(), "a request failed"));
    }

    /** Leases with the time just before they were read, so that a slow request does not make them look old. */
    private record LeasePage(Instant time, List<JsonNode> items) {
        Optional<ObservedLease> find(String component, String namespace, String name) {
            var candidates = items.stream()
                    .filter(lease -> readText(lease, "/metadata/namespace").equals(namespace))
                    .toList();
            return findByName(candidates, name).flatMap(lease -> parseLease(component, lease, time));
        }
    }

    private LeasePage readLeases(String path) throws NodeUnreachableException, ListFailedException {
        return new LeasePage(readClock(), list(LEASES + path));
    }

    private Optional<ObservedLease> findLease(LeasePage page, String component, String namespace, String name)
            throws NodeUnreachableException, ListFailedException {
        var lease = page.find(component, namespace, name);
        return lease.isPresent()
                ? lease
                : readLeases("namespaces/" + namespace + "/leases" + BY_NAME + encode(name))
                        .find(component, namespace, name);
    }

    private static Optional<ObservedLease> parseLease(String component, JsonNode lease, Instant now) {
        return ProcessSample.parseTime(readText(lease, "/spec/renewTime"))
                .map(renewed -> new ObservedLease(
                        component,
                        readText(lease, "/spec/holderIdentity").replaceFirst("_.*", ""),
                        Duration.between(renewed, now),
                        Duration.ofSeconds(
                                lease.at("/spec/leaseDurationSeconds").asInt(0))));
    }

    /** Reads the host's clock, because the controller's clock may differ from the clocks that renew the Leases. */
    private Instant readClock() throws NodeUnreachableException, ListFailedException {
        var result = server.host()
                .query(List.of(new HostQuery.HostIdentityQuery()), Duration.ofSeconds(20))
                .getFirst();
        if (result instanceof HostQueryResult.NodeIdentity identity) {
            return identity.clock();
        }
        throw new ListFailedException("The clock of the host cannot be read: " + result);
    }

    private void checkHost(HostFacts host, List<JsonNode> nodes, List<JsonNode> pods, LeasePage leases)
            throws NodeUnreachableException, ListFailedException {
        var name = findNodeName(host).orElse(host.identity().hostname().toLowerCase(Locale.ROOT));
        var node = findByName(nodes, name);
        if (node.isEmpty()) {
            node = findByName(list("/api/v1/nodes" + BY_NAME + encode(name)), name);
        }
        if (node.isEmpty()) {
            if (findNodeName(host).isPresent() && !nodes.isEmpty()) {
                addSymptom(host, KUBELET, "has not registered its node", "The node " + name + " does not exist.");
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
        var ready = object.at("/status/conditions")
                .valueStream()
                .filter(condition -> readText(condition, "/type").equals("Ready"))
                .findFirst();
        if (ready.filter(condition -> readText(condition, "/status").equals("True"))
                .isPresent()) {
            return Optional.empty();
        }
        return Optional.of(readText(object, "/metadata/name") + ": "
                + describeMemoryKill(object)
                        .or(() -> ready.map(condition -> readText(condition, "/message")))
                        .filter(message -> !message.isEmpty())
                        .orElse("the kubelet has not reported it as ready"));
    }

    private static Optional<String> describeMemoryKill(JsonNode pod) {
        return Optional.of("the container was killed because it ran out of memory (OOMKilled)")
                .filter(_ -> pod.at("/status/containerStatuses")
                        .findValuesAsString("reason")
                        .contains("OOMKilled"));
    }

    private void readWebhooks() throws NodeUnreachableException, ListFailedException {
        var serviceProblems = new HashMap<List<String>, Optional<String>>();
        for (var type : List.of("mutatingwebhookconfiguration", "validatingwebhookconfiguration")) {
            for (var configuration : list("/apis/admissionregistration.k8s.io/v1/" + type + "s")) {
                for (var webhook : configuration.path("webhooks")) {
                    var resources = webhook.path("rules")
                            .valueStream()
                            .flatMap(rule -> rule.path("resources").valueStream())
                            .map(resource -> resource.asString(""))
                            .distinct()
                            .toList();
                    if (resources.isEmpty()
                            || readText(webhook, "/failurePolicy").equals("Ignore")) {
                        continue;
                    }
                    var service = List.of(
                            readText(webhook, "/clientConfig/service/namespace"),
                            readText(webhook, "/clientConfig/service/name"));
                    if (!service.contains("") && !serviceProblems.containsKey(service)) {
                        serviceProblems.put(service, checkService(service.getFirst(), service.getLast()));
                    }
                    found.add(new RequiredWebhook(
                            readText(webhook, "/name"),
                            type + "/" + readText(configuration, "/metadata/name"),
                            resources,
                            serviceProblems.getOrDefault(service, Optional.empty())));
                }
            }
        }
    }

    private Optional<String> checkService(String namespace, String name)
            throws NodeUnreachableException, ListFailedException {
        var slices = list("/apis/discovery.k8s.io/v1/namespaces/" + encode(namespace)
                + "/endpointslices?labelSelector=kubernetes.io/service-name=" + encode(name));
        if (slices.stream()
                .flatMap(slice -> slice.path("endpoints").valueStream())
                .anyMatch(endpoint -> endpoint.at("/conditions/ready").asBoolean(true))) {
            return Optional.empty();
        }
        var services = list("/api/v1/namespaces/" + encode(namespace) + "/services" + BY_NAME + encode(name));
        return services.stream()
                        .anyMatch(service -> readText(service, "/spec/type").equals("ExternalName"))
                ? Optional.empty()
                : Optional.of("The Service " + namespace + "/" + name
                        + (services.isEmpty() ? " does not exist." : " has no ready endpoint."));
    }

    private List<JsonNode> list(String path) throws NodeUnreachableException, ListFailedException {
        var response = server.get(path);
        return response.readItems()
                .orElseThrow(() ->
                        new ListFailedException(path + ": " + response.error().orElse("the response is not a list")));
    }

    private void addSymptom(HostFacts host, String component, String summary, String evidence) {
        found.add(new Symptom(host.host(), component, summary, List.of(evidence), true));
    }

    private static Optional<JsonNode> findByName(List<JsonNode> objects, String name) {
        return objects.stream()
                .filter(object -> readText(object, "/metadata/name").equals(name))
                .findFirst();
    }

    private static String readText(JsonNode object, String pointer) {
        return object.at(pointer).asString("");
    }

    private static String encode(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8);
    }

    private static final class ListFailedException extends Exception {
        ListFailedException(String message) {
            super(message);
        }
    }
}
