package dev.runbook.cli.apply;

import dev.runbook.cli.doctor.RefusedRunDiagnosis;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractBackupReadingCommand;
import dev.runbook.cli.options.FactsFileOptions;
import dev.runbook.cli.options.PlanVerbosityOptions;
import dev.runbook.cli.options.RunbookOptions;
import dev.runbook.cli.options.SkipUnreachableOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.io.TemporaryDirectory;
import dev.runbook.etcd.history.store.BackupDownloadCache;
import java.io.IOException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of {@code plan} and {@code apply}, and the work that surrounds the planning in both commands. */
abstract sealed class AbstractPlanningCommand extends AbstractBackupReadingCommand permits ApplyCommand, PlanCommand {
    @Mixin
    final RunbookOptions options = new RunbookOptions(environment);

    @Spec
    CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--simulate",
            description = "Use simulated hosts instead of the inventory hosts. Does not connect to any host.")
    boolean simulate;

    @Mixin
    FactsFileOptions factsOptions = new FactsFileOptions();

    @Mixin
    SkipUnreachableOptions completeness = new SkipUnreachableOptions();

    @Option(
            names = "--no-download",
            description =
                    "Do not transfer snapshots through this machine, for use on slow connections. Hosts download the"
                            + " backup directly from S3, and the snapshot that is taken before a restore remains on its"
                            + " host. Planning reads only the backup manifest and therefore performs fewer checks.")
    boolean noDownload;

    @Mixin
    PlanVerbosityOptions details = new PlanVerbosityOptions();

    AbstractPlanningCommand(CommandEnvironment environment) {
        super(environment);
    }

    /** Runs the planning and whatever follows it, and writes the reports. */
    abstract ExitCode runWithReports(ReportCollector reporting) throws UsageException, IOException;

    @Override
    protected final ExitCode execute(Terminal terminal) throws UsageException, IOException {
        if (factsOptions.factsFile().isPresent() && !simulate) {
            throw new ParameterException(
                    spec.commandLine(), "--facts applies only to simulated nodes and requires --simulate");
        }
        connections.simulate(simulate).facts(factsOptions.factsFile());
        var reporting = ReportCollector.of(terminal, options, spec.name());
        var code = runWithReports(reporting);
        if (code == ExitCode.PREFLIGHT) {
            RefusedRunDiagnosis.printIfClusterIsUnhealthy(terminal, reporting.problems(), options, connections);
        }
        return code;
    }

    /** Returns the cache that downloads and decrypts the backups which the inputs name. */
    BackupDownloadCache createBackupCache(Terminal terminal, TemporaryDirectory directory) {
        return new BackupDownloadCache(terminal::printNote, stores, directory, !noDownload);
    }
}
