package dev.runbook.etcd.cluster.model;

/**
 * The files of an etcd member and the information needed to copy them.
 *
 * @param dataDirectory the data directory, which contains {@code member/snap}
 * @param walDirectory the directory of the write-ahead log (WAL)
 * @param segment the name of the last WAL segment
 * @param end the offset in that segment at which the log ends
 * @param commitAll a hex-encoded WAL record that marks all log entries as committed, to be appended to the copied log
 * @param metaBytes the length of the database's two meta pages
 */
public record MemberDataFiles(
        String dataDirectory, String walDirectory, String segment, long end, String commitAll, int metaBytes) {
    public String databasePath() {
        return dataDirectory + "/member/snap/db";
    }
}
