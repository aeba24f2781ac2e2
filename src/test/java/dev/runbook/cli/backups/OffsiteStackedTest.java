package dev.runbook.cli.backups;

import static org.assertj.core.api.Assertions.assertThat;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.ObjectStorage;
import dev.runbook.cli.testing.Program;
import dev.runbook.cli.testing.ProgramResult;
import dev.runbook.cli.testing.SecretScan;
import dev.runbook.cli.testing.SigningKey;
import dev.runbook.fleet.FleetNode;
import dev.runbook.fleet.Login;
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

/** The whole circle: an encrypted backup in S3, hosts that lose everything, and the same cluster again. */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class OffsiteStackedTest {
    @TempDir
    private Path folder;

    private final List<String> outputs = new ArrayList<>();
    private Map<String, String> environment = Map.of();

    @Test
    void twoOfThreeHostsThatLostEverythingServeAgain() throws Exception {
        var controlPlane = ControlPlanes.stacked();
        controlPlane.awaitSettled();
        var keys = new X25519KeyPairGenerator().generateKeyPair();
        var identity = Files.writeString(folder.resolve("key.txt"), keys.getPrivate() + "\n");
        var lost = controlPlane.fleet().nodes().subList(1, 3);
        try (var storage = ObjectStorage.start(folder.resolve("s3"));
                var scan = new SecretScan(
                        List.of(ObjectStorage.SECRET, keys.getPrivate().toString(), keyLine(lost.getFirst())))) {
            environment = new HashMap<>(storage.environment());
            environment.put("RUNBOOK_AGE_IDENTITY", identity.toString());
            var store = storage.url("prod");
            var signer = SigningKey.create(folder);
            var before = controlPlane.writeNew("before");
            apply(
                    controlPlane,
                    "backup-offsite.yml",
                    "to=" + store,
                    "-e",
                    "encrypt_to=" + keys.getPublic(),
                    "-e",
                    "sign_with=" + signer.privateKey());
            var after = controlPlane.writeNew("after");

            lost.forEach(OffsiteStackedTest::loseEverything);
            var files = folder.resolve("files");
            run(List.of("backups", "fetch", store, "--files", files.toString()));
            assertThat(run(List.of("backups", "check", store)).stdout())
                    .contains("are enough for a new machine")
                    .doesNotContain("missing");
            var names = lost.stream().map(FleetNode::name).collect(Collectors.joining(","));
            apply(
                    controlPlane,
                    "restore-pki.yml",
                    "from=" + files,
                    "--limit",
                    names,
                    "--allowed-signers",
                    signer.publicKey().toString());
            // The member that is left has no quorum, so nothing of what it has can be read.
            apply(controlPlane, "restore.yml", "snapshot=" + store, "-e", "allow=no-safety-snapshot");

            controlPlane.awaitHealthy();
            assertThat(controlPlane.have(before)).isEqualTo(controlPlane.all(true));
            assertThat(controlPlane.have(after)).isEqualTo(controlPlane.all(false));
            assertThat(controlPlane.readiness()).isEqualTo(controlPlane.all("ok"));
            outputs.forEach(text -> scan.look("output", text));
            scan.look(folder.resolve("state"));
            scan.look(folder.resolve("s3/data"));
            assertThat(scan.found()).isEmpty();
        }
    }

    private void apply(ControlPlane controlPlane, String runbook, String value, String... more) {
        run(controlPlane.apply(Program.shipped(runbook), Login.ROOT, value, more));
    }

    private ProgramResult run(List<String> arguments) {
        var result = new Program(folder.resolve("state")).run(folder, environment, arguments);
        outputs.add(result.toString());
        return result.expect(ExitCode.DONE);
    }

    private static void loseEverything(FleetNode node) {
        node.exec("systemctl stop kubelet && pkill -KILL '^(etcd|kube-)'; rm -rf /etc/kubernetes /var/lib/etcd/* "
                        + "/var/lib/kubelet/pki /var/lib/kubelet/config.yaml && systemctl start kubelet || true")
                .require("lose the files of " + node.name());
    }

    private static String keyLine(FleetNode node) {
        return node.exec("sed -n 2p /etc/kubernetes/pki/ca.key")
                .require("read a key")
                .strip();
    }
}
