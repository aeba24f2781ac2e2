package dev.runbook.engine.controller.store;

import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.transport.shell.wire.NonceGenerator;
import java.nio.file.Files;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.util.HexFormat;

/** Creates the identity of a new run: an ID that sorts by time, and a unique cluster token. */
public final class RunIdentityGenerator {
    private static final DateTimeFormatter TIMESTAMP_FORMAT =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    private static final String SIMULATED_SUFFIX = "-sim";

    private RunIdentityGenerator() {}

    public static RunIdentity createRunIdentity(RunStore store, Clock clock) {
        var now = clock.instant();
        // The suffix starts with the fraction of the second, because the order of the IDs decides which run is the
        // later one.
        int suffix = now.get(ChronoField.MILLI_OF_SECOND) * 256 / 1000 * 256
                + HexFormat.fromHexDigits(NonceGenerator.generate(), 0, 2);
        String id;
        do {
            id = TIMESTAMP_FORMAT.format(now) + "-" + HexFormat.of().toHexDigits((short) suffix++);
        } while (Files.exists(store.runDirectory(id)) || Files.exists(store.runDirectory(id + SIMULATED_SUFFIX)));
        return new RunIdentity(
                id, "runbook-" + id + "-" + NonceGenerator.generate().substring(0, 16), now, store.runDirectory(id));
    }

    /** Returns whether a run was planned in the second of the given time or later. */
    public static boolean isPlannedSince(String run, Instant time) {
        return run.compareTo(TIMESTAMP_FORMAT.format(time)) >= 0;
    }

    /** Adds a suffix to the run ID that marks the run as simulated, so it is never resumed on real hosts. */
    public static RunIdentity addSimulatedSuffix(RunIdentity run) {
        var id = run.id() + SIMULATED_SUFFIX;
        return new RunIdentity(id, run.token(), run.planned(), run.artifacts().resolveSibling(id));
    }

    public static String stripSimulatedSuffix(String run) {
        return isSimulatedRunId(run) ? run.substring(0, run.length() - SIMULATED_SUFFIX.length()) : run;
    }

    public static boolean isSimulatedRunId(String run) {
        return run.endsWith(SIMULATED_SUFFIX);
    }
}
