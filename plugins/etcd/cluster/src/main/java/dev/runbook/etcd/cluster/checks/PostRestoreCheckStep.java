package dev.runbook.etcd.cluster.checks;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.HostStateFlag;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepConditions.Precondition;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.components.LeaderLeases;
import dev.runbook.etcd.cluster.components.StaticPodRestart;
import dev.runbook.etcd.cluster.datadir.RestoreDirectoryLayout;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.model.RestoredMemberSpec;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.probes.LeaseRenewalProbe;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Reports which Kubernetes components do not work with the restored data, and restarts the components that the runbook
 * lists.
 *
 * <p>The step deletes nothing. A node without a heartbeat may only be briefly disconnected, and its kubelet would not
 * register again. The entries of API servers that no longer exist expire automatically.
 */
public final class PostRestoreCheckStep extends ControlPlaneStep<PostRestoreCheckStep.Parameters> {
    /** The default time to wait for lease renewals. Kubernetes marks a node NotReady after 40 s without one. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    public record Parameters(
            @Doc("Components to restart on every host where they run, because they cache data from before the"
                    + " restore. Specify kubelet, systemd units, or container names such as kube-proxy,"
                    + " calico-node or kube-controller-manager. A restart is required if the restore could not"
                    + " bump the revision. It is also required on nodes that joined after the snapshot was taken,"
                    + " because a kubelet registers only at startup.")
            List<String> restart) {
        /** Rejects restarts of etcd and the API server, which must not stop once clients are writing. */
        public Parameters {
            restart = List.copyOf(restart);
            if (restart.contains(ControlPlaneComponent.ETCD) || restart.contains(ControlPlaneComponent.API_SERVER)) {
                throw new IllegalArgumentException(
                        "`restart` must not list etcd or the API server; stop those components with the `stop-etcd`"
                                + " and `stop-apiserver` steps");
            }
        }
    }

    public PostRestoreCheckStep() {
        super(
                "post-restore-checks",
                Parameters.class,
                "Reports nodes, controllers and API servers that have not renewed their leases since the restore, and"
                        + " restarts the specified components. Reported problems never fail the run.");
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        var nature = parameters.field("restart").items().isEmpty() ? StepCategory.OBSERVES : StepCategory.CHANGES;
        return StepConditions.of(nature)
                .withPreconditions(
                        Precondition.requireFalse(ControlPlaneFlag.MEMBER_STOPPED),
                        Precondition.requireFalse(ControlPlaneFlag.API_STOPPED),
                        Precondition.onlyAfter(ControlPlaneFlag.SWITCHED, HostStateFlag.COMMITTED));
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var actions = new ActionListBuilder(context.predictedHostState());
        restartComponents(context, actions, parameters.restart());
        // The operator can accept API servers that are not in the inventory. Their leases show that Kubernetes uses
        // this etcd cluster.
        boolean servesKubernetes = context.cluster().hasApiServers()
                || context.cluster()
                        .memberStatuses()
                        .anyMatch(status -> !status.apiServers().isEmpty());
        if (!servesKubernetes) {
            return actions.isEmpty()
                    ? StepPlan.PlannedActions.noOp("skipped: the inventory has no API server")
                    : StepPlan.PlannedActions.of(actions.toList());
        }
        // Check the Kubernetes leases on only one host, because every etcd member has the same data.
        var reporter = context.listEtcdMemberHosts().stream().findFirst().orElse("");
        if (reporter.equals(context.host())) {
            context.facts()
                    .member()
                    .flatMap(member -> buildLeaseRenewalCheck(member, context))
                    .ifPresent(actions::add);
        }
        if (!actions.isEmpty()) {
            return StepPlan.PlannedActions.of(actions.toList());
        }
        return reporter.isEmpty() || reporter.equals(context.host())
                ? StepPlan.PlannedActions.noOp("skipped: no etcd member is available to query")
                : StepPlan.PlannedActions.routineNoOp("checked once, on " + reporter);
    }

    /**
     * Returns an action that checks that Kubernetes leases are being renewed, or empty if no etcd revision is known to
     * compare against.
     */
    private static Optional<Action> buildLeaseRenewalCheck(MemberFacts member, ControlPlaneContext context) {
        return RestoreDirectoryLayout.findRestoredMember(context, member)
                .map(RestoredMemberSpec::revision)
                .or(() -> context.cluster().highestRevision().stream().boxed().findFirst())
                .map(since -> new WaitForProbeAction(
                        new LeaseRenewalProbe(
                                member.access(),
                                since,
                                Optional.of(LeaderLeases.findComponents(context.cluster()))
                                        .filter(leaders -> !leaders.isEmpty()),
                                LeaderLeases.findCustomPrefix(context.cluster()),
                                findExcludedNodes(context)),
                        context.timeoutOrDefault(DEFAULT_TIMEOUT),
                        ActionExecutionPhase.FORWARD));
    }

    /**
     * Returns the likely node names of the excluded hosts. kubeadm names a member after its node. The advice to restart
     * a kubelet must not name such a node, because the kubelet would start the old member.
     */
    private static Optional<List<String>> findExcludedNodes(ControlPlaneContext context) {
        var names = new TreeSet<>(context.cluster().unreachable());
        context.cluster().listExcludedMembers().forEach(member -> names.add(member.name()));
        return names.isEmpty() ? Optional.empty() : Optional.of(List.copyOf(names));
    }

    /**
     * Restarts the given control plane components if they are running. If any container is restarted, the kubelet is
     * restarted too.
     */
    private static void restartComponents(
            ControlPlaneContext context, ActionListBuilder actions, List<String> components) {
        var host = context.facts();
        var containers = host.isUnitActive(ControlPlaneComponent.KUBELET_UNIT)
                ? components.stream().filter(host::runsContainer).toList()
                : List.<String>of();
        if (!containers.isEmpty()) {
            StaticPodRestart.restartContainers(context, actions, containers, START_TIMEOUT);
        }
        components.stream()
                .filter(name -> !containers.contains(name) && !(name.equals("kubelet") && !containers.isEmpty()))
                .map(ControlPlaneComponent::unitName)
                .filter(host::isUnitActive)
                .forEach(unit -> {
                    actions.add(new SystemdUnitAction.RestartUnit(unit));
                    actions.addWaitForProbe(new Probe.SystemdUnitActiveProbe(unit), START_TIMEOUT);
                });
    }
}
