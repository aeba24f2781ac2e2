package dev.runbook.etcd.core.history;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.wal.WalRequest;
import dev.runbook.etcd.core.wal.WalRequest.Administrative;
import dev.runbook.etcd.core.wal.WalRequest.ChangeAccess;
import dev.runbook.etcd.core.wal.WalRequest.Compact;
import dev.runbook.etcd.core.wal.WalRequest.Comparison;
import dev.runbook.etcd.core.wal.WalRequest.Delete;
import dev.runbook.etcd.core.wal.WalRequest.GrantLease;
import dev.runbook.etcd.core.wal.WalRequest.Ignored;
import dev.runbook.etcd.core.wal.WalRequest.KeyRange;
import dev.runbook.etcd.core.wal.WalRequest.Put;
import dev.runbook.etcd.core.wal.WalRequest.Read;
import dev.runbook.etcd.core.wal.WalRequest.RevokeLease;
import dev.runbook.etcd.core.wal.WalRequest.SetAlarm;
import dev.runbook.etcd.core.wal.WalRequest.Transaction;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Infers the outcome of each request in a log without knowing the keys that existed before the log.
 *
 * <p>An API server makes every write conditional on the revision at which it last saw the key. Of all requests that
 * expect the same revision, only the first succeeds. That request also reveals the revision of the key's previous
 * write. Only the first request for each key remains in doubt, such as the creation of an object that already exists.
 */
final class OutcomeInference {
    enum Outcome {
        NO_CHANGE,
        CHANGE,
        /** The request made a revision if the state before the log allowed it. */
        DOUBTFUL
    }

    /** Receives what the requests reveal. */
    interface Listener {
        default void onChange(
                long index, LoggedChange.Kind kind, String key, MemorySegment value, long previousRevision) {}

        /** Reports the revision that a key had after the entry with the given index tried to write the key. */
        default void onRevisionObserved(long index, long revision) {}
    }

    /**
     * What the log has shown of a key.
     *
     * @param writeIndex the index of the last write, or 0 if the key was deleted
     * @param expected the revision or version that the last successful condition expected
     */
    private record KeyState(long writeIndex, long expected, long lease) {
        boolean exists() {
            return writeIndex != 0;
        }
    }

    private final NavigableMap<String, KeyState> keys = new TreeMap<>();
    private final Map<Long, Set<String>> keysByLease = new HashMap<>();
    private final ActiveAlarms alarms = new ActiveAlarms(List.of());
    private final Listener listener;
    private long index;

    OutcomeInference(Listener listener) {
        this.listener = listener;
    }

    Outcome apply(long entryIndex, WalRequest request) {
        index = entryIndex;
        return alarms.isRefused(request) ? Outcome.NO_CHANGE : execute(request, 0);
    }

    /** Returns the keys that the log has attached to a lease. */
    Collection<String> listKeysOfLease(long id) {
        return keysByLease.getOrDefault(id, Set.of()).stream()
                .filter(key -> Optional.ofNullable(keys.get(key))
                        .filter(state -> state.lease() == id)
                        .isPresent())
                .toList();
    }

    /** Reports the revisions of the last writes, given the database after the last entry. */
    void observe(KeyspaceView database) throws InvalidSnapshotException {
        for (var entry : keys.entrySet()) {
            if (entry.getValue().exists()) {
                database.findKey(entry.getKey().getBytes(StandardCharsets.ISO_8859_1))
                        .ifPresent(key ->
                                listener.onRevisionObserved(entry.getValue().writeIndex(), key.modRevision()));
            }
        }
    }

    private Outcome execute(WalRequest request, long expected) {
        return switch (request) {
            case Put put -> put(put, expected);
            case Delete(var range, var _) -> range.isSingleKey() ? delete(range.start(), expected) : deleteRange(range);
            case RevokeLease(var id) ->
                deleteKnownKeys(Objects.requireNonNullElse(keysByLease.remove(id), Set.of()), key -> key.lease() == id);
            case Transaction transaction -> executeTransaction(transaction);
            case SetAlarm alarm -> {
                alarms.apply(alarm);
                yield Outcome.NO_CHANGE;
            }
            case Read _, Compact _, GrantLease _, ChangeAccess _, Administrative _, Ignored _ -> Outcome.NO_CHANGE;
        };
    }

    private Outcome executeTransaction(Transaction transaction) {
        if (transaction.comparisons().isEmpty()) {
            var outcomes = EnumSet.noneOf(Outcome.class);
            transaction.success().forEach(operation -> outcomes.add(execute(operation, 0)));
            // A put that needs a missing lease or key fails the whole transaction.
            return outcomes.contains(Outcome.CHANGE)
                            && transaction.listPuts().stream()
                                    .noneMatch(put -> put.lease() != 0 || put.keepsValue() || put.keepsLease())
                    ? Outcome.CHANGE
                    : Outcome.DOUBTFUL;
        }
        if (!isCompareAndSwap(transaction)) {
            transaction
                    .listOperations()
                    .forEach(operation -> findWrittenKeys(operation)
                            .ifPresent(range -> range.selectKeys(keys).forEach(keys::remove)));
            return Outcome.DOUBTFUL;
        }
        var condition = transaction.comparisons().getFirst();
        long expected = condition.number();
        var state = keys.get(condition.keys().start());
        if (state != null && !state.exists() && state.expected() != 0 && expected > state.expected()) {
            // The client saw a later revision than the deletion expected, so the deletion had failed.
            keys.remove(condition.keys().start());
            state = null;
        }
        if (state != null) {
            if (state.exists() ? expected <= state.expected() : expected != 0) {
                return Outcome.NO_CHANGE;
            }
            if (state.exists() && condition.target() == Comparison.Target.MOD_REVISION) {
                listener.onRevisionObserved(state.writeIndex(), expected);
            }
        }
        var outcome = execute(transaction.success().getFirst(), expected);
        return state == null ? Outcome.DOUBTFUL : outcome;
    }

    private static boolean isCompareAndSwap(Transaction transaction) {
        var condition = transaction.comparisons().getFirst();
        boolean identifiesOneState = switch (condition.target()) {
            case MOD_REVISION, VERSION -> true;
            case CREATE_REVISION -> condition.number() == 0;
            case VALUE, LEASE, UNKNOWN -> false;
        };
        return identifiesOneState
                && condition.operator() == Comparison.Operator.EQUAL
                && condition.keys().isSingleKey()
                && transaction.comparisons().size() == 1
                && transaction.success().size() == 1
                && findWrittenKeys(transaction.success().getFirst()).equals(Optional.of(condition.keys()))
                && transaction.failure().stream().allMatch(Read.class::isInstance);
    }

    private static Optional<KeyRange> findWrittenKeys(WalRequest operation) {
        if (operation instanceof Put put) {
            return Optional.of(new KeyRange(put.key(), ""));
        }
        return operation instanceof Delete(var range, var _) ? Optional.of(range) : Optional.empty();
    }

    private Outcome put(Put put, long expected) {
        if (put.keepsValue() || put.keepsLease()) {
            keys.remove(put.key());
            return Outcome.DOUBTFUL;
        }
        // A request may still expect a revision from before the key was deleted and created again.
        var old = keys.get(put.key());
        keys.put(put.key(), new KeyState(index, Math.max(expected, old == null ? 0 : old.expected()), put.lease()));
        if (put.lease() != 0) {
            keysByLease.computeIfAbsent(put.lease(), _ -> new TreeSet<>()).add(put.key());
        }
        listener.onChange(index, LoggedChange.Kind.WRITE, put.key(), put.value(), expected);
        return put.lease() == 0 ? Outcome.CHANGE : Outcome.DOUBTFUL;
    }

    private Outcome delete(String key, long expected) {
        var old = keys.get(key);
        if (old != null && !old.exists()) {
            return Outcome.NO_CHANGE;
        }
        keys.put(key, new KeyState(0, expected, 0));
        listener.onChange(index, LoggedChange.Kind.DELETION, key, MemorySegment.NULL, expected);
        return old == null ? Outcome.DOUBTFUL : Outcome.CHANGE;
    }

    private Outcome deleteRange(KeyRange range) {
        listener.onChange(index, LoggedChange.Kind.RANGE_DELETION, range.start(), MemorySegment.NULL, 0);
        return deleteKnownKeys(range.selectKeys(keys), KeyState::exists);
    }

    private Outcome deleteKnownKeys(Collection<String> names, Predicate<KeyState> filter) {
        var affected = names.stream()
                .filter(name ->
                        Optional.ofNullable(keys.get(name)).filter(filter).isPresent())
                .toList();
        affected.forEach(name -> delete(name, 0));
        return affected.isEmpty() ? Outcome.DOUBTFUL : Outcome.CHANGE;
    }
}
