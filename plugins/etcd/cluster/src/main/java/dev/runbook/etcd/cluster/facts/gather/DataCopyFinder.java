package dev.runbook.etcd.cluster.facts.gather;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.etcd.cluster.facts.DataDirectoryFacts;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.identity.Member;
import dev.runbook.etcd.core.identity.MemberId;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/** Finds the data that earlier runs retained for a member, and copies such as /var/lib/etcd.bak. */
public record DataCopyFinder(CachingHostQueryClient host, MemberFacts member) {
    /** The number of retained directories to read on each host. Reading one transfers up to 64 MB of its write-ahead log. */
    private static final int MAX_COPIES = 3;

    private static final String RUN_MARKER = ".runbook-";

    /** A directory that may contain member data. {@code run} is present if that run retained the directory. */
    private record Candidate(String directory, Optional<String> run) {
        HostQuery createDatabaseQuery() {
            return new HostQuery.FileStatQuery(directory + "/member/snap/db");
        }
    }

    /** Returns the copies from which a member could start, and those that could not be read. */
    List<MemberDataOnDisk> findCopies() throws NodeUnreachableException {
        var newestFirst = listNewestFirst().stream()
                .filter(candidate -> findModificationTime(candidate).isPresent())
                .toList();
        var lastRun = newestFirst.stream()
                .flatMap(candidate -> candidate.run().stream())
                .findFirst();
        var abandonedRun = lastRun.isPresent() && isAbandoned(lastRun.get()) ? lastRun : Optional.<String>empty();
        var copies = new ArrayList<MemberDataOnDisk>();
        int retained = 0;
        for (var candidate : newestFirst) {
            // The modification time of a manual copy does not show how new its data is, so all manual copies are read.
            if (candidate.run().isPresent() ? retained >= MAX_COPIES : isOfSecondEtcd(candidate)) {
                continue;
            }
            var found = new MemberDataFactCollector(host, candidate.directory(), findWalDirectory(candidate)).collect();
            if (found instanceof MemberDataOnDisk.RecoverableData data) {
                retained += candidate.run().isPresent() ? 1 : 0;
                copies.add(new MemberDataOnDisk.DataCopy(
                        data,
                        findModificationTime(candidate).orElseThrow(),
                        candidate.run().isPresent(),
                        candidate.run().equals(lastRun) ? abandonedRun : Optional.empty()));
            } else if (found instanceof MemberDataOnDisk.UnreadData) {
                copies.add(found);
            }
        }
        return copies;
    }

    /** Returns the WAL directories of all copies, newest first. Each is mapped to its run, or else to its data directory. */
    public SequencedMap<String, String> findWalDirectories() throws NodeUnreachableException {
        var directories = new LinkedHashMap<String, String>();
        for (var candidate : listNewestFirst()) {
            directories.put(
                    findWalDirectory(candidate).orElse(candidate.directory() + "/member/wal"),
                    candidate.run().orElse(candidate.directory()));
        }
        return directories;
    }

    /** Returns the candidates by the time of their database. Those without a database come last. */
    private List<Candidate> listNewestFirst() throws NodeUnreachableException {
        var candidates = listCandidates();
        host.query(candidates.stream().map(Candidate::createDatabaseQuery).toList());
        return candidates.stream()
                .sorted(Comparator.comparing(
                        candidate -> findModificationTime(candidate).orElse(Instant.MIN), Comparator.reverseOrder()))
                .toList();
    }

    /** A second etcd on the host, such as one for events in /var/lib/etcd-events, needs other peer ports. */
    private boolean isOfSecondEtcd(Candidate candidate) throws NodeUnreachableException {
        var theirs = new ArrayList<Integer>();
        var file = new RemoteDatabase(host.node(), candidate.directory() + "/member/snap/db");
        try {
            if (file.isReadable()) {
                file.open()
                        .readBucketEntries("members")
                        .forEach((id, json) -> theirs.addAll(PeerUrls.listPorts(
                                Member.parseJson(MemberId.parse(id), json).peerUrls())));
            }
        } catch (CorruptPageException | IllegalArgumentException _) {
            // The log of a damaged copy may still have the last writes.
            return false;
        }
        var own = PeerUrls.listPorts(member.peerUrls());
        return !theirs.isEmpty() && !own.isEmpty() && Collections.disjoint(own, theirs);
    }

    private boolean isAbandoned(String run) throws NodeUnreachableException {
        var node = host.node();
        if (!node.listRuns().contains(run)) {
            return false;
        }
        var journal = node.readJournal(run);
        if (journal.holder().filter(holder -> holder.run().equals(run)).isPresent()) {
            return false;
        }
        try {
            // Without a commit step, the journal of a finished run looks the same.
            return RunOwnershipTransfer.readStoredPlan(node, run)
                    .map(stored -> stored.planned().plan())
                    .filter(plan -> plan.steps().stream().anyMatch(RunPlan.Step::commits))
                    .filter(plan -> RunOwnershipTransfer.hasInterruptedMember(plan, node.name(), journal))
                    .isPresent();
        } catch (IOException e) {
            // The plan is damaged or has an unknown format, so this version cannot continue the run.
            return false;
        }
    }

    private List<Candidate> listCandidates() throws NodeUnreachableException {
        var path = member.data().path();
        var parent = path.substring(0, path.lastIndexOf('/') + 1);
        var candidates = new ArrayList<Candidate>();
        var names = host.listNames(new HostQuery.DirectoryListingQuery(parent));
        for (var name : names) {
            var sibling = parent + name;
            int marker = name.lastIndexOf(RUN_MARKER);
            // A restore into another directory retains the old data under the name of the former data directory.
            boolean isOfFormerDirectory = marker > 0
                    && name.contains("etcd")
                    && !host.listNames(new HostQuery.DirectoryListingQuery(parent + name.substring(0, marker)))
                            .contains("member");
            if (sibling.startsWith(path + RUN_MARKER) || isOfFormerDirectory) {
                candidates.add(
                        new Candidate(sibling + "/old", Optional.of(name.substring(marker + RUN_MARKER.length()))));
            } else if (!sibling.equals(path) && (sibling.startsWith(path) || name.contains("etcd"))) {
                candidates.add(new Candidate(sibling, Optional.empty()));
            }
        }
        // If the data directory is a mount point, a run keeps its directory inside.
        for (var name : host.listNames(new HostQuery.DirectoryListingQuery(path))) {
            if (name.startsWith(RUN_MARKER)) {
                candidates.add(
                        new Candidate(path + "/" + name + "/old", Optional.of(name.substring(RUN_MARKER.length()))));
            }
        }
        return candidates;
    }

    /** Returns where a run retained the separate WAL directory of the member, if the member has one. */
    private Optional<String> findWalDirectory(Candidate candidate) throws NodeUnreachableException {
        var wal = member.walDir().map(DataDirectoryFacts::path);
        if (wal.isEmpty()) {
            return Optional.empty();
        }
        var locations = new ArrayList<String>();
        if (wal.get().startsWith(member.data().path() + "/")) {
            locations.add(candidate.directory()
                    + wal.get().substring(member.data().path().length()));
        }
        candidate.run().ifPresent(run -> {
            locations.add(candidate.directory() + "-wal");
            locations.add(wal.get() + RUN_MARKER + run + "/old");
        });
        for (var location : locations) {
            if (!host.listNames(new HostQuery.DirectoryListingQuery(location)).isEmpty()) {
                return Optional.of(location);
            }
        }
        return Optional.empty();
    }

    private Optional<Instant> findModificationTime(Candidate candidate) {
        return host.getResult(candidate.createDatabaseQuery(), HostQueryResult.PathInfo.class)
                .map(HostQueryResult.PathInfo::modified);
    }
}
