package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.transport.ActionListener;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiConsumer;

/**
 * Reports the progress of a batch of actions on one host to the run's observer. The result handler receives each result
 * before the next action is reported as started.
 */
record HostProgressReporter(
        RunObserver observer, String host, List<BatchItem> items, BiConsumer<Integer, ActionResult> resultHandler)
        implements ActionListener {
    /** An action in the batch, with the step and index that identify it in events. */
    record BatchItem(int step, int index, Action action) {}

    /**
     * Reports that the first action of the batch is about to be sent to the host, and returns this progress reporter.
     */
    HostProgressReporter start() {
        reportActionStart(0);
        return this;
    }

    private void reportActionStart(int position) {
        if (position < items.size()) {
            var item = items.get(position);
            observer.onActionStart(item.step(), host, item.index(), item.action());
        }
    }

    @Override
    public void onFinished(int position, ActionResult result) {
        resultHandler.accept(position, result);
        if (result.succeeded()) {
            reportActionStart(position + 1);
        }
    }

    @Override
    public void onWaiting(int position, String seen) {
        observer.onWaiting(host, seen);
    }

    @Override
    public void onTransferProgress(int position, long bytes, OptionalLong total) {
        observer.onTransferProgress(host, bytes, total);
    }
}
