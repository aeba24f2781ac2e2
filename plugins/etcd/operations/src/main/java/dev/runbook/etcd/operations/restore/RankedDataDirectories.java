package dev.runbook.etcd.operations.restore;

import dev.runbook.etcd.cluster.binaries.EtcdServerBinary;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import dev.runbook.etcd.operations.restore.SalvageStep.Parameters;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The surviving member data, ranked as in a Raft election: first by the term of the last log entry, then by log
 * length. The best log has every entry that reached a majority, provided that any survivor has the entry. A
 * member's current term is ignored, because a member that was isolated for a long time has the highest term.
 */
record RankedDataDirectories(
        List<CandidateDataDirectory> ranked, List<Exclusion> exclusions, List<String> unread, Optional<String> leader) {
    private static final Comparator<CandidateDataDirectory> BY_LOG = Comparator.<CandidateDataDirectory>comparingLong(
                    survivor -> survivor.data().term())
            .thenComparingLong(CandidateDataDirectory::lastRecoverableIndex)
            .thenComparingLong(CandidateDataDirectory::lastCommittedIndex)
            .reversed();

    static RankedDataDirectories rankDataDirectories(Parameters parameters, ControlPlaneContext context) {
        var found = new ArrayList<CandidateDataDirectory>();
        var exclusions = new ArrayList<Exclusion>();
        var unread = new ArrayList<String>();
        for (var host : context.stepHosts()) {
            var facts = context.cluster().of(host);
            var data = facts.surviving().orElse(List.of()).stream()
                    .filter(each -> !parameters.copiesOnly() || parameters.isCopy(host, each.folder()))
                    .toList();
            if (data.isEmpty() && (!parameters.copiesOnly() || parameters.namesCopyOn(host))) {
                exclusions.add(new Exclusion(
                        host,
                        MemberDiagnostics.hasUnreadableMember(facts)
                                ? "the configuration of the etcd member cannot be read"
                                : "no etcd member data found"));
            }
            for (var onDisk : data) {
                var each = onDisk;
                if (onDisk instanceof MemberDataOnDisk.UnreadData(var directory, var reason, var part)) {
                    unread.add(host + ": " + reason);
                    if (part.isPresent() && (isOwnData(facts, directory) || parameters.isCopy(host, directory))) {
                        each = part.get();
                    }
                }
                switch (each) {
                    // A pre-flight check has read this data only to compare it with the running cluster.
                    case MemberDataOnDisk.RecoverableData compared
                    when compared.cluster().isPresent() -> {}
                    case MemberDataOnDisk.RecoverableData usable -> {
                        boolean ownData = isOwnData(facts, usable.folder());
                        if (ownData && parameters.copiesOnly()) {
                            exclusions.add(
                                    new Exclusion(host, usable.folder() + " is the member's current data directory"));
                            continue;
                        }
                        found.add(new CandidateDataDirectory(
                                host,
                                usable,
                                ownData,
                                onDisk instanceof MemberDataOnDisk.UnreadData,
                                // etcd does not start on a database that is ahead of its log, as after a power
                                // failure (etcd 22655). Such a database has every entry.
                                parameters.databaseOnly() || usable.index() == 0 || usable.applied() > usable.index()
                                        ? Optional.empty()
                                        : EtcdServerBinary.find(facts)));
                    }
                    case MemberDataOnDisk.DataCopy copy -> {
                        // The user decides whether data that no member uses belongs to this cluster.
                        if (!parameters.isCopy(host, copy.folder())) {
                            var location =
                                    new RecoverySource.Directory(host, copy.data(), false, Optional.empty()).location();
                            exclusions.add(new Exclusion(
                                    host, "the copy in " + copy.folder() + " is used only with -e data=" + location));
                        }
                    }
                    case MemberDataOnDisk.UnrecoverableData(var directory, var reason, var _) ->
                        exclusions.add(new Exclusion(host, "the data in " + directory + " cannot be used: " + reason));
                    case MemberDataOnDisk.UnreadData(var directory, var reason, var _) ->
                        exclusions.add(new Exclusion(host, "the data in " + directory + " was not read: " + reason));
                }
            }
        }
        // Members that started with empty directories may have the highest term.
        var empty = found.stream()
                .filter(each -> !each.isPartial() && each.data().fingerprint().hasNeverStoredKey())
                .toList();
        // A revert may return to an empty cluster, but a recovery that finds only such data needs a backup.
        boolean acceptsEmpty = parameters.copiesOnly() || parameters.survivor().isPresent();
        if (empty.size() < found.size() || !acceptsEmpty) {
            found.removeAll(empty);
            empty.forEach(each ->
                    exclusions.add(new Exclusion(each.host(), each.data().folder() + " has never stored a key")));
        }
        // A restore has replaced the obsolete data on purpose, however long its log is.
        var answer = context.cluster().findCurrent();
        for (var candidate : List.copyOf(found)) {
            if (parameters.survivor().isEmpty()
                    && candidate.ownData()
                    && answer.isObsolete(candidate.host())
                    && answer.reason() instanceof CurrentCluster.Successor) {
                found.remove(candidate);
                exclusions.add(new Exclusion(
                        candidate.host(),
                        "its data is obsolete, and is used only with -e survivor=" + candidate.host() + ": "
                                + answer.describe()));
            }
        }
        found.sort(BY_LOG);
        var leader = context.cluster()
                .memberStatuses()
                .flatMap(status -> status.leaderId().stream())
                .findFirst();
        return new RankedDataDirectories(List.copyOf(found), List.copyOf(exclusions), List.copyOf(unread), leader);
    }

    private static boolean isOwnData(HostFacts host, String directory) {
        return host.member().stream().anyMatch(member -> member.data().path().equals(directory));
    }

    List<RecoverySource.Directory> listKnownDirectories(Parameters parameters, ControlPlaneContext context) {
        return parameters.copiesOnly()
                ? ranked.stream().map(CandidateDataDirectory::toSource).toList()
                : RecoverySource.listDirectories(context.cluster());
    }

    Optional<String> describeUnreadData() {
        return Optional.of("data that may have the latest writes is unreadable. " + String.join("; ", unread))
                .filter(_ -> !unread.isEmpty());
    }

    CandidateDataDirectory selectBestDataDirectory(Parameters parameters) {
        return filterCandidateDataDirectories(parameters).findFirst().orElseThrow();
    }

    Stream<CandidateDataDirectory> filterCandidateDataDirectories(Parameters parameters) {
        return ranked.stream()
                .filter(survivor -> parameters
                        .survivor()
                        .map(requested -> requested.equals(survivor.host()) || requested.equals(survivor.name()))
                        .orElse(true));
    }

    /** Why some data on a host is not a candidate. */
    record Exclusion(String host, String reason) {}
}
