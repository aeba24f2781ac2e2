package dev.runbook.etcd.operations.upgrade;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.ETCD;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepPlan.PlannedActions;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.etcd.cluster.availability.MemberOperationPlanner;
import dev.runbook.etcd.cluster.availability.MemberWithOutdatedVersion;
import dev.runbook.etcd.cluster.binaries.EtcdServerBinary;
import dev.runbook.etcd.cluster.binaries.TargetEtcdVersion;
import dev.runbook.etcd.cluster.facts.ClusterFactRequest;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.planning.SuggestedCommands;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import dev.runbook.etcd.core.config.startup.EtcdFlagChanges;
import dev.runbook.etcd.core.config.startup.EtcdFlags;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Pulls or uploads another etcd version to a host, and checks that the host's member can switch to it. */
public final class StageEtcdVersionStep extends ControlPlaneStep<StageEtcdVersionStep.Parameters> {

    public enum VersionChangeType {
        UPGRADE,
        DOWNGRADE,
        RESTORE
    }

    public record Parameters(
            @Doc("The etcd version to stage, such as 3.5.30.")
            String version,

            @Doc("The etcd image for static pods. Defaults to the current image repository with the tag VERSION-0.")
            Optional<String> image,

            @Doc("Directory on the controller that contains the etcd, etcdctl and etcdutl binaries from the release"
                    + " archive. Applies only to members that run under systemd.")
            Optional<Path> binaries,

            @Doc("Reinstall the etcd binaries that the run with this ID replaced and saved on each host, for"
                    + " example to undo an upgrade. Applies only to members that run under systemd, as an"
                    + " alternative to `binaries`.")
            Optional<String> retainedBy,

            @Doc("The purpose of the version change: `upgrade`, `downgrade` or `restore`. An upgrade or downgrade"
                    + " keeps the existing data and requires all members to be healthy. A restore does not require"
                    + " any healthy member.")
            @Default("upgrade")
            VersionChangeType purpose,

            @Doc("Problem codes to report as warnings instead of errors. Use `flag-lost` to continue even if the"
                    + " member is configured with environment variables that the new etcd version ignores.")
            List<String> allow) {
        public Parameters {
            allow = List.copyOf(allow);
            TargetEtcdVersion.of(version, image);
            retainedBy = retainedBy.filter(run -> !run.isEmpty());
            if (retainedBy.filter(run -> !RunIdentity.isValidRunId(run)).isPresent()) {
                throw new IllegalArgumentException("`retained_by` must be a run ID as listed by "
                        + SuggestedCommand.of("runs").inBackticks() + ", not " + retainedBy.get());
            }
        }

        TargetEtcdVersion targetVersion() {
            return TargetEtcdVersion.of(version, image);
        }
    }

    public StageEtcdVersionStep() {
        super(
                "stage-etcd",
                Parameters.class,
                "Checks that the member can switch to the specified etcd version, and stages that version on the host"
                        + " by pulling the image or uploading the binaries next to the current ones. The running member"
                        + " is not affected.");
    }

    @Override
    public List<Problem> checkLocalFiles(Parameters parameters, SnapshotReader snapshots, ControllerFileAccess files) {
        return files.checkReadable(
                parameters.binaries().map(directory -> directory.resolve(ETCD)),
                "specify the directory into which the etcd release archive was extracted");
    }

    private static Optional<String> findOldBinariesDirectory(Parameters parameters, HostFacts host) {
        return parameters
                .retainedBy()
                .flatMap(run -> TargetEtcdVersion.findBinaryDirectory(host)
                        .map(directory -> TargetEtcdVersion.stagingDirectory(run, directory)));
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters, HostFacts host) {
        var requests = new ArrayList<>(ImagePulls.listFactRequests(host));
        findOldBinariesDirectory(parameters, host)
                .map(DirectoryListingRequest::new)
                .ifPresent(requests::add);
        findWalCompatibilityCheck(parameters, host)
                .ifPresent(readiness ->
                        readiness.probes().forEach(probe -> requests.add(new ClusterFactRequest.ProbeRequest(probe))));
        return requests;
    }

    private static Optional<WalCompatibilityCheck> findWalCompatibilityCheck(Parameters parameters, HostFacts host) {
        if (parameters.purpose() != VersionChangeType.UPGRADE) {
            return Optional.empty();
        }
        return WalCompatibilityCheck.selectWalCompatibilityCheckForUpgrade(
                host, parameters.targetVersion().version());
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var member = context.facts().member();
        var version = parameters.targetVersion().version();
        boolean outdated = parameters.purpose() == VersionChangeType.UPGRADE
                && MemberWithOutdatedVersion.findOnHost(context.cluster(), context.host())
                        .filter(found -> found.matchesClusterMinorVersion(version))
                        .isPresent();
        if (member.isPresent() && (parameters.purpose() == VersionChangeType.RESTORE || outdated)) {
            return planStaging(parameters, context, member.get());
        }
        Function<MemberOperationPlanner, StepPlan> plan = serving -> new UpgradePathCheck(serving, version, parameters)
                .findProblem(parameters.purpose() == VersionChangeType.DOWNGRADE)
                .or(() -> findWalCompatibilityCheck(parameters, context.facts())
                        .flatMap(readiness -> readiness.checkV2Data(context)))
                .<StepPlan>map(StepPlan.PlanningFailure::createFailure)
                .orElseGet(() -> planStaging(parameters, context, serving.member()));
        return parameters.purpose() == VersionChangeType.UPGRADE
                ? MemberOperationPlanner.planUpgradeStep(context, version, plan)
                : MemberOperationPlanner.planStepIfClusterIsHealthy(context, plan);
    }

    private StepPlan planStaging(Parameters parameters, ControlPlaneContext context, MemberFacts member) {
        var next = parameters.targetVersion();
        if (next.isRunningAndConfiguredOn(context.facts())) {
            return PlannedActions.noOp("the member already runs " + next.version());
        }
        var settings = new UnsupportedFlagCheck(
                        context.facts(),
                        member,
                        next.version(),
                        parameters.allow().contains(UnsupportedFlagCheck.CODE))
                .findProblems();
        if (settings.stream().anyMatch(Problem::isError)) {
            return new StepPlan.PlanningFailure(settings);
        }
        var actions = new ActionListBuilder(context.predictedHostState());
        var notes = new ArrayList<String>();
        switch (member.source()) {
            case MemberConfigSource.StaticPodSource _ -> {
                var image = next.resolveImage(member.image().orElse(""));
                var refusal = ImagePulls.addPulls(
                        context, actions, List.of(new StartupRequirement.RequiredImage(ETCD, image, false)));
                if (refusal.isPresent()) {
                    return StepPlan.PlanningFailure.createFailure(refusal.get());
                }
            }
            case MemberConfigSource.SystemdUnitSource _ -> {
                var staged = stageBinaries(parameters, context, actions);
                if (!(staged instanceof PlannedActions planned)) {
                    return staged;
                }
                notes.addAll(planned.notes());
            }
        }
        findWalCompatibilityCheck(parameters, context.facts()).ifPresent(readiness -> {
            readiness.prepareWalForUpgrade(context, actions);
            readiness
                    .findReasonForSnapshot(context)
                    .ifPresent(reason -> notes.add(
                            "etcd " + next.version().toClusterVersion() + " needs a new raft snapshot: " + reason));
        });
        return PlannedActions.builder()
                .actions(actions.toList())
                .notes(notes)
                .warnings(settings)
                .build();
    }

    private StepPlan stageBinaries(Parameters parameters, ControlPlaneContext context, ActionListBuilder actions) {
        var directory = TargetEtcdVersion.findBinaryDirectory(context.facts());
        if (directory.isEmpty()) {
            return context.createPlanningFailure(
                    "no-binaries",
                    "could not determine which binary the etcd unit starts, so the binary cannot be replaced",
                    "upgrade the etcd member on this host manually");
        }
        var staging = TargetEtcdVersion.stagingDirectory(context.run().id(), directory.get());
        actions.ensureDirectory(staging);
        var staged = new ArrayList<String>();
        for (var binary : TargetEtcdVersion.BINARIES) {
            stageBinary(parameters, context, binary, staging + "/" + binary).ifPresent(action -> {
                actions.add(action);
                staged.add(binary);
            });
        }
        if (!staged.contains(ETCD)) {
            return context.createPlanningFailure(
                    "no-binaries",
                    "the member runs under systemd, but no etcd " + parameters.version() + " binaries were "
                            + findOldBinariesDirectory(parameters, context.facts())
                                    .map(path -> "found in " + path)
                                    .orElse("specified"),
                    "extract the etcd release archive on the controller, and pass -e binaries=DIRECTORY");
        }
        actions.addWaitForProbe(
                new BinaryVersionProbe(staging + "/" + ETCD, parameters.version()), Duration.ofSeconds(20));
        return PlannedActions.of(
                actions.toList(),
                List.of("these binaries will be replaced in " + directory.get() + ": " + String.join(", ", staged)));
    }

    private Optional<Action> stageBinary(Parameters parameters, ControlPlaneContext context, String binary, String to) {
        if (parameters.binaries().isPresent()) {
            var source = parameters.binaries().get().resolve(binary);
            return context.files()
                    .read(source)
                    .map(file -> new TransferAction.SendFile(
                            source, to, file.size(), file.sha256(), new PathAttributes("0755", 0, 0)));
        }
        return findOldBinariesDirectory(parameters, context.facts())
                .flatMap(path -> context.cluster().findDirectory(context.host(), path))
                .filter(retained -> retained.names().contains(binary + ".before"))
                .map(retained -> new FileAction.MovePath(retained.path() + "/" + binary + ".before", to));
    }

    /**
     * Checks whether a member can switch to another etcd version with its existing data. The version may change by only
     * one minor version at a time, starting from the patch version that etcd requires.
     */
    private record UpgradePathCheck(MemberOperationPlanner serving, EtcdVersion target, Parameters parameters) {
        /**
         * The lowest patch version of each minor version from which an upgrade is supported (etcd's upgrade guides for
         * 3.6 and 3.7). Members on earlier patch versions may lose the member list during the upgrade.
         */
        private static final Map<Integer, Integer> MIN_PATCH_VERSION = Map.of(5, 26, 6, 11);

        Optional<Problem> findProblem(boolean downgrade) {
            if (!serving.status().alarms().isEmpty()) {
                return Optional.of(Problem.onCommandLine(
                        "alarm",
                        "alarm NOSPACE is active",
                        "first run "
                                + SuggestedCommands.formatApplyCommand(
                                        serving.context().cluster(), "make-room")));
            }
            return downgrade
                    ? checkDowngradeIsSupported(serving.runningEtcdVersion())
                    : checkUpgrade(serving.runningEtcdVersion());
        }

        private Optional<Problem> checkUpgrade(EtcdVersion running) {
            if (target.isBefore(running)) {
                return createProblem(
                        "target-version-older",
                        "the member runs etcd " + running + ", which is newer than the target version " + target,
                        "specify a newer version. To downgrade, "
                                + checkDowngradeIsSupported(running)
                                        .map(Problem::next)
                                        .orElse("use " + formatVersionChangeCommand("downgrade-etcd")));
            }
            if (running.hasSameMinorVersion(target)) {
                return Optional.empty();
            }
            if (!running.isOneMinorVersionBefore(target)) {
                return createProblem(
                        "skips-minor-version",
                        "the member runs etcd " + running
                                + ", but etcd can be upgraded only one minor version at a time",
                        "first upgrade to etcd " + running.major() + "." + (running.minor() + 1));
            }
            int minPatch = MIN_PATCH_VERSION.getOrDefault(running.minor(), 0);
            return running.patch() < minPatch
                    ? createProblem(
                            "patch-too-old",
                            "the member runs etcd " + running + ", but upgrading to etcd " + target.toClusterVersion()
                                    + " requires " + running.toClusterVersion() + "." + minPatch + " or later",
                            "first upgrade to the latest patch version of etcd " + running.toClusterVersion())
                    : Optional.empty();
        }

        private Optional<Problem> checkDowngradeIsSupported(EtcdVersion running) {
            if (running.isBefore(target)) {
                return createProblem(
                        "target-version-newer",
                        "the member runs etcd " + running + ", which is older than the target version " + target,
                        checkUpgrade(running)
                                        .map(refusal -> refusal.next() + ", then ")
                                        .orElse("") + "use " + formatVersionChangeCommand("upgrade-etcd"));
            }
            if (running.hasSameMinorVersion(target)) {
                return Optional.empty();
            }
            if (running.minor() < 6) {
                return createProblem(
                        "no-downgrade",
                        "the member runs etcd " + running + ", but downgrades require etcd 3.6 or later",
                        "use " + formatVersionChangeCommand("restore-before-upgrade", "snapshot=FILE")
                                + " with a snapshot from the older version; all writes"
                                + " made after that snapshot are lost");
            }
            return target.isOneMinorVersionBefore(running)
                    ? Optional.empty()
                    : createProblem(
                            "skips-minor-version",
                            "the member runs etcd " + running
                                    + ", but etcd can be downgraded only one minor version at a time",
                            "first downgrade to etcd " + running.major() + "." + (running.minor() - 1));
        }

        /** Returns the command that applies another runbook with the same target version, image and binaries. */
        private String formatVersionChangeCommand(String runbook, String... otherInputs) {
            var inputs = new ArrayList<>(List.of(otherInputs));
            inputs.add("version=" + target);
            parameters.targetVersion().image().ifPresent(image -> inputs.add("image=" + image));
            parameters.binaries().ifPresent(directory -> inputs.add("binaries=" + directory));
            parameters.retainedBy().ifPresent(run -> inputs.add("retained_by=" + run));
            return SuggestedCommands.formatApplyCommand(
                    serving.context().cluster(), runbook, inputs.toArray(String[]::new));
        }

        private Optional<Problem> createProblem(String code, String summary, String hint) {
            return Optional.of(Problem.onHost(serving.context().host(), code, summary, hint));
        }
    }

    /**
     * Checks that a member's raft files are compatible with the next minor version of etcd. At startup, etcd loads its
     * latest raft snapshot and replays the WAL entries after it. etcd 3.6 rejects data and requests of the v2 API, and
     * etcd 3.7 rejects the entries that 3.5 wrote.
     *
     * @param log a check of the WAL, which passes once the member has saved a new raft snapshot
     * @param snapshot a check of the raft snapshot's content, which only the user can fix
     */
    private record WalCompatibilityCheck(MemberFacts member, EtcdVersion running, Probe log, Optional<Probe> snapshot) {
        /** The number of raft entries per second that even a slow cluster commits for concurrent clients. */
        private static final int MIN_ENTRIES_PER_SECOND = 50;

        /** Returns the WAL compatibility checks for the host's running member, or empty if the upgrade needs none. */
        static Optional<WalCompatibilityCheck> selectWalCompatibilityCheckForUpgrade(
                HostFacts host, EtcdVersion target) {
            return host.memberStatus()
                    .flatMap(status -> EtcdVersion.find(status.version()))
                    .filter(running -> running.isOneMinorVersionBefore(target))
                    .flatMap(running -> {
                        var member = host.member().orElseThrow();
                        var snapshots = member.data().path() + "/member/snap";
                        var wal = member.walPath();
                        return switch (target.minor()) {
                            case 6 ->
                                Optional.of(new WalCompatibilityCheck(
                                        member,
                                        running,
                                        new WalV2RequestProbe(wal),
                                        Optional.of(new V2StoreEmptyProbe(snapshots))));
                            case 7 ->
                                Optional.of(new WalCompatibilityCheck(
                                        member,
                                        running,
                                        new RaftSnapshotVersionProbe(snapshots, wal),
                                        Optional.empty()));
                            default -> Optional.empty();
                        };
                    });
        }

        List<Probe> probes() {
            return Stream.concat(Stream.of(log), snapshot.stream()).toList();
        }

        /**
         * Returns an error if the raft snapshot contains etcd v2 data. If later v2 requests may have deleted the data,
         * the run checks a new raft snapshot instead.
         */
        Optional<Problem> checkV2Data(ControlPlaneContext context) {
            if (snapshot.isEmpty() || findReasonForSnapshot(context).isPresent()) {
                return Optional.empty();
            }
            return findProbeFailure(context, snapshot.get())
                    .map(found -> Problem.onHost(context.host(), "v2-data", found, ""));
        }

        /**
         * Returns the reason why the member must save a raft snapshot before the upgrade, or empty if no snapshot is
         * needed.
         */
        Optional<String> findReasonForSnapshot(ControlPlaneContext context) {
            return findProbeFailure(context, log);
        }

        void prepareWalForUpgrade(ControlPlaneContext context, ActionListBuilder actions) {
            if (findReasonForSnapshot(context).isPresent()) {
                long entries = readSnapshotCount() + 1;
                actions.add(new AdvanceRaftIndexAction(
                        member.access(),
                        entries,
                        context.timeoutOrDefault(Duration.ofMinutes(1).plusSeconds(entries / MIN_ENTRIES_PER_SECOND))));
            }
            probes().forEach(probe -> actions.addWaitForProbe(probe, context.timeoutOrDefault(Duration.ofSeconds(30))));
        }

        /**
         * Returns the member's {@code --snapshot-count}. If the flag is unset or 0, returns
         * {@code DefaultSnapshotCount} from etcd's server/etcdserver/server.go.
         */
        private long readSnapshotCount() {
            return Optional.ofNullable(member.flags().get("snapshot-count"))
                    .filter(count -> count.matches("[1-9]\\d{0,17}"))
                    .map(Long::parseLong)
                    .orElse(running.minor() < 6 ? 100_000L : 10_000L);
        }

        private static Optional<String> findProbeFailure(ControlPlaneContext context, Probe probe) {
            return context.cluster().forSteps().versions().findProbeFailure(context.host(), probe);
        }
    }

    /**
     * Finds the settings of a member that another version of etcd does not support. An unknown command-line flag keeps
     * etcd from starting. An unknown environment variable or configuration file key is ignored, which matters only if
     * it had an effect.
     *
     * @param accepted whether the user allows the new version to ignore a setting that currently has an effect
     */
    private record UnsupportedFlagCheck(HostFacts host, MemberFacts member, EtcdVersion next, boolean accepted) {
        static final String CODE = "flag-lost";

        /** For each etcd flag that a later version removed, the value that disables its feature. */
        private static final Map<String, String> OFF = Map.of("proxy", "off", "enable-v2", "false", "debug", "false");

        /**
         * Matches etcd flags that a running member does not use, because they apply only to the v2 proxy or to
         * bootstrapping.
         */
        private static final Pattern UNUSED_BY_MEMBERS = Pattern.compile("proxy-.*|discovery.*");

        List<Problem> findProblems() {
            var gate = EtcdFlags.findRejectedFeatureGate(member.flags(), next)
                    .map(reason -> Problem.onHost(
                            host.host(), CODE, reason, "remove that gate from --feature-gates of the member first"));
            return Stream.concat(
                            gate.stream(),
                            EtcdFlagChanges.findFlagsUnsupportedByVersion(member.flags(), next).stream()
                                    .flatMap(flag -> checkUnsupportedFlag(flag).stream()))
                    .toList();
        }

        private Optional<Problem> checkUnsupportedFlag(String flag) {
            var setting = findVariableOrConfigKey(flag);
            if (setting.isEmpty()) {
                return Optional.of(Problem.onHost(
                        host.host(),
                        CODE,
                        EtcdFlags.findUnsupportedReason(flag, next).orElseThrow(),
                        "remove the unsupported flag from the member's command line first"));
            }
            if (isFlagUnsupportedByCurrentVersion(flag)) {
                return Optional.empty();
            }
            var ignored = "etcd " + next + " ignores " + setting.get();
            if (!isFlagEffective(flag)) {
                return Optional.of(Problem.onHost(
                                host.host(),
                                "setting-ignored",
                                ignored,
                                "the setting currently has no effect, so you can remove it from the member's"
                                        + " configuration")
                        .asWarning());
            }
            var problem = Problem.onHost(
                    host.host(),
                    CODE,
                    "etcd " + next + " ignores " + setting.get() + ", so the setting would no longer take effect",
                    "remove the setting first, or ignore this error with `-e allow=" + CODE + "`");
            return Optional.of(accepted ? problem.asWarning() : problem);
        }

        private boolean isFlagUnsupportedByCurrentVersion(String flag) {
            return !EtcdFlags.isKnown(flag)
                    || member.liveVersion()
                            .or(() ->
                                    EtcdServerBinary.findConfiguredVersion(host).map(Object::toString))
                            .flatMap(EtcdVersion::findEtcd3Version)
                            .flatMap(present -> EtcdFlags.findUnsupportedReason(flag, present))
                            .isPresent();
        }

        private boolean isFlagEffective(String flag) {
            return !UNUSED_BY_MEMBERS.matcher(flag).matches()
                    && !member.flags().getOrDefault(flag, "").equals(OFF.get(flag));
        }

        /**
         * Returns the environment variable or configuration file key that sets an etcd flag, with its location. Returns
         * empty for a command-line flag.
         */
        private Optional<String> findVariableOrConfigKey(String flag) {
            var variable = EtcdFlags.toVariableName(flag);
            var asFlag = "(?<![\\w-])--?" + Pattern.quote(flag) + "(?![\\w-])";
            return switch (member.source()) {
                case MemberConfigSource.StaticPodSource(var manifest) ->
                    textContainsRegexMatch(manifest.text(), asFlag)
                            ? Optional.empty()
                            : Optional.of(variable + " in " + manifest.path());
                case MemberConfigSource.SystemdUnitSource unit -> {
                    if (textContainsRegexMatch(getUnitProperty(unit, "ExecStart"), asFlag)) {
                        yield Optional.empty();
                    }
                    // If no file or unit setting defines the etcd flag, it comes from a variable such as $DAEMON_ARGS
                    // in ExecStart.
                    var inFile = unit.configFile()
                            .filter(file -> textContainsRegexMatch(
                                    file.text(), "(?m)^[^#\\n]*(?<![\\w-])" + Pattern.quote(flag) + "[\"']?\\s*:"))
                            .map(file -> flag + " in " + file.path())
                            .or(() -> unit.environmentFiles().reversed().stream()
                                    .filter(file -> textContainsRegexMatch(
                                            file.text(), "(?m)^\\s*" + Pattern.quote(variable) + "\\s*="))
                                    .map(FileFacts::path)
                                    .findFirst()
                                    .map(path -> variable + " in " + path));
                    if (inFile.isEmpty()
                            && textContainsRegexMatch(
                                    getUnitProperty(unit, "Environment"), "\\b" + Pattern.quote(variable) + "=")) {
                        yield Optional.of(variable + " in " + unit.unit());
                    }
                    yield inFile;
                }
            };
        }

        private String getUnitProperty(MemberConfigSource.SystemdUnitSource unit, String name) {
            return Optional.ofNullable(host.units().get(unit.unit()))
                    .map(facts -> facts.properties().getOrDefault(name, ""))
                    .orElse("");
        }

        private static boolean textContainsRegexMatch(String text, String regex) {
            return Pattern.compile(regex).matcher(text).find();
        }
    }
}
