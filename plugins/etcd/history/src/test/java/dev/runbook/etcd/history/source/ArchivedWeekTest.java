package dev.runbook.etcd.history.source;

import static dev.runbook.etcd.core.client.EtcdGateway.call;
import static dev.runbook.etcd.core.client.EtcdGateway.getRevision;
import static dev.runbook.etcd.core.client.EtcdGateway.readAllKeys;
import static dev.runbook.etcd.core.client.EtcdGateway.saveSnapshot;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.LocalBinaries;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import dev.runbook.etcd.core.client.LocalEtcd;
import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.core.history.UnreachablePointException;
import dev.runbook.etcd.core.identity.InitialCluster;
import dev.runbook.etcd.core.identity.MemberId;
import dev.runbook.etcd.core.identity.PeerUrl;
import dev.runbook.etcd.core.wal.ReplayLogWriter;
import dev.runbook.etcd.history.archive.ArchiverStatus;
import dev.runbook.etcd.history.archive.ClusterArchive;
import dev.runbook.etcd.history.select.ArchivedFile;
import dev.runbook.etcd.history.select.RecoverableWindow;
import dev.runbook.etcd.history.select.Timeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Runs the archiver on three real members through a week of faults, in which the disk of one member is between 70 and
 * 95 % full. A real etcd replays points of the reported windows, and the result must equal the record of the writer.
 * {@code -Dsegments} and {@code -Dpoints} change the size, and {@code -Dseed} selects other points.
 */
@Tag("slow")
@SuppressWarnings("NullAway.Init") // set before the test
@Order(1) // a long class
@Execution(ExecutionMode.CONCURRENT) // otherwise, the later modules would wait for this class alone
class ArchivedWeekTest {
    /** Without a limit, a busy machine would starve the archivers, and the writes would never end. */
    private static final int MAX_WRITES_DURING_RUNS = 150;

    /** A leader keeps 5,000 entries for slow members, and sends a snapshot to a member that is further behind. */
    private static final int ENTRIES_FOR_GAP = 5700;

    /** At 95 %, this disk still has room for the next segment of etcd. */
    private static final int DISK_KIB = 2_500_000;

    /** The use of the disk on each day. With the default limits, the archiver pauses above about 76 %. */
    private static final List<Integer> DISK_PERCENT = List.of(70, 84, 70, 95, 90, 73, 95, 70);

    private final Random random = new Random(Long.getLong("seed", 1));
    private final Map<String, String> peers = new TreeMap<>();
    private final List<ArchivingHost> hosts = new ArrayList<>();
    private final List<Path> mounts = new ArrayList<>();
    private final NavigableMap<Long, Map.Entry<String, String>> writes = new TreeMap<>();
    private final List<Duration> latenciesWithArchiver = new ArrayList<>();
    private final List<Duration> latenciesWithout = new ArrayList<>();
    private Instant now = Instant.parse("2026-03-02T01:00:00Z");

    /** Only the full week compares the latency of writes, which needs many samples and the priority of the real unit. */
    private boolean isFullWeek;

    private int segments;
    private int filledSegments;
    private int diskPercent;
    private List<RecoverableWindow> windowsOnBusyDisk = List.of();
    private NodeSet nodes;
    private ArchivingHost a;
    private ArchivingHost b;
    private ArchivingHost c;

    private List<ClusterRecord> records = List.of();

    @TempDir
    private Path directory;

    @BeforeEach
    void startCluster(TestInfo test) throws Exception {
        isFullWeek = test.getTags().contains("thorough");
        var connections = new LinkedHashMap<String, Node>();
        for (var name : List.of("a", "b", "c")) {
            hosts.add(new ArchivingHost(directory, name, hosts.size(), isFullWeek ? 19 : 0));
            peers.put(name, LocalEtcd.newPeerUrl());
            connections.put(name, hosts.getLast().connect());
        }
        nodes = new NodeSet(connections);
        a = hosts.get(0);
        b = hosts.get(1);
        c = hosts.get(2);
        // Host a is like a kubeadm host. Host b can use neither the gateway nor a hard link. Host c has the busy disk.
        a.replaceCommand("etcdctl", "exit 127");
        b.replaceCommand("curl", "exit 22");
        mount(b.archive);
        mount(c.disk);
        c.setMinFreePercent(15);
        startMembers("original");
    }

    @AfterEach
    void stopCluster() throws Exception {
        hosts.forEach(ArchivingHost::kill);
        nodes.close();
        for (var mount : mounts) {
            LocalBinaries.run(directory, "umount", "--lazy", mount.toString());
        }
    }

    @Test
    void recoversReportedWindowsAfterWeekOfFaults() throws Exception {
        runWeek(2, 1);
    }

    @Test
    @Tag("thorough")
    void recoversReportedWindowsAfterFullWeek() throws Exception {
        runWeek(21, 5);
    }

    private void runWeek(int defaultSegments, int defaultPoints) throws Exception {
        segments = Integer.getInteger("segments", defaultSegments);
        int points = Integer.getInteger("points", defaultPoints);
        LocalBinaries.run(directory, "shellcheck", ArchivingHost.SCRIPT.toString());
        long beforeArchive = write();
        write();
        fillDisk(DISK_PERCENT.getFirst());
        archiveWhileWriting();
        windowsOnBusyDisk = findWindows(c);
        assertThat(windowsOnBusyDisk).hasSize(1);
        assertThat(b.runShell("stat -c %a archive")).isEqualTo("700");

        beginDay(1);
        killArchiverBeforeRenames();
        endDay();

        long beforeNoon = beginDay(2);
        var noon = now.plusSeconds(1);
        long missed = letMemberMissEntries();
        endDay();

        beginDay(3);
        endDay();
        assertThat(findWindows(b))
                .as("the windows around the gap of one member")
                .hasSize(2);
        assertRefused(missed, b);

        beginDay(4);
        endDay();

        beginDay(5);
        hosts.forEach(ArchivingHost::kill);
        startMembers("original");
        endDay();

        beginDay(6);
        endDay();
        fillDisk(70);
        restoreCluster();

        long last = beginDay(7);
        endDay();

        var windows = findWindows(a, b, c);
        assertThat(windows).as("the windows before and after the restore").hasSize(2);
        assertThat(windows.getFirst().start()).isBeforeOrEqualTo(now.minus(Duration.ofDays(7)));
        assertThat(windows.getLast().lastRevision()).isGreaterThanOrEqualTo(last);
        for (var window : windows) {
            System.out.println("recoverable: " + window.describe());
            assertReplays(window.firstRevision());
            assertReplays(window.lastRevision());
            if (isFullWeek) {
                assertReplaysEveryRevision(window, list(a, b, c));
            }
            for (int point = 0; point < points; point++) {
                assertReplays(random.nextLong(window.firstRevision(), window.lastRevision()));
            }
        }
        if (isFullWeek) {
            for (var window : windowsOnBusyDisk) {
                System.out.println("recoverable from the busy disk alone: " + window.describe());
                assertReplaysEveryRevision(window, list(c));
            }
        }
        assertReplays(missed);
        assertReplays(new RecoveryTarget.Time(noon), beforeNoon);
        assertRefused(beforeArchive, a, b, c);
        assertRefused(writes.lastKey() + 1, a, b, c);
        printLatencies("with the archiver", latenciesWithArchiver);
        printLatencies("without the archiver", latenciesWithout);

        checkDamagedSegmentIsFilledFromOtherMember(windows.getFirst());
        checkExpiry(windows.getFirst().firstRevision());
        checkEmptyClusterKeepsHistory(last);
        checkNothingChangesWhileMemberIsDown();
    }

    @Test
    void prefersContinuedHistoryToRestoreThatWasRolledBack() throws Exception {
        long shared = write();
        a.archive(now, "");
        var snapshot = saveSnapshot(a.member(), directory.resolve("restored.db"));
        hosts.forEach(ArchivingHost::kill);
        a.runShell("mv data retained");
        var alone = Map.of("a", LocalEtcd.newPeerUrl());
        restore(a.disk, snapshot, "a", alone, "restored");
        a.start(alone, "restored");
        readAllKeys(a.member());
        a.archive(now.plusSeconds(60), "");
        write();
        write();
        a.archive(now.plusSeconds(120), "");

        a.kill();
        a.runShell("rm -r data; mv retained data");
        startMembers("original");
        writes.tailMap(shared, false).clear();
        long revision = put("after", "the rollback");
        a.archive(now.plusSeconds(180), "");

        assertThat(findWindows(a))
                .extracting(RecoverableWindow::standing)
                .containsExactly(Timeline.Standing.CURRENT, Timeline.Standing.ROLLED_BACK);
        assertThat(assertReplays(new RecoveryTarget.Revision(revision), revision))
                .singleElement()
                .asString()
                .contains("also occurs in a history that ended at " + now.plusSeconds(120));
        assertThatThrownBy(() -> findPoint(new ArchiveReader(list(a)), new RecoveryTarget.Latest()))
                .isInstanceOfSatisfying(
                        UnreachablePointException.class,
                        refusal -> assertThat(refusal.hint()).endsWith("until=" + revision));
        a.archive(now.plus(Duration.ofDays(8)), "");
        assertThat(findWindows(a)).extracting(RecoverableWindow::standing).containsExactly(Timeline.Standing.CURRENT);
    }

    @Test
    void prefersRestoredClusterToObsoleteMembersWithLaterMarks() throws Exception {
        // With fewer revisions than log entries, the restored member would look as if it had started empty.
        for (int count = 0; count < 10; count++) {
            write();
        }
        a.archive(now, "--now");
        b.archive(now, "--now");
        var replaced = list(a).timelines().getFirst().clusterId().toString();
        var snapshot = saveSnapshot(a.member(), directory.resolve("restored.db"));
        a.kill();
        var alone = Map.of("a", LocalEtcd.newPeerUrl());
        restore(a.disk, snapshot, "a", alone, "restored");
        a.start(alone, "restored");
        readAllKeys(a.member());
        a.archive(now.plusSeconds(60), "--now");
        long revision = put("after", "the restore");
        a.archive(now.plusSeconds(120), "");
        // A write that is forwarded to the killed leader would be lost, and a linearizable read waits for the next
        // leader.
        readAllKeys(b.member());
        b.member().etcdctl("put", "obsolete", "1");
        b.member().etcdctl("put", "obsolete", "2");
        b.archive(now.plusSeconds(180), "");

        assertThatThrownBy(() -> findPoint(new ArchiveReader(list(a, b, c)), new RecoveryTarget.Latest()))
                .isInstanceOfSatisfying(
                        UnreachablePointException.class,
                        refusal -> assertThat(refusal.hint())
                                .contains("until=" + revision + " or -e until=" + (revision + 1)));
        assertThat(assertReplays(new RecoveryTarget.Revision(revision), revision))
                .anyMatch(note -> note.endsWith("may be current"));

        var restored = list(a).timelines().getFirst().clusterId().toString();
        records =
                List.of(new ClusterRecord("run", restored, List.of(replaced), List.of(), List.of(), Optional.empty()));
        assertThatThrownBy(() -> findPoint(new ArchiveReader(list(a, b, c)), new RecoveryTarget.Latest()))
                .isInstanceOfSatisfying(
                        UnreachablePointException.class,
                        refusal -> assertThat(refusal.hint()).endsWith("writes, pass -e until=" + revision));
        assertThat(assertReplays(new RecoveryTarget.Revision(revision), revision))
                .singleElement()
                .asString()
                .contains("also occurs");
    }

    /** Writes the segments of a day, and returns the revision of a Lease renewal with the new time. */
    private long beginDay(int day) throws Exception {
        now = now.plus(Duration.ofDays(1));
        // A tenth of each request is random, so that the log shrinks about as much as that of Kubernetes.
        var noise = new byte[128_000];
        for (; filledSegments < Math.ceilDiv(segments * day, 7); filledSegments++) {
            fillDisk(DISK_PERCENT.get(day));
            for (int request = 0; request < 50; request++) {
                random.nextBytes(noise);
                a.member().fillLog(List.of(Arrays.copyOf(noise, 10 * noise.length)));
            }
        }
        fillDisk(DISK_PERCENT.get(day));
        return put("/registry/leases/kube-system/kube-scheduler", """
                {"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{},"spec":{"renewTime":"%s"}}""".formatted(now));
    }

    private void killArchiverBeforeRenames() throws Exception {
        // Each run gets one rename further than the run before it, but repeats only what it had not finished.
        for (int renames = 0; renames < 3; renames++) {
            a.replaceCommand(
                    "mv",
                    "echo >>../renames-%1$d; [ $(wc -l <../renames-%1$d) -le %1$d ] || kill -9 0; exec /bin/mv \"$@\""
                            .formatted(renames));
            assertThat(a.runArchiver(now, 2000, "--now")).isEqualTo(137);
        }
        a.restoreCommand("mv");
    }

    /** Returns a revision that is not in the log of member b, which receives a snapshot from the leader instead. */
    private long letMemberMissEntries() throws Exception {
        b.member().signal("TERM");
        while (!isLeader(a) && !isLeader(c)) {
            Thread.sleep(50);
        }
        b.kill();
        readAllKeys(a.member());
        long missed = write();
        for (int entries = 0; entries < ENTRIES_FOR_GAP; entries += 300) {
            a.member().fillLog(Collections.nCopies(300, new byte[0]));
        }
        write();
        b.start(peers, "original");
        readAllKeys(b.member());
        return missed;
    }

    private static boolean isLeader(ArchivingHost host) throws IOException {
        var status = call(host.member(), "maintenance/status", Map.of());
        return status.path("leader").equals(status.at("/header/member_id"));
    }

    /** Lets another program take or release space on the disk of host c. */
    private void fillDisk(int percent) throws Exception {
        diskPercent = percent;
        // A follower that has not yet begun its next segment would take 64 MB after the measurement.
        readAllKeys(c.member());
        c.runShell("""
            timeout 60 sh -c 'until find data/member/wal -name "*.tmp" -size +60M | grep -q .; do sleep 0.1; done'
            touch images
            size=$((%d - $(df -k --output=used . | tail -n 1) + $(du -k images | cut -f 1)))
            truncate -s ${size}K images; fallocate -l ${size}K images
            """.formatted(DISK_KIB * percent / 100));
    }

    private boolean isDiskBusy() {
        return diskPercent > 80;
    }

    /** Runs the archivers, and checks that the busy disk has cost neither a write nor any history. */
    private void endDay() throws Exception {
        var files = "find archive -name '*.wal*' -o -name 'snapshot-*' | sort";
        var before = c.runShell(files);
        archiveWhileWriting();

        assertThat(write()).isEqualTo(getRevision(readAllKeys(c.member())));
        var status = list(c).archivers().getFirst();
        assertThat(status.losses()).isEmpty();
        var windows = findWindows(c);
        for (var earlier : windowsOnBusyDisk) {
            assertThat(windows)
                    .as("a window that includes %s", earlier)
                    .anyMatch(window -> window.firstRevision() <= earlier.firstRevision()
                            && window.lastRevision() >= earlier.lastRevision());
        }
        windowsOnBusyDisk = windows;
        if (isDiskBusy()) {
            assertThat(status.failure().orElseThrow().kind()).isEqualTo(ArchiverStatus.FailureKind.BELOW_FLOOR);
            assertThat(c.runShell(files)).isEqualTo(before);
        } else {
            assertThat(windows.getLast().end()).isEqualTo(now);
        }
        if (diskPercent == 95) {
            long end = windows.getLast().lastRevision();
            assertThat(assertReplays(new RecoveryTarget.Revision(end), end, list(c)))
                    .isEmpty();
        }
    }

    private void restoreCluster() throws Exception {
        var snapshot = saveSnapshot(a.member(), directory.resolve("restored.db"));
        hosts.forEach(ArchivingHost::kill);
        for (var host : hosts) {
            restore(host.disk, snapshot, host.name, peers, "restored");
        }
        startMembers("restored");
        write();
        for (var host : hosts) {
            host.archive(now, "");
        }
        assertThat(list(a, b, c).timelines().getFirst().snapshots())
                .as("the first snapshot after a restore, for which the other members wait")
                .extracting(ArchivedFile::host)
                .containsExactly("a");
    }

    /** Neither a nor b has all entries, so the reader must change from b to a. */
    private void checkDamagedSegmentIsFilledFromOtherMember(RecoverableWindow window) throws Exception {
        a.runShell("truncate -s 1000 archive/log-000001-*/0000000000000000-*");
        var first = list(a).timelines().getLast().snapshots().getFirst();
        hideSnapshotsExcept(first);
        assertThat(findWindows(a)).as("the window after the restore").hasSize(1);
        var target = new RecoveryTarget.Time(window.start().plus(Duration.ofDays(3)));
        long revision = writes.entrySet().stream()
                .filter(write ->
                        write.getValue().getValue().contains(target.instant().toString()))
                .findFirst()
                .orElseThrow()
                .getKey();
        assertThat(assertReplays(new RecoveryTarget.Revision(revision), revision))
                .singleElement()
                .asString()
                .contains("a:", "cannot be read");
        for (var host : hosts) {
            host.runShell("for file in archive/*/*.hidden; do mv \"$file\" \"${file%.hidden}\"; done");
        }
    }

    private void hideSnapshotsExcept(ArchivedFile.Snapshot kept) throws IOException {
        for (var snapshot : list(a, b, c).timelines().getLast().snapshots()) {
            if (!snapshot.equals(kept)) {
                Files.move(Path.of(snapshot.path()), Path.of(snapshot.path() + ".hidden"));
            }
        }
    }

    private void checkExpiry(long oldestRevision) throws Exception {
        now = now.plus(Duration.ofHours(5 * 24 + 1));
        a.archive(now, "");
        var window = findWindows(a).getFirst();
        assertThat(window.start()).isBetween(now.minus(Duration.ofDays(8)), now.minus(Duration.ofDays(7)));
        assertThat(list(a).timelines().getLast().segments().getFirst().sequence())
                .isPositive();
        assertThat(findPoint(new ArchiveReader(list(a)), new RecoveryTarget.Revision(window.lastRevision())))
                .isNotNull();
        assertRefused(oldestRevision, a);
    }

    private void checkEmptyClusterKeepsHistory(long revision) throws Exception {
        var before = findWindows(a);
        hosts.forEach(ArchivingHost::kill);
        for (var host : hosts) {
            host.runShell("rm -r data");
        }
        // With the same token, the members have the same IDs and the same file names as before.
        startMembers("restored");
        now = now.plus(Duration.ofDays(30));
        a.archive(now, "");
        assertThat(findWindows(a)).containsAll(before).hasSize(before.size() + 1);
        assertReplays(revision);
        assertThatThrownBy(() -> findPoint(new ArchiveReader(list(a)), new RecoveryTarget.Latest()))
                .hasMessageContaining("a later history that started empty was in use until " + now);
    }

    /** Nothing shows whether the database of a stopped member is readable, so the archive may be its only copy. */
    private void checkNothingChangesWhileMemberIsDown() throws Exception {
        a.kill();
        var before = a.runShell("find archive/log-* | sort");
        assertThat(a.runArchiver(now.plus(Duration.ofDays(30)), 5, "--now")).isOne();
        assertThat(a.runShell("find archive/log-* | sort")).isEqualTo(before);
    }

    private void archiveWhileWriting() throws Exception {
        var interval = Duration.ofMillis(isFullWeek ? 20 : 200);
        try (var pool = Executors.newSingleThreadExecutor()) {
            var runs = pool.submit(() -> {
                a.archive(now, "--now");
                b.archive(now, "--now");
                assertThat(c.runArchiver(now, 2000, "--now"))
                        .as("%s", c.readOutput())
                        .isEqualTo(isDiskBusy() ? 1 : 0);
                return true;
            });
            for (int count = 0; count < MAX_WRITES_DURING_RUNS && !runs.isDone(); count++) {
                latenciesWithArchiver.add(measureWrite());
                Thread.sleep(interval);
            }
            runs.get();
        }
        while (isFullWeek && latenciesWithout.size() < latenciesWithArchiver.size()) {
            latenciesWithout.add(measureWrite());
            Thread.sleep(interval);
        }
    }

    private Duration measureWrite() throws IOException {
        long start = System.nanoTime();
        write();
        return Duration.ofNanos(System.nanoTime() - start);
    }

    private static void printLatencies(String label, List<Duration> latencies) {
        if (!latencies.isEmpty()) {
            var sorted = latencies.stream().sorted().toList();
            System.out.printf(
                    "%d writes %s: median %.1f ms, p99 %.1f ms%n",
                    sorted.size(),
                    label,
                    sorted.get(sorted.size() / 2).toNanos() / 1e6,
                    sorted.get(sorted.size() * 99 / 100).toNanos() / 1e6);
        }
    }

    private long write() throws IOException {
        return put("key-" + writes.size() % 100, "value-" + writes.size());
    }

    private long put(String key, String value) throws IOException {
        var response = call(a.member(), "kv/put", Map.of("key", key.getBytes(UTF_8), "value", value.getBytes(UTF_8)));
        assertThat(getRevision(response)).as("the write succeeds: %s", response).isPositive();
        writes.put(getRevision(response), Map.entry(key, value));
        return getRevision(response);
    }

    private void assertReplays(long revision) throws Exception {
        assertThat(assertReplays(new RecoveryTarget.Revision(revision), revision))
                .isEmpty();
    }

    private List<String> assertReplays(RecoveryTarget target, long revision) throws Exception {
        return assertReplays(target, revision, list(a, b, c));
    }

    /** Returns the failures that the reader has worked around. */
    private List<String> assertReplays(RecoveryTarget target, long revision, ClusterArchive archive) throws Exception {
        var reader = new ArchiveReader(archive);
        replay(findPoint(reader, target), revision);
        return reader.failures();
    }

    /** Replays each snapshot up to the revision before the next snapshot. */
    private void assertReplaysEveryRevision(RecoverableWindow window, ClusterArchive archive) throws Exception {
        long revision = window.lastRevision();
        while (revision >= window.firstRevision()) {
            var reader = new ArchiveReader(archive);
            var point = findPoint(reader, new RecoveryTarget.Revision(revision));
            replay(point, revision);
            assertThat(reader.failures()).isEmpty();
            revision = point.origin().revision() - 1;
        }
    }

    /** Lets a real etcd replay a point, and checks its keys and each revision on the way there. */
    private void replay(ArchiveReader.Point point, long revision) throws Exception {
        var url = LocalEtcd.newPeerUrl();
        restore(directory, point.snapshot(), "m1", Map.of("m1", url), "replay");
        point.window()
                .writeReplayLog(
                        point.index(),
                        MemberId.of(List.of(new PeerUrl(url)), "replay"),
                        directory.resolve("data/member/wal/" + ReplayLogWriter.SEGMENT));
        var expected = new TreeMap<String, String>();
        writes.headMap(revision, true).values().forEach(write -> expected.put(write.getKey(), write.getValue()));
        try (var replayed =
                LocalEtcd.start(directory, "data", url, "replay", "--heartbeat-interval=10", "--election-timeout=50")) {
            var response = readAllKeys(replayed);
            var actual = new TreeMap<String, String>();
            for (var key : response.path("kvs")) {
                actual.put(
                        new String(key.path("key").binaryValue(), UTF_8),
                        new String(key.path("value").binaryValue(), UTF_8));
            }
            assertThat(getRevision(response)).isEqualTo(revision);
            assertThat(actual).isEqualTo(expected);
            for (var write : writes.subMap(point.origin().revision(), true, revision, true)
                    .entrySet()) {
                assertHasWrite(replayed, write.getKey(), write.getValue());
                long index = point.window().locate(new RecoveryTarget.Revision(write.getKey()));
                assertThat(point.window().getRevisionAt(index)).isEqualTo(write.getKey());
            }
        }
    }

    private static void assertHasWrite(LocalEtcd member, long revision, Map.Entry<String, String> write)
            throws IOException {
        var key = call(member, "kv/range", Map.of("key", write.getKey().getBytes(UTF_8), "revision", revision))
                .at("/kvs/0");
        assertThat(key.path("mod_revision").asLong(0)).isEqualTo(revision);
        assertThat(key.path("value").binaryValue()).asString(UTF_8).isEqualTo(write.getValue());
    }

    private void assertRefused(long revision, ArchivingHost... sources) {
        assertThatThrownBy(() -> findPoint(new ArchiveReader(list(sources)), new RecoveryTarget.Revision(revision)))
                .isInstanceOf(UnreachablePointException.class)
                .hasMessageContaining("The archive covers at least revisions");
    }

    private ArchiveReader.Point findPoint(ArchiveReader reader, RecoveryTarget target)
            throws UnreachablePointException {
        return reader.findPoint(
                target, new CachingSnapshotReader(), () -> Files.createTempFile(directory, "archived", ".db"));
    }

    private List<RecoverableWindow> findWindows(ArchivingHost... sources) {
        return new ArchiveReader(list(sources)).findWindows();
    }

    private ClusterArchive list(ArchivingHost... sources) {
        var directories = new HashMap<String, String>();
        for (var host : sources) {
            directories.put(host.name, host.archive.toString());
        }
        return new ClusterArchive(nodes, directories, CurrentCluster.decide(List.of(), records, Optional.empty()));
    }

    private void startMembers(String token) throws Exception {
        for (var host : hosts) {
            host.start(peers, token);
        }
        for (var host : hosts) {
            readAllKeys(host.member());
        }
    }

    private static void restore(Path parent, Path snapshot, String name, Map<String, String> members, String token)
            throws Exception {
        LocalBinaries.run(parent, "rm", "-rf", "data");
        LocalBinaries.run(
                parent,
                "etcdctl",
                "snapshot",
                "restore",
                snapshot.toString(),
                "--data-dir=data",
                "--name=" + name,
                "--initial-cluster=" + InitialCluster.of(members),
                "--initial-advertise-peer-urls=" + members.get(name),
                "--initial-cluster-token=" + token);
    }

    private void mount(Path path) throws Exception {
        LocalBinaries.run(
                directory,
                "mount",
                "-t",
                "tmpfs",
                "-o",
                "size=" + DISK_KIB + "k",
                "tmpfs",
                Files.createDirectories(path).toString());
        mounts.add(path);
    }
}
