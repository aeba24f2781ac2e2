package dev.runbook.engine.transport.shell.script;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatSeconds;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.transport.ActionBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Renders a batch of actions as lines of a shell script. Each line identifies its batch and action. */
public final class BatchScriptRenderer {
    private BatchScriptRenderer() {}

    public static String renderBatchStart(ActionBatch batch, String session, String token) {
        return renderFunctionCall(
                "rb_open_batch",
                List.of(
                        batch.run(),
                        Long.toString(batch.epoch()),
                        session,
                        token,
                        startsWithDetachedAction(batch)
                                ? Long.toString(batch.numbers().getFirst())
                                : "-",
                        formatSeconds(computeBatchStartTimeout(batch))));
    }

    /** Renders a shell call that only waits for the actions that were sent over the previous connection to the host. */
    public static String renderWaitForPendingActions(ActionBatch inDoubt, String session) {
        return renderFunctionCall(
                "rb_open_batch",
                List.of(
                        inDoubt.run(),
                        Long.toString(inDoubt.epoch()),
                        session,
                        "-",
                        "any",
                        formatSeconds(Duration.ofSeconds(20).plus(findLongestTimeoutOfBackgroundActions(inDoubt)))));
    }

    /** Returns the longest timeout among the actions that keep running after their shell exits. */
    public static Duration findLongestTimeoutOfBackgroundActions(ActionBatch batch) {
        return batch.actions().stream()
                .filter(BatchScriptRenderer::isBackgroundAction)
                .map(Action::deadline)
                .max(Duration::compareTo)
                .orElse(Duration.ZERO);
    }

    /**
     * Returns whether the first action of the batch can keep running after its shell exits. If so, the batch must wait
     * for any earlier execution of that action.
     */
    private static boolean startsWithDetachedAction(ActionBatch batch) {
        return !batch.actions().isEmpty() && isBackgroundAction(batch.actions().getFirst());
    }

    private static boolean isBackgroundAction(Action action) {
        return action instanceof RunCommandAction
                || (action instanceof PluginAction plugin && plugin.reattachesToProcess());
    }

    /** Returns how long a batch of actions waits for an earlier batch on the same host to finish. */
    public static Duration computeBatchStartTimeout(ActionBatch batch) {
        var usual = Duration.ofSeconds(20);
        return startsWithDetachedAction(batch)
                ? usual.plus(batch.actions().getFirst().deadline())
                : usual;
    }

    /** Renders a shell call that pauses before a failed action is retried, and lets the batch continue. */
    public static String renderRetryPause(int index, Duration delay) {
        return renderFunctionCall("rb_pause_before_retry", List.of(Integer.toString(index), formatSeconds(delay)));
    }

    /** Renders a script, with the result index 0, that marks its shell as the receiver of a file for a run. */
    public static String renderReceiverStart(String run) {
        return renderFunctionCall("rb_mark_receiver", List.of(run)) + renderQuery(0, List.of("true"));
    }

    public static String renderBatchEnd() {
        return "rb_close_batch\n";
    }

    /**
     * Renders one script line per action, in order. For a file transfer, the line only prepares the transfer on the
     * host. For an action that runs in the runbook process, the line is empty.
     */
    public static List<String> renderActions(ActionBatch batch, Secrets secrets) {
        var lines = new ArrayList<String>();
        for (var action : batch.actions()) {
            var index = lines.size();
            var script = new ActionScriptRenderer(batch.identify(index), secrets);
            lines.add(
                    switch (ActionExecution.of(batch, index)) {
                        case ActionExecution.RemoteScriptExecution _, ActionExecution.RebootExecution _ ->
                            renderAction(batch, index, script.render(action), action.changesHostState());
                        // An upload is recorded in the host's journal only after all data has arrived. Until then, the
                        // host has only a .part file.
                        case ActionExecution.FileUploadExecution _,
                                ActionExecution.FileRelayExecution _,
                                ActionExecution.FileDownloadExecution _ ->
                            renderAction(batch, index, script.render(action), false);
                        case ActionExecution.FileEditExecution _ -> renderQuery(index, script.render(action));
                        case ActionExecution.PluginTaskExecution _,
                                ActionExecution.MessageExecution _,
                                ActionExecution.ProbePollingExecution _ -> "";
                    });
        }
        return lines;
    }

    public static String renderAction(ActionBatch batch, int index, List<String> call, boolean mutates) {
        var action = batch.actions().get(index);
        var arguments = new ArrayList<>(List.of(
                Integer.toString(index),
                Long.toString(batch.numbers().get(index)),
                action.kind(),
                getExecutionModeName(action, mutates)));
        arguments.addAll(call);
        return renderFunctionCall("rb_run_action", arguments);
    }

    private static String getExecutionModeName(Action action, boolean mutates) {
        if (!mutates) {
            return "read-only";
        }
        return isBackgroundAction(action) ? "detached" : "mutating";
    }

    public static String renderQuery(int index, List<String> call) {
        return "rb_run_query " + index + " " + ShellQuoter.quoteAll(call) + "\n";
    }

    static String renderFunctionCall(String function, List<String> arguments) {
        return function + " " + ShellQuoter.quoteAll(arguments) + "\n";
    }
}
