package dev.runbook.engine.transport.shell;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.engine.crypto.DecodingStreams;
import dev.runbook.engine.formats.io.BulkInputStream;
import dev.runbook.engine.transport.shell.script.BatchScriptRenderer;
import dev.runbook.engine.transport.shell.script.ScriptArguments;
import dev.runbook.engine.transport.shell.wire.BytePipe;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.RemoteShellSession;
import dev.runbook.engine.transport.shell.wire.ShellDisconnectedException;
import dev.runbook.engine.transport.shell.wire.Stopwatch;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.util.List;

/**
 * Streams a file from a host. The transfer has no overall timeout as long as data keeps arriving.
 *
 * <p>zstd is faster than any link, even for data that does not compress, so it is always used if the host has it. gzip
 * is slower than a local network. On a host that has only gzip, the transfer therefore starts uncompressed, and
 * continues with gzip once the link has turned out to be slow.
 */
public final class NodeFileReader extends BulkInputStream {
    /** The time in which the host must start to send, which allows for a slow or busy disk. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

    /** The speed of {@code gzip -1} on encrypted data. Over a slower link, gzip cannot make a transfer slower. */
    private static final long GZIP_BYTES_PER_SECOND = 30_000_000;

    /** How long the reader must have waited for data in total before it judges the speed of the link. */
    private static final Duration MEASUREMENT_TIME = Duration.ofSeconds(2);

    private final RemoteShellNode node;
    private final String path;
    private final long start;
    private RemoteStream stream;
    private long position;
    private Duration waited = Duration.ZERO;

    private record RemoteStream(RemoteShellSession shell, InputStream content, boolean canSwitchToGzip) {
        void close() throws IOException {
            // Close the remote shell first, because the host keeps sending the file until the shell is closed.
            shell.close();
            content.close();
        }
    }

    private NodeFileReader(RemoteShellNode node, String path, long start)
            throws IOException, NodeUnreachableException, ShellDisconnectedException {
        this.node = node;
        this.path = path;
        this.start = start;
        this.stream = startStream(
                node.openShellToRead(path),
                node.stallLimit(),
                path,
                List.of("rb_stream_file", path, Long.toString(start)));
    }

    /** Opens a file on the host. Throws {@link AccessDeniedException} if the file is not readable. */
    public static InputStream open(RemoteShellNode node, String path)
            throws IOException, NodeUnreachableException, ShellDisconnectedException {
        return openAt(node, path, 0);
    }

    /** Like {@link #open}, but starts at an offset in bytes, which must be within the file. */
    public static InputStream openAt(RemoteShellNode node, String path, long offset)
            throws IOException, NodeUnreachableException, ShellDisconnectedException {
        return new NodeFileReader(node, ScriptArguments.normalizePath(path), offset);
    }

    /** Streams a file through a shell that has no other use afterwards. The caller closes the shell. */
    static InputStream openInShell(RemoteShellSession shell, String path, Duration stallLimit)
            throws IOException, ShellDisconnectedException {
        return startStream(shell, stallLimit, path, List.of("rb_stream_file", path))
                .content();
    }

    private static RemoteStream startStream(
            RemoteShellSession shell, Duration stallLimit, String path, List<String> call)
            throws IOException, ShellDisconnectedException {
        var bytes = new BytePipe(stallLimit);
        shell.sendDataTo(bytes);
        shell.sendScript(BatchScriptRenderer.renderQuery(0, call));
        var begin = shell.readNextMarker(Deadline.after(START_TIMEOUT));
        if (!begin.hasType("stream")) {
            shell.close();
            throw new AccessDeniedException(path);
        }
        var content = begin.arguments().contains("plain")
                ? bytes
                : DecodingStreams.openEncodedOrPlain(path, bytes, AgeDecryptionKeys.NONE);
        return new RemoteStream(shell, content, begin.arguments().contains("has-gzip"));
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (stream.canSwitchToGzip() && isLinkSlowerThanGzip()) {
            switchToGzip();
        }
        var watch = Stopwatch.createStarted();
        int count = stream.content().read(target, offset, length);
        waited = waited.plus(watch.elapsed());
        position += Math.max(0, count);
        return count;
    }

    private boolean isLinkSlowerThanGzip() {
        return waited.compareTo(MEASUREMENT_TIME) > 0 && position < GZIP_BYTES_PER_SECOND / 1000 * waited.toMillis();
    }

    private void switchToGzip() throws IOException {
        stream.close();
        try {
            stream = startStream(
                    node.openShellToRead(path),
                    node.stallLimit(),
                    path,
                    List.of("rb_stream_with_gzip", path, Long.toString(start + position)));
        } catch (NodeUnreachableException | ShellDisconnectedException e) {
            throw new IOException("failed to read " + path + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() throws IOException {
        stream.close();
    }
}
