package dev.runbook.engine.transport.shell.result;

import dev.runbook.api.model.CommandResult;
import dev.runbook.engine.transport.shell.wire.ScriptResult;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Parses the result of a command in the format of {@code rb_format_result} in results.sh. */
public final class CommandResultParser {
    private CommandResultParser() {}

    public static CommandResult parse(String text) {
        int codeEnd = text.indexOf('\n');
        int stdoutEnd = text.lastIndexOf('\0');
        if (codeEnd < 0 || stdoutEnd < codeEnd) {
            throw new IllegalArgumentException("the stored result of the command is incomplete");
        }
        var stdout = text.substring(codeEnd + 1, stdoutEnd);
        return new CommandResult(
                Integer.parseInt(text.substring(0, codeEnd)),
                removeTrailingLineBreaks(stdout),
                removeTrailingLineBreaks(text.substring(stdoutEnd + 1)),
                stdout.getBytes(StandardCharsets.UTF_8).length > CommandResult.MAX_STDOUT_BYTES);
    }

    /** Returns the command result that a shell script reported, or empty if the script ran no user-defined command. */
    public static Optional<CommandResult> findCommandResult(ScriptResult outcome) {
        return outcome.findMarker("result").map(mark -> parse(mark.text()));
    }

    private static String removeTrailingLineBreaks(String text) {
        int end = text.length();
        while (end > 0 && (text.charAt(end - 1) == '\n' || text.charAt(end - 1) == '\r')) {
            end--;
        }
        return text.substring(0, end);
    }
}
