package dev.runbook.engine.runtime.execute;

import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.transport.NodeJournal;
import dev.runbook.engine.transport.NodeJournalEntry;
import java.time.Duration;
import java.util.List;

/**
 * Determines which actions of a batch a host completed after the connection was lost. A host starts an action only
 * after the previous action has succeeded, and records the start in its journal. Probes are not recorded. The writes
 * of a group start together, so the start of one write does not prove that the previous write has completed.
 *
 * @param journal the host's journal, read after all actions of the batch had stopped running
 * @param epoch the epoch of the runbook process that sent the batch
 */
record InterruptedBatchReconciler(NodeJournal journal, long epoch) {
    /** Returns how many of the actions with the given sequence numbers have completed. */
    int countCompleted(List<Long> numbers) {
        int completed = 0;
        for (int index = 0; index < numbers.size(); index++) {
            var records = findRecords(numbers.get(index));
            if (records.stream().anyMatch(record -> record.kind() == NodeJournalEntry.EntryType.STARTED)) {
                if (!NodeJournalReconciler.hasCompleted(records)) {
                    return index;
                }
                completed = index + 1;
            }
        }
        return completed;
    }

    private List<NodeJournalEntry> findRecords(long number) {
        return journal.listActionRecords().stream()
                .filter(record -> record.epoch() == epoch && record.number() == number)
                .toList();
    }

    /** Returns the result of a completed action. */
    ActionResult getResult(long number) {
        return NodeJournalReconciler.wasActionNoOp(findRecords(number))
                ? new ActionResult.UnchangedResult(Duration.ZERO)
                : new ActionResult.SuccessResult(Duration.ZERO);
    }
}
