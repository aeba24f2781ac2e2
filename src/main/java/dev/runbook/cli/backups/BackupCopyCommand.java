package dev.runbook.cli.backups;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractBackupReadingCommand;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.LossReport;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.backup.catalog.BackupJsonOutput;
import dev.runbook.etcd.backup.catalog.BackupPart;
import dev.runbook.etcd.backup.catalog.DownloadProgressReporter;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.history.store.HiddenBackups;
import dev.runbook.etcd.history.store.StoreContents;
import dev.runbook.etcd.history.store.StoreCopier;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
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
                try (var source = openSource(from)) {
                    var contents = StoreContents.ofAll(source);
                    if (contents.backups().stream().noneMatch(Backup::hasCompleteSnapshot)) {
                        new HiddenBackups(source).mention(Optional.empty(), terminal::printNote);
                        // A scheduled copy must not go on succeeding with a mistyped or unmounted source.
                        throw new BackupException(
                                source.store().url() + " contains no complete backup, so nothing was copied",
                                "check the store URL, including its last directory, with `runbook backups list STORE`");
                    }
                    return copy(terminal, source.store(), target, contents);
                }
            }
            try (var opened = BackupHandle.find(terminal, stores, from)) {
                return copy(terminal, opened.store(), target, StoreContents.of(opened.source(), opened.backup()));
            }
        }
    }

    /** Copies the backups and then the logs. Only a fault of a store, or of the one named backup, ends the copy early. */
    private ExitCode copy(Terminal terminal, BackupStore source, BackupStore target, StoreContents contents)
            throws IOException {
        var copier = new StoreCopier(source, target, new DownloadProgressReporter(terminal::printNote));
        // Copying a deleted backup back into its own store exposes no data to new readers.
        if (!unencrypted && !source.url().equals(target.url())) {
            requireEncryption(copier.findUnencrypted(contents));
        }
        var result = ExitCode.DONE;
        var lacking = new HashSet<BackupName>();
        for (var backup : contents.backups()) {
            lacking.add(backup.name());
            var missing = contents.listBeforeLoss(backup).stream()
                    .filter(earlier -> lacking.contains(earlier.name()))
                    .findFirst();
            if (missing.isPresent()) {
                terminal.printNote(describeHiddenLoss(source, backup, missing.get()));
                result = ExitCode.BAD_INPUT;
                continue;
            }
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
                lacking.remove(backup.name());
            } catch (BackupException | BackupStoreException e) {
                if ((!all && backup.equals(contents.backups().getLast()))
                        || (e instanceof BackupStoreException refusal
                                && refusal.kind() != BackupStoreException.FailureKind.UNREADABLE)) {
                    throw e;
                }
                terminal.printNote("runbook: " + BackupException.appendHint(e).getMessage());
                result = ExitCode.BAD_INPUT;
            }
        }
        for (var log : contents.logs().entrySet()) {
            var cluster = log.getKey().points().cluster().name();
            if (!log.getValue().isEmpty()
                    && !report(terminal, cluster, target, copier.copy(log.getKey(), log.getValue()))) {
                result = ExitCode.BAD_INPUT;
            }
        }
        return result;
    }

    private static String describeHiddenLoss(BackupStore source, Backup backup, Backup earlier) {
        return "runbook: " + backup.name().baseName() + " was not copied, because it lacks writes of "
                + earlier.name().baseName()
                + ", and would become `latest` without that backup. To accept that loss, run "
                + LossReport.suggestAcceptance(backup.formatLocationIn(source.urlWithOptions()))
                + ", and copy again";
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
    private static boolean report(Terminal terminal, String cluster, BackupStore target, StoreCopier.Result copied) {
        terminal.printResult(
                new BackupJsonOutput.LogCopied(
                        cluster,
                        target.url(),
                        copied.objects(),
                        copied.bytes(),
                        copied.failures().size()),
                "the log of " + cluster + ": " + CountFormatter.format(copied.objects(), "piece") + " ("
                        + ByteSizeFormatter.format(copied.bytes()) + ") copied to " + target.url());
        copied.failures().stream().limit(3).forEach(failure -> terminal.printNote("runbook: " + failure));
        if (!copied.failures().isEmpty()) {
            terminal.printNote(
                    "runbook: the copy of the log lacks "
                            + CountFormatter.format(copied.failures().size(), "piece")
                            + ". If `backups prune` has run meanwhile, copy again. Otherwise, take a backup with the runbook `backup-offsite`, and copy that backup");
        }
        return copied.failures().isEmpty();
    }

    private static void copyBackup(Terminal terminal, Backup backup, BackupStore target, StoreCopier copier)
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
