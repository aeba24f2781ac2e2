package dev.runbook.cli.history;

import dev.runbook.api.step.Durations;
import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.inventory.ClusterSession;
import dev.runbook.cli.options.BackupKeyOptions;
import dev.runbook.cli.options.ConfirmOptions;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.options.OutputOptions;
import dev.runbook.cli.snapshot.DecryptionOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.HostChangeTracker;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.cluster.facts.ClusterLogs;
import dev.runbook.etcd.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.history.InferredHistory;
import dev.runbook.etcd.history.UnreachablePointException;
import dev.runbook.etcd.objects.ObjectPathArgument;
import dev.runbook.objects.search.SnapshotHistory;
import dev.runbook.objects.undelete.ApiClient;
import dev.runbook.objects.undelete.Kubeconfig;
import dev.runbook.objects.undelete.LabelSelector;
import dev.runbook.objects.undelete.ObjectPattern;
import dev.runbook.objects.undelete.ObjectResult;
import dev.runbook.objects.undelete.ObjectSelection;
import dev.runbook.objects.undelete.UndeleteException;
import dev.runbook.objects.undelete.UndeleteExecutor;
import dev.runbook.objects.undelete.UndeleteOptions;
import dev.runbook.objects.undelete.UndeletePlan;
import dev.runbook.objects.undelete.UndeletePlanner;
import dev.runbook.reporting.json.BackupJsonOutput;
import dev.runbook.runner.UsageException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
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
public final class UndeleteCommand implements Callable<Integer> {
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

    @Option(names = "--dry-run", description = "Show the objects that would be restored, without changing anything.")
    boolean dryRun;

    @Mixin
    InventoryOptions inventory = new InventoryOptions();

    @Mixin
    ConfirmOptions confirm = new ConfirmOptions();

    @Option(
            names = "--kubeconfig",
            paramLabel = "FILE",
            description = "The kubeconfig file of the cluster. Default: $KUBECONFIG or ~/.kube/config.")
    @Nullable
    Path kubeconfig;

    @Option(
            names = "--context",
            paramLabel = "NAME",
            description = "The kubeconfig context to use. Default: the current context.")
    @Nullable
    String context;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description =
                    "How long to wait for restored workloads and PersistentVolumeClaims to become ready. Use 0s to"
                            + " skip waiting (default: 2m).")
    String wait = "2m";

    @Option(names = "--skip-unreadable", description = "Skip objects that cannot be decoded, and restore the rest.")
    boolean skipUnreadable;

    @Option(
            names = "--all",
            description =
                    "Also restore finished Jobs and Pods, and objects that Kubernetes controllers would recreate.")
    boolean all;

    @Option(
            names = "--drop-unknown-fields",
            description =
                    "Drop any fields that runbook or the API server does not recognize, and restore the rest of each"
                            + " object.")
    boolean dropUnknownFields;

    @Option(
            names = "--allow-other-cluster",
            description = "Allow restoring into a cluster other than the one that was backed up.")
    boolean allowOtherCluster;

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
        var terminal = Terminal.forCurrentProcess(output);
        var readyTimeout = Durations.parse(wait)
                .orElseThrow(() ->
                        new UsageException("--wait " + wait + " is not a valid duration; use a value such as 5m"));
        var selection = parseSelection();
        if (locations.isEmpty() && inventory.inventories().isEmpty()) {
            throw new UsageException(
                    "no source of the objects specified; pass -i FILE to read the history of the etcd members, --from"
                            + " BACKUPS, or both");
        }
        var recent = readRecentHistory(terminal);
        try (var history = SnapshotHistory.open(
                        locations,
                        new BackupStoreConnector(keys, connections),
                        StateDirectory.resolveIndexCache(),
                        decryption.loadConfiguration(),
                        terminal::printNote);
                var client = ApiClient.create(new Kubeconfig(
                        Optional.ofNullable(kubeconfig), Optional.ofNullable(context), System.getenv(), System.err))) {
            var undeleteOptions = new UndeleteOptions(
                    all,
                    overwrite,
                    Optional.ofNullable(targetNamespace),
                    skipUnreadable,
                    dropUnknownFields,
                    allowOtherCluster);
            var planner = new UndeletePlanner(history, client, selection, undeleteOptions);
            var plan = recent.isPresent()
                    ? planner.planFromHistory(recent.get(), Instant.now())
                    : planner.planFromNewestUsableBackup();
            return confirmAndExecute(terminal, plan, client, readyTimeout).number();
        }
    }

    private ExitCode confirmAndExecute(Terminal terminal, UndeletePlan plan, ApiClient client, Duration readyTimeout)
            throws IOException, UsageException, InterruptedException {
        terminal.printLines(UndeleteOutputFormatter.formatPlan(plan));
        var changes = plan.objectsToChange().stream()
                .map(planned -> planned.object().toString())
                .toList();
        if (dryRun || (changes.isEmpty() && !plan.hasBlockedObjects())) {
            terminal.println(
                    changes.isEmpty() && !plan.hasBlockedObjects()
                            ? "There is nothing to restore."
                            : "Nothing was changed.");
            terminal.emitJson(new BackupJsonOutput.UndeleteResult(changes, !dryRun, List.of()));
            return plan.hasBlockedObjects() ? ExitCode.STUCK : ExitCode.DONE;
        }
        if (!changes.isEmpty()
                && !confirm.assumeYes()
                && !terminal.confirm("Restore the objects marked with + or ~?")) {
            return ExitCode.BAD_INPUT;
        }
        HostChangeTracker.markHostsChanged();
        var results = new ArrayList<>(UndeleteExecutor.execute(plan, client, readyTimeout, terminal::printNote));
        plan.unrecoverable()
                .forEach(object -> results.add(
                        new ObjectResult(object, ObjectResult.Outcome.FAILED, "its last value is older than the log")));
        terminal.printLines(UndeleteOutputFormatter.formatResults(results));
        boolean isComplete = UndeleteOutputFormatter.areAllSuccessful(results);
        terminal.emitJson(new BackupJsonOutput.UndeleteResult(
                changes,
                isComplete,
                results.stream()
                        .map(result -> new BackupJsonOutput.UndeletedObject(
                                result.object(),
                                UndeleteOutputFormatter.formatOutcome(result.outcome()),
                                result.reason()))
                        .toList()));
        return isComplete ? ExitCode.DONE : ExitCode.STUCK;
    }

    private Optional<InferredHistory> readRecentHistory(Terminal terminal)
            throws UsageException, UnreachablePointException, InvalidSnapshotException {
        if (inventory.inventories().isEmpty()) {
            return Optional.empty();
        }
        try (var session = ClusterSession.open(terminal, inventory.inventories(), connections)
                .orElseThrow(() -> new UsageException("the inventory is invalid"))) {
            terminal.printNote("Reading the database and the write-ahead log");
            var logs = new ClusterLogs(session.fleet(), session.facts());
            var history = logs.readHistory();
            logs.failures().forEach(failure -> terminal.printNote("warning: " + failure));
            return Optional.of(history);
        }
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
