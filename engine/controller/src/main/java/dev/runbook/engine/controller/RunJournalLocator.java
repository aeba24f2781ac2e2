package dev.runbook.engine.controller;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.controller.reports.FollowUpCommandSuggester;
import dev.runbook.engine.controller.reports.RunStatusFormatter;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.inventory.HostListParser;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.inventory.SecretResolver;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.runtime.journal.HostPlanFile.StoredPlan;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RollbackObstacle;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.UnsupportedJournalException;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds an earlier run by its local journal, or takes over the run using the journals stored on its hosts. */
final class RunJournalLocator {
    /**
     * How long to wait for the runbook process that is executing the run to stop. This covers the grace period of a
     * running action and the timeout for unreachable hosts.
     */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

    private final Engine engine;
    private final RunStore store;
    private final Clock clock;
    private final RecoveryRequest request;
    private final RecoveryListener listener;
    private boolean hasOfferedTrust;

    RunJournalLocator(Engine engine, RecoveryRequest request, RecoveryListener listener) {
        this.engine = engine;
        this.store = engine.store();
        this.clock = engine.clock();
        this.request = request;
        this.listener = listener;
    }

    /** Ends the takeover after its reason has been reported to the listener. */
    private static final class LookupAbortedException extends Exception {
        private final TakeoverResult result;

        LookupAbortedException(TakeoverResult result) {
            this.result = result;
        }
    }

    TakeoverResult takeOver() throws UsageException, IOException {
        try {
            var run = find();
            if (run.hasEnded()) {
                run.deleteUnneededResults(store);
            }
            run.setSecrets(resolveSecrets(run));
            if (request.purpose() == RecoveryRequest.Purpose.REVERT) {
                requireTrustedInvocation(run);
                if (run.hasEnded() && !run.hasRecoveryStrategy(engine.catalog())) {
                    engine.abandonTakeover(run, request.inventory(), listener);
                }
            }
            return new TakeoverResult.AvailableRun(run);
        } catch (LookupAbortedException e) {
            return e.result;
        }
    }

    /**
     * Adds the secrets that are computed from the inventory and the inputs. A plan that was read from a host could name any
     * encrypted variable, so it gets none unless the operator has reviewed the plan.
     */
    private Secrets resolveSecrets(PreviousRun run) throws UsageException, IOException {
        var names = RunSecrets.of(run.events()).listSecretNames();
        if (names.stream().noneMatch(SecretResolver::isComputed)) {
            return request.secrets();
        }
        var digest = findRequiredTrustToken(run);
        boolean isTrusted = digest.isEmpty() || digest.equals(request.trustedPlanDigest());
        if (!isTrusted && !hasOfferedTrust) {
            hasOfferedTrust = true;
            listener.onNotice("The plan was read from the hosts, and asks for these secrets: "
                    + String.join(", ", names)
                    + ". To let it read encrypted variables of the inventory, add --trust-plan " + digest.get() + ".");
        }
        var inventory = isTrusted
                ? RunbookLoader.loadInventory(run.completeInventories(request.inventory()))
                        .inventory()
                : new Inventory(List.of(), Map.of());
        // A rollback needs few secrets, so PreviousRun.requireSecrets decides which missing ones are errors.
        return new SecretResolver(inventory, request.secrets()).resolve(names, _ -> {});
    }

    /** Returns the value of {@code --trust-plan} for a run whose plan is not trusted. */
    private Optional<String> findRequiredTrustToken(PreviousRun run) throws IOException {
        return store.findUntrustedPlanDigest(run.runId())
                .map(sha256 -> StoredPlanTrust.computeTrustToken(sha256, run.findMissingPlanParts()));
    }

    private PreviousRun find() throws UsageException, IOException, LookupAbortedException {
        var run = request.run();
        if (request.takeoverHost().isPresent()) {
            return takeOverFromNode(request.takeoverHost().get(), stopProcessExecutingRun(run));
        }
        if (!Files.exists(store.journalPath(run))) {
            var command = switch (request.purpose()) {
                case RESUME -> "resume";
                case ROLLBACK -> "rollback";
                case REVERT -> "revert";
            };
            throw new UsageException("run " + run + " not found on this machine; use "
                    + SuggestedCommand.of("runs").inBackticks()
                    + " to list local runs. If another machine started the run, use "
                    + SuggestedCommand.of(command, run, "--from-node", "HOST")
                            .withInventory()
                            .inBackticks() + " with any host of the run");
        }
        if (!completePlanUnlessRunIsActive(run)
                && request.trustedPlanDigest().isPresent()
                && !request.trustedPlanDigest().equals(findRequiredTrustToken(engine.findRun(run)))) {
            throw new UsageException("run " + run
                    + " was not taken over with the plan that --trust-plan names; omit the option, or add"
                    + " --from-node HOST");
        }
        requireApplicable(store.requireEvents(run));
        var lock = stopProcessExecutingRun(run);
        return PreviousRun.load(store, run, request.filesToUpload(), lock);
    }

    /** Returns whether {@link #readMissingPlanParts} has added a part. */
    private boolean completePlanUnlessRunIsActive(String run)
            throws UsageException, IOException, LookupAbortedException {
        if (engine.findRun(run)
                        .findMissingPlanParts()
                        .filter(parts -> !parts.hosts().isEmpty())
                        .isEmpty()
                || RunLock.findLockHolder(store, run).isPresent()) {
            return false;
        }
        try (var _ = RunLock.acquire(store, run, clock)) {
            return readMissingPlanParts(engine.findRun(run));
        }
    }

    /**
     * Adds the actions of the hosts that were unreachable during the takeover to the local journal.
     *
     * @return whether a part was added
     */
    private boolean readMissingPlanParts(PreviousRun run) throws UsageException, IOException, LookupAbortedException {
        var missing = run.findMissingPlanParts().orElse(null);
        if (missing == null || (run.hasEnded() && request.purpose() != RecoveryRequest.Purpose.REVERT)) {
            return false;
        }
        try (var fleet = new InventoryHostConnector(
                        run.completeInventories(request.inventory()), engine.connector(), listener)
                .openForRun(run.runId(), run.startEvent().hosts())
                .orElseThrow(() -> new LookupAbortedException(new TakeoverResult.CancelledTakeover()))) {
            var stored = collectStoredPlan(fleet, missing.planSha256(), /* isAdopted= */ true)
                    .orElse(null);
            if (stored == null) {
                return false;
            }
            var absent = stored.planned()
                    .missing()
                    .map(RunEvent.MissingPlanParts::hosts)
                    .orElse(List.of());
            var added = missing.hosts().stream()
                    .filter(host -> !absent.contains(host))
                    .findFirst();
            // The new plan replaces the recorded one, so it must not lack a part that the journal has.
            if (added.isEmpty() || !missing.hosts().containsAll(absent)) {
                return false;
            }
            run.recordPlanParts(store, stored, checkStoredPlan(added.get(), fleet, stored), request.filesToUpload());
            return true;
        }
    }

    /** Reads a plan from its hosts. The stages of a plan that the journal has adopted cannot change. */
    private Optional<StoredPlan> collectStoredPlan(NodeSet fleet, String sha256, boolean isAdopted)
            throws UsageException {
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

    /**
     * Fails if the purpose of the request does not apply to the run, or secret inputs are missing. The check comes
     * before the takeover, so that an invalid request does not stop the process that is executing the run.
     */
    private void requireApplicable(List<RunEvent> events) throws UsageException, IOException {
        var run = PreviousRun.of(request.run(), events);
        run.setSecrets(resolveSecrets(run));
        switch (request.purpose()) {
            case RESUME -> {
                if (request.takeoverHost().isPresent()) {
                    var rollback = SuggestedCommand.of(
                                    "rollback",
                                    run.runId(),
                                    "--from-node",
                                    request.takeoverHost().get())
                            .withInventory();
                    run.requireResumableWithoutResults(
                            "the remaining tasks need the results of earlier tasks, and the hosts do not have them. Only the machine that started the run can resume it, from its own journal",
                            rollback);
                    run.requireHiddenText(store, rollback);
                }
                run.requireSecrets(false);
            }
            case ROLLBACK -> {
                run.requireUncommitted(engine.catalog());
                run.requireSecrets(true);
            }
            case REVERT -> {
                if (!run.canRevertFromRecords(engine.catalog())) {
                    RevertPlanner.requireRevertible(engine.catalog(), run);
                }
            }
        }
    }

    /**
     * Fails if the run's runbook file and options were read from a host. A revert plans a new run from them, which can
     * reach any host of the inventory, so the agreement of the run's own hosts is not enough.
     */
    private void requireTrustedInvocation(PreviousRun run) throws UsageException, IOException {
        var digest = findRequiredTrustToken(run);
        // A revert from records sends each host only what that host has stored, unless the plan asks for secrets.
        if (digest.isEmpty()
                || digest.equals(request.trustedPlanDigest())
                || (run.canRevertFromRecords(engine.catalog())
                        && RunSecrets.of(run.events()).listSecretNames().isEmpty())) {
            return;
        }
        engine.abandonTakeover(run, request.inventory(), listener);
        var began = run.startEvent();
        throw new UsageException("the record of run " + run.runId()
                + " was read from a host, where root may have changed it. It names the hosts "
                + String.join(", ", began.hosts()) + ", the runbook "
                + began.call().runbookFile() + " and the options "
                + new TreeMap<>(began.call().inputs())
                + ". If these are correct, repeat this command with --trust-plan " + digest.get());
    }

    /**
     * Reports another local process that is executing the run, or asks that process to stop. Returns the lock on the
     * run directory if this process has taken over the run.
     */
    private Optional<RunLock> stopProcessExecutingRun(String run)
            throws UsageException, IOException, LookupAbortedException {
        var holder = RunLock.findLockHolder(store, run);
        if (holder.isEmpty()) {
            return Optional.empty();
        }
        var active = createActiveRunProblem(store, run, holder.get());
        if (!request.stopsOtherProcess()) {
            listener.onProblems(List.of(active));
            throw new LookupAbortedException(new TakeoverResult.RefusedTakeover());
        }
        listener.onNotice("Run " + active.summary().substring("run ".length()) + ".");
        if (!listener.confirm("Ask the other runbook process to stop, and take over run " + run + "?")) {
            throw new LookupAbortedException(new TakeoverResult.CancelledTakeover());
        }
        listener.onNotice("Waiting up to " + STOP_TIMEOUT.toSeconds() + " s for the other runbook process to stop.");
        var lock = RunLock.takeOverFromLockHolder(store, run, clock, STOP_TIMEOUT);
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
        throw new LookupAbortedException(new TakeoverResult.RefusedTakeover());
    }

    static Problem createActiveRunProblem(RunStore store, String run, String holder) {
        return Problem.onCommandLine(
                "run-is-active",
                "run " + run + " is being executed by " + holder + ", " + describeRunProgress(store, run),
                "wait for the run to finish, or interrupt that process; to stop it and take over, run "
                        + formatTakeoverCommands(store, run));
    }

    private static String formatTakeoverCommands(RunStore store, String run) {
        try {
            return new FollowUpCommandSuggester(run, store.readEvents(run).orElse(List.of()))
                    .formatResumeOrRollbackCommands("--take-over");
        } catch (UsageException e) {
            // Ignore the exception, because the main error message already reports the unreadable journal.
            return SuggestedCommand.of("resume", run, "--take-over", "--from-node", "HOST")
                    .withInventory()
                    .inBackticks();
        }
    }

    private static String describeRunProgress(RunStore store, String run) {
        try {
            return store.readEvents(run)
                    .map(RunStatusFormatter::describeRunStatus)
                    .orElse("at the start");
        } catch (UsageException e) {
            return "but the current step is unknown because the journal is unreadable: " + e.getMessage();
        }
    }

    private PreviousRun takeOverFromNode(String host, Optional<RunLock> taken)
            throws UsageException, IOException, LookupAbortedException {
        var run = request.run();
        var first = loadStoredPlan(host, run);
        var began = first.began();
        // The notices would repeat those for the first host.
        try (var fleet = openHostConnections(began.hosts(), problems -> listener.onProblems(problems))) {
            var collected = collectStoredPlan(fleet, first.sha256(), /* isAdopted= */ false)
                    .orElse(first);
            var local = new StoredPlanTrust(collected, store).findInLocalJournal(fleet);
            var planned = local.orElse(collected);
            boolean isFinished = request.purpose() == RecoveryRequest.Purpose.REVERT
                    && isFinishedOrdinaryRun(fleet.node(host), planned);
            if (!isFinished) {
                checkTakeoverPrecondition(fleet, planned);
            }
            var untrustedPlanDigest =
                    local.isPresent() && request.trustedPlanDigest().isEmpty()
                            ? Optional.<String>empty()
                            : checkStoredPlan(host, fleet, planned);
            var question = "Take over run " + run + " (" + began.runbook() + ") on " + String.join(", ", began.hosts())
                    + " from the runbook process that currently owns it?";
            if (!listener.confirm(question)) {
                throw new LookupAbortedException(new TakeoverResult.CancelledTakeover());
            }
            store.createRunDirectoryForTakeover(run);
            var lock = taken.isPresent() ? taken.get() : RunLock.acquire(store, run, clock);
            listener.beforeChange();
            return switch (takeOverRun(fleet, planned)) {
                case RunOwnershipTransfer.TakeoverResult.RejectedTakeover(var reasons) -> {
                    lock.close();
                    throw reportRejectedTakeover(run, reasons);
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

    /** A host's journal has no end record, but a host adds only finished runs to a series (see {@link RunRetention}). */
    private boolean isFinishedOrdinaryRun(Node node, StoredPlan planned) throws UsageException {
        try {
            return !PreviousRun.of(request.run(), List.of(planned.began(), planned.planned()))
                            .hasRecoveryStrategy(engine.catalog())
                    && node.readRunFile(request.run(), "series").isPresent();
        } catch (NodeUnreachableException e) {
            throw new UsageException(e.formatMessageWithHost(node.name()));
        }
    }

    private RunOwnershipTransfer.TakeoverResult.SuccessfulTakeover addEndEvent(
            RunOwnershipTransfer.TakeoverResult.SuccessfulTakeover taken) {
        var events = new ArrayList<>(taken.events());
        var state = JournalFile.replayEvents(events);
        // A run without its last stage can have ended only in a rollback.
        if (state.phase() != RunState.RunPhase.ENDED
                && (state.cause().isPresent() || state.plan().orElseThrow().hasLastStage())) {
            // Only an unreachable host may have recorded the last steps.
            state.plan().orElseThrow().steps().stream()
                    .filter(step -> state.cause().isEmpty()
                            && !step.commits()
                            && !state.steps().containsKey(step.index()))
                    .forEach(step -> events.add(step.toWriteAheadEvent(clock.instant())));
            var afterRollback = state.findLastCheckpoint().isPresent()
                    ? RunEvent.ExitState.PARTLY_APPLIED
                    : RunEvent.ExitState.ROLLED_BACK;
            if (state.phase() == RunState.RunPhase.FAILED
                    && RollbackObstacle.find(state).isPresent()) {
                afterRollback = RunEvent.ExitState.STOPPED;
            }
            events.add(new RunEvent.RunEnded(
                    clock.instant(), state.cause().isPresent() ? afterRollback : RunEvent.ExitState.SUCCEEDED));
        }
        return new RunOwnershipTransfer.TakeoverResult.SuccessfulTakeover(events, taken.claim(), taken.unreachable());
    }

    /**
     * Refuses a stored plan with actions that nobody vouches for, or with steps that the takeover must omit.
     * {@code --yes} does not accept them, because it is given before the actions are known.
     *
     * @return the SHA-256 of the plan if each host still has to vouch for the plan, or empty if the plan is trusted
     */
    private Optional<String> checkStoredPlan(String host, NodeSet fleet, StoredPlan planned)
            throws UsageException, IOException, LookupAbortedException {
        var trust = new StoredPlanTrust(planned, store);
        var token = StoredPlanTrust.computeTrustToken(
                planned.sha256(), planned.planned().missing());
        if (request.trustedPlanDigest().isPresent()) {
            if (!request.trustedPlanDigest().get().equals(token)) {
                throw new UsageException("the plan on " + host
                        + " does not have the checksum given with --trust-plan; omit the option to review the plan");
            }
            return Optional.empty();
        }
        List<RunOutcome.UnresolvedAction> mismatches;
        List<String> unconfirmed;
        var omitted = listOmittedSteps(planned);
        try (var _ = listener.onWaitingForHosts(fleet)) {
            unconfirmed = trust.listUnconfirmedActions(fleet, request.filesToUpload());
            mismatches = unconfirmed.isEmpty() && omitted.isEmpty()
                    ? List.of()
                    : RunOwnershipTransfer.findPlanMismatches(fleet, planned);
        }
        if (!mismatches.isEmpty()) {
            // Do not offer --trust-plan for a plan that is known to have been changed.
            throw reportRejectedTakeover(request.run(), mismatches);
        }
        if (!omitted.isEmpty()) {
            listener.onNotice(
                    "Hosts do not store the actions on the controller, so this machine can neither run nor undo these steps of run "
                            + request.run() + ":");
            omitted.forEach(step -> listener.onNotice("  " + step));
        }
        var option = "--trust-plan " + token;
        if (!unconfirmed.isEmpty()) {
            listener.onNotice("No host can vouch for these actions of the stored plan:");
            unconfirmed.forEach(line -> listener.onNotice("  " + line));
            listener.onProblems(List.of(Problem.onHost(
                    host,
                    "untrusted-plan",
                    "the stored plan of run " + request.run() + " reaches beyond the hosts that store it, and root on "
                            + host + " may have changed it",
                    "if your runbook contains exactly the actions listed above, repeat this command with " + option)));
            throw new LookupAbortedException(new TakeoverResult.RefusedTakeover());
        }
        if (!omitted.isEmpty()) {
            listener.onProblems(List.of(Problem.onHost(
                    host,
                    "untrusted-plan",
                    "the stored plan of run " + request.run() + " lacks the steps on the controller",
                    "use the machine that started the run. If the other steps are safe without the listed steps, and you will do or undo the listed steps by hand, repeat this command with "
                            + option)));
            throw new LookupAbortedException(new TakeoverResult.RefusedTakeover());
        }
        return Optional.of(planned.sha256());
    }

    /** Returns the steps that only the machine that started the run has. A revert does not run the finally section. */
    private List<String> listOmittedSteps(StoredPlan planned) {
        var omitted = new LinkedHashSet<>(planned.planned().plan().describeOmittedSteps(_ -> true));
        if (request.purpose() != RecoveryRequest.Purpose.REVERT) {
            for (var action :
                    planned.began().call().supplementaryPlanDataOrEmpty().finalActions()) {
                omitted.add("finally: " + action.step());
            }
        }
        return List.copyOf(omitted);
    }

    private LookupAbortedException reportRejectedTakeover(String run, List<RunOutcome.UnresolvedAction> reasons) {
        listener.onNotice("Run " + run + " cannot be taken over:");
        listener.onFailures(reasons);
        return new LookupAbortedException(new TakeoverResult.RefusedTakeover());
    }

    private NodeSet openHostConnections(List<String> names, PlanListener messages)
            throws UsageException, IOException, LookupAbortedException {
        return new InventoryHostConnector(request.inventory(), engine.connector(), messages)
                .openForRun(request.run(), names)
                .orElseThrow(() -> new LookupAbortedException(new TakeoverResult.CancelledTakeover()));
    }

    private void checkTakeoverPrecondition(NodeSet fleet, StoredPlan planned)
            throws UsageException, IOException, LookupAbortedException {
        Optional<Boolean> committed;
        try (var _ = listener.onWaitingForHosts(fleet)) {
            committed = RunOwnershipTransfer.isCommitted(fleet, planned, clock);
        }
        if (committed.isPresent()) {
            var events = new ArrayList<RunEvent>(List.of(planned.began(), planned.planned()));
            planned.planned().plan().steps().stream()
                    .filter(step -> step.commits() && committed.get())
                    .forEach(step -> events.add(new RunEvent.RunCommitted(clock.instant(), step.index())));
            requireApplicable(events);
        } else if (request.purpose() == RecoveryRequest.Purpose.REVERT) {
            requireHostsForRevert(fleet, planned);
        }
    }

    /**
     * Refuses a revert if only unreachable hosts can tell whether the run is committed. A takeover would also be rejected, but would leave locks that block the alternatives.
     */
    private void requireHostsForRevert(NodeSet fleet, StoredPlan planned)
            throws UsageException, LookupAbortedException {
        var unreachable = engine.planUnlock(fleet).unreachable();
        if (unreachable.isEmpty()
                || !RunOwnershipTransfer.findPlanMismatches(fleet, planned).isEmpty()) {
            return;
        }
        var run = PreviousRun.of(request.run(), List.of(planned.began(), planned.planned()));
        var down = String.join(",", unreachable.keySet());
        unreachable.values().forEach(listener::onNotice);
        listener.onProblems(List.of(Problem.onCommandLine(
                "unreachable",
                "cannot determine whether run " + run.runId() + " is committed without " + down,
                "bring " + down + " back online, or run "
                        + SuggestedCommand.of("revert", run.runId(), "--unreachable", down)
                                .inBackticks() + " on the machine that started the run")));
        for (var strategy : engine.catalog().extensions(RecoveryStrategy.class)) {
            if (strategy.isResponsibleFor(run)) {
                listener.onNotice(strategy.describeManualRevert(
                        run, request.inventory().withUnreachableHosts(Optional.of(down))));
                listener.onNotice(
                        "Review the arguments first. They were read from a host, where root may have changed them.");
            }
        }
        throw new LookupAbortedException(new TakeoverResult.RefusedTakeover());
    }

    private RunOwnershipTransfer.TakeoverResult takeOverRun(NodeSet fleet, StoredPlan planned) {
        try (var _ = listener.onWaitingForHosts(fleet)) {
            return RunOwnershipTransfer.takeOver(fleet, planned, LockOwnerName.formatOwner(), clock);
        }
    }

    private StoredPlan loadStoredPlan(String host, String run) throws UsageException, LookupAbortedException {
        try (var fleet = openHostConnections(List.of(host), listener);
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
            throw new LookupAbortedException(new TakeoverResult.RefusedTakeover());
        } catch (UnsupportedJournalException e) {
            throw new UsageException(RunStore.createUnsupportedJournalProblem(run, e));
        } catch (IOException e) {
            throw new UsageException("cannot use the journal of run " + run + " on " + host + ": " + e.getMessage()
                    + "; specify another host of the run");
        }
    }
}
