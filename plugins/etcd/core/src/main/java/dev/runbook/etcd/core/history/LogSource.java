package dev.runbook.etcd.core.history;

import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The log of a member, a retained copy, an archive or a store, which is read on demand.
 *
 * @param copy empty if the log is of the history that the cluster continues. Otherwise, a label that the copies from the same
 *     event share, such as the ID of the run that retained them.
 * @param leaderRevision the member's current revision, if the member is the leader and uses this log
 */
public record LogSource(
        LogOrigin origin,
        Optional<String> copy,
        long memberId,
        ClusterId clusterId,
        OptionalLong leaderRevision,
        Reader reader) {
    @FunctionalInterface
    public interface Reader {
        /** Reads the log. Segments that end well before the given Raft index may be left out. */
        WriteAheadLog readFrom(long index) throws IOException;
    }

    /** Describes a log that has been read. */
    public static LogSource of(LogOrigin origin, Optional<String> copy, WriteAheadLog log) {
        return new LogSource(
                origin, copy, log.memberId(), new ClusterId(log.clusterId()), OptionalLong.empty(), _ -> log);
    }

    /** Describes committed entries that are not the log of one member, so their end says nothing about later writes. */
    public static LogSource ofCommittedEntries(
            LogOrigin origin, Optional<String> copy, ClusterId clusterId, Reader reader) {
        return new LogSource(origin, copy, 0, clusterId, OptionalLong.empty(), reader);
    }

    public boolean isOfMember() {
        return memberId != 0;
    }

    /** Supplies the entries before those that a log still has. */
    @FunctionalInterface
    public interface Prefix {
        /** Returns the log with the entries after an index, or empty if no such entries lead up to that log. */
        Optional<WriteAheadLog> prepend(long afterIndex, WriteAheadLog log) throws IOException;
    }

    /** Returns a log that takes the entries which a member has purged or missed from another source. */
    public LogSource withPrefix(Prefix prefix) {
        return new LogSource(origin, copy, memberId, clusterId, leaderRevision, index -> {
            var own = reader.readFrom(index);
            return own.lastSpan().firstIndex() > index + 1
                    ? prefix.prepend(index, own).orElse(own)
                    : own;
        });
    }

    public String name() {
        return switch (origin) {
            case LogOrigin.OnHost(var _, var host, var directory) -> host + ":" + directory;
            case LogOrigin.InStore(var url) -> url;
        };
    }
}
