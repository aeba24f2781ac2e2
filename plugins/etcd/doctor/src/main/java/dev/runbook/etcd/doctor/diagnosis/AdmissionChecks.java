package dev.runbook.etcd.doctor.diagnosis;

import dev.runbook.etcd.doctor.evidence.ServiceEvidence;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.DryRunWrite;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.RequiredWebhook;
import dev.runbook.etcd.doctor.evidence.ServiceObservation.Symptom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds out why the API servers reject writes although they are ready. */
record AdmissionChecks(ClusterView cluster, ShellCommandBuilder commands) {
    /** Matches the decision of a policy that works, and that may well accept the objects of the cluster's users. */
    private static final Pattern POLICY_DECISION =
            Pattern.compile("denied the request|denied request|violates PodSecurity|(?:exceeded|failed) quota|usage per"
                    + " (?:Container|Pod)|limit to request ratio|does not support dry run|image policy webhook backend"
                    + " denied");

    /** Matches the denial by an admission policy that cannot be evaluated for any object (kubernetes#130887). */
    private static final Pattern BROKEN_POLICY =
            Pattern.compile("failed to configure (?:policy|binding)|compilation error");

    private static final Pattern TIMEOUT = Pattern.compile("(?i)deadline exceeded|timeout exceeded|i/o timeout");

    private ServiceEvidence services() {
        return cluster.evidence().services();
    }

    /** Returns the failed writes, except for those that a policy has rejected on all API servers. */
    List<DryRunWrite> listFailedWrites() {
        return services().stream(DryRunWrite.class)
                .filter(write -> write.error().isPresent() && !isRejectedByPolicy(write))
                .toList();
    }

    boolean isRejectedByPolicy(DryRunWrite write) {
        var isDecision =
                POLICY_DECISION.asPredicate().and(BROKEN_POLICY.asPredicate().negate());
        return write.error().filter(isDecision).isPresent() && !isAcceptedAnywhere(write);
    }

    boolean isAcceptedAnywhere(DryRunWrite write) {
        return services()
                .has(
                        DryRunWrite.class,
                        other -> other.equals(new DryRunWrite(other.host(), write.kind(), Optional.empty())));
    }

    /**
     * Reports policies that reject every test object. This is not an outage, because they may apply only to the
     * namespace of the test.
     */
    Optional<Cause> checkPolicies() {
        var writes = services().stream(DryRunWrite.class).toList();
        if (writes.isEmpty() || !writes.stream().allMatch(this::isRejectedByPolicy)) {
            return Optional.empty();
        }
        var summary = "a policy rejects every test object, and may block the writes of users";
        var evidence = writes.stream().map(AdmissionChecks::describe).distinct().toList();
        var step = NextStep.createManualStep("Apply one of your own manifests with --dry-run=server. If it is rejected"
                + " too, correct the policy that the error names. Otherwise, let the policy admit ConfigMaps in the"
                + " namespace default, so that writes can be checked.");
        return Optional.of(Cause.inCluster(CauseKind.ADMISSION_POLICY, summary, evidence, step));
    }

    /** Returns whether a webhook that cannot be called keeps the components from renewing their Leases. */
    boolean blocksLeases() {
        return services().stream(RequiredWebhook.class)
                .filter(webhook ->
                        webhook.resources().stream().anyMatch(name -> name.matches("(\\*|leases|nodes)(/.*)?")))
                .anyMatch(
                        webhook -> checkWebhook(webhook).filter(Cause::isError).isPresent());
    }

    List<Cause> findWebhookCauses() {
        return services().stream(RequiredWebhook.class)
                .flatMap(webhook -> checkWebhook(webhook).stream())
                .toList();
    }

    private Optional<Cause> checkWebhook(RequiredWebhook webhook) {

        var writes = listFailedWrites().stream()
                .filter(write -> names(write.error().orElseThrow(), webhook))
                .toList();
        var logged = services().stream(Symptom.class)
                .flatMap(symptom -> Stream.concat(symptom.evidence().stream(), symptom.loggedError().stream()));
        var error = Stream.concat(writes.stream().map(AdmissionChecks::describe), logged)
                .filter(line -> names(line, webhook))
                .findFirst();
        if (error.isEmpty() && webhook.serviceProblem().isEmpty()) {
            return Optional.empty();
        }
        var evidence = new ArrayList<>(error.stream().toList());
        webhook.serviceProblem().ifPresent(evidence::add);
        evidence.add(webhook.configuration() + " has failurePolicy Fail for these resources: "
                + String.join(", ", webhook.resources()));
        var hosts = writes.stream()
                .filter(this::isAcceptedAnywhere)
                .map(DryRunWrite::host)
                .distinct()
                .toList();
        var bypass =
                buildBypassStep(webhook, error.filter(TIMEOUT.asPredicate()).isPresent());
        var summary = "the admission webhook " + webhook.name() + " cannot be called, and blocks writes";
        if (!hosts.isEmpty()) {
            var check =
                    NextStep.createManualStep("Other API servers can call the webhook. Check kube-proxy, the network"
                            + " plugin and the firewall on this host, and each replica of the webhook.");
            return Optional.of(Cause.onHosts(CauseKind.ADMISSION_WEBHOOK, hosts, summary, evidence, check, bypass));
        }
        var cause = Cause.inCluster(CauseKind.ADMISSION_WEBHOOK, summary, evidence, bypass);
        // Without a failed request, it is not known whether the selectors of the webhook match any object.
        return Optional.of(error.isPresent() ? cause : cause.asWarning());
    }

    /** Builds the patch of a webhook configuration, which is possible because no webhook can intercept it. */
    private NextStep buildBypassStep(RequiredWebhook webhook, boolean timesOut) {
        // A leader gives up the renewal of its Lease after 5 s, which is less than the default timeout of a webhook.
        var patch = "webhooks: [{name: " + webhook.name() + ", failurePolicy: Ignore"
                + (timesOut ? ", timeoutSeconds: 1" : "") + "}]";
        return new NextStep(
                "Repair the backend of the webhook. If that needs writes or takes too long, let requests pass without"
                        + " the webhook, and undo this change afterwards.",
                List.of(new ObjectChecks(cluster, commands)
                        .formatKubectl(List.of("patch", webhook.configuration(), "-p", patch))),
                "objects are admitted without the webhook's checks and changes while it is down; no data loss");
    }

    static boolean names(String error, RequiredWebhook webhook) {
        return error.replace("\\", "").contains("failed calling webhook \"" + webhook.name() + "\"");
    }

    static String describe(DryRunWrite write) {
        return "Creating a " + write.kind() + " as a dry run failed: "
                + write.error().orElseThrow();
    }
}
