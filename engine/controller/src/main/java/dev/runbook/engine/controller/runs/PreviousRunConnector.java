package dev.runbook.engine.controller.runs;

import dev.runbook.engine.controller.caller.PlanListener;
import dev.runbook.engine.controller.caller.RecoveryListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.context.EngineContext;
import dev.runbook.engine.controller.hosts.InventoryHostConnector;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.transport.NodeSet;
import java.util.List;
import java.util.Optional;

/** Connects to the hosts of an earlier run, and releases the locks that the run holds there. */
public record PreviousRunConnector(EngineContext engine) {
    /** Returns connections that the caller must close, or empty after inventory errors were reported to the listener. */
    public Optional<NodeSet> connect(PreviousRun run, RunbookLoadRequest inventory, PlanListener listener)
            throws UsageException {
        if (RunIdentityGenerator.isSimulatedRunId(run.runId())) {
            throw new UsageException("run " + run.runId()
                    + " cannot be resumed or rolled back because it was simulated, and its simulated hosts no"
                    + " longer exist");
        }
        run.setInventory(run.completeInventories(inventory));
        var hosts = new InventoryHostConnector(run.completeInventories(inventory), engine.connector(), listener);
        if (!run.hasEnded() && run.state().plan().isPresent()) {
            return hosts.openToContinueRun(run.runId(), run.startEvent().hosts());
        }
        // A run that was refused may have no files on its hosts, so their absence is no reason to try sudo.
        return run.hasEnded() && run.state().plan().isEmpty()
                ? hosts.open(run.startEvent().hosts())
                : hosts.openForRun(run.runId(), run.startEvent().hosts());
    }

    /** Returns the hosts that are still locked, or empty after inventory errors were reported to the listener. */
    public Optional<List<String>> releaseLocks(PreviousRun run, RunbookLoadRequest inventory, RecoveryListener listener)
            throws UsageException {
        if (RunIdentityGenerator.isSimulatedRunId(run.runId())) {
            return Optional.of(List.of());
        }
        var opened = connect(run, inventory, listener);
        if (opened.isEmpty()) {
            return Optional.empty();
        }
        try (var fleet = opened.get()) {
            var failures = RunOwnershipTransfer.releaseLocks(fleet, run.createLockRequestForNextEpoch(engine.clock()));
            listener.onFailures(failures);
            return Optional.of(
                    failures.stream().map(RunOutcome.UnresolvedAction::host).toList());
        }
    }

    /** Releases the host locks that a takeover has acquired, if this process does not continue the run. */
    public void abandonTakeover(PreviousRun run, RunbookLoadRequest inventory, RecoveryListener listener)
            throws UsageException {
        if (run.getLockRequestUsedForTakeover().isPresent()) {
            var _ = releaseLocks(run, inventory, listener);
        }
    }
}
