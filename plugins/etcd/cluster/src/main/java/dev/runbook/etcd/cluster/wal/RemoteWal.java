package dev.runbook.etcd.cluster.wal;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.history.LogClock;
import dev.runbook.etcd.core.history.LogSource;
import dev.runbook.etcd.core.wal.ReplayLogWriter;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import java.io.FileNotFoundException;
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
public final class RemoteWal implements LogSource.Reader {
    /** The number of 4 KiB blocks at the start of a segment in which a Lease renewal is expected. */
    private static final int HEAD_BLOCKS = 128;

    /** A segment that grows during the download can look damaged, so the last segment is read again. */
    private static final int ATTEMPTS = 3;

    private final Node node;
    private final SegmentReader segments;
    private final Map<String, WriteAheadLog.Segment> downloaded = new HashMap<>();

    private Optional<Function<String, Path>> copies = Optional.empty();
    private boolean hasFailedRead;

    public RemoteWal(Node node, String directory) {
        this.node = node;
        segments = new SegmentReader(node, directory);
    }

    /** Makes later reads download only what the local copy of a segment lacks. The argument locates a copy by the segment's name. */
    public RemoteWal keepCopies(Function<String, Path> locator) {
        copies = Optional.of(locator);
        return this;
    }

    /** Reads the start of the log. Returns empty if the directory has no readable segment. */
    public Optional<WalReach> readReach() throws NodeUnreachableException {
        try {
            for (var name : segments.list()) {
                var reach = readReach(name);
                if (reach.isPresent()) {
                    return reach;
                }
            }
        } catch (IOException _) {
            hasFailedRead = true;
        }
        return Optional.empty();
    }

    private Optional<WalReach> readReach(String name) throws NodeUnreachableException {
        try {
            var head = MemorySegment.ofArray(segments.read(name, 0, HEAD_BLOCKS).bytes());
            var log = new WriteAheadLog(List.of(new WriteAheadLog.Segment(name, head)));
            var since = findFirstTime(log)
                    .orElse(SegmentReader.readAttributes(node, segments.resolve(name))
                            .modified());
            return Optional.of(
                            new WalReach(log.memberId(), log.clusterId(), !name.equals(ReplayLogWriter.SEGMENT), since))
                    .filter(_ -> log.clusterId() != 0);
        } catch (IOException e) {
            // The member may just have purged the segment.
            hasFailedRead |= !(e instanceof FileNotFoundException);
            return Optional.empty();
        }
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
            var names = segments.list();
            var needed = names.subList(
                    Math.max(0, SegmentReader.findSegmentOf(index, names) - earlierSegments), names.size());
            var log = read(needed);
            for (int attempt = 1; attempt < ATTEMPTS && log.hasDamagedEnd(); attempt++) {
                downloaded.remove(names.getLast());
                if (copies.isPresent()) {
                    Files.deleteIfExists(copies.get().apply(names.getLast()));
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
    public Presence findEntry(EndOfLog end) {
        long index = end.index();
        try {
            if (SegmentReader.findSegmentOf(index, segments.list()) < 0) {
                return Presence.UNKNOWN;
            }
            var log = readFrom(index, 0);
            var span = log.findSpanAfter(index).filter(entries -> entries.firstIndex() <= index);
            if (span.isEmpty()
                    || end.fingerprint() == 0
                    || log.clusterId() != end.clusterId().value()) {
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

    private WriteAheadLog read(List<String> names) throws IOException {
        for (var name : names) {
            if (!downloaded.containsKey(name)) {
                downloaded.put(name, download(name));
            }
        }
        return new WriteAheadLog(names.stream().map(downloaded::get).toList());
    }

    /** Downloads a segment up to its preallocated space. */
    private WriteAheadLog.Segment download(String name) throws IOException {
        var download = new SegmentDownload(node, segments.resolve(name));
        return new WriteAheadLog.Segment(
                name, copies.isPresent() ? download.update(copies.get().apply(name)) : download.read());
    }
}
