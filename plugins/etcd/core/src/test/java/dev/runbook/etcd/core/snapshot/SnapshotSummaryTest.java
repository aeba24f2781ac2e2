package dev.runbook.etcd.core.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.bbolt.SnapshotChecksumResult;
import dev.runbook.etcd.core.identity.Alarm;
import dev.runbook.etcd.core.identity.Member;
import dev.runbook.etcd.core.identity.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The expected values were printed for the same snapshots by etcdctl and etcdutl of the matching etcd version. */
class SnapshotSummaryTest {
    @TempDir
    private Path directory;

    @Test
    void summarizesSnapshotWithDeletesLeasesAndCompaction() throws Exception {
        SnapshotSummary summary = summarize("etcd-3.4.23-mixed");

        assertThat(summary.status()).isEqualTo(new SnapshotSummary.SnapshotStatus(1_154_993_430L, 128, 98, 106_496));
        assertThat(summary.revisions())
                .isEqualTo(new SnapshotSummary.RevisionInfo(
                        274, OptionalLong.of(270), OptionalLong.of(270), OptionalLong.empty()));
        assertThat(summary.members())
                .containsExactly(new Member(
                        new MemberId(Long.parseUnsignedLong("13738865138143586544")),
                        "m1",
                        List.of("http://127.0.0.1:33380"),
                        List.of("http://127.0.0.1:33379"),
                        false));
        assertThat(summary.alarms()).isEmpty();
        assertThat(summary.storage().pageSize()).isEqualTo(4096);
        assertThat(summary.storage().fileSize()).isEqualTo(106_528);
        assertThat(summary.storage().sha256().orElseThrow())
                .isEqualTo("fbc5dbd915cdfc6a5a8d7d3a39c8c58be789d19a2095a7d77b8aff12ca2fc4e0");
        assertThat(summary.storage().trailer()).isInstanceOf(SnapshotChecksumResult.TrailerVerified.class);
    }

    @Test
    void reportsActiveAlarm() throws Exception {
        SnapshotSummary summary = summarize("etcd-3.4.23-alarm");

        assertThat(summary.status()).isEqualTo(new SnapshotSummary.SnapshotStatus(1_232_369_120L, 12, 5, 143_360));
        assertThat(summary.alarms())
                .containsExactly(new Alarm(new MemberId(Long.parseUnsignedLong("17396971226600720962")), "NOSPACE"));
        assertThat(summary.revisions())
                .isEqualTo(new SnapshotSummary.RevisionInfo(
                        8, OptionalLong.empty(), OptionalLong.empty(), OptionalLong.empty()));
    }

    @Test
    void readsTermClusterVersionAndLearnerFromEtcd35() throws Exception {
        SnapshotSummary summary = summarize("etcd-3.5.16-mixed");

        assertThat(summary.status()).isEqualTo(new SnapshotSummary.SnapshotStatus(2_260_861_951L, 129, 97, 135_168));
        assertThat(summary.clusterVersion()).contains("3.5.0");
        assertThat(summary.storageVersion()).isEmpty();
        assertThat(summary.progress().term()).hasValue(2);
        assertThat(summary.progress().consistentIndex()).isPositive();
        assertThat(summary.members())
                .extracting(Member::name, Member::learner, Member::peerUrls)
                .containsExactly(
                        tuple("m1", false, List.of("http://127.0.0.1:33380")),
                        tuple("", true, List.of("http://127.0.0.9:33380")));
    }

    @Test
    void reportsRevisionBumpOfRestoredCluster() throws Exception {
        SnapshotSummary summary = summarize("etcd-3.5.16-bumped");

        assertThat(summary.status()).isEqualTo(new SnapshotSummary.SnapshotStatus(2_123_455_534L, 112, 97, 135_168));
        assertThat(summary.revisions())
                .isEqualTo(new SnapshotSummary.RevisionInfo(
                        1277, OptionalLong.of(1272), OptionalLong.of(1272), OptionalLong.of(1272)));
        assertThat(summarize("etcd-3.5.16-unfinished").revisions())
                .isEqualTo(new SnapshotSummary.RevisionInfo(
                        1272, OptionalLong.of(1272), OptionalLong.of(269), OptionalLong.of(1272)));
    }

    @Test
    void reportsNoChecksumTrailerForCopiedDatabaseFile() throws Exception {
        byte[] bytes = SampleSnapshots.bytes("etcd-3.4.23-mixed");
        Path copy = Files.write(directory.resolve("db"), Arrays.copyOf(bytes, bytes.length - 32));

        assertThat(summarize(copy).storage().trailer()).isEqualTo(new SnapshotChecksumResult.NoTrailer());
    }

    @Test
    void detectsChecksumMismatchAfterByteChange() throws Exception {
        byte[] bytes = SampleSnapshots.bytes("etcd-3.4.23-mixed");
        // The last byte of the snapshot's last page does not belong to any bbolt element.
        bytes[bytes.length - 33] ^= 1;
        Path changed = Files.write(directory.resolve("db"), bytes);

        assertThat(summarize(changed).storage().trailer()).isInstanceOf(SnapshotChecksumResult.Mismatch.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "etcd-3.4.23-mixed",
                "etcd-3.4.23-alarm",
                "etcd-3.5.16-mixed",
                "etcd-3.5.16-bumped",
                "etcd-3.5.16-bumped-compacted",
                "etcd-3.5.16-deleted",
                "etcd-3.5.16-fresh",
                "etcd-3.5.16-unfinished"
            })
    void reportsSameStatusWhenChecksumIsSkipped(String name) throws Exception {
        try (SnapshotFile file = SnapshotFile.open(SampleSnapshots.writeTo(name, directory))) {
            assertThat(file.summarizeWithoutChecksum().storage().trailer())
                    .isEqualTo(new SnapshotChecksumResult.NotChecked());
            assertThat(file.summarizeWithoutChecksum().status())
                    .isEqualTo(file.summarize().status());
            // etcdutl 3.6 also counts the record of a revision bump, which is invisible to clients.
            long bump = file.summarize().revisions().lastBump().isPresent() ? 1 : 0;
            assertThat(file.summarize().status().liveKeys())
                    .isEqualTo(RestoredKeyspaceSummary.computeFromSnapshot(file).liveKeys() + bump);
        }
    }

    private SnapshotSummary summarize(String name) throws IOException, InvalidSnapshotException {
        return summarize(SampleSnapshots.writeTo(name, directory));
    }

    private static SnapshotSummary summarize(Path path) throws InvalidSnapshotException {
        try (SnapshotFile file = SnapshotFile.open(path)) {
            return file.summarize();
        }
    }
}
