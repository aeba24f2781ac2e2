package dev.runbook.etcd.objects.history;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rows that {@code history} shows.
 *
 * @param listed the rows, newest first, including the marked one
 * @param older the number of rows that are not listed
 * @param skippedRevision see {@link ChangeSummarizer#skippedRevision}
 */
public record HistoryRows(List<ChangeGroup> listed, Optional<ChangeGroup> marked, int older, long skippedRevision) {
    /** Selects the newest {@code limit} rows, and marks either the probable accident or the newest row. */
    public static HistoryRows of(ChangeSummarizer summary, int limit, boolean marksAccident) {
        var all = summary.buildGroups();
        Optional<ChangeGroup> accident = marksAccident ? summary.findProbableAccident(all) : Optional.empty();
        var marked = accident.or(() -> all.stream().findFirst());
        var listed = Stream.concat(all.stream().limit(limit), marked.stream())
                .distinct()
                .toList();
        return new HistoryRows(listed, marked, all.size() - listed.size(), summary.skippedRevision());
    }
}
