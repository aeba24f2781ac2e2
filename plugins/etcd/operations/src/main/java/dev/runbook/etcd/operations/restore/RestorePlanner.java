package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.cluster.binaries.SnapshotRestoreBinary;
import dev.runbook.etcd.cluster.binaries.TargetEtcdVersion;
import dev.runbook.etcd.cluster.checks.RestorePreflightErrors;
import dev.runbook.etcd.cluster.components.MemberStopGrace;
import dev.runbook.etcd.cluster.components.SystemdUnitManager;
import dev.runbook.etcd.cluster.datadir.DataDiskChecks;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.datadir.RestoreDirectoryLayout;
import dev.runbook.etcd.cluster.facts.DataDirectoryFacts;
import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.model.RestoredMemberSpec;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.EtcdAuthChecks;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import dev.runbook.etcd.cluster.snapshot.SnapshotFacts;
import dev.runbook.etcd.cluster.snapshot.SnapshotFileChecks;
import dev.runbook.etcd.cluster.snapshot.SnapshotOnHost;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import dev.runbook.etcd.core.identity.InitialCluster;
import dev.runbook.etcd.core.identity.PeerUrl;
import dev.runbook.etcd.operations.restore.RestoreSnapshot.DatabaseSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

final class RestorePlanner {
    /**
     * The minimum size in bytes at which hosts download a snapshot from each other. For smaller files, opening a port
     * and generating a key takes longer than uploading the file to each host.
     */
    private static final long MIN_SHARED_SIZE = 16_000_000;

    /** The size in bytes above which the uploaded snapshot is deleted at once, instead of by {@code runs clean}. */
    private static final long MAX_RETAINED_UPLOAD_SIZE = 256_000_000;

    private final RestoreStep.Parameters parameters;
    private final ControlPlaneContext context;
    private final SnapshotFacts snapshot;
    private final boolean remoteOnly;

    private final ExcludedMemberGuard excludedMembers;
    private final List<Problem> problems = new ArrayList<>();
    private final List<Problem> warnings = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    RestorePlanner(RestoreStep.Parameters parameters, ControlPlaneContext context, SnapshotFacts snapshot) {
        this.parameters = parameters;
        this.context = context;
        this.snapshot = snapshot;
        this.excludedMembers = new ExcludedMemberGuard(context, snapshot);
        this.remoteOnly = context.snapshots().remoteOnlyBackups().contains(snapshot.path());
    }

    StepPlan plan() {
        var member = context.facts().member();
        if (member.isEmpty()) {
            problems.addAll(MemberDiagnostics.explainMissingMember(
                    context,
                    "no etcd member is configured on this host",
                    "run the `restore` step only on hosts in the etcd group; hosts that run only an API server"
                            + " need only the steps that stop and start it"));
            return new StepPlan.PlanningFailure(problems);
        }
        DataDiskChecks.checkMounted(context.facts())
                .or(() -> DataDiskChecks.checkOwner(context.facts(), member.get()))
                .ifPresent(problems::add);
        warnings.addAll(DataDiskChecks.findMemoryWarnings(context.host(), member.get()));
        var tool = parameters.version().isEmpty()
                ? SnapshotRestoreBinary.find(context.facts(), member.get())
                : TargetEtcdVersion.of(parameters.version().get(), parameters.image())
                        .findRestoreTool(context, member.get());
        if (tool.isEmpty()) {
            problems.add(RestorePreflightErrors.createMissingToolProblem(context));
            return new StepPlan.PlanningFailure(problems);
        }
        RestorePreflightErrors.checkSnapshotVersion(
                        context.host(), snapshot, tool.get().version())
                .filter(problem -> problem.isError() && !parameters.allowOtherVersion())
                .ifPresent(problems::add);
        if (!snapshot.trailer() && !parameters.skipHashCheck()) {
            addProblem(
                    "no-hash",
                    snapshot.path() + " does not end with a SHA-256 checksum, so it may be incomplete",
                    "use a file created by `etcdctl snapshot save FILE`; for a copy of member/snap/db, pass -e"
                            + " skip_hash_check=true, or set skip_hash_check on this step in a custom runbook. A copy"
                            + " may lack the latest writes, which are lost if they exist only in the WAL");
        }
        // Unlike the preflight check, this authentication check cannot be overridden, because the run would otherwise
        // fail while the Kubernetes API is down.
        EtcdAuthChecks.checkSnapshot(context, snapshot).ifPresent(problems::add);
        problems.addAll(excludedMembers.findErrors());
        var cluster = buildInitialCluster();
        var target = parameters.dataDir().flatMap(path -> checkTarget(member.get(), path));
        if (!problems.isEmpty()) {
            return new StepPlan.PlanningFailure(problems);
        }
        var bump = computeRevisionBump(tool.get().version());
        warnings.addAll(findMissingMemberWarnings(cluster.members().size()));
        RestorePreflightErrors.checkSnapshotAlarms(context, snapshot)
                .map(Problem::asWarning)
                .ifPresent(warnings::add);
        if (context.isFirstHost()) {
            warnings.addAll(excludedMembers.findWarnings());
            SnapshotFileChecks.checkV2Api(context.cluster()).ifPresent(warnings::add);
            RecoverySource.checkSnapshotIsNewest(context.cluster(), snapshot, context.snapshots())
                    .ifPresent(warnings::add);
        }
        var spec = buildMemberSpec(member.get(), cluster, bump);
        context.snapshots()
                .findOnHost(snapshot.path())
                .ifPresent(file -> notes.add("the snapshot is on " + file.host() + ", and has " + file.origin()));
        if (remoteOnly && context.isFirstHost()) {
            reportNoDownloadLimitations();
        }
        return problems.isEmpty()
                ? buildPlan(member.get(), tool.get(), spec, target)
                : new StepPlan.PlanningFailure(problems);
    }

    /** Reports the problems with {@code data_dir}, and returns the facts of that directory if they are known. */
    private Optional<DataDirectoryFacts> checkTarget(MemberFacts member, String path) {
        var target = RestoreTargets.find(
                context.general().facts(), context.host(), new RestoreTargets.Request(path, parameters.snapshot()));
        if (target.isEmpty()) {
            addProblem(
                    RestoreTarget.CODE,
                    "cannot inspect " + path
                            + ", because the step depends on the run ID or on the output of another step",
                    "use only inputs and variables in a step that sets `data_dir`");
            return Optional.empty();
        }
        boolean isInPlace = context.snapshots()
                .findOnHost(snapshot.path())
                .filter(file -> file.host().equals(context.host()))
                .isPresent();
        target.get()
                .findProblem(context, member, (isInPlace ? 1 : 2) * snapshot.size())
                .ifPresent(problems::add);
        return Optional.of(target.get().directory());
    }

    /**
     * Returns the copy of the snapshot on one of the restored hosts. Returns empty if a check needs more than its
     * examination has found. The plan then has an upload, for which the snapshot is downloaded and the plan is made again.
     */
    private Optional<SnapshotOnHost> findUsableCopyOnHost(RestoredMemberSpec spec) {
        var file = context.snapshots()
                .findOnHost(snapshot.path())
                .filter(found -> context.stepHosts().contains(found.host()));
        if (file.isEmpty() || file.get().contents().isEmpty()) {
            return file;
        }
        var cluster = context.cluster();

        boolean needsKeys = cluster.memberStatuses()
                .anyMatch(status -> status.leaderId().isPresent() || status.revision() > snapshot.revision());
        boolean needsValues = spec.hash().isEmpty()
                || cluster.hosts().values().stream()
                        .anyMatch(host -> host.encryption().isPresent());
        return file.filter(
                found -> !needsValues && (!needsKeys || found.findOutline().isPresent()));
    }

    /** Reports the limitations of restoring a backup with --no-download. They are the same for all hosts. */
    private void reportNoDownloadLimitations() {
        if (!parameters.share()) {
            addProblem(
                    "not-downloaded",
                    "--no-download requires each host to download the backup directly, which conflicts with `share:"
                            + " false`",
                    "omit either --no-download or `share: false`");
        } else {
            warnings.add(Problem.onCommandLine(
                            "snapshot-not-read",
                            "only the backup manifest is downloaded, so the snapshot is not checked for alarms,"
                                    + " authentication, a downgrade in progress or objects that the API servers cannot"
                                    + " decrypt. The KV hashes of the restored members are compared only with each"
                                    + " other, not with the snapshot",
                            "omit --no-download to check the contents of the snapshot and to see which objects the"
                                    + " restore deletes")
                    .asWarning());
        }
    }

    private InitialCluster buildInitialCluster() {
        var urls = new TreeMap<String, List<PeerUrl>>();
        for (var host : context.listEtcdMemberHosts()) {
            var member = context.cluster().of(host).member().orElseThrow();
            var peerUrls = member.peerUrls().stream().map(PeerUrl::new).toList();
            if (urls.put(member.name(), peerUrls) != null) {
                addProblem(
                        "duplicate-name",
                        "two members are named " + member.name(),
                        "set a unique --name for each member");
            }
        }
        try {
            return new InitialCluster(urls);
        } catch (IllegalArgumentException e) {
            addProblem(
                    "bad-initial-cluster",
                    String.valueOf(e.getMessage()),
                    "correct the members' --name and --initial-advertise-peer-urls");
            return InitialCluster.of(Map.of("none", "http://127.0.0.1:1"));
        }
    }

    private OptionalLong computeRevisionBump(EtcdVersion version) {
        var amount = RevisionBump.parse(parameters.bump()).computeBumpAmount(context.cluster(), snapshot.revision());
        if (amount.isPresent() && !version.canBumpRevision()) {
            notes.add("etcd " + version
                    + " cannot bump the revision, so watches may miss events; after the run, restart all"
                    + " Kubernetes API clients, including kubelet and kube-proxy on worker nodes");
            return OptionalLong.empty();
        }
        if (RevisionBump.parse(parameters.bump()) instanceof RevisionBump.AutomaticBump
                && RevisionBump.isHighestRevisionUncertain(context.cluster(), snapshot.revision())) {
            notes.add("not all members are responding, so the highest revision seen by clients could not be determined;"
                    + " the revision bump includes a safety margin of "
                    + RevisionBump.MARGIN_WITH_UNREACHABLE_MEMBER + " revisions");
        }
        return amount;
    }

    private RestoredMemberSpec buildMemberSpec(MemberFacts member, InitialCluster cluster, OptionalLong bump) {

        var prediction = context.snapshots().predictRevisionAndHash(snapshot.path(), bump);
        return new RestoredCluster(cluster, context.run().token(), bump, prediction, snapshot.alarms())
                .describeMember(member.name(), member.peerUrls());
    }

    private StepPlan buildPlan(
            MemberFacts member,
            SnapshotRestoreBinary tool,
            RestoredMemberSpec spec,
            Optional<DataDirectoryFacts> target) {
        var layout = RestoreDirectoryLayout.of(member, context.run());
        var actions = new ActionListBuilder(context.predictedHostState());
        layout.createWorkDirectories(actions);
        if (target.isPresent()) {
            layout = layout.relocateTo(target.get(), context.run());
            actions.ensureDirectory(layout.workDirectory(), layout.workDirectoryAttributes());
        }
        var onHost = findUsableCopyOnHost(spec);
        var inPlace = onHost.filter(file -> file.host().equals(context.host())).map(SnapshotOnHost::path);
        if (inPlace.isEmpty()) {
            actions.add(planTransfer(member, layout.uploadedSnapshotPath(), onHost));
        }
        var restore = new RestoreSnapshot(
                tool.tool(),
                inPlace.orElse(layout.uploadedSnapshotPath()),
                layout.newDataDirectory(),
                layout.newWalDirectory(),
                spec,
                member.data().attributes(),
                // The controller has verified the checksum in the snapshot, and the upload verifies the SHA-256 of the
                // copy. The check of the restore tool would hash the same bytes a third time. A database that a host
                // has made has no checksum.
                parameters.skipHashCheck() || !remoteOnly,
                context.timeoutOrDefault(Duration.ofMinutes(10), snapshot.size()),
                layout.findCurrentData(),
                snapshot.path().equals(parameters.snapshot()) && inPlace.isEmpty()
                        ? Optional.empty()
                        : Optional.of(parameters.snapshot().toString()),
                inPlace.isPresent() ? OptionalLong.of(snapshot.size()) : OptionalLong.empty());
        // Without a download, nobody has checked the pages. A snapshot that was on the host may be the only copy.
        if (!remoteOnly) {
            restore = restore.preferEditing(
                    inPlace.isPresent() ? DatabaseSource.COPIED_SNAPSHOT : DatabaseSource.MOVED_SNAPSHOT,
                    tool.version());
        }
        actions.add(restore);
        layout.copyDataDirectoryAttributes(actions);
        if (target.isPresent()) {
            layout.installNewData(actions, target.get(), Optional.empty());
        }
        if (snapshot.size() > MAX_RETAINED_UPLOAD_SIZE && inPlace.isEmpty() && !restore.movesSnapshot()) {
            // Free the disk space and the page cache before the member has to read its new database.
            actions.add(new FileAction.RemoveUploadedFile(layout.uploadedSnapshotPath()));
        }
        // With another version of etcd, the manifests of another Kubernetes version may be waiting too.
        if (parameters.version().isEmpty()) {
            var staged = target.map(DataDirectoryFacts::path).orElse(layout.newDataDirectory());
            var trial = RestoreTrial.plan(context, snapshot, Optional.of(staged));
            trial.actions().forEach(actions::add);
            notes.addAll(trial.notes());
            warnings.addAll(trial.warnings());
        }
        if (member.source() instanceof MemberConfigSource.SystemdUnitSource unit
                && context.isStateFlagSetByLaterStep(ControlPlaneFlag.MEMBER_STOPPED)) {
            // Prepare the systemd unit now, so that the systemd reload does not add to the Kubernetes API downtime.
            var deadline = context.timeoutOrDefault(Duration.ofMinutes(2));
            new SystemdUnitManager(context, unit.unit(), deadline, MemberStopGrace.findBeforeSwitch(context))
                    .installStartConditionDropIn(actions);
        }
        excludedMembers.createProbe().ifPresent(actions::add);
        return StepPlan.PlannedActions.builder()
                .actions(actions.toList())
                .outputs(Map.of(
                        "initial_cluster", spec.initialCluster(),
                        "token", spec.token(),
                        "cluster_id", spec.clusterId(),
                        "member_id", spec.memberId(),
                        "revision", spec.revision()))
                .notes(notes)
                .routineNote(Optional.of("the restore creates member " + spec.memberId() + " of cluster "
                        + spec.clusterId() + ", at revision " + spec.revision() + "; " + restore.describeMethod()))
                .warnings(warnings)
                .build();
    }

    private TransferAction.SendFile planTransfer(MemberFacts member, String path, Optional<SnapshotOnHost> onHost) {
        // A relay crosses the controller's connections twice, and the upload of a downloaded snapshot only once.
        if (onHost.isPresent() && (onHost.get().contents().isPresent() || shouldHostsFetchSnapshot())) {
            var file = onHost.get();
            var address =
                    context.cluster().of(file.host()).member().flatMap(this::findAddressForServingSnapshotToPeers);
            return new TransferAction.SendFile(
                    snapshot.path(),
                    path,
                    file.size(),
                    file.sha256(),
                    PathAttributes.PRIVATE_FILE,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.of(new TransferAction.SendFile.FileOnHost(file.host(), file.path(), address)));
        }
        return new TransferAction.SendFile(
                snapshot.path(),
                path,
                snapshot.size(),
                snapshot.sha256(),
                PathAttributes.PRIVATE_FILE,
                shouldHostsFetchSnapshot() || remoteOnly
                        ? context.snapshots().findStoredFile(snapshot.path())
                        : Optional.empty(),
                findAddressForServingSnapshotToPeers(member));
    }

    private boolean shouldHostsFetchSnapshot() {
        return parameters.share() && snapshot.size() >= MIN_SHARED_SIZE;
    }

    /** Returns the address at which other hosts can fetch the snapshot, or empty if it is not shared. */
    private Optional<String> findAddressForServingSnapshotToPeers(MemberFacts member) {
        return shouldHostsFetchSnapshot() && !remoteOnly && context.stepHosts().size() > 1
                ? member.peerUrls().stream().findFirst().map(url -> new PeerUrl(url).host())
                : Optional.empty();
    }

    private void addProblem(String code, String summary, String hint) {
        problems.add(Problem.onHost(context.host(), code, summary, hint));
    }

    /**
     * Returns warnings about etcd members that the restored cluster excludes. The warnings are the same for every host,
     * so they are returned only for the first host.
     */
    private List<Problem> findMissingMemberWarnings(int members) {
        var missing = context.cluster().findUnreachableInGroup("etcd");
        if (missing.isEmpty() || !context.isFirstHost()) {
            return List.of();
        }
        var warnings = new ArrayList<Problem>();
        var names = String.join(", ", missing);
        warnings.add(Problem.onCommandLine(
                        "fewer-members",
                        "the new cluster has " + CountFormatter.format(members, "member") + " and excludes " + names
                                + "; "
                                + describeFaultTolerance((members - 1) / 2) + " until " + names
                                + (missing.size() == 1 ? " has" : " have") + " joined",
                        "keep etcd and the API server on " + names + " stopped or isolated, and run "
                                + SuggestedCommand.apply("rejoin")
                                        .withInputs("member=" + String.join(",", missing), "wait=24h")
                                        .inBackticks()
                                + ", which stops them as soon as a login works, and joins the members")
                .asWarning());
        int before = context.cluster().hostsInGroup("etcd").size();
        if (2 * missing.size() > before) {
            warnings.add(ExcludedMemberGuard.describeMajority(names, missing.size(), before));
        }
        return List.copyOf(warnings);
    }

    private static String describeFaultTolerance(int failures) {
        return failures == 0
                ? "the cluster cannot tolerate any member failure"
                : "the cluster can tolerate the failure of " + CountFormatter.format(failures, "member");
    }
}
