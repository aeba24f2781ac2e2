package dev.runbook.cli.versions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.ExpectedRestoreState;
import dev.runbook.cli.FaultTestHarness;
import dev.runbook.cli.InjectedFault;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.WatchedNamespace;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.KubernetesVersion;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests backup, rollback and restore on each supported Kubernetes version. {@code -Dkubernetes=1.31.4,1.33.4} selects
 * the versions.
 */
@Tag("thorough")
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class KubernetesVersionsTest {
    static Stream<KubernetesVersion> versions() {
        return Stream.of(System.getProperty("kubernetes", "1.29.4,1.31.4,1.33.4,1.34.3")
                        .split(",", -1))
                .map(KubernetesVersion::parse);
    }

    @ParameterizedTest
    @MethodSource("versions")
    void supportsBackupRestoreAndRollbackOnEveryKubernetesVersion(KubernetesVersion version, @TempDir Path directory)
            throws IOException, GeneralSecurityException {
        try (var fleet = TestCluster.startWithStackedEtcd(version, DebianSuite.TRIXIE, 3, _ -> {});
                var namespace = WatchedNamespace.create(fleet)) {
            var cluster = ControlPlane.stacked(fleet);
            assertThat(fleet.sendApiRequest(fleet.nodes().getFirst(), "GET", "/version", "")
                            .stdout())
                    .contains("\"v" + version + "\"");
            var harness = FaultTestHarness.create(cluster, directory);
            namespace.change();

            harness.assertFailsAndRollsBack(
                    InjectedFault.inStep(
                            "a command fails", "cp3", "Commit", "exit 3", InjectedFault.INJECTION, "status:  3"),
                    directory);
            namespace.watcher().awaitContent(WatchedNamespace.AFTER_BACKUP, WatchedNamespace.WATCH_LIMIT);

            var restored = new CliRunner(directory.resolve("state"))
                    .run(cluster.applyArguments(
                            CliRunner.shippedRunbook("restore.yml"),
                            LoginAccount.OPS,
                            "snapshot=" + harness.snapshot(),
                            "-v"))
                    .expect(ExitCode.DONE);
            ExpectedRestoreState.parse(restored.stdout()).assertMatches(cluster);
            harness.assertRestored();
            namespace.watcher().awaitContent(WatchedNamespace.AT_BACKUP, WatchedNamespace.WATCH_LIMIT);
        }
    }
}
