package dev.runbook.etcd.history.source;

import static dev.runbook.etcd.core.client.EtcdGateway.call;
import static dev.runbook.etcd.core.client.EtcdGateway.getRevision;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.LocalBinaries;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import dev.runbook.etcd.core.client.LocalEtcd;
import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.history.archive.ArchiveLoss;
import dev.runbook.etcd.history.archive.ArchiverStatus;
import dev.runbook.etcd.history.archive.ArchiverStatus.FailureKind;
import dev.runbook.etcd.history.archive.ClusterArchive;
import dev.runbook.etcd.history.select.RecoverableWindow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the archiver keeps, deletes and follows, with one real member on a file system of its own. */
@Tag("slow")
@SuppressWarnings("NullAway.Init") // set before the test
@Order(1) // a long class
class ArchiverTest {
    private static final String ETCD = "exec etcd \"$@\"";

    /** The free space below which etcd lacks room, as in the script. */
    private static final int ETCD_MIN_KIB = 100_000;

    private Instant now = Instant.parse("2026-03-02T01:00:00Z");
    private String peerUrl;
    private ArchivingHost host;
    private NodeSet nodes;

    @TempDir
    private Path directory;

    @BeforeEach
    void startMember() throws Exception {
        host = new ArchivingHost(directory, "a", 0, 0);
        LocalBinaries.run(directory, "mount", "-t", "tmpfs", "-o", "size=2g,nr_inodes=1000", "tmpfs", "a");
        nodes = new NodeSet(new LinkedHashMap<String, Node>(Map.of("a", host.connect())));
        peerUrl = LocalEtcd.newPeerUrl();
        host.startAlone(peerUrl, ETCD);
    }

    @AfterEach
    void stopMember() throws Exception {
        host.kill();
        nodes.close();
        LocalBinaries.run(directory, "umount", "--lazy", "a");
    }

    @Test
    void deletesEarlyOnlyWhatGivesEtcdItsRoom() throws Exception {
        long first = writeMegabytes(2);
        archiveNextDay();
        long second = write();
        archiveNextDay();
        long third = write();
        archiveNextDay();

        // The archiver does not delete this file, so the file must not count as history.
        host.runShell("cd archive/log-*; fallocate -l " + ETCD_MIN_KIB + "K copy.db.tar");

        // In neither state would a deletion be enough.
        leaveFree(0);
        assertPauses(2000, FailureKind.BELOW_FLOOR);
        leaveFree(1_000_000);
        host.runShell("mount -o remount,nr_inodes=$(df --output=iused . | tail -n 1 | xargs) \"$PWD\"");
        assertPauses(2000, FailureKind.BELOW_FLOOR);
        host.runShell("mount -o remount,nr_inodes=1000 \"$PWD\"");
        assertWindow(first, third);
        assertThat(readStatus().losses()).isEmpty();

        leaveFree(ETCD_MIN_KIB - 1000);
        assertPauses(2000, FailureKind.BELOW_FLOOR);
        assertWindow(second, third);
        var deletion = new ArchiveLoss.Deletion(now, ArchiveLoss.Reason.DISK_FULL, first, second);
        assertThat(readStatus().losses()).containsExactly(deletion);

        // History also expires while archiving is paused, but the newest snapshot stays until a newer one exists.
        now = now.plus(Duration.ofDays(20));
        assertPauses(2000, FailureKind.BELOW_FLOOR);
        assertWindow(third, third);
        assertThat(readStatus().losses()).isEmpty();

        // The database is sound, so even the last snapshot may go.
        leaveFree(ETCD_MIN_KIB - 4);
        assertPauses(2000, FailureKind.BELOW_FLOOR);
        assertThat(readStatus().losses()).hasSize(1);
    }

    @Test
    void neverDeletesHistoryOfLostDatabase() throws Exception {
        long first = writeMegabytes(2);
        archiveNextDay();
        long last = write();
        archiveNextDay();
        now = now.plus(Duration.ofDays(20));

        host.runShell("rm data/member/snap/db");
        leaveFree(ETCD_MIN_KIB - 1000);
        assertPauses(1, FailureKind.OTHER);
        host.kill();
        assertPauses(1, FailureKind.OTHER);
        leaveFree(1_000_000);
        host.runShell("rm -r data");
        host.startAlone(peerUrl, ETCD);
        leaveFree(ETCD_MIN_KIB - 1000);
        assertPauses(1, FailureKind.BELOW_FLOOR);

        assertWindow(first, last);

        // The empty member passes the revision, and the lost history alone exceeds the size limit.
        leaveFree(1_000_000);
        host.runShell("fallocate -l 200M $(echo archive/log-*)/ballast");
        while (write() <= last) {
            now = now.plus(Duration.ofDays(10));
        }
        for (int run = 0; run < 2; run++) {
            assertThat(host.runArchiver(now, 152, "--now"))
                    .as("%s", host.readOutput())
                    .isZero();
        }

        assertThat(describeWindows()).containsExactly(first + "-" + last, (last + 1) + "-" + (last + 1));
    }

    @Test
    void findsLastWriteAfterLossOfDataDirectory() throws Exception {
        write();
        archiveNextDay();
        long last = write();
        host.kill();
        host.runShell("rm -r data");

        var point = new ArchiveReader(list(), List.of(), 1)
                .findPoint(
                        new RecoveryTarget.Latest(),
                        new CachingSnapshotReader(),
                        () -> Files.createTempFile(directory, "archived", ".db"));

        assertThat(point.window().getRevisionAt(point.index())).isEqualTo(last);
    }

    @Test
    void keepsLostHistoryThatEmptyMemberHasPassedBeforeNextRun() throws Exception {
        long lost = write();
        archiveNextDay();
        host.kill();
        host.runShell("mv data unmounted");
        host.startAlone(peerUrl, ETCD);
        write();
        long passed = write();

        archiveNextDay();

        assertThat(describeWindows()).containsExactly(lost + "-" + lost, passed + "-" + passed);
        assertThat(readStatus().keptDirectories()).singleElement().asString().contains("/log-000001-");

        // The history was not lost after all, so it expires again.
        host.kill();
        host.runShell("rm -r data; mv unmounted data");
        host.startAlone(peerUrl, ETCD);
        archiveNextDay();

        assertThat(readStatus().keptDirectories()).isEmpty();
    }

    @Test
    void keepsWritesThatDiskOfMemberHasLost() throws Exception {
        // The archive has a copy of the open segment, as it does when the WAL is on another file system.
        host.replaceCommand("ln", "exit 1");
        long first = write();
        host.member().signal("STOP");
        host.runShell("cp -a data earlier");
        host.member().signal("CONT");
        long last = writeMegabytes(1);
        archiveNextDay();

        host.kill();
        host.runShell("cp -a earlier/. data");
        assertPauses(2000, FailureKind.OTHER);
        host.startAlone(peerUrl, ETCD);
        archiveNextDay();

        assertThat(describeWindows()).containsExactly(last + "-" + last, first + "-" + first);
    }

    @Test
    void keepsLastGoodSnapshotAndArchivesLogWhileDatabaseIsCorrupt() throws Exception {
        // With these keys, the tree has a branch page, and later writes do not touch its first leaf.
        put("old", "in the first leaf".getBytes(UTF_8));
        for (int key = 0; key < 20; key++) {
            put("key-" + key, new byte[1000]);
        }
        long first = write();
        archiveNextDay();
        host.runShell("""
            size=$(getconf PAGESIZE)
            for offset in $(grep -abo 'in the first leaf' data/member/snap/db | cut -d : -f 1); do
                dd if=/dev/zero of=data/member/snap/db bs=$size seek=$((offset / size)) count=1 conv=notrunc
            done
            """);
        long last = write();
        // No snapshot has revealed the damage yet.
        leaveFree(ETCD_MIN_KIB - 4);
        assertPauses(2000, FailureKind.BELOW_FLOOR);
        assertThat(readStatus().losses()).isEmpty();
        leaveFree(1_000_000);

        now = now.plus(Duration.ofDays(1));
        assertPauses(2000, FailureKind.CORRUPT_DATABASE);
        now = now.plus(Duration.ofDays(20));
        leaveFree(ETCD_MIN_KIB - 1);
        assertPauses(2000, FailureKind.BELOW_FLOOR);

        assertWindow(first, last);
    }

    @Test
    void lowersLimitsOnlyInRunOfRunbook() throws Exception {
        long first = write();
        archiveNextDay();
        long second = write();
        archiveNextDay();
        // A revert has put back the settings with 7 days.
        host.runShell("sed -i s/days=7/days=30/ archive/limits");
        now = now.plus(Duration.ofDays(20));

        assertThat(host.runArchiver(now, 1, "")).as("%s", host.readOutput()).isZero();
        assertWindow(first, second);

        host.archive(now, "--now");
        assertWindow(second, second);
    }

    @Test
    void completesNewSnapshotBeforeSizeLimitTakesOldOne() throws Exception {
        long first = write();
        archiveNextDay();
        long second = write();
        archiveNextDay();
        // The archive then has the last whole block below 152 MB, and each snapshot takes one block.
        host.runShell("fallocate -l $((148436 - $(du -sk archive | cut -f 1)))K archive/ballast");
        long third = write();
        now = now.plus(Duration.ofDays(1));

        host.replaceCommand("base64", "exit 1");
        assertPauses(152, FailureKind.OTHER);
        assertWindow(first, third);
        host.restoreCommand("base64");
        assertThat(host.runArchiver(now, 152, "--now")).isZero();
        assertWindow(second, third);
        assertThat(readStatus().losses())
                .containsExactly(new ArchiveLoss.Deletion(now, ArchiveLoss.Reason.SIZE_LIMIT, first, second));

        // The database outgrows the limit.
        long grown = writeMegabytes(10);
        now = now.plus(Duration.ofDays(1));
        assertPauses(152, FailureKind.SIZE_LIMIT);
        assertWindow(second, grown);
    }

    @Test
    void followsMemberToOtherDirectoriesInContainerWithoutPtrace() throws Exception {
        // Without this capability, as in an unprivileged container, root cannot read the open files of another user.
        host.replaceCommand("nice", "exec setpriv --bounding-set=-sys_ptrace /usr/bin/nice \"$@\"");
        long first = write();
        archiveNextDay();
        host.kill();
        host.runShell("cp -a data 'new disk'; mv 'new disk/member/wal' log; ln -s log link");
        host.runShell("chown -R 1234:1234 'new disk' log; chmod go+x ..");
        // As after the textbook restore under kubeadm, the member knows its new directory by the old path.
        host.startAlone(peerUrl, """
            exec unshare --mount sh -c 'mount --bind "new disk" data &&
                exec setpriv --reuid 1234 --regid 1234 --clear-groups etcd "$@" --wal-dir=link' etcd "$@"
            """);
        write();
        long last = write();
        archiveNextDay();

        assertWindow(first, last);
        assertThat(host.runShell("cat archive/directories"))
                .isEqualTo(host.disk + "/new disk/member/snap/db\n" + host.disk + "/log");
    }

    @Test
    void promisesNoDamagedFileAndReplacesCopiedLink() throws Exception {
        write();
        archiveNextDay();
        long second = write();
        archiveNextDay();
        host.runShell("cp -a archive copy; rm -r archive; mv copy archive");
        long third = write();
        host.archive(now, "--now");
        var snapshot = host.runShell("ls \"$PWD\"/archive/log-*/snapshot-* | head -n 1");
        damage(snapshot);

        assertWindow(second, third);
        assertThat(readStatus().losses()).containsExactly(new ArchiveLoss.Damage(snapshot));
        host.archive(now, "--now");
        assertThat(host.runShell("ls archive/log-*")).contains("damaged-snapshot-");
        assertThat(readStatus().losses()).containsExactly(new ArchiveLoss.Damage(snapshot));

        // An open segment has no checksum of its own.
        host.runShell("cd archive/log-*; for link in *.wal; do rm $link; : >$link; done");
        assertThat(findWindows()).isEmpty();
    }

    @Test
    void reportsGapIfEtcdPurgesSegmentDuringPause() throws Exception {
        // A hard link would keep receiving the writes of the first segment.
        host.replaceCommand("ln", "exit 1");
        long beforePause = write();
        archiveNextDay();
        host.restoreCommand("ln");
        write();
        fillSegment();
        leaveFree(2 * ETCD_MIN_KIB);
        assertPauses(2000, FailureKind.BELOW_FLOOR);
        // etcd itself would purge the segment only after 320 MB.
        host.runShell("rm data/member/wal/0000000000000000-*");
        leaveFree(1_000_000);
        long afterPause = write();

        archiveNextDay();

        assertThat(describeWindows()).containsExactly(beforePause + "-" + beforePause, afterPause + "-" + afterPause);
        assertThat(readStatus().keptDirectories()).isEmpty();
    }

    @Test
    @Tag("thorough")
    void takesNewSnapshotAfterDamagedSegment() throws Exception {
        write();
        archiveNextDay();
        fillSegment();
        long last = write();
        host.archive(now, "--now");

        damage(host.runShell("ls archive/log-*/0000000000000000-*"));
        assertThat(findWindows()).isEmpty();

        host.archive(now, "--now");
        assertWindow(last, last);
    }

    private long write() throws IOException {
        return put("key", new byte[1]);
    }

    private long writeMegabytes(int count) throws IOException {
        var noise = new byte[1_000_000];
        var random = new Random(write());
        for (int written = 0; written < count; written++) {
            random.nextBytes(noise);
            put("noise", noise);
        }
        return write();
    }

    private long put(String key, byte[] value) throws IOException {
        var response = call(host.member(), "kv/put", Map.of("key", key.getBytes(UTF_8), "value", value));
        assertThat(getRevision(response)).as("the write succeeds: %s", response).isPositive();
        return getRevision(response);
    }

    private void fillSegment() throws Exception {
        for (int batch = 0; batch < 10; batch++) {
            host.member().fillLog(Collections.nCopies(5, new byte[1_300_000]));
        }
    }

    /** Changes neither the size nor the time of modification. */
    private void damage(String path) throws Exception {
        host.runShell("touch -r %1$s time; echo damage | dd of=%1$s bs=1 seek=100 conv=notrunc; touch -r time %1$s"
                .formatted(path));
    }

    private void leaveFree(int kibibytes) throws Exception {
        host.runShell("mount -o remount,size=$(($(df -k --output=used . | tail -n 1) + " + kibibytes + "))k \"$PWD\"");
    }

    private void archiveNextDay() throws Exception {
        now = now.plus(Duration.ofDays(1));
        host.archive(now, "--now");
    }

    private void assertPauses(int maxMegabytes, FailureKind kind) throws Exception {
        assertThat(host.runArchiver(now, maxMegabytes, "--now")).isNotZero();
        assertThat(readStatus().failure().orElseThrow().kind())
                .as("%s", host.readOutput())
                .isEqualTo(kind);
    }

    private void assertWindow(long first, long last) throws Exception {
        var reader = new ArchiveReader(list());
        assertThat(describe(reader.findWindows())).containsExactly(first + "-" + last);
        for (long revision : List.of(first, last)) {
            assertThat(reader.findPoint(
                            new RecoveryTarget.Revision(revision),
                            new CachingSnapshotReader(),
                            () -> Files.createTempFile(directory, "archived", ".db")))
                    .isNotNull();
        }
    }

    private List<RecoverableWindow> findWindows() {
        return new ArchiveReader(list()).findWindows();
    }

    private List<String> describeWindows() {
        return describe(findWindows());
    }

    private static List<String> describe(List<RecoverableWindow> windows) {
        return windows.stream()
                .map(window -> window.firstRevision() + "-" + window.lastRevision())
                .toList();
    }

    private ArchiverStatus readStatus() {
        return list().archivers().getFirst();
    }

    private ClusterArchive list() {
        return new ClusterArchive(
                nodes,
                Map.of("a", host.archive.toString()),
                CurrentCluster.decide(List.of(), List.of(), Optional.empty()));
    }
}
