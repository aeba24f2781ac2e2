package dev.runbook.etcd.cluster.snapshot;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.gather.RemoteDatabase;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.client.KeyEntry;
import dev.runbook.etcd.core.objects.KeyChange;
import dev.runbook.etcd.core.objects.KeyspaceDiff;
import dev.runbook.etcd.core.objects.MirrorPods;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Compares a snapshot with a running cluster. Reads only the keys, in pages, with serializable reads from one member,
 * preferably a follower. API servers are not involved.
 */
public final class SnapshotClusterComparator {
    /** The list of key prefixes that selects every key. */
    public static final List<String> ALL_KEYS = List.of("");

    private static final int MAX_NODES = 20_000;

    private SnapshotClusterComparator() {}

    public sealed interface ComparisonResult {
        record SuccessfulComparison(String host, long revision, Set<String> mirrorPods) implements ComparisonResult {
            public SuccessfulComparison {
                mirrorPods = Set.copyOf(mirrorPods);
            }
        }

        /** The result when no etcd member is reachable, so that the snapshot cannot be compared with the cluster. */
        record ClusterUnreachableResult() implements ComparisonResult {}

        /**
         * The connection to the etcd member was lost during the comparison, so the key changes reported so far are
         * incomplete.
         */
        record ConnectionLostResult(String host, String reason) implements ComparisonResult {}
    }

    /** Compares the snapshot's keys with the cluster's keys. {@code keysRead} counts the keys read from the cluster. */
    public static ComparisonResult compareSnapshotWithCluster(
            NodeSet fleet, ClusterFacts facts, KeyspaceView snapshot, LongAdder keysRead, Consumer<KeyChange> changes)
            throws InvalidSnapshotException {
        return compareSnapshotWithCluster(
                fleet, facts, snapshot, ALL_KEYS, keysRead, changes, KeyspaceDiff::finishComparison);
    }

    /**
     * Compares a snapshot with the cluster without sorting the changes, which is much faster for millions of keys.
     *
     * @param prefixes the prefixes of the keys to compare. Each is empty or ends with a slash, and none may start with another.
     */
    public static ComparisonResult compareKeysWithoutSorting(
            NodeSet fleet,
            ClusterFacts facts,
            KeyspaceView snapshot,
            List<String> prefixes,
            LongAdder keysRead,
            Consumer<KeyChange> changes)
            throws InvalidSnapshotException {
        return compareSnapshotWithCluster(
                fleet,
                facts,
                snapshot,
                prefixes,
                keysRead,
                changes,
                diff -> diff.finishComparisonWithoutSorting(prefixes));
    }

    private interface DiffCompletionCallback {
        void finish(KeyspaceDiff diff) throws InvalidSnapshotException;
    }

    private static ComparisonResult compareSnapshotWithCluster(
            NodeSet fleet,
            ClusterFacts facts,
            KeyspaceView snapshot,
            List<String> prefixes,
            LongAdder keysRead,
            Consumer<KeyChange> changes,
            DiffCompletionCallback finisher)
            throws InvalidSnapshotException {
        var answer = facts.findCurrent();
        var newest = facts.hosts().values().stream()
                .filter(host ->
                        !answer.isObsolete(host.host()) && host.memberStatus().isPresent())
                .max(Comparator.comparingLong((HostFacts host) ->
                                host.memberStatus().orElseThrow().revision())
                        .thenComparing(host -> !host.isLeader()));
        if (newest.isEmpty()) {
            return new ComparisonResult.ClusterUnreachableResult();
        }
        var host = newest.get().host();
        var access = facts.of(host).member().orElseThrow().access();
        var pods = new ArrayList<String>();
        var diff = new KeyspaceDiff(snapshot, change -> {
            if (MirrorPods.isPodDeletion(change)) {
                pods.add(change.key());
            }
            changes.accept(change);
        });
        try (var reader = EtcdMemberClient.open(fleet.node(host), access)) {
            long revision = 0;
            for (var prefix : prefixes) {
                revision = reader.visitKeys(revision, prefix, key -> {
                    keysRead.increment();
                    addKeyToDiff(diff, key);
                });
            }
            finisher.finish(diff);
            return new ComparisonResult.SuccessfulComparison(host, revision, findMirrorPods(reader, pods));
        } catch (MemberUnreachableException | NodeUnreachableException e) {
            return new ComparisonResult.ConnectionLostResult(host, String.valueOf(e.getMessage()));
        } catch (SnapshotExceptionWrapper wrapper) {
            throw wrapper.corruption;
        }
    }

    /** Reads a value from the member on a host. Returns empty if the key is missing or the member is unreachable. */
    public static Optional<byte[]> tryReadValue(NodeSet fleet, HostFacts host, String key) {
        try (var reader = EtcdMemberClient.open(
                fleet.node(host.host()), host.member().orElseThrow().access())) {
            return reader.readValue(key);
        } catch (MemberUnreachableException | NodeUnreachableException unreachable) {
            return Optional.empty();
        }
    }

    /**
     * Describes what a restore changes apart from keys: users, roles, leases and whether authentication is enabled. They
     * are read from a member's database file, because etcd's API returns no password hashes.
     *
     * @return one sentence for each kind of change, and none for a simulated host
     */
    public static List<String> describeOtherChanges(NodeSet fleet, HostFacts host, KeyspaceView snapshot)
            throws InvalidSnapshotException {
        return fleet.isSimulated()
                ? List.of()
                : describeOtherChanges(
                        fleet.node(host.host()), host.member().orElseThrow().databasePath(), snapshot);
    }

    public static List<String> describeOtherChanges(Node node, String path, KeyspaceView snapshot)
            throws InvalidSnapshotException {
        var changes = new ArrayList<String>();
        try {
            var database = new RemoteDatabase(node, path).open();
            for (var bucket : List.of(
                    Map.entry("authUsers", "etcd user"),
                    Map.entry("authRoles", "etcd role"),
                    Map.entry("lease", "etcd lease"))) {
                var old = snapshot.readBucket(bucket.getKey());
                var now = database.readBucketEntries(bucket.getKey());
                long count = Stream.concat(old.keySet().stream(), now.keySet().stream())
                        .distinct()
                        .filter(name -> !old.containsKey(name)
                                || !now.containsKey(name)
                                || MemorySegment.ofArray(now.get(name)).mismatch(old.get(name)) >= 0)
                        .count();
                if (count > 0) {
                    changes.add("deletes, recreates or reverts " + CountFormatter.format(count, bucket.getValue()));
                }
            }
            boolean isEnabled = database.readValue("auth", "authEnabled")
                    .filter(flag -> Arrays.equals(flag, new byte[] {1}))
                    .isPresent();
            if (isEnabled != snapshot.findAuthFlagOffset().isPresent()) {
                changes.add((isEnabled ? "disables" : "enables") + " etcd authentication");
            }
        } catch (NodeUnreachableException | CorruptPageException e) {
            return List.of("The effect of a restore on etcd users, roles and leases is unknown: " + e.getMessage());
        }
        return changes.stream().map(change -> "The restore " + change + ".").toList();
    }

    private static Set<String> findMirrorPods(EtcdMemberClient reader, List<String> pods)
            throws MemberUnreachableException {
        var found = new HashSet<String>();
        if (!pods.isEmpty()) {
            var prefix = MirrorPods.getNodeKeyPrefix(pods.getFirst());
            var nodes = reader.listKeys(prefix, MAX_NODES).stream()
                    .map(key -> key.substring(prefix.length()))
                    .toList();
            for (var pod : MirrorPods.findMirrorPodCandidates(pods, nodes)) {
                if (reader.readValue(pod).filter(MirrorPods::isMirrorPod).isPresent()) {
                    found.add(pod);
                }
            }
        }
        return found;
    }

    private static void addKeyToDiff(KeyspaceDiff diff, KeyEntry key) {
        try {
            diff.acceptCurrentKey(
                    key.key().toByteArray(),
                    new KeyspaceDiff.KeyRevisionMetadata(key.createRevision(), key.modRevision(), key.version()));
        } catch (InvalidSnapshotException corruption) {
            throw new SnapshotExceptionWrapper(corruption);
        }
    }

    /** Wraps a checked exception so that it can be thrown from a callback of the etcd client. */
    private static final class SnapshotExceptionWrapper extends RuntimeException {
        private final transient InvalidSnapshotException corruption;

        private SnapshotExceptionWrapper(InvalidSnapshotException corruption) {
            super(corruption);
            this.corruption = corruption;
        }
    }
}
