package dev.runbook.cli.backups;

import static org.assertj.core.api.Assertions.assertThat;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.ObjectStorage;
import dev.runbook.cli.testing.SecretScan;
import dev.runbook.cli.testing.SigningKey;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestClusterNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Tests full disaster recovery: the cluster is backed up to S3 with encryption, hosts lose all their data, and the
 * cluster is restored.
 */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
@Tag("thorough")
class OffsiteStackedTest {
    @TempDir
    private Path directory;

    private final List<String> outputs = new ArrayList<>();
    private Map<String, String> environment = Map.of();

    @Test
    void recoversAfterTwoOfThreeHostsLoseAllData() throws Exception {
        var controlPlane = ControlPlanes.stacked();
        controlPlane.awaitSettled();
        var keys = new X25519KeyPairGenerator().generateKeyPair();
        var identity = Files.writeString(directory.resolve("key.txt"), keys.getPrivate() + "\n");
        var lost = controlPlane.fleet().nodes().subList(1, 3);
        try (var storage = ObjectStorage.start(directory.resolve("s3"));
                var scan = new SecretScan(
                        List.of(ObjectStorage.SECRET, keys.getPrivate().toString(), readCaKeyLine(lost.getFirst())))) {
            environment = new HashMap<>(storage.environment());
            environment.put("RUNBOOK_AGE_IDENTITY", identity.toString());
            var store = storage.url("prod");
            var signer = SigningKey.create(directory);
            var before = controlPlane.writeUniqueObject("before");
            apply(
                    controlPlane,
                    "backup-offsite.yml",
                    "to=" + store,
                    "-e",
                    "encrypt_to=" + keys.getPublic(),
                    "-e",
                    "sign_with=" + signer.privateKey());
            var after = controlPlane.writeUniqueObject("after");

            lost.forEach(OffsiteStackedTest::wipeHost);
            var files = directory.resolve("files");
            run(List.of("backups", "fetch", store, "--files", files.toString()));
            assertThat(run(List.of("backups", "verify", "--host-files", store)).stdout())
                    .contains("are sufficient to rebuild the host")
                    .doesNotContain("missing");
            var names = lost.stream().map(TestClusterNode::name).collect(Collectors.joining(","));
            apply(
                    controlPlane,
                    "restore-pki.yml",
                    "from=" + files,
                    "--limit",
                    names,
                    "--allowed-signers",
                    signer.publicKey().toString());
            // The remaining member has no quorum, so no safety snapshot can be taken.
            apply(controlPlane, "restore.yml", "snapshot=" + store, "-e", "allow=no-safety-snapshot");

            controlPlane.awaitHealthy();
            assertThat(controlPlane.objectPresence(before)).isEqualTo(controlPlane.sameForAllNodes(true));
            assertThat(controlPlane.objectPresence(after)).isEqualTo(controlPlane.sameForAllNodes(false));
            assertThat(controlPlane.readiness()).isEqualTo(controlPlane.sameForAllNodes("ok"));
            outputs.forEach(text -> scan.scan("output", text));
            scan.scanState(directory.resolve("state"));
            scan.scan(directory.resolve("s3/data"));
            assertThat(scan.leakLocations()).isEmpty();
        }
    }

    private void apply(ControlPlane controlPlane, String runbook, String value, String... extraArguments) {
        run(controlPlane.applyArguments(CliRunner.shippedRunbook(runbook), LoginAccount.ROOT, value, extraArguments));
    }

    private CliResult run(List<String> arguments) {
        var result = new CliRunner(directory.resolve("state")).runProcess(directory, environment, arguments);
        outputs.add(result.toString());
        return result.expect(ExitCode.DONE);
    }

    private static void wipeHost(TestClusterNode node) {
        node.exec("systemctl stop kubelet && pkill -KILL '^(etcd|kube-)'; rm -rf /etc/kubernetes /var/lib/etcd/* "
                        + "/var/lib/kubelet/pki /var/lib/kubelet/config.yaml && systemctl start kubelet || true")
                .requireSuccess("delete the files of " + node.name());
    }

    private static String readCaKeyLine(TestClusterNode node) {
        return node.exec("sed -n 2p /etc/kubernetes/pki/ca.key")
                .requireSuccess("read a key")
                .strip();
    }
}
