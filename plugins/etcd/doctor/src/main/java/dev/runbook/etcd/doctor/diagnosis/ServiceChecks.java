package dev.runbook.etcd.doctor.diagnosis;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.API_SERVER;
import static dev.runbook.etcd.doctor.evidence.ComponentState.KUBELET;

import dev.runbook.etcd.cluster.components.ApiServerAddress;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.doctor.evidence.ComponentState;
import dev.runbook.etcd.doctor.evidence.ServiceEvidence;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.ControllerFault;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.DryRunWrite;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.EndpointRequest;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.ObservedLease;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.RequiredWebhook;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.RunningProcess;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.SkippedCheck;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.Symptom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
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
        var causes = new ArrayList<>(known);
        causes.addAll(admission().findWebhookCauses());
        // A load balancer may send some requests to the API server that has failed.
        if (cluster.listHostsWithoutApi().isEmpty() || isEndpointDown()) {
            checkEndpoint().ifPresent(causes::add);
        }
        for (var host : cluster.reachableHosts()) {
            checkComponent(host, KUBELET, causes).ifPresent(causes::add);
            ControlPlaneComponent.ALL.forEach(
                    name -> checkComponent(host, name, causes).ifPresent(causes::add));
        }
        causes.addAll(new ObjectChecks(cluster, commands).findCauses(this::shouldWork));
        var unexplained = streamExpiredLeases().filter(lease -> !isExplained(lease, causes));
        causes.addAll(unexplained.map(this::describeExpiredLease).toList());
        admission().checkPolicies().ifPresent(causes::add);
        return causes.subList(known.size(), causes.size());
    }

    /** Returns whether requests fail in a way that makes the scheduler and the controller manager lose their Leases. */
    boolean isRequestPathBroken() {
        return isEndpointDown() || admission().blocksLeases();
    }

    /** Returns whether a component has a leader, and no symptom that is a more direct sign than its unfinished work. */
    private boolean shouldWork(String component) {
        return !isRequestPathBroken()
                && streamExpiredLeases().noneMatch(lease -> lease.component().equals(component))
                && !services().has(Symptom.class, sign -> !sign.dependsOnApi() && component.equals(sign.component()));
    }

    /** Returns whether a cause is in the component or in a layer below it. A kubelet does not affect direct checks. */
    private static boolean isExplained(HostFacts host, String component, boolean isDirect, List<Cause> causes) {
        return causes.stream()
                .filter(cause -> cause.isError() && cause.hosts().contains(host.host()))
                .anyMatch(cause -> cause.component().equals(component)
                        || !(cause.concernsController()
                                || (isDirect && cause.component().equals(KUBELET))));
    }

    private boolean isExplained(ObservedLease lease, List<Cause> causes) {
        return causes.stream().anyMatch(Cause::isError)
                && (isTakeoverExpected(lease)
                        || isRequestPathBroken()
                        || lacksPermission(lease.component())
                        || streamHostsWith(lease.component())
                                .allMatch(host -> isExplained(host, lease.component(), false, causes)));
    }

    private Stream<HostFacts> streamHostsWith(String component) {
        return cluster.reachableHosts().stream()
                .filter(host -> ComponentState.of(host, component) != ComponentState.NOT_CONFIGURED);
    }

    private boolean lacksPermission(String name) {
        return services().has(ControllerFault.class, it -> it.lacksPermission() && name.equals(it.controller()));
    }

    private List<EndpointRequest> listFailedEndpointRequests() {
        return services().stream(EndpointRequest.class)
                .filter(request -> request.error().isPresent() && !isCredentialError(request.error()))
                .toList();
    }

    private boolean isEndpointDown() {
        int failed = listFailedEndpointRequests().size();
        return failed > 0 && failed == services().stream(EndpointRequest.class).count();
    }

    private boolean isEndpointMisnamed() {
        var errors = listFailedEndpointRequests().stream().flatMap(request -> request.error().stream());
        return isEndpointDown() && errors.allMatch(error -> error.contains("x509: certificate is valid for"));
    }

    private String describeEndpointFailure() {
        return isEndpointMisnamed()
                ? "the control plane endpoint has a certificate for other names"
                : "the control plane endpoint does not respond";
    }

    private Optional<Cause> checkEndpoint() {
        var failed = listFailedEndpointRequests();
        if (failed.isEmpty()) {
            return Optional.empty();
        }
        var evidence = new LinkedHashSet<String>();
        failed.forEach(
                request -> evidence.add(request.url() + ": " + request.error().orElseThrow()));
        var summary = describeEndpointFailure();
        var hosts = List.<String>of();
        var advice = "If the listed names belong to an API server of this cluster, add the name of the endpoint to"
                + " certSANs, and issue apiserver.crt again on every host. A renewal keeps the old names. Otherwise,"
                + " point the endpoint to this cluster.";
        if (!isEndpointMisnamed()) {
            summary += ErrorChain.findReason(List.copyOf(evidence))
                    .map(ErrorChain::toClause)
                    .orElse("");
            var servers =
                    cluster.listWorkingHosts(API_SERVER).stream().flatMap(host -> ApiServerAddress.of(host).stream());
            advice =
                    "Repair the load balancer, the virtual IP address or the DNS record of the endpoint. The API servers"
                            + " are ready at "
                            + servers.map(ApiServerAddress::url).collect(Collectors.joining(", ")) + ".";
        }
        if (!isEndpointDown()) {
            hosts = failed.stream().map(EndpointRequest::host).toList();
            advice = "The endpoint responds to other hosts. Check the server in the host's admin.conf, and the host's"
                    + " name resolution, routes and firewall.";
        }
        var step = NextStep.createManualStep(advice);
        return Optional.of(Cause.onHosts(CauseKind.ENDPOINT_DOWN, hosts, summary, List.copyOf(evidence), step));
    }

    private Optional<Cause> checkComponent(HostFacts host, String component, List<Cause> causes) {
        boolean lacksApi = cluster.evidenceOf(host).apiServerFailure().isPresent();
        // ApiReadinessChecks reports an API server that is not ready, and CertificateChecks an expired admin.conf.
        if ((lacksApi && ControlPlaneComponent.KUBERNETES_COMPONENTS.contains(component))
                || (component.equals(API_SERVER) && hasExpiredKubeconfig(host))) {
            return Optional.empty();
        }
        Optional<Symptom> rejectedWrite = Optional.empty();
        if (component.equals(API_SERVER) && !isEndpointDown()) {
            rejectedWrite = findRejectedWrite(host);
        }
        return rejectedWrite
                .or(() -> services().findSymptom(host.host(), component))
                .filter(symptom ->
                        !symptom.dependsOnApi() || !(lacksApi || isRequestPathBroken() || lacksPermission(component)))
                .filter(symptom -> !isExplained(host, component, !symptom.dependsOnApi(), causes))
                .filter(symptom -> !symptom.dependsOnApi() || !mayReportLate(host, causes))
                .map(symptom -> describeSymptom(host, symptom));
    }

    /**
     * Returns whether the status in the API may lag, because a kubelet that starts reports its pods as not ready until
     * it has probed them. The examination waits for that only if it has found no other fault.
     */
    private boolean mayReportLate(HostFacts host, List<Cause> causes) {
        return causes.stream().anyMatch(Cause::isError)
                && streamProcesses(KUBELET).anyMatch(it -> it.host().equals(host.host()) && it.isStarting());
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

    /** Finds a failed write. AdmissionChecks reports those that name a webhook. */
    private Optional<Symptom> findRejectedWrite(HostFacts host) {
        for (var write : admission().listFailedWrites()) {
            var error = AdmissionChecks.describe(write);
            if (write.host().equals(host.host())
                    && !services().has(RequiredWebhook.class, webhook -> AdmissionChecks.names(error, webhook))) {
                var summary = isCredentialError(write.error())
                        ? "cannot be used with the host's admin.conf"
                        : "is ready but rejects writes";
                return Optional.of(new Symptom(host.host(), API_SERVER, summary, error));
            }
        }
        return Optional.empty();
    }

    private static boolean isCredentialError(Optional<String> error) {
        return error.filter(CREDENTIAL_ERROR.asPredicate()).isPresent();
    }

    private Cause describeSymptom(HostFacts host, Symptom symptom) {
        var component = symptom.component();
        var checks = new ComponentChecks(cluster, commands, host, component);
        var evidence = new ArrayList<>(checks.describe(symptom));
        if (symptom.loggedError().isEmpty()) {
            evidence.addAll(checks.quoteLog());
        }
        if (symptom.kind() == Symptom.Kind.UNREGISTERED_NODE) {
            var advice = "Restart the kubelet, which registers the node. Then restore the node's labels and taints.";
            var restart = commands.buildRepair(advice, host, List.of(ComponentChecks.RESTART_KUBELET));
            var other = NextStep.createManualStep(ComponentChecks.CHECK_NODE_NAME);
            return Cause.onHost(CauseKind.KUBELET_DOWN, host, "kubelet " + symptom.summary(), evidence, restart, other)
                    .withComponent(KUBELET);
        }
        if (symptom.dependsOnApi() && !cluster.listHostsWithoutApi().isEmpty()) {
            evidence.add("This may follow from the missing API server on "
                    + String.join(", ", cluster.listHostsWithoutApi()) + ".");
        }
        return checks.describeSymptom(symptom.summary(), evidence);
    }

    /** Returns the expired Leases of leaders. An old Lease remains if the leader election is turned off. */
    private Stream<ObservedLease> streamExpiredLeases() {
        return services().stream(ObservedLease.class)
                .filter(lease -> lease.hasExpired() && !lease.component().equals(KUBELET))
                .filter(lease -> streamProcesses(lease.component()).noneMatch(RunningProcess::skipsElection));
    }

    private Stream<RunningProcess> streamProcesses(String component) {
        return services().stream(RunningProcess.class).filter(process -> component.equals(process.component()));
    }

    private Cause describeExpiredLease(ObservedLease lease) {
        var name = lease.component();
        var step = streamHostsWith(name)
                .map(host -> commands.formatShowLog(host, name))
                .map(command -> NextStep.createInspectionStep("Read the log of " + name + ".", command))
                .findFirst()
                .orElse(NextStep.createManualStep("Restore the manifest or the unit, which no examined host has."));
        return Cause.inCluster(
                CauseKind.LEASE_EXPIRED, "no " + name + " is the leader", List.of(lease.describe()), step);
    }

    /** Describes why users cannot work with the cluster although etcd and an API server are ready. */
    Optional<String> describeOutage() {
        if (isEndpointDown()) {
            return Optional.of(describeEndpointFailure());
        }
        if (admission().listFailedWrites().stream()
                .anyMatch(write ->
                        !isCredentialError(write.error()) && !admission().isAcceptedAnywhere(write))) {
            return Optional.of("the API rejects writes");
        }
        return streamExpiredLeases()
                .filter(lease -> !isTakeoverExpected(lease))
                .findFirst()
                .map(lease -> "no " + lease.component() + " is the leader");
    }

    private boolean isTakeoverExpected(ObservedLease lease) {
        var symptoms = streamProcesses(lease.component()).map(it -> services().findSymptom(it.host(), it.component()));
        return lease.age().compareTo(lease.duration().plus(TAKEOVER_PERIOD)) < 0
                && symptoms.anyMatch(Optional::isEmpty);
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
        if (text.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("Not checked: " + Cause.maskSecretsAndEscape(text) + ".");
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
