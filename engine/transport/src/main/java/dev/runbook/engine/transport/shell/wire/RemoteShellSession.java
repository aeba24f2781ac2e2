package dev.runbook.engine.transport.shell.wire;

import dev.runbook.api.action.ShellCall;
import dev.runbook.engine.transport.SessionLimits;
import dev.runbook.engine.transport.shell.script.BatchScriptRenderer;
import dev.runbook.engine.transport.shell.script.PluginScriptLoader;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A long-lived shell on a remote host. Scripts are pipelined to the shell, which reports their progress by printing
 * marker lines. Only one thread at a time may use this class, except for {@link #close}.
 */
public final class RemoteShellSession implements AutoCloseable {
    private static final int OUTPUT_LIMIT = 32 << 20;
    private static final int ERRORS_LIMIT = 4096;

    /** The size up to which the shell reads a script byte by byte faster than it can start a process for that. */
    private static final int MAX_BYTES_READ_BY_SHELL = 2048;

    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(5);

    /** The length limit for the message that a program such as nologin prints instead of starting a shell. */
    private static final int GREETING_LIMIT = 300;

    private final RemoteProcessChannel channel;
    private final String nonce;
    private final Stopwatch age = Stopwatch.createStarted();
    private final BlockingQueue<ShellOutputDelimiter> marks = new LinkedBlockingQueue<>();
    private final BlockingQueue<ShellOutputDelimiter> errorMarks = new LinkedBlockingQueue<>();
    private final ShellOutputFrameReader output;
    private final ShellOutputFrameReader errors;
    private final BackgroundWriter input;
    private final PluginScriptLoader plugins = new PluginScriptLoader();
    private Consumer<String> progressListener = _ -> {};
    private volatile Optional<BytePipe> pipe = Optional.empty();
    private volatile boolean started;
    private volatile boolean closed;
    private volatile Optional<ProcessTermination> termination = Optional.empty();
    private volatile SessionLimits limits = SessionLimits.NONE;

    /**
     * Creates a remote shell session and starts reading from the channel.
     *
     * @param token identifies the marker lines that the shell prints during startup
     * @param nonce identifies all later marker lines, and is known only to the two ends of the channel
     */
    public RemoteShellSession(RemoteProcessChannel channel, String token, String nonce) {
        this.channel = channel;
        this.nonce = nonce;
        this.output = new ShellOutputFrameReader(token, nonce, marks, OUTPUT_LIMIT, false);
        this.errors = new ShellOutputFrameReader(token, nonce, marks, ERRORS_LIMIT, true);
        this.input = new BackgroundWriter(
                channel.input(),
                failure -> marks.add(new ShellOutputDelimiter(ShellOutputFrameReader.CLOSED, List.of(), "")));
        channel.forwardOutputTo(output, errors);
    }

    /**
     * Sends the remote shell the nonce that identifies its marker lines. From then on, marker lines on standard output
     * and standard error are queued separately. If sudo may prompt for a password, call this method only after the
     * shell is ready.
     */
    public void sendNonce() {
        errors.startMatchingMarkersByNonce(errorMarks);
        writeToStandardInput((nonce + "\n").getBytes(StandardCharsets.US_ASCII));
    }

    /** Makes a plugin's function available. Its definition is sent with the next script, once per shell. */
    public void require(ShellCall call) {
        plugins.require(call);
    }

    /** Queues a script on the remote shell. The script must not be blank, as shells reject an empty command group. */
    public void sendScript(String script) {
        if (script.isBlank()) {
            throw new IllegalArgumentException("the shell script must not be empty");
        }
        var text = "{\n" + plugins.takeDefinitions() + script + "\n}\n";
        var bytes = text.getBytes(StandardCharsets.UTF_8);
        // In some shells, `read` alters control characters and bytes outside ASCII. The record separator,
        // which surrounds each stored stage, is not among them.
        boolean isReadByShell = bytes.length <= MAX_BYTES_READ_BY_SHELL
                && text.chars().allMatch(next -> next == '\n' || next == '\036' || (next >= ' ' && next <= '~'));
        var header = isReadByShell ? text.lines().count() + " lines\n" : bytes.length + " bytes\n";
        writeToStandardInput(ByteBuffer.allocate(header.length() + bytes.length)
                .put(header.getBytes(StandardCharsets.US_ASCII))
                .put(bytes)
                .array());
    }

    /** Writes raw bytes to the shell's standard input, for example to answer the sudo password prompt. */
    public void writeToStandardInput(byte[] bytes) {
        input.enqueueWrite(out -> out.write(bytes));
    }

    /** Calls a shell function outside of any action, and waits for its result. */
    public ScriptResult query(List<String> call, Deadline deadline) throws ShellDisconnectedException {
        sendScript(BatchScriptRenderer.renderQuery(0, call));
        return awaitResult(0, deadline);
    }

    /** Writes the last script's input data and closes the shell's standard input. No further script can be sent. */
    public void writeAndCloseInput(BackgroundWriter.WriteTask bytes) {
        input.enqueueFinalWrite(bytes);
    }

    /** Sets the stream that receives the next data transfer from the remote shell, such as a file download. */
    public void sendDataTo(OutputStream target) {
        output.sendDataTo(target);
    }

    /** Sends the next data transfer to a pipe, which is closed together with this shell. */
    public void sendDataTo(BytePipe target) {
        pipe = Optional.of(target);
        sendDataTo(target.openOutputStream());
    }

    /**
     * Sets the listener for progress messages that scripts print while they wait. These messages do not extend any
     * deadline.
     */
    public void setProgressListener(Consumer<String> next) {
        progressListener = next;
    }

    /** Returns the next marker line that the remote shell prints on standard output. */
    public ShellOutputDelimiter readNextMarker(Deadline deadline) throws ShellDisconnectedException {
        while (true) {
            var mark = takeMarker(marks, deadline);
            started |= mark.hasType(ShellOutputFrameReader.READY);
            if (!mark.hasType("waiting")) {
                return mark;
            }
            progressListener.accept(mark.text());
        }
    }

    /** Waits until the remote shell prints a marker line of the given type, and skips all other marker lines. */
    public ShellOutputDelimiter awaitMarker(String word, Deadline deadline) throws ShellDisconnectedException {
        while (true) {
            var mark = readNextMarker(deadline);
            if (mark.hasType(word)) {
                return mark;
            }
        }
    }

    /** Waits for the result of the action or query at {@code index}. Results must be read in order. */
    public ScriptResult awaitResult(int index, Deadline deadline) throws ShellDisconnectedException {
        var seen = new ArrayList<ShellOutputDelimiter>();
        do {
            seen.add(readNextMarker(deadline));
        } while (!seen.getLast().hasType("end"));
        var end = seen.getLast();
        if (end.getIntArgument(0) != index) {
            throw new ShellDisconnectedException(
                    "the remote shell responded out of order: expected the result of command " + index
                            + ", but received " + end);
        }
        var error = takeMarker(errorMarks, Deadline.after(SHORT_TIMEOUT)).text().strip();
        return new ScriptResult(end.getIntArgument(1), seen, error);
    }

    /** Returns whether the remote shell is still running, as far as is known. */
    public boolean isAlive() {
        return !output.hasReachedEndOfStream();
    }

    /** Returns whether the reported disconnect was an exit of the process, as opposed to a lost connection. */
    boolean hasExited() {
        return termination.orElse(null) instanceof ProcessTermination.NormalExit;
    }

    /** Returns how the shell has ended by itself, or empty after a timeout or {@link #close}. */
    public Optional<ProcessTermination> findTermination() {
        return termination;
    }

    public SessionLimits limits() {
        return limits;
    }

    /** Returns whether sudo is about to end the shell. */
    public boolean expiresSoon() {
        return limits.commandTimeout()
                .filter(timeout -> timeout.minus(age.elapsed()).compareTo(SHORT_TIMEOUT) < 0)
                .isPresent();
    }

    void setLimits(SessionLimits reported) {
        limits = reported;
    }

    private ShellOutputDelimiter takeMarker(BlockingQueue<ShellOutputDelimiter> queue, Deadline deadline)
            throws ShellDisconnectedException {
        try {
            var mark = queue.poll(deadline.remainingTime().toNanos(), TimeUnit.NANOSECONDS);
            if (mark == null) {
                throw new ShellDisconnectedException("the remote shell sent no response within "
                        + deadline.length().toSeconds() + " s");
            }
            if (mark.hasType(ShellOutputFrameReader.CLOSED)) {
                throw new ShellDisconnectedException(closed ? "the connection was closed" : describeDisconnect());
            }
            return mark;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ShellDisconnectedException("interrupted while waiting for a response from the remote shell");
        }
    }

    private String describeDisconnect() throws InterruptedException {
        termination = Optional.of(channel.awaitTermination(SHORT_TIMEOUT));
        var ending = termination.get().describe();
        errors.awaitEndOfStream(SHORT_TIMEOUT);
        var last = errors.trailingText().strip();
        if (last.isEmpty() && !started) {
            // Report standard output only during startup, because later output may contain file contents.
            output.awaitEndOfStream(SHORT_TIMEOUT);
            var printed = output.trailingText().strip();
            last = printed.substring(0, Math.min(printed.length(), GREETING_LIMIT));
        }
        return last.isEmpty() ? ending : ending + ": " + last;
    }

    /**
     * Closes the channel and unblocks any thread that is waiting for a response. A local shell keeps running until its
     * current command exits.
     */
    @Override
    public void close() {
        closed = true;
        // A full pipe blocks the thread that reads the connection, and with it all other shells on the host.
        pipe.ifPresent(BytePipe::close);
        input.close();
        channel.close();
        marks.add(new ShellOutputDelimiter(ShellOutputFrameReader.CLOSED, List.of(), ""));
    }
}
