package dev.runbook.etcd.history.old;

import dev.runbook.etcd.history.archive.ArchiveLoss;
import dev.runbook.etcd.history.archive.ArchiverStatus;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The listing of the archive on one host. runbooks/files/etcd-archive.sh describes the layout. */
record HostArchive(ArchiverStatus status, List<ArchivedLog> logs) {
    private static final String LOG = "(?<log>log-\\d+-\\w+)";
    private static final String TIME = "(?<time>\\d{1,12})";
    private static final Pattern NOW = compile("now " + TIME);
    private static final Pattern STATUS =
            compile("status " + TIME + " ((?<pause>floor|limit|corrupt): )?(?<result>.+)");
    private static final Pattern DELETION =
            compile("loss " + TIME + " (?<reason>size-limit|disk-full) (?<first>\\d{1,18}) (?<last>\\d{1,18})");
    private static final Pattern RECORDED_DAMAGE = compile("loss " + TIME + " damaged (?<path>\\S+)");
    private static final Pattern DAMAGED = compile("damaged (?<path>\\S+)");
    private static final Pattern UNCHECKED = compile("unchecked (?<path>\\S+)");
    private static final Pattern LOST = compile("file " + LOG + "/lost-" + TIME + " \\d+ \\d+");
    private static final Pattern MARK = compile("mark " + LOG + " " + TIME
            + " (?<index>\\d{1,18}) (?<revision>\\d{1,18}) (?<sequence>0\\p{XDigit}{15})\\S* (?<database>\\S+)"
            + " (?<cluster>\\d{1,20}) (?<member>\\d{1,20})");
    private static final Pattern SNAPSHOT = compile("file (?<path>" + LOG + "/snapshot-(?<index>\\p{XDigit}{16})-"
            + TIME + "-(?<revision>\\d{1,18})\\.db\\.(zst|gz)) \\d+ \\d+");
    private static final Pattern SEGMENT = compile("file (?<path>" + LOG
            + "/(?<name>0\\p{XDigit}{15}-0\\p{XDigit}{15}\\.wal)((?<finished>\\.zst|\\.gz)|\\.open\\.zst|\\.open\\.gz)?) \\d+ "
            + TIME);

    /** An interrupted run can leave two files for a segment. The finished one is best, followed by the newest. */
    private static final Comparator<ArchivedFile.Segment> BY_COMPLETENESS =
            Comparator.comparing(ArchivedFile.Segment::finished).thenComparing(ArchivedFile.Segment::modified);

    private static Pattern compile(String line) {
        return Pattern.compile("^" + line + "$", Pattern.MULTILINE);
    }

    /**
     * Parses the result of {@link ArchiveListingQuery}. Ignores unknown and damaged files, and logs whose member never
     * responded.
     */
    static HostArchive parse(String host, String directory, String listing) {
        var marks = new TreeMap<String, List<ArchiveMark>>();
        for (var line = MARK.matcher(listing); line.find(); ) {
            marks.computeIfAbsent(line.group("log"), _ -> new ArrayList<>())
                    .add(new ArchiveMark(
                            readTime(line),
                            new BigInteger(line.group("cluster")).longValue(),
                            new BigInteger(line.group("member")).longValue(),
                            Long.parseLong(line.group("index")),
                            Long.parseLong(line.group("revision")),
                            Long.parseLong(line.group("sequence"), 16),
                            line.group("database")));
        }
        var damaged = parsePaths(DAMAGED, directory, listing);
        var unchecked = parsePaths(UNCHECKED, directory, listing);
        var lost = new TreeMap<String, Instant>();
        for (var line = LOST.matcher(listing); line.find(); ) {
            lost.put(directory + "/" + line.group("log"), readTime(line));
        }
        var logs = new ArrayList<ArchivedLog>();
        marks.forEach((log, ownMarks) -> logs.add(new ArchivedLog(
                        host,
                        directory + "/" + log,
                        ownMarks,
                        parseSnapshots(host, directory, log, listing),
                        parseSegments(host, directory, log, listing),
                        unchecked,
                        Optional.ofNullable(lost.get(directory + "/" + log)))
                .without(damaged)));
        var status = parseStatus(host, listing, parseLosses(directory, listing), List.copyOf(lost.keySet()));
        return new HostArchive(status, logs);
    }

    private static Set<String> parsePaths(Pattern pattern, String directory, String listing) {
        var paths = new LinkedHashSet<String>();
        for (var line = pattern.matcher(listing); line.find(); ) {
            paths.add(directory + "/" + line.group("path"));
        }
        return paths;
    }

    private static List<ArchiveLoss> parseLosses(String directory, String listing) {
        var losses = new ArrayList<ArchiveLoss>();
        for (var line = DELETION.matcher(listing); line.find(); ) {
            losses.add(new ArchiveLoss.Deletion(
                    readTime(line),
                    line.group("reason").equals("disk-full")
                            ? ArchiveLoss.Reason.DISK_FULL
                            : ArchiveLoss.Reason.SIZE_LIMIT,
                    Long.parseLong(line.group("first")),
                    Long.parseLong(line.group("last"))));
        }
        var damaged = parsePaths(RECORDED_DAMAGE, directory, listing);
        damaged.addAll(parsePaths(DAMAGED, directory, listing));
        damaged.forEach(path -> losses.add(new ArchiveLoss.Damage(path)));
        return losses;
    }

    private static List<ArchivedFile.Snapshot> parseSnapshots(
            String host, String directory, String log, String listing) {
        var snapshots = new ArrayList<ArchivedFile.Snapshot>();
        for (var line = SNAPSHOT.matcher(listing); line.find(); ) {
            if (line.group("log").equals(log)) {
                snapshots.add(new ArchivedFile.Snapshot(
                        host,
                        directory + "/" + line.group("path"),
                        Long.parseUnsignedLong(line.group("index"), 16),
                        Long.parseLong(line.group("revision")),
                        readTime(line)));
            }
        }
        snapshots.sort(Comparator.comparing(ArchivedFile.Snapshot::path));
        return snapshots;
    }

    private static List<ArchivedFile.Segment> parseSegments(String host, String directory, String log, String listing) {
        var segments = new TreeMap<String, ArchivedFile.Segment>();
        for (var line = SEGMENT.matcher(listing); line.find(); ) {
            if (line.group("log").equals(log)) {
                var segment = new ArchivedFile.Segment(
                        host,
                        directory + "/" + line.group("path"),
                        line.group("name"),
                        line.group("finished") != null,
                        readTime(line));
                segments.merge(segment.name(), segment, BinaryOperator.maxBy(BY_COMPLETENESS));
            }
        }
        return List.copyOf(segments.values());
    }

    private static ArchiverStatus parseStatus(
            String host, String listing, List<ArchiveLoss> losses, List<String> keptDirectories) {
        boolean installed = listing.lines().anyMatch("installed"::equals);
        var now = NOW.matcher(listing);
        var status = STATUS.matcher(listing);
        if (!now.find() || !status.find()) {
            return new ArchiverStatus(host, installed, Optional.empty(), Optional.empty(), losses, keptDirectories);
        }
        var result = status.group("result");
        var kind = switch (Objects.requireNonNullElse(status.group("pause"), "")) {
            case "floor" -> ArchiverStatus.FailureKind.BELOW_FLOOR;
            case "limit" -> ArchiverStatus.FailureKind.SIZE_LIMIT;
            case "corrupt" -> ArchiverStatus.FailureKind.CORRUPT_DATABASE;
            default -> ArchiverStatus.FailureKind.OTHER;
        };
        return new ArchiverStatus(
                host,
                installed,
                Optional.of(Duration.between(readTime(status), readTime(now))),
                result.equals("ok") ? Optional.empty() : Optional.of(new ArchiverStatus.Failure(kind, result)),
                losses,
                keptDirectories);
    }

    private static Instant readTime(Matcher line) {
        return Instant.ofEpochSecond(Long.parseLong(line.group("time")));
    }
}
