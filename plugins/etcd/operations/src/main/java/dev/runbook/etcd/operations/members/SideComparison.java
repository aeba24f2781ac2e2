package dev.runbook.etcd.operations.members;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import dev.runbook.etcd.cluster.lineage.ClusterSide;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.objects.RegistryKey;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.wal.WalRequest;
import dev.runbook.etcd.history.source.MemberHistory;
import dev.runbook.etcd.operations.members.ObsoleteWrites.Difference;
import dev.runbook.etcd.operations.members.ObsoleteWrites.Group;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Finds the keys that an obsolete member has written after the fork, which is the last revision that both sides share,
 * and whose state differs from that in the current cluster. A doubt moves the fork back, or the outage forward, so that
 * the result may have too many writes from before the outage. The heap has the names of the keys written after the fork.
 */
final class SideComparison {
    private static final int NAMES_SHOWN = 5;
    private static final int FORK_CANDIDATES = 64;

    /** Each value takes a request. Beyond this number, keys that both sides have written count as different. */
    private static final int COMPARED_VALUES = 500;

    private final MemberHistory history;
    private final KeyspaceView database;
    private final EtcdMemberClient current;
    private final ClusterSide obsolete;
    private final CurrentCluster answer;
    private final Map<String, LoggedChange> unapplied = new HashMap<>();
    private int comparedValues;

    /** The last write to a key that exists on the obsolete side. */
    private record Write(long revision, MemorySegment value) {}

    SideComparison(MemberHistory history, EtcdMemberClient current, ClusterSide obsolete, CurrentCluster answer)
            throws InvalidSnapshotException {
        this.history = history;
        this.database = history.database().keys();
        this.current = current;
        this.obsolete = obsolete;
        this.answer = answer;
        history.unapplied().forEachChange(change -> unapplied.put(change.key(), change));
    }

    List<Group> listDifferences() throws IOException, InvalidSnapshotException, MemberUnreachableException {
        long fork = findFork();
        var writtenAfterOutage = dateChanges(fork);
        var differences = new TreeMap<String, Difference>();
        database.forEachKeyInFileOrder(key -> {
            if (key.modRevision() > fork) {
                differences.put(WalRequest.toKey(key.name()), Difference.CREATED);
            }
        });
        unapplied.forEach((key, change) -> differences.compute(
                key,
                (_, _) -> change.kind() == LoggedChange.Kind.WRITE && change.revision() > fork
                        ? Difference.CREATED
                        : null));
        current.visitKeys(0, "", entry -> {
            var key = entry.key().toString(ISO_8859_1);
            if (differences.containsKey(key)) {
                differences.put(key, Difference.CHANGED);
            } else if ((entry.createRevision() <= fork || writtenAfterOutage.containsKey(key))
                    && findWrite(key).isEmpty()) {
                differences.put(key, Difference.DELETED);
            }
        });
        differences.keySet().removeIf(this::isRoutine);
        for (var key : List.copyOf(differences.keySet())) {
            if (differences.get(key) == Difference.CHANGED && hasSameValue(key)) {
                differences.remove(key);
            }
        }
        var groups = new ArrayList<Group>();
        for (boolean isAfter : List.of(false, true)) {
            for (var difference : Difference.values()) {
                var keys = differences.keySet().stream()
                        .filter(key -> differences.get(key) == difference
                                && writtenAfterOutage.getOrDefault(key, false) == isAfter)
                        .toList();
                if (!keys.isEmpty()) {
                    var names = keys.stream()
                            .limit(NAMES_SHOWN)
                            .map(key -> RegistryKey.of(toText(key)).toString());
                    groups.add(new Group(isAfter, difference, keys.size(), names.toList()));
                }
            }
        }
        return groups;
    }

    /**
     * Returns the last revision at which both sides have the same write, or 0. Equal writes count only below the first
     * write that the obsolete side lacks, because sides without a revision bump can make the same write by chance.
     */
    private long findFork() throws IOException, InvalidSnapshotException, MemberUnreachableException {
        var builder = LongStream.builder();
        database.forEachChange(
                0, (revision, key) -> builder.add(identify(revision.main(), WalRequest.toKey(key.name()))));
        history.unapplied().forEachChange(change -> builder.add(identify(change.revision(), change.key())));
        long[] writes = builder.build().sorted().toArray();
        long compacted = database.restoredKeyspaceSummary().compactRevision();
        var candidates = new TreeMap<Long, String>();
        var lacking = new LongSummaryStatistics();
        current.visitKeys(0, "", entry -> {
            var key = entry.key().toString(ISO_8859_1);
            var own = findWrite(key);
            long revision = entry.modRevision();
            if (own.isPresent() && own.get().revision() == revision) {
                candidates.put(revision, key);
                if (candidates.size() > FORK_CANDIDATES) {
                    candidates.pollFirstEntry();
                }
            } else if ((own.isPresent() && own.get().revision() < revision)
                    || (revision > compacted && Arrays.binarySearch(writes, identify(revision, key)) < 0)) {
                lacking.accept(revision);
            }
        });
        long shared = 0;
        for (var candidate : candidates.headMap(lacking.getMin()).entrySet()) {
            if (!hasSameValue(candidate.getValue())) {
                break;
            }
            shared = candidate.getKey();
        }
        history.extendBackTo(shared);
        return shared == 0 ? 0 : advanceFork(shared, Math.min(findRestoredRevision(), lacking.getMin() - 1));
    }

    private static long identify(long revision, String key) {
        return revision << Integer.SIZE ^ Integer.toUnsignedLong(key.hashCode());
    }

    /** Returns the last revision that was taken over by the restore which excluded the obsolete members, or 0. */
    private long findRestoredRevision() {
        return streamExcludingRecords()
                .flatMap(record -> record.restore().stream())
                .mapToLong(ClusterRecord.RestoredRevisions::snapshot)
                .min()
                .orElse(0);
    }

    private Stream<ClusterRecord> streamExcludingRecords() {
        return answer.lineage().records().stream()
                .filter(record -> record.excluded().stream()
                        .anyMatch(member -> member.id().filter(this::isObsolete).isPresent()));
    }

    /** Returns whether the recovery has excluded a member. Such a member may have joined the current cluster since. */
    private boolean wasExcluded(String memberId) {
        return isObsolete(memberId)
                || streamExcludingRecords()
                        .flatMap(record -> record.excluded().stream())
                        .anyMatch(member -> member.id().equals(Optional.of(memberId)));
    }

    private boolean isObsolete(String memberId) {
        return obsolete.members().stream().anyMatch(member -> member.memberId().equals(memberId));
    }

    /**
     * Advances the fork over the writes that the current cluster has taken over and overwritten since. An election ends
     * them, because the survivor may have been a leader that was cut off, with other entries at the same revisions.
     */
    private long advanceFork(long shared, long restored) throws InvalidSnapshotException {
        var lastRevisionByTerm = new TreeMap<Long, Long>();
        history.forEachChange(change -> {
            if (change.index() > 0 && change.revision() <= restored) {
                lastRevisionByTerm.put(history.entries().getTerm(change.index()), change.revision());
            }
        });
        return lastRevisionByTerm.values().stream()
                .filter(last -> last >= shared)
                .findFirst()
                .orElse(shared);
    }

    /** Returns the keys with known changes after the fork, and for each whether all its changes followed the outage. */
    private Map<String, Boolean> dateChanges(long fork) throws InvalidSnapshotException {
        long restart = findRestart();
        boolean isComplete = history.applied().firstRevision() <= Math.max(fork, database.findBumpedRevision());
        var isAfterOutage = new HashMap<String, Boolean>();
        history.forEachChange(change -> {
            if (change.revision() > fork) {
                boolean isCreation = change.previousValue()
                        .filter(value -> value.byteSize() == 0)
                        .isPresent();
                isAfterOutage.putIfAbsent(change.key(), change.index() > restart && (isComplete || isCreation));
            }
        });
        return isAfterOutage;
    }

    /**
     * Returns the index at which the obsolete members last came back by themselves, or {@link Long#MAX_VALUE}. A member
     * publishes its attributes whenever it starts. After an outage, a majority does so before the first write of a term,
     * and the members that were recovered never do so again.
     */
    private long findRestart() {
        var entries = history.entries();
        int majority = history.database().summary().members().size() / 2 + 1;
        var started = new HashSet<String>();
        boolean hasWrites = true;
        long restart = Long.MAX_VALUE;
        for (long index = entries.firstIndex(); index <= entries.lastIndex(); index++) {
            if (index > entries.firstIndex() && entries.getTerm(index) != entries.getTerm(index - 1)) {
                started.clear();
                hasWrites = false;
            }
            hasWrites |= !entries.getRequest(index).listPuts().isEmpty();
            var member = entries.findStartedMember(index);
            if (member.isPresent() && !wasExcluded(member.get())) {
                restart = Long.MAX_VALUE;
                hasWrites = true;
            } else if (member.isPresent() && !hasWrites && started.add(member.get()) && started.size() == majority) {
                restart = index;
            }
        }
        // A restart that precedes the recovery was not the end of this outage. Only Kubernetes records times.
        var time = history.applied().clock().estimate(restart).latest();
        boolean precedesRecovery = time.isPresent()
                && answer.sides()
                        .getFirst()
                        .findBeginning()
                        .filter(time.get()::isBefore)
                        .isPresent();
        return precedesRecovery ? Long.MAX_VALUE : restart;
    }

    private Optional<Write> findWrite(String key) {
        var change = unapplied.get(key);
        if (change != null) {
            return Optional.of(new Write(change.revision(), change.value()))
                    .filter(_ -> change.kind() == LoggedChange.Kind.WRITE);
        }
        try {
            return database.findKey(key.getBytes(ISO_8859_1))
                    .map(found -> new Write(found.modRevision(), found.value()));
        } catch (InvalidSnapshotException e) {
            // The callbacks of the client cannot throw a checked exception.
            throw new CorruptPageException(0, 0, String.valueOf(e.getMessage()));
        }
    }

    private boolean hasSameValue(String key) throws MemberUnreachableException {
        var own = findWrite(key).orElseThrow().value();
        return comparedValues++ < COMPARED_VALUES
                && current.readValue(toText(key))
                        .filter(value -> own.mismatch(MemorySegment.ofArray(value)) < 0)
                        .isPresent();
    }

    private boolean isRoutine(String key) {
        boolean isKubernetesKey = key.startsWith("/registry/")
                || history.applied().clock().prefixes().stream().anyMatch(key::startsWith);
        return key.equals("compact_rev_key") || (isKubernetesKey && LoggedChange.isRoutineObject(key));
    }

    private static String toText(String key) {
        return new String(key.getBytes(ISO_8859_1), UTF_8);
    }
}
