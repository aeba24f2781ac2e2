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
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.formats.io.TemporaryDirectory;
import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.actions.BackupTarget;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupLocation;
import dev.runbook.etcd.history.store.BackupDownloadCache;
import dev.runbook.etcd.operations.VerificationSummary;
import java.io.IOException;
import java.nio.file.Path;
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

    ExitCode run(BackupVerifyCommand command, Terminal terminal) throws IOException, UsageException {
        var clock = environment.clock();
        var reporting = new ReportCollector(terminal, reports, clock, "drill", command.location);
        return reporting.runAndWriteReports(() -> runDrill(command, reporting, clock));
    }

    /** Replays the shipped log onto a backup. The logs on the hosts would hide a fault in the store. */
    private ExitCode replay(
            BackupVerifyCommand command,
            ReportCollector reporting,
            Backup backup,
            String until,
            TemporaryDirectory directory,
            Path file)
            throws IOException, UsageException {
        var backups = new BackupDownloadCache(
                reporting.terminal()::printNote, command.stores, directory, /* downloads= */ true);
        backups.useOnlyShippedLog();
        var inputs = new ArrayList<>(values);
        inputs.removeIf(value -> !value.startsWith("work_dir=") && !value.startsWith("allow="));
        var store = BackupLocation.parse(command.location).store();
        var location = backup.formatLocationIn(
                store.contains("://")
                        ? store
                        : environment.resolve(Path.of(store)).toAbsolutePath().toString());
        inputs.addAll(List.of("snapshot=" + location, "until=" + until, "to=" + file));
        var runs = new StateDirectory(environment).openRunStore();
        return new ApplyWorkflow(ReportCollector.none(reporting.terminal(), environment.clock()), runs)
                .applyPrerequisite(
                        RunbookTargetOptions.buildRequest(
                                        environment,
                                        new ShippedFileLocator(environment).resolveRunbook("replay"),
                                        inventory.requireInventories(),
                                        inputs)
                                .with(backups),
                        RunIdentityGenerator.createRunIdentity(runs, environment.clock()),
                        command.connections,
                        new ApplyWorkflow.ApplySettings(true, false, false));
    }

    /** Otherwise, the verdict would stay "protected" until the drill is overdue. */
    private void recordFailure(
            BackupVerifyCommand command, Terminal terminal, BackupHandle opened, ExitCode code, String result)
            throws IOException {
        if (code != ExitCode.INTERRUPTED) {
            var now = environment.clock().instant().truncatedTo(ChronoUnit.MILLIS);
            var _ = command.recordResult(
                    terminal,
                    opened,
                    BackupCheckResult.ofFailedDrill(opened.backup().name(), now, result));
        }
    }

    private ExitCode runDrill(BackupVerifyCommand command, ReportCollector reporting, Clock clock)
            throws IOException, UsageException {
        var terminal = reporting.terminal();
        var runbook = new ShippedFileLocator(environment).resolveRunbook("drill");
        try (var opened = BackupHandle.find(terminal, command.stores, command.location);
                var directory = command.scratch.create(environment)) {
            var backup = opened.backup();
            var startTime = clock.instant();
            var file = directory.path().resolve(backup.name().baseName() + ".db");
            var source = opened.source();
            var until = source.readLogOf(backup).points().findDrillTarget(backup);
            if (until.isEmpty()) {
                command.stores
                        .createFetcher(opened.store(), terminal::printNote)
                        .fetchToFile(backup, BackupTarget.SNAPSHOT, file);
            } else {
                var replayed = replay(command, reporting, backup, until.get(), directory, file);
                if (replayed != ExitCode.DONE) {
                    recordFailure(command, terminal, opened, replayed, "the shipped log could not be replayed");
                    return replayed;
                }
            }
            var inputs = new ArrayList<>(values);
            inputs.add("snapshot=" + file);
            var code = new ApplyWorkflow(reporting, new StateDirectory(environment).openRunStore())
                    .apply(
                            RunbookTargetOptions.buildRequest(
                                    environment, runbook, inventory.requireInventories(), inputs),
                            command.connections,
                            new ApplyWorkflow.ApplySettings(true, false, false));
            // Unreadable objects were in the cluster too, and the backup may still be the best one to restore.
            if (code != ExitCode.DONE && code != ExitCode.CHANGES) {
                terminal.printNote(
                        "The backup was not marked as failed, because a problem on the host may have caused the drill"
                                + " to fail. To check only the backup, run `runbook backups verify "
                                + command.location + "`.");
                recordFailure(command, terminal, opened, code, "no temporary cluster was verified");
                return code;
            }
            var elapsed = Duration.between(startTime, clock.instant()).truncatedTo(ChronoUnit.MILLIS);
            var verification = new VerificationSummary();
            reporting.events().forEach(verification::processEvent);
            var remark = (until.isPresent() ? "; the shipped log was replayed" : "")
                    + switch (verification.trialResult()) {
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
            return recorded == ExitCode.DONE ? code : recorded;
        }
    }
}
