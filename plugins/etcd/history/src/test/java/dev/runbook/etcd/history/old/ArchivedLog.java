package dev.runbook.etcd.history.old;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What one host has archived from one WAL directory. The lists are sorted, oldest first, and there is at least one mark.
 *
 * @param unchecked the paths on the host whose checksum has not been tested since they last changed
 * @param lostAt the time at which the archiver saw that the member had lost this history
 */
record ArchivedLog(
        String host,
        String directory,
        List<ArchiveMark> marks,
        List<ArchivedFile.Snapshot> snapshots,
        List<ArchivedFile.Segment> segments,
        Set<String> unchecked,
        Optional<Instant> lostAt) {

    ArchivedLog without(Set<String> paths) {
        return new ArchivedLog(
                host,
                directory,
                marks,
                snapshots.stream().filter(file -> !paths.contains(file.path())).toList(),
                segments.stream().filter(file -> !paths.contains(file.path())).toList(),
                unchecked,
                lostAt);
    }

    /** Returns the consecutive segments that should hold the entries from one index to another, as far as they exist. */
    List<ArchivedFile.Segment> selectSegments(long firstIndex, long lastIndex) {
        long lastSequence = Long.MAX_VALUE;
        for (var mark : marks.reversed()) {
            if (mark.index() >= lastIndex) {
                lastSequence = mark.sequence();
            }
        }
        var selected = new ArrayList<ArchivedFile.Segment>();
        for (var segment : segments) {
            if (segment.firstIndex() <= firstIndex || (selected.isEmpty() && segment.firstIndex() == firstIndex + 1)) {
                selected.clear();
            } else if (selected.isEmpty()
                    || segment.sequence() != selected.getLast().sequence() + 1
                    || segment.sequence() > lastSequence
                    // The commit of an entry may be recorded in the next segment.
                    || selected.getLast().firstIndex() > lastIndex) {
                break;
            }
            selected.add(segment);
        }
        return selected;
    }

    /** Returns the last two segments, or more if those begin after an index. The last one may have no entry yet. */
    List<ArchivedFile.Segment> selectLastSegments(long index) {
        int first = Math.max(0, segments.size() - 2);
        while (first > 0 && segments.get(first).firstIndex() > index) {
            first--;
        }
        return segments.subList(first, segments.size());
    }

    /** Returns the index up to which the marks show that finished segments continue the given index without a gap. */
    long findCertainReach(long index) {
        long reach = index;
        for (int next = 1; next < marks.size(); next++) {
            var before = marks.get(next - 1);
            var after = marks.get(next);
            if (before.index() <= reach
                    && reach < after.index()
                    && before.database().equals(after.database())) {
                var needed = selectSegments(reach, after.index());
                if (!needed.isEmpty()
                        && needed.getLast().sequence() >= after.sequence()
                        && needed.stream().allMatch(ArchivedFile.Segment::finished)) {
                    reach = after.index();
                }
            }
        }
        return reach;
    }

    /** Returns the highest index that the member was seen to apply before it began a later segment, or 0. */
    long findAppliedIndex(ArchivedFile.Segment segment) {
        long applied = 0;
        for (var mark : marks) {
            if (mark.sequence() <= segment.sequence()) {
                applied = mark.index();
            }
        }
        return applied;
    }
}
