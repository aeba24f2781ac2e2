package dev.runbook.cli.testing;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;

/**
 * Forwards output lines, and runs an action right after a given number of journal records.
 *
 * <p>The CLI prints each record as JSON after syncing it and before writing the next one, so the output marks the exact
 * moment. The action blocks the printing thread, which also blocks every other thread that writes.
 */
final class RecordCounter extends ByteArrayOutputStream {
    private final PrintStream out;
    private final Runnable action;
    private final Predicate<String> isCounted;
    private int remaining;

    RecordCounter(PrintStream out, int last, Runnable action) {
        this(out, _ -> true, last, action);
    }

    /** Counts only the records that match. */
    RecordCounter(PrintStream out, Predicate<String> isCounted, int last, Runnable action) {
        this.isCounted = isCounted;
        this.out = out;
        this.action = action;
        this.remaining = last;
    }

    @Override
    public synchronized void flush() {
        var text = toString(StandardCharsets.UTF_8);
        int end = text.lastIndexOf('\n');
        if (end < 0) {
            return;
        }
        reset();
        writeBytes(text.substring(end + 1).getBytes(StandardCharsets.UTF_8));
        for (var line : text.substring(0, end).split("\n", -1)) {
            out.println(line);
            if (CrashPoint.isRecord(line) && isCounted.test(line) && --remaining == 0) {
                out.flush();
                action.run();
            }
        }
        out.flush();
    }
}
