package dev.runbook.etcd.cluster.checks;

import static dev.runbook.api.action.ActionExecutionPhase.FORWARD;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepPlan.PlannedActions;
import dev.runbook.etcd.cluster.components.LeaderLeases;
import dev.runbook.etcd.cluster.facts.CertificateFile;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.probes.KubeletHeartbeatProbe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Checks that kubelets, including those outside the inventory, can reach the API after a certificate renewal. */
public final class VerifyKubeletsStep extends ControlPlaneStep<VerifyKubeletsStep.Parameters> {
    private static final Pattern NODE_NAME = Pattern.compile("CN=system:node:([^,]+)");

    /** The time to wait before a kubelet is reported as disconnected. A kubelet renews its lease every 10 s. */
    private static final Duration REPORT_AFTER = Duration.ofSeconds(45);

    public record Parameters() {}

    public VerifyKubeletsStep() {
        super(
                "verify-kubelets",
                Parameters.class,
                "Waits until every kubelet whose expired certificate was renewed can reach the API server, and lists"
                        + " all other nodes that cannot reach it.");
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepConditions.StepCategory.OBSERVES)
                .withPreconditions(
                        StepConditions.Precondition.requireFalse(ControlPlaneFlag.MEMBER_STOPPED),
                        StepConditions.Precondition.requireFalse(ControlPlaneFlag.API_STOPPED));
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var checker = context.listEtcdMemberHosts().stream().findFirst();
        if (checker.isEmpty()) {
            return context.reportMissingComponent("none of the hosts in this step has an etcd member");
        }
        if (!checker.get().equals(context.host())) {
            return PlannedActions.routineNoOp("checked once, on " + checker.get());
        }
        var replaced = context.cluster().forSteps().certificates().stream()
                .filter(file -> file.renewal().isPresent()
                        && context.getPredictedStateOf(file.host()).exists(file.path()))
                .toList();
        if (replaced.isEmpty()) {
            return PlannedActions.noOp("this run does not renew any certificates");
        }
        var repaired = replaced.stream()
                .filter(file -> file.role() == CertificateFile.CertificateRole.CONTROL_PLANE
                        || file.role() == CertificateFile.CertificateRole.KUBELET_CLIENT)
                .filter(file -> file.isExpiredAndWillBeRenewed(context.run().planned()))
                .flatMap(file -> NODE_NAME.matcher(file.subject()).results().map(found -> found.group(1)))
                .distinct()
                .toList();
        if (repaired.isEmpty() && !context.cluster().hasApiServers()) {
            return PlannedActions.noOp("skipped: the inventory has no API server");
        }
        var access = context.facts().member().orElseThrow().access();
        long since = context.cluster().highestRevision().orElse(0);
        var prefix = LeaderLeases.findCustomPrefix(context.cluster());
        var actions = new ArrayList<Action>();
        if (!repaired.isEmpty()) {
            actions.add(new WaitForProbeAction(
                    new KubeletHeartbeatProbe(access, since, repaired, prefix),
                    context.timeoutOrDefault(Duration.ofMinutes(3)),
                    FORWARD));
        }
        actions.add(new WaitForProbeAction(
                new KubeletHeartbeatProbe(access, since, List.of(), prefix),
                context.timeoutOrDefault(REPORT_AFTER),
                FORWARD));
        return PlannedActions.of(actions);
    }
}
