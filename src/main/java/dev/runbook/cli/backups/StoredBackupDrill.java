package dev.runbook.cli.backups;

import dev.runbook.cli.apply.ApplyWorkflow;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.options.ReportOptions;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.options.ShippedFileLocator;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.actions.BackupTarget;
import dev.runbook.etcd.operations.VerificationSummary;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs the drill runbook for a backup in a store, and holds the options that only a drill needs. */
final class StoredBackupDrill {

    @Mixin
    final InventoryOptions inventory;

    @Option(
            names = {"-e", "--extra-vars"},
            paramLabel = "NAME=VALUE",
            description = "Set an additional input of the drill runbook, such as members=1. Can be repeated.")
    List<String> values = new ArrayList<>();

    @Mixin
    ReportOptions reports = new ReportOptions();

    private final CommandEnvironment environment;

    StoredBackupDrill(CommandEnvironment environment) {
        this.environment = environment;
        inventory = new InventoryOptions(environment);
    }

    ExitCode run(BackupVerifyCommand command) throws IOException, UsageException {
        var clock = environment.clock();
        var reporting = new ReportCollector(command.access.createTerminal(), reports, clock, "drill", command.location);
        return reporting.runAndWriteReports(() -> runDrill(command, reporting, clock));
    }

    private ExitCode runDrill(BackupVerifyCommand command, ReportCollector reporting, Clock clock)
            throws IOException, UsageException {
        var terminal = reporting.terminal();
        var runbook = new ShippedFileLocator(environment).resolveRunbook("drill");
        try (var opened = BackupHandle.find(terminal, command.access, command.location);
                var directory = command.scratch.create(environment)) {
            var backup = opened.backup();
            var startTime = clock.instant();
            var file = directory.path().resolve(backup.name().baseName() + ".db");
            command.access.createFetcher(opened.store(), terminal).fetchToFile(backup, BackupTarget.SNAPSHOT, file);
            var inputs = new ArrayList<>(values);
            inputs.add("snapshot=" + file);
            var code = new ApplyWorkflow(reporting, new StateDirectory(environment).openRunStore())
                    .apply(
                            RunbookTargetOptions.buildRequest(
                                    environment,
                                    runbook,
                                    inventory.requireInventories(),
                                    inputs,
                                    Optional.empty(),
                                    List.of()),
                            command.access.connections,
                            new ApplyWorkflow.ApplySettings(true, false, false));
            if (code != ExitCode.DONE) {
                terminal.printNote(
                        "The backup was not marked as failed, because a problem on the host may have caused the drill"
                                + " to fail. To check only the backup, run `runbook backups verify "
                                + command.location + "`.");
                return code;
            }
            var elapsed = Duration.between(startTime, clock.instant()).truncatedTo(ChronoUnit.MILLIS);
            var verification = new VerificationSummary();
            reporting.events().forEach(verification::processEvent);
            var remark = switch (verification.trialResult()) {
                case PASSED -> "";
                case FOUND_ERRORS -> "; a trial API server could not read all objects";
                case NOT_TESTED -> "; only etcd was tested";
            };
            var recorded = command.recordResult(
                    terminal,
                    opened,
                    new BackupCheckResult(
                            BackupCheckResult.FORMAT,
                            backup.name().baseName(),
                            BackupCheckResult.CheckLevel.DRILLED,
                            clock.instant().truncatedTo(ChronoUnit.MILLIS),
                            true,
                            "the backup was restored into a temporary cluster and verified" + remark,
                            Optional.of(elapsed),
                            Optional.of(verification.trialResult())));
            terminal.println(backup.name().baseName() + ": downloaded, restored and verified in " + elapsed.toSeconds()
                    + " s" + remark);
            return recorded;
        }
    }
}
