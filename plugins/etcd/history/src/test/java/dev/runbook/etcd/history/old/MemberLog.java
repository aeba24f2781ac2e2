package dev.runbook.etcd.history.old;

import dev.runbook.etcd.core.wal.WriteAheadLog;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A write-ahead log on a host, which is read on demand.
 *
 * @param copy empty if a member that is not obsolete uses the log. Otherwise, a label that the copies from the same
 *     event share, such as the ID of the run that retained them.
 * @param leaderRevision the member's current revision, if the member is the leader and uses this log
 */
public record MemberLog(
        String host,
        String directory,
        Optional<String> copy,
        long memberId,
        long clusterId,
        OptionalLong leaderRevision,
        Reader reader) {
    @FunctionalInterface
    public interface Reader {
        /** Reads the log. Segments that end well before the given Raft index may be left out. */
        WriteAheadLog readFrom(long index) throws IOException;
    }

    /** Describes committed entries that are not the log of one member, so their end says nothing about later writes. */
    public static MemberLog ofCommittedEntries(
            String host, String directory, Optional<String> copy, long clusterId, Reader reader) {
        return new MemberLog(host, directory, copy, 0, clusterId, OptionalLong.empty(), reader);
    }

    public boolean isOfMember() {
        return memberId != 0;
    }

    public MemberLog withReader(Reader other) {
        return new MemberLog(host, directory, copy, memberId, clusterId, leaderRevision, other);
    }

    /** Returns the location of the log. A log in a store has no host. */
    public String name() {
        return host.isEmpty() ? directory : host + ":" + directory;
    }
}
