package dev.runbook.engine.language;

import dev.runbook.api.step.ValueType;
import dev.runbook.engine.language.CommandLineValues.ProvidedValue;
import dev.runbook.engine.language.RunbookLoadRequest.InputArgument;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the value {@code allow}, with which the operator accepts problems by their codes. */
public final class AllowedProblems {
    /** The code of a host that refuses new logins. Every run accepts this code, even if its file has no such input. */
    public static final String LOGIN_CLOSED = "login-closed";

    /** The code of a unit that runs although a task has stopped it. Only a resume accepts this code. */
    public static final String UNIT_RUNNING = "unit-running";

    /** The code of a value that has changed since a task read it. Only a resume accepts this code. */
    public static final String READ_CHANGED = "read-changed";

    /** The code of a read that guards a remaining task, and that a resume cannot repeat. */
    public static final String READ_NOT_REPEATED = "read-not-repeated";

    /** The code of a resume within a block whose {@code always} section has already made a change. */
    public static final String ALWAYS_HAS_RUN = "always-has-run";

    /** The code of a correction that writes a file again which a finished command has used or changed. */
    public static final String FILE_REWRITTEN = "file-rewritten";

    /** The code of a correction that must leave out a removal. */
    public static final String REMOVAL_OMITTED = "removal-omitted";

    /** The code of a correction whose new command would follow a task that it is meant to precede. */
    public static final String TASK_LATE = "task-late";

    /** The code of a handler that an earlier run has left due, and that a new run would not execute. */
    public static final String HANDLER_DUE = "handler-due";

    /** The code of a host whose sudo records confidential data. Every run and every resume accepts this code. */
    public static final String SUDO_IO_LOG = "sudo-io-log";

    /** The codes that a resume accepts. */
    public static final List<String> FOR_RESUME = List.of(
            UNIT_RUNNING,
            READ_CHANGED,
            READ_NOT_REPEATED,
            ALWAYS_HAS_RUN,
            FILE_REWRITTEN,
            REMOVAL_OMITTED,
            TASK_LATE,
            SUDO_IO_LOG);

    public static final String NAME = "allow";

    private AllowedProblems() {}

    /** Returns whether the command line, or the value of a runbook's input, accepts {@link #LOGIN_CLOSED}. */
    public static boolean allowsClosedLogin(RunbookLoadRequest request, Map<String, Object> inputs) {
        return listCodes(request).contains(LOGIN_CLOSED)
                || (inputs.get(NAME) instanceof List<?> codes && codes.contains(LOGIN_CLOSED));
    }

    public static boolean allowsSudoLog(RunbookLoadRequest request) {
        return listCodes(request).contains(SUDO_IO_LOG);
    }

    /** Returns the codes that the command line accepts. */
    public static List<?> listCodes(RunbookLoadRequest request) {
        var provided = findValue(request.values(), request.environment());
        return provided == null ? List.of() : listCodes(provided);
    }

    /** Returns whether a value from the command line is meant only for the engine, and so needs no declared input. */
    static boolean isForEngine(String name, ProvidedValue provided) {
        return name.equals(NAME)
                && !listCodes(provided).isEmpty()
                && Arrays.asList(LOGIN_CLOSED, SUDO_IO_LOG, HANDLER_DUE).containsAll(listCodes(provided));
    }

    /** Returns whether an argument sets {@link #NAME} only for the engine, and so must not set a playbook's variable. */
    public static boolean isForEngine(InputArgument argument, InvocationEnvironment environment) {
        var provided = findValue(List.of(argument), environment);
        return provided != null && isForEngine(NAME, provided);
    }

    /** Returns whether an argument sets {@link #NAME} and nothing else. */
    public static boolean isOnlyCodes(InputArgument argument, InvocationEnvironment environment) {
        return new CommandLineValues(List.of(argument), environment, _ -> {})
                .collectInputValues(List.of())
                .keySet()
                .equals(Set.of(NAME));
    }

    private static @Nullable ProvidedValue findValue(List<InputArgument> arguments, InvocationEnvironment environment) {
        return new CommandLineValues(arguments, environment, _ -> {})
                .collectInputValues(List.of(NAME))
                .get(NAME);
    }

    private static List<?> listCodes(ProvidedValue provided) {
        var plain = provided.toYaml(ValueType.STRING_LIST).toJavaValue();
        return plain instanceof List<?> codes ? codes : List.of(String.valueOf(plain));
    }
}
