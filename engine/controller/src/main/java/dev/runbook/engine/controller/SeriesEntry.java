package dev.runbook.engine.controller;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The record of a finished run that decides when the run expires. Hosts and the controller store it as one line.
 *
 * @param position increases with each run of the series, regardless of the clock
 * @param subjects the hashes of what the run was about, such as a path. Runs with a common subject are related.
 * @param originals the hashes of the things whose earlier state the run retains
 */
record SeriesEntry(
        String run, String series, long position, Instant ended, Set<String> subjects, Set<String> originals) {
    /** Helm and Deployments keep the same number of revisions. */
    static final int RUNS_TO_KEEP = 10;

    /** After this time, unrelated runs count too. Otherwise, a change that is never repeated would never expire. */
    private static final Duration PROTECTION_PERIOD = Duration.ofDays(365);

    private static final Pattern LINE = Pattern.compile("(\\S+) (\\d{1,18}) (\\d{1,15}) \\[(\\S*)] \\[(\\S*)]\n?");

    /** Returns empty for an incomplete line, so that the run is kept. */
    static Optional<SeriesEntry> parse(String run, String line) {
        var fields = LINE.matcher(line);
        if (!fields.matches()) {
            return Optional.empty();
        }
        return Optional.of(new SeriesEntry(
                run,
                fields.group(1),
                Long.parseLong(fields.group(2)),
                Instant.ofEpochMilli(Long.parseLong(fields.group(3))),
                parseSet(fields.group(4)),
                parseSet(fields.group(5))));
    }

    private static Set<String> parseSet(String text) {
        return text.isEmpty() ? Set.of() : Set.copyOf(List.of(text.split(",", -1)));
    }

    String format() {
        return series + " " + position + " " + ended.toEpochMilli() + " [" + String.join(",", new TreeSet<>(subjects))
                + "] [" + String.join(",", new TreeSet<>(originals)) + "]";
    }

    /** Returns the IDs of the earlier runs that expire when this run joins their series. */
    List<String> findExpiredRuns(Collection<SeriesEntry> earlier) {
        var expired = new ArrayList<String>();
        for (var candidate : earlier) {
            var later = new ArrayList<>(earlier);
            later.removeIf(other -> other.position <= candidate.position);
            later.add(this);
            if (candidate.hasExpired(later, ended)) {
                expired.add(candidate.run);
            }
        }
        return expired;
    }

    private boolean hasExpired(List<SeriesEntry> later, Instant now) {
        if (ended.plus(PROTECTION_PERIOD).isBefore(now)) {
            return later.size() >= RUNS_TO_KEEP;
        }
        for (var original : originals) {
            if (!hasEnough(later, other -> other.originals.contains(original))) {
                return false;
            }
        }
        return hasEnough(later, other -> !Collections.disjoint(subjects, other.subjects));
    }

    private static boolean hasEnough(List<SeriesEntry> entries, Predicate<SeriesEntry> condition) {
        return entries.stream().filter(condition).count() >= RUNS_TO_KEEP;
    }
}
