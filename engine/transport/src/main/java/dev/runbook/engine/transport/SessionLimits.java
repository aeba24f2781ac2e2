package dev.runbook.engine.transport;

import java.time.Duration;
import java.util.Optional;

/**
 * The security settings of a host that affect the shell of a connection.
 *
 * @param logsInput whether sudo records the standard input of the shell in its I/O log
 * @param logsOutput whether sudo records the standard output of the shell in its I/O log
 * @param commandTimeout the time after which sudo ends the shell
 * @param killsProcesses whether systemd-logind ends all processes of the login when its connection ends
 */
public record SessionLimits(
        boolean logsInput, boolean logsOutput, Optional<Duration> commandTimeout, boolean killsProcesses) {
    public static final SessionLimits NONE = new SessionLimits(false, false, Optional.empty(), false);

    public boolean hasSudoLog() {
        return logsInput || logsOutput;
    }

    /** Returns a clause that names the logged streams and their settings. Requires {@link #hasSudoLog}. */
    public String describeSudoLog() {
        if (logsInput && logsOutput) {
            return "sudo records the input and the output of commands in its I/O log (log_input and log_output)";
        }
        return logsInput
                ? "sudo records the input of commands in its I/O log (log_input, log_stdin or the tag LOG_INPUT)"
                : "sudo records the output of commands in its I/O log (log_output, log_stdout or the tag LOG_OUTPUT)";
    }
}
