package dev.runbook.etcd.history.archive;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.engine.crypto.DecodingStreams;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.shell.NodeFileReader;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.wire.ShellDisconnectedException;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import java.io.IOException;
import java.io.InputStream;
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
                var archive = HostArchive.parse(location.getKey(), location.getValue(), text);
                archivers.add(archive.status());
                logs.addAll(archive.logs());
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

    /** Returns the size of a file on its host, in bytes. */
    public long readSize(ArchivedFile file) throws IOException {
        try {
            if (new CachingHostQueryClient(fleet.node(file.host()))
                            .queryUncached(new HostQuery.FileStatQuery(file.path()))
                    instanceof HostQueryResult.PathInfo info) {
                return info.size();
            }
        } catch (NodeUnreachableException e) {
            throw new IOException(e.getMessage(), e);
        }
        throw new IOException(file.describe() + " is unreadable or was just removed");
    }

    /** Streams the decompressed content of a file. Reading fails if a compressed file is truncated or corrupt. */
    public InputStream open(ArchivedFile file) throws IOException {
        if (!(fleet.node(file.host()) instanceof RemoteShellNode node)) {
            throw new IOException("a simulated host has no archive");
        }
        try {
            var stored = NodeFileReader.open(node, file.path());
            try {
                return DecodingStreams.openEncodedOrPlain(file.describe(), stored, AgeDecryptionKeys.NONE);
            } catch (IOException e) {
                stored.close();
                throw e;
            }
        } catch (NodeUnreachableException | ShellDisconnectedException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
