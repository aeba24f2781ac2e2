package dev.runbook.cli.backups;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractBackupReadingCommand;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupCatalog;
import dev.runbook.etcd.backup.catalog.BackupCopier;
import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.backup.catalog.BackupJsonOutput;
import dev.runbook.etcd.backup.catalog.DownloadProgressReporter;
import dev.runbook.etcd.backup.catalog.HiddenBackups;
import dev.runbook.etcd.backup.store.BackupStore;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "copy",
        description =
                "Copies a backup to another store, including its signatures and verification results. Does not decrypt"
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

    @Option(names = "--all-missing", description = "Copy all complete backups that are missing from TO, newest first.")
    boolean all;

    BackupCopyCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws IOException, UsageException {
        try (var target = stores.openStore(to)) {
            if (all) {
                return copyAllBackups(terminal, target);
            }
            try (var opened = BackupHandle.find(terminal, stores, from)) {
                var copier =
                        new BackupCopier(opened.store(), target, new DownloadProgressReporter(terminal::printNote));
                copyBackup(terminal, opened.backup(), target, copier);
            }
            return ExitCode.DONE;
        }
    }

    /** Copies all complete backups, and continues with the rest if one backup cannot be copied. */
    private ExitCode copyAllBackups(Terminal terminal, BackupStore target) throws IOException, UsageException {
        var result = ExitCode.DONE;
        try (var source = stores.openStore(from)) {
            var copier = new BackupCopier(source, target, new DownloadProgressReporter(terminal::printNote));
            var hidden = new HiddenBackups(
                    source, stores.readAllowedSigners(), environment.clock().instant());
            var clusters =
                    BackupCatalog.read(source, hidden.signers(), hidden.now()).clusters();
            if (clusters.stream()
                    .allMatch(cluster -> cluster.findNewestCompleteBackup().isEmpty())) {
                hidden.mention(Optional.empty(), terminal::printNote);
                // A scheduled copy must not go on succeeding with a mistyped or unmounted source.
                throw new BackupException(
                        source.url() + " contains no complete backup, so nothing was copied",
                        "check the store URL, including its last directory, with `runbook backups list STORE`");
            }
            for (var cluster : clusters) {
                for (var backup : cluster.backups()) {
                    if (backup.findProblem().isPresent()) {
                        terminal.printNote("skipping " + backup.name().baseName() + ": "
                                + backup.findProblem().get());
                        continue;
                    }
                    try {
                        copyBackup(terminal, backup, target, copier);
                    } catch (BackupException e) {
                        terminal.printNote("runbook: " + e.getMessage() + "; " + e.hint());
                        result = ExitCode.BAD_INPUT;
                    }
                }
            }
        }
        return result;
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
