package dev.runbook.engine.controller.takeover;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.controller.caller.RecoveryListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.context.EngineContext;
import dev.runbook.engine.controller.hosts.HostUnlocker;
import dev.runbook.engine.controller.revert.RevertPlanner;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.runs.PreviousRunConnector;
import dev.runbook.engine.controller.runs.RecoveryStrategy;
import dev.runbook.engine.controller.runs.RunSecrets;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.inventory.SecretResolver;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.runtime.journal.HostPlanFile.StoredPlan;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Checks that a request applies to a run, and that a plan which was read from hosts can be trusted. */
final class TakeoverChecker {
    private final EngineContext engine;
    private final RunStore store;

    private final RecoveryRequest request;
    private final RecoveryListener listener;
    private boolean hasOfferedTrust;
    private boolean hasApprovedSecrets;
    private boolean hasConfirmedTakeover;

    TakeoverChecker(EngineContext engine, RecoveryRequest request, RecoveryListener listener) {
        this.engine = engine;
        this.store = engine.store();

        this.request = request;
        this.listener = listener;
    }

    /**
     * Fails if the purpose of the request does not apply to the run, or secret inputs are missing. The check comes
     * before the takeover, so that an invalid request does not stop the process that is executing the run.
     */
    void requireApplicable(List<RunEvent> events) throws UsageException, IOException {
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
     * Adds the secrets that are computed from the inventory and the inputs. A plan that was read from a host could name any
     * encrypted variable, so it gets none unless the operator has reviewed the plan.
     */
    Secrets resolveSecrets(PreviousRun run) throws UsageException, IOException {
        var names = RunSecrets.of(run.events()).listSecretNames();
        if (names.stream().noneMatch(SecretResolver::isComputed)) {
            return request.secrets();
        }
        var digest = findRequiredTrustToken(run);
        boolean needsApproval = digest.isPresent() && !digest.equals(request.trustedPlanDigest());
        if (needsApproval && !hasOfferedTrust) {
            hasOfferedTrust = true;
            var notice =
                    "The plan was read from the hosts, and asks for these secrets: " + String.join(", ", names) + ".";
            if (listener.isAttended()) {
                listener.onNotice(notice);
                hasApprovedSecrets =
                        listener.confirmReview("Let the plan read these encrypted variables of the inventory?");
            } else {
                listener.onNotice(notice + " To let it read encrypted variables of the inventory, add --trust-plan "
                        + digest.get() + ".");
            }
        }
        boolean isTrusted = !needsApproval || hasApprovedSecrets;
        var inventory = isTrusted
                ? RunbookLoader.loadInventory(run.completeInventories(request.inventory()))
                        .inventory()
                : new Inventory(List.of(), Map.of());
        // A rollback needs few secrets, so PreviousRun.requireSecrets decides which missing ones are errors.
        return new SecretResolver(inventory, request.secrets()).resolve(names, _ -> {});
    }

    /** Returns the value of {@code --trust-plan} for a run whose plan is not trusted. */
    Optional<String> findRequiredTrustToken(PreviousRun run) throws IOException {
        return store.findUntrustedPlanDigest(run.runId())
                .map(sha256 -> StoredPlanTrust.computeTrustToken(sha256, run.findMissingPlanParts()));
    }

    /**
     * Fails if the run's runbook file and options were read from a host. A revert plans a new run from them, which can
     * reach any host of the inventory, so the agreement of the run's own hosts is not enough.
     */
    void requireTrustedInvocation(PreviousRun run) throws UsageException, IOException, TakeoverAbortedException {
        var digest = findRequiredTrustToken(run);
        // A revert from records sends each host only what that host has stored, unless the plan asks for secrets.
        if (digest.isEmpty()
                || digest.equals(request.trustedPlanDigest())
                || (run.canRevertFromRecords(engine.catalog())
                        && RunSecrets.of(run.events()).listSecretNames().isEmpty())) {
            return;
        }
        var began = run.startEvent();
        var content = "record of run " + run.runId()
                + " was read from a host, where root may have changed it. It names the hosts "
                + String.join(", ", began.hosts()) + ", the runbook "
                + began.call().runbookFile() + " and the options "
                + new TreeMap<>(began.call().inputs()) + ".";
        if (listener.isAttended()) {
            listener.onNotice("The " + content);
            if (listener.confirmReview("Are these correct?")) {
                return;
            }
        }
        new PreviousRunConnector(engine).abandonTakeover(run, request.inventory(), listener);
        if (listener.isAttended()) {
            run.releaseDirectoryLock();
            throw new TakeoverAbortedException(new TakeoverResult.CancelledTakeover());
        }
        throw new UsageException(
                "the " + content + " If these are correct, repeat this command with --trust-plan " + digest.get());
    }

    /**
     * Asks the operator about a stored plan with actions that nobody vouches for, or with steps that the takeover must
     * omit. Refuses such a plan if nobody can answer. {@code --yes} does not accept them, because it is given before the actions are known.
     *
     * @return the SHA-256 of the plan if each host still has to vouch for the plan, or empty if the plan is trusted
     */
    Optional<String> checkStoredPlan(String host, NodeSet fleet, StoredPlan planned)
            throws UsageException, IOException, TakeoverAbortedException {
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
        StoredPlanReview review;
        List<String> omitted;
        try (var _ = listener.onWaitingForHosts(fleet)) {
            review = new StoredPlanReview(planned, RunOwnershipTransfer.readProgress(fleet, planned, engine.clock()));
            // A revert does not run the finally section.
            omitted = review.listOmittedSteps(request.purpose() != RecoveryRequest.Purpose.REVERT);
            unconfirmed = trust.listUnconfirmedActions(fleet, request.filesToUpload());
            mismatches = unconfirmed.isEmpty() && omitted.isEmpty()
                    ? List.of()
                    : RunOwnershipTransfer.findPlanMismatches(fleet, planned);
        }
        if (!mismatches.isEmpty()) {
            // Do not offer --trust-plan for a plan that is known to have been changed.
            throw reportRejectedTakeover(request.run(), mismatches);
        }
        if (unconfirmed.isEmpty() && omitted.isEmpty()) {
            return Optional.of(planned.sha256());
        }
        if (listener.isAttended()) {
            review.describePlan().forEach(listener::onNotice);
        }
        if (!omitted.isEmpty()) {
            listener.onNotice(
                    "Hosts do not store the actions on the controller, so this machine can neither run nor undo these steps of run "
                            + request.run() + ":");
            omitted.forEach(step -> listener.onNotice("  " + step));
        }
        if (!unconfirmed.isEmpty()) {
            listener.onNotice("No host can vouch for these actions of the stored plan:");
            unconfirmed.forEach(line -> listener.onNotice("  " + line));
        }
        if (listener.isAttended()) {
            confirmTakeover(host, !unconfirmed.isEmpty(), !omitted.isEmpty());
            // The consent to omit steps does not vouch for any action.
            return unconfirmed.isEmpty() ? Optional.of(planned.sha256()) : Optional.empty();
        }
        var repetition = "repeat this command with --trust-plan " + token;
        var subject = "the stored plan of run " + request.run();
        listener.onProblems(List.of(
                unconfirmed.isEmpty()
                        ? Problem.onHost(
                                host,
                                "untrusted-plan",
                                subject + " lacks the steps on the controller",
                                "use the machine that started the run. If the other steps are safe without the listed steps, and you will do or undo the listed steps by hand, "
                                        + repetition)
                        : Problem.onHost(
                                host,
                                "untrusted-plan",
                                subject + " acts on the controller or on hosts that do not store the plan, and root on "
                                        + host + " may have changed the plan",
                                "if your runbook contains exactly the actions listed above, " + repetition)));
        throw new TakeoverAbortedException(new TakeoverResult.RefusedTakeover());
    }

    private void confirmTakeover(String host, boolean hasUnconfirmedActions, boolean omitsSteps)
            throws TakeoverAbortedException {
        if (hasUnconfirmedActions) {
            listener.onNotice("Root on " + host
                    + " may have changed the plan. Continue only if your runbook contains exactly these actions.");
        }
        if (!listener.confirmReview("Take over run " + request.run()
                + (omitsSteps ? ", and do or undo the steps on the controller by hand?" : " with this plan?"))) {
            throw new TakeoverAbortedException(new TakeoverResult.CancelledTakeover());
        }
        hasConfirmedTakeover = true;
    }

    /** Returns whether the operator has agreed to the takeover while reviewing its plan. */
    boolean hasConfirmedTakeover() {
        return hasConfirmedTakeover;
    }

    TakeoverAbortedException reportRejectedTakeover(String run, List<RunOutcome.UnresolvedAction> reasons) {
        listener.onNotice("Run " + run + " cannot be taken over:");
        listener.onFailures(reasons);
        return new TakeoverAbortedException(new TakeoverResult.RefusedTakeover());
    }

    void checkTakeoverPrecondition(NodeSet fleet, StoredPlan planned)
            throws UsageException, IOException, TakeoverAbortedException {
        Optional<Boolean> committed;
        try (var _ = listener.onWaitingForHosts(fleet)) {
            committed = RunOwnershipTransfer.isCommitted(fleet, planned, engine.clock());
        }
        if (committed.isPresent()) {
            var events = new ArrayList<RunEvent>(List.of(planned.began(), planned.planned()));
            planned.planned().plan().steps().stream()
                    .filter(step -> step.commits() && committed.get())
                    .forEach(step ->
                            events.add(new RunEvent.RunCommitted(engine.clock().instant(), step.index())));
            requireApplicable(events);
        } else if (request.purpose() == RecoveryRequest.Purpose.REVERT) {
            requireHostsForRevert(fleet, planned);
        }
    }

    /**
     * Refuses a revert if only unreachable hosts can tell whether the run is committed. A takeover would also be rejected, but would leave locks that block the alternatives.
     */
    private void requireHostsForRevert(NodeSet fleet, StoredPlan planned) throws TakeoverAbortedException {
        var unreachable = HostUnlocker.plan(List.of(fleet)).unreachable();
        if (unreachable.isEmpty()
                || !RunOwnershipTransfer.findPlanMismatches(fleet, planned).isEmpty()) {
            return;
        }
        var run = PreviousRun.of(planned);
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
        throw new TakeoverAbortedException(new TakeoverResult.RefusedTakeover());
    }
}
