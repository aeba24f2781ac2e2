package dev.runbook.etcd.backup.steps;

import dev.runbook.api.action.Action;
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
import dev.runbook.api.step.StepOutputDeclaration;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepPlan.PlannedActions;
import dev.runbook.api.step.ValueType;
import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.actions.BackUpSnapshot;
import dev.runbook.etcd.backup.actions.BackupTarget;
import dev.runbook.etcd.backup.actions.SaveSnapshot;
import dev.runbook.etcd.backup.actions.StreamSnapshot;
import dev.runbook.etcd.cluster.binaries.EtcdctlLocator;
import dev.runbook.etcd.cluster.client.MemberDialer;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.datadir.RestoreDirectoryLayout;
import dev.runbook.etcd.cluster.facts.ClusterFactRequest;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.ContainerRuntime;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.model.ControlPlaneRoles;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.planning.LeastDisruptiveHostSelector;
import dev.runbook.etcd.cluster.planning.LiveEtcdCluster;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import dev.runbook.etcd.cluster.snapshot.SnapshotFileChecks;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Saves a snapshot of the cluster from one member and verifies its hash. */
public final class SnapshotStep extends ControlPlaneStep<SnapshotStep.Parameters> {
    /**
     * The problem code that is reported if no safety snapshot is taken before a restore even though an etcd member is
     * still running.
     */
    private static final String NO_SAFETY_SNAPSHOT = "no-safety-snapshot";

    public static final String NOT_ENCRYPTED = "backup-not-encrypted";

    public enum SaveMethod {
        /** The snapshot is streamed through SSH to the machine that runs runbook, using the host's certificates. */
        TUNNEL,
        NODE
    }

    public record Parameters(
            @Doc("Destination file or backup store. A file is written on the controller with via: tunnel, or on the"
                    + " host with via: node. A store is specified as a URL: s3://bucket/prod,"
                    + " sftp://host/directory/prod or file:///directory/prod. If encrypt_to or sign_with is set,"
                    + " an absolute path is also treated as a store. By default, the snapshot is saved in the run"
                    + " directory.")
            Optional<String> to,

            @Doc("The age public keys of the recipients who can decrypt the backup. Applies only to a store."
                    + " A store gets an unencrypted backup only if `allow` lists backup-not-encrypted.")
            List<String> encryptTo,

            @Doc("Private SSH key on the controller that is used to sign the backup manifest. Applies only to a store.")
            Optional<Path> signWith,

            @Doc("How the snapshot is saved. With `tunnel`, it is streamed to the controller. With `node`, it is"
                    + " saved on the host. If `to` is not set, --no-download implies `node`.")
            @Default("tunnel")
            SaveMethod via,

            @Doc("Skip the snapshot instead of rejecting the run if every member is down. If a member is running"
                    + " but not responding, `allow` must also list no-safety-snapshot.")
            @Default("false")
            boolean ifPossible,

            @Doc("Skip the snapshot if the database is larger than this size in MB, and a later switch-data step"
                    + " retains the data of at least two members that have a leader. `runbook revert` restores the"
                    + " retained data and does not need the snapshot.")
            Optional<Integer> maxMb,

            @Doc("Problem codes to report as warnings instead of errors.")
            List<String> allow) {
        public Parameters {
            if (maxMb.orElse(0) < 0) {
                throw new IllegalArgumentException("`max_mb` must not be negative");
            }
            if (via == SaveMethod.NODE && to.isPresent() && !to.get().startsWith("/")) {
                throw new IllegalArgumentException(
                        "with `via: node`, `to` must be an absolute path on the host, but is " + to.get());
            }
            encryptTo = List.copyOf(encryptTo);
            if (isBackupStore(to, via, encryptTo, signWith)) {
                BackupBaseName.validateStoreAndName(to.orElseThrow(), Optional.empty());
                BackupBaseName.checkRecipients(encryptTo);
            } else if (!encryptTo.isEmpty() || signWith.isPresent()) {
                throw new IllegalArgumentException(
                        "`encrypt_to` and `sign_with` require `via: tunnel` and a backup store in `to`, such as"
                                + " s3://bucket/prod");
            }
        }

        /** Returns whether the snapshot is the goal of the step, and not a precaution. */
        boolean isBackup() {
            return to.isPresent() && !ifPossible;
        }

        /** Returns the backup store that the {@code to} parameter names, or empty if it names a file. */
        public Optional<String> store() {
            if (to.isEmpty() || !isBackupStore(to, via, encryptTo, signWith)) {
                return Optional.empty();
            }
            return Optional.of(to.get().replaceFirst("/+$", ""));
        }

        /**
         * Returns whether the snapshot's destination is a backup store rather than a plain file. A path is treated as a
         * store directory if encryption or signing is requested, because plain snapshot files support neither.
         */
        private static boolean isBackupStore(
                Optional<String> to, SaveMethod via, List<String> encryptTo, Optional<Path> signWith) {
            return to.isPresent()
                    && (BackupBaseName.isStoreUrl(to.get())
                            || (via == SaveMethod.TUNNEL && (!encryptTo.isEmpty() || signWith.isPresent())));
        }
    }

    public SnapshotStep() {
        super(
                "snapshot",
                Parameters.class,
                "Saves a snapshot from one reachable member, on the controller or on the host, and verifies its hash.",
                StepExecutionRole.MUST_RUN,
                StepExecutionRole.PREPARATION_ONLY,
                ControlPlaneRoles.SAVES_SNAPSHOT);
    }

    @Override
    public List<StepOutputDeclaration> outputs() {
        return List.of(new StepOutputDeclaration(
                "path",
                ValueType.STRING,
                "Path of the snapshot, or the location of the backup in its store. Empty if no snapshot is saved."));
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepCategory.OBSERVES).withStateFlagsToSet(ControlPlaneFlag.SNAPSHOT_SAVED);
    }

    @Override
    public boolean toleratesUnreachableHosts(RawStepParameter parameters) {
        return true;
    }

    @Override
    public List<Problem> checkLocalFiles(Parameters parameters, SnapshotReader snapshots, ControllerFileAccess files) {
        boolean writesLocalFile =
                parameters.via() == SaveMethod.TUNNEL && parameters.store().isEmpty();
        return writesLocalFile ? SnapshotFileChecks.checkSnapshotTarget(files, parameters.to()) : List.of();
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters, HostFacts host) {
        return parameters.isBackup()
                ? List.of(new ClusterFactRequest.StoppedMembersRequest(), new SidesRequest(parameters.store()))
                : List.of();
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var sources = new ArrayList<>(SnapshotSource.choose(context, parameters.isBackup()));
        var tooLarge = parameters
                .maxMb()
                .filter(_ -> sources.size() < 2)
                .flatMap(limit -> skipSnapshotOfLargeDatabase(context, limit));
        if (tooLarge.isPresent()) {
            return tooLarge.get();
        }
        if (sources.isEmpty()) {
            return planWithoutReachableMember(parameters, context);
        }
        var first = sources.getFirst();
        // etcd never finishes a snapshot if its database file has been deleted.
        var deleted = sources.stream()
                .filter(source -> source.database().isPresent()
                        && context.cluster().of(source.host()).isRunningWithoutDatabase())
                .toList();
        if (!parameters.ifPossible()) {
            // If the whole directory is absent, etcd may see another file system, as in a container.
            var refused = deleted.stream()
                    .filter(source -> context.cluster()
                            .of(source.host())
                            .member()
                            .orElseThrow()
                            .data()
                            .present())
                    .findFirst();
            if (refused.isPresent()) {
                return StepPlan.PlanningFailure.createFailure(describeDeletedDatabase(refused.get()));
            }
        } else if (deleted.size() == sources.size()) {
            // The pre-flight checks refuse a run that would lose the writes of such a member.
            return skipSnapshot(
                    "NO SNAPSHOT IS SAVED: the member on " + first.host() + " runs on a deleted database", List.of());
        }
        // If the members form two clusters, each cluster needs a snapshot. Both are downloaded to the controller.
        boolean keepsOnHost = !context.snapshots().remoteOnlyBackups().isEmpty()
                && parameters.to().isEmpty()
                && sources.size() == 1;
        sources.removeIf(source -> (parameters.ifPossible() && deleted.contains(source))
                || maySkipLeaderlessMember(parameters, context.cluster().of(source.host())));
        if (sources.isEmpty()) {
            return skipSnapshotOfLeaderlessMember(first.host());
        }
        if (parameters.store().isPresent()) {
            return planBackup(parameters, parameters.store().get(), context, sources);
        }
        return switch (keepsOnHost ? SaveMethod.NODE : parameters.via()) {
            case TUNNEL -> planSnapshotStreaming(parameters, context, sources);
            case NODE -> planSaveOnHost(parameters, context, sources);
        };
    }

    private static Problem describeDeletedDatabase(SnapshotSource source) {
        return Problem.onHost(
                source.host(),
                RecoverySource.DELETED_DATABASE_CODE,
                "cannot save a snapshot, because the member runs although its database "
                        + source.database().orElseThrow() + " has been deleted",
                "do not stop that member. "
                        + SuggestedCommand.of("doctor").withInventory().inBackticks() + " shows how to save its data");
    }

    private static boolean maySkipLeaderlessMember(Parameters parameters, HostFacts source) {
        return parameters.ifPossible()
                && parameters.allow().contains(NO_SAFETY_SNAPSHOT)
                && LeastDisruptiveHostSelector.computeHostPriority(source) == LeastDisruptiveHostSelector.LEADERLESS;
    }

    /**
     * Skips a safety snapshot that would delay a restore noticeably. The snapshot is still taken unless the
     * current data of a single working cluster would be retained on at least two hosts.
     */
    private static Optional<StepPlan> skipSnapshotOfLargeDatabase(ControlPlaneContext context, long limitMegabytes) {
        long size = context.cluster().largestDatabaseBytes();
        var copies = context.streamTargetHostFacts()
                .filter(host -> host.findMemberStatusIfLeaderKnown().isPresent() && !host.isRunningWithoutDatabase())
                .map(HostFacts::host)
                .toList();
        if (size / 1_000_000 <= limitMegabytes
                || copies.size() < 2
                || !context.isStateFlagSetByLaterStep(ControlPlaneFlag.SWITCHED)) {
            return Optional.empty();
        }
        // The summary of a plan omits a step without actions, so the note alone would not reach the operator.
        var problem = Problem.onCommandLine(
                NO_SAFETY_SNAPSHOT,
                "no snapshot is saved on the controller, because the database (" + size / 1_000_000
                        + " MB) is larger than " + limitMegabytes + " MB",
                "the current data is retained on " + String.join(", ", copies));
        return Optional.of(skipSnapshot(
                problem.summary() + ". The current data is retained on " + String.join(", ", copies)
                        + ", and `runbook revert` can restore it from there",
                List.of(problem.asNote())));
    }

    /** Returns a timeout based on the size of the member's database, because no fixed timeout suits all sizes. */
    private static Duration computeSnapshotTimeout(ControlPlaneContext context, String chosen) {
        var member = context.cluster().of(chosen).member().orElseThrow();
        return context.timeoutOrDefault(
                MemberDialer.computeSnapshotTimeout(member.data().databaseBytes()));
    }

    private static StepPlan planBackup(
            Parameters parameters, String store, ControlPlaneContext context, List<SnapshotSource> sources) {
        var name = BackupName.generateForRun(store, context.run());
        var target = new BackupTarget(
                store, name.baseName(), BackupTarget.SNAPSHOT, parameters.encryptTo(), parameters.signWith());
        var outputs = Map.<String, Object>of("path", target.location());
        var actions = new ArrayList<Action>();
        for (var source : selectOwn(context, sources)) {
            actions.add(new BackUpSnapshot(
                    source.access(),
                    source.database(),
                    target.withStem(name.forSide(sources.indexOf(source)).baseName()),
                    computeSnapshotTimeout(context, source.host()),
                    Optional.of(source.side()),
                    source.walDirectory()));
        }
        if (actions.isEmpty()) {
            return planNoOpForHostNotTakingSnapshot(sources, outputs);
        }
        Optional<Problem> unencrypted = Optional.empty();
        if (parameters.encryptTo().isEmpty()) {
            unencrypted = Optional.of(describeUnencryptedBackup(store));
        }
        return planActions(parameters, context, actions, outputs, unencrypted);
    }

    private static List<SnapshotSource> selectOwn(ControlPlaneContext context, List<SnapshotSource> sources) {
        return sources.stream()
                .filter(source -> source.host().equals(context.host()))
                .toList();
    }

    /** Plans the actions, unless the problem is an error that the user has not allowed. */
    private static StepPlan planActions(
            Parameters parameters,
            ControlPlaneContext context,
            List<Action> actions,
            Map<String, Object> outputs,
            Optional<Problem> problem) {
        if (problem.isPresent()
                && problem.get().isError()
                && !parameters.allow().contains(problem.get().code())) {
            return StepPlan.PlanningFailure.createFailure(problem.get());
        }
        // A safety snapshot has no destination, and needs no warning about the v2 API because a restore has its own.
        var v2 = parameters.to().flatMap(_ -> SnapshotFileChecks.checkV2Api(context.cluster()));
        var warnings = Stream.of(problem, v2, checkSidesOutsideRun(context.cluster()))
                .flatMap(Optional::stream)
                .map(Problem::asWarning)
                .toList();
        return PlannedActions.builder()
                .actions(actions)
                .outputs(outputs)
                .warnings(warnings)
                .build();
    }

    /** The verify step warns of the sides on the hosts of the run. */
    private static Optional<Problem> checkSidesOutsideRun(ClusterFacts cluster) {
        var answer = cluster.findCurrentWithOtherMembers();
        return answer.sides().size() <= cluster.findCurrent().sides().size()
                ? Optional.empty()
                : Optional.of(Problem.onCommandLine(
                        LiveEtcdCluster.SEVERAL_CLUSTERS,
                        "a member outside this run belongs to a different cluster: " + answer.describe(),
                        "list the hosts of all members in the inventory, and run "
                                + SuggestedCommand.of("doctor").withInventory().inBackticks()));
    }

    private static Problem describeUnencryptedBackup(String store) {
        return Problem.onCommandLine(
                NOT_ENCRYPTED,
                "the backup would not be encrypted, so anyone who can read " + store
                        + " could read every Secret in the cluster",
                "create a key with `age-keygen -o backup.key`, and pass the public key that it prints to "
                        + SuggestedCommand.apply("backup-offsite")
                                .withInputs("to=" + store, "encrypt_to=PUBLIC-KEY")
                                .inBackticks()
                        + ". To store the backup without encryption, run "
                        + SuggestedCommand.repeatWith("allow=" + NOT_ENCRYPTED).inBackticks()
                        + " (or set allow: on this step)");
    }

    private static StepPlan planSnapshotStreaming(
            Parameters parameters, ControlPlaneContext context, List<SnapshotSource> sources) {
        var target = parameters
                .to()
                .map(context.files()::resolvePath)
                .orElse(context.run().artifacts().resolve("snapshot.db"));
        var outputs = Map.<String, Object>of(
                "path", derivePath(context, sources.getFirst(), target).toString());
        var actions = new ArrayList<Action>();
        for (var source : selectOwn(context, sources)) {
            actions.add(new StreamSnapshot(
                    source.access(),
                    source.database(),
                    derivePath(context, source, target),
                    computeSnapshotTimeout(context, source.host()),
                    source.findSideOfSplit().filter(_ -> parameters.isBackup())));
        }
        if (actions.isEmpty()) {
            return planNoOpForHostNotTakingSnapshot(sources, outputs);
        }
        var problem = checkDiskSpace(
                context, context.facts().member().orElseThrow().data().databaseBytes(), target);
        return planActions(parameters, context, actions, outputs, problem);
    }

    /** The file of an earlier run is never overwritten, and does not prevent this backup either. */
    private static Path derivePath(ControlPlaneContext context, SnapshotSource source, Path requested) {
        var path = Path.of(source.derivePath(requested.toString(), ""));
        return context.files().exists(path)
                ? Path.of(source.derivePath(
                        requested.toString(), "-" + context.run().id()))
                : path;
    }

    /** Returns a problem if the local disk lacks space for the snapshot. A full disk would also block the journal. */
    private static Optional<Problem> checkDiskSpace(ControlPlaneContext context, long size, Path target) {
        long free = context.files().getFreeDiskBytes(target);
        return free >= size
                ? Optional.empty()
                : Optional.of(Problem.onCommandLine(
                        "no-space",
                        "the snapshot needs up to " + size / 1_000_000 + " MB, but " + target.getParent()
                                + " on the controller has only " + free / 1_000_000 + " MB free",
                        "free up disk space, or set RUNBOOK_STATE to a directory with more free space"));
    }

    /** Plans a snapshot that etcdctl saves on the host. The etcdctl binary may come from the member's image. */
    private static StepPlan planSaveOnHost(
            Parameters parameters, ControlPlaneContext context, List<SnapshotSource> sources) {
        var own = selectOwn(context, sources);
        var chosen = own.isEmpty() ? sources.getFirst().host() : context.host();
        var facts = context.cluster().of(chosen);
        var member = facts.member().orElseThrow();
        var layout = RestoreDirectoryLayout.of(member, context.run());
        var directory = layout.workDirectory();
        var target = parameters.to().orElse(directory + "/saved.db");
        var suffix = "-" + context.run().id();
        var outputs = Map.<String, Object>of("path", sources.getFirst().derivePath(target, suffix));
        if (own.isEmpty()) {
            return planNoOpForHostNotTakingSnapshot(sources, outputs);
        }
        var tool = EtcdctlLocator.find(facts, member);
        if (tool.isEmpty()) {
            return context.createPlanningFailure(
                    "no-etcdctl",
                    "the host has no etcdctl, and " + ContainerRuntime.explainMissingImageTool(facts),
                    "install etcdctl on the host, or use `via: tunnel` without --no-download, in which case `to` is a"
                            + " file on the controller");
        }
        var actions = new ActionListBuilder(context.predictedHostState());
        Optional<Problem> noSpace = parameters.to().isEmpty() ? checkDiskSpace(context, member) : Optional.empty();
        if (parameters.to().isEmpty()) {
            actions.ensureDirectory(directory, layout.workDirectoryAttributes());
        }
        for (var source : own) {
            actions.add(new SaveSnapshot(
                    tool.get(),
                    source.access(),
                    source.derivePath(target, suffix),
                    computeSnapshotTimeout(context, chosen),
                    source.findSideOfSplit().filter(_ -> parameters.isBackup())));
        }
        return planActions(parameters, context, actions.toList(), outputs, noSpace);
    }

    /** Checks that the host has room for the saved snapshot, the snapshot to restore and the restored data. */
    private static Optional<Problem> checkDiskSpace(ControlPlaneContext context, MemberFacts member) {
        var data = member.data();
        long needed =
                data.databaseBytes() + data.walBytes() + 2 * context.snapshots().largestSnapshotSize();
        return data.freeBytes() >= needed
                ? Optional.empty()
                : Optional.of(Problem.onHost(
                        context.host(),
                        "no-space",
                        "saving a snapshot next to " + data.path()
                                + " increases the disk space that the run needs to "
                                + ByteSizeFormatter.format(needed) + ", but only "
                                + ByteSizeFormatter.format(data.freeBytes()) + " is free",
                        "save the snapshot on the controller by using via: tunnel without --no-download, or free up"
                                + " disk space. Do not delete a directory that contains ONLY-COPY"));
    }

    private static StepPlan planWithoutReachableMember(Parameters parameters, ControlPlaneContext context) {
        var running = context.streamTargetHostFacts()
                .filter(MemberDiagnostics::isRunningButUnreachable)
                .map(HostFacts::host)
                .toList();
        if (!parameters.ifPossible()) {
            return failWithNoReachableMember(context, running);
        }
        if (running.stream().allMatch(host -> context.cluster().of(host).hasNeverStoredKey())) {
            return skipSnapshot("no member is reachable, so no snapshot is saved", List.of());
        }
        var problem = Problem.onCommandLine(
                NO_SAFETY_SNAPSHOT,
                "etcd is running on " + String.join(", ", running)
                        + ", but no member can provide a snapshot, so the current cluster data would not be saved on"
                        + " the controller: "
                        + MemberDiagnostics.describeUnreachableReasons(context),
                "make at least one member reachable, or accept this problem with -e allow=" + NO_SAFETY_SNAPSHOT
                        + " (or allow: on this step)");
        return parameters.allow().contains(NO_SAFETY_SNAPSHOT)
                ? skipSnapshot(
                        "NO SNAPSHOT IS SAVED: etcd is running, but no member is responding",
                        List.of(problem.asWarning()))
                : StepPlan.PlanningFailure.createFailure(problem);
    }

    /**
     * Skips the snapshot because the etcd member has no leader, if the user has allowed skipping it. The member still
     * responds, but the run would fail if the member restarted before the snapshot was taken.
     */
    private static StepPlan skipSnapshotOfLeaderlessMember(String host) {
        var problem = Problem.onCommandLine(
                NO_SAFETY_SNAPSHOT,
                "the member on " + host
                        + " has no leader and may stop responding at any time, so no snapshot of the current cluster"
                        + " data is saved on the controller",
                "the member's data directory is retained on its host");
        return skipSnapshot(
                "NO SNAPSHOT IS SAVED: the member on " + host + " has no leader", List.of(problem.asWarning()));
    }

    private static StepPlan skipSnapshot(String note, List<Problem> warnings) {
        return PlannedActions.builder()
                .outputs(Map.of("path", ""))
                .notes(List.of(note))
                .warnings(warnings)
                .build();
    }

    /** Fails the step because no etcd member is reachable, and includes any problems from fact gathering. */
    private static StepPlan failWithNoReachableMember(ControlPlaneContext context, List<String> running) {
        var problems = new ArrayList<Problem>();
        problems.add(Problem.onCommandLine(
                "no-member-reachable",
                "cannot save a snapshot because no member is reachable: "
                        + MemberDiagnostics.describeUnreachableReasons(context),
                running.isEmpty()
                                && MemberDiagnostics.findFactGatheringProblems(context)
                                        .isEmpty()
                        ? MemberDiagnostics.START_MEMBERS_HINT
                                + ". Alternatively, set `if_possible` to let the run continue without a snapshot"
                        : MemberDiagnostics.suggestFix(context)));
        problems.addAll(MemberDiagnostics.findFactGatheringProblems(context));
        return new StepPlan.PlanningFailure(problems);
    }

    private static StepPlan planNoOpForHostNotTakingSnapshot(
            List<SnapshotSource> sources, Map<String, Object> outputs) {
        return PlannedActions.builder()
                .outputs(outputs)
                .routineNote(Optional.of(
                        "the snapshot is taken on " + sources.getFirst().host()))
                .build();
    }
}
