package dev.runbook.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import dev.runbook.Sweep;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.fleet.DebianSuite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Follows the advice of {@code runbook doctor} after members were stopped, left behind or erased, and checks that no
 * acknowledged write is lost silently. {@code -Dseed} and {@code -Dhistories} select the generated histories.
 */
@Tag("fleet")
@Tag("sweep")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class DataHistoryTest {
    private static final int EVENTS = 9;

    private ControlPlane cluster;
    private CliRunner cli;

    @BeforeAll
    void startHosts(@TempDir Path directory) throws IOException {
        cli = new CliRunner(directory.resolve("state"));
        cluster = ControlPlane.external(ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 3));
        cluster.installZstd();
    }

    @AfterAll
    void removeHosts() {
        cluster.fleet().close();
    }

    static LongStream listSeeds() {
        long first = Long.getLong("seed", 1);
        return LongStream.range(first, first + Long.getLong("histories", Sweep.count(2)));
    }

    /** The full suite applies the same checks to the fixed histories below. */
    @Tag("thorough")
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("listSeeds")
    void losesNoWriteSilently(long seed, @TempDir Path directory) throws IOException {
        System.out.println("history with -Dseed=" + seed);
        // Consecutive seeds would start with almost the same number.
        var random = new Random(new SplittableRandom(seed).nextLong());
        var history = new DataHistory(cluster, cli, directory);
        history.write(1 + random.nextInt(4));
        for (int event = 0; event < EVENTS; event++) {
            history.applyEvent(random);
        }
        history.followAdviceAndCheckWrites();
    }

    /** The state of etcd-io/etcd#12227. */
    @Test
    void recoversStoppedMemberNextToEmptyCluster(@TempDir Path directory) throws IOException {
        var history = new DataHistory(cluster, cli, directory);
        history.write(3);
        history.stop(2, false);
        history.erase(0);
        history.erase(1);
        history.startErasedMembers();

        assertThat(history.runOnCluster("plan", "rejoin", "-e", "member=etcd3")
                        .expect(ExitCode.PREFLIGHT)
                        .stderr())
                .contains("[cluster-lacks-writes]")
                .doesNotContain("systemctl start");
        history.followAdviceAndCheckWrites();
    }

    /** The state of kubernetes/kops#6764. */
    @Test
    void recoversDataNextToClusterThatHasStartedAnew(@TempDir Path directory) throws IOException {
        var history = new DataHistory(cluster, cli, directory);
        history.write(3);
        history.moveDataAside();
        history.startErasedMembers();
        history.compact();
        history.followAdviceAndCheckWrites();
    }

    @Test
    void savesBackupOfEmptiedClusterAndExitsWithStatus3(@TempDir Path directory) throws Exception {
        var history = new DataHistory(cluster, cli, directory);
        history.write(3);
        history.backUp();
        for (int index = 0; index < 3; index++) {
            history.erase(index);
        }
        history.startErasedMembers();
        history.write(1);

        var recipient = new X25519KeyPairGenerator().generateKeyPair().getPublic();
        var backup = history.runOnCluster(
                "apply", "backup-offsite", "--yes", "-e", "to=" + history.store(), "-e", "encrypt_to=" + recipient);

        assertThat(backup.expect(ExitCode.STUCK).toString())
                .contains("the cluster has lost data", "runbook backups accept " + history.store());
        assertThat(history.store()).isDirectoryContaining("glob:**.etcd1.json");
    }

    /** The state of etcd-io/etcd#13766. */
    @Test
    void namesMemberWithOtherValuesAndTakesNoBackup(@TempDir Path directory) throws IOException {
        var history = new DataHistory(cluster, cli, directory);
        history.diverge(1);

        var backup = history.runOnCluster(
                "apply", "backup", "--yes", "-e", "to=file://" + history.store(), "-e", "allow=backup-not-encrypted");

        assertThat(backup.expect(ExitCode.ROLLED_BACK).toString()).contains("the members' KV hashes differ");
        assertThat(directory.resolve("prod"))
                .satisfiesAnyOf(
                        store -> assertThat(store).doesNotExist(),
                        store -> assertThat(store).isEmptyDirectory());
        history.backUp();
        assertThat(history.diagnose().causes())
                .singleElement()
                .satisfies(cause -> assertThat(cause.hosts()).containsExactly("etcd2"));
    }
}
