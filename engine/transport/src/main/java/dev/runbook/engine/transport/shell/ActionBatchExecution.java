package dev.runbook.engine.transport.shell;

import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import dev.runbook.api.action.ControllerEvaluatedAction;
import dev.runbook.api.action.Execution;
import dev.runbook.api.action.HostConnection;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.RebootHost;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.ActionListener;
import dev.runbook.engine.transport.BatchResult;
import dev.runbook.engine.transport.shell.TaskWatchdog.TaskStoppedException;
import dev.runbook.engine.transport.shell.result.ActionResultParser;
import dev.runbook.engine.transport.shell.result.CommandResultParser;
import dev.runbook.engine.transport.shell.result.FileChecksum;
import dev.runbook.engine.transport.shell.script.ActionExecution;
import dev.runbook.engine.transport.shell.script.ActionScriptRenderer;
import dev.runbook.engine.transport.shell.script.BatchScriptRenderer;
import dev.runbook.engine.transport.shell.script.PathScriptRenderer;
import dev.runbook.engine.transport.shell.script.PluginScriptLoader;
import dev.runbook.engine.transport.shell.script.UploadGroup;
import dev.runbook.engine.transport.shell.script.WriteGroup;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.RemoteShellSession;
import dev.runbook.engine.transport.shell.wire.ScriptResult;
import dev.runbook.engine.transport.shell.wire.ShellDisconnectedException;
import dev.runbook.engine.transport.shell.wire.ShellOutputDelimiter;
import dev.runbook.engine.transport.shell.wire.Stopwatch;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes one batch of actions. Consecutive actions that run entirely on the host are sent as a single script. Actions
 * that need the runbook process run between those scripts.
 */
final class ActionBatchExecution {
    private static final Logger LOG = LoggerFactory.getLogger(ActionBatchExecution.class);

    private static final int MAX_EDIT_ATTEMPTS = 4;

    private final ActionBatch batch;
    private final List<String> calls;
    private final RemoteShellSession shell;
    private final LocalActionExecutor controllerActions;

    private final Secrets secrets;
    private final UnaryOperator<String> masker;
    private final Duration grace;
    private final ActionListener listener;
    private final StringBuilder script = new StringBuilder();
    private final List<ActionResult> results = new ArrayList<>();
    private boolean opened;
    private boolean closing;
    private boolean rebooting;
    private boolean groupsUploads = true;
    private Stopwatch watch = Stopwatch.createStarted();

    /**
     * Prepares the execution of a batch of actions. Nothing is sent to the host until {@link #run} is called.
     *
     * @throws IllegalArgumentException if an action cannot be expressed as a shell script
     */
    ActionBatchExecution(
            ActionBatch batch,
            RemoteShellSession shell,
            LocalActionExecutor controllerActions,
            Secrets secrets,
            UnaryOperator<String> masker,
            Duration grace,
            ActionListener listener) {
        this.batch = batch;
        this.calls = BatchScriptRenderer.renderActions(batch, secrets);

        this.secrets = secrets;
        this.masker = masker;
        this.shell = shell;
        this.controllerActions = controllerActions;
        this.grace = grace;
        this.listener = listener;
        for (var index = 0; index < calls.size(); index++) {
            new ActionScriptRenderer(batch.identify(index), secrets)
                    .findPluginCall(batch.actions().get(index))
                    .ifPresent(shell::require);
        }
    }

    /**
     * Executes the batch of actions. If the connection is lost, stops and records the outcome of the current action as
     * unknown.
     */
    void run(String session, String token) throws ShellDisconnectedException {
        script.append(BatchScriptRenderer.renderBatchStart(batch, session, token));
        shell.setProgressListener(seen -> listener.onWaiting(results.size(), masker.apply(seen)));
        try {
            for (var index = 0; index < calls.size() && canExecuteNextAction(); index = results.size()) {
                switch (ActionExecution.of(batch, index)) {
                    case ActionExecution.RemoteScriptExecution() -> executeActionsOnHost(index);
                    case ActionExecution.FileUploadExecution(var send) -> {
                        if (!tryUploadGroup(index)) {
                            var sent = uploadFile(index, send);
                            controllerActions.recordUploadResult(send, sent.succeeded());
                            recordResult(sent);
                        }
                    }
                    case ActionExecution.FileEditExecution(var change, var edit) ->
                        recordResult(editFile(index, change, edit));
                    case ActionExecution.FileRelayExecution(var relay) -> recordResult(relayFile(index, relay));
                    case ActionExecution.RebootExecution(var reboot) -> reboot(index, reboot);
                    case ActionExecution.FileDownloadExecution(var fetch) -> recordResult(downloadFile(index, fetch));
                    case ActionExecution.PluginTaskExecution(var task) -> {
                        sendBufferedScript();
                        recordResult(runTask(index, task));
                    }

                    case ActionExecution.MessageExecution(var message) -> {
                        sendBufferedScript();
                        recordResult(new ActionResult.SuccessResult(watch.elapsed(), Optional.of(message)));
                    }
                    case ActionExecution.ProbePollingExecution(var await, var probe) ->
                        recordResult(awaitProbe(await, probe));
                }
            }
        } catch (PreviousBatchStillRunningException e) {
            recordResult(ActionResultParser.createRefusedResult(e.getMessage(), watch));
        } catch (ShellDisconnectedException e) {
            var description = batch.actions().get(results.size()).describe();
            recordResult(ActionResultParser.createUnknownOutcomeResult(
                    "connection lost while waiting for the result of `" + description + "`: " + e.getMessage(), watch));
            throw e;
        }
        finishBatch();
        shell.setProgressListener(_ -> {});
    }

    BatchResult result() {
        return new BatchResult(results);
    }

    private boolean canExecuteNextAction() {
        return !rebooting && (results.isEmpty() || results.getLast().succeeded());
    }

    /** Returns whether the batch of actions was interrupted because an action started a reboot of the host. */
    boolean isRebooting() {
        return rebooting;
    }

    private void reboot(int index, RebootHost reboot)
            throws ShellDisconnectedException, PreviousBatchStillRunningException {
        var outcome = sendAndAwait(index, calls.get(index));
        rebooting = outcome.status() == 0 && outcome.findMarker("rebooting").isPresent();
        if (!rebooting) {
            recordResult(ActionResultParser.parseActionResult(reboot, outcome, watch));
        }
    }

    private void executeActionsOnHost(int from) throws ShellDisconnectedException, PreviousBatchStillRunningException {
        var to = from;
        var delays = new ArrayList<Duration>();
        while (to < calls.size() && ActionExecution.of(batch, to) instanceof ActionExecution.RemoteScriptExecution) {
            var group = WriteGroup.find(batch, to).orElse(null);
            if (group == null) {
                script.append(calls.get(to++));
                delays.add(Duration.ZERO);
            } else {
                script.append(group.render(secrets));
                delays.addAll(Collections.nCopies(group.to() - to, group.resultDelay()));
                to = group.to();
            }
        }
        if (to == calls.size()) {
            closing = true;
            script.append(BatchScriptRenderer.renderBatchEnd());
        }
        sendBufferedScript();
        for (var index = from; index < to && canExecuteNextAction(); index++) {
            var result = awaitScriptResult(index, delays.get(index - from));
            recordResult(ActionResultParser.parseActionResult(batch.actions().get(index), result, watch));
        }
    }

    /** Returns false, without recording a result, if the upload at the index must run alone. */
    private boolean tryUploadGroup(int from) throws ShellDisconnectedException, PreviousBatchStillRunningException {
        var group = groupsUploads ? UploadGroup.find(batch, from).orElse(null) : null;
        if (group == null) {
            return false;
        }
        var writes = group.writes();
        script.append(group.renderUploads(from));
        sendBufferedScript();
        if (awaitScriptResult(from, writes.resultDelay()).status() != 0) {
            // A single upload reports the cause, for the right step.
            groupsUploads = false;
            discardRemainingUploads(group);
            return false;
        }
        shell.sendScript(writes.render(secrets));
        for (int member = 0; member < writes.to() && canExecuteNextAction(); member++) {
            if (batch.actions().get(results.size()) instanceof TransferAction.SendFile) {
                recordResult(new ActionResult.SuccessResult(watch.elapsed()));
            }
            var write = batch.actions().get(results.size());
            var limit = write.deadline().plus(writes.resultDelay()).plus(grace);
            var result = ActionResultParser.parseActionResult(
                    write, shell.awaitResult(member, Deadline.after(limit)), watch);
            if (!result.succeeded()) {
                discardRemainingUploads(group);
            }
            recordResult(result);
        }
        return true;
    }

    private void discardRemainingUploads(UploadGroup group)
            throws ShellDisconnectedException, PreviousBatchStillRunningException {
        var result = sendAndAwait(results.size(), group.renderDiscard(results.size()));
        if (result.status() != 0) {
            LOG.debug("unused uploads stay in the run's directory: {}", result.describeFailure());
        }
    }

    private ActionResult uploadFile(int index, TransferAction.SendFile send)
            throws ShellDisconnectedException, PreviousBatchStillRunningException {
        var begun = sendAndAwait(index, calls.get(index));
        if (begun.status() != 0 || begun.findMarker("already").isPresent()) {
            return ActionResultParser.parseActionResult(send, begun, watch);
        }
        Optional<String> failure;
        try {
            failure = TaskWatchdog.runUntilCancelled(
                    controllerActions.cancelled(),
                    _ -> controllerActions.uploadFile(
                            batch.run(),
                            send,
                            createTransferProgressListener(send.size()),
                            seen -> listener.onWaiting(index, seen)));
        } catch (TaskStoppedException e) {
            failure = Optional.of("upload of " + send.path() + " did not complete: " + e.getMessage());
        }
        if (failure.isPresent()) {
            return abortTransfer(index, failure.get());
        }
        var completion = BatchScriptRenderer.renderAction(
                batch, index, ActionScriptRenderer.renderUploadCompletionCommand(send), true);
        return ActionResultParser.parseActionResult(send, sendAndAwait(index, completion), watch);
    }

    /** Ends the processes of a failed transfer on the host, so that nothing is written after the failure is reported. */
    private ActionResult abortTransfer(int index, String reason)
            throws ShellDisconnectedException, PreviousBatchStillRunningException {
        // The host refuses only if a newer connection has the lock, and that connection ends the processes itself.
        sendAndAwait(index, BatchScriptRenderer.renderQuery(index, List.of("rb_abort_transfer")));
        return ActionResultParser.createFailedResult(reason, watch);
    }

    private ActionResult editFile(int index, PathAction change, PathAction.Edit edit)
            throws ShellDisconnectedException, PreviousBatchStillRunningException {
        for (int attempt = 1; ; attempt++) {
            var read = sendAndAwait(index, calls.get(index));
            // These are failures rather than refusals, because an attempt whose result was lost may have changed the
            // file.
            if (read.status() != 0) {
                return ActionResultParser.createFailedResult(read.describeFailure(), watch);
            }
            boolean isMissing = read.findMarker("missing").isPresent();
            Optional<byte[]> content = isMissing ? Optional.empty() : Optional.of(read.collectOutput());
            try {
                script.append(BatchScriptRenderer.renderAction(
                        batch,
                        index,
                        new PathScriptRenderer(change, batch.records().get(index), secrets)
                                .renderEditCompletion(edit, content),
                        true));
            } catch (IllegalArgumentException e) {
                return ActionResultParser.createFailedResult(e.getMessage(), watch);
            }
            sendBufferedScript();
            var written = awaitScriptResult(index);
            if (written.findMarker("outdated").isEmpty() || attempt == MAX_EDIT_ATTEMPTS) {
                return ActionResultParser.parseActionResult(change, written, watch);
            }
            listener.onWaiting(index, written.describeFailure());
            shell.sendScript(BatchScriptRenderer.renderRetryPause(index, Duration.ofSeconds(1)));
            var pause = awaitScriptResult(index);
            if (pause.status() != 0) {
                return ActionResultParser.parseActionResult(change, pause, watch);
            }
        }
    }

    private ActionResult relayFile(int index, TransferAction.RelayFile relay)
            throws ShellDisconnectedException, PreviousBatchStillRunningException {
        var begun = sendAndAwait(index, calls.get(index));
        if (begun.status() != 0) {
            return ActionResultParser.parseActionResult(relay, begun, watch);
        }
        String sha256;
        try {
            sha256 = TaskWatchdog.runUntilCancelled(
                    controllerActions.cancelled(),
                    _ -> new FileRelay(
                                    batch.run(),
                                    relay,
                                    controllerActions.node(),
                                    controllerActions.cancelled(),
                                    /* compresses= */ false)
                            .execute(this::createTransferProgressListener));
        } catch (IOException e) {
            // The broken connection may be that of the source. The destination file is untouched in any case.
            return abortTransfer(index, String.valueOf(e.getMessage()));
        }
        script.append(
                BatchScriptRenderer.renderAction(batch, index, List.of("rb_finish_relay", relay.path(), sha256), true));
        sendBufferedScript();
        return ActionResultParser.parseActionResult(relay, awaitScriptResult(index), watch);
    }

    private ActionResult downloadFile(int index, TransferAction.FetchFile fetch)
            throws ShellDisconnectedException, PreviousBatchStillRunningException {
        var measured = sendAndAwait(index, calls.get(index));
        if (measured.status() != 0) {
            return ActionResultParser.parseActionResult(fetch, measured, watch);
        }
        var checksum = FileChecksum.of(measured);
        try {
            return TaskWatchdog.runUntilCancelled(
                    controllerActions.cancelled(),
                    _ -> controllerActions.downloadFile(
                            fetch, checksum, watch, createTransferProgressListener(checksum.size())));
        } catch (TaskStoppedException e) {
            return ActionResultParser.createFailedResult(
                    "download of " + fetch.path() + " did not complete: " + e.getMessage(), watch);
        }
    }

    private LongConsumer createTransferProgressListener(long total) {
        var index = results.size();
        return bytes -> {
            // The thread of an upload may still write after the host has reported a failure.
            synchronized (results) {
                if (results.size() == index) {
                    listener.onTransferProgress(index, bytes, OptionalLong.of(total));
                }
            }
        };
    }

    /** Runs a plugin's task as one action of the batch, which must already be open. */
    private ActionResult runTask(int index, Execution.ControllerTask task) throws ShellDisconnectedException {
        // A task that is merely late may still be moving data, so the limit counts from its last report.
        var limit = batch.actions()
                .get(index)
                .deadline()
                .plus(controllerActions.node().stallLimit());
        var disconnect = new AtomicReference<ShellDisconnectedException>();
        ActionResult result;
        try {
            result = TaskWatchdog.run(
                            limit,
                            controllerActions.cancelled(),
                            watchdog -> task.run(new TaskContext(index, watchdog, disconnect::set)))
                    .withDuration(watch.elapsed());
        } catch (NodeUnreachableException | TaskStoppedException e) {
            result = ActionResultParser.createFailedResult(e.getMessage(), watch);
        } catch (RuntimeException | LinkageError e) {
            // A defect in a plugin must lead to a rollback, and not end the controller in the middle of a step.
            result = ActionResultParser.createFailedResult("the action threw " + e, watch);
            LOG.error("an action threw {}", masker.apply(Throwables.getStackTraceAsString(e)));
        }
        var lost = disconnect.get();
        if (lost != null) {
            throw lost;
        }
        return result;
    }

    private final class TaskContext implements Execution.Context {
        private final int index;
        private final TaskWatchdog watchdog;
        private final Consumer<ShellDisconnectedException> onDisconnect;

        TaskContext(int index, TaskWatchdog watchdog, Consumer<ShellDisconnectedException> onDisconnect) {
            this.index = index;
            this.watchdog = watchdog;
            this.onDisconnect = onDisconnect;
        }

        private void recordProgress() {
            if (TaskWatchdog.isCurrentTaskAbandoned()) {
                throw new CancellationException();
            }
            watchdog.recordProgress();
        }

        @Override
        public HostConnection host() {
            return controllerActions.node();
        }

        @Override
        public boolean isCancelled() {
            return controllerActions.cancelled().getAsBoolean();
        }

        @Override
        public void reportStatus(String status) {
            recordProgress();
            listener.onWaiting(index, masker.apply(status));
        }

        @Override
        public void reportTransfer(long bytes, long total) {
            recordProgress();
            listener.onTransferProgress(index, bytes, OptionalLong.of(total));
        }

        @Override
        public ActionResult finishOnHost(ShellCall call) {
            // The host enforces the deadline and the cancellation of the call, and its outcome must stay known.
            if (!watchdog.suspend()) {
                throw new CancellationException();
            }
            shell.require(call);
            shell.sendScript(
                    BatchScriptRenderer.renderAction(batch, index, PluginScriptLoader.render(call, secrets), true));
            try {
                return ActionResultParser.parseActionResult(
                        batch.actions().get(index), awaitScriptResult(index), watch);
            } catch (ShellDisconnectedException e) {
                onDisconnect.accept(e);
                return ActionResultParser.createUnknownOutcomeResult("connection lost: " + e.getMessage(), watch);
            } finally {
                watchdog.resume();
            }
        }
    }

    private ActionResult awaitProbe(WaitForProbeAction await, Probe probe)
            throws ShellDisconnectedException, PreviousBatchStillRunningException {
        sendBufferedScript();
        var connected = new AtomicBoolean(true);
        var index = results.size();
        return controllerActions.awaitProbe(
                await,
                probe,
                watch,
                seen -> listener.onWaiting(index, seen),
                () -> queryDuringWait(connected, List.of("rb_require_lock"))
                        .flatMap(result -> result.findMarker("fenced"))
                        .map(ShellOutputDelimiter::text),
                () -> controllerActions
                        .node()
                        .findTimeoutDiagnosis(probe)
                        .flatMap(call -> {
                            shell.require(call);
                            return queryDuringWait(connected, PluginScriptLoader.render(call, secrets));
                        })
                        .map(ScriptResult::decodeOutput)
                        .orElse(""));
    }

    /** Runs a query in the remote shell. Returns empty, and clears {@code connected}, if the shell has disconnected. */
    private Optional<ScriptResult> queryDuringWait(AtomicBoolean connected, List<String> call) {
        if (!connected.get()) {
            return Optional.empty();
        }
        try {
            return Optional.of(shell.query(call, Deadline.after(grace)));
        } catch (ShellDisconnectedException e) {
            // Polling the probe does not need the remote shell, so keep polling. The next action will reconnect.
            connected.set(false);
            return Optional.empty();
        }
    }

    private ScriptResult awaitScriptResult(int index) throws ShellDisconnectedException {
        return awaitScriptResult(index, Duration.ZERO);
    }

    private ScriptResult awaitScriptResult(int index, Duration delay) throws ShellDisconnectedException {
        return shell.awaitResult(
                index,
                Deadline.after(batch.actions().get(index).deadline().plus(delay).plus(grace)));
    }

    private ScriptResult sendAndAwait(int index, String call)
            throws ShellDisconnectedException, PreviousBatchStillRunningException {
        script.append(call);
        sendBufferedScript();
        return awaitScriptResult(index);
    }

    /** Sends the buffered script to the host. The first call also waits until no earlier batch is running there. */
    private void sendBufferedScript() throws ShellDisconnectedException, PreviousBatchStillRunningException {
        // The script buffer may be empty if the previous action ran in this process rather than on the host.
        if (!script.isEmpty()) {
            shell.sendScript(script.toString());
            script.setLength(0);
        }
        if (opened) {
            return;
        }
        opened = true;
        var deadline = Deadline.after(
                BatchScriptRenderer.computeBatchStartTimeout(batch).plus(grace));
        for (var mark = shell.readNextMarker(deadline);
                !mark.hasType("opened");
                mark = shell.readNextMarker(deadline)) {
            if (mark.hasType("blocked")) {
                throw new PreviousBatchStillRunningException(mark.text());
            }
        }
    }

    /** Thrown when a batch of actions cannot start because an earlier batch is still running on the host. */
    private static final class PreviousBatchStillRunningException extends Exception {
        PreviousBatchStillRunningException(String reason) {
            super(reason);
        }
    }

    private void finishBatch() throws ShellDisconnectedException {
        if (!closing) {
            shell.sendScript(script + BatchScriptRenderer.renderBatchEnd());
        }
        shell.awaitMarker("closed", Deadline.after(grace));
    }

    /** Records an action's result with secrets masked, because a command may print a file that contains a secret. */
    private void recordResult(ActionResult unmasked) {
        var result = unmasked;
        if (unmasked instanceof ActionResult.FailedResult(var failure, var took, var output)) {
            result = new ActionResult.FailedResult(
                    mask(failure, text -> SecretMasker.maskSecrets(masker.apply(text))),
                    took,
                    output.map(this::maskOutput));
        } else if (unmasked instanceof ActionResult.PreconditionFailedResult(var failure, var took)) {
            result = new ActionResult.PreconditionFailedResult(mask(failure, masker), took);
        } else if (unmasked instanceof ActionResult.SuccessResult(var took, var note, var output, var ignored)) {
            boolean quotesOutput = batch.actions().get(results.size()) instanceof ControllerEvaluatedAction;
            result = new ActionResult.SuccessResult(
                    took, quotesOutput ? note.map(masker) : note, output.map(this::maskOutput), ignored);
        }
        // The description and the output of an action can quote a user's values. The journal has both.
        LOG.debug(
                "{}: {} of run {} ended with {} in {} ms",
                controllerActions.node().name(),
                batch.actions().get(results.size()).kind(),
                batch.run(),
                result.getClass().getSimpleName(),
                result.took().toMillis());
        synchronized (results) {
            results.add(result);
        }
        listener.onFinished(results.size() - 1, result);
        watch = Stopwatch.createStarted();
    }

    private CommandResult maskOutput(CommandResult output) {
        return CommandResultParser.maskOutput(batch.actions().get(results.size()), output, masker);
    }

    private static OperationFailure mask(OperationFailure failure, UnaryOperator<String> masker) {
        return new OperationFailure(
                masker.apply(failure.summary()),
                failure.command(),
                failure.exitCode(),
                masker.apply(failure.stderr()),
                failure.mismatches().map(values -> Map.copyOf(Maps.transformValues(values, masker::apply))),
                failure.kind());
    }
}
