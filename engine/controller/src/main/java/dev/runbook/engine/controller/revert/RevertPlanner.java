package dev.runbook.engine.controller.revert;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.controller.caller.RecoveryListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.context.EngineContext;
import dev.runbook.engine.controller.runs.AbandonedRunTracker;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.runs.PreviousRunConnector;
import dev.runbook.engine.controller.runs.RecoveryStrategy;
import dev.runbook.engine.controller.runs.RevertPlan;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.ConnectionSettingsResult;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.runtime.execute.RevertScheduler;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides how to revert a run that has passed its commit step. Clients have already seen the run's result, so the revert
 * consists of new runs with their own plans.
 */
public record RevertPlanner(
        EngineContext engine, PreviousRun earlier, RunbookLoadRequest given, RecoveryListener listener) {
    /** Returns the strategy for a run. Fails if the run has not passed its commit step, or if there is no earlier state to return to. */
    public static RecoveryStrategy requireRevertible(Catalog catalog, PreviousRun earlier) throws UsageException {
        var run = earlier.createCommandSuggester();
        if (!run.isRunCommitted()) {
            throw new UsageException(
                    earlier.hasEnded()
                            ? "run " + run.run() + " cannot be reverted: "
                                    + RevertScheduler.findObstacle(run.run(), earlier.state())
                                            .orElse("its hosts have no records of it")
                            : "run " + run.run()
                                    + " is not committed and has not succeeded, so there is nothing to revert. If it is unfinished, "
                                    + SuggestedCommand.of("rollback", run.run()).inBackticks()
                                    + " undoes its changes.");
        }
        return catalog.extensions(RecoveryStrategy.class).stream()
                .filter(strategy -> run.canRevert() && strategy.isResponsibleFor(earlier))
                .findFirst()
                .orElseThrow(() -> new UsageException(
                        "run " + run.run() + " cannot be reverted: " + earlier.explainWhyNotRevertible(catalog)));
    }

    public Optional<RevertPlan> plan() throws UsageException, IOException {
        var strategy = requireRevertible(engine.catalog(), earlier);
        var inventory = given.withValues(List.of());
        if (!earlier.hasEnded()) {
            // Release the host locks of a killed runbook process, because they would block the revert. The revert
            // reports any hosts that remain locked.
            var _ = new PreviousRunConnector(engine).releaseLocks(earlier, inventory, listener);
        }
        var method = strategy.planRevert(engine, earlier, given, listener);
        for (var abandoned : new AbandonedRunTracker(engine.store()).listRunsOverwrittenBy(earlier.runId())) {
            if (strategy.isResponsibleFor(abandoned) && !abandoned.isCommitted()) {
                listener.onNotice(
                        "warning: this revert returns to the state that the abandoned run " + abandoned.runId()
                                + " left behind. It does not use the data that the abandoned run has retained, which"
                                + " may contain the last writes of clients.\n"
                                + strategy.describeManualRevert(abandoned, given));
            }
        }
        var laterRuns = listLaterRevertibleRuns();
        return method.map(chosen -> new RevertPlan(chosen, laterRuns));
    }

    /** Returns the later runs on this machine that can also be reverted, newest first. */
    private List<String> listLaterRevertibleRuns() throws UsageException, IOException {
        var began = earlier.startEvent();
        var later = new ArrayList<String>();
        for (var run : engine.store().listRuns()) {
            var events = engine.store().readEventsBeforeCorruption(run);
            if (!events.isEmpty()
                    && events.getFirst() instanceof RunEvent.RunBegan other
                    && other.at().isAfter(began.at())
                    && RunIdentityGenerator.isSimulatedRunId(run)
                            == RunIdentityGenerator.isSimulatedRunId(earlier.runId())) {
                var candidate = PreviousRun.of(run, events);
                if (candidate.createCommandSuggester().canRevert() && sharesMachine(candidate)) {
                    later.add(run);
                }
            }
        }
        return later;
    }

    /** Compares addresses, because one cluster can have several inventories, and two can have the same host names. */
    private boolean sharesMachine(PreviousRun other) {
        if (other.inventoryPaths().equals(earlier.inventoryPaths())) {
            return true;
        }
        var ours = listMachines(earlier, given);
        var theirs = listMachines(other, given.withInventories(List.of()));
        if (ours.isEmpty() || theirs.isEmpty()) {
            // Without addresses, for example because an inventory is gone, a needless warning is the smaller harm.
            return !Collections.disjoint(
                    earlier.startEvent().hosts(), other.startEvent().hosts());
        }
        return !Collections.disjoint(ours, theirs);
    }

    private record Machine(String address, int port) {}

    private static Set<Machine> listMachines(PreviousRun run, RunbookLoadRequest request) {
        var inventory = RunbookLoader.loadInventory(run.completeInventories(request.withValues(List.of())))
                .inventory();
        var machines = new HashSet<Machine>();
        for (var name : run.startEvent().hosts()) {
            var settings = inventory.findHost(name).map(InventoryHost::connectionSettings);
            if (settings.orElse(null) instanceof ConnectionSettingsResult.ValidSettings valid
                    && valid.connection() instanceof HostConnectionConfig.SshConnection ssh) {
                machines.add(new Machine(ssh.address(), ssh.port()));
            }
        }
        return machines;
    }
}
