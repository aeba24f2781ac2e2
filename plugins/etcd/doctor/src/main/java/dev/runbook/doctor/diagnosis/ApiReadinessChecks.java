package dev.runbook.doctor.diagnosis;

import static dev.runbook.steps.shared.ControlPlaneComponent.API_SERVER;

import dev.runbook.controlplane.facts.ApiServerFacts;
import dev.runbook.controlplane.facts.HostFacts;
import dev.runbook.controlplane.model.EtcdConnectionConfig;
import dev.runbook.doctor.evidence.ComponentState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds out why the API server of a host is not ready although it can start. */
record ApiReadinessChecks(ClusterView cluster, ShellCommandBuilder commands, HostFacts host) {
    private static final Set<String> LOOPBACK = Set.of("127.0.0.1", "localhost", "::1");

    /** Matches what the API server logs when it gives up waiting for etcd. */
    private static final Pattern ETCD_TIMEOUT =
            Pattern.compile("creating (?:leases|storage factory)|context deadline exceeded");

    private ComponentChecks createApiServerChecks() {
        return new ComponentChecks(cluster, commands, host, API_SERVER);
    }

    private List<String> listEndpoints() {
        return ApiServerFacts.of(host)
                .flatMap(server -> server.flag("etcd-servers"))
                .map(urls -> List.of(urls.split(",", -1)))
                .orElse(List.of());
    }

    /** Returns the hosts whose members are configured to listen at one of the API server's etcd endpoints. */
    private List<HostFacts> findBackends() {
        return cluster.reachableHosts().stream()
                .filter(other -> listEndpoints().stream().anyMatch(endpoint -> isListeningAt(other, endpoint)))
                .toList();
    }

    private boolean isListeningAt(HostFacts other, String endpoint) {
        var wanted = EtcdConnectionConfig.fromUrl(endpoint, Optional.empty());
        if (wanted.isEmpty() || other.member().isEmpty()) {
            return false;
        }
        var member = other.member().get();
        return LOOPBACK.contains(wanted.get().host())
                ? other.equals(host) && member.access().port() == wanted.get().port()
                : member.clientUrls().stream()
                        .anyMatch(url -> EtcdConnectionConfig.fromUrl(url, Optional.empty())
                                .equals(wanted));
    }

    /** Reports an API server that is not ready and whose endpoints match no member, if all members are known. */
    Optional<Cause> checkEndpoints() {
        if (cluster.evidenceOf(host).apiServerFailure().isEmpty()
                || listEndpoints().isEmpty()
                || !findBackends().isEmpty()
                || !cluster.hasQuorum()
                || !cluster.membersWithoutReachableHost().isEmpty()) {
            return Optional.empty();
        }
        var members = cluster.healthyHosts().stream()
                .flatMap(other -> other.member().orElseThrow().clientUrls().stream())
                .collect(Collectors.joining(","));
        return Optional.of(Cause.onHost(
                CauseKind.API_SERVER_ENDPOINT,
                host,
                "the API server is not ready, and none of its etcd endpoints is a member's client URL",
                List.of(
                        "The API server has --etcd-servers=" + String.join(",", listEndpoints()),
                        "The members are at " + members),
                NextStep.createInspectionStep(
                        "Correct --etcd-servers, or repair the proxy at that address.",
                        createApiServerChecks().formatShowConfiguration())));
    }

    /** Reports an API server that is not ready although a member that it uses is healthy. */
    Optional<Cause> describeSymptom() {
        var failure = cluster.evidenceOf(host).apiServerFailure();
        var backends = findBackends();
        boolean etcdWorks = cluster.alarms().isEmpty()
                && (backends.isEmpty()
                        ? cluster.hasQuorum()
                                && cluster.healthyHosts().size()
                                        == cluster.members().size()
                        : backends.stream().anyMatch(this::isServingClients));
        if (failure.isEmpty() || !etcdWorks) {
            return Optional.empty();
        }
        if (ComponentState.of(host, API_SERVER).hasProcess()) {
            return describeUnexplainedFailure();
        }
        var log = cluster.evidenceOf(host).logOf(API_SERVER);
        if (log.findFatalMessage().filter(ETCD_TIMEOUT.asPredicate()).isEmpty()) {
            return createApiServerChecks().describeUnexplainedFailure();
        }
        return Optional.of(Cause.onHost(
                        CauseKind.COMPONENT_STOPPED,
                        host,
                        API_SERVER + " exited because it could not connect to etcd, which is healthy now",
                        createApiServerChecks().quoteLog(),
                        createApiServerChecks()
                                .buildStartStep(
                                        "Start the API server now, instead of waiting for its next automatic restart."))
                .asSymptomOf(API_SERVER, "cannot connect to etcd")
                .withAlternative(NextStep.createInspectionStep(
                        "If the API server exits again, check its etcd client certificate and read its log.",
                        commands.formatShowLog(host, API_SERVER))));
    }

    /** Reports an API server that is not ready, regardless of the state of etcd. */
    Optional<Cause> describeUnexplainedFailure() {
        var symptom = ComponentState.of(host, API_SERVER).hasProcess() ? "is running but not ready" : "is not running";
        var details = cluster.evidence().services().findSymptom(host.host(), API_SERVER).stream()
                .flatMap(found -> found.evidence().stream())
                .toList();
        return cluster.evidenceOf(host)
                .apiServerFailure()
                .map(failure -> Stream.of(
                                List.of("/readyz: " + failure),
                                details,
                                createApiServerChecks().quoteLog())
                        .flatMap(List::stream)
                        .distinct()
                        .toList())
                .map(evidence -> createApiServerChecks().describeSymptom(symptom, evidence));
    }

    private boolean isServingClients(HostFacts backend) {
        return cluster.healthyHosts().contains(backend)
                && cluster.findEntry(backend).filter(entry -> !entry.learner()).isPresent();
    }
}
