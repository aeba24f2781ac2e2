package dev.runbook.etcd.cluster.wal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.etcd.cluster.client.JetcdMemberDialer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemoteWalTest {
    /** Only an unreadable log may have more writes, and so keeps a replay from choosing the latest point. */
    @Test
    void tellsUnreadableLogFromMissingLog(@TempDir Path directory) throws Exception {
        // Not even root can read a directory as a file.
        Files.createDirectories(directory.resolve("bad/0000000000000000-0000000000000000.wal"));
        try (var node = connect(directory)) {
            var missing = new RemoteWal(node, directory + "/missing");
            var unreadable = new RemoteWal(node, directory + "/bad");

            assertThat(missing.readReach()).isEmpty();
            assertThat(unreadable.readReach()).isEmpty();

            assertThat(missing.hasFailedRead()).isFalse();
            assertThat(unreadable.hasFailedRead()).isTrue();
        }
    }

    @Test
    void downloadsSegmentThatGrowsMeanwhile(@TempDir Path directory) throws Exception {
        var segment = Files.writeString(directory.resolve("segment"), "first");
        var appender = new ProcessBuilder("sh", "-c", "while printf x; do sleep 0.001; done")
                .redirectOutput(ProcessBuilder.Redirect.appendTo(segment.toFile()))
                .start();
        try (var node = connect(directory)) {
            for (int download = 0; download < 20; download++) {
                long size = Files.size(segment);

                assertThat(new SegmentDownload(node, segment.toString()).read().byteSize())
                        .isGreaterThanOrEqualTo(size);
            }
            assertThat(Files.size(segment)).isGreaterThan("first".length());
        } finally {
            appender.destroy();
        }
    }

    private static RemoteShellNode connect(Path directory) {
        return new RemoteShellNode(
                "a",
                "root",
                new PrivilegeEscalation.NoPrivilegeEscalation(),
                LocalTransport::new,
                ShellSettings.forDirectory(directory + "/state"),
                new JetcdMemberDialer());
    }
}
