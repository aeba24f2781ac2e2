package dev.runbook.etcd.cluster.lifecycle;

import dev.runbook.api.action.Probe;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.etcd.cluster.components.ControlPlaneStepConditions;
import dev.runbook.etcd.cluster.components.EtcdConfigEditor;
import dev.runbook.etcd.cluster.components.ServiceHold;
import dev.runbook.etcd.cluster.components.ServiceRestartChecks;
import dev.runbook.etcd.cluster.components.StaticPodManifestMover;
import dev.runbook.etcd.cluster.components.SystemdUnitManager;
import dev.runbook.etcd.cluster.facts.ClusterFactRequest;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Stops the Kubernetes components that write to etcd, and keeps them stopped across a reboot. */
public final class StopApiServerStep extends ControlPlaneStep<StopApiServerStep.Parameters> {
    public record Parameters(
            @Doc("Grace period before the container runtime kills the static pods of the API server, controller"
                    + " manager and scheduler. A short period is safe, because these components are stateless. A"
                    + " long period does not help, because an API server with open watches never exits on its own."
                    + " With `keep_kubelet`, this period is used only if the kubelet fails to terminate the pods.")
            @Default("5s")
            Duration grace,

            @Doc("Leave the kubelet running, so that it can still restart other pods on the host. Stopping is then"
                    + " slower, because the kubelet must first notice the removed manifests and then waits for a"
                    + " grace period of 30 s. By default, the kubelet stays stopped until the start-etcd or"
                    + " start-apiserver step.")
            @Default("false")
            boolean keepKubelet) {}

    public StopApiServerStep() {
        super(
                "stop-apiserver",
                Parameters.class,
                "Stops kube-apiserver, kube-controller-manager and kube-scheduler, and prevents them from restarting.",
                StepExecutionRole.DECLARES_OUTAGE,
                StepExecutionRole.BEGINS_OUTAGE);
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return ControlPlaneStepConditions.forStoppingApiServers();
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters, HostFacts host) {
        return List.of(new ClusterFactRequest.ExcludedMembersRequest());
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var facts = context.facts();
        var deadline = context.timeoutOrDefault(Duration.ofMinutes(2));
        var actions = new ActionListBuilder(context.predictedHostState());
        if (!ControlPlaneComponent.findStaticPods(facts).isEmpty()
                || !ControlPlaneComponent.findSystemdUnits(facts).isEmpty()) {
            // Also check that the etcd member will be able to restart, before any service is stopped.
            ServiceRestartChecks.checkPrerequisites(context, actions);
            ServiceRestartChecks.awaitApiServerInRollback(context, actions);
        }
        facts.manifests()
                .map(directory ->
                        new StaticPodManifestMover(context, directory, deadline).withGracePeriod(parameters.grace()))
                .ifPresent(mover -> stopPods(parameters, context, actions, mover, deadline));
        for (var component : ControlPlaneComponent.findSystemdUnits(facts)) {
            var control = new SystemdUnitManager(context, ControlPlaneComponent.unitName(component), deadline);
            if (!control.isBlockedFromStarting(actions)) {
                control.stop(actions);
                actions.add(ServiceHold.declare(control.describeHold(), Optional.empty()));
            }
        }
        if (actions.isEmpty()) {
            return context.reportMissingComponent("no API server is configured on this host");
        }
        var edit = new EtcdConfigEditor(context, actions);
        var warning = ExcludedEndpoints.remove(
                context, edit, facts.manifest(ControlPlaneComponent.API_SERVER).map(FileFacts::text));
        var diffs = edit.fileDiffs();
        var notes = diffs.isEmpty()
                ? List.<String>of()
                : List.of("the excluded members are removed from --etcd-servers; "
                        + SuggestedCommand.of("apply", "rejoin").inBackticks() + " adds them again");
        return StepPlan.PlannedActions.builder()
                .actions(actions.toList())
                .notes(notes)
                .diffs(diffs)
                .warnings(Stream.concat(warning.stream(), warnAboutKubelet(context).stream())
                        .toList())
                .build();
    }

    private static Optional<Problem> warnAboutKubelet(ControlPlaneContext context) {
        if (!ControlPlaneComponent.hasUntestedKubeletSettings(context.facts())) {
            return Optional.empty();
        }
        boolean hasFault = context.facts().listUnmetPrerequisites().stream()
                .anyMatch(unmet -> unmet.requirement().component().equals("kubelet"));
        return Optional.of(Problem.onHost(
                        context.host(),
                        "kubelet-not-restarted",
                        "the settings or the binary of the kubelet have changed since it started, so it might not start again. The run leaves the kubelet running, which adds about a minute of downtime",
                        hasFault
                                ? "do not restart the kubelet until its settings are valid"
                                : "to avoid the delay, restart the kubelet on one host at a time, check that it stays active, and plan again")
                .asWarning());
    }

    private static void stopPods(
            Parameters parameters,
            ControlPlaneContext context,
            ActionListBuilder actions,
            StaticPodManifestMover mover,
            Duration deadline) {
        var facts = context.facts();
        var configured = ControlPlaneComponent.findStaticPods(facts);
        var pods = configured.stream()
                .filter(pod -> actions.predictedHostState().exists(mover.activeManifestPath(pod)))
                .toList();
        boolean keepsKubelet = parameters.keepKubelet() || ControlPlaneComponent.hasUntestedKubeletSettings(facts);
        if (!keepsKubelet && actions.isKubeletRunning() && !pods.isEmpty()) {
            // During a rollback, wait for every pod that starts again when the kubelet starts. This includes the etcd
            // pod, even if a later step moves the etcd manifest out of the manifest directory.
            configured.forEach(pod -> mover.awaitRestart(actions, pod));
            if (facts.manifest(ControlPlaneComponent.ETCD).isPresent()) {
                facts.member()
                        .ifPresent(member -> ServiceRestartChecks.awaitMemberInRollback(context, actions, member));
                mover.awaitRestart(actions, ControlPlaneComponent.ETCD);
            }
            actions.waitForProbeDuringRollback(
                    new Probe.SystemdUnitActiveProbe(ControlPlaneComponent.KUBELET_UNIT), deadline);
            actions.add(new SystemdUnitAction.StopUnit(ControlPlaneComponent.KUBELET_UNIT));
        }
        if (!pods.isEmpty()) {
            mover.explainHold(actions);
            pods.forEach(pod -> mover.moveManifestOut(actions, pod));
            mover.awaitContainerTermination(actions, pods);
            actions.add(ServiceHold.declare(mover.describeHold(pods), Optional.empty()));
        }
    }
}
