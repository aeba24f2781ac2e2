package dev.runbook.engine.runtime.simulator;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createResultForUnsentAction;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.runtime.execute.ActionSequenceNumbers;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.ActionListener;
import dev.runbook.engine.transport.BatchResult;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeJournal;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeLockResult;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** A simulated host that satisfies the same contract as a real host. A fault can be injected into any action. */
public final class SimulatedNode implements Node, SimulatedHost {

    /**
     * The number of consecutive polls without progress on other hosts after which a wait action fails. Counting polls
     * instead of measuring time avoids spurious timeouts on a busy test machine.
     */
    private static final int MAX_IDLE_POLLS = 20;

    private static final long POLL_INTERVAL_MILLIS = 20;

    private static final Duration STALL = Duration.ofMillis(30);

    private final String name;
    private final Simulation simulation;
    final SimulatedFileSystem tree = new SimulatedFileSystem();
    final SimulatedServiceManager services;
    private final List<String> executedActions = new ArrayList<>();
    private final List<String> undoActions = new ArrayList<>();
    final List<ExecutedCommandOrReboot> executions = new ArrayList<>();
    private final Set<Integer> stepsWithFailedUndo = new HashSet<>();
    final List<HostModel> models = new ArrayList<>();
    final Map<String, HostQueryResult.ToolInfo> tools = new HashMap<>();
    private final Map<String, String> state = new TreeMap<>();
    private final PluginFileEditor pluginFiles = new PluginFileEditor(tree);
    final SimulatedCommandRunner commands;
    private final SimulatedProbeEvaluator probes;
    private final SimulatedQueryExecutor queries;
    private final SimulatedActionExecutor actions;
    private final FaultInjector faults;
    private final SimulatedNodeLock lock;
    /** The virtual time since the start of the simulation. */
    private Duration now = Duration.ZERO;

    private boolean reachable = true;
    private boolean working;
    private boolean cancelled;
    private boolean interrupted;

    /** The record name of the current action. */
    String currentRecord = "";

    SimulatedNode(String name, Simulation simulation) {
        this.name = name;
        this.simulation = simulation;
        this.services = new SimulatedServiceManager(this);
        this.commands = new SimulatedCommandRunner(tree);
        this.queries = new SimulatedQueryExecutor(this);
        this.actions = new SimulatedActionExecutor(this);
        this.faults = new FaultInjector(this);
        this.probes = new SimulatedProbeEvaluator(this);
        this.lock = new SimulatedNodeLock(name);
        simulation.registerFileSystem(name, tree);
    }

    public Simulation simulation() {
        return simulation;
    }

    public String currentRunId() {
        return lock.holderRunId();
    }

    /** Returns whether the current action must leave only the effect that an interruption could leave behind. */
    public boolean isActionInterrupted() {
        return interrupted;
    }

    /** Adds a binary to the host's search path. The content of a simulated binary is its version. */
    public void installTool(String program, HostQueryResult.ToolInfo tool) {
        tools.put(program, tool);
        if (tool.path().startsWith("/") && !tree.exists(tool.path())) {
            tree.createEntry(tool.path(), tool.version(), new PathAttributes("0755", 0, 0));
        }
    }

    /** Returns the first answer that one of the host's models gives. */
    <T> Optional<T> findInModels(Function<HostModel, Optional<T>> question) {
        return models.stream().map(question).flatMap(Optional::stream).findFirst();
    }

    void advanceTime(Duration time) {
        now = now.plus(time);
    }

    @Override
    public List<String> listOperationsAssumedToSucceed() {
        synchronized (simulation) {
            return commands.assumptions();
        }
    }

    /** A command or reboot that took effect on the host. Unlike other actions, these are not idempotent. */
    public record ExecutedCommandOrReboot(int step, boolean undo, Action action) {}

    /** Returns the mutating commands and the reboots that took effect, in order. */
    public List<ExecutedCommandOrReboot> executedCommandsAndReboots() {
        return Collections.unmodifiableList(executions);
    }

    public Set<Integer> stepsWithFailedUndo() {
        return Set.copyOf(stepsWithFailedUndo);
    }

    public FaultInjector faultInjector() {
        return faults;
    }

    /** Returns descriptions of the actions that the host received, in order, excluding undo actions. */
    public List<String> executedActions() {
        return Collections.unmodifiableList(executedActions);
    }

    /** Returns descriptions of the undo actions that the host received, in order. */
    public List<String> executedUndoActions() {
        return Collections.unmodifiableList(undoActions);
    }

    /** Returns the host's simulated file system, so that callers can modify files outside a run. */
    public SimulatedFileSystem fileSystem() {
        return tree;
    }

    public SimulatedServiceManager serviceManager() {
        return services;
    }

    public boolean isLocked() {
        return lock.isHeld();
    }

    public void setReachable(boolean isReachable) {
        reachable = isReachable;
        simulation.setServicesStoppable(name, isReachable);
    }

    /** Returns the state of the simulated host, excluding the run's working directories. */
    public SimulatedNodeState captureState(String run) {
        synchronized (simulation) {
            return SimulatedNodeState.of(this, run);
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Optional<String> readFile(String path) {
        return tree.isDirectory(path) ? Optional.empty() : tree.findContent(path);
    }

    @Override
    public void writeFile(String path, String content) {
        pluginFiles.write(path, content, isLocked());
    }

    @Override
    public void removeFile(String path) {
        pluginFiles.remove(path);
    }

    @Override
    public boolean isUnitActive(String unit) {
        return services.runningStateByUnit().getOrDefault(unit, true);
    }

    @Override
    public void setUnitActive(String unit, boolean active) {
        if (!isLocked() && services.properties(unit).isEmpty()) {
            services.install(unit, Map.of(), active);
        }
        services.setActive(unit, active);
    }

    @Override
    public Map<String, String> state() {
        return state;
    }

    @Override
    public Map<String, String> record() {
        return lock.getOrCreateRunDirectory(currentRunId())
                .pluginRecords
                .computeIfAbsent(currentRecord, _ -> new TreeMap<>());
    }

    @Override
    public void recordAssumption(String sentence) {
        commands.recordAssumption(sentence);
    }

    @Override
    public <T> T model(Class<T> type) {
        return SimulatedNodeSet.selectModel(models, type);
    }

    @Override
    public <T> T service(Class<T> type) {
        return model(type);
    }

    @Override
    public Optional<Clock> findVirtualClock() {
        return Optional.of(simulation.virtualClock());
    }

    @Override
    public BatchResult execute(ActionBatch batch, ActionListener listener) {
        if (!reachable && !batch.actions().isEmpty()) {
            // Fail the first action without executing it, as happens when a real host cannot be reached.
            var unsent = createResultForUnsentAction(name + " is unreachable");
            listener.onFinished(0, unsent);
            return new BatchResult(List.of(unsent));
        }
        synchronized (simulation) {
            working = true;
            cancelled = false;
            // A rollback undoes a step with a precondition on one host at a time, so the hosts share no start time.
            boolean isSequential = ActionSequenceNumbers.isUndo(batch.numbers().getFirst())
                    && batch.actions().getFirst() instanceof WaitForProbeAction wait
                    && wait.probe().isRollbackPrecondition();
            now = simulation
                    .virtualClock()
                    .beginActionBatch(batch.run() + "/" + batch.epoch() + "/"
                            + batch.numbers().getFirst() + (isSequential ? "/" + name : ""));
        }
        try {
            return executeBatch(batch, listener);
        } finally {
            simulation.virtualClock().endActionBatch();
        }
    }

    private BatchResult executeBatch(ActionBatch batch, ActionListener listener) {
        var results = new ArrayList<ActionResult>();
        while (results.size() < batch.actions().size()) {
            int index = results.size();
            var result = executeAction(batch, index, found -> listener.onWaiting(index, found));
            results.add(result);
            // The listener may simulate a crash of the runbook process at this point. The result of the last action is
            // then never recorded.
            listener.onFinished(results.size() - 1, result);
            if (!result.succeeded()) {
                break;
            }
        }
        continueAfterDisconnect(batch, results.size());
        synchronized (simulation) {
            working = false;
            lock.getOrCreateRunDirectory(batch.run()).endBatch();
        }
        return new BatchResult(results);
    }

    /** Executes the remaining actions of a batch after a simulated connection loss, as a real host would. */
    private void continueAfterDisconnect(ActionBatch batch, int done) {
        int sent = batch.actions().size();
        for (int index = done; faults.continuesAfterDisconnect && index < sent; index++) {
            faults.continuesAfterDisconnect =
                    executeAction(batch, index, _ -> {}).succeeded();
        }
        faults.continuesAfterDisconnect = false;
    }

    private ActionResult executeAction(ActionBatch batch, int position, Consumer<String> onStatus) {
        var action = batch.actions().get(position);
        long number = batch.numbers().get(position);
        synchronized (simulation) {
            currentRecord = batch.records().get(position);
            if (action instanceof FileAction.ArchiveRetainedPaths) {
                // This action is in no plan and cannot affect the outcome of a run, so it gets no number and no fault.
                return lock.checkAccess(batch.run(), batch.epoch())
                        .orElseGet(() -> actions.apply(action, number, false));
            }
            boolean undo = ActionSequenceNumbers.isUndo(number);
            var past = undo ? undoActions : executedActions;
            int index = past.size();
            past.add(action.describe());
            if (cancelled) {
                return createResultForUnsentAction("cancelled before the action started");
            }
            var rejection = action.changesHostState()
                    ? lock.checkAccess(batch.run(), batch.epoch())
                    : Optional.<ActionResult>empty();
            if (rejection.isPresent()) {
                return rejection.get();
            }
            if (!undo && faults.stallsAt(index) && !stallAction()) {
                return createFailedResult("cancelled");
            }
            var begun = now;
            services.setTime(begun);
            models.forEach(model -> model.onActionStart(number));
            var result = executeWithJournal(batch, action, number, faults.findFault(undo, index), onStatus);
            if (undo && !result.succeeded()) {
                simulation.setServicesStoppable(name, false);
                stepsWithFailedUndo.add(ActionSequenceNumbers.toUndoStepIndex(number));
            }
            services.setTime(now);
            models.forEach(HostModel::onActionEnd);
            simulation.virtualClock().updateHostTime(now);
            simulation.signalProgress();
            return result.withDuration(now.minus(begun));
        }
    }

    private ActionResult executeWithJournal(
            ActionBatch batch, Action action, long number, Optional<SimulatedFault> fault, Consumer<String> onStatus) {
        boolean arrives = action.changesHostState() && !fault.equals(Optional.of(InjectedFaultType.LOST_BEFORE));
        if (arrives) {
            lock.getOrCreateRunDirectory(batch.run()).recordStart(batch.epoch(), number);
        }
        var result = faults.isBlockedByFullDisk(action)
                ? createFailedResult("no space left on device")
                : fault.map(injected -> faults.execute(
                                action, injected, partial -> simulateAction(action, number, partial, onStatus)))
                        .orElseGet(() -> simulateAction(action, number, false, onStatus));
        if (arrives && !fault.equals(Optional.of(InjectedFaultType.NODE_DIES))) {
            lock.getOrCreateRunDirectory(batch.run()).recordResult(batch.epoch(), number, result);
        }
        return result;
    }

    private ActionResult simulateAction(Action action, long number, boolean partial, Consumer<String> onStatus) {
        interrupted = partial;
        advanceTime(findInModels(model -> model.estimateDuration(action))
                .orElseGet(() -> SimulatedLatencies.estimateDuration(action)));
        return action instanceof WaitForProbeAction await
                ? awaitProbe(await, onStatus)
                : actions.apply(action, number, partial);
    }

    public void requireReachable() throws NodeUnreachableException {
        if (!reachable) {
            throw new NodeUnreachableException(name + " is unreachable", "check that the host is running");
        }
    }

    @Override
    public NodeLockResult acquireLock(
            NodeLockRequest claim, int records, Optional<NodeLockRequest.RunMetadataFile> text)
            throws NodeUnreachableException {
        requireReachable();
        return lock.acquireLock(claim, text);
    }

    @Override
    public void appendJournalNote(NodeLockRequest claim, String line) throws NodeUnreachableException {
        requireReachable();
        lock.requireHeldBy(claim);
        synchronized (simulation) {
            simulation.onJournalNote(name, line);
            lock.getOrCreateRunDirectory(claim.run()).appendNote(claim.epoch(), line);
        }
    }

    @Override
    public void appendRunFile(NodeLockRequest claim, String fileName, String text, int records)
            throws NodeUnreachableException {
        writeRunFile(claim, fileName, readRunFile(claim.run(), fileName).orElse("") + text);
    }

    @Override
    public void writeRunFile(NodeLockRequest claim, String fileName, String text) throws NodeUnreachableException {
        writeRunFile(claim, new NodeLockRequest.RunMetadataFile(fileName, () -> text));
    }

    @Override
    public void writeRunFile(NodeLockRequest claim, NodeLockRequest.RunMetadataFile file)
            throws NodeUnreachableException {
        requireReachable();
        lock.requireHeldBy(claim);
        lock.getOrCreateRunDirectory(claim.run()).runFiles.put(file.name(), file);
    }

    @Override
    public Optional<String> readRunFile(String run, String fileName) throws NodeUnreachableException {
        requireReachable();
        return Optional.ofNullable(lock.getOrCreateRunDirectory(run).runFiles.get(fileName))
                .map(NodeLockRequest.RunMetadataFile::text);
    }

    @Override
    public NodeJournal readJournal(String run) throws NodeUnreachableException {
        requireReachable();
        synchronized (simulation) {
            return lock.readJournal(run);
        }
    }

    @Override
    public List<String> listRuns() throws NodeUnreachableException {
        requireReachable();
        return lock.listRuns();
    }

    @Override
    public void releaseLock(NodeLockRequest claim) throws NodeUnreachableException {
        requireReachable();
        lock.release(claim);
    }

    @Override
    public ProbeResult evaluateProbe(Probe probe, Duration deadline) throws NodeUnreachableException {
        requireReachable();
        synchronized (simulation) {
            return probes.check(probe);
        }
    }

    @Override
    public List<HostQueryResult> query(List<HostQuery> requests, Duration deadline) throws NodeUnreachableException {
        requireReachable();
        synchronized (simulation) {
            return requests.stream().map(queries::execute).toList();
        }
    }

    @Override
    public void cancel() {
        synchronized (simulation) {
            cancelled = working;
            simulation.notifyAll();
        }
    }

    @Override
    public void close() {}

    /** Stalls an action briefly. Returns false if the action was cancelled. */
    private boolean stallAction() {
        var until = System.nanoTime() + STALL.toNanos();
        for (var remaining = STALL.toMillis(); remaining > 0 && !cancelled; ) {
            waitForProgress(remaining);
            remaining = Duration.ofNanos(until - System.nanoTime()).toMillis();
        }
        return !cancelled;
    }

    /**
     * Waits for a probe to succeed. If the result does not depend on other hosts, fails after the first unsuccessful
     * poll. Otherwise, fails when the other hosts stop making progress. Releases the Java lock on the simulation
     * while waiting.
     *
     * @param onStatus receives the observed state after each unsuccessful poll
     */
    private ActionResult awaitProbe(WaitForProbeAction await, Consumer<String> onStatus) {
        int idlePolls = 0;
        var seen = simulation.progress();
        while (true) {
            var result = probes.check(await.probe());
            if (result instanceof ProbeResult.ProbeSuccess(var warning)) {
                return advanceTimeUntilProbeSucceeds(await, warning);
            }
            var failure = (ProbeResult.ProbeFailure) result;
            var found = failure.observation();
            if (failure.permanent()) {
                return failure.toFailedResult(found, Duration.ZERO);
            }
            if (cancelled) {
                return failure.toFailedResult("cancelled; last status: " + found, Duration.ZERO);
            }
            idlePolls = simulation.progress() == seen ? idlePolls + 1 : 0;
            seen = simulation.progress();
            if (idlePolls > MAX_IDLE_POLLS || !await.probe().runsOnController()) {
                advanceTime(await.deadline());
                return await.probe().isAdvisory()
                        ? new ActionResult.SuccessResult(Duration.ZERO, Optional.of(found))
                        : failure.toFailedResult(formatTimeout(await, found), Duration.ZERO);
            }
            onStatus.accept(found);
            waitForProgress(POLL_INTERVAL_MILLIS);
        }
    }

    /** Advances virtual time to the point at which the probe succeeds. Fails if that would exceed the timeout. */
    private ActionResult advanceTimeUntilProbeSucceeds(WaitForProbeAction await, Optional<String> warning) {
        var remaining = probes.computeEarliestSuccessTime(await.probe()).minus(now);
        if (remaining.compareTo(await.deadline()) > 0) {
            advanceTime(await.deadline());
            return createFailedResult(
                    formatTimeout(await, "the simulated operation needs " + remaining.toSeconds() + " s to complete"));
        }
        if (remaining.isPositive()) {
            advanceTime(remaining);
        }
        return new ActionResult.SuccessResult(Duration.ZERO, warning);
    }

    private static String formatTimeout(WaitForProbeAction await, String found) {
        return "waited " + await.deadline().toSeconds() + " s: " + found;
    }

    private void waitForProgress(long milliseconds) {
        try {
            simulation.wait(milliseconds);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
