package dev.runbook.cli.apply;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.CliHostConnector;
import dev.runbook.cli.options.ConfirmOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.runs.RunSecrets;
import dev.runbook.engine.controller.store.DecryptedFileCleaner;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.runtime.planfile.SavedPlan;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "apply",
        description =
                "Checks every host, shows the plan, asks for confirmation, and applies the plan. Rolls back if a step"
                        + " fails.")
public final class ApplyCommand extends AbstractPlanningCommand {

    @Mixin
    ConfirmOptions confirmation = new ConfirmOptions();

    @Option(names = "--timings", description = "Show how long each step took.")
    boolean timings;

    public ApplyCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    ExitCode runWithReports(ReportCollector reporting) throws UsageException, IOException {
        reporting.terminal().limitUnattendedOutput(details.isDetailed(), details.wantsDiffs());
        var clock = environment.clock();
        var target = options.target;
        var store = new StateDirectory(environment).openRunStore();
        var run = new ApplyWorkflow(reporting, store, CliHostConnector::new, target.inventoryCheck());
        var settings = new ApplyWorkflow.ApplySettings(
                confirmation.assumeYes, timings, true, details.isDetailed(), completeness.strict);
        var identity = RunIdentityGenerator.createRunIdentity(store, clock);
        var decrypted = new DecryptedFileCleaner(store, clock);
        try (var directory = decrypted.getDirectoryForRun(identity.id(), environment::printWarningAtExit)) {
            var backups = createBackupCache(reporting.terminal(), directory);
            return reporting.runAndWriteReports(() -> {
                var saved = PlanFile.tryRead(environment, target.runbook());
                return saved.isPresent()
                        ? run.apply(
                                requireNoOverrides(saved.get()),
                                target.inventories(),
                                target.values,
                                connections,
                                settings)
                        : run.apply(target.buildRequest().with(backups), identity, connections, settings);
            });
        } finally {
            decrypted.removeUnusedRunFiles(identity.id(), reporting.terminal()::printNote);
        }
    }

    /** Rejects options that would alter a saved plan, which must be applied exactly as it was confirmed. */
    private SavedPlan requireNoOverrides(SavedPlan saved) throws UsageException {
        if (options.target.hasFilters()
                || !(options.target.values.isEmpty() || saved.lacksArguments() || RunSecrets.areSecretsUsedBy(saved))) {
            throw new UsageException(
                    "the inputs, hosts and steps of a saved plan cannot be changed; pass -e, --limit, --unreachable,"
                            + " --skip-tags and --tags to `runbook plan` instead");
        }
        return saved;
    }
}
