package dev.runbook.cli.history;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.snapshot.DisplayFormatter;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.runtime.text.ControlCharacterEscaper;
import dev.runbook.etcd.core.history.ChangeHistory;
import dev.runbook.etcd.core.history.LogClock;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.history.ReplayWindow;
import dev.runbook.etcd.core.objects.RegistryKey;
import dev.runbook.etcd.objects.history.ChangeGroup;
import dev.runbook.etcd.objects.history.ChangeSummarizer;
import dev.runbook.etcd.objects.history.HistoryJsonOutput;
import dev.runbook.etcd.objects.history.ObjectChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Prints the changes in a history, and the commands that undo one of them. No value that may be secret is printed.
 *
 * @param snapshot the snapshot that the history continues
 * @param options the options with which the suggested commands read the backups
 * @param undoOptions the further options of {@code history undo}, or empty if that command does not know these groups
 */
public record HistoryPrinter(
        Terminal terminal,
        ChangeHistory history,
        Optional<String> snapshot,
        List<String> options,
        Optional<List<String>> undoOptions) {
    private static final int LISTED_CHANGES = 10;

    /** Prints the newest {@code limit} groups, and the commands that undo the newest one or the probable accident. Returns that group. */
    public Optional<ChangeGroup> print(ChangeSummarizer summary, int limit, boolean marksAccident) {
        var all = summary.buildGroups();
        Optional<ChangeGroup> accident = marksAccident ? summary.findProbableAccident(all) : Optional.empty();
        var selected = accident.or(() -> all.stream().findFirst());
        var groups = Stream.concat(all.stream().limit(limit), selected.stream())
                .distinct()
                .toList();
        if (terminal.isJsonEnabled()) {
            terminal.emitJson(new HistoryJsonOutput.HistoryWindow(
                    history.firstRevision(),
                    history.lastRevision(),
                    history.firstTime(),
                    history.clock().last(),
                    snapshot));
            groups.forEach(group -> terminal.emitJson(toJson(group)));
            return selected;
        }
        terminal.println(snapshot.map(name -> "Reachable from " + name + ": " + history.describe() + ".")
                .orElse("The history covers " + history.describe()
                        + ". Pass --from BACKUPS to see what a restore can reach."));
        terminal.println("");
        if (selected.isEmpty()) {
            terminal.println(
                    "No matching change was found. Leases, Events and derived records are shown only with --all.");
            return selected;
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
                escape(group.describe()))));
        terminal.printLines(DisplayFormatter.alignColumns(rows));
        if (all.size() > groups.size()) {
            terminal.println("   Older changes: " + (all.size() - groups.size()) + ". Use --last N to show more.");
        }
        printUndoCommands(selected.get());
        return selected;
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
        terminal.printLines(buildRestoreCommand(group)
                .map(command -> List.of(
                        "  With a backup, return the whole cluster to the revision before the change, which drops all later"
                                + " changes:",
                        "    " + escape(command)))
                .orElse(List.of("  The log alone does not show the exact revision. Pass --from BACKUPS to get"
                        + " the command for a restore.")));
    }

    private Optional<String> buildRestoreCommand(ChangeGroup group) {
        return isExact(group)
                ? Optional.of(formatCommand(
                        List.of("apply", "restore"),
                        List.of(
                                "-e",
                                "snapshot=" + snapshot.orElse("BACKUPS"),
                                "-e",
                                "until=" + (group.first().revision() - 1))))
                : Optional.empty();
    }

    private Optional<String> buildUndoCommand(ChangeGroup group) {
        boolean isReplaced =
                history instanceof ReplayWindow window && window.source().copy().isPresent();
        if (undoOptions.isEmpty()
                || isReplaced
                || group.first().revision() == 0
                || group.first().object().resource().isEmpty()
                || group.first().kind() == LoggedChange.Kind.RANGE_DELETION) {
            return Optional.empty();
        }
        var end = new ArrayList<>(undoOptions.get());
        snapshot.ifPresent(name -> end.addAll(List.of("--from", name)));
        if (group.onlyCreates()) {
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
        var time = history.clock().estimate(group.first().index());
        return new HistoryJsonOutput.HistoryChange(
                group.first().revision(),
                group.last().revision(),
                isExact(group),
                time.earliest(),
                time.latest(),
                group.has(ObjectChange.Type.DELETED),
                group.count(),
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
