package dev.runbook.cli.backups;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractBackupReadingCommand;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.catalog.BackupVerifier;
import dev.runbook.etcd.backup.store.BackupStoreException;
import java.io.IOException;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "verify",
        description =
                "Downloads a backup, verifies the host files and every page and hash of the snapshot, and records the"
                        + " result in the store. Exits with status 2 if the backup is damaged. The options --host-files"
                        + " and --drill select other checks.")
final class BackupVerifyCommand extends AbstractBackupReadingCommand {
    @Parameters(paramLabel = "BACKUP", arity = "0..1", description = BackupHandle.DESCRIPTION)
    String location = "";

    @Option(
            names = "--no-record",
            description =
                    "Do not record the verification result in the store, for example when using read-only credentials.")
    boolean noRecord;

    @Option(
            names = "--host-files",
            description =
                    "Check only whether the host files are sufficient to rebuild the control plane. Reports missing"
                            + " files and expiring certificates, and exits with status 2 if anything is missing. Records"
                            + " nothing.")
    boolean checksHostFiles;

    @Option(
            names = "--drill",
            description =
                    "Restore the backup into a temporary cluster on one host, verify and remove that"
                            + " cluster, and record the duration. Replays the shipped log first, if there is one. Requires -i. Does not change the live cluster.")
    boolean runsDrill;

    @Mixin(name = "drill")
    final StoredBackupDrill drill = new StoredBackupDrill(environment);

    @Spec
    CommandSpec spec = CommandSpec.create();

    @Mixin
    TemporaryDirectoryOptions scratch = new TemporaryDirectoryOptions();

    BackupVerifyCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws IOException, UsageException {
        if (runsDrill && checksHostFiles) {
            throw new UsageException("--drill and --host-files cannot be combined; run one check after the other");
        }
        if (runsDrill) {
            return drill.run(this, terminal);
        }
        for (var option : Objects.requireNonNull(spec.mixins().get("drill")).options()) {
            // The inventory may name the store.
            if (spec.commandLine().getParseResult().hasMatchedOption(option)
                    && !(option.longestName().equals("--inventory")
                            && keys.declared().findStore().isPresent())) {
                throw new UsageException(option.longestName() + " requires --drill");
            }
        }
        return checksHostFiles ? new HostFileCheck(terminal, stores).run(location) : verifyIntegrity(terminal);
    }

    private ExitCode verifyIntegrity(Terminal terminal) throws IOException, UsageException {
        try (var opened = BackupHandle.find(terminal, stores, location);
                var directory = scratch.create(environment)) {
            var fetcher = stores.createFetcher(opened.store(), terminal::printNote);
            BackupCheckResult check =
                    new BackupVerifier(fetcher, environment.clock()).verify(opened.backup(), directory.path());
            terminal.printResult(
                    BackupFormatter.toJsonLine(check),
                    check.backup() + (check.passed() ? ": verified: " : ": DAMAGED: ") + check.result());
            var recorded = recordResult(terminal, opened, check);
            return check.passed() ? recorded : ExitCode.BAD_INPUT;
        }
    }

    /** Records a result in the store, and returns the exit status for a backup that has passed its check. */
    ExitCode recordResult(Terminal terminal, BackupHandle opened, BackupCheckResult check) throws IOException {
        // The result for earlier versions says nothing about the current objects of the same name.
        if (noRecord || opened.backup().isHidden()) {
            return ExitCode.DONE;
        }
        try {
            BackupVerifier.saveCheckResult(opened.store(), opened.backup(), check);
            return ExitCode.DONE;
        } catch (BackupStoreException e) {
            terminal.printNote(
                    "runbook: cannot record the result: " + e.getMessage() + "; pass --no-record, or " + e.hint());
            return ExitCode.PREFLIGHT;
        }
    }
}
