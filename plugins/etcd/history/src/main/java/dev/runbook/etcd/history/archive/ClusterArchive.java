package dev.runbook.etcd.history.archive;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.engine.crypto.DecodingStreams;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.wal.SegmentDownload;
import dev.runbook.etcd.core.history.LogOrigin;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import dev.runbook.etcd.history.select.ArchivedFile;
import dev.runbook.etcd.history.select.ArchivedLog;
import dev.runbook.etcd.history.select.Timeline;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The archives on the hosts of a cluster. Changes nothing, and downloads a file only when that file is opened. */
public final class ClusterArchive {
    /** The directory of the archive on each host. It may be a mount point or a symbolic link. */
    public static final String DIRECTORY = "/var/lib/runbook-etcd-archive";

    /** The unit file whose presence shows that the archiver is installed. */
    public static final String TIMER = "/etc/systemd/system/runbook-etcd-archive.timer";

    private final NodeSet fleet;
    private final List<ArchiverStatus> archivers = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final List<Timeline> timelines;
    private final Map<ArchivedFile.Segment, WriteAheadLog.Segment> downloaded = new HashMap<>();

    /** Lists the archives in the given directories, by host. */
    public ClusterArchive(NodeSet fleet, Map<String, String> directories, CurrentCluster members) {
        this.fleet = fleet;
        var logs = new ArrayList<ArchivedLog>();
        var results = NodeSet.runInParallel(
                new TreeMap<>(directories).entrySet(),
                location -> query(fleet.node(location.getKey()), location.getValue()));
        results.forEach((location, result) -> {
            if (result instanceof HostQueryResult.QueryFailure(var reason)) {
                failures.add("the archive on " + location.getKey() + " cannot be listed: " + reason);
            } else if (result instanceof HostQueryResult.TextResult(var text) && !text.isBlank()) {
                var archive = new ArchiveListing(location.getKey(), location.getValue(), text);
                archivers.add(archive.parseStatus());
                logs.addAll(archive.parseLogs());
            }
        });
        timelines = Timeline.group(logs, members);
    }

    /** Lists the archives on the hosts on which a member is configured, with one query for each host. */
    public static ClusterArchive list(NodeSet fleet, ClusterFacts cluster) {
        var directories = new HashMap<String, String>();
        for (var host : cluster.hosts().values()) {
            if (host.member().isPresent()) {
                directories.put(host.host(), DIRECTORY);
            }
        }
        return new ClusterArchive(fleet, directories, cluster.findCurrent());
    }

    private static HostQueryResult query(Node node, String directory) {
        try {
            return new CachingHostQueryClient(node).queryUncached(new ArchiveListingQuery(directory));
        } catch (NodeUnreachableException e) {
            return new HostQueryResult.QueryFailure(String.valueOf(e.getMessage()));
        }
    }

    /** Returns whether any host has the timer. An archive can remain without it. */
    public boolean isInstalled() {
        return archivers.stream().anyMatch(ArchiverStatus::installed);
    }

    public List<ArchiverStatus> archivers() {
        return List.copyOf(archivers);
    }

    /** Describes the archives that could not be listed. */
    public List<String> failures() {
        return List.copyOf(failures);
    }

    /** Returns the timelines. The one that began last comes first. */
    public List<Timeline> timelines() {
        return timelines;
    }

    public static LogOrigin locate(String host) {
        return new LogOrigin.OnHost(LogOrigin.Kind.ARCHIVE, host, DIRECTORY);
    }

    /** Downloads a segment at most once, and leaves no copy of it. */
    public WriteAheadLog.Segment download(ArchivedFile.Segment segment) throws IOException {
        var known = downloaded.get(segment);
        if (known == null) {
            known = new WriteAheadLog.Segment(segment.name(), read(segment));
            downloaded.put(segment, known);
        }
        return known;
    }

    private MemorySegment read(ArchivedFile.Segment segment) throws IOException {
        if (segment.path().endsWith(".wal")) {
            return new SegmentDownload(fleet.node(segment.host()), segment.path()).read();
        }
        try (var source = open(segment)) {
            return SegmentDownload.read(source);
        }
    }

    /** Streams the decompressed content of a file. Reading fails if a compressed file is truncated or corrupt. */
    public InputStream open(ArchivedFile file) throws IOException {
        var stored = SegmentDownload.open(fleet.node(file.host()), file.path(), 0);
        try {
            return DecodingStreams.openEncodedOrPlain(file.describe(), stored, AgeDecryptionKeys.NONE);
        } catch (IOException e) {
            stored.close();
            throw e;
        }
    }
}
