package dev.runbook.cli.runs;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractConnectingCommand;
import dev.runbook.cli.options.ConfirmOptions;
import dev.runbook.cli.options.InventoryOverrideOptions;
import dev.runbook.cli.options.OptionValues;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.cleanup.CleanupPlan;
import dev.runbook.engine.controller.store.DecryptedFileCleaner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code runbook runs clean} command, which removes the retained artifacts of finished runs. */
@Command(
        name = "clean",
        description = {
            "Removes the retained artifacts of finished runs: old data directories, old manifests, uploaded files and"
                    + " snapshots.",
            "Lists the artifacts and their sizes, and asks for confirmation. The journals on this machine are not"
                    + " removed.",
            "A run that holds the only copy of replaced data, such as a restore, is cleaned up only if its ID is given."
                    + " The run can then no longer be reverted.",
            "The same holds for the old values that `runbook history` has kept. Their ID starts with history-."
        })
final class CleanRunsCommand extends AbstractConnectingCommand {
    @Parameters(
            paramLabel = "RUN",
            arity = "0..*",
            description =
                    "The IDs of the runs to clean up. Default: all finished runs selected by --older-than and --keep.")
    List<String> runs = new ArrayList<>();

    @Option(
            names = "--older-than",
            paramLabel = "DURATION",
            description = "Select only the runs that finished at least this long ago, such as 30d.")
    @Nullable
    String olderThan;

    @Option(
            names = "--keep",
            paramLabel = "N",
            description = "Skip the newest N finished runs, and the newest N that left a change or a backup.")
    @Nullable
    Integer keep;

    @Mixin
    InventoryOverrideOptions inventory = new InventoryOverrideOptions();

    @Mixin
    ConfirmOptions confirmation = new ConfirmOptions();

    CleanRunsCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws Exception {
        var store = new StateDirectory(environment).openRunStore();
        var clock = environment.clock();
        var age = parseMinimumAge();
        int skipped = keep == null ? 0 : keep;
        if (skipped < 0) {
            throw new UsageException("--keep " + skipped + " is invalid; the value must not be negative");
        }
        var named = new ArrayList<String>();
        var keptValues = new KeptValueCleanup(terminal);
        if (runs.isEmpty()) {
            keptValues.printDirectories();
        }
        for (var run : runs) {
            var kept = keptValues.findDirectory(run);
            if (kept.isPresent()) {
                if (!keptValues.remove(kept.get(), confirmation.assumeYes)) {
                    return ExitCode.BAD_INPUT;
                }
            } else if (new DecryptedFileCleaner(store, clock).removeSavedPlanFiles(run)) {
                terminal.println("Removed the decrypted files for the saved plan of run " + run
                        + ". Create a new plan before applying.");
            } else {
                named.add(run);
            }
        }
        if (named.isEmpty() && !runs.isEmpty()) {
            return ExitCode.DONE;
        }
        var hosts = createHostConnector(inventory.inventories());
        return new CleanupWorkflow(new Engine(store, hosts.connector(), clock), terminal, confirmation.assumeYes)
                .clean(new CleanupPlan.Selection(named, age, skipped), hosts.request());
    }

    private Optional<Duration> parseMinimumAge() throws UsageException {
        if (runs.isEmpty() && olderThan == null && keep == null) {
            throw new UsageException("no runs selected; specify run IDs, --older-than or --keep. Use "
                    + SuggestedCommand.of("runs").inBackticks() + " to list the runs");
        }
        if (olderThan == null) {
            return Optional.empty();
        }
        return Optional.of(OptionValues.parseDuration("--older-than", olderThan, "30d or 12h"));
    }
}
