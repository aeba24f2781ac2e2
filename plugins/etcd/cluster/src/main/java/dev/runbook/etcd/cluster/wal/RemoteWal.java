package dev.runbook.etcd.cluster.wal;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.etcd.cluster.facts.gather.MemberDataFactCollector;
import dev.runbook.etcd.cluster.snapshot.BackupResolver;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.history.LogClock;
import dev.runbook.etcd.core.history.MemberLog;
import dev.runbook.etcd.core.wal.ReplayLogWriter;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Reads a WAL directory on a host, also while the member is writing to it. Not thread-safe. */
public final class RemoteWal implements MemberLog.Reader {
    /** The number of 4 KiB blocks at the start of a segment in which a Lease renewal is expected. */
    private static final int HEAD_BLOCKS = 128;

    /** A segment that grows during the download can look damaged, so the last segment is read again. */
    private static final int ATTEMPTS = 3;

    private final Node node;
    private final CachingHostQueryClient host;
    private final String directory;
    private final Map<String, WriteAheadLog.Segment> downloaded = new HashMap<>();

    private final Function<String, Optional<Path>> copies;
    private boolean hasFailedRead;

    public RemoteWal(Node node, String directory) {
        this(node, directory, _ -> Optional.empty());
    }

    /** Creates a reader that downloads only what the local copy of a segment lacks. {@code copies} locates a copy by the segment's name. */
    public RemoteWal(Node node, String directory, Function<String, Optional<Path>> copies) {
        this.copies = copies;
        this.node = node;
        this.host = new CachingHostQueryClient(node);
        this.directory = directory;
    }

    /** Reads the start of the log. Returns empty if the directory has no readable segment. */
    public Optional<WalReach> readReach() throws NodeUnreachableException {
        for (var name : listSegments()) {
            var head = readHead(name).orElse(new byte[0]);
            var log = new WriteAheadLog(List.of(new WriteAheadLog.Segment(name, MemorySegment.ofArray(head))));
            if (log.clusterId() != 0
                    && host.queryUncached(new HostQuery.FileStatQuery(directory + "/" + name))
                            instanceof HostQueryResult.PathInfo file) {
                return Optional.of(new WalReach(
                        log.memberId(),
                        log.clusterId(),
                        !name.equals(ReplayLogWriter.SEGMENT),
                        findFirstTime(log).orElse(file.modified())));
            }
        }
        return Optional.empty();
    }

    private static Optional<Instant> findFirstTime(WriteAheadLog log) {
        try {
            return new LogClock(log.lastSpan(), log.lastSpan().lastIndex()).first();
        } catch (CorruptPageException malformed) {
            // A replay reports the entry if it needs that entry.
            return Optional.empty();
        }
    }

    @Override
    public WriteAheadLog readFrom(long index) throws IOException {
        // The segment before the one with the index helps to check that the log leads up to the snapshot.
        return readFrom(index, 1);
    }

    /** Reads from the segment with an index, and includes the given number of earlier segments. */
    public WriteAheadLog readFrom(long index, int earlierSegments) throws IOException {
        try {
            var names = listSegments();
            long older = names.stream()
                    .filter(name -> MemberDataFactCollector.parseIndex(MemberDataFactCollector.SEGMENT, name) <= index)
                    .count();
            var needed = names.subList((int) Math.max(0, older - 1 - earlierSegments), names.size());
            var log = read(needed);
            for (int attempt = 1; attempt < ATTEMPTS && log.hasDamagedEnd(); attempt++) {
                downloaded.remove(names.getLast());
                var copy = copies.apply(names.getLast());
                if (copy.isPresent()) {
                    Files.deleteIfExists(copy.get());
                }
                log = read(needed);
            }
            return log;
        } catch (NodeUnreachableException | IOException e) {
            hasFailedRead = true;
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Whether a log has an entry. */
    public enum Presence {
        PRESENT,
        /** The member has committed another entry under that index. */
        REPLACED,
        /** The log is unreadable, ends earlier, or has been purged. */
        UNKNOWN
    }

    /** Looks for the last shipped entry. A revision cannot show that entry, because reverted disks repeat the revisions. */
    public Presence findEntry(BackupResolver.EndOfLog end) {
        long index = end.index();
        try {
            if (listSegments().stream()
                    .noneMatch(name ->
                            MemberDataFactCollector.parseIndex(MemberDataFactCollector.SEGMENT, name) <= index)) {
                return Presence.UNKNOWN;
            }
            var log = readFrom(index, 0);
            var span = log.findSpanAfter(index).filter(entries -> entries.firstIndex() <= index);
            if (span.isEmpty()
                    || end.fingerprint() == 0
                    || !Long.toHexString(log.clusterId()).equals(end.clusterId())) {
                return Presence.UNKNOWN;
            }
            if (span.get().getRaftEntry(index).computeFingerprint() == end.fingerprint()) {
                return Presence.PRESENT;
            }
            return index <= log.committedIndex() ? Presence.REPLACED : Presence.UNKNOWN;
        } catch (IOException | NodeUnreachableException | CorruptPageException _) {
            return Presence.UNKNOWN;
        }
    }

    /** Returns whether a read has failed, so that the log may have more entries than are known. */
    public boolean hasFailedRead() {
        return hasFailedRead;
    }

    private HostQueryResult query(HostQuery query) throws NodeUnreachableException {
        var result = host.queryUncached(query);
        hasFailedRead |= result instanceof HostQueryResult.QueryFailure;
        return result;
    }

    private WriteAheadLog read(List<String> names) throws IOException, NodeUnreachableException {
        for (var name : names) {
            if (!downloaded.containsKey(name)) {
                downloaded.put(name, download(name));
            }
        }
        return new WriteAheadLog(names.stream().map(downloaded::get).toList());
    }

    /** Downloads a segment up to its preallocated space. */
    private WriteAheadLog.Segment download(String name) throws IOException, NodeUnreachableException {
        if (!(node instanceof RemoteShellNode real)) {
            throw new IOException("a simulated host has no history");
        }
        var download = new SegmentDownload(real, directory + "/" + name, readSize(name));
        var copy = copies.apply(name);
        return new WriteAheadLog.Segment(name, copy.isPresent() ? download.update(copy.get()) : download.read());
    }

    private long readSize(String name) throws IOException, NodeUnreachableException {
        if (host.queryUncached(new HostQuery.FileStatQuery(directory + "/" + name))
                instanceof HostQueryResult.PathInfo file) {
            return file.size();
        }
        throw new IOException(name + " is unreadable or was just purged");
    }

    private List<String> listSegments() throws NodeUnreachableException {
        return query(new HostQuery.DirectoryListingQuery(directory)) instanceof HostQueryResult.NameList(var names)
                ? names.stream()
                        .filter(MemberDataFactCollector.SEGMENT.asMatchPredicate())
                        .toList()
                : List.of();
    }

    private Optional<byte[]> readHead(String name) throws NodeUnreachableException {
        return query(new HostQuery.FileBlocksQuery(directory + "/" + name, 0, HEAD_BLOCKS))
                        instanceof HostQueryResult.BinaryContent content
                ? Optional.of(content.toByteArray())
                : Optional.empty();
    }
}
