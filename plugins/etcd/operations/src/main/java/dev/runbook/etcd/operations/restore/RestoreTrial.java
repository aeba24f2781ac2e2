package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.binaries.EtcdServerBinary;
import dev.runbook.etcd.cluster.components.ApiServerAddress;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.model.AcceptedProblem;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.LeastDisruptiveHostSelector;
import dev.runbook.etcd.cluster.snapshot.SnapshotFacts;
import dev.runbook.etcd.cluster.snapshot.SnapshotOnHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Plans the trial API server of a restore, which runs on one host before anything is stopped. */
final class RestoreTrial {
    static final String WORK_DIRECTORY = "/var/lib";

    private static final String MEMBER = "trial";

    private RestoreTrial() {}

    /**
     * Returns the share of the step's current host in the trial.
     *
     * @param stagedData the data directory that the snapshot has been restored into, which saves a second upload
     */
    static StepPlan.PlannedActions plan(
            ControlPlaneContext context, SnapshotFacts snapshot, Optional<String> stagedData) {
        var servers = listServersThatMayServe(context);
        if (servers.isEmpty()) {
            return StepPlan.PlannedActions.routineNoOp("no API server serves requests, so there is no trial");
        }
        var trial = new TrialPlanner(
                context,
                snapshot,
                WORK_DIRECTORY,
                code -> context.isStateFlagSetByEarlierStep(new AcceptedProblem(code)),
                /* isDrill= */ false);
        if (!trial.isKubernetesSnapshot()) {
            return StepPlan.PlannedActions.routineNoOp("the snapshot has no Kubernetes objects, so there is no trial");
        }
        long disk = 2 * snapshot.size() + TemporaryMemberResources.WAL + TemporaryMemberResources.DISK_MARGIN;
        long memory = snapshot.size() + TemporaryMemberResources.MEMORY;
        var obstacles = trial.findObstacles(disk, memory);
        var chosen = LeastDisruptiveHostSelector.choosePreferredHost(
                context.stepHosts(),
                host -> obstacles.containsKey(host)
                        ? LeastDisruptiveHostSelector.NONE
                        : 1
                                + LeastDisruptiveHostSelector.computeHostPriority(
                                        context.cluster().of(host)));
        if (chosen.isEmpty()) {
            var skipped = StepPlan.PlannedActions.builder().routineNote(Optional.of("there is no trial"));
            if (context.streamTargetHostFacts()
                    .allMatch(host -> host.apiServer().isEmpty())) {
                // This is normal for an external etcd, so it is not a warning.
                skipped.notes(List.of("no trial API server tests the data, because these hosts have no API server"));
            } else if (context.isFirstHost()) {
                skipped.warnings(List.of(TrialPlanner.warnAboutSkippedTrial(obstacles)));
            }
            return skipped.build();
        }
        if (!chosen.get().equals(context.host())) {
            return StepPlan.PlannedActions.routineNoOp("the trial runs on " + chosen.get());
        }
        var scratch = trial.scratch();
        var actions = new ArrayList<Action>();
        actions.add(new CreateTemporaryDirectory(scratch, 0, 0, Optional.empty()));
        actions.add(trial.checkHost(disk, memory, servers));
        // Authentication can be disabled only in an unchanged copy of the snapshot.
        var source = stagedData.isPresent() && !snapshot.leftovers().authEnabled()
                ? stagedData.get() + "/member/snap/db"
                : upload(actions, context, snapshot, scratch);
        for (var action : startMember(context, snapshot, scratch, source, memory)) {
            actions.add(new AttemptForTrial(scratch, action));
        }
        actions.addAll(trial.startAndVerifyApiServer());
        actions.add(new RemoveTemporaryDirectory(scratch));
        boolean lacksValues = context.snapshots()
                .findOnHost(snapshot.path())
                .flatMap(SnapshotOnHost::contents)
                .isPresent();
        return StepPlan.PlannedActions.builder()
                .actions(actions)
                .notes(
                        lacksValues
                                ? List.of(
                                        "the trial does not compare the names of objects with their keys, because the values stay on the hosts")
                                : List.of())
                .routineNote(Optional.of(TrialPlanner.NOTE))
                .build();
    }

    /** Returns the URLs of the running API servers, unless they cannot read from etcd. The run then queries them. */
    private static List<String> listServersThatMayServe(ControlPlaneContext context) {
        var hosts = context.cluster().hosts().values();
        if (context.isStateFlagSetByEarlierStep(ControlPlaneFlag.API_STOPPED)
                || context.isStateFlagSetByEarlierStep(ControlPlaneFlag.MEMBER_STOPPED)
                || !context.cluster().hasMemberWithLeader()) {
            return List.of();
        }
        return hosts.stream()
                .filter(host -> host.isComponentRunning(ControlPlaneComponent.API_SERVER))
                .flatMap(host -> ApiServerAddress.of(host).stream())
                .map(ApiServerAddress::url)
                .sorted()
                .toList();
    }

    private static String upload(
            List<Action> actions,
            ControlPlaneContext context,
            SnapshotFacts snapshot,
            RemoteTemporaryDirectory scratch) {
        var path = scratch.path() + "/snapshot.db";
        boolean remoteOnly = context.snapshots().remoteOnlyBackups().contains(snapshot.path());
        actions.add(new TransferAction.SendFile(
                snapshot.path(),
                path,
                snapshot.size(),
                snapshot.sha256(),
                PathAttributes.PRIVATE_FILE,
                remoteOnly ? context.snapshots().findStoredFile(snapshot.path()) : Optional.empty(),
                Optional.empty()));
        if (snapshot.leftovers().authEnabled()) {
            long offset =
                    context.snapshots().findAuthFlagOffset(snapshot.path()).orElseThrow();
            actions.add(new AttemptForTrial(scratch, new DisableAuthentication(scratch, path, offset)));
        }
        return path;
    }

    private static List<AttemptForTrial.Preparation> startMember(
            ControlPlaneContext context,
            SnapshotFacts snapshot,
            RemoteTemporaryDirectory scratch,
            String source,
            long memory) {
        var etcd = EtcdServerBinary.find(context.facts()).orElseThrow();
        var restoreTool = TrialPlanner.findRestoreTool(context.facts()).orElseThrow();
        var time = context.timeoutOrDefault(Duration.ofMinutes(2), snapshot.size());
        int port = TemporaryMemberResources.FIRST_PORT;
        var peerUrl = EtcdConnectionConfig.formatRelativeSocketUrl(port + 1);
        var spec = RestoredCluster.describeOnlyMember(
                MEMBER, List.of(peerUrl), context.run().token(), snapshot.revision());
        var tool = new EtcdTool.ResourceLimitedBinary(restoreTool.tool(), memory);
        return List.of(
                RestoreSnapshot.intoTemporaryDirectory(scratch, tool, source, spec, /* skipHashCheck= */ true, time),
                new StartTemporaryMember(
                        scratch,
                        new EtcdTool.ResourceLimitedBinary(etcd.tool(), memory),
                        Optional.empty(),
                        MEMBER,
                        port,
                        port + 1,
                        TemporaryMemberResources.NO_QUOTA,
                        !etcd.version().canDisableFsync(),
                        memory,
                        time.multipliedBy(8),
                        /* forceNewCluster= */ false),
                new AwaitTemporaryMembers(scratch, List.of(MEMBER), time));
    }
}
