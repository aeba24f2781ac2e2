package dev.runbook.etcd.history.old;

import java.time.Instant;

/** A file in the archive of one host. Times are those of that host. */
public sealed interface ArchivedFile {
    String host();

    /** Returns the absolute path on the host. The path is never reused for the data of another log. */
    String path();

    default String describe() {
        return host() + ":" + path();
    }

    /**
     * A snapshot with its trailing SHA-256.
     *
     * @param index the applied Raft index just before the snapshot was taken
     * @param revision the revision just after the snapshot was taken, so the file has no later revision
     * @param time the time at which the snapshot was complete
     */
    record Snapshot(String host, String path, long index, long revision, Instant time) implements ArchivedFile {}

    /**
     * A WAL segment.
     *
     * @param name etcd's name of the file, which consists of a sequence number and the first Raft index
     * @param finished whether the content is final. Any other segment may grow, and ends with preallocated zeros.
     * @param modified the time of etcd's last write to the segment
     */
    record Segment(String host, String path, String name, boolean finished, Instant modified) implements ArchivedFile {
        public long sequence() {
            return Long.parseLong(name, 0, 16, 16);
        }

        public long firstIndex() {
            return Long.parseLong(name, 17, 33, 16);
        }
    }
}
