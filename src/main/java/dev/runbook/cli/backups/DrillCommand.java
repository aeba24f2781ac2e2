package dev.runbook.cli.backups;

import dev.runbook.backup.BackupCheck;
import dev.runbook.backup.catalogue.BackupVerification;
import dev.runbook.cli.apply.ApplyRun;
import dev.runbook.cli.apply.RunStore;
import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.options.ReportOptions;
import dev.runbook.cli.options.ShippedFiles;
import dev.runbook.cli.options.TargetOptions;
import dev.runbook.cli.snapshot.FetchProgress;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.model.BackupTarget;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code runbook drill}. */
@Command(
        name = "drill",
        mixinStandardHelpOptions = true,
        description = "Rehearses a restore: fetches a backup, restores it into a throw-away cluster on one host of the"
                + " inventory's group etcd, proves and removes it, and notes in the store how long that took. Changes"
                + " nothing of the live cluster. With other steps or inputs: `runbook apply drill`.")
public final class DrillCommand implements Callable<Integer> {
    @Parameters(paramLabel = OpenedBackup.LABEL, description = OpenedBackup.DESCRIPTION)
    String location = "";

    @Mixin
    InventoryOptions inventory = new InventoryOptions();

    @Option(
            names = {"-e", "--extra-vars"},
            paramLabel = "NAME=VALUE",
            description = "More inputs of the drill runbook, such as members=1; may be given several times.")
    List<String> values = new ArrayList<>();

    @Mixin
    ScratchOptions scratch = new ScratchOptions();

    @Mixin
    AccessOptions access = new AccessOptions();

    @Mixin
    ReportOptions reports = new ReportOptions();

    @Override
    public Integer call() throws IOException, UsageError {
        var clock = Clock.systemUTC();
        var reporting = new ReportCollector(access.terminal(), reports, clock, "drill", location);
        return reporting.run(() -> drill(reporting, clock)).number();
    }

    private ExitCode drill(ReportCollector reporting, Clock clock) throws IOException, UsageError {
        var terminal = reporting.terminal();
        var runbook = ShippedFiles.runbook("drill");
        try (var opened = OpenedBackup.find(terminal, access, location);
                var folder = scratch.create()) {
            var backup = opened.backup();
            var begun = clock.instant();
            var file = folder.path().resolve(backup.name().stem() + ".db");
            access.stores()
                    .fetch(opened.store(), new FetchProgress(terminal))
                    .toFile(backup, BackupTarget.SNAPSHOT, file);
            var inputs = new ArrayList<>(values);
            inputs.add("snapshot=" + file);
            var code = new ApplyRun(reporting, clock, RunStore.ofEnvironment())
                    .apply(
                            TargetOptions.request(runbook, inventory.required(), inputs, Optional.empty(), List.of()),
                            access.connections(),
                            new ApplyRun.Settings(true, false, false));
            if (code != ExitCode.DONE) {
                terminal.note("The store does not count this against the backup, because the host may be the reason:"
                        + " `runbook backups verify " + location + "` checks the backup alone.");
                return code;
            }
            var took = Duration.between(begun, clock.instant()).truncatedTo(ChronoUnit.MILLIS);
            BackupVerification.record(
                    opened.store(),
                    backup,
                    new BackupCheck(
                            BackupCheck.FORMAT,
                            backup.name().stem(),
                            BackupCheck.Kind.DRILLED,
                            clock.instant().truncatedTo(ChronoUnit.MILLIS),
                            true,
                            "restored into a throw-away cluster, which was as predicted",
                            Optional.of(took)));
            terminal.line(backup.name().stem() + ": fetched, restored and proven in " + took.toSeconds() + " s");
            return ExitCode.DONE;
        }
    }
}
