package dev.runbook.etcd.doctor.evidence;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.DataDirectoryFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk.DataCopy;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import dev.runbook.etcd.cluster.facts.gather.MemberDataFactCollector;
import dev.runbook.etcd.cluster.wal.OpenWalFilesQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Gathers the {@link MemberStorage} of one member. */
record MemberStorageCollector(NodeSet nodes, ClusterFacts cluster, HostFacts host, MemberFacts member) {
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(20);
    private static final long AMPLE_FREE_BYTES = 1L << 30;
    private static final long AMPLE_FREE_INODES = 1_000;

    /** The data directories of kubeadm and kubespray, of Debian's package, and of Red Hat's package. */
    private static final List<String> DEFAULT_DIRECTORIES =
            List.of("/var/lib/etcd", "/var/lib/etcd/default", "/var/lib/etcd/default.etcd");

    /**
     * Matches an unreadable Raft snapshot, the copy of a WAL segment from before a repair, and a database that was not
     * received completely (etcd: api/snap/snapshotter.go, wal/repair.go and api/snap/db.go).
     */
    private static final Pattern LEFTOVER = Pattern.compile(".*\\.broken|tmp\\d+");

    MemberStorage collect(List<HostQueryResult.FileSystemInfo> disks, Optional<List<ClusterMember>> memberList)
            throws NodeUnreachableException {
        boolean hasLog = member.walDir().orElse(member.data()).walBytes() > 0;
        boolean works = hasLog
                && host.findMemberStatusIfLeaderKnown()
                        .filter(status ->
                                status.members().size() > 1 || cluster.members().size() == 1)
                        .isPresent();
        boolean lacksSpace = disks.stream()
                .anyMatch(disk -> disk.freeBytes()
                                < Math.max(AMPLE_FREE_BYTES, member.data().databaseBytes())
                        || (disk.totalInodes() > 0 && disk.freeInodes() < AMPLE_FREE_INODES));
        var openLogs = works ? List.<String>of() : listNames(new OpenWalFilesQuery());
        var elsewhere = works ? List.<DataCopy>of() : findDataElsewhere(openLogs);
        var mislaid = new ArrayList<DataCopy>();
        var renamed = new ArrayList<DataCopy>();
        Optional<DataSearch> search = Optional.empty();
        if (host.identity().uid() == 0 && !nodes.isSimulated()) {
            search = Optional.of(
                    DataSearch.run(nodes.node(host.host()), member.data().path()));
            var collector = new MislaidDataCollector(nodes, cluster, host, member);
            boolean hasLeader = cluster.memberStatuses()
                    .anyMatch(status -> status.leaderId().isPresent());
            var copies = collector.readCopies(search.get());
            for (var found : copies.entrySet()) {
                var copy = found.getValue();
                // Without a leader, any copy may be the best source for a restore.
                var relevant = hasLeader ? collector.compareWithCluster(copy, search.get()) : Optional.of(copy);
                if (!MislaidDataCollector.hasStandardName(found.getKey())) {
                    relevant.filter(_ -> hasLeader || !hasLog).ifPresent(renamed::add);
                } else if (elsewhere.stream().noneMatch(known -> known.folder().equals(copy.folder()))) {
                    relevant.ifPresent(mislaid::add);
                }
            }
        }
        return new MemberStorage(
                openLogs, elsewhere, lacksSpace ? findLeftovers() : Map.of(), memberList, search, mislaid, renamed);
    }

    private List<String> listNames(HostQuery query) throws NodeUnreachableException {
        return nodes.node(host.host()).query(List.of(query), QUERY_TIMEOUT).getFirst()
                        instanceof HostQueryResult.NameList(var names)
                ? names
                : List.of();
    }

    private List<HostQueryResult> statFiles(Stream<String> paths) throws NodeUnreachableException {
        var queries = paths.<HostQuery>map(HostQuery.FileStatQuery::new).toList();
        return queries.isEmpty() ? List.of() : nodes.node(host.host()).query(queries, QUERY_TIMEOUT);
    }

    private List<DataCopy> findDataElsewhere(List<String> openLogs) throws NodeUnreachableException {
        var directories = Stream.of(
                        openLogs.stream().map(path -> path.replaceFirst("/member/wal/[^/]*$", "")),
                        cluster.members().stream().map(other -> other.data().path()),
                        DEFAULT_DIRECTORIES.stream())
                .flatMap(paths -> paths)
                .distinct()
                .toList();
        var databases = statFiles(directories.stream().map(directory -> directory + "/member/snap/db"));
        var found = new ArrayList<DataCopy>();
        for (int index = 0; index < directories.size(); index++) {
            var directory = directories.get(index);
            if (databases.get(index) instanceof HostQueryResult.PathInfo database
                    && !isConfiguredDirectory(directory)
                    && MemberDataFactCollector.readMemberDataOnHost(
                                    nodes, host, directory, member.walDir().map(DataDirectoryFacts::path))
                            instanceof MemberDataOnDisk.RecoverableData data) {
                found.add(new DataCopy(data, database.modified(), false, Optional.empty()));
            }
        }
        return found;
    }

    private boolean isConfiguredDirectory(String directory) throws NodeUnreachableException {
        var queries = new CachingHostQueryClient(nodes.node(host.host()));
        queries.query(List.of(new HostQuery.RealPathQuery(directory)));
        return queries.getResolvedPath(directory).equals(member.data().path());
    }

    private Map<String, Long> findLeftovers() throws NodeUnreachableException {
        var paths = new ArrayList<String>();
        for (var directory : List.of(member.data().path() + "/member/snap", member.walPath())) {
            listNames(new HostQuery.DirectoryListingQuery(directory)).stream()
                    .filter(LEFTOVER.asMatchPredicate())
                    .forEach(name -> paths.add(directory + "/" + name));
        }
        var files = statFiles(paths.stream());
        var sizes = new HashMap<String, Long>();
        for (int index = 0; index < paths.size(); index++) {
            if (files.get(index) instanceof HostQueryResult.PathInfo file) {
                sizes.put(paths.get(index), file.size());
            }
        }
        return sizes;
    }
}
