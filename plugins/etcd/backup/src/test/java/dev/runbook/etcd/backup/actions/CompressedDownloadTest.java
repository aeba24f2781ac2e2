package dev.runbook.etcd.backup.actions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.transport.local.HiddenCommandsTestBase;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberDialer;
import dev.runbook.etcd.cluster.client.MemberTunnel;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.core.client.DatabaseFile;
import dev.runbook.etcd.core.client.SnapshotProgressListener;
import dev.runbook.etcd.core.client.SnapshotTransferResult;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests database downloads from hosts that have zstd, only gzip, or neither. */
@Tag("root")
@Timeout(300)
class CompressedDownloadTest extends HiddenCommandsTestBase {

    @ParameterizedTest
    @ValueSource(strings = {"", "zstd", "zstd gzip"})
    void downloadsDatabaseWhenCompressionToolsAreMissing(String hiddenCommands) throws Exception {
        var bytes = new byte[3_000_000];
        new Random(1).nextBytes(bytes);
        Arrays.fill(bytes, 1_000_000, 2_000_000, (byte) '\n');
        var database = Files.write(directory.resolve("db"), bytes).toString();
        var access = new EtcdConnectionConfig("127.0.0.1", 1, Optional.empty());
        var target = directory.resolve("come");
        try (var node = openNode(hiddenCommands, "/dev/null", new DatabaseFileDialer())) {
            // The host compresses at the lowest priority, which gets less than 1% of a busy CPU.
            var stream =
                    new StreamSnapshot(access, Optional.of(database), target, Duration.ofMinutes(4), Optional.empty());
            assertThat(execute(node, stream)).isInstanceOf(ActionResult.SuccessResult.class);
        }
        assertThat(Files.readAllBytes(target)).isEqualTo(bytes);
    }

    /** A fake etcd connection factory that streams the host's database file as if it were a complete snapshot. */
    private static final class DatabaseFileDialer implements MemberDialer {
        @Override
        public EtcdMemberClient dial(MemberEndpoint route, Optional<MemberTunnel> tunnel)
                throws MemberUnreachableException {
            throw new MemberUnreachableException("there is no etcd in this test");
        }

        @Override
        public SnapshotTransferResult streamSnapshot(
                MemberEndpoint route,
                DatabaseFile file,
                OutputStream target,
                Duration deadline,
                SnapshotProgressListener progress)
                throws IOException {
            var opened = file.open();
            if (opened.isPresent()) {
                try (var bytes = opened.get()) {
                    bytes.transferTo(target);
                }
            }
            return new SnapshotTransferResult(0, "");
        }
    }
}
