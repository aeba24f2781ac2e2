package dev.runbook.cli.apply;

import dev.runbook.cli.doctor.RefusedRunDiagnosis;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.options.BackupKeyOptions;
import dev.runbook.cli.options.NodeConnectionOptions;
import dev.runbook.cli.options.PlanVerbosityOptions;
import dev.runbook.cli.options.RunbookOptions;
import dev.runbook.cli.options.SkipUnreachableOptions;
import dev.runbook.cli.options.SnapshotDownloadOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.formats.io.TemporaryDirectory;
import dev.runbook.etcd.backup.catalog.BackupDownloadCache;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** The options of {@code plan} and {@code apply}, and the work that surrounds the planning in both commands. */
abstract sealed class AbstractPlanningCommand implements Callable<Integer> permits ApplyCommand, PlanCommand {
    @Mixin
    final RunbookOptions options;

    @Mixin
    final NodeConnectionOptions nodes;

    @Mixin
    SkipUnreachableOptions completeness = new SkipUnreachableOptions();

    @Mixin
    BackupKeyOptions keys = new BackupKeyOptions();

    @Mixin
    SnapshotDownloadOptions downloads = new SnapshotDownloadOptions();

    @Mixin
    PlanVerbosityOptions details = new PlanVerbosityOptions();

    final CommandEnvironment environment;

    AbstractPlanningCommand(CommandEnvironment environment) {
        this.environment = environment;
        options = new RunbookOptions(environment);
        nodes = new NodeConnectionOptions(environment);
    }

    /** Returns the cache that downloads and decrypts the backups which the inputs name. */
    BackupDownloadCache createBackupCache(Terminal terminal, TemporaryDirectory directory) {
        return new BackupDownloadCache(
                terminal::printNote,
                new BackupStoreConnector(keys, nodes.connectionOptions()),
                directory,
                downloads.isDownloadEnabled());
    }

    /** Returns the exit status. If the checks have refused the run, first prints what is wrong with the cluster. */
    int finish(ReportCollector reporting, ExitCode code) {
        if (code == ExitCode.PREFLIGHT) {
            RefusedRunDiagnosis.printIfClusterIsUnhealthy(
                    reporting.terminal(), reporting.problems(), options, nodes.connectionOptions());
        }
        return code.number();
    }
}
