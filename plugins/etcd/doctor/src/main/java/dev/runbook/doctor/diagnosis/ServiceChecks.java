package dev.runbook.doctor.diagnosis;

import static dev.runbook.doctor.evidence.ComponentState.KUBELET;
import static dev.runbook.steps.shared.ControlPlaneComponent.API_SERVER;
import static dev.runbook.steps.shared.ControlPlaneComponent.ETCD;

import dev.runbook.controlplane.facts.ApiServerFacts;
import dev.runbook.controlplane.facts.HostFacts;
import dev.runbook.controlplane.model.KubeadmFiles;
import dev.runbook.doctor.evidence.ComponentState;
import dev.runbook.doctor.evidence.ServiceEvidence;
import dev.runbook.doctor.evidence.ServiceObservation.DryRunWrite;
import dev.runbook.doctor.evidence.ServiceObservation.EndpointRequest;
import dev.runbook.doctor.evidence.ServiceObservation.ObservedLease;
import dev.runbook.doctor.evidence.ServiceObservation.RunningProcess;
import dev.runbook.doctor.evidence.ServiceObservation.SkippedCheck;
import dev.runbook.steps.shared.ApiServerAddress;
import dev.runbook.steps.shared.ControlPlaneComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that the cluster does its job. A failure on this level is usually the consequence of a fault in a lower layer,
 * so it is reported only if no known cause can explain it.
 */
record ServiceChecks(ClusterView cluster, ShellCommandBuilder commands) {
    /** Matches the errors of kubectl that concern its credentials, and say nothing about other clients. */
    private static final Pattern CREDENTIAL_ERROR = Pattern.compile(
            "must be logged in|\\(Unauthorized\\)|User \"[^\"]*\" cannot |error loading config file|^error: (?:tls:"
                    + " |unable to load root|invalid configuration)|Error in configuration");

    private static final String MISNAMED_ENDPOINT = "the control plane endpoint has a certificate for other names";

    /** How long after the expiry of a Lease a takeover is overdue. A candidate that restarts begins its wait anew. */
    private static final Duration TAKEOVER_PERIOD = Duration.ofSeconds(45);

    private ServiceEvidence services() {
        return cluster.evidence().services();
    }

    private AdmissionChecks admission() {
        return new AdmissionChecks(cluster, commands);
    }

    /** Returns the failures that the given causes do not explain. */
    List<Cause> findCauses(List<Cause> known) {
        if (!cluster.hasQuorum() || !cluster.alarms().isEmpty()) {
            return List.of();
        }
        var causes = new ArrayList<>(admission().findWebhookCauses());
        if (areAllApiServersReady()) {
            checkEndpoint().ifPresent(causes::add);
        }
        boolean pathWorks = causes.stream().noneMatch(Cause::isError);
        var explained = known.stream()
                .filter(Cause::isError)
                .flatMap(cause -> cause.hosts().stream())
                .toList();
        for (var host : cluster.reachableHosts()) {
            if (!explained.contains(host.host())) {
                causes.addAll(checkHost(host, pathWorks));
            }
        }
        if (Stream.concat(known.stream(), causes.stream()).noneMatch(Cause::isError)) {
            streamExpiredLeases().map(this::describeExpiredLease).forEach(causes::add);
        }
        // Check policies last, because an error would suppress the checks of writes and Leases.
        admission().checkPolicies().ifPresent(causes::add);
        return causes;
    }

    private boolean areAllApiServersReady() {
        return cluster.hostsThatMayBeDown().isEmpty()
                && cluster.facts().hostsInGroup("kube_control_plane").stream()
                        .flatMap(name ->
                                Stream.ofNullable(cluster.facts().hosts().get(name)))
                        .allMatch(host -> ApiServerFacts.of(host).isPresent()
                                && cluster.evidenceOf(host).apiServerFailure().isEmpty());
    }

    /** Returns whether requests fail in a way that makes the scheduler and the controller manager lose their Leases. */
    boolean isRequestPathBroken() {
        return isEndpointDown() || admission().findWebhookCauses().stream().anyMatch(Cause::isError);
    }

    private List<EndpointRequest> listFailedEndpointRequests() {
        return services().stream(EndpointRequest.class)
                .filter(request -> request.error()
                        .filter(CREDENTIAL_ERROR.asPredicate().negate())
                        .isPresent())
                .toList();
    }

    private boolean isEndpointDown() {
        int failed = listFailedEndpointRequests().size();
        return failed > 0 && failed == services().stream(EndpointRequest.class).count();
    }

    private boolean isEndpointMisnamed() {
        return listFailedEndpointRequests().stream()
                .allMatch(request -> request.error().orElseThrow().contains("x509: certificate is valid for"));
    }

    private Optional<Cause> checkEndpoint() {
        var failed = listFailedEndpointRequests();
        if (failed.isEmpty()) {
            return Optional.empty();
        }
        var evidence = Stream.concat(
                        failed.stream()
                                .map(request ->
                                        request.url() + ": " + request.error().orElseThrow()),
                        services().stream(EndpointRequest.class)
                                .filter(request -> request.error().isEmpty())
                                .limit(1)
                                .map(request -> request.url() + " responds to " + request.host() + "."))
                .distinct()
                .toList();
        if (isEndpointDown() && isEndpointMisnamed()) {
            return Optional.of(Cause.inCluster(
                    CauseKind.ENDPOINT_DOWN,
                    MISNAMED_ENDPOINT,
                    evidence,
                    NextStep.createManualStep(
                            "If the listed names belong to an API server of this cluster, add the name of the"
                                    + " endpoint to certSANs, and issue apiserver.crt again on every host. A"
                                    + " renewal keeps the old names. Otherwise, point the endpoint to this"
                                    + " cluster.")));
        }
        return Optional.of(Cause.onHosts(
                CauseKind.ENDPOINT_DOWN,
                isEndpointDown()
                        ? List.of()
                        : failed.stream().map(EndpointRequest::host).toList(),
                "the control plane endpoint does not respond"
                        + ErrorChain.findReason(evidence)
                                .map(ErrorChain::toClause)
                                .orElse(""),
                evidence,
                NextStep.createManualStep(
                        isEndpointDown()
                                ? "Repair the load balancer, the virtual IP address or the DNS record of the"
                                        + " endpoint. The API servers are ready at "
                                        + cluster.reachableHosts().stream()
                                                .flatMap(host -> ApiServerAddress.of(host).stream())
                                                .map(ApiServerAddress::url)
                                                .collect(Collectors.joining(", "))
                                        + "."
                                : "Check the server in the host's admin.conf, and the host's name resolution,"
                                        + " routes and firewall.")));
    }

    /** Reports the failing components of a host. A failing kubelet, member or API server explains the later ones. */
    private List<Cause> checkHost(HostFacts host, boolean pathWorks) {
        var causes = new ArrayList<Cause>();
        for (var component : Stream.concat(Stream.of(KUBELET), ControlPlaneComponent.ALL.stream())
                .toList()) {
            // CertificateChecks reports an expired admin.conf, which explains the failure of every request.
            if (component.equals(API_SERVER) && hasExpiredKubeconfig(host)) {
                continue;
            }
            // ApiReadinessChecks decides whether an API server that is not ready is a consequence of etcd's state.
            if (component.equals(API_SERVER)
                    && cluster.evidenceOf(host).apiServerFailure().isPresent()) {
                break;
            }
            var symptom = services()
                    .findSymptom(host.host(), component)
                    .filter(found -> !found.dependsOnApi() || (pathWorks && areAllApiServersReady()))
                    .map(found -> describeSymptom(host, component, found.summary(), found.evidence()));
            var cause = component.equals(API_SERVER) && pathWorks
                    ? checkWrites(host).or(() -> symptom)
                    : symptom;
            cause.ifPresent(causes::add);
            if (cause.isPresent() && List.of(KUBELET, ETCD, API_SERVER).contains(component)) {
                break;
            }
        }
        return causes;
    }

    private boolean hasExpiredKubeconfig(HostFacts host) {
        return cluster.evidence().listCertificates().stream()
                .anyMatch(file -> file.host().equals(host.host())
                        && file.path().equals(KubeadmFiles.ADMIN)
                        && file.notAfter().isBefore(cluster.evidence().time()));
    }

    /** Quotes a policy that rejected a test object. Only the user can tell whether it also rejects real objects. */
    List<String> listNotes() {
        if (admission().checkPolicies().isPresent()) {
            return List.of();
        }
        return services().stream(DryRunWrite.class)
                .filter(admission()::isRejectedByPolicy)
                .map(write -> Cause.toEvidence(AdmissionChecks.describe(write)))
                .limit(1)
                .toList();
    }

    private Optional<Cause> checkWrites(HostFacts host) {
        return admission().listFailedWrites().stream()
                .filter(write -> write.host().equals(host.host()))
                .findFirst()
                .map(write -> describeSymptom(
                        host,
                        API_SERVER,
                        hasCredentialError(write)
                                ? "cannot be used with the host's admin.conf"
                                : "is ready but rejects writes",
                        List.of(AdmissionChecks.describe(write))));
    }

    private static boolean hasCredentialError(DryRunWrite write) {
        return write.error().filter(CREDENTIAL_ERROR.asPredicate()).isPresent();
    }

    private Cause describeSymptom(HostFacts host, String component, String summary, List<String> evidence) {
        var checks = new ComponentChecks(cluster, commands, host, component);
        boolean quotesLog = evidence.stream().anyMatch(line -> line.startsWith(component + " log: "));
        var details = quotesLog
                ? evidence
                : Stream.concat(evidence.stream(), checks.quoteLog().stream()).toList();
        var cause =
                checks.findDeniedRequest(summary, details).orElseGet(() -> checks.describeSymptom(summary, details));
        return ComponentState.of(host, component).hasProcess()
                ? cause
                : cause.withAlternative(
                        checks.buildStartStep("If the reason no longer applies, start " + component + " again."));
    }

    /** Returns the expired Leases of leaders. An old Lease remains if the leader election is turned off. */
    private Stream<ObservedLease> streamExpiredLeases() {
        return services().stream(ObservedLease.class)
                .filter(lease -> lease.hasExpired() && !lease.component().equals(KUBELET))
                .filter(lease -> services().stream(RunningProcess.class)
                        .noneMatch(
                                process -> process.component().equals(lease.component()) && process.skipsElection()));
    }

    private Cause describeExpiredLease(ObservedLease lease) {
        var component = lease.component();
        return Cause.inCluster(
                CauseKind.LEASE_EXPIRED,
                "no " + component + " is the leader",
                List.of(lease.describe()),
                cluster.reachableHosts().stream()
                        .filter(host -> ComponentState.of(host, component) != ComponentState.NOT_CONFIGURED)
                        .findFirst()
                        .map(host -> NextStep.createInspectionStep(
                                "Read the log of " + component + ".", commands.formatShowLog(host, component)))
                        .orElseGet(() -> NextStep.createManualStep(
                                "Restore the manifest or the unit of " + component + ", which no examined host has.")));
    }

    /** Describes why users cannot work with the cluster although etcd and an API server are ready. */
    Optional<String> describeOutage() {
        if (isEndpointDown()) {
            return Optional.of(
                    isEndpointMisnamed() ? MISNAMED_ENDPOINT : "the control plane endpoint does not respond");
        }
        if (admission().listFailedWrites().stream()
                .anyMatch(write -> !hasCredentialError(write) && !admission().isAcceptedAnywhere(write))) {
            return Optional.of("the API rejects writes");
        }
        return streamExpiredLeases()
                .filter(lease -> !isTakeoverExpected(lease))
                .findFirst()
                .map(lease -> "no " + lease.component() + " is the leader");
    }

    private boolean isTakeoverExpected(ObservedLease lease) {
        return lease.age().compareTo(lease.duration().plus(TAKEOVER_PERIOD)) < 0
                && services().stream(RunningProcess.class)
                        .filter(process -> process.component().equals(lease.component()))
                        .anyMatch(process -> services()
                                .findSymptom(process.host(), process.component())
                                .isEmpty());
    }

    /** Returns a sentence that lists what could not be checked, or empty if everything was checked. */
    Optional<String> describeSkippedChecks() {
        var rejected = services().stream(DryRunWrite.class)
                .filter(admission()::isRejectedByPolicy)
                .map(write -> new SkippedCheck(
                        "creating a " + write.kind(), Optional.empty(), "a policy rejects the test object"));
        var byReason = Stream.concat(services().stream(SkippedCheck.class), rejected)
                .collect(Collectors.groupingBy(SkippedCheck::reason, LinkedHashMap::new, Collectors.toList()));
        var text = byReason.values().stream()
                .map(ServiceChecks::describeSkippedChecks)
                .collect(Collectors.joining("; "));
        return text.isEmpty()
                ? Optional.empty()
                : Optional.of("Not checked: " + Cause.maskSecretsAndEscape(text) + ".");
    }

    private static String describeSkippedChecks(List<SkippedCheck> checks) {
        var hosts = checks.stream()
                .flatMap(check -> check.host().stream())
                .distinct()
                .collect(Collectors.joining(", "));
        return checks.stream().map(SkippedCheck::subject).distinct().collect(Collectors.joining(", "))
                + (hosts.isEmpty() ? "" : " on " + hosts) + " ("
                + checks.getFirst().reason() + ")";
    }
}
