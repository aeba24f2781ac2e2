package dev.runbook.etcd.operations.newsite;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.action.WriteOptions;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.step.HostStateFlag;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.containers.ContainerRunningProbe;
import dev.runbook.etcd.cluster.facts.NewControlPlaneFacts;
import dev.runbook.etcd.cluster.facts.NewControlPlaneHost;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.core.config.StaticPod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Performs the tasks that kubeadm runs for a control-plane host once the Kubernetes API is available. */
public final class MarkControlPlaneStep extends ControlPlaneStep<MarkControlPlaneStep.Parameters> {
    private static final String ROTATED_KUBELET_CERTIFICATE = "/var/lib/kubelet/pki/kubelet-client-current.pem";

    /**
     * The ClusterRoleBinding that lets API servers access kubelets (kubeadm: {@code AllowAPIServerToAccessKubeletAPI}).
     */
    private static final String BINDING = """
        apiVersion: rbac.authorization.k8s.io/v1
        kind: ClusterRoleBinding
        metadata: {name: "%s"}
        roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:kubelet-api-admin"}
        subjects:
        - {apiGroup: rbac.authorization.k8s.io, kind: User, name: kube-apiserver-kubelet-client}
        """.formatted(KubeadmFiles.KUBELET_CLIENT_BINDING);

    public record Parameters() {}

    public MarkControlPlaneStep() {
        super(
                "mark-control-plane",
                Parameters.class,
                "Completes the setup of a host created by prepare-control-plane once its API server is ready. Labels"
                        + " and taints the Node, switches the kubelet to the rotated certificate, and authorizes the"
                        + " API server to access kubelets. Then starts the additional static pods, such as kube-vip,"
                        + " that were copied from the existing host.");
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepConditions.StepCategory.IRREVERSIBLE)
                .withPreconditions(StepConditions.Precondition.of(HostStateFlag.COMMITTED));
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var host = context.site().host(context.host());
        if (host.isEmpty()) {
            return context.reportMissingComponent("this host is not a new control-plane host");
        }
        var deadline = context.timeoutOrDefault(Duration.ofMinutes(5));
        var actions = new ArrayList<Action>();
        if (host.get().registers()) {
            actions.add(createKubeadmPhaseAction(context, deadline, "mark-control-plane"));
        }
        if (host.get().bindsKubeletClient()) {
            actions.addAll(buildKubeletRoleBindingActions(context, deadline));
        }
        if (host.get().registers() && host.get().rotates()) {
            actions.add(new WaitForProbeAction(
                    new Probe.PathExistsProbe(ROTATED_KUBELET_CERTIFICATE), deadline, ActionExecutionPhase.FORWARD));
            actions.add(createKubeadmPhaseAction(context, deadline, "kubelet-finalize", "all"));
        }
        host.get().staticPods().forEach(pod -> actions.addAll(buildStaticPodStartActions(pod, context, deadline)));
        var warnings = host.get().certificates().minor() >= 34 || !host.get().registers()
                ? List.<Problem>of()
                : List.of(NewControlPlaneFacts.createFollowUpNote(
                        "before Kubernetes 1.34, `kubeadm upgrade` reads the container runtime socket from a"
                                + " Node annotation",
                        "for each new Node, run `kubectl annotate node NAME"
                                + " kubeadm.alpha.kubernetes.io/cri-socket=SOCKET`"));
        return StepPlan.PlannedActions.builder()
                .actions(actions)
                .warnings(warnings)
                .build();
    }

    /**
     * Creates the ClusterRoleBinding for kubelet access with server-side apply, which succeeds even if the binding
     * exists or several hosts apply it at once.
     */
    private static List<Action> buildKubeletRoleBindingActions(ControlPlaneContext context, Duration deadline) {
        var file = context.run().resolveRunDirectoryIn(KubeadmFiles.DIRECTORY) + "/kubelet-client-binding.yaml";
        return List.of(
                PathAction.write(file, SecretText.of(BINDING)).withMode("0600").expecting(WriteOptions.MISSING),
                new RunCommandAction(
                        List.of("kubectl", "--kubeconfig", KubeadmFiles.ADMIN, "apply", "--server-side", "-f", file),
                        Optional.empty(),
                        deadline,
                        new RunCommandAction.CommandSideEffect.IrreversibleSideEffect()));
    }

    /**
     * Starts an additional static pod, such as kube-vip. These pods start last, so that a virtual IP never routes to a
     * host without an API server.
     */
    private static List<Action> buildStaticPodStartActions(
            NewControlPlaneHost.StaticPodCopy pod, ControlPlaneContext context, Duration deadline) {
        var staged = pod.stagingPath(context.run().resolveRunDirectoryIn(KubeadmFiles.DIRECTORY));
        var actions = new ArrayList<Action>();
        actions.add(PathAction.install(staged, pod.manifest().path()));
        StaticPod.read(pod.text()).stream()
                .flatMap(found -> found.executables().keySet().stream())
                .sorted()
                .forEach(container -> actions.add(new WaitForProbeAction(
                        new ContainerRunningProbe(container), deadline, ActionExecutionPhase.FORWARD)));
        return actions;
    }

    private static Action createKubeadmPhaseAction(ControlPlaneContext context, Duration deadline, String... phase) {
        var argv = new ArrayList<>(List.of("kubeadm", "init", "phase"));
        argv.addAll(List.of(phase));
        argv.addAll(List.of("--config", context.run().resolveRunDirectoryIn(KubeadmFiles.DIRECTORY) + "/kubeadm.yaml"));
        return new RunCommandAction(
                argv, Optional.empty(), deadline, new RunCommandAction.CommandSideEffect.IrreversibleSideEffect());
    }
}
