package dev.runbook.engine.transport.local;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.runbook.engine.transport.shell.wire.ProcessTermination;
import dev.runbook.engine.transport.shell.wire.RemoteProcessChannel;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.commons.exec.CommandLine;
import org.apache.commons.exec.DaemonExecutor;
import org.apache.commons.exec.ExecuteException;
import org.apache.commons.exec.ExecuteResultHandler;
import org.apache.commons.exec.ExecuteStreamHandler;
import org.apache.commons.exec.ExecuteWatchdog;
import org.jspecify.annotations.Nullable;

/** A channel to a local process. Exposes the process streams directly instead of letting commons-exec copy them. */
final class LocalChannel implements RemoteProcessChannel {
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(500);

    /**
     * Runs a command in a session without a terminal, so that neither Ctrl-C nor a hangup reaches the command. Ignoring
     * SIGHUP is not enough, because sudo ends its command when its terminal closes.
     */
    private static final String NEW_SESSION_SCRIPT =
            "set -- sh -c \"$1\"; if command -v setsid >/dev/null 2>&1; then set -- setsid \"$@\"; fi; exec \"$@\"";

    private final CompletableFuture<ProcessStreams> streams = new CompletableFuture<>();
    private final CompletableFuture<ProcessTermination> termination = new CompletableFuture<>();
    private final ExecuteWatchdog watchdog = ExecuteWatchdog.builder()
            .setTimeout(ExecuteWatchdog.INFINITE_TIMEOUT_DURATION)
            .get();
    private final CountDownLatch unread = new CountDownLatch(2);
    private ProcessStreams open = ProcessStreams.NONE;

    private record ProcessStreams(OutputStream input, InputStream output, InputStream errors) {
        static final ProcessStreams NONE = new ProcessStreams(
                OutputStream.nullOutputStream(), InputStream.nullInputStream(), InputStream.nullInputStream());
    }

    private LocalChannel() {}

    static LocalChannel start(String command, LocalEnvironment environment) throws IOException {
        var channel = new LocalChannel();
        // Without variables of its own, the process would inherit the locale that the launcher has set for the JVM.
        var locale = environment.readVariables().get("LC_ALL");
        var line = new CommandLine("env")
                .addArgument(locale == null ? "-uLC_ALL" : "LC_ALL=" + locale, false)
                .addArguments(new String[] {"sh", "-c", NEW_SESSION_SCRIPT, "sh", command}, false);
        var builder = DaemonExecutor.builder();
        if (!environment.equals(LocalEnvironment.INHERITED)) {
            builder.setWorkingDirectory(environment.directory().toAbsolutePath());
        }
        var executor = builder.get();
        // Report every exit status as a result instead of throwing an exception.
        executor.setExitValues(null);
        executor.setWatchdog(channel.watchdog);
        executor.setStreamHandler(channel.new ProcessStreamHandler());
        executor.execute(line, environment.variables().orElse(null), channel.new ExitHandler());
        channel.open = channel.awaitStreams();
        return channel;
    }

    private ProcessStreams awaitStreams() throws IOException {
        try {
            return streams.get(10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public OutputStream input() {
        return open.input();
    }

    @Override
    public InputStream output() {
        return open.output();
    }

    @Override
    public InputStream errors() {
        return open.errors();
    }

    @Override
    public ProcessTermination awaitTermination(Duration timeout) {
        try {
            return termination.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new ProcessTermination.UnknownExit();
        } catch (ExecutionException | TimeoutException e) {
            return new ProcessTermination.UnknownExit();
        }
    }

    @Override
    public void close() {
        // The JDK signals the process and then closes its input, which blocks while a write waits for a hung child
        // process.
        var closing = Thread.ofPlatform().daemon().name("local-close").start(watchdog::destroyProcess);
        Uninterruptibles.joinUninterruptibly(closing, CLOSE_TIMEOUT);
    }

    /** Converts an exit status. Java reports 128 plus the signal number for a process that was killed by a signal. */
    private static ProcessTermination parseExitStatus(int status) {
        return status > 128
                ? new ProcessTermination.SignalExit(Integer.toString(status - 128))
                : new ProcessTermination.NormalExit(status);
    }

    private final class ExitHandler implements ExecuteResultHandler {
        @Override
        public void onProcessComplete(int status) {
            termination.complete(parseExitStatus(status));
        }

        @Override
        public void onProcessFailed(ExecuteException e) {
            streams.completeExceptionally(e);
            termination.complete(parseExitStatus(e.getExitValue()));
        }
    }

    /** Wraps a process stream to record its end, so that the channel can wait until all output has been read. */
    private InputStream trackEndOfStream(InputStream stream) {
        return new FilterInputStream(stream) {
            private boolean ended;

            @Override
            public int read() throws IOException {
                return checkEndOfStream(super.read());
            }

            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                return checkEndOfStream(super.read(buffer, offset, length));
            }

            private int checkEndOfStream(int result) {
                if (result < 0 && !ended) {
                    ended = true;
                    unread.countDown();
                }
                return result;
            }
        };
    }

    private final class ProcessStreamHandler implements ExecuteStreamHandler {
        private @Nullable OutputStream input;
        private @Nullable InputStream output;
        private @Nullable InputStream errors;

        @Override
        public void setProcessInputStream(OutputStream stream) {
            input = stream;
        }

        @Override
        public void setProcessOutputStream(InputStream stream) {
            output = stream;
        }

        @Override
        public void setProcessErrorStream(InputStream stream) {
            errors = stream;
        }

        @Override
        public void start() {
            if (input == null || output == null || errors == null) {
                throw new IllegalStateException(
                        "internal error: stdin, stdout or stderr of the local process is not connected");
            }
            streams.complete(new ProcessStreams(input, trackEndOfStream(output), trackEndOfStream(errors)));
        }

        /** Waits until the process output has been read, because commons-exec closes the streams after this call. */
        @Override
        public void stop() {
            try {
                boolean read = unread.await(DRAIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
                if (!read) {
                    watchdog.destroyProcess();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
