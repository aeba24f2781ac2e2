package dev.runbook.cli.history;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.etcd.objects.history.ChangeSelection;
import dev.runbook.etcd.objects.history.HistoryJsonOutput;
import dev.runbook.etcd.objects.history.RevisionRange;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;

/**
 * Names the changes that an undo leaves in effect although they may belong to the same accident.
 *
 * @param selected the ranges that the suggested command repeats
 * @param options the further options of the suggested command
 */
record RemainingChangesReport(
        List<ChangeSelection.RemainingRow> rows, List<RevisionRange> selected, List<String> options) {
    private static final int LISTED_ROWS = 10;
    private static final int LISTED_CHANGES = 10;

    List<String> format() {
        if (rows.isEmpty()) {
            return List.of();
        }
        var listed = rows.subList(0, Math.min(LISTED_ROWS, rows.size()));
        var lines = new ArrayList<>(List.of("", "These changes remain, and may belong to the same accident:"));
        for (var row : listed) {
            lines.add("  " + row.range() + (row.isRelated() ? " (related objects)" : " (at a similar time)"));
            row.changes().stream().limit(LISTED_CHANGES).forEach(change -> lines.add("    " + change.describe()));
            if (row.changes().size() > LISTED_CHANGES) {
                lines.add("    and " + (row.changes().size() - LISTED_CHANGES) + " more");
            }
        }
        if (rows.size() > listed.size()) {
            lines.add("  More distant rows, which `runbook history` shows: " + (rows.size() - listed.size()));
        }
        lines.add("To include the listed changes, run this command. Remove the range of any change that was intended:");
        lines.add("  " + formatCommand(listed));
        return lines.stream().map(HistoryPrinter::escape).toList();
    }

    List<HistoryJsonOutput.RemainingChange> toJson() {
        var records = new ArrayList<HistoryJsonOutput.RemainingChange>();
        for (var row : rows) {
            var keys = row.changes().stream()
                    .map(each -> each.change().keyAsText())
                    .distinct()
                    .toList();
            records.add(new HistoryJsonOutput.RemainingChange(
                    row.range().first(), row.range().last(), row.isRelated(), keys, formatCommand(List.of(row))));
        }
        return records;
    }

    private String formatCommand(List<ChangeSelection.RemainingRow> included) {
        var ranges = new LinkedHashSet<String>();
        selected.forEach(range -> ranges.add(range.toString()));
        included.forEach(row -> ranges.add(row.range().toString()));
        return SuggestedCommand.of("history", "undo", String.join(",", ranges))
                .withInventory()
                .withConnectionOptions()
                .with(options)
                .toString();
    }
}
