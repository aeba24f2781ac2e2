package dev.runbook.etcd.doctor.evidence;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.API_SERVER;
import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.ETCD;
import static dev.runbook.etcd.doctor.evidence.ComponentState.KUBELET;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.cluster.components.ApiServerAddress;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.DryRunWrite;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.EndpointRequest;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.SkippedCheck;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.Symptom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Asks the components of one host for their health, and sends the requests of a user from that host. */
final class HostServiceCollector {
    private static final String METADATA = """
        "metadata": {"generateName": "runbook-doctor-", "labels": {"app": "runbook-doctor"}}\
        """;

    /** Meets the restricted Pod Security Standard, and has the limits that a ResourceQuota requires. */
    private static final String POD = METADATA + """
        , "spec": {"containers": [{"name": "check", "image": "registry.k8s.io/pause:3.10",
          "resources": {"limits": {"cpu": "100m", "memory": "64Mi"}},
          "securityContext": {"runAsNonRoot": true, "allowPrivilegeEscalation": false,
            "capabilities": {"drop": ["ALL"]}, "seccompProfile": {"type": "RuntimeDefault"}}}]}\
        """;

    private static final String DEPLOYMENT = METADATA + """
        , "spec": {"selector": {"matchLabels": {"app": "runbook-doctor"}}, "template": {%s}}\
        """.formatted(POD);

    private final Node node;
    private final HostFacts host;
    private final boolean lacksLeader;
    private final List<ServiceObservation> found = new ArrayList<>();
    private Optional<Kubectl> ownServer = Optional.empty();

    /** Creates a collector, which omits the checks that need a quorum if {@code lacksLeader} is true. */
    HostServiceCollector(Node node, HostFacts host, boolean lacksLeader) {
        this.lacksLeader = lacksLeader;
        this.node = node;
        this.host = host;
    }

    /** Returns a client for the host's API server, if {@link #collect} has found that the server is ready. */
    Optional<Kubectl> ownServer() {
        return ownServer;
    }

    List<ServiceObservation> collect() throws NodeUnreachableException {
        var apiServer = sampleProcesses().get(API_SERVER);
        if (!lacksLeader) {
            found.addAll(new BootCollector(host).collect(node));
        }
        if (!lacksLeader && apiServer != null && !apiServer.failsHealthCheck()) {
            sendRequests(apiServer.passesHealthCheck());
        }
        return found;
    }

    List<ServiceObservation> collectProcesses() throws NodeUnreachableException {
        sampleProcesses();
        return found;
    }

    /** Samples all components in one round trip, and returns those that are running. */
    private Map<String, ProcessSample> sampleProcesses() throws NodeUnreachableException {
        var components = new ArrayList<>(ControlPlaneComponent.ALL);
        components.removeIf(component -> ComponentState.of(host, component) == ComponentState.NOT_CONFIGURED);
        // Static pods need a kubelet, even if its unit is masked or has another name.
        if (ComponentState.hasStaticPods(host)) {
            components.addFirst(KUBELET);
        }
        var results = splitSamples(buildSampleQuery(components).sendTo(node), components.size())
                .iterator();
        var samples = new HashMap<String, ProcessSample>();
        for (var component : components) {
            var result = results.next();
            if (result instanceof HostQueryResult.TextResult(var text)
                    && ServiceQuery.findProperty(text, "id").isPresent()) {
                samples.put(component, addSample(new ProcessSample(host.host(), component, text)));
            } else if (result instanceof HostQueryResult.QueryFailure(var reason) && !component.equals(ETCD)) {
                skip("the health of " + component, reason);
            } else if (!component.equals(ETCD)) {
                // The facts already show whether etcd is healthy.
                found.add(new Symptom(host.host(), component, "is not running", List.of(), true));
            }
        }
        return samples;
    }

    private ServiceQuery buildSampleQuery(List<String> components) {
        // A member that does not respond yet may still be creating its files.
        var arguments = new ArrayList<>(host.member()
                .filter(_ -> host.memberStatus().isPresent())
                .map(own -> List.of(own.data().path() + "/member/snap", own.walPath()))
                .orElse(List.of("", "")));
        for (var component : components) {
            arguments.add(component);
            arguments.add(ComponentState.findUnit(host, component)
                    .map(SystemdUnitFacts::unit)
                    .orElse(""));
        }
        return new ServiceQuery(
                lacksLeader ? "doctor_sample_processes_without_leader" : "doctor_sample_processes", arguments);
    }

    /** Returns one result for each of the components that {@code doctor_sample_processes} was called with. */
    static List<HostQueryResult> splitSamples(HostQueryResult result, int count) {
        if (!(result instanceof HostQueryResult.TextResult(var text))) {
            return Collections.nCopies(count, result);
        }
        var fields = text.split("\0", -1);
        if (fields.length != 2 * count + 1) {
            return Collections.nCopies(count, new HostQueryResult.QueryFailure("the host's response is incomplete"));
        }
        var samples = new ArrayList<HostQueryResult>();
        for (int index = 0; index < count; index++) {
            var status = fields[2 * index];
            var output = fields[2 * index + 1];
            samples.add(
                    status.equals("0")
                            ? new HostQueryResult.TextResult(output)
                            : new HostQueryResult.QueryFailure(
                                    output.isEmpty()
                                            ? "exit status " + status
                                            : output.lines().toList().getLast()));
        }
        return samples;
    }

    private ProcessSample addSample(ProcessSample sample) {
        found.addAll(sample.toObservations());
        var manifest = host.manifest(sample.component()).map(FileFacts::text);
        if (sample.rejectsProbeOf(manifest.orElse(""))) {
            var evidence = "The kubelet sends its probes without credentials, and restarts the pod if they fail.";
            found.add(new Symptom(host.host(), sample.component(), "rejects its probes", evidence));
        }
        host.memberStatus()
                .flatMap(status -> MemberFileCheck.findFault(host.host(), sample.output(), status.version()))
                .ifPresent(found::add);
        return sample;
    }

    private void sendRequests(boolean isKnownToBeReady) throws NodeUnreachableException {
        var server = ApiServerAddress.of(host).map(ApiServerAddress::url);
        if (server.isEmpty()) {
            return;
        }
        var result = new ServiceQuery("doctor_find_kubeconfig", List.of(server.get())).sendTo(node);
        if (!(result instanceof HostQueryResult.TextResult(var text))) {
            skip("API requests", result instanceof HostQueryResult.QueryFailure(var reason) ? reason : "no kubeconfig");
            return;
        }
        var kubeconfig = ServiceQuery.findProperty(text, "kubeconfig").orElse("");
        var endpoint = new Kubectl(node, List.of("--kubeconfig=" + kubeconfig));
        var own = endpoint.withServer(server.get());
        if (!isKnownToBeReady && !checkRequest(own, "/readyz", "fails its health check", false)) {
            return;
        }
        ownServer = Optional.of(own);
        var url = ServiceQuery.findProperty(text, "url").orElse("the server in " + kubeconfig);
        var command = new ArrayList<>(own.options());
        ServiceQuery.findProperty(text, "kubectl").ifPresent(command::addFirst);
        found.add(new EndpointRequest(host.host(), url, command, checkEndpoint(endpoint, own)));
        found.add(write(own, "v1", "Pod", POD));
        var name = ClusterObjectReader.findNodeName(host);
        if (name.isPresent()
                && new ServiceEvidence(found).findSymptom(host.host(), KUBELET).isEmpty()) {
            // The kubelet authorizes the request with a write through the endpoint.
            var path = "/api/v1/nodes/" + name.get() + "/proxy/healthz";
            checkRequest(own, path, "cannot query the kubelet of its host", true);
        }
    }

    /** Tries twice, because a load balancer may need a failed request to notice that one API server is down. */
    private Optional<String> checkEndpoint(Kubectl endpoint, Kubectl own) throws NodeUnreachableException {
        var error = endpoint.respondsPromptly()
                ? Optional.<String>empty()
                : endpoint.get("/version").error();
        if (error.isEmpty() || own.respondsPromptly()) {
            return error;
        }
        // The endpoint is not at fault if a request that bypasses the endpoint fails too.
        var summary = "fails a request both directly and through the endpoint";
        found.add(new Symptom(host.host(), API_SERVER, summary, error.get()));
        return Optional.empty();
    }

    private boolean checkRequest(Kubectl server, String path, String summary, boolean dependsOnApi)
            throws NodeUnreachableException {
        var error = server.get(path).error();
        // A kubelet may run static pods without a node. The nodes are checked separately.
        error.filter(message -> !message.contains("(NotFound)"))
                .ifPresent(message -> found.add(
                        new Symptom(host.host(), API_SERVER, summary, List.of(path + ": " + message), dependsOnApi)));
        return error.isEmpty();
    }

    /** Tries the other common kinds. Webhooks apply to all API servers alike, so one server is enough. */
    static List<DryRunWrite> writeOtherKinds(Kubectl server) throws NodeUnreachableException {
        return List.of(write(server, "apps/v1", "Deployment", DEPLOYMENT), write(server, "v1", "ConfigMap", METADATA));
    }

    private static DryRunWrite write(Kubectl server, String version, String kind, String fields)
            throws NodeUnreachableException {
        var path = (version.contains("/") ? "/apis/" : "/api/") + version + "/namespaces/default/"
                + kind.toLowerCase(Locale.ROOT) + "s";
        var object = "{\"apiVersion\": \"%s\", \"kind\": \"%s\", %s}".formatted(version, kind, fields);
        // Without the random part of the name, the same fault has the same message on every host.
        var error = server.createAsDryRun(path, object)
                .error()
                .map(text -> text.replaceAll("(runbook-doctor)-\\w{5}", "$1"));
        return new DryRunWrite(server.host().name(), kind, error);
    }

    private void skip(String subject, String reason) {
        found.add(new SkippedCheck(subject, Optional.of(host.host()), reason));
    }
}
