package dev.runbook.etcd.cluster.checks;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.HostStateFlag;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.binaries.EtcdServerBinary;
import dev.runbook.etcd.cluster.binaries.SnapshotRestoreBinary;
import dev.runbook.etcd.cluster.components.RestartReadiness;
import dev.runbook.etcd.cluster.components.SystemdUnitManager;
import dev.runbook.etcd.cluster.datadir.DataConflict;
import dev.runbook.etcd.cluster.datadir.DefragTempFileCheck;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.discovery.UnreachableMemberCheck;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ClusterFactRequest;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.EncryptionConfigFile;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.cluster.kms.KmsKeyCheck;
import dev.runbook.etcd.cluster.model.AcceptedProblem;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.planning.EtcdAuthChecks;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import dev.runbook.etcd.cluster.snapshot.SnapshotFacts;
import dev.runbook.etcd.cluster.snapshot.SnapshotFileChecks;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import dev.runbook.etcd.core.config.startup.BackendQuota;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import dev.runbook.etcd.core.metrics.EtcdMetric;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Checks every host before any change is made, and rejects a run that would fail partway through. */
public final class PreflightStep extends ControlPlaneStep<PreflightStep.Parameters> {
    /** The problem code of data that keeps a trial API server from becoming ready. A later step runs that server. */
    public static final String TRIAL_FAILED = "trial-failed";

    private static final String SNAPSHOT_PLACEHOLDER = "SNAPSHOT";

    private static final List<String> REQUIRED_TOOLS = List.of("sha256sum", "flock", "setsid", "timeout", "dd", "mv");

    private static final double QUOTA_WARNING_RATIO = 0.8;

    /**
     * The expected growth in bytes of an etcd database with large values. Each bbolt commit copies the last leaf page
     * of the key bucket. That page can hold five values of up to 1.5 MiB before it is split, and about three copies
     * exist until their pages are reused. In a test, an 18.7 MB snapshot with 0.9 MB values grew by 9 MB within a
     * minute.
     */
    private static final long LEAF_COPIES = 18L << 20;

    /** The expected growth of a restored database before its first compaction, as a fraction of its size. */
    private static final double HISTORY_RATIO = 0.05;

    public record Parameters(
            @Doc("The snapshot to restore. If omitted, only the hosts are checked.")
            Optional<Path> snapshot,

            @Doc("Maximum allowed clock difference between a host and the controller.") @Default("10s")
            Duration maxClockSkew,

            @Doc("Minimum time for which certificates must remain valid.") @Default("1h")
            Duration minCertificateLife,

            @Doc("Problem codes to accept, as printed when a run is rejected. Accepted problems are still reported"
                    + " as warnings.")
            List<String> allow,

            @Doc("Skip the check that the snapshot matches the etcd version that the members currently run. Set"
                    + " this to true if the restore also changes the etcd version. The restore step then checks"
                    + " compatibility with the new version.")
            @Default("false")
            boolean versionChange) {}

    public PreflightStep() {
        super(
                "preflight",
                Parameters.class,
                "Checks hosts, tools, disk space, clocks, certificates, cluster membership and the snapshot before any"
                        + " change is made.",
                StepExecutionRole.READ_ONLY);
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        var flags = new ArrayList<HostStateFlag>(List.of(ControlPlaneFlag.CHECKED, ControlPlaneFlag.ALARMS_ACCEPTED));
        if (parameters.field("allow").items().stream().anyMatch(code -> code.hasValue(RestartReadiness.CODE))) {
            flags.add(ControlPlaneFlag.RESTART_FAULTS_ACCEPTED);
        }
        if (parameters.field("allow").items().stream()
                .anyMatch(code -> code.hasValue(UnreachableMemberCheck.RUNNING_CODE))) {
            flags.add(ControlPlaneFlag.EXCLUDED_MEMBERS_ACCEPTED);
        }
        parameters
                .field("allow")
                .items()
                .forEach(code -> code.text().map(AcceptedProblem::new).ifPresent(flags::add));
        return StepConditions.of(StepCategory.OBSERVES).withStateFlagsToSet(flags.toArray(HostStateFlag[]::new));
    }

    @Override
    public List<Problem> checkLocalFiles(Parameters parameters, SnapshotReader snapshots, ControllerFileAccess files) {
        if (parameters.allow().contains("snapshot-hash-mismatch")) {
            return List.of();
        }
        return parameters
                .snapshot()
                .map(path -> SnapshotFileChecks.checkSnapshot(snapshots, path))
                .orElse(List.of());
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters, HostFacts host) {
        var requests = new ArrayList<FactRequest>(List.of(
                new ClusterFactRequest.StoppedMembersRequest(), new ClusterFactRequest.ExcludedMembersRequest()));
        parameters.snapshot().ifPresent(path -> requests.add(new KmsKeyCheck.Request(path)));
        parameters.snapshot().ifPresent(path -> requests.add(new RestoreLossCheck.Request(path)));
        return requests;
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var found = new ArrayList<Problem>();
        found.addAll(addSnapshotPathToRestoreHints(context, parameters.snapshot()));
        found.addAll(checkHost(context, parameters));

        found.addAll(MemberChecks.runMemberChecks(context));
        // A restore compares the data with its snapshot instead.
        if (context.isFirstHost() && parameters.snapshot().isEmpty()) {
            DataConflict.find(context.cluster()).map(DataConflict::toProblem).ifPresent(found::add);
        }

        parameters.snapshot().ifPresent(path -> {
            switch (context.snapshots().read(path)) {
                case SnapshotReader.SnapshotReadResult.UnusableSnapshot(Problem problem) -> {
                    // The snapshot file is the same for all hosts, so a problem with it is reported only once.
                    if (context.isFirstHost()) {
                        found.add(problem);
                    }
                }
                case SnapshotReader.SnapshotReadResult.ValidSnapshot(var facts) -> {
                    context.facts()
                            .member()
                            .ifPresent(member ->
                                    found.addAll(checkSnapshot(context, member, facts, parameters.versionChange())));
                    checkEncryptionKeys(context, path).ifPresent(found::add);
                }
            }
        });
        var refused = found.stream()
                .filter(problem -> problem.isError() && !parameters.allow().contains(problem.code()))
                .toList();
        var accepted = found.stream().map(Problem::asWarning).toList();
        if (!refused.isEmpty()) {
            return new StepPlan.PlanningFailure(refused);
        }
        return StepPlan.PlannedActions.builder()
                .routineNote(Optional.of("checks passed"))
                .warnings(accepted)
                .build();
    }

    /**
     * Inserts the snapshot path into the hint that explains how to restore another Kubernetes distribution, such as
     * K3s. The full hint is shown for only one host.
     */
    private static List<Problem> addSnapshotPathToRestoreHints(ControlPlaneContext context, Optional<Path> snapshot) {
        return context.facts().problems().stream()
                // Skip hosts that run only an API server, because their etcd members are restored on other hosts.
                .filter(problem -> !isOtherDistributionProblem(problem) || ApiServerChecks.mayHostEtcd(context))
                .map(problem -> isOtherDistributionProblem(problem)
                        ? addSnapshotPathToHint(problem, context, snapshot)
                        : problem)
                .toList();
    }

    private static boolean isOtherDistributionProblem(Problem problem) {
        return problem.code().equals(MemberDiagnostics.OTHER_DISTRIBUTION);
    }

    private static Problem addSnapshotPathToHint(
            Problem problem, ControlPlaneContext context, Optional<Path> snapshot) {
        var first = context.stepHosts().stream()
                .filter(host -> context.cluster().of(host).problems().stream()
                        .anyMatch(PreflightStep::isOtherDistributionProblem))
                .findFirst()
                .orElseThrow();
        if (!first.equals(context.host())) {
            return problem.withHint("restore the whole cluster with the distribution's own tools; the error for "
                    + first + " shows the commands");
        }
        if (snapshot.isEmpty() || !problem.next().contains(SNAPSHOT_PLACEHOLDER)) {
            return problem;
        }
        var remotePath = "/var/tmp/" + snapshot.get().getFileName();
        return problem.withHint(problem.next().replace(SNAPSHOT_PLACEHOLDER, remotePath) + ". Before you start, copy "
                + snapshot.get() + " to " + remotePath + " on the server that runs the restore");
    }

    /** Runs the pre-flight checks that apply to every host, regardless of its role. */
    private static List<Problem> checkHost(ControlPlaneContext context, Parameters parameters) {
        var facts = context.facts();
        var problems = new ArrayList<Problem>();
        if (facts.identity().uid() != 0) {
            problems.add(Problem.onHost(
                    facts.host(),
                    "not-root",
                    "runbook is logged in as " + facts.identity().user()
                            + ", but changes to a control plane require root",
                    "set `ansible_become: true` for this host, or log in as root"));
        }
        REQUIRED_TOOLS.stream()
                .filter(tool -> !facts.tools().containsKey(tool))
                .forEach(tool -> problems.add(Problem.onHost(
                        facts.host(),
                        "no-tool",
                        tool + " is not installed on the host",
                        "install coreutils and util-linux")));
        if (facts.clockSkew().abs().compareTo(parameters.maxClockSkew()) > 0) {
            problems.add(Problem.onHost(
                    facts.host(),
                    "clock-skew",
                    "the host clock differs from the clock on the controller by "
                            + facts.clockSkew().toSeconds() + " s",
                    "synchronize the clocks (check with `chronyc tracking` or `timedatectl`), because"
                            + " certificates and leases depend on the correct time"));
        }
        // Skip the certificate expiry check if the runbook renews certificates, because the renewal step performs its
        // own check.
        if (context.cluster().forSteps().certificates().isEmpty()) {
            problems.addAll(checkCertificateExpiry(facts, context.run().planned(), parameters.minCertificateLife()));
        }
        problems.addAll(checkKubelet(context));
        problems.addAll(checkContainerNameClashes(facts));
        ApiServerChecks.findUnstoppableServer(context).ifPresent(problems::add);
        problems.addAll(checkImagePullPolicies(facts));
        // A restore starts every service again. In any other run, the step that starts a service reports its faults.
        if (parameters.snapshot().isPresent()) {
            var readiness = new RestartReadiness(context);
            // An earlier command may have repaired a fault, but that is not enough to stop every member.
            var faults = context.predictedHostState().hasUntrackedChanges()
                    ? facts.listUnmetPrerequisites()
                    : readiness.listRemainingFaults(facts);
            faults.forEach(unmet -> problems.addAll(readiness.explain(unmet, true)));
        }
        return problems;
    }

    /**
     * Reports unrelated containers that have the same name as a control plane component. Steps select containers by
     * name, so they would also stop an application's own etcd or the control plane of a hosted cluster.
     */
    private static List<Problem> checkContainerNameClashes(HostFacts facts) {
        var problems = new ArrayList<Problem>();
        for (var name : ControlPlaneComponent.ALL) {
            var pods = ControlPlaneComponent.findPodsWithContainer(facts, name);
            if (facts.manifest(name).isPresent() && pods.size() > 1) {
                problems.add(Problem.onHost(
                        facts.host(),
                        "container-name-conflict",
                        "containers named " + name + " are running in the pods " + String.join(", ", pods)
                                + "; a run would stop all of them",
                        adviseOnNameClash(facts, name, pods)));
            }
        }
        return problems;
    }

    /** The API cannot move a static pod, whose name ends with the name of its node. */
    private static String adviseOnNameClash(HostFacts facts, String name, List<String> pods) {
        var directory = facts.manifests().orElseThrow();
        var suffix =
                "-" + ControlPlaneComponent.findNodeName(facts.containers()).orElse("");
        if (!directory.otherFiles().isEmpty() && pods.stream().allMatch(pod -> pod.endsWith(suffix))) {
            return "in the manifest of the other static pod in " + directory.path()
                    + ", give the container a name other than " + name + " (spec.containers[].name). Leave "
                    + directory.fileName(name)
                    + " as it is. Edit one host at a time, because the kubelet restarts the pod";
        }
        return "first back up any data that the other pods store only on this node (emptyDir, local"
                + " volumes), such as the etcd data of another cluster. Then move every listed pod"
                + " except the control plane's static pod to another node with `kubectl cordon`"
                + " and `kubectl delete pod`";
    }

    private static List<Problem> checkCertificateExpiry(HostFacts facts, Instant now, Duration minValidity) {
        return facts.certificates().stream()
                .filter(certificate -> certificate.notAfter().isBefore(now.plus(minValidity)))
                .map(certificate -> Problem.onHost(
                        facts.host(),
                        "certificate-expired",
                        certificate.path()
                                + (certificate.notAfter().isBefore(now) ? " expired at " : " expires at ")
                                + certificate.notAfter(),
                        "renew the certificate first ("
                                + SuggestedCommand.apply("renew-certificates").inBackticks()
                                + "), because etcd members and API servers cannot start with an expired certificate"))
                .toList();
    }

    private static List<Problem> checkKubelet(ControlPlaneContext context) {
        var facts = context.facts();
        return facts.manifests().stream()
                .filter(directory -> !directory.manifests().isEmpty()
                        && !facts.isUnitActive(ControlPlaneComponent.KUBELET_UNIT)
                        && !SystemdUnitManager.isHeldByEarlierRun(facts, ControlPlaneComponent.KUBELET_UNIT)
                        && !isKubeletStartPlanned(context))
                .map(directory -> Problem.onHost(
                        facts.host(),
                        "kubelet-down",
                        "the kubelet is not running, so static pods cannot start",
                        "start the kubelet (systemctl start kubelet). If it fails to start, check journalctl"
                                + " -u kubelet. Do not start the kubelet if it was stopped to keep an old member"
                                + " or API server from running, for example on a host that was excluded from a"
                                + " restore"))
                .toList();
    }

    /**
     * Returns whether the run will start a kubelet that is currently stopped. The run does not start a kubelet whose
     * unit has failed.
     */
    private static boolean isKubeletStartPlanned(ControlPlaneContext context) {
        var unit = context.facts().units().get(ControlPlaneComponent.KUBELET_UNIT);
        return unit != null && unit.isStopped() && context.isStateFlagSetByLaterStep(ControlPlaneFlag.MEMBER_STOPPED);
    }

    private static List<Problem> checkImagePullPolicies(HostFacts facts) {
        var problems = new ArrayList<Problem>();
        for (var found : facts.start().orElse(List.of())) {
            if (found.unmetReason().isEmpty()
                    && found.requirement() instanceof StartupRequirement.RequiredImage image
                    && image.alwaysPulled()) {
                problems.add(Problem.onHost(
                                facts.host(),
                                "image-pulled-at-start",
                                image.component() + " pulls " + image.name()
                                        + " at every start (imagePullPolicy Always), so it cannot start while the"
                                        + " registry is unreachable",
                                "make sure that the registry is reachable, or set `imagePullPolicy: IfNotPresent` in"
                                        + " the manifest. Edit one host at a time, because the kubelet restarts the"
                                        + " pod")
                        .asWarning());
            }
        }
        return problems;
    }

    private static List<Problem> checkSnapshot(
            ControlPlaneContext context, MemberFacts member, SnapshotFacts snapshot, boolean otherVersion) {
        var problems = new ArrayList<Problem>();
        var facts = context.facts();
        var data = member.data();
        // The restore needs free space of twice the snapshot size. The disk first holds the snapshot and its compressed
        // copy, and later the snapshot and the restored data.
        // A host that has created the snapshot restores it in place.
        boolean isInPlace = context.snapshots()
                .findOnHost(snapshot.path())
                .filter(file -> file.host().equals(context.host()))
                .isPresent();
        long needed = Math.max(2 * snapshot.size(), 2 * data.databaseBytes())
                + data.walBytes()
                - (isInPlace ? snapshot.size() : 0);
        if (data.freeBytes() < needed) {
            var noSpace = Problem.onHost(
                    context.host(),
                    "no-space",
                    "the file system of " + data.path() + " has "
                            + formatMebibytes(data.freeBytes()) + " free, but " + formatMebibytes(needed)
                            + " is required (" + (isInPlace ? "" : "twice ") + "the database size plus the WAL)",
                    buildNoSpaceHint(context, snapshot));
            problems.add(DefragTempFileCheck.addLeftoverDetails(noSpace, context.host(), data));
        }
        if (!otherVersion) {
            SnapshotRestoreBinary.find(facts, member)
                    .map(tool -> RestorePreflightErrors.checkSnapshotVersion(context.host(), snapshot, tool.version()))
                    .orElseGet(() -> Optional.of(RestorePreflightErrors.createMissingToolProblem(context)))
                    .ifPresent(problems::add);
        }
        checkBackendQuota(context, member, snapshot).ifPresent(problems::add);
        if (context.isFirstHost()) {
            problems.addAll(checkSnapshotFile(context, snapshot));
        }
        return problems;
    }

    /** Checks the snapshot file itself. The result is the same for every host, so it is reported only once. */
    private static List<Problem> checkSnapshotFile(ControlPlaneContext context, SnapshotFacts snapshot) {
        var problems = new ArrayList<Problem>();
        RestorePreflightErrors.checkSnapshotAlarms(context, snapshot).ifPresent(problems::add);
        problems.addAll(checkEtcdClusterState(context, snapshot));
        RecoverySource.checkDeletedDatabases(context.cluster(), snapshot).ifPresent(problems::add);
        var configured = new TreeSet<String>();
        context.cluster().members().forEach(member -> configured.addAll(PeerUrls.normalize(member.peerUrls())));
        var inSnapshot = new TreeSet<>(PeerUrls.normalize(snapshot.peerUrls()));
        context.cluster().members().forEach(member -> substituteConfiguredPeerUrls(member, inSnapshot));
        // A snapshot that was recovered from one surviving member lists only that member, so do not report a mismatch
        // with the inventory.
        boolean salvaged = inSnapshot.size() == 1 && configured.containsAll(inSnapshot);
        if (!inSnapshot.isEmpty()
                && !inSnapshot.equals(configured)
                && !salvaged
                && context.site().hosts().isEmpty()) {
            compareSnapshotMembersWithInventory(context, inSnapshot, configured).ifPresent(problems::add);
        }
        return problems;
    }

    /** Replaces a member's peer URLs in the snapshot's member list with the URLs that the member is configured with. */
    private static void substituteConfiguredPeerUrls(MemberFacts member, Set<String> inSnapshot) {
        if (member.live() instanceof MemberStatusResult.ReachableMemberStatus status) {
            member.findInMemberList(status.members())
                    .map(entry -> PeerUrls.normalize(entry.peerUrls()))
                    .filter(inSnapshot::containsAll)
                    .ifPresent(listed -> {
                        inSnapshot.removeAll(listed);
                        inSnapshot.addAll(PeerUrls.normalize(member.peerUrls()));
                    });
        }
    }

    /**
     * Reports that the snapshot's members differ from the inventory's. If at least one member matches, the snapshot is
     * from the same cluster at a different size, so the problem is only a warning.
     */
    private static Optional<Problem> compareSnapshotMembersWithInventory(
            ControlPlaneContext context, Set<String> inSnapshot, Set<String> configured) {
        var common = new TreeSet<>(inSnapshot);
        common.retainAll(configured);
        int missingCount = inSnapshot.size() - common.size();
        if (common.equals(configured)
                && missingCount
                        <= context.cluster().findUnreachableInGroup("etcd").size()) {
            return Optional.empty();
        }
        var problem = Problem.onCommandLine(
                "snapshot-member-mismatch",
                "the snapshot contains the members " + inSnapshot + ", but the inventory has the members " + configured,
                common.isEmpty()
                        ? "check that the snapshot belongs to this cluster (`runbook snapshot ls FILE --kind Node`"
                                + " lists its nodes); if it does, accept this problem with -e"
                                + " allow=snapshot-member-mismatch (or allow: on this step)"
                        : "the restored cluster will consist of the members in the inventory");
        return Optional.of(common.isEmpty() ? problem : problem.asWarning());
    }

    /** Does not suggest a cleanup if the snapshot to restore is itself an artifact of a run, as in a revert. */
    private static String buildNoSpaceHint(ControlPlaneContext context, SnapshotFacts snapshot) {
        var runs = context.run().artifacts().getParent();
        return runs != null && snapshot.path().normalize().startsWith(runs)
                ? "grow the file system, or free up disk space. Do not delete a directory that contains ONLY-COPY"
                : "grow the file system, or free up disk space ("
                        + SuggestedCommand.of("runs", "clean", "--keep", "0").inBackticks()
                        + " removes the files retained by finished runs, but never the only copy of replaced data)";
    }

    private static String formatMebibytes(long bytes) {
        return (bytes + (1 << 20) - 1) / (1 << 20) + " MiB";
    }

    /** Checks that the API server still has the encryption keys that the objects in the snapshot need. */
    private static Optional<Problem> checkEncryptionKeys(ControlPlaneContext context, Path snapshot) {
        var facts = context.facts();
        if (facts.manifest("kube-apiserver").isEmpty() && !facts.isUnitActive("kube-apiserver.service")) {
            return Optional.empty();
        }
        var text = facts.encryption().flatMap(EncryptionConfigFile::text);
        if (facts.encryption().isPresent() && text.isEmpty()) {
            // Skip the check if the keys are unknown, because a facts file omits them. Another check reports a missing
            // encryption configuration file.
            return Optional.empty();
        }
        List<String> missing;
        try {
            missing = context.snapshots()
                    .findMissingEncryptionKeys(
                            snapshot,
                            text,
                            facts.apiServer().map(ApiServerFacts::keyPrefix).orElse("/registry/"));
        } catch (IllegalArgumentException unreadable) {
            return Optional.of(Problem.onHost(
                    context.host(),
                    "bad-encryption-config",
                    facts.encryption().map(EncryptionConfigFile::path).orElse("") + " " + unreadable.getMessage(),
                    "correct the encryption configuration, because the API server cannot start with it"));
        }
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(Problem.onHost(
                        context.host(),
                        "encryption-key-missing",
                        "the API server cannot decrypt objects in the snapshot: "
                                + facts.encryption()
                                        .map(found -> found.path() + " does not contain the keys ")
                                        .orElse("the API server runs without --encryption-provider-config, but the"
                                                + " objects require the keys ")
                                + String.join(", ", missing),
                        "add the missing keys, or `identity: {}`, after the current keys in the encryption configuration of every"
                                + " API server, or restore a snapshot that was saved with the current keys. A"
                                + " backup of the host files from the time of the snapshot contains the missing"
                                + " keys, and so does the file CONFIG.retired-RUN that a key rotation leaves"));
    }

    /**
     * Checks that the restored database has room to grow within etcd's backend quota. etcd enforces the quota only on
     * writes, so a full database would start normally.
     */
    private static Optional<Problem> checkBackendQuota(
            ControlPlaneContext context, MemberFacts member, SnapshotFacts snapshot) {
        var quota =
                BackendQuota.parseQuotaBytes(Optional.ofNullable(member.flags().get("quota-backend-bytes")));
        if (quota.isEmpty()) {
            return Optional.empty();
        }
        long size = snapshot.usedBytes();
        long grown = size + Math.max(Math.min(size, LEAF_COPIES), (long) (HISTORY_RATIO * size));
        boolean tooSmall = grown >= quota.getAsLong();
        if (!tooSmall && size < QUOTA_WARNING_RATIO * quota.getAsLong()) {
            return Optional.empty();
        }
        long enoughMib = Math.ceilDiv(Math.max(grown, (long) (size / QUOTA_WARNING_RATIO)), 1 << 20) + 1;
        var found = Problem.onHost(
                context.host(),
                "quota-too-small",
                "the restored database starts at " + EtcdMetric.formatValueWithUnit((double) size) + " and can grow to "
                        + EtcdMetric.formatValueWithUnit((double) grown) + " within minutes, but the member's quota is "
                        + EtcdMetric.formatValueWithUnit((double) quota.getAsLong())
                        + (member.flags().containsKey("quota-backend-bytes") ? "" : " (the etcd default)")
                        + (tooSmall ? ", so etcd would" : ", so etcd may soon") + " reject every write with NOSPACE",
                "increase the quota first: if all members are up, run "
                        + SuggestedCommand.apply("make-room")
                                .withInputs("quota_mib=" + enoughMib)
                                .inBackticks() + "; otherwise set --quota-backend-bytes=" + (enoughMib << 20)
                        + " in every member's configuration"
                        + (enoughMib << 20 > BackendQuota.RECOMMENDED_MAXIMUM
                                ? " (etcd recommends at most 8 GiB)"
                                : ""));
        return Optional.of(tooSmall ? found : found.asWarning());
    }

    /**
     * Checks the etcd settings that the restored cluster inherits from the snapshot, such as enabled authentication or
     * a downgrade in progress.
     */
    private static List<Problem> checkEtcdClusterState(ControlPlaneContext context, SnapshotFacts snapshot) {
        var problems = new ArrayList<Problem>();
        var leftovers = snapshot.leftovers();
        // etcd members that already run the downgrade's target version finish the downgrade automatically.
        leftovers
                .downgradeTo()
                .filter(target -> EtcdVersion.find(target)
                        .flatMap(version ->
                                EtcdServerBinary.detectVersion(context.facts()).filter(version::hasSameMinorVersion))
                        .isEmpty())
                .ifPresent(target -> problems.add(Problem.onCommandLine(
                        "snapshot-has-downgrade",
                        "the snapshot was saved during a downgrade to etcd " + target
                                + "; a restore preserves the downgrade state, so members of any other"
                                + " version would refuse to start",
                        "use a snapshot from before or after the downgrade; if no member runs the"
                                + " lower version yet, you can cancel the downgrade with `etcdctl"
                                + " downgrade cancel` on the source cluster")));
        var unverifiable = EtcdAuthChecks.checkSnapshot(context, snapshot);
        unverifiable.ifPresent(problems::add);
        if (leftovers.authEnabled() && unverifiable.isEmpty()) {
            problems.add(Problem.onCommandLine(
                    "snapshot-has-auth",
                    "authentication is enabled in the snapshot, so only a user with the root role can query"
                            + " the restored members for KV hash, alarms and the member list",
                    "if the client certificate CN on every host is a user with the root role, accept this"
                            + " problem with -e allow=snapshot-has-auth (or allow: on this step);"
                            + " otherwise grant the role (`etcdctl --user root user grant-role CN root`) and save a new"
                            + " snapshot"));
        }
        // Learners need no warning, because a restore makes every member a voter. etcd 3.5.1 to 3.5.19 also list
        // promoted members as learners (etcd issue 19557), as in a healthy kubeadm cluster.
        if (!leftovers.zombies().isEmpty()) {
            problems.add(Problem.onCommandLine(
                            "snapshot-has-removed-members",
                            "the snapshot lists members that were removed: " + String.join(", ", leftovers.zombies()),
                            "the restore replaces the member list; the source cluster needs etcd 3.5.26 or later"
                                    + " before it is upgraded to 3.6")
                    .asWarning());
        }
        return problems;
    }
}
