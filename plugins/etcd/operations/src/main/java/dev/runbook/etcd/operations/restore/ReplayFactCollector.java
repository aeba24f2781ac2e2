package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.runtime.facts.FactProvider.UnfulfilledRequestException;
import dev.runbook.engine.runtime.text.ControlCharacterEscaper;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.backup.bundle.HostFileTarArchive;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.cluster.planning.SuggestedCommands;
import dev.runbook.etcd.cluster.snapshot.BackupResolver;
import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.KeyspaceDigest;
import dev.runbook.etcd.core.history.LogClock;
import dev.runbook.etcd.core.history.LogOrigin;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.core.history.ReplayWindow;
import dev.runbook.etcd.core.history.UnreachablePointException;
import dev.runbook.etcd.core.identity.MemberId;
import dev.runbook.etcd.core.identity.PeerUrl;
import dev.runbook.etcd.core.store.MvccKeyValue;
import dev.runbook.etcd.history.replay.ReplayStarts;
import dev.runbook.etcd.history.source.ClusterLogs;
import dev.runbook.etcd.history.store.BackupDownloadCache;
import dev.runbook.etcd.history.store.ShippedLog;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Resolves a point in time to a snapshot and the log entries that follow it. Changes nothing on the hosts. */
final class ReplayFactCollector {
    private final NodeSet fleet;
    private final ClusterFacts cluster;
    private final ControllerFileAccess files;
    private final CachingSnapshotReader snapshots;
    private final List<String> notes = new ArrayList<>();
    private final List<Problem> problems = new ArrayList<>();
    private final Optional<BackupDownloadCache> stores;
    private Optional<String> image = Optional.empty();
    private boolean isEndedHistory;

    private ReplayFactCollector(NodeSet fleet, ClusterFacts cluster, ControllerFileAccess files) {
        this.fleet = fleet;
        this.cluster = cluster;
        this.files = files;
        this.snapshots = CachingSnapshotReader.of(files);
        this.stores = BackupDownloadCache.find(files.remote());
    }

    static ReplayFacts collect(
            Collection<ReplayRequest> requests, NodeSet fleet, ClusterFacts cluster, ControllerFileAccess files)
            throws UnfulfilledRequestException {
        var replays = new HashMap<ReplayRequest, ReplayFacts.Replay>();
        for (var request : requests) {
            try {
                replays.put(request, new ReplayFactCollector(fleet, cluster, files).resolve(request));
            } catch (UnreachablePointException e) {
                throw new UnfulfilledRequestException(
                        Problem.onCommandLine("point-unreachable", String.valueOf(e.getMessage()), e.hint()), e);
            } catch (IOException | InvalidSnapshotException e) {
                throw new UnfulfilledRequestException(
                        Problem.onCommandLine("point-unreachable", "cannot prepare the replay: " + e.getMessage(), ""),
                        e);
            }
        }
        return new ReplayFacts(replays);
    }

    private ReplayFacts.Replay resolve(ReplayRequest request)
            throws UnreachablePointException, IOException, InvalidSnapshotException {
        if (fleet.isSimulated()) {
            throw new UnreachablePointException(
                    UnreachablePointException.Reason.NO_MATCHING_LOG,
                    "simulated hosts have no history to replay",
                    "create the plan for the real hosts, which changes nothing");
        }
        var answer = cluster.findCurrent();
        if (answer.isUnknown() && request.until() instanceof RecoveryTarget.Latest) {
            throw new UnreachablePointException(
                    UnreachablePointException.Reason.NO_MATCHING_LOG,
                    "the latest write is unknown, because " + answer.describe(),
                    SuggestedCommands.adviseOnOtherSides(cluster));
        }
        if (answer.sides().size() > 1) {
            notes.add(answer.describe());
        }
        var logs = new ClusterLogs(fleet, cluster);
        if (request.snapshot().isEmpty()) {
            var point = logs.archiveReader()
                    .findPoint(
                            request.until(),
                            snapshots,
                            () -> files.remote().writePrivateFile("archived.db", new byte[0]));
            checkSource(point.window(), request.until(), logs);
            return prepareReplay(
                    point.snapshot(), point.origin().describe(), point.window(), point.index(), logs.failures());
        }
        return new ReplayStarts(snapshots, stores, notes::add)
                .tryEach(
                        request.snapshot().get(),
                        request.until(),
                        answer,
                        (snapshot, hostFiles, shipped) -> replayOnto(snapshot, hostFiles, shipped, request, logs));
    }

    private boolean usesOnlyShippedLog() {
        return stores.filter(BackupDownloadCache::shouldUseOnlyShippedLog).isPresent();
    }

    private ReplayFacts.Replay replayOnto(
            Path snapshot, Path hostFiles, Optional<ShippedLog> shipped, ReplayRequest request, ClusterLogs logs)
            throws UnreachablePointException, IOException, InvalidSnapshotException {
        isEndedHistory = shipped.filter(ShippedLog::isEndedHistory).isPresent();
        var window = shipped.isPresent() && (isEndedHistory || usesOnlyShippedLog())
                ? shipped.get().findWindow(snapshots.contents(snapshot))
                : logs.findWindow(snapshots.contents(snapshot), shipped.map(ShippedLog::toSource));
        long index = window.locate(request.until());
        var failures = new ArrayList<>(logs.failures());

        if (shipped.isPresent()) {
            var checks = new ShippedLogChecks(shipped.get(), window);
            if (request.until() instanceof RecoveryTarget.Latest) {
                checks.checkEnd(index).ifPresent(problems::add);
            }
            var archives = readHostFiles(hostFiles);
            checks.checkKeys(archives, snapshots.describeOrigin(hostFiles), index)
                    .ifPresent(problems::add);
            image = cluster.members().isEmpty() ? ShippedLogChecks.findEtcdImage(archives) : Optional.empty();

            failures.addAll(shipped.get().failures());
        }
        checkSource(window, request.until(), logs);
        stores.ifPresent(
                cache -> cache.recordReplay(files.resolvePath(request.to()).toAbsolutePath(), hostFiles));
        return prepareReplay(snapshot, snapshots.describeOrigin(snapshot), window, index, failures);
    }

    /** Hosts that have a member need no host files. */
    private List<HostFileTarArchive> readHostFiles(Path backup) throws IOException {
        var archives = new ArrayList<HostFileTarArchive>();
        try {
            for (var tar :
                    BackupResolver.of(files.remote()).readHostFiles(backup).values()) {
                archives.add(HostFileTarArchive.read(new ByteArrayInputStream(tar)));
            }
        } catch (IOException e) {
            if (cluster.members().isEmpty()) {
                throw new IOException(
                        e.getMessage() + ". If the host files of that backup are damaged, name an older backup."
                                + " The shipped log continues that backup too",
                        e);
            }
            notes.add("the host files of the backup cannot be read: " + e.getMessage());
        }
        return archives;
    }

    private void checkSource(ReplayWindow window, RecoveryTarget target, ClusterLogs logs) {
        // The archived end of a member's log says nothing about the entries that the member has written since.
        boolean isArchived =
                window.source().origin() instanceof LogOrigin.OnHost origin && origin.kind() == LogOrigin.Kind.ARCHIVE;
        if (target instanceof RecoveryTarget.Latest
                && (window.end() == ReplayWindow.End.UNCONFIRMED || isArchived)
                && !logs.listUnreadLogs().isEmpty()) {
            problems.add(Problem.onCommandLine(
                    "data-unreadable",
                    "the write-ahead log in " + String.join(", ", logs.listUnreadLogs())
                            + " is unreadable, and may have writes after revision " + window.lastRevision(),
                    "repair the disk and repeat the command. To accept the loss of such writes, run "
                            + SuggestedCommand.repeatWith("until=" + window.lastRevision())
                                    .inBackticks()));
        }

        if (window.source().copy().isPresent()) {
            problems.add(Problem.onCommandLine(
                            "log-was-replaced",
                            "the log in " + window.source().name()
                                    + " belongs to data that has since been replaced, so the result has none of the"
                                    + " writes after that replacement",
                            "this is expected if you are correcting an earlier restore. Otherwise, use a newer"
                                    + " snapshot")
                    .asWarning());
        }
        if (target instanceof RecoveryTarget.Latest
                && !usesOnlyShippedLog()
                && streamServingHosts(window).findAny().isPresent()) {
            problems.add(Problem.onCommandLine(
                    ReplayFacts.SERVING_CODE,
                    "the cluster still has a leader, so `latest` lacks every write that the cluster acknowledges after revision "
                            + window.lastRevision(),
                    "to keep every write, stop etcd on every member and repeat the command. For a static pod, stop the kubelet and then the container, and leave the manifest in place. To accept the loss of all later writes, pass -e until="
                            + window.lastRevision()));
        }
        if (target instanceof RecoveryTarget.Latest
                && window.end() == ReplayWindow.End.UNCONFIRMED
                && window.source().origin() instanceof LogOrigin.OnHost origin) {
            problems.add(Problem.onCommandLine(
                            "too-few-logs",
                            "fewer than half of the members have a readable log, so writes that never reached "
                                    + origin.host() + " are lost",
                            "first try to bring back any hosts that are down")
                    .asWarning());
        }
    }

    private ReplayFacts.Replay prepareReplay(
            Path snapshot, String origin, ReplayWindow window, long index, List<String> failures)
            throws IOException, InvalidSnapshotException, UnreachablePointException {
        long revision = window.getRevisionAt(index);
        notes.add("point in time: revision " + revision + ", "
                + window.clock().estimate(index).describe());
        describeChangesAround(window, index);
        notes.add("replays " + CountFormatter.format(revision - window.firstRevision(), "revision") + " from "
                + window.source().name() + " onto " + origin);
        notes.add("reachable: " + window.describe());
        notes.addAll(failures);
        notes.addAll(window.obstacles());
        var digest = window.predictDigest(index);
        compareWithCluster(window, revision, digest);
        // If the log yields fewer revisions than the cluster has made, the same number can stand for a later change.
        if (window.end() == ReplayWindow.End.INCOMPLETE
                && problems.stream().anyMatch(problem -> problem.code().equals(ReplayFacts.DIFFERS_CODE))) {
            throw new UnreachablePointException(
                    UnreachablePointException.Reason.NO_MATCHING_LOG,
                    "the snapshot and the log yield other keys and fewer revisions than the running cluster has, so the replay could go beyond revision "
                            + revision,
                    "use another snapshot of this cluster");
        }
        var peerUrls = window.source().origin() instanceof LogOrigin.OnHost source
                ? cluster.of(source.host()).member().orElseThrow().peerUrls()
                : selectPeerUrls(snapshot);
        var log = files.remote().writePrivateFile("replay.wal", new byte[0]);
        window.writeReplayLog(
                index, MemberId.of(peerUrls.stream().map(PeerUrl::new).toList(), ReplayFacts.TOKEN), log);
        return new ReplayFacts.Replay(
                snapshot,
                log,
                peerUrls,
                revision,
                digest.content(),
                notes.stream()
                        .map(note -> ControlCharacterEscaper.escapeLine(note, OutputStyle.PLAIN))
                        .toList(),
                List.copyOf(problems),
                image);
    }

    /** Returns the peer URLs of a member in a snapshot, preferably of one that is on the hosts. */
    private List<String> selectPeerUrls(Path snapshot) throws InvalidSnapshotException {
        var stored = PeerUrls.listValid(snapshots.contents(snapshot).summary().members().stream()
                .flatMap(member -> member.peerUrls().stream())
                .toList());
        for (var member : cluster.members()) {
            if (!Collections.disjoint(PeerUrls.normalize(member.peerUrls()), stored)) {
                return member.peerUrls();
            }
        }
        return stored.isEmpty() ? List.of("http://localhost:2380") : stored.subList(0, 1);
    }

    /** The changes on both sides of a point, apart from Leases and Events. */
    private static final class Surroundings {
        private Optional<LoggedChange> lastKept = Optional.empty();
        private Optional<LoggedChange> firstDropped = Optional.empty();
        private long writes;
        private long deletions;
        private long routine;

        void add(LoggedChange change, boolean kept, LogClock clock) {
            if (change.isRoutine(clock)) {
                routine += kept ? 0 : 1;
                return;
            }
            if (kept) {
                lastKept = Optional.of(change);
                return;
            }
            firstDropped = firstDropped.or(() -> Optional.of(change));
            if (change.kind() == LoggedChange.Kind.WRITE) {
                writes++;
            } else {
                deletions++;
            }
        }
    }

    private void describeChangesAround(ReplayWindow window, long index) throws InvalidSnapshotException {
        var around = new Surroundings();
        window.forEachChange(change -> around.add(change, change.index() <= index, window.clock()));
        Function<LoggedChange, String> format = change -> change.describe() + " (revision " + change.revision() + ")";
        notes.add("last change kept: " + around.lastKept.map(format).orElse("none after the snapshot"));
        notes.add("first change dropped: " + around.firstDropped.map(format).orElse("none"));
        // Even a cluster without a visible leader may accept writes, now or before the restore.
        notes.add("lost compared with now: every write after this point"
                // That history repeats the revisions, and the window has none of its writes.
                + (isEndedHistory || window.source().copy().isPresent()
                        ? ", including every write since this history was replaced"
                        : "")
                + ". The log ends at revision " + window.lastRevision() + " and shows "
                + CountFormatter.format(around.writes, "write") + " and "
                + CountFormatter.format(around.deletions, "deletion")
                + (around.routine > 0 ? " besides Kubernetes Leases and Events" : "")
                + ", but there may be later writes");
        long accessChanges = window.countAccessChangesAfter(index);
        if (accessChanges > 0) {
            notes.add("also dropped: " + CountFormatter.format(accessChanges, "request")
                    + " to change etcd users, roles or authentication");
        }
    }

    /** Returns the hosts whose member knows a leader. They accept writes even if that leader cannot be queried. */
    private Stream<HostFacts> streamServingHosts(ReplayWindow window) {
        var clusterId = window.source().clusterId().toString();
        var answer = cluster.findCurrent();
        return cluster.hosts().values().stream()
                .filter(host -> !answer.isObsolete(host.host()))
                .filter(host -> host.findMemberStatusIfLeaderKnown()
                        .filter(status -> status.clusterId().equals(clusterId))
                        // Reinstalled hosts found an empty cluster with the old ID.
                        .filter(status ->
                                !ShippedLogChecks.isShipped(window) || status.revision() >= window.firstRevision())
                        .isPresent());
    }

    /** Compares the prediction with the leader at the target or, if the target is compacted, at the present. */
    private void compareWithCluster(ReplayWindow window, long target, KeyspaceDigest atTarget)
            throws InvalidSnapshotException {
        var leader = streamServingHosts(window).max(Comparator.comparing(HostFacts::isLeader));
        if (leader.isEmpty() || isEndedHistory || window.source().copy().isPresent()) {
            return;
        }
        var failure = "";
        for (long revision : List.of(
                target,
                Math.min(
                        window.lastRevision(),
                        leader.get().memberStatus().orElseThrow().revision()))) {
            try {
                var live = readDigest(leader.get(), revision);
                var predicted = revision == target
                        ? atTarget
                        : window.predictDigest(window.locate(new RecoveryTarget.Revision(revision)));
                if (live.metadata() == predicted.metadata()) {
                    notes.add("the snapshot and the log agree with the member on "
                            + leader.get().host() + " at revision " + revision);
                } else {
                    problems.add(Problem.onCommandLine(
                            ReplayFacts.DIFFERS_CODE,
                            "the snapshot and the log do not yield the keys that the member on "
                                    + leader.get().host() + " has at revision " + revision + ". Reachable: "
                                    + window.describe(),
                            "check that the snapshot is from this cluster, and from after its last restore. If"
                                    + " the member's data is corrupt, pass -e allow=replay-differs"));
                }
                return;
            } catch (MemberUnreachableException | NodeUnreachableException | UnreachablePointException e) {
                failure = String.valueOf(e.getMessage());
            }
        }
        notes.add("the log could not be compared with the running cluster: " + failure);
    }

    private KeyspaceDigest readDigest(HostFacts host, long revision)
            throws MemberUnreachableException, NodeUnreachableException {
        var digest = new KeyspaceDigest();
        try (var member = EtcdMemberClient.open(
                fleet.node(host.host()), host.member().orElseThrow().access())) {
            member.visitKeys(
                    revision,
                    "",
                    key -> digest.addKey(new MvccKeyValue(
                            MemorySegment.ofArray(key.key().toByteArray()),
                            key.createRevision(),
                            key.modRevision(),
                            key.version(),
                            key.lease(),
                            MemorySegment.NULL)));
        }
        return digest;
    }
}
