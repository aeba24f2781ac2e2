package dev.runbook.etcd.cluster.model;

/**
 * The files of an etcd member and the information needed to copy them.
 *
 * @param dataDirectory the data directory, which contains {@code member/snap}
 * @param walDirectory the directory of the write-ahead log (WAL)
 * @param segment the name of the last WAL segment
 * @param end the offset in that segment at which the log ends
 * @param commitAll the hex-encoded WAL records to append to the copied log, which mark all of its entries as committed
 * @param metaBytes the length of the database's two meta pages
 */
public record MemberDataFiles(
        String dataDirectory, String walDirectory, String segment, long end, String commitAll, int metaBytes) {
    public String databasePath() {
        return dataDirectory + "/member/snap/db";
    }
}
