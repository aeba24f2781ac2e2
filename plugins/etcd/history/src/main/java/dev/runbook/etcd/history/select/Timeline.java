package dev.runbook.etcd.history.select;

import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.cluster.lineage.ObservedMember;
import dev.runbook.etcd.core.history.LogOrigin;
import dev.runbook.etcd.core.history.LogSource;
import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The archived logs of all members that share one Raft history. A restore starts a new timeline, and so does an etcd
 * that comes back empty.
 */
public final class Timeline {
    /** Obtains the content of a segment, from its host or from a cache. */
    @FunctionalInterface
    public interface SegmentLoader {
        WriteAheadLog.Segment load(ArchivedFile.Segment segment) throws IOException;
    }

    /** What a timeline means for the question which cluster is current. */
    public enum Standing {
        CURRENT,
        /** One of several timelines of which only the operator can choose the current one. */
        UNDECIDED,
        /** Another cluster has replaced this one, although its members may still run. */
        OBSOLETE,
        /** The members have returned from this history to an earlier one. */
        ROLLED_BACK,
        OTHER
    }

    /** The value of {@link #side} for the logs of obsolete members. */
    private static final int OBSOLETE_SIDE = -1;

    private final List<ArchivedLog> logs = new ArrayList<>();
    private final List<ArchiveMark> marks = new ArrayList<>();

    /** Keeps apart the clusters that have one ID, as after {@code --force-new-cluster}. */
    private final int side;

    private Standing standing = Standing.OTHER;
    private boolean inUse;

    private Timeline(int side) {
        this.side = side;
    }

    /**
     * Groups logs by their history. The timeline that began last comes first.
     *
     * @param members the answer for the data that the members have now
     */
    public static List<Timeline> group(List<ArchivedLog> logs, CurrentCluster members) {
        var timelines = new ArrayList<Timeline>();
        var oldestFirst = new ArrayList<>(logs);
        oldestFirst.sort(Comparator.comparing(log -> log.marks().getFirst().time()));
        for (var log : oldestFirst) {
            boolean isInUse = log.equals(listNewestFirst(logs, log.host()).getFirst());
            int side = findSide(log, isInUse, members);
            var timeline = timelines.stream()
                    .filter(candidate -> candidate.side == side && candidate.canInclude(log))
                    .min(Comparator.comparingLong(
                            candidate -> candidate.measureDistance(log.marks().getFirst())))
                    .orElseGet(() -> new Timeline(side));
            if (timeline.logs.isEmpty()) {
                timelines.addFirst(timeline);
            }
            timeline.inUse |= isInUse;
            timeline.logs.add(log);
            timeline.marks.addAll(log.marks());
            timeline.marks.sort(Comparator.comparingLong(ArchiveMark::index).thenComparing(ArchiveMark::time));
        }
        assignStandings(timelines, listLastLogs(logs, members.lineage()), members.lineage());
        return List.copyOf(timelines);
    }

    /** Orders the logs of one host, so that only its own clock matters. */
    private static List<ArchivedLog> listNewestFirst(List<ArchivedLog> logs, String host) {
        return logs.stream()
                .filter(log -> log.host().equals(host))
                .sorted(Comparator.comparing(log -> log.marks().getLast().time()))
                .toList()
                .reversed();
    }

    private static int findSide(ArchivedLog log, boolean isInUse, CurrentCluster members) {
        var first = log.marks().getFirst();
        var sameId = members.sides().stream()
                .filter(side -> ClusterId.parse(side.clusterId()).equals(first.clusterId()))
                .toList();
        var own = members.findSideOf(log.host()).filter(side -> isInUse && sameId.contains(side));
        if ((own.isPresent() && members.isObsolete(log.host()))
                || members.isReplaced(log.host(), first.clusterId(), first.memberId())) {
            return OBSOLETE_SIDE;
        }
        return own.map(sameId::indexOf).orElse(0);
    }

    /** Returns the log that each host has used last, and those that the host has lost since its last restore. */
    private static List<ArchivedLog> listLastLogs(List<ArchivedLog> logs, Lineage lineage) {
        var last = new ArrayList<ArchivedLog>();
        for (var host : logs.stream().map(ArchivedLog::host).distinct().toList()) {
            var own = listNewestFirst(logs, host);
            last.add(own.getFirst());
            for (var log : own.subList(1, own.size())) {
                var next = last.getLast().marks().getFirst().clusterId();
                boolean isRestored = !next.equals(log.marks().getFirst().clusterId())
                        && lineage.records().stream()
                                .anyMatch(record -> record.cluster().equals(next.toString()));
                // An empty member also marks the logs as lost that it had given up before.
                var end = last.getLast().marks().getLast().time();
                if (log.lostAt().filter(time -> !time.isAfter(end)).isEmpty() || isRestored) {
                    break;
                }
                last.add(log);
            }
        }
        return last;
    }

    /** Presents each timeline that a host has not given up as a cluster, because the members may have no data left. */
    private static void assignStandings(List<Timeline> newestFirst, List<ArchivedLog> lastLogs, Lineage lineage) {
        var candidates = new LinkedHashMap<ObservedMember, Timeline>();
        boolean isEarlierInUse = false;
        for (var timeline : newestFirst.reversed()) {
            if (timeline.side == OBSOLETE_SIDE) {
                timeline.standing = Standing.OBSOLETE;
            } else if (!Collections.disjoint(timeline.logs, lastLogs)) {
                candidates.put(timeline.toMember("timeline " + candidates.size()), timeline);
                isEarlierInUse |= timeline.inUse;
            } else if (isEarlierInUse) {
                timeline.standing = Standing.ROLLED_BACK;
            }
        }
        var answer = CurrentCluster.decide(List.copyOf(candidates.keySet()), lineage.records(), Optional.empty());
        candidates.forEach((member, timeline) -> {
            if (answer.isUnknown()) {
                timeline.standing = Standing.UNDECIDED;
            } else if (answer.sides().getFirst().members().contains(member)) {
                timeline.standing = Standing.CURRENT;
            }
        });
    }

    private ObservedMember toMember(String identity) {
        var hosts = hosts();
        var first = marks.getFirst();
        var id = Long.toHexString(first.memberId());
        // Each revision takes a log entry, unless a restore has supplied the revision.
        boolean startedEmpty = hosts.size() == 1 && first.revision() <= first.index() + 1;
        return new ObservedMember(
                hosts.getFirst(),
                identity,
                clusterId().toString(),
                id,
                hosts,
                Optional.empty(),
                List.of(new ObservedMember.ListedMember(id, hosts)),
                lastRevision(),
                false,
                startedEmpty,
                Optional.of(first.time()),
                List.of());
    }

    private List<String> hosts() {
        return logs.stream().map(ArchivedLog::host).distinct().sorted().toList();
    }

    public Standing standing() {
        return standing;
    }

    /** Returns whether this is the history that some host has archived last, and is not obsolete. */
    public boolean isInUse() {
        return inUse && standing != Standing.OBSOLETE;
    }

    /** Describes the timeline, such as {@code cluster 8f3a (cp2, cp3, revision 52 at 2026-03-01T03:12:40Z)}. */
    public String describe() {
        return "cluster " + clusterId() + " (" + String.join(", ", hosts()) + ", revision " + lastRevision() + " at "
                + lastTime() + ")";
    }

    /** An erased member comes back with its old IDs, but within one history a member never goes backwards. */
    private boolean canInclude(ArchivedLog log) {
        var first = log.marks().getFirst();
        for (var earlier : logs) {
            if (earlier.marks().getFirst().memberId() == first.memberId()
                    && earlier.lostAt().isPresent()
                    && !earlier.lostAt().get().isAfter(first.time())) {
                return false;
            }
        }
        return first.clusterId().equals(clusterId())
                && marks.stream()
                        .noneMatch(mark -> mark.memberId() == first.memberId()
                                && (mark.index() > first.index() || mark.revision() > first.revision()));
    }

    /** Returns the number of entries between a mark and the mark of this timeline that is closest in time. */
    private long measureDistance(ArchiveMark other) {
        var closest = Collections.min(
                marks,
                Comparator.comparing(
                        mark -> Duration.between(mark.time(), other.time()).abs()));
        return Math.abs(closest.index() - other.index());
    }

    public ClusterId clusterId() {
        return marks.getFirst().clusterId();
    }

    /** Returns the highest revision that an archiver has seen. The open segments may hold later revisions. */
    public long lastRevision() {
        return marks.getLast().revision();
    }

    /** Returns the time at which an archiver last saw this history. */
    public Instant lastTime() {
        return marks.getLast().time();
    }

    /** Returns the snapshots of all members, oldest first. */
    public List<ArchivedFile.Snapshot> snapshots() {
        return logs.stream()
                .flatMap(log -> log.snapshots().stream())
                .sorted(Comparator.comparingLong(ArchivedFile.Snapshot::index)
                        .thenComparing(ArchivedFile.Snapshot::time))
                .toList();
    }

    /** Returns the segments of all members, by their first index. Those of different members overlap. */
    public List<ArchivedFile.Segment> segments() {
        return logs.stream()
                .flatMap(log -> log.segments().stream())
                .sorted(Comparator.comparingLong(ArchivedFile.Segment::firstIndex))
                .toList();
    }

    /** Returns an index at or after the target, usually by less than a segment, or empty if no archiver has seen the target. */
    public OptionalLong findIndexAfter(RecoveryTarget target) {
        return marks.stream()
                .filter(mark -> mark.isAtOrAfter(target))
                .mapToLong(ArchiveMark::index)
                .min();
    }

    /**
     * Reads the committed entries after an index, and changes to another member at a gap or an unreadable file.
     *
     * @param lastIndex the last entry that is needed, or {@link Long#MAX_VALUE} for all entries
     * @param failures receives a description of each file that is unreadable or damaged
     * @return a log without gaps, or empty if no member continues the index. The log consists of complete segments, so it
     *     may have more entries than requested. It ends early at a gap that all members have.
     */
    public Optional<WriteAheadLog> read(
            long afterIndex, long lastIndex, SegmentLoader loader, Consumer<String> failures) {
        WriteAheadLog joined = null;
        long reach = afterIndex;
        var untried = new ArrayList<>(logs);
        while (!untried.isEmpty() && (joined == null || reach < lastIndex)) {
            long from = reach;
            var log = Collections.max(
                    untried, Comparator.comparingLong(each -> Math.min(lastIndex, each.findCertainReach(from))));
            untried.remove(log);
            var part = readPart(log, from, lastIndex, loader, failures);
            if (part.isEmpty() || (joined != null && part.get().lastSpan().lastIndex() <= reach)) {
                continue;
            }
            var longer = joined == null ? part : joined.continueWith(part.get());
            if (longer.isEmpty()) {
                failures.accept("the log in " + log.host() + ":" + log.directory()
                        + " has another history than the other archived logs");
                continue;
            }
            joined = longer.get();
            reach = joined.lastSpan().lastIndex();
            untried = new ArrayList<>(logs);
            untried.remove(log);
        }
        return Optional.ofNullable(joined);
    }

    /**
     * Returns the last log of each host, including the entries that no record marks as committed. The last acknowledged
     * write is among those, and {@code ReplayWindowFinder} decides by the ends of all logs which of them count.
     *
     * @param committed supplies the entries before the last segments of a host
     */
    public List<LogSource> listEnds(Optional<String> copy, LogSource.Reader committed, SegmentLoader loader) {
        var ends = new ArrayList<LogSource>();
        for (var host : hosts()) {
            var log = listNewestFirst(logs, host).getFirst();
            ends.add(new LogSource(
                    new LogOrigin.OnHost(LogOrigin.Kind.ARCHIVE, host, log.directory()),
                    copy,
                    log.marks().getFirst().memberId(),
                    clusterId(),
                    OptionalLong.empty(),
                    index -> {
                        var head = committed.readFrom(index);
                        var loaded = new ArrayList<WriteAheadLog.Segment>();
                        for (var segment :
                                log.selectLastSegments(head.lastSpan().lastIndex())) {
                            loaded.add(loader.load(segment));
                        }
                        if (loaded.isEmpty()) {
                            throw new IOException("it has no segment");
                        }
                        var tail = new WriteAheadLog(loaded);
                        return head.continueWith(tail).orElse(tail);
                    }));
        }
        return ends;
    }

    private static Optional<WriteAheadLog> readPart(
            ArchivedLog log, long afterIndex, long lastIndex, SegmentLoader loader, Consumer<String> failures) {
        var loaded = new ArrayList<WriteAheadLog.Segment>();
        long applied = 0;
        for (var segment : log.selectSegments(afterIndex, lastIndex)) {
            try {
                loaded.add(loader.load(segment));
                applied = log.findAppliedIndex(segment);
            } catch (IOException e) {
                failures.accept(segment.describe() + " cannot be read: " + e.getMessage());
                break;
            }
        }
        if (loaded.isEmpty()) {
            return Optional.empty();
        }
        var entries = new WriteAheadLog(loaded);
        entries.damage()
                .ifPresent(damage ->
                        failures.accept("the log in " + log.host() + ":" + log.directory() + " has " + damage));
        return entries.selectCommitted(afterIndex, applied);
    }

    /**
     * Returns the recoverable periods, oldest first. Relies only on files whose checksum has been tested. An open segment
     * has none and is read, and so are the segments in which the marks of no member rule out a gap.
     */
    public List<RecoverableWindow> findWindows(SegmentLoader loader, Consumer<String> failures) {
        var checked = new Timeline(side);
        checked.marks.addAll(marks);
        checked.standing = standing;
        for (var log : logs) {
            checked.logs.add(log.without(log.unchecked()));
            if (!log.unchecked().isEmpty()) {
                failures.accept("the archiver on " + log.host()
                        + " has not tested all its files yet, so the archive may" + " cover more");
            }
        }
        return checked.listWindows(loader, failures);
    }

    private List<RecoverableWindow> listWindows(SegmentLoader loader, Consumer<String> failures) {
        var windows = new ArrayList<RecoverableWindow>();
        long reach = -1;
        for (var snapshot : snapshots()) {
            if (snapshot.index() <= reach) {
                continue;
            }
            reach = findReach(snapshot.index(), loader, failures);
            if (reach == snapshot.index()
                    && read(reach, reach, loader, failures).isEmpty()) {
                continue;
            }
            for (var mark : marks.reversed()) {
                if (mark.index() <= reach && mark.revision() >= snapshot.revision()) {
                    // Only the last window leads to the end of the history.
                    if (standing == Standing.CURRENT || standing == Standing.UNDECIDED) {
                        windows.replaceAll(earlier -> earlier.withStanding(Standing.OTHER));
                    }
                    windows.add(new RecoverableWindow(
                            snapshot.revision(), mark.revision(), snapshot.time(), mark.time(), clusterId(), standing));
                    break;
                }
            }
        }
        return windows;
    }

    private long findReach(long index, SegmentLoader loader, Consumer<String> failures) {
        long reach = index;
        while (reach < marks.getLast().index()) {
            long next = reach;
            for (var log : logs) {
                next = log.findCertainReach(next);
            }
            if (next == reach) {
                next = read(reach, reach + 1, loader, failures)
                        .map(log -> log.lastSpan().lastIndex())
                        .orElse(reach);
            }
            if (next == reach) {
                break;
            }
            reach = next;
        }
        return reach;
    }
}
