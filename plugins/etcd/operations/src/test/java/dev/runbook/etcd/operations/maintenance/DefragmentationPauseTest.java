package dev.runbook.etcd.operations.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.factory.NodeFactory;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.ssh.SshSettings;
import dev.runbook.etcd.cluster.client.JetcdMemberDialer;
import dev.runbook.etcd.cluster.etcdctl.EtcdctlConnection;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdTool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a host measures how long a defragmentation takes and enforces the pause limit. */
class DefragmentationPauseTest {
    @Test
    void failsWhenDefragmentationExceedsPauseLimit(@TempDir Path directory) throws Exception {
        var etcdctl = Files.writeString(
                directory.resolve("etcdctl"), "#!/bin/sh\n[ ! -e \"$0.used\" ] || sleep 2\n: >\"$0.used\"\n");
        Files.setPosixFilePermissions(etcdctl, PosixFilePermissions.fromString("rwx------"));
        var through = new EtcdctlConnection(
                new EtcdTool.HostBinary("etcdctl", etcdctl.toString()),
                List.of(new EtcdConnectionConfig("127.0.0.1", 2379, Optional.empty())));
        var deadline = Duration.ofMinutes(1);
        List<Action> actions = List.of(
                new DefragmentMember(through, deadline, Optional.of(deadline), Optional.of("/tmp")),
                new DefragmentMember(through, deadline, Optional.of(Duration.ofSeconds(1)), Optional.of("/var")));
        var bin = Files.createDirectory(directory.resolve("bin"));
        var sync = Files.writeString(bin.resolve("sync"), "#!/bin/sh\necho \"$*\" >>\"$0.calls\"\n");
        Files.setPosixFilePermissions(sync, PosixFilePermissions.fromString("rwx------"));
        var shell = ShellSettings.forDirectory(directory + "/state", bin.toString());
        try (var node = new NodeFactory(SshSettings.defaults(directory), shell, new JetcdMemberDialer())
                .createNode(
                        "here",
                        new HostConnectionConfig.LocalConnection(
                                new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation()))) {
            node.acquireLock(new NodeLockRequest("r1", 1, "me@here", Instant.EPOCH));

            var results = node.execute(new ActionBatch("r1", 1, 1, actions), (_, _) -> {})
                    .results();

            assertThat(results.getFirst()).isInstanceOf(ActionResult.SuccessResult.class);
            assertThat(results.getLast().findFailure().orElseThrow().summary())
                    .containsPattern("paused for \\d+ s")
                    .contains("-e slow_disk=true");
            // The directory is synced even if the pause was too long.
            assertThat(Files.readString(bin.resolve("sync.calls"))).contains("/tmp\n", "/var\n");
        }
    }
}
