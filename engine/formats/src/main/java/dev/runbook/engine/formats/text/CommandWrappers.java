package dev.runbook.engine.formats.text;

import java.util.List;

/**
 * The words that the interpreter puts around the command of a task, from the outside in. Each wrapper is a valid command,
 * so a plan shows what it does. The transport removes the wrappers and does their work itself, because a shell would
 * appear in {@code pgrep -f} and would change the status of a missing binary.
 */
public final class CommandWrappers {
    /** The environment variable that carries a command line with a private value. */
    public static final String PRIVATE_VARIABLE = "RUNBOOK_COMMAND";

    /** Runs the command line in {@link #PRIVATE_VARIABLE}. */
    public static final List<String> PRIVATE =
            List.of("sh", "-c", "eval \"unset %1$s; exec $%1$s\"".formatted(PRIVATE_VARIABLE));

    /** Precedes the standard input and the command. */
    public static final List<String> INPUT = List.of("sh", "-c", "printf %s \"$0\" | \"$@\"");

    /** Precedes a command line whose variables the host expands. supervisor.sh removes this wrapper. */
    public static final List<String> EXPANSION = List.of("sh", "-c", "eval exec \"$0\"");

    /**
     * Precedes a command line, and ends both of its outputs with a dot, because a result is recorded without its trailing line
     * breaks. This wrapper runs on the host. The shell that waits has the line in its environment, out of reach of {@code pgrep -f}.
     */
    public static final List<String> MARK_ENDS = List.of(
            "sh",
            "-c",
            "LINE_TO_RUN=$0 exec sh -c '(eval \"unset LINE_TO_RUN; exec $LINE_TO_RUN\"); status=$?; printf .; printf . >&2; exit $status'");

    private CommandWrappers() {}

    /** Returns the number of words with which a command line switches to another user, whose name is the third word. */
    public static int countWordsOfUserSwitch(List<String> argv) {
        return argv.size() > 4 && argv.subList(0, 4).equals(List.of("/sbin/runuser", "-u", argv.get(2), "--")) ? 4 : 0;
    }
}
