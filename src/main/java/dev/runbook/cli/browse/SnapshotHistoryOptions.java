package dev.runbook.cli.browse;

import dev.runbook.api.step.Durations;
import dev.runbook.backup.catalog.Backup;
import dev.runbook.backup.catalog.BackupFinder;
import dev.runbook.backup.catalog.BackupLocation;
import dev.runbook.backup.store.BackupStore;
import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.options.BackupKeyOptions;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.OutputOptions;
import dev.runbook.cli.snapshot.DecryptionOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.etcd.bbolt.InvalidSnapshotException;
import dev.runbook.formats.crypto.AllowedSigners;
import dev.runbook.objects.browse.SnapshotHistory;
import dev.runbook.objects.browse.SnapshotIndexCache;
import dev.runbook.objects.browse.TimestampedSnapshot;
import dev.runbook.objects.undelete.ApiClient;
import dev.runbook.objects.undelete.Kubeconfig;
import dev.runbook.objects.undelete.UndeleteException;
import dev.runbook.objects.undelete.UndeleteOptions;
import dev.runbook.runner.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that control how backups are read and select the cluster into which deleted objects are restored. */
final class SnapshotHistoryOptions {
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

    private @Nullable ApiClient client;

    @FunctionalInterface
    interface SnapshotHistoryCallback {
        ExitCode run(SnapshotHistory history)
                throws IOException, InvalidSnapshotException, UsageException, InterruptedException;
    }

    /** Returns the Kubernetes API client. It is created on first use, because browsing backups needs no cluster. */
    ApiClient getOrCreateApiClient() throws UndeleteException {
        if (client == null) {
            client = ApiClient.create(new Kubeconfig(
                    Optional.ofNullable(kubeconfig), Optional.ofNullable(context), System.getenv(), System.err));
        }
        return client;
    }

    UndeleteOptions toUndeleteOptions(boolean overwrite, Optional<String> targetNamespace) {
        return new UndeleteOptions(
                all, overwrite, targetNamespace, skipUnreadable, dropUnknownFields, allowOtherCluster);
    }

    Duration parseReadyTimeout() throws UsageException {
        return Durations.parse(wait)
                .orElseThrow(() ->
                        new UsageException("--wait " + wait + " is not a valid duration; use a value such as 5m"));
    }

    /**
     * Opens the given snapshot files, backup stores or backups as one snapshot history, and passes it to a callback.
     */
    int withSnapshotHistory(List<String> sources, Terminal terminal, SnapshotHistoryCallback action)
            throws IOException, InvalidSnapshotException, UsageException, InterruptedException {
        var access = new BackupStoreConnector(keys, connections);
        var stores = new ArrayList<BackupStore>();
        try {
            var snapshots = new ArrayList<TimestampedSnapshot>();
            for (var source : sources) {
                if (BackupLocation.tryParse(source).isEmpty() && Files.isRegularFile(Path.of(source))) {
                    var unsigned = access.checkUnsignedFile(Path.of(source));
                    if (unsigned.isPresent()) {
                        throw new UsageException(unsigned.get());
                    }
                    snapshots.add(TimestampedSnapshot.of(Path.of(source)));
                    continue;
                }
                var location = BackupLocation.parse(source);
                var store = access.openStore(location.store());
                stores.add(store);
                var fetcher = access.createFetcher(store, (_, _, _) -> {});
                var backups = findBackups(store, location, access.readAllowedSigners(), terminal);
                backups.stream()
                        .filter(Backup::hasCompleteSnapshot)
                        .forEach(backup -> snapshots.add(TimestampedSnapshot.of(backup, fetcher)));
            }
            if (snapshots.isEmpty() && !sources.isEmpty()) {
                throw new UsageException(
                        "the backup has no complete snapshot; run `runbook backups list STORE` to see why");
            }
            try (var history = new SnapshotHistory(
                    snapshots,
                    new SnapshotIndexCache(resolveCacheDirectory().resolve("index"), access.readAgeIdentities()),
                    decryption.loadConfiguration(),
                    terminal::printNote)) {
                return action.run(history).number();
            }
        } finally {
            if (client != null) {
                client.close();
            }
            for (var store : stores) {
                store.close();
            }
        }
    }

    private static List<Backup> findBackups(
            BackupStore store, BackupLocation location, Optional<AllowedSigners> signers, Terminal terminal)
            throws IOException {
        if (location.choice().equals(new BackupLocation.BackupSelector.LatestBackupSelector(false))) {
            return BackupFinder.listRestorableBackups(store, signers, Instant.now(), terminal::printNote);
        }
        var found = BackupFinder.findBackup(store, location.choice(), signers, Instant.now());
        found.notes().forEach(terminal::printNote);
        return List.of(found.backup());
    }

    private static Path resolveCacheDirectory() {
        return readPathFromEnvironment("RUNBOOK_CACHE")
                .orElseGet(() -> readPathFromEnvironment("XDG_CACHE_HOME")
                        .orElse(Path.of(System.getProperty("user.home"), ".cache"))
                        .resolve("runbook"));
    }

    private static Optional<Path> readPathFromEnvironment(String name) {
        return Optional.ofNullable(System.getenv(name))
                .filter(text -> !text.isEmpty())
                .map(Path::of);
    }
}
