package dev.runbook.engine.transport.shell;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.ActionListener;
import dev.runbook.engine.transport.BatchResult;
import dev.runbook.engine.transport.LoginRejectedException;
import dev.runbook.engine.transport.shell.result.ActionResultParser;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.Stopwatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Waits for a host to reboot, and then executes the remaining actions of the batch. The reboot action runs again first,
 * and succeeds because it finds a new boot ID.
 */
final class RebootHandler {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /**
     * The longer polling interval after a failed login. Failed logins are normal during a reboot, but sshd penalizes
     * them.
     */
    private static final Duration POLL_INTERVAL_AFTER_REJECTED_LOGIN = Duration.ofSeconds(5);

    /** The timeout for each poll, because a host that shuts down may leave the connection open without responding. */
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(10);

    /** How long a cancellation waits for the host to go down, so that the shutdown does not interrupt a rollback. */
    private static final Duration SHUTDOWN_GRACE = Duration.ofSeconds(30);

    private final RemoteShellNode node;
    private final ActionBatch batch;
    private final List<ActionResult> results;
    private final ActionListener listener;
    private final int rebootIndex;
    private final Stopwatch watch = Stopwatch.createStarted();
    private volatile boolean cancelled;

    /**
     * Creates an object that continues a batch of actions after a reboot.
     *
     * @param before the results of the actions before the reboot
     */
    RebootHandler(RemoteShellNode node, ActionBatch batch, BatchResult before, ActionListener listener) {
        this.node = node;
        this.batch = batch;
        this.results = new ArrayList<>(before.results());
        this.listener = listener;
        this.rebootIndex = results.size();
    }

    void cancel() {
        cancelled = true;
    }

    BatchResult completeBatch() {
        var failure = awaitNewBoot();
        if (failure.isPresent()) {
            recordResult(ActionResultParser.createFailedResult(failure.get(), watch));
        } else {
            executeRemainingActions();
        }
        return new BatchResult(results);
    }

    /**
     * Waits until the host reports a new boot ID. Returns empty on success, and otherwise the reason why the wait
     * failed.
     */
    private Optional<String> awaitNewBoot() {
        var timeout = batch.actions().get(rebootIndex).deadline();
        var call = List.of(
                "rb_check_reboot", batch.run(), Long.toString(batch.numbers().get(rebootIndex)));
        while (true) {
            var interval = POLL_INTERVAL;
            boolean down = false;
            String status;
            try {
                var outcome = node.pollWithShellCall(call, POLL_TIMEOUT);
                if (outcome.findMarker("rebooted").isPresent()) {
                    return cancelled
                            ? Optional.of("the action was cancelled, but the host had already rebooted")
                            : Optional.empty();
                }
                if (outcome.findMarker("failed").isPresent()) {
                    return Optional.of(outcome.describeFailure());
                }
                status = "the host has not shut down yet";
            } catch (NodeUnreachableException e) {
                down = true;
                status = "the host is not reachable yet: " + e.formatMessageWithoutHost(node.name());
                interval = e instanceof LoginRejectedException ? POLL_INTERVAL_AFTER_REJECTED_LOGIN : POLL_INTERVAL;
            }
            if (watch.elapsed().compareTo(timeout) >= 0) {
                return Optional.of(ActionResultParser.formatWaitFailure(watch.elapsed(), status));
            }
            listener.onWaiting(rebootIndex, status);
            if ((cancelled && (down || watch.elapsed().compareTo(SHUTDOWN_GRACE) >= 0))
                    || !Deadline.trySleep(interval)) {
                return Optional.of("cancelled; last status: " + status);
            }
        }
    }

    private void executeRemainingActions() {
        node.execute(batch.slice(rebootIndex, batch.actions().size()), new ActionListener() {
            @Override
            public void onFinished(int index, ActionResult result) {
                recordResult(index == 0 ? toRebootResult(result) : result);
            }

            @Override
            public void onWaiting(int index, String status) {
                listener.onWaiting(rebootIndex + index, status);
            }

            @Override
            public void onTransferProgress(int index, long bytes, OptionalLong total) {
                listener.onTransferProgress(rebootIndex + index, bytes, total);
            }
        });
    }

    /**
     * Adjusts the result of the reboot action, which must not report that nothing changed once the host has rebooted.
     */
    private ActionResult toRebootResult(ActionResult result) {
        return result instanceof ActionResult.UndeliveredResult notSent
                ? new ActionResult.UnknownOutcomeResult(notSent.failure(), watch.elapsed())
                : result.withDuration(watch.elapsed());
    }

    private void recordResult(ActionResult result) {
        results.add(result);
        listener.onFinished(results.size() - 1, result);
    }
}
