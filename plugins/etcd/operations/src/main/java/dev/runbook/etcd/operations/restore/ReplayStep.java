package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.backup.bundle.RestoredFileValidator;
import dev.runbook.etcd.cluster.binaries.EtcdServerBinary;
import dev.runbook.etcd.cluster.binaries.SnapshotRestoreBinary;
import dev.runbook.etcd.cluster.checks.RestorePreflightErrors;
import dev.runbook.etcd.cluster.facts.ClusterFactRequest;
import dev.runbook.etcd.cluster.facts.ContainerRuntime;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.planning.LeastDisruptiveHostSelector;
import dev.runbook.etcd.cluster.snapshot.SnapshotFacts;
import dev.runbook.etcd.cluster.snapshot.SnapshotFileChecks;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.history.store.BackupDownloadCache;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Creates a snapshot of a point in time by replaying a write-ahead log onto an older snapshot. */
public final class ReplayStep extends ControlPlaneStep<ReplayStep.Parameters> {
    private static final String MEMBER_NAME = "replay";

    /** The memory that etcd needs for each byte of the log, which it loads completely. 240 MB took 1.0 GB. */
    private static final int MEMORY_PER_LOG_BYTE = 5;

    public record Parameters(
            @Doc(
                    "A snapshot from before the point in time. For a backup store, the newest such backup is used. By default, the snapshot comes from the continuous backup on the hosts.")
            Optional<Path> snapshot,

            @Doc("The last revision to keep, a time with an offset such as 2026-03-01T03:12:40Z, or `latest`.")
            String point,

            @Doc("Path of the snapshot file to write on the controller.")
            String to,

            @Doc(
                    "Problem codes to accept. With `replay-differs`, a result that differs from the prediction is accepted, unless it is beyond the target.")
            List<String> allow,

            @Doc("Accept a copy of member/snap/db, which has no SHA-256 checksum.") @Default("false")
            boolean skipHashCheck,

            @Doc("Directory on the host in which the run creates its temporary directory.") @Default("/var/lib")
            String workDir) {
        public Parameters {
            allow = List.copyOf(allow);
            TemporaryMemberResources.checkDirectory(workDir);
        }

        private Optional<ReplayRequest> toRequest() {
            return RecoveryTarget.parse(point).map(target -> new ReplayRequest(snapshot, target, to));
        }
    }

    public ReplayStep() {
        super(
                "replay",
                Parameters.class,
                "Creates a snapshot of a point in time. Replays a member's write-ahead log onto an older snapshot with"
                        + " an isolated etcd, verifies the result, and saves it on the controller. The cluster is not"
                        + " modified.",
                StepExecutionRole.MUST_RUN);
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepCategory.OBSERVES);
    }

    /** Returns true because the log of one member is enough. */
    @Override
    public boolean toleratesUnreachableHosts(RawStepParameter parameters) {
        return true;
    }

    @Override
    public List<Problem> checkLocalFiles(Parameters parameters, SnapshotReader snapshots, ControllerFileAccess files) {
        if (parameters.toRequest().isEmpty()) {
            return List.of(createInvalidTargetProblem(parameters));
        }
        var problems = new ArrayList<>(SnapshotFileChecks.checkSnapshotTarget(files, Optional.of(parameters.to())));
        var snapshot = parameters.snapshot();
        if (snapshot.isPresent()
                && BackupDownloadCache.find(files.remote())
                        .filter(stores -> stores.isStore(snapshot.get()))
                        .isEmpty()) {
            problems.addAll(SnapshotFileChecks.checkSnapshot(snapshots, snapshot.get()));
        }
        return List.copyOf(problems);
    }

    private static Problem createInvalidTargetProblem(Parameters parameters) {
        return Problem.onCommandLine(
                "wrong-value",
                "the point in time must be a revision, a time with an offset, or `latest`, not \"" + parameters.point()
                        + "\"",
                "write a time as 2026-03-01T03:12:40Z or 2026-03-01T04:12:40+01:00. "
                        + SuggestedCommand.of("history").withInventory().inBackticks()
                        + " shows the reachable times and revisions");
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters, HostFacts host) {
        return parameters
                .toRequest()
                .map(request -> List.<FactRequest>of(new ClusterFactRequest.StoppedMembersRequest(), request))
                .orElse(List.of());
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var replay = context.general()
                .facts()
                .find(ReplayFacts.class)
                .flatMap(facts -> parameters.toRequest().map(facts.replays()::get));
        if (replay.isEmpty()) {
            return StepPlan.PlanningFailure.createFailure(Problem.onCommandLine(
                    "point-unreachable",
                    "no write-ahead log was read for this step",
                    "run the step on real hosts, with parameters that do not depend on other steps"));
        }
        var host = LeastDisruptiveHostSelector.choosePreferredHost(
                context.stepHosts(), name -> computeHostScore(context.cluster().of(name), replay.get()));
        if (host.isEmpty()) {
            return StepPlan.PlanningFailure.createFailure(
                    context.cluster().members().isEmpty()
                            ? Problem.onCommandLine(
                                    "no-restore-tool",
                                    "no host can replay the log. That needs etcd's binaries, or the etcd image that the backup's manifests name. On "
                                            + context.host() + ", "
                                            + ContainerRuntime.explainMissingImageTool(context.facts()),
                                    "pass the store instead of one backup, so that the newest host files of a kubeadm cluster are used, or install etcd and its client binaries on a host")
                            : RestorePreflightErrors.createMissingToolProblem(context));
        }
        if (!host.get().equals(context.host())) {
            return StepPlan.PlannedActions.builder()
                    .routineNote(Optional.of("the log is replayed on " + host.get()))
                    .build();
        }
        return context.planWithSnapshot(
                replay.get().snapshot(),
                snapshot -> new ReplayPlanner(parameters, context, replay.get(), snapshot).plan());
    }

    private static int computeHostScore(HostFacts host, ReplayFacts.Replay replay) {
        return findRestoreTool(host, replay).isPresent()
                        && findServer(host, replay).isPresent()
                ? Math.max(1, LeastDisruptiveHostSelector.computeHostPriority(host))
                : LeastDisruptiveHostSelector.NONE;
    }

    private static Optional<SnapshotRestoreBinary> findRestoreTool(HostFacts host, ReplayFacts.Replay replay) {
        return host.member().isPresent()
                ? SnapshotRestoreBinary.find(host, host.member().get())
                : findVersion(host, replay)
                        .flatMap(version -> SnapshotRestoreBinary.find(host, replay.image(), version));
    }

    private static Optional<SnapshotRestoreBinary> findServer(HostFacts host, ReplayFacts.Replay replay) {
        return host.member().isPresent()
                ? EtcdServerBinary.find(host)
                : findVersion(host, replay)
                        .flatMap(version -> SnapshotRestoreBinary.find(host, replay.image(), "etcd", version));
    }

    private static Optional<EtcdVersion> findVersion(HostFacts withoutMember, ReplayFacts.Replay replay) {
        return replay.image()
                .flatMap(EtcdVersion::parseFullVersionFromImageTag)
                .or(() -> EtcdServerBinary.detectVersion(withoutMember));
    }

    private record ReplayPlanner(
            Parameters parameters, ControlPlaneContext context, ReplayFacts.Replay replay, SnapshotFacts snapshot) {
        StepPlan plan() {
            var tool = findRestoreTool(context.facts(), replay).orElseThrow();
            var server = findServer(context.facts(), replay).orElseThrow();
            var problems = new ArrayList<>(replay.problems());
            if (replay.image().isPresent()
                    && !(tool.tool() instanceof EtcdTool.HostBinary && server.tool() instanceof EtcdTool.HostBinary)) {
                RestoredFileValidator.checkSignature(context.files(), replay.snapshot(), parameters.allow())
                        .ifPresent(problems::add);
            }
            RestorePreflightErrors.checkSnapshotVersion(context.host(), snapshot, tool.version())
                    .filter(Problem::isError)
                    .ifPresent(problems::add);
            if (!snapshot.trailer() && !parameters.skipHashCheck()) {
                problems.add(Problem.onCommandLine(
                        "no-hash",
                        snapshot.path() + " does not end with a SHA-256 checksum, so it may be incomplete",
                        "for a copy of member/snap/db, pass -e skip_hash_check=true"));
            }
            var refused = problems.stream()
                    .filter(problem -> problem.isError() && !isAccepted(problem.code()))
                    .toList();
            return refused.isEmpty()
                    ? StepPlan.PlannedActions.builder()
                            .actions(listActions(tool, server))
                            .notes(replay.notes())
                            .warnings(problems.stream().map(Problem::asWarning).toList())
                            .build()
                    : new StepPlan.PlanningFailure(refused);
        }

        /** A file in the run's directory is the input of a restore, which would discard the writes after the replay. */
        private boolean isAccepted(String code) {
            return code.equals(ReplayFacts.SERVING_CODE)
                    ? !context.files()
                            .resolvePath(parameters.to())
                            .startsWith(context.run().artifacts())
                    : parameters.allow().contains(code);
        }

        private List<Action> listActions(SnapshotRestoreBinary tool, SnapshotRestoreBinary server) {
            var log = context.files().read(replay.log()).orElseThrow();

            var scratch = new RemoteTemporaryDirectory(
                    parameters.workDir(), context.run().id());
            long memory = snapshot.size() + MEMORY_PER_LOG_BYTE * log.size() + TemporaryMemberResources.MEMORY;
            long disk = 2 * snapshot.size()
                    + 3 * log.size()
                    + TemporaryMemberResources.WAL
                    + TemporaryMemberResources.DISK_MARGIN;
            var timeout = context.timeoutOrDefault(Duration.ofMinutes(10), snapshot.size() + log.size());
            var base = scratch.path() + "/base.db";
            var entries = scratch.path() + "/replay.wal";
            var target = context.files().resolvePath(parameters.to()).toAbsolutePath();
            boolean staysOnHost = RecordSnapshotOnHost.canStayOnHost(context, target);
            var directory = staysOnHost ? context.run().resolveRunDirectoryIn(parameters.workDir()) : scratch.path();
            var result = directory + "/snapshot.db";
            int port = TemporaryMemberResources.FIRST_PORT;
            var restoreTool = new EtcdTool.ResourceLimitedBinary(tool.tool(), memory);
            var spec = RestoredCluster.describeOnlyMember(
                    MEMBER_NAME, replay.peerUrls(), ReplayFacts.TOKEN, snapshot.revision());
            var verification = new VerifyReplayAction(
                    target,
                    replay.revision(),
                    replay.digest(),
                    timeout,
                    Optional.of(isAccepted(ReplayFacts.DIFFERS_CODE)));
            var actions = new ArrayList<>(List.<Action>of(
                    new CreateTemporaryDirectory(scratch, disk, memory, Optional.empty()),
                    new TransferAction.SendFile(
                            snapshot.path(), base, snapshot.size(), snapshot.sha256(), PathAttributes.PRIVATE_FILE),
                    new TransferAction.SendFile(
                            replay.log(), entries, log.size(), log.sha256(), PathAttributes.PRIVATE_FILE),
                    // The controller has verified the snapshot's checksum, and the upload verifies the copy.
                    RestoreSnapshot.intoTemporaryDirectory(
                            scratch, restoreTool, base, spec, /* skipHashCheck= */ true, timeout),
                    new ReplaceLog(scratch, MEMBER_NAME, entries),
                    // With a quota, the member could raise an alarm that the original cluster never had.
                    new StartTemporaryMember(
                            scratch,
                            new EtcdTool.ResourceLimitedBinary(server.tool(), memory),
                            Optional.empty(),
                            MEMBER_NAME,
                            port,
                            port + 1,
                            TemporaryMemberResources.NO_QUOTA,
                            !server.version().canDisableFsync(),
                            memory,
                            timeout.multipliedBy(2),
                            false),
                    new AwaitTemporaryMembers(scratch, List.of(MEMBER_NAME), timeout)));
            if (staysOnHost) {
                actions.add(new FileAction.CreateDirectory(directory, PathAttributes.PRIVATE_DIRECTORY));
            }
            actions.add(new SaveTemporaryMemberData(
                    scratch, MEMBER_NAME, result, timeout, new SaveTemporaryMemberData.Fallback(List.of(), List.of())));
            // The verification reads every value. The copy on the host saves the upload.
            var origin = "the replayed data at revision " + replay.revision();
            actions.add(
                    staysOnHost
                            ? new RecordSnapshotOnHost(
                                    scratch, result, verification.unverifiedPath(), origin, Optional.empty(), timeout)
                            : new TransferAction.FetchFile(result, verification.unverifiedPath(), timeout));
            actions.add(verification);
            actions.add(new RemoveTemporaryDirectory(scratch));
            return actions;
        }
    }
}
