package dev.runbook.etcd.cluster.lifecycle;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.ETCD;
import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.KUBELET_UNIT;

import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepConditions.Precondition;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.components.ControlPlaneStepConditions;
import dev.runbook.etcd.cluster.components.EtcdConfigEditor;
import dev.runbook.etcd.cluster.components.MemberStopGrace;
import dev.runbook.etcd.cluster.components.StaticPodManifestMover;
import dev.runbook.etcd.cluster.components.SystemdUnitManager;
import dev.runbook.etcd.cluster.containers.ContainerRunningProbe;
import dev.runbook.etcd.cluster.containers.StopContainers;
import dev.runbook.etcd.cluster.datadir.DataDiskChecks;
import dev.runbook.etcd.cluster.datadir.RestoreDirectoryLayout;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.probes.PeerPortOpenProbe;
import dev.runbook.etcd.core.config.MemberConfigException;
import dev.runbook.etcd.core.config.startup.EtcdFlags;
import dev.runbook.etcd.core.identity.PeerUrl;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Starts the etcd members that the {@code stop-etcd} step stopped. One step starts all members, because a single member
 * would wait for quorum.
 */
public final class StartEtcdStep extends ControlPlaneStep<StartEtcdStep.Parameters> {
    /**
     * The database size in bytes above which an etcd member needs more than 7 s to read its database and start serving
     * peer requests.
     */
    private static final long LARGE_DATABASE_BYTES = 1_500_000_000;

    public record Parameters() {}

    public StartEtcdStep() {
        super(
                "start-etcd",
                Parameters.class,
                "Starts the etcd members that stop-etcd stopped. All members start at the same time, unless the"
                        + " initial corruption check is enabled and the database is at most 1.5 GB. In that case, they"
                        + " start one at a time.",
                StepExecutionRole.STARTS_MEMBERS);
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return ControlPlaneStepConditions.forStartingMembers()
                .withPreconditions(Precondition.requireOnTargetHosts(ControlPlaneFlag.MEMBER_STOPPED));
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var member = context.facts().member();
        if (member.isEmpty()) {
            return context.reportMissingComponent("no etcd member is configured on this host");
        }
        // A member that is down would create an empty data directory below the mount point.
        var missingMount = DataDiskChecks.checkMounted(context.facts());
        if (missingMount.isPresent() && !context.facts().isMemberRunning(member.get())) {
            return StepPlan.PlanningFailure.createFailure(missingMount.get());
        }
        var deadline = context.computeTimeoutForDatabaseSize(Duration.ofMinutes(3));
        var actions = new ActionListBuilder(context.predictedHostState());
        actions.waitForProbeDuringRollback(
                new Probe.FileUnlockedProbe(member.get().databasePath()), deadline);
        var relocated = RestoreDirectoryLayout.findRelocatedData(context);
        var unused = relocated.flatMap(path -> checkMemberUses(context, member.get(), path));
        if (unused.isPresent()) {
            return unused.get();
        }
        var prepared = relocated.orElse(
                RestoreDirectoryLayout.of(member.get(), context.run()).newDataDirectory());
        if (actions.predictedHostState().exists(prepared + "/member")) {
            // The etcd member was reconfigured to use the restored data directory directly, so a rollback must also
            // wait until the database in that directory is unlocked.
            actions.waitForProbeDuringRollback(new Probe.FileUnlockedProbe(prepared + "/member/snap/db"), deadline);
        }
        boolean stopped = switch (member.get().source()) {
            case MemberConfigSource.StaticPodSource _ -> startEtcdPod(context, actions, deadline);
            case MemberConfigSource.SystemdUnitSource unit -> startEtcdUnit(context, actions, unit.unit(), deadline);
        };
        return stopped
                ? StepPlan.PlannedActions.builder()
                        .actions(actions.toList())
                        .routineNote(describeOrder(context, actions))
                        .build()
                : context.createPlanningFailure(
                        "not-stopped",
                        "no earlier step stops the etcd member on this host",
                        "add a `stop-etcd` step for the same hosts before the `start-etcd` step");
    }

    /** Returns a failure unless the earlier steps have pointed the member to the directory with the restored data. */
    private static Optional<StepPlan> checkMemberUses(
            ControlPlaneContext context, MemberFacts member, String directory) {
        var summary = "the snapshot is restored into " + directory + ", but etcd would not start on that directory";
        try {
            if (EtcdConfigEditor.usesDataDirectory(context, member.source(), directory)) {
                return Optional.empty();
            }
        } catch (MemberConfigException e) {
            summary += ": " + e.getMessage();
        }
        var setting = switch (member.source()) {
            case MemberConfigSource.StaticPodSource _ -> "`host_paths: {etcd-data: " + directory + "}`";
            case MemberConfigSource.SystemdUnitSource _ -> "`flags: {data-dir: " + directory + "}`";
        };
        return Optional.of(context.createPlanningFailure(
                "data-dir-not-used",
                summary,
                "set " + setting + " in a `patch-manifest` step for every member, before the members start"));
    }

    private static Optional<String> describeOrder(ControlPlaneContext context, ActionListBuilder actions) {
        boolean sequential = actions.toList().stream()
                .anyMatch(action ->
                        action instanceof WaitForProbeAction await && await.probe() instanceof PeerPortOpenProbe);
        return sequential && createWaitForPreviousMember(context, Duration.ZERO).isPresent()
                ? Optional.of(
                        "members start one at a time, because the initial corruption check waits up to 7 s for each"
                                + " peer that is also starting")
                : Optional.empty();
    }

    private static boolean startEtcdPod(ControlPlaneContext context, ActionListBuilder actions, Duration deadline) {
        var mover = new StaticPodManifestMover(
                context, context.facts().manifests().orElseThrow(), deadline, MemberStopGrace.findAfterSwitch(context));
        if (!actions.predictedHostState().exists(mover.movedManifestPath(ETCD))) {
            return false;
        }
        var pod = List.of(ETCD);
        boolean sequential = !actions.isKubeletRunning();

        if (sequential) {
            // Move the etcd manifest back immediately. Only the start of the kubelet must wait for the member that
            // precedes this one in the start order.
            mover.moveManifestsBack(actions, pod);
            createWaitForPreviousMember(context, deadline).ifPresent(actions::add);
            // Start the kubelet even if it was not running before the run, as on a newly installed host.
            if (context.facts().units().containsKey(KUBELET_UNIT)) {
                var others = ControlPlaneComponent.findStaticPods(context.facts());
                if (SystemdUnitManager.isHeldByEarlierRun(context.facts(), KUBELET_UNIT) && !others.isEmpty()) {
                    // The kubelet also starts the components that were stopped together with the member.
                    actions.add(new StopContainers(KUBELET_UNIT, others, Duration.ZERO, ActionExecutionPhase.BACKWARD));
                }
                SystemdUnitManager.releaseEarlierHold(context, actions, KUBELET_UNIT);
                actions.add(new SystemdUnitAction.StartUnit(KUBELET_UNIT));
            }
        } else {
            // A running kubelet detects the manifest at its next scan, within 20 s. During a rollback, restart the
            // kubelet to reset the pod's CrashLoopBackOff delay. Otherwise, crashes of the new member could delay the
            // start of the original member by up to five minutes.
            if (!ControlPlaneComponent.hasUntestedKubeletSettings(context.facts())) {
                actions.add(new SystemdUnitAction.RestartUnit(KUBELET_UNIT, ActionExecutionPhase.BACKWARD));
            }
            mover.moveManifestsBack(actions, pod);
        }
        actions.addWaitForProbe(new ContainerRunningProbe(ETCD), deadline);
        if (sequential) {
            createWaitForLocalMember(context, deadline).ifPresent(actions::add);
        }
        return true;
    }

    private static boolean startEtcdUnit(
            ControlPlaneContext context, ActionListBuilder actions, String unit, Duration deadline) {
        var control = new SystemdUnitManager(context, unit, deadline);
        if (!control.isBlockedFromStarting(actions)) {
            return false;
        }

        createWaitForPreviousMember(context, deadline).ifPresent(actions::add);
        control.start(actions);
        actions.addWaitForProbe(new Probe.SystemdUnitActiveProbe(unit), deadline);
        createWaitForLocalMember(context, deadline).ifPresent(actions::add);
        return true;
    }

    /**
     * Returns an action that waits until the preceding etcd member in the start order serves peer requests. Returns
     * empty for the first member, if the initial corruption check is disabled, or if the database takes more than 7 s
     * to read.
     */
    private static Optional<WaitForProbeAction> createWaitForPreviousMember(
            ControlPlaneContext context, Duration deadline) {
        int ownIndex = context.listEtcdMemberHosts().indexOf(context.host());
        // Each etcd member that starts earlier may use two timeouts: one to start and one to serve its peers. Wait
        // longer than the sum of those timeouts, so that a slow member times out first and is named in the error.
        return ownIndex < 1
                ? Optional.empty()
                : createWaitForPeerPort(context, ownIndex - 1, deadline.multipliedBy(2L * ownIndex + 1));
    }

    /**
     * Returns an action that waits until this host's etcd member serves peer requests. Returns empty if no other member
     * has to wait for this member before starting.
     */
    private static Optional<WaitForProbeAction> createWaitForLocalMember(
            ControlPlaneContext context, Duration deadline) {
        var hosts = context.listEtcdMemberHosts();
        int ownIndex = hosts.indexOf(context.host());
        return ownIndex < 0 || ownIndex == hosts.size() - 1
                ? Optional.empty()
                : createWaitForPeerPort(context, ownIndex, deadline);
    }

    /**
     * Returns an action that waits until a member serves peer requests, if the members must start one at a time.
     *
     * <p>kubeadm's manifests enable the initial corruption check, in which a starting member queries each peer for its
     * hash and waits up to 7 s per peer. Meanwhile its own port is open but does not respond, so members that start at
     * the same time wait for each other (etcd: server/etcdserver/corrupt.go, {@code InitialCheck} and
     * {@code getPeerHashKVs}). A peer with a closed port causes no delay, and a running peer responds immediately. Each
     * member therefore starts as soon as the previous member serves peer requests.
     */
    private static Optional<WaitForProbeAction> createWaitForPeerPort(
            ControlPlaneContext context, int index, Duration deadline) {
        var hosts = context.listEtcdMemberHosts();
        boolean check = hosts.stream()
                .flatMap(host -> context.cluster().of(host).member().stream())
                .anyMatch(member -> EtcdFlags.enablesInitialCorruptCheck(member.flags()));
        if (!check || context.largestDatabaseBytes() > LARGE_DATABASE_BYTES) {
            return Optional.empty();
        }
        return context.cluster().of(hosts.get(index)).member().orElseThrow().peerUrls().stream()
                .findFirst()
                .map(PeerUrl::new)
                .map(url -> new PeerPortOpenProbe(url.host(), url.port(), url.usesTls()))
                .map(probe -> new WaitForProbeAction(probe, deadline, ActionExecutionPhase.FORWARD));
    }
}
