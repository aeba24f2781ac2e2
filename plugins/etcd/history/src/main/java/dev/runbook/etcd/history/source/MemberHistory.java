package dev.runbook.etcd.history.source;

import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.wal.RemoteWal;
import dev.runbook.etcd.cluster.wal.SegmentDownload;
import dev.runbook.etcd.cluster.wal.UnlinkedFile;
import dev.runbook.etcd.core.bbolt.BboltFile;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.ChangeHistory;
import dev.runbook.etcd.core.history.InferredHistory;
import dev.runbook.etcd.core.history.LogOrigin;
import dev.runbook.etcd.core.history.LogSource;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.history.ReplayWindow;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.etcd.core.snapshot.SnapshotFile.SnapshotContents;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The data of one member, whether it runs or not. The data includes the uncommitted end of the log, because a log does
 * not record that its last writes were acknowledged. The downloads are unnamed temporary files. Not thread-safe.
 */
public final class MemberHistory {
    private final RemoteWal wal;
    private final SnapshotContents database;
    private final ReplayWindow unapplied;
    private WriteAheadLog.Span entries;
    private InferredHistory applied;

    /** Downloads the database, and the end of the log that continues the database. */
    public MemberHistory(NodeSet fleet, HostFacts host) throws IOException, InvalidSnapshotException {
        var member = host.member().orElseThrow();
        database = SnapshotFile.of(
                        BboltFile.of(Path.of(member.databasePath()), Arena.ofAuto(), downloadDatabase(fleet, host)))
                .readWithoutChecksum();
        long index = database.summary().progress().consistentIndex();
        wal = new RemoteWal(fleet.node(host.host()), member.walPath());
        var log = wal.readFrom(index, 0);
        entries = log.lastSpan();
        if (log.hasDamagedEnd() || entries.firstIndex() > index + 1 || entries.lastIndex() < index) {
            throw new IOException("the log in " + member.walPath() + " "
                    + log.damage().map(damage -> "has " + damage).orElse("does not continue the database"));
        }
        var source = LogSource.of(
                new LogOrigin.OnHost(LogOrigin.Kind.MEMBER, host.host(), member.walPath()), Optional.empty(), log);
        unapplied = ReplayWindow.ofCommittedEntries(database, source, entries, entries.lastIndex());
        applied = new InferredHistory(entries, Optional.of(database));
    }

    private static MemorySegment downloadDatabase(NodeSet fleet, HostFacts host) throws IOException {
        try (var file = new UnlinkedFile()) {
            if (host.memberStatus().isPresent()) {
                LiveHistoryReader.streamDatabase(fleet, host, file.output());
            } else {
                var path = host.member().orElseThrow().databasePath();
                try (var source = SegmentDownload.open(fleet.node(host.host()), path, 0)) {
                    source.transferTo(file.output());
                }
            }
            return file.map();
        }
    }

    /** Downloads earlier segments until the log reaches back to a revision, or until the host has no more. */
    public void extendBackTo(long revision) throws IOException, InvalidSnapshotException {
        while (true) {
            var logged = new LongSummaryStatistics();
            applied.forEachChange(change ->
                    logged.accept(change.index() > 0 && change.revision() > 0 ? change.revision() : Long.MAX_VALUE));
            if (logged.getMin() <= revision) {
                return;
            }
            var longer = wal.readFrom(entries.firstIndex() - 1, 0).lastSpan();
            if (longer.firstIndex() >= entries.firstIndex()) {
                return;
            }
            entries = longer;
            applied = new InferredHistory(entries, Optional.of(database));
        }
    }

    public SnapshotContents database() {
        return database;
    }

    /** Returns the downloaded part of the log. */
    public WriteAheadLog.Span entries() {
        return entries;
    }

    /** Returns the changes that lead up to the database. */
    public ChangeHistory applied() {
        return applied;
    }

    /** Returns the changes that only the log has. */
    public ChangeHistory unapplied() {
        return unapplied;
    }

    /** Visits all known changes, oldest first. */
    public void forEachChange(Consumer<LoggedChange> visitor) throws InvalidSnapshotException {
        applied.forEachChange(visitor);
        unapplied.forEachChange(visitor);
    }
}
