package dev.runbook.etcd.operations.restore;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.etcd.cluster.datadir.DataDiskChecks;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.facts.ContainerRuntime;
import dev.runbook.etcd.cluster.facts.MemberDataOnDisk;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.SuggestedCommands;
import dev.runbook.etcd.core.copies.DataFingerprint;
import dev.runbook.etcd.operations.restore.SalvageStep.Parameters;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/** Refuses a {@code salvage} step that has no usable data, or that would lose writes without the operator's consent. */
record SalvageChecks(Parameters parameters, ControlPlaneContext context, RankedDataDirectories survivors) {
    static final String UNREADABLE = "data-unreadable";
    private static final String NEWER = "newer-data-exists";

    List<Problem> findProblems() {
        var problems = checkCandidates();
        return problems.isEmpty() ? findAvoidableLoss().stream().toList() : problems;
    }

    private List<Problem> checkCandidates() {
        if (survivors.leader().isPresent()
                && survivors.ranked().isEmpty()
                && parameters.data().isEmpty()) {
            return List.of(Problem.onCommandLine(
                    "etcd-has-quorum",
                    "etcd has a leader (member " + survivors.leader().get()
                            + "), so its data does not need to be recovered",
                    "save a snapshot with "
                            + SuggestedCommand.apply("backup")
                                    .withInputs("to=backup.db")
                                    .inBackticks()
                            + "; if this is a new cluster on wiped disks, specify the host and directory of the old"
                            + " data with -e data=HOST:/var/lib/etcd"));
        }
        if (survivors.filterCandidateDataDirectories(parameters).findAny().isEmpty()) {
            return List.of(Problem.onCommandLine(
                    "nothing-to-salvage",
                    (parameters.survivor().isPresent()
                                    ? parameters.survivor().get() + " has no usable etcd data"
                                    : "no host has usable etcd data")
                            + formatExclusions(),
                    survivors.ranked().isEmpty()
                            ? "first try to bring back any hosts that are down, because they may have the data;"
                                    + " otherwise restore the latest backup (`runbook backups list STORE` lists the"
                                    + " backups in a store)"
                            : "specify one of: "
                                    + survivors.ranked().stream()
                                            .map(CandidateDataDirectory::name)
                                            .collect(Collectors.joining(", "))));
        }
        // Only a majority of the members is certain to include one that has every committed entry.
        if (parameters.copiesOnly()
                && parameters.survivor().isEmpty()
                && survivors.ranked().size() <= parameters.data().size() / 2) {
            return List.of(Problem.onCommandLine(
                    "too-few-copies",
                    "only " + survivors.ranked().size() + " of "
                            + parameters.data().size()
                            + " copies can be used, so the latest writes may be missing"
                            + formatExclusions(),
                    "first try to bring back any hosts that are down. To use the data on "
                            + survivors.ranked().getFirst().host() + " anyway, run "
                            + CandidateDataDirectory.formatChoice(
                                    survivors.ranked().getFirst().host())));
        }
        var best = survivors.selectBestDataDirectory(parameters);
        // The readable part of a log may seem to lack writes of its own history.
        return (parameters.survivor().isEmpty() && !survivors.unread().isEmpty())
                        || survivors.filterCandidateDataDirectories(parameters).allMatch(best::hasHistoryOf)
                ? List.of()
                : List.of(Problem.onCommandLine(
                        "data-from-different-clusters",
                        "the hosts contain data from different clusters or histories: "
                                + survivors.ranked().stream()
                                        .map(survivor -> survivor.name() + " (cluster "
                                                + survivor.data().clusterId() + ", last index "
                                                + survivor.data().index() + ", "
                                                + survivor.toSource().describeRevision() + ")")
                                        .collect(Collectors.joining(", ")),
                        "choose the data to recover with -e survivor=HOST. "
                                + survivors.ranked().stream()
                                        .map(CandidateDataDirectory::formatOffer)
                                        .collect(Collectors.joining(". "))));
    }
    /** Returns an error if the snapshot may lack writes that a host has, and the operator has not accepted that. */
    private Optional<Problem> findAvoidableLoss() {
        var best = survivors.selectBestDataDirectory(parameters);
        return (parameters.survivor().isEmpty() ? checkChoice(best) : Optional.<Problem>empty())
                .or(() -> checkReplayIsPossible(best));
    }

    private Optional<Problem> checkChoice(CandidateDataDirectory best) {
        var cluster = context.cluster();
        var unreadable = survivors.describeUnreadData();
        if (unreadable.isPresent()) {
            return Optional.of(Problem.onCommandLine(
                    UNREADABLE,
                    unreadable.get(),
                    "repair the disk and repeat the command, or choose the data to recover. "
                            + survivors.ranked().stream()
                                    .map(CandidateDataDirectory::formatOffer)
                                    .collect(Collectors.joining(". "))));
        }
        var accept = ". To recover the data on " + best.name() + " anyway, run "
                + CandidateDataDirectory.formatChoice(best.name());
        var obstacle = RecoverySource.checkForAbandonedRun(cluster).filter(_ -> best.ownData());
        if (!parameters.copiesOnly()) {
            for (var host : context.stepHosts()) {
                obstacle = obstacle.or(() -> DataDiskChecks.checkMounted(cluster.of(host)));
            }
        }
        if (obstacle.isPresent()) {
            var found = obstacle.get();
            var host =
                    found.where() instanceof Problem.ProblemLocation.HostLocation(var name, var _) ? name + ": " : "";
            return Optional.of(Problem.onCommandLine(found.code(), host + found.summary(), found.next() + accept));
        }
        // The input database_only accepts the loss of the writes that only a log has.
        var known = survivors.listKnownDirectories(parameters, context).stream()
                .filter(other -> !parameters.databaseOnly()
                        || other.revision() > best.toSource().revision())
                .toList();
        return RecoverySource.findNewerDirectory(best.toSource(), known, cluster)
                .map(newer -> Problem.onCommandLine(
                        NEWER,
                        newer.host() + ":" + newer.data().folder() + " is at " + newer.describeRevision()
                                + ", and has writes that the data on " + best.name() + " lacks, which is at "
                                + best.toSource().describeRevision(),
                        "to recover the data with those writes, run "
                                + SuggestedCommand.repeatWith(
                                                parameters.copiesOnly()
                                                        ? new String[] {"survivor=" + newer.name()}
                                                        : newer.listInputs().toArray(String[]::new))
                                        .inBackticks()
                                + accept))
                .or(() -> parameters.copiesOnly() || parameters.databaseOnly()
                        ? Optional.empty()
                        : findLongerLog(best)
                                .map(summary -> Problem.onCommandLine(
                                        NEWER,
                                        summary,
                                        "to replay that log on the database of " + best.name() + ", run "
                                                + formatReplayOnDatabase(best)
                                                + accept)));
    }

    /** Describes a log that is ahead of the selected data, although the database next to that log is lost. */
    private Optional<String> findLongerLog(CandidateDataDirectory best) {
        var end = new DataFingerprint.LogPosition(best.data().term(), best.lastIndex());
        for (var host : context.stepHosts()) {
            for (var data : context.cluster().of(host).surviving().orElse(List.of())) {
                if (data instanceof MemberDataOnDisk.UnrecoverableData(var directory, var _, var log)
                        && log.filter(other -> DataFingerprint.LogPosition.ORDER.compare(other, end) > 0)
                                .isPresent()) {
                    return Optional.of(host + ":" + directory + " has no usable database, but its write-ahead log"
                            + " ends at index " + log.get().index() + ", after the log on " + best.name()
                            + ", which ends at index " + end.index());
                }
            }
        }
        return Optional.empty();
    }

    private Optional<Problem> checkReplayIsPossible(CandidateDataDirectory best) {
        var content = best.data().fingerprint();
        if (best.etcd().isPresent()
                || parameters.databaseOnly()
                || best.data().applied() >= best.data().index()
                || content.highestRevision() == content.revision()) {
            return Optional.empty();
        }
        return Optional.of(Problem.onCommandLine(
                "log-not-applied",
                best.host()
                        + " has no etcd binary that could replay the write-ahead log, so the writes after revision "
                        + content.revision() + " would be lost. On that host, "
                        + ContainerRuntime.explainMissingImageTool(
                                context.cluster().of(best.host())),
                "copy an etcd binary of the cluster's version into the PATH of that host, and repeat the command. Do"
                        + " not install a package that starts a service. To accept the loss, run "
                        + SuggestedCommand.repeatWith("database_only=true").inBackticks()));
    }

    private String formatReplayOnDatabase(CandidateDataDirectory source) {
        var file = "salvaged-" + context.run().id() + ".db";
        var cluster = context.cluster();
        var inputs = new ArrayList<>(List.of("to=" + file, "database_only=true"));
        inputs.addAll(source.toSource().listInputs());
        return "`" + SuggestedCommands.buildApplyCommand(cluster, "salvage", inputs) + " && "
                + SuggestedCommands.buildApplyCommand(
                                cluster, "restore", List.of("snapshot=" + file, "allow=no-safety-snapshot"))
                        .withInputs("until=latest")
                + "`";
    }

    private String formatExclusions() {
        var reasons = new StringJoiner("; ", ": ", "").setEmptyValue("");
        survivors.exclusions().forEach(exclusion -> reasons.add(exclusion.host() + ": " + exclusion.reason()));
        return reasons.toString();
    }
}
