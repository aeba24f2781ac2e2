package dev.runbook.etcd.history.archive;

import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.history.select.ArchiveMark;
import dev.runbook.etcd.history.select.ArchivedFile;
import dev.runbook.etcd.history.select.ArchivedLog;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The result of {@link ArchiveListingQuery} on one host. runbooks/files/etcd-archive.sh describes the layout. */
record ArchiveListing(String host, String directory, String text) {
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

    private Stream<MatchResult> streamLines(Pattern pattern) {
        return pattern.matcher(text).results();
    }

    private Stream<MatchResult> streamLines(Pattern pattern, String log) {
        return streamLines(pattern).filter(line -> line.group("log").equals(log));
    }

    private List<String> listPaths(Pattern pattern, String group) {
        return streamLines(pattern)
                .map(line -> directory + "/" + line.group(group))
                .distinct()
                .toList();
    }

    /** Returns the logs. Ignores unknown and damaged files, and logs whose member never responded. */
    List<ArchivedLog> parseLogs() {
        var logs = streamLines(MARK).map(line -> line.group("log")).distinct().sorted();
        return logs.map(log -> new ArchivedLog(
                                host,
                                directory + "/" + log,
                                streamLines(MARK, log)
                                        .map(ArchiveListing::parseMark)
                                        .toList(),
                                parseSnapshots(log),
                                parseSegments(log),
                                Set.copyOf(listPaths(UNCHECKED, "path")),
                                streamLines(LOST, log)
                                        .map(ArchiveListing::readTime)
                                        .reduce((_, last) -> last))
                        .without(Set.copyOf(listPaths(DAMAGED, "path"))))
                .toList();
    }

    private static ArchiveMark parseMark(MatchResult line) {
        return new ArchiveMark(
                readTime(line),
                new ClusterId(new BigInteger(line.group("cluster")).longValue()),
                new BigInteger(line.group("member")).longValue(),
                Long.parseLong(line.group("index")),
                Long.parseLong(line.group("revision")),
                Long.parseLong(line.group("sequence"), 16),
                line.group("database"));
    }

    private List<ArchivedFile.Snapshot> parseSnapshots(String log) {
        return streamLines(SNAPSHOT, log)
                .map(line -> new ArchivedFile.Snapshot(
                        host,
                        directory + "/" + line.group("path"),
                        Long.parseUnsignedLong(line.group("index"), 16),
                        Long.parseLong(line.group("revision")),
                        readTime(line)))
                .sorted(Comparator.comparing(ArchivedFile.Snapshot::path))
                .toList();
    }

    private List<ArchivedFile.Segment> parseSegments(String log) {
        var segments = new TreeMap<String, ArchivedFile.Segment>();
        streamLines(SEGMENT, log)
                .map(line -> new ArchivedFile.Segment(
                        host,
                        directory + "/" + line.group("path"),
                        line.group("name"),
                        line.group("finished") != null,
                        readTime(line)))
                .forEach(segment -> segments.merge(segment.name(), segment, BinaryOperator.maxBy(BY_COMPLETENESS)));
        return List.copyOf(segments.values());
    }

    ArchiverStatus parseStatus() {
        var now = streamLines(NOW).findFirst().map(ArchiveListing::readTime);
        var last = streamLines(STATUS).findFirst().filter(_ -> now.isPresent());
        var damaged = Stream.concat(listPaths(RECORDED_DAMAGE, "path").stream(), listPaths(DAMAGED, "path").stream());
        var deletions = streamLines(DELETION).map(ArchiveListing::parseDeletion);
        return new ArchiverStatus(
                host,
                text.lines().anyMatch("installed"::equals),
                last.map(line -> Duration.between(readTime(line), now.orElseThrow())),
                last.filter(line -> !line.group("result").equals("ok")).map(ArchiveListing::parseFailure),
                Stream.concat(deletions, damaged.distinct().map(ArchiveLoss.Damage::new))
                        .toList(),
                listPaths(LOST, "log").stream().sorted().toList());
    }

    private static ArchiveLoss parseDeletion(MatchResult line) {
        return new ArchiveLoss.Deletion(
                readTime(line),
                line.group("reason").equals("disk-full") ? ArchiveLoss.Reason.DISK_FULL : ArchiveLoss.Reason.SIZE_LIMIT,
                Long.parseLong(line.group("first")),
                Long.parseLong(line.group("last")));
    }

    private static ArchiverStatus.Failure parseFailure(MatchResult line) {
        var kind = switch (Objects.requireNonNullElse(line.group("pause"), "")) {
            case "floor" -> ArchiverStatus.FailureKind.BELOW_FLOOR;
            case "limit" -> ArchiverStatus.FailureKind.SIZE_LIMIT;
            case "corrupt" -> ArchiverStatus.FailureKind.CORRUPT_DATABASE;
            default -> ArchiverStatus.FailureKind.OTHER;
        };
        return new ArchiverStatus.Failure(kind, line.group("result"));
    }

    private static Instant readTime(MatchResult line) {
        return Instant.ofEpochSecond(Long.parseLong(line.group("time")));
    }
}
