package dev.runbook.cli.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.fleet.Poller;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A running CLI process. */
@SuppressWarnings("JdkObsolete") // two readers append while the test reads
public final class CliProcess {
    private final Instant startedAt = Instant.now();
    private final Process process;
    private final BlockingQueue<String> unreadLines = new LinkedBlockingQueue<>();
    private final StringBuffer stdout = new StringBuffer();
    private final StringBuffer stderr = new StringBuffer();
    private final Thread outReader;
    private final Thread errReader;

    public CliProcess(Process process) {
        this.process = process;
        this.outReader = Thread.ofPlatform()
                .start(() -> read(process.inputReader(StandardCharsets.UTF_8), line -> {
                    stdout.append(line).append('\n');
                    unreadLines.add(line);
                }));
        this.errReader = Thread.ofPlatform()
                .start(() -> read(process.errorReader(StandardCharsets.UTF_8), line -> {
                    stderr.append(line).append('\n');
                    unreadLines.add(line);
                }));
    }

    private void read(BufferedReader reader, Consumer<String> each) {
        try (reader) {
            for (var line = reader.readLine(); line != null; line = reader.readLine()) {
                each.accept(line);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the CLI output", e);
        }
    }

    /** Waits until standard output or standard error has a line that contains all of the given strings. */
    public CliProcess awaitLine(Duration limit, String... fragments) {
        var end = System.nanoTime() + limit.toNanos();
        while (true) {
            var line = pollLine(end - System.nanoTime());
            if (line == null) {
                process.destroyForcibly();
                throw new AssertionError("no line with %s within %s, in%n%s%s"
                        .formatted(String.join(" and ", fragments), limit, stdout, stderr));
            }
            if (java.util.Arrays.stream(fragments).allMatch(line::contains)) {
                return this;
            }
        }
    }

    private @org.jspecify.annotations.Nullable String pollLine(long nanoseconds) {
        try {
            return unreadLines.poll(nanoseconds, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the CLI", e);
        }
    }

    /** Waits until a step of the given type has started. Requires {@code --json}. */
    public CliProcess awaitStep(String type) {
        return awaitLine(Duration.ofMinutes(2), "\"type\":\"step-began\"", "\"stepType\":\"" + type + "\"");
    }

    /** Sends SIGINT, as Ctrl-C does. */
    public CliProcess interrupt() {
        return signal("INT");
    }

    public CliProcess signal(String name) {
        try {
            var kill = new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                    .inheritIO()
                    .start();
            assertThat(kill.waitFor()).as("exit code of kill").isZero();
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run kill", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the CLI", e);
        }
    }

    /** Lets a paused process continue. */
    public CliProcess proceed() {
        try {
            process.getOutputStream().write('\n');
            process.getOutputStream().flush();
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to the standard input of the CLI", e);
        }
    }

    /** Returns the standard output printed so far. */
    public String stdout() {
        return stdout.toString();
    }

    /** Returns the run ID as soon as it has been read. The reader of one stream may lag behind the other. */
    public String runId() {
        Poller.pollUntil("a run ID", Duration.ofMinutes(1), () -> {
            var output = stdout + "\n" + stderr;
            return CliResult.RUN.matcher(output).find() ? "" : output;
        });
        return new CliResult(0, stdout.toString(), stderr.toString(), Duration.ZERO).runId();
    }

    /** Waits for the process to exit and returns its exit code, without waiting for its output. */
    public int awaitExitCode(Duration limit) throws InterruptedException {
        if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
            process.destroyForcibly();
            throw new AssertionError("the CLI did not exit within " + limit);
        }
        return process.exitValue();
    }

    public CliResult awaitResult(Duration limit) {
        try {
            process.getOutputStream().close();
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
                throw new AssertionError(
                        "the CLI did not exit within %s; output:%n%s%s".formatted(limit, stdout, stderr));
            }
            outReader.join();
            errReader.join();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close the standard input of the CLI", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the CLI", e);
        }
        return new CliResult(
                process.exitValue(), stdout.toString(), stderr.toString(), Duration.between(startedAt, Instant.now()));
    }
}
