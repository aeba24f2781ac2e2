package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.Problem;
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
import dev.runbook.api.step.ValueType;
import dev.runbook.etcd.cluster.binaries.EtcdServerBinary;
import dev.runbook.etcd.cluster.binaries.EtcdctlLocator;
import dev.runbook.etcd.cluster.binaries.SnapshotRestoreBinary;
import dev.runbook.etcd.cluster.checks.RestorePreflightErrors;
import dev.runbook.etcd.cluster.facts.ContainerRuntime;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.model.ExpectedMemberState;
import dev.runbook.etcd.cluster.model.HashAtRevision;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.planning.LeastDisruptiveHostSelector;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import dev.runbook.etcd.cluster.probes.KeyCountProbe;
import dev.runbook.etcd.cluster.probes.KeyExistenceProbe;
import dev.runbook.etcd.cluster.probes.MemberConsistencyProbe;
import dev.runbook.etcd.cluster.probes.MemberStateProbe;
import dev.runbook.etcd.cluster.snapshot.SnapshotFacts;
import dev.runbook.etcd.cluster.snapshot.SnapshotFileChecks;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import dev.runbook.etcd.core.identity.ClusterAndMemberIds;
import dev.runbook.etcd.core.identity.InitialCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Runs a restore drill, which restores a snapshot into a temporary cluster on one host. */
public final class RestoreDrillStep extends ControlPlaneStep<RestoreDrillStep.Parameters> {
    /** The maximum size of the temporary cluster. More members would use more resources and test nothing new. */
    static final int MAX_MEMBERS = 5;

    public record Parameters(
            @Doc("Path to the snapshot file on the controller.")
            Path snapshot,

            @Doc("Number of members in the temporary cluster, from 1 to 5. If 0, the member count of the snapshot"
                    + " is used, up to 5.")
            @Default("0")
            int members,

            @Doc("Directory on the host in which the run creates its temporary directory. Use a different file"
                    + " system from the etcd data directory to avoid competing with the live member for disk I/O.")
            @Default("/var/lib")
            String workDir,

            @Doc("Keys that must exist in the restored data, such as /registry/namespaces/default.")
            List<String> present,

            @Doc("Accept a copy of member/snap/db, which has no SHA-256 checksum.") @Default("false")
            boolean skipHashCheck,

            @Doc("Problem codes to accept: trial-found-errors for objects that the trial API server cannot read, and"
                    + " trial-failed for data that keeps it from becoming ready. Otherwise, either makes the command"
                    + " exit with status 6.")
            List<String> allow) {
        public Parameters {
            if (members < 0 || members > MAX_MEMBERS) {
                throw new IllegalArgumentException(
                        "`members` must be 0 or between 1 and " + MAX_MEMBERS + ", but is " + members);
            }
            TemporaryMemberResources.checkDirectory(workDir);
        }
    }

    public RestoreDrillStep() {
        super(
                "drill",
                Parameters.class,
                "Runs a restore drill. Restores the snapshot into a temporary cluster on one host, alongside any"
                        + " running services. The cluster is verified in the same way as a real restore, timed, and"
                        + " then removed. A Kubernetes snapshot is also tested with a trial API server.",
                StepExecutionRole.MUST_RUN);
    }

    @Override
    public List<StepOutputDeclaration> outputs() {
        return List.of(
                new StepOutputDeclaration("host", ValueType.STRING, "The host that runs the temporary cluster."),
                new StepOutputDeclaration("revision", ValueType.INT, "Revision at which the temporary members start."),
                new StepOutputDeclaration("keys", ValueType.INT, "Number of keys in the snapshot."));
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepCategory.OBSERVES);
    }

    /** Returns true because a restore drill needs only one host. */
    @Override
    public boolean toleratesUnreachableHosts(RawStepParameter parameters) {
        return true;
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters, HostFacts host) {
        return TrialPlanner.listFactRequests(host, parameters.workDir());
    }

    @Override
    public List<Problem> checkLocalFiles(Parameters parameters, SnapshotReader snapshots, ControllerFileAccess files) {
        return SnapshotFileChecks.checkSnapshot(snapshots, parameters.snapshot());
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        return context.planWithSnapshot(
                parameters.snapshot(), snapshot -> new DrillPlanner(parameters, context, snapshot).plan());
    }

    private static final class DrillPlanner {
        private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(15);

        private final Parameters parameters;
        private final ControlPlaneContext context;
        private final SnapshotFacts snapshot;
        private final TrialPlanner trial;
        private final List<Action> actions = new ArrayList<>();
        private final List<String> notes = new ArrayList<>();

        DrillPlanner(Parameters parameters, ControlPlaneContext context, SnapshotFacts snapshot) {
            this.parameters = parameters;
            this.context = context;
            this.snapshot = snapshot;
            this.trial = new TrialPlanner(
                    context, snapshot, parameters.workDir(), parameters.allow()::contains, /* isDrill= */ true);
        }

        StepPlan plan() {
            var obstacles = trial.findObstacles(computeDiskBytes(), countMembers() * computeMemberMemory());
            var trialHosts = context.stepHosts().stream()
                    .filter(host -> trial.isKubernetesSnapshot() && !obstacles.containsKey(host))
                    .toList();
            var chosen = DrillHost.chooseDrillHost(context, trialHosts)
                    .or(() -> DrillHost.chooseDrillHost(context, context.stepHosts()));
            if (chosen.isEmpty()) {
                return StepPlan.PlanningFailure.createFailure(Problem.onCommandLine(
                        "no-drill-host",
                        "none of the hosts in this step can run a restore drill: "
                                + DrillHost.explainUnsuitableHosts(context),
                        "install the same version of etcd, etcdctl and etcdutl in the PATH of one host. Note"
                                + " that a distribution package may start its own etcd member. Alternatively, run"
                                + " the drill on a spare machine by listing only that machine in the inventory's"
                                + " etcd group"));
            }
            var host = chosen.get();
            var problems = findProblems(host);
            if (!problems.isEmpty()) {
                return new StepPlan.PlanningFailure(problems);
            }
            var bump = host.restore().version().canBumpRevision()
                    ? new RevisionBump.AutomaticBump().computeBumpAmount(context.cluster(), snapshot.revision())
                    : OptionalLong.empty();
            var prediction = context.snapshots().predictRevisionAndHash(snapshot.path(), bump);
            Optional<String> routineNote = Optional.empty();
            var warnings = new ArrayList<Problem>();
            if (host.facts().host().equals(context.host())) {
                boolean hasTrial = trialHosts.contains(context.host());
                addDrillActions(host, bump, prediction, hasTrial);
                if (!hasTrial && trial.isKubernetesSnapshot()) {
                    warnings.add(TrialPlanner.warnAboutSkippedTrial(obstacles));
                }
            } else {
                routineNote =
                        Optional.of("the restore drill runs on " + host.facts().host());
            }
            return StepPlan.PlannedActions.builder()
                    .actions(actions)
                    .outputs(Map.of(
                            "host", host.facts().host(), "revision", prediction.revision(), "keys", snapshot.keys()))
                    .notes(notes)
                    .warnings(warnings)
                    .routineNote(routineNote)
                    .build();
        }

        private List<Problem> findProblems(DrillHost host) {
            var problems = new ArrayList<Problem>();
            var name = host.facts().host();
            var version = host.restore().version();
            RestorePreflightErrors.checkSnapshotVersion(name, snapshot, version)
                    .filter(Problem::isError)
                    .ifPresent(problems::add);
            if (!snapshot.trailer() && !parameters.skipHashCheck()) {
                problems.add(Problem.onCommandLine(
                        "no-hash",
                        snapshot.path() + " does not end with a SHA-256 checksum, so it may be incomplete",
                        "use a file created by `etcdctl snapshot save FILE`; for a copy of member/snap/db, pass -e"
                                + " skip_hash_check=true"));
            }
            if (context.snapshots().remoteOnlyBackups().contains(snapshot.path())) {
                problems.add(Problem.onCommandLine(
                        "not-downloaded",
                        "a restore drill must download the snapshot in order to compare the restored members with it",
                        "omit --no-download"));
            }
            return problems;
        }

        private int countMembers() {
            // A snapshot can list a peer URL twice (findings/etcd-3.4-restore-keeps-members.sh).
            return parameters.members() > 0
                    ? parameters.members()
                    : Math.clamp(Set.copyOf(snapshot.peerUrls()).size(), 1, MAX_MEMBERS);
        }

        private long computeMemberMemory() {
            return snapshot.size() + TemporaryMemberResources.MEMORY;
        }

        private long computeDiskBytes() {
            return snapshot.size()
                    + countMembers() * (2 * snapshot.size() + TemporaryMemberResources.WAL)
                    + TemporaryMemberResources.DISK_MARGIN;
        }

        private void addDrillActions(
                DrillHost host,
                OptionalLong bump,
                SnapshotReader.ExpectedRevisionAndHash prediction,
                boolean hasTrial) {
            int count = countMembers();
            var scratch = new RemoteTemporaryDirectory(
                    parameters.workDir(), context.run().id());
            int first = TemporaryMemberResources.FIRST_PORT;
            long memory = computeMemberMemory();
            var time = context.timeoutOrDefault(Duration.ofMinutes(10), snapshot.size());
            actions.add(new CreateTemporaryDirectory(
                    scratch,
                    computeDiskBytes(),
                    count * memory,
                    context.snapshots().findNewestObjectTime(snapshot.path())));
            var uploaded = scratch.path() + "/snapshot.db";
            actions.add(new TransferAction.SendFile(
                    snapshot.path(), uploaded, snapshot.size(), snapshot.sha256(), PathAttributes.PRIVATE_FILE));

            boolean hasAuth = snapshot.leftovers().authEnabled();
            if (hasAuth) {
                long offset =
                        context.snapshots().findAuthFlagOffset(snapshot.path()).orElseThrow();
                actions.add(new DisableAuthentication(scratch, uploaded, offset));
                notes.add(
                        "authentication is disabled in the temporary copy of the snapshot, so the drill does not test whether clients can log in");
            }
            var members = IntStream.range(0, count)
                    .mapToObj(number -> new StartTemporaryMember(
                            scratch,
                            new EtcdTool.ResourceLimitedBinary(host.etcd().tool(), memory),
                            Optional.of(host.etcdctl()),
                            "drill" + (number + 1),
                            first + 2 * number,
                            first + 2 * number + 1,
                            TemporaryMemberResources.selectQuota(context.cluster(), context.host()),
                            !host.etcd().version().canDisableFsync(),
                            memory,
                            time.multipliedBy(2),
                            false))
                    .toList();
            var urls = new TreeMap<String, String>();
            members.forEach(member -> urls.put(member.name(), member.peerUrl()));
            var cluster = InitialCluster.of(urls);
            var membership = cluster.computeClusterAndMemberIds(context.run().token());
            var restored = new RestoredCluster(cluster, context.run().token(), bump, prediction, List.of());
            var tool = new EtcdTool.ResourceLimitedBinary(host.restore().tool(), memory);
            for (var member : members) {
                var spec = restored.describeMember(member.name(), List.of(member.peerUrl()));
                var source = member.equals(members.getLast())
                        ? RestoreSnapshot.DatabaseSource.MOVED_SNAPSHOT
                        : RestoreSnapshot.DatabaseSource.COPIED_SNAPSHOT;
                // The controller has verified the checksum of the unchanged snapshot.
                actions.add(RestoreSnapshot.intoTemporaryDirectory(
                                scratch, tool, uploaded, spec, parameters.skipHashCheck() || hasAuth, time)
                        .preferEditing(source, host.restore().version()));
            }
            actions.addAll(members);
            actions.add(new AwaitTemporaryMembers(
                    scratch, members.stream().map(StartTemporaryMember::name).toList(), time));
            addVerificationActions(members, membership, prediction);
            if (hasTrial) {
                actions.add(trial.checkHost(0, 0, List.of()));
                actions.addAll(trial.startAndVerifyApiServer());
                notes.add(TrialPlanner.NOTE);
            }
            actions.add(new RemoveTemporaryDirectory(scratch));
            notes.add("temporary " + count + "-member cluster at revision " + prediction.revision()
                    + ", without network access; services running on this host are not affected");
        }

        /**
         * Adds the actions that verify a restore drill. As in a real restore, each member's ID, revision and HashKV
         * must match the values computed from the snapshot. These checks are followed by checks that need a running
         * etcd server.
         */
        private void addVerificationActions(
                List<StartTemporaryMember> members,
                ClusterAndMemberIds membership,
                SnapshotReader.ExpectedRevisionAndHash prediction) {
            var accesses = new ArrayList<EtcdConnectionConfig>();
            for (var member : members) {
                var access = member.access();
                accesses.add(access);
                var expected = new ExpectedMemberState(
                        Optional.of(membership.getMemberId(member.name()).toString()),
                        Optional.of(membership.clusterId().toString()),
                        OptionalLong.of(prediction.revision()),
                        Optional.of(new HashAtRevision(
                                prediction.revision(), prediction.hash().orElseThrow())),
                        true);
                addWaitAction(
                        new MemberStateProbe(access, expected.withToleratedAlarms(snapshot.alarms())),
                        context.computeTimeoutForDatabaseSize(Duration.ofMinutes(2)));
            }
            // Use a short timeout for the checks that follow the member status check, because waiting longer cannot
            // make them pass.
            if (members.size() > 1) {
                addWaitAction(MemberConsistencyProbe.createConsistencyProbe(accesses, snapshot.size()), SHORT_TIMEOUT);
            }
            addWaitAction(
                    new KeyCountProbe(accesses.getFirst(), prediction.revision(), snapshot.keys()), SHORT_TIMEOUT);
            parameters
                    .present()
                    .forEach(
                            key -> addWaitAction(new KeyExistenceProbe(accesses.getFirst(), key, true), SHORT_TIMEOUT));
        }

        private void addWaitAction(Probe probe, Duration deadline) {
            actions.add(new WaitForProbeAction(probe, deadline, ActionExecutionPhase.FORWARD));
        }

        /**
         * A host that can run a restore drill, because it has etcdctl, and a snapshot restore tool and an etcd server
         * binary of the same version.
         */
        private record DrillHost(
                HostFacts facts,
                SnapshotRestoreBinary restore,
                SnapshotRestoreBinary etcd,
                EtcdTool.EtcdBinary etcdctl) {
            /**
             * Chooses the host for a restore drill. Prefers a host without an etcd member, and then a healthy follower.
             */
            static Optional<DrillHost> chooseDrillHost(ControlPlaneContext context, List<String> hosts) {
                return LeastDisruptiveHostSelector.choosePreferredHost(
                                hosts,
                                host -> computeHostScore(context.cluster().of(host)))
                        .flatMap(host -> findDrillHost(context.cluster().of(host)));
            }

            private static int computeHostScore(HostFacts host) {
                if (findDrillHost(host).isEmpty()
                        || MemberDiagnostics.hasUnreadableMember(host)
                        || MemberDiagnostics.isRunningButUnreachable(host)) {
                    return LeastDisruptiveHostSelector.NONE;
                }
                // Prefer any other host to one whose etcd member is down, because that host will be needed to repair
                // the member.
                return host.member().isEmpty()
                        ? LeastDisruptiveHostSelector.FOLLOWER + 1
                        : Math.max(1, LeastDisruptiveHostSelector.computeHostPriority(host));
            }

            private static Optional<DrillHost> findDrillHost(HostFacts host) {
                return EtcdServerBinary.detectVersion(host).flatMap(version -> {
                    var image = host.member().flatMap(MemberFacts::image);
                    return SnapshotRestoreBinary.find(host, image, version.getRestoreToolName(), version)
                            .flatMap(restore -> EtcdServerBinary.find(host)
                                    .flatMap(etcd -> EtcdctlLocator.find(host)
                                            .map(etcdctl -> new DrillHost(host, restore, etcd, etcdctl))));
                });
            }

            static String explainUnsuitableHosts(ControlPlaneContext context) {
                return context.streamTargetHostFacts()
                        .map(host -> host.host() + ": " + explainUnsuitableHost(host))
                        .collect(Collectors.joining("; "));
            }

            private static String explainUnsuitableHost(HostFacts host) {
                if (MemberDiagnostics.hasUnreadableMember(host) || MemberDiagnostics.isRunningButUnreachable(host)) {
                    return MemberDiagnostics.describeUnreachableReason(host)
                            .orElse("the etcd member is not responding");
                }
                return EtcdServerBinary.detectVersion(host)
                        .map(version -> "the host lacks etcd " + version + " or its client tools, and "
                                + ContainerRuntime.explainMissingImageTool(host))
                        .orElse("etcd is not installed on the host");
            }
        }
    }
}
