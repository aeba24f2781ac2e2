package dev.runbook.cli.history;

import dev.runbook.api.model.CommandText;
import dev.runbook.cli.snapshot.DisplayFormatter;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.etcd.history.ChangeGroup;
import dev.runbook.etcd.history.ChangeHistory;
import dev.runbook.etcd.history.ChangeSummarizer;
import dev.runbook.etcd.history.LogClock;
import dev.runbook.etcd.history.LoggedChange;
import dev.runbook.etcd.history.ReplayWindow;
import dev.runbook.etcd.objects.RegistryKey;
import dev.runbook.formats.text.OutputStyle;
import dev.runbook.reporting.json.HistoryJsonOutput;
import dev.runbook.runtime.text.ControlCharacterEscaper;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Prints the changes in a history, and the commands that undo one of them. Values are never printed.
 *
 * @param snapshot the snapshot that the history continues
 * @param options the options with which the suggested commands reach the hosts and read the backups
 */
public record HistoryPrinter(
        Terminal terminal, ChangeHistory history, Optional<String> snapshot, List<String> options) {
    /** Prints the changes, and returns the change for which the commands were printed. */
    public Optional<ChangeGroup> print(ChangeSummarizer summary, boolean prefersDeletion) {
        var groups = summary.groups();
        // The deletion of a namespace ends after the deletions that it causes elsewhere, such as those of volumes.
        var selected = groups.stream()
                .filter(group -> prefersDeletion && group.isDeletion())
                .max(Comparator.comparingLong(group -> group.last().revision()))
                .or(() -> groups.stream().findFirst());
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
        var rows = new ArrayList<>(List.of(List.of("", "TIME", "REVISION", "CHANGE")));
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
        if (summary.omitted() > 0) {
            terminal.println("   Older changes: " + summary.omitted() + ". Use --last N to show more.");
        }
        printUndoCommands(selected.get());
        return selected;
    }

    private void printUndoCommands(ChangeGroup group) {
        terminal.println("");
        terminal.println("To undo the change marked with > (select another with --revision N):");
        buildUndeleteCommand(group)
                .ifPresent(command -> terminal.printLines(
                        List.of("  Recreate only the deleted objects, without downtime:", "    " + escape(command))));
        terminal.printLines(buildRestoreCommand(group)
                .map(command -> List.of(
                        "  Return the whole cluster to the revision before the change, which drops all later"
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

    private Optional<String> buildUndeleteCommand(ChangeGroup group) {
        var object = group.first().object();
        boolean isReplaced =
                history instanceof ReplayWindow window && window.source().copy().isPresent();
        if (!group.isDeletion()
                || isReplaced
                || object.resource().isEmpty()
                || group.first().isRoutine(history.clock())
                || group.first().kind() == LoggedChange.Kind.RANGE_DELETION) {
            return Optional.empty();
        }
        // A volume that was deleted after its claim has usually lost its disk. The plan explains how to get it back.
        var targets = group.listEnclosingKeys().stream()
                .filter(key -> isVolume(object) || !isVolume(RegistryKey.of(key)))
                .map(HistoryPrinter::toArgument)
                .toList();
        if (targets.isEmpty()) {
            return Optional.empty();
        }
        var command = new ArrayList<>(List.of("undelete"));
        command.addAll(targets);
        return Optional.of(formatCommand(
                command, snapshot.map(name -> List.of("--from", name)).orElse(List.of())));
    }

    private static boolean isVolume(RegistryKey object) {
        return object.resource().equals("persistentvolumes");
    }

    /** Shortens a key if that is unambiguous. Neither form can be mistaken for an option. */
    static String toArgument(String key) {
        var object = RegistryKey.of(key);
        return object.resource().matches("[a-z]+") && key.startsWith("/registry/")
                ? object.toString()
                : key.replaceFirst("^/?", "/");
    }

    private String formatCommand(List<String> start, List<String> end) {
        return CommandText.formatCommandLine(Stream.of(List.of("runbook"), start, options, end)
                .flatMap(List::stream)
                .toList());
    }

    private HistoryJsonOutput toJson(ChangeGroup group) {
        var time = history.clock().estimate(group.first().index());
        return new HistoryJsonOutput.HistoryChange(
                group.first().revision(),
                isExact(group),
                time.earliest(),
                time.latest(),
                group.isDeletion(),
                group.count(),
                group.keys(),
                group.describe(),
                Stream.concat(buildUndeleteCommand(group).stream(), buildRestoreCommand(group).stream())
                        .toList());
    }

    private static boolean isExact(ChangeGroup group) {
        return group.first().source() != LoggedChange.Source.LOG_WITH_ESTIMATED_REVISION;
    }

    private static String formatRevision(ChangeGroup group) {
        return group.first().revision() == 0
                ? "-"
                : (isExact(group) ? "" : "about ") + group.first().revision();
    }

    static String escape(String text) {
        return ControlCharacterEscaper.escapeLine(text, OutputStyle.PLAIN);
    }
}
