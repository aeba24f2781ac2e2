package dev.runbook.cli.testing;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The clock of one test's commands. The names of runs and backups are ordered only if they are from different seconds,
 * so the clock skips to the next second where necessary. It then stands still until the real time has caught up.
 */
final class CommandClock implements InstantSource {
    /** The commands that create runs or backups. */
    private static final Set<String> NAMING_COMMANDS = Set.of("apply", "plan", "revert", "create");

    private static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));
    private static final Map<Path, CommandClock> BY_TEST_DIRECTORY = new ConcurrentHashMap<>();

    private volatile Instant earliest = Instant.EPOCH;
    private volatile Instant nextUnusedSecond = Instant.EPOCH;

    private CommandClock() {}

    /** Returns the clock for a state directory. All controllers in one temporary directory share a clock. */
    static CommandClock forState(Path state) {
        var directory = state.startsWith(TEMPORARY)
                ? TEMPORARY.resolve(TEMPORARY.relativize(state).getName(0))
                : state;
        return BY_TEST_DIRECTORY.computeIfAbsent(directory, _ -> new CommandClock());
    }

    void prepareFor(List<String> arguments) {
        if (createsNames(arguments)) {
            earliest = nextUnusedSecond;
        }
    }

    /** Waits in place of {@link #prepareFor}, because a process uses the real time. */
    void awaitRealTimeFor(List<String> arguments) throws InterruptedException {
        prepareFor(arguments);
        Thread.sleep(Duration.between(Instant.now(), earliest));
    }

    synchronized void recordEndOf(List<String> arguments) {
        if (createsNames(arguments)) {
            nextUnusedSecond = instant().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
        }
    }

    private static boolean createsNames(List<String> arguments) {
        return !Collections.disjoint(arguments, NAMING_COMMANDS);
    }

    @Override
    public Instant instant() {
        return Collections.max(List.of(Instant.now(), earliest));
    }
}
