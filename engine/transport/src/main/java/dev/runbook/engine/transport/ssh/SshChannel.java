package dev.runbook.engine.transport.ssh;

import dev.runbook.engine.formats.io.BulkOutputStream;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.ProcessTermination;
import dev.runbook.engine.transport.shell.wire.RemoteProcessChannel;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import net.schmizz.sshj.common.IOUtils;
import net.schmizz.sshj.common.Message;
import net.schmizz.sshj.common.SSHException;
import net.schmizz.sshj.common.SSHPacket;
import net.schmizz.sshj.connection.Connection;
import net.schmizz.sshj.connection.ConnectionException;
import net.schmizz.sshj.connection.channel.direct.Session;
import net.schmizz.sshj.connection.channel.direct.SessionChannel;

/** A remote command that runs over an SSH connection. */
final class SshChannel implements RemoteProcessChannel {
    private final Session session;
    private final Session.Command command;
    private final OutputStream input;

    SshChannel(Session session, Session.Command command) {
        this.session = session;
        this.command = command;
        this.input = new FlowControlledOutputStream(command);
    }

    @Override
    public OutputStream input() {
        return input;
    }

    @Override
    public InputStream output() {
        return command.getInputStream();
    }

    @Override
    public InputStream errors() {
        return command.getErrorStream();
    }

    @Override
    public void forwardOutputTo(OutputListener outputListener, OutputListener errorListener) {
        if (session instanceof CallbackSessionChannel listening) {
            listening.listen(outputListener, errorListener);
        } else {
            RemoteProcessChannel.super.forwardOutputTo(outputListener, errorListener);
        }
    }

    @Override
    public ProcessTermination awaitTermination(Duration timeout) {
        try {
            command.join(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ConnectionException e) {
            return new ProcessTermination.UnknownExit();
        }
        // sshj returns null if the server never sent an exit status.
        var status = command.getExitStatus();
        if (status != null) {
            return new ProcessTermination.NormalExit(status);
        }
        var signal = command.getExitSignal();
        return signal != null
                ? new ProcessTermination.SignalExit(signal.toString())
                : new ProcessTermination.UnknownExit();
    }

    /** Closes the SSH channel on a separate thread, because sshj blocks until the server acknowledges the close. */
    @Override
    public void close() {
        Thread.ofPlatform().daemon().name("ssh-close").start(() -> IOUtils.closeQuietly(session));
    }

    /**
     * Writes to the remote command and polls the SSH channel window for space. The server enlarges the window by a few
     * packets at a time, so a thread that blocked on each adjustment would wake thousands of times per second. sshj
     * also limits such a wait to the connection timeout, which a slow disk can exceed.
     */
    private static final class FlowControlledOutputStream extends BulkOutputStream {
        private static final Duration PAUSE = Duration.ofMillis(1);

        /**
         * The number of polls after which data is sent without waiting for more window space, because a server may
         * enlarge the SSH window only when the window is full.
         */
        private static final int MAX_POLLS = 100;

        private final Session.Command command;
        private final OutputStream out;
        private final long minChunkSize;

        FlowControlledOutputStream(Session.Command command) {
            this.command = command;
            this.out = command.getOutputStream();
            this.minChunkSize = Math.clamp(command.getRemoteWinSize() / 4, 1, command.getRemoteMaxPacketSize());
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            for (var sent = 0; sent < length; ) {
                var count = (int) Math.min(length - sent, awaitWindowSpace());
                out.write(bytes, from + sent, count);
                // Flush, because the next check of the SSH channel window would not count data that sshj has buffered.
                out.flush();
                sent += count;
            }
        }

        /**
         * Waits for free space in the SSH channel window and returns its size in bytes. No timeout is needed, because
         * the caller closes the channel when its own timeout expires.
         */
        private long awaitWindowSpace() throws IOException {
            for (var pauses = 0; command.isOpen(); pauses++) {
                var windowSize = command.getRemoteWinSize();
                if (windowSize >= minChunkSize) {
                    return windowSize - windowSize % minChunkSize;
                }
                if (windowSize > 0 && pauses > MAX_POLLS) {
                    return windowSize;
                }
                if (!Deadline.trySleep(PAUSE)) {
                    throw new InterruptedIOException("interrupted");
                }
            }
            // The channel is closed. Writing one byte raises an exception that gives the reason.
            return 1;
        }

        @Override
        public void flush() throws IOException {
            out.flush();
        }

        @Override
        public void close() throws IOException {
            out.close();
        }
    }

    /**
     * An SSH session whose output is delivered to listeners directly by the connection's reader thread. Otherwise, each
     * response would wake two more threads, which would double the response time.
     */
    static final class CallbackSessionChannel extends SessionChannel {
        private final Object deliveryLock = new Object();
        private Optional<StreamSubscription> output = Optional.empty();
        private Optional<StreamSubscription> errors = Optional.empty();
        private boolean ended;
        private String closeReason = "";

        private record StreamSubscription(InputStream stream, OutputListener listener) {
            void deliverOutput() throws IOException {
                // Reading the data also frees space in the SSH channel window, which lets the server send more.
                for (var available = stream.available(); available > 0; available = stream.available()) {
                    var bytes = new byte[available];
                    listener.onData(bytes, stream.read(bytes));
                }
            }
        }

        private CallbackSessionChannel(Connection connection) {
            super(connection);
        }

        static CallbackSessionChannel open(Connection connection) throws IOException {
            var session = new CallbackSessionChannel(connection);
            session.open();
            return session;
        }

        void listen(OutputListener outputListener, OutputListener errorListener) {
            synchronized (deliveryLock) {
                output = Optional.of(new StreamSubscription(getInputStream(), outputListener));
                errors = Optional.of(new StreamSubscription(getErrorStream(), errorListener));
                deliverOutput();
            }
        }

        @Override
        public void handle(Message message, SSHPacket packet) throws SSHException {
            super.handle(message, packet);
            if (message == Message.CHANNEL_DATA || message == Message.CHANNEL_EXTENDED_DATA) {
                synchronized (deliveryLock) {
                    deliverOutput();
                }
            }
        }

        @Override
        protected void eofInputStreams() {
            super.eofInputStreams();
            markClosed("");
        }

        @Override
        protected void closeAllStreams() {
            super.closeAllStreams();
            markClosed("");
        }

        @Override
        public void notifyError(SSHException error) {
            super.notifyError(error);
            markClosed(String.valueOf(error.getMessage()));
        }

        private void markClosed(String reason) {
            // If the connection is lost while this object is being constructed, its fields are still unset and the
            // session never opens.
            if (deliveryLock == null) {
                return;
            }
            synchronized (deliveryLock) {
                if (!ended) {
                    ended = true;
                    closeReason = reason;
                    deliverOutput();
                }
            }
        }

        private void deliverOutput() {
            if (output.isEmpty() || errors.isEmpty()) {
                return;
            }
            try {
                errors.get().deliverOutput();
                output.get().deliverOutput();
            } catch (IOException e) {
                ended = true;
                closeReason = String.valueOf(e.getMessage());
            }
            if (ended) {
                errors.get().listener().onEnd(closeReason);
                output.get().listener().onEnd(closeReason);
                output = Optional.empty();
            }
        }
    }
}
