package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.cluster.binaries.EtcdctlLocator;
import dev.runbook.etcd.cluster.binaries.SnapshotRestoreBinary;
import dev.runbook.etcd.cluster.datadir.DataDiskChecks;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.model.MemberDataFiles;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.SuggestedCommands;
import dev.runbook.etcd.cluster.wal.VerifyLogUnchangedAction;
import dev.runbook.etcd.core.wal.BumpRecordRemoval;
import dev.runbook.etcd.operations.restore.SalvageStep.Parameters;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Plans the {@code salvage} step once usable member data has been found. */
final class SalvagePlanner {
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

    SalvagePlanner(Parameters parameters, ControlPlaneContext context, RankedDataDirectories survivors) {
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
        this.scratch =
                new RemoteTemporaryDirectory(parameters.workDir(), context.run().id());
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
            DataDiskChecks.checkMounted(context.facts()).map(Problem::asWarning).ifPresent(warnings::add);
        }
        if (!isSourceHost) {
            return warnings;
        }
        if (best.etcd().isEmpty() && best.data().index() > best.data().applied()) {
            warnings.add(createWalNotAppliedWarning());
        }
        survivors
                .describeUnreadData()
                .ifPresent(unread -> warnings.add(Problem.onCommandLine(
                                SalvageChecks.UNREADABLE,
                                unread,
                                "keep that disk until you have checked the recovered data")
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
                    + CountFormatter.format(best.data().index() - best.data().applied(), "raft entry", "raft entries"));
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
        return survivors.ranked().stream().anyMatch(survivor -> survivor.host().equals(context.host()))
                ? Optional.of("the etcd data on this host is not used, because the data on " + best.host()
                        + " was selected; the plan for that host compares the raft logs of all members")
                : Optional.empty();
    }

    private List<String> listOwnExclusionReasons() {
        return survivors.exclusions().stream()
                .filter(exclusion -> exclusion.host().equals(context.host()))
                .map(RankedDataDirectories.Exclusion::reason)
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
                files.dataDirectory(), files.walDirectory(), files.segment(), files.end(), records, files.metaBytes());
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

    /** Returns whether a running member may have a write that the data lacks. The plan then lists the lost objects. */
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
                .anyMatch(host -> host.memberStatus().isPresent() && !(hasEveryWrite && sources.contains(host.host())));
    }

    /** Returns why the plan of the restore needs the complete snapshot on the controller. */
    private Optional<String> findReasonToDownload() {
        if (context.cluster().hosts().values().stream()
                .anyMatch(host -> host.encryption().isPresent())) {
            return Optional.of("the API servers encrypt objects");
        }
        // The member would skip an entry that is appended to such a log.
        if (best.isPartial() || best.data().damaged()) {
            return Optional.of("the write-ahead log is incomplete");
        }
        return EtcdctlLocator.find(context.facts()).isEmpty()
                ? Optional.of(best.host() + " has no etcdctl")
                : Optional.empty();
    }

    /** Lists the options in case etcd cannot start with the selected data. Only data that loses no write is tried. */
    private SaveTemporaryMemberData.Fallback planFallback() {
        var candidates = survivors.filterCandidateDataDirectories(parameters).toList();
        var database = Collections.max(
                candidates, Comparator.comparingLong(each -> each.data().applied()));
        var others = candidates.stream()
                .filter(other -> !other.equals(best) && other.etcd().isPresent())
                .collect(Collectors.partitioningBy(
                        other -> other.data().fingerprint().reaches(best.data().fingerprint())));
        var advice = new ArrayList<>(formatDatabaseOnlyAdvice(database));
        others.getOrDefault(false, List.of())
                .forEach(other -> advice.add("The data on " + other.name() + " was not tried, because it lacks "
                        + formatLostEntries(other) + " of the raft entries. To use it anyway, run "
                        + CandidateDataDirectory.formatChoice(other.name()) + "."));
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
                                + " an etcd binary of the cluster's version in its PATH, or a client that runs the etcd image."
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
                .mapToLong(CandidateDataDirectory::lastIndex)
                .max()
                .orElseThrow();
        long fewer = last - survivor.lastRecoverableIndex();
        return survivor.data().term() == survivors.ranked().getFirst().data().term()
                ? Long.toString(fewer)
                : "at least " + Math.max(1, fewer);
    }
}
