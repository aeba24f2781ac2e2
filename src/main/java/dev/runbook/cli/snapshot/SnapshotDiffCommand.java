package dev.runbook.cli.snapshot;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractBackupReadingCommand;
import dev.runbook.cli.inventory.ClusterSession;
import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ProgressTicker;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.etcd.cluster.snapshot.SnapshotClusterComparator;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.objects.KeyspaceDiff;
import dev.runbook.etcd.core.objects.MirrorPods;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.operations.restore.RestoreSideEffectFinder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "diff",
        description =
                "Shows the objects that restoring FILE would delete (-), restore (+) and revert (~). Compares FILE"
                        + " with a later snapshot or, with --live, with the running cluster.")
final class SnapshotDiffCommand extends AbstractBackupReadingCommand {
    @Parameters(
            index = "0",
            paramLabel = "FILE",
            description = "The snapshot to restore, as a file or as a backup in a store.")
    String file = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "NOW",
            description = "A more recent snapshot to compare with the snapshot to restore.")
    @Nullable
    String laterSnapshot;

    @Option(
            names = "--live",
            description = "Compare with the running cluster in the inventory, by reading the keys from one member.")
    boolean live;

    @Mixin
    final InventoryOptions inventory = new InventoryOptions(environment);

    @Mixin
    ObjectFilterOptions objects = new ObjectFilterOptions();

    @Option(names = "--summary", description = "Show only the counts by kind and namespace.")
    boolean summary;

    @Option(
            names = "--fail-if-lost",
            paramLabel = "KIND",
            split = ",",
            description =
                    "Exit with status 6 if the restore would delete an object of the given kind, or would have the"
                            + " given side effect, such as unregistered-nodes. Can be repeated.")
    List<String> failIfLost = new ArrayList<>();

    SnapshotDiffCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws InvalidSnapshotException, UsageException, IOException {
        if (live == (laterSnapshot != null)) {
            throw new UsageException(
                    "specify exactly one comparison target: either a second snapshot, or --live with -i FILE");
        }

        try (var before = new SnapshotArgument(file).open(terminal, keys)) {
            var old = KeyspaceView.openAtLatestRevision(before);
            var view = new SnapshotDiffPrinter(terminal, old, summary, objects, failIfLost);
            view.printAge(file);
            return laterSnapshot == null
                    ? compareWithLiveCluster(terminal, view, old)
                    : compareWithLaterSnapshot(terminal, view, old, laterSnapshot);
        }
    }

    private ExitCode compareWithLaterSnapshot(
            Terminal terminal, SnapshotDiffPrinter view, KeyspaceView old, String laterSnapshot)
            throws InvalidSnapshotException, UsageException, IOException {
        try (var after = new SnapshotArgument(laterSnapshot).open(terminal, keys)) {
            var current = KeyspaceView.openAtLatestRevision(after);
            KeyspaceDiff.compareSnapshots(old, current, view);
            return view.showTotals(key -> isMirrorPod(current, key), Set.of()) ? ExitCode.CHANGES : ExitCode.DONE;
        }
    }

    private static boolean isMirrorPod(KeyspaceView current, String key) {
        try {
            return current.findKey(key.getBytes(StandardCharsets.UTF_8))
                    .filter(found -> MirrorPods.isMirrorPod(found.valueBytes()))
                    .isPresent();
        } catch (InvalidSnapshotException damaged) {
            // Ignore the corruption here, because the snapshot comparison reads the same pages and reports it.
            return false;
        }
    }

    private ExitCode compareWithLiveCluster(Terminal terminal, SnapshotDiffPrinter view, KeyspaceView old)
            throws InvalidSnapshotException, UsageException {
        var cluster = ClusterSession.open(terminal, inventory.inventories(), connections);
        if (cluster.isEmpty()) {
            return ExitCode.BAD_INPUT;
        }
        var read = new LongAdder();
        try (var opened = cluster.get();
                var _ = ProgressTicker.startForSnapshotComparison(terminal, read)) {
            return switch (SnapshotClusterComparator.compareSnapshotWithCluster(
                    opened.fleet(), opened.facts(), old, read, view)) {
                case SnapshotClusterComparator.ComparisonResult.SuccessfulComparison(
                        var host,
                        var revision,
                        var mirrorPods) -> {
                    boolean lost = view.showTotals(
                            mirrorPods::contains, RestoreSideEffectFinder.listPodsOnControlPlane(opened.facts()));
                    SnapshotClusterComparator.describeOtherChanges(
                                    opened.fleet(), opened.facts().of(host), old)
                            .forEach(terminal::printNote);
                    terminal.printNote(
                            "the snapshot was compared with the member on " + host + " at revision " + revision);
                    yield lost ? ExitCode.CHANGES : ExitCode.DONE;
                }
                case SnapshotClusterComparator.ComparisonResult.ClusterUnreachableResult none -> {
                    terminal.printNote(
                            "runbook: cannot read the current keys because no member is reachable; compare with a copy"
                                    + " of member/snap/db from a stopped member instead");
                    yield ExitCode.PREFLIGHT;
                }
                case SnapshotClusterComparator.ComparisonResult.ConnectionLostResult(var host, var reason) -> {
                    terminal.printNote("runbook: the comparison above is incomplete because the connection to " + host
                            + " was lost (" + reason + ")");
                    yield ExitCode.PREFLIGHT;
                }
            };
        }
    }
}
