package dev.runbook.engine.controller.takeover;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.caller.RecoveryListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.context.EngineContext;
import dev.runbook.engine.controller.hosts.LockOwnerName;
import dev.runbook.engine.controller.runs.ActiveRunProblem;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.runs.PreviousRunConnector;
import dev.runbook.engine.controller.store.RunLock;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.language.inventory.HostListParser;
import dev.runbook.engine.runtime.execute.RunDecision;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.runtime.journal.HostPlanFile.StoredPlan;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Takes over an earlier run, using its local journal or the journals stored on its hosts. */
public final class RunTakeover {
    /**
     * How long to wait for the runbook process that is executing the run to stop. This covers the grace period of a
     * running action and the timeout for unreachable hosts.
     */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

    private final EngineContext engine;
    private final RunStore store;

    private final RecoveryRequest request;
    private final RecoveryListener listener;
    private final RunFinder finder;
    private final TakeoverChecker checker;

    public RunTakeover(EngineContext engine, RecoveryRequest request, RecoveryListener listener) {
        this.engine = engine;
        this.store = engine.store();

        this.request = request;
        this.listener = listener;
        this.finder = new RunFinder(engine, request, listener);
        this.checker = new TakeoverChecker(engine, request, listener);
    }

    public TakeoverResult takeOver() throws UsageException, IOException {
        try {
            var run = acquireRun();
            if (run.hasEnded()) {
                run.deleteUnneededResults(store);
            }
            run.setSecrets(checker.resolveSecrets(run));
            if (request.purpose() == RecoveryRequest.Purpose.REVERT) {
                checker.requireTrustedInvocation(run);
                if (run.hasEnded() && !run.hasRecoveryStrategy(engine.catalog())) {
                    new PreviousRunConnector(engine).abandonTakeover(run, request.inventory(), listener);
                }
            }
            return new TakeoverResult.AvailableRun(run);
        } catch (TakeoverAbortedException e) {
            return e.result();
        }
    }

    private PreviousRun acquireRun() throws UsageException, IOException, TakeoverAbortedException {
        var run = request.run();
        if (request.takeoverHost().isPresent()) {
            return takeOverFromNode(request.takeoverHost().get(), stopProcessExecutingRun(run));
        }
        finder.requireLocalJournal();
        if (!completePlanUnlessRunIsActive(run)
                && request.trustedPlanDigest().isPresent()
                && !request.trustedPlanDigest().equals(checker.findRequiredTrustToken(PreviousRun.read(store, run)))) {
            throw new UsageException("run " + run
                    + " was not taken over with the plan that --trust-plan names; omit the option, or add"
                    + " --from-node HOST");
        }
        checker.requireApplicable(store.requireEvents(run));
        var lock = stopProcessExecutingRun(run);
        return PreviousRun.load(store, run, request.filesToUpload(), lock);
    }

    /** Returns whether {@link #readMissingPlanParts} has added a part. */
    private boolean completePlanUnlessRunIsActive(String run)
            throws UsageException, IOException, TakeoverAbortedException {
        if (PreviousRun.read(store, run)
                        .findMissingPlanParts()
                        .filter(parts -> !parts.hosts().isEmpty())
                        .isEmpty()
                || RunLock.findLockHolder(store, run).isPresent()) {
            return false;
        }
        try (var _ = RunLock.acquire(store, run, engine.clock())) {
            return readMissingPlanParts(PreviousRun.read(store, run));
        }
    }

    /**
     * Adds the actions of the hosts that were unreachable during the takeover to the local journal.
     *
     * @return whether a part was added
     */
    private boolean readMissingPlanParts(PreviousRun run) throws UsageException, IOException, TakeoverAbortedException {
        var missing = run.findMissingPlanParts().orElse(null);
        if (missing == null || (run.hasEnded() && request.purpose() != RecoveryRequest.Purpose.REVERT)) {
            return false;
        }
        var inventory = run.completeInventories(request.inventory());
        try (var fleet = finder.openHostConnections(inventory, run.startEvent().hosts(), listener)) {
            var stored = finder.collectStoredPlan(fleet, missing.planSha256(), /* isAdopted= */ true)
                    .orElse(null);
            if (stored == null) {
                return false;
            }
            var absent = stored.planned().missing().orElseThrow().hosts();
            var added = missing.hosts().stream()
                    .filter(host -> !absent.contains(host))
                    .findFirst();
            // The new plan replaces the recorded one, so it must not lack a part that the journal has.
            if (added.isEmpty() || !missing.hosts().containsAll(absent)) {
                return false;
            }
            run.recordPlanParts(
                    store, stored, checker.checkStoredPlan(added.get(), fleet, stored), request.filesToUpload());
            return true;
        }
    }

    /**
     * Reports another local process that is executing the run, or asks that process to stop. Returns the lock on the
     * run directory if this process has taken over the run.
     */
    private Optional<RunLock> stopProcessExecutingRun(String run)
            throws UsageException, IOException, TakeoverAbortedException {
        var holder = RunLock.findLockHolder(store, run);
        if (holder.isEmpty()) {
            return Optional.empty();
        }

        if (!request.stopsOtherProcess()) {
            listener.onProblems(List.of(ActiveRunProblem.create(store, run, holder.get())));
            throw new TakeoverAbortedException(new TakeoverResult.RefusedTakeover());
        }
        listener.onNotice("Run " + ActiveRunProblem.describe(store, run, holder.get()) + ".");
        if (!listener.confirm("Ask the other runbook process to stop, and take over run " + run + "?")) {
            throw new TakeoverAbortedException(new TakeoverResult.CancelledTakeover());
        }
        listener.onNotice("Waiting up to " + STOP_TIMEOUT.toSeconds() + " s for the other runbook process to stop.");
        var lock = RunLock.takeOverFromLockHolder(store, run, engine.clock(), STOP_TIMEOUT);
        if (lock.isPresent()) {
            return lock;
        }
        listener.onProblems(List.of(Problem.onCommandLine(
                "run-is-active",
                "the process that is executing run " + run + " (" + holder.get() + ") did not stop within "
                        + STOP_TIMEOUT.toSeconds() + " s",
                "the process may be suspended; stop it with kill -9 PID on its machine, then run this"
                        + " command again without --take-over. A run can be resumed even after its"
                        + " controller is killed")));
        throw new TakeoverAbortedException(new TakeoverResult.RefusedTakeover());
    }

    private PreviousRun takeOverFromNode(String host, Optional<RunLock> taken)
            throws UsageException, IOException, TakeoverAbortedException {
        var run = request.run();
        var first = finder.loadStoredPlan(host, run);
        var began = first.began();
        // The notices would repeat those for the first host.
        try (var fleet = finder.openHostConnections(
                request.inventory(), began.hosts(), problems -> listener.onProblems(problems))) {
            var collected = finder.collectStoredPlan(fleet, first.sha256(), /* isAdopted= */ false)
                    .orElse(first);
            var local = new StoredPlanTrust(collected, store).findInLocalJournal(fleet);
            var planned = local.orElse(collected);
            boolean isFinished = request.purpose() == RecoveryRequest.Purpose.REVERT
                    && finder.isFinishedOrdinaryRun(fleet.node(host), planned);
            if (!isFinished) {
                checker.checkTakeoverPrecondition(fleet, planned);
            }
            var untrustedPlanDigest =
                    local.isPresent() && request.trustedPlanDigest().isEmpty()
                            ? Optional.<String>empty()
                            : checker.checkStoredPlan(host, fleet, planned);
            var question = "Take over run " + run + " (" + began.runbook() + ") on " + String.join(", ", began.hosts())
                    + " from the runbook process that currently owns it?";
            if (!checker.hasConfirmedTakeover() && !listener.confirm(question)) {
                throw new TakeoverAbortedException(new TakeoverResult.CancelledTakeover());
            }
            store.createRunDirectoryForTakeover(run);
            var lock = taken.isPresent() ? taken.get() : RunLock.acquire(store, run, engine.clock());
            listener.beforeChange();
            return switch (takeOverRun(fleet, planned)) {
                case RunOwnershipTransfer.TakeoverResult.RejectedTakeover(var reasons) -> {
                    lock.close();
                    throw checker.reportRejectedTakeover(run, reasons);
                }
                case RunOwnershipTransfer.TakeoverResult.SuccessfulTakeover all -> {
                    if (!all.unreachable().isEmpty()) {
                        listener.onNotice(
                                "These hosts are unreachable, so the previous runbook process may still make changes"
                                        + " to them:");
                        listener.onFailures(all.unreachable());
                        if (request.purpose() == RecoveryRequest.Purpose.REVERT) {
                            var down = all.unreachable().stream()
                                    .map(RunOutcome.UnresolvedAction::host)
                                    .toList();
                            listener.onNotice("If these hosts are down, the revert needs `--unreachable "
                                    + String.join(",", down) + "`.");
                        }
                    }
                    var inventories = request.inventory().inventories().stream()
                            .map(path -> HostListParser.makeInventoryPathAbsolute(
                                    path, request.inventory().environment()))
                            .toList();
                    yield PreviousRun.recordTakeover(
                            store,
                            isFinished ? addEndEvent(all) : all,
                            untrustedPlanDigest,
                            inventories,
                            request.filesToUpload(),
                            lock);
                }
            };
        }
    }

    private RunOwnershipTransfer.TakeoverResult.SuccessfulTakeover addEndEvent(
            RunOwnershipTransfer.TakeoverResult.SuccessfulTakeover taken) {
        var events = new ArrayList<>(taken.events());
        var state = JournalFile.replayEvents(events);
        // A run without its last stage can have ended only in a rollback.
        if (RunDecision.isUnfinished(state)
                && (state.cause().isPresent() || state.plan().orElseThrow().hasLastStage())) {
            // Only an unreachable host may have recorded the last steps.
            state.plan().orElseThrow().steps().stream()
                    .filter(step -> state.cause().isEmpty()
                            && !step.commits()
                            && !state.steps().containsKey(step.index()))
                    .forEach(step ->
                            events.add(step.toWriteAheadEvent(engine.clock().instant())));
            events.add(new RunEvent.RunEnded(engine.clock().instant(), RunDecision.inferEnding(state)));
        }
        return new RunOwnershipTransfer.TakeoverResult.SuccessfulTakeover(events, taken.claim(), taken.unreachable());
    }

    private RunOwnershipTransfer.TakeoverResult takeOverRun(NodeSet fleet, StoredPlan planned) {
        try (var _ = listener.onWaitingForHosts(fleet)) {
            return RunOwnershipTransfer.takeOver(fleet, planned, LockOwnerName.formatOwner(), engine.clock());
        }
    }
}
