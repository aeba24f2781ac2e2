package dev.runbook.etcd.operations.certificates;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.StepOutputDeclaration;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.ValueType;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.transport.HostSideReplacement;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.CertificateFile;
import dev.runbook.etcd.cluster.facts.CertificateFile.CertificateRole;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.NewControlPlaneFacts;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.planning.RunDirectories;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import dev.runbook.etcd.core.client.PemCertificates;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Replaces certificates with equivalent certificates that expire later. The step does not query any member or API
 * server, so it works even if all certificates have expired.
 */
public final class RenewCertificatesStep extends ControlPlaneStep<RenewCertificatesStep.Parameters> {
    /**
     * The time allowed for a rollback. A certificate that expires within this period may no longer be valid when a
     * rollback puts it back.
     */
    private static final Duration ROLLBACK_MARGIN = Duration.ofDays(1);

    private static final Set<CertificateRole> KUBELET_ROLES = Set.of(
            CertificateRole.KUBELET_CLIENT, CertificateRole.KUBELET_SERVING, CertificateRole.KUBELET_SELF_SIGNED);

    public record Parameters(
            @Doc("Validity period of a renewed certificate in days, from 1 to 36500.") @Default("365")
            int days,

            @Doc("Renew only certificates that expire within this number of days. If 0, every certificate whose"
                    + " lifetime would be extended is renewed.")
            @Default("0")
            int withinDays,

            @Doc("CA private keys on this machine, as unencrypted PEM files. Required if no host has the keys.")
            List<Path> caKeys,

            @Doc("Certificate files to leave unchanged, such as those issued by a public CA.")
            List<String> except,

            @Doc("DNS names and IP addresses to add to the certificate of every API server.")
            List<String> sans) {
        public Parameters {
            if (days < 1 || days > 36_500 || withinDays < 0 || withinDays > days) {
                throw new IllegalArgumentException(
                        "`days` must be between 1 and 36500, and `within_days` must be between 0 and the value of"
                                + " `days`");
            }
            sans.forEach(CertificateRenewalPolicy::requireValidSan);
        }

        CertificateRenewalRequest request() {
            return new CertificateRenewalRequest(
                    Duration.ofDays(days), Duration.ofDays(withinDays == 0 ? days : withinDays), caKeys, sans);
        }
    }

    public RenewCertificatesStep() {
        super(
                "renew-certificates",
                Parameters.class,
                "Renews the certificates of the control plane and the kubelets, including those in kubeconfigs and"
                        + " their copies. Subjects and private keys do not change, and the old files are retained. The"
                        + " step adds the usages and addresses that a certificate lacks for connections to etcd,"
                        + " and does not restart any component. A rollback never restores an expired or faulty"
                        + " certificate.");
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters, HostFacts host) {
        return List.of(parameters.request());
    }

    @Override
    public List<StepOutputDeclaration> outputs() {
        return List.of(
                new StepOutputDeclaration(
                        "renewed", ValueType.BOOL, "Whether a control plane certificate on this host is renewed."),
                new StepOutputDeclaration(
                        "kubelet",
                        ValueType.BOOL,
                        "Whether the kubelet on this host needs a restart to load a renewed certificate, apart from"
                                + " any restart that is needed because `renewed` is true."),
                new StepOutputDeclaration(
                        "expired",
                        ValueType.BOOL,
                        "Whether the step renews, on any host, a control plane certificate or kubelet client"
                                + " certificate that has already expired."),
                new StepOutputDeclaration(
                        "outage",
                        ValueType.BOOL,
                        "Whether some certificates have expired or are faulty, and at least one etcd member is unhealthy."));
    }

    @Override
    public List<Problem> checkLocalFiles(Parameters parameters, SnapshotReader snapshots, ControllerFileAccess files) {
        return parameters.caKeys().stream()
                .filter(key -> files.read(key).isEmpty())
                .map(key -> files.createUnreadableFileProblem(key, "correct the ca_keys parameter"))
                .toList();
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var unknown = new ArrayList<>(parameters.except());
        context.cluster().forSteps().certificates().forEach(file -> unknown.remove(file.path()));
        if (!unknown.isEmpty()) {
            return StepPlan.PlanningFailure.createFailure(Problem.onCommandLine(
                    "no-such-file",
                    "the `except` parameter lists paths that are not a certificate file on any host: "
                            + String.join(", ", unknown),
                    "specify the path as printed by "
                            + SuggestedCommand.of("doctor")
                                    .withInventory()
                                    .with("--certificates")
                                    .inBackticks() + ", which resolves symbolic links"));
        }
        var now = context.run().planned();
        var policy = new CertificateRenewalPolicy(parameters.request(), context.cluster());
        var all = context.cluster().forSteps().certificates().stream()
                .filter(file -> !parameters.except().contains(file.path()))
                .toList();
        var hostCertificates =
                all.stream().filter(file -> file.host().equals(context.host())).toList();
        var problems = new ArrayList<Problem>();
        hostCertificates.forEach(
                file -> checkCertificate(file, hostCertificates, policy, now).ifPresent(problems::add));
        if (!parameters.sans().isEmpty()
                && ApiServerFacts.of(context.facts()).isPresent()
                && hostCertificates.stream().noneMatch(CertificateFile::isApiServerCertificate)) {
            problems.add(Problem.onHost(
                    context.host(),
                    "no-such-file",
                    "cannot add SANs: the API server certificate was not found or is listed in the `except` parameter",
                    "remove the certificate from the `except` parameter, or omit the `sans` parameter"));
        }
        if (problems.stream().anyMatch(Problem::isError)) {
            return new StepPlan.PlanningFailure(problems);
        }
        var renewed = hostCertificates.stream()
                .filter(file -> file.renewal().isPresent())
                .toList();
        problems.addAll(buildManualRenewalWarnings(hostCertificates, renewed, policy, now));
        boolean outage = context.renewsUnusableCertificates()
                && context.cluster()
                                .memberStatuses()
                                .filter(response -> response.leaderId().isPresent())
                                .count()
                        < context.cluster().members().size();
        boolean expired = all.stream()
                .anyMatch(file -> file.isExpiredAndWillBeRenewed(now)
                        && (file.role() == CertificateRole.CONTROL_PLANE
                                || file.role() == CertificateRole.KUBELET_CLIENT));
        var roles = renewed.stream().map(CertificateFile::role).toList();
        var notes = new ArrayList<String>();
        notes.add(
                renewed.isEmpty()
                        ? "no certificate is due for renewal (" + hostCertificates.size() + " checked)"
                        : "the step renews " + renewed.size() + " of "
                                + CountFormatter.format(hostCertificates.size(), "certificate")
                                + "; the new certificates are valid until "
                                + now.plus(parameters.request().validity()).truncatedTo(ChronoUnit.SECONDS));
        for (var file : renewed) {
            var added = new ArrayList<>(policy.findMissingSans(file));
            policy.findMissingUsages(file).forEach(usage -> added.add(PemCertificates.describeUsage(usage)));
            if (!added.isEmpty()) {
                notes.add("adds " + String.join(", ", added) + " to " + file.path());
            }
        }
        return StepPlan.PlannedActions.builder()
                .actions(buildReplaceActions(renewed, context))
                .outputs(Map.of(
                        "renewed",
                        roles.contains(CertificateRole.CONTROL_PLANE),
                        "kubelet",
                        roles.stream().anyMatch(KUBELET_ROLES::contains),
                        "expired",
                        expired,
                        "outage",
                        outage))
                .notes(notes)
                .warnings(problems)
                .build();
    }

    private static List<Action> buildReplaceActions(List<CertificateFile> renewed, ControlPlaneContext context) {
        var expiring = renewed.stream()
                .filter(file -> file.notAfter().isBefore(context.run().planned().plus(ROLLBACK_MARGIN)))
                .map(CertificateFile::path)
                .toList();
        var actions = new ActionListBuilder(context.predictedHostState());
        for (var file : renewed) {
            var directory = RunDirectories.getParentPath(file.path()) + "/.runbook-"
                    + context.run().id();
            var edit = PathAction.edit(
                            file.path(),
                            new HostSideReplacement(
                                    "install the renewed certificate",
                                    file.written(),
                                    file.renewal().orElseThrow()))
                    .retainingOriginalAt(actions.prepareWorkPath(directory, file.path()));
            var retained = "the renewed certificate in " + file.path() + " is retained because the old certificate ";
            if (expiring.contains(file.path())) {
                actions.add(edit.withoutUndo(retained + "has expired or is about to expire"));
            } else if (context.facts().findFaultRepairedByRenewal(file).isPresent()) {
                actions.add(edit.withoutUndo(retained + "is rejected on new connections"));
            } else {
                actions.add(edit);
            }
        }
        return actions.toList();
    }

    /** Returns warnings about the certificates that the user must replace manually. */
    private static List<Problem> buildManualRenewalWarnings(
            List<CertificateFile> hostCertificates,
            List<CertificateFile> renewed,
            CertificateRenewalPolicy policy,
            Instant now) {
        var warnings = new ArrayList<Problem>();
        for (var file : hostCertificates) {
            if (file.role() == CertificateRole.UNMANAGED && policy.expiresSoon(file, now)) {
                warnings.add(NewControlPlaneFacts.createFollowUpWarning(
                        file.host() + ":" + file.path()
                                + " is not renewed, because it does not match any certificate that the cluster"
                                + " currently uses. The certificate in this file ("
                                + file.subject() + (file.notAfter().isBefore(now) ? ") expired at " : ") expires at ")
                                + file.notAfter(),
                        file.subject().contains("CN=kubernetes-admin")
                                ? "replace the outdated kubeconfig with " + KubeadmFiles.ADMIN
                                        + " from a control plane host"
                                : "issue a new certificate manually, and replace the old certificate in the file"));
            }
        }
        if (renewed.stream().anyMatch(file -> file.path().endsWith("/admin.conf"))) {
            warnings.add(NewControlPlaneFacts.createFollowUpNote(
                    "copies of admin.conf on other machines still contain the old certificate",
                    "replace each copy with the renewed " + KubeadmFiles.ADMIN + " from a control plane host"));
        }
        return warnings;
    }

    private static Optional<Problem> checkCertificate(
            CertificateFile file,
            List<CertificateFile> hostCertificates,
            CertificateRenewalPolicy policy,
            Instant now) {
        if (policy.isDueForRenewal(file, now) && file.renewal().isEmpty()) {
            return Optional.of(Problem.onHost(
                    file.host(),
                    "no-ca-key",
                    "no host has the private key of the CA " + file.issuer() + ", which signed " + file.path(),
                    "pass the key as an unencrypted PEM file with -e ca_keys=FILE, or skip the certificate with"
                            + " -e except="
                            + file.path()));
        }
        // Consider only CA certificates that are in use, because a CA bundle may still contain certificates that have
        // been replaced.
        boolean inUse = file.authority()
                && hostCertificates.stream()
                        .anyMatch(other -> !other.authority() && other.issuer().equals(file.subject()))
                && hostCertificates.stream()
                        .noneMatch(other -> other.subject().equals(file.subject())
                                && other.notAfter().isAfter(file.notAfter()));
        return inUse && file.notAfter().isBefore(now.plus(policy.request().validity()))
                ? Optional.of(
                        file.notAfter().isBefore(now)
                                ? file.createExpiredCaProblem()
                                : file.createCaExpiryProblem().asWarning())
                : Optional.empty();
    }
}
