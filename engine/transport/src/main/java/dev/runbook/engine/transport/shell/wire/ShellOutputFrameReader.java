package dev.runbook.engine.transport.shell.wire;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Splits the output of a remote shell into frames at marker lines. A marker consists of a line feed, a nonce and a line
 * of words. The data between two markers may contain any bytes.
 */
public final class ShellOutputFrameReader implements RemoteProcessChannel.OutputListener {
    /** The type of the synthetic marker that is queued when the remote shell's output ends for any reason. */
    public static final String CLOSED = "closed-stream";

    /** The type of the marker line that the remote shell prints once it has started. */
    static final String READY = "ready";

    private final int limit;
    private final boolean keepsLast;
    private final String nonce;
    private volatile byte[] token;
    private volatile BlockingQueue<ShellOutputDelimiter> queue;
    private volatile String trailingText = "";
    private volatile OutputStream sink = OutputStream.nullOutputStream();
    private final CountDownLatch end = new CountDownLatch(1);

    private ByteArrayOutputStream buffer = new ByteArrayOutputStream();

    /** The number of bytes of the marker line's prefix (a line feed and the nonce) that have been matched so far. */
    private int matched;

    /** Buffers an incomplete marker line until its line feed arrives. */
    private Optional<ByteArrayOutputStream> line = Optional.empty();

    /** The marker line of a data transfer from the remote shell that has not been fully received yet. */
    private Optional<ShellOutputDelimiter> pendingMark = Optional.empty();

    private long remainingPayloadBytes;

    /** Whether shell output of unknown length is being forwarded to the destination until the next marker line. */
    private boolean streaming;

    /**
     * Creates a reader that retains the first or the last {@code limit} bytes of shell output between two marker lines.
     *
     * @param token identifies the marker lines up to and including {@link #READY}
     * @param nonce identifies all subsequent marker lines
     */
    public ShellOutputFrameReader(
            String token, String nonce, BlockingQueue<ShellOutputDelimiter> queue, int limit, boolean keepsLast) {
        this.token = buildMarkerPrefix(token);
        this.nonce = nonce;
        this.queue = queue;
        this.limit = limit;
        this.keepsLast = keepsLast;
    }

    /** Starts recognizing marker lines by the nonce. Needed for standard error, which has no {@link #READY} marker. */
    public void startMatchingMarkersByNonce(BlockingQueue<ShellOutputDelimiter> nextQueue) {
        token = buildMarkerPrefix(nonce);
        queue = nextQueue;
    }

    /**
     * Sets the stream that receives data transfers from the remote shell. The stream is closed at the end of a transfer
     * of unknown length.
     */
    public void sendDataTo(OutputStream target) {
        sink = target;
    }

    /** Returns the text that the remote shell printed between its last marker line and the end of its output. */
    public String trailingText() {
        return trailingText;
    }

    public boolean hasReachedEndOfStream() {
        return end.getCount() == 0;
    }

    public void awaitEndOfStream(Duration timeout) throws InterruptedException {
        var _ = end.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void onData(byte[] bytes, int length) throws IOException {
        for (var at = 0; at < length; ) {
            if (pendingMark.isPresent()) {
                at = copyPayload(pendingMark.get(), bytes, at, length);
            } else if (line.isPresent()) {
                at = readMarkerLine(line.get(), bytes, at, length);
            } else {
                at = scanForMarkerPrefix(bytes, at, length);
            }
        }
    }

    @Override
    public void onEnd(String error) {
        trailingText = finishStream(error);
        end.countDown();
        queue.add(new ShellOutputDelimiter(CLOSED, List.of(), ""));
    }

    private String finishStream(String error) {
        try {
            appendData(token, 0, matched);
            if (streaming) {
                sink.close();
            }
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
        return new String(drainBuffer(), StandardCharsets.UTF_8) + (error.isEmpty() ? "" : " " + error);
    }

    /** Returns the offset after the prefix of the next marker line, or the end of the byte range if there is none. */
    private int scanForMarkerPrefix(byte[] bytes, int from, int to) throws IOException {
        var expected = token;
        for (var at = from; at < to; at++) {
            if (matched == 0) {
                var next = at;
                // A database has millions of line feeds. Stopping at each would split it into as many writes.
                while (next < to && (bytes[next] != '\n' || (next + 1 < to && bytes[next + 1] != expected[1]))) {
                    next++;
                }
                appendData(bytes, at, next - at);
                matched = next < to ? 1 : 0;
                at = next;
            } else if (bytes[at] == expected[matched]) {
                matched++;
                if (matched == expected.length) {
                    matched = 0;
                    line = Optional.of(new ByteArrayOutputStream());
                    return at + 1;
                }
            } else {
                appendData(expected, 0, matched);
                matched = 0;
                // Examine this byte again, because it may be the line feed that starts the next marker.
                at--;
            }
        }
        return to;
    }

    private int readMarkerLine(ByteArrayOutputStream words, byte[] bytes, int from, int to) throws IOException {
        var at = from;
        while (at < to && bytes[at] != '\n') {
            at++;
        }
        words.write(bytes, from, at - from);
        if (at == to) {
            return to;
        }
        line = Optional.empty();
        var mark = ShellOutputDelimiter.parse(
                words.toString(StandardCharsets.UTF_8), new String(drainBuffer(), StandardCharsets.ISO_8859_1));
        if (streaming) {
            sink.close();
        }
        streaming = mark.hasType("stream");
        if (mark.hasType("reserve")) {
            // A buffer that grows by doubling needs up to three times the size of its content.
            buffer = new ByteArrayOutputStream(
                    Math.clamp(Long.parseLong(mark.arguments().getFirst()), 0, limit));
        }
        if (mark.hasType(READY)) {
            token = buildMarkerPrefix(nonce);
        }
        remainingPayloadBytes =
                mark.hasType("data") ? Long.parseLong(mark.arguments().getFirst()) : 0;
        if (remainingPayloadBytes > 0) {
            pendingMark = Optional.of(mark);
        } else {
            queue.add(mark);
        }
        return at + 1;
    }

    private int copyPayload(ShellOutputDelimiter mark, byte[] bytes, int from, int to) throws IOException {
        var count = (int) Math.min(remainingPayloadBytes, to - from);
        sink.write(bytes, from, count);
        remainingPayloadBytes -= count;
        if (remainingPayloadBytes == 0) {
            pendingMark = Optional.empty();
            queue.add(mark);
        }
        return from + count;
    }

    private void appendData(byte[] bytes, int from, int count) throws IOException {
        if (streaming) {
            sink.write(bytes, from, count);
            return;
        }
        buffer.write(bytes, from, keepsLast ? count : Math.min(count, limit - buffer.size()));
        if (keepsLast && buffer.size() > 2 * limit) {
            buffer.writeBytes(drainBuffer());
        }
    }

    private byte[] drainBuffer() {
        var bytes = buffer.toByteArray();
        buffer = new ByteArrayOutputStream();
        return bytes.length > limit ? Arrays.copyOfRange(bytes, bytes.length - limit, bytes.length) : bytes;
    }

    private static byte[] buildMarkerPrefix(String token) {
        return ("\n" + token).getBytes(StandardCharsets.US_ASCII);
    }
}
