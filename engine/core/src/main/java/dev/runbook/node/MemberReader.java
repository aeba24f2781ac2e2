package dev.runbook.node;

import dev.runbook.etcd.client.KeyEntry;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/** Queries one etcd member and never changes a key. Every call has a deadline of its own. */
public interface MemberReader extends AutoCloseable {
    Status status() throws MemberUnreachable;

    /** All members as this one knows them, not linearizable: it works without quorum. */
    List<Member> members() throws MemberUnreachable;

    /** HashKV at exactly this revision. */
    Hash hashAt(long revision) throws MemberUnreachable;

    /** Alarms raised, as {@code NOSPACE 8e9e05c52164694d}. Needs quorum. */
    List<String> alarms() throws MemberUnreachable;

    /** Performs a write that leaves no key and no revision behind. Throws if the member rejects the write. */
    void probeWrite() throws MemberUnreachable;

    /** Keys under a prefix, without their values, as this member sees them, at most {@code limit}. */
    List<String> keys(String prefix, int limit) throws MemberUnreachable;

    /** Addresses of the API servers that keep a lease, as this member sees them, whatever their {@code --etcd-prefix}. */
    List<String> apiServers() throws MemberUnreachable;

    /**
     * Shows all keys under a prefix in byte order without their values, as this member sees them at one revision.
     *
     * @param revision 0 for the current one
     * @param prefix empty for every key
     * @return that revision
     */
    long visitKeys(long revision, String prefix, Consumer<KeyEntry> visitor) throws MemberUnreachable;

    /** How many keys there are at a revision, as this member sees them. */
    long countKeys(long revision) throws MemberUnreachable;

    /** How many objects of each resource API servers had stored at a revision, as this member sees them; reads no values. */
    SortedMap<String, Long> countObjects(long revision) throws MemberUnreachable;

    /** A value, read without asking the others. */
    Optional<byte[]> value(String key) throws MemberUnreachable;

    /** Its metrics page, in Prometheus's text format. */
    String metrics() throws MemberUnreachable;

    @Override
    void close();

    /**
     * HashKV. Two of them say something of each other's data only where compaction and revision are equal: a member that
     * keeps the hash of its last compaction answers that, and one that was restarted since computes another over equal data.
     *
     * @param hash an unsigned 32-bit number
     * @param compactRevision -1 before the first compaction
     * @param hashRevision the revision that the hash is of
     */
    record Hash(long hash, long compactRevision, long hashRevision) {}

    /**
     * What a member says of itself.
     *
     * @param memberId hex, unpadded, as etcd prints it
     * @param leaderId empty when the member knows no leader
     * @param databaseSize bytes that the backend takes on disk
     * @param databaseInUse those of them that are no free pages
     */
    record Status(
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

    /** One row of the member list. */
    record Member(String id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {
        public Member {
            peerUrls = List.copyOf(peerUrls);
            clientUrls = List.copyOf(clientUrls);
        }
    }
}
