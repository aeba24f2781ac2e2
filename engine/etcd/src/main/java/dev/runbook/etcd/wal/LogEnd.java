package dev.runbook.etcd.wal;

/**
 * The position and Raft state at the end of a write-ahead log.
 *
 * @param memberId the ID of the member that wrote the log
 * @param clusterId the ID of the member's cluster
 * @param term the term of the last entry
 * @param index the index of the last entry, or 0 if the segments that were read contain no entries
 * @param votedTerm the highest term known to the member
 * @param votedFor the member that received the vote in that term, or 0 for none
 * @param commit the highest index that the member knew to be committed
 * @param offset the end of the last complete record in its segment
 * @param crc the running checksum for the next record
 * @param damaged whether non-zero bytes follow the last complete record
 */
public record LogEnd(
        long memberId,
        long clusterId,
        long term,
        long index,
        long votedTerm,
        long votedFor,
        long commit,
        long offset,
        long crc,
        boolean damaged) {

    /**
     * Returns a record that marks every entry as committed when written at {@link #offset}, so that the member applies
     * its entire log. Without this record, {@code --force-new-cluster} drops acknowledged writes, because a member
     * persists the commit index only after responding to the client.
     */
    public byte[] buildCommitAllRecord() {
        return WalFrame.of(
                WalFrame.STATE, WalFrame.encodeVarintFields(votedTerm, votedFor, Math.max(commit, index)), crc);
    }
}
