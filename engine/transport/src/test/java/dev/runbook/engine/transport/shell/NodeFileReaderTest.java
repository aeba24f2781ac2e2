package dev.runbook.engine.transport.shell;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import dev.runbook.engine.transport.shell.wire.PortForwardTunnel;
import dev.runbook.engine.transport.shell.wire.ProcessTermination;
import dev.runbook.engine.transport.shell.wire.RemoteProcessChannel;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reads a file from a local host that has gzip but not zstd, over a link with a limited rate. */
@Timeout(60)
@Tag("slow")
class NodeFileReaderTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final long LINK_BYTES_PER_SECOND = 2_000_000;

    @TempDir
    private Path directory;

    private final AtomicLong transferred = new AtomicLong();

    @Test
    void sendsFileUncompressedIfTransferEndsQuickly() throws Exception {
        long size = transferLines(5_000);

        assertThat(transferred.get()).isGreaterThan(size);
    }

    @Test
    void continuesWithGzipOnceLinkTurnsOutToBeSlow() throws Exception {
        long size = transferLines(400_000);

        assertThat(transferred.get()).isLessThan(size / 2);
    }

    /** Transfers a compressible file, checks its content, and returns its size. */
    private long transferLines(int count) throws Exception {
        var text = IntStream.range(0, count)
                .mapToObj(line -> line + "-".repeat(50))
                .collect(Collectors.joining("\n"));
        var file = Files.writeString(directory.resolve("file"), text);
        try (var node = new RemoteShellNode(
                        "here",
                        "root",
                        new PrivilegeEscalation.NoPrivilegeEscalation(),
                        () -> new SlowTransport(new LocalTransport(), transferred),
                        new ShellSettings(directory + "/state", List.of(), TIMEOUT, TIMEOUT),
                        new SharedFileRegistry());
                var in = NodeFileReader.open(node, file.toString())) {
            Files.copy(in, directory.resolve("copy"));
        }
        assertThat(Files.mismatch(file, directory.resolve("copy"))).isEqualTo(-1);
        return text.length();
    }

    private record SlowTransport(LocalTransport local, AtomicLong transferred) implements HostTransport {
        @Override
        public RemoteProcessChannel start(String command, boolean bulk) throws NodeUnreachableException {
            return new SlowChannel(local.start(command, bulk), transferred);
        }

        @Override
        public PortForwardTunnel openTunnel(String host, int port) {
            return local.openTunnel(host, port);
        }

        @Override
        public void close() {
            local.close();
        }
    }

    private record SlowChannel(RemoteProcessChannel channel, AtomicLong transferred) implements RemoteProcessChannel {
        /** Makes zstd unavailable. Changing PATH is not enough, because the host scripts also search /usr/bin. */
        @Override
        public OutputStream input() {
            return new FilterOutputStream(channel.input()) {
                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    var script = new String(bytes, offset, length, StandardCharsets.ISO_8859_1);
                    out.write(script.replace("rb_has_command zstd", "rb_has_command nope")
                            .getBytes(StandardCharsets.ISO_8859_1));
                }
            };
        }

        @Override
        public InputStream output() {
            return new FilterInputStream(channel.output()) {
                @Override
                public int read(byte[] bytes, int offset, int length) throws IOException {
                    int count = in.read(bytes, offset, length);
                    transferred.addAndGet(count);
                    LockSupport.parkNanos(Duration.ofSeconds(count)
                            .dividedBy(LINK_BYTES_PER_SECOND)
                            .toNanos());
                    return count;
                }
            };
        }

        @Override
        public InputStream errors() {
            return channel.errors();
        }

        @Override
        public ProcessTermination awaitTermination(Duration timeout) {
            return channel.awaitTermination(timeout);
        }

        @Override
        public void close() {
            channel.close();
        }
    }
}
