package dev.runbook.cli.snapshot;

import java.util.HashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Formats values for display to the user. */
public final class DisplayFormatter {

    private DisplayFormatter() {}

    /** Aligns rows in columns that are as wide as their widest cell. The last column is not padded. */
    public static List<String> alignColumns(List<List<String>> rows) {
        var widths = new HashMap<Integer, Integer>();
        for (var row : rows) {
            for (int column = 0; column < row.size(); column++) {
                widths.merge(column, row.get(column).length(), Math::max);
            }
        }
        return rows.stream()
                .map(row -> IntStream.range(0, row.size())
                        .mapToObj(column ->
                                ("%-" + (widths.getOrDefault(column, 0) + 2) + "s").formatted(row.get(column)))
                        .collect(Collectors.joining())
                        .stripTrailing())
                .toList();
    }
}
