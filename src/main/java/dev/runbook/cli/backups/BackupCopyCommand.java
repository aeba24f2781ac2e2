package dev.runbook.cli.backups;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractBackupReadingCommand;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.backup.catalog.BackupJsonOutput;
import dev.runbook.etcd.backup.catalog.BackupPart;
import dev.runbook.etcd.backup.catalog.DownloadProgressReporter;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.history.store.BackupCatalog;
import dev.runbook.etcd.history.store.BackupCopier;
import dev.runbook.etcd.history.store.ClusterBackupCatalog;
import dev.runbook.etcd.history.store.HiddenBackups;
import dev.runbook.etcd.history.store.LogCopier;
import dev.runbook.etcd.history.store.StoredLog;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "copy",
        description =
                "Copies a backup to another store, including its signatures, its verification results and the shipped log after it. Does not decrypt"
                        + " or overwrite anything. An interrupted copy is incomplete until you run the command again.")
final class BackupCopyCommand extends AbstractBackupReadingCommand {
    @Parameters(
            index = "0",
            paramLabel = "FROM",
            description = BackupHandle.DESCRIPTION + " With --all-missing, specify a store instead.")
    String from = "";

    @Parameters(
            index = "1",
            paramLabel = "TO",
            description =
                    "The URL or directory to copy the backup into. Specify the parent directory, without the backup's"
                            + " name.")
    String to = "";

    @Option(
            names = "--all-missing",
            description =
                    "Copy the complete parts of all backups that are missing from TO, newest first, and then the whole shipped log.")
    boolean all;

    @Option(
            names = "--allow-unencrypted",
            description =
                    "Also copy backups that are not encrypted. Anyone who can read TO can then read every Secret in the cluster.")
    boolean unencrypted;

    BackupCopyCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws IOException, UsageException {
        try (var target = stores.openStore(to)) {
            if (all) {
                try (var source = stores.openStore(from)) {
                    return copy(terminal, source, target, readClusters(terminal, source));
                }
            }
            try (var opened = BackupHandle.find(terminal, stores, from)) {
                var selected = listNeeded(opened).stream()
                        .map(backup -> new ClusterBackupCatalog(backup.name().cluster(), List.of(backup), List.of()))
                        .toList();
                return copy(terminal, opened.store(), target, selected);
            }
        }
    }

    /**
     * Returns a backup, preceded by those that its restore needs: the backups with its host files, and those without which it would
     * become {@code latest} despite an open loss.
     */
    private List<Backup> listNeeded(BackupHandle opened) throws IOException {
        var backup = opened.backup();
        var needed = new LinkedHashSet<Backup>();
        for (var cluster : BackupCatalog.read(
                        opened.store(),
                        stores.readAllowedSigners(),
                        environment.clock().instant())
                .clusters()) {
            for (var base : Stream.concat(cluster.losses().listOpen(backup).stream(), Stream.of(backup))
                    .toList()) {
                cluster.findEarlierHostFiles(base)
                        .filter(files ->
                                files.name().cluster().equals(base.name().cluster()))
                        .ifPresent(needed::add);
                needed.add(base);
            }
        }
        needed.remove(backup);
        return Stream.concat(needed.stream().map(BackupCopier::selectCompleteParts), Stream.of(backup))
                .toList();
    }

    private List<ClusterBackupCatalog> readClusters(Terminal terminal, BackupStore source) throws IOException {
        var hidden = new HiddenBackups(
                source, stores.readAllowedSigners(), environment.clock().instant());
        var clusters =
                BackupCatalog.read(source, hidden.signers(), hidden.now()).clusters();
        if (clusters.stream().flatMap(cluster -> cluster.backups().stream()).noneMatch(Backup::hasCompleteSnapshot)) {
            hidden.mention(Optional.empty(), terminal::printNote);
            // A scheduled copy must not go on succeeding with a mistyped or unmounted source.
            throw new BackupException(
                    source.url() + " contains no complete backup, so nothing was copied",
                    "check the store URL, including its last directory, with `runbook backups list STORE`");
        }
        return clusters;
    }

    /** Copies the backups and then the logs. With --all-missing, it continues after a backup that cannot be copied. */
    private ExitCode copy(
            Terminal terminal, BackupStore source, BackupStore target, List<ClusterBackupCatalog> clusters)
            throws IOException {
        var copier = new BackupCopier(source, target, new DownloadProgressReporter(terminal::printNote));
        var backups = clusters.stream()
                .flatMap(cluster -> cluster.backups().stream())
                .map(backup -> all ? BackupCopier.selectCompleteParts(backup) : backup)
                .toList();
        var logs = new LinkedHashMap<LogCopier, String>();
        for (var cluster : clusters) {
            var log = StoredLog.read(
                    source,
                    cluster,
                    stores.readAllowedSigners(),
                    environment.clock().instant());
            var base = all
                    ? Optional.<Backup>empty()
                    : Optional.of(cluster.backups().getFirst());
            if (base.filter(Backup::isHidden).isPresent()) {
                log.addEarlierVersions(source);
            }
            logs.put(new LogCopier(source, target, log, base), cluster.name());
        }
        // Copying a deleted backup back into its own store exposes no data to new readers.
        if (!unencrypted && !source.url().equals(target.url())) {
            requireEncryption(backups.stream()
                    .filter(copier::addsUnencryptedPart)
                    .map(backup -> backup.name().baseName())
                    .findFirst()
                    .or(() -> logs.keySet().stream()
                            .filter(LogCopier::hasUnencryptedPiece)
                            .map(_ -> "the shipped log")
                            .findFirst()));
        }
        var result = ExitCode.DONE;
        for (var backup : backups) {
            if (all && backup.findProblem().isPresent()) {
                terminal.printNote("skipping " + backup.name().baseName() + ": "
                        + backup.findProblem().get());
                // An upload may still be running, and --allowed-signers excludes other backups on purpose.
                if (backup.isUnreadable() && backup.parts().stream().noneMatch(BackupPart::isUntrusted)) {
                    result = ExitCode.BAD_INPUT;
                }
                continue;
            }
            try {
                copyBackup(terminal, backup, target, copier);
            } catch (BackupException | BackupStoreException e) {
                if (!all
                        || (e instanceof BackupStoreException refusal
                                && refusal.kind() != BackupStoreException.FailureKind.UNREADABLE)) {
                    throw e;
                }
                terminal.printNote("runbook: " + BackupException.appendHint(e).getMessage());
                result = ExitCode.BAD_INPUT;
            }
        }
        for (var log : logs.entrySet()) {
            if (!log.getKey().isEmpty() && !copyLog(terminal, log.getValue(), target, log.getKey())) {
                result = ExitCode.BAD_INPUT;
            }
        }
        return result;
    }

    private static void requireEncryption(Optional<String> unencrypted) throws BackupException {
        if (unencrypted.isPresent()) {
            throw new BackupException(
                    unencrypted.get()
                            + " is not encrypted, so anyone who can read the copy could read every Secret in the cluster. Nothing was copied",
                    "to copy it anyway, run "
                            + SuggestedCommand.repeatWith()
                                    .with("--allow-unencrypted")
                                    .inBackticks());
        }
    }

    /** Returns whether the destination now has every entry. */
    private static boolean copyLog(Terminal terminal, String cluster, BackupStore target, LogCopier copier)
            throws IOException {
        var copied = copier.copy();
        terminal.printResult(
                new BackupJsonOutput.LogCopied(
                        cluster,
                        target.url(),
                        copied.pieces(),
                        copied.bytes(),
                        copied.failures().size()),
                "the log of " + cluster + ": " + CountFormatter.format(copied.pieces(), "piece") + " ("
                        + ByteSizeFormatter.format(copied.bytes()) + ") copied to " + target.url());
        copied.failures().stream().limit(3).forEach(failure -> terminal.printNote("runbook: " + failure));
        if (!copied.failures().isEmpty()) {
            terminal.printNote("runbook: the copy of the log lacks "
                    + CountFormatter.format(copied.failures().size(), "piece")
                    + ". If `backups prune` has run meanwhile, copy again. Otherwise, take a new backup and copy that");
        }
        return copied.failures().isEmpty();
    }

    private static void copyBackup(Terminal terminal, Backup backup, BackupStore target, BackupCopier copier)
            throws IOException {
        var stem = backup.name().baseName();
        var copied = copier.copy(backup);
        terminal.printResult(
                new BackupJsonOutput.BackupCopied(stem, target.url(), copied.objects(), copied.bytes()),
                stem
                        + (copied.objects() == 0
                                ? " already exists in " + target.url()
                                : ": " + ByteSizeFormatter.format(copied.bytes()) + " copied to " + target.url()));
    }
}
