package dev.runbook.engine.transport.shell.wire;

/** Describes how a remote process terminated. */
public sealed interface ProcessTermination {
    record NormalExit(int code) implements ProcessTermination {}

    record SignalExit(String signal) implements ProcessTermination {}

    /** The connection was lost, so the exit status is unknown. */
    record UnknownExit() implements ProcessTermination {}

    default String describe() {
        return switch (this) {
            case NormalExit(var code) -> "the shell process exited with status " + code;
            case SignalExit(var signal) -> "the shell process was terminated by signal " + signal;
            case UnknownExit() -> "the connection was lost";
        };
    }
}
