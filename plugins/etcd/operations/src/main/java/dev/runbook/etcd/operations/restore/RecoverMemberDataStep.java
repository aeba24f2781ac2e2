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
import dev.runbook.api.step.StepOutputDeclaration;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.ValueType;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.cluster.binaries.EtcdServerBinary;
import dev.runbook.etcd.cluster.binaries.EtcdctlLocator;
import dev.runbook.etcd.cluster.binaries.SnapshotRestoreBinary;
import dev.runbook.etcd.cluster.datadir.DataConflict;
import dev.runbook.etcd.cluster.datadir.DataDiskChecks;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.facts.ClusterFactRequest;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.model.MemberDataFiles;
import dev.runbook.etcd.cluster.model.MemberDataLocation;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import dev.runbook.etcd.cluster.planning.SuggestedCommands;
import dev.runbook.etcd.cluster.snapshot.SnapshotFileChecks;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import dev.runbook.etcd.cluster.wal.VerifyLogUnchangedAction;
import dev.runbook.etcd.core.copies.DataFingerprint;
import dev.runbook.etcd.core.wal.BumpRecordRemoval;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Creates a snapshot from member data on disk, after a loss of quorum or from copies of data directories. */
public final class RecoverMemberDataStep extends ControlPlaneStep<RecoverMemberDataStep.Parameters> {
    private static final String NEWER = "newer-data-exists";
    private static final String UNREADABLE = "data-unreadable";

    /** Matches a host, a data directory and an optional WAL directory. */
    private static final Pattern DATA_LOCATION = Pattern.compile("^([^:/]+):(/.+?)(?::(/.+))?$");

    public record Parameters(
            @Doc("Path of the snapshot file to write on the controller. By default, the file is written to the"
                    + " directory in which the controller stores the run's journal.")
            Optional<String> to,

            @Doc("Locations of copies of member data, such as a mounted volume snapshot, in the form"
                    + " host:/directory. Each directory must contain member/. If the write-ahead log is in a"
                    + " separate directory, use host:/directory:/wal-directory.")
            List<String> data,

            @Doc("Consider only the copies in `data`, and ignore the data that the members currently use. Unless"
                    + " `survivor` is set, a majority of the copies must be usable.")
            @Default("false")
            boolean copiesOnly,

            @Doc("The source of the data to recover, as a host name or host:/directory. By default, the data with"
                    + " the most up-to-date log is used.")
            Optional<String> survivor,

            @Doc("Directory on the host in which the run creates its temporary directory.") @Default("/var/lib")
            String workDir,

            @Doc("Copy only the database, without starting etcd to replay the write-ahead log. Entries that exist"
                    + " only in the log are lost.")
            @Default("false")
            boolean databaseOnly) {
        public Parameters {
            to = to.filter(Predicate.not(String::isBlank));
            survivor = survivor.filter(Predicate.not(String::isBlank));
            TemporaryMemberResources.checkDirectory(workDir);
            data = List.copyOf(data);
            for (var location : data) {
                if (!DATA_LOCATION.matcher(location).matches()) {
                    throw new IllegalArgumentException("`data` must have the form host:/directory, not " + location);
                }
            }
        }

        private boolean namesCopyOn(String host) {
            return data.stream().anyMatch(location -> location.startsWith(host + ":"));
        }

        private boolean isCopy(String host, String directory) {
            return data.stream().anyMatch(location -> (location + ":").startsWith(host + ":" + directory + ":"));
        }
    }

    public RecoverMemberDataStep() {
        super(
                "salvage",
                Parameters.class,
                "Creates a snapshot from member data on disk, for example after a loss of quorum. Copies the data of"
                        + " the member with the most up-to-date log, replays the entire log on the copy with an"
                        + " isolated etcd, and saves the resulting snapshot on the controller. A snapshot that is only the"
                        + " input of a restore (`from`) stays on its host. The original member data is not modified.",
                StepExecutionRole.MUST_RUN);
    }

    @Override
    public List<StepOutputDeclaration> outputs() {
        return List.of(
                new StepOutputDeclaration("path", ValueType.STRING, "Path of the snapshot on the controller."),
                new StepOutputDeclaration("host", ValueType.STRING, "The host whose data was used for the snapshot."));
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepCategory.OBSERVES);
    }

    /** Tolerates unreachable hosts, because etcd data can be recovered only from reachable hosts anyway. */
    @Override
    public boolean toleratesUnreachableHosts(RawStepParameter parameters) {
        return true;
    }

    @Override
    public List<Problem> checkLocalFiles(Parameters parameters, SnapshotReader snapshots, ControllerFileAccess files) {
        return SnapshotFileChecks.checkSnapshotTarget(files, parameters.to());
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters, HostFacts host) {
        return parameters.data().stream()
                .flatMap(location -> DATA_LOCATION.matcher(location).results())
                .<FactRequest>map(parts -> new ClusterFactRequest.MemberDataRequest(
                        parts.group(1), new MemberDataLocation(parts.group(2), Optional.ofNullable(parts.group(3)))))
                .toList();
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var survivors = RankedDataDirectories.rankDataDirectories(parameters, context);
        var problems = survivors.findProblems(parameters);
        if (problems.isEmpty()) {
            problems = survivors.findAvoidableLoss(parameters, context).stream().toList();
        }
        return problems.isEmpty()
                ? new RecoveryPlanner(parameters, context, survivors).plan()
                : new StepPlan.PlanningFailure(problems);
    }

    /** Plans the {@code salvage} step once usable member data has been found. */
    private static final class RecoveryPlanner {
        private static final String MEMBER_NAME = "salvage";

        private static final List<String> COMPARISON_HEADER = List.of(
                "host",
                "last index",
                "term",
                "committed index",
                "applied index",
                "raft entries lost if restored from this host");

        private final Parameters parameters;
        private final ControlPlaneContext context;
        private final RankedDataDirectories survivors;
        private final CandidateDataDirectory best;
        private final Path target;
        private final Duration timeout;
        private final RemoteTemporaryDirectory scratch;

        RecoveryPlanner(Parameters parameters, ControlPlaneContext context, RankedDataDirectories survivors) {
            this.parameters = parameters;
            this.context = context;
            this.survivors = survivors;
            this.best = survivors.selectBestDataDirectory(parameters);
            this.target = parameters
                    .to()
                    .map(context.files()::resolvePath)
                    .orElse(context.run().artifacts().resolve("salvaged.db"));
            this.timeout =
                    context.timeoutOrDefault(Duration.ofMinutes(10), best.data().databaseBytes());
            this.scratch = new RemoteTemporaryDirectory(
                    parameters.workDir(), context.run().id());
        }

        StepPlan plan() {
            boolean isSourceHost = best.host().equals(context.host());
            return StepPlan.PlannedActions.builder()
                    .actions(
                            isSourceHost
                                    ? best.etcd().map(this::planWalReplay).orElseGet(this::planDatabaseCopy)
                                    : List.of())
                    .outputs(Map.of("path", target.toString(), "host", best.host()))
                    .notes(isSourceHost ? buildSourceHostNotes() : listOwnExclusionReasons())
                    .routineNote(isSourceHost ? Optional.empty() : describeUnusedData())
                    .warnings(findWarnings(isSourceHost))
                    .build();
        }

        private List<Problem> findWarnings(boolean isSourceHost) {
            var warnings = new ArrayList<Problem>();
            if (!parameters.copiesOnly()) {
                DataDiskChecks.checkMounted(context.facts())
                        .map(Problem::asWarning)
                        .ifPresent(warnings::add);
            }
            if (!isSourceHost) {
                return warnings;
            }
            if (best.etcd().isEmpty()) {
                warnings.add(createWalNotAppliedWarning());
            }
            survivors
                    .describeUnreadData()
                    .ifPresent(unread -> warnings.add(Problem.onCommandLine(
                                    UNREADABLE, unread, "keep that disk until you have checked the recovered data")
                            .asWarning()));
            var abandonedRun = RecoverySource.checkForAbandonedRun(context.cluster());
            if (abandonedRun.isPresent() && best.ownData()) {
                warnings.add(abandonedRun.get());
            } else {
                RecoverySource.checkIsNewest(
                                best.toSource(),
                                "the selected data on " + best.name(),
                                survivors.listKnownDirectories(parameters, context),
                                context.cluster(),
                                "to use that data, pass ")
                        .ifPresent(warnings::add);
            }
            return warnings;
        }

        private List<String> buildSourceHostNotes() {
            var notes = new ArrayList<>(renderLogComparisonTable());
            if (best.etcd().isPresent() && best.data().index() > best.data().applied()) {
                notes.add("the entire write-ahead log is replayed on a copy of the data, because the database alone"
                        + " lacks the last "
                        + CountFormatter.format(
                                best.data().index() - best.data().applied(), "raft entry", "raft entries"));
            }
            if (best.lastRecoverableIndex() > best.lastCommittedIndex()) {
                notes.add("raft entries after index " + best.lastCommittedIndex()
                        + " are not known to be committed; the snapshot includes them because they may have"
                        + " been acknowledged to clients");
            }
            if (best.data().damaged()) {
                notes.add("the write-ahead log is corrupted after the last readable entry; any later entries are lost");
            }
            if (best.ownData() && best.data().revision().isPresent()) {
                notes.add("the data is at " + best.toSource().describeRevision() + "; "
                        + SuggestedCommand.of("doctor", "--backups", "STORE").inBackticks()
                        + " shows whether a backup is newer");
            }
            if (staysOnHost()) {
                findReasonToDownload().ifPresent(reason -> notes.add(RecordSnapshotOnHost.DOWNLOAD_NOTE + reason));
            }
            return notes;
        }

        private Optional<String> describeUnusedData() {
            return survivors.ranked().stream()
                            .anyMatch(survivor -> survivor.host().equals(context.host()))
                    ? Optional.of("the etcd data on this host is not used, because the data on " + best.host()
                            + " was selected; the plan for that host compares the raft logs of all members")
                    : Optional.empty();
        }

        private List<String> listOwnExclusionReasons() {
            return survivors.exclusions().stream()
                    .filter(exclusion -> exclusion.host().equals(context.host()))
                    .map(Exclusion::reason)
                    .toList();
        }

        private List<Action> planWalReplay(SnapshotRestoreBinary server) {
            long memory = best.data().databaseBytes() + TemporaryMemberResources.MEMORY;
            int port = TemporaryMemberResources.FIRST_PORT;
            boolean isExamined = staysOnHost() && findReasonToDownload().isEmpty();
            boolean compacts = isExamined
                    && TrialPlanner.findRestoreTool(context.facts())
                            .filter(tool -> tool.version().canBumpRevision())
                            .isPresent();
            var directory = staysOnHost() ? context.run().resolveRunDirectoryIn(parameters.workDir()) : scratch.path();
            var snapshot = directory + "/snapshot.db";
            // A list of keys loads their values.
            long limit = isExamined && differsFromRunningMembers() ? memory + TemporaryMemberResources.MEMORY : memory;
            var member = new StartTemporaryMember(
                    scratch,
                    new EtcdTool.ResourceLimitedBinary(server.tool(), limit),
                    isExamined ? EtcdctlLocator.find(context.facts()) : Optional.empty(),
                    MEMBER_NAME,
                    port,
                    port + 1,
                    TemporaryMemberResources.selectQuota(context.cluster(), best.host()),
                    !server.version().canDisableFsync(),
                    limit,
                    timeout.multipliedBy(2),
                    true);
            var actions = new ArrayList<>(List.<Action>of(
                    createTemporaryDirectoryAction(best.data().logBytes() + TemporaryMemberResources.WAL, memory),
                    new CopyMemberData(
                            scratch,
                            MEMBER_NAME,
                            compacts
                                    ? addBumpRecordRemoval(best.data())
                                    : best.data().files(),
                            timeout)));
            actions.addAll(planLogCheck());
            actions.add(member);
            actions.add(new AwaitTemporaryMembers(scratch, List.of(MEMBER_NAME), timeout));
            var report = context.run().artifacts().resolve("examination.json");
            if (staysOnHost()) {
                actions.add(new FileAction.CreateDirectory(directory, PathAttributes.PRIVATE_DIRECTORY));
            }
            if (isExamined) {
                var outline = Optional.of(report.resolveSibling("outline.db")).filter(_ -> differsFromRunningMembers());
                actions.add(new ExamineTemporaryMember(
                        scratch,
                        MEMBER_NAME,
                        port,
                        report,
                        outline,
                        compacts,
                        context.cluster().hasApiServers(),
                        timeout));
            }
            actions.add(new SaveTemporaryMemberData(scratch, MEMBER_NAME, snapshot, timeout, planFallback()));
            actions.add(
                    staysOnHost()
                            ? new RecordSnapshotOnHost(
                                    scratch,
                                    snapshot,
                                    target,
                                    describeOrigin(),
                                    Optional.of(report).filter(_ -> isExamined),
                                    timeout)
                            : new TransferAction.FetchFile(snapshot, target, timeout));
            actions.add(new RemoveTemporaryDirectory(scratch));
            return actions;
        }

        private static MemberDataFiles addBumpRecordRemoval(MemberDataOnDisk.RecoverableData data) {
            var files = data.files();
            var hex = HexFormat.of();
            var records = files.commitAll()
                    + hex.formatHex(BumpRecordRemoval.encodeAfter(hex.parseHex(files.commitAll()), data.term()));
            return new MemberDataFiles(
                    files.dataDirectory(),
                    files.walDirectory(),
                    files.segment(),
                    files.end(),
                    records,
                    files.metaBytes());
        }

        private String describeOrigin() {
            var others = survivors.ranked().stream()
                    .filter(other -> !other.equals(best))
                    .map(CandidateDataDirectory::host)
                    .toList();
            var lost = formatLostEntries(best);
            return (best.ownData()
                            ? "the data of " + best.host()
                            : "the data in " + best.data().folder())
                    + (others.isEmpty()
                            ? ", which is the only readable data"
                            : lost.equals("0")
                                    ? ", which has every log entry of " + String.join(", ", others)
                                    : ", which lacks " + lost + " of the log entries of "
                                            + survivors.ranked().getFirst().host());
        }

        private boolean staysOnHost() {
            return parameters.to().isPresent()
                    && best.etcd().isPresent()
                    && RecordSnapshotOnHost.canStayOnHost(context, target);
        }

        /** Returns whether a running member may have a write that the data lacks, which the preview of the restore shows. */
        private boolean differsFromRunningMembers() {
            var sources = survivors.ranked().stream()
                    .filter(CandidateDataDirectory::ownData)
                    .map(CandidateDataDirectory::host)
                    .toList();
            boolean hasEveryWrite = survivors.leader().isEmpty()
                    && best.ownData()
                    && best.equals(survivors.ranked().getFirst())
                    && survivors.ranked().stream().allMatch(best::hasHistoryOf);
            return context.cluster().hosts().values().stream()
                    .anyMatch(host ->
                            host.memberStatus().isPresent() && !(hasEveryWrite && sources.contains(host.host())));
        }

        /** Returns why the plan of the restore needs the complete snapshot on the controller. */
        private Optional<String> findReasonToDownload() {
            if (context.cluster().hosts().values().stream()
                    .anyMatch(host -> host.encryption().isPresent())) {
                return Optional.of("the API servers encrypt objects");
            }
            // The member would skip an entry that is appended to such a log.
            if (best.isPartial()
                    || best.data().damaged()
                    || best.data().applied() > best.data().index()) {
                return Optional.of("the write-ahead log is incomplete");
            }
            return EtcdctlLocator.find(context.facts()).isEmpty()
                    ? Optional.of(best.host() + " has no etcdctl")
                    : Optional.empty();
        }

        /** Lists the options in case etcd cannot start with the selected data. Only data that loses no write is tried. */
        private SaveTemporaryMemberData.Fallback planFallback() {
            var candidates =
                    survivors.filterCandidateDataDirectories(parameters).toList();
            var database = Collections.max(
                    candidates, Comparator.comparingLong(each -> each.data().applied()));
            var others = candidates.stream()
                    .filter(other -> !other.equals(best) && other.etcd().isPresent())
                    .collect(Collectors.partitioningBy(other ->
                            other.data().fingerprint().reaches(best.data().fingerprint())));
            var advice = new ArrayList<>(formatDatabaseOnlyAdvice(database));
            others.getOrDefault(false, List.of())
                    .forEach(other -> advice.add("The data on " + other.name() + " was not tried, because it lacks "
                            + formatLostEntries(other) + " of the raft entries. To use it anyway, run "
                            + formatChoice(other.name()) + "."));
            return new SaveTemporaryMemberData.Fallback(
                    others.getOrDefault(true, List.of()).stream()
                            .map(CandidateDataDirectory::name)
                            .toList(),
                    advice);
        }

        private List<String> formatDatabaseOnlyAdvice(CandidateDataDirectory database) {
            long lost = Math.max(0, best.data().index() - database.data().applied());
            var file = target.startsWith(context.run().artifacts())
                    ? "salvaged-" + context.run().id() + ".db"
                    : target.toString();
            var inputs = new ArrayList<>(List.of("to=" + file, "database_only=true"));
            inputs.addAll(database.toSource().listInputs());
            inputs.add("work_dir=" + parameters.workDir());
            var lines = new ArrayList<String>();
            lines.add("The write-ahead log could not be replayed. The database on " + database.name()
                    + " can be salvaged without starting etcd.");
            lines.add(
                    lost == 0
                            ? "That database has every readable entry of the write-ahead log:"
                            : "This loses the last " + CountFormatter.format(lost, "raft entry", "raft entries")
                                    + " of the write-ahead log"
                                    + database.data()
                                            .revision()
                                            .map(revision -> ", including any write after revision " + revision)
                                            .orElse("")
                                    + ":");
            lines.add(formatCommand("salvage", inputs));
            if (!parameters.copiesOnly()) {
                lines.add(formatCommand("restore-lost-quorum", List.of("snapshot=" + file)));
            }
            return lines;
        }

        private String formatCommand(String runbook, List<String> inputs) {
            return "  " + SuggestedCommands.buildApplyCommand(context.cluster(), runbook, inputs);
        }

        private List<Action> planDatabaseCopy() {
            var copy = scratch.path() + "/database.db";
            var actions = new ArrayList<>(List.<Action>of(
                    createTemporaryDirectoryAction(0, 0),
                    new CopyDatabase(scratch, copy, best.data().files(), timeout)));
            actions.addAll(planLogCheck());
            actions.add(new TransferAction.FetchFile(copy, target, timeout));
            actions.add(new RemoveTemporaryDirectory(scratch));
            return actions;
        }

        /** The end of an unreadable log cannot be checked. */
        private List<Action> planLogCheck() {
            return best.isPartial() ? List.of() : List.of(new VerifyLogUnchangedAction(best.data()));
        }

        private CreateTemporaryDirectory createTemporaryDirectoryAction(long extraBytes, long memory) {
            return new CreateTemporaryDirectory(
                    scratch,
                    best.data().databaseBytes() + extraBytes + TemporaryMemberResources.DISK_MARGIN,
                    memory,
                    Optional.empty());
        }

        private Problem createWalNotAppliedWarning() {
            return Problem.onHost(
                            best.host(),
                            "log-not-applied",
                            "only the database is copied, so the last "
                                    + CountFormatter.format(
                                            best.data().index() - best.data().applied(),
                                            "raft entry, which exists only in the write-ahead log, is lost",
                                            "raft entries, which exist only in the write-ahead log, are lost"),
                            "to preserve the entries in the write-ahead log, omit `database_only`. The host then needs"
                                    + " an etcd binary of the cluster's version in its PATH, or ctr and the etcd image."
                                    + " Do not install an etcd package that starts a service automatically, because the"
                                    + " service would modify the remaining data")
                    .asWarning();
        }

        private List<String> renderLogComparisonTable() {
            var rows = new ArrayList<List<String>>();
            rows.add(COMPARISON_HEADER);
            survivors.ranked().forEach(survivor -> rows.add(buildComparisonRow(survivor)));
            var format = IntStream.range(0, COMPARISON_HEADER.size())
                    .map(column -> rows.stream()
                            .mapToInt(row -> row.get(column).length())
                            .max()
                            .orElseThrow())
                    .mapToObj(width -> "%-" + width + "s")
                    .collect(Collectors.joining("  "));
            return rows.stream()
                    .map(row -> format.formatted(row.toArray()).stripTrailing())
                    .toList();
        }

        private List<String> buildComparisonRow(CandidateDataDirectory survivor) {
            var data = survivor.data();
            return List.of(
                    survivor.name(),
                    Long.toString(data.index()),
                    Long.toString(data.term()),
                    Long.toString(survivor.lastCommittedIndex()),
                    Long.toString(data.applied()),
                    formatLostEntries(survivor) + (survivor.equals(best) ? ", selected" : ""));
        }

        /**
         * Formats the number of log entries that a member's data lacks compared with the most up-to-date log. A log
         * from an earlier term may lack more entries than the difference in indexes suggests.
         */
        private String formatLostEntries(CandidateDataDirectory survivor) {
            long last = survivors.ranked().stream()
                    .filter(other -> other.data().term()
                            == survivors.ranked().getFirst().data().term())
                    .mapToLong(other -> other.data().index())
                    .max()
                    .orElseThrow();
            long fewer = last - survivor.lastRecoverableIndex();
            return survivor.data().term()
                            == survivors.ranked().getFirst().data().term()
                    ? Long.toString(fewer)
                    : "at least " + Math.max(1, fewer);
        }
    }

    /** Why some data on a host is not a candidate. */
    private record Exclusion(String host, String reason) {}

    private static String formatChoice(String survivor) {
        return SuggestedCommand.repeatWith("survivor=" + survivor).inBackticks();
    }

    /**
     * The surviving member data, ranked as in a Raft election: first by the term of the last log entry, then by log
     * length. The best log has every entry that reached a majority, provided that any survivor has the entry. A
     * member's current term is ignored, because a member that was isolated for a long time has the highest term.
     */
    private record RankedDataDirectories(
            List<CandidateDataDirectory> ranked,
            List<Exclusion> exclusions,
            List<String> unread,
            Optional<String> leader) {
        private static final Comparator<CandidateDataDirectory> BY_LOG =
                Comparator.<CandidateDataDirectory>comparingLong(
                                survivor -> survivor.data().term())
                        .thenComparingLong(CandidateDataDirectory::lastRecoverableIndex)
                        .thenComparingLong(CandidateDataDirectory::lastCommittedIndex)
                        .reversed();

        static RankedDataDirectories rankDataDirectories(Parameters parameters, ControlPlaneContext context) {
            var found = new ArrayList<CandidateDataDirectory>();
            var exclusions = new ArrayList<Exclusion>();
            var unread = new ArrayList<String>();
            for (var host : context.stepHosts()) {
                var facts = context.cluster().of(host);
                var data = facts.surviving().orElse(List.of()).stream()
                        .filter(each -> !parameters.copiesOnly() || parameters.isCopy(host, each.folder()))
                        .toList();
                if (data.isEmpty() && (!parameters.copiesOnly() || parameters.namesCopyOn(host))) {
                    exclusions.add(new Exclusion(
                            host,
                            MemberDiagnostics.hasUnreadableMember(facts)
                                    ? "the configuration of the etcd member cannot be read"
                                    : "no etcd member data found"));
                }
                for (var onDisk : data) {
                    var each = onDisk;
                    if (onDisk instanceof MemberDataOnDisk.UnreadData(var directory, var reason, var part)) {
                        unread.add(host + ": " + reason);
                        if (part.isPresent() && (isOwnData(facts, directory) || parameters.isCopy(host, directory))) {
                            each = part.get();
                        }
                    }
                    switch (each) {
                        // A pre-flight check has read this data only to compare it with the running cluster.
                        case MemberDataOnDisk.RecoverableData compared
                        when compared.cluster().isPresent() -> {}
                        case MemberDataOnDisk.RecoverableData usable -> {
                            boolean ownData = isOwnData(facts, usable.folder());
                            if (ownData && parameters.copiesOnly()) {
                                exclusions.add(new Exclusion(
                                        host, usable.folder() + " is the member's current data directory"));
                                continue;
                            }
                            found.add(new CandidateDataDirectory(
                                    host,
                                    usable,
                                    ownData,
                                    onDisk instanceof MemberDataOnDisk.UnreadData,
                                    parameters.databaseOnly() || usable.index() == 0
                                            ? Optional.empty()
                                            : EtcdServerBinary.find(facts)));
                        }
                        case MemberDataOnDisk.DataCopy copy -> {
                            // The user decides whether data that no member uses belongs to this cluster.
                            if (!parameters.isCopy(host, copy.folder())) {
                                var location = new RecoverySource.Directory(host, copy.data(), false, Optional.empty())
                                        .location();
                                exclusions.add(new Exclusion(
                                        host,
                                        "the copy in " + copy.folder() + " is used only with -e data=" + location));
                            }
                        }
                        case MemberDataOnDisk.UnrecoverableData(var directory, var reason, var _) ->
                            exclusions.add(
                                    new Exclusion(host, "the data in " + directory + " cannot be used: " + reason));
                        case MemberDataOnDisk.UnreadData(var directory, var reason, var _) ->
                            exclusions.add(
                                    new Exclusion(host, "the data in " + directory + " was not read: " + reason));
                    }
                }
            }
            // Members that started with empty directories may have the highest term.
            var empty = found.stream()
                    .filter(each ->
                            !each.isPartial() && each.data().fingerprint().hasNeverStoredKey())
                    .toList();
            // A revert may return to an empty cluster, but a recovery that finds only such data needs a backup.
            boolean acceptsEmpty =
                    parameters.copiesOnly() || parameters.survivor().isPresent();
            if (empty.size() < found.size() || !acceptsEmpty) {
                found.removeAll(empty);
                empty.forEach(each ->
                        exclusions.add(new Exclusion(each.host(), each.data().folder() + " has never stored a key")));
            }
            // A restore has replaced the obsolete data on purpose, however long its log is.
            var answer = context.cluster().findCurrent();
            for (var candidate : List.copyOf(found)) {
                if (parameters.survivor().isEmpty()
                        && candidate.ownData()
                        && answer.isObsolete(candidate.host())
                        && answer.reason() instanceof CurrentCluster.Successor) {
                    found.remove(candidate);
                    exclusions.add(new Exclusion(
                            candidate.host(),
                            "its data is obsolete, and is used only with -e survivor=" + candidate.host() + ": "
                                    + answer.describe()));
                }
            }
            found.sort(BY_LOG);
            var leader = context.cluster()
                    .memberStatuses()
                    .flatMap(status -> status.leaderId().stream())
                    .findFirst();
            return new RankedDataDirectories(List.copyOf(found), List.copyOf(exclusions), List.copyOf(unread), leader);
        }

        private static boolean isOwnData(HostFacts host, String directory) {
            return host.member().stream()
                    .anyMatch(member -> member.data().path().equals(directory));
        }

        List<RecoverySource.Directory> listKnownDirectories(Parameters parameters, ControlPlaneContext context) {
            return parameters.copiesOnly()
                    ? ranked.stream().map(CandidateDataDirectory::toSource).toList()
                    : RecoverySource.listDirectories(context.cluster());
        }

        Optional<String> describeUnreadData() {
            return Optional.of("data that may have the latest writes is unreadable. " + String.join("; ", unread))
                    .filter(_ -> !unread.isEmpty());
        }

        /** Returns an error if the snapshot may lack writes that a host has, and the operator has not accepted that. */
        Optional<Problem> findAvoidableLoss(Parameters parameters, ControlPlaneContext context) {
            var best = selectBestDataDirectory(parameters);
            return (parameters.survivor().isEmpty()
                            ? checkChoice(best, parameters, context)
                            : Optional.<Problem>empty())
                    .or(() -> checkReplayIsPossible(best, parameters, context));
        }

        private Optional<Problem> checkChoice(
                CandidateDataDirectory best, Parameters parameters, ControlPlaneContext context) {
            var cluster = context.cluster();
            var unreadable = describeUnreadData();
            if (unreadable.isPresent()) {
                return Optional.of(Problem.onCommandLine(
                        UNREADABLE,
                        unreadable.get(),
                        "repair the disk and repeat the command, or choose the data to recover. "
                                + ranked.stream()
                                        .map(CandidateDataDirectory::formatOffer)
                                        .collect(Collectors.joining(". "))));
            }
            var accept = ". To recover the data on " + best.name() + " anyway, run " + formatChoice(best.name());
            var obstacle = RecoverySource.checkForAbandonedRun(cluster).filter(_ -> best.ownData());
            if (!parameters.copiesOnly()) {
                for (var host : context.stepHosts()) {
                    obstacle = obstacle.or(() -> DataDiskChecks.checkMounted(cluster.of(host)));
                }
            }
            if (obstacle.isPresent()) {
                var found = obstacle.get();
                var host = found.where() instanceof Problem.ProblemLocation.HostLocation(var name, var _)
                        ? name + ": "
                        : "";
                return Optional.of(Problem.onCommandLine(found.code(), host + found.summary(), found.next() + accept));
            }
            // The input database_only accepts the loss of the writes that only a log has.
            var known = listKnownDirectories(parameters, context).stream()
                    .filter(other -> !parameters.databaseOnly()
                            || other.revision() > best.toSource().revision())
                    .toList();
            return RecoverySource.findNewerDirectory(best.toSource(), known, cluster)
                    .map(newer -> Problem.onCommandLine(
                            NEWER,
                            newer.host() + ":" + newer.data().folder() + " is at " + newer.describeRevision()
                                    + ", and has writes that the data on " + best.name() + " lacks, which is at "
                                    + best.toSource().describeRevision(),
                            "to recover the data with those writes, run "
                                    + SuggestedCommand.repeatWith(
                                                    parameters.copiesOnly()
                                                            ? new String[] {"survivor=" + newer.name()}
                                                            : newer.listInputs().toArray(String[]::new))
                                            .inBackticks()
                                    + accept))
                    .or(() -> parameters.copiesOnly() || parameters.databaseOnly()
                            ? Optional.empty()
                            : findLongerLog(best, context)
                                    .map(summary -> Problem.onCommandLine(
                                            NEWER,
                                            summary,
                                            "to replay that log on the database of " + best.name() + ", run "
                                                    + formatRestoreOfDatabase(best, context, "until=latest")
                                                    + accept)));
        }

        /** Describes a log that is ahead of the selected data, although the database next to that log is lost. */
        private static Optional<String> findLongerLog(CandidateDataDirectory best, ControlPlaneContext context) {
            var end = new DataFingerprint.LogPosition(
                    best.data().term(), best.data().index());
            for (var host : context.stepHosts()) {
                for (var data : context.cluster().of(host).surviving().orElse(List.of())) {
                    if (data instanceof MemberDataOnDisk.UnrecoverableData(var directory, var _, var log)
                            && log.filter(other -> DataFingerprint.LogPosition.ORDER.compare(other, end) > 0)
                                    .isPresent()) {
                        return Optional.of(host + ":" + directory + " has no usable database, but its write-ahead log"
                                + " ends at index " + log.get().index() + ", after the log on " + best.name()
                                + ", which ends at index " + end.index());
                    }
                }
            }
            return Optional.empty();
        }

        private static Optional<Problem> checkReplayIsPossible(
                CandidateDataDirectory best, Parameters parameters, ControlPlaneContext context) {
            var content = best.data().fingerprint();
            if (best.etcd().isPresent()
                    || parameters.databaseOnly()
                    || content.highestRevision() == content.revision()) {
                return Optional.empty();
            }
            return Optional.of(Problem.onCommandLine(
                    "log-not-applied",
                    best.host()
                            + " has no etcd binary that could replay the write-ahead log, so the writes after revision "
                            + content.revision() + " would be lost",
                    "copy an etcd binary of the cluster's version into the PATH of that host, and repeat the command. Do"
                            + " not install a package that starts a service. To accept the loss, run "
                            + (parameters.copiesOnly()
                                    ? SuggestedCommand.repeatWith("database_only=true")
                                            .inBackticks()
                                    : formatRestoreOfDatabase(best, context))));
        }

        private static String formatRestoreOfDatabase(
                CandidateDataDirectory source, ControlPlaneContext context, String... options) {
            var file = "salvaged-" + context.run().id() + ".db";
            var cluster = context.cluster();
            var inputs = new ArrayList<>(List.of("to=" + file, "database_only=true"));
            inputs.addAll(source.toSource().listInputs());
            return "`" + SuggestedCommands.buildApplyCommand(cluster, "salvage", inputs) + " && "
                    + SuggestedCommands.buildApplyCommand(
                                    cluster, "restore", List.of("snapshot=" + file, "allow=no-safety-snapshot"))
                            .withInputs(options)
                    + "`";
        }

        private String formatExclusions() {
            var reasons = new StringJoiner("; ", ": ", "").setEmptyValue("");
            exclusions.forEach(exclusion -> reasons.add(exclusion.host() + ": " + exclusion.reason()));
            return reasons.toString();
        }

        CandidateDataDirectory selectBestDataDirectory(Parameters parameters) {
            return filterCandidateDataDirectories(parameters).findFirst().orElseThrow();
        }

        private Stream<CandidateDataDirectory> filterCandidateDataDirectories(Parameters parameters) {
            return ranked.stream()
                    .filter(survivor -> parameters
                            .survivor()
                            .map(requested -> requested.equals(survivor.host()) || requested.equals(survivor.name()))
                            .orElse(true));
        }

        List<Problem> findProblems(Parameters parameters) {
            if (leader.isPresent() && ranked.isEmpty() && parameters.data().isEmpty()) {
                return List.of(Problem.onCommandLine(
                        "etcd-has-quorum",
                        "etcd has a leader (member " + leader.get() + "), so its data does not need to be recovered",
                        "save a snapshot with "
                                + SuggestedCommand.apply("backup")
                                        .withInputs("to=backup.db")
                                        .inBackticks()
                                + "; if this is a new cluster on wiped disks, specify the host and directory of the old"
                                + " data with -e data=HOST:/var/lib/etcd"));
            }
            if (filterCandidateDataDirectories(parameters).findAny().isEmpty()) {
                return List.of(Problem.onCommandLine(
                        "nothing-to-salvage",
                        (parameters.survivor().isPresent()
                                        ? parameters.survivor().get() + " has no usable etcd data"
                                        : "no host has usable etcd data")
                                + formatExclusions(),
                        ranked.isEmpty()
                                ? "first try to bring back any hosts that are down, because they may have the data;"
                                        + " otherwise restore the latest backup (`runbook backups list STORE` lists the"
                                        + " backups in a store)"
                                : "specify one of: "
                                        + ranked.stream()
                                                .map(CandidateDataDirectory::name)
                                                .collect(Collectors.joining(", "))));
            }
            // Only a majority of the members is certain to include one that has every committed entry.
            if (parameters.copiesOnly()
                    && parameters.survivor().isEmpty()
                    && ranked.size() <= parameters.data().size() / 2) {
                return List.of(Problem.onCommandLine(
                        "too-few-copies",
                        "only " + ranked.size() + " of " + parameters.data().size()
                                + " copies can be used, so the latest writes may be missing"
                                + formatExclusions(),
                        "first try to bring back any hosts that are down. To use the data on "
                                + ranked.getFirst().host() + " anyway, run "
                                + formatChoice(ranked.getFirst().host())));
            }
            var best = selectBestDataDirectory(parameters);
            // The readable part of a log may seem to lack writes of its own history.
            return (parameters.survivor().isEmpty() && !unread.isEmpty())
                            || filterCandidateDataDirectories(parameters).allMatch(best::hasHistoryOf)
                    ? List.of()
                    : List.of(Problem.onCommandLine(
                            "data-from-different-clusters",
                            "the hosts contain data from different clusters or histories: "
                                    + ranked.stream()
                                            .map(survivor -> survivor.name() + " (cluster "
                                                    + survivor.data().clusterId() + ", last index "
                                                    + survivor.data().index() + ", "
                                                    + survivor.toSource().describeRevision() + ")")
                                            .collect(Collectors.joining(", ")),
                            "choose the data to recover with -e survivor=HOST. "
                                    + ranked.stream()
                                            .map(CandidateDataDirectory::formatOffer)
                                            .collect(Collectors.joining(". "))));
        }
    }

    /**
     * The etcd member data on one host.
     *
     * @param ownData whether this is the data of the host's own member, as opposed to a copy that the user provided
     * @param isPartial whether the log may continue after a failed read
     * @param etcd the etcd server that can replay the WAL, or empty if only the database can be copied
     */
    private record CandidateDataDirectory(
            String host,
            MemberDataOnDisk.RecoverableData data,
            boolean ownData,
            boolean isPartial,
            Optional<SnapshotRestoreBinary> etcd) {
        String formatOffer() {
            return "For " + (isPartial ? "the readable part of " : "") + name() + ", up to index "
                    + Math.max(data.index(), data.applied()) + ", run " + formatChoice(name());
        }

        /** Returns the index of the last Raft entry that a snapshot of this member's data would contain. */
        long lastRecoverableIndex() {
            return etcd.isPresent() ? data.index() : data.applied();
        }

        /** Returns the index of the last Raft entry known to be committed. Applied entries count as committed. */
        long lastCommittedIndex() {
            return Math.max(data.committed(), data.applied());
        }

        /** Returns whether the logs belong to one history, which is necessary for their order to mean anything. */
        boolean hasHistoryOf(CandidateDataDirectory other) {
            return equals(other)
                    || (data.clusterId().equals(other.data.clusterId())
                            && data.content()
                                    .flatMap(own -> other.data.content().map(own::compareWith))
                                    .filter(DataConflict::isConflict)
                                    .isEmpty());
        }

        RecoverySource.Directory toSource() {
            return new RecoverySource.Directory(host, data, ownData, Optional.empty());
        }

        /** Returns the host name, followed by the directory if the data is not that of the host's own member. */
        String name() {
            return toSource().name();
        }
    }
}
