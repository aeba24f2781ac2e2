package dev.runbook.engine.transport.shell.wire;

import com.google.common.base.CharMatcher;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A marker line that separates sections of the remote shell's output and is recognized by a random nonce.
 *
 * @param payload the bytes printed since the previous marker line, stored as one character per byte
 */
public record ShellOutputDelimiter(String type, List<String> arguments, String payload) {
    public ShellOutputDelimiter {
        arguments = List.copyOf(arguments);
    }

    public static ShellOutputDelimiter parse(String line, String payload) {
        var words = line.strip();
        var blank = words.indexOf(' ');
        return blank < 0
                ? new ShellOutputDelimiter(words, List.of(), payload)
                : new ShellOutputDelimiter(
                        words.substring(0, blank),
                        List.of(words.substring(blank + 1).split(" ", -1)),
                        payload);
    }

    public boolean hasType(String expected) {
        return type.equals(expected);
    }

    public int getIntArgument(int index) {
        return Integer.parseInt(arguments.get(index));
    }

    public String text() {
        // The output of a command can take an eighth of the heap, so it is copied only if it needs decoding.
        return CharMatcher.ascii().matchesAllOf(payload) ? payload : new String(bytes(), StandardCharsets.UTF_8);
    }

    public byte[] bytes() {
        return payload.getBytes(StandardCharsets.ISO_8859_1);
    }

    @Override
    public String toString() {
        return type + " " + String.join(" ", arguments);
    }
}
