package dev.runbook.etcd.backup.steps;

import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.api.step.StepOutputDeclaration;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.ValueType;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Passes what fact gathering has found about a member to later steps, such as those that install a backup script. */
public final class MemberFactsStep extends ControlPlaneStep<MemberFactsStep.Parameters> {
    public record Parameters() {}

    public MemberFactsStep() {
        super(
                "member-facts",
                Parameters.class,
                "Provides the paths and the client address of the host's etcd member to later steps. Changes nothing.");
    }

    @Override
    public List<StepOutputDeclaration> outputs() {
        return List.of(
                new StepOutputDeclaration(
                        "wal_directory", ValueType.STRING, "Directory of the write-ahead log on the host."),
                new StepOutputDeclaration("database", ValueType.STRING, "Path of the database file on the host."),
                new StepOutputDeclaration(
                        "endpoint", ValueType.STRING, "Client URL at which the host reaches its member."),
                new StepOutputDeclaration(
                        "ca_file",
                        ValueType.STRING,
                        "Path of the CA certificate that verifies the member. Empty if the member uses no TLS or a self-signed certificate."),
                new StepOutputDeclaration(
                        "cert_file", ValueType.STRING, "Path of a client certificate. Empty if the member needs none."),
                new StepOutputDeclaration(
                        "key_file", ValueType.STRING, "Path of the key of that certificate, or empty."),
                new StepOutputDeclaration(
                        "position",
                        ValueType.INT,
                        "Position of the member among the sorted member names, starting at 0."),
                new StepOutputDeclaration("members", ValueType.INT, "Number of members in the cluster."));
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepCategory.OBSERVES);
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        // Only a response shows that the address and the certificates are right.
        var status = context.facts().memberStatus();
        if (status.isEmpty()) {
            return context.createPlanningFailure(
                    "member-unavailable",
                    "the host has no etcd member that responds",
                    MemberDiagnostics.suggestFix(context));
        }
        var member = context.facts().member().orElseThrow();
        var ids = status.get().members().stream()
                .sorted(Comparator.comparing(MemberStatusResult.ClusterMember::name))
                .map(MemberStatusResult.ClusterMember::id)
                .toList();
        var tls = member.access().tls();
        var identity = tls.flatMap(EtcdConnectionConfig.TlsFiles::identity);
        return StepPlan.PlannedActions.builder()
                .outputs(Map.of(
                        "wal_directory", member.walPath(),
                        "database", member.databasePath(),
                        "endpoint", member.access().url(),
                        "ca_file",
                                tls.flatMap(EtcdConnectionConfig.TlsFiles::caFile)
                                        .orElse(""),
                        "cert_file",
                                identity.map(EtcdConnectionConfig.ClientCertificate::certificate)
                                        .orElse(""),
                        "key_file",
                                identity.map(EtcdConnectionConfig.ClientCertificate::key)
                                        .orElse(""),
                        // A learner cannot list the members.
                        "position", Math.max(0L, ids.indexOf(status.get().memberId())),
                        "members", Math.max(1L, ids.size())))
                .build();
    }
}
