package dev.runbook.etcd.doctor.evidence;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.discovery.MembershipReader;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.DataDirectoryFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk.DataCopy;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk.RecoverableData;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.cluster.facts.gather.MemberDataFactCollector;
import dev.runbook.etcd.cluster.facts.gather.RunningClusterReader;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.copies.DataFingerprint;
import dev.runbook.etcd.core.copies.DataRelation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Reads the data that a {@link DataSearch} has found, if that data belongs to the member's cluster.
 *
 * @param cluster the facts of all hosts, whose running members the data is compared with
 */
record MislaidDataCollector(NodeSet nodes, ClusterFacts cluster, HostFacts host, MemberFacts member) {
    /** The number of directories to read on each host. Reading one transfers up to 64 MB of its write-ahead log. */
    private static final int MAX_COPIES = 4;

    /** The number of databases whose member list is read on each host. */
    private static final int MAX_CANDIDATES = 20;

    /** The age from which data that the cluster has overtaken is regarded as given up. */
    private static final Duration MAX_OVERTAKEN_AGE = Duration.ofDays(7);

    private static final String MEMBER = "/member";

    /**
     * Returns the most recently written copies, by the directory that contains {@code snap/db}. If that directory is
     * not called {@code member}, no runbook can use the copy yet.
     */
    SequencedMap<String, DataCopy> readCopies(DataSearch search) throws NodeUnreachableException {
        var queries = new CachingHostQueryClient(nodes.node(host.host()));
        var copies = new LinkedHashMap<String, DataCopy>();
        for (var candidate : listNewestFirst(queries, search)) {
            if (copies.size() == MAX_COPIES) {
                break;
            }
            var path = candidate.path();
            if (isOfThisCluster(path)
                    && new MemberDataFactCollector(queries, toDataDirectory(path), path, findWal(queries, path))
                                    .collect()
                            instanceof RecoverableData data) {
                copies.put(path, new DataCopy(data, candidate.modified(), false, Optional.empty()));
            }
        }
        return copies;
    }

    static boolean hasStandardName(String memberDirectory) {
        return memberDirectory.endsWith(MEMBER);
    }

    private static String toDataDirectory(String path) {
        return hasStandardName(path) ? path.substring(0, path.length() - MEMBER.length()) : path;
    }

    private record Candidate(String path, Instant modified) {}

    private List<Candidate> listNewestFirst(CachingHostQueryClient queries, DataSearch search)
            throws NodeUnreachableException {
        var requests = new ArrayList<HostQuery>(
                List.of(new HostQuery.RealPathQuery(member.data().path() + MEMBER)));
        for (var path : search.memberDirectories()) {
            requests.add(new HostQuery.FileStatQuery(path + "/snap/db"));
            requests.add(new HostQuery.RealPathQuery(path));
        }
        queries.query(requests);
        var seen = new HashSet<>(List.of(queries.getResolvedPath(member.data().path() + MEMBER)));
        var candidates = new ArrayList<Candidate>();
        for (var path : search.memberDirectories()) {
            if (seen.add(queries.getResolvedPath(path))
                    && queries.getResult(new HostQuery.FileStatQuery(path + "/snap/db"))
                            instanceof HostQueryResult.PathInfo file) {
                candidates.add(new Candidate(path, file.modified()));
            }
        }
        return candidates.stream()
                .sorted(Comparator.comparing(Candidate::modified).reversed())
                .limit(MAX_CANDIDATES)
                .toList();
    }

    /**
     * Returns whether a database lists this member. IDs cannot tell, because they change when members that have joined
     * or were restored start empty. Another etcd on the host needs another port, but may have the same name.
     */
    private boolean isOfThisCluster(String path) throws NodeUnreachableException {
        List<ClusterMember> listed;
        try {
            listed = MembershipReader.readMemberList(nodes.node(host.host()), path + "/snap/db")
                    .members();
        } catch (MembershipReader.MissingDatabaseException | CorruptPageException | IllegalArgumentException _) {
            // The file is not a database from which a member could start.
            return false;
        }
        var urls = PeerUrls.listValid(member.peerUrls());
        for (var entry : listed) {
            var theirs = PeerUrls.listValid(entry.peerUrls());
            if (!Collections.disjoint(urls, theirs)
                    || (entry.name().equals(member.name())
                            && !Collections.disjoint(PeerUrls.listPorts(urls), PeerUrls.listPorts(theirs)))) {
                return true;
            }
        }
        return false;
    }

    /** Returns where a copy has its WAL if the member uses --wal-dir. Empty means the default location. */
    private Optional<String> findWal(CachingHostQueryClient queries, String path) throws NodeUnreachableException {
        if (!queries.listNames(new HostQuery.DirectoryListingQuery(path + "/wal"))
                .isEmpty()) {
            return Optional.empty();
        }
        var data = member.data().path();
        return member.walDir()
                .map(DataDirectoryFacts::path)
                .filter(wal -> wal.startsWith(data + "/"))
                .map(wal -> toDataDirectory(path) + wal.substring(data.length()));
    }

    /** Returns the copy with the cluster's evidence, if the cluster seems to have started anew without the copy. */
    Optional<DataCopy> compareWithCluster(DataCopy copy, DataSearch search) {
        var own = copy.data().fingerprint();
        // Otherwise the copy is what an empty start has left, and the member has returned to its earlier data.
        boolean wasJustAbandoned =
                copy.modified().isAfter(host.identity().clock().minus(MAX_OVERTAKEN_AGE))
                        && search.ownDataCreated()
                                .filter(created -> created.getEpochSecond()
                                        >= copy.modified().getEpochSecond())
                                .isPresent();
        return new RunningClusterReader(nodes, cluster)
                .readFingerprint(own)
                .filter(running -> hasStartedWithout(running, own, wasJustAbandoned))
                .map(running -> new DataCopy(
                        copy.data().withCluster(Optional.of(running)), copy.modified(), false, Optional.empty()));
    }

    /**
     * A cluster that has started empty has no write in common with its earlier data. Neither has an old copy once its
     * keys are compacted, so the copy must also be ahead of the cluster, or contradict the cluster.
     */
    static boolean hasStartedWithout(DataFingerprint running, DataFingerprint copy, boolean wasJustAbandoned) {
        if (copy.hasNeverStoredKey() || running.sharesWriteWith(copy)) {
            return false;
        }
        // Only a restore gives a database more revisions than Raft entries.
        boolean wasRestored =
                running.log().filter(log -> running.revision() > log.index()).isPresent();
        return copy.isAheadOf(running)
                || (wasJustAbandoned && !wasRestored && running.compareWith(copy) == DataRelation.DIVERGED);
    }
}
