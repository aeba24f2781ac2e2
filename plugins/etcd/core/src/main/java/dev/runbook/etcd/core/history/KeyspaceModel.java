package dev.runbook.etcd.core.history;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.snapshot.SnapshotFile.SnapshotContents;
import dev.runbook.etcd.core.store.MvccKeyValue;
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
import dev.runbook.etcd.core.wal.WriteAheadLog;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Predicts what etcd does with each request that follows a snapshot. The prediction finds the entry that makes a
 * revision, and later checks the result of the real replay. It never produces restored data.
 *
 * <p>Only the keys that change are held on the heap, without their values.
 */
final class KeyspaceModel {
    private static final long MAX_LEASE_SECONDS = 9_000_000_000L;

    /** The state of a key that does not exist, which is also what etcd compares such a key with. */
    private static final MvccKeyValue ABSENT = new MvccKeyValue(MemorySegment.NULL, 0, 0, 0, 0, MemorySegment.NULL);

    private final KeyspaceView base;
    private final Consumer<LoggedChange> listener;

    /** The keys that differ from the snapshot. To save memory, the values of this map do not repeat the name. */
    private final NavigableMap<String, MvccKeyValue> changed = new TreeMap<>();

    private final Map<Long, Set<String>> keysByLease = new HashMap<>();
    private final ActiveAlarms alarms;
    private final AccessControl access;
    private @Nullable List<MvccKeyValue> sortedBase;
    private long revision;
    private long compactRevision;
    private long index;
    private long lastWritingIndex = -1;

    KeyspaceModel(SnapshotContents snapshot, Consumer<LoggedChange> listener) throws InvalidSnapshotException {
        this.base = snapshot.keys();
        this.listener = listener;
        alarms = new ActiveAlarms(snapshot.summary().alarms());
        access = new AccessControl(base);
        revision = base.revision();
        compactRevision = base.restoredKeyspaceSummary().compactRevision();
        base.readLeaseIds().forEach(id -> keysByLease.put(id, new TreeSet<>()));
        if (!keysByLease.isEmpty()) {
            base.forEachLeasedKey(
                    key -> findLease(key.lease()).ifPresent(keys -> keys.add(WalRequest.toKey(key.name()))));
        }
    }

    /** Applies the request of an entry, and returns whether the entry belongs in a replay. */
    boolean apply(WriteAheadLog.Span entries, long entryIndex) throws InvalidSnapshotException {
        index = entryIndex;
        var request = entries.getRequest(index);
        var header = entries.getHeader(index);
        if (!access.apply(header, request, this::listKeysOfLease)) {
            // A replay skips the reads in a transaction, so it would not deny a transaction because of them.
            return !access.isPermitted(header, removeReads(request), this::listKeysOfLease);
        }
        var operations = new ArrayList<WalRequest>();
        selectOperations(request, operations);
        // The client got an error for such a transaction, but a replay would store its writes (etcd issue 18667).
        if (request instanceof Ignored || operations.stream().anyMatch(this::isReadOfUnavailableRevision)) {
            return false;
        }
        if (!alarms.isRefused(request) && areValid(operations)) {
            for (var operation : operations) {
                execute(operation);
            }
        }
        return true;
    }

    private static WalRequest removeReads(WalRequest request) {
        UnaryOperator<List<WalRequest>> filter = branch ->
                branch.stream().filter(each -> !(each instanceof Read)).toList();
        return request instanceof Transaction(var comparisons, var success, var failure)
                ? new Transaction(comparisons, filter.apply(success), filter.apply(failure))
                : request;
    }

    private Collection<String> listKeysOfLease(long id) {
        return keysByLease.getOrDefault(id, Set.of());
    }

    /** Chooses the branches. etcd evaluates all conditions, also of nested transactions, before the first write. */
    private void selectOperations(WalRequest request, List<WalRequest> selected) throws InvalidSnapshotException {
        if (!(request instanceof Transaction transaction)) {
            selected.add(request);
            return;
        }
        boolean succeeds = true;
        for (var comparison : transaction.comparisons()) {
            succeeds = succeeds && isSatisfied(comparison);
        }
        for (var operation : succeeds ? transaction.success() : transaction.failure()) {
            selectOperations(operation, selected);
        }
    }

    private boolean isReadOfUnavailableRevision(WalRequest operation) {
        return operation instanceof Read(var _, var wanted)
                && wanted != 0
                && (wanted > revision || wanted < compactRevision);
    }

    private boolean areValid(List<WalRequest> operations) throws InvalidSnapshotException {
        for (var operation : operations) {
            if (operation instanceof Put put
                    && ((put.lease() != 0 && !keysByLease.containsKey(put.lease()))
                            || ((put.keepsValue() || put.keepsLease())
                                    && get(put.key()).version() == 0))) {
                return false;
            }
        }
        return true;
    }

    private boolean isSatisfied(Comparison comparison) throws InvalidSnapshotException {
        var keys = listKeys(comparison.keys());
        for (var key : keys) {
            if (!isSatisfied(comparison, get(key))) {
                return false;
            }
        }
        return !keys.isEmpty() || (comparison.target() != Comparison.Target.VALUE && isSatisfied(comparison, ABSENT));
    }

    private static boolean isSatisfied(Comparison comparison, MvccKeyValue key) {
        int order = switch (comparison.target()) {
            case VERSION -> Long.compare(key.version(), comparison.number());
            case CREATE_REVISION -> Long.compare(key.createRevision(), comparison.number());
            case MOD_REVISION -> Long.compare(key.modRevision(), comparison.number());
            case LEASE -> Long.compare(key.lease(), comparison.number());
            case VALUE -> MappedMemoryReader.compare(key.value(), comparison.value());
            case UNKNOWN -> 0;
        };
        return switch (comparison.operator()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case UNKNOWN -> true;
        };
    }

    private void execute(WalRequest operation) throws InvalidSnapshotException {
        switch (operation) {
            case Put put -> put(put);
            case Delete delete -> delete(listKeys(delete.keys()));
            case RevokeLease(var id) -> delete(Objects.requireNonNullElse(keysByLease.remove(id), Set.of()));
            case GrantLease(var id, var seconds) -> {
                if (id != 0 && seconds <= MAX_LEASE_SECONDS) {
                    keysByLease.putIfAbsent(id, new TreeSet<>());
                }
            }
            case Compact(var wanted) ->
                compactRevision = wanted <= revision ? Math.max(compactRevision, wanted) : compactRevision;
            case SetAlarm alarm -> alarms.apply(alarm);
            case Read _, Transaction _, ChangeAccess _, Administrative _, Ignored _ -> {}
        }
    }

    private void put(Put put) throws InvalidSnapshotException {
        startRevision();
        var old = get(put.key());
        replace(
                put.key(),
                old,
                new MvccKeyValue(
                        MemorySegment.NULL,
                        old.version() == 0 ? revision : old.createRevision(),
                        revision,
                        old.version() + 1,
                        put.keepsLease() ? old.lease() : put.lease(),
                        put.keepsValue() ? old.value() : put.value()));
    }

    private void delete(Collection<String> keys) throws InvalidSnapshotException {
        for (var key : keys) {
            startRevision();
            replace(key, get(key), ABSENT);
        }
    }

    /** All changes of one entry share a revision. */
    private void startRevision() {
        if (lastWritingIndex != index) {
            lastWritingIndex = index;
            revision++;
        }
    }

    private void replace(String key, MvccKeyValue old, MvccKeyValue next) {
        findLease(old.lease()).ifPresent(keys -> keys.remove(key));
        findLease(next.lease()).ifPresent(keys -> keys.add(key));
        changed.put(key, next);
        listener.accept(new LoggedChange(
                index,
                revision,
                LoggedChange.Source.LOG,
                next.version() == 0 ? LoggedChange.Kind.DELETION : LoggedChange.Kind.WRITE,
                key,
                next.value(),
                old.modRevision(),
                Optional.of(old.value())));
    }

    private Optional<Set<String>> findLease(long id) {
        return Optional.ofNullable(keysByLease.get(id));
    }

    private MvccKeyValue get(String key) throws InvalidSnapshotException {
        var state = changed.get(key);
        return state != null
                ? state
                : base.findKey(key.getBytes(StandardCharsets.ISO_8859_1)).orElse(ABSENT);
    }

    /** Returns the existing keys in a range, in order. */
    private Collection<String> listKeys(KeyRange range) throws InvalidSnapshotException {
        if (range.isSingleKey()) {
            return get(range.start()).version() == 0 ? List.of() : List.of(range.start());
        }
        if (sortedBase == null) {
            sortedBase = base.listSortedKeys();
        }
        var keys = new TreeSet<>(range.selectKeys(changed));
        sortedBase.subList(countKeysBefore(sortedBase, range.start()), sortedBase.size()).stream()
                .map(key -> WalRequest.toKey(key.name()))
                .takeWhile(range::contains)
                .forEach(keys::add);
        keys.removeIf(key -> ABSENT.equals(changed.get(key)));
        return keys;
    }

    private static int countKeysBefore(List<MvccKeyValue> sorted, String key) {
        int low = 0;
        for (int high = sorted.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (WalRequest.toKey(sorted.get(middle).name()).compareTo(key) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    KeyspaceDigest computeDigest() throws InvalidSnapshotException {
        var digest = new KeyspaceDigest();
        base.forEachKeyInFileOrder(key -> {
            if (!changed.containsKey(WalRequest.toKey(key.name()))) {
                digest.addKey(key);
            }
        });
        changed.forEach((name, key) -> {
            if (key.version() != 0) {
                digest.addKey(new MvccKeyValue(
                        MemorySegment.ofArray(name.getBytes(StandardCharsets.ISO_8859_1)),
                        key.createRevision(),
                        key.modRevision(),
                        key.version(),
                        key.lease(),
                        key.value()));
            }
        });
        keysByLease.keySet().forEach(digest::addLease);
        return digest;
    }
}
