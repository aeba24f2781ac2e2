package dev.runbook.etcd.cluster.facts;

import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.model.MemberDataFiles;
import dev.runbook.etcd.core.copies.DataFingerprint;
import java.time.Instant;
import java.util.Optional;

/** A member's data as read from its files on disk. These files are read only if the member has no leader. */
public sealed interface MemberDataOnDisk {
    /** Returns the member's data directory, which is the parent of {@code member/}. */
    String folder();

    /**
     * Data from which a member can be started.
     *
     * @param memberId the member ID in hexadecimal, as etcd prints it
     * @param term the term of the last log entry
     * @param index the index of the last log entry
     * @param committed the highest index that the member knew to be committed
     * @param applied the highest index that has been applied to the database
     * @param snapshot the index of the newest .snap file, or 0 if there is none
     * @param databaseBytes the size of the database
     * @param logBytes the size of the write-ahead log
     * @param damaged whether the log has invalid data after its last complete record
     * @param revision the revision of the database without the entries that are only in the log, or empty if unknown
     * @param content the evidence about the keys, or empty if they could not be sampled
     * @param cluster the comparable evidence from the running cluster, if a member had a leader
     */
    @StoredName("disk.recoverable")
    record RecoverableData(
            MemberDataFiles files,
            String memberId,
            String clusterId,
            long term,
            long index,
            long committed,
            long applied,
            long snapshot,
            long databaseBytes,
            long logBytes,
            boolean damaged,
            Optional<Long> revision,
            Optional<DataFingerprint> content,
            Optional<DataFingerprint> cluster)
            implements MemberDataOnDisk {
        /** Returns whether a damaged page prevents reading the revision. Returns false for an empty database. */
        public boolean hasUnknownRevision() {
            return revision.isEmpty() && content.isEmpty();
        }

        /** Returns the content, or else what the position of the log says. Each entry adds at most one revision. */
        public DataFingerprint fingerprint() {
            // A database with a damaged page of keys has stored at least one key, so its revision is at least 2.
            long known = revision.orElse(2L);
            return content.orElseGet(() -> new DataFingerprint(
                    clusterId,
                    known,
                    known + Math.max(0, index - applied),
                    Optional.of(new DataFingerprint.LogPosition(term, index)),
                    Optional.empty(),
                    Optional.empty()));
        }

        /** Returns the position of the database without the entries that only the log has. */
        public DataFingerprint describeDatabase() {
            return new DataFingerprint(
                    clusterId,
                    revision.orElse(1L),
                    revision.orElse(Long.MAX_VALUE),
                    Optional.of(new DataFingerprint.LogPosition(term, applied)),
                    Optional.empty(),
                    Optional.empty());
        }

        public RecoverableData withCluster(Optional<DataFingerprint> observed) {
            return new RecoverableData(
                    files,
                    memberId,
                    clusterId,
                    term,
                    index,
                    committed,
                    applied,
                    snapshot,
                    databaseBytes,
                    logBytes,
                    damaged,
                    revision,
                    content,
                    observed);
        }

        @Override
        public String folder() {
            return files.dataDirectory();
        }
    }

    /**
     * Data that was found next to the member's data directory, and that no member uses.
     *
     * @param modified the time at which the database was last written
     * @param retained whether a run moved the data there when it replaced the member's data
     * @param abandonedRun that run, if it is the last to have replaced the data, was neither committed nor rolled back,
     *     and no longer holds the lock. The copy then has the last writes of clients, whatever the revisions say.
     */
    @StoredName("disk.copy")
    record DataCopy(RecoverableData data, Instant modified, boolean retained, Optional<String> abandonedRun)
            implements MemberDataOnDisk {
        @Override
        public String folder() {
            return data.folder();
        }
    }

    /**
     * Data from which no member can start.
     *
     * @param log the end of the write-ahead log, if only the database is missing or corrupt
     */
    @StoredName("disk.unrecoverable")
    record UnrecoverableData(String folder, String reason, Optional<DataFingerprint.LogPosition> log)
            implements MemberDataOnDisk {}

    /**
     * Data that may be intact and recent, but was not read completely, because a read or the connection failed.
     *
     * @param readablePart the data up to the first failed read of the log. Only the operator may choose it.
     */
    @StoredName("disk.unread")
    record UnreadData(String folder, String reason, Optional<RecoverableData> readablePart)
            implements MemberDataOnDisk {
        public UnreadData(String folder, String reason) {
            this(folder, reason, Optional.empty());
        }
    }
}
