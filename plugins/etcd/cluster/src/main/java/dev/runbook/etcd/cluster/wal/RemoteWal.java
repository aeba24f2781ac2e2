package dev.runbook.etcd.cluster.wal;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.shell.NodeFileReader;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.wire.ShellDisconnectedException;
import dev.runbook.etcd.cluster.facts.gather.MemberDataFactCollector;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.history.LogClock;
import dev.runbook.etcd.core.history.MemberLog;
import dev.runbook.etcd.core.wal.ReplayLogWriter;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads a WAL directory on a host, also while the member is writing to it. Not thread-safe. */
public final class RemoteWal implements MemberLog.Reader {
    /** The number of 4 KiB blocks at the start of a segment in which a Lease renewal is expected. */
    private static final int HEAD_BLOCKS = 128;

    /** A segment that grows during the download can look damaged, so the last segment is read again. */
    private static final int ATTEMPTS = 3;

    /** More bytes than a request can hold, so that a chunk of zeros must be preallocated space. */
    private static final int CHUNK_BYTES = 4 << 20;

    private final Node node;
    private final CachingHostQueryClient host;
    private final String directory;
    private final Map<String, WriteAheadLog.Segment> downloaded = new HashMap<>();

    public RemoteWal(Node node, String directory) {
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
        try {
            var names = listSegments();
            // The segment before the one with the index helps to check that the log leads up to the snapshot.
            long older = names.stream()
                    .filter(name -> MemberDataFactCollector.parseIndex(MemberDataFactCollector.SEGMENT, name) <= index)
                    .count();
            var needed = names.subList((int) Math.max(0, older - 2), names.size());
            var log = read(needed);
            for (int attempt = 1; attempt < ATTEMPTS && log.hasDamagedEnd(); attempt++) {
                downloaded.remove(names.getLast());
                log = read(needed);
            }
            return log;
        } catch (NodeUnreachableException e) {
            throw new IOException(e.getMessage(), e);
        }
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
        long size = readSize(name);
        var chunk = new byte[CHUNK_BYTES];
        var zeros = new byte[CHUNK_BYTES];
        try (var source = NodeFileReader.open(real, directory + "/" + name);
                var file = new UnlinkedFile()) {
            int count;
            do {
                count = source.readNBytes(chunk, 0, CHUNK_BYTES);
                file.output().write(chunk, 0, count);
            } while (count == CHUNK_BYTES && !Arrays.equals(chunk, zeros));
            var bytes = file.map();
            // A lost connection would otherwise look like the end of the log.
            if (count < CHUNK_BYTES && bytes.byteSize() < size) {
                throw new IOException("the download of " + name + " ended early");
            }
            return new WriteAheadLog.Segment(name, bytes);
        } catch (ShellDisconnectedException e) {
            throw new IOException("the download of " + name + " failed: " + e.getMessage(), e);
        }
    }

    private long readSize(String name) throws IOException, NodeUnreachableException {
        if (host.queryUncached(new HostQuery.FileStatQuery(directory + "/" + name))
                instanceof HostQueryResult.PathInfo file) {
            return file.size();
        }
        throw new IOException(name + " is unreadable or was just purged");
    }

    private List<String> listSegments() throws NodeUnreachableException {
        return host.queryUncached(new HostQuery.DirectoryListingQuery(directory))
                        instanceof HostQueryResult.NameList(var names)
                ? names.stream()
                        .filter(MemberDataFactCollector.SEGMENT.asMatchPredicate())
                        .toList()
                : List.of();
    }

    private Optional<byte[]> readHead(String name) throws NodeUnreachableException {
        return host.queryUncached(new HostQuery.FileBlocksQuery(directory + "/" + name, 0, HEAD_BLOCKS))
                        instanceof HostQueryResult.BinaryContent content
                ? Optional.of(content.toByteArray())
                : Optional.empty();
    }
}
