package dev.runbook.cli.testing;

import dev.runbook.fleet.Poller;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A command that has been started, either on a thread of this JVM or as a process. */
public abstract sealed class RunningCommand permits CliThread, CliProcess {
    static final String PAUSED_MESSAGE = "paused at the crash point";

    private final Instant startedAt = Instant.now();
    private final BlockingQueue<String> unreadLines = new LinkedBlockingQueue<>();
    final CapturedOutput stdout = new CapturedOutput();
    final CapturedOutput stderr = new CapturedOutput();

    /** Keeps what is written to it, and announces each complete line. */
    final class CapturedOutput extends OutputStream {
        private final StringBuilder lines = new StringBuilder();
        private final ByteArrayOutputStream lastLine = new ByteArrayOutputStream();

        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
            int start = offset;
            for (int index = offset; index < offset + length; index++) {
                if (bytes[index] == '\n') {
                    lastLine.write(bytes, start, index - start);
                    start = index + 1;
                    var line = lastLine.toString(StandardCharsets.UTF_8);
                    lastLine.reset();
                    lines.append(line).append('\n');
                    unreadLines.add(line);
                }
            }
            lastLine.write(bytes, start, offset + length - start);
        }

        synchronized String text() {
            return lines + lastLine.toString(StandardCharsets.UTF_8);
        }
    }

    /** Lets a paused command continue. */
    public abstract RunningCommand proceed();

    /** Waits for the command and for all of its output. Returns false if the time runs out. */
    abstract boolean awaitEnd(Duration limit) throws InterruptedException;

    abstract int exitCode();

    /** Stops a command that has exceeded a time limit. */
    abstract void abort();

    /** Waits until standard output or standard error has a line that contains all of the given strings. */
    public RunningCommand awaitLine(Duration limit, String... fragments) {
        long end = System.nanoTime() + limit.toNanos();
        try {
            while (true) {
                var line = unreadLines.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
                if (line == null) {
                    throw abortAndDescribe(
                            "no line with %s within %s".formatted(String.join(" and ", fragments), limit));
                }
                if (Arrays.stream(fragments).allMatch(line::contains)) {
                    return this;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the CLI", e);
        }
    }

    /** Waits until a step of the given type has started. Requires {@code --json}. */
    public RunningCommand awaitStep(String type) {
        return awaitLine(Duration.ofMinutes(2), "\"type\":\"step-began\"", "\"stepType\":\"" + type + "\"");
    }

    /** Returns the standard output printed so far. */
    public String stdout() {
        return stdout.text();
    }

    /** Returns the run ID as soon as it has been read. The reader of one stream may lag behind the other. */
    public String runId() {
        Poller.pollUntil("a run ID", Duration.ofMinutes(1), () -> {
            var output = stdout.text() + "\n" + stderr.text();
            return CliResult.RUN.matcher(output).find() ? "" : output;
        });
        return new CliResult(0, stdout.text(), stderr.text(), Duration.ZERO).runId();
    }

    public CliResult awaitResult(Duration limit) {
        try {
            if (!awaitEnd(limit)) {
                throw abortAndDescribe("the CLI did not exit within " + limit);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the CLI", e);
        }
        return new CliResult(exitCode(), stdout.text(), stderr.text(), Duration.between(startedAt, Instant.now()));
    }

    private AssertionError abortAndDescribe(String problem) {
        abort();
        return new AssertionError("%s; output:%n%s%s".formatted(problem, stdout.text(), stderr.text()));
    }
}
