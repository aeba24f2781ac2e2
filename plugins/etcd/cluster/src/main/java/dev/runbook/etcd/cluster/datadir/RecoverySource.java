package dev.runbook.etcd.cluster.datadir;

import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk.RecoverableData;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ReachableMemberStatus;
import dev.runbook.etcd.cluster.snapshot.SnapshotFacts;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import dev.runbook.etcd.core.copies.DataFingerprint;
import dev.runbook.etcd.core.copies.DataRelation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Data from which a cluster can be recovered. Plans and {@code runbook doctor} compare all sources in the same way. */
public sealed interface RecoverySource {
    String DELETED_DATABASE_CODE = "database-deleted";

    DataFingerprint fingerprint();

    default long revision() {
        return fingerprint().revision();
    }

    default long highestRevision() {
        return fingerprint().highestRevision();
    }

    default String clusterId() {
        return fingerprint().clusterId();
    }

    /**
     * A snapshot file or a backup.
     *
     * @param taken the time of the snapshot, if it is known
     */
    record Snapshot(DataFingerprint fingerprint, Optional<Instant> taken) implements RecoverySource {}

    /**
     * A data directory on a host.
     *
     * @param ownData whether the host's member uses the directory
     * @param retainedAt the time of the last write, if a run has retained the directory
     */
    record Directory(String host, RecoverableData data, boolean ownData, Optional<Instant> retainedAt)
            implements RecoverySource {
        @Override
        public DataFingerprint fingerprint() {
            return data.fingerprint();
        }

        @Override
        public String describeRevision() {
            return data.hasUnknownRevision() ? "an unknown revision" : RecoverySource.super.describeRevision();
        }

        /** Returns the value of the input {@code survivor} that selects this directory. */
        public String name() {
            return ownData ? host : host + ":" + data.folder();
        }

        /** Returns the value of the input {@code data} that makes the salvage step read this directory. */
        public String location() {
            var wal = data.files().walDirectory();
            return host + ":" + data.folder() + (wal.equals(data.folder() + "/member/wal") ? "" : ":" + wal);
        }

        /** Returns the inputs with which the runbooks salvage and restore-lost-quorum use this directory. */
        public List<String> listInputs() {
            return ownData && data.cluster().isEmpty()
                    ? List.of("survivor=" + host)
                    : List.of("data=" + location(), "survivor=" + name());
        }
    }

    default String describeRevision() {
        return "revision " + revision() + (highestRevision() > revision() ? " to " + highestRevision() : "");
    }

    /** Returns whether this source has come further than the other source. */
    default boolean isNewerThan(RecoverySource other) {
        return fingerprint().isAheadOf(other.fingerprint());
    }

    /** Returns the source that no other source is newer than. Of equally recent sources, the first is returned. */
    static <S extends RecoverySource> Optional<S> findNewest(List<S> sources) {
        return sources.stream().reduce((best, next) -> next.isNewerThan(best) ? next : best);
    }

    /** Returns the newest source. Data that a restore has replaced is selected only if there is no other data. */
    static <S extends RecoverySource> Optional<S> selectNewest(List<S> sources, ClusterFacts cluster) {
        var lineage = cluster.findCurrent().lineage();
        return findNewest(sources.stream()
                        .filter(source -> !lineage.isReplaced(source.clusterId()))
                        .toList())
                .or(() -> findNewest(sources));
    }

    /** Describes the data of a host's member. The status is used if the files of a running member were not readable. */
    static Optional<RecoverySource> ofMember(HostFacts host) {
        return host.surviving().orElse(List.of()).stream()
                .flatMap(found -> found instanceof RecoverableData data
                        ? Stream.<RecoverySource>of(new Directory(host.host(), data, true, Optional.empty()))
                        : Stream.empty())
                .findFirst()
                .or(() -> host.memberStatus()
                        .map(status -> new Snapshot(
                                DataFingerprint.ofRevision(status.clusterId(), status.revision()), Optional.empty())));
    }

    /** Returns the usable data on the hosts. The data of a member that has a leader is read only if a step names it. */
    static List<Directory> listDirectories(ClusterFacts cluster) {
        return cluster.hosts().values().stream()
                .flatMap(host -> host.surviving().orElse(List.of()).stream().flatMap(data -> toDirectory(host, data)))
                .sorted(Comparator.comparing(directory -> !directory.ownData()))
                .toList();
    }

    private static Stream<Directory> toDirectory(HostFacts host, MemberDataOnDisk found) {
        return switch (found) {
            case RecoverableData data ->
                Stream.of(new Directory(
                        host.host(),
                        data,
                        host.member().stream()
                                .anyMatch(member -> member.data().path().equals(data.folder())),
                        Optional.empty()));
            case MemberDataOnDisk.DataCopy(var data, var modified, var retained, var _) ->
                Stream.of(new Directory(host.host(), data, false, retained ? Optional.of(modified) : Optional.empty()));
            case MemberDataOnDisk.UnrecoverableData _, MemberDataOnDisk.UnreadData _ -> Stream.empty();
        };
    }

    /** Returns a warning if a directory has writes that the snapshot lacks. */
    static Optional<Problem> checkSnapshotIsNewest(
            ClusterFacts cluster, SnapshotFacts snapshot, SnapshotReader snapshots) {
        // The plan compares the snapshot with a running cluster key by key, so only data beyond that cluster counts
        // here.
        boolean isRunning = cluster.hasMemberWithLeader();
        var directories = isRunning
                ? DataConflict.find(cluster).map(DataConflict::directory).stream()
                        .toList()
                : listDirectories(cluster);
        // A snapshot without keys reports revision 0, but a member with the same data reports 1.
        long revision = Math.max(1, snapshot.revision());
        var fingerprint = new DataFingerprint(
                "",
                revision,
                revision,
                Optional.empty(),
                Optional.empty(),
                directories.isEmpty() ? Optional.empty() : snapshots.sampleWrites(snapshot.path()));
        var abandonedRun = checkForAbandonedRun(cluster);
        if (abandonedRun.isPresent() && !isRunning) {
            return abandonedRun;
        }
        return checkIsNewest(
                new Snapshot(fingerprint, Optional.empty()),
                "the snapshot",
                directories,
                cluster,
                "to recover that data instead, run restore-lost-quorum without `snapshot`, and with ");
    }

    /** Returns whether the member on some host has files that may reach a revision. A stale member's files do not. */
    static boolean hasMemberFilesAt(List<HostFacts> hosts, long revision) {
        return hosts.stream()
                .filter(host -> !host.isRunningWithoutDatabase())
                .flatMap(host -> ofMember(host).stream())
                .anyMatch(data -> data.highestRevision() >= revision);
    }

    /** Returns an error if stopping the members would destroy writes that neither the snapshot nor any file has. */
    static Optional<Problem> checkDeletedDatabases(ClusterFacts cluster, SnapshotFacts snapshot) {
        return cluster.hosts().values().stream()
                .filter(host -> hasOnlyCopyInDeletedDatabase(cluster, host)
                        && host.memberStatus().orElseThrow().revision() > snapshot.revision())
                .findFirst()
                .map(host -> describeDeletedDatabase(host, "the writes after revision " + snapshot.revision()));
    }

    /** Returns whether a member runs on a deleted database with writes that no file of its cluster has. */
    static boolean hasOnlyCopyInDeletedDatabase(ClusterFacts cluster, HostFacts host) {
        if (!host.isRunningWithoutDatabase()) {
            return false;
        }
        var status = host.memberStatus().orElseThrow();
        // The revisions of different clusters are not comparable.
        var hosts = cluster.hosts().values().stream()
                .filter(other -> ofMember(other).stream()
                        .allMatch(data ->
                                data.clusterId().isEmpty() || data.clusterId().equals(status.clusterId())))
                .toList();
        return status.revision() > 1
                && !hasMemberFilesAt(hosts, status.revision())
                && !hasMajorityWithDatabase(hosts, status);
    }

    static Problem describeDeletedDatabase(HostFacts host, String lostWrites) {
        return Problem.onCommandLine(
                DELETED_DATABASE_CODE,
                "the member on " + host.host() + " runs at revision "
                        + host.memberStatus().orElseThrow().revision()
                        + ", but its database is missing from "
                        + host.member().orElseThrow().data().path()
                        + ". The restore would destroy the only copy of " + lostWrites,
                "do not stop that member. "
                        + SuggestedCommand.of("doctor").withInventory().inBackticks()
                        + " shows how to save its data. To discard those writes, run "
                        + SuggestedCommand.repeatWith("allow=" + DELETED_DATABASE_CODE)
                                .inBackticks());
    }

    /**
     * Returns whether most voters of a member's cluster have a leader and a database. One of them then has each committed
     * write, although the revisions of a busy cluster were read at different times.
     */
    static boolean hasMajorityWithDatabase(List<HostFacts> hosts, ReachableMemberStatus member) {
        var voters = member.members().stream()
                .filter(entry -> !entry.learner())
                .map(ClusterMember::id)
                .toList();
        long intact = hosts.stream()
                .filter(host -> !host.isRunningWithoutDatabase())
                .flatMap(host -> host.findMemberStatusIfLeaderKnown().stream())
                .filter(other -> other.clusterId().equals(member.clusterId()) && voters.contains(other.memberId()))
                .count();
        return 2 * intact > voters.size();
    }

    /** Returns the data on a host that a run has replaced before it was abandoned. */
    static Optional<MemberDataOnDisk.DataCopy> findDataOfAbandonedRun(HostFacts host) {
        return host.surviving().orElse(List.of()).stream()
                .flatMap(data -> data instanceof MemberDataOnDisk.DataCopy copy ? Stream.of(copy) : Stream.empty())
                .filter(copy -> copy.abandonedRun().isPresent())
                .findFirst();
    }

    /** Returns a warning if the members' directories hold what an abandoned run has put there. */
    static Optional<Problem> checkForAbandonedRun(ClusterFacts cluster) {
        return cluster.hosts().values().stream()
                .flatMap(host -> findDataOfAbandonedRun(host).stream().map(copy -> {
                    var run = copy.abandonedRun().orElseThrow();
                    return Problem.onCommandLine(
                                    "newer-data-exists",
                                    "run " + run + " replaced the members' data and did not finish. The last writes of"
                                            + " clients are in " + host.host() + ":" + copy.folder(),
                                    "to get that data back, run "
                                            + SuggestedCommand.of("rollback", run)
                                                    .inBackticks() + " first")
                            .asWarning();
                }))
                .findFirst();
    }

    /** Returns the newest directory with writes that the selected source lacks. */
    static Optional<Directory> findNewerDirectory(
            RecoverySource selected, List<Directory> directories, ClusterFacts cluster) {
        var lineage = cluster.findCurrent().lineage();
        return findNewest(directories.stream()
                .filter(other -> other.isNewerThan(selected)
                        || (other.ownData()
                                && other.revision() > 1
                                && other.fingerprint().compareWith(selected.fingerprint()) == DataRelation.DIVERGED))
                .filter(other -> !lineage.isReplaced(other.clusterId())
                        || directories.stream().allMatch(each -> lineage.isReplaced(each.clusterId())))
                .toList());
    }

    /**
     * Returns a warning if a directory has writes that the selected source lacks.
     *
     * @param hint the start of the hint, to which the options that select the newest directory are appended
     */
    static Optional<Problem> checkIsNewest(
            RecoverySource selected,
            String description,
            List<Directory> directories,
            ClusterFacts cluster,
            String hint) {
        return findNewerDirectory(selected, directories, cluster).map(newest -> {
            var options = new ArrayList<String>();
            newest.listInputs().forEach(input -> options.addAll(List.of("-e", input)));
            return Problem.onCommandLine(
                            "newer-data-exists",
                            (newest.isNewerThan(selected)
                                            ? "newer data exists: "
                                            : "data with a different history exists: ")
                                    + newest.host() + ":"
                                    + newest.data().folder() + " is at " + newest.describeRevision() + ", but "
                                    + description + " is at " + selected.describeRevision(),
                            hint + "`" + CommandText.formatCommandLine(options) + "`")
                    .asWarning();
        });
    }
}
