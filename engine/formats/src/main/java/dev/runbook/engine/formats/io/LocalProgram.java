package dev.runbook.engine.formats.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.apache.commons.exec.CommandLine;
import org.apache.commons.exec.DaemonExecutor;
import org.apache.commons.exec.ExecuteWatchdog;
import org.apache.commons.exec.Executor;
import org.apache.commons.exec.PumpStreamHandler;
import org.apache.commons.exec.Watchdog;
import org.jspecify.annotations.Nullable;

/** Runs a program on the controller. Its input and output pass only through pipes, because they can contain secrets. */
public final class LocalProgram {
    private static final int MAXIMUM_BYTES = 64 << 20;

    /** The exit status of a program, and up to 64 MiB of each of its streams. */
    public record Outcome(int status, String output, String errors) {
        @Override
        public String toString() {
            return "exit status " + status;
        }
    }

    private LocalProgram() {}

    /**
     * Runs a command to its end.
     *
     * @param variables the complete environment of the process
     * @throws TimeoutException if the process and its descendants had to be killed
     */
    public static Outcome run(
            List<String> command, Path directory, Map<String, String> variables, String input, Duration timeout)
            throws IOException, TimeoutException {
        var line = new CommandLine(command.getFirst());
        command.stream().skip(1).forEach(argument -> line.addArgument(argument, /* handleQuoting= */ false));
        var output = new LimitedBuffer();
        var errors = new LimitedBuffer();
        var streams = new PumpStreamHandler(output, errors, new ByteArrayInputStream(input.getBytes(UTF_8))) {
            @Override
            public void stop() {
                try {
                    super.stop();
                } catch (IOException _) {
                    // A daemon that the program has started, such as a key agent, keeps a pipe open.
                }
            }
        };
        streams.setStopTimeout(Duration.ofSeconds(1));
        var watchdog = new ProcessTreeWatchdog(timeout);
        var executor = DaemonExecutor.builder()
                .setWorkingDirectory(directory.toAbsolutePath())
                .setExecuteStreamHandler(streams)
                .get();
        executor.setExitValues(null);
        executor.setWatchdog(watchdog);
        int status = executor.execute(line, variables);
        if (watchdog.hasExpired) {
            throw new TimeoutException("timed out after " + timeout.toSeconds() + " s");
        }
        if (status == Executor.INVALID_EXITVALUE) {
            // commons-exec has cleared the flag.
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
        return new Outcome(status, output.toString(UTF_8), errors.toString(UTF_8));
    }

    private static final class LimitedBuffer extends ByteArrayOutputStream {
        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
            super.write(bytes, offset, Math.min(length, MAXIMUM_BYTES - count));
        }
    }

    /** The watchdog of commons-exec sends only SIGTERM, and leaves the children of the process running. */
    private static final class ProcessTreeWatchdog extends ExecuteWatchdog {
        private volatile @Nullable Process process;
        private volatile boolean hasExpired;

        @SuppressWarnings("deprecation") // the only constructor for a subclass
        ProcessTreeWatchdog(Duration timeout) {
            super(timeout.toMillis());
        }

        @Override
        public synchronized void start(Process started) {
            process = started;
            super.start(started);
        }

        @Override
        public synchronized void timeoutOccured(Watchdog timer) {
            hasExpired = true;
            kill();
        }

        @Override
        public synchronized void stop() {
            kill();
            super.stop();
        }

        private void kill() {
            var running = process;
            if (running != null && running.isAlive()) {
                var children = running.descendants().toList();
                running.toHandle().destroyForcibly();
                children.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }
}
