package dev.runbook.etcd.cluster.client;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.core.client.KeyEntry;
import dev.runbook.etcd.core.copies.SampledWrite;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/** Queries one etcd member without changing any key. Each call has its own timeout. */
public interface EtcdMemberClient extends AutoCloseable {
    MemberStatusReport readStatus() throws MemberUnreachableException;

    /** Like {@link #readStatus()}, with the given timeout. Temporary and simulated members ignore the timeout. */
    default MemberStatusReport readStatus(Duration timeout) throws MemberUnreachableException {
        return readStatus();
    }

    /** Returns the member list as this member sees it. The read is not linearizable, so it works without quorum. */
    List<MemberListEntry> listMembers() throws MemberUnreachableException;

    /** Returns the HashKV at exactly the given revision. */
    HashKvResult computeHashAt(long revision) throws MemberUnreachableException;

    /** Returns the active alarms, in the form {@code NOSPACE 8e9e05c52164694d}. Requires quorum. */
    List<String> listAlarms() throws MemberUnreachableException;

    /** Tests that the etcd member accepts writes, without creating a key or a revision. Throws if it does not. */
    void probeWrite() throws MemberUnreachableException;

    /** Returns up to {@code limit} keys under a prefix, without values, from this member's local data. */
    List<String> listKeys(String prefix, int limit) throws MemberUnreachableException;

    /**
     * Returns the addresses of the API servers that have a lease in this member's local data, under any
     * {@code --etcd-prefix}.
     */
    List<String> listApiServers() throws MemberUnreachableException;

    /**
     * Visits all keys under a prefix in byte order, without values, from this member's local data at a single revision.
     *
     * @param revision the revision to read, or 0 for the current revision
     * @param prefix the key prefix, or an empty string for all keys
     * @return the revision that was read
     */
    long visitKeys(long revision, String prefix, Consumer<KeyEntry> visitor) throws MemberUnreachableException;

    /** Visits all keys under a prefix with their values, at the cluster's current revision. Requires quorum. */
    void visitValues(String prefix, Consumer<KeyEntry> visitor) throws MemberUnreachableException;

    /**
     * Samples the writes up to a revision in this member's local data. Temporary and simulated members cannot do so.
     *
     * @param wanted the samples of another copy to look up, or an empty list to choose samples of every age
     */
    default List<SampledWrite> sampleWrites(long revision, List<SampledWrite> wanted)
            throws MemberUnreachableException {
        throw new MemberUnreachableException("the writes of this member cannot be sampled");
    }

    /** Returns the number of keys in this member's local data at a revision. */
    long countKeys(long revision) throws MemberUnreachableException;

    /** Counts the Kubernetes objects per resource in this member's local data at a revision, without reading values. */
    SortedMap<String, Long> countObjects(long revision) throws MemberUnreachableException;

    /** Returns the value of a key from this member's local data, without contacting other members. */
    Optional<byte[]> readValue(String key) throws MemberUnreachableException;

    /** Like {@link #readValue}, with the metadata of the key. Temporary and simulated members cannot do so. */
    default Optional<KeyEntry> readEntry(byte[] key) throws MemberUnreachableException {
        throw new MemberUnreachableException("the revisions of this member's keys cannot be read");
    }

    /** Returns the member's metrics in the Prometheus text format. */
    String fetchMetrics() throws MemberUnreachableException;

    /** Returns whether the v2 API has any key, or requires a login. */
    default boolean hasV2Keys() throws MemberUnreachableException {
        throw new MemberUnreachableException("the v2 API of this member cannot be read");
    }

    @Override
    void close();

    /**
     * A HashKV result. Two results are comparable only if both their compaction revisions and their hash revisions are
     * equal. A member that has cached the hash of its last compaction returns that hash, while a member that has since
     * restarted computes a different hash for the same data.
     *
     * @param hash an unsigned 32-bit number
     * @param compactRevision the revision of the last compaction, or -1 before the first compaction
     * @param hashRevision the revision at which the hash was computed
     */
    record HashKvResult(long hash, long compactRevision, long hashRevision) {}

    /**
     * The status that a member reports.
     *
     * @param memberId the ID in unpadded hexadecimal, as etcd prints it
     * @param leaderId the leader's ID, or empty if the member has no leader
     * @param databaseSize the size of the backend database on disk, in bytes
     * @param databaseInUse the database size excluding free pages, in bytes
     */
    record MemberStatusReport(
            String memberId,
            String clusterId,
            Optional<String> leaderId,
            String version,
            long revision,
            long raftTerm,
            long raftAppliedIndex,
            long databaseSize,
            long databaseInUse,
            boolean learner) {}

    record MemberListEntry(String id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {
        public MemberListEntry {
            peerUrls = List.copyOf(peerUrls);
            clientUrls = List.copyOf(clientUrls);
        }
    }

    /** Opens a client that connects to a member through the given host. The caller must close the client. */
    static EtcdMemberClient open(Node node, EtcdConnectionConfig access)
            throws NodeUnreachableException, MemberUnreachableException {
        return node.service(MemberConnector.class).open(access);
    }
}
