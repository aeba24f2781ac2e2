package dev.runbook.cli.history;

import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.snapshot.DisplayFormatter;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.runtime.text.ControlCharacterEscaper;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.EtcdctlHints;
import dev.runbook.etcd.core.history.LogClock;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.objects.RegistryKey;
import dev.runbook.etcd.objects.history.ChangeGroup;
import dev.runbook.etcd.objects.history.HistoryJsonOutput;
import dev.runbook.etcd.objects.history.HistoryRows;
import dev.runbook.etcd.objects.history.ObjectChange;
import dev.runbook.etcd.objects.lookup.ClusterHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Prints the changes in a history, and the commands that undo one of them. No value that may be secret is printed.
 *
 * @param options the options with which the suggested commands read the backups
 * @param undoOptions the further options of {@code history undo}, or empty if that command does not know these groups
 */
public record HistoryPrinter(
        Terminal terminal,
        ClusterHistory source,
        ClusterFacts cluster,
        List<String> options,
        Optional<List<String>> undoOptions) {
    private static final int LISTED_CHANGES = 10;

    /** Prints the rows, and the commands that undo the marked one. */
    public void print(HistoryRows listing) {
        var history = source.changes();
        var snapshot = source.backup();
        var selected = listing.marked();
        var groups = listing.listed();
        if (terminal.isJsonEnabled()) {
            terminal.emitJson(new HistoryJsonOutput.HistoryWindow(
                    history.firstRevision(),
                    history.lastRevision(),
                    history.firstTime(),
                    history.clock().last(),
                    snapshot));
            groups.forEach(group -> terminal.emitJson(toJson(group)));
            return;
        }
        terminal.println(snapshot.map(name -> "Reachable from " + name + ": " + history.describe() + ".")
                .orElse("The history covers " + history.describe()
                        + (source.findArchiveStart().isPresent()
                                ? "."
                                : ". Pass --from BACKUPS to see what a restore can reach.")));
        terminal.println("");
        if (selected.isEmpty()) {
            terminal.println(
                    history.lastRevision() == 0
                            ? "No history can be read. To find out why, run "
                                    + SuggestedCommand.of("doctor")
                                            .withInventory()
                                            .inBackticks() + "."
                            : "No matching change was found. Leases, Events and derived records are shown only with --all.");
            return;
        }
        var rows = new ArrayList<>(List.of(List.of("", "TIME", "REVISIONS", "CHANGE")));
        groups.forEach(group -> rows.add(List.of(
                group.equals(selected.get()) ? ">" : "",
                history.clock()
                        .estimate(group.first().index())
                        .earliest()
                        .map(LogClock::format)
                        .orElse("-"),
                formatRevision(group),
                escape(group.describe()) + describeMissingValues(group))));
        terminal.printLines(DisplayFormatter.alignColumns(rows));
        if (listing.older() > 0) {
            terminal.println("   Older changes: " + listing.older() + ". Use --last N to show more.");
        }
        if (groups.stream().anyMatch(group -> countLostValues(group) > 0)) {
            terminal.println(
                    "   Lost values are older than the log, and etcd has discarded them. To search backups for those of the marked row, pass --from BACKUPS.");
        }
        printUndoCommands(selected.get());
    }

    private String describeMissingValues(ChangeGroup group) {
        long lost = countLostValues(group);
        if (lost > 0) {
            return " (" + lost + " of " + group.count() + " old values lost)";
        }
        return ClusterHistory.listWithoutOldValue(group).isEmpty() ? "" : " (old values not yet read from the archive)";
    }

    private long countLostValues(ChangeGroup group) {
        return ClusterHistory.listWithoutOldValue(group).stream()
                .filter(change -> !source.canSearchArchive(change))
                .count();
    }

    private void printUndoCommands(ChangeGroup group) {
        terminal.println("");
        if (group.changes().size() > 1 && !group.isRepetitive()) {
            terminal.println("The change marked with > consists of:");
            group.changes().stream()
                    .limit(LISTED_CHANGES)
                    .forEach(change -> terminal.println("  " + escape(change.describe())));
            if (group.changes().size() > LISTED_CHANGES) {
                terminal.println("  and " + (group.changes().size() - LISTED_CHANGES) + " more");
            }
            terminal.println("");
        }
        terminal.println("To undo the change marked with > (select another with --revision N):");
        buildUndoCommand(group)
                .ifPresent(command -> terminal.printLines(
                        List.of("  Reverse only this change, without downtime:", "    " + escape(command))));
        var read = buildReadCommand(group);
        read.ifPresent(command -> terminal.printLines(List.of(
                "  These keys are not Kubernetes objects. Read their old values before etcd compacts its history, and"
                        + " write them back with `etcdctl put`:",
                "    " + escape(command))));
        if (read.isPresent() && needsUnnamedBackup(group)) {
            terminal.println(
                    "  If you have a backup from before the change, pass --from BACKUPS to get the command for a restore.");
            return;
        }
        if (read.isEmpty() && hasOldValuesOutsideKubernetes(group)) {
            terminal.println(
                    "  These keys are not Kubernetes objects, and the running etcd cannot return their old values.");
        }
        terminal.printLines(buildRestoreCommand(group)
                .map(command -> List.of(
                        "  With a backup, return the whole cluster to the revision before the change, which drops all later"
                                + " changes:",
                        "    " + escape(command)))
                .orElse(List.of("  The log alone does not show the exact revision. Pass --from BACKUPS to get"
                        + " the command for a restore.")));
    }

    private boolean needsUnnamedBackup(ChangeGroup group) {
        return source.backup().isEmpty() && !source.isAfterArchiveStart(group.first());
    }

    private static boolean hasOldValuesOutsideKubernetes(ChangeGroup group) {
        return group.first().object().resource().isEmpty() && !group.onlyCreates();
    }

    /** Returns the command that reads keys as they were before a change, if etcd still has that revision. */
    private Optional<String> buildReadCommand(ChangeGroup group) {
        long before = group.first().revision() - 1;
        if (!hasOldValuesOutsideKubernetes(group) || !isExact(group) || !source.isRevisionInEtcd(before)) {
            return Optional.empty();
        }
        var keys = Stream.concat(group.changes().stream(), group.consequences().stream())
                .map(each -> each.change().key())
                .distinct()
                .toList();
        // A key may have any bytes, so the command names only a printable prefix of the keys.
        var prefix = keys.getFirst().replaceFirst("(?s)[^ -_a-~].*", "");
        for (var key : keys) {
            while (!key.startsWith(prefix)) {
                prefix = prefix.substring(0, prefix.length() - 1);
            }
        }
        var arguments = new ArrayList<>(List.of("get", "--rev=" + before));
        if (!keys.equals(List.of(prefix))) {
            arguments.add("--prefix");
        }
        arguments.addAll(List.of("--", prefix));
        return Optional.of(EtcdctlHints.formatCommand(cluster, CommandText.formatCommandLine(arguments)));
    }

    private Optional<String> buildRestoreCommand(ChangeGroup group) {
        var inputs = new ArrayList<String>();
        if (source.backup().isPresent() || !source.isAfterArchiveStart(group.first())) {
            inputs.addAll(List.of("-e", "snapshot=" + source.backup().orElse("BACKUPS")));
        }
        inputs.addAll(List.of("-e", "until=" + (group.first().revision() - 1)));
        return isExact(group) ? Optional.of(formatCommand(List.of("apply", "restore"), inputs)) : Optional.empty();
    }

    private Optional<String> buildUndoCommand(ChangeGroup group) {
        if (undoOptions.isEmpty()
                || source.isReplaced()
                || group.first().revision() == 0
                || group.first().object().resource().isEmpty()
                || group.first().kind() == LoggedChange.Kind.RANGE_DELETION) {
            return Optional.empty();
        }
        var end = new ArrayList<>(undoOptions.get());

        if (group.needsDeletionToUndo()) {
            end.add("--delete-created");
        }
        return Optional.of(formatCommand(List.of("history", "undo", group.formatRange()), end));
    }

    /** Shortens a key if that is unambiguous. Neither form can be mistaken for an option. */
    static String toArgument(String key) {
        var object = RegistryKey.of(key);
        return object.resource().matches("[a-z]+") && key.startsWith("/registry/")
                ? object.toString()
                : key.replaceFirst("^/?", "/");
    }

    private String formatCommand(List<String> start, List<String> end) {
        return SuggestedCommand.of(start)
                .withInventory()
                .withConnectionOptions()
                .with(options)
                .with(end)
                .toString();
    }

    private HistoryJsonOutput toJson(ChangeGroup group) {
        var time = source.changes().clock().estimate(group.first().index());
        return new HistoryJsonOutput.HistoryChange(
                group.first().revision(),
                group.last().revision(),
                isExact(group),
                time.earliest(),
                time.latest(),
                group.has(ObjectChange.Type.DELETED),
                group.count(),
                countLostValues(group),
                group.keys(),
                group.describe(),
                Stream.concat(buildUndoCommand(group).stream(), buildRestoreCommand(group).stream())
                        .toList());
    }

    private static boolean isExact(ChangeGroup group) {
        return group.first().source() != LoggedChange.Source.LOG_WITH_ESTIMATED_REVISION;
    }

    private static String formatRevision(ChangeGroup group) {
        return group.first().revision() == 0 ? "-" : (isExact(group) ? "" : "about ") + group.formatRange();
    }

    static String escape(String text) {
        return ControlCharacterEscaper.escapeLine(text, OutputStyle.PLAIN);
    }
}
