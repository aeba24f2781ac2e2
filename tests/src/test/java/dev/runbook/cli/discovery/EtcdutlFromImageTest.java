package dev.runbook.cli.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.etcd.cluster.client.JetcdMemberDialer;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.model.RestoredMemberSpec;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.etcd.operations.restore.RestoreSnapshot;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.TestClusterImages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that etcdutl runs from the member's own Docker image, without network access. */
@Tag("fleet")
class EtcdutlFromImageTest {
    /** The etcd image that the stacked test hosts are built with. */
    private static final String IMAGE = "registry.k8s.io/etcd:3.5.16-0";

    @TempDir
    private Path directory;

    @Test
    void restoresSnapshotWithDocker() throws Exception {
        TestClusterImages.ensureEtcdImage(DebianSuite.TRIXIE, _ -> {});
        var snapshot = directory.resolve("snapshot.db");
        try (var compressed = Objects.requireNonNull(getClass().getResourceAsStream("/snapshot/namespace.db.gz"));
                var decompressed = new GZIPInputStream(compressed)) {
            Files.write(snapshot, decompressed.readAllBytes());
        }
        var settings = ShellSettings.forDirectory(directory + "/state");
        try (var node = new RemoteShellNode(
                "cp1",
                "root",
                new PrivilegeEscalation.NoPrivilegeEscalation(),
                LocalTransport::new,
                settings,
                new JetcdMemberDialer())) {
            node.acquireLock(new NodeLockRequest("r1", 1, "me@here", Instant.EPOCH));
            var url = "https://10.0.0.1:2380";
            var member = new RestoredMemberSpec(
                    "cp1",
                    List.of(url),
                    "cp1=" + url,
                    "t",
                    OptionalLong.empty(),
                    "1",
                    "1",
                    1,
                    OptionalLong.empty(),
                    Optional.empty());
            var restore = new RestoreSnapshot(
                    new EtcdTool.DockerImageBinary("etcdutl", IMAGE, "docker"),
                    snapshot.toString(),
                    directory + "/data",
                    Optional.empty(),
                    member,
                    PathAttributes.PRIVATE_DIRECTORY,
                    false,
                    Duration.ofMinutes(1),
                    Optional.empty(),
                    Optional.empty(),
                    OptionalLong.empty());

            var result = node.execute(new ActionBatch("r1", 1, 1, List.of(restore)), (_, _) -> {});

            assertThat(result.results()).singleElement().isInstanceOf(ActionResult.SuccessResult.class);
        }
        try (var restored = SnapshotFile.open(directory.resolve("data/member/snap/db"))) {
            assertThat(restored.summarize().members())
                    .singleElement()
                    .satisfies(member -> assertThat(member.name()).isEqualTo("cp1"));
        }
    }
}
