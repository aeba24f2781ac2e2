package dev.runbook.etcd.doctor.evidence;

import static dev.runbook.etcd.doctor.evidence.Kubectl.encode;
import static dev.runbook.etcd.doctor.evidence.Kubectl.readText;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.etcd.doctor.evidence.Kubectl.RequestFailedException;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.BrokenExtension;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.RequiredWebhook;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.SkippedCheck;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** Follows the references from admission webhooks, aggregated APIs and conversion webhooks to their Services. */
final class ExtensionReader {
    /** Prints the name and the Service of each definition. Their schemas can have hundreds of megabytes in total. */
    private static final String CONVERSIONS =
            "{range .items[*]}{.metadata.name} {.spec.conversion.webhook.clientConfig.service}{\"\\n\"}{end}";

    private final Kubectl server;
    private final List<ServiceObservation> found = new ArrayList<>();
    private final Map<String, Optional<ServiceProblem>> problemsByService = new HashMap<>();

    /** Why a backend cannot serve requests, as a complete sentence. */
    private record ServiceProblem(String description, boolean isServiceMissing) {
        static ServiceProblem of(String namespace, String name, String fault, boolean isServiceMissing) {
            return new ServiceProblem("The Service " + namespace + "/" + name + " " + fault + ".", isServiceMissing);
        }

        BrokenExtension breaks(String type, String name) {
            return new BrokenExtension(type, name, description, isServiceMissing);
        }
    }

    ExtensionReader(Kubectl server) {
        this.server = server;
    }

    List<ServiceObservation> read() throws NodeUnreachableException, RequestFailedException {
        for (var type : List.of("mutatingwebhookconfiguration", "validatingwebhookconfiguration")) {
            for (var configuration : server.list("/apis/admissionregistration.k8s.io/v1/" + type + "s")) {
                for (var webhook : configuration.path("webhooks")) {
                    readWebhook(type, readText(configuration, "/metadata/name"), webhook);
                }
            }
        }
        for (var api : server.list("/apis/apiregistration.k8s.io/v1/apiservices")) {
            var available = Kubectl.findCondition(api, "Available");
            if (readText(available, "/status").equals("False")) {
                var problem = checkService(api.at("/spec/service"))
                        .orElse(new ServiceProblem(readText(available, "/message"), false));
                found.add(problem.breaks("apiservice", readText(api, "/metadata/name")));
            }
        }
        var conversions = server.project("customresourcedefinitions.v1.apiextensions.k8s.io", CONVERSIONS);
        conversions
                .error()
                .ifPresent(error -> found.add(new SkippedCheck("conversion webhooks", Optional.empty(), error)));
        for (var line : conversions.body().lines().toList()) {
            var name = line.split(" ", 2)[0];
            checkService(Kubectl.parseJson(line.substring(name.length())))
                    .ifPresent(problem -> found.add(problem.breaks("crd", name)));
        }
        return found;
    }

    private void readWebhook(String type, String configuration, JsonNode webhook)
            throws NodeUnreachableException, RequestFailedException {
        var resources = webhook.path("rules").findValues("resources").stream()
                .flatMap(JsonNode::valueStream)
                .map(resource -> resource.asString(""))
                .distinct()
                .toList();
        if (resources.isEmpty()) {
            return;
        }
        var name = readText(webhook, "/name");
        var problem = checkService(webhook.at("/clientConfig/service"));
        if (readText(webhook, "/failurePolicy").equals("Ignore")) {
            problem.ifPresent(fault -> found.add(fault.breaks(type, configuration)));
        } else {
            found.add(new RequiredWebhook(
                    name, type + "/" + configuration, resources, problem.map(ServiceProblem::description)));
        }
    }

    /** Returns why a Service cannot serve requests. The reference is missing if the backend has a URL instead. */
    private Optional<ServiceProblem> checkService(JsonNode reference)
            throws NodeUnreachableException, RequestFailedException {
        var namespace = encode(readText(reference, "/namespace"));
        var name = encode(readText(reference, "/name"));
        var port = reference.path("port").asString("443");
        var key = namespace + "/" + name + ":" + port;
        if (!name.isEmpty() && !problemsByService.containsKey(key)) {
            problemsByService.put(key, findProblem(namespace, name, port));
        }
        return problemsByService.getOrDefault(key, Optional.empty());
    }

    private Optional<ServiceProblem> findProblem(String namespace, String name, String port)
            throws NodeUnreachableException, RequestFailedException {
        var services = server.list("/api/v1/namespaces/" + namespace + "/services?fieldSelector=metadata.name=" + name);
        if (services.isEmpty()) {
            return Optional.of(ServiceProblem.of(namespace, name, "does not exist", true));
        }
        if (readText(services.getFirst(), "/spec/type").equals("ExternalName")) {
            return Optional.empty();
        }
        if (!services.getFirst().at("/spec/ports").findValuesAsString("port").contains(port)) {
            return Optional.of(ServiceProblem.of(namespace, name, "has no port " + port, false));
        }
        var slices = server.list("/apis/discovery.k8s.io/v1/namespaces/" + namespace
                + "/endpointslices?labelSelector=kubernetes.io/service-name=" + name);
        boolean hasBackend = slices.stream()
                .flatMap(slice -> slice.path("endpoints").valueStream())
                .anyMatch(endpoint -> endpoint.at("/conditions/ready").asBoolean(true));
        return hasBackend
                ? Optional.empty()
                : Optional.of(ServiceProblem.of(namespace, name, "has no ready endpoint", false));
    }
}
