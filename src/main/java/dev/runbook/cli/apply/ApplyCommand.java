package dev.runbook.cli.apply;

import dev.runbook.cli.inventory.StoreAccess;
import dev.runbook.cli.options.CompletenessOptions;
import dev.runbook.cli.options.ConfirmOptions;
import dev.runbook.cli.options.DetailOptions;
import dev.runbook.cli.options.DownloadOptions;
import dev.runbook.cli.options.NodeOptions;
import dev.runbook.cli.options.RunbookOptions;
import dev.runbook.cli.options.StoreOptions;
import dev.runbook.cli.snapshot.FetchedBackups;
import dev.runbook.cli.terminal.ReportCollector;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.saved.SavedPlan;
import java.time.Clock;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code runbook apply}. */
@Command(
        name = "apply",
        mixinStandardHelpOptions = true,
        description =
                "Checks every host, shows the plan, asks for confirmation, and applies it; rolls back if a step fails.")
public final class ApplyCommand implements Callable<Integer> {
    @Mixin
    RunbookOptions options = new RunbookOptions();

    @Mixin
    NodeOptions nodes = new NodeOptions();

    @Mixin
    CompletenessOptions completeness = new CompletenessOptions();

    @Mixin
    StoreOptions keys = new StoreOptions();

    @Mixin
    DownloadOptions downloads = new DownloadOptions();

    @Mixin
    DetailOptions details = new DetailOptions();

    @Mixin
    ConfirmOptions confirmation = new ConfirmOptions();

    @Option(names = "--timings", description = "Show how long each step took.")
    boolean timings;

    @Override
    public Integer call() throws Exception {
        var clock = Clock.systemUTC();
        var target = options.target();
        var reporting = ReportCollector.of(options, clock, "apply");
        var store = RunStore.ofEnvironment();
        var run = new ApplyRun(reporting, clock, store);
        var settings = new ApplyRun.Settings(confirmation.yes(), timings, true, details.shown(), completeness.strict());
        var connections = nodes.connections();
        var identity = NewRun.fresh(store, clock);
        var decrypted = new DecryptedFiles(store, clock);
        try (var directory = decrypted.forRun(identity.id())) {
            var backups = new FetchedBackups(
                    reporting.terminal(), new StoreAccess(keys, connections), directory, downloads.wanted());
            return reporting
                    .run(() -> {
                        var saved = PlanFile.find(target.runbook());
                        return saved.isPresent()
                                ? run.apply(unchanged(saved.get()), target.inventories(), connections, settings)
                                : run.apply(target.request().with(backups), identity, connections, settings);
                    })
                    .number();
        } finally {
            decrypted.release(identity.id(), reporting.terminal()::note);
        }
    }

    /** A saved plan is applied as it was confirmed. */
    private SavedPlan unchanged(SavedPlan saved) throws UsageError {
        if (options.target().narrows()) {
            throw new UsageError(
                    "a saved plan has its inputs, hosts and steps already; try -e, --limit, --unreachable and --tags"
                            + " with `runbook plan`");
        }
        return saved;
    }
}
