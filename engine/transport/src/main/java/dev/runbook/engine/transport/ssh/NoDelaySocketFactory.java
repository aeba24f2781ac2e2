package dev.runbook.engine.transport.ssh;

import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import javax.net.SocketFactory;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/**
 * Creates sockets that send data and acknowledgements without delay. sshj leaves Nagle's algorithm enabled, which adds
 * 40 ms to each small script unless TCP_NODELAY is set. Servers also leave it enabled, which adds 40 ms to each login
 * unless TCP_QUICKACK is set.
 */
final class NoDelaySocketFactory extends SocketFactory {
    /** The messages with which sshd rejects a connection. OpenSSH 9.7 and earlier send "Exceeded MaxStartups". */
    private static final Set<String> REJECTION_MESSAGES = Set.of("Not allowed at this time", "Exceeded MaxStartups");

    @Override
    public Socket createSocket() throws IOException {
        return enableNoDelay(new BufferedSocket());
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return enableNoDelay(new Socket(host, port));
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort) throws IOException {
        return enableNoDelay(new Socket(host, port, localHost, localPort));
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return enableNoDelay(new Socket(host, port));
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) throws IOException {
        return enableNoDelay(new Socket(host, port, localHost, localPort));
    }

    /** Returns the message that sshd sent instead of its banner if it is temporarily rejecting this address. */
    static Optional<String> findRejectionMessage(@Nullable Socket socket) {
        return socket instanceof BufferedSocket buffered && buffered.batchingInput != null
                ? Optional.of(buffered.batchingInput.banner.strip()).filter(REJECTION_MESSAGES::contains)
                : Optional.empty();
    }

    private static Socket enableNoDelay(Socket socket) throws IOException {
        socket.setTcpNoDelay(true);
        return socket;
    }

    /** A socket with buffered input, because sshj reads the length of each packet separately. */
    private static final class BufferedSocket extends Socket {
        private static final int BUFFER_BYTES = 1 << 16;

        private volatile @Nullable BatchingInputStream batchingInput;

        @Override
        public InputStream getInputStream() throws IOException {
            var packets = new BatchingInputStream(this, super.getInputStream());
            batchingInput = packets;
            return new BufferedInputStream(packets, BUFFER_BYTES);
        }
    }

    /** Lets data accumulate for a millisecond during bulk transfers, instead of waking the thread for every packet. */
    private static final class BatchingInputStream extends FilterInputStream {
        private static final Duration PAUSE = Duration.ofMillis(1);

        /**
         * The number of consecutive socket reads after which the connection is assumed to carry a bulk transfer. The
         * output of a script needs fewer reads.
         */
        private static final int BULK_READ_THRESHOLD = 100;

        private final Socket socket;
        private final boolean supportsQuickAck;
        private int consecutiveReads;
        private boolean isDrained;
        private volatile String banner = "";

        BatchingInputStream(Socket socket, InputStream in) {
            super(in);
            this.socket = socket;
            this.supportsQuickAck = socket.supportedOptions().contains(ExtendedSocketOptions.TCP_QUICKACK);
        }

        @Override
        public int read(byte[] bytes, int from, int length) throws IOException {
            if (isDrained && consecutiveReads > BULK_READ_THRESHOLD) {
                LockSupport.parkNanos(PAUSE.toNanos());
            }
            var startNanos = System.nanoTime();
            var count = super.read(bytes, from, length);
            isDrained = count < length;
            if (banner.isEmpty() && count > 0) {
                banner = new String(bytes, from, Math.min(count, 255), StandardCharsets.ISO_8859_1);
            }
            consecutiveReads = System.nanoTime() - startNanos < PAUSE.toNanos() ? consecutiveReads + 1 : 0;
            // The kernel resets TCP_QUICKACK whenever data is sent.
            if (supportsQuickAck && count > 0 && consecutiveReads <= BULK_READ_THRESHOLD) {
                socket.setOption(ExtendedSocketOptions.TCP_QUICKACK, true);
            }
            return count;
        }
    }
}
