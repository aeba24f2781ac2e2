package dev.runbook.engine.transport.shell.script;

import java.time.Duration;
import java.util.List;

/**
 * Settings for hosts that are controlled through a shell, independent of the transport.
 *
 * @param runDirectory the directory on the host that holds the lock and one subdirectory per run. The directory and its
 *     parents need not exist.
 * @param toolDirectories the directories on the host that are searched for binaries before the host's PATH
 * @param startTimeout the timeout for starting a shell, including sudo
 * @param grace how long to keep waiting for an action after its timeout on the host has expired
 * @param reconnectTimeout how long to retry a previously reachable host while sshd or the host restarts
 * @param stallLimit how long a transfer to or from the host may make no progress
 * @param lockName the name of the lock in {@code runDirectory}. Only runs that use the same name exclude each other.
 */
public record ShellSettings(
        String runDirectory,
        List<String> toolDirectories,
        Duration startTimeout,
        Duration grace,
        Duration reconnectTimeout,
        Duration stallLimit,
        String lockName) {
    public ShellSettings {
        toolDirectories = List.copyOf(toolDirectories);
        if (!runDirectory.startsWith("/") || runDirectory.endsWith("/")) {
            throw new IllegalArgumentException(
                    "run directory must be an absolute path without a trailing slash: " + runDirectory);
        }
    }

    /** Creates shell settings that do not retry connections to unreachable hosts. */
    public ShellSettings(String runDirectory, List<String> toolDirectories, Duration startTimeout, Duration grace) {
        this(runDirectory, toolDirectories, startTimeout, grace, Duration.ZERO, Duration.ofMinutes(1), "lock");
    }

    public static ShellSettings defaults() {
        return forDirectory("/var/lib/runbook").withReconnectTimeout(Duration.ofMinutes(2));
    }

    /** Returns settings that have the default timeouts, and do not retry connections to unreachable hosts. */
    public static ShellSettings forDirectory(String runDirectory, String... toolDirectories) {
        return new ShellSettings(
                runDirectory, List.of(toolDirectories), Duration.ofSeconds(20), Duration.ofSeconds(15));
    }

    public ShellSettings withReconnectTimeout(Duration timeout) {
        return new ShellSettings(runDirectory, toolDirectories, startTimeout, grace, timeout, stallLimit, lockName);
    }

    public ShellSettings withLockName(String name) {
        return new ShellSettings(
                runDirectory, toolDirectories, startTimeout, grace, reconnectTimeout, stallLimit, name);
    }
}
