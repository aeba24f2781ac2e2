package dev.runbook.cli.history;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractBackupReadingCommand;
import dev.runbook.cli.inventory.ClusterSession;
import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.snapshot.DecryptionOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.io.TemporaryDirectory;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.encryption.EncryptionConfiguration;
import dev.runbook.etcd.core.history.ChangeHistory;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.core.history.UnreachablePointException;
import dev.runbook.etcd.objects.history.ChangeSelection;
import dev.runbook.etcd.objects.history.ChangeSummarizer;
import dev.runbook.etcd.objects.history.RevisionRange;
import dev.runbook.etcd.objects.undelete.ApiClient;
import dev.runbook.etcd.objects.undelete.ObjectPattern;
import dev.runbook.etcd.objects.undelete.UndeleteOptions;
import dev.runbook.etcd.objects.undelete.UndeleteRisk;
import dev.runbook.etcd.objects.undelete.UndoPlanner;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code runbook history undo} command. */
@Command(
        name = "undo",
        description = {
            "Reverses the changes in a row of `runbook history`, without downtime and without a backup.",
            "Recreates deleted objects and sets changed fields back. Later changes stay. Shows a plan and asks for confirmation."
        })
public final class UndoChangeCommand extends AbstractBackupReadingCommand {

    @Parameters(
            paramLabel = "FIRST-LAST",
            description =
                    "The revisions of a row, or a single revision. Any other range selects all listed changes in it. Separate several ranges with commas.")
    String range = "";

    @Option(
            names = "--only",
            paramLabel = "OBJECT",
            description = "Undo only the changes that `runbook history OBJECT` shows.")
    String only = "";

    @Option(
            names = "--exclude",
            split = ",",
            paramLabel = "KIND[/NAME]",
            description =
                    "Leave the matching objects as they are. Also accepts KIND/NAMESPACE/NAME. Use * to match any kind or any part of a name.")
    List<String> excludes = new ArrayList<>();

    @Option(
            names = "--from",
            paramLabel = "BACKUPS",
            description =
                    "A store, a single backup in a store, or a snapshot file, for the values that are older than the log.")
    @Nullable
    String from;

    @Option(names = "--delete-created", description = "Also delete the objects that the changes created.")
    boolean deleteCreated;

    @Option(
            names = "--overwrite",
            description = "Resolve conflicts by discarding the later changes of the same fields and objects.")
    boolean overwrite;

    @Option(
            names = "--all",
            description =
                    "Also recreate finished Jobs and Pods, and objects that Kubernetes controllers would recreate.")
    boolean all;

    @Mixin
    final InventoryOptions inventory = new InventoryOptions(environment);

    @Mixin
    ApiWriteOptions api = new ApiWriteOptions();

    @Mixin
    DecryptionOptions decryption = new DecryptionOptions();

    private final HistorySession.Directories directories;

    public UndoChangeCommand(CommandEnvironment environment) {
        this(environment, HistorySession.Directories.ofUser(environment));
    }

    /** Creates a command that stores nothing in the directories of the user. */
    public UndoChangeCommand(CommandEnvironment environment, HistorySession.Directories directories) {
        super(environment);
        this.directories = directories;
    }

    @Override
    protected ExitCode execute(Terminal terminal)
            throws IOException, InvalidSnapshotException, UsageException, InterruptedException,
                    UnreachablePointException {
        var ranges = parseRanges();
        long first = RevisionRange.span(ranges).first();
        long last = RevisionRange.span(ranges).last();
        try (var session = ClusterSession.openControlPlane(terminal, inventory.requireInventories(), connections)
                        .orElseThrow(() -> new UsageException("the inventory is invalid"));
                var directory = TemporaryDirectory.create(environment::printWarningAtExit)) {
            var sources = new HistorySession(terminal, session, directories, directory, from != null);
            var encryption = decryption.loadConfiguration(terminal, session);
            var history = readRange(terminal, sources, first, last, encryption);
            try (var client = api.connect(terminal, Optional.of(session))) {
                return undo(terminal, history, encryption, client, ranges);
            }
        }
    }

    /** Reads the changes in a range with their old values, and keeps both for a later attempt. */
    private ChangeHistory readRange(
            Terminal terminal,
            HistorySession sources,
            long first,
            long last,
            Optional<EncryptionConfiguration> encryption)
            throws IOException, InvalidSnapshotException, UsageException, UnreachablePointException {
        var history = sources.history();
        Predicate<ChangeHistory> coversRange =
                changes -> changes.firstRevision() < first && last <= changes.lastRevision();
        if (from != null) {
            sources.continueBackup(from, stores, coversRange);
        }
        history.reachBack(new RecoveryTarget.Revision(first), new RecoveryTarget.Revision(last));
        if (!coversRange.test(history.changes())) {
            throw new UsageException(
                    "the range " + range + " is not within the history, which covers " + sources.describeReach());
        }
        if (history.isReplaced() && deleteCreated) {
            throw new UsageException(
                    "the range " + range
                            + " is from before a restore, so the history does not show what the created objects contain now; omit --delete-created");
        }
        Predicate<LoggedChange> isInRange = change -> first <= change.revision() && change.revision() <= last;
        try (var backups = sources.openBackups(from == null ? List.of() : List.of(from), stores, encryption)) {
            history.findOldValues(
                    history.selectAround(first, last).or(isInRange).and(ChangeSummarizer.matchObject(only)), backups);
        }
        history.keep(isInRange);
        history.warnIfNearStartOfLog(first);
        sources.reportKeptValues();
        var outdated = history.changes().describeOutdatedValues(first, last);
        if (!outdated.isEmpty()) {
            api.addRisk(UndeleteRisk.OUTDATED_VALUES);
        }
        if (history.hasGap()) {
            api.addRisk(UndeleteRisk.HISTORY_GAP);
        }
        Stream.concat(history.warnings().stream(), outdated.stream())
                .forEach(warning -> terminal.printNote("warning: " + HistoryPrinter.escape(warning)));
        return history.changes();
    }

    private List<RevisionRange> parseRanges() throws UsageException {
        var ranges = new ArrayList<RevisionRange>();
        for (var text : range.split(",", -1)) {
            ranges.add(RevisionRange.parse(text)
                    .orElseThrow(() -> new UsageException(range
                            + " is not a range of revisions; use a value such as 48214-48230 from `runbook history`")));
        }
        return ranges;
    }

    private ExitCode undo(
            Terminal terminal,
            ChangeHistory history,
            Optional<EncryptionConfiguration> encryption,
            ApiClient client,
            List<RevisionRange> ranges)
            throws IOException, InvalidSnapshotException, UsageException, InterruptedException {
        var options = new UndeleteOptions(all, overwrite, Optional.empty(), false, api.dropUnknownFields, false);
        var patterns = excludes.stream().map(ObjectPattern::new).toList();
        var selection = new ChangeSelection(history, encryption, ranges, only);
        if (selection.hasOnlyEstimatedRevisions()) {
            api.addRisk(UndeleteRisk.ESTIMATED_REVISIONS);
            terminal.printNote(
                    "warning: etcd has compacted these revisions, so their numbers are estimates. If the range was printed on another controller, it may select other changes here; list the history again on this one");
        }
        var plan = new UndoPlanner(history, encryption, client, options, deleteCreated).plan(selection, patterns);
        var remaining =
                selection.findRemaining(plan.matchCreatedObjects().or(key -> ObjectPattern.matchesAny(patterns, key)));
        // Without --only, the selected ranges would stand for other changes.
        var report = new RemainingChangesReport(remaining, only.isEmpty() ? ranges : List.of(), listRepeatedOptions());
        report.toJson().forEach(terminal::emitJson);
        return api.confirmAndExecute(terminal, plan, client, report.format());
    }

    /** Leaves out the options that discard data, because the user has chosen them only for the selected changes. */
    private List<String> listRepeatedOptions() {
        var options = new ArrayList<>(api.toArguments());
        options.addAll(decryption.toArguments());
        options.addAll(keys.toArguments());
        if (from != null) {
            options.add("--from=" + from);
        }
        if (only.isEmpty()) {
            excludes.forEach(pattern -> options.add("--exclude=" + pattern));
        }
        return options;
    }
}
