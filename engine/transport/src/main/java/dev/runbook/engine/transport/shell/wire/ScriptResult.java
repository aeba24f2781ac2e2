package dev.runbook.engine.transport.shell.wire;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The result of the shell script for one action or query.
 *
 * @param status the exit status of the script's subshell
 * @param marks the marker lines that the script printed, including the end marker
 * @param errors the last 4 KiB that the script wrote to standard error
 */
public record ScriptResult(int status, List<ShellOutputDelimiter> marks, String errors) {
    private static final List<String> MESSAGE_MARKERS =
            List.of("refused", "barred", "fenced", "failed", "program", "measured", "held", "note");

    public ScriptResult {
        marks = List.copyOf(marks);
    }

    public Optional<ShellOutputDelimiter> findMarker(String word) {
        for (var mark : marks) {
            if (mark.hasType(word)) {
                return Optional.of(mark);
            }
        }
        return Optional.empty();
    }

    /** Returns the script's messages for the user, one on each line. */
    public Optional<String> collectNotes() {
        return marks.stream()
                .filter(mark -> mark.hasType("note"))
                .map(ShellOutputDelimiter::text)
                .distinct()
                .collect(Collectors.collectingAndThen(Collectors.joining("\n"), Optional::of))
                .filter(notes -> !notes.isEmpty());
    }

    /** Returns the script's standard output, without the status messages of the remote shell protocol. */
    public byte[] collectOutput() {
        var bytes = new ByteArrayOutputStream();
        marks.stream()
                .filter(mark -> !MESSAGE_MARKERS.contains(mark.type()))
                .forEach(mark -> bytes.writeBytes(mark.bytes()));
        return bytes.toByteArray();
    }

    /** Returns the reason why the script failed, in one or a few lines. */
    public String describeFailure() {
        var message = findMarker("refused")
                .or(() -> findMarker("barred"))
                .or(() -> findMarker("fenced"))
                .or(() -> findMarker("failed"));
        if (message.isPresent()) {
            return message.get().text();
        }
        var program = findMarker("program");
        if (program.isPresent()) {
            return program.get().text() + " exited with status " + program.get().getIntArgument(0);
        }
        return errors.isBlank()
                ? "command exited with status " + status
                : errors.lines().toList().getLast();
    }

    public String decodeOutput() {
        return new String(collectOutput(), StandardCharsets.UTF_8);
    }
}
