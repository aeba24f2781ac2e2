package dev.runbook.etcd.cluster.facts.gather;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ClusterFactRequest;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.model.MemberDataFiles;
import dev.runbook.etcd.cluster.wal.RemoteWalTail;
import dev.runbook.etcd.cluster.wal.SegmentReader;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.bbolt.RemoteBboltFile;
import dev.runbook.etcd.core.copies.DataFingerprint;
import dev.runbook.etcd.core.copies.DatabaseSampler;
import dev.runbook.etcd.core.copies.SampledWrite;
import dev.runbook.etcd.core.wal.WalTailReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Determines how recent an unreachable member's data is from its consistent index and the end of its WAL. */
public final class MemberDataFactCollector {

    private static final Pattern SNAPSHOT = Pattern.compile("[0-9a-f]{16}-([0-9a-f]{16})\\.snap");

    private final CachingHostQueryClient host;
    private final String directory;
    private final String memberDirectory;
    private final String walDirectory;

    public MemberDataFactCollector(CachingHostQueryClient host, String directory, Optional<String> walDirectory) {
        this(host, directory, directory + "/member", walDirectory);
    }

    /** Reads data whose directory {@code member} may have been renamed. */
    public MemberDataFactCollector(
            CachingHostQueryClient host, String directory, String memberDirectory, Optional<String> walDirectory) {
        this.host = host;
        this.directory = directory;
        this.memberDirectory = memberDirectory;
        this.walDirectory = walDirectory.orElse(memberDirectory + "/wal");
    }

    /** Thrown when a member's data files are missing or corrupt, so that etcd could not start from them. */
    private static final class IncompleteDataException extends Exception {
        IncompleteDataException(String reason) {
            super(reason);
        }
    }

    public MemberDataOnDisk collect() throws NodeUnreachableException {
        var log = Optional.<DataFingerprint.LogPosition>empty();
        try {
            var segments = new SegmentReader(host.node(), walDirectory).list();
            if (segments.isEmpty()) {
                openDatabase();
                throw new IncompleteDataException("the WAL directory " + walDirectory + " contains no WAL files");
            }
            WalTailReader tail;
            try {
                tail = readWalTail(segments);
            } catch (RemoteWalTail.UnreadableLogException e) {
                return new MemberDataOnDisk.UnreadData(
                        directory, String.valueOf(e.getMessage()), readPart(segments, e.readablePart()));
            }
            var end = tail.getLogEnd();
            log = Optional.of(new DataFingerprint.LogPosition(end.term(), end.index()))
                    .filter(_ -> tail.getLastWriteIndex() > 0);
            return read(segments, tail);
        } catch (IOException e) {
            return new MemberDataOnDisk.UnreadData(directory, String.valueOf(e.getMessage()));
        } catch (IncompleteDataException | CorruptPageException e) {
            return new MemberDataOnDisk.UnrecoverableData(directory, String.valueOf(e.getMessage()), log);
        }
    }

    private Optional<MemberDataOnDisk.RecoverableData> readPart(List<String> segments, WalTailReader part)
            throws NodeUnreachableException, IOException {
        try {
            return Optional.of(read(segments, part));
        } catch (IncompleteDataException | CorruptPageException _) {
            return Optional.empty();
        }
    }

    private MemberDataOnDisk.RecoverableData read(List<String> segments, WalTailReader tail)
            throws NodeUnreachableException, IncompleteDataException, IOException {
        var path = memberDirectory + "/snap/db";
        var database = openDatabase();
        long applied = decodeLong(database.readValue("meta", "consistent_index"));
        var log = tail.getLogEnd();
        var revision = Optional.<Long>empty();
        var sample = Optional.<List<SampledWrite>>empty();
        try {
            revision = readRevision(database);
            sample = DatabaseSampler.sampleWrites(database, revision.orElse(1L));
        } catch (CorruptPageException e) {
            // This may be the last copy. Report its content as unknown, so that it does not count as empty.
        }
        long known = revision.orElse(1L);
        var content = sample.map(writes -> new DataFingerprint(
                Long.toHexString(log.clusterId()),
                known,
                known + Math.max(0, tail.getLastWriteIndex() - applied),
                Optional.of(new DataFingerprint.LogPosition(log.term(), log.index())),
                Optional.empty(),
                Optional.of(writes)));
        long snapshotIndex = readSnapshotIndex();
        var size = new HostQuery.FileStatQuery(path);
        var logSize = new HostQuery.DirectorySizeQuery(walDirectory);
        host.query(List.of(size, logSize));
        return new MemberDataOnDisk.RecoverableData(
                new MemberDataFiles(
                        directory,
                        walDirectory,
                        segments.getLast(),
                        log.offset(),
                        HexFormat.of().formatHex(log.encodeHardStateWithLatestCommitIndex()),
                        database.metaBytes()),
                Long.toHexString(log.memberId()),
                Long.toHexString(log.clusterId()),
                log.term(),
                log.index(),
                log.commit(),
                applied,
                snapshotIndex,
                host.getFileSize(size),
                host.getByteCount(logSize),
                log.damaged(),
                revision,
                content,
                Optional.empty());
    }

    /** Reads the revision as etcd does at startup. A compaction may have removed the key with the last revision. */
    private static Optional<Long> readRevision(RemoteBboltFile<NodeUnreachableException> database)
            throws NodeUnreachableException {
        return Stream.of(database.readLastKey("key"), database.readValue("meta", "finishedCompactRev"))
                .flatMap(Optional::stream)
                .filter(bytes -> bytes.length > Long.BYTES)
                .map(bytes -> ByteBuffer.wrap(bytes).getLong())
                .max(Long::compare);
    }

    private RemoteBboltFile<NodeUnreachableException> openDatabase()
            throws NodeUnreachableException, IncompleteDataException, IOException {
        var path = memberDirectory + "/snap/db";
        var file = new RemoteDatabase(host.node(), path);
        if (file.isReadable()) {
            return file.open();
        }
        if (host.queryUncached(new HostQuery.FileBlocksQuery(path, 0, 1))
                instanceof HostQueryResult.QueryFailure(var reason)) {
            throw new IOException("cannot read " + path + ": " + reason);
        }
        throw new IncompleteDataException("the database " + path + " is missing, empty or unreadable");
    }

    /** Finds the end of the WAL. If the newest segment has no entries yet, the previous segment is read too. */
    private WalTailReader readWalTail(List<String> segments)
            throws NodeUnreachableException, IncompleteDataException, RemoteWalTail.UnreadableLogException {
        var log = new RemoteWalTail(host.node());
        var tail = log.read(walDirectory, List.of(segments.getLast()));
        if (tail.getLogEnd().index() == 0 && segments.size() > 1) {
            tail = log.read(walDirectory, segments.subList(segments.size() - 2, segments.size()));
        }
        if (tail.getLogEnd().index() == 0) {
            throw new IncompleteDataException("the write-ahead log in " + walDirectory + " contains no complete entry");
        }
        return tail;
    }

    /** Returns the index of the last Raft snapshot, or 0 if there is none. */
    private long readSnapshotIndex() throws NodeUnreachableException, IOException {
        var query = new HostQuery.DirectoryListingQuery(memberDirectory + "/snap");
        var names = host.listNames(query);
        if (host.getResult(query) instanceof HostQueryResult.QueryFailure(var reason)) {
            throw new IOException("cannot list " + memberDirectory + "/snap: " + reason);
        }
        var last = names.reversed().stream()
                .map(SNAPSHOT::matcher)
                .filter(Matcher::matches)
                .findFirst();
        return last.map(name -> Long.parseUnsignedLong(name.group(1), 16)).orElse(0L);
    }

    private static long decodeLong(Optional<byte[]> value) {
        return value.filter(bytes -> bytes.length == Long.BYTES)
                .map(bytes -> ByteBuffer.wrap(bytes).getLong())
                .orElse(0L);
    }

    /**
     * Adds facts about a copy of an etcd data directory to the cluster facts. Does nothing if its host has no facts.
     */
    public static ClusterFacts addMemberDataFacts(
            ClusterFacts facts, NodeSet fleet, ClusterFactRequest.MemberDataRequest request) {
        var host = facts.hosts().get(request.host());
        if (host == null) {
            return facts;
        }
        var all = new ArrayList<>(host.surviving().orElse(List.of()));
        all.add(readMemberDataOnHost(
                fleet,
                host,
                request.location().dataDirectory(),
                request.location().walDirectory()));
        return facts.withHost(host.withMemberDataOnDisk(all));
    }

    /** Reads the member data in a directory. A failed connection is reported as unread data. */
    public static MemberDataOnDisk readMemberDataOnHost(
            NodeSet fleet, HostFacts host, String directory, Optional<String> walDirectory) {
        try {
            return new MemberDataFactCollector(
                            new CachingHostQueryClient(fleet.node(host.host())), directory, walDirectory)
                    .collect();
        } catch (NodeUnreachableException e) {
            return new MemberDataOnDisk.UnreadData(directory, String.valueOf(e.getMessage()));
        }
    }
}
