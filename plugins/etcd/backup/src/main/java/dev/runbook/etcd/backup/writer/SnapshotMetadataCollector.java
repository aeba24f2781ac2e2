package dev.runbook.etcd.backup.writer;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.actions.BackupWriter;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberComparison;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.probes.BestEffortConsistencyProbe;
import dev.runbook.etcd.core.copies.DataFingerprint;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;

/**
 * Collects the metadata for a snapshot's manifest. The member's status is read before the snapshot is sent. The HashKV
 * and object counts are queried in the background during the upload and its verification, because the member may have
 * to hash gigabytes. The backup is valid without the hash and counts. Closing the collector skips the remaining queries.
 */
final class SnapshotMetadataCollector implements AutoCloseable {
    private final FutureTask<BackupManifest.Snapshot> task;
    private final Thread thread;
    private volatile boolean closed;
    private volatile long snapshotRevision;
    private volatile long snapshotIndex;

    SnapshotMetadataCollector(BackupWriter.SnapshotStreamSource source, Optional<EarlierBackups> earlier)
            throws NodeUnreachableException, MemberUnreachableException {
        try (var member = source.openMember()) {
            var status = member.readStatus();
            var members = member.listMembers();
            this.task = new FutureTask<>(() -> collectMetadata(source, earlier, status, members, snapshotRevision));
        }
        this.thread = Thread.ofVirtual().name("facts").unstarted(task);
    }

    void start(long revision, long index) {
        snapshotIndex = index;
        snapshotRevision = revision;
        thread.start();
    }

    /** Waits for the snapshot metadata. The wait is bounded because every request to the member has a deadline. */
    BackupManifest.Snapshot awaitResult() throws IOException {
        try {
            return task.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    /** Waits for the current request, which may use the host's shell. An interrupt would close that shell. */
    @Override
    public void close() {
        closed = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            thread.interrupt();
            Thread.currentThread().interrupt();
        }
    }

    private BackupManifest.Snapshot collectMetadata(
            BackupWriter.SnapshotStreamSource source,
            Optional<EarlierBackups> earlier,
            EtcdMemberClient.MemberStatusReport status,
            List<EtcdMemberClient.MemberListEntry> members,
            long revision)
            throws IOException {
        var hashKv = status.databaseSize() > BestEffortConsistencyProbe.MAX_HASHED_BYTES
                ? Optional.<BackupManifest.HashKv>empty()
                : tryQueryMember(source, member -> member.computeHashAt(revision))
                        .filter(hash -> hash.hashRevision() == revision)
                        .map(hash -> new BackupManifest.HashKv(hash.hash(), hash.compactRevision()));
        var listed = members.stream()
                .map(each -> new BackupManifest.Member(each.id(), each.name(), each.peerUrls()))
                .toList();
        var snapshot = new BackupManifest.Snapshot(
                source.host(),
                status.version(),
                status.clusterId(),
                listed,
                revision,
                hashKv,
                tryQueryMember(source, member -> member.countObjects(revision)).orElseGet(TreeMap::new),
                Optional.of(tryQueryMember(source, member -> member.sampleWrites(revision, List.of()))
                        .orElse(List.of())),
                Optional.empty(),
                source.side(),
                Optional.of(snapshotIndex),
                Optional.empty());
        if (earlier.isEmpty() || closed) {
            return snapshot;
        }
        UnaryOperator<DataFingerprint> evidence =
                other -> tryQueryMember(source, member -> MemberComparison.readFingerprint(member, other))
                        .orElseGet(() -> DataFingerprint.ofRevision(status.clusterId(), Math.max(1, revision)));
        return earlier.get().compare(snapshot, source, evidence);
    }

    @FunctionalInterface
    private interface MemberQuery<T> {
        T execute(EtcdMemberClient member) throws MemberUnreachableException;
    }

    /**
     * Runs the given query on the etcd member that sent the snapshot. Returns empty if the member times out or the
     * snapshot's revision has been compacted.
     */
    private <T> Optional<T> tryQueryMember(BackupWriter.SnapshotStreamSource source, MemberQuery<T> query) {
        if (closed) {
            return Optional.empty();
        }
        try (var member = source.openMember()) {
            return Optional.of(query.execute(member));
        } catch (MemberUnreachableException | NodeUnreachableException unreachable) {
            return Optional.empty();
        }
    }
}
