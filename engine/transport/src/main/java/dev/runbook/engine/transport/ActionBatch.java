package dev.runbook.engine.transport;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionId;
import java.util.List;
import java.util.stream.LongStream;

/**
 * A group of actions that are sent to one host in a single request.
 *
 * @param run the ID of the run, which must hold the host's lock
 * @param epoch the fencing token of the sending runbook process. A host that has seen a higher epoch executes nothing.
 * @param numbers the sequence numbers of the actions in the host's journal
 * @param records the {@link ActionId#record} of each action
 */
public record ActionBatch(String run, long epoch, List<Long> numbers, List<String> records, List<Action> actions) {
    /** Creates a batch of consecutively numbered actions that no later batch undoes. */
    public ActionBatch(String run, long epoch, long first, List<Action> actions) {
        this(
                run,
                epoch,
                LongStream.range(first, first + actions.size()).boxed().toList(),
                LongStream.range(first, first + actions.size())
                        .mapToObj(Long::toString)
                        .toList(),
                actions);
    }

    public ActionBatch {
        numbers = List.copyOf(numbers);
        records = List.copyOf(records);
        actions = List.copyOf(actions);
        if (numbers.size() != actions.size() || records.size() != actions.size()) {
            throw new IllegalArgumentException("internal error: each action needs one sequence number, but there are "
                    + numbers.size() + " numbers for " + actions.size() + " actions");
        }
        if (!run.matches("[a-z0-9][a-z0-9-]{0,62}")) {
            throw new IllegalArgumentException("a run ID must contain only letters, digits and dashes: " + run);
        }
    }

    public ActionId identify(int index) {
        return new ActionId(run, numbers.get(index), records.get(index));
    }

    /** Returns the actions from {@code from}, inclusive, to {@code to}, exclusive. */
    public ActionBatch slice(int from, int to) {
        return new ActionBatch(
                run, epoch, numbers.subList(from, to), records.subList(from, to), actions.subList(from, to));
    }
}
