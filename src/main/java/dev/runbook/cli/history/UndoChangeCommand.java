package dev.runbook.cli.history;

import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.inventory.ClusterSession;
import dev.runbook.cli.options.BackupKeyOptions;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.options.OutputOptions;
import dev.runbook.cli.snapshot.DecryptionOptions;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.UsageException;
import dev.runbook.engine.formats.io.TemporaryDirectory;
import dev.runbook.etcd.backup.catalog.BackupDownloadCache;
import dev.runbook.etcd.cluster.wal.ClusterLogs;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.UnreachablePointException;
import dev.runbook.etcd.objects.history.LoadedHistory;
import dev.runbook.etcd.objects.undelete.UndeleteOptions;
import dev.runbook.etcd.objects.undelete.UndoPlanner;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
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
public final class UndoChangeCommand implements Callable<Integer> {
    private static final Pattern RANGE = Pattern.compile("([0-9]{1,18})(?:-([0-9]{1,18}))?");

    @Parameters(
            paramLabel = "FIRST-LAST",
            description =
                    "The revisions of a row, or a single revision. Any other range selects all listed changes in it.")
    String range = "";

    @Option(
            names = "--only",
            paramLabel = "OBJECT",
            description = "Undo only the changes that `runbook history OBJECT` shows.")
    String only = "";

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
    InventoryOptions inventory = new InventoryOptions();

    @Mixin
    ApiWriteOptions api = new ApiWriteOptions();

    @Mixin
    DecryptionOptions decryption = new DecryptionOptions();

    @Mixin
    BackupKeyOptions keys = new BackupKeyOptions();

    @Mixin
    ConnectionOptions connections = new ConnectionOptions();

    @Mixin
    OutputOptions output = new OutputOptions();

    @Override
    public Integer call()
            throws IOException, InvalidSnapshotException, UsageException, InterruptedException,
                    UnreachablePointException {
        var revisions = RANGE.matcher(range);
        if (!revisions.matches()) {
            throw new UsageException(
                    range + " is not a range of revisions; use a value such as 48214-48230 from `runbook history`");
        }
        long first = Long.parseLong(revisions.group(1));
        long last = revisions.group(2) == null ? first : Long.parseLong(revisions.group(2));
        var terminal = Terminal.forCurrentProcess(output);
        try (var session = ClusterSession.openControlPlane(terminal, inventory.requireInventories(), connections)
                        .orElseThrow(() -> new UsageException("the inventory is invalid"));
                var directory = TemporaryDirectory.create(Terminal::printWarningAtExit);
                var client = api.connect(terminal, Optional.of(session))) {
            var backups = new BackupDownloadCache(
                    terminal::printNote, new BackupStoreConnector(keys, connections), directory, true);
            var history = LoadedHistory.read(
                            new ClusterLogs(session.fleet(), session.facts()), from, backups, terminal::printNote)
                    .changes();
            if (first <= history.firstRevision() || last > history.lastRevision()) {
                throw new UsageException(
                        "the range " + range + " is not within the history, which covers " + history.describe());
            }
            var options = new UndeleteOptions(all, overwrite, Optional.empty(), false, api.dropUnknownFields, false);
            var planner = new UndoPlanner(
                    history, decryption.loadConfiguration(terminal, session), client, options, deleteCreated);
            return api.confirmAndExecute(terminal, planner.plan(first, last, only), client)
                    .number();
        }
    }
}
