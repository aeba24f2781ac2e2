package dev.runbook.engine.controller.runs;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.hosts.LockOwnerName;
import dev.runbook.engine.controller.reports.FollowUpCommandSuggester;
import dev.runbook.engine.controller.reports.RunHistory;
import dev.runbook.engine.controller.reports.RunHistoryFormatter;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.controller.store.RunLock;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.formats.io.DurableFile;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.language.AllowedProblems;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.InventoryLoader;
import dev.runbook.engine.language.inventory.SecretResolver;
import dev.runbook.engine.runtime.execute.LocalPathRewriter;
import dev.runbook.engine.runtime.execute.RevertScheduler;
import dev.runbook.engine.runtime.execute.RunDecision;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.runtime.execute.StaleCheckFinder;
import dev.runbook.engine.runtime.journal.HostPlanFile.StoredPlan;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RollbackObstacle;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.OnlyCopyMarker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A run that was started earlier, possibly by another process, as recorded in its journal. */
public final class PreviousRun {
    private final String id;
    private final List<RunEvent> events;
    private final RunEvent.RunBegan began;
    private final Optional<NodeLockRequest> claim;
    private final Optional<RunLock> lock;

    /** Whether the run's local files have been verified. This is done only once, because hashing is slow. */
    private boolean filesChecked;

    private List<String> allowedProblems = List.of();
    private List<String> printableVariables = List.of();
    private Secrets secrets = Secrets.NONE;

    private Optional<RunbookLoadRequest> inventory = Optional.empty();
    private @Nullable RunState state;

    private PreviousRun(String id, List<RunEvent> events, Optional<NodeLockRequest> claim, Optional<RunLock> lock)
            throws UsageException {
        this.id = id;
        this.events = List.copyOf(events);
        this.claim = claim;
        this.lock = lock;
        this.began = streamStartEvents(events)
                .findFirst()
                .orElseThrow(() -> new UsageException("the journal of run " + id
                        + " has no start record because the controller exited before the run started;"
                        + " no hosts were changed and there is nothing to do"));
    }

    public static PreviousRun of(String id, List<RunEvent> events) throws UsageException {
        return new PreviousRun(id, events, Optional.empty(), Optional.empty());
    }

    /** Returns a run as far as the plan on its hosts describes it. */
    public static PreviousRun of(StoredPlan stored) {
        try {
            return of(stored.began().run(), List.of(stored.began(), stored.planned()));
        } catch (UsageException e) {
            throw new IllegalStateException("a stored plan has no start record", e);
        }
    }

    /** Reads a run from its journal in the local state directory. */
    public static PreviousRun read(RunStore store, String run) throws UsageException {
        return of(run, store.requireEvents(run));
    }

    /**
     * Reads a run from its journal in the store.
     *
     * @param files the current locations of files that the run still has to upload
     * @param lock the lock on the run directory, if already acquired
     */
    public static PreviousRun load(RunStore store, String id, List<Path> files, Optional<RunLock> lock)
            throws UsageException {
        var recorded = of(id, store.requireEvents(id));
        var artifacts = Path.of(recorded.began.call().artifacts());
        var relocation = new LocalPathRewriter(artifacts, artifacts, indexFilesBySha256(files));
        return new PreviousRun(
                id, recorded.events.stream().map(relocation::rewriteLocalPaths).toList(), Optional.empty(), lock);
    }

    /**
     * Writes the local journal of a run that was taken over from its hosts, so that the run can be continued like any
     * other.
     *
     * @param untrustedPlanDigest the SHA-256 of the stored plan, or empty if the plan is trusted; see {@link
     *     StoredPlanTrust}
     * @param inventories the absolute paths of the inventories on this machine
     * @param files the current locations of files that the run still has to upload
     */
    public static PreviousRun recordTakeover(
            RunStore store,
            RunOwnershipTransfer.TakeoverResult.SuccessfulTakeover taken,
            Optional<String> untrustedPlanDigest,
            List<String> inventories,
            List<Path> files,
            RunLock lock)
            throws IOException, UsageException {
        var id = taken.claim().run();
        var events = adaptToThisMachine(store, id, taken.events(), untrustedPlanDigest, inventories, files);
        var journal = store.journalPath(id);
        var earlier =
                journal.resolveSibling("journal.before-epoch-" + taken.claim().epoch() + ".jsonl");
        if (Files.exists(journal) && !Files.exists(earlier)) {
            Files.move(journal, earlier);
        }
        // The rebuilt journal does not say how far the results are valid, but they may have the only copy of a key.
        var results = store.resultsPath(id);
        if (Files.exists(results) && hasRegisteredOutput(JournalFile.replayEvents(events))) {
            Files.move(
                    results,
                    results.resolveSibling(results.getFileName() + ".before-epoch-"
                            + taken.claim().epoch()),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        Files.deleteIfExists(results);
        // An epoch repeats only if the last takeover has recorded nothing on the hosts.
        Files.deleteIfExists(journal);
        store.recordUntrustedPlanDigest(id, untrustedPlanDigest);
        DurableFile.replace(writeNextJournal(journal, events), journal);
        return new PreviousRun(id, events, Optional.of(taken.claim()), Optional.of(lock));
    }

    /** Throws if the run would continue within a block whose {@code always} section may have undone a prerequisite of the block. */
    public void requireNoChangeByAlways() throws UsageException {
        if (!state().isStopped() || allowedProblems.contains(AllowedProblems.ALWAYS_HAS_RUN)) {
            return;
        }
        var tasks = plan()
                .steps()
                .subList(plan().countForwardSteps(), plan().steps().size())
                .stream()
                .filter(step -> !step.roles().contains(Planner.HANDLER)
                        && state().steps().containsKey(step.index())
                        && state().getStep(step.index())
                                .hasActionOnAnyHost((action, status) -> action.changesHostState() && status.hasBegun()))
                .map(RunPlan.Step::describe)
                .distinct()
                .toList();
        if (!tasks.isEmpty()) {
            throw new UsageException(Problem.onCommandLine(
                    AllowedProblems.ALWAYS_HAS_RUN,
                    "run " + id + " would continue within a block whose `always` section has already run: "
                            + String.join(", ", tasks),
                    "if the block needs something that the section has taken back, such as a mount, restore that first. Then run "
                            + resumeOptions().suggestAllowing(AllowedProblems.ALWAYS_HAS_RUN)));
        }
    }

    /**
     * Replaces the plan in the local journal with the same plan, of which more parts have been read. The caller must
     * hold the lock on the run directory.
     */
    public void recordPlanParts(
            RunStore store, StoredPlan stored, Optional<String> untrustedPlanDigest, List<Path> files)
            throws IOException, UsageException {
        var steps = stored.planned().plan().steps();
        var completed = events.stream()
                .<RunEvent>map(event -> switch (event) {
                    case RunEvent.RunBegan each -> each.withCall(stored.began().call());
                    case RunEvent.RunPlanned _ -> stored.planned();
                    case RunEvent.StepIntended each -> steps.get(each.step()).toWriteAheadEvent(each.at());
                    case RunEvent other -> other;
                })
                .toList();
        var journal = store.journalPath(id);
        var next = writeNextJournal(
                journal,
                adaptToThisMachine(
                        store, id, completed, untrustedPlanDigest, began.call().inventories(), files));
        store.recordUntrustedPlanDigest(id, untrustedPlanDigest);
        DurableFile.replace(next, journal);
    }

    /** Writes under another name, because a rollback would mistake a partly written journal for the whole run. */
    private static Path writeNextJournal(Path journal, List<RunEvent> events) throws IOException {
        var next = journal.resolveSibling("journal.new");
        Files.deleteIfExists(next);
        try (var file = JournalFile.open(next)) {
            events.forEach(file::append);
        }
        return next;
    }

    private static List<RunEvent> adaptToThisMachine(
            RunStore store,
            String id,
            List<RunEvent> events,
            Optional<String> untrustedPlanDigest,
            List<String> inventories,
            List<Path> files)
            throws UsageException {
        var call = ((RunEvent.RunBegan) events.getFirst()).call();
        var relocation =
                new LocalPathRewriter(Path.of(call.artifacts()), store.runDirectory(id), indexFilesBySha256(files));
        var localCall = new RunEvent.RunInvocation(
                call.runbookFile(),
                inventories,
                RecordedArguments.removeLogin(call.inputs()),
                store.runDirectory(id).toString(),
                call.runbookSha256(),
                call.includedSha256(),
                call.inventorySha256(),
                call.supplement().map(data -> untrustedPlanDigest.isEmpty() ? data : data.withoutProbes()),
                call.overriddenInputs());
        return events.stream()
                .map(event -> event instanceof RunEvent.RunBegan each
                        ? each.withCall(localCall)
                        : relocation.rewriteLocalPaths(event))
                .toList();
    }

    public static Map<String, Path> indexFilesBySha256(List<Path> files) throws UsageException {
        var found = new HashMap<String, Path>();
        for (var file : files) {
            found.put(LocalFileHash.computeSha256(file), file.toAbsolutePath());
        }
        return found;
    }

    private static Stream<RunEvent.RunBegan> streamStartEvents(List<RunEvent> events) {
        return events.stream().filter(RunEvent.RunBegan.class::isInstance).map(RunEvent.RunBegan.class::cast);
    }

    /** Sets the values of the run's secret inputs, which no journal contains. */
    public void setSecrets(Secrets values) {
        secrets = values;
    }

    public Secrets secrets() {
        return secrets;
    }

    /** Returns the names of the values from {@code -e} that are no secrets of the plan. */
    public Set<String> listUnneededSecrets() {
        var names = new TreeSet<>(secrets.values().keySet());
        names.remove(AllowedProblems.NAME);
        for (var name : RunSecrets.of(events).listSecretNames()) {
            names.remove(name);
            SecretResolver.streamInputNames(name).forEach(names::remove);
        }
        return names;
    }

    public void removeSecrets(Set<String> names) {
        secrets = secrets.filterByName(secrets.values().keySet().stream()
                .filter(name -> !names.contains(name))
                .toList());
    }

    /** Throws if one of the given values from {@code -e} differs from an input that the journal has. */
    public void requireRecordedInputs(Set<String> names) throws UsageException {
        var changed = new TreeSet<>(names);
        changed.removeIf(name -> {
            var given = Objects.requireNonNull(secrets.values().get(name)).reveal();
            return began.call().inputs().getOrDefault(name, given).equals(given);
        });
        if (!changed.isEmpty() && goesForward()) {
            throw refuseVariables(changed);
        }
    }

    public UsageException refuseVariables(Set<String> names) {
        return new UsageException("cannot resume run " + id + " with another value of " + String.join(", ", names)
                + ", because the run keeps the values with which it was planned. Repeat this command without that value"
                + (isCommitted() ? "" : describeAlternativeToResume(SuggestedCommand.of("rollback", id))));
    }

    /** Sets the inventories and the passwords with which this process has connected to the hosts. */
    public void setInventory(RunbookLoadRequest request) {
        inventory = Optional.of(request);
    }

    /** Returns the value of {@link #setInventory}. Throws {@link ReplayException} if there is none. */
    public RunbookLoadRequest inventory() {
        return inventory.orElseThrow(() -> new ReplayException("the connections were not opened from an inventory"));
    }

    /** Throws if the run cannot go forward without the results of its earlier stages, which are unavailable for the given reason. */
    public void requireResumableWithoutResults(String reason, SuggestedCommand rollback) throws UsageException {
        if (!goesForward()) {
            return;
        }
        if (!plan().hasLastStage() || RunSecrets.of(events).usesResultsInNewestStage()) {
            throw new UsageException("cannot resume run " + id + ": " + reason
                    + (isCommitted() ? "" : describeAlternativeToResume(rollback)));
        }
    }

    private String describeAlternativeToResume(SuggestedCommand rollback) {
        if (state().isStopped()) {
            return ". Otherwise, apply the runbook again if its commands are safe to repeat";
        }
        return (RollbackObstacle.find(state()).isPresent()
                        ? ". To end the run instead, run "
                        : ". To roll the run back instead, run ")
                + rollback.inBackticks();
    }

    /** Returns whether a resume would execute further tasks, as opposed to ending a run that has failed. */
    public boolean goesForward() {
        return RunDecision.resumesForward(state());
    }

    /**
     * Returns whether the results file must stay, because a resume needs it or because it may have the only copy of what a
     * command has printed. The file is then removed only when the operator names the run.
     */
    public boolean needsResults() {
        var state = state();
        if (state.resultsLength() == 0 || RunIdentityGenerator.isSimulatedRunId(id)) {
            return false;
        }
        return !hasEnded() || state.isStopped() || (state.cause().isPresent() && hasRegisteredOutput(state));
    }

    /** Deletes the private files that the run no longer needs, because they can hold secrets. */
    public void deleteUnneededResults(RunStore store) throws IOException {
        if (!canContinue()) {
            Files.deleteIfExists(store.readsPath(id));
        }
        if (Files.exists(store.resultsPath(id)) && !needsResults()) {
            Files.delete(store.resultsPath(id));
        }
        if (Files.exists(store.hiddenTextPath(id)) && !canContinue()) {
            Files.delete(store.hiddenTextPath(id));
        }
    }

    private boolean canContinue() {
        return state().plan().isPresent()
                && !RunIdentityGenerator.isSimulatedRunId(id)
                && RunDecision.acceptsResume(state());
    }

    /** Ignores the reads of our own modules, which can be repeated. */
    private static boolean hasRegisteredOutput(RunState state) {
        return state.steps().values().stream()
                .anyMatch(step ->
                        step.hasActionOnAnyHost((action, status) -> status.hasEverBegun() && registersOutput(action)));
    }

    private static boolean registersOutput(Action action) {
        return action instanceof RunCommandAction command
                && (!command.isObservation() || command.description().isEmpty())
                && StaleCheckFinder.storesResult(command);
    }

    /** Throws if the run still has to execute a command whose text only another machine has, see {@code HiddenText}. */
    public void requireHiddenText(RunStore store, SuggestedCommand rollback) throws UsageException {
        if (!goesForward() || isCommitted() || Files.exists(store.hiddenTextPath(id))) {
            return;
        }
        for (var step : plan().steps()) {
            for (var action : step.streamActions().toList()) {
                boolean mayRun = !state().finished().contains(step.index()) || action.isRepeatableCheck();
                if (mayRun && action.streamSecretNames().anyMatch(SecretText::isHiddenText)) {
                    throw new UsageException("cannot resume run " + id + ": " + step.describe()
                            + " has `no_log`, so only the machine that started the run has its text"
                            + describeAlternativeToResume(rollback));
                }
            }
        }
    }

    /** Throws if a secret input that is needed to resume or roll back the run is missing or has changed. */
    public void requireSecrets(boolean rollingBack) throws UsageException {
        if (!rollingBack && goesForward()) {
            RunSecrets.of(events).requireSecretsForExecution(id, secrets);
        } else if (!hasEnded()) {
            RunSecrets.of(events).requireSecretsForRollback(id, secrets);
        }
    }

    public String runId() {
        return id;
    }

    public List<RunEvent> events() {
        return events;
    }

    /** Returns the journal's first start record, which names the hosts, the runbook and the inventories. */
    public RunEvent.RunBegan startEvent() {
        return began;
    }

    /** Returns the inventories that the run was started with. */
    public List<Path> inventoryPaths() {
        return began.call().inventories().stream().map(Path::of).toList();
    }

    /** Returns the given request, with the inventories of this run if it names none. */
    public RunbookLoadRequest completeInventories(RunbookLoadRequest request) {
        return RecordedArguments.addConnectionSettings(
                request.inventories().isEmpty() ? request.withInventories(inventoryPaths()) : request,
                startEvent().call());
    }

    /** Returns the lock request with which this process took over the run, or empty if there was no takeover. */
    public Optional<NodeLockRequest> getLockRequestUsedForTakeover() {
        return claim;
    }

    /** Releases the lock on the local run directory that a takeover has acquired, if the lock is still held. */
    public void releaseDirectoryLock() throws IOException {
        if (lock.isPresent()) {
            lock.get().close();
        }
    }

    /** Sets the codes of the problems that a resume accepts, such as {@link AllowedProblems#UNIT_RUNNING}. */
    public void setAllowedProblems(List<String> codes) {
        allowedProblems = List.copyOf(codes);
    }

    public List<String> allowedProblems() {
        return allowedProblems;
    }

    /** Notes the arguments of {@code -e}, which a suggested resume must repeat. */
    public void setVariables(RunbookLoadRequest given, boolean isPlaybook) {
        printableVariables = RecordedArguments.listPrintableVariables(given, /* mayBeSecretInputs= */ !isPlaybook);
    }

    public ResumeOptions resumeOptions() {
        var inventories = began.call().inventories().stream()
                .filter(path -> !InventoryLoader.isVariablesDirectory(Path.of(path)))
                .toList();
        var newRun = SuggestedCommand.of("apply", began.call().runbookFile())
                .withInventories(inventories)
                .with(new RecordedArguments(began.call().inputs()).listSelectionOptions());
        return new ResumeOptions(id, allowedProblems, printableVariables, newRun);
    }

    public Optional<RunLock> lock() {
        return lock;
    }

    public RunState state() {
        if (state == null) {
            state = JournalFile.replayEvents(events);
        }
        return state;
    }

    /** Returns the plan, which is empty if the run stopped before recording it. */
    public RunPlan plan() {
        return state().plan().orElse(RunPlan.EMPTY);
    }

    /** Returns the parts of the plan that a takeover could not read from the hosts. */
    public Optional<RunEvent.MissingPlanParts> findMissingPlanParts() {
        return RunHistory.findFirst(events, RunEvent.RunPlanned.class).flatMap(RunEvent.RunPlanned::missing);
    }

    public boolean hasEnded() {
        return !RunDecision.isUnfinished(state());
    }

    /** Returns whether the run has finished, and the records on its hosts are enough to take its changes back. */
    public boolean canRevertFromRecords(Catalog catalog) {
        return hasEnded()
                && !RunIdentityGenerator.isSimulatedRunId(id)
                && !hasRecoveryStrategy(catalog)
                && RevertScheduler.findObstacle(id, state()).isEmpty();
    }

    public boolean hasRecoveryStrategy(Catalog catalog) {
        // A strategy reverts only a committed run.
        return !state().isStopped()
                && catalog.extensions(RecoveryStrategy.class).stream()
                        .anyMatch(strategy -> strategy.isResponsibleFor(this));
    }

    public boolean isCommitted() {
        return createCommandSuggester().isRunCommitted();
    }

    /**
     * Returns whether the run's artifacts include the only copy of something that the run replaced: data on a host, the definition of a stopped service, or the files that a revert needs. Such artifacts are removed only when the operator names the run.
     */
    public boolean holdsOnlyCopy() {
        if (hasEndedAs(RunEvent.ExitState.ROLLED_BACK)) {
            return false;
        }
        return createCommandSuggester().canRevert()
                || began.hosts().stream().anyMatch(this::leavesServiceDefinitionAside)
                || plan().streamActions()
                        .flatMap(action -> action.streamEffects(Effect.CreatesDirectory.class))
                        .anyMatch(directory -> OnlyCopyMarker.isMarker(directory.path()));
    }

    /** Returns whether the plan stops a service by moving a file away, and puts no file in its place. */
    private boolean leavesServiceDefinitionAside(String host) {
        var vacated = new HashSet<String>();
        for (var step : plan().steps()) {
            for (var action : step.actionsOn(host)) {
                if (action.direction().appliesToNormalRun()) {
                    action.streamAffectedPaths().forEach(vacated::remove);
                    if (step.roles().contains(StepExecutionRole.STOPS_MEMBERS)
                            || step.roles().contains(StepExecutionRole.BEGINS_OUTAGE)) {
                        action.streamEffects(Effect.MovesPath.class).forEach(move -> vacated.add(move.path()));
                    }
                }
            }
        }
        return !vacated.isEmpty();
    }

    public FollowUpCommandSuggester createCommandSuggester() {
        return new FollowUpCommandSuggester(id, events);
    }

    /**
     * Creates a lock request with a higher epoch (fencing token), so that the hosts reject requests from processes that
     * executed the run earlier.
     */
    public NodeLockRequest createLockRequestForNextEpoch(Clock clock) {
        long epoch = 1
                + streamStartEvents(events)
                        .mapToLong(RunEvent.RunBegan::epoch)
                        .max()
                        .orElse(0);
        return new NodeLockRequest(id, epoch, LockOwnerName.formatOwner(), clock.instant());
    }

    /** Throws if the run cannot be resumed because its runbook or a file to upload has changed. */
    public void requireResumable() throws UsageException {
        if (filesChecked || !goesForward()) {
            return;
        }
        // Ignore changes to the runbook once the run has passed its commit step, because the plan in the journal must
        // then be completed anyway.
        // After a resume, the results file has the hashes, because the operator may have corrected the playbook.
        boolean wasResumed =
                plan().stages().stream().anyMatch(stage -> stage.retriesFrom().isPresent());
        var changed =
                isCommitted() || wasResumed ? List.<String>of() : LocalFileHash.findChangedRunbookFiles(began.call());
        if (!changed.isEmpty()) {
            throw new UsageException(changed.getFirst() + " has changed since run " + id
                    + " was planned, and a run can only be resumed with the confirmed plan. Restore the"
                    + " original file to resume, or "
                    + (hasEnded()
                            ? ""
                            : "run " + SuggestedCommand.of("rollback", id).inBackticks() + " and then ")
                    + "apply the new runbook");
        }
        for (var send : LocalPathRewriter.findPendingTransfers(state())) {
            if (!Files.isReadable(send.source())
                    || !LocalFileHash.computeSha256(send.source()).equals(send.sha256())) {
                throw new UsageException("run " + id + " may still need to upload " + send.source() + " (" + send.size()
                        + " bytes, SHA-256 " + send.sha256()
                        + "), but that file is missing or different on this machine; specify its location with"
                        + " --file FILE"
                        + (isCommitted() || hasEnded()
                                ? ""
                                : ", or roll back the run with "
                                        + SuggestedCommand.of("rollback", id).inBackticks()));
            }
        }
        filesChecked = true;
    }

    /**
     * Throws if the run can no longer be rolled back. This is the case if the run has passed its commit step, or if it
     * has no commit step and has succeeded.
     */
    public void requireUncommitted(Catalog catalog) throws UsageException {
        var run = createCommandSuggester();
        boolean succeeded = hasEndedAs(RunEvent.ExitState.SUCCEEDED);
        var revert = "Use " + SuggestedCommand.of("revert", id).inBackticks();
        if (run.isRunCommitted()) {
            var resume =
                    "If it is unfinished, " + SuggestedCommand.of("resume", id).inBackticks() + " completes it. ";
            throw new UsageException("run " + id + " is committed and cannot be rolled back. "
                    + (succeeded ? "" : resume)
                    + (canRevertFromRecords(catalog)
                            ? revert + " to take its changes back."
                            : run.canRevert()
                                    ? revert + " " + run.describeEffectOfRevertCommand() + "."
                                    : "`runbook revert` does not apply either: " + explainWhyNotRevertible(catalog)));
        }
        if (succeeded) {
            throw new UsageException("run " + id
                    + " succeeded, and only unfinished runs can be rolled back. Its changes are still in place."
                    + (canRevertFromRecords(catalog) ? " " + revert + " to take them back." : ""));
        }
    }

    public boolean hasEndedAs(RunEvent.ExitState ending) {
        return RunHistoryFormatter.findFinalRunState(events).equals(Optional.of(ending));
    }

    /** Explains why a committed run cannot be reverted, and names the alternative. */
    public String explainWhyNotRevertible(Catalog catalog) {
        return catalog.extensions(RecoveryStrategy.class).stream()
                .map(strategy -> strategy.explainWhyNotRevertible(this))
                .reduce((first, second) -> first + "; " + second)
                .orElse("no installed plugin can revert a committed run");
    }
}
