package dev.runbook.etcd.objects.history;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** A range of etcd revisions that includes both ends. */
public record RevisionRange(long first, long last) {
    private static final Pattern TEXT = Pattern.compile("([0-9]{1,18})(?:-([0-9]{1,18}))?");

    /** Parses {@code FIRST-LAST} or a single revision. Returns empty for any other text. */
    public static Optional<RevisionRange> parse(String text) {
        var parts = TEXT.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        long first = Long.parseLong(parts.group(1));
        return Optional.of(new RevisionRange(first, parts.group(2) == null ? first : Long.parseLong(parts.group(2))));
    }

    /** Returns the smallest range that includes all the given ranges, of which there must be at least one. */
    public static RevisionRange span(List<RevisionRange> ranges) {
        return new RevisionRange(
                ranges.stream().mapToLong(RevisionRange::first).min().orElseThrow(),
                ranges.stream().mapToLong(RevisionRange::last).max().orElseThrow());
    }

    boolean contains(ObjectChange change) {
        return first <= change.change().revision() && change.change().revision() <= last;
    }

    @Override
    public String toString() {
        return first == last ? Long.toString(first) : first + "-" + last;
    }
}
