package dev.runbook.cli.history;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractBackupReadingCommand;
import dev.runbook.cli.inventory.ClusterSession;
import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.snapshot.DecryptionOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.io.TemporaryDirectory;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.history.UnreachablePointException;
import dev.runbook.etcd.objects.history.ObjectPathArgument;
import dev.runbook.etcd.objects.search.SnapshotHistory;
import dev.runbook.etcd.objects.undelete.LabelSelector;
import dev.runbook.etcd.objects.undelete.ObjectPattern;
import dev.runbook.etcd.objects.undelete.ObjectSelection;
import dev.runbook.etcd.objects.undelete.UndeleteException;
import dev.runbook.etcd.objects.undelete.UndeleteOptions;
import dev.runbook.etcd.objects.undelete.UndeletePlanner;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code runbook undelete} command. */
@Command(
        name = "undelete",
        description = {
            "Restores deleted objects or namespaces. With -i, takes their last values from etcd's history and"
                    + " write-ahead log, which needs no backup. With only --from, uses the newest backup that contains"
                    + " them.",
            "Lists the objects to restore, including related objects, and asks for confirmation. Existing objects keep"
                    + " their content unless you pass --overwrite."
        })
public final class UndeleteCommand extends AbstractBackupReadingCommand {
    @Parameters(
            arity = "1..*",
            paramLabel = "OBJECT",
            description =
                    "An object to restore, as NAMESPACE, as KIND/NAMESPACE/NAME, as KIND/NAME if it is cluster-scoped,"
                            + " or as an etcd key.")
    List<String> objects = new ArrayList<>();

    @Option(
            names = "--from",
            paramLabel = "BACKUPS",
            description = "A store, a single backup in a store, or a snapshot file. Can be repeated.")
    List<String> locations = new ArrayList<>();

    @Option(
            names = {"-l", "--selector"},
            paramLabel = "SELECTOR",
            description = "Restore only the objects with matching labels, such as app=web, and their dependencies.")
    @Nullable
    String selector;

    @Option(
            names = "--release",
            paramLabel = "NAME",
            description = "Restore only the objects of this Helm release and their dependencies.")
    @Nullable
    String release;

    @Option(
            names = "--include",
            split = ",",
            paramLabel = "KIND[/NAME]",
            description =
                    "Restore only the matching objects and their dependencies. Use * to match any kind or any part of"
                            + " a name.")
    List<String> includes = new ArrayList<>();

    @Option(
            names = "--exclude",
            split = ",",
            paramLabel = "KIND[/NAME]",
            description = "Do not restore the matching objects, even if other objects depend on them.")
    List<String> excludes = new ArrayList<>();

    @Option(
            names = "--as-namespace",
            paramLabel = "NAME",
            description =
                    "Restore the objects into this namespace instead of their original namespace. The copies get new"
                            + " volumes, cluster IPs and node ports.")
    @Nullable
    String targetNamespace;

    @Option(
            names = "--overwrite",
            description = "Also revert modified objects to their state in the backup. The plan shows the differences.")
    boolean overwrite;

    @Mixin
    final InventoryOptions inventory = new InventoryOptions(environment);

    @Option(names = "--skip-unreadable", description = "Skip objects that cannot be decoded, and restore the rest.")
    boolean skipUnreadable;

    @Option(
            names = "--all",
            description =
                    "Also restore finished Jobs and Pods, and objects that Kubernetes controllers would recreate.")
    boolean all;

    @Option(
            names = "--allow-other-cluster",
            description = "Allow restoring into a cluster other than the one that was backed up.")
    boolean allowOtherCluster;

    @Mixin
    ApiWriteOptions api = new ApiWriteOptions();

    @Mixin
    DecryptionOptions decryption = new DecryptionOptions();

    public UndeleteCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal)
            throws IOException, InvalidSnapshotException, UsageException, InterruptedException,
                    UnreachablePointException {
        var selection = parseSelection();
        if (locations.isEmpty() && inventory.inventories().isEmpty()) {
            throw new UsageException(
                    "no source of the objects specified; pass -i FILE to read the history of the etcd members, --from"
                            + " BACKUPS, or both");
        }
        if (inventory.inventories().isEmpty()) {
            try (var backups = SnapshotHistory.open(
                            locations.stream().map(environment::resolveLocation).toList(),
                            stores,
                            new StateDirectory(environment).resolveIndexCache(),
                            decryption.loadConfiguration(),
                            terminal::printNote);
                    var client = api.connect(terminal, Optional.empty())) {
                var plan = new UndeletePlanner(backups, client, selection, buildOptions()).planFromNewestUsableBackup();
                return api.confirmAndExecute(terminal, plan, client);
            }
        }
        try (var session = ClusterSession.openControlPlane(terminal, inventory.inventories(), connections)
                        .orElseThrow(() -> new UsageException("the inventory is invalid"));
                var directory = TemporaryDirectory.create(environment::printWarningAtExit)) {
            var sources = new HistorySession(
                    terminal, session, HistorySession.Directories.ofUser(environment), directory, false);
            return undeleteFromHistory(terminal, selection, session, sources);
        }
    }

    private ExitCode undeleteFromHistory(
            Terminal terminal, ObjectSelection selection, ClusterSession session, HistorySession sources)
            throws IOException, InvalidSnapshotException, UsageException, InterruptedException {
        var history = sources.history();
        Predicate<String> isSelected =
                key -> selection.targets().stream().anyMatch(target -> target.includesEtcdKey(key));
        // For a deletion that is older than the log, the backups that the user has chosen take precedence.
        if (locations.isEmpty()) {
            history.reachBackToDeletion(isSelected);
        }
        try (var backups = sources.openBackups(locations, stores, decryption.loadConfiguration(terminal, session))) {
            Predicate<LoggedChange> isNeeded =
                    change -> isSelected.test(change.keyAsText()) && change.isPartOfDeletion();
            history.findOldValues(isNeeded, backups);
            history.keep(isNeeded);
            sources.reportKeptValues();
            history.warnings().forEach(warning -> terminal.printNote("warning: " + warning));
            try (var client = api.connect(terminal, Optional.of(session))) {
                var plan = new UndeletePlanner(backups, client, selection, buildOptions())
                        .planFromHistory(history.changes(), environment.clock().instant());
                return api.confirmAndExecute(terminal, plan, client);
            }
        }
    }

    private UndeleteOptions buildOptions() {
        return new UndeleteOptions(
                all,
                overwrite,
                Optional.ofNullable(targetNamespace),
                skipUnreadable,
                api.dropUnknownFields,
                allowOtherCluster);
    }

    private ObjectSelection parseSelection() throws UndeleteException {
        return new ObjectSelection(
                objects.stream().map(ObjectPathArgument::parseObjectOrNamespace).toList(),
                selector == null ? Optional.empty() : Optional.of(LabelSelector.parse(selector)),
                Optional.ofNullable(release),
                includes.stream().map(ObjectPattern::new).toList(),
                excludes.stream().map(ObjectPattern::new).toList());
    }
}
