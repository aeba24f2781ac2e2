package dev.runbook.engine.controller.takeover;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.controller.caller.PlanListener;
import dev.runbook.engine.controller.caller.RecoveryListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.context.EngineContext;
import dev.runbook.engine.controller.hosts.InventoryHostConnector;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.runtime.journal.HostPlanFile.StoredPlan;
import dev.runbook.engine.runtime.journal.UnsupportedJournalException;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Finds the journal of an earlier run on this machine, or its plan on its hosts. Changes nothing. */
record RunFinder(EngineContext engine, RecoveryRequest request, RecoveryListener listener) {
    /** Fails unless the run has a journal on this machine. */
    void requireLocalJournal() throws UsageException {
        var run = request.run();
        if (!Files.exists(engine.store().journalPath(run))) {
            var command = request.purpose().name().toLowerCase(Locale.ROOT);
            throw new UsageException("run " + run + " not found on this machine; use "
                    + SuggestedCommand.of("runs").inBackticks()
                    + " to list local runs. If another machine started the run, use "
                    + SuggestedCommand.of(command, run, "--from-node", "HOST")
                            .withInventory()
                            .inBackticks() + " with any host of the run");
        }
    }

    StoredPlan loadStoredPlan(String host, String run) throws UsageException, TakeoverAbortedException {
        try (var fleet = openHostConnections(request.inventory(), List.of(host), listener);
                var _ = listener.onWaitingForHosts(fleet)) {
            var found = RunOwnershipTransfer.readStoredPlan(fleet.node(host), run);
            if (found.isEmpty()) {
                fleet.node(host).requireAccessToRuns(run);
                throw new UsageException(host + " has no plan for run " + run + "; use "
                        + SuggestedCommand.of("runs", "--from-node", host)
                                .withInventory()
                                .inBackticks()
                        + " to list the runs on that host. A run that stopped before storing its plan made no"
                        + " changes. To release its locks, use "
                        + SuggestedCommand.of("unlock").withInventory().inBackticks());
            }
            return found.get();
        } catch (NodeUnreachableException e) {
            listener.onProblems(List.of(Problem.onHost(
                    host,
                    "unreachable",
                    e.formatMessageWithoutHost(host),
                    e.advice() + ", or specify another host of the run")));
            throw new TakeoverAbortedException(new TakeoverResult.RefusedTakeover());
        } catch (UnsupportedJournalException e) {
            throw new UsageException(RunStore.createUnsupportedJournalProblem(run, e));
        } catch (IOException e) {
            throw new UsageException("cannot use the journal of run " + run + " on " + host + ": " + e.getMessage()
                    + "; specify another host of the run");
        }
    }

    /** Reads a plan from its hosts. The stages of a plan that the journal has adopted cannot change. */
    Optional<StoredPlan> collectStoredPlan(NodeSet fleet, String sha256, boolean isAdopted) throws UsageException {
        try (var _ = listener.onWaitingForHosts(fleet)) {
            return isAdopted
                    ? RunOwnershipTransfer.collectStoredPlan(fleet, request.run(), sha256)
                    : RunOwnershipTransfer.collectSharedStages(fleet, request.run(), sha256);
        } catch (UnsupportedJournalException e) {
            throw new UsageException(RunStore.createUnsupportedJournalProblem(request.run(), e));
        } catch (IOException e) {
            throw new UsageException("cannot use the plan of run " + request.run() + " that its hosts store: "
                    + e.getMessage() + "; continue the run on the machine that started it");
        }
    }

    /** A host's journal has no end record, but a host adds only finished runs to a series (see {@code RunRetention}). */
    boolean isFinishedOrdinaryRun(Node node, StoredPlan planned) throws UsageException {
        try {
            return !PreviousRun.of(planned).hasRecoveryStrategy(engine.catalog())
                    && node.readRunFile(request.run(), "series").isPresent();
        } catch (NodeUnreachableException e) {
            throw new UsageException(e.formatMessageWithHost(node.name()));
        }
    }

    NodeSet openHostConnections(RunbookLoadRequest inventory, List<String> names, PlanListener messages)
            throws UsageException, IOException, TakeoverAbortedException {
        return new InventoryHostConnector(inventory, engine.connector(), messages)
                .openForRun(request.run(), names)
                .orElseThrow(() -> new TakeoverAbortedException(new TakeoverResult.CancelledTakeover()));
    }
}
