package dev.runbook.etcd.core.history;

import dev.runbook.etcd.core.snapshot.KeyspaceView;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Some of the changes of a period.
 *
 * @param changes at least one change, oldest first
 */
public record SelectedChanges(List<LoggedChange> changes, LogClock clock) implements ChangeHistory {
    /** Sorts the changes, and takes their times from the clocks of the histories that they come from. */
    public static SelectedChanges of(Collection<LoggedChange> changes, List<LogClock> clocks) {
        var all = clocks.stream().reduce(LogClock::join).orElseThrow();
        var times = new HashMap<Long, Instant>();
        for (var change : changes) {
            for (var renewal : Arrays.asList(
                    all.times().floorEntry(change.index()), all.times().higherEntry(change.index()))) {
                if (renewal != null) {
                    times.put(renewal.getKey(), renewal.getValue());
                }
            }
        }
        return new SelectedChanges(
                changes.stream()
                        .sorted(Comparator.comparingLong(LoggedChange::revision))
                        .toList(),
                new LogClock(times, all.prefixes()));
    }

    @Override
    public void forEachChange(Consumer<LoggedChange> visitor) {
        changes.forEach(visitor);
    }

    @Override
    public Optional<KeyspaceView> keyspace() {
        return Optional.empty();
    }

    @Override
    public long firstRevision() {
        return changes.getFirst().revision() - 1;
    }

    @Override
    public long lastRevision() {
        return changes.getLast().revision();
    }

    @Override
    public String describe() {
        return "some changes of " + ChangeHistory.super.describe();
    }
}
