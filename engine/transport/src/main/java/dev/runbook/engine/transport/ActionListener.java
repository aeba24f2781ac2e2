package dev.runbook.engine.transport;

import dev.runbook.api.model.ActionResult;
import java.util.OptionalLong;

/**
 * Receives the result of each action in a batch, and periodic progress updates for the running action. The
 * {@code index} is the zero-based position in the batch. Methods are called from the thread that executes the batch or
 * from a transfer thread.
 */
@FunctionalInterface
public interface ActionListener {
    void onFinished(int index, ActionResult result);

    /**
     * Called with the latest status while an action is waiting. The status is one or a few lines and may include
     * arbitrary command output. The call implies nothing about the result, and a wait may finish without any call.
     */
    default void onWaiting(int index, String observation) {}

    /** Called during a file transfer with the number of bytes transferred so far, and the total if it is known. */
    default void onTransferProgress(int index, long bytes, OptionalLong total) {}

    /** Returns a listener for the part of the batch that starts at the given index. */
    default ActionListener withOffset(int offset) {
        var target = this;
        return new ActionListener() {
            @Override
            public void onFinished(int index, ActionResult result) {
                target.onFinished(offset + index, result);
            }

            @Override
            public void onWaiting(int index, String observation) {
                target.onWaiting(offset + index, observation);
            }

            @Override
            public void onTransferProgress(int index, long bytes, OptionalLong total) {
                target.onTransferProgress(offset + index, bytes, total);
            }
        };
    }
}
