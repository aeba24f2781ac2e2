package dev.runbook.etcd.doctor.diagnosis;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.API_SERVER;
import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.ETCD;

import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.doctor.evidence.ComponentState;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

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
        var urls = member.clientUrls().stream().map(url -> EtcdConnectionConfig.fromUrl(url, Optional.empty()));
        return LOOPBACK.contains(wanted.get().host())
                ? other.equals(host) && member.access().port() == wanted.get().port()
                : urls.anyMatch(wanted::equals);
    }

    /** Reports the KMS plugins that do not work. An API server needs up to a minute to notice that. */
    List<Cause> findKmsCauses() {
        List<Cause> causes = new ArrayList<>();
        for (var unmet : host.listUnmetPrerequisites()) {
            if (unmet.requirement() instanceof StartupRequirement.RequiredKmsPlugin plugin) {
                var evidence = new ArrayList<>(List.of("The API server needs " + plugin.describe() + "."));
                cluster.evidenceOf(host).apiServerFailure().ifPresent(failure -> evidence.add("/readyz: " + failure));
                var advice =
                        "Start or repair the KMS plugin. Do not restart the API servers until the plugin works: a running API server has cached its data keys, but a new one cannot read any encrypted object.";
                causes.add(Cause.onHost(
                        CauseKind.KMS_PLUGIN, host, unmet.unmetReason().orElseThrow(), evidence, advice));
            }
        }
        return causes;
    }

    /** Reports an API server that is not ready although a member that it uses is healthy. */
    Optional<Cause> describeSymptom() {
        var failure = cluster.evidenceOf(host).apiServerFailure();
        var backends = findBackends();
        boolean etcdWorks = cluster.alarms().isEmpty()
                && (backends.isEmpty()
                        ? cluster.hasQuorum() && !hasFailedMember()
                        : backends.stream().anyMatch(this::isServingClients));
        if (failure.isEmpty() || !etcdWorks || !findKmsCauses().isEmpty()) {
            return Optional.empty();
        }
        if (ComponentState.of(host, API_SERVER).hasProcess()) {
            return describeUnexplainedFailure();
        }
        var checks = createApiServerChecks();
        var fatal = cluster.evidenceOf(host).logOf(API_SERVER).findFatalMessage();
        if (fatal.filter(ETCD_TIMEOUT.asPredicate()).isEmpty()) {
            return checks.describeUnexplainedFailure();
        }
        if (backends.isEmpty()) {
            return describeUnexplainedFailure();
        }
        var summary = API_SERVER + " exited because it could not connect to etcd, which is healthy now";
        var start =
                checks.buildStartStep("Start the API server now, instead of waiting for its next automatic restart.");
        var other = NextStep.createManualStep("If the API server exits again, check its etcd client certificate.");
        var cause = Cause.onHost(CauseKind.COMPONENT_STOPPED, host, summary, checks.quoteLog(), start, other);
        return Optional.of(cause.asSymptomOf(API_SERVER, "cannot connect to etcd"));
    }

    /** Reports an API server that is not ready, regardless of the state of etcd. */
    Optional<Cause> describeUnexplainedFailure() {
        var symptom = ComponentState.of(host, API_SERVER).hasProcess() ? "is running but not ready" : "is not running";
        return cluster.evidenceOf(host).apiServerFailure().map(failure -> {
            var evidence = new LinkedHashSet<String>();
            boolean knowsAllMembers = cluster.membersWithoutReachableHost().isEmpty();
            if (knowsAllMembers && !listEndpoints().isEmpty() && findBackends().isEmpty()) {
                evidence.add("--etcd-servers: no examined member listens at " + String.join(",", listEndpoints()));
            }
            evidence.add("/readyz: " + failure);
            var direct = cluster.evidence().services().findSymptom(host.host(), API_SERVER);
            direct.ifPresent(found -> evidence.addAll(createApiServerChecks().describe(found)));
            evidence.addAll(createApiServerChecks().quoteLog());
            return createApiServerChecks().describeSymptom(symptom, List.copyOf(evidence));
        });
    }

    /** A host whose etcd configuration is missing or invalid has no member in its facts, but should have one. */
    private boolean hasFailedMember() {
        return host.member().isPresent()
                ? !isServingClients(host)
                : cluster.etcdHostNames().contains(host.host())
                        && !ComponentState.of(host, ETCD).hasProcess();
    }

    private boolean isServingClients(HostFacts backend) {
        return cluster.healthyHosts().contains(backend)
                && cluster.findEntry(backend).filter(entry -> !entry.learner()).isPresent();
    }
}
