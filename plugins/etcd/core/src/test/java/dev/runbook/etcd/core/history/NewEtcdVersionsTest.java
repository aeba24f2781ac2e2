package dev.runbook.etcd.core.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.LocalBinaries;
import dev.runbook.etcd.core.bbolt.SnapshotChecksumResult;
import dev.runbook.etcd.core.snapshot.ExpectedHashKv;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.etcd.core.store.MvccKeyValue;
import dev.runbook.etcd.core.wal.WalRequest;
import dev.runbook.etcd.core.wal.WalTailReader;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads files that etcd 3.6 and 3.7 wrote, and compares the results with etcd's own answers in {@code expect.txt}. */
class NewEtcdVersionsTest {
    private static final Path SAMPLES = Path.of("src/test/resources/etcd").toAbsolutePath();
    private static final Pattern POINT =
            Pattern.compile("Point \\w: revision (\\d+)\nhashkv (\\d+) compact_revision (-?\\d+)\n((?:.+\n)+)");
    private static final Pattern KEY =
            Pattern.compile("key (\\S+) create (\\d+) mod (\\d+) version (\\d+) lease (\\d+) value \"(.*)\"");
    private static final Pattern LEASE = Pattern.compile("lease (\\d+) ttl");

    @TempDir
    private static Path directory;

    /** What etcd answered at one revision. {@code listing} has one line for each key and each lease. */
    private record Point(ExpectedHashKv hashKv, String listing) {
        long revision() {
            return hashKv.revision();
        }

        List<MatchResult> keys() {
            return KEY.matcher(listing).results().toList();
        }

        long computeDigest() {
            var digest = new KeyspaceDigest();
            for (var key : keys()) {
                digest.addKey(new MvccKeyValue(
                        MemorySegment.ofArray(key.group(1).getBytes(UTF_8)),
                        parseNumber(key, 2),
                        parseNumber(key, 3),
                        parseNumber(key, 4),
                        parseNumber(key, 5),
                        MemorySegment.ofArray(key.group(6).getBytes(UTF_8))));
            }
            LEASE.matcher(listing).results().forEach(lease -> digest.addLease(parseNumber(lease, 1)));
            return digest.content();
        }
    }

    @BeforeAll
    static void unpackSamples() throws Exception {
        LocalBinaries.require("zstd");
        for (var version : List.of("3.6", "3.7")) {
            LocalBinaries.run(
                    Files.createDirectory(directory.resolve(version)),
                    "sh",
                    "-ec",
                    "zstd -dq \"$0/snapshot.db.zst\" -o snapshot.db; tar --zstd -xf \"$0/member.tar.zst\"",
                    SAMPLES.resolve(version).toString());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.6", "3.7"})
    void reportsSameSnapshotStatusAsEtcdutl(String version) throws Exception {
        var expected = findAnswer(version, "reports hash (\\d+), revision (\\d+) and (\\d+) keys");

        try (var snapshot = SnapshotFile.open(directory.resolve(version, "snapshot.db"))) {
            var summary = snapshot.summarize();

            assertThat(summary.status().hash()).isEqualTo(parseNumber(expected, 1));
            assertThat(summary.revisions().latest()).isEqualTo(parseNumber(expected, 2));
            assertThat(summary.status().liveKeys()).isEqualTo(parseNumber(expected, 3));
            assertThat(summary.storageVersion()).contains(version + ".0");
            assertThat(summary.storage().trailer()).isInstanceOf(SnapshotChecksumResult.TrailerVerified.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.6", "3.7"})
    void readsSameKeysAsEtcdFromDatabaseOfKilledMember(String version) throws Exception {
        try (var database = SnapshotFile.open(directory.resolve(version, "member/snap/db"))) {
            for (var point : readPoints(version)) {
                var keys = new ArrayList<String>();
                KeyspaceView.openAtRevision(database, point.revision())
                        .forEachKey(key -> keys.add("key %s create %s mod %s version %s lease %s value \"%s\""
                                .formatted(
                                        WalRequest.toKey(key.name()),
                                        key.createRevision(),
                                        key.modRevision(),
                                        key.version(),
                                        key.lease(),
                                        WalRequest.toKey(key.value()))));

                assertThat(keys)
                        .as("revision %d", point.revision())
                        .isEqualTo(point.keys().stream().map(MatchResult::group).toList());
            }
        }
    }

    /** The hash of the first point covers history that the later compaction has removed from the database. */
    @ParameterizedTest
    @ValueSource(strings = {"3.6", "3.7"})
    void computesSameHashKvAsEtcdAfterCompaction(String version) throws Exception {
        try (var database = SnapshotFile.open(directory.resolve(version, "member/snap/db"))) {
            for (var point : readPoints(version).subList(1, 3)) {
                assertThat(database.computeHashKv(point.revision())).isEqualTo(point.hashKv());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.6", "3.7"})
    void predictsKeysAndLeasesOfEachPointFromSnapshotAndLog(String version) throws Exception {
        try (var arena = Arena.ofShared();
                var snapshot = SnapshotFile.open(directory.resolve(version, "snapshot.db"))) {
            var segments = new ArrayList<WriteAheadLog.Segment>();
            for (var file : listSegments(version)) {
                try (var channel = FileChannel.open(file)) {
                    segments.add(new WriteAheadLog.Segment(
                            file.getFileName().toString(),
                            channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena)));
                }
            }
            var log = new WriteAheadLog(segments);
            var source = LogSource.of(new LogOrigin.OnHost(LogOrigin.Kind.MEMBER, "m1", "wal"), Optional.empty(), log);

            var window = ReplayWindowFinder.find(snapshot.read(), List.of(source), 3);

            assertThat(window.obstacles()).isEmpty();
            assertThat(window.lastRevision()).isEqualTo(74);
            for (var point : readPoints(version)) {
                long index = window.locate(new RecoveryTarget.Revision(point.revision()));
                assertThat(window.predictDigest(index).content())
                        .as("revision %d", point.revision())
                        .isEqualTo(point.computeDigest());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.6", "3.7"})
    void findsIdentityAndEndOfLogOfKilledMember(String version) throws Exception {
        var expected = findAnswer(
                version, "Cluster ID (\\w+)\\. m1 has the member ID (\\w+)\\. .* term is (\\d+) .* index is (\\d+)");
        var reader = new WalTailReader();

        for (var file : listSegments(version)) {
            reader.startNextSegment();
            try (var bytes = Files.newInputStream(file)) {
                var chunk = bytes.readNBytes(1 << 22);
                while (chunk.length > 0 && reader.readChunk(chunk)) {
                    chunk = bytes.readNBytes(1 << 22);
                }
            }
        }

        var end = reader.getLogEnd();
        assertThat(Long.toHexString(end.clusterId())).isEqualTo(expected.group(1));
        assertThat(Long.toHexString(end.memberId())).isEqualTo(expected.group(2));
        assertThat(end.term()).isEqualTo(parseNumber(expected, 3));
        assertThat(end.index()).isEqualTo(parseNumber(expected, 4));
        assertThat(end.damaged()).isFalse();
    }

    private static List<Path> listSegments(String version) throws IOException {
        try (var files = Files.list(directory.resolve(version, "member/wal"))) {
            return files.sorted().toList();
        }
    }

    private static List<Point> readPoints(String version) throws IOException {
        var points = POINT.matcher(readAnswers(version))
                .results()
                .map(point -> new Point(
                        new ExpectedHashKv(parseNumber(point, 1), parseNumber(point, 3), parseNumber(point, 2)),
                        point.group(4)))
                .toList();
        assertThat(points).map(Point::revision).containsExactly(48L, 57L, 74L);
        return points;
    }

    private static MatchResult findAnswer(String version, String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(readAnswers(version))
                .results()
                .findFirst()
                .orElseThrow();
    }

    private static String readAnswers(String version) throws IOException {
        return Files.readString(SAMPLES.resolve(version, "expect.txt"));
    }

    private static long parseNumber(MatchResult match, int group) {
        return Long.parseLong(match.group(group));
    }
}
